/* web/desk/diagnosis_strip.h: the other hospitals' pathology and tumour genetics, under the
 * patient's name on an order's page. */
#ifndef NODE_WEB_DESK_DIAGNOSIS_STRIP_H
#define NODE_WEB_DESK_DIAGNOSIS_STRIP_H

#include "node/app/web/desk/desk.h"

/* Write the strip, unless it has nothing to say. */
void diagnosis_strip_put(const struct desk *desk);

#endif
