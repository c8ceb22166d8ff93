#include "node/exchange/images/dictionary_io.h"

#include <fcntl.h>
#include <glob.h>
#include <pthread.h>

#include "node/exchange/images/dicom.h"
#include "node/exchange/images/dump.h"
#include "node/exchange/images/scratch_io.h"

static int short_fd = -1;

/* Return whether a line of dicom.dic belongs in the short dictionary.  Lines begin with a tag
 * such as "(0028,0010)".  Those with a range of groups, as for overlays, are all kept. */
static bool
is_needed(const char *line)
{
    char tag[DUMP_TAG_CHARS];
    if (line[0] != '(' || strlen(line) < strlen("(0028,0010)")) {
        return false;
    }
    dump_tag(line, tag);
    return line[5] != ',' || dicom_tag_of(tag) != TAG_COUNT ||
           text_begins_any(text_view(tag), "0002|0028|2050|5200|7FE0|FFF") > 0;
}

static void
write_short(void)
{
    glob_t found = {0};
    char line[400];
    const bool is_sole =
        glob("/usr/share/*dcmtk*/dicom.dic", 0, NULL, &found) == 0 && found.gl_pathc == 1;
    FILE *whole = is_sole ? fopen(found.gl_pathv[0], "re") : NULL;
    globfree(&found);
    if (whole == NULL) {
        return;
    }

    FILE *kept = scratch_file();
    while (kept != NULL && fgets(line, sizeof line, whole) != NULL) {
        (void)fputs(is_needed(line) ? line : "", kept);
    }

    if (kept != NULL && fflush(kept) == 0 && !ferror(kept) && feof(whole)) {
        /* Reopen the dictionary read-only, because all child programs share this file. */
        snprintf(line, sizeof line, "/proc/self/fd/%d", fileno(kept));
        short_fd = open(line, O_RDONLY | O_CLOEXEC);
    }
    if (kept != NULL) {
        (void)fclose(kept);
    }
    (void)fclose(whole);
}

int
dictionary_short(void)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    (void)pthread_once(&once, write_short);
    return short_fd;
}
