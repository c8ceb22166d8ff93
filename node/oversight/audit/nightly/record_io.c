#include "node/oversight/audit/nightly/record_io.h"

#include "proto/base.h"

#include "node/oversight/audit/nightly/nightly_io.h"
#include "proto/json/json_set.h"

struct record_name
record_name(int32_t month, const char *ending)
{
    struct record_name name;
    char digits[8];
    trail_month_name(month, digits);
    snprintf(name.text, sizeof name.text, "months/%s.%.8s", digits, ending);
    return name;
}

json_t *
record_of_month(const char *home, int32_t month)
{
    return nightly_read(home, record_name(month, "json").text);
}

void
record_add(json_t *hospitals, const char *hospital, const struct night_sums *sums)
{
    const uint64_t *count = sums->cases.count;
    const struct {
        const char *name;
        uint64_t value;
    } members[] = {{"recognized", count[TRAIL_HEEDED]},
                   {"justified", count[TRAIL_JUSTIFIED]},
                   {"violations", count[TRAIL_VIOLATION]},
                   {"unrecorded", count[TRAIL_UNRECORDED]},
                   {"unprompted", count[TRAIL_UNPROMPTED]},
                   {"item_checksum", sums->cases.by_item},
                   {"department_checksum", sums->cases.by_department},
                   {"outcomes", sums->outcomes},
                   {"asked", sums->asked},
                   {"unanswered", sums->unanswered}};
    json_t *object = json_object_in(hospitals, hospital);
    for (size_t i = 0; i < sizeof members / sizeof *members; i++) {
        /* Add modulo 2^32: the checksums are meant to wrap, and no monthly count comes near
         * that limit. */
        const uint32_t sum =
            (uint32_t)((uint64_t)json_number(object, members[i].name) + members[i].value);
        json_set_number(object, members[i].name, sum);
    }
}

int64_t
record_closed_s(const json_t *record)
{
    const int64_t first_s = json_number(record, "first_closed");
    return first_s == 0 && json_flag(record, "closed") ? json_number(record, "audited")
                                                       : first_s;
}
