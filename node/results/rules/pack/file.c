#include "node/results/rules/pack/file.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "crypto/base64.h"
#include "crypto/line.h"
#include "policy/policy.h"
#include "proto/formats.h"
#include "proto/memory.h"

static const char *const first_lines[] = {"huren pack file v1\n", "huren annex file v1\n"};

static bool
id_is_good(const char *id)
{
    size_t size = strlen(id);
    return size > 0 && size <= PACK_ID_CHARS_MAX &&
           strspn(id, "abcdefghijklmnopqrstuvwxyz0123456789-") == size;
}

/* `hashes` are those of the rules and of the vectors. */
static int
write_head(const struct pack_file *file, size_t rules_bytes, size_t vectors_bytes,
           const struct hash hashes[2], char head[PACK_HEADER_BYTES_MAX])
{
    char parts[2][64];
    for (size_t i = 0; i < 2; i++) {
        size_t n =
            base64_encode((struct view){hashes[i].bytes, HASH_BYTES}, (uint8_t *)parts[i]);
        parts[i][n] = '\0';
    }
    return snprintf(head, PACK_HEADER_BYTES_MAX,
                    "%spack %s\nversion %u\nrules %zu %s\nvectors %zu %s\n",
                    first_lines[file->annex], file->id, (unsigned)file->version, rules_bytes,
                    parts[0], vectors_bytes, parts[1]);
}

enum status
pack_file_header(struct pack_file *file, char head[PACK_HEADER_BYTES_MAX], size_t *head_bytes)
{
    struct hash hashes[2];
    *head_bytes = 0;
    if (!id_is_good(file->id) || file->version == 0 || file->rules.count == 0) {
        return STATUS_MALFORMED;
    }
    if (file->rules.count > HR_PACK_TEXT_BYTES_MAX ||
        file->vectors.count > HR_PACK_TEXT_BYTES_MAX) {
        return STATUS_TOO_BIG;
    }
    sha256(file->rules.bytes, file->rules.count, &hashes[0]);
    sha256(file->vectors.bytes, file->vectors.count, &hashes[1]);
    int size = write_head(file, file->rules.count, file->vectors.count, hashes, head);
    if (size <= 0 || size >= PACK_HEADER_BYTES_MAX) {
        return STATUS_TOO_BIG;
    }
    *head_bytes = (size_t)size;
    sha256((const uint8_t *)head, *head_bytes, &file->address);
    return STATUS_OK;
}

enum status
pack_file_encode(struct pack_file *file, const struct note_signer *signer, uint8_t **out,
                 size_t *out_bytes)
{
    char head[PACK_HEADER_BYTES_MAX];
    size_t head_bytes;
    uint8_t note[PACK_HEADER_BYTES_MAX + 1 + NOTE_LINE_BYTES_MAX];
    *out = NULL;
    *out_bytes = 0;
    enum status st = pack_file_header(file, head, &head_bytes);
    if (st != STATUS_OK) {
        return st;
    }
    struct view lines = {(const uint8_t *)head, head_bytes};
    if (signer != NULL) {
        size_t used;
        TRY(note_sign(signer, lines, note, sizeof note, &used));
        lines = (struct view){note, used - 1}; /* joining puts the last newline back */
    }
    pack_file_join(lines, file->rules, file->vectors, out, out_bytes);
    return STATUS_OK;
}

/* ---- reading ---------------------------------------------------------------- */

/* Take a decimal number from the start of a value.  A blank or the end of the value must
 * follow. */
static bool
decimal(struct view *value, uint32_t max, uint32_t *out)
{
    uint64_t number = 0;
    const bool good = line_decimal(line_take_word(value), max, &number) == STATUS_OK;
    *out = (uint32_t)number;
    return good;
}

/* Read the four lines after the first.  They give the sizes of the two parts and the hashes
 * that the parts must have. */
static enum status
read_head(struct view bytes, size_t *at, struct pack_file *out, uint32_t sizes[2],
          struct hash hashes[2])
{
    static const char *const parts[] = {"rules", "vectors"};
    struct view rest = view_from(bytes, *at), value;
    if (!line_take_value(&rest, "pack", &value) || value.count > PACK_ID_CHARS_MAX) {
        return STATUS_MALFORMED;
    }
    memcpy(out->id, value.bytes, value.count);
    out->id[value.count] = '\0';
    if (!line_take_value(&rest, "version", &value) ||
        !decimal(&value, UINT32_MAX, &out->version) || !id_is_good(out->id)) {
        return STATUS_MALFORMED;
    }
    for (size_t i = 0; i < 2; i++) {
        size_t count = 0;
        if (!line_take_value(&rest, parts[i], &value) ||
            !decimal(&value, HR_PACK_TEXT_BYTES_MAX, &sizes[i]) ||
            base64_decode(value, hashes[i].bytes, HASH_BYTES, &count) != STATUS_OK ||
            count != HASH_BYTES) {
            return STATUS_MALFORMED;
        }
    }
    *at = bytes.count - rest.count;
    return STATUS_OK;
}

/* The length of the first line, which gives the kind of file; 0 if the kind is unknown. */
static size_t
read_kind(struct view bytes, bool *annex)
{
    for (size_t i = 0; i < 2; i++) {
        size_t size = strlen(first_lines[i]);
        if (bytes.count > size && memcmp(bytes.bytes, first_lines[i], size) == 0) {
            *annex = i == 1;
            return size;
        }
    }
    return 0;
}

static enum status
refusal(struct view bytes)
{
    enum status st = format_refusal(bytes, "huren pack file v1");
    return st == STATUS_NEWER ? st : format_refusal(bytes, "huren annex file v1");
}

enum status
pack_header_decode(struct view head, struct pack_header *out)
{
    struct pack_file file;
    struct hash hashes[2];
    uint32_t sizes[2];
    char again[PACK_HEADER_BYTES_MAX];
    memset(&file, 0, sizeof file);
    memset(out, 0, sizeof *out);
    size_t at = read_kind(head, &file.annex);
    if (at == 0) {
        return refusal(head);
    }
    enum status st = read_head(head, &at, &file, sizes, hashes);
    if (st != STATUS_OK || at != head.count || file.version == 0 || sizes[0] == 0) {
        return STATUS_MALFORMED;
    }
    int size = write_head(&file, sizes[0], sizes[1], hashes, again);
    if (size <= 0 || (size_t)size != head.count || memcmp(again, head.bytes, at) != 0) {
        return STATUS_MALFORMED;
    }
    out->annex = file.annex;
    memcpy(out->id, file.id, sizeof out->id);
    out->version = file.version;
    out->rules_bytes = sizes[0];
    out->vectors_bytes = sizes[1];
    out->rules = hashes[0];
    out->vectors = hashes[1];
    sha256(head.bytes, head.count, &out->address);
    return STATUS_OK;
}

void
pack_file_join(struct view head, struct view rules, struct view vectors, uint8_t **out,
               size_t *out_bytes)
{
    size_t bytes = head.count + 1 + rules.count + vectors.count;
    uint8_t *file = xmalloc(bytes);
    *out = file;
    *out_bytes = bytes;
    memcpy(file, head.bytes, head.count);
    file[head.count] = '\n';
    memcpy(file + head.count + 1, rules.bytes, rules.count);
    if (vectors.count > 0) {
        memcpy(file + head.count + 1 + rules.count, vectors.bytes, vectors.count);
    }
}

enum status
pack_file_decode(struct view bytes, struct pack_file *out)
{
    char head[PACK_HEADER_BYTES_MAX];
    size_t head_bytes;
    uint32_t sizes[2];
    struct hash hashes[2];
    struct pack_file file;
    memset(&file, 0, sizeof file);
    memset(out, 0, sizeof *out);
    size_t at = read_kind(bytes, &file.annex);
    if (at == 0) {
        return refusal(bytes);
    }
    enum status st = read_head(bytes, &at, &file, sizes, hashes);
    if (st != STATUS_OK) {
        return st;
    }
    size_t parts = (size_t)sizes[0] + sizes[1];
    if (bytes.count < parts || bytes.count - parts < at + 1) {
        return STATUS_MALFORMED;
    }
    size_t note_bytes = bytes.count - parts;
    if (note_bytes > NOTE_BYTES_MAX) {
        return STATUS_TOO_BIG;
    }
    file.rules = (struct view){bytes.bytes + note_bytes, sizes[0]};
    file.vectors = (struct view){bytes.bytes + note_bytes + sizes[0], sizes[1]};
    st = pack_file_header(&file, head, &head_bytes);
    if (st != STATUS_OK) {
        return st;
    }
    if (head_bytes != at || memcmp(head, bytes.bytes, at) != 0) {
        return STATUS_CORRUPT;
    }
    if (note_bytes == at + 1 && bytes.bytes[at] == '\n') {
        file.note.text = (struct view){bytes.bytes, at};
    } else if ((st = note_parse((struct view){bytes.bytes, note_bytes}, &file.note)) !=
               STATUS_OK) {
        return st;
    } else if (file.note.text.count != at) {
        return STATUS_MALFORMED;
    }
    *out = file;
    return STATUS_OK;
}
