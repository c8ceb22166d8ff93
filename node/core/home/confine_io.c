#define _GNU_SOURCE /* for O_PATH and syscall */
#include "node/core/home/confine_io.h"

#include <fcntl.h>
#include <glob.h>
#include <limits.h>
#include <linux/landlock.h>
#include <seccomp.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

/* ---- system calls ---- */

static void
require_memory(int result)
{
    if (result == -ENOMEM) {
        memory_exhausted();
    }
}

static scmp_filter_ctx
begin_filter(uint32_t otherwise)
{
    scmp_filter_ctx filter = seccomp_init(otherwise);
    if (filter == NULL) {
        memory_exhausted();
    }
    (void)seccomp_attr_set(filter, SCMP_FLTATR_ACT_BADARCH, SCMP_ACT_ERRNO(ENOSYS));
    return filter;
}

/* libseccomp ignores the names of calls that this processor lacks. */
static void
add_calls(scmp_filter_ctx filter, uint32_t action, const char *names)
{
    char name[32];
    for (int used; sscanf(names, "%31s%n", name, &used) == 1; names += used) {
        require_memory(seccomp_rule_add(filter, action, seccomp_syscall_resolve_name(name), 0));
    }
}

static void
refuse_if(scmp_filter_ctx filter, int call, struct scmp_arg_cmp condition)
{
    require_memory(seccomp_rule_add(filter, SCMP_ACT_ERRNO(EACCES), call, 1, condition));
}

static void
refuse_opening(scmp_filter_ctx filter, uint32_t mask, uint32_t flags)
{
    refuse_if(filter, SCMP_SYS(open), SCMP_A1(SCMP_CMP_MASKED_EQ, mask, flags));
    refuse_if(filter, SCMP_SYS(openat), SCMP_A2(SCMP_CMP_MASKED_EQ, mask, flags));
}

/* ECANCELED means that the kernel refused, and errno then says why.  Compiling a valid filter
 * fails only for lack of memory, which libseccomp also reports as EFAULT. */
static void
load_filter(scmp_filter_ctx filter)
{
    const int result = seccomp_load(filter);
    if (result == -ENOMEM || result == -EFAULT || (result == -ECANCELED && errno == ENOMEM)) {
        memory_exhausted();
    }
    seccomp_release(filter);
}

/* Refused calls fail with ENOSYS, so that a newer C library falls back on an older call. qsort
 * needs sysinfo, and the sanitizers need sigaltstack and sched_yield. */
void
confine_decoder(void)
{
    scmp_filter_ctx filter = begin_filter(SCMP_ACT_ERRNO(ENOSYS));
    add_calls(filter, SCMP_ACT_ALLOW,
              "write writev close brk mmap munmap mremap mprotect madvise futex getrandom "
              "getpid gettid sysinfo time gettimeofday clock_gettime sched_yield sigaltstack "
              "rt_sigaction rt_sigprocmask rt_sigreturn exit exit_group");
    load_filter(filter);
}

/* Install the seccomp filter for an external tool.  It is a deny list, because a tool's system
 * calls change with each update.  It forbids reaching other processes, and the changes to files
 * that Landlock permits. */
static void
filter_tool(const struct confine_grant *grant)
{
    /* libseccomp 2.5 cannot name fchmodat2, setxattrat, removexattrat and file_setattr. */
    static const int newer_calls[] = {452, 463, 466, 469};
    scmp_filter_ctx filter = begin_filter(SCMP_ACT_ALLOW);
    for (size_t i = 0; i < sizeof newer_calls / sizeof *newer_calls; i++) {
        require_memory(seccomp_rule_add(filter, SCMP_ACT_ERRNO(ENOSYS), newer_calls[i], 0));
    }

    add_calls(filter, SCMP_ACT_ERRNO(ENOSYS), "openat2 io_uring_setup");
    add_calls(filter, SCMP_ACT_ERRNO(EACCES),
              "ptrace process_vm_readv process_vm_writev pidfd_getfd pidfd_send_signal kill "
              "tkill tgkill rt_sigqueueinfo rt_tgsigqueueinfo socketpair ioctl keyctl unshare "
              "setns bpf truncate link linkat symlink symlinkat chmod fchmod fchmodat chown "
              "fchown lchown fchownat utime utimes futimesat utimensat setxattr lsetxattr "
              "fsetxattr removexattr lremovexattr fremovexattr");
    refuse_if(filter, SCMP_SYS(prlimit64), SCMP_A0(SCMP_CMP_NE, 0, 0));
    if (grant->network) {
        refuse_if(filter, SCMP_SYS(socket), SCMP_A0(SCMP_CMP_MASKED_EQ, UINT32_MAX, AF_UNIX));
    } else {
        add_calls(filter, SCMP_ACT_ERRNO(EACCES), "socket");
    }

    if (grant->writes) { /* Landlock sees no writing in these two ways to truncate a file. */
        refuse_opening(filter, O_ACCMODE | O_TRUNC, O_RDONLY | O_TRUNC);
        refuse_opening(filter, O_ACCMODE | O_TRUNC, O_ACCMODE | O_TRUNC);
    } else {
        add_calls(filter, SCMP_ACT_ERRNO(EACCES),
                  "creat unlink unlinkat rename renameat renameat2 mkdir mkdirat rmdir mknod "
                  "mknodat");
        refuse_opening(filter, O_WRONLY, O_WRONLY);
        refuse_opening(filter, O_RDWR, O_RDWR);
        refuse_opening(filter, O_CREAT, O_CREAT);
        refuse_opening(filter, O_TRUNC, O_TRUNC);
    }
    load_filter(filter);
}

/* ---- files ---- */

enum {
    READ = LANDLOCK_ACCESS_FS_READ_FILE | LANDLOCK_ACCESS_FS_READ_DIR,
    RUN = READ | LANDLOCK_ACCESS_FS_EXECUTE,
    WRITE = READ | LANDLOCK_ACCESS_FS_WRITE_FILE | LANDLOCK_ACCESS_FS_MAKE_REG |
            LANDLOCK_ACCESS_FS_REMOVE_FILE,
    FILE_RIGHTS = LANDLOCK_ACCESS_FS_READ_FILE | LANDLOCK_ACCESS_FS_WRITE_FILE |
                  LANDLOCK_ACCESS_FS_EXECUTE,
    /* all file system rights of Landlock in Linux 5.13 */
    ALL_RIGHTS = 2 * LANDLOCK_ACCESS_FS_MAKE_SYM - 1
};

static void
allow_file(int rules, int fd, uint64_t rights)
{
    struct stat file;
    if (fstat(fd, &file) != 0) {
        return;
    }
    const struct landlock_path_beneath_attr rule = {
        S_ISDIR(file.st_mode) ? rights : rights & FILE_RIGHTS, fd};
    if (syscall(SYS_landlock_add_rule, rules, LANDLOCK_RULE_PATH_BENEATH, &rule, 0) != 0) {
        require_memory(-errno);
    }
}

static void
allow_path(int rules, const char *path, uint64_t rights)
{
    const int fd = open(path, O_PATH | O_CLOEXEC);
    if (fd >= 0) {
        allow_file(rules, fd, rights);
        (void)close(fd);
    }
}

static void
allow_pattern(int rules, const char *pattern, uint64_t rights)
{
    glob_t found = {0};
    if (glob(pattern, GLOB_BRACE | GLOB_NOSORT, NULL, &found) == GLOB_NOSPACE) {
        memory_exhausted();
    }
    for (size_t i = 0; i < found.gl_pathc; i++) {
        allow_path(rules, found.gl_pathv[i], rights);
    }
    globfree(&found);
}

/* Find the program as posix_spawnp does, and follow links to where it is installed. */
static bool
find_program(const char *program, char out[PATH_MAX])
{
    if (strchr(program, '/') != NULL) {
        return realpath(program, out) != NULL;
    }
    for (const char *rest = getenv("PATH"); rest != NULL && *rest != '\0';) {
        char path[PATH_MAX];
        const int length = (int)strcspn(rest, ":");
        snprintf(path, sizeof path, "%.*s/%s", length, rest, program);
        if (access(path, X_OK) == 0) {
            return realpath(path, out) != NULL;
        }
        rest += length + (rest[length] == ':');
    }
    return false;
}

/* Let the tool read and run installed software.  Only subfolders such as bin and lib are
 * allowed, because /usr/local or /opt may also hold a data directory. */
static void
allow_software(int rules, const char *program)
{
    static const char *const beside[] = {"../lib", "../lib64", "../share"};
    char path[PATH_MAX];
    allow_pattern(rules, "{,/usr,/usr/local,/opt/*}/{bin,lib,lib64,libexec,share}", RUN);
    allow_pattern(rules,
                  "/etc/{ld.so.cache,localtime,hosts,host.conf,resolv.conf,gai.conf,"
                  "nsswitch.conf,{ssl,pki/tls}/openssl.cnf,crypto-policies}",
                  READ);
    allow_pattern(rules, "/dev/{null,random,urandom}", READ);
    if (!find_program(program, path)) {
        return;
    }

    allow_path(rules, path, RUN);
    char *name = strrchr(path, '/') + 1;
    for (size_t i = 0; i < sizeof beside / sizeof *beside; i++) {
        snprintf(name, sizeof path - (size_t)(name - path), "%s", beside[i]);
        allow_path(rules, path, RUN);
    }
}

static bool
hide_files(const struct confine_tool *tool)
{
    const struct landlock_ruleset_attr all = {.handled_access_fs = ALL_RIGHTS};
    const uint64_t rights = tool->grant.writes ? WRITE : READ;
    const int rules = (int)syscall(SYS_landlock_create_ruleset, &all, sizeof all, 0);
    if (rules < 0) {
        return false;
    }

    allow_software(rules, tool->program);
    allow_file(rules, tool->input, READ);
    for (size_t i = 0; i < tool->file_count; i++) {
        allow_file(rules, tool->files[i], rights);
    }

    if (tool->grant.folder != NULL) {
        allow_path(rules, tool->grant.folder, rights);
    }

    const bool hidden = prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
                        syscall(SYS_landlock_restrict_self, rules, 0) == 0;
    (void)close(rules);
    return hidden;
}

bool
confine_tool(const struct confine_tool *tool)
{
    const bool has_landlock =
        syscall(SYS_landlock_create_ruleset, NULL, 0, LANDLOCK_CREATE_RULESET_VERSION) > 0;
    if (has_landlock && !hide_files(tool)) {
        return false;
    }
    filter_tool(&tool->grant);
    return true;
}
