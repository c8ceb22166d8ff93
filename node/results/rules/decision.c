/* rules/decision.c: a decision of one pack: JSON in, JSON out. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "node/core/decision/input.h"
#include "node/core/decision/json.h"
#include "node/results/rules/rules.h"
#include "proto/memory.h"
#include "proto/words.h"

/* ---- JSON text ---------------------------------------------------------------- */

/* Replace numbers that are too large by `null`, in place.  Such a member then counts as
 * unknown, while jansson would refuse the whole text.  This concerns numbers outside
 * strings that are longer than 15 characters or have an exponent. */
static void
blank_huge_numbers(char *text, size_t bytes)
{
    enum { SAFE_BYTES = 15 };
    bool in_string = false;
    for (size_t i = 0; i < bytes; i++) {
        if (in_string) {
            if (text[i] == '\\') {
                i++;
            } else if (text[i] == '"') {
                in_string = false;
            }
        } else if (text[i] == '"') {
            in_string = true;
        } else if (text[i] == '-' || (text[i] >= '0' && text[i] <= '9')) {
            size_t end = i + 1;
            bool exponent = false;
            while (end < bytes && text[end] != '\0' && strchr("0123456789+-.eE", text[end])) {
                exponent = exponent || text[end] == 'e' || text[end] == 'E';
                end++;
            }
            if (end - i >= 4 && (exponent || end - i > SAFE_BYTES)) {
                memset(text + i, ' ', end - i);
                memcpy(text + i, "null", 4);
            }
            i = end - 1;
        }
    }
}

enum status
policy_json_parse(const char *json, size_t bytes, json_t **out, char *error, size_t error_bytes)
{
    const size_t flags = JSON_REJECT_DUPLICATES | JSON_ALLOW_NUL | JSON_DECODE_ANY;
    json_error_t bad;
    if (bytes > JSON_BYTES_MAX) {
        snprintf(error, error_bytes, _("text is longer than %d bytes"), JSON_BYTES_MAX);
        *out = NULL;
        return STATUS_MALFORMED;
    }
    json_t *value = json_loadb(json, bytes, flags, &bad);
    if (value == NULL && json_error_code(&bad) == json_error_numeric_overflow) {
        char *copy = xmemdup(json, bytes);
        blank_huge_numbers(copy, bytes);
        value = json_loadb(copy, bytes, flags, &bad);
        free(copy);
    }
    *out = value;
    if (value == NULL) {
        /* jansson quotes the text that it could not read, which may name a patient. */
        snprintf(error, error_bytes,
                 json_error_code(&bad) == json_error_duplicate_key
                     ? _("has a duplicate member before byte %d")
                     : _("is not JSON from byte %d on"),
                 bad.position);
    }
    return value == NULL ? STATUS_MALFORMED : STATUS_OK;
}

/* ---- the answer ---------------------------------------------------------------- */

static json_t *
text_json(struct hr_text text)
{
    return text.bytes == NULL ? json_null() : json_stringn(text.bytes, text.size);
}

static json_t *
rule_json(const struct hr_rule *rule)
{
    json_t *other = rule->other_zh.size == 0
                        ? json_null()
                        : json_pack("{s:o, s:o}", "zh", text_json(rule->other_zh), "en",
                                    text_json(rule->other_en));
    return json_pack("{s:o, s:o, s:o, s:o, s:o}", "id", text_json(rule->id), "citation",
                     text_json(rule->citation), "zh", text_json(rule->zh), "en",
                     text_json(rule->en), "other_reading", other);
}

/* The same, which `texts` keeps by the address of the rule. */
static json_t *
kept_rule_json(const struct hr_rule *rule, json_t *texts)
{
    char key[sizeof rule];
    memcpy(key, &rule, sizeof key);
    json_t *kept = json_object_getn(texts, key, sizeof key);
    if (kept != NULL) {
        return json_incref(kept);
    }
    kept = rule_json(rule);
    (void)json_object_setn_nocheck(texts, key, sizeof key, kept);
    return kept;
}

static bool
check_applies(enum hr_value value)
{
    return value != HR_NOT_IN_PACK;
}

static json_t *
checks_json(const struct hr_decision *d)
{
    json_t *checks = json_object();
    for (int i = 0; i < HR_CHECK_COUNT; i++) {
        if (check_applies(d->checks[i])) {
            json_object_set_new(checks, hr_check_name((enum hr_check)i),
                                json_string(hr_value_name(d->checks[i])));
        }
    }
    return checks;
}

/* List the unknown checks.  *settle says for each one how to clarify it. */
static json_t *
unknown_json(const struct hr_decision *d, json_t **settle)
{
    json_t *unknown = json_array();
    *settle = json_object();
    for (int i = 0; i < HR_CHECK_COUNT; i++) {
        enum hr_check check = (enum hr_check)i;
        if (d->checks[i] != HR_UNKNOWN) {
            continue;
        }
        json_array_append_new(unknown, json_string(hr_check_name(check)));
        json_object_set_new(*settle, hr_check_name(check),
                            json_pack("{s:s, s:s}", "zh",
                                      hr_check_words(check, HR_UNKNOWN, false), "en",
                                      hr_check_words(check, HR_UNKNOWN, true)));
    }
    return unknown;
}

static json_t *
rules_json(const struct hr_pack *pack, const struct hr_decision *d, json_t *texts)
{
    json_t *rules = json_object();
    for (int i = 0; i < HR_CHECK_COUNT; i++) {
        const struct hr_rule *rule = hr_pack_check_rule(pack, (enum hr_check)i);
        if (rule != NULL && check_applies(d->checks[i])) {
            json_object_set_new(rules, hr_check_name((enum hr_check)i),
                                kept_rule_json(rule, texts));
        }
    }
    return rules;
}

static json_t *
scopes_json(const struct hr_pack *pack, const struct hr_decision *d)
{
    json_t *scopes = json_array();
    for (size_t i = 0; i < hr_pack_scope_count(pack); i++) {
        enum hr_verdict force = HR_NO_RULE;
        const struct hr_rule *rule = hr_pack_scope_rule(pack, i, &force);
        json_t *one = rule_json(rule);
        json_object_set_new(one, "value", json_string(hr_value_name(d->scopes[i])));
        json_object_set_new(one, "force", json_string(hr_verdict_name(force)));
        json_array_append_new(scopes, one);
    }
    return scopes;
}

static json_t *
reason_json(const struct hr_pack *pack, const Hr__Decision__Doctor *doctor,
            const struct hr_decision *d)
{
    json_t *codes = json_array();
    json_t *missing = json_array();
    for (size_t i = 0; doctor != NULL && i < doctor->n_circumstances; i++) {
        const char *code = doctor->circumstances[i]->code;
        const char *note = doctor->circumstances[i]->note;
        struct hr_circumstance c = {{code, code == NULL ? 0 : strlen(code)},
                                    {note, note == NULL ? 0 : strlen(note)}};
        if (hr_circumstance_counts(pack, d, &c) == HR_TRUE) {
            json_array_append_new(codes, text_json(c.code));
        }
    }
    if (d->missing_note) {
        json_array_append_new(missing, json_string("note"));
    }
    if (d->missing_sign_off) {
        json_array_append_new(missing, json_string("sign_off"));
    }
    return json_pack("{s:s, s:o, s:o}", "status", hr_reason_name(d->reason), "codes", codes,
                     "missing", missing);
}

static json_t *
duties_json(const struct hr_duty *const *duties, size_t count)
{
    json_t *names = json_array();
    for (size_t i = 0; i < count; i++) {
        json_array_append_new(names, text_json(duties[i]->name));
    }
    return names;
}

/* name: {id, citation, zh, en} for all duties and fees of the decision. */
static json_t *
duty_rules_json(const struct hr_decision *d, json_t *texts)
{
    json_t *rules = json_object();
    const struct hr_duty *fees[] = {d->fee_if_recognized, d->fee_if_repeated};
    for (size_t i = 0; i < d->recognized_count + d->repeated_count + 2; i++) {
        const struct hr_duty *duty = i < d->recognized_count ? d->if_recognized[i]
                                     : i < d->recognized_count + d->repeated_count
                                         ? d->if_repeated[i - d->recognized_count]
                                         : fees[i - d->recognized_count - d->repeated_count];
        if (duty != NULL) {
            json_object_setn_new(rules, duty->name.bytes, duty->name.size,
                                 kept_rule_json(&duty->rule, texts));
        }
    }
    return rules;
}

json_t *
policy_decision_to_json(const struct hr_pack *pack, const Hr__Decision__Doctor *doctor,
                        const struct hr_decision *d, json_t *texts)
{
    json_t *settle;
    json_t *unknown = unknown_json(d, &settle);
    json_t *obligations = json_pack(
        "{s:o, s:o}", "if_recognized", duties_json(d->if_recognized, d->recognized_count),
        "if_repeated", duties_json(d->if_repeated, d->repeated_count));
    json_t *billing =
        d->fee_if_recognized == NULL
            ? json_null()
            : json_pack("{s:o, s:o}", "if_recognized", text_json(d->fee_if_recognized->name),
                        "if_repeated", text_json(d->fee_if_repeated->name));
    return json_pack(
        "{s:i, s:o, s:s, s:{s:s, s:s}, s:s, s:o, s:o, s:s, s:s, s:s, s:o, s:o, s:o, s:o, s:o, "
        "s:o, s:o}",
        "contract", HR_CONTRACT, "pack", text_json(hr_pack_id(pack)), "verdict",
        hr_verdict_name(d->verdict), "title", "zh", hr_verdict_title(d->verdict, false), "en",
        hr_verdict_title(d->verdict, true), "at_best", hr_verdict_name(d->at_best), "unknown",
        unknown, "checks", checks_json(d), "default", d->recognize ? "recognize" : "ask",
        "form", hr_form_name(d->form), "repeat", hr_repeat_name(d->repeat), "reason",
        reason_json(pack, doctor, d), "obligations", obligations, "billing", billing, "settle",
        settle, "rules", rules_json(pack, d, texts), "scopes", scopes_json(pack, d), "duties",
        duty_rules_json(d, texts));
}

json_t *
policy_mark_to_json(const struct hr_pack *pack, const struct hr_marking *m)
{
    json_t *mark =
        m->mark == HR_UNKNOWN ? json_string("unknown") : json_boolean(m->mark == HR_TRUE);
    return json_pack("{s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:o}", "mark", mark, "text",
                     text_json(m->text), "row_sign", text_json(m->row_sign), "footnote",
                     text_json(m->footnote), "alternative_footnote",
                     text_json(m->alternative_footnote), "place", text_json(m->place), "pack",
                     text_json(hr_pack_id(pack)), "rule", rule_json(m->rule));
}

enum status
policy_decide_pack(const struct hr_pack *pack, const struct hr_catalog *catalog,
                   const json_t *input, json_t **out)
{
    struct pb_box box;
    ProtobufCMessage *m;
    struct hr_policy_input facts;
    struct hr_decision decision;
    *out = NULL;
    pb_arena_init(&box.arena, box.memory, sizeof box.memory, POLICY_INPUT_HEAP_BYTES_MAX);
    enum status st =
        policy_message_from_json(input, &hr__decision__input__descriptor, &box.arena, NULL, &m);
    const Hr__Decision__Input *read = (const Hr__Decision__Input *)m;
    st = st == STATUS_OK ? policy_input_read(read, &box.arena, &facts) : st;
    if (st == STATUS_OK) {
        hr_decide(pack, catalog, &facts, &decision);
        *out = policy_decision_to_json(pack, read->doctor, &decision, NULL);
        st = *out == NULL ? STATUS_NO_MEMORY : STATUS_OK;
    }
    pb_free(&box.arena);
    return st;
}
