/* main.c: the huren command.  node/app/commands.h lists its subcommands. */
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/resource.h>

#include "node/core/commands/cli.h"
#include "node/core/commands/version.h"
#include "proto/encoding/charset.h"

extern const char version_source[]; /* the build writes it */

#define COMMAND(name, flags, unrecorded) cli_run cmd_##name;
#include "node/app/commands.h"
#undef COMMAND

#define COMMAND(name, flags, unrecorded) {#name, cmd_##name},
static const struct cli_command commands[] = {
#include "node/app/commands.h"
    {NULL, NULL}};
#undef COMMAND

/* Keys and results in the memory of this process must not reach a disk by a core file.  The
 * limit alone is not enough: the kernel ignores it when a program collects core files. */
static void
forbid_core_files(void)
{
    const struct rlimit none = {0, 0};
    (void)setrlimit(RLIMIT_CORE, &none);
    (void)prctl(PR_SET_DUMPABLE, 0, 0, 0, 0);
}

static void
warn(const char *warning)
{
    fprintf(stderr, "huren: %s\n", warning);
}

int
main(int argc, char **argv)
{
    forbid_core_files();
    version_commit = version_source;
    charset_report_guess = warn;
    if (sodium_init() < 0) {
        fputs("huren: no source of random bytes\n", stderr);
        return CLI_TROUBLE;
    }
    return cli_main(commands, argc, argv, getenv("HUREN_HOME"), stdout, stderr);
}
