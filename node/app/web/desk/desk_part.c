#include "node/app/web/desk/desk_part.h"

#include "node/app/web/html.h"
#include "node/core/attachments/attachment.h"
#include "node/exchange/lookup/answer/alerts.h"
#include "node/exchange/lookup/answer/text.h"
#include "node/exchange/order/other_networks.h"
#include "node/results/clinical/unit_text.h"
#include "proto/civil.h"

enum { DAY_CHARS = 10 };

void
desk_qualifiers(const struct desk *desk, const struct order_row *row)
{
    const char *test = row->details->apart == NULL ? "" : row->details->apart->test, *label,
               *fact;
    for (size_t at = 0; row_fact(row, &at, &label, &fact);) {
        page_html(desk->p, " <small>%s</small>", fact);
    }
    if (test[0] != '\0') {
        page_html(desk->p, " <small>%s</small>", test);
    }
}

/* ---- the value ---- */

static const char *
words_of(const struct order_row *row)
{
    if (row->impression[0] != '\0') {
        return row->impression;
    }
    if (row->findings[0] != '\0') {
        return row->findings;
    }
    if (row->result->paper) {
        return _("on paper");
    }

    /* In the place of the findings, "final" would read as a review that found nothing. */
    if (!row->opened || !text_is_any(text_view(row->status), "final|corrected|amended")) {
        return _(row->status);
    }
    return row->details->n_attachments > 0 ? _("The result is in the attachment")
                                           : _("The report has no text");
}

const char *
desk_colour(const struct order_row *row)
{
    if (row->critical) {
        return "bad";
    }
    return row->abnormal ? "out" : "";
}

void
desk_number(const struct desk *desk, const struct order_row *row)
{
    if (row->value[0] == '\0') {
        page_html(desk->p, "<span class=text>%s</span>", words_of(row));
        return;
    }
    const bool has_only_changed = !row->abnormal && row->details->changed_from != NULL;
    const char *colour = has_only_changed ? "ask" : desk_colour(row);
    page_html(desk->p, "<span class=\"value%s%s\">%s%s</span>", colour[0] == '\0' ? "" : " ",
              colour, row->value, phrase_arrow(row));
    for (size_t i = 0; i < row->measured->n_flags; i++) {
        if (!text_is_any(text_view(row->measured->flags[i]), "N|H|L|HH|LL|A|AA|↑|↓|↑↑|↓↓")) {
            page_html(desk->p, " <b>%s</b>", row->measured->flags[i]);
        }
    }
}

void
desk_value(const struct desk *desk, const struct order_row *row)
{
    desk_number(desk, row);
    page_html(desk->p, " <small>%s</small>", unit_text(row->unit));
}

const char *
desk_verdict(const struct order_row *row)
{
    switch (row->availability) {
    case ROW_OWN:
        return _("of this hospital");
    case ROW_OLDER:
        return _("earlier result");
    case ROW_UNREAD:
        if (other_networks_have_recalled(row->caveats)) {
            return _("recalled by its issuer");
        }
        return row->opened ? _("outside the rules") : _("not opened");
    case ROW_BARRED:
    case ROW_OPEN:
        break;
    }
    if (row->verdict > HR_MAY && row_is_warned(row)) {
        return _("for you to judge");
    }
    return alerts_verdict(row->rules);
}

const char *
desk_why_beside(const struct line *line, const struct line_entry *entry)
{
    const struct order_row *row = entry->row;
    if (row->outcome == ROW_REPEATED) {
        return _("to be repeated");
    }
    if (row->result->monitoring && !row->details->remeasured) {
        return _("monitoring");
    }
    if (row_is_too_old(row)) {
        return phrase_too_old(row);
    }
    if (!row->opened || row->result->paper) {
        return row->opened ? _("on paper") : _(row->status);
    }
    if (row->details->copy_of != NULL) {
        return _("the same result");
    }
    if (row->details->changed_elsewhere != NULL) {
        return _("perhaps an outdated copy");
    }
    if (row->details->remeasured) {
        return _("earlier result");
    }
    if (line->draw != NULL && row->at_ms > line->draw->at_ms) {
        return _("newer result");
    }
    return row->availability == ROW_OPEN ? _("not offered") : desk_verdict(row);
}

void
desk_against_issuer(const struct desk *desk, const struct order_row *row)
{
    const char *reason = text_against_issuer(row->verdicts, row->result);
    if (reason[0] != '\0') {
        page_html(desk->p, " <span class=against>%s</span>", reason);
    }
}

void
desk_unordered_verdict(const struct desk *desk, const struct order_row *row)
{
    bool due = row->availability == ROW_OPEN && row->verdict > HR_MAY;
    if (due && row_is_too_old(row)) {
        page_html(desk->p, "<span class=s>%s</span>", phrase_too_old(row));
    } else if (due && row_is_warned(row)) {
        page_html(desk->p, "<span class=ask>%s</span>", _("for you to judge"));
    } else if (!due) {
        page_html(desk->p, "<span class=s>%s</span>", desk_verdict(row));
    }
    desk_against_issuer(desk, row);
}

/* ---- time and place ---- */

static bool
read_day(const char *time, struct civil *out)
{
    struct view day = {(const uint8_t *)time, strnlen(time, DAY_CHARS)};
    return civil_parse(day, out) == STATUS_OK && out->precision >= CIVIL_DAY;
}

static int
days_between(const struct civil *from, const struct civil *to)
{
    return civil_days(to->year, to->month, to->day) -
           civil_days(from->year, from->month, from->day);
}

int
desk_day(const struct desk *desk, const char *time)
{
    struct civil then, now;
    if (!read_day(time, &then) || !read_day(desk->a->at, &now)) {
        html_time(desk->p, time);
        return -1;
    }
    const int days = days_between(&then, &now);
    if (desk->printed || (then.year != now.year && days != 1)) {
        page_put(desk->p, "%d-%02d-%02d", then.year, then.month, then.day);
    } else if (days == 0 || days == 1) {
        page_html(desk->p, "%s", days == 0 ? _("today") : _("yesterday"));
    } else {
        page_put(desk->p, words_english() ? "%02d-%02d" : "%d月%d日", then.month, then.day);
    }
    return days;
}

int
desk_when(const struct desk *desk, const char *time)
{
    char hour[sizeof "08:30"] = "";
    int days = desk_day(desk, time);
    if ((days == 0 || days == 1) && strlen(time) > DAY_CHARS) {
        page_html(desk->p, " %s", strncat(hour, time + DAY_CHARS + 1, sizeof hour - 1));
    }
    return days;
}

void
desk_age(const struct desk *desk, const char *time)
{
    struct civil then, now;
    const int days =
        read_day(time, &then) && read_day(desk->a->at, &now) ? days_between(&then, &now) : 0;
    if (desk->printed || days < 2 || days > 365) {
        desk_when(desk, time);
    } else {
        page_html(desk->p, _("%lld days ago"), (long long)days);
    }
}

const char *
desk_hospital(const struct order_row *row)
{
    return row->availability == ROW_OWN ? _("this hospital") : row->issuer_name;
}

/* ---- forms ---- */

void
desk_form(const struct desk *desk, const char *action)
{
    page_html(desk->p, "<form method=post action=\"%s%s\">", desk->s->base, action);
    html_proof(desk->p, desk->s);
    page_html(desk->p,
              "<input type=hidden name=view value=%s><input type=hidden name=turn value=%u>",
              desk->v->id, desk->turn);
}

void
desk_button(const struct desk *desk, const char *action, size_t value, const char *words)
{
    page_html(desk->p,
              " <button class=link formnovalidate formaction=\"%s%s\" name=row "
              "value=%zu>%s</button> ",
              desk->s->base, action, value, words);
}

static void
put_attachments(const struct desk *desk, const struct order_row *row)
{
    const char *by_stick = row->details->attachments_by_stick;
    if (by_stick[0] != '\0') {
        if (strcmp(by_stick, "ask") != 0) {
            page_html(desk->p, _("The attachments were requested on %s. "), by_stick);
        }
        desk_button(desk, "/attachment", row->index, _("Request the attachments by USB drive"));
        return;
    }

    for (size_t i = 0; i < row->details->n_attachments; i++) {
        const struct attachment_type *type =
            attachment_type_named(row->details->attachments[i]->media_type);
        page_html(desk->p, " <a target=%s rel=noopener href=\"%s/attachment/%s/%zu/%zu\">",
                  desk->s->in_foreign_frame ? "_self" : "_blank", desk->s->base, desk->v->id,
                  row->index, i);
        page_html(desk->p, _("Open attachment %zu (%s)"), i + 1,
                  type == NULL ? "" : type->label);
        page_html(desk->p, "</a> ");
    }
}

static void
put_viewer(struct page *page, const Hr__Answer__Row *row)
{
    const char *url = row->viewer;
    if (strncmp(url, "https://", 8) == 0 || strncmp(url, "http://", 7) == 0) {
        page_html(
            page,
            "<span><a target=_blank rel=\"noopener noreferrer\" href=\"%s\">%s</a></span> ",
            url, _("Open the images"));
    }
    if (row->viewer_code[0] != '\0') {
        page_html(page, "<span>%s%s</span> ", _("enter this when asked: "), row->viewer_code);
    }
    if (row->viewer_ended[0] != '\0') {
        page_html(page, "<span>%s%s</span> ", _("the link to the images was valid until "),
                  row->viewer_ended);
    }
}

void
desk_images(const struct desk *desk, const struct order_row *row)
{
    const char *by_stick = row->details->images_by_stick;
    put_attachments(desk, row);
    put_viewer(desk->p, row->details);
    if (row->details->images_here) {
        desk_button(desk, "/images", row->index, _("See the images"));
    } else if (strcmp(by_stick, "ask") == 0) {
        desk_button(desk, "/images", row->index, _("Request the images by USB drive"));
    } else if (by_stick[0] != '\0') {
        page_html(desk->p, _("The images were requested by USB drive on %s. "), by_stick);
        desk_button(desk, "/images", row->index, _("Ask again"));
    }
}

void
desk_link(const struct desk *desk, const struct order_row *row)
{
    page_html(desk->p, "%s/lookup/%s/%zu", desk->s->base, desk->v->id, row->index);
}

void
desk_source(const struct desk *desk, const struct order_row *row)
{
    desk_age(desk, row->examined_at);
    page_html(desk->p, "　%s", desk_hospital(row));
}

void
desk_own_source(const struct desk *desk, const struct order_row *row,
                const struct order_row *under)
{
    if (under == NULL || row->at_ms != under->at_ms || !rows_same_draw(row, under)) {
        page_html(desk->p, " <small>");
        desk_source(desk, row);
        page_html(desk->p, "</small>");
    }
}

/* Write the reference interval in brackets, if the row has one. */
static void
desk_reference(const struct desk *desk, const struct order_row *row)
{
    if (row->reference[0] != '\0') {
        page_html(desk->p, "<small>%s%s%s</small>", _(" ("), row->reference, _(")"));
    }
}

void
desk_short_value(const struct desk *desk, const struct order_row *row,
                 const struct order_row *under)
{
    page_html(
        desk->p, "<span class=v>%s ",
        (row->abnormal || row->result->misfits ? phrase_row : phrase_short)(desk, row).text);
    desk_value(desk, row);
    if (row->abnormal) {
        desk_reference(desk, row);
    }
    desk_own_source(desk, row, under);
    page_html(desk->p, "</span> ");
}
