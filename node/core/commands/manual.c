#include "node/core/commands/manual.h"

#include <string.h>

#include "node/core/home/config.h"
#include "node/core/home/embedded.h"
#include "proto/civil.h"
#include "proto/text.h"
#include "proto/words.h"

cli_run cmd_help;

enum { PAGES_MAX = 128, PATH_CHARS = 128 };

/* The English pages give the list of names. */
static const char overview[] = "huren", folder[] = "manual/en/";

/* Find the page `first`, or "`first` `second`" unless `second` is NULL.  NULL: there is
 * none. */
static const struct embedded_file *
find_page(const char *shelf, const char *first, const char *second)
{
    char path[PATH_CHARS];
    const char *language = words_english() ? "en" : "zh";
    const char *gap = second[0] == '\0' ? "" : " ";
    int n = snprintf(path, sizeof path, "%s/%s/%s%s%s", shelf, language, first, gap, second);
    return n < 0 || (size_t)n >= sizeof path ? NULL : embedded_find(path);
}

static int
no_page(struct cli *cli, const char *word)
{
    const char *names[PAGES_MAX + 1];
    size_t count = 0;
    for (const struct embedded_file *f = embedded_files; f->path != NULL; f++) {
        if (strncmp(f->path, folder, sizeof folder - 1) == 0 && count < PAGES_MAX) {
            names[count++] = f->path + sizeof folder - 1;
        }
    }
    names[count] = NULL;
    const char *nearest = cli_nearest(word, names);
    return nearest == NULL
               ? cli_error(cli, CLI_TROUBLE, "there is no page '%s'; see `huren help`", word)
               : cli_error(cli, CLI_TROUBLE, "there is no page '%s'; did you mean '%s'?", word,
                           nearest);
}

const char *
manual_page_of(const char *topic)
{
    static const struct {
        const char *topics, *page;
    } rows[] = {{"hl7|HL7|csv|CSV|xlsx|excel|cda|CDA", "import"},
                {"fhir|FHIR|cds|CDS", "standards"},
                {"odbc|ODBC|sql|SQL|lis|LIS", "source"},
                {"feeds", "profile"},
                {"founding", "charter"},
                {"ports", "ping"},
                {"api|API|http|HTTP|his|HIS", "connect"},
                {"dicom|DICOM|pacs|PACS", "images"},
                {"usb|USB|drive", "offline"},
                {"install", "hospital"},
                {"service|start|stop|restart|uninstall", "serve"}};
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        if (text_is_any(text_view(topic), rows[i].topics)) {
            return rows[i].page;
        }
    }
    return topic;
}

/* `shelf` is "manual" for whole pages, or "usage" for their short forms. */
static int
print_page(struct cli *cli, const char *shelf, int count, char *const *words, FILE *out)
{
    const char *first = count > 0 ? words[0] : overview;
    const struct embedded_file *page = count > 1 ? find_page(shelf, first, words[1]) : NULL;
    if (page == NULL) {
        page = find_page(shelf, manual_page_of(first), "");
    }
    if (page == NULL) {
        return no_page(cli, first);
    }
    fwrite(page->data.bytes, 1, page->data.count, out);
    return CLI_YES;
}

int
manual_print(struct cli *cli, int count, char *const *words, FILE *out)
{
    return print_page(cli, "usage", count, words, out);
}

void
manual_print_operands(const char *command, FILE *out)
{
    char prefix[PATH_CHARS];
    if (strcmp(command, "help") == 0) {
        snprintf(prefix, sizeof prefix, "%s", folder);
        fputs("config\n", out);
    } else {
        snprintf(prefix, sizeof prefix, "usage/en/%s ", command);
    }

    const size_t length = strlen(prefix);
    for (const struct embedded_file *f = embedded_files; f->path != NULL; f++) {
        if (strncmp(f->path, prefix, length) == 0 && strchr(f->path + length, ' ') == NULL) {
            fprintf(out, "%s\n", f->path + length);
        }
    }
}

/* The comments of a new configuration are the reference of its settings. */
static int
print_settings(FILE *out)
{
    static char text[CONFIG_BYTES_MAX];
    const struct config_network network = {.name = "NET", .listen = "", .advertise = ""};
    const struct config example = {.institution = "CODE",
                                   .name = "NAME",
                                   .zone_min = CIVIL_CHINA_MIN,
                                   .passphrase_file = "",
                                   .network_count = 1,
                                   .networks = &network};
    size_t count;
    if (config_write(&example, text, sizeof text, &count) != STATUS_OK) {
        return CLI_TROUBLE;
    }
    fwrite(text, 1, count, out);
    return CLI_YES;
}

int
cmd_help(struct cli *cli, int argc, char **argv)
{
    if (argc > 1 && strcmp(argv[1], "config") == 0) {
        return print_settings(cli->out);
    }
    return print_page(cli, "manual", argc - 1, argv + 1, cli->out);
}
