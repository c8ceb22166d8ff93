#include "node/oversight/authority/cli/list_pack.h"

#include "proto/base.h"
#include <time.h>

#include "node/core/charter/pack_row.h"
#include "node/oversight/authority/cli/timetable.h"
#include "node/oversight/authority/items/limit.h"
#include "node/results/rules/jurisdiction.h"
#include "node/results/rules/pack/derivation.h"
#include "policy/text.h"

enum { ERROR_CHARS = 1024 };

struct current_pack {
    const Hr__PolicyRow *row;
    const struct hr_pack *rules; /* NULL if this node does not hold the pack */
    bool is_local;
};

struct search {
    struct drafts *drafts;
    struct cli *cli;
    const struct item_proposal *proposal;
    struct policy_set *set;
    struct current_pack *packs; /* the packs that have not ended, including future ones */
    size_t count;
    char region[TERRITORY_CHARS], territory[TERRITORY_CHARS];
};

static bool
is_named(const struct current_pack *pack, const char *id)
{
    return pack != NULL && strcmp(pack->row->pack, id) == 0;
}

static int
take(const struct search *search, const struct current_pack *pack, struct list_pack *out)
{
    const char *citation = search->proposal->list.citation;
    const struct hr_text cited = hr_pack_document(pack->rules);
    if (pack->is_local && citation != NULL && !hr_text_is(cited, citation)) {
        cli_error(search->cli, CLI_YES,
                  "%s is recorded for this list's rows; verdicts still cite %.*s, which set "
                  "the territory's rules",
                  citation, (int)cited.size, cited.bytes);
    }
    const Hr__PolicyRow *in_force = charter_pack(search->drafts->charter, pack->row->pack);
    out->row = in_force != NULL ? *in_force : *pack->row;
    return CLI_YES;
}

/* Select the pack that the official named.  Without a name, select the only non-local pack in
 * the policy in force, or else the only such pack that covers the authority's territory. */
static int
take_named(const struct search *search, struct list_pack *out)
{
    const char *given = search->proposal->pack;
    const struct current_pack *any = NULL, *regional = NULL;
    size_t found = 0, found_regional = 0;
    char ids[ERROR_CHARS] = "";
    for (const struct current_pack *pack = search->packs; pack < search->packs + search->count;
         pack++) {
        snprintf(ids + strlen(ids), sizeof ids - strlen(ids), " %s", pack->row->pack);
        const bool has_begun = charter_pack(search->drafts->charter, pack->row->pack) != NULL;
        if (given != NULL ? !is_named(pack, given) : pack->is_local || !has_begun) {
            continue;
        }
        any = pack;
        found++;
        if (jurisdiction_digits(pack->rules, search->region) > 0) {
            regional = pack;
            found_regional++;
        }
    }
    if (found == 1 || found_regional == 1) {
        return take(search, found == 1 ? any : regional, out);
    }

    return cli_error(search->cli, CLI_TROUBLE,
                     "say to which rule pack the list belongs (--pack), one of:%s", ids);
}

static bool
is_in_network(const struct search *search)
{
    const struct charter *charter = search->drafts->charter;
    bool is_in =
        search->region[0] != '\0' && text_begins(text_view(search->territory), search->region);
    for (size_t i = 0; i < charter_member_count(charter); i++) {
        is_in |=
            text_begins(text_view(charter_member_at(charter, i)->territory), search->territory);
    }
    return is_in;
}

static bool
prints(const struct hr_pack *pack, const char *mark)
{
    const struct hr_text text = {mark, strlen(mark)};
    struct hr_marking marking;
    hr_pack_mark(pack, HR_LAB, &marking);
    return hr_text_equal_unspaced(text, marking.text) ||
           hr_text_equal_unspaced(text, marking.row_sign);
}

/* Return whether `text` can go into a pack's field unchanged: it is printable, trimmed, at most
 * `bytes_max` long, and neither empty nor "-". */
static bool
is_plain(const char *text, size_t bytes_max)
{
    char shown[ITEM_TEXT_BYTES];
    text_show(text_trim(text_view(text)), shown, sizeof shown);
    return strcmp(shown, text) == 0 && strlen(text) <= bytes_max && text[0] != '\0' &&
           strcmp(text, "-") != 0;
}

static int
check_new(const struct search *search, const struct derivation *derivation)
{
    if (derivation->parent == SIZE_MAX && !is_in_network(search)) {
        return cli_error(search->cli, CLI_NO, "the territory %s lies outside this network",
                         derivation->territory);
    }
    if (derivation->mark == NULL || !is_plain(derivation->mark, DECISION_MARK_BYTES_MAX)) {
        return cli_error(
            search->cli, CLI_TROUBLE,
            "a territory's first list needs its mark (--mark), of at most ten characters");
    }
    if (derivation->document == NULL || !is_plain(derivation->document, ITEM_TEXT_BYTES)) {
        return cli_error(
            search->cli, CLI_TROUBLE,
            "a territory's first list needs the number of its document (--citation)");
    }

    size_t others = 0;
    for (const struct current_pack *pack = search->packs; pack < search->packs + search->count;
         pack++) {
        const bool is_same_territory =
            jurisdiction_digits(pack->rules, derivation->territory) ==
                strlen(derivation->territory) &&
            hr_pack_territory_count(pack->rules) == 1;
        if (pack->rules == NULL) {
            return cli_error(search->cli, CLI_TROUBLE,
                             "this node lacks the rules %s: its administrator must store them "
                             "(huren policy adopt)",
                             pack->row->pack);
        }
        if (!is_same_territory && jurisdiction_overlaps(pack->rules, derivation->territory) &&
            prints(pack->rules, derivation->mark)) {
            return cli_error(search->cli, CLI_NO,
                             "%s is the mark of %s: give this territory its own (--mark)",
                             derivation->mark, pack->row->pack);
        }
        others += strcmp(pack->row->pack, derivation->id) != 0;
    }
    if (others >= PACKS_IN_FORCE_MAX) {
        return cli_error(search->cli, CLI_NO,
                         "at most %d rule packs can be in force: put these items on the list "
                         "of a wider territory",
                         PACKS_IN_FORCE_MAX);
    }
    return CLI_YES;
}

/* Derive a local pack for search->territory, and add it to search->set.  If `parent` is not
 * NULL, the new pack is in force on the same dates as that pack. */
static int
derive(const struct search *search, const struct current_pack *parent, struct list_pack *out)
{
    char id[PACK_ID_CHARS_MAX + 1], error[ERROR_CHARS] = "";
    struct hash address;
    snprintf(id, sizeof id, LOCAL_PACK_PREFIX "%s", search->territory);
    struct derivation derivation = {id, search->territory, search->proposal->mark,
                                    search->proposal->list.citation, SIZE_MAX};
    if (parent != NULL) {
        derivation.parent = decision_pack(search->set, parent->row);
        out->row.in_force_from = parent->row->in_force_from;
        out->row.in_force_to = parent->row->in_force_to;
    } else if (derivation.mark == NULL) {
        derivation.mark = "互认";
    }

    const int code = check_new(search, &derivation);
    if (code != CLI_YES) {
        return code;
    }

    enum status st = pack_derive(search->set, &derivation, &out->bytes, &out->count);
    const struct view file = {out->bytes, out->count};
    THEN(st, pack_file_decode(file, &out->file));
    THEN(st, policy_set_add_file(search->set, file, NULL, 0, &address, error, sizeof error));
    if (st != STATUS_OK) {
        return cli_error(search->cli, CLI_TROUBLE, "%s: %s", id,
                         error[0] != '\0' ? error : status_text(st));
    }

    out->row.pack = out->file.id;
    out->row.hash = (ProtobufCBinaryData){HASH_BYTES, out->file.address.bytes};
    return CLI_YES;
}

/* Return whether `pack` is a better parent for a new local pack than `best`, which may be NULL.
 * If the official named a non-local pack, only that one qualifies.  Otherwise prefer a
 * non-local pack, and then the wider territory. */
static bool
is_better_parent(const struct search *search, const struct current_pack *pack,
                 const struct current_pack *best)
{
    if (search->proposal->pack != NULL &&
        pack_local_territory(search->proposal->pack) == NULL) {
        return is_named(pack, search->proposal->pack);
    }
    if (best == NULL || best->is_local != pack->is_local) {
        return best == NULL || best->is_local;
    }
    return jurisdiction_digits(pack->rules, search->territory) <
           jurisdiction_digits(best->rules, search->territory);
}

static int
take_of_territory(struct search *search, struct list_pack *out)
{
    const struct item_proposal *given = search->proposal;
    const struct current_pack *own = NULL, *parent = NULL;
    if (!territory_read(given->territory != NULL ? given->territory : search->region,
                        search->territory)) {
        return cli_error(
            search->cli, CLI_TROUBLE,
            "give the territory (--territory) as a code of 2, 4 or 6 digits, such as 4202");
    }

    for (const struct current_pack *pack = search->packs; pack < search->packs + search->count;
         pack++) {
        const size_t digits = jurisdiction_digits(pack->rules, search->territory);
        if (digits == strlen(search->territory) && hr_pack_reads_annex(pack->rules)) {
            own = pack;
        } else if (digits > 0 && is_better_parent(search, pack, parent)) {
            parent = pack;
        }
    }
    if (given->pack != NULL && !is_named(own, given->pack) && !is_named(parent, given->pack)) {
        return cli_error(search->cli, CLI_TROUBLE,
                         "name either the territory or the rule pack");
    }

    /* A local pack that is not yet in force has decided nothing, so it may still be derived
     * anew. */
    const bool may_correct = own != NULL && own->is_local &&
                             charter_pack(search->drafts->charter, own->row->pack) == NULL;
    if (own == NULL || (may_correct && given->mark != NULL)) {
        return derive(search, parent, out);
    }
    if (given->mark != NULL && !prints(own->rules, given->mark)) {
        return cli_error(search->cli, CLI_NO,
                         "this territory has the rules %s, with another mark. Leave out the "
                         "mark to replace their list",
                         own->row->pack);
    }
    return take(search, own, out);
}

int
list_pack_find(struct drafts *drafts, const char *own, const struct item_proposal *proposal,
               struct policy_set *set, struct list_pack *out)
{
    char today[CHARTER_DATE_CHARS];
    struct search search = {
        .drafts = drafts, .cli = drafts->cli, .proposal = proposal, .set = set};
    *out = (struct list_pack){.row = HR__POLICY_ROW__INIT};
    const enum status st = timetable_planned(drafts, INT64_MAX, &out->planned);
    if (st != STATUS_OK) {
        return cli_error(drafts->cli, CLI_TROUBLE, "%s: %s", document_title(CHARTER_POLICY),
                         status_text(st));
    }

    const Hr__MemberRow *authority = charter_member(drafts->charter, own);
    (void)territory_read(authority != NULL ? authority->territory : "", search.region);
    charter_date(time(NULL), today);
    bool has_regulation = false;
    search.packs = xcalloc(charter_pack_count(out->planned) + 1, sizeof *search.packs);
    for (size_t i = 0; i < charter_pack_count(out->planned); i++) {
        const Hr__PolicyRow *row = charter_pack_at(out->planned, i);
        const bool is_local = pack_local_territory(row->pack) != NULL;
        if (!pack_has_ended(row, today)) {
            search.packs[search.count++] = (struct current_pack){
                row, policy_set_pack(set, decision_pack(set, row)), is_local};
            has_regulation |= !is_local;
        }
    }

    const bool is_by_territory = proposal->territory != NULL || proposal->mark != NULL ||
                                 proposal->start != NULL || search.count == 0 ||
                                 (proposal->pack == NULL && !has_regulation);
    const int code =
        is_by_territory ? take_of_territory(&search, out) : take_named(&search, out);
    free(search.packs);
    return code;
}

int
list_pack_start(struct cli *cli, const struct list_pack *pack,
                const struct item_proposal *proposal, const struct policy_set *set,
                struct item_preview *out)
{
    enum item_start start = 0;
    while (start < ITEM_STARTS && strcmp(item_start_names[start], proposal->start) != 0) {
        start++;
    }

    int32_t limit_days;
    const char *limit = proposal->list.limit;
    if (start == ITEM_STARTS) {
        return cli_error(cli, CLI_TROUBLE, "--start is province or all");
    }
    if (limit != NULL && !limit_read(text_view(limit), 0, &limit_days)) {
        return cli_error(cli, CLI_TROUBLE, "'%s' is not a time limit like 7d", limit);
    }

    char id[PACK_ID_CHARS_MAX + 1];
    const struct hr_pack *rules = policy_set_pack(set, decision_pack(set, &pack->row));
    text_show(rule_view(hr_pack_parent(rules)), id, sizeof id);
    const Hr__PolicyRow *province = charter_pack(pack->planned, id);
    if (province == NULL || !item_start_is_offered(set, province, start)) {
        return cli_error(
            cli, CLI_NO,
            start == START_ALL
                ? N_("no wider regulation asks this territory to recognize all items: start "
                     "from the province's list (--start province), or give a table")
                : N_("this territory has no province's list to start from: give a table, or in "
                     "Hunan start from the whole catalog (--start all)"));
    }

    const char *citation = proposal->list.citation;
    item_start_preview(set, province, start, limit != NULL ? &limit_days : NULL,
                       citation != NULL ? rule_text(citation) : hr_pack_document(rules), out);
    if (out->of[ITEM_TO_CONFIRM] > 0) {
        return cli_error(
            cli, CLI_NO,
            "the province gives no time limit for %zu of these items: say how long "
            "their results stay valid (--limit 7d)",
            out->of[ITEM_TO_CONFIRM]);
    }
    return out->count > 0 ? CLI_YES : cli_error(cli, CLI_NO, "%s lists no item", id);
}

void
list_pack_free(struct list_pack *pack)
{
    charter_free(pack->planned);
    free(pack->bytes);
}
