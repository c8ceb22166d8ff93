#include "tests/sim/lis_state.h"

struct policy_set *lis_policy;

bool
lis_load(void)
{
    char error[256];
    return policy_set_load_embedded(&lis_policy, error, sizeof error) == STATUS_OK;
}

struct lis *
lis_new(void)
{
    struct lis *l = calloc(1, sizeof *l);
    assert(l != NULL);
    return l;
}

void
lis_free(struct lis *l)
{
    free(l);
}

/* ---- what is sent ---- */

static void
wait_for(struct lis *l, uint32_t report, uint32_t version)
{
    if (l->waiting_count < WAITING_MAX) {
        l->waiting[l->waiting_count++] = (struct lis_message){report, version};
    }
}

void
lis_draw(struct world *w, struct node *n, unsigned count)
{
    struct lis *l = n->lis;
    for (unsigned i = 0; i < count && l->waiting_count + 1 < WAITING_MAX; i++) {
        uint64_t what = l->report_count == 0 ? 99 : sim_below(&w->rng, 100);
        uint32_t at = l->report_count == 0 ? 0 : (uint32_t)sim_below(&w->rng, l->report_count);
        struct lis_report *r = &l->reports[at];
        if (what >= 25 || r->withdrawn) {
            if (l->report_count == REPORTS_MAX) {
                return;
            }
            at = (uint32_t)l->report_count++;
            l->reports[at] = (struct lis_report){
                .patient = w->next_patient++, .version = 1, .held = sim_percent(&w->rng, 10)};
            wait_for(l, at, 1);
        } else if (what >= 14) {
            wait_for(l, at, ++r->version); /* a correction */
        } else if (what >= 3) {
            /* the same version again, or an older one */
            wait_for(l, at, 1 + (uint32_t)sim_below(&w->rng, r->version));
        } else {
            r->withdrawn = true;
            wait_for(l, at, 0);
        }
    }
}

size_t
lis_draw_new(struct world *w, struct node *n, unsigned count)
{
    struct lis *l = n->lis;
    size_t drawn = 0;
    for (; drawn < count && l->report_count < REPORTS_MAX; drawn++) {
        uint32_t at = (uint32_t)l->report_count++;
        l->reports[at] = (struct lis_report){.patient = w->next_patient++, .version = 1};
        wait_for(l, at, 1);
    }
    return drawn;
}

size_t
lis_count(const struct node *n)
{
    return n->lis->report_count;
}

size_t
lis_waiting(const struct node *n)
{
    return n->lis->waiting_count;
}

bool
lis_plant(struct node *n, uint32_t patient, bool held)
{
    struct lis *l = n->lis;
    bool more = l->planted_count < PLANTED_MAX;
    if (more) {
        l->planted[l->planted_count].patient = patient;
        l->planted[l->planted_count++].held = held;
    }
    return more;
}

bool
lis_some_patient(struct world *w, const struct node *author, uint32_t *patient)
{
    const struct lis *l = author->lis;
    if (l->report_count > 0) {
        *patient = l->reports[sim_below(&w->rng, l->report_count)].patient;
    }
    return l->report_count > 0;
}

void
lis_acknowledged(struct node *n)
{
    struct lis *l = n->lis;
    for (size_t i = 0; i < l->waiting_count; i++) {
        struct lis_report *r = &l->reports[l->waiting[i].report];
        if (l->waiting[i].version == 0) {
            r->withdrawn_acked = true;
        } else if (l->waiting[i].version > r->acked) {
            r->acked = l->waiting[i].version;
        }
    }
    l->waiting_count = 0;
}

void
lis_again(struct node *n)
{
    struct lis *l = n->lis;
    l->waiting_count = 0;
    for (uint32_t i = 0; i < l->report_count; i++) {
        for (uint32_t v = 1; v <= l->reports[i].version; v++) {
            wait_for(l, i, v);
        }
        if (l->reports[i].withdrawn) {
            wait_for(l, i, 0);
        }
        l->reports[i].acked = 0;
        l->reports[i].withdrawn_acked = false;
    }
}

/* ---- reports ---- */

static char *
text_of(const char *s)
{
    return (char *)(uintptr_t)s;
}

/* Make a resident identity number with a valid check digit (GB 11643). */
void
lis_card(uint32_t patient, char card[LIS_CARD_CHARS])
{
    static const int weights[] = {7, 9, 10, 5, 8, 4, 2, 1, 6, 3, 7, 9, 10, 5, 8, 4, 2};
    uint32_t day = patient / 998;
    int sum = 0;
    snprintf(card, LIS_CARD_CHARS, "110105%04u%02u%02u%03u", 1950 + day / 28 / 12 % 60,
             1 + day / 28 % 12, 1 + day % 28, 1 + patient % 998);
    for (int i = 0; i < 17; i++) {
        sum += (card[i] - '0') * weights[i];
    }
    card[17] = "10X98765432"[sum % 11];
    card[18] = '\0';
}

void
lis_value(const struct node *n, uint32_t report, uint32_t version, char value[32])
{
    snprintf(value, 32, "%d.%u%02u", n->member + 1, report, version);
}

static bool
sensitive(void *ctx, const char *code)
{
    (void)ctx;
    return strcmp(code, "LAB.HIVAB") == 0;
}

uint32_t
lis_item_number(const char *code)
{
    const struct hr_item *item = hr_catalog_by_code(policy_set_catalog(lis_policy),
                                                    (struct hr_text){code, strlen(code)});
    return item == NULL ? 0 : item->number;
}

static uint32_t
number(void *ctx, const char *code)
{
    (void)ctx;
    return lis_item_number(code);
}

void
lis_one_epoch(struct node *n)
{
    n->epochs[0].epoch = 1;
    memset(n->epochs[0].key, 0xe0, KEY_BYTES);
    n->epoch_count = 1;
    n->current = true;
}

bool
lis_may_publish(const struct node *n)
{
    return n->stubborn ? n->epoch_count > 1 : n->current;
}

enum status
lis_publisher(struct world *w, struct node *n, struct store_txn *t, uint32_t log,
              struct publisher *p)
{
    struct lis *l = n->lis;
    (void)w;
    l->key = n->epochs[n->epoch_count - (n->stubborn ? 2 : 1)];

    l->context = (struct publish_context){.network = SIM_NETWORK,
                                          .institution = n->institution,
                                          .origin = n->origin,
                                          .network_key = &l->key,
                                          .earlier = n->epochs,
                                          .earlier_count = n->epoch_count - 1,
                                          .ledger_key = lis_ledger_key(n),
                                          .sensitive = sensitive,
                                          .number = number};
    return publisher_begin(p, &l->context, t, log);
}

static void
send_one(struct world *w, struct node *n, struct publisher *p, const struct lis_message *m)
{
    struct lis *l = n->lis;
    const struct lis_report *r = &l->reports[m->report];
    char id[32], card[LIS_CARD_CHARS], value[32], reported[40];
    struct publish_result result;
    bool fatal = false;
    Hr__Report report;
    Hr__Patient patient;
    Hr__Identifier identifier;
    Hr__Item item;
    Hr__Identifier *identifiers[] = {&identifier};
    Hr__Item *items[] = {&item};
    uint32_t version = m->version == 0 ? r->version : m->version;
    hr__report__init(&report);
    hr__patient__init(&patient);
    hr__identifier__init(&identifier);
    hr__item__init(&item);
    snprintf(id, sizeof id, "R%u", m->report);
    snprintf(reported, sizeof reported, "2027-01-11T%02u:%02u:00+08:00", 10 + version / 60 % 12,
             version % 60);
    lis_card(r->patient, card);
    lis_value(n, m->report, version, value);
    report.format = 1;
    report.institution = n->institution;
    report.report_id = id;
    report.kind = text_of("laboratory");
    report.status = text_of(version > 1 ? "corrected" : "final");
    report.examined_at = text_of("2027-01-11T08:00:00+08:00");
    report.reported_at = reported;
    report.patient = &patient;
    report.items = items;
    report.n_items = 1;
    patient.identifiers = identifiers;
    patient.n_identifiers = 1;
    patient.name = text_of("ZHANG^SAN");
    patient.sex = text_of("F");
    identifier.type = text_of("RI");
    identifier.value = card;
    item.code = text_of(r->held ? "LAB.HIVAB" : "LAB.K");
    item.name = item.code;
    item.value = value;
    item.unit = text_of("mmol/L");
    item.status = text_of("final");
    struct publish_message message = {
        .report = &report, .withdraw = m->version == 0 ? 1 : 0, .whole = m->version == 0};
    enum status st = publisher_add(p, &message, &result, &fatal);
    CHECK(w, "I1", st == STATUS_OK, "%s: report %s: %s", n->institution, id, status_text(st));
    sim_say(w, n, "is sent R%u %s%u: outcome %d, %zu steps, first of kind %d", m->report,
            m->version == 0 ? "withdrawn, " : "version ", version, (int)result.outcome,
            p->step_count, p->step_count > 0 ? (int)p->steps[0].plan.what : 0);
    CHECK(w, "I3", result.outcome != PUBLISH_NO_IDENTIFIER && result.outcome != PUBLISH_NO_TIME,
          "%s: report %s is not published", n->institution, id);
}

void
lis_send(struct world *w, struct node *n, struct publisher *p)
{
    struct lis *l = n->lis;
    for (size_t i = 0; i < l->waiting_count; i++) {
        send_one(w, n, p, &l->waiting[i]);
    }
}

const uint8_t *
lis_ledger_key(const struct node *n)
{
    static uint8_t keys[64][KEY_BYTES];
    return memset(keys[n->member % 64], (int)(0x40 + n->member % 64), KEY_BYTES);
}
