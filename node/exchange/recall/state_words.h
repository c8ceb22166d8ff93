/* recall/state_words.h: what became of a used value, in the user's language. */
#ifndef NODE_RECALL_STATE_WORDS_H
#define NODE_RECALL_STATE_WORDS_H

#include <jansson.h>

#include "node/results/clinical/unit_text.h"
#include "proto/page.h"

/* This stands for the item of a use whose test the reader may not know. */
#define RECALL_RESTRICTED_ITEM "restricted"

/* A stored new value begins with this if the issuer has published several values and no order
 * of them, so that no reader takes one of them for the corrected value. */
#define RECALL_CONTESTED "现已存疑："
/* This is stored in place of an awaited value if the waiting version names another patient. */
#define RECALL_MAY_BE_MISFILED "可能属于另一位患者"
/* `new_value` may be stored or translated. */
bool recall_is_contested(const char *new_value);
/* This is stored in place of a new value if a frozen section is unchanged, and was recalled
 * because its paraffin report is published. */
#define RECALL_PARAFFIN "已有后续病理报告"
bool recall_is_paraffin(const char *new_value);
/* Return the words for such a recall, which do not call the frozen section wrong. */
const char *recall_paraffin_words(void);
/* Return a stored new value in the user's language. */
struct quantity_text recall_translated(const char *stored);

/* Describe the correction state of `use`, an element of "uses" in the answers of `recall`. */
const char *recall_state_words(const json_t *use);
/* Return the new value to display, or "".  A correction whose new value equals the used one
 * gives "", because its issuer may have published the right value as another result. */
const char *recall_new_value(const json_t *use);

/* Write the sentence that names the member from whose report of the same value a physician
 * accepted it.  Without a name, the sentence is empty.  Return `out`. */
enum { RECALL_USED_FROM_CHARS = 400 };
const char *recall_used_from_words(const char *name, char out[RECALL_USED_FROM_CHARS]);

/* recall_seen_add appends a correction state to the list of states that a page shows.  The page
 * sends that list with its acknowledgement, which therefore cannot cover a value that arrived
 * meanwhile. */
enum { RECALL_SEEN_CHARS = 512 };
void recall_seen_add(struct page *seen, const char *state, uint64_t version, bool critical);

/* Write the sentence that says whom to telephone about awaited values.  The hospitals are the
 * keys of `contacts`; without any, the sentence is empty.  Return `out`. */
enum { RECALL_CONTACTS_CHARS = 600 };
const char *recall_contacts_words(json_t *contacts, char out[RECALL_CONTACTS_CHARS]);

#endif
