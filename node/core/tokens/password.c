#include "node/core/tokens/password.h"

#include <ctype.h>
#include <sodium.h>

enum {
    PASSES = 2,
    MEMORY_BYTES = 19 << 20,
    LENGTH_MIN = 8,
    LENGTH_MAX = 64,
    BYTES_MAX = 4 * LENGTH_MAX,
    PHRASE_MIN = 16,
    DISTINCT_MIN = 5,
    RUN_MIN = 3,
    SCORE_MIN = 9
};
static_assert(PASSWORD_HASH_CHARS == crypto_pwhash_argon2id_STRBYTES, "the size of a hash");

const char *
password_rule(void)
{
    return _("A password has 8 to 64 characters, at least five of them different, and does not "
             "contain your staff number. Below 16 characters it needs three of these: small "
             "letters, capitals, digits, other characters.");
}

static bool
meets_rule(const char *password, const char *staff_number)
{
    bool lower = false, upper = false, digit = false, other = false;
    size_t length = 0, distinct = 0;
    for (const char *at = password; *at != '\0'; at++) {
        const uint8_t byte = (uint8_t)*at;
        length += (byte & 0xC0) != 0x80;
        distinct += strchr(password, byte) == at;
        lower |= islower(byte) != 0;
        upper |= isupper(byte) != 0;
        digit |= isdigit(byte) != 0;
        other |= isalnum(byte) == 0;
    }
    const bool is_mixed = lower + upper + digit + other >= 3;
    return length >= (is_mixed ? LENGTH_MIN : PHRASE_MIN) && length <= LENGTH_MAX &&
           distinct >= DISTINCT_MIN && strstr(password, staff_number) == NULL;
}

/* Copy in small letters, with each character of `from` replaced by its partner in `to`. */
static const char *
respell(const char *text, const char *from, const char *to, char out[BYTES_MAX + 1])
{
    size_t i = 0;
    for (; text[i] != '\0'; i++) {
        const char *found = strchr(from, text[i]);
        out[i] = found != NULL ? to[found - from] : (char)tolower((uint8_t)text[i]);
    }
    out[i] = '\0';
    return out;
}

/* Return the length of the longest prefix of `text` that occurs in `source`, or 0 if it is
 * shorter than RUN_MIN. */
static size_t
shared_bytes(const char *text, struct view source)
{
    char start[BYTES_MAX + 1] = "";
    size_t count = 0;
    while ((start[count] = text[count]) != '\0' && text_has(source, start)) {
        count++;
    }
    return count < RUN_MIN ? 0 : count;
}

/* Return the length of the longest easily guessed piece at offset `at`: digits, a keyboard run,
 * a repetition or a common word.  Returns 0 if there is none. */
static size_t
piece_bytes(const char *password, size_t at)
{
    char keys[BYTES_MAX + 1], word[BYTES_MAX + 1];
    const char *rest = password + at;
    respell(password, "~!@#$%^&*()_+{}|:\"<>?", "`1234567890-=[]\\;',./", keys);
    const size_t pieces[] = {
        strspn(rest, "0123456789"), shared_bytes(keys + at, text_view(password_runs)),
        shared_bytes(keys + at, (struct view){(const uint8_t *)keys, at}),
        text_begins_any(text_view(respell(rest, "@4310$57!", "aaeiossti", word)),
                        password_common_words),
        text_begins_any(text_view(respell(rest, "@4310$57!", "aaelosstl", word)),
                        password_common_words)};
    size_t longest = 0;
    for (size_t i = 0; i < sizeof pieces / sizeof *pieces; i++) {
        longest = pieces[i] > longest ? pieces[i] : longest;
    }
    return longest;
}

/* A common word, a run of keys, a number, a repetition or a sign scores 1, and any other letter
 * scores 2.  So Admin@123 scores 3, while a phrase may well contain "admin". */
static bool
is_guessable(const char *password)
{
    const uint8_t *bytes = (const uint8_t *)password;
    size_t score = 0;
    for (size_t at = 0; bytes[at] != '\0'; at++) {
        const bool repeats = at > 0 && tolower(bytes[at]) == tolower(bytes[at - 1]);
        const size_t piece = piece_bytes(password, at);
        if (piece > 0) {
            score++;
            at += piece - 1;
        } else if (!repeats && (bytes[at] & 0xC0) != 0x80) {
            score += isalpha(bytes[at]) || bytes[at] >= 0x80 ? 2 : 1;
        }
    }
    return score < SCORE_MIN;
}

const char *
password_fault(const char *password, const char *staff_number)
{
    if (strlen(password) > BYTES_MAX || !meets_rule(password, staff_number)) {
        return _("The new password does not meet the rule below.");
    }
    if (is_guessable(password)) {
        return _("This password is easy to guess, because it is mostly common words, digits or "
                 "neighbouring keys. Add a few words of your own.");
    }
    return NULL;
}

bool
password_hash(const char *password, char out[PASSWORD_HASH_CHARS])
{
    return crypto_pwhash_argon2id_str(out, password, strlen(password), PASSES, MEMORY_BYTES) ==
           0;
}

bool
password_matches(const char *password, const char *hash)
{
    if (hash[0] == '\0') {
        char unused[PASSWORD_HASH_CHARS];
        (void)!password_hash(password, unused);
        return false;
    }
    return crypto_pwhash_argon2id_str_verify(hash, password, strlen(password)) == 0;
}
