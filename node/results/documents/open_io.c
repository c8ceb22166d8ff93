#include "node/results/documents/open_io.h"

#include "proto/base.h"

#include "node/core/home/child_io.h"
#include "node/core/table/sheet.h"
#include "node/results/documents/clinical.h"
#include "node/results/documents/fhir.h"
#include "node/results/documents/message.h"
#include "node/results/documents/tree.h"

enum { LOOK_BYTES = 64 * 1024 };
static const char root[] = "ClinicalDocument";

bool
documents_are(struct view file)
{
    /* The file's beginning without zero bytes, so that UTF-16 matches too. */
    uint8_t start[LOOK_BYTES];
    size_t length = 0;
    for (size_t i = 0; i < file.count && length < sizeof start; i++) {
        start[length] = file.bytes[i];
        length += file.bytes[i] != 0;
    }
    struct view text = {start, length};
    /* Skip a byte order mark. */
    for (size_t i = 0; i < 3 && text.count > 0 && text.bytes[0] >= 0x80; i++) {
        text = view_from(text, 1);
    }
    return (text_begins(text_trim(text), "<") && text_has(text, root)) || fhir_is(text);
}

/* ---- in the child ------------------------------------------------------------------ */

/* What the child reports beside the messages. */
struct heard {
    char said[DOCUMENTS_SAID_CHARS];
    size_t refused;
};

struct reading {
    struct view file;
    struct heard *heard;
    bool wants_refused;
    bool is_broken; /* The XML has an error, so all its documents are refused. */
    FILE *out;
    size_t documents, reports, written, left_out;
    char others[CLINICAL_NAME_CHARS]; /* the title of the last document that was not a report */
};

static bool
skip(void *user, const struct tree *document)
{
    (void)user, (void)document;
    return true;
}

static bool
take(void *user, const struct tree *document)
{
    struct reading *reading = user;
    struct message_writer writer = {0};
    char name[CLINICAL_NAME_CHARS];
    reading->documents++;
    if (!clinical_is_report(document, name)) {
        memcpy(reading->others, name, sizeof name);
        return true;
    }

    reading->reports++;
    const char *why = NULL;
    size_t refused = 0;
    if (reading->is_broken) {
        clinical_write_unread(document, &writer);
    } else {
        refused = clinical_write(document, reading->wants_refused, &writer, &why);
    }

    if (refused > 0 && reading->heard->refused == 0) {
        snprintf(reading->heard->said, DOCUMENTS_SAID_CHARS, _("document %zu: %s"),
                 reading->documents, _(why));
    }

    reading->heard->refused += refused;
    reading->written += writer.count > 0;
    bool good = !writer.failed && (writer.count == 0 || fwrite(writer.text, 1, writer.count,
                                                               reading->out) == writer.count);
    free(writer.text);
    return good;
}

/* Write the messages of one resource or Bundle, and say what is wrong with the first result
 * that cannot be taken. */
static enum status
take_resource(struct reading *reading, json_t *one)
{
    struct message_writer writer = {0};
    const struct fhir_reading lists = {json_array(), json_array(), reading->wants_refused};
    enum status st = fhir_write(one, &writer, &lists);
    const json_t *first = json_array_get(lists.problems, 0);
    if (first != NULL && reading->heard->refused == 0) {
        snprintf(reading->heard->said, DOCUMENTS_SAID_CHARS, "%s: %s",
                 resource_text(first, "expression"), _(resource_text(first, "text")));
    }

    reading->left_out += fhir_left_out(one);
    reading->reports += json_array_size(lists.records);
    reading->heard->refused += json_array_size(lists.problems);
    if (st == STATUS_OK && writer.count > 0 &&
        fwrite(writer.text, 1, writer.count, reading->out) != writer.count) {
        st = STATUS_IO;
    }

    json_decref(lists.records);
    json_decref(lists.problems);
    free(writer.text);
    return st;
}

static enum status
read_resources(struct reading *reading, struct view text)
{
    size_t at = 0, line = 0;
    json_t *one = NULL;
    enum status st;
    while ((st = resources_parse(text, &at, &one, &line)) == STATUS_OK && one != NULL) {
        st = take_resource(reading, one);
        json_decref(one);
        TRY(st);
    }

    char *said = reading->heard->said;
    if (st == STATUS_MALFORMED) {
        snprintf(said, DOCUMENTS_SAID_CHARS, _("line %zu: this is not valid JSON"), line);
    } else if (st == STATUS_TOO_BIG) {
        snprintf(said, DOCUMENTS_SAID_CHARS, "%s", resources_limits());
    } else if (st == STATUS_OK && reading->reports == 0) {
        st = STATUS_MALFORMED;
        if (said[0] == '\0') {
            snprintf(said, DOCUMENTS_SAID_CHARS,
                     _("there is no DiagnosticReport, Observation or ImagingStudy in it"));
        }
    } else if (st == STATUS_OK && said[0] == '\0' && reading->left_out > 0) {
        snprintf(said, DOCUMENTS_SAID_CHARS,
                 _("%zu Observations of the category exam or procedure are not results, and "
                   "were left out"),
                 reading->left_out);
    }
    return st;
}

static enum status
work(void *user, FILE *out)
{
    struct reading *reading = user;
    const struct tree_sink sink = {root, take, reading};
    char *said = reading->heard->said;
    const char *charset, *why = NULL;
    uint8_t *text;
    size_t count, line = 0;
    reading->out = out;
    enum status st =
        sheet_decode(reading->file, "", &text, &count, &charset, said, DOCUMENTS_SAID_CHARS);
    TRY(st);
    if (fhir_is((struct view){text, count})) {
        return read_resources(reading, (struct view){text, count});
    }

    reading->is_broken =
        reading->wants_refused &&
        tree_read((struct view){text, count}, &(struct tree_sink){root, skip, NULL}, &why,
                  &line) != STATUS_OK;
    if (reading->is_broken) {
        tree_salvage((struct view){text, count}, &sink);
        return reading->written > 0 ? STATUS_OK : STATUS_MALFORMED;
    }

    st = tree_read((struct view){text, count}, &sink, &why, &line);
    if (st != STATUS_OK) {
        if (why != NULL) {
            snprintf(said, DOCUMENTS_SAID_CHARS, _("line %zu: %s"), line, why);
        }
    } else if (reading->reports == 0) {
        snprintf(
            said, DOCUMENTS_SAID_CHARS,
            _("holds no report, but \"%s\"; import reads reports by WS/T 500 (C0006, C0007)"),
            reading->others);
        st = STATUS_UNSUPPORTED;
    } else if (reading->written == 0) {
        st = STATUS_MALFORMED;
    } else if (reading->reports < reading->documents) {
        size_t length = strlen(said);
        length += length > 0
                      ? (size_t)snprintf(said + length, DOCUMENTS_SAID_CHARS - length, "; ")
                      : 0;
        reading->heard->refused += reading->documents - reading->reports;
        snprintf(said + length, DOCUMENTS_SAID_CHARS - length,
                 _("%zu of %zu documents are not reports (\"%s\"), and were left out"),
                 reading->documents - reading->reports, reading->documents, reading->others);
    }
    return st;
}

/* ---- in the parent ----------------------------------------------------------------- */

enum status
documents_read_refused(struct view file, uint8_t **text, size_t *count)
{
    struct heard heard = {.refused = 0};
    struct reading reading = {.file = file, .heard = &heard, .wants_refused = true};
    return child_run(&(struct child_work){work, &reading, &heard, .report_bytes = sizeof heard},
                     text, count);
}

enum status
documents_read(struct view file, uint8_t **text, size_t *count, size_t *refused,
               char said[DOCUMENTS_SAID_CHARS])
{
    struct heard heard = {.refused = 0};
    struct reading reading = {.file = file, .heard = &heard};
    const struct child_work child_work = {work, &reading, &heard, .report_bytes = sizeof heard};
    enum status st = child_run(&child_work, text, count);
    snprintf(said, DOCUMENTS_SAID_CHARS, "%.*s", DOCUMENTS_SAID_CHARS - 1, heard.said);
    *refused = st == STATUS_OK ? heard.refused : 0;
    if (heard.refused > 1) {
        size_t length = strlen(said);
        snprintf(said + length, DOCUMENTS_SAID_CHARS - length, _(" (%zu are left out in all)"),
                 heard.refused);
    }
    if (st == STATUS_CORRUPT || st == STATUS_NO_MEMORY) {
        snprintf(said, DOCUMENTS_SAID_CHARS, "%s",
                 _("the process that decodes it died, so nothing was read; import it again"));
    }
    return st == STATUS_CORRUPT ? STATUS_MALFORMED : st;
}
