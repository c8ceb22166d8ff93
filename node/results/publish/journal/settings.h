/* settings.h: decisions about sharing that are kept in files, which a restore reverts.
 *
 * The journal holds only a digest of each.  A digest that comes back after a restore is marked
 * as replayed, and pauses the input that depends on it until the file agrees or the operator
 * confirms the file (backup/daemon/sharing.c). */
#ifndef NODE_PUBLISH_JOURNAL_SETTINGS_H
#define NODE_PUBLISH_JOURNAL_SETTINGS_H

#include "store/kv.h"

/* A setting's name is one of these prefixes, followed by the name of a source, file or token.
 */
#define SETTING_OF_SOURCE "source " /* a setting for the reports of one sender */
#define SETTING_OF_ALL "all "       /* a setting that may affect any report */
#define SETTING_OF_TOKEN "token "   /* the revocation of an access token */
enum { SETTING_NAME_CHARS = 96 };

struct setting {
    char name[SETTING_NAME_CHARS];
    uint64_t digest;
    bool replayed;
};

MUST_USE enum status settings_put(struct store_txn *txn, const char *network, const char *name,
                                  uint64_t digest, bool replayed);
/* Advance to the setting after setting->name.  STATUS_NOT_FOUND: there is none. */
MUST_USE enum status settings_next(struct store_txn *txn, const char *network,
                                   struct setting *setting);

/* Return STATUS_NOT_YET if a reverted setting pauses the reports of `sender`, or of any sender
 * if that is NULL. */
MUST_USE enum status settings_admit(struct store_txn *txn, const char *network,
                                    const char *sender);
const char *settings_paused_text(void);

#endif
