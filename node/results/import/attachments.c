#include "node/results/import/attachments.h"

#include <sodium.h>

#include "node/core/attachments/attachment.h"
#include "node/results/clinical/span.h"
#include "proto/memory.h"

/* Return the offset behind the last `marker`, or 0 if there is none. */
static size_t
end_of_last(struct view content, const char *marker)
{
    const size_t length = strlen(marker);
    for (size_t end = content.count; end >= length; end--) {
        if (memcmp(content.bytes + end - length, marker, length) == 0) {
            return end;
        }
    }
    return 0;
}

/* Return the offset behind the application segments and comments that begin a JPEG file. */
static size_t
end_of_jpeg_metadata(struct view content)
{
    const uint8_t *bytes = content.bytes;
    size_t at = 2;
    while (at + 4 <= content.count && bytes[at] == 0xFF && bytes[at + 1] >= 0xE0 &&
           bytes[at + 1] != 0xFF) {
        at += 2 + (size_t)bytes[at + 2] * 256 + bytes[at + 3];
    }
    return at;
}

/* A sender that cuts a long field leaves a file without its last end marker.  A linearized or
 * amended PDF file has earlier ones, and so has a photograph with a thumbnail. */
static bool
is_complete(struct view content, const struct attachment_type *type)
{
    if (strcmp(type->extension, "pdf") == 0) {
        return end_of_last(content, "%%EOF") > end_of_last(content, " 0 obj");
    }
    if (strcmp(type->extension, "jpg") == 0) {
        return end_of_last(content, "\xFF\xD9") > end_of_jpeg_metadata(content);
    }
    return end_of_last(content, "IEND") > 0;
}

static void
append(struct report_arena *arena, struct draft *draft, const Hr__Attachment *attachment,
       struct view content)
{
    Hr__Report *report = draft->report;
    if (draft->files == NULL) {
        draft->files = report_alloc(arena, ATTACHMENTS_MAX * sizeof *draft->files);
        report->attachments = report_alloc(arena, ATTACHMENTS_MAX * sizeof(Hr__Attachment *));
    }
    Hr__Attachment *kept = report_alloc(arena, sizeof *kept);
    uint8_t *bytes = report_alloc(arena, content.count);
    if (!report_arena_failed(arena)) {
        *kept = *attachment;
        draft->files[report->n_attachments] =
            (struct view){memcpy(bytes, content.bytes, content.count), content.count};
        report->attachments[report->n_attachments++] = kept;
    }
}

/* Attach `content` to the report.  Return NULL, or the reason why the file is left out. */
static const char *
keep(struct report_arena *arena, struct draft *draft, struct view content)
{
    static_assert(ATTACHMENT_BYTES_MAX == 10 << 20 && ATTACHMENTS_MAX == 32,
                  "see the messages");
    const struct attachment_type *type = attachment_type_of(content);
    char sha256[ATTACHMENT_HASH_CHARS];
    if (content.count > ATTACHMENT_BYTES_MAX) {
        return _("an attachment is larger than 10 MiB and is left out");
    }
    if (type == NULL || !is_complete(content, type)) {
        return _("an attachment is not a complete PDF, JPEG or PNG file and is left out");
    }

    attachment_hash(content, sha256);
    if (attachment_is_listed(draft->report, sha256)) {
        return NULL;
    }
    if (draft->report->n_attachments == ATTACHMENTS_MAX) {
        return _("a report keeps 32 attachments; the others are left out");
    }

    Hr__Attachment attachment = HR__ATTACHMENT__INIT;
    attachment.sha256 = report_text(arena, text_view(sha256));
    attachment.media_type = report_text(arena, text_view(type->media_type));
    attachment.bytes = (uint32_t)content.count;
    append(arena, draft, &attachment, content);
    return NULL;
}

void
attachments_take(struct import_run *run, struct draft *draft, struct place at, struct view text)
{
    if (text.count == 0) {
        return;
    }
    if (text_is(text, ATTACHMENTS_TOO_LARGE)) {
        import_warn_for(
            run, at,
            _("attachments are left out, because one may have 10 MiB and all together 24 MiB"),
            PROBLEM_LOST_FILE);
        return;
    }
    /* Decode outside the arena, because each row of a table may repeat the file. */
    uint8_t *room = xmalloc(text.count);
    const char *why = keep(run->arena, draft, attachment_decode(text, room));
    free(room);
    if (why != NULL) {
        import_warn_for(run, at, why, PROBLEM_LOST_FILE);
    }
}

/* ---- HL7 observations ---- */

/* A file whose encoded text may be spread over several OBX segments. */
struct pieces {
    char *digits;
    size_t count, room;
    uint8_t *content;
};

/* The data of a value is its last component, because senders leave out the ones before it. */
static struct view
data_of(const struct message *message, struct view value)
{
    return text_trim(view_from(value, span_through_last(value, message->d.component)));
}

/* Append a piece without its line breaks.  False: it is not Base64, and nothing was added. */
static bool
add_piece(struct message *message, struct pieces *file, struct view data)
{
    size_t count = file->count;
    for (const char *at = message_text(message, data); *at != '\0' && count < file->room;
         at++) {
        /* The first piece may begin with the prefix of a data URL. */
        const bool is_prefix = file->count == 0 && strchr(":;,", *at) != NULL;
        if (text_is_letter((uint8_t)*at) || strchr("0123456789+/=", *at) != NULL || is_prefix) {
            file->digits[count++] = *at;
        } else if (*at != '\n' && *at != message->d.repetition &&
                   (*at != ' ' || file->count > 0)) {
            return false;
        }
    }
    file->count = count;
    return true;
}

/* Some senders encode each piece by itself, so padding may stand in the middle. */
static struct view
decode_pieces(const struct pieces *file)
{
    size_t bytes = 0;
    for (size_t at = 0, length = 0; at < file->count; at += length + 1) {
        const char *run = file->digits + at, *padding = memchr(run, '=', file->count - at);
        size_t more = 0;
        length = padding == NULL ? file->count - at : (size_t)(padding - run);
        if (at == 0) {
            more = attachment_decode((struct view){(const uint8_t *)run, length}, file->content)
                       .count;
        } else if (sodium_base642bin(file->content + bytes, length, run, length, NULL, &more,
                                     NULL, sodium_base64_VARIANT_ORIGINAL_NO_PADDING) != 0) {
            return (struct view){file->content, 0};
        }
        bytes += more;
    }
    return (struct view){file->content, bytes};
}

static bool
is_whole_file(struct view content)
{
    return attachment_type_of(content) != NULL &&
           is_complete(content, attachment_type_of(content));
}

/* Return the data of the segment `next` if it may continue the file of the OBX `first`. */
static struct view
continuation(const struct message *message, uint32_t first, uint32_t next)
{
    enum { LONGER_THAN_A_RESULT = 40 };
    if (next == message->count || strcmp(message->segments[next].name, "OBX") != 0) {
        return text_view("");
    }
    const struct hl7_segment *one = &message->segments[first],
                             *other = &message->segments[next];
    const struct view data = data_of(message, hl7_field(&message->d, other, 5));
    const bool same_code =
        view_equal(hl7_value(&message->d, one, 3, 1), hl7_value(&message->d, other, 3, 1));
    const bool fits =
        same_code || data.count >= LONGER_THAN_A_RESULT || text_ends_any(data, "=") > 0;
    return fits && !attachment_is_encoded(data) ? data : text_view("");
}

/* Decode the file that begins with `data` in the OBX *at, and move *at to its last piece. */
static struct view
join_pieces(struct message *message, struct view data, uint32_t *at)
{
    const uint32_t first = *at;
    size_t room = data.count;
    for (uint32_t i = first + 1; continuation(message, first, i).count > 0; i++) {
        room += continuation(message, first, i).count;
    }

    struct pieces file = {.room = room,
                          .digits = report_alloc(message->run->arena, room),
                          .content = report_alloc(message->run->arena, room)};
    if (report_arena_failed(message->run->arena) || !add_piece(message, &file, data)) {
        return text_view("");
    }

    for (bool is_last = false; !is_last; ++*at) {
        const struct view next = continuation(message, first, *at + 1);
        /* A short word after a whole file is a finding, such as "Normal". */
        is_last = 2 * next.count < data.count;
        const bool is_word =
            is_last && text_ends_any(next, "=") == 0 && is_whole_file(decode_pieces(&file));
        if (next.count == 0 || is_word || !add_piece(message, &file, next)) {
            break;
        }
    }
    return decode_pieces(&file);
}

static void
take_repetitions(struct message *message, struct draft *draft, struct place at,
                 struct view value)
{
    bool started = false;
    for (struct view one; hl7_next_piece(&value, message->d.repetition, &started, &one);) {
        struct view data = one;
        /* Some senders leave out one of the four components before the data. */
        for (uint32_t component = 5; component > 1 && !attachment_is_encoded(data);
             component--) {
            data = view_or(hl7_component(&message->d, one, component), data);
        }
        /* Analysers send histograms in formats of their own with every blood count. */
        if (attachment_is_encoded(data) || strcmp(draft->report->kind, "laboratory") != 0) {
            attachments_take(message->run, draft, at, text_view(message_text(message, data)));
        }
    }
}

/* Replace the observation's value by an HL7 ED value that names only the file's type. */
static void
leave_notice(struct message *message, struct observation *observation, struct view content)
{
    char value[16];
    const struct attachment_type *type = attachment_type_of(content);
    snprintf(value, sizeof value, "%c%c%s", message->d.component, message->d.component,
             type == NULL ? "?" : type->extension);
    observation->type = text_view("ED");
    observation->value = text_view(report_text(message->run->arena, text_view(value)));
}

uint32_t
attachments_take_observation(struct message *message, struct draft *draft, uint32_t at,
                             struct observation *observation)
{
    enum { FILE_DIGITS_MIN = 16 };
    const struct place place = message_place(&message->segments[at], 5);
    const struct view data = data_of(message, observation->value);
    const bool is_file = data.count >= FILE_DIGITS_MIN && attachment_is_encoded(data);
    char letter = '\0';
    bool doubtful;
    const bool is_declared = text_is_any(observation->type, "ED") &&
                             attachment_is_notice(text_view(
                                 observation_value(message, observation, "\n", &doubtful)));
    if (!is_file && !is_declared) {
        return at;
    }

    (void)item_status_word(import_code(message->run, COLUMN_STATUS, observation->status),
                           &letter);
    const bool is_void = letter != '\0' && strchr("DWXRI", letter) != NULL;
    draft->file_status = is_void ? draft->file_status : letter;
    const bool is_repeated = hl7_piece(observation->value, message->d.repetition, 2).count > 0;
    const bool has_pieces = is_file && !is_repeated &&
                            continuation(message, at, at + 1).count > 0 &&
                            !is_whole_file(attachment_decode(data, message->scratch));
    if (is_declared && !has_pieces) {
        if (!is_void) {
            take_repetitions(message, draft, place, observation->value);
        }
        return at;
    }

    const struct view content = join_pieces(message, data, &at);
    const char *why = is_void ? NULL : keep(message->run->arena, draft, content);
    if (why != NULL) {
        import_warn_for(message->run, place, why, PROBLEM_LOST_FILE);
    }

    leave_notice(message, observation, content);
    return at;
}

void
attachments_take_document(struct message *message, struct draft *draft)
{
    uint32_t first = message->count;
    while (first > 0 && strcmp(message->segments[first - 1].name, ATTACHMENT_SEGMENT) == 0) {
        first--;
    }
    for (uint32_t i = first; i < message->count; i++) {
        attachments_take(message->run, draft, (struct place){0},
                         text_view(message_value(message, &message->segments[i], 1, 1)));
    }
}

void
attachments_withhold(struct import_run *run, struct draft *draft)
{
    if (draft->report->n_attachments > 0 && !draft->report->held) {
        draft->report->n_attachments = 0;
        import_warn(run, (struct place){0},
                    _("the attachments may show a restricted result and are left out of the "
                      "open report"),
                    text_view(""));
    }
}
