#include "node/exchange/lookup/paper_match.h"

#include "node/exchange/lookup/entries.h"
#include "proto/base.h"
#include "proto/civil.h"
#include "proto/day.h"

const Hr__MemberRow *
paper_issuer(const struct charter *charter, const char *words)
{
    const struct view given =
        text_trim((struct view){(const uint8_t *)words, strcspn(words, "\n")});
    for (size_t i = 0; i < charter_member_count(charter); i++) {
        const Hr__MemberRow *member = charter_member_at(charter, i);
        if (text_is(given, member->institution) || text_is(given, member->name)) {
            return member;
        }
    }
    return NULL;
}

const Hr__MemberRow *
paper_issuer_anywhere(const struct lookup *lookup, const char *words)
{
    const Hr__MemberRow *member = paper_issuer(lookup->place.charter, words);
    for (size_t i = 0; member == NULL && i < lookup->place.network_count; i++) {
        member = paper_issuer(lookup->place.networks[i].charter, words);
    }
    return member;
}

static bool
may_answer(const struct policy_set *policy, const struct brief *brief, const char *code)
{
    const struct hr_catalog *catalog = policy_set_catalog(policy);
    for (uint32_t i = 0; i < brief->count; i++) {
        if (hr_catalog_answer(catalog, policy_set_item(policy, code),
                              hr_catalog_by_number(catalog, brief->numbers[i])) !=
            HR_ANSWERS_NOT) {
            return true;
        }
    }
    return brief->more;
}

/* The day is 0 if the summary of a withdrawn report is known only from its use here.  `leaf`
 * may be NULL. */
static bool
has_day_or_number(const struct candidate *report, const struct lookup_leaf *leaf,
                  const char *words)
{
    char day[CHARTER_DATE_CHARS];
    charter_date((int64_t)report->brief.day * DAY_S, day);
    return report->brief.day == 0 || text_begins(text_view(strchr(words, '\n') + 1), day) ||
           (leaf != NULL && leaf->report != NULL &&
            text_is_nocase(text_trim(text_view(strrchr(words, '\n'))),
                           leaf->report->report_id));
}

static bool
is_of_same_quarter(const struct candidate *report, const char *words)
{
    struct civil day;
    const char *text = strchr(words, '\n') + 1;
    if (report->quarter == 0 ||
        civil_parse_rfc3339((struct view){(const uint8_t *)text, strcspn(text, "\n")}, &day) !=
            STATUS_OK) {
        return true;
    }
    return report->quarter ==
           token_quarter_of_day((uint16_t)civil_days(day.year, day.month, day.day));
}

static bool
may_be_on_paper(const struct lookup *lookup, const struct candidate *report, const char *words,
                const char *code)
{
    const Hr__MemberRow *issuer = paper_issuer_anywhere(lookup, words);
    if (issuer != NULL && strcmp(issuer->institution, report->institution) != 0) {
        return false;
    }

    /* A summary stays closed if its issuer is silent, or had filed the report under the wrong
     * patient. */
    if (report->closed) {
        return issuer != NULL && is_of_same_quarter(report, words);
    }
    return candidate_has_summary(report) &&
           may_answer(lookup->place.policy, &report->brief, code) &&
           has_day_or_number(report, entries_leaf(lookup, report), words);
}

Hr__Answer__Acceptance__Fate
paper_fate(const struct lookup *lookup, const char *words, const char *code)
{
    for (const struct candidate *report = lookup->candidates.at;
         report < lookup->candidates.at + lookup->candidates.count; report++) {
        const struct lookup_leaf *leaf = entries_leaf(lookup, report);
        /* A stand-in is withdrawn when its report stops waiting, but nothing was published. */
        if (report->state == CANDIDATE_IGNORED || report->waits_s != 0 ||
            !may_be_on_paper(lookup, report, words, code)) {
            continue;
        }

        /* The leaf knows of a recall that is ahead of our copy of the log. */
        if (report->state == CANDIDATE_WITHDRAWN || (leaf != NULL && leaf->recalled == 2)) {
            return HR__ANSWER__ACCEPTANCE__FATE__withdrawn;
        }
        if ((report->correct && !report->confirms) || report->brief.status == BRIEF_CORRECTED ||
            (leaf != NULL && leaf->recalled == 1)) {
            return HR__ANSWER__ACCEPTANCE__FATE__corrected;
        }
    }
    return HR__ANSWER__ACCEPTANCE__FATE__stands;
}

Hr__Answer__Acceptance__Fate
paper_fate_anywhere(const struct lookup *lookup, const struct lookup_paper *paper,
                    const char *code)
{
    return paper->fate_elsewhere != HR__ANSWER__ACCEPTANCE__FATE__stands
               ? paper->fate_elsewhere
               : paper_fate(lookup, paper->words, code);
}
