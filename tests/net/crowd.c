/* Goal: who opens sessions by the hundred, with valid keys or without any, holds up neither
 * what is open nor who calls from elsewhere, and a county behind one address has all its
 * sessions. Method: a real net whose turns the test counts; plain sockets that say an opening
 * at once. */
#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include "node/core/net/connection_io.h"
#include "tests/net/fixture.h"

enum { CROWD = 30 };

static struct end server;
static size_t strangers, members, ups; /* callers whose keys were looked at, and who came up */
static bool welcome;                   /* may the member open sessions? */

static bool
look_at_key(void *ctx, const char *name, const uint8_t session_public[KEY_BYTES],
            char institution[INSTITUTION_CHARS_MAX + 1])
{
    bool good = is_member(ctx, name, session_public, institution);
    *(good ? &members : &strangers) += 1;
    return good;
}

static bool
is_welcome(void *ctx, const char *name, const char *institution)
{
    (void)ctx;
    assert_string_equal(name, network);
    assert_string_equal(institution, "h-dialler");
    return welcome;
}

static void
count_ups(void *ctx, const struct net_event *e)
{
    (void)ctx;
    ups += e->type == NET_UP;
}

static struct net *
serve(uint16_t *port)
{
    struct net *n;
    end_init(&server, ANSWERER);
    strangers = members = ups = 0;
    welcome = true;
    const struct net_options o = {.session = {.ctx = &server,
                                              .member = look_at_key,
                                              .may_open = is_welcome,
                                              .keys = our_keys,
                                              .software = "test"},
                                  .event = count_ups};
    assert_int_equal(net_open(&o, &n), STATUS_OK);
    assert_int_equal(net_listen(n, "tcp://0.0.0.0:0", port), STATUS_OK);
    return n;
}

/* Run the net until so many bytes have come and were read.  Nearly all of an opening already
 * counts as a knock, and so waits for a turn of its own. */
static void
read_all(struct net *n, uint64_t bytes)
{
    struct net_stats now = {.sessions = 0};
    for (int turns = 0; (now.bytes_in < bytes || n->knock_count > 0) && turns < 1000; turns++) {
        net_run(n, 10);
        net_stats(n, &now);
    }
    assert_int_equal(now.bytes_in, bytes);
}

static int
call(uint16_t port, const char *from)
{
    struct sockaddr_in a = {.sin_family = AF_INET};
    int fd = socket(AF_INET, SOCK_STREAM, 0);
    assert_int_equal(inet_pton(AF_INET, from, &a.sin_addr), 1);
    assert_int_equal(bind(fd, (const struct sockaddr *)&a, sizeof a), 0);
    a.sin_port = htons(port);
    a.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    assert_int_equal(connect(fd, (const struct sockaddr *)&a, sizeof a), 0);
    return fd;
}

static void
say(int fd, const uint8_t *bytes, size_t count)
{
    assert_int_equal(send(fd, bytes, count, MSG_NOSIGNAL), count);
}

/* Receive without taking a turn, until so many callers wait for theirs. */
static void
hear_knocks(struct net *n, size_t count)
{
    while (n->knock_count < count) {
        for (struct connection *p = n->oldest; p != NULL; p = p->younger) {
            connection_work(p, true);
        }
        (void)loop_run(n->loop, INT64_MAX);
    }
}

static void
test_a_crowd_holds_up_neither_a_turn_nor_who_calls_from_elsewhere(void **state)
{
    (void)state;
    struct end nobody, one;
    int crowd[CROWD], other;
    size_t count;
    uint16_t port;
    struct net *n = serve(&port);
    dial(&nobody, STRANGER, ANSWERER);
    dial(&one, DIALLER, ANSWERER);
    uint8_t *theirs = take(&nobody, &count), *ours = take(&one, &count);
    /* Turns were once kept by a hash of the address, and this one shared those of the crowd. */
    other = call(port, "127.0.1.226");
    say(other, ours, count - 1);
    for (size_t i = 0; i < CROWD; i++) {
        crowd[i] = call(port, "127.0.0.1");
        say(crowd[i], theirs, count - 1);
    }
    read_all(n, (CROWD + 1) * (count - 1));
    assert_int_equal(strangers + members, 0);
    say(other, ours + count - 1, 1);
    for (size_t i = 0; i < CROWD; i++) {
        say(crowd[i], theirs + count - 1, 1);
    }
    hear_knocks(n, CROWD + 1);
    for (size_t turn = 1; turn <= 2; turn++) {
        net_run(n, 0);
        assert_int_equal(strangers + members, turn);
    }
    assert_int_equal(members, 1);
    for (int turns = 0; strangers < CROWD && turns < 1000; turns++) {
        net_run(n, 10);
    }
    assert_int_equal(strangers, CROWD); /* nobody is forgotten */
    for (size_t i = 0; i < CROWD; i++) {
        close(crowd[i]);
    }
    close(other);
    free(theirs);
    free(ours);
    session_free(nobody.s);
    session_free(one.s);
    net_close(n);
}

/* Open a session by hand; whether it was answered. */
static bool
is_answered(struct net *n, uint16_t port, struct end *who)
{
    uint8_t answer[512];
    size_t count, before = ups;
    ssize_t got = -1;
    int fd = call(port, "127.0.0.1");
    dial(who, DIALLER, ANSWERER);
    uint8_t *opening = take(who, &count);
    say(fd, opening, count);
    free(opening);
    for (int turns = 0; got < 0 && turns < 1000; turns++) {
        net_run(n, 10);
        got = recv(fd, answer, sizeof answer, MSG_DONTWAIT);
    }
    if (got > 0) {
        assert_int_equal(give(who, answer, (size_t)got), STATUS_OK);
        uint8_t *hello = take(who, &count);
        say(fd, hello, count);
        free(hello);
        for (int turns = 0; ups == before && turns < 1000; turns++) {
            net_run(n, 10);
        }
    }
    session_free(who->s);
    return got > 0; /* the connection stays open until the net is closed */
}

static void
test_a_member_that_opens_too_many_keeps_those_that_it_has(void **state)
{
    (void)state;
    struct end one;
    struct net_stats now;
    uint16_t port;
    struct net *n = serve(&port);
    assert_true(is_answered(n, port, &one));
    assert_int_equal(ups, 1);
    welcome = false;
    net_recheck(n);
    assert_false(is_answered(n, port, &one));
    net_stats(n, &now);
    assert_int_equal(now.sessions, 1);
    welcome = true;
    assert_true(is_answered(n, port, &one));
    assert_int_equal(ups, 2);
    net_close(n);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_crowd_holds_up_neither_a_turn_nor_who_calls_from_elsewhere),
        cmocka_unit_test(test_a_member_that_opens_too_many_keeps_those_that_it_has),
    };
    make_keys();
    return cmocka_run_group_tests(tests, NULL, NULL);
}
