#include "node/core/upgrade/input.h"

#include "proto/base.h"

#include "node/core/decision/input.h"
#include "node/core/decision/json.h"
#include "proto/civil.h"
#include "proto/day.h"

bool
input_is_old(struct view bytes)
{
    return bytes.count > 0 && bytes.bytes[0] == '{';
}

/* ---- quality assessments -------------------------------------------------------------------
 */

static void
keep_latest(const Hr__Decision__Round **kept, const Hr__Decision__Round *round, int64_t by)
{
    *kept =
        round->date <= by && (*kept == NULL || round->date >= (*kept)->date) ? round : *kept;
}

/* The civil day in UTC+8; INT32_MIN: the moment is not known. */
static int32_t
day_of(const Hr__Decision__Moment *moment)
{
    int64_t second;
    return policy_moment_read(moment, &second) ? (int32_t)((second + 8 * 3600) / DAY_S)
                                               : INT32_MIN;
}

/* Format 1 recorded all rounds.  Keep those that a rule can depend on, as
 * node/results/rules/facts.c does. */
static void
keep_rounds(Hr__Decision__Input *in)
{
    enum { ORGANISERS = 3, LAST_YEAR = 2 * ORGANISERS, KEPT };
    Hr__Decision__Rounds *all = in->quality == NULL ? NULL : in->quality->rounds;
    const Hr__Decision__Round *keep[KEPT] = {NULL};
    const int32_t decided = day_of(in->at);
    const int32_t examined = in->result == NULL ? INT32_MIN : day_of(in->result->examined_at);
    int32_t year = examined;
    if (examined != INT32_MIN) {
        struct civil civil = civil_from_days(examined);
        year = civil_days(civil.year, 1, 1) - 1;
    }

    size_t count = 0;
    for (size_t i = 0; all != NULL && i < all->n_all; i++) {
        const Hr__Decision__Round *round = all->all[i];
        size_t organiser = round->has_organiser ? (size_t)round->organiser % ORGANISERS : 0;
        keep_latest(&keep[organiser], round, decided);
        keep_latest(&keep[ORGANISERS + organiser], round, examined);
        keep_latest(&keep[LAST_YEAR], round, year);
    }

    for (size_t i = 0; all != NULL && i < all->n_all; i++) {
        bool is = false;
        for (size_t k = 0; k < KEPT; k++) {
            is = is || keep[k] == all->all[i];
        }
        all->all[count] = all->all[i];
        count += is;
    }

    if (all != NULL) {
        all->n_all = count;
    }
}

/* ---- reading -------------------------------------------------------------------------------
 */

/* Deep-copy a message into `memory`, so that it no longer points into the parsed JSON. */
static enum status
copy(const ProtobufCMessage *message, struct pb_arena *memory, ProtobufCMessage **out)
{
    size_t count = protobuf_c_message_get_packed_size(message);
    uint8_t *bytes = pb_take(memory, count + 1);
    enum status st = bytes == NULL ? memory->trouble : pb_pack(message, bytes, count, &count);
    TRY(st);
    return pb_unpack(message->descriptor, (struct view){bytes, count}, count, memory, out);
}

enum status
input_open(struct view bytes, struct pb_arena *memory, Hr__Decision__Input **out)
{
    const ProtobufCMessageDescriptor *descriptor = &hr__decision__input__descriptor;
    ProtobufCMessage *message = NULL;
    *out = NULL;
    if (!input_is_old(bytes)) {
        enum status st = pb_unpack(descriptor, bytes, ENTRY_BYTES_MAX, memory, &message);
        *out = (Hr__Decision__Input *)message;
        return st;
    }
    if (bytes.count > ENTRY_BYTES_MAX) {
        return STATUS_TOO_BIG;
    }

    struct pb_arena reading;
    uint8_t room[PB_ARENA_BYTES];
    json_auto_t *json =
        json_loadb((const char *)bytes.bytes, bytes.count, JSON_REJECT_DUPLICATES, NULL);
    pb_arena_init(&reading, room, sizeof room, POLICY_INPUT_HEAP_BYTES_MAX);
    enum status st = policy_message_from_json(json, descriptor, &reading, NULL, &message);
    if (st == STATUS_OK) { /* Drop the rule pack, because the log entry names it by its hash. */
        ((Hr__Decision__Input *)message)->pack = NULL;
        keep_rounds((Hr__Decision__Input *)message);
        st = copy(message, memory, &message);
    }

    *out = st == STATUS_OK ? (Hr__Decision__Input *)message : NULL;
    pb_free(&reading);
    return st;
}
