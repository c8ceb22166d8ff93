#include "node/app/web/operator/operator.h"

#include "proto/base.h"

#include "crypto/line.h"
#include "node/app/web/operator/list_pages.h"

enum { ROWS_SHOWN = OVERSIGHT_PAGE_ROWS, TEXT_CHARS = 600 };

/* ---- proofs to download ---- */

/* Each form sends these fields of its row, which identify the proof. */
static const struct proof {
    const char *path, *fields[2];
} fork_proof = {"/fork.proof", {"origin", NULL}},
  refused_proof = {"/refused.note", {"number", NULL}},
  entry_proof = {"/entry.proof", {"exch", "entry"}};

static void
put_proof(struct page *p, const struct turn *t, const struct proof *proof, const json_t *o)
{
    if (t->session == NULL) {
        return;
    }
    html_form(p, t->session, proof->path);
    for (size_t i = 0; i < 2 && proof->fields[i] != NULL; i++) {
        const json_t *value = json_object_get(o, proof->fields[i]);
        page_html(p, "<input type=hidden name=%s value=\"", proof->fields[i]);
        if (json_is_integer(value)) {
            page_html(p, "%lld", (long long)json_integer_value(value));
        } else {
            page_html(p, "%s", json_text(o, proof->fields[i]));
        }
        page_html(p, "\">");
    }
    page_html(p, "<button>%s</button></form>", _("Download the proof"));
}

/* ---- lists ---- */

typedef void put_row(struct page *p, const struct turn *t, const json_t *o);

static void
begin_card(struct page *p, const char *title)
{
    page_html(p, "<section class=\"card found\"><h2>%s</h2>", title);
}

/* A part of its own: if its source fails, the others are there all the same. */
static void
put_rows(struct page *p, const struct turn *t, const json_t *list, const char *why,
         put_row *row)
{
    size_t count = json_array_size(list);
    html_why(p, why);
    page_html(p, "<ul class=lines>");
    for (size_t i = 0; i < count && i < ROWS_SHOWN; i++) {
        page_html(p, "<li>");
        row(p, t, json_array_get(list, i));
    }
    page_html(p, "</ul>");
    if (count > ROWS_SHOWN) {
        page_html(p, "<p class=note>");
        page_html(p, _("And %zu more."), count - ROWS_SHOWN);
        page_html(p, "</p>");
    } else if (count == 0 && why == NULL) {
        page_html(p, "<p class=note>%s</p>", _("None was found."));
    }
}

static void
put_list(struct page *p, const struct turn *t, const char *title, const json_t *list,
         const char *why, put_row *row)
{
    begin_card(p, title);
    put_rows(p, t, list, why, row);
    page_html(p, "</section>");
}

static void
put_fork(struct page *p, const struct turn *t, const json_t *f)
{
    page_html(p, "%s%s", json_text(f, "origin"),
              _(": two signed checkpoints contradict each other"));
    if (json_flag(f, "proven")) {
        put_proof(p, t, &fork_proof, f);
    }
}

static void
put_forks(struct page *p, struct turn *t)
{
    char *why;
    json_auto_t *status = turn_list(t, "status", json_object(), &why);
    json_auto_t *forks = json_array();
    JSON_EACH (n, json_object_get(json_array_get(status, 0), "networks")) {
        (void)json_array_extend(forks, json_object_get(n, "forks"));
    }
    put_list(p, t, _("Logs that contradict themselves"), forks, why, put_fork);
    free(why);
}

/* A document that was refused, with its signed text: who signed it cannot deny it. */
static void
put_refused(struct page *p, const struct turn *t, const json_t *o)
{
    page_html(p, "%s%s %lld: %s <small>%s</small>", json_text(o, "kind"), json_text(o, "pack"),
              json_number(o, "version"), json_text(o, "reason"), json_text(o, "signed_by"));
    if (json_is_integer(json_object_get(o, "number"))) {
        put_proof(p, t, &refused_proof, o);
    }
}

/* A correction that did not reach somebody, with the entry that says so. */
static void
put_overdue(struct page *p, const struct turn *t, const json_t *o)
{
    const char *state = json_text(o, "state"), *issuer = json_text(o, "issuer");
    const char *who = json_text(o, "institution");
    if (strcmp(state, "asked_in_vain") == 0) {
        page_html(p, _("%s was asked for results %lld times, and none was ever used."), issuer,
                  json_number(o, "questions"));
        return;
    }
    if (strcmp(state, "overdue") == 0) {
        page_html(p, _("%s told %s of a correction, and no acknowledgement is logged."), issuer,
                  who);
    } else if (strcmp(state, "unconfirmed") == 0) {
        page_html(p,
                  _("%s logged that %s acknowledged a correction, but the second hospital's "
                    "log has no such notice."),
                  issuer, who);
    } else {
        page_html(p, _("%s corrected a result and did not tell %s, which had relied on it."),
                  issuer, who);
    }
    if (json_is_false(json_object_get(o, "sure"))) {
        page_html(p, " %s",
                  _("This list may be incomplete, because this node cannot read the entries of "
                    "a newer release."));
    }
    page_html(p, " <small>");
    html_time(p, json_text(o, json_text(o, "told_at")[0] == '\0' ? "relied_at" : "told_at"));
    page_html(p, " %s %lld → %lld %s %s</small>", json_text(o, "origin"),
              json_number(o, "leaf"), json_number(o, "by"), json_text(o, "report_id"),
              json_text(o, "day"));
    put_proof(p, t, &entry_proof, o);
}

/* A decision that would be weaker today, with the entry that records it. */
static void
put_impact(struct page *p, const struct turn *t, const json_t *o)
{
    const json_t *words = json_object_get(o, words_english() ? "en" : "zh");
    char text[TEXT_CHARS];
    snprintf(text, sizeof text, _("%s of %s: then \"%s\", today \"%s\" (%s)"),
             json_text(o, "item"), json_text(o, "issuer"), json_text(words, "before"),
             json_text(words, "after"), json_text(words, "reason"));
    page_html(p, "%s%s <small>", text,
              strcmp(json_text(o, "outcome"), "recognized") == 0 ? _(", recognized") : "");
    html_time(p, json_text(o, "at"));
    page_html(p, " %s</small>", json_text(o, "exch"));
    put_proof(p, t, &entry_proof, o);
}

/* The lists that `huren audit oversight` keeps.  Their older rows are below `path`. */
static const struct kept_list {
    enum oversight_list list;
    const char *path, *title;
    put_row *row;
} kept_notices = {OVERSIGHT_NOTICES, "/oversight/notices/",
                  N_("Corrections that have not reached a hospital"), put_overdue},
  kept_decisions = {OVERSIGHT_DECISIONS, "/oversight/decisions/",
                    N_("Verdicts that relied on a quality assessment that has since changed"),
                    put_impact};

static void
put_kept(struct page *p, struct turn *t, const struct kept_list *kept, uint64_t number)
{
    begin_card(p, _(kept->title));
    struct list_page list = list_page_load(t, p, kept->list, NULL, number);
    if (list.totals != NULL) {
        if (json_number(list.totals, "count") == 0 || json_array_size(list.rows) > 0) {
            put_rows(p, t, list.rows, NULL, kept->row);
        }
        page_html(p, "<p class=note>");
        page_html(p,
                  _("Exchange logs checked: %lld. Only an auditor's node has the logs of other "
                    "hospitals."),
                  json_number(list.totals, "logs"));
        page_html(p, "</p>");
        list_page_put_footer(p, &list, kept->path);
    }
    page_html(p, "</section>");
    list_page_free(&list);
}

static void
show_kept(struct turn *t, const struct kept_list *kept)
{
    struct page p = {0};
    uint64_t number;
    if (list_page_number(t, &number)) {
        turn_begin(t, &p, _("Check evidence"));
        put_kept(&p, t, kept, number);
        turn_page(t, &p);
    }
}

void
oversight_notices_get(struct turn *t)
{
    show_kept(t, &kept_notices);
}

void
oversight_decisions_get(struct turn *t)
{
    show_kept(t, &kept_decisions);
}

static void
put_root(struct page *p, const struct turn *t, const json_t *root)
{
    (void)t;
    page_html(p, "<a class=\"btn small\" href=\"/root/%s\">%s</a> %s<br>",
              json_text(root, "network"), _("Download the root"), json_text(root, "network"));
    page_html(p, _("Version %lld, fingerprint <code>%s</code>"), json_number(root, "version"),
              json_text(root, "fingerprint"));
}

static void
put_roots(struct page *p, struct turn *t)
{
    char *why;
    json_auto_t *roots =
        turn_rows(TURN_SERVICE(t, SITE_OBJECTS, verify_roots(t->cli, NULL)), &why);
    begin_card(p, _("The root, for checking evidence without a node"));
    put_rows(p, t, roots, why, put_root);
    page_html(p, "<p class=note>%s</p></section>",
              _("The root lists the officials' keys. Compare its fingerprint with the public "
                "notice, and never take it from the person who brings the evidence."));
    free(why);
}

/* ---- the page ---- */

static void
put_question(struct page *p, const struct turn *t)
{
    if (t->session == NULL) {
        return;
    }
    html_styled_form(p, t->session, "/verify", "card fields", true);
    page_html(p,
              "<label>%s<input type=file name=file required></label><button "
              "class=main>%s</button></form>",
              _("Choose a file to verify: a result's evidence, an exchange log, or the proof "
                "of an audit finding"),
              _("Check"));
}

void
oversight_put(struct turn *t, struct page *p, const json_t *none, const char *nothing)
{
    char *why;
    (void)none, (void)nothing;
    put_question(p, t);
    put_roots(p, t);
    put_kept(p, t, &kept_notices, 1);
    put_forks(p, t);
    json_auto_t *list = turn_list(t, "charter", json_pack("{s:s}", "action", "refused"), &why);
    put_list(p, t, _("Refused charter documents"), list, why, put_refused);
    free(why);
    put_kept(p, t, &kept_decisions, 1);
}

/* Answer with the bytes of a reply as a file, and release the reply. */
static void
give_file(struct turn *t, struct site_reply r)
{
    memcpy(t->back, "/oversight", sizeof "/oversight");
    if (r.code != 0 || r.size == 0) {
        turn_say(t, 422, turn_reason(r.why));
    } else {
        turn_body(t, "application/octet-stream", r.text);
        t->a->size = r.size; /* it may hold zero bytes */
        r.text = NULL;
    }
    site_reply_free(&r);
}

/* The network with which the name of a log begins; NULL: the name has none. */
static json_t *
network_of(const char *log)
{
    const char *slash = strchr(log, '/');
    return slash == NULL ? NULL : json_stringn(log, (size_t)(slash - log));
}

void
oversight_root(struct turn *t)
{
    struct site_reply r = TURN_SERVICE(t, SITE_TEXT, verify_roots(t->cli, t->rest));
    if (r.code == 0 && r.size > 0) {
        turn_download(t, "application/octet-stream", "root.charter", r.text, r.size);
        r.text = NULL;
    } else {
        turn_say(t, 404, r.code == 0 ? _("None was found.") : turn_reason(r.why));
    }
    site_reply_free(&r);
}

void
oversight_fork(struct turn *t)
{
    char origin[300];
    turn_field(t, "origin", origin, sizeof origin);
    give_file(
        t, turn_call(t, "fork",
                     json_pack("{s:s,s:o*}", "origin", origin, "network", network_of(origin))));
}

void
oversight_entry(struct turn *t)
{
    char exch[300], entry[24];
    uint64_t index;
    turn_field(t, "exch", exch, sizeof exch);
    turn_field(t, "entry", entry, sizeof entry);
    if (line_decimal(text_view(entry), INT64_MAX, &index) != STATUS_OK) {
        give_file(t, (struct site_reply){.code = TURN_TROUBLE});
        return;
    }
    give_file(t, turn_call(t, "log",
                           json_pack("{s:s,s:s,s:I,s:o*}", "what", "prove", "log", exch,
                                     "index", (json_int_t)index, "network", network_of(exch))));
}

void
oversight_refused(struct turn *t)
{
    char number[24];
    turn_field(t, "number", number, sizeof number);
    give_file(t, TURN_SERVICE(t, SITE_TEXT, charter_refused_note(t->cli, NULL, number)));
}
