#include "node/app/web/help_link.h"

#include "proto/base.h"

/* The first row with which the path begins decides.  Only an anchor needs a Chinese form. */
static const struct {
    const char *paths, *link, *link_zh;
} links[] = {
    {"/govern/quality", "official#enter-a-quality-round", "official#录入质评成绩"},
    {"/govern/items", "official#change-the-item-list", "official#更换项目清单"},
    {"/govern/documents", "official#renew-the-documents", "official#文件续期"},
    {"/govern/access", "consent", NULL},
    {"/govern", "official", NULL},
    {"/commission/tables|/affairs/tables", "offices#names-and-prices", "offices#名称和价格"},
    {"/commission/form|/commission/notice|/commission/ledger|"
     "/affairs/form|/affairs/notice|/affairs/ledger",
     "offices#documents", "offices#文书"},
    {"/commission|/affairs", "offices", NULL},
    {"/demo/", "trial", NULL},
    {"/drive", "offline", NULL},
    {"/today", "clinic", NULL},
    {"/reports", "report", NULL},
    {"/todo", "todo", NULL},
    {"/setup", "hospital", NULL},
    {"/sources", "source", NULL},
    {"/codes|/dictionary", "map", NULL},
    {"/quarantine", "quarantine", NULL},
    {"/recalls", "recall", NULL},
    {"/doubts", "doubt", NULL},
    {"/erase", "erase", NULL},
    {"/state", "status", NULL},
    {"/network", "ping", NULL},
    {"/tokens|/login", "accounts", NULL},
    {"/events", "events", NULL},
    {"/oversight|/verify", "regulator", NULL},
    {"/access/emergencies", "emergency", NULL},
    {"/access/patient", "optout", NULL},
    {"/help/", "all", NULL}};

const char *
help_link_of(const char *path, const struct live_session *session)
{
    for (size_t i = 0; i < sizeof links / sizeof *links; i++) {
        if (text_begins_any(text_view(path), links[i].paths) > 0) {
            const bool has_translation = !words_english() && links[i].link_zh != NULL;
            return has_translation ? links[i].link_zh : links[i].link;
        }
    }
    if (session == NULL) {
        return "accounts";
    }
    return live_session_is_doctor(session) ? "physician" : "county";
}
