#include "node/operations/backup/backup.h"

#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "crypto/base64.h"
#include "crypto/line.h"
#include "crypto/tlog/origin.h"
#include "proto/formats.h"
#include "proto/memory.h"
#include "proto/page.h"
#include "proto/row.h"
#include "proto/text.h"

#define FIRST_LINE "huren backup v"
enum {
    HEX_CHARS = 2 * HASH_BYTES,
    SUM_LINE_CHARS = 4 + HEX_CHARS + 1, /* "sum ", hex, LF */
    HOME_NAME_CHARS = 192,
    ADDED_VERSION = 5 /* of a list with numbers */
};

bool
backup_takes(const char *name)
{
    static const char signs[] =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-_";
    static const char never[] =
        "lock,control,last-signed," BACKUP_LIST "," BACKUP_MARKS "," BACKUP_UNREAD;
    static const char *const ends[] = {".new", ".log", ".pid"};
    size_t n = strlen(name);
    if (strcmp(name, BACKUP_STORE) == 0) {
        return true;
    }
    if (n == 0 || n > HOME_NAME_CHARS || name[0] == '.' || strspn(name, signs) != n) {
        return false;
    }
    if (text_lists(text_view(never), text_view(name))) {
        return false;
    }
    for (size_t i = 0; i < sizeof ends / sizeof ends[0]; i++) {
        size_t m = strlen(ends[i]);
        if (n >= m && strcmp(name + n - m, ends[i]) == 0) {
            return false;
        }
    }
    return true;
}

bool
backup_needs(const char *name)
{
    return strcmp(name, BACKUP_STORE) == 0 || strcmp(name, "config.yaml") == 0 ||
           strcmp(name, "seed") == 0 || strncmp(name, "seed-", 5) == 0;
}

const char *
backup_home_name(const char *name, unsigned *number)
{
    unsigned n = 0;
    const char *at = name;
    while (*at >= '0' && *at <= '9' && n <= BACKUP_NUMBER_MAX) {
        n = 10 * n + (unsigned)(*at++ - '0');
    }
    if (*at != '/' || at == name) {
        *number = 1;
        return backup_takes(name) ? name : NULL;
    }
    *number = n;
    return name[0] != '0' && n > 1 && n <= BACKUP_NUMBER_MAX &&
                   (backup_takes(at + 1) || strcmp(at + 1, BACKUP_CHANGES) == 0)
               ? at + 1
               : NULL;
}

void
backup_list_name(unsigned number, const char *name, char out[BACKUP_NAME_CHARS + 1])
{
    if (number > 1) {
        (void)snprintf(out, BACKUP_NAME_CHARS + 1, "%u/%s", number, name);
    } else {
        (void)snprintf(out, BACKUP_NAME_CHARS + 1, "%s", name);
    }
}

unsigned
backup_newest(const struct backup *b)
{
    unsigned newest = 1;
    for (size_t i = 0; i < b->file_count; i++) {
        unsigned number;
        (void)backup_home_name(b->files[i].name, &number);
        newest = number > newest ? number : newest;
    }
    return newest;
}

bool
backup_lists(const struct backup *b, const char *name)
{
    for (size_t i = 0; i < b->file_count; i++) {
        if (strcmp(b->files[i].name, name) == 0) {
            return true;
        }
    }
    return false;
}

const struct backup_file *
backup_find(const struct backup *backup, const char *home_name)
{
    unsigned number;
    for (size_t i = 0; i < backup->file_count; i++) {
        if (strcmp(backup_home_name(backup->files[i].name, &number), home_name) == 0) {
            return &backup->files[i];
        }
    }
    return NULL;
}

/* ---- writing ---- */

static const char *
hex(const struct hash *hash, char out[HEX_CHARS + 1])
{
    return sodium_bin2hex(out, HEX_CHARS + 1, hash->bytes, HASH_BYTES);
}

/* The lines that the MAC covers. */
static void
put_content(struct page *w, const struct backup *b)
{
    char h[HEX_CHARS + 1];
    uint8_t salt[BASE64_CHARS(KEYFILE_SALT_BYTES) + 1] = {0};
    page_put(w, FIRST_LINE "%" PRIu32 "\ninstitution %s\nmade %" PRId64 "\n", b->version,
             b->institution, b->made_s);
    if (b->sealed) {
        (void)base64_encode((struct view){b->salt, sizeof b->salt}, salt);
        page_put(w, "sealed argon2id %" PRIu32 " %" PRIu32 " %s\n", b->passes, b->memory_kib,
                 salt);
    } else {
        page_put(w, "sealed no\n");
    }
    for (size_t i = 0; i < b->log_count; i++) {
        page_put(w, "log %s %" PRIu64 " %s\n", b->logs[i].origin, b->logs[i].size,
                 hex(&b->logs[i].root, h));
    }
    for (size_t i = 0; i < b->file_count; i++) {
        page_put(w, "file %s %" PRIu64 " %s\n", b->files[i].name, b->files[i].bytes,
                 hex(&b->files[i].sha256, h));
    }
}

void
backup_mac(const struct backup *b, const uint8_t key[KEY_BYTES], struct hash *out)
{
    struct page w = {0};
    put_content(&w, b);
    (void)crypto_generichash(out->bytes, HASH_BYTES, (const uint8_t *)w.bytes, w.size, key,
                             KEY_BYTES);
    free(w.bytes);
}

enum status
backup_encode(const struct backup *b, char *out, size_t max, size_t *count)
{
    struct page w = {0};
    char h[HEX_CHARS + 1];
    struct hash sum;
    put_content(&w, b);
    if (b->sealed && !b->open_list) {
        page_put(&w, "mac %s\n", hex(&b->mac, h));
    }
    sha256((const uint8_t *)w.bytes, w.size, &sum);
    page_put(&w, "sum %s\n", hex(&sum, h));
    *count = (size_t)snprintf(out, max, "%s", w.bytes);
    free(w.bytes);
    return w.size >= max ? STATUS_TOO_BIG : STATUS_OK;
}

/* ---- reading ---- */

static bool
read_hex(struct view t, struct hash *out)
{
    if (t.count != HEX_CHARS) {
        return false;
    }
    char written[HEX_CHARS + 1];
    /* Only the spelling that `hex` writes counts. */
    return sodium_hex2bin(out->bytes, HASH_BYTES, (const char *)t.bytes, t.count, NULL, NULL,
                          NULL) == 0 &&
           text_is(t, hex(out, written));
}

/* Read a `log` or `file` line: <name> <number> <hash>. */
static bool
read_three(struct view line, char *name, size_t chars, uint64_t *number, struct hash *hash)
{
    struct view word = line_take_word(&line);
    return row_take_text(&word, name, chars, false) &&
           line_decimal(line_take_word(&line), INT64_MAX, number) == STATUS_OK &&
           read_hex(line_take_word(&line), hash) && line.count == 0;
}

static bool
read_sealed(struct view line, struct backup *b)
{
    const struct view word = line_take_word(&line);
    uint64_t passes, kib;
    size_t n;
    if (text_is(word, "no")) {
        return line.count == 0;
    }
    b->sealed = true;
    if (!text_is(word, "argon2id") ||
        line_decimal(line_take_word(&line), KEYFILE_PASSES_MAX, &passes) != STATUS_OK ||
        passes == 0 ||
        line_decimal(line_take_word(&line), KEYFILE_MEMORY_KIB_MAX, &kib) != STATUS_OK ||
        kib < KEYFILE_MEMORY_KIB_MIN ||
        base64_decode(line_take_word(&line), b->salt, sizeof b->salt, &n) != STATUS_OK ||
        n != sizeof b->salt || line.count != 0) {
        return false;
    }
    b->passes = (uint32_t)passes;
    b->memory_kib = (uint32_t)kib;
    return true;
}

static bool
read_log(struct view line, struct backup *b)
{
    struct origin o;
    if (b->log_count == BACKUP_LOGS_MAX) {
        return false;
    }
    struct backup_log *l = &b->logs[b->log_count++];
    return read_three(line, l->origin, ORIGIN_CHARS_MAX, &l->size, &l->root) &&
           origin_parse(text_view(l->origin), &o) == STATUS_OK;
}

static bool
read_file(struct view line, struct backup *b)
{
    if (b->file_count == BACKUP_FILES_MAX) {
        return false;
    }
    struct backup_file *f = &b->files[b->file_count++];
    unsigned number, other, store = 0;
    if (!read_three(line, f->name, BACKUP_NAME_CHARS, &f->bytes, &f->sha256)) {
        return false;
    }
    const char *name = backup_home_name(f->name, &number);
    if (name == NULL || (number > 1 && b->version < ADDED_VERSION)) {
        return false;
    }
    const bool changes = strcmp(name, BACKUP_CHANGES) == 0;
    for (size_t i = 0; i + 1 < b->file_count; i++) {
        const char *before = backup_home_name(b->files[i].name, &other);
        if (strcmp(before, BACKUP_STORE) == 0 || strcmp(before, BACKUP_CHANGES) == 0) {
            store = other;
        }
        if (strcmp(before, name) == 0 && !changes) {
            return false;
        }
    }
    return !changes || (store > 0 && store < number); /* in the order in which they came */
}

/* The three lines that every list begins with. */
static bool
read_head(struct view *rest, struct backup *b)
{
    struct view line;
    uint64_t made;
    if (line_take(rest, &line) != STATUS_OK || !text_is(line_take_word(&line), "institution") ||
        !row_take_text(&line, b->institution, INSTITUTION_CHARS_MAX, false) ||
        origin_vet_institution(b->institution) != STATUS_OK) {
        return false;
    }
    if (line_take(rest, &line) != STATUS_OK || !text_is(line_take_word(&line), "made") ||
        line_decimal(line, INT64_MAX, &made) != STATUS_OK) {
        return false;
    }
    b->made_s = (int64_t)made;
    return line_take(rest, &line) == STATUS_OK && text_is(line_take_word(&line), "sealed") &&
           read_sealed(line, b);
}

/* Read the end of the list: the MAC, if the backup is sealed, and the sum.  `line` is the first
 * of these lines without its first word, and `rest` is what follows it. */
static enum status
read_end(struct view text, struct view rest, struct view line, struct backup *b)
{
    struct hash sum, said;
    if (b->sealed && !b->open_list &&
        (!read_hex(line, &b->mac) || line_take(&rest, &line) != STATUS_OK ||
         !text_is(line_take_word(&line), "sum"))) {
        return STATUS_MALFORMED;
    }
    if (!read_hex(line, &said) || rest.count != 0) {
        return STATUS_MALFORMED;
    }
    sha256(text.bytes, text.count - SUM_LINE_CHARS, &sum);
    return hash_equal(&sum, &said) ? STATUS_OK : STATUS_CORRUPT;
}

static enum status
read_version(struct view *rest, struct backup *b)
{
    struct view line;
    uint64_t version;
    if (line_take(rest, &line) != STATUS_OK || !text_begins(line, FIRST_LINE) ||
        line_decimal(view_from(line, strlen(FIRST_LINE)), UINT32_MAX, &version) != STATUS_OK ||
        version == 0) {
        return STATUS_UNSUPPORTED;
    }
    b->version = (uint32_t)version;
    return version > FORMAT_BACKUP ? STATUS_NEWER : STATUS_OK;
}

static enum status
decode(struct view text, struct backup *b)
{
    struct view rest = text, line;
    bool store = false;
    enum status st = read_version(&rest, b);
    if (st != STATUS_OK) {
        return st;
    }
    if (!read_head(&rest, b)) {
        return STATUS_MALFORMED;
    }
    for (;;) {
        if (line_take(&rest, &line) != STATUS_OK) {
            return STATUS_MALFORMED;
        }
        const struct view word = line_take_word(&line);
        bool sum = text_is(word, "sum");
        b->open_list = sum && b->sealed && b->version == 1;
        if (sum ? !b->sealed || b->open_list : b->sealed && text_is(word, "mac")) {
            return store ? read_end(text, rest, line, b) : STATUS_MALFORMED;
        }
        bool log = text_is(word, "log");
        if ((!log && !text_is(word, "file")) || (log && b->file_count > 0) ||
            !(log ? read_log(line, b) : read_file(line, b))) {
            return STATUS_MALFORMED;
        }
        unsigned number;
        store = store ||
                (!log && strcmp(backup_home_name(b->files[b->file_count - 1].name, &number),
                                BACKUP_STORE) == 0);
    }
}

enum status
backup_decode(struct view text, struct backup *out)
{
    if (text.count > BACKUP_TEXT_BYTES_MAX) {
        return STATUS_TOO_BIG;
    }
    struct backup *b = xcalloc(1, sizeof *b);
    enum status st = decode(text, b);
    if (st == STATUS_OK) {
        *out = *b;
    }
    free(b);
    return st;
}
