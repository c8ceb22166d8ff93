#include "node/oversight/office/findings.h"

#include "node/oversight/audit/explanation.h"
#include "node/oversight/audit/group.h"

enum status
findings_add(struct office_view *view, bool commission, const json_t *group)
{
    const json_t *example = json_object_get(group, "example");
    const struct finding_group finding_group = finding_group_of(example);
    int32_t month;
    if (!commission && office_member(view, finding_group.hospital) == NULL) {
        return STATUS_OK;
    }

    if (!office_month_read(finding_group.month, &month)) {
        month = office_month_of(json_number(group, "seen"));
    }

    json_t *text = json_sprintf(_("%s: %s (cases: %s)"), office_month(month).text,
                                trail_code_words(finding_group.kind),
                                office_number((uint64_t)json_number(group, "count")).text);
    json_t *problem = json_pack(
        "{s:s,s:s,s:s,s:i,s:o,s:s,s:s,s:b,s:I,s:I,s:I}", "finding", finding_group.kind, "key",
        finding_group.hospital, "who", office_member_name(view, finding_group.hospital),
        "month", month, "text", text, "state", json_text(example, "state"), "measure",
        json_text(json_object_get(group, "carrier"), "note"), "proven",
        json_says(example, "grade", "proof"), "seen", json_number(group, "seen"), "revision",
        json_number(group, "revision"), "findings", json_number(group, "findings"));
    json_set_text(problem, "meaning", finding_sentence(trail_code_of(finding_group.kind)));
    return json_object_set_new(view->problems, json_text(group, "id"), problem) == 0
               ? STATUS_OK
               : STATUS_NO_MEMORY;
}
