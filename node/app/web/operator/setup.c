/* web/operator/setup.c: the page for uploads and connection tests. */
#include "node/app/web/operator/setup.h"

#include "proto/base.h"

#include "node/app/web/advice.h"
#include "node/app/web/once.h"
#include "node/app/web/operator/import_answer.h"
#include "node/app/web/operator/readiness.h"
#include "node/app/web/review/review.h"
#include "node/app/web/turn.h"
#include "node/app/web/upload_name.h"

static void
put_upload(struct page *page, const struct turn *turn, const char *path, const char *title,
           const char *hint)
{
    page_html(
        page,
        "<h2>%s</h2><p class=note>%s</p><form class=\"card fields\" method=post action=\"%s\" "
        "enctype=multipart/form-data>",
        title, hint, path);
    html_proof(page, turn->session);
    page_html(page, "<label class=long>%s<input type=file name=file required></label>",
              _("File"));
}

/* Whether the user is a hosted clinic's.  A clinic sees only the uploads, and at /sources. */
static bool
is_clinic(const struct turn *turn)
{
    return turn->token.member[0] != '\0';
}

static const char *
title_of(const struct turn *turn)
{
    return is_clinic(turn) ? _("Other uploads") : _("Setup");
}

static const char *
path_of(const struct turn *turn)
{
    return is_clinic(turn) ? "/sources" : "/setup";
}

void
setup_get(struct turn *turn)
{
    struct page page = {0};
    turn_begin(turn, &page, title_of(turn));
    if (!is_clinic(turn)) {
        readiness_put(turn, &page, NULL);
    }

    put_upload(&page, turn, "/setup/results", _("Publish results"),
               _("Upload an HL7, FHIR, WS/T 500, Excel or CSV file of at most 16 MiB. "
                 "Uploading a file twice publishes its reports once."));
    page_html(&page,
              "<label><input type=checkbox name=hold value=1> %s</label>"
              "<button>%s</button></form>",
              _("Restrict these reports"), _("Upload and publish"));
    put_upload(
        &page, turn, "/setup/patients", _("Patient table"),
        _("Upload a table with the columns 病历号 (record number), 身份证号 (ID number) and "
          "姓名 (name). Results that wait for a patient's ID number are then published."));
    once_put(&page, turn);
    page_html(&page, "<button>%s</button></form>", _("Upload the table"));
    review_put_share(turn, &page);
    if (is_clinic(turn) || turn->session == NULL) {
        turn_page(turn, &page);
        return;
    }

    page_html(&page,
              "<h2>%s</h2><p class=note>%s</p>"
              "<form class=do method=post action=/setup/test>",
              _("Test the connections"),
              _("The tests use the settings pacs and alarm in config.yaml."));
    html_proof(&page, turn->session);
    page_html(&page,
              "<button name=test value=pacs>%s</button>"
              "<button name=test value=alarm>%s</button></form>",
              _("Test the PACS"), _("Send a test alarm"));
    turn_page(turn, &page);
}

/* Write the first lines of `text`, which may be NULL, as paragraphs. */
static void
put_first_lines(struct page *page, const char *text)
{
    enum { LINES_SHOWN = 6 };
    for (size_t i = 0; i < LINES_SHOWN && text != NULL && *text != '\0'; i++) {
        /* The importer calls an upload "HTTP", and may add the number of a row. */
        if (text_begins(text_view(text), "HTTP")) {
            text += strlen("HTTP") + strspn(text + strlen("HTTP"), ":0123456789 ");
            text += text_begins_any(text_view(text), "：");
        }
        text += text_begins_any(text_view(text), "warning: ");

        const size_t count = strcspn(text, "\n");
        page_html(page, "<p class=\"tell warn\">");
        page_put_html(page, (struct view){(const uint8_t *)text, count});
        page_html(page, "</p>");
        text += count + (text[count] == '\n');
    }

    if (text != NULL && *text != '\0') {
        page_html(page, "<p class=\"tell warn\">… %s</p>", _("See details"));
    }
}

/* Write a service's report, and open the paragraph of the buttons. */
static void
put_report(const struct turn *turn, struct page *page, const struct site_reply *reply,
           bool is_folded)
{
    page_html(page,
              "<details class=card%s><summary>%s</summary><div class=in><pre>%s</pre><pre "
              "class=no>%s</pre></div></details><p class=do>",
              is_folded ? "" : " open", _("See details"), reply->text, reply->why);
    page_html(page, "<a class=btn href=%s>%s</a>", path_of(turn), _("Back"));
}

static void
upload_post(struct turn *turn)
{
    const bool patients = strcmp(turn->route->path, "/setup/patients") == 0;
    struct page page = {0};
    struct view file;
    snprintf(turn->back, sizeof turn->back, "%s", path_of(turn));
    if (!turn_file(turn, "file", &file)) {
        turn_say(turn, 400, _("Choose a file that is not empty."));
        return;
    }
    if (!once_spend(turn)) {
        return;
    }

    const struct file_label label = live_form_file_name(turn->q->type, turn->q->body, "file");
    const struct page_upload upload = {
        .file = {label.text, file}, .patients = patients, .hold = turn_is_ticked(turn, "hold")};
    struct import_totals totals = {0};
    struct site_reply reply =
        TURN_SERVICE(turn, SITE_TEXT, import_by_hand(turn->cli, &upload, &totals));
    advice_drop_commands(reply.text);
    advice_drop_commands(reply.why);

    turn_begin(turn, &page, title_of(turn));
    import_answer_put(turn, &page, totals, &reply);
    put_first_lines(&page, reply.why);
    put_report(turn, &page, &reply, true);
    if (totals.needs_source) {
        page_html(&page, "<a class=btn href=/sources>%s</a>", _("Sources"));
    }
    import_answer_put_links(&page, &totals);
    site_reply_free(&reply);
    page_html(&page, "</p>");
    turn_page(turn, &page);
}

static void
test_post(struct turn *turn)
{
    struct page page = {0};
    char what[8];
    bool pacs = strcmp(turn_field(turn, "test", what, sizeof what), "pacs") == 0;
    if (!pacs && strcmp(what, "alarm") != 0) {
        turn_say(turn, 400, _("There is no such test."));
        return;
    }
    struct site_reply reply = pacs ? TURN_SERVICE(turn, SITE_TEXT, images_check(turn->cli))
                                   : TURN_SERVICE(turn, SITE_TEXT, alarm_test(turn->cli));
    const char *success =
        pacs ? _("The PACS answers.") : _("The receiver accepted the test alarm.");
    turn->a->failed |= reply.code != 0;
    turn_begin(turn, &page, title_of(turn));
    page_html(&page, "<p class=%s role=status>%s</p>", reply.code == 0 ? "done" : "alert",
              reply.code == 0 ? success : _("The test failed."));
    put_report(turn, &page, &reply, false);
    site_reply_free(&reply);
    page_html(&page, "</p>");
    turn_page(turn, &page);
}

#define OPERATORS ROUTE_FOR(LIVE_OPERATOR)

const struct route setup_routes[] = {
    {ROUTE_GET, "/setup", OPERATORS, setup_get, N_("Setup"), NULL},
    {ROUTE_UPLOAD, "/setup/results", OPERATORS, upload_post, NULL, NULL},
    {ROUTE_UPLOAD, "/setup/patients", OPERATORS, upload_post, NULL, NULL},
    {ROUTE_GET, "/setup/certificate", OPERATORS, readiness_get_certificate, NULL, NULL},
    {ROUTE_POST, "/setup/test", OPERATORS, test_post, NULL, NULL},
    {ROUTE_GET, "/tokens", OPERATORS, tokens_get, N_("People and tokens"), "/setup"},
    {ROUTE_POST, "/tokens", OPERATORS, tokens_post, NULL, NULL},
    {.path = NULL}};
