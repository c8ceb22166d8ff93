/* images/tally.h: lists the instances that a copy must transfer, and counts those that have
 * reached the destination.  Pure. */
#ifndef NODE_IMAGES_TALLY_H
#define NODE_IMAGES_TALLY_H

#include "node/exchange/images/dicom.h"

struct tally_item {
    /* The Study and SOP Instance UIDs.  If the source lists none, they are "" until the file
     * arrives. */
    char study[UID_CHARS_MAX + 1], uid[UID_CHARS_MAX + 1];
    /* The index of the item's series, and the item's index within it. */
    size_t series, slice;
    bool confirmed; /* true if the destination PACS or folder has the instance */
};

struct tally {
    json_t *series;
    struct tally_item *at;
    size_t count;
    size_t absent; /* the number of instances that the source counts but cannot deliver */
};

/* Build the tally from `film`, the daemon's answer to opening a study, and its `manifest`
 * (study_manifest).  Returns false if there are no
 * items, or too many. */
bool tally_make(struct tally *tally, const json_t *film, json_t *manifest);
void tally_free(struct tally *tally);

/* Build the arguments of the RPC "images" for fetching the manifest, or one item. */
json_t *tally_ask_manifest(const json_t *film);
json_t *tally_ask(const struct tally *tally, size_t item, const json_t *film);

/* Record the UIDs of the file that arrived for an item.  Returns false if its SOP Instance UID
 * is invalid or is not the expected one. */
bool tally_came(struct tally_item *item, const json_t *data_set);

/* Mark as confirmed just those items whose UID is a key of `held`.  Each UID confirms at most
 * one item. */
void tally_confirm(struct tally *tally, const json_t *held);
size_t tally_confirmed(const struct tally *tally);
size_t tally_total(const struct tally *tally);
/* Return the number of missing items by series: [{series, modality, text, count}].  An entry
 * with `series` -1 counts the instances that the source cannot deliver. */
json_t *tally_missing(const struct tally *tally);

#endif
