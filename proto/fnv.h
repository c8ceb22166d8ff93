/* fnv.h: the hash FNV-1a of 32 bits, for tables and tags.  Stored rows depend on its values,
 * and it resists no attacker.  Pure. */
#ifndef PROTO_FNV_H
#define PROTO_FNV_H

#include "proto/view.h"

#define FNV_START UINT32_C(2166136261)

/* Continue `hash`, which begins as FNV_START, over `bytes`. */
static inline uint32_t
fnv_add(uint32_t hash, struct view bytes)
{
    for (size_t i = 0; i < bytes.count; i++) {
        hash = (hash ^ bytes.bytes[i]) * UINT32_C(16777619);
    }
    return hash;
}

#endif
