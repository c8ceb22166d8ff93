#include "node/app/web/drive/routes.h"

#include "node/app/web/turn.h"
#include "proto/day.h"

/* The result of the current request, for display.  The page keeps no state between requests. */
struct drive_visit {
    bool was_read;
    uint32_t received;   /* the number of log entries received */
    const json_t *files; /* the uploaded files, with the results that drive_read added */
    const json_t *names; /* the names of the files to download */
    bool stop;           /* The clock or the charter is wrong, so nothing must be written. */
    const char *trouble;
};

/* ---- tasks and faulty files ---- */

static void
put_tasks(struct page *page, const struct turn *turn, const json_t *tasks)
{
    JSON_EACH (task, tasks) {
        if (json_says(task, "level", "now")) {
            page_html(page, "<p class=\"tell alarm\" role=alert><b class=\"tag red\">%s",
                      _("Now"));
        } else {
            page_html(page, "<p class=tell role=alert><b class=\"tag amber\">%s", _("Soon"));
        }
        page_html(page, "</b><span>%s</span>", json_text(task, "text"));
        if (live_session_has(turn->session, LIVE_OPERATOR)) {
            page_html(page, "<a class=\"btn small\" href=/todo>%s</a></p>", _("To do"));
        } else {
            page_html(page, "<b>%s</b></p>", _("Tell the operator now"));
        }
    }
}

/* Return what is wrong with a file, or "". */
static const char *
fault_of(const json_t *file)
{
    const char *ending = strrchr(json_text(file, "name"), '.');
    if (ending != NULL && text_is_any(text_view(ending), ".invitation|.request")) {
        /* Invitations and requests stay on the drive after the network is founded, and are
         * harmless. */
        return "";
    }
    if (json_has_text(file, "reason")) {
        return json_text(file, "reason");
    }
    if (json_flag(file, "cut") || json_number(file, "damaged") > 0) {
        return _("It is damaged. What could be read was used, and the next drive brings the "
                 "rest.");
    }
    if (json_number(file, "refused") > 0 ||
        json_array_size(json_object_get(file, "letters_refused")) > 0) {
        return _("A part of it failed the checks and was not used. Tell the operator.");
    }
    if (json_array_size(json_object_get(file, "missing")) > 0) {
        return _("It needs a file that was not chosen. If the drive has no other, the next "
                 "drive brings the rest.");
    }
    return "";
}

/* ---- reading and writing the drive ---- */

/* Begin a step's card.  `state` is NULL if this request does not tell how far the step is. */
static void
begin_step(struct page *page, int number, const char *title, const char *state, bool is_done)
{
    page_html(page, "<section class=card><h2><i>%d</i>%s", number, title);
    if (state != NULL) {
        page_html(page, "<span class=\"tag %s\">%s</span>", is_done ? "green" : "", state);
    }
    page_html(page, "</h2>");
}

static void
put_reading(struct page *page, const struct turn *turn, const struct drive_visit *visit)
{
    size_t read = 0, faults = 0;
    const char *unread = visit->files != NULL ? _("Not done yet") : NULL;
    begin_step(page, 1, _("Read the drive"), visit->was_read ? _("Drive read") : unread,
               visit->was_read);
    page_html(page,
              "<form class=in id=upload method=post action=/drive/read data-at=/drive/piece "
              "data-limit=%d data-most=%d data-too-many=\"%s\"><p>%s <b class=ask "
              "role=status></b></p>",
              DRIVE_FILE_BYTES_MAX, DRIVE_FILES_MAX, _("Choose at most 500 files at a time."),
              _("Plug the drive into this PC, and choose all files on it."));
    html_proof(page, turn->session);
    JSON_EACH (file, visit->files) {
        if (fault_of(file)[0] != '\0') {
            faults++;
            page_html(page, "<p class=\"caveat warning\"><b>%s</b>%s%s</p>",
                      json_text(file, "name"), _(": "), fault_of(file));
        } else {
            read += json_has_text(file, "state");
        }
    }

    if (visit->files != NULL) {
        page_html(page,
                  _("<p class=s>Files read: %zu. With a problem: %zu. For others: %zu.</p>"),
                  read, faults, json_array_size(visit->files) - read - faults);
    }

    page_html(page,
              "<p class=acts><progress hidden></progress><label class=\"btn%s\">%s<input "
              "type=file multiple></label></p></form></section>",
              visit->was_read ? "" : " main", _("Choose the files"));
}

static void
put_writing(struct page *page, const struct turn *turn, const struct drive_visit *visit)
{
    const char *unwritten = visit->was_read ? _("Not done yet") : NULL;
    begin_step(page, 2, _("Write the drive"),
               visit->names != NULL ? _("Save them on the drive") : unwritten, false);
    page_html(page, "<form class=in method=post action=/drive/write><p>%s</p>",
              _("Save the downloaded files on the drive, replace those of the same name, and "
                "give the drive to the courier."));
    html_proof(page, turn->session);
    if (visit->was_read) {
        page_html(page, "<input type=hidden name=received value=%u>", visit->received);
    }
    if (visit->names != NULL) {
        page_html(page,
                  _("<p class=s>Encrypted files: %zu. If one does not download, click it.</p>"),
                  json_array_size(visit->names));
    }

    JSON_EACH (name, visit->names) {
        page_html(page, "<p><a download href=\"/drive/file/%s\">%s</a></p>",
                  json_string_value(name), json_string_value(name));
    }

    const char *emphasis = visit->was_read && visit->names == NULL ? "main" : "";
    page_html(page, "<p class=acts><button class=\"%s\"%s>%s</button></p></form></section>",
              emphasis, visit->stop ? " disabled" : "", _("Download our files"));
}

/* ---- the members ---- */

static void
put_acknowledged(struct page *page, const json_t *member)
{
    if (json_number(member, "acknowledged_s") == 0) {
        page_html(page, "%s", _("Nothing yet"));
        return;
    }
    if (json_number(member, "lacks") > 0) {
        page_html(page, _("All but the last %lld entries"), json_number(member, "lacks"));
    } else {
        page_html(page, "%s",
                  json_flag(member, "lacks_charter") ? _("All but the newest charter")
                                                     : _("All our reports"));
    }
    page_html(page, " <span class=s>");
    html_unix_time(page, json_number(member, "acknowledged_s"));
    page_html(page, "</span>");
}

static void
put_member(struct page *page, const json_t *member, int64_t now_s)
{
    const long long known_s = json_number(member, "known_s");
    const bool late = json_flag(member, "late");
    page_html(page, "<tr class=\"%s\"><th>%s", late ? "low" : "", json_text(member, "name"));
    JSON_EACH (clinic, json_object_get(member, "clinics")) {
        page_html(page, _(" <span class=s>with %s</span>"), json_string_value(clinic));
    }

    page_html(page, "<td>%s<td data-name=\"%s\">", json_text(member, "telephone"),
              _("Data received up to"));
    if (known_s > 0) {
        html_unix_time(page, known_s);
    }

    page_html(page, "<td data-name=\"%s\">", _("Our data that it has confirmed"));
    put_acknowledged(page, member);
    if (known_s == 0) {
        page_html(page, "<td class=%s>%s", late ? "ask" : "s", _("Nothing has arrived yet"));
    } else if (late && now_s - known_s < DAY_S) {
        /* A member that was last reached over the network is late after minutes. */
        page_html(page, "<td class=ask>%s", _("Out of contact: please telephone"));
    } else if (late) {
        page_html(page, _("<td class=ask>No news for %lld days: please telephone"),
                  (now_s - known_s) / DAY_S);
    } else {
        page_html(page, "<td class=ok>%s", _("On time"));
    }
}

static void
put_members(struct page *page, const json_t *members, int64_t now_s)
{
    page_html(page, "<section class=card><div class=hd><h2>%s</h2><span class=s>%s",
              _("Offline members"),
              _("Check the server's clock first, and ask the IT department to correct it if it "
                "is wrong: "));
    html_unix_time(page, now_s);
    page_html(page,
              "</span></div><div class=scroll tabindex=0><table "
              "class=stacked><thead><tr><th>%s<th>%s<th>%s<th>%s<th>%s<tbody>",
              _("Institution"), _("Telephone"), _("Data received up to"),
              _("Our data that it has confirmed"), _("Punctuality"));
    JSON_EACH (member, members) {
        put_member(page, member, now_s);
    }

    page_html(page, "</table></div></section><p class=s>%s</p>",
              _("Images and attachments are large, so the operator exchanges them at the "
                "server."));
}

static void
put_heading(struct page *page, const struct drive_visit *visit, const json_t *members)
{
    long long most = 0;
    JSON_EACH (member, members) {
        most = json_number(member, "lacks") > most ? json_number(member, "lacks") : most;
    }

    page_html(page, "<div class=sum><h1>");

    /* Show no count of zero: the drive may have brought things that are not log entries, such
     * as an admission. */
    if (visit->was_read && visit->received == 0) {
        page_html(page, "<span class=ok>%s</span>", _("Drive read"));
    } else if (visit->was_read) {
        page_html(page, _("<span class=ok>%u new entries have arrived</span>"),
                  visit->received);
    } else {
        page_html(page, "%s", _("USB exchange"));
    }

    if (most > 0) {
        page_html(page, _("; %lld entries of ours are not yet acknowledged by all"), most);
    }
    page_html(page, "</h1></div>");
}

static void
show(struct turn *turn, const struct drive_visit *visit)
{
    struct page page = {0};
    char *why, *why_no_tasks;
    json_auto_t *tasks =
        turn_rows(TURN_SERVICE(turn, SITE_OBJECTS, drive_tasks(turn->cli)), &why_no_tasks);
    json_auto_t *rows = turn_rows(turn_call(turn, "drive-members", json_object()), &why);
    const json_t *members = json_object_get(json_array_get(rows, 0), "members");
    if (turn->session == NULL) {
        turn_go(turn, "/");
    } else {
        turn_frame(turn, &page, _("USB exchange"), NULL);
        html_why(&page, why != NULL ? why : why_no_tasks);
        put_tasks(&page, turn, tasks);
        if (visit->trouble != NULL && visit->trouble[0] != '\0') {
            page_html(&page, "<p class=\"tell stop text\" role=alert>%s</p>", visit->trouble);
        }
        put_heading(&page, visit, members);
        page_html(&page, "<div class=row>");
        put_reading(&page, turn, visit);
        put_writing(&page, turn, visit);
        page_html(&page, "</div>");
        put_members(&page, members, turn->q->now_s);
        page_html(&page, "<script src=/drive.js></script>");
        turn_page(turn, &page);
        turn->a->scripts = true;
    }

    free(why);
    free(why_no_tasks);
}

/* ---- requests ---- */

static void
get_page(struct turn *turn)
{
    show(turn, &(struct drive_visit){0});
}

static bool
read_number(const struct turn *turn, const char *field, uint32_t *out)
{
    char text[16];
    return text_to_u32(text_view(turn_field(turn, field, text, sizeof text)), out);
}

static void
post_piece(struct turn *turn)
{
    uint32_t number, offset;
    struct view piece = text_view("");
    struct site_reply reply = {.code = TURN_TROUBLE};
    (void)turn_file(turn, "piece", &piece);
    if (read_number(turn, "number", &number) && read_number(turn, "offset", &offset)) {
        reply = TURN_SERVICE(turn, SITE_TEXT, drive_store(turn->cli, number, offset, piece));
    }
    turn->a->status = reply.code == 0 ? 204 : 422;
    site_reply_free(&reply);
}

/* A file counts as read if it was whole, or has brought something. */
static bool
has_been_read(const json_t *told)
{
    const bool is_whole = !json_flag(told, "cut") && json_number(told, "damaged") == 0;
    const json_int_t brought = json_number(told, "entries") + json_number(told, "records") +
                               json_number(told, "letters");
    return !json_says(told, "state", "refused") && (is_whole || brought > 0);
}

/* Each field `file` holds the size and the name of a chosen file, in the order of the upload.
 */
static void
post_read(struct turn *turn)
{
    char text[1024], *name;
    json_auto_t *files = json_array();
    struct drive_visit visit = {.files = files};
    for (size_t i = 0; live_form_value(turn->q->body, "file", i, text, sizeof text) != NULL;
         i++) {
        if (i == DRIVE_FILES_MAX) {
            turn->a->failed = true;
            show(turn,
                 &(struct drive_visit){.trouble = _("Choose at most 500 files at a time.")});
            return;
        }
        const json_int_t bytes = strtoll(text, &name, 10);
        (void)json_array_append_new(
            files, json_pack("{s:I,s:s}", "bytes", bytes, "name", name + strspn(name, " ")));
    }

    struct site_reply reply =
        TURN_SERVICE(turn, SITE_OBJECTS, drive_read(turn->cli, files, &visit.stop));
    JSON_EACH (told, reply.answers) {
        visit.was_read |= reply.code < TURN_TROUBLE && has_been_read(told);
        visit.received += (uint32_t)json_number(told, "entries");
    }

    turn->a->failed |= reply.code != 0 && !visit.was_read;
    visit.trouble = reply.why;
    show(turn, &visit);
    site_reply_free(&reply);
}

static void
post_write(struct turn *turn)
{
    json_auto_t *names = json_array();
    struct site_reply reply = turn_call(turn, "drive-members", json_object());
    if (reply.code == 0) {
        json_auto_t *networks =
            json_incref(json_object_get(json_array_get(reply.answers, 0), "networks"));
        site_reply_free(&reply);
        reply = TURN_SERVICE(turn, SITE_TEXT, drive_write(turn->cli, networks, names));
    }
    struct drive_visit visit = {.names = reply.code == 0 ? names : NULL, .trouble = reply.why};
    visit.was_read = read_number(turn, "received", &visit.received);
    show(turn, &visit);
    site_reply_free(&reply);
}

static void
get_file(struct turn *turn)
{
    uint8_t *bytes = NULL;
    size_t count = 0;
    struct site_reply reply =
        TURN_SERVICE(turn, SITE_TEXT, drive_fetch(turn->cli, turn->rest, &bytes, &count));
    if (bytes != NULL) {
        turn_download(turn, "application/octet-stream", turn->rest, bytes, count);
    } else {
        snprintf(turn->back, sizeof turn->back, "/drive");
        turn_say(turn, 404, _("This file is no longer kept. Download our files again."));
    }
    site_reply_free(&reply);
}

#define CARRIERS (ROUTE_FOR(LIVE_CLERK) | ROUTE_FOR(LIVE_OPERATOR))
/* An official writes the drive after signing, but has no menu entry for it. */
#define CLERKS (CARRIERS | ROUTE_FOR(LIVE_OFFICIAL))

const struct route drive_routes[] = {
    {ROUTE_GET, "/drive", CARRIERS, get_page, N_("USB exchange"), NULL},
    {ROUTE_GET, "/drive", CLERKS, get_page, NULL, NULL},
    {ROUTE_UPLOAD, "/drive/piece", CLERKS, post_piece, NULL, NULL},
    {ROUTE_UPLOAD, "/drive/read", CLERKS, post_read, NULL, NULL},
    {ROUTE_UPLOAD, "/drive/write", CLERKS, post_write, NULL, NULL},
    {ROUTE_GET, "/drive/file/", CLERKS, get_file, NULL, NULL},
    {0}};
