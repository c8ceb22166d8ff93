/* office/names_io.h: display names for the codes in the figures, such as those of hospitals,
 * departments and items. */
#ifndef NODE_OFFICE_NAMES_IO_H
#define NODE_OFFICE_NAMES_IO_H

#include "node/oversight/figures/overview_io.h"
#include "node/oversight/office/view.h"
#include "node/results/rules/rules.h"

struct office_names {
    /* supplies the uploaded names of departments and physicians */
    const struct office_view *view;
    const struct overview *overview;
    const struct policy_set *policy; /* supplies the catalog's names of items */
};

/* Set the row's `key`, `code`, `name` and `aside` for this `value` of a key and, where they
 * apply, `exempt` and `unnamed`.  `staff` is a person's staff number, or "" if it is
 * unknown. */
void office_name(const struct office_names *names, enum office_key key, const char *value,
                 const char *staff, struct office_row *row);

#endif
