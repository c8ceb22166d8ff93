/* Goal: render_slice gives the pixels of dcmj2pnm with its whole dictionary, for every encoding
 * and every attribute that changes a picture, and says how large the picture is.
 * Method: dcmtk's tools derive files from a synthetic slice, and djpeg decodes both pictures.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <unistd.h>

#include <cmocka.h>
#include <glob.h>
#include <signal.h>
#include <sys/resource.h>

#include "node/exchange/images/dicom.h"
#include "node/exchange/images/geometry.h"
#include "node/exchange/images/packed_slice_io.h"
#include "node/exchange/images/plain_slice_io.h"
#include "node/exchange/images/render_io.h"
#include "node/exchange/images/scratch_io.h"

#define PYDICOM "/usr/lib/python3/dist-packages/pydicom/data"
#define SET "dcmodify -nb f "
#define NESTED SET "-i '(0008,1140)[1].(0040,a170)[0].(0028,1050)=7'"
#define REPLACE(from, to) "LC_ALL=C sed -i 's/" from "/" to "/' f"
#define IMPLICIT " && dcmconv +ti f f"
#define OVERLAY                                                                                \
    SET "-i 6002,0010=8 -i 6002,0011=8 -i 6002,0040=G -i '6002,0050=1\\1' -i 6002,0100=1 "     \
        "-i 6002,0102=0 -i '6002,3000=ffff\\ffff\\ffff\\ffff'"

__attribute__((format(printf, 1, 2))) static bool
shell(const char *format, ...)
{
    char command[1000];
    va_list args;
    va_start(args, format);
    vsnprintf(command, sizeof command, format, args);
    va_end(args);
    return system(command) == 0; /* NOLINT(cert-env33-c): the commands are this file's own */
}

static struct render_source
open_derived(const char *recipe)
{
    struct render_source s = {0};
    assert_true(shell("cp 00001.dcm f && %s", recipe));
    render_open_own(&s, fopen("f", "r"));
    return s;
}

static void
draw_ours(struct render_source *s, struct images_window window)
{
    struct dcmtk_output out = {0};
    assert_int_equal(render_slice(s, 1, window, &out.bytes, &out.count), IMAGES_SHOWN);
    FILE *ours = fopen("ours", "w");
    assert_int_equal(fwrite(out.bytes, 1, out.count, ours), out.count);
    assert_int_equal(fclose(ours), 0);
    free(out.bytes);
}

static void
every_file_is_drawn_as_dcmtk_draws_it(void **state)
{
    static const struct {
        bool is_plain;
        const char *recipe;
    } files[] = {{true, "true"},
                 {true, "true" IMPLICIT},
                 {true, SET "-m 0028,0103=1 -m 0028,0101=11 -m 0028,0102=10 -m 0028,1052=0"},
                 {false, SET "-m 0028,0101=12"},
                 {false, SET "-m 0028,1053=2"},
                 {false, SET "-m 0028,0004=MONOCHROME1"},
                 {false, SET "-i 2050,0020=INVERSE" IMPLICIT},
                 {false, SET "-i 0028,1056=SIGMOID" IMPLICIT},
                 {false, OVERLAY IMPLICIT},
                 {false, "dcmconv +p 256 0 f f"},
                 {false, "dcmconv +tb f f"},
                 {false, "dcmcrle f f"}};
    (void)state;
    for (size_t i = 0; i < sizeof files / sizeof *files; i++) {
        const struct images_window window = {i % 2 == 0 ? 0 : -600, i % 2 == 0 ? 0 : 1500};
        struct render_source s = open_derived(files[i].recipe);
        struct dcmtk_output out = {0};
        assert_int_equal(
            plain_slice_draw(fileno(s.file), s.data_set, (struct images_window){40, 400}, &out),
            files[i].is_plain);
        free(out.bytes);
        draw_ours(&s, window);
        if (!shell("dcmj2pnm +oj +Jq 85 %s f | djpeg >theirs && djpeg ours | cmp - theirs",
                   window.width > 0 ? "+Ww -600 1500" : "+Wi 1")) {
            fail_msg("other pixels after %s", files[i].recipe);
        }
        render_open(&s, NULL);
    }
}

/* Each file has the stored values of the original, whose window in them is 1040/400. */
static void
a_small_slope_loses_no_shade(void **state)
{
    static const char *const files[][2] = {
        {"-m 0028,1053=6e-08 -e 0028,1050 -e 0028,1051", "+Wm"},
        {"-m 0028,1053=0.0012 -m 0028,1050=1.2474 -m 0028,1051=0.4788", "+Wi 1"},
        {"-m 0028,1053=0.01 -m 0028,1050=10.895 -m 0028,1051=4.99", "+Wi 1"},
        {"-m 0028,1053=0.01 -m 0028,1050=10.395 -m 0028,1051=3.99 -i 0028,1056=LINEAR_EXACT",
         "+Wi 1"}};
    (void)state;
    for (size_t i = 0; i < sizeof files / sizeof *files; i++) {
        char recipe[200];
        snprintf(recipe, sizeof recipe, SET "-m 0028,1052=0 %s", files[i][0]);
        struct render_source s = open_derived(recipe);
        draw_ours(&s, (struct images_window){0, 0});
        if (!shell(
                "dcmj2pnm +oj +Jq 85 %s 00001.dcm | djpeg >theirs && djpeg ours | cmp - theirs",
                files[i][1])) {
            fail_msg("other pixels after %s", recipe);
        }
        render_open(&s, NULL);
    }
}

static void
expect_size(const char *recipe, const char *expected)
{
    struct render_source s = open_derived(recipe);
    json_auto_t *facts = geometry_facts(s.data_set, 1);
    const json_t *size = json_object_get(facts, "size_mm");
    char text[60];
    snprintf(text, sizeof text, "%g x %g%s", json_number_value(json_array_get(size, 0)),
             json_number_value(json_array_get(size, 1)),
             json_flag(facts, "at_detector") ? " at the detector" : "");
    assert_string_equal(text, expected);
    render_open(&s, NULL);
}

static void
only_a_spacing_gives_a_size(void **state)
{
    (void)state;
    expect_size(SET "-m '0028,0030=0.5\\0.25'" IMPLICIT, "16 x 32");
    expect_size(SET "-e 0028,0030 -i '0018,1164=2\\2'", "128 x 128 at the detector");
    expect_size(SET "-e 0028,0030 -i '0028,0034=1\\2'", "0 x 0");
}

/* This number grows with every program that has run. */
static long
faults_of_children(void)
{
    struct rusage used;
    assert_int_equal(getrusage(RUSAGE_CHILDREN, &used), 0);
    return used.ru_minflt;
}

/* Return whether a file is read in place.  If so, it must give the picture and the facts that
 * it gives with dcmdump's header. */
static bool
compare_readers(const char *path)
{
    struct render_source own = {0}, foreign = {0};
    struct dcmtk_output ours = {0}, theirs = {0};
    const struct images_window window = {0, 0};
    const long before = faults_of_children();
    render_open_own(&own, fopen(path, "r"));
    const bool is_in_place = faults_of_children() == before;

    if (is_in_place) {
        render_open(&foreign, fopen(path, "r"));
        assert_true(faults_of_children() > before);
        for (enum dicom_tag tag = 0; tag < TAG_COUNT; tag++) {
            const json_t *values = dicom_values(own.data_set, tag);
            if (values != NULL && !json_equal(values, dicom_values(foreign.data_set, tag))) {
                fail_msg("%s: the readers differ in %s", path, dicom_tag(tag));
            }
        }
        assert_int_equal(render_slice(&own, 1, window, &ours.bytes, &ours.count),
                         render_slice(&foreign, 1, window, &theirs.bytes, &theirs.count));
        assert_int_equal(ours.count, theirs.count);
        assert_memory_equal(ours.bytes, theirs.bytes, ours.count);
    }

    free(ours.bytes);
    free(theirs.bytes);
    render_open(&own, NULL);
    render_open(&foreign, NULL);
    return is_in_place;
}

static void
a_plain_slice_starts_no_program(void **state)
{
    struct render_source s = {0};
    const long before = faults_of_children();
    (void)state;
    render_open_own(&s, fopen("00001.dcm", "r"));
    draw_ours(&s, (struct images_window){0, 0});
    assert_int_equal(faults_of_children(), before);
    render_open(&s, NULL);
}

/* Return whether the file `f` is drawn without a program.  Either way, it must have the pixels
 * that dcmtk gives after the command `decoder`. */
static bool
compare_decoders(const char *decoder, const char *recipe)
{
    struct render_source s = {0};
    assert_true(shell("cp 00001.dcm f && %s", recipe));
    const long before = faults_of_children();
    render_open_own(&s, fopen("f", "r"));
    draw_ours(&s, (struct images_window){0, 2000});
    const bool has_no_program = faults_of_children() == before;
    render_open(&s, NULL);

    if (!shell("%s f g && dcmj2pnm +oj +Jq 85 +Ww 0 2000 g | djpeg >theirs && "
               "djpeg ours | cmp - theirs",
               decoder)) {
        fail_msg("other pixels after %s", recipe);
    }
    return has_no_program;
}

#define SIGNED SET "-m 0028,0103=1 -m 0028,0101=11 -m 0028,0102=10 -m 0028,1052=0 && "
/* An icon with the slice's own size, whose Pixel Data comes first and is compressed too. */
#define LOSSY_2000 "gdcmconv --j2k --lossy --irreversible -r 5 f f >/dev/null 2>&1"
/* This icon has the slice's own size but other samples, and is compressed with it. */
#define ICON                                                                                   \
    "tail -c +101 00001.dcm | head -c 8192 >z && i='(0088,0200)[0].(' && " SET                 \
    "-i $i'0028,0002)'=1 -i $i'0028,0004)'=MONOCHROME2 -i $i'0028,0010)'=64 "                  \
    "-i $i'0028,0011)'=64 -i $i'0028,0100)'=16 -i $i'0028,0101)'=16 -i $i'0028,0102)'=15 "     \
    "-i $i'0028,0103)'=0 -if $i'7fe0,0010)'=z && "
/* This makes the first half of the samples an oblong image. */
#define OBLONG "head -c 4096 samples >z && " SET "-m 0028,0010=32 -mf 7fe0,0010=z && "

static void
only_an_ordinary_compressed_slice_starts_no_program(void **state)
{
    static const struct {
        bool is_ordinary;
        const char *decoder, *recipe;
    } files[] = {
        {true, "cp", "dcmcjpeg f f"},
        {true, "cp", "dcmcjpeg +el +sv 5 f f"},
        {true, "cp", OBLONG "dcmcjpeg +el +sv 6 +fs 1 f f"},
        {true, "cp", SIGNED "gdcmconv --jpeg f f"},
        {true, "cp", ICON "dcmcjpeg -e f f"},
        {false, "cp", "dcmcjpeg +el +pt 1 f f"},
        {false, "cp", "dcmcjpeg +p 256 0 f f"},
        {true, "dcmdjpls", OBLONG "dcmcjpls +fs 1 f f"},
        {true, "dcmdjpls", "dcmcjpls +en f f"},
        {true, "dcmdjpls", SIGNED "gdcmconv --jpegls f f"},
        {false, "dcmdjpls", SET "-m 0028,1053=2 && dcmcjpls f f"},
        {true, "gdcmconv --raw", OBLONG "gdcmconv --j2k f f"},
        {true, "gdcmconv --raw", SET "-m 0028,0103=1 && " LOSSY_2000},
        {true, "gdcmconv --raw", SET "-m 0028,0101=12 -m 0028,0102=11 && " LOSSY_2000},
        {false, "gdcmconv --raw", SET "-m 0028,0101=11 -m 0028,0102=10 && " LOSSY_2000},
        {false, "gdcmconv --raw", SIGNED LOSSY_2000},
        {false, "gdcmconv --raw", "gdcmconv --j2k f f && " SET "-m 0028,0103=1"},
        {false, "gdcmconv --raw", SET "-m 0028,0004=MONOCHROME1 && gdcmconv --j2k f f"}};
    (void)state;
    assert_true(shell("tail -c 8192 00001.dcm >samples"));
    for (size_t i = 0; i < sizeof files / sizeof *files; i++) {
        if (compare_decoders(files[i].decoder, files[i].recipe) != files[i].is_ordinary) {
            fail_msg("the wrong decoder took the file after %s", files[i].recipe);
        }
    }
}

/* This cuts the only tile-part into three, each of which claims that there are two. */
#define MISCOUNT                                                                               \
    "python3 -c \"import struct as s; b = open('f', 'rb').read(); start = "                    \
    "b.index(b'\\xff\\x4f\\xff\\x51'); "                                                       \
    "at = b.index(b'\\xff\\x90\\0\\n', start); end = at + s.unpack_from('>I', b, at + 6)[0]; " \
    "d = b[at + 14:end]; n = len(d) // 3; "                                                    \
    "parts = b''.join(s.pack('>HHHIBBH', 0xff90, 10, 0, 14 + len(p), i, 2, 0xff93) + p for "   \
    "i, p in enumerate((d[:n], d[n:2 * n], d[2 * n:]))); "                                     \
    "size = s.pack('<I', s.unpack_from('<I', b, start - 4)[0] + 28); "                         \
    "open('f', 'wb').write(b[:start - 4] + size + b[start:at] + parts + b[end:])\""

static void
a_slice_with_a_miscounted_tile_part_keeps_its_detail(void **state)
{
    (void)state;
    assert_true(compare_decoders("cp 00001.dcm g && true", "gdcmconv --j2k f f && " MISCOUNT));
}

/* Each of these decodes without an error, but would show shifted rows or undefined samples. */
static void
a_slice_that_contradicts_its_header_is_not_decoded(void **state)
{
    static const char *const encoders[] = {"dcmcjpeg", "dcmcjpls", "gdcmconv --j2k"};
    static const char *const changes[] = {"-m 0028,0010=128", "-m 0028,0011=128"};
    (void)state;
    for (size_t i = 0; i < sizeof encoders / sizeof *encoders; i++) {
        for (size_t k = 0; k < sizeof changes / sizeof *changes; k++) {
            char recipe[100];
            struct dcmtk_output out = {.most = IMAGES_PICTURE_BYTES_MAX};
            snprintf(recipe, sizeof recipe, "%s f f && " SET "%s", encoders[i], changes[k]);
            struct render_source s = open_derived(recipe);
            assert_false(packed_slice_draw(fileno(s.file), s.data_set,
                                           (struct images_window){40, 400}, &out));
            render_open(&s, NULL);
        }
    }
}

/* This also shows that no decoder runs in this process.  The forker is its only child. */
static void
dcmtk_draws_after_the_death_of_the_forker(void **state)
{
    char path[60];
    int forker = 0;
    (void)state;
    snprintf(path, sizeof path, "/proc/self/task/%d/children", (int)getpid());
    FILE *children = fopen(path, "r");
    assert_int_equal(fscanf(children, "%d", &forker), 1);
    assert_int_equal(fclose(children), 0);
    assert_true(forker > 0);
    assert_int_equal(kill(forker, SIGKILL), 0);

    assert_false(compare_decoders("cp", "dcmcjpeg f f"));
    assert_false(compare_decoders("dcmdjpls", "dcmcjpls f f"));
    assert_false(compare_decoders("gdcmconv --raw", "gdcmconv --j2k f f"));
}

static void
only_an_ordinary_header_is_read_in_place(void **state)
{
    static const struct {
        const char *name;
        bool is_in_place;
        const char *recipe;
    } files[] = {
        {"a window inside a sequence", true, NESTED},
        {"sequences of undefined length", true, NESTED " && dcmconv -e f f"},
        {"the same without VRs", true, NESTED " && dcmconv -e +ti f f"},
        {"a long header", true, "head -c 200000 /dev/zero >z && " SET "-if 0042,0011=z"},
        {"padded and empty values", true, SET "-m '0028,1050= 40 \\50' -i 0018,0050="},
        {"lossless JPEG", true, "dcmcjpeg f f"},
        {"big endian", false, "dcmconv +tb f f"},
        {"deflated", false, "dcmconv +td f f"},
        {"no preamble", false, "dcmconv -F f f"},
        {"an overlay", false, OVERLAY},
        {"a look-up table", false, SET "-i '(0028,3010)[0].(0028,3003)=X'"},
        {"a decimal comma", false, SET "-m 0028,1050=40,5"},
        {"an unexpected VR", false, REPLACE("P\\x10DS", "P\\x10FL")},
        {"an unknown VR", false, REPLACE("\\x00PN", "\\x00ZZ")},
        {"a repeated attribute", false, REPLACE("Q\\x10DS", "P\\x10DS")},
        {"a cut header", false, "truncate -s 500 f"},
        {"an empty file", false, "truncate -s 0 f"}};
    (void)state;
    for (size_t i = 0; i < sizeof files / sizeof *files; i++) {
        assert_true(shell("cp 00001.dcm f && %s", files[i].recipe));
        if (compare_readers("f") != files[i].is_in_place) {
            fail_msg("the wrong reader took %s", files[i].name);
        }
    }
}

static void
both_readers_agree_on_the_files_of_pydicom(void **state)
{
    glob_t found;
    size_t in_place = 0;
    (void)state;
    assert_int_equal(glob(PYDICOM "/*_files/*.dcm", 0, NULL, &found), 0);
    for (size_t i = 0; i < found.gl_pathc; i++) {
        in_place += compare_readers(found.gl_pathv[i]);
    }
    print_message("%zu of %zu files were read in place\n", in_place, found.gl_pathc);
    assert_true(in_place >= 20);
    globfree(&found);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_file_is_drawn_as_dcmtk_draws_it),
        cmocka_unit_test(a_small_slope_loses_no_shade),
        cmocka_unit_test(a_plain_slice_starts_no_program),
        cmocka_unit_test(only_an_ordinary_header_is_read_in_place),
        cmocka_unit_test(both_readers_agree_on_the_files_of_pydicom),
        cmocka_unit_test(only_a_spacing_gives_a_size),
        cmocka_unit_test(only_an_ordinary_compressed_slice_starts_no_program),
        cmocka_unit_test(a_slice_with_a_miscounted_tile_part_keeps_its_detail),
        cmocka_unit_test(a_slice_that_contradicts_its_header_is_not_decoded),
        cmocka_unit_test(dcmtk_draws_after_the_death_of_the_forker)};
    char folder[SCRATCH_PATH_CHARS];
    if (!shell("{ %s; } >/dev/null", "command -v dcmj2pnm && command -v gdcmconv && command -v "
                                     "djpeg && test -d " PYDICOM)) {
        puts("SKIPPED: no dcmj2pnm, gdcmconv, djpeg or pydicom");
        return 77;
    }
    if (!scratch_folder(folder) ||
        !shell("python3 tests/e2e/lib/dicom.py %s slices=1 noise=300", folder) ||
        chdir(folder) != 0) {
        return 1;
    }
    packed_slice_start();
    const int failed = cmocka_run_group_tests(tests, NULL, NULL);
    scratch_remove(folder);
    return failed;
}
