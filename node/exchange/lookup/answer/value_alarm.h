/* lookup/answer/value_alarm.h: decides which critical values raise an alarm, and what ends one.
 * Pure. */
#ifndef NODE_LOOKUP_VALUE_ALARM_H
#define NODE_LOOKUP_VALUE_ALARM_H

#include "node/exchange/lookup/answer/value.h"

/* Return whether an opened report has a later, reliable value of the same test. */
bool value_has_recheck(const struct values *all, const struct value *value);

/* Return whether a value is critical, valid, recent and not rechecked. */
bool value_raises_alarm(const struct values *all, const struct value *value);

/* Return whether an opened report or a summary shows that the test was measured again.  The
 * content of a report overrules its summary. */
bool value_was_measured_again(const struct values *all, const struct value *value);

/* Return whether the alarm of an equal finding stands for that of `value`.  A number keeps its
 * own, because each is a new measurement. */
bool value_shares_banner(const struct values *all, const struct value *value);

/* Return whether the answer tells of `value` elsewhere: in its row, as an equal finding, or
 * under another body part of its report, since all parts share one impression. */
bool value_is_told(const struct values *all, const struct value *value);

#endif
