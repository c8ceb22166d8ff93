#include "node/results/import/remap_job.h"

#include "node/results/import/losses.h"
#include "proto/civil.h"
#include "proto/json/json_set.h"

bool
remap_job_is_running(const struct remap_job *job)
{
    return job->stage > REMAP_NONE && job->stage < REMAP_UNCONFIRMED;
}

static bool
is_holding(const struct remap_job *job, const struct remap_facts *facts)
{
    return job->stage == REMAP_UNCONFIRMED && job->mappings == facts->mappings;
}

/* This counts the changes of the patient tables, and is never 0. */
static int64_t
tables_edition(const struct remap_facts *facts)
{
    return facts->edition - facts->mappings + 1;
}

bool
remap_job_is_superseded(const struct remap_job *job, const struct remap_facts *facts)
{
    const bool has_new_rows = job->stamp != facts->stamp && facts->has_unexplained;
    if (job->updated_s != facts->updated_s) {
        return true;
    }

    /* A long job is not begun anew for a first mapping, because those may come daily. */
    if (remap_job_is_running(job)) {
        const bool is_long = job->compares_all || job->only_adds;
        return job->mappings != facts->mappings || (!is_long && has_new_rows);
    }
    return has_new_rows || (facts->is_remapped && !is_holding(job, facts));
}

static void
begin(struct remap_job *job, const struct remap_facts *facts, bool compares_all)
{
    const struct remap_job before = *job;
    *job = (struct remap_job){.stage = REMAP_COMPARING,
                              .edition = facts->edition,
                              .mappings = facts->mappings,
                              .stamp = facts->stamp,
                              .updated_s = facts->updated_s,
                              .compares_all = compares_all,
                              .reads_aside = compares_all || facts->is_aside_unchecked ||
                                             before.updated_s != facts->updated_s ||
                                             (before.only_adds && before.stage != REMAP_DONE),
                              .tables = before.tables,
                              .position = facts->size,
                              .top = facts->size};

    /* Only a comparison of all reports can tell again which are left. */
    if (!compares_all && facts->awaits_resending) {
        job->left = before.left;
        memcpy(job->left_leaves, before.left_leaves, sizeof job->left_leaves);
    }
}

bool
remap_job_renew(struct remap_job *job, const struct remap_facts *facts, struct remap_wish wish,
                bool has_consents)
{
    const bool is_released =
        wish.releases_any || (is_holding(job, facts) && wish.releases_edition == job->edition);
    const bool is_under_way =
        remap_job_is_running(job) && job->compares_all && job->edition == facts->edition;
    const bool has_missed_moves = wish.applies_tables && job->unmoved > 0;
    if (wish.applies_tables) {
        job->tables = tables_edition(facts);
    }
    if (is_released || has_missed_moves || (wish.is_asked && !is_under_way)) {
        begin(job, facts, facts->is_changed || facts->is_assumed || facts->awaits_resending);
        if (is_released) {
            job->released = wish.releases_any ? facts->edition : wish.releases_edition;
        }
        return true;
    }
    if (!remap_job_is_superseded(job, facts)) {
        return false;
    }

    const bool follows_update =
        job->updated_s != facts->updated_s || (job->only_adds && is_holding(job, facts));
    const bool only_adds = follows_update && !(has_consents && facts->is_remapped);
    begin(job, facts, facts->is_remapped && !only_adds);
    job->only_adds = only_adds;
    return true;
}

void
remap_job_end_stage(struct remap_job *job, const struct remap_facts *facts, int64_t size)
{
    const bool holds_few = job->stage == REMAP_COMPARING && job->held > 0 && !job->only_adds &&
                           !losses_are_many(job->held, job->compared);
    if (holds_few) {
        job->stage = REMAP_RELEASING;
        job->floor = job->held_floor;
        job->position = job->held_top;
        job->held = 0;
    } else if (job->has_appended) {
        job->stage = REMAP_FOLLOWING;
        job->floor = job->top;
        job->position = job->top = size;
        job->has_appended = false;
    } else {
        const bool waits = job->held > 0 || (job->only_adds && facts->is_remapped);
        job->stage = waits ? REMAP_UNCONFIRMED : REMAP_DONE;
    }
}

/* Whether the losses have been counted, and were few. */
static bool
has_passed_guard(const struct remap_job *job)
{
    return job->stage != REMAP_COMPARING && job->held == 0 && !job->only_adds;
}

bool
remap_job_may_move(const struct remap_job *job, const struct remap_facts *facts)
{
    return job->tables == tables_edition(facts) && !job->only_adds;
}

bool
remap_job_may_unmap(const struct remap_job *job)
{
    return job->released != 0 || has_passed_guard(job);
}

bool
remap_job_may_withdraw(const struct remap_job *job, const struct remap_facts *facts)
{
    return job->released == facts->edition || has_passed_guard(job);
}

/* ---- storing ---- */

/* clang-format off */
#define NUMBERS(X) \
    X(stage) X(edition) X(mappings) X(stamp) X(updated_s) X(compares_all) X(reads_aside) \
    X(only_adds) X(released) X(floor) X(position) X(top) X(has_appended) X(day) X(compared) \
    X(corrected) X(withdrawn) X(held) X(held_floor) X(held_top) X(refusing) X(results) \
    X(unmapped) X(aside_gained) X(left) X(tables) X(unmoved)
/* clang-format on */

json_t *
remap_job_encode(const struct remap_job *job)
{
    json_t *stored = json_object(), *leaves = json_array_in(stored, "left_leaves");
#define PUT(name) json_set_number(stored, #name, (json_int_t)job->name);
    NUMBERS(PUT)
#undef PUT
    json_set_text(stored, "held_code", job->held_code);
    for (size_t i = 0; i < job->left && i < REMAP_LEFT_NAMED; i++) {
        json_array_append_new(leaves, json_integer(job->left_leaves[i]));
    }
    return stored;
}

struct remap_job
remap_job_decode(const json_t *stored)
{
    struct remap_job job = {0};
#define GET(name) job.name = (typeof(job.name))json_number(stored, #name);
    NUMBERS(GET)
#undef GET
    snprintf(job.held_code, sizeof job.held_code, "%s", json_text(stored, "held_code"));
    const json_t *leaves = json_object_get(stored, "left_leaves");
    for (size_t i = 0; i < REMAP_LEFT_NAMED; i++) {
        job.left_leaves[i] = json_integer_value(json_array_get(leaves, i));
    }

    const bool is_sound = job.stage <= REMAP_DONE && job.floor >= 0 && job.position >= 0 &&
                          job.top >= 0 && job.held_floor >= 0 && job.held_top >= 0 &&
                          job.day <= UINT16_MAX;
    return is_sound ? job : (struct remap_job){0};
}

/* ---- wording ---- */

void
remap_job_put_counts(struct page *page, const struct remap_job *job)
{
    if (!remap_job_is_running(job)) {
        page_put(page, _("Published reports: %u corrected, %u withdrawn."), job->corrected,
                 job->withdrawn);
        return;
    }

    page_put(page,
             _("Huren is applying the mappings to the published reports, the newest first. So "
               "far: %u corrected, %u withdrawn."),
             job->corrected, job->withdrawn);
    if (job->day != 0) {
        const struct civil day = civil_from_days((int32_t)job->day);
        page_put(page, _(" It has reached the reports of %04d-%02d-%02d."), (int)day.year,
                 (int)day.month, (int)day.day);
    }
}

void
remap_job_put_unconfirmed(struct page *page, const struct remap_job *job)
{
    if (job->only_adds) {
        page_put(
            page, "%s",
            _("Since the update, Huren has only added missing items. The code map, a patient "
              "table or this release also changes published reports in other ways, and "
              "other hospitals see those as they were until you apply that."));
        return;
    }
    page_put(page,
             _("%u published reports would lose an item or be withdrawn, by a change of the "
               "code map or a patient table that nobody has confirmed. Other hospitals still "
               "see them as they were. Undo the change, or confirm it."),
             job->held);
    if (job->held_code[0] != '\0') {
        page_put(page, _(" The changed codes include %s."), job->held_code);
    }
}

void
remap_job_put_unmoved(struct page *page, const struct remap_job *job)
{
    page_put(page,
             _("A changed patient table concerns %u published reports. They stay with their "
               "present patients until you apply that change in its own task."),
             job->unmoved);
}
