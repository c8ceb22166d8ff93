/* audit/trail/issuers.c: which issuers a look-up asked, and which of them did not answer.
 *
 * The key of a fact is the look-up and the issuer.  `who` is the issuer, and `part` its node.
 */
#include "node/core/charter/hosts.h"
#include "node/core/charter/territory.h"
#include "node/core/logs/parties.h"
#include "node/oversight/audit/trail/impl.h"
#include "proto/base.h"
#include "proto/list.h"

static enum status
keep_issuer_fact(const struct trail_reading *reading, int role, uint8_t flags,
                 ProtobufCBinaryData question, const char *node, const char *member)
{
    if (question.len != SHORT_HASH_BYTES || !trail_is_wanted(reading, TRAIL_ISSUERS)) {
        return STATUS_OK;
    }
    const struct view issuer = text_view(party_code(node, member));
    struct hash key;
    sha256_2((struct view){question.data, question.len}, issuer, &key);
    struct trail_fact fact = trail_fact_of(reading, TRAIL_ISSUERS, role, key.bytes);
    fact.flags = flags;
    fact.who = trail_who(reading->t->log->network, issuer);
    fact.part = trail_who(reading->t->log->network, text_view(node));
    return trail_keep(reading, &fact);
}

static enum status
take_silent(const struct trail_reading *reading, const Hr__Decided *decided)
{
    const struct view release = text_view(decided->release);
    const bool is_earlier = release.count == 0 || (text_begins(release, "0.") &&
                                                   strtoul(decided->release + 2, NULL, 10) < 6);
    for (size_t i = 0; i < decided->n_silent; i++) {
        const bool by_drive = i < 64 && (decided->by_drive >> i & 1) != 0;
        TRY(keep_issuer_fact(reading, by_drive ? ROLE_BY_DRIVE : ROLE_SILENT,
                             is_earlier ? FACT_UNSURE : 0, decided->question,
                             decided->silent[i], ""));
    }
    return STATUS_OK;
}

enum status
trail_take_issuers(const struct trail_reading *reading, const Hr__ExchEntry *entry)
{
    const char *author = reading->t->institution;
    if (entry->what_case == HR__EXCH_ENTRY__WHAT_ASKED) {
        const int role = entry->asked->n_listing > 0 ? ROLE_LISTING : ROLE_REQUEST;
        return keep_issuer_fact(reading, role, 0, entry->asked->question,
                                entry->asked->institution, entry->peer_member);
    }
    if (entry->what_case == HR__EXCH_ENTRY__WHAT_ANSWERED && entry->answered->n_listed > 0) {
        return keep_issuer_fact(reading, ROLE_LISTED, 0, entry->answered->question, author,
                                entry->member);
    }
    if (entry->what_case == HR__EXCH_ENTRY__WHAT_REFUSED) {
        return keep_issuer_fact(reading, ROLE_LISTED, 0, entry->refused->question, author,
                                entry->member);
    }
    if (entry->what_case == HR__EXCH_ENTRY__WHAT_DECIDED) {
        return take_silent(reading, entry->decided);
    }
    return STATUS_OK;
}

/* Find the issuer `who`.  An unknown issuer is added under the name `hospital`; if that is
 * NULL, return NULL instead. */
static struct trail_issuer *
find_or_add_issuer(struct trail *trail, uint64_t who, const char *hospital)
{
    size_t at;
    LIST_PLACE(at, trail->issuer_count, trail->issuers[at].who < who);
    if (at < trail->issuer_count && trail->issuers[at].who == who) {
        return &trail->issuers[at];
    }
    if (hospital == NULL) {
        return NULL;
    }
    list_insert(&trail->issuers, &trail->issuer_count, &trail->issuer_room, at,
                sizeof *trail->issuers);
    trail->issuers[at] = (struct trail_issuer){.who = who};
    snprintf(trail->issuers[at].hospital, sizeof trail->issuers[at].hospital, "%s", hospital);
    return &trail->issuers[at];
}

void
trail_name_issuers(struct trail *trail, const struct charter *charter,
                   const Hr__MemberRow *auditor)
{
    for (size_t i = 0; i < charter_member_count(charter); i++) {
        char hospital[ORIGIN_CHARS_MAX + 1];
        const char *code = charter_member_at(charter, i)->institution;
        snprintf(hospital, sizeof hospital, "%s/%s", charter_network(charter), code);
        struct trail_issuer *issuer = find_or_add_issuer(
            trail, trail_who(charter_network(charter), text_view(code)), hospital);
        issuer->offline = charter_member_at(charter, i)->n_addresses == 0;
        const char *node =
            charter_node_at(charter_member_at(charter, i), trail->options.now_ms / 1000);
        issuer->elsewhere = charter_excludes(charter, auditor, node);
    }
}

void
trail_count_asked(struct trail *trail, const struct trail_fact *fact)
{
    const int32_t month = trail_month_of(fact->at_ms);
    const size_t log = trail_first_of(trail, fact->who);
    struct trail_issuer *issuer = find_or_add_issuer(
        trail, fact->who,
        log < trail->row_count ? trail->rows[trail->by_who[log].log].hospital : NULL);
    if (issuer == NULL || fact->role == ROLE_LISTED || month >= TRAIL_MONTHS_MAX) {
        return;
    }

    if (issuer->months == NULL) {
        issuer->months = xcalloc(TRAIL_MONTHS_MAX, sizeof *issuer->months);
    }

    issuer->months[month].by_drive += fact->role == ROLE_BY_DRIVE;
    issuer->months[month].asked += fact->role != ROLE_BY_DRIVE;
    issuer->months[month].unanswered += fact->role == ROLE_SILENT;
    issuer->months[month].unsure +=
        fact->role == ROLE_SILENT && (fact->flags & FACT_UNSURE) != 0;
}

bool
trail_answers(const struct trail *trail, size_t index, struct trail_answers *out)
{
    if (index >= trail->issuer_count) {
        return false;
    }
    const struct trail_issuer *issuer = &trail->issuers[index];
    memset(out, 0, sizeof *out);
    snprintf(out->institution, sizeof out->institution, "%.64s",
             strchr(issuer->hospital, '/') + 1);
    if (issuer->months != NULL && trail->options.month < TRAIL_MONTHS_MAX) {
        out->asked = issuer->months[trail->options.month].asked;
        out->unanswered = issuer->months[trail->options.month].unanswered;
    }
    return true;
}
