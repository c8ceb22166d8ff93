/* Goal: a condition that needs a person gives one warning with the right level and command, a
 * harmless one gives none, and the list is sorted by urgency and age.
 * Method: the thresholds are tried on both sides, and a real data directory is asked for its
 * status.  The scenarios of each feature cover the warnings that need a running network. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>

#include <cmocka.h>

#include "node/core/engine/replication_warnings.h"
#include "node/core/home/backup_history_io.h"
#include "node/core/net/todo.h"
#include "node/exchange/recall/daemon/warnings.h"
#include "node/exchange/recall/rows.h"
#include "proto/day.h"
#include "store/kv.h"
#include "tests/engine/home.h"

enum { NOW_S = 1798084800, HOUR_S = 3600 };

/* Compare the warnings of `kind` (NULL: all) with "LEVEL KIND ABOUT: COMMAND;", and free
 * `status`. */
static void
expect(json_t *status, const char *kind, const char *wanted)
{
    char all[1000] = "";
    JSON_EACH (w, json_object_get(status, "warnings")) {
        const size_t used = strlen(all);
        assert_true(json_has_text(w, "text"));
        if (kind == NULL || json_says(w, "kind", kind)) {
            snprintf(all + used, sizeof all - used, "%s %s %s: %s;", json_text(w, "level"),
                     json_text(w, "kind"), json_text(w, "about"), json_text(w, "command"));
        }
    }
    assert_string_equal(all, wanted);
    json_decref(status);
}

static void
test_a_member_is_missed_according_to_how_it_is_reached(void **state)
{
    (void)state;
    static const struct {
        bool connected, fails, has_address, online, left;
        int silent_s, skew_s;
        const char *wanted;
    } cases[] = {
        {true, false, true, true, false, 0, 60, ""},
        {true, false, true, true, false, 0, -61, "watch clocks h2: timedatectl;"},
        {false, false, true, true, false, 60, 0, ""},
        {false, true, true, true, false, 60, 0, "watch silent h2: huren ping h2;"},
        {false, true, true, true, false, 61, 0, "soon silent h2: huren ping h2;"},
        {false, true, true, true, true, 61, 0, ""},
        {false, true, true, false, false, DAY_S, 0, "watch silent h2: huren ping h2;"},
        {false, true, true, false, false, NOW_S, 0, "soon silent h2: huren ping h2;"},
        {false, false, false, true, false, 8 * DAY_S, 0, ""},
        {false, false, false, true, false, 9 * DAY_S, 0, "soon silent h2: huren ping h2;"},
        {false, false, false, true, false, NOW_S, 0,
         "soon silent h2: huren bundle exchange FOLDER;"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char code[] = "h2", day[] = "2026-01-01";
        Hr__MemberRow m = HR__MEMBER_ROW__INIT;
        m.institution = code;
        m.left = cases[i].left ? day : m.left;
        m.n_addresses = cases[i].has_address;
        const struct member_contact c = {.member = &m,
                                         .connected = cases[i].connected,
                                         .dial_fails = cases[i].fails,
                                         .cover = {.known_s = NOW_S - cases[i].silent_s},
                                         .skew_s = cases[i].skew_s};
        json_t *status = json_object();
        struct awaited_members awaited = {0};
        warn_of_member(status, &c, cases[i].online, NOW_S, &awaited);
        warn_of_drive(status, &awaited);
        expect(status, NULL, cases[i].wanted);
    }
}

static void
test_a_log_warns_when_unlinked_invalid_or_unwitnessed(void **state)
{
    (void)state;
    static const struct {
        struct gossip_log_state log;
        bool linked, online;
        int waited_s;
        const char *wanted;
    } cases[] = {
        {{.origin = "yx.cn/h1/pub", .own = true, .size = 3},
         false,
         true,
         0,
         "now unlinked yx.cn/h1/pub: huren help disaster;"},
        {{.origin = "yx.cn/h1/pub", .own = true}, false, true, 0, ""},
        {{.origin = "yx.cn/h2/pub", .misfit = true},
         true,
         true,
         0,
         "soon misfit h2: huren status;"},
        {{.origin = "yx.cn/h2/pub"}, true, true, HOUR_S, ""},
        {{.origin = "yx.cn/h2/pub"},
         true,
         false,
         HOUR_S + 1,
         "soon witnesses h2: huren status;"},
        {{.origin = "yx.cn/h1/pub", .own = true},
         true,
         true,
         91,
         "soon witnesses h1: huren status;"},
        {{.origin = "yx.cn/h1/pub", .own = true}, true, false, DAY_S, ""},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        const struct log_health h = {&cases[i].log, cases[i].linked, NOW_S - cases[i].waited_s};
        json_t *status = json_object();
        warn_of_log(status, NULL, &h, cases[i].online, NOW_S);
        expect(status, NULL, cases[i].wanted);
    }
}

static void
test_an_offline_node_is_never_told_to_resume(void **state)
{
    (void)state;
    json_t *status = json_object();
    warn_of_signing(status, "pub", SIGNGATE_OPEN, true);
    warn_of_signing(status, "pub", SIGNGATE_HELD, true);
    warn_of_signing(status, "pub", SIGNGATE_WAITING, true);
    warn_of_signing(status, "pub", SIGNGATE_HELD, false);
    warn_of_signing(status, "pub", SIGNGATE_WAITING, false);
    warn_of_signing(status, "pub", SIGNGATE_LOST, true);
    warn_of_signing(status, "exch", SIGNGATE_LOST, true);
    expect(status, NULL,
           "now signing pub: huren resume;watch signing pub: huren help resume;"
           "now signing pub: huren help offline;watch signing pub: huren help offline;"
           "now signing pub: huren log retire pub;now signing exch: huren status;");
}

static void
test_a_recall_is_urgent_when_overdue_undeliverable_or_unread(void **state)
{
    (void)state;
    json_t *status = json_object();
    json_auto_t *unread = json_pack("{s:i,s:i}", "", 1, "c1", 2);
    recall_warn_unacknowledged(status, NULL, &(struct open_recalls){.who = "h2"});
    recall_warn_unacknowledged(status, NULL, &(struct open_recalls){.who = "h3", .overdue = 1});
    recall_warn_unacknowledged(status, NULL, &(struct open_recalls){.who = "h4", .left = true});
    recall_warn_unread(status, unread, NULL, 0);
    recall_warn_restored(status, 0, 0, 1);
    expect(status, NULL,
           "soon recall h2: huren recall list --open;now recall h3: huren recall list --open;"
           "now recall h4: huren recall list --open;now used : huren recall list;"
           "now used c1: huren recall list --member c1;");
}

static json_t *
status_of(struct test_home *h)
{
    assert_int_equal(home_call(h, "status", json_object(), NULL, 0), 0);
    return json_loads(h->answer.text, 0, NULL);
}

static void
test_a_node_warns_of_its_copies_and_certificates(void **state)
{
    (void)state;
    struct test_home h;
    char command[400];
    home_make(&h, "h1");
    struct config *config = (struct config *)(uintptr_t)h.engine->config;
    expect(status_of(&h), "stopped", "now stopped : huren serve;");
    expect(status_of(&h), "upgrade", "");
    snprintf(command, sizeof command, "%s/store-before-upgrade", h.path);
    assert_int_equal(mkdir(command, 0700), 0);
    expect(status_of(&h), "upgrade", "watch upgrade copy: huren help upgrade;");
    expect(status_of(&h), "backup", "");
    config->backup.target = "/nonexistent";
    expect(status_of(&h), "backup", "soon backup missing: huren help backup;");
    backup_history_write(h.path, &(struct backup_history){.made_s = time(NULL) - 25L * HOUR_S});
    expect(status_of(&h), "backup", "");
    backup_history_write(h.path, &(struct backup_history){.made_s = time(NULL) - 27L * HOUR_S});
    expect(status_of(&h), "backup", "soon backup old: huren help backup;");
    config->http_certificate = "c.pem";
    expect(status_of(&h), "certificate", "now certificate http: ;");
    static const char *const cases[][2] = {
        {"6", "now certificate http: ;"}, {"29", "soon certificate http: ;"}, {"31", ""}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        snprintf(command, sizeof command,
                 "cd %s && openssl req -x509 -newkey ed25519 -nodes -subj /CN=a -keyout k.pem "
                 "-out c.pem -days %s 2>/dev/null",
                 h.path, cases[i][0]);
        assert_int_equal(system(command), 0); /* NOLINT(cert-env33-c): the text is fixed. */
        expect(status_of(&h), "certificate", cases[i][1]);
    }
    home_remove(&h);
}

static void
put(struct test_home *h, uint8_t space, const char *network, const char *name,
    struct view value)
{
    struct store_txn *txn;
    assert_int_equal(store_begin_write(h->engine->store, STORE_EXCHANGE, 0, &txn), STATUS_OK);
    assert_int_equal(store_kv_put(txn, space, text_view(network), text_view(name), value),
                     STATUS_OK);
    assert_int_equal(store_commit(txn), STATUS_OK);
}

/* The warnings of the node and of its network. */
static json_t *
todo_of(struct test_home *h)
{
    json_auto_t *status = status_of(h);
    return json_pack("{s:o}", "warnings", todo_list(status));
}

static void
quarantine(struct test_home *h, const char *record, const char *waits)
{
    const struct view blob = text_view(record);
    json_t *args = json_pack("{s:s,s:[s]}", "file", "a.hl7", "waits", waits);
    assert_int_equal(home_call(h, "quarantine", args, &blob, 1), 0);
}

static void
test_waiting_reports_are_told_apart_by_their_cause(void **state)
{
    (void)state;
    struct test_home h;
    home_make(&h, "h1");
    quarantine(&h, "a", "patient");
    quarantine(&h, "b", "time");
    expect(todo_of(&h), "patients", "soon patients : huren import --patients FILE;");
    expect(todo_of(&h), "later", "watch later : huren quarantine list;");
    expect(todo_of(&h), "quarantine", "");
    quarantine(&h, "c", "");
    expect(todo_of(&h), "quarantine", "soon quarantine : huren quarantine list;");
    expect(todo_of(&h), "codes", "");
    put(&h, SPACE_UNCODED, HOME_NETWORK, "a", text_view("1"));
    expect(todo_of(&h), "codes", "soon codes : huren import --unmapped;");
    home_remove(&h);
}

static void
test_only_a_doubt_about_our_own_result_is_urgent(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {HOME_NETWORK "/h2/pub", "watch doubt : huren doubt list --open;"},
        {HOME_NETWORK "/h1/pub", "now doubt : huren doubt list --open;"}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        const struct recall_row row = recall_row_of(RECALL_DOUBT_OPEN, "h2", cases[i][0], 1);
        struct test_home h;
        struct store_txn *txn;
        home_make(&h, "h1");
        assert_int_equal(store_begin_write(h.engine->store, STORE_EXCHANGE, 0, &txn),
                         STATUS_OK);
        assert_int_equal(recall_row_put(txn, HOME_NETWORK, &row), STATUS_OK);
        assert_int_equal(store_commit(txn), STATUS_OK);
        expect(todo_of(&h), "doubt", cases[i][1]);
        home_remove(&h);
    }
}

static void
test_a_filling_store_becomes_urgent_when_publishing_stops(void **state)
{
    (void)state;
    static const uint8_t filling[128 * 1024];
    struct test_home h;
    struct store_room room = {0};
    char text[512];
    int near = 0;
    home_make(&h, "h1");
    engine_close(h.engine);
    snprintf(
        text, sizeof text,
        "sed -i '/^store_bytes_max/d;/^networks:/i store_bytes_max: 16777216' %s/config.yaml",
        h.path);
    assert_int_equal(system(text), 0); /* NOLINT(cert-env33-c): the text is fixed. */
    assert_int_equal(engine_open(h.path, false, NULL, &h.engine, text, sizeof text), STATUS_OK);
    expect(todo_of(&h), "space", "");
    for (int i = 0; !room.publishing_stops; i++) {
        if (room.used_percent >= 90) {
            expect(todo_of(&h), "space", "soon space : df -h;");
            near++;
        }
        snprintf(text, sizeof text, "%d", i);
        put(&h, SPACE_UNCODED, "other", text, (struct view){filling, sizeof filling});
        assert_int_equal(store_room(h.engine->store, &room), STATUS_OK);
    }
    assert_true(near > 0);
    expect(todo_of(&h), "space", "now space : df -h;");
    home_remove(&h);
}

static void
test_the_worst_comes_first_then_the_oldest(void **state)
{
    (void)state;
    json_t *network = json_pack("{s:s}", "network", "yx");
    json_auto_t *status = json_pack("{s:[o]}", "networks", network);
    warning_raise(status, ENDS_BY_ITSELF, (struct warning){WARNING_WATCH, "a", .since_s = 1},
                  "text");
    warning_raise(network, ENDS_BY_ITSELF,
                  (struct warning){WARNING_SOON, "b", .in_alarms = true}, "text");
    warning_raise(status, ENDS_BY_ITSELF, (struct warning){WARNING_SOON, "c", .since_s = 3},
                  "text");
    warning_raise(network, ENDS_BY_ITSELF, (struct warning){WARNING_SOON, "d", .since_s = 2},
                  "text");
    warning_unreadable(network, "a cut character \xe5\x8e");
    assert_int_equal(json_array_size(json_object_get(network, "alarms")), 1);
    json_t *list = todo_list(status);
    assert_string_equal(json_text(json_array_get(list, 0), "network"), "yx");
    expect(json_pack("{s:o}", "warnings", list), NULL,
           "now store : huren audit verify;soon d : ;soon c : ;soon b : ;watch a : ;");
}

static void
test_calls_to_physicians_come_before_older_urgent_tasks(void **state)
{
    (void)state;
    json_auto_t *status = json_object();
    warning_raise(status, ENDS_BY_ITSELF, (struct warning){WARNING_NOW, "a", .since_s = 1},
                  "text");
    warning_raise(status, ENDS_BY_ITSELF, (struct warning){WARNING_NOW, "used", .since_s = 2},
                  "text");
    warning_raise(status, ENDS_BY_ITSELF,
                  (struct warning){WARNING_NOW, "critical_correction", .since_s = 3}, "text");
    expect(json_pack("{s:o}", "warnings", todo_list(status)), NULL,
           "now critical_correction : ;now used : ;now a : ;");
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_member_is_missed_according_to_how_it_is_reached),
        cmocka_unit_test(test_a_log_warns_when_unlinked_invalid_or_unwitnessed),
        cmocka_unit_test(test_an_offline_node_is_never_told_to_resume),
        cmocka_unit_test(test_a_recall_is_urgent_when_overdue_undeliverable_or_unread),
        cmocka_unit_test(test_a_node_warns_of_its_copies_and_certificates),
        cmocka_unit_test(test_waiting_reports_are_told_apart_by_their_cause),
        cmocka_unit_test(test_only_a_doubt_about_our_own_result_is_urgent),
        cmocka_unit_test(test_a_filling_store_becomes_urgent_when_publishing_stops),
        cmocka_unit_test(test_the_worst_comes_first_then_the_oldest),
        cmocka_unit_test(test_calls_to_physicians_come_before_older_urgent_tasks),
    };
    (void)words_speak(true);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
