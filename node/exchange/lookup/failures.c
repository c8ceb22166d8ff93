#include "node/exchange/lookup/failures.h"

#include "node/core/charter/listing.h"
#include "node/core/charter/pack_row.h"
#include "node/core/charter/quality_row.h"
#include "node/core/decision/input.h"
#include "node/exchange/lookup/paper_match.h"
#include "proto/base.h"
#include "proto/imaging.h"
#include "proto/list.h"

/* A round or a half-yearly evaluation, and the network that has signed it. */
struct signed_result {
    const char *network; /* NULL: there is no such result */
    char *organiser, *date;
    bool passed;
};

struct question {
    struct lookup *lookup;
    const struct lookup_result *result;
    const char *issuer;
    char today[CHARTER_DATE_CHARS], examined_on[CHARTER_DATE_CHARS];
    /* The rounds of the result's item in all networks. */
    struct signed_result *rounds;
    size_t round_count, round_room;
};

static bool
is_ours(const struct question *question, const char *network)
{
    return strcmp(network, question->lookup->place.network) == 0;
}

static bool
is_failure(struct signed_result result)
{
    return result.network != NULL && !result.passed;
}

static Hr__Answer__Failure *
new_failure(const struct question *question, Hr__Answer__Failure__Of of,
            struct signed_result result)
{
    Hr__Answer__Failure *failure =
        pb_new(&question->lookup->memory, &hr__answer__failure__descriptor);
    if (failure != NULL) {
        failure->of = of;
        failure->network = text_lend(result.network);
        failure->organiser = result.organiser == NULL ? failure->organiser : result.organiser;
        failure->date = result.date;
    }
    return failure;
}

/* Of two results with one date, a failure prevails, and then the asking network's. */
static void
keep_latest(const struct question *question, struct signed_result *latest,
            struct signed_result next)
{
    const int order = latest->network == NULL ? 1 : strcmp(next.date, latest->date);
    const bool prevails = !next.passed && (latest->passed || is_ours(question, next.network));
    if (order > 0 || (order == 0 && prevails)) {
        *latest = next;
    }
}

/* ---- rounds ---- */

static void
add_rounds(struct question *question, const char *network, struct round_list rounds)
{
    for (size_t i = 0; i < rounds.count; i++) {
        const Hr__Round *round = rounds.at[i];
        list_grow(&question->rounds, &question->round_room, question->round_count + 1,
                  sizeof *question->rounds);
        question->rounds[question->round_count++] =
            (struct signed_result){network, round->organiser, round->date, round->passed};
    }
}

/* A test that several networks added to the catalog may have a different code in each. */
static void
add_rounds_of_item(struct question *question, const struct lookup_network *network,
                   const char *code)
{
    const struct hr_item *item =
        policy_set_counterpart(question->lookup->place.policy, network->name, code);
    if (item == NULL) {
        return;
    }

    char there[CODE_CHARS_MAX + 1], modality[IMAGING_MODALITY_CHARS];
    text_show(rule_view(item->code), there, sizeof there);
    imaging_modality(there, modality);
    const char *const rows[] = {there, modality};
    for (size_t i = 0; i < sizeof rows / sizeof *rows && rows[i][0] != '\0'; i++) {
        add_rounds(
            question, network->name,
            quality_rounds(charter_quality(network->charter, question->issuer, rows[i])));
        add_rounds(question, network->name,
                   charter_local_rounds(network->charter, question->issuer, rows[i]));
    }
}

/* A pack may list only the item that this row forms together with others. */
static void
gather_rounds(struct question *question)
{
    const struct lookup_result *result = question->result;
    const char *listed = result->decision_count == 0 ? NULL : result->decisions[0].input->item;
    for (size_t n = 0; n < question->lookup->place.network_count; n++) {
        const struct lookup_network *network = &question->lookup->place.networks[n];
        add_rounds_of_item(question, network, result->code);
        if (listed != NULL && strcmp(listed, result->code) != 0) {
            add_rounds_of_item(question, network, listed);
        }
    }
}

enum round_filter { ANY_ROUND, WIDE_ROUND, FAILED_WIDE_ROUND_ELSEWHERE };

static struct signed_result
latest_round(const struct question *question, const char *day, enum round_filter filter)
{
    struct signed_result latest = {0};
    for (size_t i = 0; i < question->round_count; i++) {
        const struct signed_result round = question->rounds[i];
        const bool is_left_out = (filter != ANY_ROUND && organiser_is_local(round.organiser)) ||
                                 (filter == FAILED_WIDE_ROUND_ELSEWHERE &&
                                  (round.passed || is_ours(question, round.network)));
        if (!is_left_out && strcmp(round.date, day) <= 0) {
            keep_latest(question, &latest, round);
        }
    }
    return latest;
}

/* Return whether the rules would reject the issuer's quality if they knew the national and
 * provincial rounds of all networks.  Some regions hold a failure against the results that were
 * made before the next pass, or against those of the following year. */
static bool
rules_would_reject(const struct question *question)
{
    struct lookup *lookup = question->lookup;
    struct hr_round *all = xcalloc(question->round_count + 1, sizeof *all);
    size_t count = 0;
    for (size_t i = 0; i < question->round_count; i++) {
        const struct signed_result round = question->rounds[i];
        if (!organiser_is_local(round.organiser)) {
            const bool is_national = strcmp(round.organiser, "national") == 0;
            all[count++] =
                (struct hr_round){is_national ? HR_NATIONAL : HR_PROVINCIAL,
                                  hr_date_parse(rule_text(round.date)), round.passed};
        }
    }

    bool rejects = false;
    for (size_t i = 0; i < question->result->decision_count; i++) {
        const struct lookup_decision *made = &question->result->decisions[i];
        struct hr_policy_input input;
        struct hr_decision decision;
        if (made->decision.checks[HR_QUALITY] == HR_FALSE ||
            policy_input_read(made->input, &lookup->memory, &input) != STATUS_OK) {
            continue;
        }
        input.quality.known = input.quality.rounds_known = true;
        input.quality.rounds = all;
        input.quality.round_count = count;
        hr_decide(policy_set_pack(lookup->place.policy, made->pack),
                  policy_set_catalog(lookup->place.policy), &input, &decision);
        rejects |= decision.checks[HR_QUALITY] == HR_FALSE;
    }
    free(all);
    return rejects;
}

/* As in one network, a local pass does not end a wider failure, and a local failure counts if
 * it stood on the day of the examination (rules/local_rounds.h). */
static struct signed_result
failed_round(const struct question *question)
{
    const struct signed_result wide = latest_round(question, question->today, WIDE_ROUND);
    if (is_failure(wide)) {
        return wide;
    }

    const char *const days[] = {question->today, question->examined_on};
    for (size_t i = 0; i < sizeof days / sizeof *days; i++) {
        const struct signed_result round = latest_round(question, days[i], ANY_ROUND);
        if (is_failure(round) && organiser_is_local(round.organiser)) {
            return round;
        }
    }

    const struct signed_result past =
        latest_round(question, question->today, FAILED_WIDE_ROUND_ELSEWHERE);
    return is_failure(past) && rules_would_reject(question) ? past : (struct signed_result){0};
}

/* ---- what concerns the whole hospital ---- */

static struct signed_result
latest_evaluation(const struct question *question)
{
    char this_half[sizeof "YYYYH1"];
    snprintf(this_half, sizeof this_half, "%.4sH%c", question->today,
             strcmp(question->today + strlen("YYYY-"), "07") < 0 ? '1' : '2');

    struct signed_result latest = {0};
    for (size_t n = 0; n < question->lookup->place.network_count; n++) {
        const struct lookup_network *network = &question->lookup->place.networks[n];
        const Hr__QualityRow *row = charter_quality(network->charter, question->issuer, "");
        for (size_t i = 0; row != NULL && i < row->n_institution_halves; i++) {
            const Hr__HalfYear *one = row->institution_halves[i];
            if (strcmp(one->half, this_half) <= 0) {
                keep_latest(
                    question, &latest,
                    (struct signed_result){network->name, NULL, one->half, one->passed});
            }
        }
    }
    return latest;
}

/* A charter records no passed inspection, and a failed one counts until the end of the next
 * year. */
static struct signed_result
failed_inspection(const struct question *question)
{
    const unsigned long this_year = strtoul(question->today, NULL, 10);
    struct signed_result latest = {0};
    for (size_t n = 0; n < question->lookup->place.network_count; n++) {
        const struct lookup_network *network = &question->lookup->place.networks[n];
        const Hr__QualityRow *row = charter_quality(network->charter, question->issuer, "");
        const uint32_t year = row == NULL ? 0 : row->inspection_failed_year;
        char *date = year == this_year || year + 1 == this_year
                         ? pb_take(&question->lookup->memory, CHARTER_DATE_CHARS)
                         : NULL;
        if (date != NULL) {
            snprintf(date, CHARTER_DATE_CHARS, "%" PRIu32, year);
            keep_latest(question, &latest, (struct signed_result){network->name, .date = date});
        }
    }
    return latest;
}

/* Return the listing that suspends the member under a pack in force, or NULL.  Results that
 * were made during a rectification stay barred after it.  A hospital may leave a list of its
 * own accord, so an exit is no failure. */
static const Hr__Listing *
suspending_listing(const struct question *question, const struct charter *charter)
{
    const Hr__MemberRow *member = charter_member(charter, question->issuer);
    for (size_t i = 0; member != NULL && i < charter_pack_count(charter); i++) {
        const Hr__PolicyRow *pack = charter_pack_at(charter, i);
        if (pack_has_ended(pack, question->today)) {
            continue;
        }

        const Hr__Listing *now = listing_on(member, pack->pack, question->today);
        if (now != NULL && text_is_any(text_view(now->status), "suspended|rectifying")) {
            return now;
        }
        const Hr__Listing *then = listing_on(member, pack->pack, question->examined_on);
        if (then != NULL && strcmp(then->status, "rectifying") == 0) {
            return then;
        }
    }
    return NULL;
}

static struct signed_result
suspension(const struct question *question)
{
    struct signed_result latest = {0};
    for (size_t n = 0; n < question->lookup->place.network_count; n++) {
        const struct lookup_network *network = &question->lookup->place.networks[n];
        const Hr__Listing *listing = suspending_listing(question, network->charter);
        if (listing != NULL) {
            keep_latest(question, &latest,
                        (struct signed_result){network->name, .date = listing->from});
        }
    }
    return latest;
}

/* ---- the result ---- */

static bool
verdict_blames_issuer(const struct lookup_result *result, const Hr__Answer__Row *row)
{
    static const enum hr_check checks[] = {HR_ISSUER_STANDING, HR_ISSUER_NOT_RECTIFYING,
                                           HR_INSPECTION, HR_QUALITY};
    bool blames = row->failed_on[0] != '\0';
    for (size_t i = 0; i < result->decision_count; i++) {
        for (size_t k = 0; k < sizeof checks / sizeof *checks; k++) {
            blames |= result->decisions[i].decision.checks[checks[k]] == HR_FALSE;
        }
    }
    return blames;
}

static const char *
issuer_of(const struct lookup *lookup, const struct lookup_leaf *leaf)
{
    if (leaf->paper == NULL) {
        return leaf->c.institution;
    }
    const Hr__MemberRow *member = paper_issuer_anywhere(lookup, leaf->paper->words);
    return member == NULL ? "" : member->institution;
}

Hr__Answer__Failure *
failures_find(struct lookup *lookup, const struct lookup_result *result,
              const Hr__Answer__Row *row)
{
    const bool is_history = result->older && result->decision_count == 0;
    if (lookup->place.network_count < 2 || is_history) {
        return NULL;
    }
    struct question question = {lookup, result,
                                .issuer = issuer_of(lookup, &lookup->leaves[result->leaf])};
    if (question.issuer[0] == '\0' || strcmp(question.issuer, lookup->place.institution) == 0) {
        return NULL;
    }

    charter_date(lookup->question.at_s, question.today);
    charter_date(result->examined_ms / 1000, question.examined_on);
    gather_rounds(&question);
    const struct signed_result found[] = {
        [HR__ANSWER__FAILURE__OF__suspension] = suspension(&question),
        [HR__ANSWER__FAILURE__OF__round] = failed_round(&question),
        [HR__ANSWER__FAILURE__OF__evaluation] = latest_evaluation(&question),
        [HR__ANSWER__FAILURE__OF__inspection] = failed_inspection(&question)};
    free(question.rounds);

    for (size_t of = 0; of < sizeof found / sizeof *found; of++) {
        if (is_failure(found[of]) &&
            !(is_ours(&question, found[of].network) && verdict_blames_issuer(result, row))) {
            return new_failure(&question, (Hr__Answer__Failure__Of)of, found[of]);
        }
    }
    return NULL;
}
