#include "node/exchange/lookup/sequel.h"

#include "node/exchange/lookup/fit.h"
#include "node/exchange/lookup/measurement.h"
#include "node/results/clinical/stated.h"
#include "node/results/clinical/subject.h"
#include "node/results/import/codes/examination.h"
#include "node/results/publish/paraffin.h"
#include "node/results/rules/assistance.h"
#include "proto/civil.h"
#include "proto/day.h"

enum {
    READING_DAYS = 30 /* how long after a study or specimen a reading is taken to be of it */
};

static int64_t
parse_ms(const char *time)
{
    struct civil civil;
    const bool is_known = civil_parse_rfc3339(text_view(time), &civil) == STATUS_OK;
    return is_known ? civil_unix_ms(&civil, CIVIL_CHINA_MIN) : 0;
}

static int64_t
examined_ms(struct result result)
{
    return parse_ms(together_examined_at(&result, 0));
}

int64_t
sequel_reported_ms(struct result result)
{
    const int64_t reported = parse_ms(together_reported_at(result.report));
    return reported != 0 ? reported : examined_ms(result);
}

/* Two systems may date one study a few hours apart, so `later` may be a little earlier. */
static bool
is_examined_within(struct result later, struct result earlier, int days)
{
    const int64_t gap_ms = examined_ms(later) - examined_ms(earlier);
    return gap_ms > -DAY_MS && gap_ms <= (int64_t)days * DAY_MS;
}

bool
sequel_applies(struct result result)
{
    const bool is_examination = strcmp(result.report->kind, "imaging") == 0 &&
                                !text_begins(text_view(result.item->code), "LAB.");
    return is_examination || subject_is_tissue(result.report, result.item);
}

static bool
is_named(struct result result, const char *words)
{
    return text_has_any(text_view(result.item->name), words) ||
           text_has_any(text_view(result.report->service), words);
}

/* Return whether a name speaks of a reading or a consultation.  It need not be a second one,
 * because a township calls a new study that is read elsewhere 远程会诊 or 远程读片. */
static bool
mentions_reading(struct result result)
{
    return strcmp(result.item->code, "PATH.CONSULT") == 0 ||
           is_named(result, "复阅|会诊|阅片|读片");
}

bool
sequel_is_named_reading(const struct policy_set *policy, struct result result)
{
    if (!sequel_applies(result) || !mentions_reading(result)) {
        return false;
    }
    return subject_is_tissue(result.report, result.item) ||
           (is_named(result, "复阅|外院") &&
            assistance_can_reread(policy_set_item(policy, result.item->code)));
}

/* ---- pathology ---- */

/* Return whether a result is made from a specimen that already has a diagnosis. */
static bool
is_further_work(struct result result)
{
    static const char codes[] = "PATH.IHC|PATH.SPECIAL_STAIN|PATH.IF|PATH.EM|PATH.FISH|"
                                "PATH.EBER|PATH.PDL1|PATH.BLOCK";
    return text_begins_any(text_view(result.item->code), codes) > 0 ||
           mentions_reading(result) || is_named(result, "免疫组化|补充");
}

static const char *
specimen_text(struct result result)
{
    const char *specimen = fit_specimen(result);
    return specimen[0] != '\0' ? specimen : result.report->body_site;
}

/* Words such as 蜡块 (paraffin block) or 组织 (tissue) fit any specimen. */
static bool
name_same_specimen(struct result a, struct result b)
{
    const struct view text = text_view(specimen_text(a));
    return text_is(text, specimen_text(b)) && (subject_sites(text) | subject_sides(text)) != 0;
}

/* The pathology number (病理号) may stand in either field. */
static bool
share_number(const Hr__Report *a, const Hr__Report *b)
{
    return stated_alike(a->accession, b->accession) ||
           stated_alike(a->accession, b->report_id) || stated_alike(a->report_id, b->accession);
}

static enum sequel
relate_tissue(struct result later, struct result earlier)
{
    /* One number may cover several containers, such as stomach and colon. */
    if (subject_is_elsewhere(later.report, later.item, earlier.report, earlier.item)) {
        return SEQUEL_UNRELATED;
    }
    if (share_number(later.report, earlier.report)) {
        return SEQUEL_REREADS;
    }

    if (!paraffin_may_follow(later, earlier) && !is_further_work(later)) {
        return SEQUEL_UNRELATED;
    }

    const bool has_other_number =
        later.report->accession[0] != '\0' && earlier.report->accession[0] != '\0' &&
        strcmp(later.report->institution, earlier.report->institution) == 0;
    const bool is_certain = name_same_specimen(later, earlier) && !has_other_number &&
                            is_examined_within(later, earlier, READING_DAYS);
    return is_certain ? SEQUEL_REREADS : SEQUEL_PERHAPS;
}

/* ---- examinations ---- */

static bool
leaves_place_open(const struct hr_item *item)
{
    return item->site_open || item->side == HR_SIDE_OPEN;
}

/* fit_compare reads an order's vertebrae only from its name, but a report may state them as its
 * site.  A report that states none is taken to have all. */
static bool
lacks_vertebra(struct result later, struct result earlier)
{
    const struct examination_source is = examination_source_of(later.report, later.item),
                                    was = examination_source_of(earlier.report, earlier.item);
    const uint32_t stated = examinations_read(&is).extent.vertebrae;
    return stated != 0 && (examinations_read(&was).extent.vertebrae & ~stated) != 0;
}

static uint64_t
stated_sides(struct result result)
{
    return subject_sides(text_view(subject_side_text(result.report, result.item)));
}

static uint64_t
stated_sites(struct result result)
{
    return subject_sites(text_view(subject_site_text(result.report, result.item)));
}

/* Without a code, only the sides and sites that the reports state tell what they cover. */
static bool
includes_stated_place(struct result later, struct result earlier)
{
    const uint64_t sides = stated_sides(later);
    return (sides == stated_sides(earlier) || sides == SUBJECT_BOTH) &&
           (stated_sites(earlier) & ~stated_sites(later)) == 0;
}

/* Return whether `later` would satisfy an order of exactly what `earlier` examined. */
static bool
covers(const struct policy_set *policy, struct result later, struct result earlier)
{
    static const char *const side_words[] = {"", "left", "right", "both"};
    const struct hr_item *was = policy_set_item(policy, earlier.item->code);
    const struct hr_item *is = policy_set_item(policy, later.item->code);
    const bool has_same_name = stated_alike(later.item->name, earlier.item->name);
    if (was == NULL || is == NULL) {
        return has_same_name && includes_stated_place(later, earlier) &&
               !lacks_vertebra(later, earlier);
    }

    const bool is_stated_alike =
        was == is && has_same_name && strcmp(later.report->side, earlier.report->side) == 0 &&
        strcmp(later.report->body_site, earlier.report->body_site) == 0 &&
        strcmp(later.item->specimen_site, earlier.item->specimen_site) == 0;
    if (is_stated_alike && !leaves_place_open(was)) {
        return true;
    }

    /* A narrower or wider code will do only if it differs in a side or site that is compared
     * below.  A chest film that states no view is the standing one too. */
    const enum hr_answer answer = hr_catalog_answer(policy_set_catalog(policy), was, is);
    if (answer != HR_ANSWERS_SAME && answer != HR_ANSWERS_CONTAINS &&
        !(answer == HR_ANSWERS_KIND && leaves_place_open(was)) &&
        !(answer == HR_ANSWERS_PERHAPS &&
          (leaves_place_open(is) || strcmp(earlier.item->code, "DR.CHEST.PA") == 0))) {
        return false;
    }

    const bool side_matters = leaves_place_open(was) || fit_sides(policy, later) != 0;
    const struct order_subject order = {
        .side = side_matters ? side_words[fit_sides(policy, earlier)] : "",
        .site = was->site_open ? subject_site_text(earlier.report, earlier.item) : "",
        .specimen = "",
        .name = earlier.item->name};
    return fit_compare(policy, earlier.item->code, &order, later).fit == FIT_FITS &&
           !lacks_vertebra(later, earlier);
}

/* A reading that is named only 影像复阅 may be of any study of radiology or nuclear medicine.
 */
static bool
could_be_reading_of(const struct policy_set *policy, struct result reading, struct result study)
{
    const struct examination_source of_reading =
        examination_source_of(reading.report, reading.item);
    struct examination_source of_study = examination_source_of(study.report, study.item);
    of_study.modality = study.item->code;

    const struct examinations read = examinations_read(&of_reading),
                              done = examinations_read(&of_study);
    const bool has_images = assistance_can_reread(policy_set_item(policy, study.item->code));
    return (has_images || !read.lacks_modality) && examinations_could_be(&done, &read);
}

static enum sequel
relate_examinations(const struct policy_set *policy, struct result later, struct result earlier)
{
    /* An ECG or an ultrasound is made anew, whatever its name says. */
    const bool may_be_reading =
        mentions_reading(later) &&
        assistance_can_reread(policy_set_item(policy, later.item->code));
    if (stated_alike(later.report->study_uid, earlier.report->study_uid)) {
        if (covers(policy, later, earlier) || (may_be_reading && later.item->code[0] == '\0')) {
            return SEQUEL_REREADS;
        }

        /* A hospital may report each body part of one study by itself. */
        const bool is_other_part = !may_be_reading && strcmp(later.report->institution,
                                                             earlier.report->institution) == 0;
        return is_other_part ? SEQUEL_UNRELATED : SEQUEL_PERHAPS;
    }

    if (!may_be_reading) {
        const bool repeats =
            examined_ms(later) > examined_ms(earlier) && covers(policy, later, earlier);
        return repeats ? SEQUEL_REPEATS : SEQUEL_UNRELATED;
    }

    if (!is_examined_within(later, earlier, READING_DAYS)) {
        return SEQUEL_UNRELATED;
    }
    if (covers(policy, later, earlier)) {
        return sequel_is_named_reading(policy, later) ? SEQUEL_REREADS : SEQUEL_PERHAPS;
    }
    return could_be_reading_of(policy, later, earlier) ? SEQUEL_PERHAPS : SEQUEL_UNRELATED;
}

/* ---- both ---- */

static bool
are_of_one_report(const Hr__Report *a, const Hr__Report *b)
{
    return a == b || (stated_alike(a->report_id, b->report_id) &&
                      strcmp(a->institution, b->institution) == 0 &&
                      strcmp(a->examined_at, b->examined_at) == 0 &&
                      strcmp(a->reported_at, b->reported_at) == 0);
}

/* Reports that have only a day may tie.  The further work then counts as the later one. */
static bool
is_reported_later(struct result later, struct result earlier)
{
    const int64_t gap_ms = sequel_reported_ms(later) - sequel_reported_ms(earlier);
    const bool is_further = (is_further_work(later) && !is_further_work(earlier)) ||
                            (paraffin_is_frozen(earlier) && !paraffin_is_frozen(later));
    return gap_ms > 0 || (gap_ms == 0 && is_further);
}

enum sequel
sequel_of(const struct policy_set *policy, struct result later, struct result earlier)
{
    const bool is_tissue = subject_is_tissue(earlier.report, earlier.item);
    if (!sequel_applies(later) || !sequel_applies(earlier) ||
        is_tissue != subject_is_tissue(later.report, later.item) ||
        are_of_one_report(later.report, earlier.report)) {
        return SEQUEL_UNRELATED;
    }

    /* A repeat is later by its examination, and a reading by its report. */
    const enum sequel found =
        is_tissue ? relate_tissue(later, earlier) : relate_examinations(policy, later, earlier);
    return sequel_is_reading(found) && !is_reported_later(later, earlier) ? SEQUEL_UNRELATED
                                                                          : found;
}

bool
sequel_is_possible(const struct policy_set *policy, const struct hr_item *later,
                   const struct hr_item *earlier)
{
    if (later == NULL || earlier == NULL || earlier->kind == HR_LAB ||
        later->kind != earlier->kind) {
        return false;
    }
    return earlier->kind == HR_PATHOLOGY ||
           hr_catalog_answer(policy_set_catalog(policy), earlier, later) != HR_ANSWERS_NOT;
}
