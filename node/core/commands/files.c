#include "node/core/commands/files.h"

#include "proto/base.h"
#include <sodium.h>
#include <termios.h>
#include <unistd.h>

#include "node/core/home/change_lock_io.h"
#include "node/core/home/file_io.h"
#include "node/core/table/write_io.h"

bool
passphrase_read(struct cli *cli, const char *path, struct view *out)
{
    char error[FILE_ERROR_CHARS];
    uint8_t *bytes = NULL;
    size_t count = 0;
    if (path != NULL && file_read_passphrase(path, &bytes, &count, error) != STATUS_OK) {
        return cli_fail(cli, "%s", error);
    }
    *out = (struct view){bytes, count};
    return true;
}

bool
passphrase_ask(struct cli *cli, const char *prompt, struct view *out)
{
    enum { BYTES_MAX = 1024 };
    struct termios before, quiet;
    uint8_t *bytes = tcgetattr(STDIN_FILENO, &before) == 0 ? xcalloc(1, BYTES_MAX + 1) : NULL;
    ssize_t count = 0;
    *out = (struct view){NULL, 0};
    if (bytes != NULL) {
        quiet = before;
        quiet.c_lflag = (quiet.c_lflag & ~(tcflag_t)ECHO) | ECHONL | ICANON;
        (void)tcsetattr(STDIN_FILENO, TCSADRAIN, &quiet);
        fflush(cli->out);
        fflush(cli->bytes);
        fputs(prompt, cli->progress);
        fflush(cli->progress);

        /* One read from a terminal returns one line. */
        count = read(STDIN_FILENO, bytes, BYTES_MAX);
        (void)tcsetattr(STDIN_FILENO, count == BYTES_MAX ? TCSAFLUSH : TCSADRAIN, &before);
    }
    if (count < 2 || bytes[count - 1] != '\n') {
        passphrase_free((struct view){bytes, BYTES_MAX});
        return cli_fail(
            cli, "no passphrase was typed; without a terminal, give --passphrase-file FILE");
    }

    bytes[count - 1] = '\0';
    *out = (struct view){bytes, (size_t)count - 1};
    return true;
}

void
passphrase_free(struct view passphrase)
{
    if (passphrase.bytes != NULL) {
        sodium_memzero((void *)(uintptr_t)passphrase.bytes, passphrase.count);
        free((void *)(uintptr_t)passphrase.bytes);
    }
}

int
write_or_say(struct cli *cli, const char *path, struct view bytes, unsigned mode, bool replace)
{
    char error[FILE_ERROR_CHARS];
    return file_write(path, bytes, mode, replace, error) == STATUS_OK
               ? CLI_YES
               : cli_error(cli, CLI_TROUBLE, "%s", error);
}

int
lock_or_say(struct cli *cli, const char *name)
{
    char error[FILE_ERROR_CHARS];
    const int lock = change_lock(cli->home, name, error);
    if (lock < 0) {
        (void)cli_error(cli, CLI_TROUBLE, "%s", error);
    }
    return lock;
}

int
text_or_say(struct cli *cli, const char *path, unsigned mode, char *text)
{
    int code = CLI_YES;
    if (path == NULL) {
        fwrite(text, 1, strlen(text), cli->bytes);
    } else {
        code = write_or_say(cli, path, text_view(text), mode, true);
    }
    free(text);
    return code;
}

int
book_or_say(struct cli *cli, const char *path, const char *title, char *csv, bool signs)
{
    char error[FILE_ERROR_CHARS] = "";
    enum status st = workbook_write(path, title, text_view(csv), signs, error);
    free(csv);
    return st == STATUS_OK
               ? CLI_YES
               : cli_error(cli, CLI_TROUBLE, "%s", error[0] == '\0' ? status_text(st) : error);
}
