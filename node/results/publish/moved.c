#include "node/results/publish/moved.h"

#include "proto/base.h"

#include "node/results/publish/returned.h"

enum status
moved_between(struct store_txn *txn, uint32_t log, const struct ledger_row *from,
              const struct ledger_row *to, bool *was)
{
    struct ledger_entry by;
    *was = false;
    if (from->replaced_by == NO_LEAF || from->leaf >= to->leaf ||
        memcmp(from->content, to->content, HANDLE_BYTES) != 0) {
        return STATUS_OK;
    }
    TRY(ledger_entry(txn, log, from->replaced_by, &by));
    *was = by.reason == REASON_WRONG_PATIENT;
    return STATUS_OK;
}

bool
moved_left_behind(const struct ledger_row *from, const struct ledger_row *row)
{
    return !ledger_is_live(row) && row->leaf <= from->leaf &&
           memcmp(row->person, from->person, HANDLE_BYTES) == 0;
}

/* Give the publisher the local numbers of the report's replaced versions, because a correction
 * may lack the number by which its report was moved. */
static enum status
add_former_numbers(struct publisher *publisher, const struct publish_message *message,
                   const struct named *named)
{
    struct rows rows = {.at = NULL};
    TRY(standing_rows_of(publisher, message->report, &rows));
    for (size_t i = 0; i < rows.count; i++) {
        const struct ledger_row *row = &rows.at[i];
        if (ledger_is_live(row) || !whose_is_named(publisher, named, row)) {
            continue;
        }
        for (size_t k = 0; k < LEDGER_NUMBERS_MAX && row->numbers[k] != 0; k++) {
            numbers_add(publisher, row->numbers[k]);
        }
    }
    return STATUS_OK;
}

/* Which versions of the message's report exist under one patient. */
struct holding {
    bool stands; /* whether the patient has a current version */
    bool
        has_entry; /* The log has some version, perhaps a withdrawn one or one without a row. */
};

static enum status
find_holding(struct publisher *publisher, const struct publish_message *message,
             const struct named *who, struct holding *out)
{
    *out = (struct holding){.stands = false};
    for (size_t i = 0; i < who->count && !out->stands; i++) {
        struct found found;
        bool tagged;
        TRY(standing_find(publisher, message, who->ids[i], &found));
        TRY(returned_has_entry(publisher, message, who->ids[i], &tagged));
        out->stands = found.count > 0;
        out->has_entry = out->has_entry || out->stands || tagged;
    }
    return STATUS_OK;
}

/* Set *is if the message concerns a moved report.  It names the patient `said`, and the results
 * under its local numbers were moved to `owner`. */
static enum status
is_about_moved(struct publisher *publisher, const struct publish_message *message,
               const struct named *said, const struct named *owner, bool *is)
{
    struct holding before, now;
    bool had_number;
    TRY(find_holding(publisher, message, said, &before));
    TRY(numbers_stood_for(publisher, said->ids, said->count, &had_number));
    const bool names_third_person = said->count > 0 && !had_number && !before.has_entry;
    if (before.stands || names_third_person) {
        return STATUS_OK;
    }

    TRY(find_holding(publisher, message, owner, &now));
    *is = now.has_entry;

    /* A marked change also follows a move made since the examination: the report may not have
     * arrived yet, or the correction may change its day. */
    int64_t examined_s, last_s;
    if (!*is && standing_is_marked(message) &&
        identity_seconds(message->report->examined_at, &examined_s, &last_s)) {
        return numbers_moved_since(publisher, examined_s, is);
    }
    return STATUS_OK;
}

enum status
moved_follow(struct publisher *publisher, const struct publish_message *message,
             struct named *named)
{
    if (!publisher->merged) {
        return STATUS_OK;
    }

    uint64_t numbers[LEDGER_NUMBERS_MAX];
    const size_t number_count = publisher->number_count;
    memcpy(numbers, publisher->numbers, sizeof numbers);

    /* The owner is the patient who would get this message if it were older than every move. */
    struct publish_message early = *message;
    struct named owner = *named;
    bool doubt = false, follows = false;
    early.sent_s = 0;
    TRY(add_former_numbers(publisher, message, named));
    TRY(numbers_owner(publisher, &early, false, owner.ids, &owner.count, &doubt));
    if (whose_differs(named, &owner)) {
        TRY(is_about_moved(publisher, message, named, &owner, &follows));
    }

    if (follows) {
        *named = owner;
    } else {
        memcpy(publisher->numbers, numbers, sizeof numbers);
        publisher->number_count = number_count;
    }
    return STATUS_OK;
}

/* Set *did if the report in the row `current` was moved there from the patient `named`. */
static enum status
check_moved_from(struct publisher *publisher, const struct rows *rows,
                 const struct ledger_row *current, const struct named *named, bool *did)
{
    for (size_t from = 0; from < rows->count && !*did; from++) {
        const bool is_theirs = whose_is_named(publisher, named, &rows->at[from]);
        for (size_t to = 0; is_theirs && to < rows->count && !*did; to++) {
            if (rows->at[to].group == current->group) {
                TRY(publisher_flush(publisher));
                TRY(moved_between(publisher->txn, publisher->log, &rows->at[from],
                                  &rows->at[to], did));
            }
        }
    }
    return STATUS_OK;
}

enum status
moved_is_disputed(struct publisher *publisher, const struct publish_message *message,
                  const struct named *named, bool *is)
{
    struct rows rows = {.at = NULL};
    uint8_t content[HANDLE_BYTES];
    *is = false;
    if (!standing_is_marked(message) || plan_withdraws(message)) {
        /* A withdrawal is no conflict: a sender that moves a report also withdraws it from the
         * former patient. */
        return STATUS_OK;
    }

    TRY(standing_rows_of(publisher, message->report, &rows));
    identity_content(publish_identity_key(publisher->context), message->report, content);
    for (size_t i = 0; i < rows.count; i++) {
        const bool stands_here =
            ledger_is_live(&rows.at[i]) && whose_is_named(publisher, named, &rows.at[i]);
        if (stands_here || memcmp(content, rows.at[i].content, sizeof content) == 0) {
            /* No conflict: the patient has the report, or the values are known, so the message
             * is a repeat or moves the report back. */
            return STATUS_OK;
        }
    }

    for (size_t i = 0; i < rows.count && !*is; i++) {
        if (ledger_is_live(&rows.at[i])) {
            TRY(check_moved_from(publisher, &rows, &rows.at[i], named, is));
        }
    }
    return STATUS_OK;
}
