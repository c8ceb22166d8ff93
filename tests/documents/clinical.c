/* Goal: reports by WS/T 500 reach the import whole, however their hospital fills the template.
 * Method: documents in the forms that fillers of the template really give them, read by the
 * child process and by the import. */
#include "node/results/documents/open_io.h"
#include "tests/import/fixture.h"

/* The entries of a document, written piece by piece. */
struct entries {
    char text[12000];
    size_t count;
    bool grouped; /* each result in an organizer, else all one after another */
};

static void __attribute__((format(printf, 2, 3)))
add(struct entries *e, const char *format, ...)
{
    va_list list;
    va_start(list, format);
    int n = vsnprintf(e->text + e->count, sizeof e->text - e->count, format, list);
    va_end(list);
    assert_in_range(n, 0, sizeof e->text - e->count - 1);
    e->count += (size_t)n;
}

static void
add_element(struct entries *e, const char *number, const char *name, const char *more)
{
    const char *around = e->grouped ? "component" : "entry";
    add(e, "<%s><observation><code code='%s' displayName='%s'/>%s</observation></%s>", around,
        number, name, more, around);
}

/* An item with its result: a quantity, and a code that judges it or says it in words. */
static void
add_result(struct entries *e, const char *name, const char *judged, const char *quantity)
{
    char more[2000];
    add(e, e->grouped ? "<entry><organizer>" : "");
    snprintf(more, sizeof more,
             "<effectiveTime value='20261203'/><value>%s</value><entryRelationship>"
             "<observation><code code='DE04.50.134.00' displayName='标本类别'/><effectiveTime>"
             "<low value='20261203081500'/><high value='20261203090000'/></effectiveTime>"
             "<value>血清</value></observation></entryRelationship>",
             name);
    add_element(e, "DE04.30.019.00", "检验项目代码", more);
    if (judged != NULL) {
        snprintf(more, sizeof more, "<value code='1' displayName='%s'/>", judged);
        add_element(e, "DE04.30.017.00", "检验结果代码", more);
    }
    if (quantity != NULL) {
        snprintf(more, sizeof more,
                 "<value value='%s'/><entryRelationship><observation>"
                 "<code code='DE04.30.016.00'/><value>mmol/L</value></observation>"
                 "</entryRelationship><referenceRange><observationRange><value>"
                 "<low value='3.5'/><high value='5.3'/></value></observationRange>"
                 "</referenceRange>",
                 quantity);
        add_element(e, "DE04.30.015.00", "检验定量结果", more);
    }
    add(e, e->grouped ? "</organizer></entry>" : "");
}

static void
add_two_results(struct entries *e)
{
    add_result(e, "钾", "正常", "4.10");
    add_result(e, "钠", NULL, "140");
}

/* A document with these entries; `kind` is "C0007" or "C0006". */
static char *
document(const char *kind, const char *more_patient, const char *entries)
{
    char *text = malloc(20000);
    assert_non_null(text);
    int n = snprintf(
        text, 20000,
        "<?xml version='1.0' encoding='UTF-8'?><ClinicalDocument xmlns='urn:hl7-org:v3' "
        "xmlns:xsi='http://www.w3.org/2001/XMLSchema-instance'><id root='2.16.156.10011.1.1' "
        "extension='DOC1'/><code code='%s'/><title>%s</title><effectiveTime "
        "value='20261203110000'/><recordTarget><patientRole><id root='2.16.156.10011.1.33' "
        "extension='R1'/><id root='2.16.156.10011.1.24' extension='ORDER1'/><patient>%s"
        "<name>张建国</name><administrativeGenderCode code='1'/></patient></patientRole>"
        "</recordTarget><author><time value='20261203103000'/><assignedAuthor><assignedPerson>"
        "<name>李报告</name></assignedPerson></assignedAuthor></author><legalAuthenticator>"
        "<assignedEntity><assignedPerson><name>王审核</name></assignedPerson></assignedEntity>"
        "</legalAuthenticator><relatedDocument typeCode='RPLC'><parentDocument><id/>"
        "</parentDocument></relatedDocument><component><structuredBody><component><section>"
        "%s</section></component></structuredBody></component></ClinicalDocument>\n",
        kind, strcmp(kind, "C0006") == 0 ? "检查报告" : "检验报告", more_patient, entries);
    assert_in_range(n, 1, 19999);
    return text;
}

static const char card[] = "<id root='2.16.156.10011.1.3' extension='11010519491231002X'/>";
static const char map[] =
    "sender,system,local_code,item\nWST500,*,钾,LAB.K\nWST500,*,钠,LAB.NA\n";

static struct outcome
read_text(struct view text)
{
    char said[DOCUMENTS_SAID_CHARS];
    uint8_t *message;
    size_t count, refused;
    assert_true(documents_are(text));
    assert_int_equal(documents_read(text, &message, &count, &refused, said), STATUS_OK);
    struct outcome o = import_view((struct view){message, count}, map);
    free(message);
    return o;
}

static void
check_two_results(struct outcome *o)
{
    assert_int_equal(count_of(o, 0, "items"), 2);
    EXPECT(o, "0.report_id", "R1");
    EXPECT(o, "0.items.0.code", "LAB.K");
    EXPECT(o, "0.items.0.value", "4.10");
    EXPECT(o, "0.items.0.unit", "mmol/L");
    EXPECT(o, "0.items.1.code", "LAB.NA");
    EXPECT(o, "0.items.1.value", "140");
    EXPECT(o, "0.examined_at", "2026-12-03T08:15:00+08:00");
    EXPECT(o, "0.author", "李报告");
    EXPECT(o, "0.reviewer", "王审核");
}

static void
test_results_are_whole_in_groups_and_one_after_another(void **state)
{
    (void)state;
    for (size_t i = 0; i < 2; i++) {
        struct entries e = {.grouped = i == 0};
        add_two_results(&e);
        char *text = document("C0007", card, e.text);
        struct outcome o = read_text(text_view(text));
        check_two_results(&o);
        EXPECT(&o, "0.items.0.reference", "3.5-5.3");
        outcome_free(&o);
        free(text);
    }
}

static void
test_words_are_the_result_where_no_quantity_is(void **state)
{
    (void)state;
    struct entries e = {.grouped = true};
    add_result(&e, "尿隐血", "阴性", NULL);
    char *text = document("C0007", card, e.text);
    struct outcome o = read_text(text_view(text));
    EXPECT(&o, "0.items.0.value", "阴性");
    outcome_free(&o);
    free(text);
}

static void
test_findings_and_impression_come_whole(void **state)
{
    (void)state;
    struct entries e = {.count = 0};
    add_result(&e, "胸部CT平扫", NULL, NULL);
    add_element(&e, "DE04.50.131.00", "检查报告结果-客观所见",
                "<value>双肺纹理清晰。\n纵隔居中。</value>");
    add_element(&e, "DE04.50.131.00", "检查报告结果-主观提示",
                "<value>未见异常 &lt;5mm。</value>");
    char *text = document("C0006", card, e.text);
    struct outcome o = read_text(text_view(text));
    EXPECT(&o, "0.kind", "imaging");
    EXPECT(&o, "0.findings", "双肺纹理清晰。\n纵隔居中。");
    EXPECT(&o, "0.impression", "未见异常 <5mm。");
    outcome_free(&o);
    free(text);
}

static void
test_only_pathology_is_dated_by_its_specimen(void **)
{
    static const struct {
        const char *name, *sampled, *examined_at;
    } rows[] = {{"胸部CT平扫", "NA", "2026-12-03T09:30:00+08:00"},
                {"胸部CT平扫", "19000101", "2026-12-03T09:30:00+08:00"},
                {"头颅MRI平扫", "20261126080000", "2026-12-03T09:30:00+08:00"},
                {"胃镜活检", "20261126080000", "2026-11-26T08:00:00+08:00"},
                {"常规病理", "20261126080000", "2026-11-26T08:00:00+08:00"}};
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        char more[600];
        struct entries e = {.count = 0};
        snprintf(more, sizeof more,
                 "<effectiveTime value='20261203093000'/><value>%s</value><entryRelationship>"
                 "<observation><code code='DE04.50.134.00' displayName='标本类别'/>"
                 "<effectiveTime><low value='%s'/></effectiveTime><value/></observation>"
                 "</entryRelationship>",
                 rows[i].name, rows[i].sampled);
        add_element(&e, "DE04.30.019.00", "检查项目代码", more);
        add_element(&e, "DE04.50.132.00", "检查报告结果-主观提示", "<value>良性病变。</value>");

        char *text = document("C0006", card, e.text);
        struct outcome o = read_text(text_view(text));
        EXPECT(&o, "0.examined_at", rows[i].examined_at);
        outcome_free(&o);
        free(text);
    }
}

static void
test_the_card_of_a_guardian_is_not_the_patients(void **state)
{
    (void)state;
    struct entries e = {.count = 0};
    char patient[200];
    snprintf(patient, sizeof patient, "<guardian>%s</guardian>", card);
    add_two_results(&e);
    char *text = document("C0007", patient, e.text);
    struct outcome o = read_text(text_view(text));
    EXPECT(&o, "0.action", "hold");
    outcome_free(&o);
    free(text);
}

static void
test_documents_are_found_in_any_wrapping(void **state)
{
    (void)state;
    struct entries e = {.count = 0};
    add_two_results(&e);
    char *one = document("C0007", card, e.text);
    const struct {
        const char *before, *behind;
        size_t count;
    } forms[] = {{"\xEF\xBB\xBF", "", 1},
                 {one, "", 2},
                 {"<s:Envelope xmlns:s='urn:s'><d><![CDATA[", "]]></d></s:Envelope>", 1}};
    for (size_t i = 0; i < 3; i++) {
        char text[50000];
        snprintf(text, sizeof text, "%s%s%s", forms[i].before, one, forms[i].behind);
        struct outcome o = read_text(text_view(text));
        assert_int_equal(json_array_size(o.reports), forms[i].count);
        check_two_results(&o);
        outcome_free(&o);
    }
    free(one);
}

static void
test_what_is_no_report_is_refused_in_words(void **state)
{
    (void)state;
    char *deep = calloc(1, 400000), *other = document("C0001", card, "");
    assert_non_null(deep);
    strcpy(deep, "<ClinicalDocument>");
    for (size_t i = 0, n = strlen(deep); i < 100000; i++, n += 3) {
        memcpy(deep + n, "<a>", 3);
    }
    const struct {
        const char *text, *said;
        enum status st;
    } cases[] = {{"<!DOCTYPE a [<!ENTITY x SYSTEM 'file:///etc/passwd'>]>"
                  "<ClinicalDocument>&x;</ClinicalDocument>",
                  "DOCTYPE", STATUS_MALFORMED},
                 {deep, "within each other", STATUS_TOO_BIG},
                 {"<ClinicalDocument><id>", "well-formed", STATUS_MALFORMED},
                 {other, "C0007", STATUS_UNSUPPORTED}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char said[DOCUMENTS_SAID_CHARS];
        uint8_t *message;
        size_t count, refused;
        assert_int_equal(
            documents_read(text_view(cases[i].text), &message, &count, &refused, said),
            cases[i].st);
        assert_null(message);
        assert_non_null(strstr(said, cases[i].said));
    }
    assert_false(documents_are(text_view("<html>ClinicalDocu</html>")));
    free(other);
    free(deep);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_results_are_whole_in_groups_and_one_after_another),
        cmocka_unit_test(test_words_are_the_result_where_no_quantity_is),
        cmocka_unit_test(test_findings_and_impression_come_whole),
        cmocka_unit_test(test_only_pathology_is_dated_by_its_specimen),
        cmocka_unit_test(test_the_card_of_a_guardian_is_not_the_patients),
        cmocka_unit_test(test_documents_are_found_in_any_wrapping),
        cmocka_unit_test(test_what_is_no_report_is_refused_in_words),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
