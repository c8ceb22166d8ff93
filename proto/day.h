/* day.h: the length of a day.  Unix time has no leap seconds, and China no summer time.
 * Include it only in source files, because some of the oldest define these names themselves. */
#ifndef PROTO_DAY_H
#define PROTO_DAY_H

#include <stdint.h>

constexpr int DAY_S = 24 * 60 * 60;
constexpr int64_t DAY_MS = DAY_S * INT64_C(1000);

#endif
