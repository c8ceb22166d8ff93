/* backup.h: the list of what a backup holds (its file BACKUP).
 *
 * Source: DESIGN 10, RELIABILITY L1, L11, F30.  It is a text, so that an operator can read
 * it and check the hashes with sha256sum:
 *
 *   huren backup v3                  the version; a higher one than FORMAT_BACKUP is refused.
 *                                    v4: the store lies in parts, store/data.mdb, .2 and so on;
 *                                    v5: later backups were added, as files in folders 2, 3 ...
 *   institution <code>
 *   made <Unix seconds>
 *   sealed no | argon2id <passes> <memory, KiB> <16-byte salt, base64>
 *   log <origin> <size> <root, hex>     one for each own log in the copied store
 *   file <name> <bytes> <SHA-256, hex>   size and hash of the file in the backup
 *   mac <keyed BLAKE2b-256 of all lines above, hex>   only if sealed (backup_mac); the first
 *                                                     release wrote none
 *   sum <SHA-256 of all lines above, hex>
 *
 * Names are relative to the home: `store/data.mdb`, and files without a folder.  A number in
 * front says which backup into this folder brought the file: `7/seed`.  `7/store/changes` is
 * what the store got since the sixth (store/changes.h), and so on back to a store/data.mdb.
 * BACKUP.marks, beside the newest files, is in no list: it says what the next backup need not
 * bring, and without it that brings all.  BACKUP.unread is in no list either, because earlier
 * releases would restore it.  It names the files that the newest backup could not read.  Pure.
 */
#ifndef NODE_BACKUP_BACKUP_H
#define NODE_BACKUP_BACKUP_H

#include <stddef.h>
#include <stdint.h>

#include "crypto/keyfile.h"
#include "crypto/sha256.h"
#include "node/core/home/backup_history.h"
#include "proto/limits.h"
#include "proto/status.h"
#include "proto/view.h"

enum {
    BACKUP_NUMBER_MAX = 999999,  /* of a backup into one folder */
    BACKUP_ADDED_MAX = 1000,     /* changes of the store; then it is copied whole */
    BACKUP_HOME_FILES_MAX = 256, /* the store included */
    BACKUP_FILES_MAX = BACKUP_ADDED_MAX + 256, /* in one list */
    BACKUP_LOGS_MAX = 512,
    BACKUP_NAME_CHARS = 200, /* of a home 192 */
    BACKUP_TEXT_BYTES_MAX =
        BACKUP_FILES_MAX * (BACKUP_NAME_CHARS + 96) + BACKUP_LOGS_MAX * 288 + 1024
};
#define BACKUP_LIST "BACKUP"
#define BACKUP_STORE "store/data.mdb"
#define BACKUP_CHANGES "store/changes"
#define BACKUP_BEGUN "BACKUP.begun" /* in a new folder, until its list is written */
#define BACKUP_MARKS "BACKUP.marks"
#define BACKUP_UNREAD "BACKUP.unread"
#define BACKUP_SUBFOLDER                                                                       \
    "huren" /* the target that `join` makes on a disk that belongs to root */

struct backup_file {
    char name[BACKUP_NAME_CHARS + 1];
    uint64_t bytes;
    struct hash sha256;
};
struct backup_log {
    char origin[ORIGIN_CHARS_MAX + 1];
    uint64_t size;
    struct hash root;
};
struct backup {
    uint32_t version; /* of the list */
    char institution[INSTITUTION_CHARS_MAX + 1];
    int64_t made_s;
    bool sealed; /* every file is encrypted under a passphrase */
    uint32_t passes, memory_kib;
    uint8_t salt[KEYFILE_SALT_BYTES];
    struct hash mac; /* of a sealed list: only who has the passphrase can write or change it */
    bool open_list;  /* sealed, of version 1 and without a MAC: anybody could change the list */
    uint32_t store_form; /* store_form of the copied store, found by backup_check */
    size_t left_out; /* changes of the store that a restore left out, since they are damaged */
    size_t lost_files,
        lost_blocks; /* not saved or not restored; the files include the blocks */
    char unread[BACKUP_UNREAD_CHARS]; /* the paths of files that could not be read, as far as
                                         they fit */
    size_t log_count, file_count;
    struct backup_log logs[BACKUP_LOGS_MAX];
    struct backup_file files[BACKUP_FILES_MAX];
};

/* Whether a backup may contain a file of this name, which restore then writes to the home.
 * It is false for `lock`, `control`, `last-signed` and temporary files of programs. */
bool backup_takes(const char *name);

/* Whether a node cannot be restored without this file. */
bool backup_needs(const char *name);

/* Take a name of the list apart: the name that the file has in the home, or BACKUP_CHANGES, and
 * the number in front of it; 1 if there is none.  NULL: a list cannot hold this name. */
const char *backup_home_name(const char *name, unsigned *number);

/* The reverse: write the name that a file of this backup has in the list. */
void backup_list_name(unsigned number, const char *name, char out[BACKUP_NAME_CHARS + 1]);

/* The number of the newest backup in the list. */
unsigned backup_newest(const struct backup *b);
/* Return whether the manifest has a file of this name. */
bool backup_lists(const struct backup *b, const char *name);
/* Find a file by the name that it has in the home, whichever backup brought it, or return NULL.
 */
const struct backup_file *backup_find(const struct backup *backup, const char *home_name);

/* Compute the MAC of a sealed list: keyed BLAKE2b over its lines up to the MAC. */
void backup_mac(const struct backup *b, const uint8_t key[KEY_BYTES], struct hash *out);

/* Write the text.  STATUS_TOO_BIG: it is longer than `max`. */
MUST_USE enum status backup_encode(const struct backup *b, char *out, size_t max,
                                   size_t *count);

/* Read the text; `out` is written on success only.  A text that backup_encode would not
 * write is refused, and so are names that backup_takes refuses, a name that occurs twice,
 * and a list without the store.
 * STATUS_MALFORMED, STATUS_TOO_BIG, STATUS_CORRUPT (wrong sum), STATUS_UNSUPPORTED (it is no
 * list), STATUS_NEWER (a later release wrote it). */
MUST_USE enum status backup_decode(struct view text, struct backup *out);

#endif
