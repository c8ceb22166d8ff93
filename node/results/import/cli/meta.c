#include "node/results/import/cli/meta.h"

#include <time.h>

#include "node/results/import/cli/importer_state.h"
#include "node/results/publish/stand_in.h"
#include "proto/civil.h"
#include "proto/limits.h"

/* Return the hospital's internal numbers of patient `p`, except those that `but` (which may be
 * NULL) has too. */
static json_t *
own_numbers(const Hr__Patient *p, const bool *usable, const Hr__Patient *but)
{
    json_t *list = json_array();
    for (size_t i = 0; i < p->n_identifiers; i++) {
        const Hr__Identifier *id = p->identifiers[i];
        bool out = usable[i] || !import_is_own_number(id);
        for (size_t k = 0; !out && but != NULL && k < but->n_identifiers; k++) {
            out = strcmp(but->identifiers[k]->value, id->value) == 0;
        }
        if (!out) {
            (void)json_array_append_new(list, json_string(id->value));
        }
    }
    return list;
}

/* Describe the former patient of a merge as JSON for the "publish" RPC. */
static json_t *
old_patient(const struct import_old *old)
{
    json_t *identifiers = json_array();
    for (size_t i = 0; i < old->patient->n_identifiers; i++) {
        const Hr__Identifier *id = old->patient->identifiers[i];
        if (old->usable[i]) {
            (void)json_array_append_new(identifiers, json_pack("[s,s]", id->type, id->value));
        }
    }
    return json_pack("{s:o,s:o,s:s,s:b,s:b}", "numbers",
                     own_numbers(old->patient, old->usable, NULL), "identifiers", identifiers,
                     "name", old->patient->name, "retired", old->retired, "sure", old->sure);
}

int64_t
importer_arrived_s(const json_t *kept)
{
    struct civil at;
    const bool is_known = civil_parse(text_view(json_text(kept, "at")), &at) == STATUS_OK;
    return is_known ? civil_unix_ms(&at, 0) / 1000 : 0;
}

/* Say when a quarantined record arrived.  If it has a sender but no sending time, that time
 * also orders it among merges and erasures. */
static void
add_arrival(json_t *meta, const struct importer *im, bool is_undated)
{
    const long long from = json_number(im->waited, "waited_from");
    json_t *sizes = json_object();
    if (from != 0) {
        /* For a record from an earlier release, only the log size of its own network is
         * known. */
        json_set_number(sizes, json_text(im->waited, "network"), from - 1);
    }
    json_object_update(sizes, json_object_get(im->waited, "sizes"));
    json_object_set_new(meta, "sizes", sizes);

    json_set_flag(meta, "retried", true);
    json_set_number(meta, "arrived", importer_arrived_s(im->waited));
    if (from != 0 && is_undated) {
        json_set_number(meta, "sent", importer_arrived_s(im->waited));
        json_set_flag(meta, "undated", true);
    }
}

/* Add what the import assumed about issuer, specimen and time zone, for
 * publish/daemon/assumptions.h. */
static void
add_assumptions(json_t *meta, const struct imported *n)
{
    const struct assumed *a = n->assumed;
    const bool any =
        a != NULL && (a->issuer[0] != '\0' || a->specimen[0] != '\0' || a->zone[0] != '\0');
    if (n->maybe_hosts) {
        json_set_flag(meta, "maybe_hosts", true);
    }
    if (any) {
        json_object_set_new(meta, "assumed",
                            json_pack("{s:s,s:s,s:s}", "member", a->issuer, "SPM-4",
                                      a->specimen, "MSH-7", a->zone));
    }
}

json_t *
meta_of_report(const struct importer *im, const struct imported *n, size_t attached)
{
    json_t *o = json_pack(
        "{s:i,s:b,s:b,s:I,s:b,s:I,s:o}", "withdraw", (int)n->withdraw_reason, "whole", n->whole,
        "unsays", n->unsays, "sent", (json_int_t)n->sent_s, "uncoded", n->uncoded, "again",
        (json_int_t)n->again, "numbers",
        own_numbers(n->report->patient, n->usable, n->old == NULL ? NULL : n->old->patient));
    add_assumptions(o, n);
    if (attached > 0) {
        json_set_number(o, "attached", (json_int_t)attached);
    }
    if (im->waited != NULL) {
        add_arrival(o, im, n->sent_s == 0);
    }
    if (n->lost_item && !n->uncoded) {
        /* Omit the flag: the code map lacks no row, but "uncoded": false would hide the result
         * from look-ups. */
        (void)json_object_del(o, "uncoded");
    }
    if (n->substitute_time) {
        json_set_flag(o, "substitute_time", true);
    }
    if (n->age.known) {
        json_set_number(o, "age", n->age.years);
    }
    if (n->reading != NULL) {
        json_set_text(o, "reading", n->reading);
    }
    if (n->own_sender != NULL) {
        json_set_text(o, "own_sender", n->own_sender);
    }
    if (n->action == IMPORT_PATIENT) {
        (void)json_object_set_new(o, "patient", json_true());
    }
    if (n->old != NULL) {
        json_object_set_new(o, "merge", old_patient(n->old));
    }
    return o;
}

json_t *
meta_of_pending(const struct importer *im, const struct imported *n, bool is_unclear)
{
    json_t *meta =
        json_pack("{s:i,s:b,s:I,s:o}", "pending", is_unclear ? PENDING_MEANING : PENDING_VALUES,
                  "retried", im->retried != NULL, "sent", (json_int_t)n->sent_s, "numbers",
                  own_numbers(n->report->patient, n->usable, NULL));
    /* On a retry, use the quarantined bytes.  `n->raw` may differ from them, as when a document
     * was converted. */
    const struct view kept = im->waited != NULL ? im->waited_bytes : n->raw;
    if (n->may_stand_in && kept.count > 0 && kept.count <= HL7_MESSAGE_BYTES_MAX) {
        char owner[STAND_IN_OWNER_CHARS];
        json_set_text(meta, "owner", stand_in_owner(kept, owner));
        json_set_number(meta, "arrived",
                        im->waited != NULL ? importer_arrived_s(im->waited) : time(NULL));
    }
    add_assumptions(meta, n);
    return meta;
}
