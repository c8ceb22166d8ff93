#include "node/app/web/desk/objection_words.h"

#include "node/app/web/desk/desk_part.h"
#include "node/results/clinical/unit_text.h"
#include "proto/json/json_set.h"

/* Return what a result says, without a final full stop. */
static struct phrase
quoted_value(const struct order_row *row)
{
    const char *const texts[] = {row->value, row->impression, row->findings,
                                 row->result->paper ? _("on paper") : ""};
    struct phrase quoted = {""};
    for (size_t i = 0; quoted.text[0] == '\0' && i < sizeof texts / sizeof *texts; i++) {
        struct view text = text_view(texts[i]);
        text.count -= text_ends_any(text, "。|.");
        phrase_add(&quoted, text);
    }
    return quoted;
}

/* Return whether the gravest warning of a value is a dispute about another one of its report.
 */
static bool
is_disputed_with_report(const struct order_row *row)
{
    const struct caveat *first = row->caveats->first;
    const Hr__Answer__Dispute *dispute = row->result->dispute;
    return row->laboratory && first != NULL && first->kind == CAVEAT_KIND_doubted &&
           (dispute == NULL || strcmp(dispute->item, row->item) != 0);
}

json_t *
objection_words_of_withdrawal(const struct order_row *row)
{
    return json_sprintf(
        _("The report of %s of %.10s was withdrawn by its issuer, so it cannot be recognized"),
        row->issuer_name, row->examined_at);
}

json_t *
objection_words(const struct order_model *now, struct objection objection)
{
    const struct order_row *row = objection.row;
    const struct phrase name =
        phrase_row(&(struct desk){.policy = now->answer.source->told.policy}, row);
    if (objection.words != NULL) {
        return json_string(objection.words);
    }
    if (row->result->paper && row->result->recalled != NULL) {
        return json_string(row->caveats->first->text);
    }
    if (objection.causes == CAUSE_NONE) {
        return json_sprintf(
            row->result->paper
                ? _("The paper report on %s from %s was removed or mended.")
                : _("%s of %s has since been corrected, withdrawn, replaced or restricted."),
            name.text, row->issuer_name);
    }
    if (!row->opened) {
        return json_sprintf(_("%s has a new report that cannot be read now. It may hold a "
                              "critical value; ask there."),
                            row->issuer_name);
    }

    const bool is_unchanged =
        objection.accepted != NULL && order_same_value(&now->answer, objection.accepted) == row;
    if (is_unchanged && is_disputed_with_report(row)) {
        return json_sprintf(_("The report of %s of %.10s: %s"), row->issuer_name,
                            row->examined_at, row->caveats->first->text);
    }

    const char *why = _(offer_decide(objection.causes)->words);
    if (caveat_worst(row->caveats) > CAVEAT_INFO) {
        why = row->caveats->first->text;
    } else if (is_unchanged && objection.accepted->result->doubted[0] != '\0') {
        why = _("Its issuer has answered the dispute.");
    }

    const struct phrase value = quoted_value(row);
    return json_sprintf(is_unchanged ? _("%s still reports %s %s%s%s%s. %s")
                                     : _("%s now reports %s %s%s%s%s. %s"),
                        row->issuer_name, name.text, value.text, unit_gap(row->unit),
                        unit_text(row->unit), phrase_arrow(row), why);
}

/* ---- both languages ---- */

static const char *
language_name(bool english)
{
    return english ? "en" : "zh";
}

void
objection_words_keep(json_t *line, const char *words, const char *translation)
{
    const bool english = words_english();
    json_set_text(json_object_in(line, language_name(english)), translation, words);
    json_set_text(json_object_in(line, language_name(!english)), words, translation);
}

/* Return an array of reasons for each line. */
static json_t *
list_reasons(const struct live_view *view, const struct live_view *fresh)
{
    struct order_model seen = {0}, now = {0};
    json_t *lines = json_array();
    const bool is_made =
        desk_model(view, &seen) == STATUS_OK && desk_model(fresh, &now) == STATUS_OK;
    for (size_t line = 0; is_made && line < seen.count; line++) {
        const struct objection found[] = {order_objection(&seen, &now, line),
                                          order_change(&seen, &now, line)};
        json_t *reasons = json_array();
        for (size_t i = 0; i < sizeof found / sizeof *found; i++) {
            if (found[i].row != NULL) {
                json_array_append_new(reasons, objection_words(&now, found[i]));
            }
        }
        const struct order_row *withdrawn = order_withdrawn_panel(&seen, &now, line);
        if (withdrawn != NULL) {
            json_array_append_new(reasons, objection_words_of_withdrawal(withdrawn));
        }
        json_array_append_new(lines, reasons);
    }
    order_model_free(&seen);
    order_model_free(&now);
    return lines;
}

void
objection_words_prepare(struct live_view *view, const struct live_view *fresh)
{
    const bool english = words_speak(!words_english());
    json_auto_t *translations = list_reasons(view, fresh);
    (void)words_speak(english);
    json_auto_t *lines = list_reasons(view, fresh);
    JSON_EACH (reasons, lines) {
        JSON_EACH (words, reasons) {
            const json_t *translation =
                json_array_get(json_array_get(translations, reasons_at), words_at);
            if (json_is_string(translation)) {
                objection_words_keep(json_array_get(view->lines, reasons_at),
                                     json_string_value(words), json_string_value(translation));
            }
        }
    }
}
