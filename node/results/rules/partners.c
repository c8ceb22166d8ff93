#include "node/results/rules/partners.h"

#include "proto/base.h"

#include "node/core/charter/hosts.h"

const Hr__MemberRow *
partner_find(const struct charter *charter, struct view text)
{
    const Hr__MemberRow *named = NULL;
    size_t names = 0;
    text = text_trim(text);
    for (size_t i = 0; charter != NULL && text.count > 0 && i < charter_member_count(charter);
         i++) {
        const Hr__MemberRow *member = charter_member_at(charter, i);
        if (!charter_is_hospital(member)) {
            continue;
        }
        if (text_is_nocase(text, member->institution)) {
            return member;
        }
        if (text_is(text, member->name)) {
            named = member;
            names++;
        }
    }
    return names == 1 ? named : NULL;
}

const char *
partner_requester_name(const struct charter *charter, const Hr__Report *report)
{
    const Hr__MemberRow *member = partner_find(charter, text_view(report->requester));
    return member == NULL ? "" : member->name;
}

static const char *
requester_code(const struct charter *charter, const char *issuer, struct view lines)
{
    struct view line;
    while (text_next_line(&lines, &line)) {
        const Hr__MemberRow *member = partner_find(charter, line);
        if (member != NULL) {
            return strcmp(member->institution, issuer) == 0 ? "" : member->institution;
        }
    }
    return "";
}

/* The marks are derived from this text, so it must still mean the member. */
static const char *
performer_text(const struct charter *charter, const char *issuer, const Hr__MemberRow *member)
{
    if (strcmp(member->institution, issuer) == 0) {
        return "";
    }
    const bool is_name_unique = partner_find(charter, text_view(member->name)) == member;
    return is_name_unique ? member->name : member->institution;
}

void
partners_resolve(const struct charter *charter, const char *issuer, struct report_arena *arena,
                 Hr__Report *report)
{
    report->requester = report_text(
        arena, text_view(requester_code(charter, issuer, text_view(report->requester))));
    for (size_t i = 0; i < report->n_items; i++) {
        Hr__Item *item = report->items[i];
        const Hr__MemberRow *member = partner_find(charter, text_view(item->performer));
        if (member != NULL) {
            item->performer =
                report_text(arena, text_view(performer_text(charter, issuer, member)));
        }
    }
}
