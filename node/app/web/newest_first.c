#include "node/app/web/newest_first.h"

struct place {
    const char *time;
    size_t index;
};

static int
compare(const void *a, const void *b)
{
    const struct place *x = a, *y = b;
    const int order = strcmp(y->time, x->time);
    return order != 0 ? order : (x->index > y->index) - (x->index < y->index);
}

json_t *
newest_first(const json_t *rows, const char *time)
{
    const size_t count = json_array_size(rows);
    struct place *places = xcalloc(count + 1, sizeof *places);
    JSON_EACH (row, rows) {
        places[row_at] = (struct place){json_text(row, time), row_at};
    }
    qsort(places, count, sizeof *places, compare);

    json_t *sorted = json_array();
    for (size_t i = 0; i < count; i++) {
        json_array_append(sorted, json_array_get(rows, places[i].index));
    }
    free(places);
    return sorted;
}
