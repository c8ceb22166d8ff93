/* web/govern/routes.c: the URLs of the official's pages, and the forms that change something.
 */
#include "node/app/web/govern/routes.h"

#include "proto/base.h"

#include "node/app/web/advice.h"
#include "node/app/web/govern/first_steps.h"
#include "node/app/web/govern/shared_forms.h"
#include "node/app/web/steps.h"

static const char drafted[] = N_("The draft is ready. Read what will change, then sign it.");

static const struct {
    const char *name;
    enum govern_action action;
    const char *done;
} actions[] = {
    {"invite", GOVERN_INVITE,
     N_("The invitation is ready. Download it, and send it to the hospital.")},
    {"receive", GOVERN_RECEIVE, N_("The request has arrived. Check it by telephone.")},
    {"approve", GOVERN_APPROVE, N_("The fingerprint matches, and the request is approved.")},
    {"refuse", GOVERN_REFUSE,
     N_("The invitation is void. The hospital needs a new one to join.")},
    {"admit", GOVERN_ADMIT, N_("The admission is in the draft. Read what will change.")},
    {"remove", GOVERN_REMOVE, drafted},
    {"edit", GOVERN_EDIT, drafted},
    {"add", GOVERN_ADD, drafted},
    {"standing", GOVERN_LISTING, drafted},
    {"link", GOVERN_LINK, drafted},
    {"access", GOVERN_ACCESS, drafted},
    {"signers", GOVERN_SIGNERS, drafted},
    {"successor", GOVERN_SUCCESSOR, drafted},
    {"format", GOVERN_FORMAT, drafted},
    {"epoch", GOVERN_NEW_EPOCH, drafted},
    {"renew", GOVERN_RENEW, drafted},
    {"sign", GOVERN_SIGN, N_("The signature was added. The draft is not published yet.")},
    {"merge", GOVERN_MERGE, N_("The signature was added. The draft is not published yet.")},
    {"publish", GOVERN_PUBLISH,
     N_("It is published. The members fetch it by themselves when it takes effect.")},
    {"discard", GOVERN_DISCARD, N_("The draft is discarded.")}};
enum { ACTIONS = sizeof actions / sizeof *actions };

static size_t
find_action(const char *name)
{
    size_t i = 0;
    while (i < ACTIONS && strcmp(actions[i].name, name) != 0) {
        i++;
    }
    return i;
}

const char *
govern_form_action(const struct turn *turn)
{
    char name[GOVERN_WORD_BYTES];
    const size_t i = find_action(turn_field(turn, "do", name, sizeof name));
    return i < ACTIONS ? actions[i].name : "";
}

/* Return the page that `text` names before its first slash, or PAGE_ADMISSION if it names
 * none. */
static enum govern_page
find_page(const char *text)
{
    struct view name = {(const uint8_t *)text, strcspn(text, "/")};
    enum govern_page page = GOVERN_PAGES - 1;
    while (page > PAGE_ADMISSION && !text_is(name, govern_page_name(page))) {
        page--;
    }
    return page;
}

static void
show(struct turn *turn, enum govern_page page, struct govern_notice notice)
{
    static void (*const pages[GOVERN_PAGES])(struct screen *) = {
        admission_show, members_show,   table_show,
        table_show,     documents_show, access_rules_show};
    pages[page](&(struct screen){.turn = turn, .page = page, .notice = notice});
}

static void
get_page(struct turn *turn)
{
    show(turn, find_page(strrchr(turn->route->path, '/') + 1), (struct govern_notice){0});
}

static void
get_root(struct turn *turn)
{
    if (!first_steps_answer(turn)) {
        turn_go(
            turn,
            route_menu(turn->site->routes, live_token_roles(&turn->token)).entries[0]->path);
    }
}

static void
get_member(struct turn *turn)
{
    members_show(&(struct screen){.turn = turn, .page = PAGE_MEMBERS, .pane = PANE_MEMBER});
}

static void
get_clinic(struct turn *turn)
{
    members_show(&(struct screen){.turn = turn, .page = PAGE_MEMBERS, .pane = PANE_CLINIC});
}

static void
get_signer(struct turn *turn)
{
    members_show(&(struct screen){.turn = turn, .page = PAGE_MEMBERS, .pane = PANE_SIGNER});
}

static struct govern_notice
notice_of(struct turn *turn, size_t action)
{
    if (actions[action].action == GOVERN_PUBLISH && steps_flag(turn, "by_drive")) {
        return (struct govern_notice){
            .needs_drive = true,
            .done = _("It is published. Offline members get it only with the next USB drive.")};
    }
    return (struct govern_notice){.done = _(actions[action].done)};
}

/* Serve /govern/done/PAGE/ACTION.  A form that succeeded with nothing more to show redirects
 * here, so that a reload does not post a key again. */
static void
get_done(struct turn *turn)
{
    const char *slash = strchr(turn->rest, '/');
    size_t i = find_action(slash != NULL ? slash + 1 : "");
    show(turn, find_page(turn->rest),
         i < ACTIONS ? notice_of(turn, i) : (struct govern_notice){0});
}

static void
read_hospital(const struct turn *turn, struct govern_hospital *hospital)
{
    turn_field(turn, "name", hospital->name, sizeof hospital->name);
    turn_field(turn, "institution", hospital->institution, sizeof hospital->institution);
    turn_field(turn, "level", hospital->level, sizeof hospital->level);
    turn_field(turn, "ownership", hospital->ownership, sizeof hospital->ownership);
    turn_field(turn, "telephone", hospital->telephone, sizeof hospital->telephone);
    turn_field(turn, "territory", hospital->territory, sizeof hospital->territory);
}

/* Buffers for the form fields that a govern_request points to. */
struct change_fields {
    char cells[MEMBER_CELLS][GOVERN_CELL_BYTES], successor[GOVERN_CELL_BYTES];
    char witness[GOVERN_WORD_BYTES], threshold[GOVERN_WORD_BYTES];
};

static void
read_change(const struct turn *turn, struct change_fields *fields,
            struct govern_request *request)
{
    for (size_t i = 0; i < MEMBER_CELLS; i++) {
        request->edit.cells[i] =
            turn_field(turn, member_cell_names[i], fields->cells[i], sizeof fields->cells[i]);
    }

    if (request->action == GOVERN_EDIT && fields->cells[MEMBER_CELL_NAME][0] != '\0' &&
        fields->cells[MEMBER_CELL_TELEPHONE][0] == '\0') {
        request->edit.cells[MEMBER_CELL_TELEPHONE] =
            "-"; /* The official has emptied the field. */
    }

    request->edit.witness =
        turn_field(turn, "witness", fields->witness, sizeof fields->witness);
    turn_field(turn, "status", request->listing.status, sizeof request->listing.status);
    turn_field(turn, "deadline", request->listing.deadline, sizeof request->listing.deadline);
    turn_field(turn, "reason", request->listing.reason, sizeof request->listing.reason);
    request->successor =
        turn_field(turn, "successor", fields->successor, sizeof fields->successor);
    request->threshold =
        turn_field(turn, "threshold", fields->threshold, sizeof fields->threshold);
    request->access.basis_required = turn_is_ticked(turn, "basis_required");
    request->access.user_required = turn_is_ticked(turn, "user_required");
    for (uint32_t kind = BASIS_CONSENT; kind <= BASIS_EMERGENCY; kind++) {
        request->access.accepted[kind] = turn_is_ticked(turn, basis_kind_name(kind));
    }
}

static void
refuse_alliance(struct turn *turn, enum govern_page page)
{
    turn->a->status = 422;
    show(turn, page,
         (struct govern_notice){.trouble =
                                    _("Give the alliance a name of at most 21 Chinese "
                                      "characters, without commas, colons or semicolons.")});
}

static void
post_action(struct turn *turn)
{
    char name[GOVERN_WORD_BYTES], hash[GOVERN_HASH_CHARS], heard[GOVERN_WORD_BYTES];
    char subject[GOVERN_CELL_BYTES], note[GOVERN_CELL_BYTES], next[64];
    struct govern_hospital hospital = {.name = ""};
    struct change_fields fields;
    bool published = false;
    enum govern_page page = find_page(turn_field(turn, "page", name, sizeof name));
    size_t i = find_action(turn_field(turn, "do", name, sizeof name));
    json_auto_t *revision = turn_revision(turn);
    struct govern_request request = {.revision = revision,
                                     .hash = turn_field(turn, "hash", hash, sizeof hash),
                                     .subject =
                                         turn_field(turn, "subject", subject, sizeof subject),
                                     .heard = turn_field(turn, "heard", heard, sizeof heard),
                                     .note = turn_field(turn, "note", note, sizeof note),
                                     .hospital = &hospital,
                                     .published = &published};
    turn_field(turn, "kind", name, sizeof name);
    if (i == ACTIONS || (!charter_kind_parse(text_view(name), &request.kind) &&
                         actions[i].action >= GOVERN_RENEW)) {
        turn_say(turn, 400, _("This form is incomplete. Open the page again."));
        return;
    }

    request.action = actions[i].action;
    read_hospital(turn, &hospital);
    read_change(turn, &fields, &request);
    request.edit.cells[MEMBER_CELL_ALLIANCES] = hospital.alliances;
    if (!screen_read_alliances(turn, hospital.alliances)) {
        refuse_alliance(turn, page);
        return;
    }

    /* The secrets are not copied: they stay in the request's body, which the server wipes. */
    (void)turn_file(turn, "key", &request.key);
    (void)turn_file(turn, "passphrase", &request.passphrase);
    (void)turn_file(turn, "repeated", &request.repeated);
    (void)turn_file(turn, "file", &request.file);
    struct site_reply reply = TURN_SERVICE(turn, SITE_TEXT, govern_act(turn->cli, &request));
    if (reply.code == 0 && request.action == GOVERN_SUCCESSOR) {
        show(turn, page,
             (struct govern_notice){.key_name = request.successor,
                                    .key = {(const uint8_t *)reply.text, reply.size}});
    } else if (reply.code == 0 && reply.why != NULL && reply.why[0] != '\0') {
        struct govern_notice notice = notice_of(turn, published ? find_action("publish") : i);
        notice.remarks = reply.why;
        show(turn, page, notice);
    } else if (reply.code == 0) {
        snprintf(next, sizeof next, "/govern/done/%s/%s", govern_page_name(page),
                 published ? "publish" : actions[i].name);
        turn_go(turn, next);
    } else {
        /* Offer a retry if the action needs an official's key.  That can happen if a discarded
         * draft created a network key, which has since been encrypted.  The offer stays after a
         * wrong key file or passphrase. */
        bool retry =
            turn_is_ticked(turn, "retry") ||
            (request.key.count == 0 && strstr(turn_reason(reply.why), "--key") != NULL);
        turn->a->status = 422;
        show(turn, page,
             (struct govern_notice){.trouble = turn_reason(reply.why),
                                    .retry = retry ? actions[i].name : NULL});
    }
    site_reply_free(&reply);
}

static void
post_table(struct turn *turn)
{
    char name[GOVERN_WORD_BYTES];
    bool quality = find_page(turn_field(turn, "page", name, sizeof name)) == PAGE_QUALITY;
    table_post(&(struct screen){.turn = turn, .page = quality ? PAGE_QUALITY : PAGE_ITEMS});
}

static void
download(struct turn *turn, const struct govern_request *request, const char *ending)
{
    char name[LIVE_PATH_CHARS_MAX + 16];
    struct site_reply reply = TURN_SERVICE(turn, SITE_TEXT, govern_act(turn->cli, request));
    if (reply.code == 0) {
        snprintf(name, sizeof name, "%s%s", turn->rest, ending);
        turn_download(turn, "application/octet-stream", name, reply.text, reply.size);
        reply.text = NULL;
    } else {
        turn_say(turn, 404, turn_reason(advice_drop_commands(reply.why)));
    }
    site_reply_free(&reply);
}

static void
get_invitation(struct turn *turn)
{
    download(turn, &(struct govern_request){.action = GOVERN_INVITATION, .subject = turn->rest},
             ".invitation");
}

static void
get_clinical(struct turn *turn)
{
    download(turn, &(struct govern_request){.action = GOVERN_CLINICAL}, "clinical.xlsx");
}

static void
get_notice(struct turn *turn)
{
    download(turn, &(struct govern_request){.action = GOVERN_NOTICE}, "notice.html");
}

/* Serve /govern/draft/KIND, or KIND.N for the Nth document that accompanies that draft. */
static void
get_draft(struct turn *turn)
{
    struct govern_request request = {.action = GOVERN_DOWNLOAD};
    const struct view kind = {(const uint8_t *)turn->rest, strcspn(turn->rest, ".")};
    const char *part = turn->rest[kind.count] == '.' ? turn->rest + kind.count + 1 : "0";
    if (charter_kind_parse(kind, &request.kind) &&
        text_to_u32(text_view(part), &request.part)) {
        download(turn, &request, "-draft.charter");
    } else {
        turn_say(turn, 404, _("There is no such draft."));
    }
}

#define ROW(method, path, answer, title)                                                       \
    {method, path, ROUTE_FOR(LIVE_OFFICIAL), answer, title, NULL}

const struct route govern_routes[] = {
    {ROUTE_GET, "/govern", ROUTE_FOR(LIVE_OFFICIAL), get_page, N_("Admission"),
     "/govern/members"},
    ROW(ROUTE_GET, "/govern/members", get_page, N_("Member list")),
    ROW(ROUTE_GET, "/govern/items", get_page, N_("Item list")),
    ROW(ROUTE_GET, "/govern/quality", get_page, N_("Quality rounds")),
    {ROUTE_GET, "/govern/documents", ROUTE_FOR(LIVE_OFFICIAL), get_page, N_("Renewal"),
     "/govern/members"},
    {ROUTE_GET, "/govern/access", ROUTE_FOR(LIVE_OFFICIAL), get_page, N_("Access rules"),
     "/govern/members"},
    {ROUTE_GET, "/govern/member/", ROUTE_FOR(LIVE_OFFICIAL), get_member, NULL,
     "/govern/members"},
    {ROUTE_GET, "/govern/clinic", ROUTE_FOR(LIVE_OFFICIAL), get_clinic, NULL,
     "/govern/members"},
    {ROUTE_GET, "/govern/signer/", ROUTE_FOR(LIVE_OFFICIAL), get_signer, NULL,
     "/govern/members"},
    ROW(ROUTE_GET, "/", get_root, NULL),
    ROW(ROUTE_GET, "/govern/done/", get_done, NULL),
    ROW(ROUTE_GET, "/govern/invitation/", get_invitation, NULL),
    ROW(ROUTE_GET, "/govern/draft/", get_draft, NULL),
    ROW(ROUTE_GET, "/govern/clinical.xlsx", get_clinical, NULL),
    {ROUTE_GET, "/govern/notice.html", ROUTE_FOR(LIVE_OFFICIAL) | ROUTE_FOR(LIVE_COMMISSION),
     get_notice, NULL, NULL},
    ROW(ROUTE_UPLOAD, "/govern/do", post_action, NULL),
    ROW(ROUTE_UPLOAD, "/govern/table", post_table, NULL),
    {.path = NULL}};
