#include "node/results/worklist/joint.h"

#include "node/results/publish/identity.h"
#include "proto/pbcheck.h"
#include "proto/report.h"

void
joint_begin(struct joint *joint, const struct imported *first)
{
    *joint = (struct joint){.imported = *first, .report = *first->report};
    joint->imported.report = &joint->report;
    joint->report.items = xcalloc(REPORT_ITEMS_MAX, sizeof(Hr__Item *));
    for (size_t i = 0; i < first->report->n_items; i++) {
        joint->report.items[i] = first->report->items[i];
    }
}

/* Whether `later` says nothing about its results that they cannot take with them. */
static bool
has_same_heading(const Hr__Report *first, const Hr__Report *later)
{
    const char *const pairs[][2] = {{first->kind, later->kind},
                                    {first->findings, later->findings},
                                    {first->impression, later->impression},
                                    {first->note, later->note}};
    for (size_t i = 0; i < sizeof pairs / sizeof *pairs; i++) {
        if (pairs[i][1][0] != '\0' && strcmp(pairs[i][0], pairs[i][1]) != 0) {
            return false;
        }
    }
    return first->held == later->held && later->n_attachments == 0;
}

static bool
is_verified(const struct imported *imported)
{
    return (imported->action == IMPORT_PUBLISH || imported->unnamed) &&
           text_is_any(text_view(imported->report->status), "final|corrected");
}

/* Give the joint report the time of `later` if that is the latest.  Each result keeps its own.
 */
static void
take_time(Hr__Report *report, const Hr__Report *later)
{
    if (identity_version(later, 0).first_s <= identity_version(report, 0).first_s) {
        return;
    }
    for (size_t i = 0; i < report->n_items; i++) {
        if (report->items[i]->reported_at[0] == '\0') {
            report->items[i]->reported_at = report->reported_at;
        }
    }
    report->reported_at = later->reported_at;
}

bool
joint_add(struct joint *joint, const struct imported *later)
{
    static char corrected[] = "corrected";
    Hr__Report *report = &joint->report;
    const bool voids_rows = later->action == IMPORT_WITHDRAW && !later->whole;
    const bool has_room = report->n_items + later->report->n_items <= REPORT_ITEMS_MAX;
    if (!is_verified(&joint->imported) || !(is_verified(later) || voids_rows) || !has_room ||
        !has_same_heading(report, later->report)) {
        return false;
    }

    struct pb_box *box = xmalloc(sizeof *box);
    joint->boxes = xrealloc(joint->boxes, (joint->box_count + 1) * sizeof(struct pb_box *));
    joint->boxes[joint->box_count++] = box;
    uint8_t *bytes = xmalloc(hr__report__get_packed_size(later->report) + 1);
    const struct view packed = {bytes, hr__report__pack(later->report, bytes)};
    const enum status st = pb_open(box, &hr__report__descriptor, packed, REPORT_BYTES_MAX);
    free(bytes);
    if (st != STATUS_OK) {
        return false;
    }

    const Hr__Report *copy = box->message;
    take_time(report, copy);
    for (size_t i = 0; i < copy->n_items; i++) {
        Hr__Item *item = copy->items[i];
        if (item->collected_at[0] == '\0' &&
            strcmp(copy->examined_at, report->examined_at) != 0) {
            item->collected_at = copy->examined_at;
        }
        if (item->specimen[0] == '\0' && strcmp(copy->specimen, report->specimen) != 0) {
            item->specimen = copy->specimen;
        }
        if (item->service_code[0] == '\0' && strcmp(copy->service, report->service) != 0) {
            item->service_code = copy->service;
        }
        report->items[report->n_items++] = item;
    }
    if (strcmp(copy->status, "final") != 0) {
        report->status = corrected;
    }
    joint->imported.uncoded |= later->uncoded;
    return true;
}

void
joint_end(struct joint *joint)
{
    for (size_t i = 0; i < joint->box_count; i++) {
        pb_close(joint->boxes[i]);
        free(joint->boxes[i]);
    }
    free(joint->boxes);
    free(joint->report.items);
}
