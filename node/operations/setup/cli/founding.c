#include "node/operations/setup/cli/founding.h"

#include "proto/base.h"
#include <unistd.h>

#include "node/core/charter/build.h"
#include "node/core/charter/settings_diff.h"
#include "node/operations/setup/cli/setup.h"
#include "node/oversight/authority/network_keys_io.h"
#include "node/oversight/authority/source_io.h"
#include "node/oversight/enrol/hospitals_io.h"
#include "node/results/rules/jurisdiction.h"
#include "proto/civil.h"
#include "proto/day.h"

/* Quality is assessed every half-year, so the quality document goes stale sooner than the
 * others. */
enum { VALID_DAYS = 365, QUALITY_VALID_DAYS = 190, WORD_CHARS = 24 };

struct files {
    uint8_t *bytes[CHARTER_KIND_COUNT];
    size_t count[CHARTER_KIND_COUNT];
};

/* ---- rule packs ------------------------------------------------------------ */

static void
propose_date(const struct hr_pack *pack, int64_t now_s, struct founding_pack *founding_pack)
{
    const struct hr_date stated = hr_pack_valid_from(pack);
    const char *dash = strrchr(founding_pack->id, '-');
    uint32_t year;
    int64_t since_s = now_s;
    if (dash != NULL && text_to_u32(text_view(dash + 1), &year) && year >= 1970 &&
        year < 9999) {
        since_s = (int64_t)civil_days((int32_t)year + 1, 1, 1) * DAY_S;
    }
    since_s = since_s < now_s ? since_s : now_s;
    charter_date(stated.known ? (int64_t)stated.day * DAY_S : since_s, founding_pack->since);
}

bool
founding_find_packs(struct cli *cli, struct founding *founding, const char *region,
                    const char *since)
{
    struct policy_set *set;
    char error[FILE_ERROR_CHARS], territory[TERRITORY_CHARS];
    if (policy_set_load_embedded(&set, error, sizeof error) != STATUS_OK) {
        return cli_fail(cli, "%s", error);
    }

    for (size_t i = 0; i < policy_set_count(set) && founding->pack_count < FOUNDING_PACKS_MAX;
         i++) {
        const struct hr_pack *pack = policy_set_pack(set, i);
        const struct hr_text id = hr_pack_id(pack), title = hr_pack_document(pack);
        if (!territory_read(region, territory) || !jurisdiction_overlaps(pack, territory)) {
            continue;
        }
        struct founding_pack *founding_pack = &founding->packs[founding->pack_count++];
        snprintf(founding_pack->id, sizeof founding_pack->id, "%.*s", (int)id.size, id.bytes);
        snprintf(founding_pack->title, sizeof founding_pack->title, "%.*s", (int)title.size,
                 title.bytes);
        memcpy(founding_pack->hash, policy_set_hash(set, i), HASH_BYTES);
        founding_pack->items = hr_pack_item_count(pack);
        propose_date(pack, founding->now_s, founding_pack);
        if (since != NULL) {
            snprintf(founding_pack->since, sizeof founding_pack->since, "%s", since);
        }
    }

    policy_set_free(set);
    return true;
}

/* ---- documents ------------------------------------------------------------- */

static struct charter_header
first_header(const struct founding *founding, enum charter_kind kind)
{
    const int64_t days = kind == CHARTER_QUALITY ? QUALITY_VALID_DAYS : VALID_DAYS;
    struct charter_header header = {.kind = kind,
                                    .version = 1,
                                    .issued_at_s = founding->now_s,
                                    .valid_from_s = founding->now_s,
                                    .stale_after_s = founding->now_s + days * DAY_S};
    strcpy(header.network, founding->network);
    return header;
}

static enum status
build(const struct founding *founding, enum charter_kind kind, ProtobufCMessage *const *rows,
      size_t count, struct files *files, char *error)
{
    struct charter_header header = first_header(founding, kind);
    return charter_build(&header, rows, count, &files->bytes[kind], &files->count[kind], error);
}

static void
list_official(struct officials *list, const struct charter_public_key *key, bool signs_all)
{
    struct official *official = &list->at[list->count++];
    *official = (struct official){.signs = {true, signs_all, signs_all, signs_all}};
    memcpy(official->name, key->name, sizeof official->name);
    memcpy(official->public_key, key->public_key, KEY_BYTES);
}

/* Build the root document.  Every official may sign every kind of document, with the same
 * threshold.  The recovery key may sign only root documents. */
static enum status
build_root(const struct founding *founding, struct signers *all, struct files *files,
           char *error)
{
    const uint32_t needed = all->threshold;
    struct officials list = {.thresholds = {needed, needed, needed, needed}};
    struct charter_header header = first_header(founding, CHARTER_ROOT);
    for (size_t i = 0; i < all->count; i++) {
        list_official(&list, &all->at[i].public, true);
    }
    if (founding->recovery.public.name[0] != '\0') {
        list_official(&list, &founding->recovery.public, false);
    }
    return officials_write(&list, &header, NULL, &files->bytes[CHARTER_ROOT],
                           &files->count[CHARTER_ROOT], error);
}

static enum status
build_policy(struct founding *founding, struct files *files, char *error)
{
    Hr__PolicyRow rows[FOUNDING_PACKS_MAX + 1];
    ProtobufCMessage *list[FOUNDING_PACKS_MAX + 1];
    Hr__NetworkSettings settings = HR__NETWORK_SETTINGS__INIT;
    char replication[WORD_CHARS];
    for (size_t i = 0; i <= founding->pack_count; i++) {
        hr__policy_row__init(&rows[i]);
        list[i] = &rows[i].base;
    }

    for (size_t i = 0; i < founding->pack_count; i++) {
        rows[i].pack = founding->packs[i].id;
        rows[i].hash = (ProtobufCBinaryData){HASH_BYTES, founding->packs[i].hash};
        rows[i].in_force_from = founding->packs[i].since;
    }

    settings.replication = strcpy(replication, founding->replication);
    if (strcmp(replication, "digest") == 0) {
        settings_use_digests(&settings);
    }

    settings.format = CHARTER_FORMAT_5;
    settings.open_summaries = founding->open_summaries;
    rows[founding->pack_count].settings = &settings;
    settings.basis_required = founding->basis_required;
    settings.user_required = founding->user_required;
    return build(founding, CHARTER_POLICY, list, founding->pack_count + 1, files, error);
}

/* Write the network keys, encrypted to the officials. */
static enum status
create_network_keys(const struct cli *cli, const struct founding *founding,
                    const struct files *files, char *error)
{
    struct charter_document root;
    struct view file = {files->bytes[CHARTER_ROOT], files->count[CHARTER_ROOT]};
    TRY(charter_document_decode(file, &root, error));
    const enum status st =
        network_keys_create(cli->home, founding->network, &root, founding->now_s, error);
    charter_document_free(&root);
    return st;
}

static enum status
build_members(const struct cli *cli, const struct founding *founding, const struct signers *all,
              const char *join_path, struct files *files, char *error)
{
    char days[WORD_CHARS];
    struct sheet_builder table = {0};

    /* Find an official whose private key is at hand.  That key decrypts the network key if the
     * authority is also a hospital. */
    const struct signer *present = all->at;
    while (!present->present) {
        present++;
    }

    snprintf(days, sizeof days, "%d", VALID_DAYS);
    const struct charter_source_options options = {.kind = CHARTER_MEMBERS,
                                                   .path = join_path,
                                                   .table = true,
                                                   .rows = &table.sheet,
                                                   .network = founding->network,
                                                   .version = "1",
                                                   .valid_days = days,
                                                   .now_s = founding->now_s,
                                                   .home = cli->home,
                                                   .officials = &present->key,
                                                   .official_count = 1,
                                                   .look_back_epochs = 1};
    hospitals_add_headings(&table);
    hospitals_add_row(&table, &founding->authority, strrchr(join_path, '/') + 1);
    const enum status st = charter_source_build(&options, &files->bytes[CHARTER_MEMBERS],
                                                &files->count[CHARTER_MEMBERS], error);
    sheet_builder_free(&table);
    return st;
}

bool
founding_adopt(struct cli *cli, struct founding *founding, struct signers *all,
               const char *join_path)
{
    char error[ENROL_ERROR_CHARS];
    struct files files = {0};
    struct view views[CHARTER_KIND_COUNT];
    bool good = build_root(founding, all, &files, error) == STATUS_OK &&
                build_policy(founding, &files, error) == STATUS_OK &&
                build(founding, CHARTER_QUALITY, NULL, 0, &files, error) == STATUS_OK &&
                create_network_keys(cli, founding, &files, error) == STATUS_OK &&
                build_members(cli, founding, all, join_path, &files, error) == STATUS_OK;
    if (!good) {
        cli_error(cli, CLI_TROUBLE, "%s", error);
    }

    for (enum charter_kind kind = 0; good && kind < CHARTER_KIND_COUNT; kind++) {
        good =
            signers_sign(cli, all, founding->network, &files.bytes[kind], &files.count[kind]);
        views[kind] = (struct view){files.bytes[kind], files.count[kind]};
    }

    good = good && setup_adopt(cli, NULL, views, CHARTER_KIND_COUNT) == CLI_YES;
    for (enum charter_kind kind = 0; kind < CHARTER_KIND_COUNT; kind++) {
        free(files.bytes[kind]);
    }
    return good;
}
