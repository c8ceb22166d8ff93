#include "node/oversight/audit/trail/replay.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "crypto/tlog/origin.h"
#include "node/core/charter/pack_row.h"
#include "node/core/upgrade/entry.h"
#include "node/core/upgrade/glance.h"
#include "node/results/rules/digest.h"
#include "node/results/rules/facts.h"
#include "node/results/rules/replay.h"
#include "proto/text.h"
#include "proto/words.h"

enum {
    ADOPTING_MS = 60000, /* a look-up that runs while a document is adopted uses the old one */
    VERSIONS_TRIED_MAX = 8
};

void
replay_adopted(struct replay_state *s, const Hr__CharterAdopted *a)
{
    enum charter_kind kind;
    if (charter_kind_parse(text_view(a->kind), &kind)) {
        struct replay_version *v = &s->kinds[kind];
        *v = (struct replay_version){a->version, v->now, (int64_t)a->at_ms};
    }
}

void
replay_skim(struct replay_state *s, struct view entry)
{
    struct glance g;
    struct pb_box box;
    if (glance_read(entry, &g) != STATUS_OK || g.kind != HR__EXCH_ENTRY__WHAT_CHARTER_ADOPTED) {
        return;
    }
    if (exch_open(&box, entry) == STATUS_OK) {
        const Hr__ExchEntry *e = box.message;
        replay_adopted(s, e->charter_adopted);
    }
    pb_close(&box);
}

/* ---- one decision ---- */

struct replaying {
    const struct replay *r;
    const struct replay_case *c;
    const Hr__Decision__Input *input;
    const char *issuer;
    const struct hr_pack *pack; /* NULL: it is not here */
    char pack_id[CODE_CHARS_MAX + 1];
    int64_t at_s;
    struct pb_arena *memory;
    struct replay_found *found;
};

__attribute__((format(printf, 4, 5))) static void
blame(struct replaying *p, enum trail_code code, enum trail_grade grade, const char *format,
      ...)
{
    struct replay_fault *f = &p->found->faults[p->found->count];
    va_list args;
    if (p->found->count == REPLAY_FAULTS_MAX) {
        return;
    }
    /* The first contract said other things in the same words, and had other facts. */
    bool told = code == TRAIL_PACK || !exch_is_old(p->c->decided);
    f->code = code;
    f->grade = told ? grade : TRAIL_UNKNOWN;
    va_start(args, format);
    (void)vsnprintf(f->what, sizeof f->what, format, args);
    va_end(args);
    p->found->count++;
}

static bool
is_same(const void *a, const void *b)
{
    return a == NULL || b == NULL ? a == b : pb_equal(a, b);
}

/* Whether the policy document had the rules in force on the day of the decision. */
static bool
has_in_force(const struct replaying *p, const struct charter *c)
{
    char date[11];
    const Hr__Decided *d = p->c->decided;
    charter_date(p->at_s, date);
    for (size_t i = 0; i < charter_pack_count(c); i++) {
        const Hr__PolicyRow *row = charter_pack_at(c, i);
        if (row->hash.len == HASH_BYTES &&
            memcmp(row->hash.data, d->pack_hash.data, HASH_BYTES) == 0 &&
            !pack_has_ended(row, date)) {
            return true;
        }
    }
    return false;
}

/* What of a decision one document can refute. */
enum part { PART_PACK, PART_BEGIN, PART_ISSUER, PART_RECEIVER, PART_QUALITY, PART_COUNT };

/* Compare the decision with one document.  wrong[part] becomes false where it agrees. */
static void
compare_with(struct replaying *p, enum charter_kind kind, const struct charter *c,
             bool wrong[PART_COUNT])
{
    const Hr__Decision__Input *is = p->input;
    const struct decision_case parties = {
        .issuer = p->issuer, .receiver = p->c->receiver, .at_s = p->at_s};
    Hr__Decision__Input facts = HR__DECISION__INPUT__INIT, *was = &facts;
    if (kind == CHARTER_POLICY) {
        wrong[PART_PACK] = wrong[PART_PACK] && !has_in_force(p, c);
    }
    if (p->pack == NULL) {
        return;
    }
    decision_document_facts(c, kind, &parties, p->pack_id, is, p->memory, was);
    if (kind == CHARTER_POLICY) {
        wrong[PART_BEGIN] =
            wrong[PART_BEGIN] &&
            (is->has_in_force_from != was->has_in_force_from ||
             (is->has_in_force_from && is->in_force_from != was->in_force_from));
    } else if (kind == CHARTER_MEMBERS) {
        wrong[PART_ISSUER] = wrong[PART_ISSUER] && !is_same(is->issuer, was->issuer);
        wrong[PART_RECEIVER] = wrong[PART_RECEIVER] && !is_same(is->receiver, was->receiver);
    } else {
        wrong[PART_QUALITY] = wrong[PART_QUALITY] && !is_same(is->quality, was->quality);
    }
}

static bool
any(const bool wrong[PART_COUNT])
{
    return wrong[PART_PACK] || wrong[PART_BEGIN] || wrong[PART_ISSUER] ||
           wrong[PART_RECEIVER] || wrong[PART_QUALITY];
}

/* What the documents of one kind say of a decision. */
struct compared {
    bool wrong[PART_COUNT];
    bool here;        /* one of those that the hospital can have used is here */
    uint64_t missing; /* one that is not; 0: none */
};

/* Compare with each version that the hospital can have used, until all agrees. */
static enum status
compare_versions(struct replaying *p, enum charter_kind kind, struct compared *with)
{
    const struct replay_version *v = &p->c->state->kinds[kind];
    int64_t began_ms = (int64_t)p->c->decided->at_ms;
    uint64_t wanted = v->now != 0 ? v->now : UINT64_MAX;
    for (unsigned i = 0; i < VERSIONS_TRIED_MAX && wanted > 0 && any(with->wrong); i++) {
        const struct charter *c;
        uint64_t version = wanted;
        enum status st = p->r->charter(p->r->ctx, p->c->network, kind, &version, &c);
        if (st != STATUS_OK && st != STATUS_NOT_FOUND) {
            return st;
        }
        if (st == STATUS_OK && (v->now == 0 || version == wanted)) {
            with->here = true;
            compare_with(p, kind, c, with->wrong);
        } else if (v->now != 0) {
            with->missing = wanted;
        }
        if (v->now == 0) { /* the log does not say: any of them */
            wanted = st == STATUS_OK ? version - 1 : 0;
        } else { /* the version before, if this one had just been adopted */
            wanted = i == 0 && began_ms <= v->since_ms + ADOPTING_MS ? v->before : 0;
        }
    }
    return p->memory->trouble;
}

static void
blame_parts(struct replaying *p, const bool wrong[PART_COUNT], bool sure)
{
    enum trail_grade grade =
        sure && strcmp(p->c->decided->release, p->r->release) == 0 ? TRAIL_PROOF : TRAIL_DOUBT;
    const char *issuer = p->c->issuer_name != NULL ? p->c->issuer_name : p->issuer;
    if (wrong[PART_PACK]) {
        blame(p, TRAIL_PACK, sure ? TRAIL_PROOF : TRAIL_DOUBT,
              _("decided by rules that were not in force%s%s"),
              p->pack_id[0] == '\0' ? "" : ": ", p->pack_id);
    } else if (wrong[PART_BEGIN]) {
        blame(p, TRAIL_FACT, grade,
              _("the rules are in force from another day than the decision says"));
    }
    if (wrong[PART_ISSUER]) {
        blame(p, TRAIL_FACT, grade,
              _("what the decision says of %s, which gave the result, is not what the charter "
                "said"),
              issuer);
    }
    if (wrong[PART_RECEIVER]) {
        blame(p, TRAIL_FACT, grade,
              _("what the decision says of its own hospital is not what the charter said"));
    }
    if (wrong[PART_QUALITY]) {
        blame(
            p, TRAIL_FACT, grade,
            _("what the decision says of the quality assessment of %s is not what the charter "
              "said"),
            issuer);
    }
}

static enum status
check_facts(struct replaying *p)
{
    static const enum charter_kind kinds[] = {CHARTER_POLICY, CHARTER_MEMBERS, CHARTER_QUALITY};
    static const bool all[][PART_COUNT] = {
        {[PART_PACK] = true, [PART_BEGIN] = true},
        {[PART_ISSUER] = true, [PART_RECEIVER] = true},
        {[PART_QUALITY] = true},
    };
    enum status st = STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && i < sizeof kinds / sizeof *kinds; i++) {
        struct compared with = {.here = false};
        bool sure = p->c->state->kinds[kinds[i]].now != 0;
        if (p->pack != NULL) {
            memcpy(with.wrong, all[i], sizeof with.wrong);
        } else { /* the facts that its rules want cannot be made again */
            with.wrong[PART_PACK] = i == 0;
        }
        if (!sure && p->input->quality == NULL) { /* perhaps there was no such document yet */
            with.wrong[PART_QUALITY] = false;
        }
        st = compare_versions(p, kinds[i], &with);
        if (st == STATUS_OK && any(with.wrong) && with.missing != 0) {
            blame(p, i == 0 ? TRAIL_PACK : TRAIL_FACT, TRAIL_UNKNOWN,
                  _("version %" PRIu64 " of the document %s is not here"), with.missing,
                  charter_kind_text(kinds[i]));
        } else if (st == STATUS_OK && any(with.wrong) && with.here) {
            blame_parts(p, with.wrong, sure);
            if (with.wrong[PART_PACK]) { /* other rules want other facts */
                break;
            }
        }
    }
    return st;
}

/* A verdict in a sentence: "the result ...". */
static const char *
say_verdict(uint32_t verdict)
{
    static const char *const words[] = {[HR_NO_RULE] = N_("falls under no rule"),
                                        [HR_BARRED] = N_("may not be recognized"),
                                        [HR_MAY] = N_("may be recognized"),
                                        [HR_SHOULD] = N_("should be recognized"),
                                        [HR_MUST] = N_("must be recognized")};
    return verdict <= HR_MUST ? _(words[verdict]) : "?";
}

/* Whether the entry has the hash of this decision.  Entries of earlier releases have none. */
static bool
is_whole(const Hr__Decided *d, const struct hr_decision *again)
{
    struct hash hash;
    decision_digest(again, &hash);
    return d->whole.len == 0 || (d->whole.len == SHORT_HASH_BYTES &&
                                 memcmp(d->whole.data, hash.bytes, SHORT_HASH_BYTES) == 0);
}

static enum status
check_verdict(struct replaying *p)
{
    const Hr__Decided *d = p->c->decided;
    struct hr_decision again;
    if (p->pack == NULL) {
        blame(p, TRAIL_VERDICT, TRAIL_UNKNOWN,
              _("the rules %02x%02x%02x%02x are not here: give them to this data directory "
                "with huren "
                "policy "
                "adopt"),
              d->pack_hash.data[0], d->pack_hash.data[1], d->pack_hash.data[2],
              d->pack_hash.data[3]);
        return STATUS_OK;
    }
    if (again_lacks_item(p->r->policy, p->input)) {
        blame(p, TRAIL_VERDICT, TRAIL_UNKNOWN,
              _("it names an item of the network that is not here: the charter and its item "
                "list are needed"));
        return STATUS_OK;
    }
    enum status st = STATUS_OK;
    if (p->c->again != NULL) {
        again = *p->c->again;
    } else {
        st = policy_input_decide(p->pack, policy_set_catalog(p->r->policy), p->input, &again);
    }
    /* Whoever decides may also name a contract that there never was. */
    bool differs = (d->contract != 0 ? d->contract : d->later_contract) != HR_CONTRACT;
    enum trail_grade grade = differs ? TRAIL_DOUBT : TRAIL_PROOF;
    if (st == STATUS_OK && d->verdict == again.verdict && d->at_best == again.at_best) {
        if (!differs && !is_whole(d, &again)) {
            blame(p, TRAIL_VERDICT, grade,
                  _("the verdict is that of the rules, but not all that follows from it"));
        }
        return STATUS_OK;
    }
    if (st != STATUS_OK) {
        return st;
    }
    if (d->verdict == again.verdict) {
        blame(p, TRAIL_VERDICT, grade,
              _("recorded is that the result %s if all that is unknown turns out well; by the "
                "rules it %s"),
              say_verdict(d->at_best), say_verdict(again.at_best));
        return STATUS_OK;
    }
    blame(p, TRAIL_VERDICT, grade,
          differs ? _("decided by another release: the result %s; here it %s")
                  : _("recorded is that the result %s; by the rules it %s"),
          say_verdict(d->verdict), say_verdict(again.verdict));
    return STATUS_OK;
}

/* Whether what was decided on is the item that the entry names, or the one that it forms
 * together with other rows of the report.  The monthly form counts by the item of the entry. */
static bool
is_named_item(const struct replaying *p)
{
    const char *named = p->c->decided->item, *item = p->input->item;
    const struct hr_catalog *catalog = policy_set_catalog(p->r->policy);
    const struct hr_item *own = policy_set_item(p->r->policy, named);
    const struct hr_item *whole = own == NULL ? NULL : hr_catalog_whole(catalog, own);
    return strcmp(item == NULL ? "" : item, named) == 0 ||
           (whole != NULL && item != NULL && policy_set_item(p->r->policy, item) == whole);
}

/* The parties must be those of the entry.  False: all other facts are wrong, too. */
static bool
check_names(struct replaying *p)
{
    const Hr__Decision__Input *in = p->input;
    const char *issuer = in->issuer == NULL || in->issuer->code == NULL ? "" : in->issuer->code;
    const char *receiver =
        in->receiver == NULL || in->receiver->code == NULL ? "" : in->receiver->code;
    if (strcmp(issuer, p->issuer) != 0) {
        char shown[INSTITUTION_CHARS_MAX + 1];
        text_show(text_view(issuer), shown, sizeof shown);
        blame(p, TRAIL_FACT, TRAIL_PROOF, _("decided as a result of %s, but it is one of %s"),
              shown[0] == '\0' ? "?" : shown, p->issuer);
    }
    if (strcmp(receiver, p->c->receiver) != 0) {
        blame(p, TRAIL_FACT, TRAIL_PROOF, _("decided in the name of another hospital"));
    }
    if (!is_named_item(p)) {
        char named[CODE_CHARS_MAX + 1], item[CODE_CHARS_MAX + 1];
        text_show(text_view(p->c->decided->item), named, sizeof named);
        text_show(text_view(in->item == NULL ? "" : in->item), item, sizeof item);
        blame(p, TRAIL_FACT, TRAIL_PROOF, _("logged as a result for %s, but decided on %s"),
              named[0] == '\0' ? "?" : named, item[0] == '\0' ? "?" : item);
    }
    return strcmp(issuer, p->issuer) == 0 && strcmp(receiver, p->c->receiver) == 0;
}

enum status
replay_decided(const struct replay *r, const struct replay_case *c, struct replay_found *out)
{
    const Hr__Decided *d = c->decided;
    struct pb_box box;
    struct origin o;
    struct replaying p = {
        .r = r, .c = c, .input = d->input, .found = out, .memory = &box.arena};
    out->count = 0;
    bool paper = d->leaf == NULL && d->paper.len > 0; /* which stands in nobody's log */
    if (d->leaf == NULL && !paper) {
        return STATUS_OK; /* nothing was found, so nothing was decided */
    }
    if (d->input == NULL || d->pack_hash.len != HASH_BYTES) {
        blame(&p, TRAIL_FACT, TRAIL_PROOF, _("it names a result, but not what was decided on"));
        return STATUS_OK;
    }
    if ((!paper && origin_parse(text_view(d->leaf->origin), &o) != STATUS_OK) ||
        !policy_moment_read(d->input->at, &p.at_s)) {
        blame(&p, TRAIL_FACT, TRAIL_PROOF, _("the decision names no result or no moment"));
        return STATUS_OK;
    }
    p.pack = again_rules(r->policy, d->pack_hash);
    if (p.pack != NULL) {
        struct hr_text id = hr_pack_id(p.pack);
        snprintf(p.pack_id, sizeof p.pack_id, "%.*s", (int)id.size, id.bytes);
    }
    const Hr__Decision__Institution *issuer = d->input->issuer;
    if (paper) {
        p.issuer = issuer == NULL || issuer->code == NULL ? "" : issuer->code;
    } else {
        p.issuer = c->issuer != NULL ? c->issuer : o.institution;
    }
    pb_box_init(&box);
    bool named = check_names(&p);
    enum status st = check_verdict(&p);
    st = st == STATUS_OK && r->charter != NULL && named ? check_facts(&p) : st;
    pb_close(&box);
    return st;
}
