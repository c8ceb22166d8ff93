#include "node/app/web/help.h"

#include "node/core/commands/manual.h"
#include "node/core/home/embedded.h"
#include "proto/base.h"

bool
help_answer(struct turn *turn)
{
    if (!text_begins(text_view(turn->q->path), HELP_PATH)) {
        return false;
    }

    /* A subcommand, such as "charter build", is a section of its command's page. */
    const char *name = turn->q->path + strlen(HELP_PATH);
    char path[LIVE_PATH_CHARS_MAX + sizeof "html/zh/"];
    char *topic = xstrndup(name, strcspn(name, " "));
    snprintf(path, sizeof path, "html/%s/%s", words_english() ? "en" : "zh",
             manual_page_of(topic));
    free(topic);
    const struct embedded_file *file = embedded_find(path);
    if (file == NULL) {
        return false;
    }

    /* The first line is the title, and the rest is HTML (scripts/manual_html.py). */
    const char *text = (const char *)file->data.bytes, *html = strchr(text, '\n');
    assert(html != NULL);
    char *title = xstrndup(text, (size_t)(html - text));
    struct page page = {0};
    turn_begin(turn, &page, title);
    page_html(&page, "<div class=\"card manual\">");
    page_markup(&page, html);
    page_html(&page, "</div><p><a href=/help/all>%s</a></p>", _("All pages of the manual"));
    turn_page(turn, &page);
    free(title);
    return true;
}
