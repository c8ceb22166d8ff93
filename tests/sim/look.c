/* look.c: everybody looks for what the laboratories of all hospitals sent. */
#include "crypto/token.h"
#include "node/core/logs/candidates.h"
#include "store/log.h"
#include "tests/lookup/open.h"
#include "tests/sim/learn.h"
#include "tests/sim/lis_state.h"

/* Find all entries under the number of a patient. */
static void
find(struct world *w, struct node *n, struct store_txn *t, uint32_t patient,
     struct candidates *found)
{
    struct patient_keys patients[NETWORK_KEY_EPOCHS_MAX];
    char card[LIS_CARD_CHARS];
    enum status st = STATUS_OK;
    uint32_t quarter = token_quarter_of_day(LIS_DAY);
    lis_card(patient, card);
    for (size_t k = 0; st == STATUS_OK && k < n->epoch_count; k++) {
        st = token_patient_keys(&n->epochs[k], "RI", card, &patients[k]);
    }
    st = st == STATUS_OK ? candidates_find(t, SIM_NETWORK, patients, n->epoch_count, quarter,
                                           quarter, found)
                         : st;
    CHECK(w, "I1", st == STATUS_OK, "%s looks for a patient: %s", n->institution,
          status_text(st));
}

void
lis_check_index(struct world *w, struct node *n, const struct node *author)
{
    struct lis *l = author->lis;
    struct store_txn *t = NULL;
    enum status st = store_begin_read(n->store, &t);
    CHECK(w, "I1", st == STATUS_OK, "%s: read: %s", n->institution, status_text(st));
    for (uint32_t i = 0; i < l->report_count; i++) {
        const struct lis_report *r = &l->reports[i];
        struct candidates found;
        size_t live = 0;
        if (r->acked != r->version || r->withdrawn != r->withdrawn_acked) {
            continue;
        }
        find(w, n, t, r->patient, &found);
        for (size_t k = 0; k < found.count; k++) {
            const char *by = found.at[k].institution;
            live +=
                found.at[k].state == CANDIDATE_LIVE && !lis_planted(w, by, r->patient, false);
        }
        for (size_t k = 0; k < found.count && live != (r->withdrawn ? 0 : 1); k++) {
            const struct candidate *c = &found.at[k];
            sim_say(w, n, "finds leaf %llu of %s, epoch %u, in state %d%s, replaced by %llu",
                    (unsigned long long)c->leaf, c->institution, c->epoch, (int)c->state,
                    c->held ? ", held" : "", (unsigned long long)c->replaced_by);
        }
        candidates_free(&found);
        CHECK(w, live == 0 ? "I8" : "I3", live == (r->withdrawn ? 0 : 1),
              "%s finds report R%u of %s, %s, %zu times", n->institution, i,
              author->institution, r->withdrawn ? "withdrawn" : "acknowledged", live);
    }
    store_abort(t);
}

/* Fetch one record from the author, which sometimes sends a wrong one. The look-up must count
 * that as a finding and show nothing of it. Returns 1 if the record was wrong. */
static size_t
fetch_one(struct world *w, struct lookup *l, const struct node *author, struct store_txn *t,
          const struct candidate *c)
{
    static uint8_t changed[RECORD_BYTES_MAX];
    struct view record;
    enum status st = store_record_get(t, c->log, c->leaf, &c->sealed, &record);
    if (st != STATUS_OK) {
        lookup_without(l, author->institution, c->origin, c->leaf, LOOKUP_MISSING);
        return 0;
    }
    bool wrong = sim_percent(&w->rng, 30);
    memcpy(changed, record.bytes, record.count);
    changed[sim_below(&w->rng, record.count)] ^= wrong;
    st = lookup_record(l, author->institution, c->origin, c->leaf,
                       (struct view){changed, record.count}, NULL);
    CHECK(w, "I4", !wrong || st == STATUS_BAD_PROOF,
          "a record that was changed on the way is taken: %s", status_text(st));
    CHECK(w, "I1", wrong || st == STATUS_OK || st == STATUS_NOT_FOUND,
          "a record is refused: %s", status_text(st));
    return wrong;
}

/* Fetch all wanted records from the author. Returns the number of wrong ones. */
static size_t
fetch(struct world *w, struct lookup *l, struct node *author)
{
    const struct lookup_leaf *leaves[16];
    size_t count = lookup_wanted(l, author->institution, leaves, 16), bad = 0;
    struct store_txn *t = NULL;
    struct store_log log;
    enum status st = store_begin_read(author->store, &t);
    assert(st == STATUS_OK);
    st = store_log_find(t, text_view(author->origin), &log);
    for (size_t i = 0; st == STATUS_OK && i < count; i++) {
        struct candidate c = leaves[i]->c;
        c.log = log.id; /* as the author numbers its logs */
        bad += fetch_one(w, l, author, t, &c);
    }
    store_abort(t);
    return bad;
}

static void
ask_about(const struct world *w, const struct node *n, const struct lis *l, uint32_t report,
          struct lis_question *out)
{
    out->patient = l->reports[report].patient;
    lis_card(out->patient, out->card);
    out->items[0] = l->reports[report].held ? "LAB.HIVAB" : "LAB.K";
    out->question = (struct lookup_question){.type = "RI",
                                             .value = out->card,
                                             .items = out->items,
                                             .item_count = 1,
                                             .at_s = node_now_s(w, n)};
    out->place = (struct lookup_place){.network = SIM_NETWORK,
                                       .institution = n->institution,
                                       .ledger_key = lis_ledger_key(n),
                                       .charter = n->charter,
                                       .policy = lis_policy,
                                       .epochs = n->epochs,
                                       .epoch_count = n->epoch_count};
}

void
lis_note_late(struct node *author, size_t count, bool refused)
{
    struct lis *l = author->lis;
    for (size_t i = l->report_count - count; i < l->report_count; i++) {
        l->reports[i].refused = refused;
    }
}

void
lis_check_late(struct world *w, struct node *n, const struct node *author, size_t count,
               bool refused)
{
    const struct lis *l = author->lis;
    struct store_txn *t = NULL;
    enum status st = store_begin_read(n->store, &t);
    CHECK(w, "I1", st == STATUS_OK, "%s: read: %s", n->institution, status_text(st));
    for (size_t i = l->report_count - count; i < l->report_count; i++) {
        struct lis_question q;
        struct lookup *look = NULL;
        size_t late = 0, live = 0;
        ask_about(w, n, l, (uint32_t)i, &q);
        st = lookup_open(&q.question, &q.place, t, &look);
        CHECK(w, "I1", st == STATUS_OK, "%s: %s", n->institution, status_text(st));
        for (size_t k = 0; k < look->leaf_count; k++) {
            live += look->leaves[k].c.state == CANDIDATE_LIVE;
            late += look->leaves[k].c.late;
        }
        lookup_free(look);
        w->happened[refused ? HAPPENED_CLOSED_ENTRY : HAPPENED_LATE_ENTRY]++;
        CHECK(w, "I4", refused ? live == 0 : live == 1 && late == 1,
              "%s takes R%zu of %s, under a key that ended: %zu live, %zu late", n->institution,
              i, author->institution, live, late);
    }
    store_abort(t);
}

/* Ask all holders for the records. Liars that published entries under this patient give
 * nothing. Returns the number of wrong records. */
static size_t
ask_holders(struct world *w, struct node *n, struct lookup *l, struct node *author,
            uint32_t patient)
{
    size_t bad = 0;
    for (const char *h = NULL; (h = lookup_holder_next(l, h)) != NULL;) {
        learn_asked(w, n, h, patient);
        if (strcmp(h, author->institution) == 0) {
            bad += fetch(w, l, author);
        } else {
            lookup_silent(l, h);
        }
    }
    return bad;
}

/* How many times a look-up shows the report. */
static size_t
count_shown(struct world *w, const struct node *n, const struct lookup *l,
            const struct node *author, uint32_t report)
{
    size_t shown = 0;
    char value[32];
    lis_value(author, report, author->lis->reports[report].acked, value);
    for (size_t i = 0; i < l->result_count; i++) {
        const struct lookup_result *one = &l->results[i];
        if (one->item == NULL || l->leaves[one->leaf].state != LOOKUP_OPENED) {
            continue;
        }
        shown++;
        CHECK(w, "I1", strcmp(one->item->value, value) == 0,
              "%s is shown %s for R%u of %s, which is %s", n->institution, one->item->value,
              report, author->institution, value);
    }
    return shown;
}

static void
look_up(struct world *w, struct node *n, struct node *author, uint32_t report)
{
    const struct lis_report *r = &author->lis->reports[report];
    struct lis_question q;
    struct lookup *l = NULL;
    struct store_txn *t = NULL;
    ask_about(w, n, author->lis, report, &q);
    enum status st = store_begin_read(n->store, &t);
    st = st == STATUS_OK ? lookup_open(&q.question, &q.place, t, &l) : st;
    CHECK(w, "I1", st == STATUS_OK, "%s looks up R%u of %s: %s", n->institution, report,
          author->institution, status_text(st));
    store_abort(t);
    size_t bad = ask_holders(w, n, l, author, q.patient);
    CHECK(w, "I3", lookup_complete(l), "%s still waits for R%u of %s", n->institution, report,
          author->institution);
    st = store_begin_read(n->store, &t);
    st = st == STATUS_OK ? lookup_decide(l, t, node_now_s(w, n)) : st;
    store_abort(t);
    CHECK(w, "I1", st == STATUS_OK, "%s decides on R%u of %s: %s", n->institution, report,
          author->institution, status_text(st));
    for (size_t i = 0; i < l->leaf_count; i++) {
        sim_say(w, n, "looks up R%u of %s: leaf %llu of %s is in state %d: %s", report,
                author->institution, (unsigned long long)l->leaves[i].c.leaf,
                l->leaves[i].c.institution, (int)l->leaves[i].state, l->leaves[i].doubt);
    }
    size_t shown = count_shown(w, n, l, author, report);
    bool gone = r->withdrawn || r->held || bad > 0;
    CHECK(w, shown == 0 ? "I8" : "I3", shown == !gone, "%s is shown R%u of %s %zu times",
          n->institution, report, author->institution, shown);
    lookup_free(l);
}

/* Is it settled what a look-up of this report must show? */
static bool
is_settled(const struct node *author, uint32_t report)
{
    const struct lis_report *r = &author->lis->reports[report];
    /* after a restore, held reports are published again under other leaves */
    return !r->refused && r->acked == r->version && r->withdrawn == r->withdrawn_acked &&
           !(r->held && author->restored);
}

/* Look up the patients of `author` under whom a liar has published many entries. */
static void
look_up_planted(struct world *w, struct node *n, struct node *author, const struct lis *liar)
{
    const struct lis *l = author->lis;
    for (size_t i = 0; i < liar->planted_count; i++) {
        for (uint32_t k = 0; k < l->report_count && !liar->planted[i].held; k++) {
            if (l->reports[k].patient == liar->planted[i].patient && is_settled(author, k)) {
                look_up(w, n, author, k);
            }
        }
    }
}

void
lis_check_lookup(struct world *w, struct node *n, struct node *author)
{
    const struct lis *l = author->lis;
    for (int i = 0; i < 3 && l->report_count > 0 && author->up; i++) {
        uint32_t at = (uint32_t)sim_below(&w->rng, l->report_count);
        if (is_settled(author, at)) {
            look_up(w, n, author, at);
        }
    }
    for (int i = 0; i < w->count && author->up; i++) {
        look_up_planted(w, n, author, w->nodes[i].lis);
    }
}

/* ---- who may know of whom ---- */

bool
lis_planted(const struct world *w, const char *institution, uint32_t patient, bool open)
{
    for (int i = 0; i < w->count; i++) {
        const struct lis *l = w->nodes[i].lis;
        for (size_t k = 0; k < l->planted_count; k++) {
            if (l->planted[k].patient == patient && !(open && l->planted[k].held) &&
                strcmp(w->nodes[i].institution, institution) == 0) {
                return true;
            }
        }
    }
    return false;
}

bool
lis_may_ask(const struct node *holder, uint32_t patient)
{
    const struct lis *l = holder->lis;
    for (size_t i = 0; i < l->report_count; i++) {
        const struct lis_report *r = &l->reports[i];
        if (r->patient == patient) {
            return !r->held;
        }
    }
    return false;
}
