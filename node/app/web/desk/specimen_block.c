#include "node/app/web/desk/specimen_block.h"

#include "node/app/web/desk/desk_part.h"
#include "node/exchange/lookup/measurement.h"
#include "node/exchange/order/specimens.h"

const char *
specimen_heading(const struct order_values *values, const struct order_row *row)
{
    return specimen_is_certain(values, row->specimen_group)
               ? _("Reports of one specimen, in the order of reporting")
               : _("Reports that may be of one specimen, in the order of reporting");
}

void
specimen_put_day(const struct desk *desk, const struct order_row *row)
{
    const char *reported_at = together_reported_at(row->report);
    const bool is_stated = reported_at[0] != '\0';
    page_html(desk->p, "%s", is_stated ? _("reported on ") : _("sampled on "));
    desk_day(desk, is_stated ? reported_at : row->examined_at);
}

bool
specimen_quotes_block(const struct desk *desk, const struct order_row *row,
                      const struct caveat *caveat)
{
    ROWS_EACH (other, desk->a->results) {
        if (other->result == caveat->newer) {
            return row->specimen_group != 0 && other->specimen_group == row->specimen_group;
        }
    }
    return false;
}

/* Return the entry by which a line shows a report of a group, or any of them if `reading` is 0.
 * Return NULL if it shows none. */
static const struct line_entry *
entry_of(const struct line *line, size_t group, size_t reading)
{
    const struct line_entry *found = NULL;
    for (size_t i = 0; i < line->entry_count + line->other_count; i++) {
        const bool is_other = i >= line->entry_count;
        const struct line_entry *entry =
            is_other ? &line->others[i - line->entry_count] : &line->entries[i];
        const bool is_report = entry->row->specimen_group == group &&
                               (reading == 0 || entry->row->reading == reading);
        const bool is_better = found == NULL || entry->role > found->role;
        if (is_report && is_better && (is_other || entry->role != ROLE_HISTORY)) {
            found = entry;
        }
    }
    return found;
}

/* Say why the line's decision does not concern a report, unless the decision column does. */
static void
put_standing(const struct desk *desk, const struct line *line, const struct line_entry *entry)
{
    if (entry == NULL || entry->role == ROLE_OFFERED) {
        return;
    }
    if (entry->compared.fit == FIT_CONTRADICTS) {
        page_html(desk->p, " <span class=\"tag amber\">%s</span>", entry->compared.words);
    } else if (line->lead != NULL && !entry->row->result->unjudged) {
        page_html(desk->p, " <span class=tag>%s</span>", desk_why_beside(line, entry));
    }
}

/* Return the names of all parts of a report that share the text of `first`. */
static struct phrase
names_of(const struct desk *desk, const struct order_row *first)
{
    struct phrase names = {""};
    json_auto_t *seen = json_object();
    ROWS_EACH (row, desk->a->results) {
        if (row->specimen_group == first->specimen_group && row->reading == first->reading) {
            const struct phrase name = phrase_row(desk, row);
            phrase_append(&names, _(", "), desk_first_time(seen, name.text) ? name.text : "");
        }
    }
    return names;
}

/* Add the caveats of a report that is no entry of the line. */
static void
add_caveats(struct warning_line *warnings, const struct desk *desk, const struct order_row *row)
{
    CAVEATS_EACH (caveat, row->caveats) {
        const bool is_told = desk_is_printed(caveat) && caveat->kind != CAVEAT_KIND_unmatched;
        if (is_told && !specimen_quotes_block(desk, row, caveat) &&
            !desk_has_banner(desk, row, caveat)) {
            warning_line_add(warnings, caveat, names_of(desk, row).text);
        }
    }
}

static void
put_report(const struct desk *desk, const struct line *line, const struct order_row *first,
           struct warning_line *warnings)
{
    const struct line_entry *entry = entry_of(line, first->specimen_group, first->reading);
    const struct order_row *row = entry != NULL ? entry->row : first;
    page_html(desk->p, "<div class=reading><div class=words><small>");
    specimen_put_day(desk, row);
    page_html(desk->p, "</small> %s%s", names_of(desk, first).text, _(": "));
    desk_value(desk, row);
    if (row->value[0] != '\0' && strcmp(row->value, row->impression) != 0) {
        page_html(desk->p, " <span class=text>%s</span>", row->impression);
    }
    desk_qualifiers(desk, row);
    if (line->draw == NULL || strcmp(row->issuer, line->draw->issuer) != 0) {
        page_html(desk->p, " <small>%s</small>", desk_hospital(row));
    }
    if (row->later != NULL) {
        page_html(desk->p, " <span class=\"tag amber\">%s</span>", _("a later report exists"));
    }
    put_standing(desk, line, entry);

    page_html(desk->p, "</div><p class=go>");
    desk_button(desk, "/result", row->index, _("Read the report"));
    desk_images(desk, row);
    page_html(desk->p, "</p>");
    if (entry == NULL || entry->compared.fit == FIT_CONTRADICTS) {
        add_caveats(warnings, desk, row);
    }
    page_html(desk->p, "</div>");
}

static void
put_block(const struct desk *desk, const struct line *line, size_t group,
          struct warning_line *warnings)
{
    const struct order_row *row = specimen_report(desk->a, group, 1);
    page_html(desk->p, "<div class=specimen><p class=s>%s</p>", specimen_heading(desk->a, row));
    for (; row != NULL; row = specimen_report(desk->a, group, row->reading + 1)) {
        put_report(desk, line, row, warnings);
    }
    page_html(desk->p, "</div>");
}

/* Name a line's reports of a group whose block stands in the line `above`. */
static void
put_reference(const struct desk *desk, const struct line *line, size_t group,
              const struct line *above)
{
    page_html(desk->p, "<p>");
    for (size_t reading = 1; specimen_report(desk->a, group, reading) != NULL; reading++) {
        const struct line_entry *entry = entry_of(line, group, reading);
        if (entry != NULL) {
            page_html(desk->p, "<span class=v>");
            desk_button(desk, "/result", entry->row->index, names_of(desk, entry->row).text);
            put_standing(desk, line, entry);
            page_html(desk->p, "</span> ");
        }
    }
    page_html(desk->p, _("</p><p class=s>The conclusions stand above, in the row %s.</p>"),
              phrase_heading(desk, above).text);
}

void
specimen_blocks_put(const struct desk *desk, const struct line *line,
                    struct warning_line *warnings)
{
    ROWS_EACH (row, desk->a->results) {
        const size_t group = row->specimen_group;
        if (row->reading != 1 || specimen_report(desk->a, group, 1) != row ||
            entry_of(line, group, 0) == NULL) {
            continue;
        }

        const struct line *first = desk->lines->at;
        while (first < line && entry_of(first, group, 0) == NULL) {
            first++;
        }
        if (first == line) {
            put_block(desk, line, group, warnings);
        } else {
            put_reference(desk, line, group, first);
        }
    }
}
