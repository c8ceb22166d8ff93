/* Goal: each rule of a culture's next version holds, and only a change recalls it.
 * Method: a table of a published version, a delivery, and what stands after plan_make; and
 * a table for each stage of culture_next_version. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/results/publish/culture_version.h"
#include "node/results/publish/plan.h"
#include "tests/whole/phrases.h"

/* A version is a list of rows NAME=VALUE, each with any of the marks of field_of behind commas.
 * A row has the item of a blood culture, unless its value is S or R. */
#define NONE "血培养=无菌生长"
#define COLI "血培养=大肠埃希菌,o大肠埃希菌"
#define KLEB "血培养=克雷伯菌,o克雷伯菌"
#define STAPH "血培养=葡萄球菌,o葡萄球菌"
#define DERIVED "检出菌=大肠埃希菌,o大肠埃希菌"
#define PEN_S " 青霉素=S,o大肠埃希菌"
#define PEN_R " 青霉素=R,o大肠埃希菌"
#define GEN_R " 庆大霉素=R,o大肠埃希菌"
#define MARKED ",scorrected"
#define CANCELLED ",scancelled"

enum arrival { NEWER, OLDER, SIMULTANEOUS, POLLED };
enum notice { QUIET, RECALLED };

static const struct story {
    const char *name, *current, *delivered;
    /* These are the values that stand, with "?" if doubtful, and "|" between entries. */
    const char *next;
    enum notice notice;
    enum arrival arrival;
    /* This version was replaced or withdrawn earlier. */
    const char *gone;
} stories[] = {
    /* The identity of a culture */
    {"growth replaces no growth", NONE, COLI PEN_S, "大肠埃希菌 S", .notice = RECALLED},
    {"a derived isolate replaces no growth", NONE, PEN_S " " DERIVED, "S 大肠埃希菌",
     .notice = RECALLED},
    {"an identification replaces no growth", NONE, "细菌鉴定=大肠埃希菌,iLAB.BACT.ID",
     "大肠埃希菌", .notice = RECALLED},
    {"a renamed row keeps its local code", NONE ",lBC", "血液=大肠埃希菌,lBC", "大肠埃希菌",
     .notice = RECALLED},
    {"another local code is another test", NONE ",lA", COLI ",lB", "大肠埃希菌 无菌生长",
     .notice = RECALLED},
    {"another name is another test", "左" NONE, "右" COLI, "大肠埃希菌 无菌生长",
     .notice = RECALLED},
    {"a row of text is reread as the report's text", "检查所见=大肠埃希菌,vFT",
     "血培养=大肠埃希菌,vreport-text,F大肠埃希菌", "大肠埃希菌", .notice = QUIET,
     .arrival = SIMULTANEOUS},
    {"a report's text replaces no other organism", "检查所见=大肠埃希菌,vFT",
     "血培养=克雷伯菌,vreport-text,F克雷伯菌", "克雷伯菌 大肠埃希菌", .notice = RECALLED},
    {"another item is another test", NONE ",iLAB.BACT.CULT.URINE", DERIVED,
     "大肠埃希菌 | 无菌生长", .notice = QUIET},
    {"bacteria say nothing of fungi", "真菌培养=无菌生长", "细菌培养=大肠埃希菌",
     "大肠埃希菌 无菌生长", .notice = RECALLED},
    {"another number is another culture", NONE, DERIVED ",N2", "大肠埃希菌 | 无菌生长",
     .notice = QUIET},
    {"another order is another culture", NONE, COLI ",T右臂血培养", "大肠埃希菌 无菌生长",
     .notice = RECALLED},
    {"a child order joins its parent", NONE, DERIVED ",T药敏", "大肠埃希菌",
     .notice = RECALLED},
    {"another specimen is another culture", NONE ",k全血", COLI ",k骨髓",
     "大肠埃希菌 | 无菌生长", .notice = QUIET},
    {"another site is another culture", NONE ",@左臂", COLI ",@右臂", "大肠埃希菌 无菌生长",
     .notice = RECALLED},
    {"another container is another culture", NONE ",c1", COLI ",c2", "大肠埃希菌 无菌生长",
     .notice = RECALLED},
    {"another draw is another culture", NONE, COLI ",t2026-12-31", "大肠埃希菌 | 无菌生长",
     .notice = QUIET},
    {"an empty field distinguishes nothing", NONE ",c1,@左臂,k全血", COLI, "大肠埃希菌",
     .notice = RECALLED},
    {"another program names the test otherwise", NONE, "BC=大肠埃希菌,PHIS", "大肠埃希菌",
     .notice = RECALLED},
    {"two bottles share a local code", "厌氧" NONE ",lBC", "需氧" COLI ",lBC",
     "大肠埃希菌 无菌生长", .notice = RECALLED},
    {"a FHIR correction leaves the other bottle", "需氧" COLI " 厌氧" KLEB ",PFHIR",
     "需氧" NONE ",PFHIR,Scorrected", "无菌生长 克雷伯菌", .notice = RECALLED},
    {"the value names the bottle", "血培养=厌氧瓶阴性", "血培养=需氧瓶阳性",
     "需氧瓶阳性 厌氧瓶阴性", .notice = RECALLED},
    {"the title is of the first bottle", "厌氧" NONE ",T需氧血培养",
     DERIVED ",m厌氧,T厌氧血培养", "大肠埃希菌", .notice = RECALLED},
    {"growth may be of either bottle", "需氧" NONE " 厌氧" NONE, DERIVED,
     "大肠埃希菌 无菌生长? 无菌生长?", .notice = RECALLED},

    /* Omitted findings */
    {"preliminary growth replaces a final no growth", NONE, COLI ",spreliminary", "大肠埃希菌",
     .notice = RECALLED},
    {"rows of one delivery both stand", NONE, NONE " " COLI, "无菌生长 大肠埃希菌",
     .notice = RECALLED},
    {"repeated growth replaces nothing", NONE " " COLI, COLI, "无菌生长 大肠埃希菌",
     .notice = QUIET},
    {"repeated no growth doubts nothing", NONE " " COLI, NONE, "无菌生长 大肠埃希菌",
     .notice = QUIET},
    {"a simultaneous delivery replaces nothing", COLI, KLEB, "克雷伯菌 大肠埃希菌",
     .notice = RECALLED, .arrival = SIMULTANEOUS},
    {"a new organism alone doubts the old one", COLI PEN_S, KLEB, "克雷伯菌 大肠埃希菌? S?",
     .notice = RECALLED},
    {"an unmarked message reuses a sub-ID", "血培养=大肠埃希菌,#1", "血培养=克雷伯菌,#1",
     "克雷伯菌 大肠埃希菌?", .notice = RECALLED},
    {"an earlier organism is named too", COLI " " STAPH, STAPH " " KLEB,
     "葡萄球菌 克雷伯菌 大肠埃希菌", .notice = RECALLED},
    {"a numbered isolate is renamed", "血培养=大肠埃希菌,#1 " STAPH ",#2",
     "血培养=克雷伯菌,#1 " STAPH ",#2", "克雷伯菌 葡萄球菌", .notice = RECALLED},
    {"an unnumbered row may be renamed", "血培养=大肠埃希菌 " STAPH, "血培养=克雷伯菌 " STAPH,
     "克雷伯菌 葡萄球菌 大肠埃希菌?", .notice = RECALLED},
    {"the row itself is corrected", "血培养=大肠埃希菌" PEN_S, "血培养=克雷伯菌" MARKED,
     "克雷伯菌", .notice = RECALLED},
    {"a correction has another row", COLI, KLEB MARKED, "克雷伯菌 大肠埃希菌?",
     .notice = RECALLED},
    {"unmarked no growth doubts", COLI PEN_S, NONE, "无菌生长 大肠埃希菌? S?",
     .notice = RECALLED},
    {"marked no growth replaces", COLI PEN_S " " KLEB, NONE MARKED, "无菌生长",
     .notice = RECALLED},
    {"marked no growth ends a doubt", NONE " " COLI ",?", NONE MARKED, "无菌生长",
     .notice = RECALLED},
    {"marked no growth may be of the other row", NONE " " COLI, NONE MARKED,
     "无菌生长 大肠埃希菌?", .notice = RECALLED},
    {"a resent correction doubts nothing", NONE MARKED " " COLI, NONE MARKED,
     "无菌生长 大肠埃希菌", .notice = QUIET},
    {"a doubted organism is confirmed", NONE " " COLI ",?" PEN_S ",?", COLI, "大肠埃希菌 S",
     .notice = RECALLED},
    {"a Gram stain is identified", "血培养=革兰阴性杆菌", COLI, "大肠埃希菌",
     .notice = RECALLED},
    {"a rod does not explain a coccus", "血培养=革兰阳性球菌", COLI, "大肠埃希菌 革兰阳性球菌?",
     .notice = RECALLED},
    {"a bare positive is identified", "血培养=阳性", COLI, "大肠埃希菌", .notice = RECALLED},
    {"a bare positive keeps its own item", "血培养=阳性", "细菌鉴定=大肠埃希菌,iLAB.BACT.ID",
     "大肠埃希菌 阳性", .notice = RECALLED},
    {"a count is no new organism", COLI, "培养结果=>10^5CFU/mL", ">10^5CFU/mL 大肠埃希菌",
     .notice = RECALLED},
    {"denying one organism doubts no other", COLI, "血培养=阴性,o克雷伯菌", "阴性 | 大肠埃希菌",
     .notice = QUIET},
    {"a withdrawn organism doubts no other", COLI, KLEB CANCELLED, "大肠埃希菌",
     .notice = QUIET},

    /* Isolates and drugs */
    {"a resent culture changes nothing", COLI PEN_S, COLI PEN_S, "大肠埃希菌 S",
     .notice = QUIET},
    {"renumbered isolates change nothing", COLI ",#1 " KLEB ",#2", KLEB ",#1 " COLI ",#2",
     "大肠埃希菌 克雷伯菌", .notice = QUIET},
    {"a second strain stands beside the first", COLI ",#1" PEN_S ",#1", COLI ",#2" PEN_R ",#2",
     "大肠埃希菌 R 大肠埃希菌 S", .notice = RECALLED},
    {"an organism gains a remark", "血培养=大肠埃希菌生长", "血培养=检出大肠埃希菌(ESBL+)",
     "检出大肠埃希菌(ESBL+)", .notice = RECALLED},
    {"an omitted drug stays", COLI PEN_S GEN_R, COLI PEN_R, "大肠埃希菌 R R",
     .notice = RECALLED},
    {"drugs stay with a confirmed organism", COLI ",spreliminary" PEN_S, COLI, "大肠埃希菌 S",
     .notice = QUIET},
    {"a culture is preliminary again", COLI, COLI ",spreliminary " KLEB ",spreliminary",
     "大肠埃希菌 克雷伯菌", .notice = RECALLED},
    {"a derived isolate renews the reported one", "血培养=大肠埃希菌生长", PEN_S " " DERIVED,
     "S 大肠埃希菌生长", .notice = RECALLED},
    {"a drug has a new sub-ID", COLI PEN_S ",#1.1", COLI PEN_R ",#1.2", "大肠埃希菌 R",
     .notice = RECALLED},
    {"a drug is tested by another method", COLI PEN_S ",#1.1,mMIC", COLI PEN_R ",#1.2,mKB",
     "大肠埃希菌 R S", .notice = RECALLED},
    {"a drug is tested in another unit", COLI PEN_S ",#1.1,umg/L", COLI PEN_R ",#1.2,umm",
     "大肠埃希菌 R S", .notice = RECALLED},
    {"each bottle has its own drugs", "需氧" COLI PEN_S " 厌氧" COLI, "厌氧" COLI PEN_R,
     "大肠埃希菌 R 大肠埃希菌 S", .notice = RECALLED},
    {"a cancelled drug revises the culture", COLI PEN_S GEN_R, COLI PEN_S CANCELLED,
     "大肠埃希菌 R", .notice = RECALLED},
    {"drugs go with a cancelled organism", COLI PEN_S " " KLEB, COLI CANCELLED, "克雷伯菌",
     .notice = RECALLED},
    {"unassigned drugs go with a sole isolate", COLI " 青霉素=S", NONE MARKED, "无菌生长",
     .notice = RECALLED},
    {"a screen is a culture", "CRE=阳性,iLAB.CRE.SCREEN 青霉素=S", "青霉素=R", "R 阳性",
     .notice = RECALLED},
    {"a row with drugs is a culture", "监测=大肠埃希菌,iNET.LAB.X" PEN_S, PEN_R, "R 大肠埃希菌",
     .notice = RECALLED},
    {"a smear is no culture", "涂片=革兰阴性杆菌,iLAB.GRAM", COLI, "大肠埃希菌 | 革兰阴性杆菌",
     .notice = QUIET},

    /* Titles, items and other programs */
    {"a parent follows its child order", DERIVED ",T药敏", NONE MARKED, "无菌生长",
     .notice = RECALLED},
    {"a title of two sets names no culture", NONE ",T第一套", COLI ",T第二套",
     "大肠埃希菌 无菌生长", .notice = RECALLED},
    {"only the titles name the bottles", NONE ",T厌氧血培养", COLI ",T需氧血培养",
     "大肠埃希菌 无菌生长", .notice = RECALLED},
    {"a bottle outweighs a derived item", "厌氧" NONE ",iLAB.BACT.CULT.BLOOD_ANAEROBIC",
     DERIVED ",m厌氧", "大肠埃希菌", .notice = RECALLED},
    {"a fungus is identified", "真菌培养=无菌生长", "真菌鉴定=念珠菌", "念珠菌",
     .notice = RECALLED},
    {"a fungus is derived", "真菌培养=无菌生长", "检出菌=念珠菌", "念珠菌", .notice = RECALLED},
    {"a derived bacterium is no fungus", "真菌培养=无菌生长,iLAB.FUNGUS.CULT",
     DERIVED ",iLAB.BACT.ID", "大肠埃希菌 | 无菌生长", .notice = QUIET},
    {"another program has another item", NONE, "尿培养=大肠埃希菌,PHIS,iLAB.BACT.CULT.URINE",
     "无菌生长 | 大肠埃希菌", .notice = RECALLED},
    {"another program has no item", NONE ",i", "尿培养=大肠埃希菌,PHIS,i",
     "无菌生长 | 大肠埃希菌", .notice = RECALLED},

    /* Which isolate a row belongs to */
    {"a genus gains its species", STAPH, "血培养=表皮葡萄球菌", "表皮葡萄球菌",
     .notice = RECALLED},
    {"a plus sign is growth", NONE, "血培养=+", "+", .notice = RECALLED},
    {"a count gives way to its organism", "血培养=>10^5CFU/mL", "血培养=大肠埃希菌",
     "大肠埃希菌", .notice = RECALLED},
    {"a second Gram stain identifies nothing", "血培养=革兰阴性杆菌", "血培养=革兰阳性杆菌",
     "革兰阳性杆菌 革兰阴性杆菌?", .notice = RECALLED},
    {"a bare positive is no earlier organism", "培养结果=阳性 " COLI, "培养结果=阳性 " KLEB,
     "阳性 克雷伯菌 大肠埃希菌?", .notice = RECALLED},
    {"a correction repeats no growth and an organism", NONE " " COLI " " KLEB,
     NONE MARKED " " KLEB, "无菌生长 克雷伯菌 大肠埃希菌", .notice = QUIET},
    {"one arm repeats the other's drug", "左" COLI PEN_S " 右" COLI, "右" COLI PEN_R,
     "大肠埃希菌 R 大肠埃希菌 S", .notice = RECALLED},
    {"a new arm has the same organism", "左" COLI PEN_S, "左" COLI " 右" COLI PEN_R,
     "大肠埃希菌 大肠埃希菌 R S", .notice = RECALLED},
    {"a new arm comes alone", "左" COLI PEN_S, "右" COLI PEN_R, "大肠埃希菌 R 大肠埃希菌 S",
     .notice = RECALLED},
    {"a correction names another specimen", COLI ",k尿液", COLI ",k全血" MARKED, "大肠埃希菌",
     .notice = QUIET},
    {"a correction renames its test", "左" NONE, "右" COLI MARKED, "大肠埃希菌",
     .notice = RECALLED},
    {"a cancellation renames its test", "左" COLI, "右" COLI CANCELLED, "", .notice = RECALLED},
    {"a derived isolate is of another specimen", DERIVED ",k尿液", DERIVED ",k全血" MARKED,
     "大肠埃希菌", .notice = QUIET},
    {"a derived isolate is reported for another specimen", DERIVED ",k尿液",
     COLI ",k全血" MARKED, "大肠埃希菌", .notice = QUIET},
    {"a drug names its container", COLI ",c1 " COLI ",c2" PEN_S ",c1", NONE MARKED ",c1",
     "无菌生长 大肠埃希菌", .notice = RECALLED},
    {"a drug names its strain", COLI ",#1 " COLI ",#2" PEN_S ",#1.1", COLI CANCELLED ",#1",
     "大肠埃希菌", .notice = RECALLED},
    {"a drug follows the nearest isolate", "需氧" COLI " 厌氧" COLI PEN_S, "厌氧" NONE MARKED,
     "无菌生长 大肠埃希菌", .notice = RECALLED},
    {"a drug has another local code", COLI PEN_S ",lP1", COLI PEN_R ",lP2", "大肠埃希菌 R S",
     .notice = RECALLED},
    {"a drug keeps its method", COLI PEN_S ",#1.1,mMIC", COLI PEN_R ",#1.2,mMIC",
     "大肠埃希菌 R", .notice = RECALLED},
    {"an unassigned drug may be of either isolate", COLI " " KLEB " 青霉素=S", COLI CANCELLED,
     "克雷伯菌 S", .notice = RECALLED},
    {"a count goes with its isolate but a remark stays", COLI " 菌量=大量,i 外观=浑浊,i",
     NONE MARKED, "无菌生长 | 浑浊", .notice = RECALLED},
    {"another test's number stays too", COLI " 降钙素原=25,iLAB.PCT", NONE MARKED,
     "无菌生长 | 25", .notice = RECALLED},

    /* Late deliveries and databases */
    {"late no growth is dropped", COLI, NONE, "大肠埃希菌", .notice = QUIET, .arrival = OLDER},
    {"a late drug replaces nothing", COLI PEN_R, COLI PEN_S, "大肠埃希菌 R", .notice = QUIET,
     .arrival = OLDER},
    {"a late drug that never came joins", COLI PEN_R, COLI PEN_S GEN_R, "大肠埃希菌 R R",
     .notice = RECALLED, .arrival = OLDER},
    {"a late isolate is doubtful but not lost", KLEB, COLI PEN_S, "大肠埃希菌? S? 克雷伯菌",
     .notice = RECALLED, .arrival = OLDER},
    {"a replaced isolate does not return", KLEB, COLI PEN_S, "克雷伯菌", .notice = QUIET,
     .arrival = OLDER, .gone = COLI},
    {"a database replaces its organism", COLI PEN_S, KLEB, "克雷伯菌", .notice = RECALLED,
     .arrival = POLLED},
    {"the register keeps vanished rows", COLI " " KLEB, KLEB, "大肠埃希菌 克雷伯菌",
     .notice = QUIET, .arrival = POLLED},
    {"the register has withdrawn no growth", "", PEN_S " " DERIVED, "S 大肠埃希菌",
     .notice = RECALLED, .arrival = POLLED, .gone = NONE},
    {"the register has withdrawn another bottle", "", "需氧" COLI, "大肠埃希菌",
     .notice = QUIET, .arrival = POLLED, .gone = "厌氧" NONE},
};

static char **
field_of(Hr__Report *report, Hr__Item *item, char mark)
{
    char **const fields[128] = {['#'] = &item->sub_id,
                                ['o'] = &item->organism,
                                ['s'] = &item->status,
                                ['i'] = &item->code,
                                ['l'] = &item->local_code,
                                ['c'] = &item->specimen_id,
                                ['@'] = &item->specimen_site,
                                ['k'] = &item->specimen,
                                ['t'] = &item->collected_at,
                                ['m'] = &item->method,
                                ['u'] = &item->unit,
                                ['v'] = &item->value_type,
                                ['F'] = &report->findings,
                                ['S'] = &report->status,
                                ['T'] = &report->service,
                                ['N'] = &report->report_id,
                                ['P'] = &report->sending_application};
    assert_non_null(fields[mark & 127]);
    return fields[mark & 127];
}

static char *
copy(struct report_arena *arena, const char *text)
{
    return report_text(arena, text_view(text));
}

static Hr__Report *
parse(struct report_arena *arena, const char *rows, const char *reported_at)
{
    Hr__Report *report = report_new(arena);
    report->kind = copy(arena, "laboratory");
    report->status = copy(arena, "final");
    report->service = copy(arena, "血培养");
    report->examined_at = copy(arena, "2027-01-01");
    report->reported_at = copy(arena, reported_at);

    char *more_rows, *rest;
    for (char *row = strtok_r(copy(arena, rows), " ", &more_rows); row != NULL;
         row = strtok_r(NULL, " ", &more_rows)) {
        Hr__Item *item = report_add_item(arena, report);
        item->name = strtok_r(row, "=", &rest);
        item->value = strtok_r(NULL, ",", &rest);
        item->code = copy(
            arena, text_is_any(text_view(item->value), "S|R") ? "" : "LAB.BACT.CULT.BLOOD");
        for (char *mark; (mark = strtok_r(NULL, ",", &rest)) != NULL;) {
            if (mark[0] == '?') {
                item->doubtful = true;
            } else {
                *field_of(report, item, mark[0]) = mark + 1;
            }
        }
    }
    return report;
}

enum { TEXT_CHARS = 400 };

static void
describe(const Hr__Report *entry, char text[TEXT_CHARS])
{
    for (size_t i = 0; i < entry->n_items; i++) {
        const size_t used = strlen(text);
        const char *gap = i == 0 ? " | " : " ";
        snprintf(text + used, TEXT_CHARS - used, "%s%s%s", used == 0 ? "" : gap,
                 entry->items[i]->value, entry->items[i]->doubtful ? "?" : "");
    }
}

static void
the_story_ends_as_told(void **state)
{
    static const char *const days[] = {[NEWER] = "2027-01-04",
                                       [OLDER] = "2027-01-02",
                                       [SIMULTANEOUS] = "2027-01-03",
                                       [POLLED] = "2027-01-04"};
    static const uint8_t key[KEY_BYTES];
    const struct story *story = *state;
    struct report_arena *arena = report_arena_new(1 << 20);
    const struct standing current = {.leaf = 2,
                                     .sent_s = 1,
                                     .is_live = true,
                                     .report =
                                         parse(arena, story->current, days[SIMULTANEOUS])};
    const struct standing gone = {
        .leaf = 1, .report = parse(arena, story->gone == NULL ? "" : story->gone, days[OLDER])};
    const struct publish_message message = {
        .report = parse(arena, story->delivered, days[story->arrival]),
        .polled = story->arrival == POLLED,
        .sent_s = story->arrival == SIMULTANEOUS ? 1 : 2};
    const struct plan_input in = {.message = &message,
                                  .identity_key = key,
                                  .returned = NO_LEAF,
                                  .standing = &current,
                                  .standing_count = current.report->n_items > 0,
                                  .gone = &gone,
                                  .gone_count = story->gone != NULL};

    struct plan plan;
    assert_int_equal(plan_make(&in, arena, &plan), STATUS_OK);

    char next[TEXT_CHARS] = "";
    bool is_replaced = false, is_recalled = false, is_revised = false;
    for (const struct plan_step *step = plan.steps; step < plan.steps + plan.count; step++) {
        is_replaced |= step->what != PUBLISH_NEW;
        is_recalled |= step->what != PUBLISH_NEW && !step->confirms;
        is_revised |= step->revises_culture || step->reissues;
        if (step->what != PUBLISH_WITHDRAW && !(step->reissues && step->what == PUBLISH_NEW)) {
            describe(step->report, next);
        }
    }
    if (!is_replaced) {
        describe(current.report, next);
    }
    report_arena_free(arena);

    assert_string_equal(next, story->next);
    assert_int_equal(is_recalled, story->notice == RECALLED);
    assert_int_equal(is_revised, story->notice == RECALLED);
}

/* ---- the stages of culture_next_version ---- */

enum { ROWS_MAX = 8 };
static struct culture_version before, after;

/* "/" parts the reports of a version. */
static struct culture_version
version_of(const char *reports)
{
    struct culture_version v = {.rows = report_alloc(phrase_memory, ROWS_MAX * sizeof *v.rows)};
    FOR_PARTS (rows, reports, "/") {
        const Hr__Report *report = parse(phrase_memory, rows, "2027-01-03");
        for (size_t i = 0; i < report->n_items; i++) {
            assert_true(v.count < ROWS_MAX);
            v.rows[v.count++] = (struct culture_row){
                .r = {report, report->items[i]},
                .delivery = VERSION_NEWER,
                .withdraws = strcmp(report->items[i]->status, "cancelled") == 0};
        }
    }
    return v;
}

/* "|" parts the current version from a newer delivery. */
static void
deliver(const char *given)
{
    char *current = phrase_copy(given);
    current[strcspn(given, "|")] = '\0';
    before = version_of(current);
    after = version_of(given + strlen(current) + 1);
    culture_next_version(before, after);
}

/* See a row's place in the current version, or "-" for none. */
static void
see_place(const struct culture_row *row)
{
    SEE("%c", row == NULL ? '-' : '0' + (int)(row - before.rows));
}

static void
sameness(const char *given)
{
    deliver(given);
    const bool is_same = culture_is_same(&before.rows->r, &after.rows->r);
    assert_int_equal(culture_is_same(&after.rows->r, &before.rows->r), is_same);
    see_word(is_same ? "same" : "other");
}

static void
two_findings_are_of_one_culture_unless_a_stated_field_differs(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"only one has a local code", "血培养=阴性,lA | 血培养=阳性", "same"},
        {"name and local code differ", "左血培养=阴性,lA | 右血培养=阳性,lB", "other"},
        {"another program has another item",
         "血培养=阴性 | 血培养=阳性,PHIS,iLAB.BACT.CULT.URINE", "other"},
        {"neither program's test is mapped", "血培养=阴性,i | 尿培养=阳性,PHIS,i", "other"},
        {"another draw under a child's title", "血培养=阴性 | 血培养=阳性,T药敏,t2026-12-31",
         "other"},
        {"a child order", "血培养=阴性 | 血培养=阳性,T药敏", "same"},
        {"a title of another culture with drugs", "血培养=阴性 | 血培养=阳性,T导管培养及药敏",
         "other"},
        {"a title without any such word", "血培养=阴性 | 血培养=阳性,T第二套", "other"},
        {"only the titles name the bottles",
         "血培养=阴性,T需氧血培养 | 血培养=阳性,T厌氧血培养", "other"},
        {"the same bottle of two orders",
         "需氧血培养=阴性,T左臂血培养 | 需氧血培养=阳性,T右臂血培养", "other"},
        {"a bottle's row has the general item",
         "需氧血培养=阴性,iLAB.BACT.CULT.BLOOD_AEROBIC | 检出菌=大肠埃希菌,m需氧", "same"},
        {"an isolate is derived for a culture of fungi", "真菌培养=阴性 | 检出菌=白念珠菌",
         "same"},
        {"it is derived for another item", "真菌培养=阴性 | 检出菌=大肠埃希菌,iLAB.BACT.ID",
         "other"},
        {"another program has the same item", "血培养=阴性 | BC=阳性,PHIS", "same"},
    };
    assert_phrases(rows, sameness);
}

static void
findings(const char *given)
{
    before = version_of(given);
    culture_next_version(before, version_of(""));
    for (size_t i = 0; i < before.count; i++) {
        see_place(before.rows[i].finding);
    }
}

static void
a_detail_belongs_to_its_isolate(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"by its organism", COLI " " KLEB PEN_S, "010"},
        {"by its bottle", "需氧" COLI " 厌氧" COLI PEN_S ",m需氧", "010"},
        {"by its sub-ID", COLI ",#1 " COLI ",#2" PEN_S ",#1.3", "010"},
        {"a longer sub-ID is another one", COLI ",#11 " COLI ",#1" PEN_S ",#11", "010"},
        {"by its exact name", COLI " 血培养=产酶大肠埃希菌" PEN_S, "010"},
        {"by its report", COLI " /" PEN_S " " COLI, "022"},
        {"as the nearest one above", COLI " " COLI PEN_S " " COLI, "0113"},
        {"its organism is not reported", KLEB PEN_S, "0-"},
        {"a drug of a sole isolate", NONE " " COLI " 青霉素=S", "011"},
        {"a drug of either of two", COLI " " KLEB " 青霉素=S", "01-"},
        {"a remark that names the isolate", COLI " 报警时间=12,i,o大肠埃希菌", "00"},
        {"another test of the report", COLI " 钾=4.2,iLAB.K", "0-"},
        {"a plus sign is growth, and no count", "血培养=+", "0"},
        {"a count under the culture's item", COLI " 血培养=100000", "00"},
        {"a count by its name", COLI " 菌落计数=100000,i", "00"},
        {"a count by its unit", COLI " 定量=100000,i,uCFU", "00"},
        {"a count by the unit in its value", COLI " 定量=100000CFU,i", "00"},
        {"an unmapped test of the report", COLI " 降钙素原=>100,i", "0-"},
        {"a remark on the colonies", COLI " 菌落形态=光滑,i", "0-"},
    };
    assert_phrases(rows, findings);
}

static void
partners(const char *given)
{
    deliver(given);
    for (size_t i = 0; i < after.count; i++) {
        see_place(after.rows[i].partner);
    }
}

#define STRAIN(value) " 血培养=" value ",o大肠埃希菌"

static void
a_delivered_row_renews_the_closest_current_one(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"the unchanged value",
         STRAIN("大肠埃希菌甲") STRAIN("大肠埃希菌乙") " |" STRAIN("大肠埃希菌乙"), "1"},
        {"the same row", DERIVED " " COLI " | " COLI, "1"},
        {"the same sub-ID", COLI ",#2 " COLI ",#1 | " DERIVED ",#1", "1"},
        {"the sub-ID of its drugs", COLI PEN_S ",#1 " COLI PEN_R ",#2 | " COLI PEN_R ",#2",
         "23"},
        {"its own sub-ID outranks that of its drugs",
         COLI ",#2 " COLI ",#1" PEN_S ",#7 | " DERIVED ",#1", "1"},
        {"the same name", "血培养=大肠埃希菌(ESBL+),#2 " COLI ",#3 | " COLI ",#1", "1"},
        {"a name gains a prefix", COLI " | 血培养=产酶大肠埃希菌", "0"},
        {"it loses a prefix", "血培养=产酶大肠埃希菌 | " COLI, "0"},
        {"both have words around the name", "血培养=检出大肠埃希菌 | 血培养=产酶大肠埃希菌生长",
         "0"},
        {"a Latin name", "血培养=E.coli | 血培养=E.coli(ESBL+)", "0"},
        {"one row renews only one", COLI " | " COLI " " COLI, "0-"},
        {"a higher sub-ID is a further strain", COLI ",#1 | " COLI ",#2", "-"},
        {"also beside another organism", COLI ",#1 " KLEB ",#2 | " COLI ",#3", "-"},
        {"also if both strains come again", COLI ",#1 | " COLI ",#2 " COLI ",#1", "-0"},
        {"a row gains a sub-ID", COLI " | " COLI ",#1", "0"},
        {"it takes another organism's sub-ID", COLI ",#1 " KLEB ",#2 | " COLI ",#2", "0"},
        {"another organism takes its sub-ID", COLI ",#1 | " KLEB ",#1 " COLI ",#2", "-0"},
        {"the unchanged one of two drugs", COLI PEN_S PEN_R " | " COLI PEN_R, "02"},
        {"a drug in the same place", COLI PEN_S ",#1.1" PEN_S ",#1.2 | " COLI PEN_R ",#1.2",
         "02"},
        {"another drug", COLI PEN_R " | " COLI GEN_R, "0-"},
        {"its name under another code", COLI PEN_S ",lA | " COLI PEN_S ",lB", "0-"},
        {"a drug without an isolate", "青霉素=S | " COLI " 青霉素=S", "--"},
        {"the other bottle has that strain",
         "需氧" COLI ",#1 厌氧" COLI ",#2 | 需氧" COLI ",#2", "-"},
        {"the unchanged drug of a renumbered isolate",
         COLI ",#2" PEN_S PEN_R " | " COLI ",#1" PEN_R, "02"},
    };
    assert_phrases(rows, partners);
}

static void
last_rows(const char *given)
{
    deliver(given);
    const bool are_apart =
        culture_keeps_apart(&after.rows[after.count - 1], &before.rows[before.count - 1]);
    see_word(are_apart ? "apart" : "may match");
}

static void
rows_of_two_bottles_or_isolates_are_kept_apart(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"drugs of two bottles", "需氧" COLI PEN_S " | 厌氧" COLI PEN_S, "apart"},
        {"drugs of two organisms", COLI " 青霉素=S | " KLEB " 青霉素=S", "apart"},
        {"a drug of one isolate", COLI PEN_S " | " COLI PEN_R, "may match"},
        {"no growth twice", NONE " | " NONE, "may match"},
        {"the delivered drug has no isolate", COLI PEN_S " |" PEN_R, "may match"},
        {"the current drug has none", PEN_S " | " COLI PEN_R, "may match"},
        {"the delivered drug's culture stands too",
         "左" COLI " 右" COLI PEN_S " | 左" COLI PEN_R MARKED, "apart"},
        {"the current drug's culture comes too",
         "左" COLI PEN_S " | 左" COLI " 右" COLI PEN_R MARKED, "apart"},
        {"a correction may have renamed the test", "左" COLI PEN_S " | 右" COLI PEN_R MARKED,
         "may match"},
        {"so may a withdrawal", "左" COLI PEN_S " | 右" COLI PEN_R CANCELLED, "may match"},
        {"another program has its own names", "左" COLI PEN_S " | 右" COLI ",i,PHIS" PEN_R,
         "may match"},
        {"the delivered isolate is derived", COLI ",k尿液" PEN_S " | " DERIVED ",k全血" PEN_R,
         "may match"},
        {"the current one is", DERIVED ",k尿液" PEN_S " | " COLI ",k全血" PEN_R, "may match"},
        {"only the specimen has changed", COLI ",k尿液" PEN_S " | " COLI ",k全血" PEN_R,
         "may match"},
        {"a correction is of the other bottle", "需氧" COLI PEN_S " | 厌氧" COLI PEN_R MARKED,
         "apart"},
    };
    assert_phrases(rows, last_rows);
}

static void
fate_of_first(const char *given)
{
    static const char *const names[] = {[CULTURE_STAYS] = "stays",
                                        [CULTURE_DOUBTED] = "doubted",
                                        [CULTURE_REPLACED] = "replaced"};
    deliver(given);
    see_word(names[before.rows->outcome]);

    /* Nothing older speaks against a newer delivery. */
    assert_int_equal(after.rows->outcome, CULTURE_STAYS);
}

static void
an_omitted_finding_goes_only_if_the_delivery_explains_it(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"no growth twice, and one comes again", NONE ",#1 | " NONE ",#2", "stays"},
        {"a stain of cocci is identified", "血培养=革兰阳性球菌 | " STAPH, "replaced"},
        {"a coccus does not explain a rod", "血培养=革兰阴性杆菌 | " STAPH, "doubted"},
        {"another stain is no identification", "血培养=革兰阴性杆菌 | 血培养=革兰阳性杆菌",
         "doubted"},
        {"a bare positive follows an organism", COLI " | 血培养=阳性", "stays"},
        {"a repeated bare positive names no earlier organism",
         COLI " 血培养=阳性 | 血培养=阳性 " KLEB, "doubted"},
        {"nor does a repeated no growth", COLI " " NONE " | " NONE " " KLEB, "doubted"},
        {"the other bottle has the organism", "需氧" COLI " | 厌氧" COLI " 需氧" KLEB,
         "doubted"},
        {"another strain of it comes", COLI ",#1 | " COLI ",#2", "stays"},
        {"only another known organism comes", COLI " " KLEB " | " KLEB, "stays"},
        {"a marked correction repeats growth and no growth",
         COLI " " KLEB " " NONE " | " KLEB " " NONE MARKED, "stays"},
        {"a new no growth comes beside a known organism", COLI " " KLEB " | " KLEB " " NONE,
         "doubted"},
        {"the gravest outcome counts", "血培养=革兰阴性杆菌 | " COLI " " STAPH, "replaced"},
        {"the other bottle comes again", "需氧" NONE " 厌氧" NONE " | 厌氧" NONE " " DERIVED,
         "replaced"},
        {"the growth names its bottle", "需氧" NONE " 厌氧" NONE " | 需氧" COLI, "replaced"},
        {"the other bottle has only a count", "需氧" NONE " 厌氧血培养=0 | " DERIVED,
         "replaced"},
        {"another organism is only withdrawn", COLI " | " KLEB CANCELLED, "stays"},
        {"a bare positive may be of either bottle",
         "需氧" COLI " 厌氧" STAPH " | 培养结果=阳性", "stays"},
        {"it is not omitted", NONE " | " NONE " " COLI, "stays"},
    };
    assert_phrases(rows, fate_of_first);
}

int
main(void)
{
    struct CMUnitTest tests[sizeof stories / sizeof *stories];
    for (size_t i = 0; i < sizeof stories / sizeof *stories; i++) {
        tests[i] = (struct CMUnitTest){.name = stories[i].name,
                                       .test_func = the_story_ends_as_told,
                                       .initial_state = (void *)(uintptr_t)&stories[i]};
    }

    const struct CMUnitTest stages[] = {
        cmocka_unit_test(two_findings_are_of_one_culture_unless_a_stated_field_differs),
        cmocka_unit_test(a_detail_belongs_to_its_isolate),
        cmocka_unit_test(a_delivered_row_renews_the_closest_current_one),
        cmocka_unit_test(rows_of_two_bottles_or_isolates_are_kept_apart),
        cmocka_unit_test(an_omitted_finding_goes_only_if_the_delivery_explains_it),
    };
    const int failed = cmocka_run_group_tests(tests, NULL, NULL);
    return failed + cmocka_run_group_tests(stages, NULL, NULL);
}
