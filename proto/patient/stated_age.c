#include "proto/patient/stated_age.h"

#include "proto/civil.h"

enum {
    TEXT_BYTES = 64,
    YEARS_MAX = 130,
    TOLERATED_YEARS = 2,
    STALE_YEARS = 12,
    ADULT_YEARS = 18
};

/* Return the last step of a path, without separators and without words such as "patient". */
static struct view
bare_name(struct view name, uint8_t out[TEXT_BYTES])
{
    size_t count = 0;
    for (size_t i = 0; i < name.count; i++) {
        if (name.bytes[i] == '/' || name.bytes[i] == '.') {
            count = 0;
        } else if (strchr(" _-@", name.bytes[i]) == NULL && count < TEXT_BYTES) {
            out[count++] = name.bytes[i];
        }
    }
    const struct view bare = {out, count};
    return view_from(bare,
                     text_begins_any(bare, "患者|病人|受检者|就诊|检查时|patient|pat|br"));
}

bool
stated_age_is_named(struct view name)
{
    uint8_t bare[TEXT_BYTES];
    return text_is_any(bare_name(name, bare), "年龄|年齡|年龄(岁)|年龄（岁）|age|nl|nianling");
}

bool
stated_age_unit_is_named(struct view name)
{
    uint8_t bare[TEXT_BYTES];
    return text_begins_any(bare_name(name, bare), "年龄单位|年龄类型|ageunit|agetype|nldw") > 0;
}

/* Return how many of a unit make a year: 1 for an empty unit, and 0 for an unknown one. */
static uint32_t
per_year(struct view unit)
{
    static const struct {
        const char *words;
        uint32_t count;
    } units[] = {{"岁|歲|周岁|虚岁|年|y|a", 1},
                 {"分|min", 365 * 24 * 60},
                 {"月|个月|m", 12},
                 {"周|w", 52},
                 {"天|日|d", 365},
                 {"小时|时|h", 365 * 24}};
    for (size_t i = 0; i < sizeof units / sizeof *units; i++) {
        if (text_begins_any(unit, units[i].words) > 0) {
            return units[i].count;
        }
    }
    return unit.count == 0 ? 1 : 0;
}

struct stated_age
stated_age_read(struct view text, struct view unit)
{
    char narrow[TEXT_BYTES] = "";
    uint32_t number;
    text = text_trim(text);
    if (text.count == 0 || text.count >= sizeof narrow) {
        return (struct stated_age){0};
    }

    narrow[text_narrow(text, (uint8_t *)narrow)] = '\0';
    const struct view whole = {(const uint8_t *)narrow, strspn(narrow, "0123456789")};
    if (!text_to_u32(whole, &number)) {
        return (struct stated_age){.known = text_is_any(text, "新生儿|初生|婴儿|<1岁|<1天")};
    }

    const struct view own_unit = text_trim(text_view(narrow + strspn(narrow, "0123456789.")));
    const uint32_t count = per_year(own_unit.count > 0 ? own_unit : text_trim(unit));
    const bool is_zero_alone = count == 1 && narrow[strspn(narrow, "0.")] == '\0';
    if (count == 0 || is_zero_alone || number / count > YEARS_MAX) {
        return (struct stated_age){0};
    }
    return (struct stated_age){true, number / count};
}

enum age_fit
stated_age_fit(struct stated_age age, const char *type, const char *value,
               const char *birth_date, const char *examined_at)
{
    enum { CARD_CHARS = 18, BIRTH_AT = 6, BIRTH_CHARS = 8, DAY_CHARS = 10 };
    struct civil born, day, stated;
    if (!age.known || strcmp(type, "RI") != 0 || strlen(value) != CARD_CHARS ||
        civil_parse((struct view){(const uint8_t *)value + BIRTH_AT, BIRTH_CHARS}, &born) !=
            STATUS_OK ||
        civil_parse_rfc3339(
            (struct view){(const uint8_t *)examined_at, strnlen(examined_at, DAY_CHARS)},
            &day) != STATUS_OK) {
        return AGE_FITS;
    }

    const bool before_birthday = day.month * 100 + day.day < born.month * 100 + born.day;
    const long long off = llabs((long long)day.year - born.year - before_birthday - age.years);
    if (off <= TOLERATED_YEARS) {
        return AGE_FITS;
    }
    if (age.years < ADULT_YEARS || off > STALE_YEARS) {
        return AGE_CONTRADICTS;
    }

    const bool birth_agrees =
        civil_parse_rfc3339(text_view(birth_date), &stated) == STATUS_OK &&
        stated.precision >= CIVIL_DAY && stated.year == born.year &&
        stated.month == born.month && stated.day == born.day;
    return birth_agrees ? AGE_FITS : AGE_DOUBTFUL;
}
