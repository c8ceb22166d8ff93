/* lookup/answer/text.c: the answer to a look-up in words, for a physician. */
#include <stdio.h>
#include <string.h>

#include "node/exchange/lookup/answer/alerts.h"
#include "node/exchange/lookup/answer/fields.h"
#include "node/exchange/lookup/answer/members.h"
#include "node/exchange/lookup/answer/show.h"
#include "node/exchange/lookup/answer/text.h"
#include "node/results/clinical/subject.h"
#include "node/results/clinical/unit_text.h"
#include "node/results/publish/narrative.h"
#include "node/results/rules/explain.h"
#include "proto/imaging.h"
#include "proto/page.h"
#include "proto/plural.h"
#include "proto/words.h"

enum { AGE_CHARS = 64 };

/* ---- words ------------------------------------------------------------------- */

/* What an answer says in English; translated where it is printed. */
[[maybe_unused]] static const char *const said[] = {
    N_("final"),
    N_("corrected"),
    N_("amended"),
    N_("preliminary"),
    N_("registered"),
    N_("cancelled"),
    N_("withdrawn"),
    N_("corrected, the new version counts"),
    N_("corrected, the new version is not here yet"),
    N_("held by the issuer"),
    N_("issuer silent"),
    N_("issuer left the network"),
    N_("not given by the issuer"),
    N_("unreadable"),
    N_("not opened"),
    N_("withheld here as restricted"),
    N_("erased by its hospital"),
    N_("root"),
    N_("members"),
    N_("quality"),
    N_("policy"),
};

/* ---- one result ---------------------------------------------------------------- */

void
text_put_item(struct page *p, const struct policy_set *policy, const char *code)
{
    const struct hr_item *item = policy_set_item(policy, code);
    if (item != NULL) {
        struct hr_text name = words_english() ? item->name_en : item->name_zh;
        page_put(p, "%.*s", (int)name.size, name.bytes);
    }
}

/* One text of the report on its own line, if it is there. */
static void
put_part(struct page *p, const char *text, const char *lead)
{
    if (text[0] != '\0') {
        page_put(p, "    %s", lead);
        page_put_foreign(p, text);
        page_put(p, "\n");
    }
}

static void
put_time(struct page *p, const char *time)
{
    char text[ALERT_TIME_CHARS];
    page_put_foreign(p, alerts_time(time, text));
}

/* What tells the result from others of its time. */
static void
put_apart(struct page *p, const Hr__Answer__Apart *apart)
{
    put_part(p, apart->test, _("test: "));
    put_part(p, apart->sub_id, _("sub-id: "));
    put_part(p, apart->report_id, _("report: "));
    if (apart->observed_at[0] != '\0') {
        page_put(p, "    %s", _("observed: "));
        put_time(p, apart->observed_at);
        page_put(p, "\n");
    }
}

static const Hr__Item unopened = HR__ITEM__INIT;

const char *
text_alarm_label(const Hr__Answer__Result *result)
{
    if (result->row == NULL || !result->row->critical) {
        return "";
    }
    return result->row->unclear ? _(" UNCLEAR") : _(" CRITICAL");
}

void
text_put_name(struct page *p, const struct policy_set *policy, const Hr__Answer__Result *r)
{
    const Hr__Item *item = r->row == NULL ? &unopened : r->row->report->items[0];
    if (item->name[0] != '\0') {
        page_put_foreign(p, item->name);
    } else if (r->item[0] == '\0' && item->local_code[0] != '\0') {
        page_put_foreign(p, item->local_code);
    } else if (r->item[0] == '\0') {
        page_put(p, "%s", _("Another report"));
    } else {
        text_put_item(p, policy, r->item);
    }
}

/* Write all members that have a label, or only those that a page shows beside the value,
 * without the notes. */
static void
put_members(struct page *p, const Hr__Answer__Result *r, bool all)
{
    const struct answer_member *m;
    for (size_t i = 0; (m = answer_shown_at(i)) != NULL; i++) {
        if (all || (m->beside != NULL && !text_is_any(text_view(m->name), TEXT_NOTES))) {
            put_part(p, fields_text(r, m), _(m->beside != NULL ? m->beside : m->below));
        }
    }
    static const char *const sides[] = {"", N_("left side"), N_("right side"),
                                        N_("both sides")};
    const uint64_t side = r->row == NULL ? 0 : subject_sides(text_view(r->row->report->side));
    if (side != 0) {
        put_part(p, _(sides[side]), "");
    }
    if (r->row != NULL && r->row->apart != NULL) {
        put_apart(p, r->row->apart);
    }
}

static void
put_value(struct page *p, const struct policy_set *policy, const Hr__Answer__Result *r)
{
    char words[ALERT_CHARS];
    const Hr__Item *item = r->row == NULL ? &unopened : r->row->report->items[0];
    text_put_name(p, policy, r);
    if (item->value[0] != '\0') {
        page_put(p, " ");
        page_put_foreign(p, item->value);
        page_put(p, "%s", unit_gap(item->unit));
        page_put_foreign(p, unit_text(item->unit));
    }
    for (size_t i = 0; i < item->n_flags; i++) {
        const char *flag = item->flags[i];
        if (strcmp(flag, "N") != 0 && flag[0] != '\0') {
            page_put(p, " ");
            page_put_foreign(p, flag);
        }
    }
    page_put(p, "%s  [", text_alarm_label(r));
    page_put_foreign(p, alerts_words(alerts_status(r), words));
    page_put(p, "]\n");
    put_members(p, r, true);
}

/* Return when a result was collected, or only the day of an unopened one, or "". */
static const char *
examined_at(const Hr__Answer__Result *r, char day[CHARTER_DATE_CHARS])
{
    if (r->row != NULL) {
        return r->row->report->examined_at;
    }
    charter_date(r->examined, day);
    return r->examined == 0 ? "" : day;
}

static void
put_origin(struct page *p, const Hr__Answer__Result *r)
{
    char date[CHARTER_DATE_CHARS];
    page_put(p, "    %s", _("issued by "));
    page_put_foreign(p, r->issuer_name);
    if (r->issuer[0] != '\0') { /* on paper, of no member */
        page_put(p, _(" (%s)"), r->issuer);
    }
    if (r->issuer_left[0] != '\0') {
        page_put(p, _(", which left the network on %s"), r->issuer_left);
    }
    if (examined_at(r, date)[0] != '\0') {
        page_put(p, "%s", _(", examined "));
        put_time(p, examined_at(r, date));
    }
    if (r->row != NULL) {
        page_put(p, _(" (%lld days ago)"), (long long)r->row->age_days);
    }
    page_put(p, "\n");
}

static void
put_list(struct page *p, const char *lead, char *const *list, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        page_put(p, "%s", i == 0 ? lead : _(", "));
        page_put_foreign(p, list[i]);
        page_put(p, "%s", i + 1 == count ? "\n" : "");
    }
}

static void
put_report(struct page *p, const Hr__Answer__Result *r, bool with_marks)
{
    char imaging[IMAGING_LINE_CHARS];
    if (r->row == NULL) {
        return;
    }
    put_part(p, narrative_once(r->row->report->findings), _("findings: "));
    put_part(p, narrative_once(r->row->report->impression), _("impression: "));
    if (r->row->imaging) {
        imaging_line(r->row->report, r->row->refuted, imaging);
        page_put(p, "    %s%s\n", _("imaging: "), imaging);
    }
    put_part(p, r->row->accession[0] != '\0' ? r->row->accession : r->row->study_uid,
             _("study number: "));
    if (r->row->images_here) {
        page_put(p, "    %shuren images %s %lld\n", _("images: "), r->origin,
                 (long long)r->leaf);
    }
    if (r->row->n_attachments > 0) {
        page_put(p, _("    attachments: %zu (--attachments DIR saves them)\n"),
                 r->row->n_attachments);
    }
    put_part(p, r->row->viewer, _("images: "));
    put_part(p, r->row->viewer_code, _("what opens them there: "));
    put_part(p, r->row->viewer_ended, _("the link to the images was valid until "));
    if (r->row->images_of != NULL) {
        const Hr__Answer__Images *images = r->row->images_of;
        page_put(p, "    %s", _("made anew from images of: "));
        page_put_foreign(p, images->issuer_name);
        page_put(p, "%s", _(", report "));
        page_put_foreign(p, images->report_id);
        page_put(p, "\n");
    }
    if (with_marks) {
        put_list(p, _("    mark "), r->row->marks, r->row->n_marks);
    }
    put_list(p, _("    claimed by the source, not confirmed by the rules: "),
             r->row->claimed_marks, r->row->n_claimed_marks);
}

/* How many witnesses cosigned the entry, and whether that is enough for this hospital. */
static void
put_witnesses(struct page *p, const Hr__Answer__Result *r)
{
    const Hr__Answer__Cosigned *c = r->cosigned;
    if (c == NULL) { /* it is on paper */
        return;
    }
    char until[CHARTER_TIME_CHARS] = "";
    long long wanted = c->wanted;
    if (c->until != 0) {
        charter_time_text(c->until, until);
    }
    page_put(p, _("    log %s, entry %lld, "), r->origin, (long long)r->leaf);
    if (c->of == 0) {
        page_put(p, "%s\n", _("in a network without other witnesses"));
        return;
    }
    page_put(p, _("cosigned by %lld of %lld witnesses\n"), (long long)c->by, (long long)c->of);
    if (c->state == HR__ANSWER__COSIGNED__STATE__waits) {
        page_put(p, _("    not enough witnesses yet: this hospital requires %lld"), wanted);
        page_put(p, "%s%s\n",
                 until[0] == '\0' ? "" : _("; the result may still be used until "), until);
    }
}

void
text_put_essentials(struct page *p, const Hr__Answer__Result *r)
{
    put_members(p, r, false);
    put_report(p, r, false);
    if (r->cosigned != NULL && r->cosigned->state == HR__ANSWER__COSIGNED__STATE__waits) {
        put_witnesses(p, r);
    }
}

void
text_put_caveat(struct page *p, const char *indent, const struct caveat *c)
{
    static const char *const marks[] = {
        [CAVEAT_INFO] = "", [CAVEAT_WARNING] = "! ", [CAVEAT_CRITICAL] = "!! "};
    page_put(p, "%s%s", indent, marks[c->severity]);
    page_put_foreign(p, caveat_words(c));
    if (c->kind == CAVEAT_KIND_unordered_critical && c->see_all) {
        page_put(p, " (huren lookup --all)"); /* The pages have a link instead. */
    }
    page_put(p, "\n");
}

static void
put_caveats(struct page *p, const char *indent, const struct caveat_list *list)
{
    for (const struct caveat *c = list->first; c != NULL; c = c->next) {
        /* A result's own lines keep their warning, since a terminal scrolls. */
        if (!c->in_notice || c->against) {
            text_put_caveat(p, indent, c);
        }
    }
}

bool
text_needs_judgment(const struct lookup_again *result)
{
    bool is_grave = false;
    CAVEATS_EACH (c, &result->caveats) { /* A recheck does not make the earlier value fit. */
        is_grave |= caveat_class(c->kind)->severity == CAVEAT_CRITICAL ||
                    c->kind == CAVEAT_KIND_doubtful;
    }
    return is_grave && result->count > 0 && result->decisions[0].shown > HR_MAY;
}

const char *
text_against_issuer(const struct lookup_again *result, const Hr__Answer__Result *r)
{
    /* The gravest failure is named. */
    static const enum hr_check checks[] = {
        HR_ISSUER_STANDING, HR_ISSUER_NOT_RECTIFYING, HR_INSPECTION, HR_ISSUER_TERRITORY,
        HR_ISSUER_CLASS,    HR_ISSUER_LISTED,         HR_QUALITY};
    const struct hr_decision *d = result->decisions;
    if (r->own || result->count == 0) {
        return "";
    }
    for (size_t i = 0; i < sizeof checks / sizeof *checks; i++) {
        /* Nobody has to be assessed for an item that is not on the list. */
        const bool is_due = checks[i] != HR_QUALITY || d->checks[HR_ITEM_LISTED] != HR_FALSE;
        if (is_due && d->checks[checks[i]] == HR_FALSE && d->caps[checks[i]] < HR_MUST) {
            return hr_check_words(checks[i], HR_FALSE, words_english());
        }
    }
    return "";
}

static void
put_decisions(struct page *p, const struct lookup_again *again, const Hr__Answer__Result *r)
{
    const struct hr_decision *all[LOOKUP_PACKS_MAX];
    const bool own = r->own;
    if (own && again->count > 0) {
        page_put(p, "    %s\n",
                 _("of this hospital, so the rules of mutual recognition do not apply"));
    }
    for (size_t i = 0; i < again->count; i++) {
        if (!own) {
            policy_explain_brief(p, again->packs[i], &again->decisions[i]);
        }
        page_put(p, "      %s%s\n", _("decision "), r->decisions[i]->entry);
        all[i] = &again->decisions[i];
    }
    if (!own && again->count > 0) {
        policy_explain_duties(p, all, again->count);
    }
}

static void
put_result(struct page *p, const struct lookup_told *t, size_t at, const Hr__Answer__Result *r)
{
    const char *answers = answer_words(r->answers);
    page_put(p, "%zu. ", at + 1);
    put_value(p, t->policy, r);
    const bool both_known = r->item[0] != '\0' && policy_set_item(t->policy, r->asked) != NULL;
    if (answers[0] != '\0' && r->row != NULL && both_known) {
        page_put(p, "    %s", _("asked for: "));
        text_put_item(p, t->policy, r->asked);
        page_put(p, "%s", _("; this is "));
        text_put_item(p, t->policy, r->item);
        page_put(p, _(", which %s\n"), answers);
    }
    put_origin(p, r);
    put_report(p, r, true);
    put_caveats(p, "    ", &t->results[at].caveats);
    if (r->brought) {
        page_put(
            p, "    %s\n",
            _("from what the patient brought; its issuer learns that you use it, and tells "
              "you of corrections"));
    }
    if (t->results[at].preselected) {
        page_put(p, "    %s\n", _("suggested: recognize"));
    } else if (text_needs_judgment(&t->results[at])) {
        page_put(p, "    %s\n",
                 _("NOT SUGGESTED, for you to judge: the verdict of the rules below ignores "
                   "the warnings above"));
    } else if (t->results[at].advice != NULL) {
        page_put(p, "    %s\n", _(t->results[at].advice));
    } else if (t->results[at].acceptable) {
        page_put(p, "    %s\n",
                 _("for you to judge: only values known to be within the reference interval "
                   "are preselected, and only from one draw"));
    }
    put_decisions(p, &t->results[at], r);
    put_witnesses(p, r);
}

static void
put_items(struct page *p, const struct lookup_told *t, char *const *items, size_t count,
          bool more)
{
    for (size_t i = 0; i < count; i++) {
        page_put(p, "%s", i == 0 ? "" : _(", "));
        text_put_item(p, t->policy, items[i]);
    }
    page_put(p, "%s\n",
             count == 0 ? _("its tests are unknown")
             : more     ? _(" and others that are not listed")
                        : "");
}

static void
put_recent(struct page *p, const struct lookup_told *t)
{
    char day[CHARTER_DATE_CHARS];
    for (size_t i = 0; i < t->answer->n_recent_reports; i++) {
        const Hr__Answer__Recent *r = t->answer->recent_reports[i];
        charter_date(r->examined, day);
        page_put(p, "%s    %s  ", i == 0 ? _("recent reports of other hospitals:\n") : "", day);
        page_put_foreign(p, r->issuer_name);
        page_put(p, "%s", _(": "));
        put_items(p, t, r->items, r->n_items, r->more || r->unmapped);
    }
}

/* A report that was not opened: day, hospital, and the items that the index names. */
static void
put_listed(struct page *p, const struct lookup_told *t, size_t at, const Hr__Answer__Result *r)
{
    char words[ALERT_CHARS];
    char date[CHARTER_DATE_CHARS];
    const char *day = examined_at(r, date);
    page_put(p, "%s  ", day[0] == '\0' ? _("day not known") : day);
    page_put_foreign(p, r->issuer_name);
    page_put(p, _(" (%s)"), r->issuer);
    page_put(p, "  [");
    page_put_foreign(p, alerts_words(alerts_status(r), words));
    page_put(p, "]\n    ");
    const bool has_come_back =
        strcmp(r->status, "withdrawn") == 0 && r->examined != 0 && r->n_items == 0 && !r->more;
    if (has_come_back) {
        page_put(p, "%s\n", _("its tests were published again"));
    } else {
        put_items(p, t, r->items, r->n_items, r->more);
    }
    put_caveats(p, "    ", &t->results[at].caveats);
}

/* ---- the whole ------------------------------------------------------------------- */

/* "3 hours" */
static const char *
age_text(long long seconds, char out[AGE_CHARS])
{
    if (seconds < 60) {
        snprintf(out, AGE_CHARS, "%s", _("less than a minute"));
    } else if (seconds < 2 * 3600) {
        plural_snprintf(out, AGE_CHARS, _("%lld minutes"), seconds / 60);
    } else if (seconds < 2 * 86400) {
        plural_snprintf(out, AGE_CHARS, _("%lld hours"), seconds / 3600);
    } else {
        plural_snprintf(out, AGE_CHARS, _("%lld days"), seconds / 86400);
    }
    return out;
}

/* The size of each log that was searched, and when its hospital was last heard. */
static void
put_heads(struct page *p, const Hr__Answer__Lookup *a)
{
    enum { CURRENT_S = 3600 };
    char time[CHARTER_TIME_CHARS];
    size_t current = 0;
    for (size_t i = 0; i < a->n_as_of; i++) {
        const Hr__Answer__Head *h = a->as_of[i];
        if (h->covered != 0) {
            charter_time_text(h->covered, time);
            page_put(p, _("    %s: known by its digests until %s\n"), h->origin, time);
            continue;
        }
        if (a->n_drives == 0 && !h->behind && h->age_s >= 0 && h->age_s < CURRENT_S) {
            current++;
            continue;
        }
        page_put(p, _("    %s: entries %lld%s"), h->origin, (long long)h->size,
                 h->behind ? _(", more is known to exist") : "");
        if (h->age_s >= 0) {
            charter_date(h->heard, time);
            page_put(p, _(", heard %lld days ago (%s)"), (long long)h->age_s / 86400, time);
        }
        page_put(p, "\n");
    }
    if (current > 0) {
        page_put(p, _("    logs that are up to date within the last hour: %zu\n"), current);
    }
    if (a->more_covered > 0) {
        page_put(p, _("    %zu more are known by their digests until later\n"),
                 (size_t)a->more_covered);
    }
}

/* The version of each document on which the decisions rest. */
static void
put_documents(struct page *p, const Hr__Answer__Charter *charter)
{
    static const Hr__Answer__Charter none = HR__ANSWER__CHARTER__INIT;
    charter = charter == NULL ? &none : charter;
    const Hr__Answer__Document *const documents[] = {charter->root, charter->members,
                                                     charter->quality, charter->policy};
    static const char *const kinds[] = {"root", "members", "quality", "policy"};
    page_put(p, "%s", _("versions of the network's documents:"));
    for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++) {
        const Hr__Answer__Document *d = documents[i];
        char words[AGE_CHARS];
        page_put(p, "%s%s", i == 0 ? " " : _("; "), _(kinds[i]));
        if (d == NULL) {
            page_put(p, "%s", _(": none, its facts count as unknown"));
            continue;
        }
        if (!d->stale) {
            page_put(p, " %lld", (long long)d->version);
            continue;
        }
        page_put(p, _(" %lld, issued %s ago"), (long long)d->version,
                 age_text((long long)d->age_s, words));
        page_put(p, "%s", _(", EXPIRED: its facts count as unknown"));
    }
    page_put(p, "\n");
}

/* Do two items both have results, and the same caveats? */
static bool
share_caveats(const struct lookup_told *t, size_t i, size_t k)
{
    const struct caveat *a = t->items[i].first, *b = t->items[k].first;
    while (a != NULL && b != NULL && strcmp(a->text, b->text) == 0) {
        a = a->next;
        b = b->next;
    }
    return a == NULL && b == NULL && t->answer->items[i]->results > 0 &&
           t->answer->items[k]->results > 0;
}

/* The caveats of an item with results.  The first of the items that share them names them all.
 */
static void
put_shared(struct page *p, const struct lookup_told *t, size_t at)
{
    for (size_t k = 0; k < t->answer->n_items; k++) {
        if (k != at && !share_caveats(t, at, k)) {
            continue;
        }
        if (k < at) {
            return;
        }
        page_put(p, "%s", k == at ? "" : _(", "));
        text_put_item(p, t->policy, t->answer->items[k]->item);
    }
    page_put(p, "\n");
    put_caveats(p, "    ", &t->items[at]);
}

void
text_put_closing(struct page *p, const struct lookup_told *t)
{
    for (size_t i = 0; i < t->answer->n_items; i++) {
        const Hr__Answer__Asked *one = t->answer->items[i];
        const char *state;
        (void)caveat_item_state(t->answer, one, &state);
        if (state[0] == '\0') {
            if (t->items[i].first != NULL) {
                put_shared(p, t, i);
            }
            continue;
        }
        page_put(p, "%s%s", state, _(": "));
        if (one->item[0] == '\0') {
            page_put_foreign(p, one->given);
            page_put(p, "\n");
        } else {
            text_put_item(p, t->policy, one->item);
            page_put(p, _(" (%s)\n"), one->item);
        }
        put_caveats(p, "    ", &t->items[i]);
    }
    put_recent(p, t);
    put_caveats(p, "", &t->caveats);
}

enum status
lookup_show_text(const struct lookup_told *t, char **out)
{
    struct page p = {0};
    size_t count = t->answer->n_results;
    bool listed = count > 0 && !t->answer->all && t->answer->results[0]->listed;
    for (size_t i = 0; i < count; i++) {
        const Hr__Answer__Result *r = t->answer->results[i];
        if (t->answer->results[i]->listed) {
            put_listed(&p, t, i, r);
        } else {
            put_result(&p, t, i, r);
        }
    }
    if (listed) {
        page_put(&p, "%s\n", _("nothing was opened: look up again with --item or --all"));
    }
    text_put_closing(&p, t);
    page_put(
        &p, "%s\n",
        count + t->answer->n_recent_reports > 0 ? _("logs that were searched:")
        : t->answer->n_unseen == 0
            ? _("nothing found in the logs that were searched:")
            : _("nothing found in the logs that were searched, which do not show everything:"));
    put_heads(&p, t->answer);
    put_documents(&p, t->answer->charter);
    *out = page_take(&p);
    return STATUS_OK;
}
