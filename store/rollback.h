/* rollback.h: hands a store back to an earlier release that can read its rows. */
#ifndef STORE_ROLLBACK_H
#define STORE_ROLLBACK_H

#include "store/store.h"

/* Write a lower format number.  Commit and close the store next. */
MUST_USE enum status store_form_lower(struct store_txn *txn, uint32_t number);

#endif
