/* charter/show_io.c: see charter/show_io.h. */
#include "node/core/charter/show_io.h"

#include <inttypes.h>
#include <jansson.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "crypto/base64.h"
#include "node/core/charter/impl.h"
#include "node/core/charter/quality_row.h"
#include "node/core/charter/signed.h"
#include "proto/charter.pb-c.h"
#include "proto/json/pbjson.h"
#include "proto/memory.h"
#include "proto/text.h"
#include "proto/words.h"

enum { HEX_CHARS = 2 * HASH_BYTES + 1 };

/* ---- JSON of rows ----------------------------------------------------------- */

/* Bytes are written in base64. */
static json_t *
value_json(const ProtobufCFieldDescriptor *f, const void *value)
{
    const ProtobufCBinaryData *b = value;
    if (f->type != PROTOBUF_C_TYPE_BYTES) {
        return NULL;
    }
    uint8_t *text = xmalloc(BASE64_CHARS(b->len) + 1);
    size_t count = base64_encode((struct view){b->data, b->len}, text);
    json_t *j = json_stringn((const char *)text, count);
    free(text);
    return j;
}

json_t *
charter_row_json(const ProtobufCMessage *m)
{
    return pb_json(m, value_json);
}

/* ---- who signed ----------------------------------------------------------- */

struct signer_line {
    char name[KEY_NAME_CHARS_MAX + 1];
    const char *state;
};

/* List the signers of a note and whether each signature is valid; returns their number. */
static size_t
list_signers(const struct charter_document *d, const struct charter_document *root,
             struct signer_line out[NOTE_SIGNATURES_MAX])
{
    struct note note;
    struct note_key keys[2 * CHARTER_KEYS_MAX];
    size_t key_count = 0;
    bool is_root = d->header.kind == CHARTER_ROOT;
    if (charter_note_read(d->note, &note) != STATUS_OK) {
        return 0;
    }
    if (root != NULL) {
        charter_add_root_keys(root, d->header.kind, keys, &key_count);
    }
    if (is_root && d->whole) {
        charter_add_root_keys(d, CHARTER_ROOT, keys, &key_count);
    }
    for (size_t i = 0; i < note.signature_count; i++) {
        const struct note_signature *s = &note.signatures[i];
        text_show(s->name, out[i].name, sizeof out[i].name);
        out[i].state = root == NULL && (!is_root || d->header.version > 1) ? _("not checked")
                                                                           : _("unknown key");
        for (size_t k = 0; k < key_count; k++) {
            if (note_line_is_of(s, &keys[k])) {
                bool good =
                    s->payload_count == SIGNATURE_BYTES &&
                    note_ed25519_check(keys[k].public_key, note.text, s->payload) == STATUS_OK;
                out[i].state = good ? _("valid") : _("NOT VALID");
            }
        }
    }
    return note.signature_count;
}

/* Say whether the document has enough signatures.  `tallies` gets one entry for each root
 * whose keys must sign. */
static const char *
verdict_of(const struct charter_document *d, const struct charter_document *root,
           struct charter_tally tallies[2], size_t *count)
{
    *count = charter_tally(root, d, tallies);
    bool before = d->header.kind == CHARTER_ROOT && d->header.version > 1 && root == NULL;
    return *count == 0 ? _("not checked: no root is adopted here; name one with --root FILE")
           : charter_tally_complete(d, tallies, *count) ? _("the threshold holds")
           : before && tallies[0].missing == 0
               ? _("the previous root must sign it, too, and is "
                   "not adopted here; name it with --root FILE")
               : _("NOT ENOUGH yet");
}

/* ---- text ----------------------------------------------------------------- */

/* Words of the rows that people read in their language. */
[[maybe_unused]] static const char *const words[] = {
    N_("tertiary"),   N_("secondary"), N_("primary"),   N_("public"),     N_("private"),
    N_("listed"),     N_("exited"),    N_("suspended"), N_("rectifying"), N_("national"),
    N_("provincial"), N_("hospital"),  N_("witness"),   N_("auditor"),    N_("authority"),
    N_("city"),       N_("county"),    N_("consortium")};

static void
show_member(FILE *out, const Hr__MemberRow *m)
{
    if (m->institution[0] == 0) {
        for (size_t i = 0; i < m->n_epochs; i++) {
            char from[CHARTER_TIME_CHARS], to[CHARTER_TIME_CHARS];
            charter_time_text((int64_t)m->epochs[i]->from, from);
            charter_time_text((int64_t)m->epochs[i]->ended, to);
            fprintf(out, _("  epoch %" PRIu32 " of the network key, from %s%s%s\n"),
                    m->epochs[i]->epoch, from, m->epochs[i]->ended != 0 ? _(", ended ") : "",
                    m->epochs[i]->ended != 0 ? to : "");
        }
        return;
    }
    fprintf(out, _("  %-16s %s\n  %-16s %s, grade %s, %s, assessed %s, territory %s\n"),
            m->institution, m->name, "",
            m->level[0] == 0                ? _("level unknown")
            : strcmp(m->level, "none") == 0 ? _("no level")
                                            : _(m->level),
            m->grade[0] != 0 ? m->grade : _("unknown"),
            m->ownership[0] != 0 ? _(m->ownership) : _("ownership unknown"),
            m->assessed == 1   ? _("yes")
            : m->assessed == 2 ? _("no")
                               : _("unknown"),
            m->territory[0] != 0 ? m->territory : _("unknown"));
    fprintf(out, _("  %-16s roles:"), "");
    for (size_t i = 0; i < m->n_roles; i++) {
        fprintf(out, " %s", _(m->roles[i]));
    }
    if (m->oversees[0] != 0) {
        fprintf(out, _("; oversees %s"), m->oversees);
    }
    fprintf(out, _("; key sets: %zu; network keys:"), m->n_keys);
    for (size_t i = 0; i < m->n_network_keys; i++) {
        fprintf(out, " %" PRIu32, m->network_keys[i]->epoch);
    }
    for (size_t i = 0; i < m->n_addresses; i++) {
        fprintf(out, "%s%s", i == 0 ? _("; at ") : ", ", m->addresses[i]);
    }
    fprintf(out, "%s%s", m->telephone[0] != 0 ? _("; telephone ") : "", m->telephone);
    for (size_t i = 0; i < m->n_hosts; i++) {
        const Hr__Host *host = m->hosts[i];
        fprintf(out, _("; hosted by %s"), host->institution);
        if (host->from[0] != 0 || host->to[0] != 0) {
            fprintf(out, " (%s..%s)", host->from, host->to);
        }
    }
    fprintf(out, "%s%s\n", m->left[0] != 0 ? _("; LEFT ") : "", m->left);
    for (size_t i = 0; i < m->n_alliances; i++) {
        fprintf(out, _("  %-16s alliance %s (%s)\n"), "", m->alliances[i]->id,
                m->alliances[i]->kind);
    }
    for (size_t i = 0; i < m->n_listings; i++) {
        const Hr__Listing *l = m->listings[i];
        fprintf(out, _("  %-16s %s in %s from %s to %s%s%s\n"), "", _(l->status), l->pack,
                l->from[0] != 0 ? l->from : _("ever"), l->to[0] != 0 ? l->to : _("now on"),
                l->reason[0] != 0 ? ": " : "", l->reason);
    }
}

static void
show_root(FILE *out, const Hr__RootRow *r)
{
    char hex[HEX_CHARS];
    if (r->public_key.len == KEY_BYTES) {
        uint8_t key[BASE64_CHARS(KEY_BYTES) + 1] = "";
        base64_encode((struct view){r->public_key.data, KEY_BYTES}, key);
        fprintf(out, _("  key %-14s %s "), r->name, (const char *)key);
        for (size_t i = 0; i < r->n_roles; i++) {
            fprintf(out, " %s", r->roles[i]);
        }
        fputc('\n', out);
    } else if (r->threshold != 0) {
        fprintf(out, "  %-18s %" PRIu32 "\n", r->name, r->threshold);
    }
    for (size_t i = 0; i < r->n_hashes; i++) {
        sodium_bin2hex(hex, sizeof hex, r->hashes[i].data, HASH_BYTES);
        fprintf(out, "  %-18s %s\n", r->name, hex);
    }
}

static void
show_quality(FILE *out, const Hr__QualityRow *q)
{
    fprintf(out, "  %-16s %-20s", q->institution,
            q->item[0] != 0 ? q->item : _("(institution)"));
    const struct round_list rounds = quality_rounds(q);
    for (size_t i = 0; i < rounds.count; i++) {
        fprintf(out, " %s %s %s;", _(rounds.at[i]->organiser), rounds.at[i]->date,
                rounds.at[i]->passed ? _("passed") : _("FAILED"));
    }
    for (size_t i = 0; i < q->n_institution_halves; i++) {
        fprintf(out, " %s %s;", q->institution_halves[i]->half,
                q->institution_halves[i]->passed ? _("passed") : _("FAILED"));
    }
    if (q->inspection_failed_year != 0) {
        fprintf(out, _(" inspection FAILED in %" PRIu32), q->inspection_failed_year);
    }
    fputc('\n', out);
}

static void
show_policy(FILE *out, const Hr__PolicyRow *p)
{
    char hex[HEX_CHARS];
    if (p->pack[0] != 0) {
        sodium_bin2hex(hex, sizeof hex, p->hash.data, HASH_BYTES);
        fprintf(out, _("  %-16s from %s to %s\n  %-16s hash %s\n"), p->pack,
                p->in_force_from[0] != 0 ? p->in_force_from : _("ever"),
                p->in_force_to[0] != 0 ? p->in_force_to : _("now on"), "", hex);
        for (size_t i = 0; i < p->n_annexes; i++) {
            sodium_bin2hex(hex, sizeof hex, p->annexes[i]->hash.data, HASH_BYTES);
            fprintf(out, _("  %-16s annex %s\n"), "", hex);
        }
        return;
    }
    const Hr__NetworkSettings *s = p->settings;
    fprintf(out,
            _("  settings         look_back_days %" PRIu32 ", look_back_epochs %" PRIu32
              ", cosign_s %" PRIu32 ", replication %s (0 or empty: the default)\n"
              "  %-16s copy_days %" PRIu32 ", log_entries_day %" PRIu64
              ", log_bytes_day %" PRIu64 "\n"),
            s->look_back_days, s->look_back_epochs, s->cosign_s, s->replication, "",
            s->copy_days, s->log_entries_day, s->log_bytes_day);
    if (s->prices.len == HASH_BYTES) {
        sodium_bin2hex(hex, sizeof hex, s->prices.data, HASH_BYTES);
        fprintf(out, _("  %-16s prices %s\n"), "", hex);
    }
    for (size_t i = 0; i < s->n_sensitive; i++) {
        fprintf(out, _("  %-16s sensitive %s\n"), "", s->sensitive[i]);
    }
    for (size_t i = 0; i < s->n_identifier_types; i++) {
        fprintf(out, _("  %-16s identifier type %s\n"), "", s->identifier_types[i]);
    }
    for (size_t i = 0; i < s->n_bases; i++) {
        char name[32];
        text_show(text_view(s->bases[i]), name, sizeof name);
        fprintf(out, "  %-16s bases %s\n", "", name);
    }
    struct view rows = text_view(s->clinical_rows), row;
    while (text_next_line(&rows, &row)) {
        char shown[1024];
        text_show(row, shown, sizeof shown);
        fprintf(out, "  %-16s clinical_rows %s\n", "", shown);
    }
    if (s->format != 0) {
        fprintf(out, "  %-16s format %" PRIu32 ", open_summaries %s\n", "", s->format,
                s->open_summaries ? "true" : "false");
    }
    if (s->basis_required || s->user_required) {
        fprintf(out, "  %-16s basis_required %s, user_required %s\n", "",
                s->basis_required ? "true" : "false", s->user_required ? "true" : "false");
    }
}

struct text_rows {
    FILE *out;
    enum charter_kind kind;
};

static void
show_row(void *ctx, const ProtobufCMessage *m)
{
    const struct text_rows *rows = ctx;

    switch (rows->kind) {
    case CHARTER_ROOT:
        show_root(rows->out, (const Hr__RootRow *)m);
        break;
    case CHARTER_MEMBERS:
        show_member(rows->out, (const Hr__MemberRow *)m);
        break;
    case CHARTER_QUALITY:
        show_quality(rows->out, (const Hr__QualityRow *)m);
        break;
    case CHARTER_POLICY:
        show_policy(rows->out, (const Hr__PolicyRow *)m);
        break;
    case CHARTER_KIND_COUNT:
        break;
    }
}

enum status
charter_show(FILE *out, const struct charter_document *d, const struct charter_document *root,
             int64_t now_s)
{
    struct signer_line signers[NOTE_SIGNATURES_MAX];
    struct charter_tally tallies[2];
    char what[CHARTER_WHAT_CHARS], hex[HEX_CHARS], at[CHARTER_TIME_CHARS],
        from[CHARTER_TIME_CHARS], stale[CHARTER_TIME_CHARS];
    size_t count = list_signers(d, root, signers), tally_count;
    const char *verdict = verdict_of(d, root, tallies, &tally_count);
    const struct charter_header *h = &d->header;
    sodium_bin2hex(hex, sizeof hex, h->hash.bytes, HASH_BYTES);
    charter_time_text(h->issued_at_s, at);
    charter_time_text(h->valid_from_s, from);
    charter_time_text(h->stale_after_s, stale);
    charter_what(h, what);
    fprintf(out, _("%s\n  hash        %s\n  issued      %s\n"), what, hex, at);
    fprintf(out, _("  valid from  %s%s\n"), from,
            h->valid_from_s > now_s ? _("  NOT YET VALID") : "");
    fprintf(out, _("  stale after %s%s\n"), stale,
            h->stale_after_s < now_s ? _("  STALE") : "");
    fprintf(out, _("  signatures  %s\n"),
            count == 0 ? _("none yet; `huren charter sign` adds one") : verdict);
    for (size_t i = 0; i < count; i++) {
        fprintf(out, "    %s: %s\n", signers[i].name, signers[i].state);
    }
    for (size_t i = 0; i < tally_count; i++) {
        char text[CHARTER_TALLY_CHARS];
        charter_tally_text(&tallies[i], text);
        fprintf(out, "    %s\n", text);
    }
    fprintf(out, _("rows: %u\n"), (unsigned)h->row_count);
    struct text_rows rows = {out, h->kind};
    return charter_each_row(d, show_row, &rows);
}

struct unassessed {
    FILE *out;
    const struct charter *charter;
    int64_t now_s;
};

static void
use_unassessed(void *ctx, const ProtobufCMessage *row)
{
    const struct unassessed *u = ctx;
    const Hr__MemberRow *m = (const Hr__MemberRow *)row;
    if (charter_lacks_quality(u->charter, m, u->now_s)) {
        fprintf(
            u->out,
            _("NO QUALITY ASSESSMENT of %s in quality %" PRIu64 ": rules that ask for it never "
              "recognize its\n  results. Add its rounds to quality.csv, and build and sign the "
              "next quality document.\n"),
            m->institution, charter_document(u->charter, CHARTER_QUALITY)->header.version);
    }
}

enum status
charter_show_unassessed(FILE *out, const struct charter_document *d, const struct charter *c,
                        int64_t now_s)
{
    struct unassessed u = {out, c, now_s};
    return d->header.kind != CHARTER_MEMBERS || c == NULL
               ? STATUS_OK
               : charter_each_row(d, use_unassessed, &u);
}

static void
use_json(void *ctx, const ProtobufCMessage *m)
{
    json_array_append_new(ctx, charter_row_json(m));
}

enum status
charter_show_json(FILE *out, const struct charter_document *d,
                  const struct charter_document *root, int64_t now_s)
{
    struct signer_line signers[NOTE_SIGNATURES_MAX];
    struct charter_tally tallies[2];
    char hex[HEX_CHARS];
    size_t count = list_signers(d, root, signers), tally_count;
    const char *verdict = verdict_of(d, root, tallies, &tally_count);
    const struct charter_header *h = &d->header;
    json_t *rows = json_array(), *signed_by = json_array(), *needs = json_array();
    sodium_bin2hex(hex, sizeof hex, h->hash.bytes, HASH_BYTES);
    for (size_t i = 0; i < count; i++) {
        json_array_append_new(signed_by, json_pack("{s:s,s:s}", "name", signers[i].name,
                                                   "state", signers[i].state));
    }
    for (size_t i = 0; i < tally_count; i++) {
        json_array_append_new(needs, charter_tally_json(&tallies[i]));
    }
    enum status st = charter_each_row(d, use_json, rows);
    json_t *o = NULL;
    if (st == STATUS_OK) {
        o = json_pack(
            "{s:s,s:s,s:I,s:s,s:I,s:I,s:I,s:b,s:s,s:b,s:O,s:O,s:O}", "network", h->network,
            "kind", charter_kind_text(h->kind), "version", (json_int_t)h->version, "hash", hex,
            "issued_at", (json_int_t)h->issued_at_s, "valid_from", (json_int_t)h->valid_from_s,
            "stale_after", (json_int_t)h->stale_after_s, "stale", h->stale_after_s < now_s,
            "signed", verdict, "complete", charter_tally_complete(d, tallies, tally_count),
            "needs", needs, "signatures", signed_by, "rows", rows);
        st = o != NULL && json_dumpf(o, out, JSON_COMPACT) == 0 && fputc('\n', out) != EOF
                 ? STATUS_OK
                 : STATUS_IO;
    }
    json_decref(o);
    json_decref(rows);
    json_decref(signed_by);
    json_decref(needs);
    return st;
}
