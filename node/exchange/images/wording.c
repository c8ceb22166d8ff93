#include "node/exchange/images/wording.h"

#include "proto/base.h"

#include "node/exchange/images/agreement.h"
#include "proto/civil.h"
#include "proto/list.h"
#include "proto/plural.h"

enum {
    FIELD_CHARS = 100,
    SERIES_NAMED = 6,
    /* The dates of study and report may differ by a day, since an examination may pass
     * midnight. */
    DAYS_APART_MAX = 1
};

__attribute__((format(printf, 2, 3))) static void
put(char out[WORDING_CHARS], const char *format, ...)
{
    size_t used = strlen(out);
    va_list args;
    va_start(args, format);
    plural_vsnprintf(out + used, WORDING_CHARS - used, format, args);
    va_end(args);
}

/* Return the member `name` of `object` as printable text, or "-" if it is empty. */
static const char *
field(const json_t *object, const char *name, char out[FIELD_CHARS])
{
    text_show(text_view(json_text(object, name)), out, FIELD_CHARS);
    return out[0] == '\0' ? "-" : out;
}

static const char *
sex_words(char sex)
{
    if (sex == 'M') {
        return _("male");
    }
    return sex == 'F' ? _("female") : "-";
}

static void
put_patient(char out[WORDING_CHARS], const json_t *object)
{
    char name[FIELD_CHARS], birth[FIELD_CHARS], number[FIELD_CHARS];
    put(out, _("%s, %s, born %s, number %s. "), field(object, "name", name),
        sex_words(json_text(object, "sex")[0]), field(object, "birth_date", birth),
        field(object, "number", number));
}

static void
put_evidence(char out[WORDING_CHARS], const json_t *object)
{
    static const char *const sentences[AGREEMENT_COUNT] = {
        [AGREEMENT_OTHER] = N_("This is another patient."),
        [AGREEMENT_CONFLICT] = N_("Name, sex or date of birth contradicts the images."),
        [AGREEMENT_UNKNOWN] = N_("The patients could not be compared: compare them yourself."),
        [AGREEMENT_NAME] = N_("The name agrees."),
        [AGREEMENT_NAME_AGE] = N_("Name, sex and age agree; the PACS has no date of birth."),
        [AGREEMENT_NAME_YEAR] = N_("Name and year of birth agree; the day is not known."),
        [AGREEMENT_NAME_BIRTH] = N_("Name and date of birth agree."),
        [AGREEMENT_NUMBER] = N_("The patient's number agrees.")};
    put(out, "%s", _(sentences[agreement_find(json_text(object, "evidence"))]));
}

const char *
wording_study(const json_t *study, char out[WORDING_CHARS])
{
    char day[FIELD_CHARS];
    out[0] = '\0';
    if (study == NULL) {
        put(out, "%s",
            _("That hospital's older node does not say whose images these are, or whether they "
              "are complete. Compare them with the report yourself."));
        return out;
    }
    put(out, _("Study of %s in that PACS: "), field(study, "study_date", day));
    put_patient(out, study);
    put_evidence(out, study);
    return out;
}

/* Convert the YYYY-MM-DD at the start of `text` to a day number.  Returns false if it is no
 * date. */
static bool
read_day(const char *text, int32_t *days)
{
    if (strlen(text) < sizeof "YYYY-MM-DD" - 1 || text[4] != '-' || text[7] != '-') {
        return false;
    }
    const int32_t year = (int32_t)strtol(text, NULL, 10),
                  month = (int32_t)strtol(text + 5, NULL, 10),
                  day = (int32_t)strtol(text + 8, NULL, 10);
    if (!civil_is_date(year, month, day)) {
        return false;
    }
    *days = civil_days(year, month, day);
    return true;
}

const char *
wording_other_date(const json_t *study, const char *examined_at, char out[WORDING_CHARS])
{
    const char *taken_on = json_text(study, "study_date");
    int32_t taken, reported;
    out[0] = '\0';
    if (read_day(taken_on, &taken) && read_day(examined_at, &reported) &&
        abs(taken - reported) > DAYS_APART_MAX) {
        put(out,
            _("The images are of %.10s, but the report is of %.10s. They may belong to another "
              "examination."),
            taken_on, examined_at);
    }
    return out;
}

const char *
wording_other_modality(const json_t *film, char out[WORDING_CHARS])
{
    static const char *const families[] = {"CT", "MR", "US", "XR|DR|DX|CR|RF|MG|XA|DSA",
                                           "PT|NM|PETCT|PETMR|SPECT"};
    const struct view reported = text_view(json_text(film, "report_modality"));
    const char *found = NULL;
    bool comparable = false;
    out[0] = '\0';
    for (size_t i = 0; i < sizeof families / sizeof *families; i++) {
        const bool expected = text_is_any(reported, families[i]);
        comparable = comparable || expected;
        JSON_EACH (series, json_object_get(film, "series")) {
            if (!text_is_any(text_view(json_text(series, "modality")), families[i])) {
                continue;
            }
            if (expected) {
                return out;
            }
            found = json_text(series, "modality");
        }
    }

    if (comparable && found != NULL) {
        put(out,
            _("The images are %s, but the report is of %s. They may belong to another "
              "examination."),
            found, json_text(film, "report_modality"));
    }
    return out;
}

const char *
wording_left_out(const json_t *study, char out[WORDING_CHARS])
{
    out[0] = '\0';
    if (json_number(study, "missing") > 0) {
        put(out, _("INCOMPLETE: that PACS did not deliver %lld more files. "),
            json_number(study, "missing"));
    }
    if (json_number(study, "others") > 0) {
        put(out, _("%lld files are not images (SR, PDF, raw data); only a copy includes them."),
            json_number(study, "others"));
    }
    return out;
}

const char *
wording_owner(const json_t *owner, char out[WORDING_CHARS])
{
    out[0] = '\0';
    if (json_object_size(owner) == 0) {
        put(out, "%s", _("Our PACS has no study under this number yet: check the number."));
        return out;
    }
    put(out, "%s", _("In our PACS this number belongs to: "));
    put_patient(out, owner);
    put_evidence(out, owner);
    return out;
}

static void
put_missing(char out[WORDING_CHARS], const json_t *missing)
{
    char modality[FIELD_CHARS], text[FIELD_CHARS];
    for (size_t i = 0; i < json_array_size(missing) && i < SERIES_NAMED; i++) {
        const json_t *series = json_array_get(missing, i);
        if (json_number(series, "series") < 0) {
            put(out, _("Missing: %lld that the other PACS did not deliver. "),
                json_number(series, "count"));
        } else {
            put(out, _("Missing: %lld of series %s %s. "), json_number(series, "count"),
                field(series, "modality", modality), field(series, "text", text));
        }
    }

    if (json_array_size(missing) > SERIES_NAMED) {
        put(out, _("%zu more series are incomplete. "),
            json_array_size(missing) - SERIES_NAMED);
    }
}

const char *
wording_copy(const json_t *task, bool folder, char out[WORDING_CHARS])
{
    static const char *const sentences[][2] = {
        {"done", N_("Our PACS has confirmed all of them.")},
        {"old", N_("Nothing was copied: that hospital's node is too old to list its files. Ask "
                   "there for an update.")},
        {"wrong_number", N_("Nothing was copied. Check the number.")},
        {"unconfirmed_number", N_("Nothing was copied. If it is the same patient, confirm that "
                                  "on the page, or with --yes.")},
        {"filed_elsewhere", N_("Nothing was copied: our PACS has this study under another "
                               "patient number. Ask radiology which one is right.")},
        {"already_copying", N_("Nothing was copied: another copy of this study is under way.")},
        {"no_archive",
         N_("Stopped: our PACS does not answer, or refuses the node. Tell radiology.")},
        {"checked", ""},
        {"copying", ""}};
    out[0] = '\0';
    if (json_says(task, "state", "closed") && json_number(task, "task") == 0) {
        put(out, "%s",
            _("The node does not know this copy; it forgets copies when it restarts. Copy "
              "again: the node counts what our PACS has, and fetches the rest."));
        return out;
    }

    if (json_number(task, "total") > 0) {
        put(out, _("%lld of %lld files copied. "), json_number(task, "done"),
            json_number(task, "total"));
    }

    put_missing(out, json_object_get(task, "missing"));
    const char *incomplete =
        folder ? _("INCOMPLETE. Run the command again to fetch the rest.")
               : _("INCOMPLETE. Look up again and copy once more; that fetches the rest. "
                   "If the same files stay missing, our PACS may refuse their type or "
                   "compression: tell radiology.");
    const char *state = json_text(task, "state");
    put(out, "%s",
        list_label(sentences, sizeof sentences / sizeof *sentences, state, incomplete));
    return out;
}
