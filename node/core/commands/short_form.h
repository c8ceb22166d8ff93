/* commands/short_form.h: what the short forms of commands share.
 *
 * A short form gives the verdict first, then a table, and then the next step.  It leaves out
 * only what it knows to be routine, so a new kind of warning appears in it without a change. */
#ifndef NODE_COMMANDS_SHORT_FORM_H
#define NODE_COMMANDS_SHORT_FORM_H

#include "node/core/commands/cli.h"
#include "proto/base.h"
#include "proto/page.h"

/* The options --compact and --full. */
struct short_options {
    bool compact, full;
};
#define SHORT_OPTIONS(options)                                                                 \
    {"--compact", .flag = &(options).compact},                                                 \
    {                                                                                          \
        "--full", .flag = &(options).full                                                      \
    }

/* A terminal and --compact get the short form, unless --full or --json is given. */
bool short_form_is_wanted(const struct cli *cli, struct short_options options);

/* Print a page as layout_text (proto/layout.h) arranges it, and free it. */
void short_form_print(FILE *out, struct page *page);

/* Make the commands that this process starts lay their short forms out for this width.  With
 * SIZE_MAX, they keep every line whole. */
void short_form_set_child_columns(size_t columns);

/* Return a stream that appends to `page`, so that output can be held back until the verdict is
 * known.  The caller closes the stream. */
FILE *short_form_stream(struct page *page);

#endif
