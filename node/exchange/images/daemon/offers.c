#include "node/exchange/images/daemon/offers.h"

#include "node/exchange/bundle/state.h"
#include "node/exchange/images/daemon/images_parcel.h"

#include "proto/base.h"
#include <sodium.h>

#include "crypto/tlog/origin.h"
#include "node/core/logs/parties.h"
#include "node/exchange/access/basis.h"
#include "node/exchange/lookup/answer/attachments.h"
#include "proto/imaging.h"
#include "proto/pbcheck.h"

enum { PROBE_MS = 5000 };

enum status
images_send_ask(struct network *network, uint32_t session, uint32_t request,
                const Hr__ImageAsk *ask)
{
    uint8_t message[1024];
    size_t count;
    enum status st = pb_pack(&ask->base, message, sizeof message, &count);
    THEN(st, net_send(network->engine->net, session, request, FRAME_IMAGE, true,
                      (struct view){message, count}, (struct view){NULL, 0}));
    sodium_memzero(message, sizeof message);
    return st;
}

static struct images_member *
find_member(const struct network *network, const char *institution)
{
    struct images_member *member = images_of(network->engine)->images->members;
    while (member != NULL &&
           (member->network != network || strcmp(member->institution, institution) != 0)) {
        member = member->next;
    }
    return member;
}

struct images_member *
images_note_member(const struct network *network, const char *institution)
{
    struct images_here *here = images_of(network->engine)->images;
    struct images_member *member = find_member(network, institution);
    if (member == NULL) {
        member = xcalloc(1, sizeof *member);
        member->network = network;
        snprintf(member->institution, sizeof member->institution, "%s", institution);
        member->next = here->members;
        here->members = member;
    }
    return member;
}

void
images_probe(struct network *network, struct images_member *member, uint32_t session)
{
    uint32_t request = net_next_request(network->engine->net);
    Hr__ImageAsk ask = HR__IMAGE_ASK__INIT;
    ask.what = IMAGES_PROBE;
    member->probed_ms = net_time_ms();
    if (session != 0 && images_send_ask(network, session, request, &ask) == STATUS_OK) {
        member->session = session;
        member->request = request;
    }
}

static bool
engine_images_offered(struct network *network, const char *institution)
{
    if (strcmp(institution, network->engine->institution) == 0) {
        return network->engine->config->pacs[0] != '\0';
    }
    struct images_member *member = find_member(network, institution);
    if (member != NULL && !member->shows && net_time_ms() - member->probed_ms > PROBE_MS) {
        images_probe(network, member, engine_session(network, institution));
    }
    return member != NULL && member->shows;
}

/* Remember a result whose images or attachments can be requested, with its record key. */
static struct shown *
note_shown(struct network *network, const struct lookup *lookup, const struct lookup_leaf *leaf)
{
    struct images_here *here = images_of(network->engine)->images;
    struct shown *shown = &here->shown[here->next];
    for (size_t i = 0; i < here->shown_count; i++) {
        if (here->shown[i].network == network && here->shown[i].leaf == leaf->c.leaf &&
            strcmp(here->shown[i].origin, leaf->c.origin) == 0 &&
            strcmp(here->shown[i].member, lookup_member(lookup)) == 0) {
            shown = &here->shown[i];
        }
    }

    here->next = (here->next + (shown == &here->shown[here->next])) % SHOWN_MAX;
    here->shown_count += shown == &here->shown[here->shown_count];
    *shown = (struct shown){
        .network = network, .until_ms = net_time_ms() + IMAGES_FRESH_MS, .leaf = leaf->c.leaf};
    snprintf(shown->origin, sizeof shown->origin, "%s", leaf->c.origin);
    snprintf(shown->institution, sizeof shown->institution, "%s", leaf->c.node);
    snprintf(shown->member, sizeof shown->member, "%s", lookup_member(lookup));
    snprintf(shown->issuer, sizeof shown->issuer, "%s",
             party_member(leaf->c.node, leaf->c.institution));
    snprintf(shown->type, sizeof shown->type, "%s", lookup->question.type);
    snprintf(shown->value, sizeof shown->value, "%s", lookup->question.value);
    imaging_modality_of(leaf->report, shown->modality);
    memcpy(shown->k, leaf->k, sizeof shown->k);
    shown->basis = basis_copy(lookup->question.basis);
    return shown;
}

/* If the issuer has no session but exchanges USB drives with this node, return the date on
 * which the parcel was requested, or "ask" if no request is open.  Otherwise return "". */
static char *
way_by_stick(struct network *network, const struct lookup_leaf *leaf, struct pb_arena *memory)
{
    static char online[] = "", not_asked[] = "ask";
    struct store_txn *txn;
    if (strcmp(leaf->c.node, network->engine->institution) == 0 ||
        engine_session(network, leaf->c.node) != 0 ||
        store_begin_read(network->engine->store, &txn) != STATUS_OK) {
        return online;
    }

    const bool courier = bundle_has_courier(txn, network->name, leaf->c.node, engine_now_ms());
    const int64_t asked_ms =
        (int64_t)engine_parcel_asked(network, txn, leaf->c.origin, leaf->c.leaf);
    store_abort(txn);
    if (!courier) {
        return online;
    }

    char *date = asked_ms == 0 ? NULL : pb_take(memory, CHARTER_DATE_CHARS);
    if (date == NULL) {
        return not_asked;
    }

    charter_date(asked_ms / 1000, date);
    return date;
}

static void
engine_images_shown(struct network *network, const struct lookup *lookup,
                    const struct lookup_leaf *leaf, struct pb_arena *memory,
                    Hr__Answer__Row *row)
{
    const Hr__Report *report = leaf->report;
    if (report == NULL || leaf->paper || leaf->in_doubt) {
        return;
    }

    answer_attachments(leaf, memory, row);
    if (row->n_attachments > 0) {
        json_auto_t *parcel = engine_parcel_of(network, leaf->c.origin, leaf->c.leaf);
        if (json_array_size(engine_parcel_attachments(parcel, lookup_member(lookup))) == 0) {
            row->attachments_by_stick = way_by_stick(network, leaf, memory);
        }
    }

    const bool has_images = strcmp(report->kind, "imaging") == 0 &&
                            (report->study_uid[0] != '\0' || report->accession[0] != '\0');
    if (has_images && engine_parcel_is_here(network, leaf->c.origin, leaf->c.leaf)) {
        row->images_here = true;
    } else if (has_images) {
        row->images_by_stick = way_by_stick(network, leaf, memory);
        row->images_here =
            engine_images_offered(network, leaf->c.node) && row->images_by_stick[0] == '\0';
    }

    const bool automatic =
        lookup->question.basis != NULL && lookup->question.basis->kind == BASIS_CORRECTION;
    if ((row->images_here || row->images_by_stick[0] != '\0' || row->n_attachments > 0) &&
        !automatic) {
        struct shown *shown = note_shown(network, lookup, leaf);
        shown->has_images = has_images;
        shown->has_attachments = row->n_attachments > 0;
    }
}

const struct shown *
images_find_shown(const struct network *network, const char *member, const char *origin,
                  uint64_t leaf)
{
    for (size_t i = 0; i < images_of(network->engine)->images->shown_count; i++) {
        const struct shown *shown = &images_of(network->engine)->images->shown[i];
        if (shown->network == network && shown->leaf == leaf &&
            strcmp(shown->origin, origin) == 0 && strcmp(shown->member, member) == 0 &&
            (shown->until_ms > net_time_ms() || engine_images_copying(network, origin, leaf))) {
            return shown;
        }
    }
    return NULL;
}

static void
on_holder(struct network *network, const char *institution)
{
    /* Probe the issuer now if necessary, so that its answer can precede the records. */
    (void)engine_images_offered(network, institution);
}

const struct lookup_watcher images_watcher = {.holder = on_holder, .row = engine_images_shown};
