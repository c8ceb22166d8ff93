/* public_files.h: lists a folder of other people's files.  Only the names in public_files.txt
 * are returned, so that a new file there cannot fail an unchanged commit. */
#ifndef TESTS_WHOLE_PUBLIC_FILES_H
#define TESTS_WHOLE_PUBLIC_FILES_H

#include <assert.h>
#include <dirent.h>
#include <stdio.h>
#include <string.h>

static inline struct dirent *
public_readdir(DIR *folder)
{
    FILE *names = fopen(HR_SOURCE_DIR "/tests/whole/public_files.txt", "r");
    struct dirent *entry;
    char line[512];
    bool listed = false;
    assert(names != NULL);
    while (!listed && (entry = readdir(folder)) != NULL) {
        rewind(names);
        while (!listed && fgets(line, sizeof line, names) != NULL) {
            line[strcspn(line, "\n")] = '\0';
            listed = strcmp(line, entry->d_name) == 0;
        }
    }
    (void)fclose(names);
    return entry;
}

#endif
