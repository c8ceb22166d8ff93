/* bare_home.h: a data directory with a config.yaml and an empty folder for the store.
 * Include after cmocka.h. */
#ifndef TESTS_WHOLE_BARE_HOME_H
#define TESTS_WHOLE_BARE_HOME_H

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

#define BARE_HOME_CONFIG "institution: h1\nname: Hospital\nnetworks:\n  - name: yx.cn\n"

static char bare_home[32];

static inline void
bare_home_put(const char *name, const char *text)
{
    char path[100];
    snprintf(path, sizeof path, "%s/%s", bare_home, name);
    FILE *file = fopen(path, "w");
    assert_non_null(file);
    fputs(text, file);
    assert_int_equal(fclose(file), 0);
}

/* These two can set up and tear down a group of tests. */
static inline int
bare_home_make(void **state)
{
    char store[100];
    (void)state;
    assert_true(sodium_init() >= 0);
    snprintf(bare_home, sizeof bare_home, "/tmp/huren-bare.XXXXXX");
    assert_non_null(mkdtemp(bare_home));
    bare_home_put("config.yaml", BARE_HOME_CONFIG);
    snprintf(store, sizeof store, "%s/store", bare_home);
    return mkdir(store, 0700);
}

static inline int
bare_home_remove(void **state)
{
    char command[100];
    (void)state;
    snprintf(command, sizeof command, "rm -r %s", bare_home);
    return system(command);
}

#endif
