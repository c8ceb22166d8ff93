/* local_patients.h: identifies the patient of results that have only a local patient number.
 *
 * Many laboratory systems send such numbers alone, and unidentified persons have no other.  The
 * number is looked up among those that the hospital has linked to a person: in other results,
 * in messages of its patient administration, or in a table.
 */
#ifndef NODE_PUBLISH_LOCAL_PATIENTS_H
#define NODE_PUBLISH_LOCAL_PATIENTS_H

#include "node/results/publish/publisher.h"

/* If the message has no identifier that is valid outside this hospital, look one up by its
 * local numbers, or else by another message (known_found), and put it into `ids`.  A number is
 * not used if it may stand for several people, or if the name or age does not fit, as when a
 * newborn has its mother's number. *why then gives the reason. */
MUST_USE enum status known_patient(struct publisher *publisher,
                                   const struct publish_message *message,
                                   const Hr__Identifier *ids[PUBLISH_IDENTIFIERS_MAX],
                                   size_t *count, enum obstacle *why);

/* Whether a report under a placeholder name, such as 无名氏, states another birth year than the
 * resident card `id`, but one that staff may have estimated: both are an adult's, and they are
 * at most twelve years apart. */
bool known_birth_is_estimate(const Hr__Report *report, const Hr__Identifier *id);

/* Link the local `numbers` to `patient`, without publishing anything.  Call publisher_forget
 * first. */
MUST_USE enum status known_note(struct publisher *publisher, const Hr__Patient *patient,
                                const char *const *numbers, size_t count);

/* Set *stays if the patient was erased and the identifier need not be stored again.  It is
 * needed if a report waits for one of `numbers`, or if one of them would otherwise identify
 * another person. */
MUST_USE enum status known_stays_erased(struct publisher *publisher, const Hr__Patient *patient,
                                        const char *const *numbers, size_t count, bool *stays);

/* The hash by which names are compared; 0 for a name that identifies nobody. */
uint64_t known_name_hash(const struct publish_context *context, const char *name);

/* Store the hashed name of the patient who now holds these local numbers.  Numbers that many
 * persons share are skipped, and so is a name that identifies nobody. */
MUST_USE enum status known_named(struct publisher *publisher, const uint64_t *numbers,
                                 size_t count, const char *name);

/* Record that the message waits for its patient to be identified.  That happens when one of its
 * local numbers is linked to a person, when the same results arrive with an ID card, or when
 * somebody with the same name and birth date turns up whose card number may have been mistyped
 * here. */
MUST_USE enum status known_await(struct publisher *publisher,
                                 const struct publish_message *message);

/* Write the rows of numbers.h that the message thus awaits, and return how many they are. */
enum { KNOWN_KEYS_MAX = LEDGER_NUMBERS_MAX + 2 };
size_t known_keys(const struct publisher *publisher, const struct publish_message *message,
                  uint64_t keys[KNOWN_KEYS_MAX]);

/* Record that the results of `message` belong to `ids`, if a message with the same results, or
 * the same name and birth date, waits for its patient. */
MUST_USE enum status known_found(struct publisher *publisher,
                                 const struct publish_message *message,
                                 const Hr__Identifier *const *ids, size_t count);

#endif
