#include "node/results/import/codes/examination_words.h"

#include <ctype.h>
#include <stdatomic.h>

#include "node/core/home/embedded.h"
#include "node/results/clinical/row.h"
#include "node/results/import/codes/vertebrae.h"
#include "proto/list.h"

enum { TERMS_MAX = 480, MEANINGS_MAX = 1024, SPELLINGS_MAX = 8192, TEXT_BYTES_MAX = 2048 };

static const char *const role_names[ROLE_COUNT] = {
    "filler",  "unknown",  "blank",  "plus",   "comma", "open",     "close",     "including",
    "unnamed", "duration", "extra",  "side",   "part",  "modality", "technique", "sequence",
    "variant", "view",     "detail", "region", "block", "area",     "unclear"};

struct spelling {
    struct view text;
    const struct word_meaning *meaning;
    uint32_t initial;
};

struct vocabulary {
    struct view terms[TERMS_MAX];
    struct word_meaning of_term[TERMS_MAX], meanings[MEANINGS_MAX];
    struct spelling spellings[SPELLINGS_MAX]; /* sorted by their first character */
    size_t term_count, meaning_count, spelling_count, declared[ROLE_COUNT];
    uint64_t traits[ROLE_COUNT];
    enum word_role region_roles[TERMS_MAX];
    struct view region_words[TERMS_MAX];
    bool within[TERMS_MAX][TERMS_MAX];
};

/* ---- the table ---- */

/* Return the meaning of the term `name`.  A new term is declared here, and gets the next free
 * bit or number for its role. */
static const struct word_meaning *
term_of(struct vocabulary *words, struct view name, enum word_role role)
{
    for (size_t i = 0; i < words->term_count; i++) {
        if (view_equal(words->terms[i], name)) {
            return &words->of_term[i];
        }
    }

    assert(words->term_count + 1 < TERMS_MAX && role >= ROLE_EXTRA && role != ROLE_UNCLEAR);
    struct word_meaning *term = &words->of_term[words->term_count];
    words->terms[words->term_count++] = name;
    if (role >= ROLE_REGION) {
        const uint16_t region = (uint16_t)++words->declared[ROLE_REGION];
        term->regions[0] = region;
        words->region_roles[region] = role;
        words->within[region][region] = true;
    } else if (role == ROLE_EXTRA) {
        assert(words->declared[role] < 64);
        term->extras = UINT64_C(1) << words->declared[role]++;
    } else if (role == ROLE_SIDE) {
        term->sides = (uint8_t)(1U << words->declared[role]++);
    } else if (role == ROLE_MODALITY) {
        term->modalities = 1U << words->declared[role]++;
    } else {
        assert(words->declared[ROLE_DETAIL] < 64);
        term->traits = UINT64_C(1) << words->declared[ROLE_DETAIL]++;
        words->traits[role] |= term->traits;
    }
    return term;
}

static struct word_meaning *
add_meaning(struct vocabulary *words, struct view role, struct view terms)
{
    struct view one;
    assert(words->meaning_count < MEANINGS_MAX);
    struct word_meaning *meaning = &words->meanings[words->meaning_count++];
    while (!text_is(role, role_names[meaning->role])) {
        meaning->role++;
        assert(meaning->role < ROLE_COUNT);
    }

    for (size_t regions = 0; (one = clinical_cut(&terms, ' ')).count > 0;) {
        const struct word_meaning *term = term_of(words, one, meaning->role);
        meaning->modalities |= term->modalities;
        meaning->traits |= term->traits;
        meaning->extras |= term->extras;
        meaning->sides |= term->sides;
        meaning->regions[regions] = term->regions[0];
        regions += term->regions[0] != REGION_NONE;
        assert(regions <= WORD_REGIONS_MAX);
    }

    meaning->modalities =
        meaning->modalities == 0 ? EXAMINATION_ANY_MODALITY : meaning->modalities;
    return meaning;
}

/* Return a key for the first character of a text.  All digits have the key of "#". */
static uint32_t
initial_of(struct view text)
{
    uint32_t point = 0;
    (void)text_next(text, 0, &point);
    return isdigit(text.bytes[0]) ? '#' : point;
}

static void
take_row(struct vocabulary *words, struct view row)
{
    const struct view role = clinical_cut(&row, ',');
    struct word_meaning *meaning = add_meaning(words, role, clinical_cut(&row, ','));
    struct view within = clinical_cut(&row, ','), one;
    const struct view beside = clinical_cut(&row, ',');
    if (beside.count > 0) {
        meaning->beside = add_meaning(words, text_view("unclear"), beside);
    }

    while ((one = clinical_cut(&within, ' ')).count > 0) {
        const uint16_t outer = term_of(words, one, ROLE_UNCLEAR)->regions[0];
        for (size_t i = 0; i < TERMS_MAX; i++) {
            words->within[meaning->regions[0]][i] |= words->within[outer][i];
        }
    }

    if (words->region_words[meaning->regions[0]].count == 0) {
        words->region_words[meaning->regions[0]] = row;
    }

    while ((one = clinical_cut(&row, '|')).count > 0) {
        assert(words->spelling_count < SPELLINGS_MAX);
        words->spellings[words->spelling_count++] =
            (struct spelling){one, meaning, initial_of(one)};
    }
}

static int
by_initial(const void *a, const void *b)
{
    const struct spelling *one = a, *other = b;
    return (int)one->initial - (int)other->initial;
}

/* The table is read once.  If two threads do that at the same time, one copy is kept. */
static const struct vocabulary *
vocabulary(void)
{
    static _Atomic(struct vocabulary *) shared;
    struct vocabulary *words = atomic_load(&shared), *earlier = NULL;
    if (words != NULL) {
        return words;
    }

    words = xcalloc(1, sizeof *words);
    struct view rest = embedded_find("policy/catalog/examination-words.csv")->data, row;
    (void)text_next_line(&rest, &row);
    while (text_next_line(&rest, &row)) {
        take_row(words, row);
    }

    qsort(words->spellings, words->spelling_count, sizeof *words->spellings, by_initial);
    if (!atomic_compare_exchange_strong(&shared, &earlier, words)) {
        free(words);
        return earlier;
    }
    return words;
}

uint64_t
words_traits(enum word_role role)
{
    return vocabulary()->traits[role];
}

enum word_role
region_role(uint16_t region)
{
    return vocabulary()->region_roles[region];
}

struct view
region_name(uint16_t region)
{
    struct view words = vocabulary()->region_words[region];
    return clinical_cut(&words, '|');
}

bool
region_is_within(uint16_t inner, uint16_t outer)
{
    return vocabulary()->within[inner][outer];
}

/* ---- texts ---- */

static const struct word_meaning unknown = {.role = ROLE_UNKNOWN};

/* Convert a text to half-width upper case, with one sign for each kind of separator.  The
 * result is at most twice as long. */
static struct view
normalise(struct view text, uint8_t *out)
{
    static const char *const signs[][2] = {
        {";", ",|;|_|。|\n|\r"}, {"+", "、|&|\\"}, {"-", "~|〜|–"}, {"[", "【"}, {"]", "】"},
        {" ", "\t|\u00A0"}};
    uint8_t narrow[TEXT_BYTES_MAX];
    size_t count = 0;
    for (text = (struct view){narrow, text_narrow(text, narrow)}; text.count > 0;) {
        uint8_t byte = text.bytes[0] == '|' ? ';' : text.bytes[0];
        size_t taken = 0;
        for (size_t i = 0; taken == 0 && byte < 0xE4 && i < sizeof signs / sizeof *signs; i++) {
            taken = text_begins_any(text, signs[i][1]);
            byte = taken > 0 ? (uint8_t)signs[i][0][0] : byte;
        }
        if (byte == '[' && count > 0 && out[count - 1] == ']') {
            out[count++] = ';';
        }
        out[count++] = byte >= 'a' && byte <= 'z' ? (uint8_t)(byte - 'a' + 'A') : byte;
        text = view_from(text, taken > 0 ? taken : 1);
    }
    return (struct view){out, count};
}

/* Return the bytes at the start of `text` that spell `word`, or 0. */
static size_t
spelled_bytes(struct view word, struct view text)
{
    size_t at = 0;
    for (size_t i = 0; i < word.count; i++) {
        while (i > 0 && at < text.count && text.bytes[at] == ' ') {
            at++;
        }
        if (word.bytes[i] == '~') {
            at += text_begins_any(view_from(text, at), "+|;|/|及|和|与|加");
        } else if (word.bytes[i] == '#' && at < text.count && isdigit(text.bytes[at])) {
            while (at < text.count && (isdigit(text.bytes[at]) || text.bytes[at] == '.')) {
                at++;
            }
        } else if (word.bytes[i] == '?' && at + 3 <= text.count && text.bytes[at] >= 0xE4) {
            at += 3; /* "?" matches any Chinese character. */
        } else if (at < text.count && text.bytes[at] == word.bytes[i]) {
            at++;
        } else {
            return 0;
        }
    }

    /* Reject a match that spans a space and ends inside a word, like CTA in "CT abdomen". */
    const bool splits_word = at < text.count && text_is_letter(text.bytes[at]) &&
                             text_is_letter(text.bytes[at - 1]) &&
                             memchr(text.bytes, ' ', at) != NULL;
    return splits_word ? 0 : at;
}

/* What a text states through its unconditional words.  The conditions of the other words are
 * tested against it. */
struct context {
    uint32_t modalities;
    uint64_t traits;
    uint16_t regions[EXAMINATIONS_READ_MAX];
    size_t region_count;
};

static bool
is_within_any(uint16_t region, const uint16_t *outer)
{
    while (*outer != REGION_NONE && !region_is_within(region, *outer)) {
        outer++;
    }
    return *outer != REGION_NONE;
}

/* A condition must allow every modality and region of a text, because a word could belong to
 * any of them. */
static bool
meets(const struct context *context, const struct word_meaning *condition)
{
    for (size_t i = 0; condition->regions[0] != REGION_NONE && i < context->region_count; i++) {
        if (!is_within_any(context->regions[i], condition->regions)) {
            return false;
        }
    }
    const bool has_trait = condition->traits == 0 || (condition->traits & context->traits) != 0;
    const bool has_modality =
        context->modalities != 0 && (context->modalities & ~condition->modalities) == 0;
    return has_trait && has_modality;
}

/* Return the longest known word of at most `bytes_max` bytes at the start of `text`.  On a tie,
 * the later table row wins.  Without a match, `meaning` is NULL. */
static struct spelling
longest_word(const struct context *context, struct view text, size_t bytes_max)
{
    const struct vocabulary *words = vocabulary();
    const uint32_t initial = initial_of(text);
    struct spelling best = {0};
    size_t at;
    LIST_PLACE(at, words->spelling_count, words->spellings[at].initial < initial);
    for (; at < words->spelling_count && words->spellings[at].initial == initial; at++) {
        const struct word_meaning *meaning = words->spellings[at].meaning;
        const size_t bytes = spelled_bytes(words->spellings[at].text, text);
        const bool is_better =
            bytes > best.text.count ||
            (bytes > 0 && bytes == best.text.count && meaning > best.meaning);
        if (is_better && bytes <= bytes_max &&
            (meaning->beside == NULL || meets(context, meaning->beside))) {
            best = (struct spelling){{text.bytes, bytes}, meaning, initial};
        }
    }
    return best;
}

/* Return where the word ends that follows the first `at` bytes of a text. */
static size_t
end_of_next(const struct context *context, struct view text, size_t at)
{
    return at + longest_word(context, view_from(text, at), SIZE_MAX).text.count;
}

/* Cut the longest known word off `rest`, or else one character.  Prefer a shorter word if only
 * that is followed by another known word: 双乳超声 must not yield 乳超. */
static const struct word_meaning *
take_word(const struct context *context, struct view *rest)
{
    struct spelling word = longest_word(context, *rest, SIZE_MAX);
    const size_t end = word.text.count;
    if (word.meaning == NULL) {
        uint32_t point;
        const size_t bytes = text_next(*rest, 0, &point);
        *rest = view_from(*rest, bytes > 0 ? bytes : 1);
        return &unknown;
    }

    if (word.meaning->role != ROLE_UNKNOWN && end < rest->count && rest->bytes[end] >= 0x80 &&
        end_of_next(context, *rest, end) == end) {
        const struct spelling shorter = longest_word(context, *rest, end - 1);
        if (end_of_next(context, *rest, shorter.text.count) > end) {
            word = shorter;
        }
    }

    *rest = view_from(*rest, word.text.count);
    return word.meaning;
}

static struct context
context_of(struct view text, struct words *words)
{
    static const struct context none;
    struct context context = {.modalities = EXAMINATION_ANY_MODALITY & ~words->excluded};
    while (text.count > 0) {
        const struct word_meaning *meaning = take_word(&none, &text);
        words->has_listed_unknown |= meaning->role == ROLE_UNKNOWN && meaning != &unknown;
        context.traits |= meaning->traits;
        if (meaning->role >= ROLE_MODALITY) {
            context.modalities &= meaning->modalities;
        }
        for (const uint16_t *region = meaning->regions; *region != REGION_NONE; region++) {
            if (context.region_count == EXAMINATIONS_READ_MAX) {
                context.modalities = 0;
            } else {
                context.regions[context.region_count++] = *region;
            }
        }
    }

    if (context.region_count == 0) {
        context.regions[context.region_count++] = REGION_NOWHERE;
    }
    return context;
}

/* Return the length in bytes of an unknown word at the start of `text`, or 0.  Adjacent
 * one-character regions and conditional words count as part of it, because 胸壁 (chest wall) is
 * not 胸 (chest). */
static size_t
unknown_bytes(const struct context *context, struct view text)
{
    enum { CHARACTER_BYTES = 3 };
    bool is_unknown = false;
    size_t bytes = 0;
    for (struct view rest = text; rest.count > 0; bytes = text.count - rest.count) {
        const struct word_meaning *meaning = take_word(context, &rest);
        const bool is_short = text.count - rest.count - bytes == CHARACTER_BYTES;
        const bool is_weak =
            is_short && (meaning->role >= ROLE_REGION || meaning->beside != NULL);
        if (meaning->role != ROLE_UNKNOWN && !is_weak) {
            break;
        }
        is_unknown = is_unknown || meaning->role == ROLE_UNKNOWN;
    }
    return is_unknown ? bytes : 0;
}

/* A bracket counts only if it has a partner, because systems cut long names short. */
static void
find_depths(struct words *words)
{
    size_t opened[WORDS_MAX], count = 0;
    memset(words->depth, 0, sizeof words->depth);
    for (size_t i = 0; i < words->count; i++) {
        if (words->at[i]->role == ROLE_OPEN) {
            opened[count++] = i;
        } else if (words->at[i]->role == ROLE_CLOSE && count > 0) {
            for (size_t k = opened[--count]; k <= i; k++) {
                words->depth[k] =
                    (uint8_t)(words->depth[k] + (words->depth[k] + 1 < WORD_DEPTHS));
            }
        }
    }
}

/* Return the hospital's explanation of an unknown word, alone or with its neighbours, or NULL.
 * `starts` points to the *before known words that precede it, and then to the word itself.  On
 * success, *before is the number of preceding words in the explained phrase, and *rest begins
 * after the phrase. */
static const char *
explain_around(const struct context *context, const struct examination_source *from,
               const uint8_t *const *starts, size_t *before, struct view *rest)
{
    enum { AROUND_MAX = 3 };
    for (size_t back = 0; from->explain != NULL && back <= *before && back <= AROUND_MAX;
         back++) {
        const uint8_t *start = starts[*before - back];
        struct view after = *rest;
        for (size_t ahead = 0; ahead <= AROUND_MAX; ahead++) {
            const char *meaning =
                from->explain(from->user, (struct view){start, (size_t)(after.bytes - start)});
            if (meaning != NULL) {
                *before = back;
                *rest = after;
                return meaning;
            }
            if (after.count > 0) {
                (void)take_word(context, &after);
            }
        }
    }
    return NULL;
}

/* Cut a known word off `rest`, and note the extent that it states. */
static const struct word_meaning *
take_known(const struct context *context, struct view *rest, struct vertebrae *spine,
           struct extent *extent)
{
    struct view word = *rest;
    const struct word_meaning *meaning = take_word(context, rest);
    word.count -= rest->count;
    extent->extras |= meaning->extras;
    extent->vertebrae |=
        vertebrae_read(spine, word, region_is_within(meaning->regions[0], REGION_SPINE));
    if (meaning->role == ROLE_DURATION) {
        char number[5];
        snprintf(number, sizeof number, "%.*s", (int)word.count, (const char *)word.bytes);
        const uint32_t hours =
            (uint32_t)strtoul(number, NULL, 10) * (text_has(word, "天") ? 24 : 1);
        extent->hours = hours > extent->hours ? hours : extent->hours;
    }
    return meaning;
}

void
words_append(struct words *words, const char *text, const struct examination_source *from,
             struct examinations *reading)
{
    static const struct word_meaning declined = {.role = ROLE_UNKNOWN, .is_declined = true};
    uint8_t normal[2 * TEXT_BYTES_MAX];
    const bool fits = strlen(text) <= TEXT_BYTES_MAX;
    struct view rest = normalise(text_view(fits ? text : "?"), normal);
    const struct context context = context_of(rest, words);
    const uint8_t *starts[WORDS_MAX];
    struct vertebrae spine = {0};
    size_t known = 0; /* words since the last unknown one */
    while (rest.count > 0 && words->count < WORDS_MAX) {
        const struct view word = {rest.bytes, unknown_bytes(&context, rest)};
        starts[known] = rest.bytes;
        if (word.count == 0) {
            known++;
            words->at[words->count++] = take_known(&context, &rest, &spine, &reading->extent);
            continue;
        }
        rest = view_from(rest, word.count);
        const char *meaning = explain_around(&context, from, starts, &known, &rest);
        words->count -= meaning == NULL ? 0 : known;
        known = 0;
        if (meaning != NULL && strcmp(meaning, "-") != 0) {
            words_append(words, meaning, &(struct examination_source){0}, reading);
        } else {
            words->at[words->count++] = meaning == NULL ? &unknown : &declined;
        }
        reading->is_explained = reading->is_explained || meaning != NULL;
        if (meaning == NULL && reading->unknown[0] == '\0') {
            text_show(word, reading->unknown, sizeof reading->unknown);
        }
    }

    if (rest.count > 0) {
        words->at[WORDS_MAX - 2] = take_word(&context, &(struct view){(const uint8_t *)";", 1});
        words->at[WORDS_MAX - 1] = &unknown;
    }
    find_depths(words);
}
