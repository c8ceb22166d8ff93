#include "node/results/rules/prospect.h"

#include "node/results/rules/reminders.h"
#include "proto/base.h"
#include "proto/list.h"

struct tally {
    struct performed_item *unmarked;
    size_t unmarked_count, room;
    json_int_t results, marked;
    bool needs_assessment;
};

static enum status
add_group(const struct mark_issuer_state *issuer, const char *code, const json_t *group,
          struct tally *tally)
{
    static const char *const ends[] = {"first", "last"};
    struct mark_probe probe = {.detector_rows = (uint32_t)json_number(group, "rows"),
                               .names_device = json_flag(group, "device")};
    snprintf(probe.code, sizeof probe.code, "%s", code);

    json_int_t marked_ends = 0;
    for (size_t i = 0; i < 2; i++) {
        struct mark_verdict verdict;
        probe.at_s = json_number(group, ends[i]);
        TRY(mark_cause_find(issuer, &probe, &verdict));
        if (verdict.cause == MARK_GIVEN) {
            marked_ends++;
            continue;
        }
        tally->needs_assessment |= verdict.cause == MARK_NEVER_ASSESSED;
        list_grow(&tally->unmarked, &tally->room, tally->unmarked_count + 1,
                  sizeof *tally->unmarked);
        tally->unmarked[tally->unmarked_count++] = (struct performed_item){.probe = probe};
    }

    const json_int_t count = json_number(group, "count");
    tally->results += count;
    tally->marked += marked_ends == 2 ? count : marked_ends;
    return STATUS_OK;
}

static json_t *
authority_of(const struct charter *charter)
{
    for (size_t i = 0; i < charter_member_count(charter); i++) {
        const Hr__MemberRow *member = charter_member_at(charter, i);
        if (!charter_has_role(member, "authority") || member->name[0] == '\0') {
            continue;
        }
        return member->telephone[0] == '\0'
                   ? json_string(member->name)
                   : json_sprintf("%s (%s)", member->name, member->telephone);
    }
    return json_string(_("the network's authority"));
}

static bool
is_assessed(const struct mark_issuer_state *issuer)
{
    const Hr__MemberRow *member = charter_member(issuer->charter, issuer->institution);
    return member != NULL && charter_document(issuer->charter, CHARTER_QUALITY) != NULL &&
           !charter_lacks_quality(issuer->charter, member, issuer->now_s);
}

enum status
prospect_of_backlog(const struct mark_issuer_state *issuer, json_t *backlog, json_t *reminders,
                    json_t *prospects)
{
    const size_t earlier = json_array_size(reminders);
    struct tally tally = {0};
    enum status st = STATUS_OK;
    const char *code, *key;
    json_t *groups, *group;
    json_object_foreach(backlog, code, groups)
    {
        json_object_foreach(groups, key, group)
        {
            THEN(st, add_group(issuer, code, group, &tally));
        }
    }
    THEN(st, reminders_of_backlog(issuer, tally.unmarked, tally.unmarked_count, reminders));
    free(tally.unmarked);

    if (json_array_size(reminders) > earlier) {
        json_array_append_new(prospects, json_pack("{s:I,s:I,s:b,s:b,s:o}", "results",
                                                   tally.results, "marked", tally.marked,
                                                   "is_assessed", is_assessed(issuer),
                                                   "needs_assessment", tally.needs_assessment,
                                                   "authority", authority_of(issuer->charter)));
    }
    return st;
}
