#include "node/results/import/cli/ingest.h"

#include "proto/base.h"
#include "proto/day.h"
#include <time.h>

#include "node/core/home/file_io.h"
#include "node/core/home/home_io.h"
#include "node/results/import/cli/codemap.h"
#include "node/results/import/review/files_io.h"
#include "node/results/rules/cli/packs.h"
#include "node/results/source/profiles_io.h"

struct ingest_tables {
    struct codemap *map;
    struct config *config;
    struct profiles profiles;
    json_t *sensitive; /* the sensitive items, as the daemon last reported them */
    time_t asked_s;    /* when the daemon was last asked for the sensitive items */
    unsigned references;
};

/* The cached tables.  The HTTP process uses these variables only under its lock
 * (serve/cli/console.c). */
static struct ingest_tables *current;
static struct file_seen map_seen, confirmations_seen, config_seen, profiles_seen;
static bool broken; /* the last attempt to load failed */
/* The code map or the profiles, which decide what is restricted, differ from `current`. */
static bool outdated;

static void
release(struct ingest_tables *tables)
{
    if (tables != NULL && --tables->references == 0) {
        codemap_free(tables->map);
        config_free(tables->config);
        profiles_free(&tables->profiles);
        json_decref(tables->sensitive);
        free(tables);
    }
}

/* Whether a charter has added items.  The store is read at most once a second. */
static bool
catalog_changed(const struct cli *cli)
{
    static const struct catalog_texts *seen;
    static time_t read_s;
    const struct catalog_texts *before = seen;
    if (read_s != time(NULL)) {
        read_s = time(NULL);
        seen = packs_tables(cli);
    }
    return seen != before;
}

static bool
files_changed(const struct cli *cli)
{
    const char *home = cli->home;
    const bool catalog = catalog_changed(cli);
    char path[HOME_IO_PATH_CHARS];
    outdated |=
        home_io_path(home, "codemap.csv", path) != STATUS_OK || file_changed(path, &map_seen);
    outdated |= home_io_path(home, PROFILES_FILE, path) != STATUS_OK ||
                file_changed(path, &profiles_seen);
    const bool confirmations = home_io_path(home, REVIEW_CONFIRMATIONS, path) != STATUS_OK ||
                               file_changed(path, &confirmations_seen);
    return config_changed(home, &config_seen) || confirmations || outdated || catalog;
}

/* Replace the current tables, unless a file is broken. */
static void
reload(struct cli *cli)
{
    char error[CONFIG_ERROR_CHARS + FILE_ERROR_CHARS];
    struct ingest_tables *tables = xcalloc(1, sizeof *tables);
    tables->references = 1;
    if (config_read(cli->home, &tables->config, error, sizeof error) != STATUS_OK ||
        profiles_read(cli->home, &tables->profiles, error) != STATUS_OK) {
        (void)cli_error(cli, CLI_TROUBLE, "%s", error);
    } else {
        tables->map = codemap_load(cli, NULL, 0);
    }
    broken = tables->map == NULL;
    outdated = outdated && broken;
    release(broken ? tables : current);
    current = broken ? current : tables;
}

bool
ingest_load(struct cli *cli)
{
    if (files_changed(cli) || broken || current == NULL) {
        reload(cli);
    }
    return !broken;
}

static struct import_options
options_of(const struct ingest_tables *tables, int64_t now_s)
{
    /* Tomorrow is allowed: the date may already have changed in another time zone. */
    return (struct import_options){.map = tables->map,
                                   .profiles = &tables->profiles,
                                   .hospital = tables->config->name,
                                   .offset_min = tables->config->zone_min,
                                   .today = (int32_t)(now_s / DAY_S) + 1,
                                   .now_s = now_s,
                                   .imaging = tables->config->imaging,
                                   .imaging_count = tables->config->imaging_count};
}

bool
ingest_begin(struct ingest *in, struct cli *cli, enum ingest_mode mode)
{
    const time_t now_s = time(NULL);
    *in = (struct ingest){0};
    const bool is_loaded = ingest_load(cli);
    if (current == NULL) {
        return false;
    }

    struct ingest_tables *tables = in->tables = current;
    tables->references++;
    in->options = options_of(tables, (int64_t)now_s);
    in->options.institution = cli->member;
    in->options.match_names = tables->config->map_exact;
    if (outdated || (mode == INGEST_REQUEST && !is_loaded)) {
        return false;
    }

    struct importer *im = importer_open(cli, NULL);
    if ((mode == INGEST_REQUEST || tables->asked_s != now_s) &&
        !importer_update_sensitive(im, tables->map, &tables->sensitive)) {
        importer_close(im);
        return false;
    }

    tables->asked_s = now_s;
    in->importer = im;
    return true;
}

void
ingest_end(struct ingest *in)
{
    importer_close(in->importer);
    release(in->tables);
    *in = (struct ingest){0};
}
