#include "node/exchange/lookup/places.h"

#include "proto/base.h"
#include <sodium.h>

#include "proto/list.h"
#include "proto/wire.pb-c.h"
#include "store/log.h"

enum { FOUND_BYTES_MAX = 32 * 1024 * 1024 }; /* memory for the entries of one patient */

void
places_key(const uint8_t number[PLACES_NUMBER_BYTES], const struct token *token,
           uint8_t out[TOKEN_BYTES])
{
    static const char label[] = "huren place v1";
    uint8_t text[sizeof label - 1 + TOKEN_BYTES];
    memcpy(text, label, sizeof label - 1);
    memcpy(text + sizeof label - 1, token->bytes, TOKEN_BYTES);
    crypto_generichash(out, TOKEN_BYTES, text, sizeof text, number, PLACES_NUMBER_BYTES);
    sodium_memzero(text, sizeof text);
}

void
places_free(struct places *places)
{
    if (places != NULL) {
        free_secret(places->tokens, places->token_count * sizeof *places->tokens);
        free(places->questions);
        free(places->found);
        digest_hits_free(&places->hits);
        pb_close(&places->memory);
        free(places);
    }
}

/* ---- searching ---- */

/* Order the hits by log, then by token, and then with the newest digest first. */
static int
by_log(const void *a, const void *b)
{
    const struct digest_hit *one = a, *other = b;
    const int order = strcmp(one->origin, other->origin);
    if (order != 0) {
        return order;
    }
    if (one->which != other->which) {
        return one->which < other->which ? -1 : 1;
    }
    return one->leaf > other->leaf ? -1 : one->leaf < other->leaf;
}

/* Drop the hits in those parts of logs that this node holds, because its index covers them. */
static enum status
drop_locally_stored_hits(struct store_txn *txn, struct digest_hits *hits)
{
    struct store_log log = {.size = 0};
    enum status st = STATUS_OK;
    size_t kept = 0;
    for (size_t i = 0; st == STATUS_OK && i < hits->count; i++) {
        if (i == 0 || strcmp(hits->at[i].origin, hits->at[i - 1].origin) != 0) {
            log.size = 0;
            st = none_is_fine(store_log_find(txn, text_view(hits->at[i].origin), &log));
        }
        if (hits->at[i].leaf >= log.size) {
            hits->at[kept++] = hits->at[i];
        }
    }

    hits->count = kept;
    return st;
}

/* Add a token to the question unless it is the one added last; the caller passes equal tokens
 * consecutively.  Return false if the question is full. */
static bool
sought_add(struct places_question *question, size_t token)
{
    if (question->sought_count > 0 &&
        question->sought[question->sought_count - 1].token == token) {
        return true;
    }
    if (question->sought_count == PLACES_SOUGHT_MAX) {
        return false;
    }
    question->sought[question->sought_count++] = (struct places_sought){.token = token};
    return true;
}

/* Make a question for each log, from the sorted hits. */
static enum status
make_questions(struct places *places)
{
    assert(places->hits.count > 0);
    places->questions = xcalloc(places->hits.count, sizeof *places->questions);
    for (size_t i = 0; i < places->hits.count; i++) {
        const struct digest_hit *hit = &places->hits.at[i];
        struct origin origin;
        if (i == 0 || strcmp(hit->origin, places->hits.at[i - 1].origin) != 0) {
            struct places_question *question = &places->questions[places->question_count++];
            if (origin_parse(text_view(hit->origin), &origin) != STATUS_OK) {
                return STATUS_CORRUPT;
            }
            memcpy(question->origin, hit->origin, strlen(hit->origin) + 1);
            memcpy(question->institution, origin.institution, sizeof question->institution);
            question->first = i;
        }
        struct places_question *question = &places->questions[places->question_count - 1];
        question->count++;
        places->left_out += !sought_add(question, hit->which);
    }
    return STATUS_OK;
}

enum status
places_search(struct store_txn *txn, const char *network, const struct patient_keys *patients,
              size_t patient_count, uint32_t quarter_first, uint32_t quarter_last,
              int64_t from_s, struct places **out)
{
    *out = NULL;
    struct places *places = xcalloc(1, sizeof *places);
    pb_arena_init(&places->memory.arena, places->memory.memory, sizeof places->memory.memory,
                  FOUND_BYTES_MAX);

    size_t quarters = quarter_last - quarter_first + 1;
    places->tokens = xcalloc(patient_count * quarters + 1, sizeof *places->tokens);
    for (size_t i = 0; i < patient_count * quarters; i++) {
        token_make(&patients[i / quarters], quarter_first + (uint32_t)(i % quarters),
                   &places->tokens[places->token_count++]);
    }

    enum status st =
        digest_search(txn, network, places->tokens, places->token_count, from_s, &places->hits);
    places->left_out = places->hits.left_out;
    if (st == STATUS_OK && places->hits.count > 0) {
        qsort(places->hits.at, places->hits.count, sizeof *places->hits.at, by_log);
        st = drop_locally_stored_hits(txn, &places->hits);
    }
    if (st == STATUS_OK && places->hits.count > 0) {
        st = make_questions(places);
    }

    if (st != STATUS_OK || places->hits.count == 0) {
        places_free(places);
        return st;
    }

    *out = places;
    return STATUS_OK;
}

/* ---- asking ---- */

bool
places_open(const struct places_question *question, bool denied)
{
    for (size_t i = 0; i < question->sought_count; i++) {
        const enum places_state state = question->sought[i].state;
        if (state == PLACES_OPEN || (denied && state == PLACES_DENIED)) {
            return true;
        }
    }
    return false;
}

enum status
places_ask(const struct places *places, const struct places_question *question,
           const uint8_t number[PLACES_NUMBER_BYTES], uint8_t *out, size_t max, size_t *count)
{
    struct pb_box box;
    pb_box_init(&box);
    Hr__PlacesAsk *ask = pb_new(&box.arena, &hr__places_ask__descriptor);
    Hr__Sought **sought =
        pb_new_list(&box.arena, &hr__sought__descriptor, question->sought_count);
    enum status st = ask == NULL || sought == NULL ? STATUS_NO_MEMORY : STATUS_OK;

    for (size_t i = 0; st == STATUS_OK && i < question->sought_count; i++) {
        Hr__Sought *one = sought[ask->n_sought];
        if (question->sought[i].state == PLACES_FOUND) {
            continue;
        }
        one->token.data = pb_take(&box.arena, TOKEN_BYTES);
        one->digests = pb_take(&box.arena, PLACES_EACH_MAX * sizeof *one->digests);
        one->places = pb_take(&box.arena, PLACES_EACH_MAX * sizeof *one->places);
        if (one->token.data == NULL || one->digests == NULL || one->places == NULL) {
            st = STATUS_NO_MEMORY;
            break;
        }
        one->token.len = TOKEN_BYTES;
        places_key(number, &places->tokens[question->sought[i].token], one->token.data);
        for (size_t k = question->first; k < question->first + question->count; k++) {
            const struct digest_hit *hit = &places->hits.at[k];
            if (hit->which == question->sought[i].token && one->n_digests < PLACES_EACH_MAX) {
                one->digests[one->n_digests++] = hit->leaf;
                one->places[one->n_places++] = hit->place;
            }
        }
        ask->n_sought++;
    }

    if (st == STATUS_OK) {
        ask->origin = text_lend(question->origin);
        ask->number = (ProtobufCBinaryData){PLACES_NUMBER_BYTES, (uint8_t *)(uintptr_t)number};
        ask->sought = sought;
        st = pb_pack(&ask->base, out, max, count);
    }

    pb_close(&box);
    return st;
}

/* ---- reading an answer ---- */

/* Set the period in which an entry was published.  It is the period of the first digest that
 * follows the entry in its log and contains the patient's token. */
static void
date_entry(const struct places *places, const struct places_question *question, size_t token,
           struct elsewhere *elsewhere)
{
    uint64_t nearest = UINT64_MAX;
    for (size_t i = question->first; i < question->first + question->count; i++) {
        const struct digest_hit *hit = &places->hits.at[i];
        if (hit->which == token && hit->leaf > elsewhere->proven.leaf && hit->leaf < nearest) {
            nearest = hit->leaf;
            elsewhere->since_s = hit->since_s;
            elsewhere->until_s = hit->until_s;
        }
    }
}

/* Return the index of the entry's token in question->sought, or question->sought_count if it is
 * not there. */
static size_t
find_sought(const struct places *places, const struct places_question *question,
            struct view entry)
{
    struct token token;
    size_t i = 0;
    if (!candidates_handle_of(text_view(question->origin), entry, token.bytes)) {
        return question->sought_count;
    }
    while (i < question->sought_count && memcmp(places->tokens[question->sought[i].token].bytes,
                                                token.bytes, TOKEN_BYTES) != 0) {
        i++;
    }
    return i;
}

/* Verify the entries of an answer, append them to places->found, and mark their tokens as
 * found. After a failure the caller must undo both. */
static enum status
take_entries(struct places *places, struct places_question *question, struct view raw,
             places_head_fn is_head, void *ctx, bool *contradicts)
{
    struct view one, verified_note = {NULL, 0};
    for (size_t taken = 0; proven_next(&raw, &one); taken++) {
        list_grow(&places->found, &places->found_room, places->found_count + 1,
                  sizeof *places->found);
        struct elsewhere *elsewhere = &places->found[places->found_count];
        memset(elsewhere, 0, sizeof *elsewhere);
        TRY(proven_read(one, verified_note, &places->memory.arena, &elsewhere->proven));
        const size_t i = find_sought(places, question, elsewhere->proven.entry);
        const bool of_another_patient = i == question->sought_count;
        if (of_another_patient || taken >= (size_t)PLACES_ENTRIES_MAX * PLACES_SOUGHT_MAX) {
            return STATUS_MALFORMED;
        }
        const bool has_new_note = elsewhere->proven.note.bytes != verified_note.bytes;
        if (has_new_note && !is_head(ctx, question->origin, elsewhere->proven.note)) {
            return STATUS_BAD_PROOF;
        }
        verified_note = elsewhere->proven.note;
        memcpy(elsewhere->origin, question->origin, sizeof elsewhere->origin);
        date_entry(places, question, question->sought[i].token, elsewhere);
        *contradicts = *contradicts || question->sought[i].state == PLACES_DENIED;
        question->sought[i].state = PLACES_FOUND;
        places->found_count++;
    }
    return raw.count > 0 ? STATUS_MALFORMED : STATUS_OK;
}

enum status
places_take(struct places *places, struct places_question *question, struct view message,
            struct view raw, places_head_fn is_head, void *ctx, bool *contradicts)
{
    const struct places_question before = *question;
    const size_t found_before = places->found_count;
    struct pb_box box;
    size_t asked = 0;
    enum status st = pb_open(&box, &hr__places_tell__descriptor, message, MESSAGE_BYTES_MAX);
    const Hr__PlacesTell *tell = box.message;

    *contradicts = false;
    for (size_t i = 0; i < question->sought_count; i++) {
        asked += question->sought[i].state != PLACES_FOUND;
    }

    if (st == STATUS_OK && (tell->status != STATUS_OK || tell->n_found != asked)) {
        st = STATUS_NOT_FOUND; /* An earlier release gives an empty answer. */
    }

    THEN(st, take_entries(places, question, raw, is_head, ctx, contradicts));
    for (size_t i = 0, k = 0; st == STATUS_OK && i < question->sought_count; i++) {
        if (before.sought[i].state == PLACES_FOUND) {
            continue;
        }

        /* A token stays open if the holder claims a match but sends no entry for it. */
        if (tell->found[k++] == PLACE_OF_ANOTHER && question->sought[i].state == PLACES_OPEN) {
            question->sought[i].state = PLACES_DENIED;
        }
    }

    if (st == STATUS_OK) {
        places->left_out += tell->left_out;
    } else {
        *question = before;
        places->found_count = found_before;
    }

    pb_close(&box);
    return st;
}

static int
by_origin(const void *a, const void *b)
{
    const struct elsewhere *one = a, *other = b;
    int order = strcmp(one->origin, other->origin);
    if (order != 0) {
        return order;
    }
    return one->proven.leaf < other->proven.leaf ? -1 : one->proven.leaf > other->proven.leaf;
}

void
places_sort(struct places *places)
{
    list_sort(places->found, places->found_count, sizeof *places->found, by_origin);
}
