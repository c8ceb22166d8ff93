#include "node/exchange/evidence/cli/slips.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "node/core/home/file_io.h"
#include "node/exchange/evidence/evidence.h"
#include "node/exchange/evidence/services.h"
#include "node/exchange/evidence/slip.h"
#include "node/exchange/paper/scan_io.h"
#include "proto/memory.h"

enum { PNG_SCALE = 8 };

/* ---- out ---- */

void
slips_free_codes(struct slip_codes *codes)
{
    for (size_t i = 0; i < CODES_MAX; i++) {
        qr_free(&codes->at[i]);
        free(codes->svg[i]);
    }
    codes->count = 0;
}

static enum status
draw(struct view slip, struct slip_codes *out)
{
    char text[CODE_CHARS + 1];
    enum status st = STATUS_OK;
    size_t count = codes_count(slip.count);
    for (size_t i = 0; st == STATUS_OK && i < count; i++) {
        codes_write(slip, i, text);
        st = qr_make(text, &out->at[i]);
        out->svg[i] = st == STATUS_OK ? qr_svg(&out->at[i]) : NULL;
    }
    sodium_memzero(text, sizeof text);
    out->count = st == STATUS_OK ? count : 0;
    return st;
}

bool
slips_make(struct cli *cli, const struct report_home *h, const struct report_own *own,
           int64_t now_s, struct slip_codes *out)
{
    struct charter_witness witnesses[WITNESSES_MAX];
    size_t majority = charter_witnesses(h->charter, own->entry->node, now_s, witnesses) / 2 + 1;
    uint8_t *slip;
    size_t count = 0;
    enum status st = slip_make(h->beside.txn, h->network, own->entry, own->record, own->k,
                               majority, &slip, &count);
    if (st == STATUS_NOT_FOUND) {
        cli_error(cli, CLI_NO,
                  "no codes: the log is not signed up to this report yet; try again in a "
                  "minute");
        return false;
    }
    if (st == STATUS_OK && codes_count(count) == 0) {
        cli_error(
            cli, CLI_NO,
            "no codes: this report takes %zu bytes, and a sheet has room for %d; give the "
            "patient the file that huren lookup --evidence FILE writes",
            count, CODES_MAX * CODE_PIECE_BYTES);
        st = STATUS_TOO_BIG;
    } else {
        st = st == STATUS_OK ? draw((struct view){slip, count}, out) : st;
        if (st != STATUS_OK) {
            cli_error(cli, CLI_NO, "no codes: %s", status_text(st));
        }
    }
    free_secret(slip, count);
    return st == STATUS_OK;
}

bool
slips_write(struct cli *cli, const struct slip_codes *codes, const char *prefix, size_t before)
{
    char path[FILE_PATH_CHARS_MAX], number[24] = "", error[FILE_ERROR_CHARS];
    if (before > 0) {
        snprintf(number, sizeof number, "-%zu", before);
    }
    for (size_t i = 0; i < codes->count; i++) {
        uint8_t *png;
        size_t count;
        int n = snprintf(path, sizeof path, "%s%s-%zu.png", prefix, number, i + 1);
        enum status st = n < 0 || (size_t)n >= sizeof path
                             ? STATUS_TOO_BIG
                             : qr_png(&codes->at[i], PNG_SCALE, &png, &count);
        snprintf(error, sizeof error, "%s", status_text(st));
        if (st == STATUS_OK) {
            st = file_write(path, (struct view){png, count}, 0600, true, error);
            free(png);
        }
        if (st != STATUS_OK) {
            return cli_fail(cli, "%s", error);
        }
    }
    return true;
}

/* ---- in ---- */

void
slips_free(struct slips *s)
{
    for (size_t i = 0; i < s->count; i++) {
        free_secret(s->at[i].bytes, s->at[i].bytes_count);
    }
    s->count = 0;
}

static bool
add(struct slips *s, const char *name, struct view bytes)
{
    if (s->count == SLIPS_MAX) {
        return false;
    }
    struct slip_read *one = &s->at[s->count];
    uint8_t *copy = xmemdup(bytes.bytes, bytes.count);
    *one = (struct slip_read){.bytes = copy, .bytes_count = bytes.count};
    snprintf(one->name, sizeof one->name, "%s", name);
    s->count++;
    return true;
}

/* Codes of other makers on the sheet are left out. */
static void
take_code(void *ctx, struct view text)
{
    (void)!codes_add(ctx, text);
}

static int
refuse_image(struct cli *cli, enum status st, const char *name)
{
    if (st == STATUS_UNSUPPORTED) {
        return cli_error(cli, CLI_TROUBLE, "%s is neither a PNG nor a JPEG image", name);
    }
    if (st == STATUS_UNAVAILABLE) {
        return cli_error(cli, CLI_TROUBLE,
                         "%s: reading codes needs a library that is not installed: apt "
                         "install libzbar0",
                         name);
    }
    if (st == STATUS_TOO_BIG) {
        return cli_error(cli, CLI_TROUBLE,
                         "%s: the image has too many pixels; scan at 150 to 600 dpi", name);
    }
    return cli_error(cli, CLI_TROUBLE, "%s: the image could not be read", name);
}

static int
read_file(struct cli *cli, const char *path, bool evidence, struct codes *codes,
          struct slips *out)
{
    char error[FILE_ERROR_CHARS];
    uint8_t *bytes;
    size_t count;
    enum status st = file_read(path, SCAN_FILE_BYTES_MAX, &bytes, &count, error);
    if (st != STATUS_OK) {
        return cli_error(cli, CLI_TROUBLE, "%s", error);
    }
    struct view file = {bytes, count};
    int code = CLI_YES;
    if (evidence && evidence_is(file)) {
        if (!add(out, "", file)) {
            code = cli_error(cli, CLI_TROUBLE, "%s: more than %d results", path, SLIPS_MAX);
        }
    } else if ((st = scan_codes(file, take_code, codes)) == STATUS_UNSUPPORTED && evidence) {
        code =
            cli_error(cli, CLI_TROUBLE, "%s is neither evidence nor a PNG or JPEG image", path);
    } else if (st != STATUS_OK) {
        code = refuse_image(cli, st, path);
    }
    free(bytes);
    return code;
}

/* Join the codes to slips. */
static int
join(struct cli *cli, const struct codes *codes, struct slips *out)
{
    uint8_t room[CODES_MAX * CODE_PIECE_BYTES];
    struct codes_slip slip;
    size_t next = 0;
    int worst = CLI_YES;
    enum status st;
    while ((st = codes_next(codes, &next, room, &slip)) != STATUS_NOT_FOUND) {
        int code = CLI_YES;
        if (st != STATUS_OK) {
            code =
                cli_error(cli, CLI_NO,
                          "slip %s: NOT VERIFIED: its codes do not belong together", slip.name);
        } else if (slip.missing > 0) {
            code =
                cli_error(cli, CLI_TROUBLE,
                          "slip %s: %u of its %u codes were not read, the first is number %u: "
                          "scan the whole sheet, flat",
                          slip.name, slip.missing, slip.of, slip.first);
        } else if (!add(out, slip.name, slip.bytes)) {
            code = cli_error(cli, CLI_TROUBLE, "slip %s: more than %d results", slip.name,
                             SLIPS_MAX);
        }
        worst = code > worst ? code : worst;
    }
    sodium_memzero(room, sizeof room);
    return worst;
}

int
slips_read(struct cli *cli, const char *const *paths, size_t count, bool evidence,
           struct slips *out)
{
    struct codes *codes = xcalloc(1, sizeof *codes);
    int code = CLI_YES;
    *out = (struct slips){.count = 0};
    for (size_t i = 0; code == CLI_YES && i < count; i++) {
        code = read_file(cli, paths[i], evidence, codes, out);
    }
    code = code == CLI_YES ? join(cli, codes, out) : code;
    if (code == CLI_YES && out->count == 0 && codes->newer) {
        code = cli_error(cli, CLI_TROUBLE, "the sheet %s", status_text(STATUS_NEWER));
    } else if (code == CLI_YES && out->count == 0) {
        code =
            cli_error(cli, CLI_TROUBLE,
                      "no code of a report was found: scan the whole sheet, flat, at 150 dpi "
                      "or more");
    }
    free_secret(codes, sizeof *codes);
    return code;
}

int
slips_add_texts(struct cli *cli, const json_t *texts, struct slips *out)
{
    if (json_array_size(texts) == 0) {
        return CLI_YES;
    }
    struct codes *codes = xcalloc(1, sizeof *codes);
    enum status st = STATUS_OK;
    JSON_EACH (text, texts) {
        THEN(st, codes_add(codes, text_view(json_string_value(text))));
    }
    const int code =
        st == STATUS_OK
            ? join(cli, codes, out)
            : cli_error(cli, CLI_TROUBLE,
                        "--qr-code needs the whole text of a report's QR code, from HR1: on");
    free_secret(codes, sizeof *codes);
    return code;
}

struct photo_codes {
    FILE *out;
    struct codes codes;
};

static void
print_code(void *ctx, struct view text)
{
    struct photo_codes *found = ctx;
    const size_t before = found->codes.count;
    if (codes_add(&found->codes, text) == STATUS_OK && found->codes.count > before) {
        fprintf(found->out, "%.*s,", (int)text.count, (const char *)text.bytes);
    }
}

int
slips_scan_photo(struct cli *cli, struct view photo)
{
    struct photo_codes found = {.out = cli->out};
    const enum status st = scan_codes(photo, print_code, &found);
    if (st != STATUS_OK) {
        return refuse_image(cli, st, _("The chosen file"));
    }
    if (found.codes.count == 0) {
        return cli_error(cli, CLI_NO,
                         "No code was found. Photograph the whole sheet, from straight above.");
    }
    return CLI_YES;
}
