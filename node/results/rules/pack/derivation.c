#include "node/results/rules/pack/derivation.h"

#include "proto/base.h"

#include "node/core/home/embedded.h"
#include "node/results/rules/jurisdiction.h"
#include "node/results/rules/pack/compile.h"
#include "policy/lines.h"
#include "policy/text.h"
#include "proto/page.h"

/* Field indexes in the lines of a compiled pack (policy/pack_load.c). */
enum { PACK_ID = 1, PACK_VERSION = 2, PACK_PARENT = 6, CHECK_NAME = 1, CHECK_IF_FALSE = 2 };
enum { ERROR_CHARS = 256 };

/* ---- the rules ---- */

static bool
is_check(const struct lines *lines, const char *names)
{
    return hr_text_is(lines->fields[0], "check") &&
           text_is_any(rule_view(lines->fields[CHECK_NAME]), names);
}

static bool
is_inherited(const struct lines *lines)
{
    return lines->number > 1 &&
           !text_is_any(rule_view(lines->fields[0]),
                        "pack|territory|list|condition|row|mark|print|footnote") &&
           !is_check(
               lines,
               "issuer_territory|receiver_territory|item_listed|full_force|window|marked");
}

static void
put_field(struct pack_text *out, struct view rest, const struct derivation *derivation)
{
    struct page field = {0};
    while (rest.count > 0) {
        size_t taken;
        if (text_begins(rest, "{document}")) {
            page_put(&field, "%s", derivation->document);
            /* Drop the rest of the citation, because the document's clauses are unknown. */
            taken = rest.count;
        } else if ((taken = text_begins_any(rest, "{territory}")) > 0) {
            page_put(&field, "%s", derivation->territory);
        } else if ((taken = text_begins_any(rest, "{mark}")) > 0) {
            page_put(&field, "%s", derivation->mark);
        } else {
            page_put(&field, "%c", rest.bytes[0]);
            taken = 1;
        }
        rest = view_from(rest, taken);
    }

    pack_text_field(out, field.bytes);
    free(field.bytes);
}

static void
put_line(struct pack_text *out, const struct lines *lines, const struct derivation *derivation)
{
    for (size_t i = 0; i < lines->field_count; i++) {
        put_field(out, rule_view(lines->fields[i]), derivation);
    }
    pack_text_end_line(out, 0);
}

static bool
next_rule(struct lines *lines)
{
    return hr_lines_next(lines) && !hr_text_is(lines->fields[0], "end");
}

static void
put_rules(const struct policy_set *set, const struct derivation *derivation,
          const struct pack_text *template, struct pack_text *out)
{
    const struct hr_pack *parent = policy_set_pack(set, derivation->parent);
    char version[16];
    int32_t highest = 0;
    for (size_t i = 0; i < policy_set_count(set); i++) {
        const struct hr_pack *other = policy_set_pack(set, i);
        if (hr_text_is(hr_pack_id(other), derivation->id) &&
            hr_decimal(hr_pack_version(other)) > highest) {
            highest = hr_decimal(hr_pack_version(other));
        }
    }

    snprintf(version, sizeof version, "%d", (int)highest + 1);
    struct lines lines;
    for (hr_lines_begin(&lines, template->bytes, template->size); next_rule(&lines);) {
        if (hr_text_is(lines.fields[0], "pack")) {
            lines.fields[PACK_ID] = rule_text(derivation->id);
            lines.fields[PACK_VERSION] = rule_text(version);
            lines.fields[PACK_PARENT] = hr_pack_id(parent);
        }

        /* Leave unlisted items to the parent pack.  A verdict of "may" here would outrank the
         * parent's "barred". */
        if (parent != NULL && is_check(&lines, "item_listed")) {
            lines.fields[CHECK_IF_FALSE] = rule_text("no_rule");
        }
        if (parent == NULL || !is_inherited(&lines)) {
            put_line(out, &lines, derivation);
        }
    }

    const struct hr_text inherited = policy_set_text(set, derivation->parent);
    for (hr_lines_begin(&lines, inherited.bytes, inherited.size);
         parent != NULL && next_rule(&lines);) {
        if (is_inherited(&lines)) {
            put_line(out, &lines, derivation);
        }
    }
    pack_text_finish(out);
}

/* ---- the test vectors ---- */

/* Adapt a test vector of the pack `from` to the derived pack's territory, mark and item
 * list. */
static void
move_input(json_t *vector, size_t number, const struct hr_pack *from,
           const struct derivation *derivation)
{
    static const char *const parties[] = {"issuer", "receiver"};
    json_t *input = json_object_get(vector, "input");
    json_set_text(input, "pack", derivation->id);
    for (size_t i = 0; i < 2; i++) {
        json_t *party = json_object_get(input, parties[i]);
        if (jurisdiction_digits(from, json_text(party, "territory")) > 0) {
            char code[] = "000000";
            memcpy(code, derivation->territory,
                   strnlen(derivation->territory, sizeof code - 1));
            json_set_text(party, "territory", code);
        }
    }

    const json_t *checks = json_object_get(json_object_get(vector, "expect"), "checks");
    if (json_says(checks, "marked", "true")) {
        json_object_set_new(json_object_get(input, "result"), "marks",
                            json_pack("[s]", derivation->mark));
    }
    if (!hr_pack_reads_annex(from)) {
        static const int limits[] = {365, 90, 30, 7};
        json_object_set_new(input, "annex",
                            json_pack("{s:b,s:i}", "listed",
                                      !json_says(checks, "item_listed", "false"), "limit_days",
                                      limits[number % (sizeof limits / sizeof *limits)]));
    }
}

/* Write a test vector that expects this program's own decision.  A node that decides
 * differently will refuse the pack. */
static enum status
put_vector(struct page *out, json_t *vector, const struct hr_pack *pack,
           const struct hr_catalog *catalog)
{
    json_auto_t *answer = NULL;
    TRY(policy_decide_pack(pack, catalog, json_object_get(vector, "input"), &answer));
    json_object_update_existing(json_object_get(vector, "expect"), answer);
    char *line = json_dumps(vector, JSON_COMPACT);
    page_put(out, "%s\n", line);
    free(line);
    return STATUS_OK;
}

static enum status
put_vectors(const struct policy_set *set, const struct derivation *derivation,
            const struct hr_pack *pack, struct page *out)
{
    /* Without a parent, borrow the test vectors of Hunan's pack, which have item lists and
     * limits.  An older version of a parent has no vectors, so use those of its current
     * version. */
    const struct hr_text id =
        derivation->parent == SIZE_MAX ? rule_text("hunan-2025") : hr_pack_parent(pack);
    size_t from = derivation->parent;
    for (size_t i = 0; i < policy_set_count(set) && policy_set_vectors(set, from).count == 0;
         i++) {
        from = hr_text_equal(hr_pack_id(policy_set_pack(set, i)), id) ? i : from;
    }

    struct view rest = policy_set_vectors(set, from), line;
    for (size_t number = 0; text_next_line(&rest, &line); number++) {
        char error[ERROR_CHARS];
        json_auto_t *vector = NULL;
        TRY(policy_json_parse((const char *)line.bytes, line.count, &vector, error,
                              sizeof error));
        move_input(vector, number, policy_set_pack(set, from), derivation);
        TRY(put_vector(out, vector, pack, policy_set_catalog(set)));
    }
    return STATUS_OK;
}

enum status
pack_derive(const struct policy_set *set, const struct derivation *derivation, uint8_t **file,
            size_t *file_bytes)
{
    const struct pack_sources sources = {
        .folder = "policy/template", .yaml = embedded_find("policy/template/pack.yaml")->data};
    char error[ERROR_CHARS];
    struct pack_built template = {0}, built = {0};
    struct page vectors = {0};
    struct pack_file parts;
    enum status st =
        pack_build(&sources, policy_set_catalog(set), &template, error, sizeof error);
    if (st == STATUS_OK) {
        put_rules(set, derivation, &template.text, &built.text);
        const size_t bytes = hr_pack_memory_bytes(built.text.bytes, built.text.size);
        built.memory = xmalloc(bytes);
        built.pack = hr_pack_load(built.text.bytes, built.text.size, built.memory, bytes, NULL);
        st = built.pack == NULL ? STATUS_MALFORMED : STATUS_OK;
    }

    THEN(st, put_vectors(set, derivation, built.pack, &vectors));
    THEN(st, pack_built_file(
                 &built, (struct view){(const uint8_t *)vectors.bytes, vectors.size}, &parts));
    THEN(st, pack_file_encode(&parts, NULL, file, file_bytes));
    free(vectors.bytes);
    pack_built_free(&built);
    pack_built_free(&template);
    return st;
}
