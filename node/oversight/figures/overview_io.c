#include "node/oversight/figures/overview_io.h"

#include "proto/base.h"

#include "node/core/home/config.h"
#include "node/oversight/audit/trail/trail.h"
#include "node/oversight/figures/cache_io.h"
#include "proto/list.h"

/* Unpack the JSON array that hospital_json in survey.c writes. */
static enum status
read_hospital(json_t *row, struct overview_hospital *hospital)
{
    json_int_t entries, unread, misdated, missing, last_ms, heard_s, published_s, passed;
    int own, left, unreachable, silent, assessed, by_drive;
    json_t *failed;
    if (json_unpack(row, "[sssss bb IIIII II bb bIo b i s o o]", &hospital->institution,
                    &hospital->node, &hospital->name, &hospital->level, &hospital->telephone,
                    &own, &left, &entries, &unread, &misdated, &missing, &last_ms, &heard_s,
                    &published_s, &unreachable, &silent, &assessed, &passed, &failed, &by_drive,
                    &hospital->first_month, &hospital->city, &hospital->misdated_months,
                    &hospital->lookups) != 0) {
        return STATUS_CORRUPT;
    }

    hospital->own = own;
    hospital->left = left;
    hospital->has_log = entries > 0;
    hospital->entries = (uint64_t)entries;
    hospital->unread = (uint64_t)unread;
    hospital->misdated = (uint64_t)misdated;
    hospital->missing = (uint64_t)missing;
    hospital->last_ms = last_ms;
    hospital->heard_s = heard_s;
    hospital->published_s = published_s;
    hospital->unreachable = unreachable;
    hospital->by_drive = by_drive;
    hospital->feed_silent = silent;
    hospital->assessed = assessed;
    hospital->passed = (size_t)passed;
    hospital->failed = xcalloc(json_array_size(failed) + 1, sizeof *hospital->failed);
    for (; hospital->failed_count < json_array_size(failed); hospital->failed_count++) {
        hospital->failed[hospital->failed_count] =
            json_string_value(json_array_get(failed, hospital->failed_count));
    }
    return STATUS_OK;
}

static enum status
read_network(json_t *network, struct overview *out)
{
    json_t *hospitals, *documents;
    json_int_t updated_s, version, expires_s;
    if (json_unpack(network, "[sIoooisoo]", &out->network, &updated_s, &hospitals, &documents,
                    &out->elsewhere, &out->first_month, &out->authority, &out->auditors,
                    &out->former) != 0) {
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
    struct cache_file file;
    json_t *all = NULL, *one = NULL;
    *out = (struct overview){0};
    cache_path(path, home, "overview");
    enum status st = cache_read(path, &file, error);
    if (st != STATUS_OK && st != STATUS_NOT_FOUND) {
        return st;
    }

    if (st == STATUS_OK) {
        out->memory = all = json_loadb(file.rest, file.rest_bytes, 0, NULL);
        out->counted_from = (int32_t)file.stamp;
        free(file.memory);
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
overview_free(struct overview *overview)
{
    for (size_t i = 0; i < overview->count; i++) {
        free(overview->hospitals[i].failed);
    }
    free(overview->hospitals);
    json_decref(overview->memory);
    *overview = (struct overview){0};
}

const struct overview_hospital *
overview_hospital(const struct overview *overview, const char *code)
{
    size_t at;
    LIST_PLACE(at, overview->count, strcmp(overview->hospitals[at].institution, code) < 0);
    return at < overview->count && strcmp(overview->hospitals[at].institution, code) == 0
               ? &overview->hospitals[at]
               : NULL;
}

/* Add `network` to `all` if `member` can choose it.  Returns its rank as the default choice,
 * where higher is better, or 0 if it was not added. */
static unsigned
offer_network(const char *home, const struct config *config, const char *network,
              const char *member, json_t *all)
{
    char error[FILE_ERROR_CHARS];
    struct overview overview;
    const bool is_counted = overview_read(home, network, &overview, error) == STATUS_OK;
    const struct overview_hospital *hospital = overview_hospital(
        &overview, member == NULL || member[0] == '\0' ? config->institution : member);
    unsigned rank = 0;
    if (hospital != NULL || (is_counted && member == NULL)) {
        json_set_text(all, network, overview.authority);
        rank = hospital != NULL && hospital->left ? 1 : 3;
        rank += strcmp(network, config_main_network(config)) == 0;
    }
    overview_free(&overview);
    return rank;
}

enum status
overview_choose(const char *home, const char *member, const char *given,
                struct overview_choice *out, char error[FILE_ERROR_CHARS])
{
    struct config *config;
    *out = (struct overview_choice){.all = NULL};
    TRY(config_read(home, &config, error, FILE_ERROR_CHARS));
    const char *first = config->network_count == 0 ? "" : config_main_network(config),
               *chosen = first;
    out->all = config->network_count > 1 ? json_object() : NULL;
    for (size_t i = 0, best = 0; out->all != NULL && i < config->network_count; i++) {
        const size_t rank =
            offer_network(home, config, config->networks[i].name, member, out->all);
        chosen = rank > best ? config->networks[i].name : chosen;
        best = rank > best ? rank : best;
    }

    const bool is_known =
        given == NULL || strcmp(given, chosen) == 0 || json_object_get(out->all, given) != NULL;
    snprintf(out->network, sizeof out->network, "%s", given != NULL ? given : chosen);
    out->is_main = strcmp(out->network, first) == 0 || json_object_size(out->all) == 1;
    config_free(config);
    snprintf(error, FILE_ERROR_CHARS, "%s", _("This institution is not in that network."));
    return is_known ? STATUS_OK : STATUS_NOT_FOUND;
}

struct overview_listing
overview_listing(const struct overview *overview, const struct overview_hospital *hospital,
                 int32_t month)
{
    char name[8];
    trail_month_name(month, name);
    json_t *former =
        json_object_get(json_object_get(overview->former, name), hospital->institution);

    struct overview_listing listing = {hospital->name, hospital->level, !hospital->left};
    (void)json_unpack(former, "[ssb]", &listing.name, &listing.level, &listing.is_member);
    listing.is_member &= hospital->first_month <= month;
    return listing;
}

uint64_t
overview_misdated(const struct overview_hospital *hospital, int32_t month)
{
    char name[8];
    trail_month_name(month, name);
    return (uint64_t)json_number(hospital->misdated_months, name);
}

struct overview_lookups
overview_lookups(const struct overview_hospital *hospital, int32_t month)
{
    char name[8];
    trail_month_name(month, name);

    struct overview_lookups sum = {0};
    const char *node;
    json_t *totals;
    json_object_foreach(json_object_get(hospital->lookups, name), node, totals)
    {
        sum.is_known = true;
        sum.looked_up += (uint64_t)json_number(totals, "looked_up");
        sum.not_looked_up += (uint64_t)json_number(totals, "not_looked_up");
        sum.for_others += (uint64_t)json_number(totals, "for_others");
    }
    return sum;
}
