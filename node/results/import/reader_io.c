#include "node/results/import/reader_io.h"

#include <fcntl.h>
#include <signal.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "node/core/home/home_io.h"
#include "proto/words.h"

enum {
    LINE_BYTES = 1 + 2 * crypto_hash_sha256_BYTES + 1, /* part, hash, line end */
    LINES_MAX = 1000                                   /* then the list begins anew */
};

static const int signals[] = {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT};
enum { SIGNALS = sizeof signals / sizeof *signals };

static struct sigaction before[SIGNALS];
static char list[HOME_IO_PATH_CHARS];
/* What this thread reads; bytes NULL: nothing. */
static thread_local struct view reading;
static thread_local enum reader_part reading_part;

/* The line of a message in the list.  A dying process may call this. */
static void
write_line(enum reader_part part, struct view message, char out[LINE_BYTES])
{
    uint8_t hash[crypto_hash_sha256_BYTES];
    crypto_hash_sha256(hash, message.bytes, message.count);
    out[0] = (char)part;
    sodium_bin2hex(out + 1, LINE_BYTES - 1, hash, sizeof hash);
    out[LINE_BYTES - 1] = '\n';
}

/* Only functions that a signal handler may call. */
static void
on_crash(int number)
{
    struct view message = reading;
    reading = (struct view){NULL, 0};
    if (message.bytes != NULL) {
        char line[LINE_BYTES];
        struct stat info;
        int fd = open(list, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
        write_line(reading_part, message, line);
        if (fd >= 0 && fstat(fd, &info) == 0 && info.st_size >= LINES_MAX * LINE_BYTES) {
            (void)!ftruncate(fd, 0);
        }
        (void)!write(fd, line, sizeof line);
    }
    for (size_t i = 0; i < SIGNALS; i++) {
        if (signals[i] == number) {
            (void)sigaction(number, &before[i], NULL);
        }
    }
    (void)raise(number); /* it dies when this function returns */
}

static void
watch(const char *home)
{
    struct stat program, noted;
    struct sigaction action = {.sa_handler = on_crash, .sa_flags = SA_ONSTACK};
    if (list[0] != '\0' || home_io_path(home, "crashed", list) != STATUS_OK) {
        return;
    }
    if (stat("/proc/self/exe", &program) == 0 && stat(list, &noted) == 0 &&
        program.st_ctime > noted.st_mtime) {
        (void)unlink(list);
    }
    for (size_t i = 0; i < SIGNALS; i++) {
        (void)sigaction(signals[i], &action, &before[i]);
    }
}

static bool
is_noted(enum reader_part part, struct view message)
{
    char wanted[LINE_BYTES], line[LINE_BYTES];
    FILE *f = fopen(list, "re");
    bool found = false;
    if (f != NULL) { /* there is hardly ever one */
        write_line(part, message, wanted);
        while (!found && fread(line, sizeof line, 1, f) == 1) {
            found = memcmp(line, wanted, sizeof line) == 0;
        }
        (void)fclose(f);
    }
    return found;
}

bool
reader_begin(const char *home, enum reader_part part, struct view message)
{
    watch(home);
    if (is_noted(part, message)) {
        return false;
    }
    reading_part = part;
    reading = message;
    return true;
}

void
reader_end(void)
{
    reading = (struct view){NULL, 0};
}

const char *
reader_refusal(void)
{
    return _("made this program fail, and is not read again before an update: send it to the "
             "makers of the program, then delete it here");
}

enum status
reader_import(const char *home, const struct import_options *o, const char *name,
              struct view bytes, const struct import_handler *handler,
              struct import_counts *counts)
{
    if (!reader_begin(home, READER_ALL, bytes)) {
        const struct problem p = {.kind = PROBLEM_REFUSED,
                                  .file = name,
                                  .record = 1,
                                  .reason = reader_refusal(),
                                  .raw = bytes};
        *counts = (struct import_counts){.records = 1, .refused = 1};
        return handler->problem(handler->user, &p);
    }
    enum status st = import_bytes(o, name, bytes, handler, counts);
    reader_end();
    return st;
}
