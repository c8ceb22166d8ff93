#include "node/core/charter/territory.h"

#include "proto/base.h"

#include "node/core/charter/hosts.h"
#include "node/core/charter/rights.h"

enum { PROVINCE_DIGITS = 2, CITY_DIGITS = 4 };

static size_t
significant_digits(const char *code)
{
    size_t count = strlen(code);
    while (count > PROVINCE_DIGITS && code[count - 1] == '0' && code[count - 2] == '0') {
        count -= 2;
    }
    return count;
}

/* Beijing, Tianjin, Shanghai and Chongqing are cities with the rank of a province. */
static size_t
city_digits(const char *code)
{
    return text_begins_any(text_view(code), "11|12|31|50") > 0 ? PROVINCE_DIGITS : CITY_DIGITS;
}

static bool
names_city(const char *code)
{
    return significant_digits(code) >= city_digits(code);
}

bool
territory_read(const char *code, char out[TERRITORY_CHARS])
{
    const size_t digits = strspn(code, "0123456789");
    if (code[digits] != '\0' || digits == 0 || digits % 2 != 0 || digits >= TERRITORY_CHARS) {
        return false;
    }
    snprintf(out, TERRITORY_CHARS, "%.*s", (int)significant_digits(code), code);
    return true;
}

bool
territory_contains(const char *area, const char *code)
{
    return strncmp(area, code, significant_digits(area)) == 0;
}

bool
territory_is_province(const char *code)
{
    return code[0] != '\0' && !names_city(code);
}

void
territory_city(const char *code, char out[TERRITORY_CHARS])
{
    snprintf(out, TERRITORY_CHARS, "%.*s", names_city(code) ? (int)city_digits(code) : 0, code);
}

static bool
share_alliance(const Hr__MemberRow *a, const Hr__MemberRow *b)
{
    for (size_t i = 0; i < a->n_alliances; i++) {
        for (size_t k = 0; k < b->n_alliances; k++) {
            if (strcmp(a->alliances[i]->id, b->alliances[k]->id) == 0) {
                return true;
            }
        }
    }
    return false;
}

bool
charter_are_neighbours(const Hr__MemberRow *a, const Hr__MemberRow *b)
{
    return share_alliance(a, b) || strcmp(a->territory, b->territory) == 0;
}

bool
charter_are_distant(const Hr__MemberRow *a, const Hr__MemberRow *b)
{
    return !share_alliance(a, b) && names_city(a->territory) && names_city(b->territory) &&
           strncmp(a->territory, b->territory, city_digits(a->territory)) != 0;
}

bool
charter_is_distant_node(const struct charter *charter, const Hr__MemberRow *us,
                        const Hr__MemberRow *node)
{
    const Hr__MemberRow *clinic;
    bool distant = us != NULL && charter_are_distant(us, node);
    for (size_t at = 0;
         distant && (clinic = charter_next_hosted(charter, node->institution, &at)) != NULL;) {
        distant = charter_are_distant(us, clinic);
    }
    return distant;
}

bool
charter_oversees(const struct charter *charter, const Hr__MemberRow *auditor, const char *node)
{
    const Hr__MemberRow *member = charter_member(charter, node);
    return auditor != NULL && charter_may(auditor, RIGHT_EXCH) &&
           territory_contains(auditor->oversees, member == NULL ? "" : member->territory);
}

bool
charter_excludes(const struct charter *charter, const Hr__MemberRow *us, const char *node)
{
    return us != NULL && us->oversees[0] != '\0' && strcmp(us->institution, node) != 0 &&
           !charter_oversees(charter, us, node);
}
