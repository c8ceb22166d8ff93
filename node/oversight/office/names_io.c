#include "node/oversight/office/names_io.h"

#include "proto/base.h"

#include "node/oversight/audit/form.h"
#include "node/oversight/figures/figures_io.h"
#include "proto/list.h"
#include "proto/page.h"

static const char *const words[][2] = {
    {"lab", N_("Laboratory tests")},
    {"dr", "DR"},
    {"ct", "CT"},
    {"mr", "MR"},
    {"other", N_("Other examinations")},
    {"NEG.CONDITION_CHANGED", N_("Condition changed")},
    {"NEG.EMERGENCY", N_("Emergency care")},
    {"NEG.EXPIRED", N_("Result too old")},
    {"NEG.FORENSIC", N_("Forensic or disability assessment")},
    {"NEG.IMAGE_INADEQUATE", N_("Images inadequate for diagnosis")},
    {"NEG.MAJOR_DECISION", N_("Before surgery or transfusion")},
    {"NEG.OTHER", N_("Other need")},
    {"NEG.PATIENT_REQUEST", N_("Patient's request")},
    {"NEG.RAPID_CHANGE", N_("Value changes quickly")},
    {"NEG.RESULT_MISMATCH", N_("Result does not fit the symptoms")},
    {"NEG.SERIAL_COMPARISON", N_("Serial comparison")},
    {"CLINICAL", N_("Clinical need")},
    {"SIGNED_NEED", N_("Signed by a senior physician")},
    {FIGURES_ADVISED, N_("Advised by the page")},
    {FIGURES_NOT_NEEDED, N_("The rules need no reason")},
    {FIGURES_NOT_JUDGED, N_("Not judged: rule pack missing")},
    {FIGURES_NO_REASON, N_("No reason given")},
    {FIGURES_NO_NOTE, N_("Required note missing")},
    {FIGURES_NOT_ACCEPTED, N_("Reason not accepted")}};

static void
set(char out[OFFICE_TEXT_CHARS], const char *text)
{
    text_show(text_view(text), out, OFFICE_TEXT_CHARS);
}

/* Return the translated label of a hospital level such as "tertiary", or "" if it has none.
 * The string is static. */
static const char *
office_level(const char *level)
{
    if (strcmp(level, "tertiary") == 0) {
        return _("Level 3");
    }
    if (strcmp(level, "secondary") == 0) {
        return _("Level 2");
    }
    return strcmp(level, "primary") == 0 ? _("Level 1") : "";
}

static void
name_hospital(const struct overview *overview, int32_t month, struct office_row *row)
{
    const struct overview_hospital *hospital = overview_hospital(overview, row->key);
    if (hospital != NULL && hospital->name[0] != '\0') {
        set(row->name, overview_listing(overview, hospital, month).name);
        set(row->aside, office_level(overview_listing(overview, hospital, month).level));
    } else if (json_has_text(overview->elsewhere, row->key)) {
        set(row->name, json_text(overview->elsewhere, row->key));
    }
}

/* Name a department's row, preferably from the uploaded table. */
static void
name_department(const json_t *table, struct office_row *office_row)
{
    const json_t *row = office_list_find(table, office_row->key);
    office_row->exempt = !office_department_is_ranked(row, office_row->key);
    office_row->unnamed = row == NULL;
    if (row != NULL) {
        set(office_row->name, office_list_cell(row, OFFICE_VALUE));
    } else if (form_field(office_row->key)[0] != '\0') {
        snprintf(office_row->name, sizeof office_row->name, "%s %s",
                 form_field(office_row->key), office_row->key);
    }
}

static void
name_person(const json_t *table, const char *staff, struct office_row *office_row)
{
    const json_t *row = staff[0] == '\0' ? NULL : office_list_find(table, staff);
    text_show(text_view(staff), office_row->code, sizeof office_row->code);
    office_row->unnamed = row == NULL && staff[0] != '\0';
    const char *number = staff[0] != '\0' ? staff : _("Staff number not known");
    set(office_row->name, row != NULL ? office_list_cell(row, OFFICE_VALUE) : number);
    set(office_row->aside, office_list_cell(row, OFFICE_EXTRA));
}

static void
name_item(const struct policy_set *policy, struct office_row *row)
{
    const struct hr_item *item = policy_set_item(policy, row->key);
    if (item != NULL) {
        const struct hr_text name =
            words_english() && item->name_en.size > 0 ? item->name_en : item->name_zh;
        text_show((struct view){(const uint8_t *)name.bytes, name.size}, row->name,
                  sizeof row->name);
    }
}

/* An alliance has only an ID, so name its hospitals beside it. */
static void
name_alliance(const struct office_view *view, struct office_row *row)
{
    struct page members = {0};
    for (size_t i = 0; i < view->member_count && members.size < sizeof row->aside; i++) {
        if (json_flag(json_object_get(view->alliances, view->members[i].code), row->key)) {
            page_put(&members, "%s%s", members.size == 0 ? "" : _("; "), view->members[i].name);
        }
    }

    char *text = page_take(&members);
    const bool is_cut = strlen(text) >= sizeof row->aside;
    const size_t shown =
        text_show(text_view(text), row->aside, sizeof row->aside - (is_cut ? 3 : 0));
    snprintf(row->aside + shown, sizeof row->aside - shown, "%s", is_cut ? "..." : "");
    free(text);
}

void
office_name(const struct office_names *names, enum office_key key, const char *value,
            const char *staff, struct office_row *row)
{
    snprintf(row->key, sizeof row->key, "%s", value);
    snprintf(row->code, sizeof row->code, "%s", value);
    set(row->name, value);
    row->aside[0] = '\0';
    if (value[0] == '\0' && key == OFFICE_ALLIANCE) {
        set(row->name, _("In no alliance"));
        row->exempt = true;
    } else if (value[0] == '\0') {
        set(row->name, key == OFFICE_REASON ? _("Not repeated") : _("Not stated"));
        row->exempt = true;
    } else if (key == OFFICE_HOSPITAL) {
        name_hospital(names->overview, names->view->month, row);
    } else if (key == OFFICE_CITY) {
        snprintf(row->name, sizeof row->name, _("City %s"), value);
        set(row->aside, json_text(names->overview->auditors, value));
    } else if (key == OFFICE_ALLIANCE) {
        name_alliance(names->view, row);
    } else if (key == OFFICE_DEPARTMENT) {
        name_department(names->view->lists[OFFICE_DEPARTMENTS], row);
    } else if (key == OFFICE_PERSON) {
        name_person(names->view->lists[OFFICE_PHYSICIANS], staff, row);
    } else if (key == OFFICE_ITEM) {
        name_item(names->policy, row);
    } else {
        row->exempt = true;
        set(row->name, list_label(words, sizeof words / sizeof *words, value, value));
    }
}
