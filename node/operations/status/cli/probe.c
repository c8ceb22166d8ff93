#include "node/operations/status/cli/probe.h"

#include <netdb.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

#include "node/core/home/curl_io.h"
#include "node/core/net/todo.h"
#include "proto/base.h"

enum { TIMEOUT_S = 15, URL_CHARS = 256 };

static size_t
discard(char *bytes, size_t size, size_t count, void *user)
{
    (void)bytes;
    (void)user;
    return size * count;
}

/* Return whether an HTTPS request to `url` times out; a refusal is no timeout.  The certificate
 * names the public address and is not verified, which is safe because the request has no secret
 * and the answer is discarded. */
static bool
times_out_with_tls(const char *url)
{
    CURL *curl = library_load(LIBRARY_CURL) ? curl_easy_init() : NULL;
    if (curl == NULL) {
        return false;
    }
    (void)curl_easy_setopt(curl, CURLOPT_URL, url);
    (void)curl_easy_setopt(curl, CURLOPT_NOPROXY, "*");
    (void)curl_easy_setopt(curl, CURLOPT_SSL_VERIFYPEER, 0L);
    (void)curl_easy_setopt(curl, CURLOPT_SSL_VERIFYHOST, 0L);
    (void)curl_easy_setopt(curl, CURLOPT_TIMEOUT, (long)TIMEOUT_S);
    (void)curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, discard);
    const CURLcode code = curl_easy_perform(curl);
    curl_easy_cleanup(curl);
    return code == CURLE_OPERATION_TIMEDOUT;
}

/* Return 0 if the server answered or hung up, or else errno. */
static int
request_health(const struct addrinfo *to, const char *authority)
{
    const struct timeval limit = {.tv_sec = TIMEOUT_S};
    char text[2 * URL_CHARS];
    snprintf(text, sizeof text,
             "GET /healthz HTTP/1.1\r\nHost: %s\r\nConnection: close\r\n\r\n", authority);
    const int fd = socket(to->ai_family, SOCK_STREAM, 0);
    if (fd < 0) {
        return errno;
    }

    const bool answered = setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit) == 0 &&
                          setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit) == 0 &&
                          connect(fd, to->ai_addr, to->ai_addrlen) == 0 &&
                          send(fd, text, strlen(text), MSG_NOSIGNAL) > 0 &&
                          recv(fd, text, sizeof text, 0) >= 0;
    const int error = answered ? 0 : errno;
    (void)close(fd);
    return error;
}

/* Return whether the health request to `url` times out.  Only HTTPS uses libcurl, because
 * loading it takes longer than all the rest of `huren todo`. */
static bool
times_out(const char *url)
{
    char authority[URL_CHARS], host[URL_CHARS], port[6] = "80";
    if (sscanf(url, "http://%255[^/]", authority) != 1) {
        return times_out_with_tls(url);
    }

    const bool has_host = sscanf(authority, "[%255[^]]]:%5s", host, port) > 0 ||
                          sscanf(authority, "%255[^:]:%5s", host, port) > 0;
    struct addrinfo *all;
    if (!has_host ||
        getaddrinfo(host, port, &(struct addrinfo){.ai_socktype = SOCK_STREAM}, &all) != 0) {
        return false;
    }

    int error = ECONNREFUSED;
    bool late = false;
    for (const struct addrinfo *address = all; address != NULL && error != 0 && !late;
         address = address->ai_next) {
        error = request_health(address, authority);
        late = error == EAGAIN || error == EINPROGRESS || error == ETIMEDOUT;
    }

    freeaddrinfo(all);
    return late;
}

void
probe_pages(json_t *status)
{
    json_t *listen = json_object_get(status, "listen");
    const char *address = json_text(listen, "http");
    char url[URL_CHARS];
    snprintf(url, sizeof url, "%s/healthz", address);
    if (address[0] != '\0' && times_out(url)) {
        todo_add_urgent(json_object_get(status, "warnings"), "listen", "http",
                        _("The physicians' pages and the HTTP API are down."),
                        "journalctl -u huren");
    }
}
