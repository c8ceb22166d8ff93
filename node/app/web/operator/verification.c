/* web/operator/verification.c: what `huren verify` found in an uploaded file, as one sentence
 * and two lists: what was checked, and what is not proven. */
#include "node/app/web/operator/operator.h"

#include "proto/base.h"

#include "crypto/tlog/origin.h"
#include "node/app/web/desk/desk_part.h"
#include "node/exchange/lookup/answer/alerts.h"
#include "node/results/clinical/unit_text.h"

enum { FINDINGS_SHOWN = 20, COLUMN_BYTES_MAX = 80 };

enum grade { GRADE_PASSED, GRADE_LIMITED, GRADE_DISPUTED, GRADE_UNKNOWN, GRADE_FAILED };

struct verdict {
    struct desk desk;   /* used only to look up the names of items */
    const json_t *node; /* the log owner's entry in the `status` answer, or NULL */
    const char *author;
    enum grade grade;
    struct page sentence, facts, checked, unproven;
};

__attribute__((format(printf, 3, 4))) static void
add_point(struct page *list, const char *title, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    page_html(list, "<li><p><b>%s</b><span class=s>", title);
    page_vhtml(list, format, arguments);
    page_html(list, "</span></p>");
    va_end(arguments);
}

static void
add_fact(struct verdict *verdict, const char *label, const char *text)
{
    if (text[0] != '\0') {
        page_html(&verdict->facts, "<p%s><span class=s>%s</span>%s</p>",
                  strlen(text) > COLUMN_BYTES_MAX ? " class=whole" : "", label, text);
    }
}

static struct phrase
time_text(const char *time)
{
    struct phrase out;
    alerts_time(time, out.text);
    return out;
}

static const char *
verdict_title(const json_t *decision)
{
    enum hr_verdict verdict = HR_MUST;
    while (verdict > HR_NO_RULE && !json_says(decision, "verdict", hr_verdict_name(verdict))) {
        verdict--;
    }
    return hr_verdict_title(verdict, words_english());
}

static void
add_witnesses(struct verdict *verdict, long long count)
{
    if (count > 0) {
        add_point(&verdict->checked, _("Others have witnessed it"),
                  _("Other institutions that signed this log: %lld. A later change would be "
                    "detected."),
                  count);
    } else {
        add_point(&verdict->unproven, _("That others saw the same"), "%s",
                  _("No witness has signed this file. A later download may have a signature."));
    }
}

/* ---- a result ---- */

static void
add_standing(struct verdict *verdict, const json_t *answer)
{
    const json_t *recalled = json_object_get(answer, "recalled");
    if (json_is_object(recalled)) {
        page_html(&verdict->sentence, "%s",
                  json_says(recalled, "what", "withdrawn") ? _(", but it was withdrawn later")
                                                           : _(", but it was corrected later"));
        add_point(&verdict->checked, _("This result is no longer current"), "%s",
                  _("The issuer's log says so. Ask for the evidence of the current result."));
    } else if (!json_is_false(recalled)) {
        page_html(&verdict->sentence, "%s",
                  _("; this node cannot tell whether it was corrected later"));
        add_point(&verdict->unproven, _("Whether it is still current"), "%s",
                  _("This part of the issuer's log has not arrived here."));
    } else {
        page_html(&verdict->sentence, "%s", _(", and no correction or withdrawal is known"));
        add_point(&verdict->checked, _("The issuer's later entries were searched"),
                  json_has_text(verdict->node, "heard")
                      ? _("This node has them up to %s.")
                      : _("The search covered the entries that this node has.%s"),
                  time_text(json_text(verdict->node, "heard")).text);
    }
    verdict->grade = json_is_false(recalled) ? verdict->grade : GRADE_LIMITED;
}

static void
add_decisions(struct verdict *verdict, const json_t *answer)
{
    JSON_EACH (decision, json_object_get(answer, "decisions")) {
        if (json_flag(decision, "replayed")) {
            add_point(&verdict->checked, _("The verdict was recomputed, and is the same"),
                      _("\"%s\" for %s, by the rules of that time."), verdict_title(decision),
                      json_text(decision, "receiver_name"));
        } else {
            add_point(&verdict->unproven, _("Whether the verdict is right"),
                      _("This node cannot recompute \"%s\"."), verdict_title(decision));
        }
    }
}

static void
describe_report(struct verdict *verdict, const json_t *answer)
{
    const json_t *items = json_object_get(answer, "items"), *first = json_array_get(items, 0);
    const struct phrase item = phrase_item(
        &verdict->desk, json_text(first, json_has_text(first, "item") ? "item" : "name"));
    struct phrase day = time_text(json_text(answer, "reported_at"));
    day.text[strcspn(day.text, " ")] = '\0';
    page_html(&verdict->sentence,
              day.text[0] != '\0' ? _("this result of %s was issued by %s on %s")
                                  : _("this result of %s was issued by %s%s"),
              item.text, verdict->author, day.text);
    add_fact(verdict, _("Patient's name"), json_text(answer, "patient"));
    add_fact(verdict, _("Date of birth"),
             json_text(json_object_get(answer, "patient_detail"), "birth_date"));
    JSON_EACH (row, items) {
        const char *unit = json_text(row, "unit");
        json_auto_t *value =
            json_sprintf("%s%s%s", json_text(row, "value"), unit_gap(unit), unit_text(unit));
        add_fact(verdict, _("Result"), json_string_value(value));
    }

    add_fact(verdict, _("Diagnostic impression"), json_text(answer, "impression"));
    add_fact(verdict, _("Sampled or examined"),
             time_text(json_text(first, "examined_at")).text);
    add_fact(verdict, _("Report number"), json_text(answer, "report_id"));
}

static void
describe_result(struct verdict *verdict, const json_t *answer)
{
    const bool is_whole = json_flag(answer, "opened");
    verdict->author =
        json_text(answer, json_has_text(answer, "issuer_name") ? "issuer_name" : "issuer");
    if (is_whole) {
        describe_report(verdict, answer);
    } else {
        verdict->grade = GRADE_LIMITED;
        page_html(&verdict->sentence, _("this proves only that %s published some result"),
                  verdict->author);
        add_point(&verdict->unproven, _("The patient, the result and the verdict"), "%s",
                  _("The report was removed from this file. Ask for the whole file."));
    }

    add_standing(verdict, answer);
    add_point(&verdict->checked, _("Nothing was altered"), "%s",
              _("The content matches the hospital's electronic signature."));
    add_point(&verdict->checked, _("The hospital was a member then"), "%s",
              _("The signed list of members says so."));
    add_witnesses(verdict, json_number(json_object_get(answer, "cosigned"), "by"));
    add_decisions(verdict, answer);
    add_point(&verdict->unproven, _("Whether it was measured correctly"), "%s",
              _("The file proves only what the hospital published."));
    add_point(
        &verdict->unproven, _("What the physician ordered, and when"), "%s",
        _("The file states the order and the time of the verdict, but cannot prove them."));
    add_point(&verdict->unproven, _("Whether the physician accepted the result"), "%s",
              _("The ordering hospital's exchange log records that."));
}

/* ---- logs and their entries ---- */

static void
add_limits_of_log(struct verdict *verdict)
{
    add_point(&verdict->unproven, _("Whether the entries tell what really happened"), "%s",
              _("The nightly audit recomputes the verdicts and compares the hospitals' logs. "
                "To check more, compare a sample with the medical records."));
}

static void
describe_log(struct verdict *verdict, const json_t *answer)
{
    const json_t *log = json_object_get(answer, "counts");
    const long long size = json_number(log, "size"), held = json_number(log, "home_size");
    if (json_number(answer, "damages") > 0) {
        verdict->grade = GRADE_FAILED;
        page_html(&verdict->sentence, _("this log is damaged, or is not what %s signed before"),
                  verdict->author);
        return;
    }
    if (!json_flag(answer, "sound")) {
        verdict->grade = GRADE_UNKNOWN;
        page_html(&verdict->sentence,
                  _("this node cannot tell whether this is the log of %s. If that log has not "
                    "arrived here yet, check again when it has"),
                  verdict->author);
        return;
    }

    if (verdict->grade != GRADE_PASSED) {
        page_html(&verdict->sentence,
                  _("%s signed this log of %lld entries, but it has the faults below"),
                  verdict->author, size);
    } else if (held > size) {
        verdict->grade = GRADE_LIMITED;
        page_html(
            &verdict->sentence,
            _("%s signed this log of %lld entries, but the file lacks %lld later ones that "
              "this node has"),
            verdict->author, size, held - size);
    } else {
        page_html(&verdict->sentence,
                  _("%s signed this log of %lld entries, and none was altered or left out"),
                  verdict->author, size);
    }

    add_point(&verdict->checked, _("Nothing was altered"), "%s",
              _("The content matches the hospital's electronic signature."));
    if (held > 0) {
        add_point(&verdict->checked, _("It agrees with what this node received before"),
                  _("This node has %lld entries of the log."), held);
    }
    if (held < size) {
        add_point(&verdict->unproven, _("That its newest entries were never rewritten"),
                  _("This node has no copy of %lld entries, so it could not compare them."),
                  size - held);
    }

    add_limits_of_log(verdict);
    add_point(
        &verdict->unproven, _("That the hospital logged nothing else"),
        _("Later entries are not in the file. This node knows %zu other logs of the hospital."),
        json_array_size(json_object_get(log, "others")));
}

static void
describe_entry(struct verdict *verdict, const json_t *answer)
{
    const json_t *entry = json_object_get(answer, "entry");
    if (entry == NULL) {
        page_html(&verdict->sentence, _("%s signed that its log had %lld entries"),
                  verdict->author, json_number(answer, "size"));
    } else {
        page_html(&verdict->sentence, _("%s wrote this entry into its log"), verdict->author);
    }

    add_fact(verdict, _("Time"), time_text(json_text(entry, "at")).text);
    if (json_has_text(entry, "item")) {
        add_fact(verdict, _("Examination"),
                 phrase_item(&verdict->desk, json_text(entry, "item")).text);
        add_fact(verdict, _("Verdict of the rules"), verdict_title(entry));
    } else if (json_flag(entry, "repeated")) {
        add_fact(verdict, _("The physician's choice"),
                 json_number(entry, "reasons") > 0 ? _("Repeated, with a reason")
                                                   : _("Repeated, without a reason"));
    } else if (json_says(entry, "kind", "outcome")) {
        add_fact(verdict, _("The physician's choice"), _("Accepted the result"));
    }

    add_point(&verdict->checked, _("Nothing was altered"), "%s",
              _("The content matches the hospital's electronic signature."));
    add_witnesses(verdict, json_number(answer, "cosigned_by"));
    add_limits_of_log(verdict);
}

/* Describe the evidence of a repeat, using the sentences that `huren verify` supplies. */
static void
describe_repeat(struct verdict *verdict, const json_t *answer)
{
    page_html(&verdict->sentence, "%s", json_text(answer, "conclusion"));
    JSON_EACH (line, json_object_get(answer, "statement")) {
        add_fact(verdict, json_text(line, "label"), json_text(line, "text"));
    }

    add_point(&verdict->checked, _("Nothing was altered"), "%s",
              _("The content matches the hospital's electronic signature."));
    if (json_flag(answer, "confirmed")) {
        add_point(&verdict->checked, _("The verdict was recomputed, and is the same"),
                  _("\"%s\" for %s, by the rules of that time."), verdict_title(answer),
                  json_text(answer, "hospital_name"));
    } else {
        verdict->grade = GRADE_LIMITED;
    }

    add_witnesses(verdict, json_number(answer, "cosigned_by"));
    JSON_EACH (line, json_object_get(answer, "not_proven")) {
        add_point(&verdict->unproven, json_text(line, "label"), "%s", json_text(line, "text"));
    }
}

static void
describe_fork(struct verdict *verdict, const json_t *answer)
{
    verdict->grade = GRADE_LIMITED;
    if (json_has_text(answer, "pack")) {
        page_html(&verdict->sentence, "%s",
                  _("the authority signed two different texts as one version of its rules"));
    } else {
        page_html(&verdict->sentence,
                  _("%s signed two versions of its log that contradict each other"),
                  json_text(answer, "name"));
    }
    add_point(&verdict->checked, _("Both signatures are genuine"), "%s",
              _("The two versions cannot both be true."));
    add_point(&verdict->unproven, _("Who signed, and why"), "%s",
              _("A stolen key or a restored backup can cause this too."));
}

/* ---- the page ---- */

static void
find_author(struct verdict *verdict, const json_t *status, const char *log)
{
    struct origin origin;
    if (origin_parse(text_view(log), &origin) != STATUS_OK) {
        return;
    }
    JSON_EACH (network, json_object_get(status, "networks")) {
        JSON_EACH (member, json_object_get(network, "members")) {
            if (json_says(network, "network", origin.network) &&
                json_says(member, "institution", origin.institution)) {
                verdict->node = member;
            }
        }
    }
    verdict->author =
        json_has_text(verdict->node, "name") ? json_text(verdict->node, "name") : log;
}

/* Describe the verified file by its kind.  `answer` is the last object that `huren verify`
 * returned, or NULL. */
static void
describe(struct verdict *verdict, const json_t *status, const json_t *answer, int code)
{
    verdict->grade = code == 0 ? GRADE_PASSED : GRADE_LIMITED;
    if (json_object_get(answer, "summary") != NULL) {
        find_author(verdict, status, json_text(json_object_get(answer, "counts"), "log"));
        describe_log(verdict, answer);
    } else if (json_says(answer, "kind", "repeat")) {
        describe_repeat(verdict, answer);
    } else if (json_has_text(answer, "issuer")) {
        find_author(verdict, status, json_text(answer, "origin"));
        describe_result(verdict, answer);
    } else if (code == 1) {
        verdict->grade = GRADE_FAILED;
        page_html(&verdict->sentence, "%s",
                  _("the file does not match what was signed or what this node knows, so it "
                    "proves nothing"));
    } else if (code != 0) {
        verdict->grade = GRADE_UNKNOWN;
        page_html(&verdict->sentence, "%s",
                  _("this node cannot read the file, or lacks what the check needs"));
    } else if (json_has_text(answer, "log")) {
        find_author(verdict, status, json_text(answer, "log"));
        describe_entry(verdict, answer);
    } else {
        describe_fork(verdict, answer);
    }
}

static void
add_caveats_and_root(struct verdict *verdict, const json_t *answer)
{
    JSON_EACH (caveat, json_object_get(answer, "caveats")) {
        add_point(&verdict->unproven, json_text(caveat, "label"), "%s",
                  json_text(caveat, "text"));
    }
    if (json_flag(answer, "disputed")) {
        verdict->grade = GRADE_DISPUTED;
    }

    const json_t *root = json_object_get(answer, "root");
    if (root != NULL) {
        add_point(&verdict->checked, _("The keys follow from this node's root"),
                  _("Version %lld, fingerprint <code>%s</code>"), json_number(root, "version"),
                  json_text(root, "fingerprint"));
    }
}

static void
put_part(struct page *page, const char *look, const char *title, struct page *points)
{
    if (points->size > 0) {
        page_html(page, "<section class=\"card checks %s\"><h2>%s</h2><ul class=list>", look,
                  title);
        page_markup(page, points->bytes);
        page_html(page, "</ul></section>");
    }
    free(points->bytes);
}

/* Write the verdict, and free the texts of `verdict`. */
static void
put_verdict(struct page *page, struct verdict *verdict, const json_t *answers)
{
    static const char *const leads[][2] = {[GRADE_PASSED] = {"ok", N_("Verified: ")},
                                           [GRADE_LIMITED] = {"ask", N_("Take note: ")},
                                           [GRADE_DISPUTED] = {"bad", N_("Disputed: ")},
                                           [GRADE_UNKNOWN] = {"ask", N_("Not checked: ")},
                                           [GRADE_FAILED] = {"bad", N_("Not verified: ")}};
    page_html(page, "<div class=sum><h1><span class=%s>%s</span>", leads[verdict->grade][0],
              _(leads[verdict->grade][1]));
    page_markup(page, verdict->sentence.bytes);
    page_html(page, "</h1><button class=main id=print>%s</button></div>",
              _("Print the conclusion"));
    JSON_EACH (file_answer, answers) {
        if (json_has_text(file_answer, "finding") && file_answer_at < FINDINGS_SHOWN) {
            page_html(page, "<p class=tell><span>%s</span></p>",
                      json_text(file_answer, "what"));
        }
    }

    if (verdict->facts.size > 0) {
        page_html(page, "<div class=\"card stated\">");
        page_markup(page, verdict->facts.bytes);
        page_html(page, "</div>");
    }

    page_html(page, "<div class=row>");
    put_part(page, "proven", _("What was checked"), &verdict->checked);
    put_part(page, "", _("What is not proven"), &verdict->unproven);
    page_html(page, "</div>");
    free(verdict->sentence.bytes);
    free(verdict->facts.bytes);
}

void
verification_post(struct turn *turn)
{
    struct view file;
    struct page page = {0};
    char *why;
    memcpy(turn->back, "/oversight", sizeof "/oversight");
    if (!turn_file(turn, "file", &file)) {
        turn_say(turn, 400, _("Choose a file first."));
        return;
    }

    json_auto_t *status = turn_list(turn, "status", json_object(), &why);
    struct site_reply found = TURN_SERVICE(turn, SITE_OBJECTS, verify_upload(turn->cli, file));
    struct site_reply printed = TURN_SERVICE(turn, SITE_TEXT, verify_upload(turn->cli, file));
    struct verdict verdict = {.desk.policy =
                                  turn->site->options.policy(turn->site->options.ctx),
                              .author = _("its hospital")};
    const json_t *last = json_array_get(found.answers, json_array_size(found.answers) - 1);
    describe(&verdict, json_array_get(status, 0), last, found.code);
    add_caveats_and_root(&verdict, last);
    turn_frame(turn, &page, _("Check evidence"), NULL);
    page_html(&page, "<div class=verified>");
    put_verdict(&page, &verdict, found.answers);
    page_html(&page,
              "<details class=card%s><summary>%s</summary><pre class=in>%s%s</pre></details>"
              "<p class=screen><a class=btn href=/oversight>%s</a></p></div>"
              "<script src=/clinic.js></script>",
              found.code != 0 && json_array_size(found.answers) == 0 ? " open" : "",
              _("Technical details, for auditors"), printed.text, printed.why,
              _("Check another file"));
    turn_page(turn, &page);
    turn->a->scripts = true;
    site_reply_free(&found);
    site_reply_free(&printed);
    free(why);
}
