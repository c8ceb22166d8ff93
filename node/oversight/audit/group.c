#include "node/oversight/audit/group.h"

#include "proto/base.h"

#include "node/oversight/audit/trail/trail.h"

/* Extract the institution code from `place`, which is NETWORK/INSTITUTION or the name of a
 * log. */
static void
institution_of(const char *place, char out[INSTITUTION_CHARS_MAX + 1])
{
    const char *slash = strchr(place, '/');
    const char *name = slash == NULL ? "" : slash + 1;
    snprintf(out, INSTITUTION_CHARS_MAX + 1, "%.*s", (int)strcspn(name, "/"), name);
}

/* Write the month that a finding belongs to: its "month" if it has one, or else the month in
 * which it happened.  Without a plausible date, use the month in which it was found. */
static void
month_of(const json_t *finding, char out[8])
{
    if (json_has_text(finding, "month")) {
        text_show(text_view(json_text(finding, "month")), out, 8);
        return;
    }
    const int64_t happened_s = json_number(finding, "happened");
    const int64_t seen_s = (uint32_t)json_number(finding, "seen");
    const bool is_dated = happened_s > 0 && happened_s < seen_s;
    trail_month_name(trail_month_of((is_dated ? happened_s : seen_s) * 1000), out);
}

struct finding_group
finding_group_of(const json_t *finding)
{
    struct finding_group group;
    const char *kind = json_text(finding, "finding");
    const enum trail_code code = trail_code_of(kind);
    month_of(finding, group.month);
    institution_of(json_text(finding, json_has_text(finding, "hospital") ? "hospital" : "log"),
                   group.hospital);
    snprintf(group.former_id, sizeof group.former_id, "%.7s-%.64s-%.20s", group.month,
             group.hospital, kind);

    /* A missing entry is the fault of the log that lacks it. */
    if (code == TRAIL_UNASKED || code == TRAIL_UNANSWERED || code == TRAIL_DOUBTED) {
        institution_of(json_text(json_object_get(finding, "other"), "log"), group.hospital);
    }

    const json_t *repeat = json_object_get(finding, "repeat");
    if (repeat != NULL) {
        month_of(repeat, group.month);
        institution_of(json_text(repeat, "hospital"), group.hospital);
        kind = json_flag(repeat, "counted") ? kind : "uncounted";
    }

    group.kind = kind;

    if (json_says(finding, "grade", "proof")) {
        snprintf(group.id, sizeof group.id, "%.16s", json_text(finding, "id"));
    } else {
        snprintf(group.id, sizeof group.id, "%.7s-%.64s-%.20s", group.month, group.hospital,
                 kind);
    }
    return group;
}

bool
finding_is_improper_repeat(const json_t *finding)
{
    return strcmp(finding_group_of(finding).kind, "reason") == 0;
}
