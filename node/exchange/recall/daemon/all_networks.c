#include "node/exchange/recall/daemon/all_networks.h"

#include "proto/base.h"

/* Remove the final cursor or summary row from `rows`, if there is one, and return it in a new
 * array. */
static json_t *
take_summary_row(json_t *rows)
{
    json_t *last = json_array_get(rows, json_array_size(rows) - 1), *taken = json_array();
    if (text_is_any(text_view(json_text(last, "side")), "cursor|more") ||
        json_says(last, "state", "counts")) {
        json_array_append(taken, last);
        json_array_remove(rows, json_array_size(rows) - 1);
    }
    return taken;
}

/* Append one network's rows to `all`.  Cursors are simply concatenated, because each network
 * ignores the others' fingerprints in a cursor. */
static void
join_network_rows(json_t *all, json_t *rows, const json_t *args)
{
    json_auto_t *sum = take_summary_row(all), *closing = take_summary_row(rows);
    json_t *before = json_array_get(sum, 0);
    const char *cursor = json_text(json_array_get(closing, 0), "cursor");
    if (before != NULL && cursor[0] != '\0') {
        json_object_set_new(
            before, "cursor",
            json_sprintf("%s%s", json_text(before, "cursor"), cursor + strlen("start")));
    }
    fan_out_sum(sum, closing, args);
    JSON_EACH (row, rows) {
        json_set_text(row, "network", json_text(args, "network"));
    }
    json_array_extend(all, rows);
    json_array_extend(all, sum);
}

const struct fan_out recall_all_networks = {join_network_rows, .answers_in_part = true,
                                            .reports_faults = true};
