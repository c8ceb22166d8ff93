/* cli.h: what every command of `huren` gets, and how it reports answers and errors.
 *
 * Exit codes (DESIGN 12): 0 yes or done; 1 no: not verified, not found,
 * refused by rule; 2 it could not be determined or done: usage, input, I/O.  Messages are
 * one line: what was being done, to what, what is wrong, what to do.  With --json the
 * output is JSON lines; errors stay text on `err`. */
#ifndef NODE_COMMANDS_CLI_H
#define NODE_COMMANDS_CLI_H

#include <jansson.h>
#include <limits.h>
#include <stddef.h>
#include <stdio.h>

#include "proto/json/json_read.h"
#include "proto/limits.h"
#include "proto/status.h"

enum { CLI_YES = 0, CLI_NO = 1, CLI_TROUBLE = 2 };

struct cli {
    const char *home; /* --home, else HUREN_HOME, else /var/lib/huren */
    char member[INSTITUTION_CHARS_MAX +
                1];   /* the hosted clinic that acts; "": the node itself */
    const char *lang; /* --lang: "zh", "en", or NULL when it was not given */
    bool json;        /* --json, before or after the command */
    bool bare; /* errors are shown on a page or told a program: without "huren: COMMAND: " */
    json_t *answers;             /* an array that takes what --json would print; or NULL */
    struct order_answer **typed; /* takes the answer of a look-up, unprinted; or NULL */
    FILE *out;                   /* answers */
    FILE *err;                   /* errors */
    FILE *bytes; /* where answers go, for bytes that a file or a program must get as they are */
    FILE *progress; /* where errors go, for what moves the cursor: our texts only */
    const struct live_token *token; /* of the HTTP caller; NULL at the command line */
    const char *command;            /* name of the running command, for messages */
    bool said;                      /* true once an error was written */
};

/* A command: argv[0] is its name, argv[argc] is NULL; --home, --json, --lang and --help
 * were removed from it.  Returns the exit code. */
typedef int cli_run(struct cli *cli, int argc, char **argv);
struct cli_command {
    const char *name;
    cli_run *run;
};

/* Run `argv` (argv[0] is the program) against `commands`, which ends with a row whose name
 * is NULL.  `home_env` is HUREN_HOME or NULL.  Returns the exit code. */
int cli_main(const struct cli_command *commands, int argc, char **argv, const char *home_env,
             FILE *out, FILE *err);

/* The same for who answers a page or a program in this process: open the streams of `cli`,
 * whose other members are set; run one command; close them, and return what became of its exit
 * code. False: memory is short, and nothing is open. */
MUST_USE bool cli_open(struct cli *cli, FILE *out, FILE *err);
int cli_close(struct cli *cli, int code);

/* Give one object of the answer to a program: a line on `out`, or into cli->answers.
 * cli_answer_new also gives up the caller's reference. */
void cli_answer(struct cli *cli, const json_t *object);
void cli_answer_new(struct cli *cli, json_t *object);

/* The values of an option that may be given several times. */
enum { CLI_VALUES_DEFAULT = 64, CLI_VALUES_MAX = 256 };
struct cli_values {
    size_t count;
    const char *at[CLI_VALUES_MAX];
};

/* One option of a command.  `--x VALUE` and `--x=VALUE` are the same.  One of flag, value
 * and values is set; cli_options writes the given value there, or false, NULL or an empty
 * list. */
struct cli_option {
    const char *name; /* "--evidence" */
    /* Name of the argument in a call (cli_arguments); NULL: calls do not get it. */
    const char *argument;
    bool *flag;                /* for an option without a value */
    const char **value;        /* for an option with one value */
    struct cli_values *values; /* for an option that may be given several times */
    size_t most;               /* how many times; 0: CLI_VALUES_DEFAULT */
};

/* Read the options in argv[1..]; the operands that remain are moved to argv[1..*argc - 1]
 * in order.  "--" ends the options; "-" is an operand.  `options` ends with a row whose name
 * is NULL; `options` NULL: there are none.  On false an error was written, which names the
 * nearest option; return CLI_TROUBLE then. */
MUST_USE bool cli_options(struct cli *cli, const struct cli_option *options, int *argc,
                          char **argv);

/* The same for a command that takes `least` to `most` operands.  Without them `usage` is said;
 * NULL: the operand that is one too many. */
MUST_USE bool cli_operands(struct cli *cli, const struct cli_option *options, int *argc,
                           char **argv, int least, int most, const char *usage);

/* The arguments of a call: each option that was given and has an argument's name, as true,
 * text, or list of texts.  A new reference; NULL: an error was written. */
MUST_USE json_t *cli_arguments(struct cli *cli, const struct cli_option *options);

/* Write "huren: COMMAND: message" as one line to `err`, in the user's language: the function
 * translates its format.  The message is written as text_show writes it.  Returns `exit_code`.
 */
__attribute__((format(printf, 3, 4))) int cli_error(struct cli *cli, int exit_code,
                                                    const char *format, ...);

/* Write an error as cli_error does, and return false. */
__attribute__((format(printf, 2, 3))) bool cli_fail(struct cli *cli, const char *format, ...);

/* Write to cli->out in the user's language: the function translates its format.  Texts from
 * outside have to be printable (proto/text.h). */
__attribute__((format(printf, 2, 3))) void cli_print(struct cli *cli, const char *format, ...);

/* Run a subcommand, as in `huren charter sign`: argv[1] is its name.  If the name is
 * missing or unknown, the error lists the subcommands. */
int cli_subcommand(struct cli *cli, const struct cli_command *commands, int argc, char **argv);

/* The name in `names` (ended by NULL) that is nearest to `word`, or NULL if none is similar
 * enough. */
const char *cli_nearest(const char *word, const char *const *names);

#endif
