/* import/cli/senders.h: logs the activity of each sending laboratory system: whether messages
 * arrive, when they stopped, and what was refused.  The lines name addresses and message
 * fields, but never a field's content.  Pure, except for the callback that writes a line. */
#ifndef NODE_COMMANDS_IMPORT_SENDERS_H
#define NODE_COMMANDS_IMPORT_SENDERS_H

#include "proto/base.h"

#include "node/core/home/log_level.h"

enum { SENDERS_MAX = 64, SENDER_CHARS = 64, SENDERS_HOUR_S = 3600 };

struct senders {
    log_writer *say;
    struct sender {
        char from[SENDER_CHARS]; /* the sender's address, or "" if the slot is free */
        int64_t hour_s;          /* when the present hour of counts began */
        int64_t last_s;          /* when the sender's last message arrived */
        unsigned long taken, refused;
    } all[SENDERS_MAX];
};

/* Count a message from the address `from`.  `where` is NULL if it was accepted.  Otherwise it
 * names the refused field, such as "OBX-5", or is "" if that is unknown. */
void senders_note(struct senders *senders, const char *from, const char *where, int64_t now_s);

/* Log the counts of each sender whose hour has ended, or that it sent nothing.  Call this
 * often. */
void senders_turn(struct senders *senders, int64_t now_s);

#endif
