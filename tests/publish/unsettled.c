/* Goal: each mark that only the laboratory can end gets a row for its task, at once if the
 * report may be another patient's, and after a day if a correction waits (unsettled.h).
 * Method: each row tells a story to a real publisher, and lists the rows in the store. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/results/publish/unsettled.h"
#include "proto/bigend.h"
#include "store/kv.h"
#include "tests/publish/stories.h"

/* Observe each row as its leaf and the hours until the task names it. */
static void
tasks(const char *given)
{
    (void)own_reset();
    story_tell(given);

    const uint8_t prefix = UNSETTLED_PREFIX;
    struct view name = {&prefix, 1}, value;
    while (store_kv_next(own.txn, SPACE_CONTESTS, text_view(FIXTURE_NETWORK), name, &name,
                         &value) == STATUS_OK) {
        char word[48];
        assert_int_equal(name.count, UNSETTLED_NAME_BYTES);
        snprintf(word, sizeof word, "%d:%dh", (int)get_be64(name.bytes + 9),
                 (int)(((int64_t)get_be64(name.bytes + 1) - FIXTURE_NOW) / 3600));
        see_word(word);
    }
}

static void
a_lasting_mark_gets_a_row(void **)
{
    static const struct phrase_row rows[] = {
        {"nothing is marked", "K=4; K=5 corrected", ""},
        {"a doubt has its own task", "K=4; K=4 unexplained", ""},
        {"the first value's correction waits", "K=4 NA=140; K=5 waits", "1:24h"},
        {"the last value's correction waits", "K=4 NA=140; NA=141 waits", "1:24h"},
        {"another patient's version waits", "K=4; K=4 waits other-card", "1:0h"},
        {"two patients have the report", "K=4 undated; K=4 other-card undated", "1:0h 2:0h"},
        {"one of them gets another value", "K=4 undated; K=4 other-card undated; K=5 2m",
         "1:0h 2:0h"},
        {"one of them loses it",
         "K=4 undated; K=4 other-card undated; K=4 other-card void undated", "1:0h 2:0h"},
    };
    assert_phrases(rows, tasks);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(a_lasting_mark_gets_a_row)};
    return cmocka_run_group_tests(tests, NULL, own_close);
}
