#include "node/oversight/audit/cli/said.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "crypto/sha256.h"
#include "proto/list.h"

static uint64_t
number_of(const char *line, size_t count)
{
    struct hash hash;
    sha256((const uint8_t *)line, count, &hash);
    return hash_number(&hash);
}

static int
by_number(const void *left, const void *right)
{
    const struct said_line *a = left, *b = right;
    return a->number < b->number ? -1 : a->number > b->number;
}

/* Read the lines from `at` on.  Half a line at the end is what the interruption left of one,
 * and is removed. */
static void
read_lines(struct said *s, int output, off_t at)
{
    char path[64], *line = NULL;
    size_t room = 0, lines_room = 0;
    ssize_t count;
    snprintf(path, sizeof path, "/proc/self/fd/%d", output);
    FILE *f = fopen(path, "re");
    bool more = f != NULL && fseeko(f, at, SEEK_SET) == 0;
    while (more && (count = getline(&line, &room, f)) > 0) {
        if (line[count - 1] != '\n') {
            more = ftruncate(output, at) == 0;
            break;
        }
        list_grow(&s->lines, &lines_room, s->count + 1, sizeof *s->lines);
        s->lines[s->count++] = (struct said_line){number_of(line, (size_t)count - 1), false};
        at += count;
    }
    free(line);
    if (f != NULL) {
        (void)fclose(f);
    }
    list_sort(s->lines, s->count, sizeof *s->lines, by_number);
}

void
said_open(struct said *s, int output, const char *note)
{
    uintmax_t device, file, size;
    struct stat now;
    if (fstat(output, &now) != 0 || !S_ISREG(now.st_mode)) {
        return;
    }
    FILE *f = fopen(note, "re");
    bool goes_on = f != NULL && fscanf(f, "%ju %ju %ju", &device, &file, &size) == 3 &&
                   device == now.st_dev && file == now.st_ino && size <= (uintmax_t)now.st_size;
    if (f != NULL) {
        (void)fclose(f);
    }
    if (goes_on) {
        read_lines(s, output, (off_t)size);
    } else if ((f = fopen(note, "we")) != NULL) { /* without it the next run prints all again */
        fprintf(f, "%ju %ju %ju\n", (uintmax_t)now.st_dev, (uintmax_t)now.st_ino,
                (uintmax_t)now.st_size);
        (void)fclose(f);
    }
}

void
said_close(struct said *s)
{
    free(s->lines);
    *s = (struct said){0};
}

bool
said_take(struct said *s, const char *line)
{
    const uint64_t number = number_of(line, strlen(line));
    size_t low;
    LIST_PLACE(low, s->count, s->lines[low].number < number);
    while (low < s->count && s->lines[low].number == number && s->lines[low].taken) {
        low++;
    }
    bool has = low < s->count && s->lines[low].number == number;
    if (has) {
        s->lines[low].taken = true;
    }
    return has;
}
