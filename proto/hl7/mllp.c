#include "proto/hl7/mllp.h"

#include <stdlib.h>
#include <string.h>

#include "proto/hl7/hl7v2.h"
#include "proto/limits.h"
#include "proto/list.h"

void
mllp_reader_free(struct mllp_reader *r)
{
    free(r->bytes);
    *r = (struct mllp_reader){0};
}

/* Add to the open frame as much as it may hold. */
static void
keep(struct mllp_reader *r, struct view v)
{
    if (v.count > HL7_MESSAGE_BYTES_MAX - r->count) {
        v.count = HL7_MESSAGE_BYTES_MAX - r->count;
        r->too_big = true;
    }
    list_grow(&r->bytes, &r->room, r->count + v.count + 1, 1);
    if (v.count > 0) {
        memcpy(r->bytes + r->count, v.bytes, v.count);
    }
    r->count += v.count;
}

/* Forget what stands before the last message that begins in the frame: its sender gave it up
 * without an end. */
static void
drop_given_up(struct mllp_frame *f)
{
    for (size_t at = f->count; at > 0; at--) {
        if (f->bytes[at - 1] == MLLP_BEGIN &&
            hl7_begins((struct view){f->bytes + at, f->count - at})) {
            f->count -= at;
            memmove(f->bytes, f->bytes + at, f->count);
            return;
        }
    }
}

void
mllp_end(struct mllp_reader *r, struct mllp_frame *out)
{
    *out = (struct mllp_frame){r->bytes, r->count, r->too_big};
    *r = (struct mllp_reader){0};
    drop_given_up(out);
}

/* What may follow the end of a frame; anything else is text. */
static bool
is_between(uint8_t c)
{
    return c == '\r' || c == '\n' || c == '\0' || c == MLLP_BEGIN || c == MLLP_END;
}

/* Take bytes of the open frame up to an 0x1C; *ended: that ends the frame. */
static void
take_open(struct mllp_reader *r, struct view *input, bool *ended)
{
    static const uint8_t blank[] = {' '};
    if (r->unsure) {
        r->unsure = false;
        *ended = is_between(input->bytes[0]);
        if (!*ended) {
            keep(r, (struct view){blank, 1});
        }
        return;
    }
    const uint8_t *found = memchr(input->bytes, MLLP_END, input->count);
    size_t n = found == NULL ? input->count : (size_t)(found - input->bytes);
    keep(r, (struct view){input->bytes, n});
    *input = view_from(*input, found == NULL ? n : n + 1);
    if (found != NULL) {
        *ended =
            r->count == 0 || r->bytes[r->count - 1] == '\r' || r->bytes[r->count - 1] == '\n';
        r->unsure = !*ended;
    }
}

enum status
mllp_take(struct mllp_reader *r, struct view *input, struct mllp_frame *out)
{
    while (input->count > 0) {
        bool ended = false;
        if (r->open) {
            take_open(r, input, &ended);
        } else {
            const uint8_t *found = memchr(input->bytes, MLLP_BEGIN, input->count);
            r->open = found != NULL;
            *input = view_from(*input, found == NULL ? input->count
                                                     : (size_t)(found - input->bytes) + 1);
        }
        if (ended) {
            mllp_end(r, out);
            return STATUS_OK;
        }
    }
    return STATUS_NOT_YET;
}
