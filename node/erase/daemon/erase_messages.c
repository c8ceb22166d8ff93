/* erase/daemon/erase_messages.c: takes a patient out of the messages in quarantine. */
#include "proto/base.h"

#include "node/erase/daemon/erase.h"
#include "node/publish/daemon/publishing.h"
#include "node/publish/numbers.h"
#include "node/worklist/daemon/entries.h"

struct seeking {
    struct publish_context context;
    const struct erase_who *who;
    const struct erased_rows *rows;
    const char *sender; /* of the current message, or "" */
};

/* The message without the zeros of UTF-16, and without blanks and hyphens. */
static char *
squeeze(struct view message, bool all)
{
    char *text = malloc(message.count + 1);
    size_t n = 0;
    for (size_t i = 0; text != NULL && i < message.count; i++) {
        char c = (char)message.bytes[i];
        if (c != '\0' && !(all && (c == ' ' || c == '-'))) {
            text[n++] = (char)(all && c == 'x' ? 'X' : c);
        }
    }
    if (text != NULL) {
        text[n] = '\0';
    }
    return text;
}

/* After a restore only the hash of the patient's resident card may be known. */
static bool
is_card(const struct seeking *k, char *field)
{
    enum { CARD_CHARS = 18 };
    static char type[] = "RI";
    uint8_t person[HANDLE_BYTES];
    Hr__Identifier id = HR__IDENTIFIER__INIT;
    if (strlen(field) != CARD_CHARS) {
        return false;
    }
    id.type = type;
    id.value = field;
    identity_person(k->who->key, &id, person);
    return erased_has(&k->who->persons, person, sizeof person);
}

/* Does a field of the message hold the card, or one of the hospital's own numbers of the
 * patient? Short ones may be anything. */
static bool
has_own_number(const struct seeking *k, char *text)
{
    enum { SHORTEST = 6 };
    static const char between[] = "|^~&\r\n\t,;\"'<>= ";
    bool has = false;
    char *rest = NULL;
    for (char *one = strtok_r(text, between, &rest); !has && one != NULL;
         one = strtok_r(NULL, between, &rest)) {
        uint64_t number = strlen(one) >= SHORTEST ? numbers_own(&k->context, one) : 0;
        /* A source with a patient table has numbers of its own (import_own_number). */
        char scoped[256];
        snprintf(scoped, sizeof scoped, "%.100s/%.150s", k->sender, one);
        const bool may_be_scoped = number != 0 && k->sender[0] != '\0';
        const uint64_t of_source = may_be_scoped ? numbers_own(&k->context, scoped) : number;
        has = is_card(k, one);
        for (size_t i = 0; !has && number != 0 && i < k->rows->number_count; i++) {
            has = k->rows->numbers[i] == number || k->rows->numbers[i] == of_source;
        }
    }
    return has;
}

static bool
concerns(void *ctx, struct view message)
{
    const struct seeking *k = ctx;
    bool does = false;
    char *text = squeeze(message, true);
    for (size_t i = 0; text != NULL && !does && i < k->who->named_count; i++) {
        does = strstr(text, k->who->named[i].value) != NULL;
    }
    free(text);
    text = does ? NULL : squeeze(message, false);
    does = does || (text != NULL && has_own_number(k, text));
    free(text);
    return does;
}

/* Where the next PID segment of an HL7 v2 message begins after `at`, or its end. */
static size_t
next_patient(const uint8_t *message, size_t bytes, size_t at)
{
    for (at++; at + 4 <= bytes; at++) {
        if ((message[at - 1] == '\r' || message[at - 1] == '\n') &&
            memcmp(message + at, "PID", 3) == 0) {
            return at;
        }
    }
    return bytes;
}

/* One HL7 message may hold several patients, each from a PID segment to the next.  The others'
 * results must go on waiting. */
static size_t
spare_others(void *ctx, const char *sender, uint8_t *message, size_t bytes)
{
    ((struct seeking *)ctx)->sender = sender;
    const size_t header = next_patient(message, bytes, 0);
    size_t kept = header;
    if (concerns(ctx, (struct view){message, header})) {
        return 0;
    }
    for (size_t at = header, end; at < bytes; at = end) {
        end = next_patient(message, bytes, at);
        if (!concerns(ctx, (struct view){message + at, end - at})) {
            memmove(message + kept, message + at, end - at);
            kept += end - at;
        }
    }
    return kept == header && header < bytes ? 0 : kept;
}

enum status
erase_messages(const struct erase_search *s, struct store_txn *txn, struct erase_state *at)
{
    struct seeking seeking = {*engine_publish_context(s->network), s->who, &at->rows, ""};
    publish_act_for(&seeking.context, s->who->member);
    const bool old = s->who->older_s != 0;
    const struct quarantine_erasure x = {.before_s = old ? s->who->older_s : s->who->at_s + 1,
                                         .spare = old ? NULL : spare_others,
                                         .ctx = &seeking,
                                         .member = old ? NULL : s->who->member,
                                         .look = s->look};
    bool over = false;
    enum status st = engine_quarantine_erase(s->network->engine, txn, &x, at->message,
                                             &at->message_bytes, &at->counts.messages, &over);
    if (over) {
        THEN(st, worklist_erase(s->network, txn, &x, &at->counts.messages));
    }
    at->place = over ? ERASE_SIGHTINGS : ERASE_MESSAGES;
    return st;
}
