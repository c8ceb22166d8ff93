/* Goal: `audit replay` reports a false verdict, rule pack or fact with the grade that the
 * manual promises, and accepts a fact that any version gives which the hospital can have used.
 * Method: h1 decides on a potassium value of h0.  Each row changes the entry, or the versions
 * of one document that the auditor has. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/oversight/audit/trail/replay.h"
#include "node/results/rules/digest.h"
#include "node/results/rules/facts.h"
#include "tests/whole/rows.h"
#include "tests/whole/world.h"

#define NOW_MS (FIXTURE_NOW * 1000)

/* ---- the documents ---- */

/* How a version differs from the one with which the hospital decided. */
enum text {
    MISSING,
    SAME,
    ISSUER_LOWER, /* The members documents give a hospital a lower level. */
    RECEIVER_LOWER,
    BOTH_LOWER,
    ROUND_FAILED, /* the quality documents */
    NO_ROUNDS,
    OTHER_RULES, /* the policy documents */
    ENDED_YESTERDAY,
    ENDS_TODAY,
    BEGAN_LATER,
    NO_BEGINNING,
    TEXTS
};

static struct policy_set *policy;
static struct fixture_doc root, usual[CHARTER_KIND_COUNT], changed[TEXTS];
static struct charter *charters[TEXTS];
static size_t hubei;

static struct fixture_doc
members_document(enum text text)
{
    struct fixture_member m[2];
    ProtobufCMessage *rows[] = {&m[0].row.base, &m[1].row.base};
    fixture_member(&m[0], 0, true);
    fixture_member(&m[1], 1, true);
    if (text == ISSUER_LOWER || text == BOTH_LOWER) {
        m[0].row.level = text_of("secondary");
    }
    if (text == RECEIVER_LOWER || text == BOTH_LOWER) {
        m[1].row.level = text_of("secondary");
    }
    return fixture_build(fixture_head(CHARTER_MEMBERS, 1), rows, 2, 1);
}

/* A spreadsheet turned the first round's empty date into 1970.  The last round lies between the
 * examination and the decision. */
static struct fixture_doc
quality_document(enum text text)
{
    static const char *const dates[] = {"1970-01-01", "2026-09-15", "2027-01-12"};
    Hr__Round rounds[3], *list[3];
    Hr__QualityRow row = HR__QUALITY_ROW__INIT;
    for (size_t i = 0; i < 3; i++) {
        hr__round__init(list[i] = &rounds[i]);
        rounds[i].organiser = text_of("provincial");
        rounds[i].date = text_of(dates[i]);
        rounds[i].passed = text != ROUND_FAILED;
    }
    row.institution = text_of("h0");
    row.item = text_of(text == NO_ROUNDS ? "LAB.NA" : "LAB.K");
    row.rounds = list;
    row.n_rounds = 3;
    return fixture_build(fixture_head(CHARTER_QUALITY, 1), (ProtobufCMessage *[]){&row.base}, 1,
                         1);
}

static void
write_hash(bool is_hubei, uint8_t hash[HASH_BYTES])
{
    memcpy(hash, policy_set_hash(policy, hubei), HASH_BYTES);
    hash[0] ^= !is_hubei;
}

static struct fixture_doc
policy_document(enum text text)
{
    static const char *const from[TEXTS] = {[BEGAN_LATER] = "2025-01-01", [NO_BEGINNING] = ""};
    static const char *const to[TEXTS] = {[ENDED_YESTERDAY] = "2027-01-14",
                                          [ENDS_TODAY] = "2027-01-15"};
    uint8_t hash[HASH_BYTES];
    Hr__PolicyRow row = HR__POLICY_ROW__INIT;
    write_hash(text != OTHER_RULES, hash);
    row.pack = text_of(WORLD_PACK);
    row.hash = (ProtobufCBinaryData){sizeof hash, hash};
    row.in_force_from = text_of(from[text] != NULL ? from[text] : "2024-01-01");
    row.in_force_to = text_of(to[text] != NULL ? to[text] : "");
    return fixture_build(fixture_head(CHARTER_POLICY, 1), (ProtobufCMessage *[]){&row.base}, 1,
                         1);
}

/* Return the usual charter, or one with a single document of this text. */
static const struct charter *
charter_of(enum text text)
{
    char reason[CHARTER_REASON_CHARS];
    const struct charter_document *all[] = {
        &usual[CHARTER_MEMBERS].doc, &usual[CHARTER_QUALITY].doc, &usual[CHARTER_POLICY].doc};
    if (charters[text] != NULL) {
        return charters[text];
    }
    if (text >= OTHER_RULES) {
        changed[text] = policy_document(text);
    } else if (text >= ROUND_FAILED) {
        changed[text] = quality_document(text);
    } else if (text != SAME) {
        changed[text] = members_document(text);
    }
    if (text != SAME) {
        all[0] = &changed[text].doc;
    }
    OK(charter_load(&root.doc, all, text == SAME ? 3 : 1, &charters[text], reason));
    return charters[text];
}

static int
set_up(void **state)
{
    char error[256];
    const struct fixture_root keys = {.header = fixture_head(CHARTER_ROOT, 1),
                                      .root_keys = 1,
                                      .other_keys = 1,
                                      .root_threshold = 1,
                                      .other_threshold = 1};
    (void)state;
    assert_true(sodium_init() >= 0);
    OK(policy_set_load_embedded(&policy, error, sizeof error));
    hubei = policy_set_find(policy, WORLD_PACK, strlen(WORLD_PACK));
    root = fixture_make_root(&keys, 1);
    usual[CHARTER_MEMBERS] = members_document(SAME);
    usual[CHARTER_QUALITY] = quality_document(SAME);
    usual[CHARTER_POLICY] = policy_document(SAME);
    return 0;
}

static int
tear_down(void **state)
{
    (void)state;
    for (size_t i = 0; i < TEXTS; i++) {
        charter_free(charters[i]);
        fixture_doc_free(&changed[i]);
    }
    for (size_t i = 0; i < CHARTER_KIND_COUNT; i++) {
        fixture_doc_free(&usual[i]);
    }
    fixture_doc_free(&root);
    policy_set_free(policy);
    return 0;
}

/* ---- one replay ---- */

/* The hospital decides honestly on an input with these changes. */
enum {
    NO_ISSUER = 1 << 0,
    NO_ISSUER_CODE = 1 << 1,
    NO_RECEIVER = 1 << 2,
    NO_RECEIVER_CODE = 1 << 3,
    NO_RESULT = 1 << 4,
    NO_QUALITY = 1 << 5,
    NO_FIRST_DAY = 1 << 6,
    NO_MOMENT = 1 << 7,
    /* These change its entry. */
    NO_INPUT = 1 << 8,
    NO_PLACE = 1 << 9, /* It names no leaf. */
    ON_PAPER = 1 << 10,
    NO_PACK = 1 << 11,
    UNKNOWN_PACK = 1 << 12,
    LOWER_VERDICT = 1 << 13,
    MADE_UP_VERDICT = 1 << 14,
    LOWER_AT_BEST = 1 << 15,
    NO_DIGEST = 1 << 16,
    WRONG_DIGEST = 1 << 17,
    LONG_DIGEST = 1 << 18,
    FORMAT_1 = 1 << 19,
    OTHER_CONTRACT = 1 << 20,
    LATER_FIELD = 1 << 21, /* The contract stands in `later_contract`. */
    OTHER_RELEASE = 1 << 22,
};

enum { VERSIONS = 3 };
/* What a log has adopted of one document, and the versions from 1 on that the auditor has. */
struct versions {
    bool is_given; /* Otherwise the log has adopted version 1, which is here and the same. */
    uint64_t now, before;
    int64_t ago_ms;
    enum text here[VERSIONS];
};

struct row {
    const char *situation;
    unsigned changes;
    const char *faults;
    const char *words; /* part of the faults' sentences, each with a period; may be NULL */
    struct versions members, quality, policy;
    /* NULL stands for the usual values. */
    const char *item, *logged_item, *examined_at, *origin, *receiver, *hosted, *issuer_name;
    bool has_no_charter;
};

static const struct versions *
versions_of(const struct row *row, enum charter_kind kind)
{
    static const struct versions first = {.now = 1, .here = {SAME}};
    const struct versions *all[CHARTER_KIND_COUNT] = {[CHARTER_ROOT] = &first,
                                                      [CHARTER_MEMBERS] = &row->members,
                                                      [CHARTER_QUALITY] = &row->quality,
                                                      [CHARTER_POLICY] = &row->policy};
    return all[kind]->is_given ? all[kind] : &first;
}

struct auditor {
    const struct row *row;
    uint64_t asked[CHARTER_KIND_COUNT]; /* the version that was asked for last */
};

static enum status
give_charter(void *ctx, const char *network, enum charter_kind kind, uint64_t *version,
             const struct charter **out)
{
    struct auditor *a = ctx;
    const struct row *row = a->row;
    const struct versions *v = versions_of(row, kind);
    assert_row_text(network, FIXTURE_NETWORK);
    assert_row(*version == a->asked[kind], false); /* Loading a version is costly. */
    a->asked[kind] = *version;
    for (uint64_t n = VERSIONS; n > 0; n--) {
        if (n <= *version && v->here[n - 1] != MISSING) {
            *version = n;
            *out = charter_of(v->here[n - 1]);
            return STATUS_OK;
        }
    }
    return STATUS_NOT_FOUND;
}

static char *
or_else(const char *text, const char *otherwise)
{
    return text_of(text != NULL ? text : otherwise);
}

static void
change_input(Hr__Decision__Input *in, unsigned changes)
{
    in->issuer->code = changes & NO_ISSUER_CODE ? NULL : in->issuer->code;
    in->issuer = changes & NO_ISSUER ? NULL : in->issuer;
    in->receiver->code = changes & NO_RECEIVER_CODE ? NULL : in->receiver->code;
    in->receiver = changes & NO_RECEIVER ? NULL : in->receiver;
    in->result = changes & NO_RESULT ? NULL : in->result;
    in->quality = changes & NO_QUALITY ? NULL : in->quality;
    in->has_in_force_from = (changes & NO_FIRST_DAY) == 0;
    in->at = changes & NO_MOMENT ? NULL : in->at;
}

static void
change_entry(Hr__Decided *d, unsigned changes)
{
    static uint8_t paper[SHORT_HASH_BYTES];
    d->input = changes & NO_INPUT ? NULL : d->input;
    d->leaf = changes & NO_PLACE ? NULL : d->leaf;
    d->paper = (ProtobufCBinaryData){changes & ON_PAPER ? sizeof paper : 0, paper};
    d->pack_hash.len = changes & NO_PACK ? 0 : HASH_BYTES;
    write_hash((changes & UNKNOWN_PACK) == 0, d->pack_hash.data);

    d->verdict = changes & LOWER_VERDICT ? HR_MAY : d->verdict;
    d->verdict = changes & MADE_UP_VERDICT ? HR_MUST + 1 : d->verdict;
    d->at_best = changes & LOWER_AT_BEST ? HR_MAY : d->at_best;
    d->whole.len = changes & NO_DIGEST ? 0 : SHORT_HASH_BYTES;
    d->whole.len = changes & LONG_DIGEST ? HASH_BYTES : d->whole.len;
    d->whole.data[0] ^= (changes & WRONG_DIGEST) != 0;

    uint32_t *contract = changes & LATER_FIELD ? &d->later_contract : &d->contract;
    *contract = changes & OTHER_CONTRACT ? HR_CONTRACT + 1 : HR_CONTRACT;
    *contract = changes & FORMAT_1 ? 0 : *contract;
    d->release = text_of(changes & OTHER_RELEASE ? "0.1" : "0.2");
}

static void
compare_faults(const struct row *row, const struct replay_found *found)
{
    static const char *const codes[TRAIL_CODE_COUNT] = {
        [TRAIL_VERDICT] = "verdict", [TRAIL_PACK] = "pack", [TRAIL_FACT] = "fact"};
    static const char *const grades[] = {"proof", "doubt", "unknown"};
    char faults[256] = "", words[REPLAY_FAULTS_MAX * (TRAIL_WHAT_CHARS + 2)] = "";
    for (size_t i = 0; i < found->count; i++) {
        const struct replay_fault *f = &found->faults[i];
        snprintf(faults + strlen(faults), sizeof faults - strlen(faults), "%s%s %s",
                 i == 0 ? "" : ", ", codes[f->code], grades[f->grade]);
        snprintf(words + strlen(words), sizeof words - strlen(words), "%s. ", f->what);
    }
    if (strcmp(faults, row->faults) != 0 || strstr(words, or_else(row->words, "")) == NULL) {
        fail_msg("%s: the replay finds \"%s\": %s", row->situation, faults, words);
    }
}

static void
check(const struct row *row)
{
    static struct world_report report;
    const struct decision_case k = {
        .issuer = "h0", .receiver = "h1", .at_s = FIXTURE_NOW, .policy = policy};
    struct pb_box box;
    Hr__Decided d = HR__DECIDED__INIT;
    pb_box_init(&box);
    world_report(&report, "R", NULL);
    report.report.marks = (char *[]){text_of("鄂HR")};
    report.report.n_marks = 1;
    report.report.examined_at = or_else(row->examined_at, report.report.examined_at);
    report.items[0].code = or_else(row->item, "LAB.K");
    d.input = decision_input(charter_of(SAME), &k, WORLD_PACK, &report.report, &report.items[0],
                             &box.arena);
    assert_non_null(d.input);
    change_input(d.input, row->changes);

    struct hr_decision made;
    struct hash pack, digest;
    Hr__Leaf leaf = HR__LEAF__INIT;
    OK(policy_input_decide(policy_set_pack(policy, hubei), policy_set_catalog(policy), d.input,
                           &made));
    decision_digest(&made, &digest);
    leaf.origin = or_else(row->origin, FIXTURE_NETWORK "/h0/pub");
    d.at_ms = NOW_MS;
    d.leaf = &leaf;
    d.item = or_else(row->logged_item, report.items[0].code);
    d.verdict = made.verdict;
    d.at_best = made.at_best;
    d.pack_hash.data = pack.bytes;
    d.whole.data = digest.bytes;
    change_entry(&d, row->changes);

    struct replay_state state = {0};
    for (enum charter_kind kind = CHARTER_ROOT; kind < CHARTER_KIND_COUNT; kind++) {
        const struct versions *v = versions_of(row, kind);
        state.kinds[kind] = (struct replay_version){v->now, v->before, NOW_MS - v->ago_ms};
    }
    const struct replay r = {.release = "0.2",
                             .policy = policy,
                             .charter = row->has_no_charter ? NULL : give_charter,
                             .ctx = &(struct auditor){.row = row}};
    const struct replay_case c = {.network = FIXTURE_NETWORK,
                                  .receiver = or_else(row->receiver, "h1"),
                                  .state = &state,
                                  .decided = &d,
                                  .issuer = row->hosted,
                                  .issuer_name = row->issuer_name};
    struct replay_found found;
    OK(replay_decided(&r, &c, &found));
    pb_close(&box);
    compare_faults(row, &found);
}

#define ROWS_CASE(name, rows)                                                                  \
    static void name(void **state)                                                             \
    {                                                                                          \
        (void)state;                                                                           \
        FOR_ROWS (rows) {                                                                      \
            check(row);                                                                        \
        }                                                                                      \
    }

#define GIVEN(...) {.is_given = true, __VA_ARGS__}
/* The log has adopted version 1, which has this text. */
#define ADOPTED(text) GIVEN(.now = 1, .here = {text})
/* The log adopted version 2 so long before the decision. */
#define SECOND(ago, ...) GIVEN(.now = 2, .before = 1, .ago_ms = (ago), .here = {__VA_ARGS__})
/* The log does not say what it has adopted. */
#define UNSTATED(...) GIVEN(.here = {__VA_ARGS__})

static const struct row verdicts[] = {
    {"an honest decision", .faults = ""},
    {"a lower verdict is logged", LOWER_VERDICT, .faults = "verdict proof",
     .words = "recorded is that the result may be recognized; by the rules it must be"},
    {"the verdict is none of the contract", MADE_UP_VERDICT, .faults = "verdict proof",
     .words = "the result ?;"},
    {"a lower best case is logged", LOWER_AT_BEST, .faults = "verdict proof",
     .words = "may be recognized if all that is unknown turns out well"},
    {"the consequences of the verdict differ", WRONG_DIGEST, .faults = "verdict proof",
     .words = "not all that follows"},
    {"their digest has the wrong length", LONG_DIGEST, .faults = "verdict proof"},
    {"an earlier release logged no digest", NO_DIGEST | WRONG_DIGEST, .faults = ""},
    {"another contract has other consequences", OTHER_CONTRACT | WRONG_DIGEST, .faults = ""},
    {"another contract gave a lower verdict", OTHER_CONTRACT | LOWER_VERDICT,
     .faults = "verdict doubt", .words = "decided by another release"},
    {"this contract is named in the later field", LATER_FIELD | LOWER_VERDICT,
     .faults = "verdict proof"},
    {"format 1 logged a lower verdict", FORMAT_1 | LOWER_VERDICT, .faults = "verdict unknown"},
    {"the auditor lacks the rules that are in force", UNKNOWN_PACK,
     .policy = ADOPTED(OTHER_RULES), .faults = "verdict unknown", .words = "policy adopt"},
    {"the auditor lacks the network's item", LOWER_AT_BEST, .item = "NET.0001",
     .faults = "verdict unknown", .words = "item of the network"},
    {"the auditor has no charter", LOWER_VERDICT | NO_QUALITY, .has_no_charter = true,
     .faults = "verdict proof"},
};
ROWS_CASE(a_false_verdict_is_a_proof_only_under_the_same_contract, verdicts)

static const struct row entries[] = {
    {"the look-up found nothing", NO_PLACE | NO_INPUT | NO_PACK, .faults = ""},
    {"a result is named without an input", NO_INPUT, .faults = "fact proof",
     .words = "not what was decided on"},
    {"a result is named without rules", NO_PACK, .faults = "fact proof",
     .words = "not what was decided on"},
    {"the input has no moment", NO_MOMENT, .faults = "fact proof", .words = "no moment"},
    {"the result stands in no log", .origin = "nowhere", .faults = "fact proof",
     .words = "no result"},
    {"the result is another hospital's", .origin = FIXTURE_NETWORK "/h2/pub",
     .faults = "fact proof", .words = "as a result of h0, but it is one of h2."},
    {"that entry also claims a paper report", ON_PAPER, .origin = FIXTURE_NETWORK "/h2/pub",
     .faults = "fact proof"},
    {"h2 hosts the issuer", .origin = FIXTURE_NETWORK "/h2/pub", .hosted = "h0", .faults = ""},
    {"the input has no issuer", NO_ISSUER, .faults = "fact proof", .words = "a result of ?,"},
    {"its issuer has no code", NO_ISSUER_CODE, .faults = "fact proof",
     .words = "a result of ?,"},
    {"the decision stands in the log of h2", .receiver = "h2", .faults = "fact proof",
     .words = "in the name of another hospital"},
    {"the input has no receiver", NO_RECEIVER, .faults = "fact proof"},
    {"its receiver has no code", NO_RECEIVER_CODE, .faults = "fact proof"},
    {"the patient brought a member's report on paper", NO_PLACE | ON_PAPER, .faults = ""},
    {"a paper report gets a lower verdict", NO_PLACE | ON_PAPER | LOWER_VERDICT,
     .faults = "verdict proof"},
    {"a paper report has no issuer", NO_PLACE | ON_PAPER | NO_ISSUER, .has_no_charter = true,
     .faults = ""},
    {"a paper report's issuer has no code", NO_PLACE | ON_PAPER | NO_ISSUER_CODE,
     .has_no_charter = true, .faults = ""},
};
ROWS_CASE(the_input_must_name_the_hospitals_of_its_entry, entries)

static const struct row items[] = {
    {"potassium is logged as sodium", .logged_item = "LAB.NA", .faults = "fact proof",
     .words = "for LAB.NA, but decided on LAB.K."},
    {"potassium is logged as no item", .logged_item = "", .faults = "fact proof",
     .words = "for ?, but decided on LAB.K."},
    {"the row is mapped to no item", .item = "", .faults = ""},
    {"a code that no catalog has is logged as potassium", .item = "LAB.MADE_UP",
     .logged_item = "LAB.K", .faults = "fact proof"},
    {"a susceptibility test is decided on as part of the whole culture",
     .item = "LAB.BACT.ID_AST", .logged_item = "LAB.BACT.AST", .faults = ""},
    {"it is decided on as potassium", .logged_item = "LAB.BACT.AST", .faults = "fact proof"},
    {"it is decided on as no item", .item = "", .logged_item = "LAB.BACT.AST",
     .faults = "fact proof", .words = "but decided on ?."},
};
ROWS_CASE(the_input_must_be_of_the_logged_item_or_of_its_whole, items)

static const struct row facts[] = {
    {"the charter gave the issuer a lower level", .members = ADOPTED(ISSUER_LOWER),
     .faults = "fact proof", .words = "says of h0, which gave"},
    {"the auditor knows that issuer's name", .members = ADOPTED(ISSUER_LOWER),
     .issuer_name = "Hospital 0", .faults = "fact proof", .words = "says of Hospital 0, which"},
    {"the charter gave the receiver a lower level", .members = ADOPTED(RECEIVER_LOWER),
     .faults = "fact proof", .words = "its own hospital"},
    {"another release may make other facts", OTHER_RELEASE, .members = ADOPTED(ISSUER_LOWER),
     .faults = "fact doubt"},
    {"format 1 had other facts", FORMAT_1, .members = ADOPTED(ISSUER_LOWER),
     .faults = "fact unknown"},
    {"the issuer had failed its assessment", .quality = ADOPTED(ROUND_FAILED),
     .faults = "fact proof", .words = "quality assessment of h0"},
    {"the input leaves the assessment out", NO_QUALITY, .faults = "fact proof"},
    {"the input invents an assessment", .quality = ADOPTED(NO_ROUNDS), .faults = "fact proof"},
    {"neither has an assessment", NO_QUALITY, .quality = ADOPTED(NO_ROUNDS), .faults = ""},
    {"the report has no time of examination", .examined_at = "", .faults = ""},
    {"the input says nothing of the result", NO_RESULT, .examined_at = "", .faults = ""},
    {"everything is false at once", LOWER_VERDICT, .logged_item = "LAB.NA",
     .members = ADOPTED(BOTH_LOWER), .quality = ADOPTED(ROUND_FAILED),
     .policy = ADOPTED(BEGAN_LATER),
     .faults = "fact proof, verdict proof, fact proof, fact proof, fact proof, fact proof"},
};
ROWS_CASE(a_fact_must_be_what_the_adopted_document_says, facts)

static const struct row packs[] = {
    {"other rules were in force", .policy = ADOPTED(OTHER_RULES), .faults = "pack proof",
     .words = "not in force: hubei-2023."},
    {"those rules may want other facts", .policy = ADOPTED(OTHER_RULES),
     .members = ADOPTED(ISSUER_LOWER), .faults = "pack proof"},
    {"format 1 named its rules too", FORMAT_1 | OTHER_RELEASE, .policy = ADOPTED(OTHER_RULES),
     .faults = "pack proof"},
    {"neither the auditor nor the charter knows the rules", UNKNOWN_PACK,
     .faults = "verdict unknown, pack proof", .words = "not in force."},
    {"the rules ended yesterday", .policy = ADOPTED(ENDED_YESTERDAY), .faults = "pack proof"},
    {"the rules end today", .policy = ADOPTED(ENDS_TODAY), .faults = ""},
    {"the rules began on another day", .policy = ADOPTED(BEGAN_LATER), .faults = "fact proof",
     .words = "from another day"},
    {"the input leaves their first day out", NO_FIRST_DAY, .faults = "fact proof"},
    {"neither states a first day", NO_FIRST_DAY, .policy = ADOPTED(NO_BEGINNING), .faults = ""},
};
ROWS_CASE(the_rules_must_have_been_in_force, packs)

static const struct row usable_versions[] = {
    {"the old version was replaced a minute ago", .members = SECOND(60000, SAME, BOTH_LOWER),
     .faults = ""},
    {"it was replaced earlier", .members = SECOND(60001, SAME, ISSUER_LOWER),
     .faults = "fact proof"},
    {"both versions differ", .members = SECOND(0, ISSUER_LOWER, ISSUER_LOWER),
     .faults = "fact proof"},
    {"only a version that was not adopted yet agrees",
     .members = SECOND(0, ISSUER_LOWER, ISSUER_LOWER, SAME), .faults = "fact proof"},
    {"the new version has the issuer, and the old one the receiver",
     .members = SECOND(0, ISSUER_LOWER, RECEIVER_LOWER), .faults = ""},
    {"the new version has the receiver, and the old one the issuer",
     .members = SECOND(0, RECEIVER_LOWER, ISSUER_LOWER), .faults = ""},
    {"the new version has the first day, and the old one the rules in force",
     .policy = SECOND(0, BEGAN_LATER, ENDED_YESTERDAY), .faults = ""},
    {"the new version has the rules, and neither has their first day",
     .policy = SECOND(0, NO_BEGINNING, BEGAN_LATER), .faults = "fact proof"},
    {"the new version has the rules, and only the old one has their first day",
     .policy = SECOND(0, ENDED_YESTERDAY, BEGAN_LATER), .faults = ""},
    {"the auditor has only an older members document", .members = SECOND(60001, SAME, MISSING),
     .faults = "fact unknown", .words = "version 2 of the document members"},
    {"the auditor has no policy document", .policy = ADOPTED(MISSING),
     .faults = "pack unknown"},
    {"the auditor lacks the new version, and the old one agrees",
     .members = SECOND(0, SAME, MISSING), .faults = ""},
    {"the new version differs, and the auditor lacks the old one",
     .members = SECOND(0, MISSING, ISSUER_LOWER), .faults = "fact unknown",
     .words = "version 1"},
    {"the log names no version, and the oldest agrees",
     .members = UNSTATED(SAME, ISSUER_LOWER, ISSUER_LOWER), .faults = ""},
    {"the log names no version, and none agrees", .quality = UNSTATED(MISSING, ROUND_FAILED),
     .faults = "fact doubt"},
    {"the log names no version, and none has the rules", .policy = UNSTATED(OTHER_RULES),
     .faults = "pack doubt"},
    {"the log names no version, and the auditor has none", .members = UNSTATED(MISSING),
     .faults = ""},
    {"there may have been no quality document yet", NO_QUALITY, .quality = UNSTATED(SAME),
     .faults = ""},
};
ROWS_CASE(a_fact_is_false_only_if_no_usable_version_says_it, usable_versions)

static void
skim(struct replay_state *state, const Hr__ExchEntry *e)
{
    uint8_t bytes[128];
    replay_skim(state, (struct view){bytes, hr__exch_entry__pack(e, bytes)});
}

static void
skim_adoption(struct replay_state *state, const char *kind, uint64_t version, uint64_t at_ms)
{
    Hr__CharterAdopted adopted = HR__CHARTER_ADOPTED__INIT;
    Hr__ExchEntry e = HR__EXCH_ENTRY__INIT;
    adopted.at_ms = at_ms;
    adopted.kind = text_of(kind);
    adopted.version = version;
    e.what_case = HR__EXCH_ENTRY__WHAT_CHARTER_ADOPTED;
    e.charter_adopted = &adopted;
    skim(state, &e);
}

static void
only_the_adoption_of_a_document_changes_the_versions(void **state)
{
    const struct replay_state expected = {
        .kinds[CHARTER_QUALITY] = {.now = 7, .before = 4, .since_ms = 2000}};
    struct replay_state adopted = {0};
    uint8_t decision[HASH_BYTES] = {0};
    Hr__Undone undone = HR__UNDONE__INIT;
    Hr__ExchEntry e = HR__EXCH_ENTRY__INIT;
    (void)state;
    undone.decided = (ProtobufCBinaryData){sizeof decision, decision};
    e.what_case = HR__EXCH_ENTRY__WHAT_UNDONE;
    e.undone = &undone;

    skim_adoption(&adopted, "quality", 4, 1000);
    skim_adoption(&adopted, "quality", 7, 2000);
    skim_adoption(&adopted, "lookup-totals", 0, 3000);
    skim(&adopted, &e);
    assert_memory_equal(&adopted, &expected, sizeof expected);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_false_verdict_is_a_proof_only_under_the_same_contract),
        cmocka_unit_test(the_input_must_name_the_hospitals_of_its_entry),
        cmocka_unit_test(the_input_must_be_of_the_logged_item_or_of_its_whole),
        cmocka_unit_test(a_fact_must_be_what_the_adopted_document_says),
        cmocka_unit_test(the_rules_must_have_been_in_force),
        cmocka_unit_test(a_fact_is_false_only_if_no_usable_version_says_it),
        cmocka_unit_test(only_the_adoption_of_a_document_changes_the_versions),
    };
    return cmocka_run_group_tests(tests, set_up, tear_down);
}
