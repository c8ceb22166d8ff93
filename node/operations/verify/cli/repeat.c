/* verify/cli/repeat.c: checks the evidence of a repeat, and replays its decision. */
#include "node/operations/verify/cli/repeat.h"

#include <time.h>

#include "crypto/base64.h"
#include "crypto/tlog/origin.h"
#include "crypto/tlog/tlogproof.h"
#include "node/core/charter/hosts.h"
#include "node/core/commands/version.h"
#include "node/core/logs/parties.h"
#include "node/core/upgrade/entry.h"
#include "node/exchange/evidence/making.h"
#include "node/operations/verify/cli/verify.h"
#include "node/oversight/audit/cli/repeats.h"
#include "node/results/rules/items.h"
#include "node/results/rules/replay.h"
#include "proto/formats.h"
#include "proto/json/json_printable.h"
#include "proto/repeat.pb-c.h"

enum { HEAP_BYTES_MAX = 32 * 1024 * 1024, ENTRIES_MAX = 1024 };

struct reading {
    struct repeat repeat;
    struct pb_box file, *boxes; /* one for each entry */
    const Hr__RepeatFile *f;
    struct origin author;
    struct audit_keys keys;
    struct verified v;
};

static enum status
refuse(struct reading *r, enum status st, const char *reason)
{
    snprintf(r->v.reason, sizeof r->v.reason, "%s", reason);
    return st;
}

static enum status
open_file(struct reading *r, struct view file)
{
    struct hash sum;
    struct logfile first;
    ProtobufCMessage *m;
    if (!text_begins(file, REPEAT_HEAD)) {
        return format_refusal(file, REPEAT_WORDS "1");
    }
    TRY(file.count > REPEAT_HEAD_BYTES + HASH_BYTES ? STATUS_OK : STATUS_MALFORMED);
    file.count -= HASH_BYTES;
    sha256(file.bytes, file.count, &sum);
    if (memcmp(sum.bytes, file.bytes + file.count, HASH_BYTES) != 0) {
        return refuse(r, STATUS_BAD_PROOF, _("it was altered or damaged after it was made"));
    }
    TRY(pb_unpack(&hr__repeat_file__descriptor, view_from(file, REPEAT_HEAD_BYTES),
                  EVIDENCE_BYTES_MAX, &r->file.arena, &m));
    const Hr__RepeatFile *f = r->f = (const Hr__RepeatFile *)m;
    if (f->n_proofs < 2 || f->n_proofs > ENTRIES_MAX || f->signers == NULL ||
        f->facts == NULL ||
        !logfile_read((struct view){f->proofs[0].data, f->proofs[0].len}, &first)) {
        return STATUS_MALFORMED;
    }
    return origin_parse(text_view(first.origin), &r->author);
}

/* The newer members document gives the keys.  After a revocation, only a whole one tells how
 * many witnesses had to see a head. */
static enum status
choose_signers(struct reading *r, const struct charter *node, const struct charter **out)
{
    const struct charter_document *held =
        node == NULL ? NULL : charter_document(node, CHARTER_MEMBERS);
    const struct charter *own = r->repeat.signers;
    const struct charter_document *d = charter_document(own, CHARTER_MEMBERS);
    const bool is_newer =
        held == NULL || (d->header.version > held->header.version &&
                         charter_signed_under(own, CHARTER_MEMBERS) >=
                             charter_document(node, CHARTER_ROOT)->header.version);
    *out = is_newer ? own : node;
    const Hr__MemberRow *m = charter_member(*out, r->author.institution);
    for (size_t i = 0; is_newer && m != NULL && i < m->n_keys; i++) {
        TRY(m->keys[i]->revoked && !d->whole ? STATUS_THRESHOLD : STATUS_OK);
    }
    return STATUS_OK;
}

/* Check that the next proof is of an exchange log of the hospital, and open its entry. */
static enum status
open_entry(struct reading *r, const struct charter *signers)
{
    struct repeat *p = &r->repeat;
    const struct view file = {r->f->proofs[p->count].data, r->f->proofs[p->count].len};
    struct proven_entry *out = &p->entries[p->count];
    uint8_t bytes[ENTRY_BYTES_MAX];
    struct view entry = {bytes, 0};
    struct tlogproof proof;
    struct logfile l;
    struct origin o;
    json_auto_t *unused = NULL;
    size_t cosigned;
    TRY(logfile_read(file, &l) ? tlogproof_parse(file, &proof) : STATUS_MALFORMED);
    TRY(origin_parse(text_view(l.origin), &o));
    if (o.log != ORIGIN_EXCH || strcmp(o.institution, r->author.institution) != 0) {
        return refuse(r, STATUS_REFUSED, _("an entry is not of this hospital's exchange log"));
    }
    TRY(proof.has_extra ? base64_decode(proof.extra, bytes, sizeof bytes, &entry.count)
                        : STATUS_MALFORMED);
    audit_keys_of(signers, text_view(l.origin), NULL, &r->keys);
    if (logfile_check(&l, &r->keys, entry, (int64_t)time(NULL), &cosigned, &unused) !=
        STATUS_OK) {
        return refuse(r, STATUS_BAD_PROOF,
                      _("an entry is not signed with a valid key of the hospital"));
    }
    p->cosigned = p->count == 0 || cosigned < p->cosigned ? cosigned : p->cosigned;
    struct pb_box *box = &r->boxes[p->count++];
    TRY(exch_open(box, entry));
    *out = (struct proven_entry){.index = l.index, .entry = box->message};
    memcpy(out->log, l.origin, sizeof out->log);
    tree_leaf_hash(entry.bytes, entry.count, &out->leaf);
    return STATUS_OK;
}

/* This is the order of the audit. */
static int
by_time(const void *left, const void *right)
{
    const struct proven_entry *a = left, *b = right;
    if (a->at_ms != b->at_ms) {
        return a->at_ms < b->at_ms ? -1 : 1;
    }
    return (a->index > b->index) - (a->index < b->index);
}

/* Every later entry must name the first one, a decision, by its hash. */
static enum status
join_entries(struct reading *r, const struct charter *signers)
{
    struct repeat *p = &r->repeat;
    const Hr__ExchEntry *first = p->entries[0].entry;
    p->hospital = party_code(r->author.institution, first->member);
    if (first->what_case != HR__EXCH_ENTRY__WHAT_DECIDED || first->decided->input == NULL ||
        !charter_ever_hosts(signers, r->author.institution, p->hospital)) {
        return refuse(r, STATUS_REFUSED, _("its first entry is no decision of this hospital"));
    }
    p->entries[0].at_ms = first->decided->at_ms;
    for (struct proven_entry *one = p->entries + 1; one < p->entries + p->count; one++) {
        const Hr__ExchEntry *e = one->entry;
        ProtobufCBinaryData decided = {0, NULL};
        if (e->what_case == HR__EXCH_ENTRY__WHAT_OUTCOME) {
            decided = e->outcome->decided;
            one->at_ms = e->outcome->at_ms;
        } else if (e->what_case == HR__EXCH_ENTRY__WHAT_UNDONE) {
            decided = e->undone->decided;
            one->at_ms = e->undone->at_ms;
        }
        if (decided.len != HASH_BYTES ||
            memcmp(decided.data, p->entries[0].leaf.bytes, HASH_BYTES) != 0) {
            return refuse(r, STATUS_BAD_PROOF, _("an outcome belongs to another decision"));
        }
    }
    qsort(p->entries + 1, p->count - 1, sizeof *p->entries, by_time);
    return STATUS_OK;
}

/* The decision names its pack by hash, and an item's code proves its definition. */
static enum status
add_rules(struct reading *r, const Hr__Decided *d, struct policy_set *policy)
{
    const Hr__RepeatFile *f = r->f;
    struct hash address;
    if (f->pack.len > 0 && again_rules(policy, d->pack_hash) == NULL) {
        policy_set_span_networks(policy);
        TRY(policy_set_add_file(policy, (struct view){f->pack.data, f->pack.len}, NULL, 0,
                                &address, r->v.reason, sizeof r->v.reason));
    }
    for (size_t i = 0; i + REPEAT_ITEM_FIELDS <= f->n_items; i += REPEAT_ITEM_FIELDS) {
        struct network_item item = {.code = ""};
        bool is_sound = true;
        for (size_t k = 0; k < REPEAT_ITEM_FIELDS; k++) {
            is_sound = is_sound && network_item_set(&item, k + 1, text_view(f->items[i + k]));
        }
        TRY(is_sound && network_item_derive(&item) ? STATUS_OK : STATUS_MALFORMED);
        if (policy_set_item(policy, item.code) == NULL) {
            TRY(policy_set_add_items(policy, "", &item, 1));
        }
    }
    if (again_rules(policy, d->pack_hash) == NULL || again_lacks_item(policy, d->input)) {
        return refuse(r, STATUS_UNSUPPORTED,
                      _("its rules or its item are not here: use a newer release, or --pack"));
    }
    return STATUS_OK;
}

static enum status
lend_charter(void *ctx, const char *network, enum charter_kind kind, uint64_t *version,
             const struct charter **out)
{
    const struct charter_document *d = charter_document(ctx, kind);
    (void)network;
    TRY(d != NULL && d->header.version <= *version ? STATUS_OK : STATUS_NOT_FOUND);
    *version = d->header.version;
    *out = ctx;
    return STATUS_OK;
}

static enum status
check(struct reading *r, const struct trust *t, struct policy_set *policy)
{
    struct repeat *p = &r->repeat;
    const struct charter *signers;
    TRY(evidence_charter(r->f->signers, t->root, &p->signers, r->v.reason));
    TRY(evidence_charter(r->f->facts, t->root, &p->facts, r->v.reason));
    TRY(choose_signers(r, t->node, &signers));
    p->entries = xcalloc(r->f->n_proofs, sizeof *p->entries);
    r->boxes = xcalloc(r->f->n_proofs, sizeof *r->boxes);
    while (p->count < r->f->n_proofs) {
        TRY(open_entry(r, signers));
    }
    TRY(join_entries(r, signers));
    const Hr__ExchEntry *e = p->entries[0].entry;
    const Hr__Decided *d = e->decided;
    TRY(add_rules(r, d, policy));
    TRY(again_decide(policy, d->pack_hash, d->input, &p->decision));
    reasons_list(policy, &p->reasons);
    TRY(reasons_judge(&p->reasons, d, &p->accepted));
    const struct replay replay = {version_release, policy, lend_charter, p->facts};
    static const struct replay_state unknown;
    const struct replay_case c = {r->author.network, p->hospital, &unknown, d,
                                  e->peer_member[0] == '\0' ? NULL : e->peer_member};
    return replay_decided(&replay, &c, &p->faults);
}

static void
print_lines(struct cli *cli, const json_t *lines)
{
    JSON_EACH (line, lines) {
        fprintf(cli->out, "  %s%s%s\n", json_text(line, "label"), _(": "),
                json_text(line, "text"));
    }
}

static int
report(struct cli *cli, const char *path, const struct repeat *p, bool has_node,
       uint64_t wanted)
{
    json_auto_t *o = repeat_describe(p);
    json_object_set_new(o, "without_node", has_node ? json_null() : trust_limits(p->signers));
    json_auto_t *safe = json_printable(o);
    if (cli->json) {
        cli_answer(cli, o);
    } else {
        cli_print(cli, "%s: verified: %s\n", path, json_text(safe, "conclusion"));
        print_lines(cli, json_object_get(safe, "statement"));
        cli_print(cli, "  seen by %zu witnesses\n", p->cosigned);
        cli_print(cli, "Not proven:\n");
        print_lines(cli, json_object_get(safe, "not_proven"));
    }
    if (!cli->json && !has_node) {
        fprintf(cli->out, "%s\n", json_text(json_object_get(o, "without_node"), "text"));
    }
    if (p->cosigned >= wanted) {
        return CLI_YES;
    }
    return cli_error(cli, CLI_NO, "%s: cosigned by %zu witnesses, %" PRIu64 " are wanted", path,
                     p->cosigned, wanted);
}

int
verify_repeat(struct cli *cli, const char *path, struct view file, struct policy_set *policy,
              const struct demands *more)
{
    struct reading *r = xcalloc(1, sizeof *r);
    struct trust t = {0};
    r->repeat.policy = policy;
    pb_arena_init(&r->file.arena, r->file.memory, sizeof r->file.memory, HEAP_BYTES_MAX);
    r->v.status = open_file(r, file);
    int code = r->v.status == STATUS_OK
                   ? trust_find(cli, path, r->author.network, true, more, &t)
                   : verify_report_failure(cli, path, &r->v);
    if (code == CLI_YES && t.root == NULL) {
        code =
            cli_error(cli, CLI_TROUBLE,
                      "%s is of the network %s, whose root is not here. Check it on a node of "
                      "that network, or with huren verify FILE --root ROOT.",
                      path, r->author.network);
    } else if (code == CLI_YES) {
        r->v.status = check(r, &t, policy);
        code = r->v.status == STATUS_OK
                   ? report(cli, path, &r->repeat, t.node != NULL, more->witnesses)
                   : verify_report_failure(cli, path, &r->v);
    }
    for (size_t i = 0; i < r->repeat.count; i++) {
        pb_close(&r->boxes[i]);
    }
    free(r->boxes);
    free(r->repeat.entries);
    charter_free(r->repeat.signers);
    charter_free(r->repeat.facts);
    charter_free(t.node);
    pb_close(&r->file);
    free(r);
    return code;
}
