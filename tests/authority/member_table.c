/* Goal: a table of hospitals as people keep it says the same as a source in YAML, and changes
 * nobody whom it does not mean.
 * Method: lists as they are typed, beside the members document that they change. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "tests/authority/fixture.h"

static void
test_a_table_of_members_says_the_same_as_yaml(void **state)
{
    (void)state;
    unlink(in_folder("network-keys-yx.cn"));
    put_join("h1.join", "h1", "yx.cn", 1);
    put_join("h2.join", "h2", "yx.cn", 2);
    put("t.csv",
        "join,name,level,assessed,alliances,roles,listings,network_key,grade,ownership,"
        "territory,addresses,linked\n"
        "h1.join,First,tertiary,yes,a:city_group;b:other,witness;hospital,"
        "p-1:listed:2024-01-01;p-1:suspended:2025-01-01:2025-02-01:late,no,A,public,420581,"
        "tcp://10.0.0.1:7,yx.cn/h1/pub/0a1b2c3d\n"
        "h2.join,,,no,none,hospital,none,no\n");
    put("t.yaml", HEAD "csv: t.csv\n");
    put("y.yaml",
        HEAD "members:\n  - join: h1.join\n    name: First\n    level: tertiary\n"
             "    assessed: yes\n    alliances: [{id: a, kind: city_group}, {id: b, "
             "kind: other}]\n    roles: [hospital, witness]\n    listings:\n"
             "      - {pack: p-1, status: listed, from: 2024-01-01}\n"
             "      - {pack: p-1, status: suspended, from: 2025-01-01, to: 2025-02-01, "
             "reason: late}\n    network_key: no\n    grade: A\n    ownership: public\n"
             "    territory: 420581\n    addresses: [tcp://10.0.0.1:7]\n"
             "    linked: [yx.cn/h1/pub/0a1b2c3d]\n"
             "  - join: h2.join\n    assessed: no\n    roles: [hospital]\n"
             "    alliances_known: yes\n    listings_known: yes\n    network_key: no\n");
    struct fixture_doc table = build(CHARTER_MEMBERS, "t.yaml", FIXTURE_NOW, false);
    struct fixture_doc yaml = build(CHARTER_MEMBERS, "y.yaml", FIXTURE_NOW, false);
    assert_true(same_row(&table, &yaml, "h1"));
    assert_true(same_row(&table, &yaml, "h2"));
    struct charter *c = charter_of(&table);
    const Hr__MemberRow *h1 = charter_member(c, "h1"), *h2 = charter_member(c, "h2");
    assert_int_equal(h1->n_listings, 2);
    assert_string_equal(h1->listings[0]->pack, "p-1");
    assert_string_equal(h1->listings[1]->pack, "p-1");
    assert_string_equal(h1->listings[1]->reason, "late");
    assert_true(h2->alliances_known && h2->n_alliances == 0);
    assert_true(h2->listings_known && h2->n_listings == 0);
    assert_int_equal(h2->assessed, 2);
    assert_string_equal(h2->name, "A Hospital"); /* from the join file */
    assert_string_equal(h2->addresses[0], "tcp://127.0.0.1:7001");
    charter_free(c);
    fixture_doc_free(&table);
    fixture_doc_free(&yaml);
}

/* The members of `previous`, changed by a table. */
static enum status
add_table(const struct fixture_doc *previous, const char *table, struct fixture_doc *out)
{
    put_bytes("p.charter", previous->file, previous->file_count);
    put("add.csv", table);
    struct charter_source_options o = {.kind = CHARTER_MEMBERS,
                                       .table = true,
                                       .path = in_folder("add.csv"),
                                       .previous = in_folder("p.charter"),
                                       .network = "yx.cn",
                                       .version = "2",
                                       .valid_days = "30",
                                       .now_s = FIXTURE_NOW + 60,
                                       .adds = true,
                                       .home = folder};
    memset(out, 0, sizeof *out);
    return charter_source_build(&o, &out->file, &out->file_count, error);
}

static void
test_a_table_takes_a_member_off_all_lists(void **state)
{
    (void)state;
    unlink(in_folder("network-keys-yx.cn"));
    put_join("h1.join", "h1", "yx.cn", 1);
    put("m.yaml",
        HEAD "members:\n" MEMBER(
            "h1.join") "    alliances: [{id: a, kind: other}]\n"
                       "    listings: [{pack: p-1, status: listed, from: 2024-01-01}]\n");
    struct fixture_doc first = build(CHARTER_MEMBERS, "m.yaml", FIXTURE_NOW, false), next;
    if (add_table(&first, "institution,listings\nh1,none\n", &next) != STATUS_OK) {
        fail_msg("%s", error);
    }
    fixture_decode(&next);
    struct charter *c = charter_of(&next);
    const Hr__MemberRow *h1 = charter_member(c, "h1");
    assert_true(h1->listings_known && h1->n_listings == 0);
    assert_int_equal(h1->n_alliances, 1);
    charter_free(c);
    fixture_doc_free(&next);
    fixture_doc_free(&first);
}

static void
test_a_table_changes_neither_of_two_members_with_one_name(void **state)
{
    (void)state;
    unlink(in_folder("network-keys-yx.cn"));
    put_join("h1.join", "h1", "yx.cn", 1);
    put_join("h2.join", "h2", "yx.cn", 2);
    put("m.yaml", HEAD "members:\n" MEMBER("h1.join") MEMBER("h2.join"));
    struct fixture_doc first = build(CHARTER_MEMBERS, "m.yaml", FIXTURE_NOW, false), next;
    assert_int_equal(add_table(&first, "name,level\nA Hospital,tertiary\n", &next),
                     STATUS_MALFORMED);
    assert_non_null(strstr(error, "add.csv:2: two members are called 'A Hospital'"));
    assert_int_equal(
        add_table(&first, "institution,name,level\nh1,A Hospital,tertiary\n", &next),
        STATUS_OK);
    fixture_doc_free(&first);
    free(next.file);
}

/* Lists had a telephone long before anybody read it: none of them is refused for it. */
static void
test_a_telephone_of_a_list_is_kept_if_it_can_be_called(void **state)
{
    (void)state;
    static const struct {
        const char *table, *telephone, *said;
    } lists[] = {
        {"医院名称,联系电话\nA Hospital,0717-1234567\n", "0717-1234567", ""},
        {"医院名称,等级\nA Hospital,三甲\n", "0717-1234567", ""},
        {"医院名称,电话\nA Hospital,1.38E+10\n", "0717-1234567",
         "add.csv:2: the telephone was shortened"},
        {"医院名称,电话\nA Hospital,（无）\n", "0717-1234567", ""},
        {"医院名称,电话\nA Hospital,\"7654321\n（检验科）\"\n", "7654321 （检验科）", ""},
        {"name,telephone\nA Hospital,-\n", "", ""}};
    unlink(in_folder("network-keys-yx.cn"));
    put_join("h1.join", "h1", "yx.cn", 1);
    put("m.yaml", HEAD "members:\n" MEMBER("h1.join"));
    struct fixture_doc before = build(CHARTER_MEMBERS, "m.yaml", FIXTURE_NOW, false), next;
    for (size_t i = 0; i < sizeof lists / sizeof *lists; i++) {
        if (add_table(&before, lists[i].table, &next) != STATUS_OK ||
            strstr(error, lists[i].said) == NULL) {
            fail_msg("%s: %s", lists[i].table, error);
        }
        fixture_decode(&next);
        struct charter *c = charter_of(&next);
        assert_string_equal(charter_member(c, "h1")->telephone, lists[i].telephone);
        charter_free(c);
        fixture_doc_free(&before);
        before = next;
    }
    fixture_doc_free(&before);
}

static void
test_the_heading_of_consortia_implies_their_kind(void **state)
{
    static const char *const refused[] = {"医院名称,医联体\nA Hospital,城东医联体\n",
                                          "医院名称,医共体\nA Hospital,是\n",
                                          "医院名称,医共体\nA Hospital,成员单位\n"};
    static const char *const taken[][2] = {
        {"医院名称,所属医共体\nA Hospital,城东医共体\n", "county_group"},
        {"医院名称,医共体\nA Hospital,城东医共体:other\n", "other"},
        {"医院名称,医共体\nA Hospital,无\n", NULL}};
    (void)state;
    unlink(in_folder("network-keys-yx.cn"));
    put_join("h1.join", "h1", "yx.cn", 1);
    put("m.yaml", HEAD "members:\n" MEMBER("h1.join"));
    struct fixture_doc first = build(CHARTER_MEMBERS, "m.yaml", FIXTURE_NOW, false), next;
    for (size_t i = 0; i < sizeof refused / sizeof *refused; i++) {
        assert_int_equal(add_table(&first, refused[i], &next), STATUS_MALFORMED);
        assert_non_null(strstr(error, "is not a name with its kind"));
    }
    for (size_t i = 0; i < sizeof taken / sizeof *taken; i++) {
        assert_int_equal(add_table(&first, taken[i][0], &next), STATUS_OK);
        fixture_decode(&next);
        struct charter *c = charter_of(&next);
        const Hr__MemberRow *member = charter_member(c, "h1");
        assert_int_equal(member->n_alliances, taken[i][1] != NULL);
        if (taken[i][1] != NULL) {
            assert_string_equal(member->alliances[0]->id, "城东医共体");
            assert_string_equal(member->alliances[0]->kind, taken[i][1]);
        }
        charter_free(c);
        fixture_doc_free(&next);
    }
    fixture_doc_free(&first);
}

/* Lists as offices type them: what a word means is understood, or shown with those that would
 * do. */
static void
test_a_list_of_hospitals_is_read_as_it_is_typed(void **state)
{
    (void)state;
    static const struct {
        const char *table, *level, *grade, *ownership;
    } good[] = {
        {"医院名称,医院等级\nA  Hospital,三甲\n合计：1家,\n", "tertiary", "A", ""},
        {"序号,单位名称,医院等级,医院性质,电话\n1,A Hospital,二级甲等医院,公立医院,1\n",
         "secondary", "A", "public"},
        {"某县医院名单\n医院名称（全称）,等级,等次,性质\nA "
         "Hospital,二级,乙等,民营\n制表人：张三,,,\n",
         "secondary", "B", "private"},
        {"机构代码,医院名称,等级\nＨ１,A Hospital,未评级\n", "none", "", ""},
        {"医院名称，医院等级\nA Hospital，一级\n", "primary", "", ""},
        {"机构代码,角色\nh1,医院、见证机构\n", "", "", ""},
        /* Headings in two rows, a group, a heading that nobody reads, who signed. */
        {"序号,医院名称,基本情况,,分管领导\n,,等级,经济类型,\n一、市级,,,,\n"
         "1,A Hospital,III级甲等,国有,张\n,某县卫健局,,,\n,2026年3月5日,,,\n",
         "tertiary", "A", "public"},
        {"序号,医院名称\n（二）三级乙等医院（1家）,\n1,A Hospital\n", "tertiary", "B", ""},
        {"医院名称\n民营医院\n二级医院\nA Hospital\n", "secondary", "", "private"},
        {"\x10一级\n医院名称\nB Hospital\n\x10三甲\n医院名称\nA Hospital\n", "tertiary", "A",
         ""},
        {"医院名称,等级\nA Hospital,三级未定等\n", "tertiary", "none", ""},
        {"机构代码,医院名称,等级\nh 1,A Hospital,2级B\n", "secondary", "B", ""}};
    static const char *const bad[][2] = {
        {"医院名称,医院等级\nA Hospital,甲级\n",
         "add.csv:2: '甲级' in column '医院等级' is not"},
        {"机构代码,医院名称\nh1,B Hospital\n", "add.csv:2: h1 is the code of 'A Hospital'"},
        {"医院名称,医院等级\nC Hospital,三甲\n", "no member is called 'C Hospital'"},
        {"医院名称,医院等级\nC Hospital,\nA Hospital,三甲\n", "add.csv:2: no member is called"},
        {"医院名称,医院等极\nA Hospital,三甲\n", "'医院等极' (column 2); if you mean 医院等级"},
        {"医院名称,医院等级\nA Hospital,三甲\nA Hospital,二甲\n", "h1 is named a second time"},
        {"医院名称,等级,备注\nA Hospital,三甲,已退出\n", "'已退出' may change who is a member"},
        {"暂停互认医院名单\n医院名称,等级\nA Hospital,三甲\n",
         "add.csv:1: '暂停互认医院名单' may"},
        {"医院名称,等级,备注\nA Hospital,三甲,筹建\n", "'筹建' may change"},
        {"医院名称,等级,去向\nA Hospital,三甲,并入总院\n", "'去向：并入总院' may change"},
        {"医院名称,等级\n二、候补机构,\nA Hospital,三甲\n", "'二、候补机构' may change"},
        {"医院名称,等级\nA Hospital,三甲\n注：自明年起执行,\n", "'注：自明年起执行' may"},
        {"\x10名单\n医院名称,等级\nA Hospital,三甲\n\x10*须知\n缓一缓\n", "'须知 缓一缓' may"},
        {"医院名称,等级（拟申报）\nA Hospital,三甲\n", "may change who is a member"},
        {"医院名称,医院名称\nA Hospital,B Hospital\n", "side by side"},
        {"机构代码,等级\n4.20581E+08,三甲\n", "was shortened by Excel"},
        {"机构代码,等级\n420581001000000000,三甲\n", "ends in zeros, because Excel"}};
    unlink(in_folder("network-keys-yx.cn"));
    put_join("h1.join", "h1", "yx.cn", 1);
    put_join("h2.join", "h2", "yx.cn", 2);
    put("m.yaml", HEAD "members:\n" MEMBER("h1.join") MEMBER("h2.join"));
    struct fixture_doc first = build(CHARTER_MEMBERS, "m.yaml", FIXTURE_NOW, false), named,
                       next;
    if (add_table(&first, "institution,name\nh2,B Hospital\n", &named) != STATUS_OK) {
        fail_msg("%s", error);
    }
    for (size_t i = 0; i < sizeof good / sizeof *good; i++) {
        if (add_table(&named, good[i].table, &next) != STATUS_OK) {
            fail_msg("%s: %s", good[i].table, error);
        }
        fixture_decode(&next);
        struct charter *c = charter_of(&next);
        const Hr__MemberRow *h1 = charter_member(c, "h1");
        assert_string_equal(h1->name, "A Hospital");
        if (good[i].level[0] != '\0') {
            assert_string_equal(h1->level, good[i].level);
        }
        if (good[i].grade[0] != '\0') {
            assert_string_equal(h1->grade, good[i].grade);
        }
        if (good[i].ownership[0] != '\0') {
            assert_string_equal(h1->ownership, good[i].ownership);
        }
        charter_free(c);
        fixture_doc_free(&next);
    }
    for (size_t i = 0; i < sizeof bad / sizeof *bad; i++) {
        assert_int_equal(add_table(&named, bad[i][0], &next), STATUS_MALFORMED);
        if (strstr(error, bad[i][1]) == NULL) {
            fail_msg("%s: %s", bad[i][0], error);
        }
    }
    fixture_doc_free(&named);
    fixture_doc_free(&first);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_table_of_members_says_the_same_as_yaml),
        cmocka_unit_test(test_a_table_takes_a_member_off_all_lists),
        cmocka_unit_test(test_a_table_changes_neither_of_two_members_with_one_name),
        cmocka_unit_test(test_a_telephone_of_a_list_is_kept_if_it_can_be_called),
        cmocka_unit_test(test_the_heading_of_consortia_implies_their_kind),
        cmocka_unit_test(test_a_list_of_hospitals_is_read_as_it_is_typed)};
    return cmocka_run_group_tests(tests, make_folder, remove_folder);
}
