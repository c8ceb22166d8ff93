/* identity.h: which result is this, and which version of it?
 *
 * Source: HL7 v2.5.1 chapter 7 (OBR-3, OBR-4, OBR-7, OBR-22, OBX-3, OBX-4, OBX-14) and the
 * habits of senders: they begin their numbers anew each day, print the barcode of a tube
 * on several orders, and send an order in parts.  So a number alone identifies nothing:
 *
 *   an order    sender, filler number, patient, service, specimen, time of collection
 *   a result    the same without the service (title.h), then test, time point, sub-id, and
 *               time of observation
 *   a version   time of reporting, status, time of sending
 *
 * A field that one of two messages leaves out does not make them different.  Pure. */
#ifndef NODE_PUBLISH_IDENTITY_H
#define NODE_PUBLISH_IDENTITY_H

#include <stddef.h>
#include <stdint.h>

#include "node/core/ledger/terms.h"
#include "proto/limits.h"
#include "proto/report.pb-c.h"

/* One result of a report.  Without an item it stands for the whole order. */
struct result {
    const Hr__Report *report;
    const Hr__Item *item;
};

/* BLAKE2b of `count` texts, each ended by a zero byte, under the ledger's key; the first
 * `out_bytes`, HASH_BYTES at most, are kept. */
void identity_hash(const uint8_t key[KEY_BYTES], const char *const *texts, size_t count,
                   uint8_t *out, size_t out_bytes);

/* The handle of a sender's number.  It stands for all that this sender published under the
 * number and that was collected on one day (days since 1970-01-01; ANY_DAY: on any day), for
 * every patient and order. */
void identity_number(const uint8_t key[KEY_BYTES], const char *sender, const char *number,
                     uint16_t day, uint8_t out[HANDLE_BYTES]);

/* The handle of a patient's number (identifier). */
void identity_person(const uint8_t key[KEY_BYTES], const Hr__Identifier *id,
                     uint8_t out[HANDLE_BYTES]);
/* The same under the key of a member of this node (logs/member.h). */
void identity_person_at(const uint8_t ledger_key[KEY_BYTES], const char *member,
                        const char *type, const char *value, uint8_t out[HANDLE_BYTES]);

/* A hash of the service that was ordered.  All zero: it is not stated; all ones: the results
 * belong to several services. */
void identity_service(const uint8_t key[KEY_BYTES], const Hr__Report *report,
                      uint8_t out[SERVICE_BYTES]);

/* The same hash for one result. */
uint64_t identity_service_of(const uint8_t key[KEY_BYTES], const struct result *r);

/* A hash of the values of a report: equal for two messages with the same values. */
void identity_content(const uint8_t key[KEY_BYTES], const Hr__Report *report,
                      uint8_t out[HANDLE_BYTES]);

/* The order tag in an entry of the log: hashes of sender, number and day, then of the service
 * (0: not stated, all ones: several).  By it a home that lost its ledger finds the entries of
 * an order again.  The key is that of the patient's briefs, so that only those who can read the
 * briefs can test a guessed number. */
void identity_tag(const uint8_t brief_key[KEY_BYTES], const Hr__Report *report, uint16_t day,
                  uint8_t out[ORDER_TAG_BYTES]);

/* Encrypt or decrypt the order tag of a restricted report, so that only the issuer can test it.
 * The hash of the record is the nonce, so two entries of one order have unrelated tags. */
void identity_tag_mask(const uint8_t ledger_key[KEY_BYTES], const uint8_t sealed[HASH_BYTES],
                       uint8_t tag[ORDER_TAG_BYTES]);

/* First and last second since 1970 that an RFC 3339 text with at least a day can mean; a time
 * without a zone is UTC+8.  False: the text is no such time. */
bool identity_seconds(const char *text, int64_t *first, int64_t *last);

/* A hash of the catalog items, values and minute of collection of a report, which is the same
 * in every format.  0: the report does not state the hour of collection. */
uint32_t identity_values(const uint8_t key[KEY_BYTES], const Hr__Report *report);

/* ---- channels ---- */

/* Did both come from one program?  Only then do their names of orders and specimens compare. */
bool identity_same_program(const Hr__Report *a, const Hr__Report *b);

/* Do two results come from different specimens, body sites or studies? */
bool identity_other_origin(const struct result *a, const struct result *b);

/* Are they examinations of different sides or parts of the body? */
bool identity_other_site(const struct result *a, const struct result *b);

/* Are both one result, whichever programs sent them?  Number, time of collection and test must
 * agree.  Only for results of the same patient. */
bool identity_same_across_channels(const struct result *a, const struct result *b);

/* Do both have the same value?  A unit or text that one of them lacks is no difference. */
bool identity_values_agree(const struct result *a, const struct result *b);

/* Does it replace a whole WS/T 500 document, the one named in `corrects`? */
bool identity_is_replacement(const Hr__Report *report);

/* Is it a FHIR Observation that is taken back without its report, whose number it lacks? */
bool identity_is_lone(const Hr__Report *report);

/* ---- the same order, the same result --------------------------------------------------- */

/* Do both belong to one order?  Only for results whose sender, number and patient are the
 * same. */
bool identity_same_order(const struct result *a, const struct result *b);

/* Its specimen, as the sender calls it; may be empty. */
const char *identity_specimen(const struct result *r);

/* The number of its tube or bottle; may be empty. */
const char *identity_container(const struct result *r);

/* When its specimen was collected, as RFC 3339; may be empty. */
const char *identity_collected_at(const struct result *r);

/* The same: first and last second.  False: that is not stated. */
bool identity_collected(const struct result *r, int64_t *first, int64_t *last);

/* Are both the same test of one specimen?  `strictly`: their times of observation must agree,
 * too. */
bool identity_same_result(const struct result *a, const struct result *b, bool strictly);

/* The same, whatever their times are. */
bool identity_same_but_time(const struct result *a, const struct result *b);

/* A correction may move a substitute for the collection time by so many days. */
enum { CORRECTION_DAYS = 7 };

/* Can both have been collected at the same time? */
bool identity_same_moment(const struct result *a, const struct result *b);

/* Can both have been observed at the same time? */
bool identity_same_observation(const struct result *a, const struct result *b);

/* May a result that fits no other mean this one, if their times of collection do not speak
 * against it?  What was wrong can be the specimen or the code of the test; and a culture gets
 * its sub-ids late.  Only for results whose sender, number and patient are the same. */
bool identity_may_mean(const struct result *said, const struct result *stands);

/* The same, and can both have been collected at the same time? */
bool identity_may_be_version(const struct result *said, const struct result *stands);

/* Do both have the same value, unit, notes and findings?  The status is not compared. */
bool identity_same_value(const struct result *a, const struct result *b);

/* ---- versions ---------------------------------------------------------------------------- */

enum identity_rank { RANK_PRELIMINARY = 1, RANK_FINAL = 2, RANK_CORRECTED = 3 };

/* The rank of a result's status, or of its report's if the result has none. */
enum identity_rank identity_rank(const struct result *r);

/* Was it cancelled, entered in error or given to the wrong patient? */
bool identity_is_withdrawn(const Hr__Item *item);

struct version identity_version(const Hr__Report *report, int64_t sent_s);

/* The version of a result: that of its report, with the row's own time of reporting. */
struct version identity_version_of(const struct result *r, const struct version *of_report);

enum version_order {
    VERSION_OLDER = -1,
    VERSION_SAME = 0, /* both name the same moment and status */
    VERSION_NEWER = 1,
    VERSION_UNKNOWN = 2 /* they do not state enough to tell */
};

/* Is `a` older or newer than `b`?  The time of reporting decides, then the status; where one of
 * them states no time of reporting, the time of sending comes before the status. A preliminary
 * version is older than one that is not, unless it was reported later. */
enum version_order identity_compare(const struct version *a, enum identity_rank rank_a,
                                    const struct version *b, enum identity_rank rank_b);

/* Does a withdrawal apply to this version?  Yes, unless the version was reported later, or sent
 * later if both state the same time of reporting or one of them none. */
bool identity_withdraws(const struct version *withdrawal, const struct version *b);

/* Derive the key for one purpose, which `label` names. */
void identity_subkey(const uint8_t key[KEY_BYTES], const char *label, uint8_t out[KEY_BYTES]);

#endif
