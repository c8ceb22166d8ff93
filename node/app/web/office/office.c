#include "node/app/web/office/office.h"

#include "proto/base.h"
#include <sodium.h>

#include "node/app/web/office/pages.h"

enum { NAME_CHARS = 240 };

/* Read a filter's value as office_url writes it. */
static bool
read_value(const char *text, char out[OFFICE_KEY_CHARS])
{
    size_t count = 0;
    if (text[0] != '~') {
        return snprintf(out, OFFICE_KEY_CHARS, "%s", text) < OFFICE_KEY_CHARS;
    }
    if (sodium_base642bin((uint8_t *)out, OFFICE_KEY_CHARS - 1, text + 1, strlen(text + 1),
                          NULL, &count, NULL, sodium_base64_VARIANT_URLSAFE_NO_PADDING) != 0) {
        return false;
    }
    out[count] = '\0';
    return text_all_printable((struct view){(const uint8_t *)out, count});
}

static bool
read_option(struct office *office, char letter, const char *value)
{
    const char *key = strchr(office_key_letters, letter);
    uint32_t number = 0;
    if (key != NULL) {
        const size_t k = (size_t)(key - office_key_letters);
        office->query.filter.is[k] = office->values[k];
        return read_value(value, office->values[k]) &&
               k != (office->query.commission ? OFFICE_PERSON : OFFICE_HOSPITAL);
    }
    if (letter == 'w') {
        snprintf(office->query.network, sizeof office->query.network, "%s", value);
        office->query.has_several = true;
        return strlen(value) < sizeof office->query.network;
    }
    if (letter == 'x') {
        snprintf(office->id, sizeof office->id, "%s", value);
        return true;
    }
    if (!text_to_u32(text_view(value), &number) || number == 0) {
        return false;
    }
    if (letter == 'u' && number < OFFICE_DUTIES) {
        office->query.filter.duty = (enum office_duty)number;
        return true;
    }

    office->page = letter == 'n' ? number - 1 : office->page;
    office->query.filter.states = letter == 's' ? number : office->query.filter.states;
    return letter == 'n' || (letter == 's' && number < OFFICE_BIT(OFFICE_STATES));
}

static bool
read_segment(struct office *office, const char *segment)
{
    if (segment[strspn(segment, "~" OFFICE_URL_SIGNS)] != '\0') {
        return false;
    }
    if (segment[0] == '\0' || office_month_read(segment, &office->query.filter.month)) {
        return true;
    }
    if (segment[1] == '.') {
        return read_option(office, segment[0], segment + 2);
    }

    for (enum office_key key = 0; key < OFFICE_KEYS; key++) {
        if (strcmp(segment, office_key_word(key)) == 0) {
            office->by = key;
            return key != (office->query.commission ? OFFICE_PERSON : OFFICE_HOSPITAL);
        }
    }

    const bool first = office->word[0] == '\0';
    snprintf(office->word, sizeof office->word, "%.64s", segment);
    return first;
}

static bool
read_url(struct office *office, const char *rest)
{
    char segment[OFFICE_RECORD_CHARS + 2];
    bool good = true;
    while (good && *rest != '\0') {
        const size_t count = strcspn(rest, "/");
        snprintf(segment, sizeof segment, "%.*s", (int)count, rest);
        good = count < sizeof segment && read_segment(office, segment);
        rest += count + (rest[count] == '/');
    }
    return good;
}

void
office_run(struct turn *turn, void (*answer)(struct office *office))
{
    struct office *office = xcalloc(1, sizeof *office);
    office->turn = turn;
    office->query =
        (struct office_query){.commission = turn->route->roles == ROUTE_FOR(LIVE_COMMISSION),
                              .filter = {.month = -1, .states = OFFICE_PROMPTS},
                              .now_s = turn->q->now_s};
    office->by = OFFICE_KEYS;
    office->kept = json_array();
    office->typed = json_array();
    if (read_url(office, turn->rest)) {
        answer(office);
    } else {
        office_not_found(office);
    }

    office_view_free(&office->view);
    json_decref(office->kept);
    json_decref(office->typed);
    free(office->out.bytes);
    free(office);
}

void
office_not_found(struct office *office)
{
    turn_say(office->turn, 404, _("There is no such month, table or record."));
}

bool
office_word_is(const struct office *office, const char *word)
{
    return strcmp(office->word, word) == 0;
}

bool
office_succeeded(struct office *office, struct site_reply *reply, unsigned refused)
{
    const bool good = reply->code == 0 && office->turn->session != NULL;
    if (office->turn->session == NULL) { /* The session ended during the call. */
        turn_go(office->turn, "/");
    } else if (!good) {
        office_refuse(office, reply->code == 1 ? refused : 503, turn_reason(reply->why));
    }
    if (!good) {
        site_reply_free(reply);
    }
    return good;
}

bool
office_fetch(struct office *office, unsigned parts)
{
    struct turn *turn = office->turn;
    office->query.parts = parts;
    struct site_reply reply =
        TURN_SERVICE(turn, SITE_OBJECTS, office_load(turn->cli, &office->query, &office->view));
    if (!office_succeeded(office, &reply, 403)) {
        return false;
    }

    office->query.filter.month = office->view.month;
    office_choose(&office->query, &office->view);

    /* Show the service's warning on the page. */
    if (office->view.trouble[0] == '\0' && reply.why != NULL && reply.why[0] != '\0') {
        text_show(text_view(turn_reason(reply.why)), office->view.trouble,
                  sizeof office->view.trouble);
    }

    site_reply_free(&reply);
    return true;
}

bool
office_fetch_figures(struct office *office, unsigned parts, const char *title)
{
    if (!office_fetch(office, parts)) {
        return false;
    }
    if (office->view.updated_s == 0 && office->turn->q->post) {
        office_refuse(office, 409, office->view.trouble);
    } else if (office->view.updated_s == 0) {
        office_begin(office, title);
        office_headline(office, TEXT(title), NULL, NOTHING);
        draft_tasks(office);
        office_put_unmarked(office);
        office_end(office);
    }
    return office->view.updated_s != 0;
}

/* ---- forms ---- */

const char *
office_field(struct office *office, const char *name)
{
    const size_t room = office->turn->q->body.count + 1;
    char *text = xmalloc(room);
    size_t count = 0;
    for (const char *at = turn_field(office->turn, name, text, room); *at != '\0'; at++) {
        text[count] = *at;
        count += *at != '\r'; /* browsers end the lines of a text area with CR LF */
    }
    const struct view trimmed = text_trim((struct view){(const uint8_t *)text, count});
    json_t *kept = json_stringn_nocheck(trimmed.count == 0 ? "" : (const char *)trimmed.bytes,
                                        trimmed.count);
    free(text);
    json_array_append_new(office->typed, kept);
    return json_string_value(kept);
}

void
office_refuse(struct office *office, unsigned status, const char *why)
{
    struct page typed = {0};
    JSON_EACH (one, office->typed) {
        const char *text = json_string_value(one);
        if (text[0] != '\0') {
            page_html(&typed, "%s\n", text);
        }
    }

    office->turn->a->status = status;
    turn_begin(office->turn, &office->out, _("Not done"));
    page_html(&office->out, "<div class=office><p class=\"tell stop\" role=alert>%s</p>", why);
    if (typed.size > 0) {
        page_html(&office->out,
                  "<label class=field>%s<textarea readonly rows=10>%p</textarea></label>",
                  _("What you entered"), ((struct markup){typed.bytes}).html);
    }

    /* Every form is sent to the address of its own page. */
    page_html(&office->out, "<p>%p</p></div>",
              office_link(office,
                          office->turn->q->post
                              ? office_html(office, "%s%s", office->turn->route->path,
                                            office->turn->rest)
                              : TEXT("/"),
                          _("Back"))
                  .html);
    turn_page(office->turn, &office->out);
    office->out = (struct page){0};
    free(typed.bytes);
}

bool
office_save(struct office *office, unsigned file, json_t *changes)
{
    struct turn *turn = office->turn;
    json_auto_t *seen = turn_json_field(turn, "seen");
    struct site_reply reply = TURN_SERVICE(
        turn, SITE_OBJECTS, office_keep(turn->cli, &office->query, file, changes, seen));
    json_decref(changes);
    if (!office_succeeded(office, &reply, 409)) {
        return false;
    }
    site_reply_free(&reply);
    return true;
}

bool
office_save_document(struct office *office, const char *name, json_t *record)
{
    json_object_set_new(record, "revision", turn_revision(office->turn));
    return office_save(office, OFFICE_DOCUMENTS, json_pack("{s:o}", name, record));
}

void
office_go(struct office *office, const char *page)
{
    turn_go(office->turn, office_month_url(office, page, NULL).html);
}

bool
office_uploaded(struct office *office, bool (*known)(struct view heading), bool all_sheets,
                struct site_reply *out)
{
    struct turn *turn = office->turn;
    struct view file;
    if (!turn_file(turn, "file", &file)) {
        office_refuse(office, 400, _("Choose a file first."));
        return false;
    }
    *out = TURN_SERVICE(turn, SITE_TEXT, office_decode(turn->cli, file, known, all_sheets));
    return office_succeeded(office, out, 422);
}

/* ---- downloads ---- */

static void
give(struct office *office, const char *type, const char *name, const char *extension,
     char *bytes, size_t size)
{
    char shown[NAME_CHARS], whole[NAME_CHARS + 16];
    text_show(text_view(name), shown, sizeof shown);
    for (char *at = shown; (at = strpbrk(at, "/\\:*?\"<>|")) != NULL;) {
        *at = '_';
    }
    snprintf(whole, sizeof whole, "%s.%s", shown, extension);
    turn_download(office->turn, type, whole, bytes, size);
}

void
office_give(struct office *office, struct page *page, const char *type, const char *name,
            const char *extension)
{
    const size_t size = page->size;
    char *text = page_take(page);
    *page = (struct page){0};
    give(office, type, name, extension, text, size);
}

void
office_give_workbook(struct office *office, const char *name, struct office_sheet *sheets,
                     size_t count)
{
    struct turn *turn = office->turn;
    struct site_reply reply =
        TURN_SERVICE(turn, SITE_TEXT, office_workbook(turn->cli, sheets, count));
    if (office_succeeded(office, &reply, 422)) {
        give(office, "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet", name,
             "xlsx", reply.text, reply.size);
        reply.text = NULL;
        site_reply_free(&reply);
    }
    for (size_t i = 0; i < count; i++) {
        free(sheets[i].csv.bytes);
    }
}
