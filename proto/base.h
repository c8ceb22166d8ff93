/* base.h: what nearly every file of node/ needs. */
#ifndef PROTO_BASE_H
#define PROTO_BASE_H

#include <assert.h>
#include <errno.h>
#include <inttypes.h>
#include <jansson.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "proto/json/json_read.h"
#include "proto/limits.h"
#include "proto/memory.h"
#include "proto/status.h"
#include "proto/text.h"
#include "proto/view.h"
#include "proto/words.h"

#endif
