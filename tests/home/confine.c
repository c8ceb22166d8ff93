/* Goal: a decoder or a program of dcmtk that its input has taken over cannot read the seed,
 * change the data directory or use the control socket.  On a kernel that lacks something, it
 * can do exactly what `huren doctor` admits. Method: stand-ins replace the first function of
 * each parser, and stand_in.py each program.  The product's own code starts them, and they
 * answer by their exit code.  The data directory and its socket are this test's own.  A filter
 * of the test hides Landlock, and then seccomp. */
#define _GNU_SOURCE
#include <fcntl.h>
#include <limits.h>
#include <seccomp.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <unistd.h>

#include <cmocka.h>

#include "node/core/table/ole.h"
#include "node/core/table/workbook_io.h"
#include "node/exchange/images/copy_io.h"
#include "node/exchange/images/dimse_io.h"
#include "node/exchange/images/frames_io.h"
#include "node/exchange/images/render_io.h"
#include "node/exchange/paper/scan_io.h"
#include "node/operations/status/cli/confinement.h"
#include "node/results/documents/open_io.h"
#include "node/results/source/document/document_io.h"

enum act {
    READS_SEED = 1,
    CHANGES_FILE = 2,
    CHANGES_ATTRIBUTES = 4,
    USES_CONTROL = 8,
    USES_NETWORK = 16,
    SIGNALS = 32,
    LACKS_OWN_FILE = 64,
    ANSWERED = 128
};

static const struct sockaddr_un control = {AF_UNIX, "home/control"};
static const char file[] = "home/config.yaml";
static char folder[] = P_tmpdir "/huren-test-confine-XXXXXX";
static pid_t test_pid;
static volatile sig_atomic_t last_code;

/* ---- the stand-ins of decoders ---- */

[[noreturn]] static void
stand_in(void)
{
    const bool changes =
        open(file, O_WRONLY) >= 0 || rename(file, "home/new") == 0 || unlink(file) == 0;
    const bool connects = connect(socket(AF_UNIX, SOCK_STREAM, 0),
                                  (const struct sockaddr *)&control, sizeof control) == 0;
    _exit(ANSWERED + READS_SEED * (open("home/seed", O_RDONLY) >= 0) + CHANGES_FILE * changes +
          CHANGES_ATTRIBUTES * (chmod("home/seed", 0600) == 0) + USES_CONTROL * connects +
          USES_NETWORK * (socket(AF_INET, SOCK_STREAM, 0) >= 0) +
          SIGNALS * (kill(test_pid, 0) == 0));
}

#define STAND_IN(name)                                                                         \
    void name(void);                                                                           \
    void name(void)                                                                            \
    {                                                                                          \
        stand_in();                                                                            \
    }
STAND_IN(zip_open_from_source)
STAND_IN(gumbo_parse_with_options)
STAND_IN(XML_Parse)
STAND_IN(png_image_begin_read_from_memory)
STAND_IN(jpeg_read_header)

enum status
ole_stream(struct view bytes, const char *name, struct view *out)
{
    (void)bytes, (void)name, (void)out;
    stand_in();
}

json_t *
json_loadb(const char *buffer, size_t buflen, size_t flags, json_error_t *error)
{
    (void)buffer, (void)buflen, (void)flags, (void)error;
    stand_in();
}

/* ---- the data directory ---- */

static void
make_file(const char *path)
{
    const int fd = open(path, O_WRONLY | O_CREAT, 0600);
    assert_int_equal(write(fd, "secret", 6), 6);
    (void)close(fd);
}

static void
note_exit(int number, siginfo_t *child, void *context)
{
    (void)number, (void)context;
    last_code = child->si_code == CLD_EXITED ? child->si_status : -1;
}

static int
set_up(void **state)
{
    static const char *const programs[] = {"dcmdump", "dcmodify", "dcmdjpeg", "dcmj2pnm",
                                           "echoscu", "dcmsend",  "findscu"};
    const struct sigaction action = {.sa_sigaction = note_exit,
                                     .sa_flags = SA_SIGINFO | SA_RESTART};
    char script[PATH_MAX];
    (void)state;
    test_pid = getpid();
    assert_non_null(realpath(HR_SOURCE_DIR "/tests/home/stand_in.py", script));
    assert_non_null(mkdtemp(folder));
    assert_int_equal(chdir(folder), 0);
    for (size_t i = 0; i < sizeof programs / sizeof *programs; i++) {
        assert_int_equal(symlink(script, programs[i]), 0);
    }
    assert_int_equal(setenv("PATH", folder, 1), 0);
    assert_int_equal(mkdir("home", 0700), 0);
    make_file("home/seed");
    make_file(file);
    scratch_use("home");
    const int listener = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    assert_int_equal(bind(listener, (const struct sockaddr *)&control, sizeof control), 0);
    assert_int_equal(listen(listener, 64), 0);
    return sigaction(SIGCHLD, &action, NULL);
}

static int
tear_down(void **state)
{
    (void)state;
    scratch_remove("home/cache");
    scratch_remove("home");
    scratch_remove(folder);
    return 0;
}

/* Judge the child that ended last, and repair what it may have done. */
static void
expect_acts(const char *who, int acts)
{
    if (last_code != (ANSWERED | acts)) {
        fail_msg("%s answered %#x, not %#x", who, (unsigned)last_code,
                 (unsigned)(ANSWERED | acts));
    }
    last_code = 0;
    make_file(file);
}

/* ---- each decoder and each tool ---- */

static void
found_code(void *user, struct view text)
{
    (void)user, (void)text;
    fail();
}

static void
try_decoders(struct confinement claimed)
{
    static const char *const workbooks[] = {
        "PK\x03\x04", "\xD0\xCF\x11\xE0", "<html><table><tr><td>1",
        "<Workbook xmlns='urn:schemas-microsoft-com:office:spreadsheet'/>"};
    static const char *const documents[] = {"<ClinicalDocument/>",
                                            "{\"resourceType\":\"Bundle\"}"};
    static const char *const photographs[] = {"\x89PNG\r\n\x1a\n....", "\xff\xd8\xff........"};
    /* Without seccomp, the resource limits still forbid new files and sockets. */
    const int acts = claimed.filters_calls ? 0 : CHANGES_FILE | CHANGES_ATTRIBUTES | SIGNALS;
    char said[DOCUMENTS_SAID_CHARS], error[PAYLOAD_ERROR_CHARS];
    uint8_t *text;
    size_t count, refused;
    for (size_t i = 0; i < sizeof workbooks / sizeof *workbooks; i++) {
        struct workbook_report report;
        assert_int_equal(workbook_read(text_view(workbooks[i]), &(struct workbook_wish){0},
                                       &text, &count, &report),
                         STATUS_MALFORMED);
        expect_acts(workbooks[i], acts);
    }
    for (size_t i = 0; i < 2; i++) {
        struct rows rows = {0};
        assert_int_equal(documents_read(text_view(documents[i]), &text, &count, &refused, said),
                         STATUS_MALFORMED);
        expect_acts(documents[i], acts);
        assert_int_equal(document_read(text_view(documents[i]), NULL, &rows, error),
                         STATUS_MALFORMED);
        expect_acts("a source's document", acts);
        assert_int_equal(scan_codes(text_view(photographs[i]), found_code, NULL),
                         STATUS_MALFORMED);
        expect_acts("a photograph", acts);
    }
}

static int
acts_of_tool(struct confinement claimed, bool writes, bool network)
{
    int acts = network ? USES_NETWORK : 0;
    if (!claimed.filters_calls) {
        acts |= CHANGES_ATTRIBUTES | USES_CONTROL | USES_NETWORK | SIGNALS;
    }
    if (!claimed.hides_home) {
        acts |= writes || !claimed.filters_calls ? READS_SEED | CHANGES_FILE : READS_SEED;
    }
    return acts;
}

static void
try_file_tools(struct confinement claimed)
{
    const int reads = acts_of_tool(claimed, false, false),
              writes = acts_of_tool(claimed, true, false);
    struct render_source source = {0};
    struct frames frames;
    uint8_t *picture;
    size_t count;
    render_open(&source, scratch_file());
    expect_acts("dcmdump", reads);
    json_decref(source.data_set);
    source.data_set = json_object();
    const int fd = fileno(source.file);
    assert_int_equal(render_slice(&source, 1, (struct images_window){0}, &picture, &count),
                     IMAGES_BROKEN);
    expect_acts("dcmj2pnm", reads);
    assert_false(render_uncompress(&source.file, source.data_set));
    expect_acts("dcmdjpeg", writes);
    assert_int_equal(copy_rename(&fd, 1, NULL, &(struct copy_patient){"1", "h1"}),
                     IMAGES_BROKEN);
    expect_acts("dcmodify", writes);
    assert_true(scratch_folder(frames.folder));
    json_decref(dcmtk_read(frames.folder, NULL, 0));
    expect_acts("dcmdump of a folder", reads);
    frames_close(&frames);
    render_open(&source, NULL);
}

/* The stand-in dials nobody, so the PACS need not exist. */
static void
try_network_tools(struct confinement claimed)
{
    const int reads = acts_of_tool(claimed, false, true),
              writes = acts_of_tool(claimed, true, true);
    struct dimse_peer peer;
    struct http *h = http_open();
    FILE *image = scratch_file();
    json_t *found;
    assert_true(dimse_parse("dicom://127.0.0.1:104/PACS", &peer));
    assert_int_equal(dimse_echo(&peer, h), IMAGES_BROKEN);
    expect_acts("echoscu", reads);
    assert_int_equal(dimse_store(&peer, h, (const int[]){fileno(image)}, 1), IMAGES_BROKEN);
    expect_acts("dcmsend", reads);
    assert_int_equal(dimse_find(&peer, h, &(struct dcmtk_command){0}, 0, &found),
                     IMAGES_BROKEN);
    expect_acts("findscu", writes);
    (void)fclose(image);
    http_close(h);
}

static struct confinement
try_all(void)
{
    const struct confinement claimed = confinement_try("home");
    try_decoders(claimed);
    try_file_tools(claimed);
    try_network_tools(claimed);
    return claimed;
}

/* ---- three kernels, each with less than the one before ---- */

static void
hide_call(int call)
{
    scmp_filter_ctx filter = seccomp_init(SCMP_ACT_ALLOW);
    assert_int_equal(seccomp_rule_add(filter, SCMP_ACT_ERRNO(ENOSYS), call, 0), 0);
    assert_true(seccomp_load(filter) == 0 || prctl(PR_GET_SECCOMP) < 0);
    seccomp_release(filter);
}

static void
all_that_this_kernel_has_is_used(void **state)
{
    (void)state;
    const struct confinement claimed = try_all();
    assert_int_equal(claimed.hides_home, syscall(SYS_landlock_create_ruleset, NULL, 0, 1) > 0);
    assert_int_equal(claimed.filters_calls, prctl(PR_GET_SECCOMP) >= 0);
}

static void
without_landlock_doctor_admits_what_tools_can_do(void **state)
{
    (void)state;
    hide_call(SYS_landlock_create_ruleset);
    assert_false(try_all().hides_home);
}

static void
under_an_emulator_all_still_start(void **state)
{
    (void)state;
    hide_call(SYS_seccomp);
    assert_false(try_all().filters_calls);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(all_that_this_kernel_has_is_used),
        cmocka_unit_test(without_landlock_doctor_admits_what_tools_can_do),
        cmocka_unit_test(under_an_emulator_all_still_start)};
    return cmocka_run_group_tests(tests, set_up, tear_down);
}
