#include "node/lookup/identity.h"

#include "proto/base.h"

#include "proto/patient/name.h"

static void
doubt(struct lookup_leaf *leaf, const char *why)
{
    leaf->in_doubt = true;
    if (strstr(leaf->doubt, why) != NULL) {
        return;
    }
    size_t used = strlen(leaf->doubt);
    snprintf(leaf->doubt + used, sizeof leaf->doubt - used, "%s%s", used == 0 ? "" : "; ", why);
}

static bool
both_given(const char *a, const char *b)
{
    return a != NULL && b != NULL && a[0] != '\0' && b[0] != '\0';
}

/* Many systems store an unknown date as 1900-01-01 or 1899-12-30. */
static bool
is_placeholder(const char *date)
{
    return strcmp(date, "1905") < 0;
}

/* Dates of birth as far as both are stated: YYYY, YYYY-MM or YYYY-MM-DD. */
static bool
dates_differ(const char *a, const char *b)
{
    size_t n = strlen(a) < strlen(b) ? strlen(a) : strlen(b);
    return n >= 4 && !is_placeholder(a) && !is_placeholder(b) && strncmp(a, b, n) != 0;
}

static bool
clear_sex(const char *s)
{
    return strcmp(s, "M") == 0 || strcmp(s, "F") == 0;
}

/* A resident card says birth date and sex itself (GB 11643). */
static bool
is_card(const struct lookup_question *q)
{
    return strcmp(q->type, "RI") == 0 && strlen(q->value) == 18;
}

static bool
states_sex(const struct lookup_question *q)
{
    return is_card(q) || (q->sex != NULL && clear_sex(q->sex));
}

static bool
states_birth_date(const struct lookup_question *q)
{
    const bool is_whole =
        q->birth_date != NULL && strlen(q->birth_date) == strlen("YYYY-MM-DD");
    return is_card(q) || (is_whole && !is_placeholder(q->birth_date));
}

bool
identity_is_stated(const struct lookup_question *q)
{
    const bool has_name = q->name != NULL && q->name[0] != '\0';
    return has_name && states_sex(q) && states_birth_date(q);
}

static void
compare_card(const struct lookup_question *q, const Hr__Patient *p, struct lookup_leaf *leaf)
{
    if (!is_card(q)) {
        return;
    }
    char birth[11];
    snprintf(birth, sizeof birth, "%.4s-%.2s-%.2s", q->value + 6, q->value + 10, q->value + 12);
    const char *sex = (q->value[16] - '0') % 2 == 1 ? "M" : "F";
    if (dates_differ(p->birth_date, birth)) {
        doubt(leaf, "birth date differs from the card number");
    }
    if (clear_sex(p->sex) && strcmp(p->sex, sex) != 0) {
        doubt(leaf, "sex differs from the card number");
    }
}

/* Compare two results under one number in what neither the asker nor the number states: a wrong
 * report of one hospital must not cast doubt on those of others. */
static void
compare_other(const struct lookup_question *q, const Hr__Patient *p, const Hr__Patient *other,
              struct lookup_leaf *leaf)
{
    if (q->name == NULL && both_given(other->name, p->name) &&
        !name_same(other->name, p->name)) {
        doubt(leaf, "name differs between results of this number");
    }
    if (!states_sex(q) && clear_sex(other->sex) && clear_sex(p->sex) &&
        strcmp(other->sex, p->sex) != 0) {
        doubt(leaf, "sex differs between results of this number");
    }
    if (!states_birth_date(q) && dates_differ(other->birth_date, p->birth_date)) {
        doubt(leaf, "birth date differs between results of this number");
    }
}

void
identity_compare_with(const struct lookup *l, struct lookup_leaf *leaf)
{
    const struct lookup_question *q = &l->question;
    const Hr__Patient *p = leaf->report->patient;
    if (both_given(q->name, p->name) && !name_same(q->name, p->name)) {
        doubt(leaf, "name differs from the one asked for");
    }
    if (both_given(q->sex, p->sex) && clear_sex(q->sex) && clear_sex(p->sex) &&
        strcmp(q->sex, p->sex) != 0) {
        doubt(leaf, "sex differs from the one asked for");
    }
    if (both_given(q->birth_date, p->birth_date) &&
        dates_differ(q->birth_date, p->birth_date)) {
        doubt(leaf, "birth date differs from the one asked for");
    }
    compare_card(q, p, leaf);
    for (size_t i = 0; i < l->leaf_count; i++) {
        const Hr__Report *other = l->leaves[i].report;
        if (other != NULL && other != leaf->report) {
            compare_other(q, p, other->patient, leaf);
        }
    }
}
