#include "node/exchange/paper/watermark.h"

#include "proto/base.h"

#include "node/core/charter/charter.h"
#include "node/results/rules/page_head.h"

enum { MARKS = 15, DAY_CHARS = 10, MINUTE_CHARS = 16 };

void
watermark_put(struct page *page, const char *person, int64_t now_s)
{
    char now[CHARTER_TIME_CHARS];
    charter_time_text(now_s, now);
    now[DAY_CHARS] = ' ';
    now[MINUTE_CHARS] = '\0';
    page_html(page, "<div class=watermark aria-hidden=true>");
    for (int i = 0; i < MARKS; i++) {
        page_html(page, "<i data-mark=\"%s%s　%s\"></i>",
                  person[0] == '\0' ? "" : _("Staff no. "), person, now);
    }
    page_html(page, "</div>");
}

/* The style draws QR codes above the watermark, so that they can still be scanned. */
void
watermark_put_styled(struct page *page, const char *person, int64_t now_s)
{
    page_style(page, "watermark");
    watermark_put(page, person, now_s);
}
