/* import/qualifiers.c: what tells a result apart from others of its item, and what qualifies
 * it: specimen, organism, moment, and the laboratory that did the work (INTERFACES 4). */
#include "proto/base.h"

#include "node/core/vocabulary/clinical_words.h"
#include "node/results/clinical/limits.h"
#include "node/results/clinical/time_points.h"
#include "node/results/import/isolates.h"
#include "node/results/import/obr.h"
#include "node/results/import/sheets/annotations.h"

/* ---- the specimen ---- */

/* Return the display text of a coded value, or its code if it has none. */
static char *
words_of(struct message *message, struct view coded, char separator)
{
    struct view words = text_trim(hl7_piece(coded, separator, 2));
    return message_text(message, words.count > 0 && !hl7_is_null(words)
                                     ? words
                                     : hl7_piece(coded, separator, 1));
}

/* Return the display texts of all repetitions of a coded field, joined by "; ". */
static char *
words_of_field(struct message *message, const struct hl7_segment *segment, uint32_t field)
{
    struct view rest = hl7_field(&message->d, segment, field), rep;
    char *text = message_text(message, (struct view){rest.bytes, 0});
    bool started = false;
    while (rest.count > 0 && hl7_next_piece(&rest, message->d.repetition, &started, &rep)) {
        report_append(message->run->arena, &text, "; ",
                      words_of(message, rep, message->d.component));
    }
    return text;
}

char *
specimen_number(struct message *message, const struct hl7_segment *spm)
{
    struct view pair = hl7_piece(hl7_field(&message->d, spm, 2), message->d.repetition, 1);
    struct view filler =
        hl7_piece(hl7_component(&message->d, pair, 2), message->d.subcomponent, 1);
    struct view placer =
        hl7_piece(hl7_component(&message->d, pair, 1), message->d.subcomponent, 1);
    return message_text(message, text_trim(filler).count > 0 ? filler : placer);
}

/* Describe the specimen's condition from SPM-24 (HL7 table 0493), the reason for its rejection
 * (SPM-21), and its description (SPM-14). */
static char *
specimen_state(struct message *message, const struct hl7_segment *spm)
{
    static const uint32_t fields[] = {24, 21, 14};
    char *text = message_text(message, text_view(""));
    for (size_t i = 0; i < sizeof fields / sizeof *fields; i++) {
        struct view rest = hl7_field(&message->d, spm, fields[i]), rep;
        bool started = false;
        while (rest.count > 0 && hl7_next_piece(&rest, message->d.repetition, &started, &rep)) {
            char *one = words_of(message, rep, message->d.component);
            const char *name = condition_of_code(text_view(one));
            if (name != NULL) {
                one = report_text(message->run->arena, text_view(name));
            }
            if (strstr(text, one) == NULL) {
                report_append(message->run->arena, &text, "; ", one);
            }
        }
    }
    return text;
}

/* Return the collection site from SPM-8 and SPM-9, or else from OBR-15 as in older HL7
 * versions. */
static char *
specimen_site(struct message *message, const struct hl7_segment *obr,
              const struct hl7_segment *spm)
{
    char *site = message_text(message, text_view(""));
    if (spm != NULL) {
        site = report_join(message->run->arena, words_of_field(message, spm, 8), " ",
                           words_of_field(message, spm, 9));
    }
    if (site[0] == '\0' && obr != NULL) {
        struct view source =
            hl7_piece(hl7_field(&message->d, obr, 15), message->d.repetition, 1);
        site = report_join(
            message->run->arena,
            words_of(message, hl7_component(&message->d, source, 4), message->d.subcomponent),
            " ",
            words_of(message, hl7_component(&message->d, source, 5), message->d.subcomponent));
    }
    return site;
}

/* Some laboratories send the specimen's condition or site as a row among the results.  If this
 * is such a row, copy its value to `about`, unless that has one already. */
static void
take_specimen_row(Hr__Item *row, Hr__Item *about)
{
    struct view name = text_view(row->name), value = text_view(row->value);
    if (value.count == 0 || row->code[0] != '\0' || value.bytes[0] <= '9' ||
        is_placeholder(value)) {
        return;
    }
    if (text_has_any(name,
                     "标本状态|样本状态|标本情况|样本情况|标本质量|样本质量|标本性状|样本性状|"
                     "specimen condition") &&
        about->specimen_state[0] == '\0' && is_condition(value)) {
        about->specimen_state = row->value;
    } else if (text_has_any(name, "采血部位|采集部位|标本部位|采样部位") &&
               about->specimen_site[0] == '\0') {
        about->specimen_site = row->value;
    }
}

/* ---- the organism of a susceptibility ---- */

/* Does the row's value name an organism?  An unknown word counts only if the row's item or name
 * calls for an organism. */
static bool
names_organism(const Hr__Item *item)
{
    const bool holds_one =
        culture_role(item->code) == MICRO_ORGANISM ||
        culture_role(item->code) == MICRO_CULTURE ||
        text_has_any(text_view(item->name), vocabulary_beside[BESIDE_ORGANISM]);
    return isolate_begins(item->value) ||
           (holds_one && clinical_is_growth(item->value) && !culture_is_count(item->value));
}

/* Is this a drug row that must be linked to an organism?  A resistance screening is not, if its
 * own value names the organism. */
static bool
needs_organism(const Hr__Item *item)
{
    return culture_is_drug(item) &&
           (isolate_is_susceptibility(item) || !isolate_begins(item->value));
}

/* The organism that a row reports, or NULL. */
static char *
organism_reported(const Hr__Item *item)
{
    if (needs_organism(item) || culture_is_stain(item)) {
        return NULL;
    }
    if (isolate_is_named(text_view(item->organism))) {
        return item->organism;
    }
    return names_organism(item) ? item->value : NULL;
}

/* Do `a` and `b` identify different organisms?  A Gram stain or a bare 阳性 (positive)
 * identifies none. */
static bool
is_other_organism(const char *a, const char *b)
{
    return isolate_is_identified(a) && isolate_is_identified(b) && strstr(a, b) == NULL &&
           strstr(b, a) == NULL;
}

/* Return whether a susceptibility's sub-ID belongs to an organism's: 1, 1.3 and 1-3 belong
 * to 1. */
static bool
leads_to(const char *sub_id, const char *organism)
{
    size_t length = strlen(organism);
    return strncmp(sub_id, organism, length) == 0 &&
           (sub_id[length] == '\0' || (length > 0 && strchr(".-&", sub_id[length]) != NULL));
}

/* Return the organism for the susceptibility row `at`, searching the results from `first` on.
 * Sub-IDs decide if both rows have one.  Otherwise take the nearest organism above, or else the
 * first one below.  Return NULL if there is none, or if different organisms are listed there
 * with no drug between them. */
static char *
organism_near(const Hr__Report *report, size_t first, size_t at)
{
    const Hr__Item *item = report->items[at];
    char *near = NULL;
    bool is_listing = false, is_unclear = false;
    if (text_has_any(text_view(item->sub_id), "菌|酵母")) {
        return item->sub_id;
    }

    for (size_t i = first; i < report->n_items; i++) {
        const Hr__Item *one = report->items[i];
        char *organism = organism_reported(one);
        if (organism == NULL) {
            is_listing = is_listing && !isolate_is_susceptibility(one);
            continue;
        }
        const bool both_numbered = item->sub_id[0] != '\0' && one->sub_id[0] != '\0';
        if (both_numbered && leads_to(item->sub_id, one->sub_id)) {
            return organism;
        }
        const bool is_settled = i > at && near != NULL && !is_listing;
        if (!both_numbered && !is_settled && isolate_same_specimen(report, one, item)) {
            is_unclear = is_listing && (is_unclear || is_other_organism(near, organism));
            is_listing = true;
            near = organism;
        }
    }
    return is_unclear ? NULL : near;
}

char *
parent_result(struct message *message, const struct order *order, const Hr__Report *report)
{
    const struct view named = obr_field(message, order->obr, 26);
    const struct view code =
        text_trim(hl7_piece(hl7_component(&message->d, named, 1), message->d.subcomponent, 1));
    const struct view sub_id = text_trim(hl7_component(&message->d, named, 2));
    char *found = NULL;
    for (size_t i = 0; report != NULL && i < report->n_items; i++) {
        const Hr__Item *row = report->items[i];
        /* A colony count may share the organism's test and sub-ID. */
        const bool is_named = text_is(code, row->local_code) && text_is(sub_id, row->sub_id) &&
                              row->value[0] != '\0' && !culture_is_count(row->value);
        char *value = named.count == 0 ? organism_reported(row) : row->value;
        if (value == NULL || (named.count > 0 && !is_named)) {
            continue;
        }
        if (named.count == 0 && found != NULL && is_other_organism(found, value)) {
            return NULL;
        }
        if (found == NULL || (!isolate_is_identified(found) && isolate_begins(value))) {
            found = value;
        }
    }
    return found;
}

/* Return the organism that OBR-26 names as test^sub-ID^value, or "". */
static char *
organism_of_parent(struct message *message, const struct order *order, const Hr__Report *parent)
{
    const struct view named = obr_field(message, order->obr, 26);
    char *stated = message_text(message, hl7_component(&message->d, named, 3));
    if (named.count == 0 || (stated[0] != '\0' && !culture_is_count(stated))) {
        return stated;
    }
    char *found = parent_result(message, order, parent);
    return found != NULL ? found : message_text(message, text_view(""));
}

/* A document may group drugs under the name of their organism.  The order's name then lists the
 * report and its groups, with blanks between them (documents/outline.c). */
static char *
organism_of_group(struct report_arena *arena, struct view service)
{
    for (size_t n; (n = text_ends_any(service, vocabulary_culture_title)) > 0;) {
        service = text_trim((struct view){service.bytes, service.count - n});
    }
    for (size_t at = 0; at < service.count; at++) {
        const struct view group = view_from(service, at + 1);
        if (service.bytes[at] == ' ' && !text_has_any(group, vocabulary_culture_title) &&
            isolate_is_named(group)) {
            return report_text(arena, group);
        }
    }
    return NULL;
}

/* ---- the moment of a series ---- */

/* Return the time point that a title names, or the list of them all (time_points.h). */
static char *
moment_of_title(struct report_arena *arena, struct view title)
{
    char *list = report_text(arena, text_view(""));
    for (struct view found; (found = moment_of_event(title)).count > 0;) {
        char *one = report_text(arena, found);
        if (strstr(list, one) == NULL) {
            list = report_join(arena, list, TIME_POINTS_OR, one);
        }
        title = view_from(title, (size_t)(found.bytes - title.bytes) + found.count);
    }
    return list;
}

/* Return a result's time point from its sub-ID, its name or its order.  In a tolerance test, a
 * numeric sub-ID often gives the minutes. */
static char *
moment(struct report_arena *arena, const Hr__Item *item, struct view service, char *of_service)
{
    static const char series[] = "耐量|释放试验|OGTT|tolerance";
    uint32_t number;
    struct view found = moment_of_text(text_view(item->sub_id));
    if (found.count == 0 && text_to_u32(text_view(item->sub_id), &number) && number % 30 == 0 &&
        number <= 600 &&
        (text_has_any(service, series) || text_has_any(text_view(item->name), series))) {
        return report_join(arena, item->sub_id, "", report_text(arena, text_view("min")));
    }
    found = found.count > 0 ? found : moment_of_text(text_view(item->name));
    return found.count > 0 ? report_text(arena, found) : of_service;
}

/* Return the time point of a note that says nothing else.  In a longer note, such as
 * 建议复查空腹血糖, it may be another draw's. */
static struct view
moment_of_note(const char *note)
{
    struct view text = text_trim(text_view(note));
    text.count -= text_ends_any(text, "采血|抽血|血糖|标本|血");
    return moment_of_text(text).count == text.count ? text : text_view("");
}

/* Return the meal or sugar load that any component of the specimen's type or its modifier
 * states, or "". */
static char *
meal_of_specimen(struct message *message, const struct order *order)
{
    const struct view meal =
        view_or(view_or(moment_of_event(obr_field(message, order->spm, 4)),
                        moment_of_event(obr_field(message, order->spm, 5))),
                moment_of_event(obr_field(message, order->obr, 15)));
    return message_text(message, text_has_any(meal, vocabulary_fed) ? meal : text_view(""));
}

/* ---- who did the work ---- */

/* Does the name consist only of words for a hospital's own departments, as 急诊检验科 and LAB
 * do? The company name 金域检验 does not. */
static bool
is_department(struct view text)
{
    static const char words[] =
        "本院|我院|本室|检验|检测|化验|医学|临床|临检|实验|生化|免疫|微生物|细菌|血液|体液|"
        "凝血|"
        "分子|核酸|基因|PCR|病理|输血|体检|急诊|门诊|住院|床旁|护士站|病区|病房|ICU|POCT|放射|"
        "影像|超声|内镜|心电|功能|核医学|中心|院区|分院|总院|本部|科|室|组|部|东|南|西|北|区|"
        "楼|"
        "laboratory|clinical|biochemistry|chemistry|hematology|haematology|microbiology|"
        "immunology|department|dept|main|lab|lis| |(|)|（|）|-|_|.|0|1|2|3|4|5|6|7|8|9";
    return text_is_made_of(text, words);
}

/* Is this laboratory the hospital's own?  A code map row decides.  Otherwise it is if it
 * matches the sender or the hospital's name, or is named like a department. */
static bool
is_own(const struct import_run *run, struct view code, struct view name)
{
    const char *hospital =
        run->issuer.clinic != NULL ? json_text(run->issuer.member, "name") : run->o->hospital;
    const char *said =
        codemap_field(run->o->map, &run->sender, "OBX-15", code.count > 0 ? code : name);
    if (said == NULL && name.count > 0) {
        said = codemap_field(run->o->map, &run->sender, "OBX-15", name);
    }
    if (said != NULL) {
        return text_is_nocase(text_view(said), "own");
    }

    /* Skip the facility of a FHIR report: it is taken from the performer, and would always
     * match. */
    bool fhir = text_is(run->sender.names[0], "FHIR");
    for (size_t i = 0; i < 3; i++) {
        struct view sender = run->sender.names[i];
        if (sender.count > 0 && !(fhir && i == 1) &&
            (view_equal(sender, code) || view_equal(sender, name))) {
            return true;
        }
    }

    /* Either name may omit the city, so 枝江市人民医院 matches 宜昌市枝江市人民医院. */
    enum { NAME_BYTES = 5 * 3 };
    return (hospital != NULL && hospital[0] != '\0' &&
            (text_has(name, hospital) ||
             (name.count >= NAME_BYTES &&
              text_ends_any(text_view(hospital), report_text(run->arena, name)) > 0))) ||
           is_department(name);
}

char *
performer_named(const struct import_run *run, struct view code, struct view name)
{
    /* The cell may be just yes or no, from a column "sent out?" (是否外送). */
    enum { YES = 1, NO = 2 };
    name = view_or(name, code);
    if (yes_or_no(name) == YES) {
        name = text_view("外送");
    }
    const bool done_here = name.count == 0 || yes_or_no(name) == NO || is_own(run, code, name);
    return report_text(run->arena, done_here ? text_view("") : name);
}

/* The performer is the organization in OBX-23, or else the producer in OBX-15.  It stays empty
 * for the hospital's own laboratory. */
void
add_performer(struct message *message, Hr__Item *item, const struct hl7_segment *obx)
{
    enum { BETWEEN = 8 };
    const struct hl7_delimiters *delimiters = &message->d;
    struct view none = {message->scratch, 0}, producer = hl7_field(delimiters, obx, 15);
    const uint8_t *end = obx->text.bytes + obx->text.count,
                  *at = producer.bytes + producer.count;
    struct view organization = none;
    if (at >= obx->text.bytes && at + BETWEEN < end) { /* Most segments end before OBX-23. */
        struct view rest =
            hl7_piece((struct view){at, (size_t)(end - at)}, delimiters->field, BETWEEN + 1);
        bool started = false; /* Among several organizations, the first outside one counts. */
        while (rest.count > 0 &&
               hl7_next_piece(&rest, delimiters->repetition, &started, &organization) &&
               is_own(message->run, text_trim(hl7_component(delimiters, organization, 10)),
                      text_trim(hl7_component(delimiters, organization, 1)))) {
        }
    }

    struct view name = text_trim(hl7_component(delimiters, organization, 1));
    struct view code = text_trim(hl7_component(delimiters, organization, 10));
    if (name.count == 0) {
        producer = hl7_piece(producer, delimiters->repetition, 1);
        code = text_trim(hl7_component(delimiters, producer, 1));
        name = text_trim(hl7_component(delimiters, producer, 2));
    }

    item->performer =
        performer_named(message->run, code, text_view(message_text(message, name)));
}

/* ---- qualifying the results of an order ---- */

/* Return the line of a note which says that another laboratory did the work, or an empty view.
 */
static struct view
outside_by_note(struct view note)
{
    struct view line;
    while (text_next_line(&note, &line)) {
        if (text_has_any(line, "委托|外送|外包|转送") &&
            text_has_any(line, "检测|检验|检查|完成|出具")) {
            return line;
        }
    }
    return note;
}

/* A clinic's clerk, whose page reads each cell, knows no code map. */
static const char *
outside_words(const struct import_run *run)
{
    if (run->o->cell_read != NULL) {
        return _("done by another laboratory; if it is your own, tell the IT department");
    }
    return _("done by another laboratory; if it is the hospital's own, the code map "
             "needs a row *,OBX-15,<its code or name>,own");
}

void
qualify_items(struct import_run *run, Hr__Report *report, size_t first, struct view service,
              char *organism)
{
    char *of_service = moment_of_title(run->arena, service);
    struct view outside = outside_by_note(text_view(report->note));
    for (size_t i = report->n_items;
         i > first && narrative_is_of_document(report->items[i - 1]); i--) {
        outside = view_or(outside_by_note(text_view(report->items[i - 1]->value)), outside);
    }

    for (size_t i = first; i < report->n_items; i++) {
        Hr__Item *item = report->items[i];
        if (item->moment[0] == '\0') {
            const struct view own = text_view(item->service_code);
            item->moment = report->from_table && own.count > 0
                               ? moment(run->arena, item, own, moment_of_title(run->arena, own))
                               : moment(run->arena, item, service, of_service);
        }
        const bool is_open = item->moment[0] == '\0' || time_points_are_several(item->moment);
        if (is_open && report->from_table && moment_of_note(item->note).count > 0) {
            item->moment = report_text(run->arena, moment_of_note(item->note));
        }
        if (item->organism[0] == '\0' && needs_organism(item)) {
            char *near = organism[0] != '\0' ? organism : organism_near(report, first, i);
            if (near != NULL) {
                item->organism = near;
            }
        }
        if (item->performer[0] == '\0') {
            const struct view said = view_or(outside_by_note(text_view(item->note)), outside);
            item->performer = report_text(run->arena, said);
        }
        if (item->performer[0] != '\0' &&
            (i == first || report->items[i - 1]->performer[0] == '\0')) {
            import_warn(run, (struct place){"OBX", 0, 15}, outside_words(run),
                        text_view(item->performer));
        }
    }
}

void
tell_apart(struct message *message, const struct order *order, Hr__Report *report, size_t first,
           struct view service, const Hr__Report *parent)
{
    const struct hl7_segment *obr = segment_at(message, order->obr),
                             *spm = segment_at(message, order->spm);
    Hr__Item about = HR__ITEM__INIT;
    about.specimen_site = specimen_site(message, obr, spm);
    if (spm != NULL) {
        about.specimen_id = specimen_number(message, spm);
        about.specimen_state = specimen_state(message, spm);
    }

    /* A report without results, such as a cancellation, names its specimen itself. */
    if (report->n_items == 0 || narrative_is_of_document(report->items[0])) {
        report->specimen_id = about.specimen_id;
    }

    for (size_t i = first; i < report->n_items; i++) {
        take_specimen_row(report->items[i], &about);
    }

    for (size_t i = first; i < report->n_items; i++) {
        report->items[i]->specimen_id = about.specimen_id;
        report->items[i]->specimen_site = about.specimen_site;
        report->items[i]->specimen_state = about.specimen_state;
    }

    qualify_items(message->run, report, first, service,
                  organism_of_parent(message, order, parent));
    const bool is_document = text_is_any(message->run->sender.names[0], "FHIR|WST500");
    char *meal = meal_of_specimen(message, order);
    for (size_t i = first; i < report->n_items; i++) {
        Hr__Item *item = report->items[i];
        const char *specimen = item->specimen[0] != '\0' ? item->specimen : report->specimen;
        if (item->moment[0] == '\0' && strstr(specimen, meal) == NULL) {
            item->moment = meal;
        }
        if (item->organism[0] == '\0' && isolate_is_susceptibility(item)) {
            char *named = is_document ? organism_of_group(message->run->arena, service) : NULL;
            named = named != NULL ? named : parent_result(message, order, parent);
            item->organism = named != NULL ? named : item->organism;
        }
    }
}
