/* web/desk/doctor_form.c: keeps the choices that the physician made in an order's form. */
#include "node/app/web/desk/desk_part.h"
#include "node/app/web/desk/doctor.h"
#include "node/app/web/desk/noted.h"
#include "node/app/web/desk/order_buttons.h"
#include "node/exchange/order/revision.h"
#include "proto/json/json_set.h"

enum { FIELD_CHARS = 6200 };

static void
copy_field(const struct turn *turn, const char *name, const char *suffix, json_t *to)
{
    char field[48], value[FIELD_CHARS];
    snprintf(field, sizeof field, "%s%s", name, suffix);
    json_set_stated(to, name, turn_field(turn, field, value, sizeof value));
}

json_t *
doctor_typed_fields(const struct turn *turn, const struct live_view *view, const char *suffix)
{
    static const char *const names[] = {"code", "note", "assisted", "same_specimen"};
    json_t *fields = json_object();
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        copy_field(turn, names[i], suffix, fields);
    }
    copy_field(turn, "informed", "", fields);
    copy_field(turn, "title", "", fields);
    if (text_is_any(text_view(json_text(fields, "title")), "intermediate|associate|chief")) {
        json_set_text(fields, "signer", json_text(view->asked, "person"));
        copy_field(turn, "signer", "", fields);
    }
    return fields;
}

/* Apply "accept all without a warning" and "repeat the rest" to the lines of a saved form.  If
 * `confirms` is set, undecided emergency lines also become repeats. */
static void
choose_in_bulk(struct live_view *view, bool accepts, bool confirms, const char *reason)
{
    struct order_model all;
    desk_model_or_empty(view, &all);
    LINES_EACH (line, &all) {
        json_t *fields = json_array_get(json_object_get(view->form, "lines"), line->index);
        const bool lacks_reason = line->choice == LINE_REPEAT && !json_has_text(fields, "code");
        const bool is_open =
            line_has_choice(line) && (line->choice == LINE_UNDECIDED || lacks_reason);
        if (accepts && line_lacks_warning(&all.answer, line)) {
            choices_tick(&view->choices, line->index, LINE_ACCEPT);
        } else if (is_open && reason[0] != '\0') {
            choices_tick(&view->choices, line->index, LINE_REPEAT);
            json_set_text(fields, "code",
                          reason_is_listed(line->lead->pack, reason) ? reason : "");
        } else if (confirms && line->choice == LINE_UNDECIDED &&
                   line_repeats_as_emergency(line)) {
            choices_tick(&view->choices, line->index, LINE_REPEAT);
            json_set_text(fields, "code", REASON_EMERGENCY);
        }
    }
    order_model_free(&all);
}

static void
keep_whole_order(struct live_view *view)
{
    struct order_model all;
    desk_model_or_empty(view, &all);
    LINES_EACH (line, &all) {
        order_buttons_keep_line(
            line, &view->choices,
            json_array_get(json_object_get(view->form, "lines"), line->index));
    }
    order_model_free(&all);
}

/* Remove each Accept from the `posted` ticks if she has chosen to repeat its test since the
 * form's page was shown, such as in another tab.  That line then asks again. */
static void
yield_to_later_repeats(const struct turn *turn, struct live_view *view,
                       struct order_choices *posted)
{
    char field[16];
    uint32_t shown;
    if (!text_to_u32(text_view(turn_field(turn, "turn", field, sizeof field)), &shown)) {
        return;
    }

    /* Ask what a relaunch of the order would take from the visit's pages, including this one.
     */
    json_auto_t *marked = json_deep_copy(view->lines);
    struct live_view relaunched = {.question = view->question,
                                   .answer = view->answer,
                                   .noted = view->noted,
                                   .lines = marked};
    doctor_carry_on(&turn->site->sessions, turn->session, turn->session->token, &relaunched);
    choices_free(&relaunched.choices);

    struct order_model all;
    desk_model_or_empty(view, &all);
    LINES_EACH (line, &all) {
        const json_int_t repeated =
            json_number(json_array_get(marked, line->index), "repeated");
        if (repeated > shown && choices_ticked(posted, line->index) == LINE_ACCEPT) {
            choices_tick(posted, line->index, LINE_UNDECIDED);
            json_set_number(json_array_get(view->lines, line->index), "repeated", repeated);
            LINE_ENTRIES (entry, line) {
                if (entry->row->outcome == ROW_ACCEPTED) { /* The repeat is another page's. */
                    choices_apply(&view->choices, entry->row->decision, CHOICE_ON_REOPENING,
                                  NULL);
                }
            }
        }
    }
    order_model_free(&all);
}

static enum line_choice
posted_tick(const struct turn *turn, size_t line)
{
    char word[16];
    turn_row_field(turn, "choice", line, word, sizeof word);
    if (strcmp(word, "accept") == 0) {
        return LINE_ACCEPT;
    }
    return strcmp(word, "repeat") == 0 ? LINE_REPEAT : LINE_UNDECIDED;
}

void
doctor_keep_form(const struct turn *turn, struct live_view *view)
{
    char number[24], rest[64];
    noted_read_form(turn, view);
    json_auto_t *lines = json_array();
    struct live_view *newest = live_view_newest(turn->session, view->id);
    const bool confirms = strcmp(turn->path, "/take") == 0,
               accepts = strcmp(turn->path, "/unwarned") == 0;
    bool chosen = turn_field(turn, "rest", rest, sizeof rest)[0] != '\0' || accepts;
    for (size_t i = 0; i < json_array_size(view->lines); i++) {
        snprintf(number, sizeof number, "%zu", i);
        json_array_append_new(lines, doctor_typed_fields(turn, view, number));
        chosen |= posted_tick(turn, i) != LINE_UNDECIDED;
    }
    if (doctor_is_recording(newest) || !(confirms || (chosen && !newest->settled))) {
        return;
    }

    struct order_choices posted = {0};
    for (size_t i = 0; i < json_array_size(view->lines); i++) {
        choices_tick(&posted, i, posted_tick(turn, i));
    }
    yield_to_later_repeats(turn, newest, &posted);
    choices_take_ticks(&view->choices, &posted);
    choices_free(&posted);

    json_decref(view->form);
    view->form = json_pack("{s:O}", "lines", lines);
    view->settled = false;
    copy_field(turn, "informed", "", view->form);
    copy_field(turn, "title", "", view->form);
    copy_field(turn, "signer", "", view->form);
    choose_in_bulk(view, accepts, confirms, rest);
    if (turn_is_ticked(turn, ORDER_CONDITION_CHANGED)) {
        keep_whole_order(view);
    }
    if (newest != view) {
        doctor_hand_on_form(view, newest);
    }
}

void
doctor_forget_choice(struct live_view *view, size_t result)
{
    struct order_model all;
    desk_model_or_empty(view, &all);
    LINES_EACH (line, &all) {
        LINE_ENTRIES (entry, line) {
            if (entry->row->index == result && entry->role == ROLE_OFFERED) {
                choices_tick(&view->choices, line->index, LINE_UNDECIDED);
            }
        }
    }
    order_model_free(&all);
}
