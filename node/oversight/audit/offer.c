#include "node/oversight/audit/offer.h"

#include "node/core/logs/parties.h"
#include "proto/base.h"
#include "proto/bigend.h"
#include "proto/day.h"

enum { CHINA_MS = 8 * 3600000 };

static uint64_t
hash_to_u64(struct view bytes, uint64_t number)
{
    uint8_t more[8];
    struct hash hash;
    put_be64(more, number);
    sha256_2(bytes, (struct view){more, sizeof more}, &hash);
    return get_be64(hash.bytes);
}

/* The report of the first decision in this look-up that is about the same ordered item. */
static uint64_t
first_report(struct offer_reader *reader, const Hr__Decided *decided, const struct offer *offer)
{
    const uint64_t look_up = hash_to_u64(
        (struct view){decided->question.data, decided->question.len}, decided->at_ms);
    const uint64_t ordered = hash_to_u64(text_view(offer->ordered), 0);
    reader->count = look_up == reader->look_up ? reader->count : 0;
    reader->look_up = look_up;
    for (size_t i = 0; i < reader->count; i++) {
        if (reader->first[i].ordered == ordered) {
            return reader->first[i].report;
        }
    }

    if (reader->count < OFFER_ITEMS_MAX) {
        reader->first[reader->count].ordered = ordered;
        reader->first[reader->count++].report = offer->report;
    }
    return offer->report;
}

const char *
offer_ordered(const Hr__Decided *decided)
{
    const Hr__Decision__Order *order = decided->input == NULL ? NULL : decided->input->order;
    return order != NULL && order->item != NULL ? order->item : decided->item;
}

struct offer
offer_read(struct offer_reader *reader, const Hr__Decided *decided)
{
    struct offer offer = {
        .report = hash_to_u64(text_view(decided->leaf->origin), decided->leaf->index),
        .ordered = offer_ordered(decided)};
    if (decided->visit.len == SHORT_HASH_BYTES) {
        offer.visit = get_be64(decided->visit.data);
        offer.offered = decided->offered;
        return offer;
    }

    const uint64_t first = first_report(reader, decided, &offer);
    uint8_t day[8];
    put_be64(day, (decided->at_ms + CHINA_MS) / DAY_MS);
    offer.visit =
        decided->encounter.len == SHORT_HASH_BYTES
            ? hash_to_u64((struct view){decided->encounter.data, decided->encounter.len}, 0)
            : hash_to_u64((struct view){day, sizeof day}, first);
    offer.offered = first == offer.report;
    return offer;
}

const char *
offer_issuer(const Hr__Decided *decided, const char *node)
{
    const Hr__Decision__Institution *issuer =
        decided->input == NULL ? NULL : decided->input->issuer;
    return issuer != NULL && issuer->code != NULL ? issuer->code : node;
}

bool
offer_is_own(const Hr__ExchEntry *entry, const char *node, const char *issuer)
{
    return strcmp(party_code(issuer, entry->peer_member), party_code(node, entry->member)) == 0;
}
