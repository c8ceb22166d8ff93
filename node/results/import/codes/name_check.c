#include "node/results/import/codes/name_check.h"

#include "node/results/clinical/culture.h"
#include "node/results/clinical/span.h"
#include "node/results/import/codes/memo.h"
#include "node/results/import/specimen.h"

enum { NAME_BYTES_MIN = 3 }; /* TT, PT and TP stand for too much. */

/* Call match_item for a laboratory test in these specimens, and remember the answer.  The
 * report's other rows are left out, because a reader has not seen them yet. */
static const struct catalog_item *
read_name(const struct codemap *map, struct match_query query, uint32_t specimens)
{
    query.kind = "laboratory";
    query.specimens = specimens;
    query.neighbours = 0;
    query.table = codemap_clinical(map);

    char kinds[16];
    snprintf(kinds, sizeof kinds, "%x", specimens);
    const char *const texts[] = {"name",         query.name,  query.code,
                                 query.value,    query.unit,  query.reference,
                                 query.specimen, query.panel, kinds};
    struct memo_key key;
    memo_key_make(&key, texts, sizeof texts / sizeof *texts);

    struct {
        const struct catalog_item *item;
    } answer;
    if (!memo_get_struct(codemap_memo(map), &key, &answer, sizeof answer)) {
        answer.item = match_item(codemap_names(map), &query);
        memo_put_struct(codemap_memo(map), &key, &answer, sizeof answer);
    }
    return answer.item;
}

/* Return a test's name without its specimen and its way of counting. */
static struct view
substance_of(const struct catalog_item *test)
{
    static const char prefixes[] =
        "24小时|尿液|尿|粪便|脑脊液|体液|胸水|腹水|总|无机|微量|游离";
    struct view name = text_view(test->name);
    for (size_t bytes; (bytes = text_begins_any(name, prefixes)) > 0;) {
        name = view_from(name, bytes);
    }
    name.count = span_before_any(name, "（|计数|定量|酸盐");
    return name;
}

/* Laboratories print the bare name of a substance for urine and other fluids too, so there only
 * the code tells which of its tests is meant. */
static bool
is_bare_substance(const struct catalog_item *named, const struct catalog_item *coded,
                  uint32_t specimens)
{
    return !specimen_fits(SPECIMEN_BLOOD, coded->specimens) &&
           specimen_fits(specimens, coded->specimens) &&
           view_equal(substance_of(named), substance_of(coded));
}

/* Return the test that a name means which is not literally in the catalog, or NULL. */
static const struct catalog_item *
find_spelled(const struct codemap *map, const struct match_query *result, uint32_t specimens,
             const struct catalog_item *coded)
{
    /* A name such as 隐血 (occult blood) needs a specimen, so the code's one is tried last. */
    const struct catalog_item *named = read_name(map, *result, specimens);
    if (named == NULL && specimens == 0) {
        named = read_name(map, *result, coded->specimens);
    }
    if (named == NULL || strcmp(named->kind, "laboratory") != 0) {
        return NULL;
    }

    /* All rows of a culture may carry its code, and the setting chooses between twins. */
    const bool is_of_culture = culture_is_item(coded->code) && culture_is_item(named->code);
    if (is_of_culture || match_is_gas_twin(coded, named) ||
        is_bare_substance(named, coded, specimens)) {
        return NULL;
    }
    return named;
}

static bool
is_confirmed(const struct codemap *map, const struct match_query *result,
             const struct catalog_item *coded)
{
    const char *code = result->code[0] != '\0' ? result->code : result->name;
    json_t *names = json_object_get(codemap_confirmations(map), code);
    const char *row;
    json_t *item;
    json_object_foreach(json_object_get(names, result->name), row, item)
    {
        if (strcmp(json_string_value(item), coded->code) == 0) {
            return true;
        }
    }
    return false;
}

bool
name_needs_check(const struct codemap *map, struct view name, uint32_t specimens,
                 const struct catalog_item *coded)
{
    if (name.count < NAME_BYTES_MIN || coded->sensitive ||
        strcmp(coded->kind, "laboratory") != 0) {
        return false;
    }
    const struct candidates namesakes =
        suggest_candidates(codemap_names(map), name, coded->specimens);
    return !candidates_have(&namesakes, coded) || !specimen_fits(specimens, coded->specimens);
}

const struct catalog_item *
name_check(const struct codemap *map, const struct codemap_sender *sender,
           const struct codemap_key *key, const struct match_query *result,
           const struct catalog_item *coded)
{
    const struct view name = text_view(result->name);
    struct codemap_key by_name = *key;
    by_name.code = name;
    if (!name_needs_check(map, name, key->specimens, coded) ||
        codemap_find(map, sender, &by_name) == coded || is_confirmed(map, result, coded)) {
        return NULL;
    }

    /* A literal name of another test counts even if the unit or the value does not fit it. */
    const struct catalog_item *named = NULL;
    if (specimen_fits(key->specimens, coded->specimens)) {
        named = suggest_named(codemap_names(map), name, coded->specimens);
    }
    if (named == NULL) {
        named = find_spelled(map, result, key->specimens, coded);
    }

    const struct catalog *catalog = codemap_catalog(map);
    if (named == NULL || named == coded || catalog_covers(catalog, coded, named) ||
        catalog_covers(catalog, named, coded)) {
        return NULL;
    }
    return named;
}
