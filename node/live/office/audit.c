/* live/office/audit.c: the nightly audit's findings in plain words, with their evidence. */
#include "proto/base.h"

#include "node/live/office/pages.h"

enum { OVERDUE_S = 2 * OFFICE_DAY_S };

/* A proof has files that `huren verify` checks; another finding has the log entry it is about.
 */
static void
put_evidence(struct office *o, const struct office_finding *f)
{
    const struct markup base = office_url(o, "evidence", NULL, NULL);
    if (f->grade == TRAIL_PROOF && f->files != 0) {
        for (unsigned n = 1; n <= 2; n++) {
            SAY(o, (f->files & n) == 0 ? "" : "<a href=\"{1}/x.{2}/n.{3}\">{4} {3}</a> ", base,
                TEXT(f->id), NUMBER(n), TEXT(_("Evidence")));
        }
    } else if (f->code == TRAIL_SILENT) {
        const struct office_filter month = {.month = f->month, .states = OFFICE_PROMPTS};
        SAY(o, "{1} ",
            office_link(o, office_url(o, "members", &month, NULL), _("See details")));
    } else if (f->has_entry) {
        page_html(&o->p, "<form method=post action=/entry.proof>");
        html_proof(&o->p, o->t->session);
        page_html(&o->p,
                  "<input type=hidden name=exch value=\"%s\"><input type=hidden name=entry "
                  "value=%lld><button class=link>%s</button></form> ",
                  f->log, (long long)f->entry, _("Evidence"));
    } else if (f->month >= 0 && f->log[0] == '\0' && f->hospital[0] != '\0') {
        const struct office_filter cases = {f->month, {f->hospital}, OFFICE_PROMPTS};
        SAY(o, "{1} ", office_link(o, office_url(o, "cases", &cases, NULL), _("Cases")));
    }
}

static void
put_finding(struct office *o, const struct office_finding *f)
{
    static const char *const looks[] = {"red", "amber", ""};
    static const char *const grades[] = {N_("Proven"), N_("To be checked"), N_("Undecidable")};
    page_html(&o->p, "<li>");
    if (!o->standalone) {
        page_html(&o->p, "<div class=end>");
        put_evidence(o, f);
        if (f->grade != TRAIL_UNKNOWN) {
            SAY(o, "<a href=\"{1}/x.{2}\">{3}</a>", office_url(o, "ledger", NULL, NULL),
                TEXT(f->id), TEXT(_("Work on it")));
        }
        page_html(&o->p, "</div>");
    }
    SAY(o, "<span class=\"tag {1}\">{2}</span> <b>{3}</b><div><b>{4}</b>{5}{6}</div>",
        TEXT(looks[f->grade]), TEXT(_(grades[f->grade])),
        TEXT(f->hospital[0] == '\0' ? _("This node") : office_member_name(&o->v, f->hospital)),
        TEXT(f->title), TEXT(words_english() ? ". " : "："), TEXT(f->words));
}

static struct markup
summary(struct office *o)
{
    if (o->v.audited_s == 0) {
        return MARKUP(o, _("{1} open; <b class=warn>no audit has finished yet</b>"),
                      NUMBER(o->v.findings_open));
    }
    return MARKUP(o,
                  o->q.now_s - o->v.audited_s > OVERDUE_S
                      ? _("{1} open; <b class=warn>last audited on {2}</b>")
                      : _("{1} open; audited on {2}"),
                  NUMBER(o->v.findings_open), TEXT(office_time(o->v.audited_s).text));
}

/* Does an earlier group say the same of the same hospital, about another month? */
static bool
repeats(const struct office_view *v, size_t at)
{
    const struct office_finding *f = &v->findings[at];
    for (const struct office_finding *e = v->findings; e < f; e++) {
        if (e->grade == f->grade && strcmp(e->title, f->title) == 0 &&
            strcmp(e->hospital, f->hospital) == 0) {
            return true;
        }
    }
    return false;
}

void
audit_card(struct office *o, size_t most, const char *hospital)
{
    const struct office_view *v = &o->v;
    size_t n = 0;
    if (!o->standalone) {
        office_card(o, "", _("Audit findings"), summary(o), NOTHING);
    }
    for (size_t i = 0; i < v->finding_count; i++) {
        if (o->standalone && v->findings[i].code == TRAIL_CACHE) {
            continue; /* A notice to a hospital leaves out the faults of this node. */
        }
        if ((hospital == NULL || strcmp(v->findings[i].hospital, hospital) == 0) && n < most &&
            (most == SIZE_MAX || !repeats(v, i))) {
            n++;
            SAY(o,
                n > 1           ? ""
                : o->standalone ? "<h2>{1}</h2><ul>"
                                : "<ul class=lines>",
                TEXT(_("Audit findings")));
            put_finding(o, &v->findings[i]);
        }
    }
    page_markup(&o->p, n > 0 ? "</ul>" : "");
    if (o->standalone) {
        return;
    }
    if (v->audit_error[0] != '\0') {
        SAY(o, "<p class=\"in bad\">{1}</p>",
            MARKUP(o, _("The last audit failed: {1}"), TEXT(v->audit_error)));
    } else if (n == 0) {
        SAY(o, "<p class=empty>{1}</p>",
            TEXT(v->audited_s == 0 ? _("The audit runs every night on an auditor's node.")
                                   : _("The audit has left nothing open.")));
    }
    if (n < v->finding_count || v->findings_more > 0) {
        SAY(o, "<p class=in><a href=\"{1}\">{2}</a></p>",
            office_url(o, n < v->finding_count ? "audit" : "ledger", NULL, NULL),
            MARKUP(o, _("{1} more groups of findings"),
                   NUMBER(v->finding_count - n + v->findings_more)));
    }
    SAY(o, n == 0 ? "</section>" : "<p class=\"s in\">{1}</p></section>",
        TEXT(
            _("Proven: the records cannot all be true. To be checked: a person has to look.")));
}

void
audit_get(struct office *o)
{
    if (!office_fetch(o, OFFICE_FINDINGS)) {
        return;
    }
    office_begin(o, _("Audit findings"));
    office_headline(
        o, MARKUP(o, _("Audit findings: {1}"), summary(o)), NULL,
        office_button(o, TEXT("/oversight"), _("Verify evidence, forks and recalls"), false));
    audit_card(o, SIZE_MAX, NULL);
    office_end(o);
}

void
evidence_get(struct office *o)
{
    struct turn *t = o->t;
    char name[64] = "";
    if (strlen(o->id) != TRAIL_ID_CHARS - 1 ||
        o->id[strspn(o->id, "0123456789abcdef")] != '\0' || o->page > 1) {
        turn_say(t, 404, _("The audit has kept no such evidence of this finding."));
        return;
    }
    struct site_reply r =
        TURN_SERVICE(t, SITE_TEXT, office_evidence(t->cli, o->id, (unsigned)o->page + 1, name));
    if (r.code == 0) {
        turn_download(t, "application/octet-stream", name, r.text, r.size);
        r.text = NULL;
    } else {
        turn_say(t, 404, turn_reason(r.why));
    }
    site_reply_free(&r);
}
