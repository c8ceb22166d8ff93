/* launch.c: runs the program of a package with the loader and the libraries that lie beside it.
 *
 * So it starts on any Linux of this processor, whatever C library that has, and from any
 * folder. The loader has the name of the program because `ps` and `pgrep` show it.  Linked
 * statically; needs neither /proc nor a shell. */
#define _GNU_SOURCE
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <unistd.h>

#ifdef __aarch64__
#define TRIPLET "aarch64-linux-gnu"
#define SYSTEM_LOADER "/lib/ld-linux-aarch64.so.1"
#else
#define TRIPLET "x86_64-linux-gnu"
#define SYSTEM_LOADER "/lib64/ld-linux-x86-64.so.2"
#endif
#define SYSTEM_LIBRARIES "/lib/" TRIPLET ":/usr/lib/" TRIPLET ":/usr/lib64"

/* Write FOLDER/../lib/huren/NAME, where FOLDER is that of this file. */
static char *
beside(const char *self, const char *name)
{
    char *path;
    const char *slash = strrchr(self, '/');
    int n = asprintf(&path, "%.*s/../lib/huren/%s", (int)(slash - self), self, name);
    return n < 0 ? NULL : path;
}

/* Is this C library at least as new as the one in the package? */
static bool
is_new_enough(const char *path)
{
    static const char version[] = "GLIBC_2.36";
    const int fd = open(path, O_RDONLY | O_CLOEXEC);
    const size_t bytes = fd < 0 ? 0 : (size_t)lseek(fd, 0, SEEK_END);
    const void *file = mmap(NULL, bytes, PROT_READ, MAP_PRIVATE, fd, 0);
    return file != MAP_FAILED && memmem(file, bytes, version, sizeof version) != NULL;
}

/* A driver may bring a newer OpenSSL 3 than ours, and a process can load only one.  The program
 * works with every release of OpenSSL 3, so the driver's is loaded first. */
static void
prefer_vendor_openssl(const char *vendors)
{
    while (vendors != NULL && *vendors != '\0') {
        char path[PATH_MAX];
        const int length = (int)strcspn(vendors, ":");
        snprintf(path, sizeof path, "%.*s/libcrypto.so.3", length, vendors);
        if (access(path, R_OK) == 0) {
            (void)setenv("LD_PRELOAD", path, 0);
            return;
        }
        vendors += length + (vendors[length] == ':');
    }
}

/* `huren source odbc` loads the system's database drivers, so it needs the system's libraries
 * too, and the newer of the two C libraries.  Change the loader's arguments, and run it. */
static void
run_with_drivers(const char *loader, char **all)
{
    const char *vendors = getenv("LD_LIBRARY_PATH");
    const bool use_system =
        is_new_enough("/lib/" TRIPLET "/libc.so.6") || is_new_enough("/usr/lib64/libc.so.6");
    const char *ours = all[3];
    if (asprintf(&all[3], "%s:%s:%s", use_system ? SYSTEM_LIBRARIES : ours,
                 use_system ? ours : SYSTEM_LIBRARIES,
                 vendors == NULL || vendors[0] == '\0' ? ours : vendors) < 0) {
        return;
    }
    if (use_system) {
        (void)unsetenv("GCONV_PATH");
        (void)unsetenv("OPENSSL_CONF");
    }
    prefer_vendor_openssl(vendors);
    all[1] = all[0]; /* without --inhibit-cache: vendors register their folders there */
    (void)execv(use_system ? SYSTEM_LOADER : loader, all + 1);
}

int
main(int argc, char **argv)
{
    char self[PATH_MAX];
    const char *called = (const char *)getauxval(AT_EXECFN);
    if (called == NULL ||
        (realpath(called, self) == NULL && realpath("/proc/self/exe", self) == NULL)) {
        fputs("huren: cannot find the folder of the program\n", stderr);
        return 2;
    }
    char *loader = beside(self, "huren"), *libraries = beside(self, "lib"),
         *program = beside(self, "program"), *tables = beside(self, "gconv"),
         *configuration = beside(self, "openssl.cnf");
    char **all = calloc((size_t)argc + 6, sizeof *all);
    /* OpenSSL must not read the
     * configuration of the system's own, which may be another version. */
    if (loader == NULL || libraries == NULL || program == NULL || configuration == NULL ||
        tables == NULL || all == NULL || setenv("GCONV_PATH", tables, 1) != 0 ||
        setenv("OPENSSL_CONF", configuration, 1) != 0 ||
        setenv("HUREN_PROGRAM", self, 1) != 0) {
        fputs("huren: out of memory\n", stderr);
        return 2;
    }
    char *const first[] = {"huren", "--inhibit-cache", "--library-path", libraries, program};
    memcpy(all, first, sizeof first);
    if (argc > 1) {
        memcpy(all + 5, argv + 1, (size_t)(argc - 1) * sizeof *all);
    }
    if (argc > 2 && strcmp(argv[argc - 2], "source") == 0 &&
        strcmp(argv[argc - 1], "odbc") == 0) {
        run_with_drivers(loader, all);
    } else {
        (void)execv(loader, all);
    }
    fprintf(stderr, "huren: cannot start %s: ", loader);
    perror(NULL);
    return 2;
}
