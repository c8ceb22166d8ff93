/* web/office/markup.c: builds HTML fragments, URLs, and numbers that link to their lists of
 * cases. */
#include "proto/base.h"
#include <sodium.h>

#include "node/app/web/office/office.h"

const char office_key_letters[] = "hdpikrca";
static_assert(sizeof office_key_letters == OFFICE_MONTH + 1, "each key has a letter");

const char *
office_key_word(enum office_key key)
{
    static const char *const words[OFFICE_KEYS] = {"hospital", "department", "physician",
                                                   "item",     "category",   "reason",
                                                   "city",     "alliance",   "months"};
    return words[key];
}

static struct markup
keep(struct office *office, struct page *page)
{
    json_t *text = json_stringn_nocheck(page->size == 0 ? "" : page->bytes, page->size);
    free(page->bytes);
    json_array_append_new(office->kept, text);
    return (struct markup){json_string_value(text)};
}

struct markup
office_html(struct office *office, const char *format, ...)
{
    struct page page = {0};
    va_list arguments;
    va_start(arguments, format);
    page_vhtml(&page, format, arguments);
    va_end(arguments);
    return keep(office, &page);
}

static void
put_value(struct page *url, const char *value)
{
    char encoded[2 * OFFICE_KEY_CHARS];
    if (value[strspn(value, OFFICE_URL_SIGNS)] == '\0') {
        page_html(url, "%s", value);
        return;
    }
    sodium_bin2base64(encoded, sizeof encoded, (const uint8_t *)value,
                      strnlen(value, OFFICE_KEY_CHARS),
                      sodium_base64_VARIANT_URLSAFE_NO_PADDING);
    page_html(url, "~%s", encoded);
}

struct markup
office_url(struct office *office, const char *page, const struct office_filter *filter,
           const char *last)
{
    struct page url = {0};
    page_html(&url, "/%s/%s", office->query.commission ? "commission" : "affairs", page);
    if (filter != NULL) {
        page_html(&url, "/%s", office_month_code(filter->month).text);
    }

    for (size_t k = 0; filter != NULL && k < OFFICE_MONTH; k++) {
        const char letter[2] = {office_key_letters[k], '\0'};
        if (filter->is[k] != NULL) {
            page_html(&url, "/%s.", letter);
            put_value(&url, filter->is[k]);
        }
    }

    if (filter != NULL && filter->states != OFFICE_PROMPTS) {
        page_html(&url, "/s.%d", (int)filter->states);
    }
    if (filter != NULL && filter->duty != OFFICE_ANY_DUTY) {
        page_html(&url, "/u.%d", (int)filter->duty);
    }
    if (office->query.has_several) {
        page_html(&url, "/w.%s", office->query.network);
    }
    if (last != NULL) {
        page_html(&url, "/%s", last);
    }
    return keep(office, &url);
}

struct markup
office_month_url(struct office *office, const char *page, const char *last)
{
    const struct office_filter all = office_all(office);
    return office_url(office, page, &all, last);
}

struct markup
office_link(struct office *office, struct markup url, const char *text)
{
    return office->standalone ? TEXT(text)
                              : office_html(office, "<a href=\"%p\">%s</a>", url.html, text);
}

struct office_filter
office_here(const struct office *office)
{
    struct office_filter filter = office->query.filter;
    filter.states = OFFICE_PROMPTS;
    return filter;
}

struct office_filter
office_all(const struct office *office)
{
    return (struct office_filter){.month = office->view.month, .states = OFFICE_PROMPTS};
}

struct office_filter
office_narrow(struct office_filter filter, enum office_key key, const char *value)
{
    filter.is[key] = value;
    return filter;
}

struct markup
office_cases(struct office *office, struct office_filter filter, unsigned states,
             struct markup shown)
{
    filter.states = states;
    return office->standalone
               ? shown
               : office_html(office, "<a class=n href=\"%p\">%p</a>",
                             office_url(office, "cases", &filter, NULL).html, shown.html);
}

struct markup
office_counted(struct office *office, struct office_filter filter, const struct office_row *row,
               unsigned states)
{
    const uint64_t count = office_count(row, states);
    return count == 0 ? (struct markup){"<span class=zero>0</span>"}
                      : office_cases(office, filter, states, NUMBER(count));
}

struct markup
office_rated(struct office *office, struct office_filter filter, const struct office_row *row)
{
    const struct markup rate = TEXT(office_percent(office_rate(row)).text);
    return row->prompts == 0 ? rate : office_cases(office, filter, OFFICE_PROMPTS, rate);
}
