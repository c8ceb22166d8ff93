/* lookup/answer/text.h: what the full answer in words (text.c) shares with the short one
 * (table.c). */
#ifndef NODE_LOOKUP_TEXT_H
#define NODE_LOOKUP_TEXT_H

#include "node/exchange/lookup/answer/show.h"
#include "proto/page.h"

/* Write the catalog's name for an item code. */
void text_put_item(struct page *page, const struct policy_set *policy, const char *code);
/* Write the name of a result's test, as its report or else the catalog has it. */
void text_put_name(struct page *page, const struct policy_set *policy,
                   const Hr__Answer__Result *result);
/* Write the lines without which a value may mislead, such as its side and narrative.  The
 * members TEXT_NOTES are left to the caller, because a caveat may already quote them. */
#define TEXT_NOTES "note|report_note|specimen_state"
void text_put_essentials(struct page *page, const Hr__Answer__Result *result);
/* Return the label that follows a critical or unclear value, or "". */
const char *text_alarm_label(const Hr__Answer__Result *result);
/* Write a caveat as one line, marked by its severity. */
void text_put_caveat(struct page *page, const char *indent, const struct caveat *caveat);
/* Return whether a result that the rules say to recognize has a caveat of a critical kind, even
 * if a recheck has lowered its severity. */
bool text_needs_judgment(const struct lookup_again *result);
/* Return the gravest thing that the strongest rules hold against the hospital or laboratory
 * that issued `answered`, or "".  This hospital's own results always get "". */
const char *text_against_issuer(const struct lookup_again *result,
                                const Hr__Answer__Result *answered);
/* Write the end of an answer: the items without a result, and the caveats of the items and of
 * the look-up. */
void text_put_closing(struct page *page, const struct lookup_told *told);

#endif
