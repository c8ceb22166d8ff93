/* authority/policy_io.c: the rows of policy.
 * Under `settings`, `clinical` names the workbook of a clinical table, `format: 5` selects that
 * format, and `open_summaries: true` keeps its summaries open. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "node/exchange/access/basis.h"
#include "node/oversight/authority/items/clinical_sheet.h"
#include "node/oversight/authority/source_io.h"
#include "node/results/rules/prices.h"
#include "node/results/rules/rules.h"
#include "proto/charter.pb-c.h"
#include "proto/list.h"
#include "proto/text.h"
#include "proto/words.h"

static enum status
find_embedded(struct charter_source *s, const char *id, uint8_t hash[HASH_BYTES])
{
    struct policy_set *set;
    char error[256];
    enum status st = policy_set_load_embedded(&set, error, sizeof error);
    if (st != STATUS_OK) {
        return source_fail(s, st, id, NULL, "%s", error);
    }
    size_t i = policy_set_find(set, id, strlen(id));
    if (i == SIZE_MAX) {
        char list[256] = "";
        for (size_t p = 0, used = 0; p < policy_set_count(set) && used < sizeof list; p++) {
            struct hr_text other = hr_pack_id(policy_set_pack(set, p));
            used += (size_t)snprintf(list + used, sizeof list - used, " %.*s", (int)other.size,
                                     other.bytes);
        }
        st =
            source_fail(s, STATUS_NOT_FOUND, id, NULL,
                        _("pack '%s' is not in this version of huren; there are:%s"), id, list);
    } else {
        memcpy(hash, policy_set_hash(set, i), HASH_BYTES);
    }
    policy_set_free(set);
    return st;
}

static enum status
add_pack(struct charter_source *s, const struct yaml_pack_row *p)
{
    Hr__PolicyRow *row = source_alloc(s, sizeof *row);
    enum status st;
    hr__policy_row__init(row);
    row->pack = p->id;
    row->hash.data = source_alloc(s, HASH_BYTES);
    row->hash.len = HASH_BYTES;
    row->annexes = source_alloc(s, (p->annexes.at_count + 1) * sizeof *row->annexes);
    if (strcmp(p->hash, "embedded") == 0) {
        if ((st = find_embedded(s, p->id, row->hash.data)) != STATUS_OK) {
            return st;
        }
    } else if (!source_hash(p->hash, row->hash.data)) {
        return source_fail(s, STATUS_MALFORMED, p->id, p->hash,
                           _("hash of %s is neither 64 hex digits nor embedded"), p->id);
    }
    if (p->in_force_from != NULL && p->in_force_from[0] != 0) {
        row->in_force_from = p->in_force_from;
    }
    if (p->in_force_to != NULL && p->in_force_to[0] != 0) {
        row->in_force_to = p->in_force_to;
    }
    for (uint32_t i = 0; i < p->annexes.at_count; i++) {
        Hr__AnnexRef *a = source_alloc(s, sizeof *a);
        uint8_t *hash = source_alloc(s, HASH_BYTES);
        if (!source_hash(p->annexes.at[i], hash)) {
            return source_fail(s, STATUS_MALFORMED, p->id, p->annexes.at[i],
                               _("an annex of %s is not 64 hex digits"), p->id);
        }
        hr__annex_ref__init(a);
        a->hash.data = hash;
        a->hash.len = HASH_BYTES;
        row->annexes[row->n_annexes++] = a;
    }
    return source_add(s, &row->base, p->id);
}

/* The document names the list of prices by its hash.  It is read here, so that a mistake in it
 * is found before anybody signs. */
static enum status
add_prices(struct charter_source *s, const char *name, Hr__NetworkSettings *n)
{
    char error[256];
    struct policy_set *set = NULL;
    struct price_list *prices = NULL;
    struct hash hash;
    uint8_t *bytes = NULL;
    size_t count = 0;
    n->prices.data = source_alloc(s, HASH_BYTES);
    n->prices.len = HASH_BYTES;
    if (source_hash(name, n->prices.data)) {
        return STATUS_OK;
    }
    enum status st = source_read(s, name, PRICE_LIST_BYTES_MAX, &bytes, &count);
    if (st != STATUS_OK) {
        return st;
    }
    st = policy_set_load_embedded(&set, error, sizeof error);
    st = st == STATUS_OK
             ? price_list_read((struct view){bytes, count},
                               policy_set_catalog(s->o->policy != NULL ? s->o->policy : set),
                               &prices, error, sizeof error)
             : st;
    sha256(bytes, count, &hash);
    memcpy(n->prices.data, hash.bytes, HASH_BYTES);
    free(bytes);
    price_list_free(prices);
    policy_set_free(set);
    return st == STATUS_OK ? st : source_fail(s, st, "settings", name, "%s: %s", name, error);
}

static enum status
add_clinical(struct charter_source *s, const char *name, Hr__NetworkSettings *n)
{
    char error[CLINICAL_ERROR_CHARS] = "", *rows = NULL;
    struct sheet sheet = {0};
    uint8_t *bytes;
    size_t count;
    TRY(source_read(s, name, HR_PACK_TEXT_BYTES_MAX, &bytes, &count));
    struct policy_set *built_in = policy_set_load_catalog();
    const struct policy_set *set = s->o->policy != NULL ? s->o->policy : built_in;
    enum status st = sheet_read((struct view){bytes, count}, name, &sheet, error, sizeof error);
    THEN(st, clinical_sheet_read(&sheet, text_view(""), set, &rows, error));
    sheet_free(&sheet);
    policy_set_free(built_in);
    free(bytes);
    if (st != STATUS_OK) {
        return source_fail(s, st, "settings", name, "%s", error);
    }
    n->clinical_rows = source_text(s, rows);
    free(rows);
    return STATUS_OK;
}

static enum status
read_switch(struct charter_source *s, const char *name, const char *value,
            protobuf_c_boolean *out)
{
    *out = value != NULL && strcmp(value, "true") == 0;
    return *out || value == NULL || strcmp(value, "false") == 0
               ? STATUS_OK
               : source_fail(s, STATUS_MALFORMED, "settings", value, _("%s is true or false"),
                             name);
}

/* Who may look: the accepted legal bases, and what a look-up must state. */
static enum status
add_access(struct charter_source *s, const struct yaml_settings *y, Hr__NetworkSettings *n)
{
    n->bases = y->bases.at;
    n->n_bases = y->bases.at_count;
    for (size_t i = 0; i < n->n_bases; i++) {
        if (basis_kind_named(n->bases[i]) == BASIS_NONE) {
            return source_fail(s, STATUS_MALFORMED, "settings", n->bases[i],
                               _("bases may list consent, treatment and emergency"));
        }
    }
    list_sort(n->bases, n->n_bases, sizeof *n->bases, text_order);
    enum status st = read_switch(s, "basis_required", y->basis_required, &n->basis_required);
    return st == STATUS_OK
               ? read_switch(s, "user_required", y->user_required, &n->user_required)
               : st;
}

static enum status
add_settings(struct charter_source *s, const struct yaml_settings *y)
{
    const struct {
        const char *name, *value;
        uint64_t most;
    } fields[] = {{"look_back_days", y->look_back_days, UINT32_MAX},
                  {"cosign_s", y->cosign_s, UINT32_MAX},
                  {"look_back_epochs", y->look_back_epochs, UINT32_MAX},
                  {"log_entries_day", y->log_entries_day, CHARTER_LOG_DAY_MAX},
                  {"log_bytes_day", y->log_bytes_day, CHARTER_LOG_DAY_MAX},
                  {"copy_days", y->copy_days, UINT32_MAX},
                  {"format", y->format, CHARTER_FORMAT_5}};
    uint64_t numbers[sizeof fields / sizeof *fields] = {0};
    Hr__PolicyRow *row = source_alloc(s, sizeof *row);
    Hr__NetworkSettings *n = source_alloc(s, sizeof *n);
    for (size_t i = 0; i < sizeof fields / sizeof *fields; i++) {
        if (fields[i].value != NULL && fields[i].value[0] != 0) {
            enum status st = source_number(s, "settings", fields[i].name, fields[i].value,
                                           fields[i].most, &numbers[i]);
            if (st != STATUS_OK) {
                return st;
            }
        }
    }
    hr__policy_row__init(row);
    hr__network_settings__init(n);
    n->look_back_days = (uint32_t)numbers[0];
    n->cosign_s = (uint32_t)numbers[1];
    n->look_back_epochs = (uint32_t)numbers[2];
    n->log_entries_day = numbers[3];
    n->log_bytes_day = numbers[4];
    n->copy_days = (uint32_t)numbers[5];
    n->format = (uint32_t)numbers[6];
    TRY(read_switch(s, "open_summaries", y->open_summaries, &n->open_summaries));
    if (y->prices != NULL && y->prices[0] != 0) {
        enum status st = add_prices(s, y->prices, n);
        if (st != STATUS_OK) {
            return st;
        }
    }
    if (y->clinical != NULL && y->clinical[0] != 0) {
        TRY(add_clinical(s, y->clinical, n));
    }
    if (y->replication != NULL) {
        n->replication = y->replication;
    }
    n->sensitive = y->sensitive.at;
    n->n_sensitive = y->sensitive.at_count;
    n->identifier_types = y->identifier_types.at;
    n->n_identifier_types = y->identifier_types.at_count;
    list_sort(n->sensitive, n->n_sensitive, sizeof *n->sensitive, text_order);
    list_sort(n->identifier_types, n->n_identifier_types, sizeof *n->identifier_types,
              text_order);
    row->settings = n;
    enum status st = add_access(s, y, n);
    return st == STATUS_OK ? source_add(s, &row->base, "settings") : st;
}

enum status
charter_source_policy(struct charter_source *s)
{
    enum status st = STATUS_OK;
    for (uint32_t i = 0; st == STATUS_OK && i < s->y->packs_count; i++) {
        st = add_pack(s, &s->y->packs[i]);
    }
    return st == STATUS_OK && s->y->settings != NULL ? add_settings(s, s->y->settings) : st;
}
