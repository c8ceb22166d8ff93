/* Goal: an order as doctors write it asks for what it means, each item once; what nobody
 * understands stays visible. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "node/import/codes/catalog.h"
#include "node/import/codes/ordered.h"
#include "node/import/codes/suggest.h"
#include "node/rules/embedded.h"
#include "proto/text.h"

static struct ordered_book *
open_book(void)
{
    struct ordered_book *b;
    assert_int_equal(ordered_open(embedded_find("policy/catalog/catalog.csv")->data,
                                  embedded_find("policy/catalog/names.csv")->data,
                                  embedded_find("policy/catalog/orders.csv")->data, &b),
                     STATUS_OK);
    return b;
}

static void
test_orders_are_read_as_doctors_write_them(void **state)
{
    static const struct {
        const char *text, *items;
    } cases[] = {
        {"钾", "LAB.K"},
        {"LAB.K", "LAB.K"},
        {"2823-3", "2823-3"},
        {"钾 钠 氯", "LAB.K LAB.NA LAB.CL"},
        {"K+ Na+ Cl-", "LAB.K LAB.NA LAB.CL"},
        {"钾、钠，AST", "LAB.K LAB.NA LAB.AST"},
        {"AST", "LAB.AST"},
        {"Cr", "LAB.CREA"},
        {"胸部CT", "CT.CHEST.PLAIN"},
        {"头颅 CT 平扫 肾功能", "CT.HEAD.PLAIN LAB.UREA LAB.CREA LAB.UA"},
        {"头颅CT平扫+增强", "CT.HEAD.PLAIN_CE"},
        {"凝血四项+CRP", "LAB.PT LAB.APTT LAB.TT LAB.FIB LAB.CRP"},
        {"电解质", "LAB.K LAB.NA LAB.CL LAB.CA"},
        {"心电图", "心电图"},
        {"动态 心电图 钾", "动态 心电图 LAB.K"},
        {"钾 某某检查 二", "LAB.K 某某检查 二"},
        {"、", "、"},
        {"CT", "CT"},
    };
    struct ordered_book *b = open_book();
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char got[400] = "";
        json_t *list = json_array();
        ordered_read(b, text_view(cases[i].text), list);
        for (size_t k = 0; k < json_array_size(list); k++) {
            snprintf(got + strlen(got), sizeof got - strlen(got), "%s%s", k == 0 ? "" : " ",
                     json_string_value(json_object_get(json_array_get(list, k), "item")));
        }
        assert_string_equal(got, cases[i].items);
        json_decref(list);
    }
    ordered_close(b);
}

static void
test_blanks_separate_unknown_items_and_no_word_is_dropped(void **state)
{
    static const struct {
        const char *text;
        size_t items;
    } cases[] = {{"心电图 血沉 腹部彩超", 3}, {"ESR BNP 钾 PCT", 4}, {"vitamin D  心电图", 2}};
    struct ordered_book *b = open_book();
    json_t *list = json_array();
    char many[400];
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        ordered_read(b, text_view(cases[i].text), list);
        assert_int_equal(json_array_size(list), cases[i].items);
        json_array_clear(list);
    }
    for (size_t i = 0; i < sizeof many; i++) {
        many[i] = "AST "[i % 4];
    }
    ordered_read(b, (struct view){(const uint8_t *)many, sizeof many}, list);
    assert_int_equal(json_array_size(list), 100);
    json_decref(list);
    ordered_close(b);
}

/* An order without a name must not list all that others hold. */
static void
test_nothing_stays_one_unknown_item(void **state)
{
    struct ordered_book *b = open_book();
    json_t *list = json_array();
    (void)state;
    ordered_read(b, text_view(" "), list);
    assert_int_equal(json_array_size(list), 1);
    json_decref(list);
    ordered_close(b);
}

static void
test_an_item_of_two_panels_is_asked_once_and_knows_its_panel(void **state)
{
    struct ordered_book *b = open_book();
    json_t *list = json_array();
    (void)state;
    ordered_read(b, text_view("肝功能"), list);
    ordered_read(b, text_view("心肌酶谱"), list); /* both have AST */
    assert_int_equal(json_array_size(list), 8 + 4);
    assert_string_equal(json_string_value(json_object_get(json_array_get(list, 1), "panel")),
                        "肝功能");
    assert_string_equal(json_string_value(json_object_get(json_array_get(list, 8), "panel")),
                        "心肌酶谱");
    json_decref(list);
    ordered_close(b);
}

/* A name that the catalog gave one item must not begin to mean another. */
static void
test_every_row_names_items_and_takes_no_name_away(void **state)
{
    const struct embedded_file *rows = embedded_find("policy/catalog/catalog.csv"),
                               *names = embedded_find("policy/catalog/names.csv"),
                               *orders = embedded_find("policy/catalog/orders.csv");
    struct ordered_book *b = open_book();
    struct catalog *catalog;
    struct suggest *known;
    (void)state;
    assert_int_equal(catalog_new(rows->data, names->data, &catalog), STATUS_OK);
    assert_int_equal(suggest_new(catalog, &known), STATUS_OK);
    char text[32768], *lines, *line;
    assert_true(orders->data.count < sizeof text);
    memcpy(text, orders->data.bytes, orders->data.count);
    text[orders->data.count] = '\0';
    (void)strtok_r(text, "\n", &lines);
    while ((line = strtok_r(NULL, "\n", &lines)) != NULL) {
        char *cells, *parts, *all = strtok_r(line, ",", &cells);
        char *items = strtok_r(NULL, ",", &cells);
        for (char *name = strtok_r(all, "|", &parts); name != NULL;
             name = strtok_r(NULL, "|", &parts)) {
            json_t *list = json_array();
            ordered_read(b, text_view(name), list);
            const char *first =
                json_string_value(json_object_get(json_array_get(list, 0), "item"));
            if (strncmp(items, first, strlen(first)) != 0) { /* another row hides this one */
                fail_msg("%s is %s", name, first);
            }
            const struct catalog_item *before = suggest_named(known, text_view(name), 0);
            if (before != NULL && strcmp(before->code, first) != 0) {
                fail_msg("%s was %s and is %s", name, before->code, first);
            }
            json_decref(list);
        }
        for (char *item = strtok_r(items, " ", &parts); item != NULL;
             item = strtok_r(NULL, " ", &parts)) {
            assert_non_null(catalog_by_code(catalog, text_view(item)));
        }
    }
    suggest_free(known);
    catalog_free(catalog);
    ordered_close(b);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_orders_are_read_as_doctors_write_them),
        cmocka_unit_test(test_blanks_separate_unknown_items_and_no_word_is_dropped),
        cmocka_unit_test(test_nothing_stays_one_unknown_item),
        cmocka_unit_test(test_an_item_of_two_panels_is_asked_once_and_knows_its_panel),
        cmocka_unit_test(test_every_row_names_items_and_takes_no_name_away),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
