#include "node/oversight/figures/overview_io.h"

#include "proto/base.h"

#include "node/core/home/config.h"
#include "node/oversight/audit/trail/trail.h"
#include "node/oversight/figures/cache_io.h"
#include "proto/list.h"

/* Unpack the JSON array that hospital_json in survey.c writes. */
static enum status
read_hospital(json_t *row, struct overview_hospital *h)
{
    json_int_t entries, unread, misdated, missing, last_ms, heard_s, published_s, passed;
    int own, left, unreachable, silent, assessed, by_drive;
    json_t *failed;
    if (json_unpack(row, "[sssss bb IIIII II bb bIo b i s o o]", &h->institution, &h->node,
                    &h->name, &h->level, &h->telephone, &own, &left, &entries, &unread,
                    &misdated, &missing, &last_ms, &heard_s, &published_s, &unreachable,
                    &silent, &assessed, &passed, &failed, &by_drive, &h->first_month, &h->city,
                    &h->misdated_months, &h->lookups) != 0) {
        return STATUS_CORRUPT;
    }
    h->own = own;
    h->left = left;
    h->has_log = entries > 0;
    h->entries = (uint64_t)entries;
    h->unread = (uint64_t)unread;
    h->misdated = (uint64_t)misdated;
    h->missing = (uint64_t)missing;
    h->last_ms = last_ms;
    h->heard_s = heard_s;
    h->published_s = published_s;
    h->unreachable = unreachable;
    h->by_drive = by_drive;
    h->feed_silent = silent;
    h->assessed = assessed;
    h->passed = (size_t)passed;
    h->failed = xcalloc(json_array_size(failed) + 1, sizeof *h->failed);
    for (; h->failed_count < json_array_size(failed); h->failed_count++) {
        h->failed[h->failed_count] = json_string_value(json_array_get(failed, h->failed_count));
    }
    return STATUS_OK;
}

static enum status
read_network(json_t *network, struct overview *out)
{
    json_t *hospitals, *documents;
    json_int_t updated_s, version, expires_s;
    if (json_unpack(network, "[sIoooiso]", &out->network, &updated_s, &hospitals, &documents,
                    &out->elsewhere, &out->first_month, &out->authority, &out->auditors) != 0) {
        return STATUS_CORRUPT;
    }
    out->updated_s = updated_s;
    for (size_t i = 0; i < CHARTER_KIND_COUNT; i++) {
        if (json_unpack(json_array_get(documents, i), "[II]", &version, &expires_s) == 0) {
            out->documents[i] = (struct overview_document){(uint64_t)version, expires_s};
        }
    }
    out->hospitals = xcalloc(json_array_size(hospitals) + 1, sizeof *out->hospitals);
    enum status st = STATUS_OK;
    for (; st == STATUS_OK && out->count < json_array_size(hospitals); out->count++) {
        st = read_hospital(json_array_get(hospitals, out->count), &out->hospitals[out->count]);
    }
    return st;
}

enum status
overview_read(const char *home, const char *network, struct overview *out,
              char error[FILE_ERROR_CHARS])
{
    char path[FILE_PATH_CHARS_MAX];
    struct cache_file f;
    json_t *all = NULL, *one = NULL;
    *out = (struct overview){0};
    cache_path(path, home, "overview");
    enum status st = cache_read(path, &f, error);
    if (st != STATUS_OK && st != STATUS_NOT_FOUND) {
        return st;
    }
    if (st == STATUS_OK) {
        out->memory = all = json_loadb(f.rest, f.rest_bytes, 0, NULL);
        out->counted_from = (int32_t)f.stamp;
        free(f.memory);
    }
    for (size_t i = 0; one == NULL && i < json_array_size(all); i++) {
        const char *name = json_string_value(json_array_get(json_array_get(all, i), 0));
        if (network == NULL || (name != NULL && strcmp(name, network) == 0)) {
            one = json_array_get(all, i);
        }
    }
    if (one != NULL) {
        st = read_network(one, out);
    } else {
        st = st == STATUS_OK && all == NULL ? STATUS_CORRUPT : STATUS_NOT_FOUND;
    }
    snprintf(error, FILE_ERROR_CHARS, "%s",
             st == STATUS_NOT_FOUND ? _("the figures have not been computed yet")
                                    : _(status_text(st)));
    return st;
}

void
overview_free(struct overview *o)
{
    for (size_t i = 0; i < o->count; i++) {
        free(o->hospitals[i].failed);
    }
    free(o->hospitals);
    json_decref(o->memory);
    *o = (struct overview){0};
}

const struct overview_hospital *
overview_hospital(const struct overview *o, const char *code)
{
    size_t at;
    LIST_PLACE(at, o->count, strcmp(o->hospitals[at].institution, code) < 0);
    return at < o->count && strcmp(o->hospitals[at].institution, code) == 0 ? &o->hospitals[at]
                                                                            : NULL;
}

/* Add `network` to `all` if `member` can choose it.  Returns its rank as the default choice,
 * where higher is better, or 0 if it was not added. */
static unsigned
offer_network(const char *home, const struct config *c, const char *network, const char *member,
              json_t *all)
{
    char error[FILE_ERROR_CHARS];
    struct overview o;
    const bool is_counted = overview_read(home, network, &o, error) == STATUS_OK;
    const struct overview_hospital *h =
        overview_hospital(&o, member == NULL || member[0] == '\0' ? c->institution : member);
    unsigned rank = 0;
    if (h != NULL || (is_counted && member == NULL)) {
        json_set_text(all, network, o.authority);
        rank = h != NULL && h->left ? 1 : 3;
        rank += strcmp(network, config_main_network(c)) == 0;
    }
    overview_free(&o);
    return rank;
}

enum status
overview_choose(const char *home, const char *member, const char *given,
                struct overview_choice *out, char error[FILE_ERROR_CHARS])
{
    struct config *c;
    *out = (struct overview_choice){.all = NULL};
    TRY(config_read(home, &c, error, FILE_ERROR_CHARS));
    const char *first = c->network_count == 0 ? "" : config_main_network(c), *chosen = first;
    out->all = c->network_count > 1 ? json_object() : NULL;
    for (size_t i = 0, best = 0; out->all != NULL && i < c->network_count; i++) {
        const size_t rank = offer_network(home, c, c->networks[i].name, member, out->all);
        chosen = rank > best ? c->networks[i].name : chosen;
        best = rank > best ? rank : best;
    }
    const bool is_known =
        given == NULL || strcmp(given, chosen) == 0 || json_object_get(out->all, given) != NULL;
    snprintf(out->network, sizeof out->network, "%s", given != NULL ? given : chosen);
    out->is_main = strcmp(out->network, first) == 0 || json_object_size(out->all) == 1;
    config_free(c);
    snprintf(error, FILE_ERROR_CHARS, "%s", _("This institution is not in that network."));
    return is_known ? STATUS_OK : STATUS_NOT_FOUND;
}

uint64_t
overview_misdated(const struct overview_hospital *h, int32_t month)
{
    char name[8];
    trail_month_name(month, name);
    return (uint64_t)json_number(h->misdated_months, name);
}

struct overview_lookups
overview_lookups(const struct overview_hospital *h, int32_t month)
{
    char name[8];
    trail_month_name(month, name);

    struct overview_lookups sum = {0};
    const char *node;
    json_t *totals;
    json_object_foreach(json_object_get(h->lookups, name), node, totals)
    {
        sum.is_known = true;
        sum.looked_up += (uint64_t)json_number(totals, "looked_up");
        sum.not_looked_up += (uint64_t)json_number(totals, "not_looked_up");
    }
    return sum;
}
