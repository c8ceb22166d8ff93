/* Goal: a row is marked as a misfit only if its result contradicts every line that orders its
 * item, and a page keeps the month's reliable draws as history.  Method: tables in the words of
 * staged.h, in which "GLU:空腹血糖" is a line with its own name.  The clinical expectations are
 * model-labelled. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "tests/lookup/staged.h"

/* Move the lines' names from the question into `stated`. */
static void
take_names(char *given, json_t *stated)
{
    char *question = phrase_copy(given);
    question[strcspn(given, "|")] = '\0';
    (void)phrase_take(question, "page");
    FOR_PARTS (line, question, " ") {
        const char *colon = strchr(line, ':');
        json_array_append_new(stated, colon == NULL ? json_null()
                                                    : json_pack("{s:s}", "name", colon + 1));
        if (colon != NULL) {
            memset(strstr(given, colon), ' ', strlen(colon));
        }
    }
}

static void
see_rows(struct lookup *l)
{
    for (size_t i = 0; i < l->leaf_count; i++) {
        l->leaves[i].use.every_item = true;
    }
    l->result_count = 0;
    OK(rows_make(l));
    for (const struct lookup_result *r = l->results; r < l->results + l->result_count; r++) {
        see_word(r->item == NULL                   ? "unopened"
                 : r->usability == LOOKUP_UNJUDGED ? "unjudged"
                                                   : "judged");
        SEE("%s", r->misfits ? " misfit" : "");
    }
    free(l->results);
}

static void
rows_of_order(const char *given)
{
    json_auto_t *stated = json_array();
    char *phrase = phrase_copy(given);
    take_names(phrase, stated);
    struct lookup *l = stage(phrase, STAGE_ROWS);
    for (size_t i = 0; i < l->question.item_count; i++) {
        const json_t *line = json_array_get(stated, i);
        l->question.stated[i] = json_is_object(line) ? line : NULL;
    }
    see_rows(l);
}

static void
a_misfit_contradicts_each_line_that_orders_its_item(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"a fed value for a fasting one", "GLU:空腹血糖 | GLU=7 name:餐后血糖",
         "judged misfit"},
        {"a fasting value", "GLU:空腹血糖 | GLU=5 name:空腹血糖", "judged"},
        {"the line states nothing", "GLU | GLU=7 name:餐后血糖", "judged"},
        {"a second line takes it", "GLU:空腹血糖 GLU | GLU=7 name:餐后血糖", "judged"},
        {"the other line orders another test", "K GLU:空腹血糖 | GLU=7 name:餐后血糖",
         "judged misfit"},
        {"the ordered item itself is after a meal", "GLU.PP2H | GLU=5 name:空腹血糖",
         "judged misfit"},
        {"the other side", "US.BREAST:右乳腺彩超 | US.BREAST name:左乳腺彩超 imaging",
         "judged misfit"},
        {"one side of two",
         "CT.ORBIT.PLAIN:眼眶CT平扫 | CT.ORBIT.PLAIN name:左眼眶CT平扫 imaging",
         "judged misfit"},
        {"a line without words may mean that side",
         "CT.ORBIT.PLAIN | CT.ORBIT.PLAIN name:左眼眶CT平扫 imaging", "judged"},
        {"the physician holds it on paper", "GLU:空腹血糖 | GLU=7 name:餐后血糖 paper",
         "judged"},
        {"its report is not open", "GLU:空腹血糖 | GLU silent whole", "unopened"},
        {"it is not said to answer the line",
         "page US.BREAST:右乳腺彩超 | CT.CHEST.PLAIN side:left imaging", "unjudged"},
    };
    assert_phrases(rows, rows_of_order);
}

/* Repeat the first line until the order is full. */
static void
rows_of_full_order(const char *given)
{
    static const char *items[LOOKUP_ITEMS_MAX];
    struct lookup *l = stage(given, STAGE_ROWS);
    for (size_t i = 0; i < LOOKUP_ITEMS_MAX; i++) {
        items[i] = staged.items[0];
        l->asked[i] = l->asked[0];
    }
    l->question.items = items;
    l->question.item_count = LOOKUP_ITEMS_MAX;
    see_rows(l);
}

static void
a_value_that_no_line_orders_is_no_misfit(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"a whole report is asked for", "K | K=4.2 NA=140 whole", "judged judged"},
    };
    assert_phrases(rows, rows_of_full_order);
}

/* The last report is read only for the month.  See whether each row is current (c) or history
 * (h). */
static void
rows_of_month(const char *given)
{
    struct lookup *l = stage(given, STAGE_ROWS);
    for (size_t i = 0; i < l->leaf_count; i++) {
        item_set_add(&l->leaves[i].use.items, 0);
    }
    item_set_add(&l->leaves[l->leaf_count - 1].use.month, 0);

    l->result_count = 0;
    OK(rows_make(l));
    for (const struct lookup_result *r = l->results; r < l->results + l->result_count; r++) {
        SEE("%c", r->older ? 'h' : 'c');
    }
    SEE("%s", l->cut[0].of_month ? ", month cut" : "");
    assert_int_equal(l->cut[0].unread, 0);
    free(l->results);
}

static void
a_draw_of_the_month_is_history_or_is_counted(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"a page keeps every draw", "page K | K=4 8daily; K=3 30d", "chhhhhhhh"},
        {"a command keeps five", "K | K=4 8daily; K=3 30d", "chhhhh"},
        {"a draw of 31 days", "page K | K=4 6daily; K=3 31d", "chhhhh"},
        {"it may be another patient's", "page K | K=4; K=3 20d other-name", "c, month cut"},
        {"it is cancelled", "page K | K=4; K=3 20d cancelled", "c"},
        {"its issuer does not give it", "page K | K=4; K=3 20d silent", "c, month cut"},
        {"it is more reliable than the newest", "page K | K=4 preliminary; K=3 20d", "hc"},
    };
    assert_phrases(rows, rows_of_month);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_misfit_contradicts_each_line_that_orders_its_item),
        cmocka_unit_test(a_value_that_no_line_orders_is_no_misfit),
        cmocka_unit_test(a_draw_of_the_month_is_history_or_is_counted),
    };
    return cmocka_run_group_tests(tests, NULL, staged_close);
}
