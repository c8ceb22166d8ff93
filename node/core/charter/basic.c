/* charter/basic.c: reasons, dates, and simple questions to a loaded charter. */
#include <stdarg.h>
#include <stdio.h>

#include "node/core/charter/impl.h"
#include "proto/civil.h"
#include "proto/words.h"

enum { UTC8_S = 8 * 3600, DAY_S = 86400 };

enum status
charter_say(char *reason, enum status st, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    vsnprintf(reason, CHARTER_REASON_CHARS, format, args);
    va_end(args);
    return st;
}

void
charter_date(int64_t at_s, char out[CHARTER_DATE_CHARS])
{
    int64_t local = at_s + UTC8_S;
    int64_t days = local / DAY_S - (local % DAY_S < 0);
    struct civil c = civil_from_days((int32_t)days);
    char text[CIVIL_CHARS_MAX];
    civil_format(&c, text);
    memcpy(out, text, CHARTER_DATE_CHARS - 1);
    out[CHARTER_DATE_CHARS - 1] = '\0';
}

void
charter_time_text(int64_t at_s, char out[CHARTER_TIME_CHARS])
{
    char date[CHARTER_DATE_CHARS];
    int64_t local = at_s + UTC8_S;
    int64_t second = (local % DAY_S + DAY_S) % DAY_S;
    charter_date(at_s, date);
    snprintf(out, CHARTER_TIME_CHARS, "%sT%02d:%02d:%02d+08:00", date, (int)(second / 3600),
             (int)(second / 60 % 60), (int)(second % 60));
}

void
charter_what(const struct charter_header *header, char out[CHARTER_WHAT_CHARS])
{
    snprintf(out, CHARTER_WHAT_CHARS,
             header->kind == CHARTER_ROOT      ? _("root %llu of %s")
             : header->kind == CHARTER_MEMBERS ? _("members %llu of %s")
             : header->kind == CHARTER_QUALITY ? _("quality %llu of %s")
                                               : _("policy %llu of %s"),
             (unsigned long long)header->version, header->network);
}

const char *
charter_network(const struct charter *c)
{
    return c->roots[0]->doc.header.network;
}

const struct charter_document *
charter_document(const struct charter *c, enum charter_kind kind)
{
    assert(kind < CHARTER_KIND_COUNT);
    return c->docs[kind];
}

uint64_t
charter_version_of(const struct charter *c, enum charter_kind kind)
{
    const struct charter_document *d = c == NULL ? NULL : charter_document(c, kind);
    return d == NULL ? 0 : d->header.version;
}

uint64_t
charter_first_root(const struct charter *c)
{
    return c->roots[0]->doc.header.version;
}

const struct charter_document *
charter_root_version(const struct charter *c, uint64_t version)
{
    uint64_t first = charter_first_root(c);
    return version < first || version - first >= c->root_count
               ? NULL
               : &c->roots[version - first]->doc;
}

bool
charter_is_stale(const struct charter *c, enum charter_kind kind, int64_t now_s)
{
    return c->docs[kind] == NULL || c->docs[kind]->header.stale_after_s < now_s;
}

int64_t
charter_age_s(const struct charter *c, enum charter_kind kind, int64_t now_s)
{
    if (c->docs[kind] == NULL) {
        return -1;
    }
    int64_t issued = c->docs[kind]->header.issued_at_s;
    return now_s > issued ? now_s - issued : 0;
}

int64_t
charter_newest_issued_s(const struct charter *c)
{
    int64_t newest = 0;
    for (unsigned k = 0; k < CHARTER_KIND_COUNT; k++) {
        if (c->docs[k] != NULL && c->docs[k]->header.issued_at_s > newest) {
            newest = c->docs[k]->header.issued_at_s;
        }
    }
    return newest;
}

uint64_t
charter_signed_under(const struct charter *c, enum charter_kind kind)
{
    return c->signed_under[kind];
}
