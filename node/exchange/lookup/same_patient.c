#include "node/exchange/lookup/same_patient.h"

#include "node/exchange/lookup/history.h"
#include "node/results/publish/persons.h"
#include "proto/base.h"
#include "proto/bigend.h"

static bool
is_empty_or_equal(const char *older, const char *given)
{
    return older[0] == '\0' || strcmp(older, given) == 0;
}

static bool
names_same_patient(const struct disclosure_request *request, struct publisher *publisher,
                   const struct reopened *given, uint64_t leaf)
{
    struct disclosure disclosure;
    struct reopened older;
    if (disclosure_judge(request, leaf, &disclosure) != STATUS_OK ||
        disclosure.verdict != DISCLOSE_OPEN ||
        persons_reopen(publisher, leaf, &older) != STATUS_OK ||
        memcmp(older.row.person, given->row.person, HANDLE_BYTES) != 0) {
        return false;
    }
    const Hr__Patient *one = older.report->patient, *other = given->report->patient;
    return is_empty_or_equal(one->name, other->name) &&
           is_empty_or_equal(one->sex, other->sex) &&
           is_empty_or_equal(one->birth_date, other->birth_date);
}

bool
same_patient_confirm(const struct disclosure_request *request,
                     const struct publish_context *context, uint64_t given, struct view skipped)
{
    struct publisher publisher;
    struct reopened first;
    if (skipped.count == 0 || skipped.count > HISTORY_LIST_BYTES ||
        skipped.count % sizeof(uint64_t) != 0 ||
        publisher_begin(&publisher, context, request->txn, request->log) != STATUS_OK) {
        return false;
    }
    bool same = persons_reopen(&publisher, given, &first) == STATUS_OK;
    for (size_t at = 0; same && at < skipped.count; at += sizeof(uint64_t)) {
        same = names_same_patient(request, &publisher, &first, get_be64(skipped.bytes + at));
    }
    publisher_end(&publisher);
    return same;
}
