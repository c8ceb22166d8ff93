/* commands/output.h: what commands print cannot control the terminal.
 *
 * Source: DESIGN 13.  Names, values and reasons come from other hospitals, and whoever reads
 * them must not be deceived by colours, moved cursors or reversed text. */
#ifndef NODE_COMMANDS_OUTPUT_H
#define NODE_COMMANDS_OUTPUT_H

#include <stdio.h>

#include "node/core/commands/given_options.h"
#include "node/core/home/log_level.h"

/* Return a stream that passes text on to `to`.  Line ends and tabs stay.  Any other character
 * that text_is_printable refuses is written as \u202e, which means the same inside JSON, and a
 * byte that is not UTF-8 as \xff.  fclose leaves `to` open.  NULL: out of memory.
 *
 * A line end inside a text from outside is not recognized here: print such texts with text_show
 * or json_printable. */
FILE *output_open(FILE *to);

/* Say whether what follows on `to` is prose, if that is standard output or standard error.  At
 * a terminal, output_open wraps prose between words (layout_wrap).  Everything else stays as it
 * is, because a script under `ssh -t` may read it, or a person may copy it into a file. */
void output_set_prose(FILE *to, bool is_prose);

/* The options that output_open adds to the commands on standard output and standard error.  The
 * command line's parser sets them. */
extern struct given_options output_given;

/* Say that standard output is for programs or is a document, so that it gets no options. */
void output_set_verbatim(void);

/* Return `text` with the options that standard output would add.  The caller frees it. */
NEW_MEMORY char *output_with_options(const char *text);

/* Return the width of the terminal behind `to`, or 0 if nobody reads it at a terminal. */
size_t output_columns(FILE *to);

/* Is standard error connected to the journal of systemd? */
bool output_is_journal(void);

/* What marks a line of this level on standard error: "<4>" for the journal, or "[warning] ". */
const char *output_level_tag(enum log_level level);

/* Write a line for the operator of a daemon to standard error, with its level.  Outside the
 * journal it begins with the time. */
void output_log(enum log_level level, const char *line);

/* The same for a warning, unless a line with the same first `same` bytes was written in the
 * last hour: what others do wrong they do again and again.  Only one thread calls it. */
void output_log_once(const char *line, size_t same);

#endif
