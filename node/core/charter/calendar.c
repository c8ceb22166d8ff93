#include "node/core/charter/calendar.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "node/core/charter/impl.h"
#include "proto/json/json_read.h"
#include "proto/words.h"

enum { DAY_S = 86400 };

/* ---- documents ---------------------------------------------------------------- */

static void
name_signers(const struct note_key *keys, size_t count, char out[CHARTER_NAMES_CHARS])
{
    size_t used = 0;
    out[0] = '\0';
    for (size_t i = 0; i < count; i++) {
        const char *slash = strrchr(keys[i].name, '/');
        const char *name = slash == NULL ? keys[i].name : slash + 1;
        if (used + strlen(name) + 3 > CHARTER_NAMES_CHARS) {
            return;
        }
        used += (size_t)snprintf(out + used, CHARTER_NAMES_CHARS - used, "%s%s",
                                 i == 0 ? "" : ", ", name);
    }
}

bool
charter_due(const struct charter *c, enum charter_kind kind, int64_t now_s,
            struct charter_due *out)
{
    const struct charter_document *d = charter_document(c, kind);
    size_t count = 0;

    if (d == NULL) {
        return false;
    }
    struct note_key keys[CHARTER_KEYS_MAX];
    *out = (struct charter_due){
        .kind = kind, .version = d->header.version, .at_s = d->header.stale_after_s};
    out->days = (out->at_s - now_s + DAY_S - 1) / DAY_S;
    if (charter_root_keys(charter_document(c, CHARTER_ROOT), kind, keys, &count,
                          &out->threshold) == STATUS_OK) {
        name_signers(keys, count, out->may_sign);
    }
    return true;
}

void
charter_due_text(const struct charter_due *d, char out[CHARTER_DUE_CHARS])
{
    char date[CHARTER_DATE_CHARS];
    const char *kind = charter_kind_text(d->kind);
    charter_date(d->at_s, date);
    snprintf(out, CHARTER_DUE_CHARS,
             _("%s %" PRIu64 " runs out on %s (days left: %" PRId64
               "); the authority renews it with `huren network renew %s`, and %" PRIu32
               " of these must sign: %s"),
             kind, d->version, date, d->days > 0 ? d->days : 0, kind, d->threshold,
             d->may_sign);
}

/* ---- all that is to come -------------------------------------------------------- */

struct events {
    char today[CHARTER_DATE_CHARS];
    json_t *list;
};

/* Add an event of a day that is still to come. */
__attribute__((format(printf, 4, 5))) static void
add(struct events *e, const char *date, const char *what, const char *format, ...)
{
    char text[CHARTER_DUE_CHARS];
    va_list args;
    if (strcmp(date, e->today) < 0) {
        return; /* past, or no date at all */
    }
    va_start(args, format);
    vsnprintf(text, sizeof text, format, args);
    va_end(args);
    size_t at = json_array_size(e->list);
    while (at > 0 && strcmp(json_text(json_array_get(e->list, at - 1), "date"), date) > 0) {
        at--;
    }
    json_array_insert_new(e->list, at,
                          json_pack("{s:s,s:s,s:o}", "date", date, "what", what, "text",
                                    json_stringn_nocheck(text, strlen(text))));
}

static void
add_member(struct events *e, const Hr__MemberRow *m)
{
    add(e, m->left, "leaves",
        _("%s (%s) leaves; `huren network renew members` on that day or later begins a new "
          "network key"),
        m->institution, m->name);
    for (size_t i = 0; i < m->n_listings; i++) {
        const Hr__Listing *l = m->listings[i];
        add(e, l->from, "listing_begins", _("%s (%s): begins to be %s in %s"), m->institution,
            m->name, l->status, l->pack);
        add(e, l->to, "listing_ends", _("%s (%s): last day of being %s in %s"), m->institution,
            m->name, l->status, l->pack);
    }
}

json_t *
charter_calendar(const struct charter *c, int64_t now_s)
{
    struct events e = {.list = json_array()};
    charter_date(now_s, e.today);
    for (unsigned k = 0; k < CHARTER_KIND_COUNT; k++) {
        struct charter_due due;
        char date[CHARTER_DATE_CHARS], text[CHARTER_DUE_CHARS];
        if (charter_due(c, (enum charter_kind)k, now_s, &due)) {
            charter_date(due.at_s, date);
            charter_due_text(&due, text);
            add(&e, date, "runs_out", "%s", text);
        }
    }
    for (size_t i = 0; i < charter_pack_count(c); i++) {
        const Hr__PolicyRow *p = charter_pack_at(c, i);
        add(&e, p->in_force_from, "pack_begins", _("the rules %s begin"), p->pack);
        add(&e, p->in_force_to, "pack_ends", _("last day of the rules %s"), p->pack);
    }
    for (size_t i = 0; i < charter_member_count(c); i++) {
        add_member(&e, charter_member_at(c, i));
    }
    return e.list;
}
