#include "proto/distance.h"

#include <stdint.h>
#include <string.h>

size_t
edit_distance(const char *a, const char *b)
{
    size_t row[DISTANCE_BYTES_MAX + 1], length = strlen(b);
    if (length > DISTANCE_BYTES_MAX || strlen(a) > DISTANCE_BYTES_MAX) {
        return SIZE_MAX;
    }

    for (size_t k = 0; k <= length; k++) {
        row[k] = k;
    }

    for (size_t i = 0; a[i] != '\0'; i++) {
        size_t corner = row[0];
        row[0] = i + 1;
        for (size_t k = 0; k < length; k++) {
            size_t changed = corner + (a[i] != b[k]);
            corner = row[k + 1];
            size_t other = (row[k] < corner ? row[k] : corner) + 1;
            row[k + 1] = changed < other ? changed : other;
        }
    }
    return row[length];
}
