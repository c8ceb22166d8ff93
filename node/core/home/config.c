/* config.c: see config.h. */
#include "node/core/home/config.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cyaml/cyaml.h>

#include "crypto/line.h"
#include "crypto/tlog/origin.h"
#include "node/core/home/config_impl.h"
#include "proto/civil.h"
#include "proto/encoding/yaml.h"
#include "proto/formats.h"
#include "proto/imaging.h"
#include "proto/memory.h"
#include "proto/text.h"
#include "proto/words.h"
#include "store/secrets.h"

enum {
    PEERS_MAX = 64,
    SENDERS_MAX = 256,
    TICK_MS_MAX = 3600 * 1000,
    HOURS_MAX = 8760,
    DIGEST_S_MAX = 24 * 3600,
    DETECTOR_ROWS_MAX = 1024,
    IMAGES_DAYS_MAX = 36500,
    ENTRIES_DAY_MAX = 1000 * 1000 * 1000
};

/* ---- the structs that libcyaml fills -------------------------------------- */

/* All values are texts; those of these lists may be left out. */
#define NETWORK(X)                                                                             \
    X(listen)                                                                                  \
    X(advertise)                                                                               \
    X(tick_ms)                                                                                 \
    X(digest_s)                                                                                \
    X(start_wait_ms)                                                                           \
    X(recall_overdue_hours) X(witnesses_wanted) X(witnesses_wait_hours) X(member_entries_day)
#define IMAGING(X)                                                                             \
    X(device)                                                                                  \
    X(model) X(detector_rows) X(images) X(images_days) X(protocol_complete) X(reviewed)
/* The texts of a home, which struct config has under the same names, and the others. */
#define HOME_TEXTS(X)                                                                          \
    X(passphrase_file)                                                                         \
    X(http)                                                                                    \
    X(http_certificate)                                                                        \
    X(http_key)                                                                                \
    X(http_frames)                                                                             \
    X(http_return)                                                                             \
    X(http_origins)                                                                            \
    X(public_url)                                                                              \
    X(http_clients)                                                                            \
    X(alarm_secret)                                                                            \
    X(audit_export)                                                                            \
    X(archive)                                                                                 \
    X(alarm_smtp)                                                                              \
    X(alarm)                                                                                   \
    X(mllp)                                                                                    \
    X(mllp_network)                                                                            \
    X(mllp_certificate)                                                                        \
    X(mllp_key) X(mllp_clients) X(pacs) X(pacs_certificate) X(pacs_login) X(pacs_viewer)
#define HOME(X)                                                                                \
    HOME_TEXTS(X)                                                                              \
    X(format) X(zone) X(store_bytes_max) X(keep_years) X(audit) X(audit_export_when) X(map)
#define MEMBER(name) char *name;

struct yaml_network {
    char *name;
    NETWORK(MEMBER)
    char **peers;
    uint32_t peers_count;
};
struct yaml_imaging {
    char *modality;
    IMAGING(MEMBER)
};
#define LIMIT_MEMBER(name, days) char *name;
struct yaml_preselect {
    PRESELECT_LIMITS(LIMIT_MEMBER)
};
struct yaml_backup {
    char *target, *schedule, *keep, *passphrase_file;
};
struct yaml_config {
    char *institution, *name;
    HOME(MEMBER)
    char **mllp_senders, **publish_to;
    uint32_t mllp_senders_count, publish_to_count;
    struct yaml_network *networks;
    uint32_t networks_count;
    struct yaml_imaging *imaging;
    uint32_t imaging_count;
    struct yaml_preselect preselect_days;
    struct yaml_backup backup;
};

#define TEXT(type, member, flags)                                                              \
    CYAML_FIELD_STRING_PTR(#member, CYAML_FLAG_POINTER | (flags), type, member, 0,             \
                           CONFIG_TEXT_CHARS_MAX)
#define LIST(type, member, entry, most)                                                        \
    CYAML_FIELD_SEQUENCE(#member, CYAML_FLAG_POINTER | CYAML_FLAG_OPTIONAL, type, member,      \
                         entry, 0, most)
#define NETWORK_TEXT(name) TEXT(struct yaml_network, name, CYAML_FLAG_OPTIONAL),
#define IMAGING_TEXT(name) TEXT(struct yaml_imaging, name, CYAML_FLAG_OPTIONAL),
#define HOME_TEXT(name) TEXT(struct yaml_config, name, CYAML_FLAG_OPTIONAL),

static const cyaml_schema_value_t text_entry = {
    CYAML_VALUE_STRING(CYAML_FLAG_POINTER, char, 0, CONFIG_TEXT_CHARS_MAX)};
static const cyaml_schema_field_t network_fields[] = {
    TEXT(struct yaml_network, name, 0),
    NETWORK(NETWORK_TEXT) LIST(struct yaml_network, peers, &text_entry, PEERS_MAX),
    CYAML_FIELD_END};
static const cyaml_schema_value_t network_entry = {
    CYAML_VALUE_MAPPING(CYAML_FLAG_DEFAULT, struct yaml_network, network_fields)};
static const cyaml_schema_field_t imaging_fields[] = {TEXT(struct yaml_imaging, modality, 0),
                                                      IMAGING(IMAGING_TEXT) CYAML_FIELD_END};
static const cyaml_schema_value_t imaging_entry = {
    CYAML_VALUE_MAPPING(CYAML_FLAG_DEFAULT, struct yaml_imaging, imaging_fields)};
#define LIMIT_TEXT(name, days) TEXT(struct yaml_preselect, name, CYAML_FLAG_OPTIONAL),
static const cyaml_schema_field_t preselect_fields[] = {PRESELECT_LIMITS(LIMIT_TEXT)
                                                            CYAML_FIELD_END};
static const cyaml_schema_field_t backup_fields[] = {
    TEXT(struct yaml_backup, target, 0),
    TEXT(struct yaml_backup, schedule, CYAML_FLAG_OPTIONAL),
    TEXT(struct yaml_backup, keep, CYAML_FLAG_OPTIONAL),
    TEXT(struct yaml_backup, passphrase_file, CYAML_FLAG_OPTIONAL), CYAML_FIELD_END};
static const cyaml_schema_field_t config_fields[] = {
    TEXT(struct yaml_config, institution, 0),
    TEXT(struct yaml_config, name, 0),
    HOME(HOME_TEXT) LIST(struct yaml_config, mllp_senders, &text_entry, SENDERS_MAX),
    CYAML_FIELD_SEQUENCE("publish_to", CYAML_FLAG_POINTER | CYAML_FLAG_OPTIONAL,
                         struct yaml_config, publish_to, &text_entry, 1, CONFIG_NETWORKS_MAX),
    LIST(struct yaml_config, networks, &network_entry, CONFIG_NETWORKS_MAX),
    LIST(struct yaml_config, imaging, &imaging_entry, CONFIG_IMAGING_MAX),
    CYAML_FIELD_MAPPING("preselect_days", CYAML_FLAG_OPTIONAL, struct yaml_config,
                        preselect_days, preselect_fields),
    CYAML_FIELD_MAPPING("backup", CYAML_FLAG_OPTIONAL, struct yaml_config, backup,
                        backup_fields),
    CYAML_FIELD_END};
static const cyaml_schema_value_t config_schema = {
    CYAML_VALUE_MAPPING(CYAML_FLAG_POINTER, struct yaml_config, config_fields)};

/* ---- from YAML to the configuration --------------------------------------- */

struct reader {
    struct view yaml;
    const char *file;
    char *error;
    size_t error_bytes;
};

static enum status
refuse(const struct reader *r, const char *entry, const char *value, const char *what)
{
    snprintf(r->error, r->error_bytes, "%.300s:%zu: %s: '%.100s' %s", r->file,
             yaml_line(r->yaml, entry, value), entry, value, what);
    return STATUS_MALFORMED;
}

/* Return the text, or "" when the file does not give it. */
static const char *
given(const char *text)
{
    return text == NULL ? "" : text;
}

static bool
is_address(const char *url)
{
    size_t n = strlen(url);
    return n == 0 || (n <= ADDRESS_CHARS_MAX && strncmp(url, "tcp://", 6) == 0 &&
                      strchr(url + 6, ':') != NULL && strpbrk(url, " \t\"'\\") == NULL);
}

/* Write an institution code as origins have it. */
static bool
fold(char *code)
{
    char folded[INSTITUTION_CHARS_MAX + 1];
    if (origin_fold_institution(code, folded) != STATUS_OK) {
        return false;
    }
    memcpy(code, folded, strlen(folded) + 1); /* never longer */
    return true;
}

/* A strict decimal; absent, it is 0. */
struct number {
    const char *entry, *text;
    uint64_t least, most;
    uint32_t *to;
    const char *wrong;
};

static enum status
read_numbers(const struct reader *r, const struct number *list, size_t count)
{
    for (const struct number *n = list; n < list + count; n++) {
        uint64_t value = 0;
        if (given(n->text)[0] != '\0' &&
            (line_decimal(text_view(n->text), n->most, &value) != STATUS_OK ||
             value < n->least)) {
            return refuse(r, n->entry, n->text, _(n->wrong));
        }
        *n->to = (uint32_t)value;
    }
    return STATUS_OK;
}

static enum status
read_network(const struct reader *r, const struct yaml_network *y, struct config_network *out)
{
    static const char hours[] = N_("is not a number of hours, at most 8760"),
                      ms[] = N_("is not a number of milliseconds");
    const bool none = strcmp(given(y->witnesses_wanted), "none") == 0;
    const struct number numbers[] = {
        {"tick_ms", y->tick_ms, 0, TICK_MS_MAX, &out->tick_ms, ms},
        {"digest_s", y->digest_s, 1, DIGEST_S_MAX, &out->digest_s,
         N_("is not a number of seconds, at most a day")},
        {"start_wait_ms", y->start_wait_ms, 0, TICK_MS_MAX, &out->start_wait_ms, ms},
        {"recall_overdue_hours", y->recall_overdue_hours, 0, HOURS_MAX, &out->recall_hours,
         hours},
        {"witnesses_wanted", none ? NULL : y->witnesses_wanted, 0, WITNESSES_MAX,
         &out->witnesses, N_("is not a number from 1 to 15, nor none")},
        {"witnesses_wait_hours", y->witnesses_wait_hours, 0, HOURS_MAX, &out->witness_hours,
         hours},
        {"member_entries_day", y->member_entries_day, 1, ENTRIES_DAY_MAX, &out->entries_day,
         N_("is not a number of log entries, 1 to 1000000000")}};
    if (origin_vet_network(y->name) != STATUS_OK) {
        return refuse(r, "name", y->name, _("is not the name of a network (a-z 0-9 . - _)"));
    }
    if (!is_address(given(y->listen))) {
        return refuse(r, "listen", y->listen, _("is not tcp://host:port"));
    }
    if (!is_address(given(y->advertise))) {
        return refuse(r, "advertise", y->advertise, _("is not tcp://host:port"));
    }
    for (uint32_t i = 0; i < y->peers_count; i++) {
        if (!fold(y->peers[i])) {
            return refuse(r, "peers", y->peers[i], _("is not an institution code"));
        }
    }
    out->name = y->name;
    out->listen = given(y->listen);
    out->advertise = given(y->advertise);
    out->peer_count = y->peers_count;
    out->peers = y->peers_count == 0 ? NULL : (const char *const *)y->peers;
    enum status st = read_numbers(r, numbers, sizeof numbers / sizeof *numbers);
    out->witnesses = none ? CONFIG_NO_WITNESS : out->witnesses;
    return st;
}

static enum status
read_preselect(const struct reader *r, const struct yaml_preselect *y,
               struct preselect_days *out)
{
    static const char wrong[] = N_("is not a number of days, 1 to 36500");
#define LIMIT_NUMBER(name, days) {#name, y->name, 1, PRESELECT_DAYS_MAX, &out->name, wrong},
    const struct number numbers[] = {PRESELECT_LIMITS(LIMIT_NUMBER)};
    return read_numbers(r, numbers, sizeof numbers / sizeof *numbers);
}

/* A schedule is a time of day, "02:00", or an interval of hours, "6h". */
static bool
read_schedule(const char *text, uint32_t *period_s, uint32_t *offset_s)
{
    static const char digits[] = "0123456789";
    const size_t n = strspn(text, digits);
    const unsigned long hours = strtoul(text, NULL, 10);
    if (n == 0 || n > 2) {
        return false;
    }
    if (strcmp(text + n, "h") == 0) {
        *period_s = (uint32_t)hours * 3600;
        return hours >= 1 && hours <= 24;
    }
    if (text[n] != ':' || strspn(text + n + 1, digits) != 2 || text[n + 3] != '\0') {
        return false;
    }
    const unsigned long minutes = strtoul(text + n + 1, NULL, 10);
    *period_s = 24 * 3600;
    *offset_s = (uint32_t)(hours * 3600 + minutes * 60);
    return hours < 24 && minutes < 60;
}

static enum status
read_backup(const struct reader *r, const struct yaml_backup *y, struct config_backup *out)
{
    const struct number keep = {"keep",     y->keep,
                                1,          CONFIG_BACKUP_KEEP_MAX,
                                &out->keep, N_("is not a number of backups, 1 to 366")};
    out->external = strcmp(given(y->target), "none") == 0;
    out->target = out->external ? "" : given(y->target);
    out->passphrase_file = given(y->passphrase_file);
    out->unencrypted = y->passphrase_file != NULL && y->passphrase_file[0] == '\0';
    if (y->target != NULL && !out->external && y->target[0] != '/') {
        return refuse(r, "target", y->target, _("is not an absolute path like /mnt/backup"));
    }
    if (!read_schedule(y->schedule == NULL ? "02:00" : y->schedule, &out->period_s,
                       &out->offset_s)) {
        return refuse(r, "schedule", y->schedule,
                      _("is neither a time of day (02:00) nor an interval (1h to 24h)"));
    }
    enum status st = read_numbers(r, &keep, 1);
    out->keep = out->keep == 0 ? CONFIG_BACKUP_KEEP : out->keep;
    return st;
}

static enum status
read_audit(const struct reader *r, const struct yaml_config *y, struct config *out)
{
    const char *text = y->audit;
    if (given(y->audit_export_when)[0] != '\0' &&
        strcmp(y->audit_export_when, "closing") != 0) {
        return refuse(r, "audit_export_when", y->audit_export_when,
                      _("is not closing; leave the line out to export every night"));
    }
    return strcmp(given(text), "none") == 0 ||
                   read_schedule(text == NULL ? "03:00" : text, &out->audit.period_s,
                                 &out->audit.offset_s)
               ? STATUS_OK
               : refuse(r, "audit", text,
                        _("is neither a time of day (02:00) nor an interval (1h to 24h)"));
}

/* Read yes or no as 1 or 2, as in hr.Report.  An absent value is 0. */
static bool
read_answer(const char *text, uint32_t *out)
{
    *out = strcmp(given(text), "yes") == 0 ? 1 : strcmp(given(text), "no") == 0 ? 2 : 0;
    return *out != 0 || given(text)[0] == 0;
}

static enum status
read_imaging(const struct reader *r, const struct yaml_imaging *y, struct config_imaging *out)
{
    const struct {
        const char *name, *text;
        uint32_t *to;
    } answers[] = {{"images", y->images, &out->images},
                   {"protocol_complete", y->protocol_complete, &out->protocol_complete},
                   {"reviewed", y->reviewed, &out->reviewed}};
    const struct number numbers[] = {
        {"detector_rows", y->detector_rows, 0, DETECTOR_ROWS_MAX, &out->detector_rows,
         N_("is not a number of rows (64)")},
        {"images_days", y->images_days, 1, IMAGES_DAYS_MAX, &out->images_days,
         N_("is not a number of days, 1 to 36500; if images cannot be retrieved "
            "write images: no")}};
    if (!imaging_is_modality(y->modality)) {
        return refuse(r, "modality", y->modality,
                      _("is none of CT MR DR CR XR MG RF PETCT PETMR SPECT"));
    }
    enum status st = read_numbers(r, numbers, sizeof numbers / sizeof *numbers);
    for (size_t i = 0; st == STATUS_OK && i < sizeof answers / sizeof *answers; i++) {
        if (!read_answer(answers[i].text, answers[i].to)) {
            return refuse(r, answers[i].name, answers[i].text, _("is neither yes nor no"));
        }
    }
    if (st == STATUS_OK && out->images_days != 0 && out->images != 1) {
        return refuse(r, "images_days", y->images_days, _("needs images: yes beside it"));
    }
    out->modality = y->modality;
    out->device = given(y->device);
    out->model = given(y->model);
    return st;
}

/* Refuse two entries for the same modality and device: they would contradict each other. */
static enum status
read_imaging_all(const struct reader *r, const struct yaml_config *y,
                 struct config_imaging *out)
{
    for (uint32_t i = 0; i < y->imaging_count; i++) {
        enum status st = read_imaging(r, &y->imaging[i], &out[i]);
        if (st != STATUS_OK) {
            return st;
        }
        for (uint32_t j = 0; j < i; j++) {
            if (strcmp(out[i].modality, out[j].modality) == 0 &&
                text_is_nocase(text_view(out[i].device), out[j].device)) {
                return refuse(r, out[i].device[0] != 0 ? "device" : "modality",
                              out[i].device[0] != 0 ? out[i].device : out[i].modality,
                              _("is declared twice under imaging"));
            }
        }
    }
    return STATUS_OK;
}

/* Scheme and host of pages, between blanks: they go into a header as they are. */
static bool
are_origins(const char *text)
{
    static const char signs[] =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-_:[]*";
    while (text[0] != '\0') {
        const char *host = strncmp(text, "https://", 8) == 0  ? text + 8
                           : strncmp(text, "http://", 7) == 0 ? text + 7
                                                              : text;
        size_t count = strspn(host, signs);
        if (host == text || count == 0 || (host[count] != '\0' && host[count] != ' ')) {
            return false;
        }
        text = host + count;
        text += strspn(text, " ");
    }
    return true;
}

/* A command, the address of a robot, or a mail address; nothing that could be an option or a
 * second address of the programs that send it. */
static bool
is_alarm(const char *text)
{
    const char *at = strchr(text, '@');
    return text[0] == '\0' || text[0] == '/' || strncmp(text, "http://", 7) == 0 ||
           strncmp(text, "https://", 8) == 0 ||
           (at != NULL && at != text && at[1] != '\0' && text[0] != '-' &&
            text[strcspn(text, " <>,;\"")] == '\0');
}

/* Nothing, or the address of a service, to which paths are added. */
static bool
is_service(const char *text)
{
    size_t n = strlen(text), web = strncmp(text, "https://", 8) == 0 ? 8 : 7;
    return n == 0 ||
           (n > web && n <= VIEWER_CHARS_MAX &&
            (web == 8 || strncmp(text, "http://", 7) == 0) && strpbrk(text, " ?#\"\\") == NULL);
}

/* The address of a page may have a query, but no fragment. */
static bool
is_page(const char *text)
{
    return text[0] == '\0' || (text_begins_any(text_view(text), "http://|https://") > 0 &&
                               strpbrk(text, " #\"") == NULL);
}

/* Its path goes into pages and cookies, so it has only characters that need no escaping. */
static bool
is_public_url(const char *text)
{
    static const char plain[] =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-._~/:[]";
    const char *host = strstr(text, "://");
    return text[0] == '\0' ||
           (is_service(text) && text[strspn(text, plain)] == '\0' && host != NULL &&
            host[3] != '/' && strstr(host + 3, "//") == NULL && strstr(host, "/.") == NULL);
}

static enum status
vet_listed(const struct reader *r, const struct yaml_config *y, const char *key,
           const char *network)
{
    for (uint32_t i = 0; i < y->networks_count; i++) {
        if (strcmp(y->networks[i].name, network) == 0) {
            return STATUS_OK;
        }
    }
    return refuse(r, key, network, _("is none of the networks"));
}

/* What entries say of each other: a certificate and its key need each other, and a network
 * stands there once. */
static enum status
check_whole(const struct reader *r, const struct yaml_config *y)
{
    if ((given(y->http_certificate)[0] != 0) != (given(y->http_key)[0] != 0)) {
        return refuse(r, "http_certificate", given(y->http_certificate),
                      _("and http_key need each other"));
    }
    const char *const lists[][2] = {{"http_frames", given(y->http_frames)},
                                    {"http_origins", given(y->http_origins)}};
    for (size_t i = 0; i < 2; i++) {
        if (!are_origins(lists[i][1])) {
            return refuse(r, lists[i][0], lists[i][1],
                          _("is no list of addresses like https://his.hospital.example"));
        }
    }
    if (!is_public_url(given(y->public_url)) ||
        strlen(given(y->public_url)) > PUBLIC_URL_CHARS_MAX) {
        return refuse(r, "public_url", y->public_url,
                      _("is no address like https://huren.hospital.example"));
    }
    if (!is_page(given(y->http_return))) {
        return refuse(r, "http_return", y->http_return,
                      _("is no address like https://huren.hospital.example"));
    }
    if (!is_alarm(given(y->alarm))) {
        return refuse(r, "alarm", y->alarm,
                      _("is no command (/...), address (https://...) or mail address"));
    }
    if (given(y->audit_export)[0] != '\0' && y->audit_export[0] != '/') {
        return refuse(r, "audit_export", y->audit_export,
                      _("is not an absolute path like /mnt/backup"));
    }
    if (given(y->archive)[0] != '\0' && y->archive[0] != '/') {
        return refuse(r, "archive", y->archive, _("is not an absolute path like /mnt/backup"));
    }
    if (given(y->alarm_smtp)[0] != '\0' && strncmp(y->alarm_smtp, "smtp://", 7) != 0 &&
        strncmp(y->alarm_smtp, "smtps://", 8) != 0) {
        return refuse(r, "alarm_smtp", "", _("is not smtp://host:port or smtps://host:port"));
    }
    if (!is_service(given(y->pacs)) && strncmp(y->pacs, "dicom://", 8) != 0) {
        return refuse(r, "pacs", "", _("is no address like http://127.0.0.1:8042/dicom-web"));
    }
    if (given(y->pacs_viewer)[0] != 0 && strstr(y->pacs_viewer, "{dicomweb}") == NULL) {
        return refuse(r, "pacs_viewer", "",
                      _("has to contain {dicomweb}: see huren help images"));
    }
    if (given(y->pacs)[0] == 0 &&
        (given(y->pacs_certificate)[0] != 0 || given(y->pacs_login)[0] != 0)) {
        return refuse(r, "pacs", "", _("has to say where the archive is"));
    }
    if ((given(y->mllp_certificate)[0] != 0) != (given(y->mllp_key)[0] != 0)) {
        return refuse(r, "mllp_certificate", given(y->mllp_certificate),
                      _("and mllp_key need each other"));
    }
    if (given(y->mllp_clients)[0] != 0 && given(y->mllp_key)[0] == 0) {
        return refuse(r, "mllp_clients", y->mllp_clients,
                      _("needs mllp_certificate and mllp_key"));
    }
    for (uint32_t i = 0; i < y->networks_count; i++) {
        for (uint32_t j = 0; j < i; j++) {
            if (strcmp(y->networks[i].name, y->networks[j].name) == 0) {
                return refuse(r, "networks", y->networks[i].name, _("stands there twice"));
            }
        }
    }
    for (uint32_t i = 0; i < y->publish_to_count; i++) {
        TRY(vet_listed(r, y, "publish_to", y->publish_to[i]));
    }
    return given(y->mllp_network)[0] == 0 ? STATUS_OK
                                          : vet_listed(r, y, "mllp_network", y->mllp_network);
}

/* `y` stays the result's: it has the texts. */
static enum status
read_config(const struct reader *r, struct yaml_config *y, struct config **out)
{
    int32_t zone_min = 480;
    uint64_t store_bytes = 0, keep_years = 0;
    if (!fold(y->institution)) {
        return refuse(r, "institution", y->institution, _("is not a code (a-z 0-9 . - _)"));
    }
    if (given(y->zone)[0] != 0 && !civil_parse_offset(text_view(y->zone), &zone_min)) {
        return refuse(r, "zone", y->zone, _("is not like +08:00"));
    }
    if (given(y->store_bytes_max)[0] != 0 &&
        (line_decimal(text_view(y->store_bytes_max), CONFIG_STORE_BYTES_MOST, &store_bytes) !=
             STATUS_OK ||
         store_bytes < CONFIG_STORE_BYTES_LEAST)) {
        return refuse(
            r, "store_bytes_max", y->store_bytes_max,
            _("is not a number of bytes from 1048576 (1 MiB) to 70368744177664 (64 TiB)"));
    }
    if (given(y->keep_years)[0] != 0 &&
        (line_decimal(text_view(y->keep_years), CONFIG_KEEP_YEARS_MOST, &keep_years) !=
             STATUS_OK ||
         keep_years < CONFIG_KEEP_YEARS_LEAST)) {
        return refuse(r, "keep_years", y->keep_years,
                      _("is not a number of years from 2 to 100: what is younger is still "
                        "looked up, and audited; leave the line out to keep everything"));
    }
    if (given(y->map)[0] != 0 && strcmp(y->map, "exact") != 0) {
        return refuse(r, "map", y->map, _("is not exact; leave the line out to map by hand"));
    }
    enum status st = check_whole(r, y);
    if (st != STATUS_OK) {
        return st;
    }
    struct config_block *c =
        xcalloc(1, sizeof *c + y->networks_count * sizeof(struct config_network) +
                       y->imaging_count * sizeof(struct config_imaging));
    struct config_network *networks = (struct config_network *)(c + 1);
    struct config_imaging *imaging = (struct config_imaging *)(networks + y->networks_count);
#define TAKE(name) .name = given(y->name),
    c->config = (struct config){HOME_TEXTS(TAKE).institution = y->institution,
                                .name = y->name,
                                .zone_min = zone_min,
                                .keep_years = (uint32_t)keep_years,
                                .exports_at_closing = given(y->audit_export_when)[0] != 0,
                                .map_exact = given(y->map)[0] != 0,
                                .store_bytes_max = store_bytes,
                                .mllp_sender_count = y->mllp_senders_count,
                                .mllp_senders = (const char *const *)y->mllp_senders,
                                .publish_to_count = y->publish_to_count,
                                .publish_to = (const char *const *)y->publish_to,
                                .network_count = y->networks_count,
                                .networks = networks,
                                .imaging_count = y->imaging_count,
                                .imaging = imaging};
    st = read_imaging_all(r, y, imaging);
    st = st == STATUS_OK ? read_backup(r, &y->backup, &c->config.backup) : st;
    st = st == STATUS_OK ? read_audit(r, y, &c->config) : st;
    st =
        st == STATUS_OK ? read_preselect(r, &y->preselect_days, &c->config.preselect_days) : st;
    for (uint32_t i = 0; st == STATUS_OK && i < y->networks_count; i++) {
        st = read_network(r, &y->networks[i], &networks[i]);
    }
    if (st != STATUS_OK) {
        free(c);
        return st;
    }
    c->yaml = y;
    *out = &c->config;
    return STATUS_OK;
}

/* Whether a line `format: N` names a later version. */
static bool
is_newer(struct view yaml)
{
    char mark[32];
    snprintf(mark, sizeof mark, "format: %d", FORMAT_CONFIG);
    for (size_t i = 0; i < yaml.count; i++) {
        struct view line = {yaml.bytes + i, yaml.count - i};
        if ((i == 0 || yaml.bytes[i - 1] == '\n') &&
            format_refusal(line, mark) == STATUS_NEWER) {
            return true;
        }
    }
    return false;
}

enum status
config_parse(struct view yaml, const char *file, struct config **out, char *error,
             size_t error_bytes)
{
    struct reader r = {yaml, file, error, error_bytes};
    void *data;
    *out = NULL;
    if (is_newer(yaml)) { /* before its unknown keys are called mistakes */
        snprintf(error, error_bytes, "%.300s: %s", file, status_text(STATUS_NEWER));
        return STATUS_NEWER;
    }
    enum status st = yaml_source_load(yaml, CONFIG_BYTES_MAX, file, &config_schema, &data,
                                      error, error_bytes);
    if (st == STATUS_OK && (st = read_config(&r, data, out)) != STATUS_OK) {
        yaml_source_free(&config_schema, data);
    }
    return st;
}

void
config_free(struct config *c)
{
    if (c != NULL) {
        struct config_block *b = (struct config_block *)c; /* `config` is the first member */
        if (b->passphrase != NULL) {
            secrets_remove(b->passphrase, b->passphrase_count);
            free(b->passphrase);
        }
        yaml_source_free(&config_schema, b->yaml);
        free(b);
    }
}

struct view
config_passphrase(const struct config *c)
{
    const struct config_block *b = (const struct config_block *)c;
    return (struct view){b->passphrase, b->passphrase_count};
}

const struct config_network *
config_network(const struct config *c, const char *name)
{
    for (size_t i = 0; i < c->network_count; i++) {
        if (strcmp(c->networks[i].name, name) == 0) {
            return &c->networks[i];
        }
    }
    return NULL;
}

const char *
config_main_network(const struct config *c)
{
    return c->mllp_network[0] != '\0' ? c->mllp_network
           : c->network_count > 0     ? c->networks[0].name
                                      : NULL;
}

bool
config_publishes_to(const struct config *c, const char *network)
{
    assert(c->network_count > 0);
    for (size_t i = 0; i < c->publish_to_count; i++) {
        if (strcmp(c->publish_to[i], network) == 0) {
            return true;
        }
    }
    return c->publish_to_count == 0 && strcmp(config_main_network(c), network) == 0;
}
