#include "node/core/charter/hosts.h"

#include "proto/base.h"
#include "proto/day.h"

static const char *
node_on(const Hr__MemberRow *member, const char *date)
{
    for (size_t i = 0; i < member->n_hosts; i++) {
        const Hr__Host *host = member->hosts[i];
        const bool begun = strcmp(host->from, date) <= 0;
        const bool ended = host->to[0] != '\0' && strcmp(host->to, date) < 0;
        if (begun && !ended) {
            return host->institution;
        }
    }
    return member->institution;
}

const char *
charter_node_at(const Hr__MemberRow *member, int64_t at_s)
{
    char date[CHARTER_DATE_CHARS];
    if (member->n_hosts == 0) {
        return member->institution;
    }
    charter_date(at_s, date);
    return node_on(member, date);
}

const char *
charter_final_host(const Hr__MemberRow *member)
{
    if (member->n_hosts == 0 || member->hosts[member->n_hosts - 1]->to[0] != '\0') {
        return NULL;
    }
    return member->hosts[member->n_hosts - 1]->institution;
}

static bool
names_host(const Hr__MemberRow *member, const char *node)
{
    for (size_t i = 0; i < member->n_hosts; i++) {
        if (strcmp(member->hosts[i]->institution, node) == 0) {
            return true;
        }
    }
    return false;
}

bool
charter_ever_hosts(const struct charter *charter, const char *node, const char *member)
{
    if (strcmp(node, member) == 0) {
        return true;
    }
    const Hr__MemberRow *row = charter_member(charter, member);
    return row != NULL && names_host(row, node);
}

bool
charter_hosts_at(const struct charter *charter, const char *node, const char *member,
                 int64_t at_s)
{
    if (strcmp(node, member) == 0) {
        return true;
    }
    const Hr__MemberRow *row = charter_member(charter, member);
    return row != NULL && charter_is_member(row, at_s) &&
           strcmp(charter_node_at(row, at_s), node) == 0;
}

bool
charter_hosts_day(const struct charter *charter, const char *node, const char *member,
                  int64_t day)
{
    if (strcmp(node, member) == 0) {
        return true;
    }
    const Hr__MemberRow *row = charter_member(charter, member);
    return row != NULL && day >= 0 && strcmp(charter_node_at(row, day * DAY_S), node) == 0;
}

const Hr__MemberRow *
charter_next_hosted(const struct charter *charter, const char *node, size_t *place)
{
    while (charter != NULL && *place < charter_member_count(charter)) {
        const Hr__MemberRow *member = charter_member_at(charter, (*place)++);
        if (names_host(member, node)) {
            return member;
        }
    }
    return NULL;
}

const char *
charter_other_hosts(const struct charter *charter, const char *node, const char *member,
                    char out[OTHER_HOSTS_CHARS])
{
    const Hr__MemberRow *row = charter_member(charter, member);
    out[0] = '\0';
    for (size_t i = 0; row != NULL && i < row->n_hosts + !charter_is_hosted(row); i++) {
        const char *code = i < row->n_hosts ? row->hosts[i]->institution : row->institution;
        const Hr__MemberRow *host = charter_member(charter, code);
        const char *name = host == NULL ? "" : host->name;
        const size_t used = strlen(out);
        char mark[INSTITUTION_CHARS_MAX + 3];
        snprintf(mark, sizeof mark, "(%s)", code);
        if (strcmp(code, node) == 0 || strstr(out, mark) != NULL) {
            continue;
        }
        const int count = snprintf(out + used, OTHER_HOSTS_CHARS - used, "%s%s %s",
                                   used == 0 ? "" : ", ", name, mark);
        if (count < 0 || used + (size_t)count >= OTHER_HOSTS_CHARS) {
            out[used] = '\0';
        }
    }
    return out;
}

const char *
charter_other_hosts_notice(void)
{
    return _("INCOMPLETE: this institution has changed its host, and this node holds only a "
             "part of its results and look-ups. The same must be done for it at: ");
}
