/* Goal: the link to the images is kept however a sender writes it, with its password; what
 * opens nothing for other hospitals is no link; and no output or warning repeats what is secret
 * in it. Method: our own tables and messages, one way of writing each. */
#include "tests/import/fixture.h"

#define HEAD "检查号,身份证号,互认项目代码,检查结论,检查时间,"
#define ROW "E1,11010519491231002X,CT.CHEST.PLAIN,正常,2027-01-11 23:30,"
#define MESSAGE(obr18)                                                                         \
    "MSH|^~\\&|RIS|1|HIS|1|20240301||ORU^R01|1|P|2.5.1\r"                                      \
    "PID|1||11010519491231002X^^^^NNCHN||张晋\r"                                               \
    "OBR|1|Q1|CT77|CT.CHEST.PLAIN^胸部CT平扫|||20240301100000|||||||||||" obr18                \
    "||||20240301110000||CT|F\r"                                                               \
    "OBX|1|TX|CT.CHEST.PLAIN&IMP^印象||未见异常||||||F\r"

static char link_kept[LINK_CHARS_MAX + 200], findings_left[400];

static enum status
keep(void *user, const struct imported *n)
{
    snprintf(link_kept, sizeof link_kept, "%s", n->report->link);
    snprintf(findings_left, sizeof findings_left, "%s", n->report->findings);
    return fixture_report(user, n);
}

/* The link of the only report as it goes to be published.  Nothing that people or logs get to
 * see has the secret. */
static const char *
link_of(const char *text)
{
    struct outcome o = {json_array(), json_array(), json_array(), {0}};
    const struct import_options options = {.map = fixture_map(NULL),
                                           .institution = "h1",
                                           .offset_min = 480,
                                           .today = IDENTIFIER_ANY_DAY};
    const struct import_handler handler = {
        .user = &o, .report = keep, .problem = fixture_problem};
    assert_int_equal(import_bytes(&options, "file", text_view(text), &handler, &o.counts),
                     STATUS_OK);
    assert_int_equal(json_array_size(o.reports), 1);
    char *reports = json_dumps(o.reports, 0), *problems = json_dumps(o.problems, 0);
    assert_null(strstr(reports, "SECRET"));
    assert_null(strstr(problems, "SECRET"));
    free(reports);
    free(problems);
    outcome_free(&o);
    return link_kept;
}

static void
a_table_brings_links_in_many_ways(void **state)
{
    static const struct {
        const char *columns, *cells, *link;
    } cases[] = {
        {"影像链接", "https://p.cn/v?token=SECRET&x=1", "https://p.cn/v?token=SECRET&x=1"},
        {"云胶片二维码,备注", "x,y", ""},
        {"影像地址", "HTTP://10.1.2.3:8080/v;sid=SECRET", "http://10.1.2.3:8080/v;sid=SECRET"},
        {"云胶片", "请用微信扫码或访问https://p.cn/SECRET，提取码：SECRET1",
         "https://p.cn/SECRET\n提取码：SECRET1"},
        {"云胶片", "https://p.cn/SECRET提取码SECRET1", "https://p.cn/SECRET\n提取码SECRET1"},
        {"影像链接", "https://p.cn/v?name=张晋&k=SECRET",
         "https://p.cn/v?name=%E5%BC%A0%E6%99%8B&k=SECRET"},
        {"提取码,影像链接", "SECRET9,https://u:SECRET@p.cn/1",
         "https://u:SECRET@p.cn/1\nSECRET9"},
        {"影像可调阅,影像链接", "是,https://p.cn/SECRET", "https://p.cn/SECRET"},
        {"影像链接,影像二维码", "https://p.cn/SECRET,https://p.cn/SECRET",
         "https://p.cn/SECRET"},
        {"影像链接", "javascript:alert('SECRET')", ""},
        {"影像链接", "ftp://u:SECRET@p.cn/1", ""},
        {"影像链接", "\\\\pacs\\SECRET", ""},
        {"影像链接", "http://localhost/SECRET", ""},
        {"影像链接", "http://u:p@127.0.0.1:80/SECRET", ""},
        {"影像链接", "http://pacs01/SECRET", ""},
        {"影像链接", "http://", ""},
        {"影像链接", "有", ""},
        {"影像链接", "p.cn/v?token=SECRET", "http://p.cn/v?token=SECRET"},
        {"影像链接", "//10.1.2.3:8080/v?token=SECRET", "http://10.1.2.3:8080/v?token=SECRET"},
        {"影像链接", "https:\\\\p.cn/SECRET", "https://p.cn/SECRET"},
        {"影像链接", "http：//p.cn/SECRET", "http://p.cn/SECRET"},
        {"影像链接", " 'https://p.cn/SECRET' ", "https://p.cn/SECRET"},
        {"影像链接", "(见 https://p.cn/SECRET).", "https://p.cn/SECRET"},
        {"影像链接", "<a href=https://p.cn/v?a=1&amp;b=SECRET>影像</a>",
         "https://p.cn/v?a=1&b=SECRET"},
        {"影像链接", "https://p.cn/v?name=Zhang San&k=SECRET",
         "https://p.cn/v?name=Zhang%20San&k=SECRET"},
        {"影像链接", "https://p.cn/v?k=SECRET 密码 SECRET1&2",
         "https://p.cn/v?k=SECRET\n密码 SECRET1&2"},
        {"影像链接", "http://pacs01/SECRET;https://p.cn/SECRET2|https://q.cn/SECRET",
         "https://p.cn/SECRET2"},
        {"影像链接", "https://p.cn/go?to=https://q.cn/SECRET",
         "https://p.cn/go?to=https://q.cn/SECRET"},
        {"影像链接", "POST https://p.cn/SECRET", ""},
        {"影像链接", "<form action=https://p.cn/SECRET method=post>", ""},
    };
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char text[900];
        snprintf(text, sizeof text, HEAD "%s\n" ROW "%s\n", cases[i].columns, cases[i].cells);
        assert_string_equal(link_of(text), cases[i].link);
    }
}

static void
a_link_leaves_the_findings_and_nothing_else_does(void **state)
{
    static const struct {
        const char *findings, *link, *left;
    } cases[] = {
        {"双肺纹理清晰。影像链接：https://p.cn/SECRET", "https://p.cn/SECRET",
         "双肺纹理清晰。"},
        {"双肺纹理清晰。请扫码查看影像：https://p.cn/SECRET，提取码：SECRET1。心影不大。",
         "https://p.cn/SECRET\n提取码：SECRET1", "双肺纹理清晰。心影不大。"},
        {"影像见https://p.cn/SECRET提取码SECRET1左肺上叶结节8mm。",
         "https://p.cn/SECRET\n提取码SECRET1", "影像见左肺上叶结节8mm。"},
        {"左肺结节，胶片https://p.cn/SECRET，较前增大。", "https://p.cn/SECRET",
         "左肺结节，胶片，较前增大。"},
        {"双肺清晰。分类标准见https://guide.cn/lung", "",
         "双肺清晰。分类标准见https://guide.cn/lung"},
        {"双肺清晰。影像链接：http://localhost/x", "",
         "双肺清晰。影像链接：http://localhost/x"},
    };
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char text[900];
        snprintf(text, sizeof text, HEAD "检查所见\n" ROW "%s\n", cases[i].findings);
        assert_string_equal(link_of(text), cases[i].link);
        assert_string_equal(findings_left, cases[i].left);
    }
}

static void
a_message_brings_links_in_many_ways(void **state)
{
    static const struct {
        const char *text, *link;
    } cases[] = {
        {MESSAGE(
             "CT-7") "OBX|2|RP|X^any||https://p.cn/v?a=1\\T\\t=SECRET^^image^DICOM||||||F\r",
         "https://p.cn/v?a=1&t=SECRET"},
        {MESSAGE("CT-7") "OBX|2|RP|X^any||https://p.cn/v?a=1&t=SECRET||||||F\r",
         "https://p.cn/v?a=1&t=SECRET"},
        {MESSAGE("CT-7") "OBX|2|ST|Q^胶片二维码||https://p.cn/SECRET||||||F\r"
                         "OBX|3|ST|Q2^提取码||SECRET2||||||F\r",
         "https://p.cn/SECRET\nSECRET2"},
        {MESSAGE("CT-7") "OBX|2|RP|X^any||10.1.2.3:8080/v?t=SECRET||||||F\r",
         "http://10.1.2.3:8080/v?t=SECRET"},
        {MESSAGE("https://p.cn/?sid=SECRET"), "https://p.cn/?sid=SECRET"},
        {MESSAGE("CT-7|https://p.cn/?sid=SECRET"), "https://p.cn/?sid=SECRET"},
        {MESSAGE("CT-7"), ""},
    };
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        assert_string_equal(link_of(cases[i].text), cases[i].link);
    }
}

static void
a_link_says_how_long_the_images_are_there(void **state)
{
    (void)state;
    struct outcome o =
        run(HEAD "影像链接,影像有效期至\n" ROW "https://p.cn/1,2028/1/31 10:00\n");
    EXPECT(&o, "0.imaging.images.until", "2028-01-31");
    EXPECT(&o, "0.imaging.images.by", "link");
    EXPECT(&o, "0.link", "https://p.cn/…");
    outcome_free(&o);
    o = run(HEAD "影像可调阅\n" ROW "是\n");
    EXPECT(&o, "0.imaging.images.by", "words");
    outcome_free(&o);
    o = run(HEAD "影像链接\n" ROW "http://pacs01/1\n"); /* nobody else can open it */
    assert_true(json_is_null(json_object_get(
        json_object_get(json_object_get(json_array_get(o.reports, 0), "imaging"), "images"),
        "value")));
    assert_true(warned(&o, 0, "opens only in the hospital"));
    outcome_free(&o);
}

static void
a_link_has_a_limit_of_length(void **state)
{
    (void)state;
    static char text[LINK_CHARS_MAX + 600];
    for (int over = 0; over < 2; over++) {
        int n = LINK_CHARS_MAX - 13 + over;
        snprintf(text, sizeof text, HEAD "影像链接\n" ROW "https://p.cn/%0*d\n", n, 7);
        assert_int_equal(strlen(link_of(text)), over ? 0 : LINK_CHARS_MAX);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_table_brings_links_in_many_ways),
        cmocka_unit_test(a_link_leaves_the_findings_and_nothing_else_does),
        cmocka_unit_test(a_message_brings_links_in_many_ways),
        cmocka_unit_test(a_link_says_how_long_the_images_are_there),
        cmocka_unit_test(a_link_has_a_limit_of_length),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
