#include "node/app/web/order_names.h"

#include "proto/base.h"

#include "node/results/import/codes/dictionary.h"

static bool
is_understood(const struct ordered_book *book, const char *line)
{
    json_auto_t *read = json_array();
    ordered_read(book, text_view(line), read);
    JSON_EACH (one, read) {
        if (ordered_is_open(book, one) || dictionary_lacks_members(book, one)) {
            return false;
        }
    }
    return true;
}

/* Whether a line contains 15 digits in a row.  A client may put an ID number into the wrong
 * field, and the list of unknown orders must name no patient. */
static bool
may_name_patient(const char *line)
{
    enum { CARD_DIGITS = 15 };
    for (; *line != '\0'; line++) {
        if (strspn(line, "0123456789") >= CARD_DIGITS) {
            return true;
        }
    }
    return false;
}

void
order_names_note(struct turn *turn, const char *line)
{
    enum { REMEMBERED_MAX = 4096 };
    const struct site_options *options = &turn->site->options;
    struct gate *gate = &turn->site->gate;
    if (line == NULL || line[0] == '\0' || strlen(line) >= USAGE_CODE_CHARS ||
        options->orders == NULL || gate->usage.orders.count == USAGE_CODES_MAX ||
        json_flag(gate->order_names, line)) {
        return;
    }

    if (gate->order_names == NULL || json_object_size(gate->order_names) == REMEMBERED_MAX) {
        json_decref(gate->order_names);
        gate->order_names = json_object();
    }

    const struct ordered_book *book = options->orders(options->ctx);
    if (book == NULL || may_name_patient(line)) {
        return;
    }

    if (is_understood(book, line)) {
        json_set_flag(gate->order_names, line, true);
    } else {
        usage_add_code(&gate->usage, &gate->usage.orders, line);
    }
}

void
order_names_prune(struct site *site)
{
    struct usage *usage = &site->gate.usage;
    const struct ordered_book *book =
        usage->orders.count == 0 ? NULL : site->options.orders(site->options.ctx);
    for (size_t i = usage->orders.count; book != NULL && i-- > 0;) {
        if (is_understood(book, usage->orders.at[i])) {
            usage_remove_code(usage, &usage->orders, i);
        }
    }
}
