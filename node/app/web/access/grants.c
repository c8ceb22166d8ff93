#include "node/app/web/access/grants.h"

#include <sodium.h>

#include "node/app/web/newest_first.h"
#include "node/app/web/turn.h"
#include "proto/base.h"
#include "proto/civil.h"
#include "proto/day.h"

enum { DAYS_MAX = 3650, FIELD_CHARS = 128 };
static const char grant_path[] = "/access/patient/grant";
static const char usual_days[] = "30";

/* The patient of a posted form. */
struct document {
    char type[8], number[72];
};

static struct document
read_document(const struct turn *turn)
{
    struct document document;
    turn_field(turn, "type", document.type, sizeof document.type);
    turn_field(turn, "number", document.number, sizeof document.number);
    return document;
}

/* Send an RPC about the posted patient, with further `args`, which are released. */
static struct site_reply
call_for_patient(struct turn *turn, const char *name, json_t *args)
{
    struct document document = read_document(turn);
    json_set_text(args, "type", document.type);
    json_set_text(args, "value", document.number);
    sodium_memzero(&document, sizeof document);
    return turn_call(turn, name, args);
}

/* Return what a form must have seen of a network's answer (patient_grants.h).  A form that is
 * sent again must undo neither a revocation nor the grant that followed one. */
static json_t *
revision_of(const json_t *network)
{
    json_t *leaves = json_array();
    JSON_EACH (report, json_object_get(network, "reports")) {
        json_array_append(leaves, json_object_get(report, "leaf"));
    }
    return json_pack("[O,o]", json_object_get(network, "revoked_ms"), leaves);
}

static bool
is_outdated(const struct turn *turn, const json_t *network)
{
    json_auto_t *seen = turn_revision(turn), *now = revision_of(network);
    return !json_equal(seen, now);
}

static bool
is_report_ticked(const struct turn *turn, const json_t *report)
{
    char value[FIELD_CHARS];
    const size_t leaf = (size_t)json_number(report, "leaf");
    return turn_row_field(turn, "report", leaf, value, sizeof value)[0] != '\0';
}

/* ---- the forms ---- */

static void
begin_form(struct page *page, const struct turn *turn, const char *path, const json_t *network)
{
    struct document document = read_document(turn);
    html_form(page, turn->session, path);
    page_html(page,
              "<input type=hidden name=type value=\"%s\"><input type=hidden name=number "
              "value=\"%s\"><input type=hidden name=network value=\"%s\">",
              document.type, document.number, json_text(network, "network"));
    html_revision(page, revision_of(network));
    sodium_memzero(&document, sizeof document);
}

static void
put_report_name(struct page *page, const json_t *report)
{
    page_html(page, _("%s, report no. %s"), json_text(report, "day"),
              json_text(report, "report_id"));
}

static void
put_grants(struct page *page, const struct turn *turn, const json_t *network)
{
    JSON_EACH (report, json_object_get(network, "reports")) {
        JSON_EACH (grant, json_object_get(report, "grants")) {
            begin_form(page, turn, "/access/patient/revoke", network);
            page_html(page,
                      "<input type=hidden name=leaf value=%lld><input type=hidden name=to "
                      "value=\"%s\"><p class=note><span>",
                      (long long)json_number(report, "leaf"), json_text(grant, "institution"));
            put_report_name(page, report);
            page_html(page, _("</span><span>%s may read it until "), json_text(grant, "name"));
            html_unix_time(page, json_number(grant, "until"));
            page_html(page, "</span><button class=small>%s</button></p></form>",
                      _("Revoke the grant"));
        }
    }
}

enum filling {
    BLANK,
    AS_SENT,
    /* The form is as it was sent, and its button overrides the patient's opt-out. */
    AS_QUESTION
};

static void
put_recipients(struct page *page, const json_t *network, const char *chosen)
{
    page_html(page, "<label>%s<select name=to required>", _("Recipient"));
    html_option(page, "", _("Please choose"), NULL);
    JSON_EACH (member, json_object_get(network, "recipients")) {
        html_option(page, json_text(member, "institution"), json_text(member, "name"), chosen);
    }
    page_html(page, "</select></label>");
}

static void
put_form(struct page *page, const struct turn *turn, const json_t *network,
         enum filling filling)
{
    const bool is_sent = filling != BLANK;
    char to[FIELD_CHARS], days[FIELD_CHARS];
    begin_form(page, turn, grant_path, network);
    page_html(page, "<div class=fields><fieldset><legend>%s</legend>", _("Reports to share"));
    json_auto_t *reports = newest_first(json_object_get(network, "reports"), "day");
    JSON_EACH (report, reports) {
        page_html(page, "<label class=tick><input type=checkbox name=report%lld value=1%s> ",
                  (long long)json_number(report, "leaf"),
                  is_sent && is_report_ticked(turn, report) ? " checked" : "");
        put_report_name(page, report);
        page_html(page, "</label>");
    }

    page_html(page, "</fieldset>");
    put_recipients(page, network, is_sent ? turn_field(turn, "to", to, sizeof to) : NULL);
    page_html(page,
              "<label class=short>%s<input name=days inputmode=numeric required "
              "value=\"%s\"></label>",
              _("For how many days"),
              is_sent ? turn_field(turn, "days", days, sizeof days) : usual_days);
    page_html(page,
              "<label class=tick><input type=checkbox name=consented value=1 required%s> "
              "%s</label>",
              is_sent && turn_is_ticked(turn, "consented") ? " checked" : "",
              _("The patient has consented to this"));

    if (filling == AS_QUESTION) {
        page_html(page, "<button name=despite_opt_out value=1>%s</button></div></form>",
                  _("Yes, grant access despite the refusal"));
    } else {
        page_html(page, "<button>%s</button></div></form>", _("Grant access"));
    }
}

char *
grants_section(struct turn *turn)
{
    struct page page = {0};
    if (turn->session == NULL ||
        route_find(turn->site->routes, true, grant_path, turn->session->roles) == NULL) {
        return page_take(&page);
    }

    char *why;
    json_auto_t *networks =
        turn_rows(call_for_patient(turn, "restricted", json_object()), &why);
    size_t count = 0;
    page_html(&page, "<article class=screen><h2>%s</h2>", _("Restricted reports"));
    html_why(&page, why);
    JSON_EACH (network, networks) {
        if (turn->session == NULL ||
            json_array_size(json_object_get(network, "reports")) == 0) {
            continue;
        }
        if (json_array_size(networks) > 1) {
            page_html(&page, _("<h3>In the network %s</h3>"), json_text(network, "network"));
        }
        put_grants(&page, turn, network);
        put_form(&page, turn, network, BLANK);
        count++;
    }

    if (why == NULL) {
        page_html(&page, "<p class=s>%s</p>",
                  count == 0
                      ? _("This hospital has no restricted report under this document.")
                      : _("Other hospitals can read these reports only with a grant. It also "
                          "covers their later corrections. A report that was read cannot be "
                          "taken back."));
    }
    page_html(&page, "</article>");
    free(why);
    return page_take(&page);
}

/* ---- granting and revoking ---- */

/* Return whether the user may handle the posted patient, or else refuse the request. */
static bool
admit(struct turn *turn)
{
    struct document document = read_document(turn);
    char patient[sizeof document + 1];
    snprintf(patient, sizeof patient, "%s:%s", document.type, document.number);
    const bool is_admitted = gate_patient(turn, patient);
    sodium_memzero(patient, sizeof patient);
    sodium_memzero(&document, sizeof document);
    if (!is_admitted) {
        turn_say(turn, 429, gate_limit_text());
    }
    return is_admitted;
}

/* Send the call of `huren release` with the posted network and recipient, and answer a
 * failure.  This releases `args`. */
static bool
release(struct turn *turn, json_t *args)
{
    char field[FIELD_CHARS];
    json_set_text(args, "network", turn_field(turn, "network", field, sizeof field));
    json_set_text(args, "to", turn_field(turn, "to", field, sizeof field));
    json_set_text(args, "person_id", turn->session->user);
    struct site_reply reply = call_for_patient(turn, "release", args);
    const bool is_done = turn->session != NULL && reply.code == 0;
    if (turn->session == NULL) {
        turn_go(turn, "/");
    } else if (reply.code == 1) {
        turn_say(turn, 409, _("The report has changed. Show the patient again, and retry."));
    } else if (!is_done) {
        turn_say(turn, 422, turn_reason(reply.why));
    }
    site_reply_free(&reply);
    return is_done;
}

static json_t *
ticked_leaves(const struct turn *turn, const json_t *network)
{
    json_t *leaves = json_array();
    JSON_EACH (report, json_object_get(network, "reports")) {
        if (is_report_ticked(turn, report)) {
            json_array_append(leaves, json_object_get(report, "leaf"));
        }
    }
    return leaves;
}

/* Return the posted number of days, or 0 if it is invalid. */
static uint32_t
read_days(const struct turn *turn)
{
    char field[FIELD_CHARS];
    uint32_t days;
    const struct view text =
        text_trim(text_view(turn_field(turn, "days", field, sizeof field)));
    uint8_t narrow[FIELD_CHARS];
    const struct view digits = {narrow, text_narrow(text, narrow)};
    return text_to_u32(digits, &days) && days <= DAYS_MAX ? days : 0;
}

/* Return what the user must mend in the posted form, or NULL. */
static const char *
fault_of(const struct turn *turn, const json_t *network)
{
    json_auto_t *leaves = ticked_leaves(turn, network);
    if (is_outdated(turn, network)) {
        return _("The reports have changed, or a grant was revoked, since this form was shown. "
                 "Check it, and send it again.");
    }
    if (json_array_size(leaves) == 0) {
        return _("Tick the reports to share.");
    }
    if (!turn_is_ticked(turn, "to")) {
        return _("Choose the recipient.");
    }
    if (read_days(turn) == 0) {
        return _("Enter a number of days from 1 to 3650.");
    }
    return turn_is_ticked(turn, "consented")
               ? NULL
               : _("Ask the patient, and confirm that she has consented.");
}

static void
ask_again(struct turn *turn, const json_t *network, const char *why, enum filling filling)
{
    struct page page = {0};
    turn->a->status = filling == AS_QUESTION ? 409 : 422;
    turn_begin(turn, &page, _("Patient's rights"));
    page_html(&page, "<article><h2>%s</h2><p class=alert role=alert>%s %s</p>",
              _("Restricted reports"), _("Nothing was changed."), why);
    put_form(&page, turn, network, filling);
    page_html(&page, "</article><p><a href=/access/patient>%s</a></p>", _("Cancel"));
    turn_page(turn, &page);
}

/* A grant ends at midnight, so a form that is sent twice changes nothing. */
static int64_t
end_of_grant_s(const struct turn *turn)
{
    const int64_t offset_s = CIVIL_CHINA_MIN * 60;
    const int64_t today = (turn->q->now_s + offset_s) / DAY_S;
    return (today + read_days(turn) + 1) * DAY_S - offset_s;
}

static bool
grant(struct turn *turn, const json_t *network)
{
    const char *fault = fault_of(turn, network);
    if (fault != NULL) {
        ask_again(turn, network, fault, AS_SENT);
        return false;
    }
    if (json_flag(network, "opted_out") && !turn_is_ticked(turn, "despite_opt_out")) {
        ask_again(turn, network,
                  _("The patient has refused the sharing of this hospital's results. Does she "
                    "want this recipient to read the ticked reports all the same?"),
                  AS_QUESTION);
        return false;
    }

    return release(turn, json_pack("{s:o,s:I}", "leaves", ticked_leaves(turn, network), "until",
                                   (json_int_t)end_of_grant_s(turn)));
}

static bool
revoke_grant(struct turn *turn, const json_t *network)
{
    if (is_outdated(turn, network)) {
        turn_say(turn, 409,
                 _("Nothing was changed, because the grants have changed since that page was "
                   "opened, or the form was sent twice. Show the patient again."));
        return false;
    }

    char field[FIELD_CHARS];
    const json_int_t leaf = strtoll(turn_field(turn, "leaf", field, sizeof field), NULL, 10);
    return release(turn, json_pack("{s:[I],s:b}", "leaves", leaf, "withdraw", true));
}

/* Call `act` with what the posted network now says of the posted patient. */
static bool
handle(struct turn *turn, bool (*act)(struct turn *, const json_t *network))
{
    if (!admit(turn)) {
        return false;
    }

    bool is_done = false;
    char name[FIELD_CHARS], *why;
    json_t *args =
        json_pack("{s:s}", "network", turn_field(turn, "network", name, sizeof name));
    json_auto_t *networks = turn_rows(call_for_patient(turn, "restricted", args), &why);
    if (turn->session == NULL) {
        turn_go(turn, "/");
    } else if (why != NULL || !json_says(json_array_get(networks, 0), "network", name)) {
        turn_say(turn, 422, why != NULL ? why : _("Nothing was changed."));
    } else {
        is_done = act(turn, json_array_get(networks, 0));
    }
    free(why);
    return is_done;
}

bool
grants_give(struct turn *turn)
{
    return handle(turn, grant);
}

bool
grants_revoke(struct turn *turn)
{
    return handle(turn, revoke_grant);
}
