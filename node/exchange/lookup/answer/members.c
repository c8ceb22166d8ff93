#include "node/exchange/lookup/answer/members.h"

#include "proto/base.h"

#include "policy/policy.h"
#include "proto/answer.pb-c.h"

#define ALWAYS .when = ANSWER_ALWAYS
#define OPENED .when = ANSWER_OPENED
#define OR_NULL .when = ANSWER_OR_NULL
#define IF_ANY .when = ANSWER_IF_ANY
#define IN_ROW .in_row = true

/* ---- a result -------------------------------------------------------------------------- */

static const struct answer_member result[] = {
    {"issuer", "The hospital that issued it.", ALWAYS},
    {"issuer_name", "Its name.", ALWAYS},
    {"issuer_telephone", "Its telephone, if the charter has one.", IF_ANY},
    {"issuer_left", "The day on which it left the network.", IF_ANY},
    {"items",
     "If nothing was asked for: the examinations in the report, as far as the index names "
     "them.",
     ALWAYS, .with = "listed"},
    {"more", "There are others, which the index does not name.", ALWAYS, .with = "listed"},
    {"item", "Its code in the catalog.", OR_NULL, IN_ROW},
    {"asked", "The code that was asked for, or the name that was not understood.", OR_NULL,
     IN_ROW},
    {"answers", "How it answers what was asked: same, or in part or perhaps.", ALWAYS},
    {"status", "final, corrected, withdrawn and others; of what was not opened, why.", ALWAYS},
    {"origin", "The log that has it; empty: a report on paper.", ALWAYS},
    {"leaf", "Its entry in that log.", ALWAYS},
    {"correction", "It corrects an earlier version.", ALWAYS},
    {"preselected",
     "It may be suggested for recognition. It is normal, and no caveat speaks against it.",
     ALWAYS, .made = "boolean"},
    {"acceptable",
     "It is not preselected only because it or its family is not known to be normal, "
     "its line takes values from two draws, or the visit is an emergency or a stay.",
     IF_ANY, .made = "boolean"},
    {"caveats", "What a doctor has to know about it, the most severe first.", ALWAYS,
     .made = "[Caveat]"},
    {"older", "It is only history: its hospital has a newer result of the item.", IF_ANY},
    {"waits", "It stands for a report that waits to be published; nobody has restricted it.",
     IF_ANY},
    {"unjudged",
     "It has no decisions and cannot be accepted. It is on the same study or specimen as "
     "another result, or follows one. With `critical`, it may also be other pathology, or have "
     "a name that was not fully understood; then `answers` is perhaps.",
     IF_ANY},
    {"received_at", "If its issuer did not answer: when its entry reached this node.", IF_ANY,
     .form = ANSWER_TIME},
    {"paper", "It was typed in from paper, and is not verified.", IF_ANY},
    {"monitoring",
     "This inpatient visit accepted its test on an earlier day. The order needs no outcome.",
     IF_ANY},
    {"own", "It is a result of this very hospital.", IF_ANY},
    {"identity_in_doubt", "Why it may be of another patient; null: nothing says so.", OR_NULL},
    {"reported_person", "Whom the report names, if it may be of another patient.", IF_ANY},
    {"reported_name", "The patient's name in the report, if none was asked for.", IF_ANY,
     .below = N_("patient in the report: ")},
    {"doubted", "Why a hospital doubts it: patient, value, images or other.", OR_NULL},
    {"contradicted", "Another value of the same measurement leads, or may be meant.", ALWAYS},
    {"disputed", "Its log contradicts itself.", ALWAYS},
    {"newer", "Behind it stands an entry of a newer version, which may have corrected it.",
     ALWAYS},
    {"late", "It was published so late that it may not have been seen before.", ALWAYS},
    {"old", "The issuer was not heard for so long that it may have corrected it since.",
     ALWAYS},
    {"brought", "It was opened from what the patient brought.", ALWAYS},
    {"cosigned", "How many witnesses signed its entry.", IF_ANY},
    {"decisions", "What each set of rules says, the strongest first.", ALWAYS,
     .made = "[Decision]"},
    {"obligations", "What all rules together ask of the doctor.", ALWAYS, .made = "Duties"},
    {"change",
     "If its report corrects an earlier one: whether this value changed; unknown: neither its "
     "issuer says so nor can this node compare.",
     IF_ANY},
    {"recalled", "It was corrected or withdrawn.", IF_ANY},
    {"decided_before", "When this hospital used the earlier version.", IF_ANY,
     .form = ANSWER_TIME},
    {0}};

/* What an opened report says of the value. */
static const struct answer_member item[] = {
    {"name", "The item's name, as the issuer writes it.", ALWAYS, IN_ROW},
    {"value", "The value, letter by letter as the issuer wrote it; null: not opened.", OPENED,
     IN_ROW},
    {"unit", "Its unit.", OPENED, IN_ROW},
    {"flags", "Flags that the issuer set, such as H or LL.", ALWAYS},
    {"doubtful", "The message was damaged, so the value may be, too.", ALWAYS},
    {"being_corrected", "It is doubtful because a differing version waits at its issuer.",
     IF_ANY},
    {"moment", "The moment in a series, such as 2 hours after a meal.", IF_ANY,
     .beside = N_("moment: ")},
    {"organism", "The germ whose susceptibility it is.", IF_ANY, .beside = N_("organism: ")},
    {"specimen", "The specimen.", ALWAYS, .below = N_("specimen: ")},
    {"specimen_id", "Number of the specimen.", IF_ANY, .below = N_("specimen number: ")},
    {"specimen_site", "Where it was taken.", IF_ANY, .beside = N_("taken from: ")},
    {"specimen_state", "Its condition, such as haemolysed.", IF_ANY,
     .beside = N_("state of the specimen: ")},
    {"reference", "The reference interval, as printed.", ALWAYS, IN_ROW,
     .below = N_("reference interval: ")},
    {"method", "The method of the measurement or examination.", IF_ANY,
     .below = N_("method: ")},
    {"note", "Remarks on the value.", ALWAYS, .beside = N_("note: ")},
    {"performer", "The outside laboratory that made it.", IF_ANY,
     .below = N_("done by another laboratory: ")},
    {0}};

/* The members of a result that come from its report as a whole. */
static const struct answer_member report[] = {
    {"side", "The side that was examined.", IF_ANY},
    {"body_site", "The part of the body that was examined.", IF_ANY,
     .below = N_("body site: ")},
    {"examined_at",
     "When the specimen was taken or the patient examined: a time, or a day if it was not "
     "opened.",
     OPENED},
    {"report_id", "Number of the report.", ALWAYS},
    {"requester", "The code of another member for which it was made.", IF_ANY},
    {"kind", "laboratory, imaging or another kind of report.", ALWAYS},
    {"reported_at", "When it was reported.", ALWAYS},
    {"findings", "Findings.", IF_ANY},
    {"impression", "The impression.", IF_ANY},
    {0}};

/* The members of a result that this node adds to an opened report's. */
static const struct answer_member row[] = {
    {"report_note", "Remarks on the whole report.", IF_ANY,
     .beside = N_("note of the report: ")},
    {"critical", "A critical value.", ALWAYS},
    {"alarm", "It is critical, at most 7 days old, and has no reliable recheck.", IF_ANY},
    {"abnormal", "It is outside its reference interval, flagged, or critical.", IF_ANY},
    {"unrated", "Neither a reference interval nor a flag says whether it is normal.", IF_ANY},
    {"in_words", "It is a report in words.", IF_ANY},
    {"related_abnormal", "The abnormal values of its family in the same report.", IF_ANY},
    {"changed_from", "An earlier value from which it differs by its limit of change.", IF_ANY},
    {"grey", "It is older than 90 days and than all its limits, so it needs no answer.",
     IF_ANY},
    {"own_limit_days", "It is preselected up to this age.", IF_ANY},
    {"interval",
     "Where the value lies: inside, above or below its own reference interval; outside: it is "
     "otherwise abnormal; null: not known.",
     OR_NULL},
    {"marks", "Marks of recognition that count.", ALWAYS},
    {"claimed_marks", "Marks that the issuer claims, and the rules do not confirm.", ALWAYS},
    {"age_days", "Days since the examination.", ALWAYS},
    {"place",
     "Its place among values of the same measurement. Only one that leads is ever suggested.",
     ALWAYS},
    {"other", "The value that leads in its place, or may be the same.", IF_ANY},
    {"apart", "What tells it from others of its time.", ALWAYS},
    {"imaging", "What is known of the examination.", IF_ANY, .made = "Imaging"},
    {"study_uid", "The study's UID in DICOM.", ALWAYS, .with = "imaging"},
    {"accession", "The accession number.", ALWAYS, .with = "imaging"},
    {"viewer",
     "Where a browser shows the images: the link that came with the report, else the viewer of "
     "the hospital. Whoever has a link may see them; open it without a referrer, and keep it "
     "out of logs.",
     OR_NULL, .with = "imaging"},
    {"viewer_code", "What opens the images there, as a password, in the words of the sender.",
     IF_ANY},
    {"viewer_ended", "The images could be seen there until this day.", IF_ANY},
    {"images_here",
     "This node can show the images, slice by slice: huren images, or the page of the result.",
     IF_ANY},
    {"images_by_stick",
     "The hospital cannot be reached, and sticks go there. \"ask\": huren images --ask lets "
     "the "
     "images come with one; or the day when they were asked for.",
     IF_ANY},
    {"attachments",
     "The files of its report, which huren lookup --attachments and the pages fetch.", IF_ANY},
    {"attachments_by_stick",
     "Only a USB drive can bring them: \"ask\", or the day when they were requested.", IF_ANY},
    {"later_reports",
     "The newest reports that read its study or specimen again, or repeat its examination.",
     IF_ANY},
    {"images_of", "The images of another hospital from which this report was made anew.",
     IF_ANY},
    {"changed_elsewhere",
     "Another member has corrected or withdrawn what may be the same value.", IF_ANY},
    {"also_reported_by", "Other reports of the same tube or study, with this very value.",
     IF_ANY},
    {"copy_of",
     "The report whose value it repeats. It is listed only for a further flag, note or image, "
     "and has no decisions.",
     IF_ANY},
    {0}};

/* ---- nested objects ---- */

static const struct answer_member images[] = {{"issuer", "The hospital.", ALWAYS},
                                              {"issuer_name", "Its name.", ALWAYS},
                                              {"report_id", "Number of its report.", ALWAYS},
                                              {0}};

static const struct answer_member change_elsewhere[] = {
    {"what", "What happened. perhaps_withdrawn: the withdrawn report's tests are unknown.",
     ALWAYS},
    {"issuer", "The hospital that made the change.", ALWAYS},
    {"issuer_name", "Its name.", ALWAYS},
    {0}};

static const struct answer_member twin[] = {
    {"issuer", "The hospital that issued it.", ALWAYS},
    {"issuer_name", "Its name.", ALWAYS},
    {"report_id", "Number of its report.", ALWAYS},
    {"origin", "The log that has it.", ALWAYS},
    {"leaf", "Its entry in that log.", ALWAYS},
    {"warns", "It has a doubt, flag or remark that the leading report lacks.", IF_ANY},
    {0}};

static const struct answer_member later_report[] = {
    {"relation", "How it follows. perhaps_rereads: its study or specimen cannot be told.",
     ALWAYS},
    {"issuer_name", "The hospital that issued it.", ALWAYS},
    {"reported_at", "When it was reported.", ALWAYS},
    {"status", "final, corrected, preliminary and others.", ALWAYS},
    {"name", "Its name; null: it is restricted, sensitive or in doubt.", OR_NULL},
    {"impression", "Its impression; null as for the name.", OR_NULL},
    {"origin", "The log that has it.", ALWAYS},
    {"leaf", "Its entry in that log.", ALWAYS},
    {0}};

static const struct answer_member attachment[] = {
    {"sha256", "The SHA-256 of its content, as the signed report states it.", ALWAYS},
    {"media_type", "application/pdf, image/jpeg or image/png.", ALWAYS},
    {"bytes", "Its size.", ALWAYS},
    {0}};

static const struct answer_member person[] = {{"name", "The name.", ALWAYS},
                                              {"sex", "M or F.", ALWAYS},
                                              {"birth_date", "The birth date.", ALWAYS},
                                              {0}};

static const struct answer_member other[] = {{"leaf", "Its entry in the same log.", ALWAYS},
                                             {"reported_at", "When it was reported.", ALWAYS},
                                             {0}};

static const struct answer_member apart[] = {
    {"sub_id", "Its number within the report.", IF_ANY},
    {"test", "Code or name of the test.", IF_ANY},
    {"observed_at", "When it was observed.", IF_ANY},
    {"report_id", "Number of the report.", IF_ANY},
    {0}};

static const struct answer_member cosigned[] = {
    {"by", "How many signed.", ALWAYS},
    {"of", "How many there are.", ALWAYS},
    {"wanted", "How many this hospital wants.", ALWAYS},
    {"state", "Whether that is enough.", ALWAYS},
    {"since", "Since when it waits.", IF_ANY, .form = ANSWER_TIME},
    {"until", "Until when it waits.", IF_ANY, .form = ANSWER_TIME},
    {0}};

static const struct answer_member correction[] = {
    {"item", "Its code in the catalog.", ALWAYS},
    {"name", "Its name there.", ALWAYS},
    {"issuer", "The hospital that issued it.", ALWAYS},
    {"issuer_name", "Its name.", ALWAYS},
    {"state",
     "What became of the value. awaited: the new version has not arrived; restricted: its "
     "issuer has not released it, or has erased it; uncompared: this node cannot tell whether "
     "the value changed.",
     ALWAYS},
    {"used_value", "The value that was used, with its unit; null: a long text.", OR_NULL},
    {"new_value", "The value that stands now; null: none, not known, or a long text.", OR_NULL},
    {"critical",
     "The new value is critical. While it is awaited: its report has a critical value.",
     ALWAYS},
    {"misfiled", "What to check, if the report was filed under another patient.", IF_ANY},
    {"used_from", "The name of another member, if its report of this value was accepted.",
     IF_ANY},
    {"issuer_telephone", "The telephone of its issuer, if the charter has one.", IF_ANY},
    {"decision",
     "A decision that used it. The outcome `read` acknowledges the correction for the person "
     "who sends it.",
     ALWAYS},
    {"outcome", "What the doctor did then: recognized or repeated.", OR_NULL},
    {"person", "Who decided.", OR_NULL},
    {"used_at", "When.", ALWAYS, .form = ANSWER_TIME},
    {0}};

static const struct answer_member critical[] = {
    {"issuer", "The hospital that issued it.", ALWAYS},
    {"issuer_name", "Its name.", ALWAYS},
    {"issuer_telephone", "Its telephone, if the charter has one.", IF_ANY},
    {"examined_at", "When it was examined: a time, or a day if it was not opened.", ALWAYS},
    {"opened", "False: the index marks the report, but it could not be read.", ALWAYS},
    {"item", "Its code in the catalog.", OR_NULL},
    {"name", "Its name, as the issuer writes it.", OR_NULL},
    {"value", "The value, or the impression of an examination.", OR_NULL},
    {"unit", "Its unit.", OR_NULL},
    {"status", "final, corrected, preliminary and others.", OR_NULL},
    {"in_doubt", "Its patient, its value or its log is in doubt.", ALWAYS},
    {"reference", "Its reference interval.", IF_ANY},
    {"interval", "Where the value lies, as in a result.", OR_NULL},
    {"report_id", "The number of its report.", IF_ANY},
    {"origin", "The log that has it.", ALWAYS},
    {"leaf", "Its entry in that log.", ALWAYS},
    {"critical", "It is a critical value.", ALWAYS},
    {"later_reports", "The reports that follow it, as in a result.", IF_ANY},
    {0}};

static const struct answer_member recent[] = {
    {"issuer", "The hospital that issued it.", ALWAYS},
    {"issuer_name", "Its name.", ALWAYS},
    {"examined", "The day of the examination.", ALWAYS, .form = ANSWER_DAY},
    {"items", "The codes of its tests, without those that are in `results`.", ALWAYS},
    {"more", "It has further tests, which the index does not name.", ALWAYS},
    {"unmapped", "It has results that its hospital has not mapped.", ALWAYS},
    {"in_results", "Other tests of this report are in `results`.", ALWAYS},
    {"origin", "The log that has it.", ALWAYS},
    {"leaf", "Its entry in that log.", ALWAYS},
    {0}};

static const struct answer_member recalled[] = {
    {"what", "What happened.", ALWAYS},
    {"leaf", "The entry that was recalled.", ALWAYS},
    {"by", "The entry that recalls it.", OR_NULL, .form = ANSWER_COUNT},
    {"used_at", "When a decision of this hospital relied on it; null: none did.", OR_NULL,
     .form = ANSWER_TIME},
    {"used_value", "The value on which it relied.", IF_ANY},
    {"misfiled", "What to check, if the used report was filed under another patient.", IF_ANY},
    {"decision",
     "The newest decision that relied on it. The outcome `read` says that its doctor knows of "
     "the recall.",
     IF_ANY},
    {"outcome", "What the doctor did then: recognized or repeated.", OR_NULL,
     .with = "decision"},
    {"read_at", "When the look-up's person acknowledged the recall; null: not yet.", OR_NULL,
     .form = ANSWER_TIME, .with = "decision"},
    {"withdrawn_at", "When its hospital took it back, if that was stated.", IF_ANY,
     .form = ANSWER_TIME},
    {0}};

/* ---- the look-up as a whole ---- */

static const struct answer_member asked[] = {
    {"given", "The code or name as it was given.", ALWAYS},
    {"item", "Its code in the catalog; null: unknown.", OR_NULL},
    {"found", "What was found.", ALWAYS},
    {"state",
     "results, nothing_found (everything was searched), not_asked (not everywhere) or "
     "not_understood.",
     ALWAYS, .made = "string"},
    {"state_text", "The sentence to show if no result was opened; else empty.", ALWAYS,
     .made = "string"},
    {"caveats", "What a doctor has to know about the search for it.", ALWAYS,
     .made = "[Caveat]"},
    {"results", "How many results were opened.", ALWAYS},
    {"older_left_out", "Older results that are not shown.", IF_ANY},
    {"unread", "Results beyond a limit of the look-up; the newest may be among them.", IF_ANY},
    {"ordered", "Which of the question's items asked for it; the first is 0.", IF_ANY,
     .made = "integer"},
    {"panel", "The panel in which it was ordered.", IF_ANY, .made = "string"},
    {"beyond", "What the panel has besides.", IF_ANY, .made = ""},
    {0}};

static const struct answer_member head[] = {
    {"origin", "Its name.", ALWAYS},
    {"size", "Entries that are here.", ALWAYS},
    {"heard", "The day up to which its author's results are known here.", OR_NULL,
     .form = ANSWER_DAY},
    {"age_s", "Seconds since then.", OR_NULL, .form = ANSWER_COUNT},
    {"behind", "More entries are known to exist.", ALWAYS},
    {"covered", "Other hospitals hold it; what it got until then is known here.", IF_ANY,
     .form = ANSWER_TIME},
    {0}};

static const struct answer_member unseen[] = {
    {"institution", "The member.", ALWAYS},
    {"name", "Its name.", ALWAYS},
    {"telephone", "Its telephone, if the charter has one.", IF_ANY},
    {"why", "Reports without codes of the catalog; not heard for long; nothing ever came.",
     ALWAYS},
    {"reports", "How many reports of this patient have no code.", ALWAYS},
    {"newest", "The day of the newest of them.", IF_ANY, .form = ANSWER_DAY},
    {"heard", "The day on which it was last heard.", OR_NULL, .form = ANSWER_DAY,
     .with = "received"},
    {"distant",
     "It is silent, outside this city and its alliances, and has no known entry of the "
     "patient.",
     IF_ANY},
    {"incomplete_since", "It says that its results may be incomplete since this time.", IF_ANY,
     .form = ANSWER_TIME},
    {"source_unreadable", "It cannot read a source, so its results are not preselected.",
     IF_ANY},
    {0}};

static const struct answer_member drive[] = {
    {"institution", "The member.", ALWAYS},
    {"name", "Its name.", ALWAYS},
    {"telephone", "Its telephone, if the charter has one.", IF_ANY},
    {"known_until", "Its results are known here up to this time.", ALWAYS, .form = ANSWER_TIME},
    {"late", "Nothing newer has arrived for eight days, or that time is over 16 days ago.",
     ALWAYS},
    {0}};

static const struct answer_member charter[] = {
    {"root", "Who signs for the network.", OR_NULL},
    {"members", "The hospitals.", OR_NULL},
    {"quality", "Their quality assessments.", OR_NULL},
    {"policy", "The rules in force.", OR_NULL},
    {0}};

static const struct answer_member basis[] = {
    {"kind", "consent, treatment or emergency.", ALWAYS},
    {"how", "How the consent was given: written, electronic, oral or guardian.", IF_ANY},
    {"at", "When it was given.", IF_ANY, .form = ANSWER_TIME},
    {"reason", "Why the patient could not consent in an emergency.", IF_ANY},
    {0}};

static const struct answer_member lookup[] = {
    {"at", "The moment for which it was decided.", ALWAYS, .form = ANSWER_TIME},
    {"items", "What became of each examination that was asked for, in that order.", ALWAYS},
    {"results", "Results, the most useful first. With `by_report` it is empty.", ALWAYS,
     .made = "[Result]"},
    {"lines", "What is proposed for each ordered line as a whole.", IF_ANY, .made = "[Offer]"},
    {"reports", "With `by_report`: the results, grouped by report.", IF_ANY,
     .made = "[ReportRows]"},
    {"verdicts", "With `by_report`: each distinct verdict of the rows.", IF_ANY,
     .made = "[Verdict]"},
    {"row_caveats", "With `by_report`: each distinct caveat of the rows.", IF_ANY,
     .made = "[Caveat]"},
    {"rules", "In a compact answer: the rule texts of all decisions, by their `pack`.", IF_ANY,
     .made = "RulesByPack"},
    {"as_of",
     "The logs that were searched; of those that are known by their digests, the five that are "
     "known least far.",
     ALWAYS},
    {"corrections",
     "Values of this patient that were used here and were corrected or withdrawn since, "
     "whatever was asked for, until the look-up's person acknowledges them.",
     ALWAYS},
    {"all", "All reports were asked for, so nothing is preselected.", IF_ANY},
    {"visit_unstated", "The call stated no kind of visit, so nothing is preselected.", IF_ANY},
    {"older_left_out", "With `all`: older results that are not shown.", IF_ANY},
    {"unread", "With `all`: the oldest reports, which exceed the limits of a look-up.", IF_ANY},
    {"critical_values",
     "With `critical`: the standing critical values of the last 7 days that are not in "
     "`results`. Unclear ones come last.",
     IF_ANY},
    {"recent_reports",
     "With `critical` and an unknown item: the newest 64 unrestricted reports of other "
     "hospitals.",
     IF_ANY},
    {"basis", "The legal basis that was stated and logged.", IF_ANY},
    {"other_abnormal",
     "With `critical`: the other abnormal values of the reports that are offered.", IF_ANY},
    {"clinical_table", "Whose clinical limits apply: built_in or network.", IF_ANY},
    {"more_critical", "How many more critical reports were not opened.", IF_ANY},
    {"more_covered", "How many more logs were searched by their digests.", IF_ANY},
    {"silent", "Members that did not answer in time: their results may be missing.", ALWAYS},
    {"silent_names", "Their names, in the same order.", ALWAYS},
    {"silent_telephones", "Their telephones, in the same order; empty: the charter has none.",
     ALWAYS},
    {"unseen",
     "Members of the compared networks that may hold results which the index does not show.",
     ALWAYS},
    {"drives", "Hospitals whose results come by USB drive.", IF_ANY},
    {"other_networks", "This hospital's networks whose results are not listed.", IF_ANY},
    {"charter", "The documents of the charter that were used; null: there is none.", ALWAYS},
    {"clock_wrong", "The clock of this node is wrong, so nothing is suggested.", ALWAYS},
    {"caveats", "What a doctor has to know about the whole look-up.", ALWAYS,
     .made = "[Caveat]"},
    {"warnings",
     "Those texts of `caveats` that concern the state of this node and its network.", ALWAYS,
     .made = "[string]"},
    {0}};

static const struct answer_object objects[] = {
    {"lookup", "The answer to a look-up.", {{&hr__answer__lookup__descriptor, lookup}}},
    {"Asked", "An examination that was asked for.", {{&hr__answer__asked__descriptor, asked}}},
    {"Result",
     "One result, or an entry that was not opened. Members of the value itself are there only "
     "if "
     "it was opened.",
     {{&hr__answer__result__descriptor, result},
      {&hr__item__descriptor, item},
      {&hr__report__descriptor, report},
      {&hr__answer__row__descriptor, row}}},
    {"Basis", "The legal basis of a look-up.", {{&hr__answer__basis__descriptor, basis}}},
    {"Attachment",
     "A file that came with a report.",
     {{&hr__attachment__descriptor, attachment}}},
    {"LaterReport",
     "A report that follows an examination or a pathology report.",
     {{&hr__answer__later_report__descriptor, later_report}}},
    {"ChangeElsewhere",
     "A correction or withdrawal by another member.",
     {{&hr__answer__change_elsewhere__descriptor, change_elsewhere}}},
    {"Twin", "Another report of one tube or study.", {{&hr__answer__twin__descriptor, twin}}},
    {"Images", "Whose images they are.", {{&hr__answer__images__descriptor, images}}},
    {"Person",
     "A patient, as a report names him.",
     {{&hr__answer__person__descriptor, person}}},
    {"Other",
     "Another value of the same measurement.",
     {{&hr__answer__other__descriptor, other}}},
    {"Apart",
     "Each member is there only if it differs.",
     {{&hr__answer__apart__descriptor, apart}}},
    {"Cosigned", "Signatures of witnesses.", {{&hr__answer__cosigned__descriptor, cosigned}}},
    {"Recalled",
     "A correction or withdrawal.",
     {{&hr__answer__recalled__descriptor, recalled}}},
    {"Correction",
     "What became of a value that was used here.",
     {{&hr__answer__correction__descriptor, correction}}},
    {"Critical",
     "A critical or abnormal value outside the order.",
     {{&hr__answer__critical__descriptor, critical}}},
    {"Recent", "A report that is only listed.", {{&hr__answer__recent__descriptor, recent}}},
    {"Head", "A log that was searched.", {{&hr__answer__head__descriptor, head}}},
    {"Drive", "A member on a USB drive.", {{&hr__answer__drive__descriptor, drive}}},
    {"Unseen", "A member that may hold more.", {{&hr__answer__unseen__descriptor, unseen}}},
    {"Charter", "Documents, by their kind.", {{&hr__answer__charter__descriptor, charter}}}};

const struct answer_object *
answer_object_at(size_t index)
{
    return index < sizeof objects / sizeof *objects ? &objects[index] : NULL;
}

const struct answer_object *
answer_object_of(const ProtobufCMessageDescriptor *message)
{
    for (size_t i = 0; i < sizeof objects / sizeof *objects; i++) {
        if (objects[i].parts[0].message == message) {
            return &objects[i];
        }
    }
    return NULL;
}

const struct answer_member *
answer_shown_at(size_t index)
{
    const struct answer_object *object = answer_object_of(&hr__answer__result__descriptor);
    for (size_t k = 0; k < ANSWER_PARTS_MAX; k++) {
        for (const struct answer_member *member = object->parts[k].members;
             member->name != NULL; member++) {
            if ((member->beside != NULL || member->below != NULL) && index-- == 0) {
                return member;
            }
        }
    }
    return NULL;
}

const char *
answer_words(const char *answers)
{
    unsigned answer = HR_ANSWERS_NOT;
    while (answer < HR_ANSWERS_SAME &&
           strcmp(answers, hr_answer_name((enum hr_answer)answer)) != 0) {
        answer++;
    }
    return hr_answer_words((enum hr_answer)answer, words_english());
}
