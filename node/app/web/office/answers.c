/* web/office/answers.c: the share of a month's look-ups that each hospital left unanswered. */
#include "node/app/web/office/pages.h"
#include "proto/base.h"

/* Return the share of look-ups that a hospital left unanswered, in tenths of a per cent. */
static int
share_of(const struct office_member *member)
{
    return (int)((member->unanswered * 1000 + member->asked / 2) / member->asked);
}

static int
worst_first(const void *left, const void *right)
{
    const struct office_member *one = *(const struct office_member *const *)left;
    const struct office_member *other = *(const struct office_member *const *)right;
    if (one->answers_too_few != other->answers_too_few) {
        return other->answers_too_few - one->answers_too_few;
    }
    return share_of(one) != share_of(other) ? share_of(other) - share_of(one)
                                            : strcmp(one->code, other->code);
}

static void
put_table(struct office *office, const struct office_member *const *rows, size_t count)
{
    OFFICE_TABLE(office, _("Unanswered look-ups"), office_key_name(OFFICE_HOSPITAL));
    office_heading(office, _("Times asked"), true);
    office_heading(office, _("Left unanswered"), true);
    office_heading(office, _("Share unanswered"), true);
    page_html(&office->out, "<tbody>");
    for (size_t i = 0; i < count; i++) {
        const struct office_member *member = rows[i];
        page_html(&office->out,
                  "<tr><th scope=row>%s<td class=r>%s<td class=r>%s<td class=\"r %s\">%s",
                  member->name, office_number(member->asked).text,
                  office_number(member->unanswered).text, member->answers_too_few ? "bad" : "",
                  office_percent(share_of(member)).text);
    }
    office_table_end(office);
}

void
answers_task(struct office *office)
{
    const struct office_member *worst = NULL;
    uint64_t count = 0;
    bool has_any_log = false;
    for (size_t i = 0; i < office->view.member_count; i++) {
        const struct office_member *member = &office->view.members[i];
        count += member->unanswered;
        has_any_log |= member->has_log;
        if (member->unanswered > 0 && (worst == NULL || worst_first(&member, &worst) < 0)) {
            worst = member;
        }
    }
    if (worst == NULL) {
        if (has_any_log) {
            office_all_clear(office, TEXT(_("no look-up went unanswered")));
        }
        return;
    }

    office_task(office, worst->answers_too_few ? "warn" : "act",
                office_html(office, _("%s: %p"), _("Unanswered look-ups"), NUMBER(count).html),
                office_html(office, _("%s has the highest share, %s."), worst->name,
                            office_percent(share_of(worst)).text),
                office_details(office, office_month_url(office, "members", NULL)));
}

void
answers_card(struct office *office)
{
    const struct office_member **rows =
        xcalloc(office->view.member_count + 1, sizeof(const struct office_member *));
    size_t count = 0;
    for (size_t i = 0; i < office->view.member_count; i++) {
        const struct office_member *member = &office->view.members[i];
        if (member->asked > 0) {
            rows[count++] = member;
        }
    }

    qsort(rows, count, sizeof(const struct office_member *), worst_first);
    office_card(office, "", _("Unanswered look-ups"),
                TEXT(office_month(office->view.month).text), NOTHING);
    if (count == 0) {
        page_html(&office->out, "<p class=empty>%s</p>", _("No look-up went unanswered."));
    } else {
        put_table(office, rows, count);
    }

    page_html(&office->out, "</section>");
    free(rows);
}
