#include "node/core/net/addresses_io.h"

#include "proto/base.h"
#include <netdb.h>
#include <sys/socket.h>

static const char scheme[] = "tcp://";

size_t
addresses_of(const char *url, char out[ADDRESSES_MAX][ADDRESS_CHARS_MAX + 1])
{
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM, .ai_flags = AI_PASSIVE};
    struct addrinfo *list = NULL;
    char host[ADDRESS_CHARS_MAX + 1] = "", number[64];
    const char *name = url + strlen(scheme), *colon = strrchr(url, ':');
    size_t count = 0;
    if (strncmp(url, scheme, strlen(scheme)) == 0 && colon > name && name[0] != '[' &&
        name[0] != '*') {
        snprintf(host, sizeof host, "%.*s", (int)(colon - name), name);
    }
    if (host[0] != '\0' && getaddrinfo(host, NULL, &hints, &list) == 0) {
        for (const struct addrinfo *address = list; address != NULL && count < ADDRESSES_MAX;
             address = address->ai_next) {
            if (getnameinfo(address->ai_addr, address->ai_addrlen, number, sizeof number, NULL,
                            0, NI_NUMERICHOST) == 0) {
                snprintf(out[count++], ADDRESS_CHARS_MAX + 1, "%s%s%s%s%s", scheme,
                         address->ai_family == AF_INET6 ? "[" : "", number,
                         address->ai_family == AF_INET6 ? "]" : "", colon);
            }
        }
        freeaddrinfo(list);
    }
    if (count == 0) {
        snprintf(out[count++], ADDRESS_CHARS_MAX + 1, "%s", url);
    }
    return count;
}
