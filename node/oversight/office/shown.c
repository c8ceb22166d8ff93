#include "node/oversight/office/shown.h"

#include "node/oversight/office/problems.h"

static struct office_text
time_of(const json_t *record, const char *name)
{
    const int64_t at_s = json_number(record, name);
    return at_s == 0 ? (struct office_text){""} : office_time(at_s);
}

json_t *
office_shown(const json_t *record)
{
    json_t *corrections = json_object_get(record, "corrections");
    const bool is_table = json_object_get(record, "rows") != NULL;
    /* clang-format off */
    return json_pack(
        "{s:s,s:s,s:s,s:s,s:s,s:s,s:s,s:s,s:s,s:s,s:s,s:s,s:O?,s:I}",
        N_("Responsible"), json_text(record, "who"),
        N_("Deadline"), json_text(record, "due"),
        N_("The text"), json_text(record, "text"),
        N_("Explanation and measures"), json_text(record, "measure"),
        N_("Progress"), problem_state_name(problem_state(record)),
        N_("Compiled by"), json_text(record, "compiled_by"),
        N_("Checked by"), json_text(record, "checked_by"),
        N_("Contact telephone"), json_text(record, "telephone"),
        N_("Remark"), json_text(record, "remark"),
        N_("The time of issue"), time_of(record, "issued").text,
        N_("The time of handing in"), time_of(record, "submitted").text,
        N_("The time of the upload"), time_of(record, "uploaded").text,
        N_("The corrected figures"), json_object_size(corrections) > 0 ? corrections : NULL,
        N_("The table's rows"), is_table ? json_number(record, "revision") : 0);
    /* clang-format on */
}
