#include "node/results/import/import.h"

#include <stdio.h>
#include <stdlib.h>

#include "node/results/import/run.h"
#include "proto/memory.h"
#include "proto/text.h"
#include "proto/words.h"

void
problem_describe(const struct problem *p, char *out, size_t cap)
{
    size_t n = 0;
    out[0] = '\0';
    if (p->record > 0) {
        n = (size_t)snprintf(out, cap, _("record %u: "), (unsigned)p->record);
    }
    if (p->segment[0] != '\0' && n < cap) {
        n += (size_t)snprintf(out + n, cap - n, "%s", p->segment);
        if (p->segment_number > 0 && n < cap) {
            n += (size_t)snprintf(out + n, cap - n, " %u", (unsigned)p->segment_number);
        }
        if (p->field > 0 && n < cap) {
            n += (size_t)snprintf(out + n, cap - n, _(" field %u"), (unsigned)p->field);
        }
        if (n < cap) {
            n += (size_t)snprintf(out + n, cap - n, ": ");
        }
    } else if (p->field > 0 && n < cap) {
        n += (size_t)snprintf(out + n, cap - n, _("column %u: "), (unsigned)p->field);
    }
    if (n < cap) {
        snprintf(out + n, cap - n, "%s", p->reason);
    }
}

const char *
import_action_text(enum import_action action)
{
    static const char *const texts[] = {N_("publish"), N_("withdraw"), N_("hold"),
                                        N_("ignore"),  N_("merge"),    N_("patient")};
    return texts[action];
}

const char *
import_wait_word(enum import_wait wait)
{
    static const char *const words[] = {"", "row", "time", "patient", "rest", "answer"};
    return words[wait];
}

/* ---- which form a file has ---- */

static const char *
wrong_form(struct view v, enum problem_cause *cause)
{
    if (v.count > IMPORT_FILE_BYTES_MAX) {
        return _("exceeds the size limit for a file");
    }
    const struct view text = text_trim(v);
    if (text.count == 0) {
        return _("is empty");
    }
    size_t zeros = 0, look = v.count < 4096 ? v.count : 4096;
    for (size_t i = 0; i < look; i++) {
        zeros += v.bytes[i] == 0;
    }
    if (text_begins(v, "\xD0\xCF\x11\xE0")) {
        return _("is an Office file that could not be read; if it is an Excel file, save the "
                 "sheet as \"CSV UTF-8\" and import that");
    }
    if (text_begins(v, "%PDF")) {
        return _("is a PDF: ask for the table as a workbook or CSV file");
    }
    const bool is_picture = text_begins(v, "\xFF\xD8\xFF") || text_begins(v, "\x89PNG");
    if (is_picture || (zeros > look / 8 && !text_begins(v, "PK\x03\x04"))) {
        return _("is not a text file or a workbook");
    }
    if (text_begins(v, "PK\x03\x04")) {
        return _("is an archive that could not be read; if it is an Excel file, save the sheet "
                 "as \"CSV UTF-8\" and import that");
    }
    if (text.bytes[0] == '<') {
        return _("is HTML or XML, not HL7 v2 or CSV; if Excel can open it, save it as \"CSV "
                 "UTF-8\"");
    }
    if (text_begins(text_trim(view_from(text, text.bytes[0] == '[')), "{")) {
        *cause = PROBLEM_NEEDS_SOURCE;
        return _(
            "is JSON, but not valid FHIR; for a vendor's own format, run huren source add");
    }
    return NULL;
}

/* The number of the first line that is too long for a row of a table, or 0. */
static uint32_t
overlong_line(struct view text)
{
    const size_t most = 2 * (size_t)CSV_CELL_BYTES_MAX;
    uint32_t number = 1;
    for (size_t at = 0, begin = 0; text.count - begin > most; at++) {
        if (at - begin >= most) {
            return number;
        }
        if (text.bytes[at] == '\n' || (text.bytes[at] == '\r' && text.bytes[at + 1] != '\n')) {
            begin = at + 1;
            number++;
        }
    }
    return 0;
}

static enum status
read_form(struct import_run *r, struct view bytes)
{
    enum problem_cause cause = PROBLEM_OTHER;
    const char *why = wrong_form(bytes, &cause);
    r->raw = bytes;
    /* Decoding a table takes several times its size, so this limit is checked first. */
    const uint32_t overlong = why != NULL || hl7_is_likely(bytes) ? 0 : overlong_line(bytes);
    if (overlong != 0) {
        r->record = overlong;
        why = _("this line has more than 32 MiB, so nothing was imported; a file in it may "
                "have 10 MiB");
    }
    if (why != NULL) {
        return import_refuse_for(r, (struct place){0}, why, cause);
    }
    return hl7_is_likely(bytes) ? import_hl7(r, bytes) : import_csv(r, bytes);
}

static enum status
read_all(const struct import_options *o, const char *name, struct view bytes,
         struct import_more *more, const struct import_handler *handler,
         struct import_counts *counts)
{
    *counts = (struct import_counts){0};
    struct import_run run = {.o = o,
                             .file = name,
                             .handler = handler,
                             .counts = counts,
                             .more = more,
                             .arena = report_arena_new(IMPORT_RECORD_BYTES_MAX)};
    uint8_t *narrow = NULL; /* UTF-16 text, converted to UTF-8 */
    if (bytes.count <= IMPORT_FILE_BYTES_MAX && charset_is_wide(bytes)) {
        size_t count = 0;
        narrow = xmalloc(bytes.count * 3 + 1);
        if (charset_from_wide(bytes, narrow, &count)) {
            bytes = (struct view){narrow, count};
        }
    }
    enum status st = read_form(&run, bytes);
    if (st == STATUS_OK && counts->records + counts->refused + counts->warnings == 0) {
        st = import_refuse(&run, (struct place){0}, _("contains no messages or rows"));
    }
    report_arena_free(run.arena);
    free(narrow);
    return st;
}

enum status
import_bytes(const struct import_options *o, const char *name, struct view bytes,
             const struct import_handler *handler, struct import_counts *counts)
{
    return read_all(o, name, bytes, NULL, handler, counts);
}

enum status
import_more(const struct import_options *o, const char *name, struct view bytes,
            struct import_more *more, const struct import_handler *handler,
            struct import_counts *counts)
{
    more->taken = 0;
    return read_all(o, name, bytes, more, handler, counts);
}
