/* status/cli/deliver.h: hands an alarm to the recipient that config.yaml names. */
#ifndef NODE_STATUS_CLI_DELIVER_H
#define NODE_STATUS_CLI_DELIVER_H

#include "node/core/home/config.h"

enum { DELIVER_REPLY_CHARS = 600 };

/* Send `text`, and return whether the recipient accepted it.  `reply` gets the recipient's
 * answer or the error, if any, as printable text. */
bool deliver(const struct config *config, const char *text, char reply[DELIVER_REPLY_CHARS]);

#endif
