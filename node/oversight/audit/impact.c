/* impact.c: see impact.h. */
#include "node/oversight/audit/impact.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "crypto/tlog/origin.h"
#include "node/oversight/audit/offer.h"
#include "node/results/rules/facts.h"
#include "node/results/rules/local_rounds.h"
#include "node/results/rules/replay.h"
#include "proto/pbcheck.h"
#include "proto/text.h"
#include "proto/words.h"

bool
impact_outcome_of(const Hr__ExchEntry *e, struct hash *decision, enum impact_outcome *out)
{
    bool undone = e != NULL && e->what_case == HR__EXCH_ENTRY__WHAT_UNDONE;
    if (!undone && (e == NULL || e->what_case != HR__EXCH_ENTRY__WHAT_OUTCOME)) {
        return false;
    }
    const ProtobufCBinaryData *decided = undone ? &e->undone->decided : &e->outcome->decided;
    if (decided->len != HASH_BYTES) {
        return false;
    }
    memcpy(decision->bytes, decided->data, HASH_BYTES);
    *out = IMPACT_NO_OUTCOME;
    if (!undone) {
        *out = e->outcome->what == 1 ? IMPACT_RECOGNIZED : IMPACT_REPEATED;
    }
    return true;
}

/* ---- one decision ------------------------------------------------------------------- */

/* Add a text to a list whose parts are separated by "; ".  What has no room is left out. */
static void
add_to_list(char *list, size_t room, const char *text)
{
    size_t used = strlen(list);
    if (used + strlen(text) + 3 <= room) {
        snprintf(list + used, room - used, "%s%s", used > 0 ? _("; ") : "", text);
    }
}

/* List the checks whose value changed, for programs and for people. */
static void
say_why(const struct hr_decision *before, const struct hr_decision *after,
        struct impact_row *row)
{
    for (int i = 0; i < HR_CHECK_COUNT; i++) {
        enum hr_check check = (enum hr_check)i;
        char code[IMPACT_WHY_CHARS];
        if (before->checks[i] == after->checks[i]) {
            continue;
        }
        snprintf(code, sizeof code, "%s: %s > %s", hr_check_name(check),
                 hr_value_name(before->checks[i]), hr_value_name(after->checks[i]));
        add_to_list(row->why, sizeof row->why, code);
        for (int english = 0; english < 2; english++) {
            const bool spoken = words_speak(english != 0);
            char words[IMPACT_WHY_CHARS];
            snprintf(words, sizeof words, "%s%s",
                     after->checks[i] == HR_UNKNOWN ? _("not known: ") : "",
                     hr_check_words(check, after->checks[i], english));
            add_to_list(row->words[english], sizeof row->words[english], words);
            (void)words_speak(spoken);
        }
    }
}

static void
describe(const Hr__Decided *d, const struct hr_pack *pack, struct impact_row *row)
{
    struct origin o;
    text_show(text_view(d->item), row->item, sizeof row->item);
    struct hr_text id = hr_pack_id(pack);
    snprintf(row->pack, sizeof row->pack, "%.*s", (int)id.size, id.bytes);
    text_show(text_view(d->leaf->origin), row->origin, sizeof row->origin);
    bool good = origin_parse(text_view(d->leaf->origin), &o) == STATUS_OK;
    text_show(text_view(good ? offer_issuer(d, o.institution) : "?"), row->issuer,
              sizeof row->issuer);
}

/* Decide as recorded and with the quality facts of today. */
static enum status
compare(const struct charter *quality, const struct policy_set *policy, const Hr__Decided *d,
        int64_t at_s, Hr__Decision__Quality *today, struct impact_row *row)
{
    struct hr_decision before, after;
    enum status st = again_decide(policy, d->pack_hash, d->input, &before);
    if (st == STATUS_NOT_FOUND) {
        row->finding = IMPACT_UNTOLD;
        return STATUS_OK;
    }
    if (st == STATUS_OK) {
        decision_drop_refuted(quality, d->input, at_s);
        d->input->quality = today;
        st = again_decide(policy, d->pack_hash, d->input, &after);
    }
    if (st != STATUS_OK) {
        return st;
    }
    struct local_assessment failure;
    if (after.verdict > HR_MAY &&
        local_rounds_end_mark(quality, again_rules(policy, d->pack_hash), d->input, &after,
                              &failure)) {
        after.checks[HR_QUALITY] = HR_FALSE;
        after.verdict = HR_MAY; /* as for any result without a mark */
    }
    row->after = after.verdict;
    if (after.verdict >= row->before || after.verdict >= before.verdict) {
        return STATUS_OK;
    }
    describe(d, again_rules(policy, d->pack_hash), row);
    say_why(&before, &after, row);
    row->finding = IMPACT_WEAKER;
    return STATUS_OK;
}

bool
impact_subject_of(const Hr__Decided *decided, struct impact_subject *out)
{
    const Hr__Decision__Input *input = decided->input;
    const bool recognizes =
        decided->leaf != NULL && decided->verdict >= HR_MAY && decided->verdict <= HR_MUST;
    int64_t at_s, examined_s;
    if (!recognizes || input == NULL || input->issuer == NULL || input->issuer->code == NULL ||
        !policy_moment_read(input->at, &at_s)) {
        return false;
    }

    if (input->result != NULL && policy_moment_read(input->result->examined_at, &examined_s) &&
        examined_s > at_s) {
        at_s = examined_s;
    }
    *out = (struct impact_subject){.issuer = input->issuer->code,
                                   .item = input->item == NULL ? "" : input->item};
    charter_date(at_s, out->day);
    return true;
}

enum status
impact_judge(const struct charter *quality, const struct policy_set *policy,
             const Hr__Decided *d, struct impact_row *row)
{
    const Hr__Decision__Input *input = d->input;
    struct impact_subject subject;
    *row = (struct impact_row){.finding = IMPACT_STANDS};
    if (!impact_subject_of(d, &subject)) {
        return STATUS_OK;
    }
    row->before = (enum hr_verdict)d->verdict;
    bool declares = input->result != NULL && input->result->n_declared > 0;
    const struct hr_pack *pack = again_rules(policy, d->pack_hash);
    const bool has_local_rounds =
        pack != NULL && local_rounds_judge(quality, pack, input).standing != LOCAL_NONE;
    if (input->quality == NULL && !declares && !has_local_rounds) {
        return STATUS_OK;
    }
    int64_t at_s;
    (void)policy_moment_read(input->at, &at_s); /* The subject has a day. */
    struct pb_box box;
    Hr__Decision__Quality *today;
    bool same = false;
    pb_box_init(&box);
    enum status st = decision_quality(quality, subject.issuer, subject.item, at_s,
                                      input->result == NULL ? NULL : input->result->examined_at,
                                      &box.arena, &today);
    if (st == STATUS_OK && today != NULL && input->quality != NULL) {
        same = pb_equal(&today->base, &input->quality->base);
    }
    if (st == STATUS_OK && (!same || declares || has_local_rounds)) {
        st = compare(quality, policy, d, at_s, today, row);
    }
    pb_close(&box);
    return st;
}

/* ---- answers -------------------------------------------------------------------------- */

const char *
impact_outcome_text(enum impact_outcome o)
{
    return o == IMPACT_RECOGNIZED ? "recognized" : o == IMPACT_REPEATED ? "repeated" : "none";
}

void
impact_line(const json_t *row, char out[IMPACT_LINE_CHARS])
{
    const json_t *words = json_object_get(row, words_english() ? "en" : "zh");
    const char *outcome = json_says(row, "outcome", "recognized") ? _("recognized")
                          : json_says(row, "outcome", "repeated") ? _("repeated")
                                                                  : _("none");
    snprintf(
        out, IMPACT_LINE_CHARS,
        _("%s %s decided %s under %s: %s, today %s (%s); result %s leaf %lld; outcome: %s; "
          "entry %lld of %s"),
        json_text(row, "issuer"), json_text(row, "item"), json_text(row, "at"),
        json_text(row, "pack"), json_text(words, "before"), json_text(words, "after"),
        json_text(words, "reason"), json_text(row, "origin"), json_number(row, "leaf"), outcome,
        json_number(row, "entry"), json_text(row, "exch"));
}

/* The verdicts and the reason in words. */
static json_t *
words_json(const struct impact_row *r, bool english)
{
    return json_pack("{s:s,s:s,s:s}", "before", hr_verdict_title(r->before, english), "after",
                     hr_verdict_title(r->after, english), "reason", r->words[english]);
}

json_t *
impact_json(const struct impact_row *r)
{
    return json_pack("{s:s,s:s,s:s,s:s,s:s,s:s,s:s,s:o,s:o}", "item", r->item, "issuer",
                     r->issuer, "origin", r->origin, "pack", r->pack, "before",
                     hr_verdict_name(r->before), "after", hr_verdict_name(r->after), "reason",
                     r->why, "zh", words_json(r, false), "en", words_json(r, true));
}
