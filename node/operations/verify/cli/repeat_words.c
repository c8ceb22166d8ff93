/* verify/cli/repeat_words.c: says what the evidence of a repeat proves, and what it does not.
 */
#include "node/operations/verify/cli/repeat.h"

#include "proto/base.h"

#include "node/core/logs/outcome_kinds.h"
#include "node/oversight/audit/offer.h"
#include "node/oversight/office/names_io.h"
#include "node/results/rules/replay.h"
#include "policy/text.h"
#include "proto/json/json_set.h"

#define TEXT(text) (int)(text).size, (text).bytes

/* Append {label, text} to the array `list` in `description`.  This steals the reference to
 * `text`. */
static void
add_line(json_t *description, const char *list, const char *label, json_t *text)
{
    json_array_append_new(json_array_in(description, list),
                          json_pack("{s:s,s:o}", "label", label, "text", text));
}

static struct office_row
name_of(const struct repeat *repeat, enum office_key key, const char *code)
{
    struct office_row row = {.key = ""};
    office_name(&(struct office_names){.policy = repeat->policy}, key, code, "", &row);
    return row;
}

const char *
repeat_member_name(const struct repeat *repeat, const char *code)
{
    const Hr__MemberRow *member = charter_member(repeat->facts, code);
    if (member == NULL) {
        member = charter_member(repeat->signers, code);
    }
    return member != NULL && member->name[0] != '\0' ? member->name : code;
}

static json_t *
cited(const struct hr_rule *rule)
{
    return json_sprintf("%.*s%s%.*s", TEXT(rule->citation), _(": "),
                        TEXT(words_english() ? rule->en : rule->zh));
}

static bool
is_repeat(const Hr__ExchEntry *entry)
{
    return entry->what_case == HR__EXCH_ENTRY__WHAT_OUTCOME &&
           entry->outcome->what == OUTCOME_REPEATED;
}

static bool
is_improper(const struct repeat *repeat, const Hr__ExchEntry *entry)
{
    return is_repeat(entry) && repeat->is_of_others &&
           !reasons_suffice(&repeat->accepted, reasons_given(&repeat->reasons, entry->outcome),
                            entry->outcome->note.len > 0, reasons_excused(entry->outcome));
}

static json_t *
objection(const struct repeat *repeat, const struct hr_pack *pack, const char *code)
{
    const struct hr_circumstance given = {.code = {code, strlen(code)}};
    for (size_t i = 0; i < hr_pack_exception_count(pack); i++) {
        const struct hr_exception *listed = hr_pack_exception(pack, i);
        if (hr_text_equal(listed->code, given.code)) {
            json_auto_t *clause = cited(&listed->rule);
            return json_sprintf(
                hr_circumstance_counts(pack, &repeat->decision, &given) == HR_UNKNOWN
                    ? _("This reason needs a note, and has none. %s")
                    : _("This reason does not apply to this kind of test, or to "
                        "a result that is still valid. %s"),
                json_string_value(clause));
        }
    }
    return json_string(_("The rules do not list this reason."));
}

/* Add the lines of an outcome to the statement in `description`, and return it as a new JSON
 * object. */
static json_t *
state_outcome(const struct repeat *repeat, const struct hr_pack *pack,
              const struct proven_entry *one, const char *label, json_t *description)
{
    const Hr__ExchEntry *entry = one->entry;
    const int64_t at_s = (uint32_t)(one->at_ms / 1000);
    const char *what = "undone", *words = _("The choice was taken back");
    json_t *codes = json_array();
    if (is_repeat(entry)) {
        what = "repeated";
        words = entry->outcome->n_codes > 0 ? _("Repeated, with a reason")
                                            : _("Repeated, without a reason");
    } else if (entry->what_case == HR__EXCH_ENTRY__WHAT_OUTCOME) {
        what = "recognized";
        words = _("Accepted the result");
    }

    add_line(description, "statement", label,
             json_sprintf(_("%s (%s, entry %" PRIu64 ")"), words, office_time(at_s).text,
                          one->index));
    for (size_t i = 0; is_repeat(entry) && i < entry->outcome->n_codes; i++) {
        const char *code = entry->outcome->codes[i];
        json_array_append_new(codes, json_string(code));
        add_line(description, "statement", _("Reason given"),
                 json_string(name_of(repeat, OFFICE_REASON, code).name));
        if (is_improper(repeat, entry)) {
            add_line(description, "statement", _("Why it is not accepted"),
                     objection(repeat, pack, code));
        }
    }

    if (is_improper(repeat, entry) && entry->outcome->n_codes == 0) {
        add_line(
            description, "statement", _("Why it is not accepted"),
            json_string(_("The rules allow this repeat only for a reason that they list.")));
    }

    return json_pack("{s:s,s:I,s:s,s:o,s:b}", "log", one->log, "entry", (json_int_t)one->index,
                     "what", what, "reasons", codes, "improper", is_improper(repeat, entry));
}

static void
add_limits(const struct repeat *repeat, const Hr__Decided *decided, json_t *description)
{
    const bool has_documents = charter_document(repeat->facts, CHARTER_POLICY) != NULL &&
                               (decided->input->quality == NULL ||
                                charter_document(repeat->facts, CHARTER_QUALITY) != NULL);
    const char *label = _("That the decision agrees with the charter");
    json_set_flag(description, "confirmed", has_documents && repeat->faults.count == 0);
    if (!has_documents) {
        add_line(description, "not_proven", label,
                 json_string(_("The file lacks a document of that time.")));
    }

    for (size_t i = 0; i < repeat->faults.count; i++) {
        add_line(description, "not_proven", label, json_string(repeat->faults.faults[i].what));
    }

    add_line(
        description, "not_proven", _("What the chart says"),
        json_string(_("The chart may give a reason that was not logged. Ask the hospital.")));
    if (repeat->later.entry == NULL) {
        add_line(
            description, "not_proven", _("Whether the hospital later changed its choice"),
            json_string(_("The file has only the entries that its maker held and put in.")));
    }
}

static json_t *
conclusion(const struct repeat *repeat, const char *item, const char *day)
{
    const char *hospital = repeat_member_name(repeat, repeat->hospital);
    if (is_improper(repeat, repeat->entries[repeat->count - 1].entry)) {
        return json_sprintf(_("%s logged a repeat of %s on %s that the rules do not accept"),
                            hospital, item, day);
    }

    for (size_t i = 1; i < repeat->count; i++) {
        if (is_improper(repeat, repeat->entries[i].entry)) {
            return json_sprintf(
                _("%s logged a repeat of %s on %s that the rules do not accept, "
                  "but then changed its choice"),
                hospital, item, day);
        }
    }

    return json_sprintf(_("%s logged a choice on %s on %s, and no repeat against the rules"),
                        hospital, item, day);
}

/* Name the later outcome that only this node holds.  `improper` and `outcomes` remain what the
 * file itself proves. */
static void
add_later(const struct repeat *repeat, const struct hr_pack *pack, json_t *description)
{
    json_object_set_new(description, "later_outcome",
                        state_outcome(repeat, pack, &repeat->later,
                                      _("Later choice, not in the file"), description));
    json_object_set_new(
        description, "conclusion",
        json_sprintf(
            is_improper(repeat, repeat->later.entry)
                ? _("%s; this node holds a later choice, which is against the rules")
                : _("%s; this node holds a later choice, which is not against the rules"),
            json_text(description, "conclusion")));
}

json_t *
repeat_describe(const struct repeat *repeat)
{
    const Hr__Decided *decided = repeat->entries[0].entry->decided;
    const struct hr_pack *pack = again_rules(repeat->policy, decided->pack_hash);
    const struct office_row item = name_of(repeat, OFFICE_ITEM, offer_ordered(decided));
    const struct office_text day = office_date((uint32_t)(decided->at_ms / 1000));
    json_t *description = json_pack(
        "{s:b,s:s,s:s,s:I,s:s,s:s,s:s,s:s,s:I,s:b,s:o}", "verified", true, "kind", "repeat",
        "log", repeat->entries[0].log, "decision", (json_int_t)repeat->entries[0].index,
        "hospital", repeat->hospital, "day", day.text, "item", offer_ordered(decided),
        "verdict", hr_verdict_name(repeat->decision.verdict), "cosigned_by",
        (json_int_t)repeat->cosigned, "improper",
        is_improper(repeat, repeat->entries[repeat->count - 1].entry), "conclusion",
        conclusion(repeat, item.name, day.text));
    json_set_text(description, "hospital_name", repeat_member_name(repeat, repeat->hospital));
    add_line(description, "statement", _("Hospital"),
             json_string(repeat_member_name(repeat, repeat->hospital)));
    add_line(description, "statement", _("Day of the order"), json_string(day.text));
    add_line(description, "statement", _("Examination"), json_string(item.name));
    add_line(description, "statement", _("Result from"),
             json_string(repeat_member_name(repeat, offer_issuer(decided, ""))));
    add_line(description, "statement", _("Verdict, recomputed"),
             json_sprintf(_("%s, under %.*s"),
                          hr_verdict_title(repeat->decision.verdict, words_english()),
                          TEXT(hr_pack_document(pack))));
    for (size_t i = 0; i < hr_pack_scope_count(pack); i++) {
        enum hr_verdict force;
        if (repeat->is_of_others && repeat->decision.scopes[i] == HR_TRUE) {
            add_line(description, "statement", _("Clause"),
                     cited(hr_pack_scope_rule(pack, i, &force)));
        }
    }

    for (size_t i = 1; i < repeat->count; i++) {
        json_t *outcome = state_outcome(repeat, pack, &repeat->entries[i],
                                        _("The physician's choice"), description);
        json_array_append_new(json_array_in(description, "outcomes"), outcome);
    }

    json_object_set_new(description, "later_outcome", json_null());
    if (repeat->later.entry != NULL) {
        add_later(repeat, pack, description);
    }

    add_limits(repeat, decided, description);
    return description;
}
