/* OBX -> item: fields put back where they belong, values by type, units, codes
 * (INTERFACES.md 1.5, 1.6, 1.10). */
#include <stdio.h>
#include <string.h>

#include "node/results/import/conflicts.h"
#include "node/results/import/hl7.h"
#include "node/results/import/specimen.h"
#include "proto/text.h"
#include "proto/words.h"

/* A single letter of table 0085 that can stand for a result, not a flag. */
static bool
is_status_letter(struct view v)
{
    return v.count == 1 && item_status((char)v.bytes[0]) != NULL;
}

static struct view
field(struct message *m, const struct hl7_segment *s, uint32_t n)
{
    struct view v = text_trim(hl7_field(&m->d, s, n));
    return hl7_is_null(v) ? text_view("") : v;
}

/* Find flags and status that were sent one field before or after their own (INTERFACES.md
 * 1.10). */
static void
put_back(struct message *m, const struct hl7_segment *obx, struct observation *o)
{
    struct view nine = field(m, obx, 9), ten = field(m, obx, 10), twelve = field(m, obx, 12);
    struct view nine_code = text_trim(hl7_component(&m->d, nine, 1));
    if (o->flags.count == 0 && is_flag(nine_code)) {
        o->flags = nine;
        o->flags_field = 9;
        import_warn(m->run, message_place(obx, 9), _("holds the flag of OBX-8"), text_view(""));
    } else if (o->flags.count == 0 && is_flag(ten) &&
               !text_lists(text_view("A,N,B,S,R"), ten)) {
        o->flags = ten;
        o->flags_field = 10;
        import_warn(m->run, message_place(obx, 10), _("holds the flag of OBX-8"),
                    text_view(""));
    }
    if (o->status.count > 0) {
        return;
    }
    bool ten_free = o->flags_field != 10;
    if (ten_free && is_status_letter(ten) && (o->flags_field == 9 || text_is(ten, "F"))) {
        o->status = ten;
        import_warn(m->run, message_place(obx, 10), _("holds the status of OBX-11"),
                    text_view(""));
    } else if (is_status_letter(twelve)) {
        o->status = twelve;
        import_warn(m->run, message_place(obx, 12), _("holds the status of OBX-11"),
                    text_view(""));
    }
}

void
read_observation(struct message *m, const struct hl7_segment *obx, struct observation *o)
{
    const struct hl7_delimiters *d = &m->d;
    *o = (struct observation){.flags_field = 8};
    o->type = field(m, obx, 2);
    o->id = hl7_piece(field(m, obx, 3), d->repetition, 1);
    o->sub_id = field(m, obx, 4);
    o->value = hl7_field(d, obx, 5);
    o->unit = field(m, obx, 6);
    o->reference = field(m, obx, 7);
    o->flags = field(m, obx, 8);
    o->status = hl7_value(d, obx, 11, 1);
    o->time = hl7_value(d, obx, 14, 1);
    put_back(m, obx, o);
    struct view first = text_trim(hl7_component(d, o->id, 1));
    o->code = text_trim(hl7_piece(first, d->subcomponent, 1));
    o->suffix = text_trim(hl7_piece(first, d->subcomponent, 2));
    o->name = text_trim(hl7_component(d, o->id, 2));
    o->system = text_trim(hl7_component(d, o->id, 3));
    o->other_code = text_trim(hl7_component(d, o->id, 4));
    o->other_name = text_trim(hl7_component(d, o->id, 5));
    o->other_system = text_trim(hl7_component(d, o->id, 6));
    o->name = view_or(o->name, o->other_name);
    if (o->name.count == 0) {
        o->name = text_trim(hl7_component(d, o->id, 9));
    }
    if (o->code.count == 0 && o->other_code.count > 0) {
        o->code = o->other_code;
        o->system = o->other_system;
    }
    uint32_t number;
    if (o->code.count == 0 && o->name.count == 0 && o->sub_id.count > 0 &&
        !text_to_u32(o->sub_id, &number)) {
        o->code = text_trim(hl7_component(d, o->sub_id, 1));
        o->name = text_trim(hl7_component(d, o->sub_id, 2));
        o->system = text_trim(hl7_component(d, o->sub_id, 3));
        o->sub_id = text_view("");
        import_warn(m->run, message_place(obx, 4), _("holds the test code of OBX-3"),
                    text_view(""));
    }
}

/* ---- units ---- */

static bool
is_power_of_ten(struct view v)
{
    return text_is_any(v, "10|x10|×10|*10|x 10|× 10");
}

static char *
observation_unit(struct message *m, struct view unit)
{
    struct view rep = hl7_piece(unit, m->d.repetition, 1);
    struct view one = text_trim(hl7_component(&m->d, rep, 1));
    struct view two = text_trim(hl7_component(&m->d, rep, 2));
    struct view three = text_trim(hl7_component(&m->d, rep, 3));
    uint32_t number;
    if (is_power_of_ten(one) && two.count > 0 && two.bytes[0] >= '0' && two.bytes[0] <= '9') {
        /* 10^9/L was sent without an escape for its ^: join both parts */
        char *power = message_text(m, one);
        return report_join(m->run->arena, power, "^", message_text(m, two));
    }
    if (is_placeholder(one) && two.count == 0) {
        return message_text(m, text_view(""));
    }
    bool is_code = text_has(one, ":") || text_to_u32(one, &number);
    bool is_ucum = text_is_nocase(three, "UCUM");
    if (two.count > 0 && !hl7_is_null(two) && (one.count == 0 || (is_code && !is_ucum))) {
        return message_text(m, two);
    }
    return message_text(m, one);
}

/* ---- codes ---- */

static const struct catalog_item *
find_item(struct message *m, const struct hl7_segment *obx, const struct observation *o,
          struct view unit, struct printed_result *printed)
{
    struct place at = message_place(obx, 3);
    struct codemap_key key = {o->system, o->code, unit, m->specimens};
    const struct catalog_item *item = import_find_result(m->run, at, &key, printed);
    if (item == NULL && o->other_code.count > 0) {
        key.system = o->other_system;
        key.code = o->other_code;
        item = import_find_result(m->run, at, &key, printed);
    }
    if (item == NULL && o->code.count == 0 && o->name.count > 0) {
        key.system = o->system;
        key.code = name_without_claims(o->name);
        item = import_find_result(m->run, at, &key, printed);
    }
    return item;
}

const struct catalog_item *
observation_item(struct message *m, const struct hl7_segment *obx, const struct observation *o,
                 struct view unit)
{
    return find_item(m, obx, o, unit,
                     &(struct printed_result){.name = o->name, .local_code = o->code});
}

/* If the second code of a result means another test than the first one, say so in a note. */
static void
check_other_code(struct message *m, const struct hl7_segment *obx, const struct observation *o,
                 const struct catalog_item *first, Hr__Item *item)
{
    struct import_run *r = m->run;
    const struct catalog *catalog = codemap_catalog(r->o->map);
    const struct codemap_key key = {o->other_system, o->other_code, text_view(item->unit),
                                    m->specimens};
    const struct catalog_item *other = codemap_find(r->o->map, &r->sender, &key);
    if (other != NULL && other != first && specimen_fits(key.specimens, other->specimens) &&
        !catalog_covers(catalog, first, other) && !catalog_covers(catalog, other, first)) {
        char line[400];
        snprintf(line, sizeof line, "另一代码所指项目：%s", other->name);
        item->note =
            report_join(r->arena, item->note, "\n", report_text(r->arena, text_view(line)));
        import_warn(r, message_place(obx, 3), _("the second code means another item"),
                    text_view(other->code));
    }
}

/* ---- the item ---- */

void
add_flags(struct message *m, Hr__Item *item, struct view flags)
{
    struct view rest = flags, rep;
    bool started = false;
    while (flags.count > 0 && hl7_next_piece(&rest, m->d.repetition, &started, &rep)) {
        struct view one = text_trim(hl7_component(&m->d, rep, 1));
        if (one.count == 0 || hl7_is_null(one)) {
            one = text_trim(hl7_component(&m->d, rep, 2));
        }
        if (one.count == 0 || hl7_is_null(one) || text_is_nocase(one, "null")) {
            continue;
        }
        one = import_code(m->run, COLUMN_FLAGS, one);
        item->critical = item->critical || is_critical_flag(one);
        if (!report_add_flag(m->run->arena, item, message_text(m, one))) {
            break;
        }
    }
}

/* < and > among the flags (table 0078) say that the instrument measures no less, or no more:
 * they belong to the number, which alone looks like a measured one. */
static void
take_scale(struct message *m, Hr__Item *item)
{
    size_t kept = 0;
    for (size_t i = 0; i < item->n_flags; i++) {
        char *flag = item->flags[i];
        if ((strcmp(flag, "<") == 0 || strcmp(flag, ">") == 0) &&
            text_is_decimal(text_view(item->value))) {
            item->value = report_join(m->run->arena, flag, "", item->value);
        } else {
            item->flags[kept++] = flag;
        }
    }
    item->n_flags = kept;
}

/* "35-150^35^150" is a text and its two limits, "3.5^5.3" and "^3.5^5.3" are limits alone;
 * "10^9" is one text. */
static char *
reference(struct message *m, struct view field7)
{
    struct view one = text_trim(hl7_component(&m->d, field7, 1));
    struct view two = text_trim(hl7_component(&m->d, field7, 2));
    struct view three = text_trim(hl7_component(&m->d, field7, 3));
    if (is_placeholder(field7)) {
        return message_text(m, text_view(""));
    }
    struct view low = one.count > 0 ? one : two, high = one.count > 0 ? two : three;
    if (text_is_decimal(low) && text_is_decimal(high) && (one.count == 0 || three.count == 0) &&
        !text_is(one, "10")) {
        return report_join(m->run->arena, message_text(m, low), "-", message_text(m, high));
    }
    bool limits = two.count > 0 &&
                  (text_is_decimal(two) || text_is_decimal(three) || view_equal(two, one));
    bool repeats = two.count > 0 && one.count > two.count;
    return message_text(
        m, one.count > 0 && limits && (repeats || two.count == one.count) ? one : field7);
}

static void
set_item_status(struct message *m, struct draft *d, const struct hl7_segment *obx,
                const struct observation *o, Hr__Item *item)
{
    struct import_run *r = m->run;
    struct view sent = import_code(r, COLUMN_STATUS, o->status);
    char letter = '\0';
    if (hl7_is_null(sent) || text_is(sent, "0")) { /* some senders write 0 for "not stated" */
        sent = text_view("");
    }
    const char *meaning = codemap_field(r->o->map, &r->sender, "OBX-11", o->status);
    if (profile_meaning(import_profile(r), COLUMN_STATUS, o->status) != NULL) {
        meaning = NULL; /* The profile goes before the code map. */
    }
    const char *word = meaning != NULL ? item_status_word(text_view(meaning), &letter)
                                       : item_status_word(sent, &letter);
    if (word == NULL && sent.count == 0) {
        letter = letter_of_order(d->order_status);
        word = letter == '\0' ? NULL : item_status(letter);
    } else if (word == NULL) {
        text_show(sent, d->odd_status, sizeof d->odd_status);
        import_warn(r, message_place(obx, 11), _("an unknown status"),
                    sent.count < 20 ? sent : text_view(""));
    }
    item->status = (char *)(uintptr_t)(word == NULL ? "unknown" : word);
    d->unverified = d->unverified || letter == 'R';
    d->wrong_patient = d->wrong_patient || letter == 'W';
    d->unchanged = d->unchanged || letter == 'U';
}

void
add_result(struct message *m, struct draft *d, const struct hl7_segment *obx,
           const struct observation *o)
{
    struct import_run *r = m->run;
    bool doubtful = false;
    Hr__Item *item = report_add_item(r->arena, d->report);
    if (item == NULL) {
        d->too_many = true;
        return;
    }
    item->local_code = message_text(m, o->code);
    item->local_system = message_text(m, o->system);
    item->name = message_text(m, o->name);
    item->value_type = message_text(m, o->type);
    item->value = observation_value(m, o, "~", &doubtful);
    item->doubtful = doubtful;
    item->unit = observation_unit(m, o->unit);
    item->reference = reference(m, o->reference);
    item->sub_id = message_text(m, o->sub_id);
    add_flags(m, item, o->flags);
    take_scale(m, item);
    item->method = message_value(m, obx, 17, 2);
    if (item->method[0] == '\0') {
        item->method = message_value(m, obx, 17, 1);
    }
    item->device = message_value(m, obx, 18, 1);
    item->examined_at = time_text(r, message_place(obx, 14), o->time, m->offset_min);
    set_item_status(m, d, obx, o, item);
    struct printed_result printed = {.name = text_view(item->name),
                                     .local_code = text_view(item->local_code),
                                     .value = text_view(item->value),
                                     .reference = text_view(item->reference),
                                     .specimen = text_view(d->report->specimen),
                                     .panel = text_view(d->report->service)};
    const struct catalog_item *found = find_item(m, obx, o, text_view(item->unit), &printed);
    conflicts_add(r, d, item, printed.conflict);
    if (found != NULL) {
        item->code = report_text(r->arena, text_view(found->code));
        check_other_code(m, obx, o, found, item);
    }
    if (o->other_code.count > 0 || o->other_name.count > 0) {
        draft_mark_sensitive(r, d, item, o->other_code, o->other_name);
    }
    if (item->local_code[0] == '\0' && item->name[0] == '\0') {
        import_warn(r, message_place(obx, 3), _("the test code is missing"), text_view(""));
    }
    if (item->doubtful) {
        import_warn(r, message_place(obx, 5), _("does not fit its type; kept as text"),
                    text_view(""));
    }
}
