/* proto/page.h: the growing text buffer, for plain text, CSV and HTML.  Pure. */
#ifndef NODE_RULES_PAGE_H
#define NODE_RULES_PAGE_H

#include <stdarg.h>
#include <stddef.h>

#include "proto/memory.h"
#include "proto/status.h"
#include "proto/view.h"

/* Set all members to zero first. */
struct page {
    char *bytes;
    size_t size, capacity;
};

/* Add text without escaping it.  Use page_put_foreign for text from outside.  In HTML it takes
 * only literals (scripts/check_html.py): use page_html. */
__attribute__((format(printf, 2, 3))) void page_put(struct page *p, const char *format, ...);
/* Add text from outside in full.  Characters that must not be shown are written like <U+200E>.
 * Its second and later lines are indented by 8 blanks, so that none looks like a line of ours.
 */
void page_put_foreign(struct page *p, const char *text);

/* Add a cell of a table (RFC 4180).  One that begins like a formula gets a "'" in front, or a
 * spreadsheet would compute it. */
void page_put_csv(struct page *p, const char *cell);
/* Add a cell exactly as it is, for a table that only programs read. */
void page_put_cell(struct page *p, const char *cell);

/* Add text from outside for an element or a quoted attribute of a page (text_html). */
void page_put_html(struct page *p, struct view text);

/* Add markup in which each text is escaped so.  Knows %s (NULL: ""), %d, %u, %zu, %lld, %.1f
 * and %%.  %p adds finished HTML unescaped, so scripts/check_html.py allows only a member
 * `.html` there.  No other conversion is allowed. */
__attribute__((format(printf, 2, 3))) void page_html(struct page *p, const char *format, ...);
void page_vhtml(struct page *p, const char *format, va_list arguments);

/* Add finished HTML as it is.  The caller answers for its escaping. */
void page_markup(struct page *p, const char *html);

/* End the page, and return its text, which the caller frees with free(). */
NEW_MEMORY char *page_take(struct page *p);

#endif
