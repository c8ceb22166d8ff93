#include "node/exchange/recall/cli/short_uses.h"

#include "node/exchange/recall/state_words.h"
#include "node/results/clinical/unit_text.h"

static const char *
text_or(const json_t *use, const char *member, const char *otherwise)
{
    return json_has_text(use, member) ? json_text(use, member) : otherwise;
}

void
short_uses_put_options(struct page *page, const json_t *recall)
{
    if (json_has_text(recall, "network")) {
        page_put(page, " --network %s", json_text(recall, "network"));
    }
    page_put(page, "\n");
}

/* The final "\v" keeps the values under their headings on a narrow terminal (proto/layout.h).
 */
static void
put_row(struct page *page, const json_t *use)
{
    page_put(page, "  %s\t%s\t%s\t%s\t", text_or(use, "person", "-"),
             text_or(use, "encounter", "-"), text_or(use, "patient", "-"),
             text_or(use, "item_name", text_or(use, "item", "-")));
    page_put(page, "%s\t", quantity_text(text_or(use, "value", _("the report"))).text);

    const char *now = recall_new_value(use);
    const bool is_awaited = json_says(use, "state", "awaited");
    page_put(page, "%s\v\n", now[0] != '\0' ? quantity_text(now).text : "-");
    if (json_flag(use, "critical") && !is_awaited) {
        page_put(page, "      !!%s\n", _(" CRITICAL VALUE"));
    }
}

/* Write what happened to the result, and what its issuer has to be asked. */
static void
put_state(struct page *page, const json_t *recall, const json_t *use)
{
    page_put(page, _("      From %s, %s on %.10s: %s."),
             text_or(recall, "name", json_text(recall, "institution")),
             _(text_or(use, "outcome", N_("shown"))), json_text(use, "at"),
             recall_state_words(use));
    page_put(
        page, "%s",
        recall_used_from_words(json_text(use, "used_from"), (char[RECALL_USED_FROM_CHARS]){0}));
    if (json_has_text(use, "contact")) {
        json_auto_t *contacts = json_pack("{s:b}", json_text(use, "contact"), true);
        page_put(page, "%s%s",
                 json_flag(use, "critical")
                     ? _(" The new report has a CRITICAL VALUE or an unclear result.")
                     : "",
                 recall_contacts_words(contacts, (char[RECALL_CONTACTS_CHARS]){0}));
    }

    page_put(page, "\n");

    if (json_has_text(use, "new_impression")) {
        page_put(page, "      %s\n", json_text(use, "new_impression"));
    }
}

void
short_uses_add(struct short_uses *all, const json_t *recall, const json_t *use)
{
    const bool is_unaffected =
        json_says(use, "state", "unchanged") && !json_flag(use, "reissued");
    if (is_unaffected || json_has_text(use, "read_at")) {
        all->routine++;
        return;
    }

    all->unread++;
    put_row(&all->rows, use);
    put_state(&all->rows, recall, use);
    if (json_has_text(use, "decided")) {
        page_put(&all->rows, _("      After telling the physician, run: huren outcome %s read"),
                 json_text(use, "decided"));
        short_uses_put_options(&all->rows, recall);
    }
}

void
short_uses_print(struct short_uses *all, struct cli *cli)
{
    struct page page = {0};
    if (all->unread > 0) {
        page_put(
            &page,
            _("Unread changes of results that were used here: %zu. Tell these physicians:\n"),
            all->unread);
        page_put(&page, "  %s\t%s\t%s\t%s\t%s\t%s\v\n%s", _("PHYSICIAN"), _("VISIT"),
                 _("PATIENT"), _("TEST"), _("BEFORE"), _("AFTER"), all->rows.bytes);
    }
    if (all->routine > 0) {
        page_put(&page,
                 _("Received changes that were read, or affect no decision: %zu. --full lists "
                   "them.\n"),
                 all->routine);
    }

    short_form_print(cli->out, &page);
    free(all->rows.bytes);
}
