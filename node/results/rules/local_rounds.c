#include "node/results/rules/local_rounds.h"

#include "proto/base.h"

#include "node/core/charter/listing.h"
#include "node/core/charter/pack_row.h"
#include "node/core/charter/quality_row.h"
#include "proto/imaging.h"

enum { CITY_DIGITS = 4, COUNTY_DIGITS = 6 };

struct question {
    const struct charter *charter;
    const char *issuer;
    char pack[CODE_CHARS_MAX + 1], modality[IMAGING_MODALITY_CHARS];
    struct round_list of_item, of_modality;
};

/* Return whether a round of this organiser can earn the pack's mark.  A round counts no further
 * than its organiser's territory. */
static bool
is_accepted(const struct question *question, const char *organiser)
{
    const char *territory = pack_local_territory(question->pack);
    const bool is_of_consortium = strcmp(organiser, "consortium") == 0;
    if (territory == NULL) {
        /* 鄂卫通〔2023〕56号 leaves imaging to the quality centres of every level. */
        return strcmp(question->pack, "hubei-2023") == 0 && question->modality[0] != '\0' &&
               !is_of_consortium;
    }
    if (strlen(territory) != CITY_DIGITS) {
        return strlen(territory) == COUNTY_DIGITS;
    }
    return is_of_consortium
               ? member_alliance(charter_member(question->charter, question->issuer),
                                 "city_group") != NULL
               : strcmp(organiser, "city") == 0;
}

/* Return the latest local round up to `day`, or NULL.  On one day, a failure prevails. */
static const Hr__Round *
latest_round(const struct question *question, const char *day, bool only_accepted)
{
    const struct round_list lists[] = {question->of_item, question->of_modality};
    const Hr__Round *latest = NULL;
    for (size_t k = 0; k < sizeof lists / sizeof *lists; k++) {
        for (size_t i = 0; i < lists[k].count; i++) {
            const Hr__Round *round = lists[k].at[i];
            const int order = latest == NULL ? 1 : strcmp(round->date, latest->date);
            if (strcmp(round->date, day) <= 0 &&
                (order > 0 || (order == 0 && !round->passed)) &&
                (!only_accepted || is_accepted(question, round->organiser))) {
                latest = round;
            }
        }
    }
    return latest;
}

/* Return the issuer's latest evaluation of a half-year that has begun by `day`, or NULL. */
static const Hr__HalfYear *
latest_evaluation(const struct question *question, const char *day)
{
    const Hr__QualityRow *row = charter_quality(question->charter, question->issuer, "");
    const Hr__HalfYear *latest = NULL;
    for (size_t i = 0; row != NULL && i < row->n_institution_halves; i++) {
        const Hr__HalfYear *half_year = row->institution_halves[i];
        char first_day[CHARTER_DATE_CHARS];
        snprintf(first_day, sizeof first_day, "%.4s-%s", half_year->half,
                 half_year->half[5] == '1' ? "01-01" : "07-01");
        if (strcmp(first_day, day) <= 0 &&
            (latest == NULL || strcmp(half_year->half, latest->half) >= 0)) {
            latest = half_year;
        }
    }
    return latest;
}

static struct local_assessment
judge_at(const struct question *question, const Hr__Decision__Moment *moment)
{
    char day[CHARTER_DATE_CHARS] = "";
    int64_t at_s;
    if (policy_moment_read(moment, &at_s)) {
        charter_date(at_s, day);
    }

    const Hr__Round *accepted = latest_round(question, day, true);
    if (accepted == NULL) {
        return (struct local_assessment){.standing = LOCAL_IGNORED};
    }

    /* A later failure ends the mark, even if its organiser could not have given that mark. */
    const Hr__Round *round = accepted->passed ? latest_round(question, day, false) : accepted;
    if (!round->passed) {
        return (struct local_assessment){LOCAL_ROUND_FAILED, round->organiser, round->date};
    }

    const Hr__HalfYear *evaluation = latest_evaluation(question, day);
    if (evaluation != NULL && !evaluation->passed) {
        return (struct local_assessment){LOCAL_EVALUATION_FAILED, "", evaluation->half};
    }
    return (struct local_assessment){.standing = LOCAL_PASSED};
}

static bool
is_failure(struct local_assessment assessment)
{
    return assessment.standing == LOCAL_ROUND_FAILED ||
           assessment.standing == LOCAL_EVALUATION_FAILED;
}

struct local_assessment
local_rounds_judge(const struct charter *charter, const struct hr_pack *pack,
                   const Hr__Decision__Input *input)
{
    if (input->issuer == NULL || input->issuer->code == NULL || input->item == NULL ||
        input->result == NULL) {
        return (struct local_assessment){.standing = LOCAL_NONE};
    }

    struct question question = {.charter = charter, .issuer = input->issuer->code};
    imaging_modality(input->item, question.modality);
    question.of_item = charter_local_rounds(charter, question.issuer, input->item);
    if (question.modality[0] != '\0') {
        question.of_modality =
            charter_local_rounds(charter, question.issuer, question.modality);
    }
    if (question.of_item.count + question.of_modality.count == 0) {
        return (struct local_assessment){.standing = LOCAL_NONE};
    }
    if (decision_quality_row(charter, question.issuer, input->item) != NULL) {
        return (struct local_assessment){.standing = LOCAL_IGNORED};
    }

    text_show(rule_view(hr_pack_id(pack)), question.pack, sizeof question.pack);
    const struct local_assessment now = judge_at(&question, input->at);
    return is_failure(now) ? now : judge_at(&question, input->result->examined_at);
}

bool
local_rounds_end_mark(const struct charter *charter, const struct hr_pack *pack,
                      const Hr__Decision__Input *input, const struct hr_decision *decision,
                      struct local_assessment *out)
{
    if (decision->checks[HR_MARKED] != HR_TRUE || decision->checks[HR_QUALITY] != HR_UNKNOWN) {
        return false;
    }
    *out = local_rounds_judge(charter, pack, input);
    return is_failure(*out);
}

enum status
local_rounds_read_input(const struct charter *charter, const struct hr_pack *pack,
                        const Hr__Decision__Input *input, int64_t now_s,
                        struct pb_arena *memory, struct hr_policy_input *out,
                        enum local_standing *standing)
{
    static const struct hr_half long_ago = {.half = 2 * 1970, .passed = true};
    TRY(policy_input_read(input, memory, out));
    *standing = local_rounds_judge(charter, pack, input).standing;
    if (*standing != LOCAL_PASSED || charter_is_stale(charter, CHARTER_QUALITY, now_s)) {
        return STATUS_OK;
    }

    /* Hubei's rules, and the local ones that derive from them, also want a round of the year
     * before. */
    struct hr_round *rounds = pb_take(memory, 2 * sizeof *rounds);
    if (rounds == NULL) {
        return memory->trouble;
    }

    char day[CHARTER_DATE_CHARS];
    charter_date(out->result.examined_at.second, day);
    rounds[1] = (struct hr_round){HR_PROVINCIAL, hr_date_parse(rule_text(day)), true};
    snprintf(day + strlen("YYYY"), sizeof "-01-01", "-01-01");
    rounds[0] = (struct hr_round){HR_PROVINCIAL, hr_date_parse(rule_text(day)), true};
    rounds[0].date.day--;

    out->quality.known = out->quality.rounds_known = out->quality.halves_known = true;
    out->quality.rounds = rounds;
    out->quality.round_count = 2;
    if (out->quality.half_count == 0) {
        out->quality.halves = &long_ago;
        out->quality.half_count = 1;
    }
    return STATUS_OK;
}
