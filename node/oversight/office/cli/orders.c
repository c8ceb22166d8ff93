#include "node/oversight/office/cli/orders.h"

#include "crypto/base64.h"
#include "node/core/commands/store_reader.h"
#include "node/core/upgrade/entry.h"
#include "node/oversight/audit/offer.h"
#include "store/log.h"

struct joining {
    struct store_txn *txn; /* NULL if the store could not be opened */
    const struct office_query *query;
    const struct office_names *names;
    struct office_view *view;
    json_t *places; /* maps an order's key to its position among all orders */
};

/* Return the key of a decision's order, as a JSON string.  The decisions of one order share
 * their log, their time, and the keyed hash of the visit. */
static json_t *
key_of(const char *log, const Hr__Decided *decided)
{
    uint8_t visit[BASE64_CHARS(HASH_BYTES) + 1] = {0};
    if (decided->visit.len <= HASH_BYTES) {
        (void)base64_encode((struct view){decided->visit.data, decided->visit.len}, visit);
    }
    return json_sprintf("%s %llu %s", log, (unsigned long long)decided->at_ms,
                        (const char *)visit);
}

/* Read the log entry that `place` names by "log" and "entry", and add what it states, such as
 * the item and department, to `finding`. */
static void
read_entry(const struct joining *joining, const json_t *place, json_t *finding)
{
    struct store_log log;
    struct view entry;
    struct pb_box box;
    struct office_row row;
    if (joining->txn == NULL || json_object_get(place, "entry") == NULL ||
        store_log_find(joining->txn, text_view(json_text(place, "log")), &log) != STATUS_OK ||
        store_entry_get(joining->txn, log.id, (uint64_t)json_number(place, "entry"), &entry) !=
            STATUS_OK) {
        return;
    }

    const Hr__ExchEntry *exchange = exch_open(&box, entry) == STATUS_OK ? box.message : NULL;
    const char *department = "";
    if (exchange != NULL && exchange->what_case == HR__EXCH_ENTRY__WHAT_DECIDED) {
        office_name(joining->names, OFFICE_ITEM, offer_ordered(exchange->decided), "", &row);
        json_set_text(finding, "item", row.name);
        json_object_set_new(finding, "order",
                            key_of(json_text(place, "log"), exchange->decided));
        department = exchange->decided->department;
    } else if (exchange != NULL && exchange->what_case == HR__EXCH_ENTRY__WHAT_OUTCOME) {
        department = exchange->outcome->department;
        if (exchange->outcome->n_codes == 0 && json_says(finding, "finding", "reason")) {
            json_set_text(finding, "what", N_("no reason was given for the repeat"));
        }
    }

    if (department[0] != '\0') {
        office_name(joining->names, OFFICE_DEPARTMENT, department, "", &row);
        json_set_text(finding, "department", row.name);
    }
    pb_close(&box);
}

static enum status
take_finding(void *ctx, json_t *finding)
{
    const struct joining *joining = ctx;
    read_entry(joining, json_object_get(finding, "other"), finding);
    read_entry(joining, finding, finding);
    const char *key = json_text(finding, json_has_text(finding, "order") ? "order" : "id");
    if (json_object_get(joining->places, key) == NULL) {
        json_set_number(joining->places, key, (json_int_t)joining->view->order_count++);
    }

    const size_t place = (size_t)json_number(joining->places, key);
    if (place < joining->query->from || place - joining->query->from >= joining->query->room) {
        return STATUS_OK;
    }

    if (place - joining->query->from == json_array_size(joining->view->orders)) {
        json_array_append_new(joining->view->orders, json_array());
    }

    json_array_append(json_array_get(joining->view->orders, place - joining->query->from),
                      finding);
    return STATUS_OK;
}

void
orders_load(struct cli *cli, struct ledger *ledger, const struct office_query *query,
            const struct office_names *names, struct office_view *view)
{
    struct beside beside;
    json_auto_t *places = json_object();
    const enum status st = beside_open(cli, &beside);
    if (st != STATUS_OK) {
        snprintf(view->trouble, sizeof view->trouble,
                 _("The logs could not be read for this page: %s"), _(status_text(st)));
    }
    struct joining joining = {st == STATUS_OK ? beside.txn : NULL, query, names, view, places};
    view->orders = json_array();
    ledger_cases(ledger, view->group, take_finding, &joining);
    beside_close(&beside);
}
