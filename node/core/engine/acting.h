/* acting.h: the member for which a call acts.
 *
 * A node acts for its own institution, or for a clinic that it hosts.  The client names the
 * clinic in the call's argument "member", from --member or from the access token.  Everywhere,
 * the member "" is the node's own institution, as in log entries. */
#ifndef NODE_ENGINE_ACTING_H
#define NODE_ENGINE_ACTING_H

#include "node/core/engine/parts.h"
#include "proto/log.pb-c.h"

/* Check a call's member before its handler runs.  A call for a clinic passes only if this node
 * is or was the clinic's host, and if `row` has `for_clinics`.  Returns false after failing the
 * call. */
MUST_USE bool acting_admit(struct engine *engine, const struct part_call *row,
                           const struct call *call, struct call_sink *sink);

/* Whether the user named the call's network, as opposed to giving none or getting the
 * default. */
bool acting_names_network(const json_t *args);

/* The first network in which this node is or was the member's host, or NULL.  Only `network` is
 * searched, unless it is "". */
const struct network *acting_network_of(const struct engine *engine, const char *network,
                                        const char *member);

/* Return whether a clinic is no longer a member of any network of this node. */
bool acting_has_left(const struct engine *engine, const char *member);

/* Return the clinic for which an admitted call acts, or "" for the node itself.  The string
 * belongs to call->args. */
const char *acting_member(const struct call *call);

/* The code of `member`, or of the node's own institution for "". */
const char *acting_institution(const struct network *network, const char *member);

/* Derive the key for a member's identity hashes (publish/identity.h), so that equal report or
 * patient numbers of two members hash differently.  For member "" it is the ledger key.
 * Returns `out`. */
const uint8_t *acting_key(const struct network *network, const char *member,
                          uint8_t out[KEY_BYTES]);

/* Name the member in an entry of the exchange log, which borrows the text. */
void acting_mark(Hr__ExchEntry *entry, const char *member);

/* List the node's own institution and then its clinics: [{institution, name, hosted,
 * networks}]. `hosted` says that the member has or had a host.  A clinic also has the flag
 * `left`. */
MUST_USE json_t *acting_members_json(const struct engine *engine);

/* Remember a sender that published while the node hosted no clinic; "" is ignored.
 * acting_members_json lists these senders as the keys of `senders` in the node's own row. */
MUST_USE enum status acting_note_sender(struct store_txn *txn, const char *sender);

/* Add `other_hosts` (charter_other_hosts) to an answer if the member has changed its host. */
void acting_add_other_hosts(const struct network *network, const char *member, json_t *answer);

/* The next clinic that this node hosts or has hosted, or NULL.  Begin with *place = 0. */
const Hr__MemberRow *acting_next_clinic(const struct network *network, size_t *place);

#endif
