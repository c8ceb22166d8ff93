/* The attachments of a later version replace all earlier ones.  A message without attachments
 * removes none, but emptying the attachment column of a polled database does. */
#include "node/results/publish/attached.h"

#include "node/core/attachments/attachment.h"
#include "store/index.h"

bool
attached_differ(const Hr__Report *said, const Hr__Report *stands, bool newer)
{
    if (said->n_attachments == 0) {
        return newer && stands->n_attachments > 0 && attachment_notices(said) > 0;
    }
    if (stands->n_attachments == 0) {
        /* The published version has no files.  If an earlier release dropped them from this
         * same message, the message is only a repeat. */
        return newer || attachment_notices(said) > attachment_notices(stands);
    }
    bool differ = said->n_attachments != stands->n_attachments;
    for (size_t i = 0; !differ && i < said->n_attachments; i++) {
        differ = !attachment_is_listed(stands, said->attachments[i]->sha256);
    }
    return differ;
}

void
attached_inherit(Hr__Report *said, const Hr__Report *stands)
{
    if (said->n_attachments == 0 && stands->n_attachments > 0 &&
        attachment_notices(said) == 0) {
        said->attachments = stands->attachments;
        said->n_attachments = stands->n_attachments;
    }
}

static const char *
plain_note(struct report_arena *arena, const Hr__Report *report)
{
    char *room = report_alloc(arena, strlen(report->note) + 1);
    return room == NULL ? report->note : attachment_strip_notices(report->note, room);
}

bool
attached_note_differs(struct report_arena *arena, const Hr__Report *said,
                      const Hr__Report *stands)
{
    const bool differs = said->note[0] != '\0' && strcmp(said->note, stands->note) != 0;
    if (!differs || said->n_attachments + stands->n_attachments == 0) {
        return differs;
    }
    const char *note = plain_note(arena, said);
    return note[0] != '\0' && strcmp(note, plain_note(arena, stands)) != 0;
}

struct siblings {
    struct store_txn *txn;
    uint32_t log;
    const struct ledger_row *row;
    bool (*may_read)(const void *ctx, struct store_txn *txn, uint64_t leaf);
    const void *ctx;
    bool open;
};

/* Whether a later message changed results in `other` that the attachment of siblings->row may
 * show: those of the same order, or of any order if siblings->row is restricted.  Also true if
 * the replacing row cannot be read. */
static bool
outdates_attachment(const struct siblings *siblings, const struct ledger_row *other)
{
    struct ledger_row by;
    if (other->replaced_by == NO_LEAF || other->replaced_by <= siblings->row->leaf) {
        return false;
    }
    if (ledger_get(siblings->txn, siblings->log, other->replaced_by, &by) != STATUS_OK) {
        return true;
    }
    const bool same_message = by.what != PUBLISH_WITHDRAW &&
                              by.version.sent_s == siblings->row->version.sent_s &&
                              by.version.last_s == siblings->row->version.last_s;
    const bool same_order = siblings->row->held ||
                            memcmp(other->service, siblings->row->service, SERVICE_BYTES) == 0;
    return by.continues == NO_LEAF && !same_message && same_order;
}

static bool
check_sibling(void *ctx, uint32_t log, uint64_t leaf)
{
    struct siblings *siblings = ctx;
    struct ledger_row other;
    if (log != siblings->log || leaf == siblings->row->leaf) {
        return true;
    }

    if (ledger_get(siblings->txn, log, leaf, &other) != STATUS_OK) {
        siblings->open = false;
    } else if (memcmp(other.person, siblings->row->person, HANDLE_BYTES) == 0) {
        const bool stood_beside =
            other.replaced_by == NO_LEAF || other.replaced_by > siblings->row->leaf;
        const bool restricts = other.held && stood_beside &&
                               !siblings->may_read(siblings->ctx, siblings->txn, leaf);
        siblings->open = !restricts && !outdates_attachment(siblings, &other);
    }
    return siblings->open;
}

bool
attached_are_open(struct store_txn *txn, uint32_t log, const struct ledger_row *row,
                  bool (*may_read)(const void *ctx, struct store_txn *txn, uint64_t leaf),
                  const void *ctx)
{
    struct siblings siblings = {txn, log, row, may_read, ctx, true};
    return store_index_find(txn, row->handle, check_sibling, &siblings) == STATUS_OK &&
           siblings.open;
}
