#include "node/results/documents/outline.h"

#include "proto/base.h"

#include "node/core/attachments/attachment.h"
#include "node/core/vocabulary/vocabulary.h"
#include "proto/civil.h"
#include "proto/day.h"

const char *
outline_join(struct outline *outline, const char *a, const char *between, const char *b)
{
    if (!outline_has(a) || !outline_has(b)) {
        return outline_or(a, b);
    }
    outline->too_large = outline->too_large || strlen(a) + strlen(b) > REPORT_BYTES_MAX;
    return outline->too_large
               ? a
               : report_join(outline->arena, text_lend(a), between, text_lend(b));
}

void
outline_append(struct outline *outline, const char **text, const char *between,
               const char *more)
{
    const char *before = *text;
    if (!outline_has(before) || !outline_has(more)) {
        *text = outline_or(before, more);
    } else if (!outline->too_large) {
        report_append(outline->arena, (char **)(uintptr_t)text, between, text_lend(more));
        /* A text moves whenever it has doubled.  The importer checks the exact limit. */
        outline->too_large = *text != before && strlen(*text) > REPORT_BYTES_MAX;
    }
}

void
outline_list(struct outline *outline, const char **list, const char *line)
{
    if (!outline_has(line) || outline->too_large) {
        return;
    }
    size_t length = strlen(line);
    for (const char *at = *list; at != NULL && (at = strstr(at, line)) != NULL; at++) {
        if ((at == *list || at[-1] == '\n') && (at[length] == '\0' || at[length] == '\n')) {
            return;
        }
    }
    outline_append(outline, list, "\n", line);
}

void
outline_add(struct outline *outline, const struct outline_result *result)
{
    outline->too_large = outline->too_large || outline->count == REPORT_ITEMS_MAX;
    struct outline_result *all = outline->too_large
                                     ? NULL
                                     : report_grow(outline->arena, outline->results,
                                                   outline->count, &outline->room, sizeof *all);
    if (all != NULL) {
        outline->results = all;
        outline->results[outline->count++] = *result;
    }
}

bool
outline_has_values(const struct outline *outline)
{
    bool has = false;
    for (size_t i = 0; !has && !outline->examination && i < outline->count; i++) {
        const struct outline_result *result = &outline->results[i];
        has = outline_has(result->value) && !result->text &&
              !text_is_any(text_view(outline_or(result->test.name, "")), vocabulary_findings);
    }
    return has;
}

void
outline_add_text(struct outline *outline, const struct outline_result *like, const char *name,
                 const char *text)
{
    struct outline_result row = {.test.name = name,
                                 .value = text,
                                 .text = true,
                                 .status = like->status,
                                 .flags = like->flags,
                                 .performers = like->performers};
    if (outline_has(text) && outline->examination) {
        outline_add(outline, &row);
    } else if (outline_has(text)) {
        assert(outline->text_count < sizeof outline->texts / sizeof *outline->texts);
        row.test.system = VOCABULARY_REPORT_TEXT;
        outline->texts[outline->text_count++] = row;
        outline->confidential = outline->confidential || like->confidential;
    }
}

bool
outline_attach(struct outline *outline, const char *encoded)
{
    if (!attachment_is_encoded(text_view(encoded))) {
        return false;
    }

    for (size_t i = 0; i < outline->file_count; i++) {
        if (outline->files[i] == encoded || i == ATTACHMENTS_MAX) {
            /* One file over the limit is kept, so that the importer warns about it. */
            return true;
        }
    }

    const char **files = report_grow(outline->arena, (void *)outline->files,
                                     outline->file_count, &outline->file_room, sizeof *files);
    if (files != NULL) {
        outline->files = files;
        files[outline->file_count++] = encoded;
    }
    return true;
}

/* Files that do not fit into one message are cut short.  The importer then leaves them out with
 * a warning, and the results still pass. */
static void
write_files(const struct outline *outline, struct message_writer *writer)
{
    enum { STUB_CHARS = 8 };
    size_t room = HL7_MESSAGE_BYTES_MAX - 8 * REPORT_BYTES_MAX;
    for (size_t i = 0; i < outline->file_count; i++) {
        struct view rest = text_trim(text_view(outline->files[i])), line;
        if (rest.count <= room) {
            room -= rest.count;
        } else if (rest.count > STUB_CHARS) {
            rest.count = STUB_CHARS;
        }
        message_segment(writer, ATTACHMENT_SEGMENT);
        while (text_next_line(&rest, &line)) {
            message_put(writer, 1, 1, line);
        }
    }
}

/* Return the day of `time` in China, counted from 1970, or INT64_MAX if it has no valid
 * date. */
static int64_t
day_of(const char *time)
{
    enum { MINUTE_MS = 60000 };
    struct civil civil;
    return outline_has(time) && civil_parse(text_view(time), &civil) == STATUS_OK &&
                   civil.precision >= CIVIL_DAY
               ? (civil_unix_ms(&civil, CIVIL_CHINA_MIN) +
                  (int64_t)CIVIL_CHINA_MIN * MINUTE_MS) /
                     DAY_MS
               : INT64_MAX;
}

const char *
outline_collected(const char *of_specimen, const char *own)
{
    return day_of(own) < day_of(of_specimen) ? own : outline_or(of_specimen, own);
}

/* Return -1 if the text says "negative", 1 if it says "positive", and otherwise 0. */
static int
polarity(const char *text)
{
    struct view view = text_view(outline_or(text, ""));
    if (text_has_any(view, "阴性|未检出|negative|not detected|non-reactive|nonreactive")) {
        return -1;
    }
    return text_has_any(view, "阳性|检出|positive|detected|reactive") ? 1 : 0;
}

bool
outline_contradict(const char *a, const char *b)
{
    return polarity(a) * polarity(b) < 0;
}

const char *
outline_excess(const struct outline *outline)
{
    static_assert(REPORT_ITEMS_MAX == 2000 && REPORT_BYTES_MAX == 160 * 1024, "the text below");
    return outline->too_large || report_arena_failed(outline->arena)
               ? N_("a report has more than 2,000 results, or more than 160 KiB of text: split "
                    "it")
               : NULL;
}

/* ---- the message ---- */

/* Write each line as a repetition. */
static void
put_list(struct message_writer *writer, uint32_t field, uint32_t component, const char *list)
{
    struct view rest = text_view(outline_or(list, "")), line;
    while (text_next_line(&rest, &line)) {
        if (writer->field == field) {
            message_repeat(writer);
        }
        message_put(writer, field, component, line);
    }
}

static void
put_code(struct message_writer *writer, uint32_t field, uint32_t first,
         const struct outline_code *outline_code)
{
    message_put_text(writer, field, first, outline_code->code);
    message_put_text(writer, field, first + 1, outline_code->name);
    message_put_text(writer, field, first + 2, outline_code->system);
}

static void
write_notes(struct message_writer *writer, const char *notes)
{
    struct view rest = text_view(outline_or(notes, "")), line;
    while (text_next_line(&rest, &line)) {
        message_segment(writer, "NTE");
        message_put(writer, 3, 1, line);
    }
}

static void
write_order(struct outline *outline, const struct outline_result *result,
            struct message_writer *writer)
{
    const struct outline_specimen *specimen = &result->specimen;
    struct outline_code service = outline->service;
    if (outline->confidential || result->confidential) {
        message_segment(writer, "ORC");
        message_put_text(writer, 1, 1, "RE");
        message_put_text(writer, 28, 1, "R");
    }

    /* Append the panel's name, which may state the specimen or a sensitive test.  The service
     * code keeps the order's identity unchanged, and OBR-44 the report's own title. */
    const char *title = NULL;
    if (outline_has(result->panel) &&
        strcmp(result->panel, outline_or(service.name, "")) != 0) {
        title = service.name;
        service.code = outline_or(service.code, service.name);
        service.name = outline_join(outline, service.name, " ", result->panel);
    }

    message_segment(writer, "OBR");
    message_put_text(writer, 2, 1, outline->placer);
    message_put_text(writer, 3, 1, outline->number);
    put_code(writer, 4, 1, &service);

    /* A substitute time goes to OBR-14, unless the importer needs it in OBR-7 to derive a
     * missing report number. */
    const bool is_numbered = outline_has(outline->number) || outline_has(outline->placer);
    message_put_text(writer, specimen->substitute_time && is_numbered ? 14 : 7, 1,
                     specimen->collected);
    message_put_text(writer, 18, 1, outline->accession);
    message_put_text(writer, 22, 1, outline->reported);
    message_put_text(writer, 24, 1, outline->section);
    message_put_text(writer, 25, 1, outline->status);
    message_put_text(writer, 26, 3, result->organism);
    message_put_text(writer, 29, 2, outline->corrects);
    message_put_text(writer, 32, 1, outline->reviewer);
    message_put_text(writer, 33, 1, outline->author);
    message_put_text(writer, 44, 2, title);
    write_notes(writer, outline->notes);
    if (outline_has(specimen->kind) || outline_has(specimen->number) ||
        outline_has(specimen->site) || outline_has(specimen->states)) {
        message_segment(writer, "SPM");
        message_put_text(writer, 2, 2, specimen->number);
        message_put_text(writer, 4, 2, specimen->kind);
        message_put_text(writer, 8, 2, specimen->site);
        put_list(writer, 24, 2, specimen->states);
    }
}

static void
write_result(const struct outline_result *result, struct message_writer *writer)
{
    const char *type = text_is_decimal(text_view(outline_or(result->value, ""))) ? "NM" : "ST";
    message_segment(writer, "OBX");
    message_put_text(writer, 2, 1, result->text ? "TX" : type);
    put_code(writer, 3, 1, &result->test);
    put_code(writer, 3, 4, &result->other);
    message_put_text(writer, 5, 1, result->value);
    message_put_text(writer, 6, 1, result->unit);
    message_put_text(writer, 7, 1, result->reference);
    put_list(writer, 8, 1, result->flags);
    message_put_text(writer, 11, 1, result->status);
    message_put_text(writer, 14, 1, result->observed);
    message_put_text(writer, 17, 2, result->method);
    message_put_text(writer, 18, 1, result->device);
    put_list(writer, 23, 1, result->performers);
    write_notes(writer, result->notes);
}

static void
write_texts(const struct outline *outline, struct message_writer *writer)
{
    for (size_t i = 0; i < outline->text_count; i++) {
        write_result(&outline->texts[i], writer);
    }
}

static bool
same(const char *a, const char *b)
{
    return strcmp(outline_or(a, ""), outline_or(b, "")) == 0;
}

static bool
share_order(const struct outline_result *a, const struct outline_result *b)
{
    const struct outline_specimen *specimen = &a->specimen, *outline_specimen = &b->specimen;
    return a->confidential == b->confidential && same(a->panel, b->panel) &&
           same(a->organism, b->organism) && same(specimen->kind, outline_specimen->kind) &&
           same(specimen->number, outline_specimen->number) &&
           same(specimen->site, outline_specimen->site) &&
           same(specimen->collected, outline_specimen->collected) &&
           same(specimen->states, outline_specimen->states);
}

void
outline_write(struct outline *outline, struct message_writer *writer)
{
    bool kinds = false;
    const bool has_texts =
        outline->text_count > 0 || outline_has(outline->notes) || !outline_has_values(outline);
    for (size_t i = 0; i < outline->count; i++) {
        kinds = kinds || outline_has(outline->results[i].specimen.kind);
        /* Texts about the whole report may mention the confidential result. */
        outline->confidential =
            outline->confidential || (outline->results[i].confidential && has_texts);
    }

    /* Mark a missing specimen as "not stated", so that the result does not inherit
     * another's. */
    for (size_t i = 0; kinds && i < outline->count; i++) {
        outline->results[i].specimen.kind =
            outline_or(outline->results[i].specimen.kind, "未注明");
    }

    if (outline->examination || outline->count == 0) {
        write_order(outline, &(struct outline_result){.specimen = outline->specimen}, writer);
        write_texts(outline, writer);
    }

    for (size_t i = 0; i < outline->count; i++) {
        if (!outline->examination &&
            (i == 0 || !share_order(&outline->results[i - 1], &outline->results[i]))) {
            write_order(outline, &outline->results[i], writer);
        }
        write_result(&outline->results[i], writer);
        if (i + 1 == outline->count ||
            !share_order(&outline->results[i], &outline->results[i + 1])) {
            write_texts(outline, writer);
        }
    }

    write_files(outline, writer);
    message_segment(writer, ""); /* Terminate the last segment. */
    writer->failed = writer->failed || report_arena_failed(outline->arena);
}
