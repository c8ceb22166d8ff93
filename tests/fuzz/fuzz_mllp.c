/* Properties: a stream of any bytes, cut anywhere, gives the same messages; a frame arrives
 * whole, or from where a message begins in it; the answer to any header is one message of at
 * most three segments, without a byte that ends a frame. */
#include <stdlib.h>
#include <string.h>

#include "proto/hl7/hl7ack.h"
#include "proto/hl7/hl7v2.h"
#include "proto/hl7/mllp.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void
need(bool truth)
{
    if (!truth) {
        abort();
    }
}

static void
answer(struct view header)
{
    static const struct hl7_ack ack = {.code = "AE",
                                       .id = "1",
                                       .time = "2026",
                                       .text = "|^~\\&\r\n",
                                       .error = 207,
                                       .segment = "OBX",
                                       .number = 1,
                                       .field = 5};
    uint8_t out[HL7_ACK_BYTES_MAX];
    size_t count = hl7_ack_write(header, &ack, out), ends = 0;
    for (size_t i = 0; i < count; i++) {
        need(out[i] >= ' ' || out[i] == '\r');
        ends += out[i] == '\r';
    }
    need(count > 0 && out[count - 1] == '\r' && ends == 3);
}

static uint64_t
run(const uint8_t *data, size_t size, size_t step, bool answers)
{
    struct mllp_reader r = {0};
    uint64_t sum = 0;
    for (size_t at = 0; at < size; at += step) {
        struct view input = {data + at, size - at < step ? size - at : step};
        struct mllp_frame f;
        while (mllp_take(&r, &input, &f) == STATUS_OK) {
            sum = sum * 31 + 1;
            for (size_t i = 0; i < f.count; i++) {
                sum = sum * 31 + f.bytes[i];
            }
            if (answers) {
                answer((struct view){f.bytes, f.count});
            }
            free(f.bytes);
        }
        need(input.count == 0);
    }
    mllp_reader_free(&r);
    return sum;
}

/* Send the bytes before the first end as one frame. */
static void
frame(const uint8_t *data, size_t size)
{
    static const uint8_t begin = MLLP_BEGIN, end = MLLP_END;
    struct mllp_reader r = {0};
    struct mllp_frame f;
    const uint8_t *stop = memchr(data, MLLP_END, size);
    size_t count = stop == NULL ? size : (size_t)(stop - data);
    struct view parts[] = {{&begin, 1}, {data, count}, {&end, 1}};
    need(mllp_take(&r, &parts[0], &f) == STATUS_NOT_YET);
    need(mllp_take(&r, &parts[1], &f) == STATUS_NOT_YET);
    if (mllp_take(&r, &parts[2], &f) != STATUS_OK) { /* it ended in a line */
        need(r.unsure);
        mllp_end(&r, &f);
    }
    need(f.count <= count &&
         (f.count == 0 || memcmp(f.bytes, data + count - f.count, f.count) == 0));
    need(f.count == count || hl7_begins((struct view){f.bytes, f.count}));
    free(f.bytes);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (size < 2) {
        return 0;
    }
    size_t step = (size_t)data[0] + 1;
    need(run(data + 1, size - 1, size, true) == run(data + 1, size - 1, step, false));
    answer((struct view){data + 1, size - 1});
    frame(data + 1, size - 1);
    return 0;
}
