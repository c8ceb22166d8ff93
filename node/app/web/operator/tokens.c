/* web/operator/tokens.c: the page that manages accounts and access tokens. */
#include "proto/base.h"
#include "proto/day.h"

#include "node/app/web/operator/invitations.h"
#include "node/app/web/operator/setup.h"
#include "node/app/web/turn.h"
#include "node/core/tokens/staff_number.h"

static const struct {
    const char *title, *use;
} role_words[LIVE_ROLES] = {
    [LIVE_DOCTOR] = {N_("Physician"), N_("Looks up patients and accepts results")},
    [LIVE_OPERATOR] = {N_("Operator"), N_("Runs this node, and invites people")},
    [LIVE_AUDITOR] = {N_("Auditor"), N_("Reads the status and the logs, but sees no patients")},
    [LIVE_INTEGRATION] = {N_("Hospital system"), N_("Lets the HIS look up patients")},
    [LIVE_AFFAIRS] = {N_("Medical affairs"),
                      N_("Sees this hospital's rates, and reports them")},
    [LIVE_COMMISSION] = {N_("Regulator"), N_("Sees every hospital's rates and findings")},
    [LIVE_OFFICIAL] = {N_("Signing official"), N_("Admits hospitals and signs rules")},
    [LIVE_SOURCE] = {N_("Source of results"), N_("Lets a laboratory system send results")},
    [LIVE_CLERK] = {N_("Drive clerk"), N_("Only reads and writes the USB drive")},
    [LIVE_PROXY] = {N_("Sign-on proxy"), N_("Identifies the user for single sign-on")}};

static void
put_time(struct page *page, const char *heading, long long at_s, const char *without)
{
    page_html(page, "<td data-name=\"%s\">%s", heading, at_s == 0 ? without : "");
    if (at_s != 0) {
        html_unix_time(page, at_s);
    }
}

static const char *
kind_of(const json_t *listed)
{
    if (json_flag(listed, "locked")) {
        return _("locked after five failures");
    }
    if (json_says(listed, "account", "half")) {
        return _("awaits a second operator's invitation");
    }
    if (json_says(listed, "account", "invited")) {
        return _("has an invitation");
    }
    if (json_has_text(listed, "account")) {
        return json_says(listed, "account", "active") ? _("has a password")
                                                      : _("has no password");
    }
    if (json_flag(listed, "bound")) {
        return _("bound to its holder");
    }

    struct live_token token = {0};
    const bool is_shared = live_token_add_roles(&token, json_text(listed, "roles")) &&
                           live_token_is_personal(&token);
    return is_shared ? _("shared token") : "";
}

static void
put_action(struct page *page, const char *name, const char *id, const char *label)
{
    page_html(page, "<button class=small name=%s value=\"%s\">%s</button> ", name, id, label);
}

/* Write a button that first unfolds to say what it does. */
static void
put_grave_action(struct page *page, const char *name, const char *id, const char *label,
                 const char *effect)
{
    page_html(page, "<details class=s><summary class=link>%s</summary><p>%s</p>", label,
              effect);
    put_action(page, name, id, label);
    page_html(page, "</details>");
}

static const json_t *
account_of(const struct turn *turn, const char *id)
{
    return json_object_get(gate_accounts(turn)->rows, id);
}

/* The revision of "Invite again" is the ID of the account's credential, which each invitation
 * and each new password replace. */
static void
put_invite_again(struct page *page, const struct turn *turn, const json_t *token)
{
    const char *id = json_text(token, "id");
    page_html(page, "<input type=hidden name=\"revision_%s\" value=\"%s\">", id,
              json_text(account_of(turn, id), "credential"));
    if (json_says(token, "account", "active")) {
        put_grave_action(page, "again", id, _("Invite again"),
                         _("The present password stops working at once."));
    } else {
        put_action(page, "again", id, _("Invite again"));
    }
}

static void
put_actions(struct page *page, const struct turn *turn, const json_t *token)
{
    const long long expires_s = json_number(token, "expires");
    const char *id = json_text(token, "id");
    page_html(page, "<td>");
    if (json_number(token, "revoked") != 0) {
        page_html(page, "%s", _("revoked"));
        return;
    }

    if (expires_s != 0 && expires_s <= turn->q->now_s) {
        page_html(page, "<span class=no>%s</span> ", _("expired"));
    }
    if (expires_s != 0) {
        put_action(page, "extend", id, _("Extend by a year"));
    }
    if (strcmp(id, turn->session->token) == 0) {
        page_html(page, "%s", _("you are signed in with it"));
        return;
    }

    if (json_has_text(token, "account")) {
        put_invite_again(page, turn, token);
    }
    put_grave_action(page, "revoke", id, _("Revoke"),
                     _("The holder's access ends at once. This cannot be undone."));
}

static void
put_roles(struct page *page, const char *names)
{
    struct live_token token = {0};
    const bool known = live_token_add_roles(&token, names);
    for (unsigned role = LIVE_DOCTOR; known && role < LIVE_ROLES; role++) {
        if ((live_token_roles(&token) & ROUTE_FOR(role)) != 0) {
            page_html(page, "<span class=tag>%s</span> ", _(role_words[role].title));
        }
    }
}

static void
put_token(struct page *page, const struct turn *turn, const json_t *token)
{
    const long long expires_s = json_number(token, "expires");
    page_html(page, "<tr><th scope=row>%s <small>%s %s %s</small><td data-name=\"%s\">",
              json_text(token, "name"),
              json_has_text(token, "member")
                  ? turn_member_name(turn, json_text(token, "member"))
                  : "",
              json_text(token, "id"), kind_of(token), _("Role"));
    put_roles(page, json_text(token, "roles"));
    if (json_has_text(token, "proposed") && json_number(token, "revoked") == 0) {
        page_html(page, "<br><small>%s</small> ", _("Awaiting a second operator:"));
        put_roles(page, json_text(token, "proposed"));
    }

    put_time(page, _("Last use"), json_number(token, "used"), _("not yet"));
    put_time(page, _("Expires"), expires_s, _("never"));
    put_actions(page, turn, token);
}

/* On a node that hosts clinics, let the host's operator choose the institution of a new
 * token. */
static void
put_member_choice(struct page *page, const struct turn *turn)
{
    if (turn->token.member[0] != '\0' || json_array_size(turn->site->members) < 2) {
        return;
    }
    char chosen[sizeof turn->token.member];
    turn_field(turn, "member", chosen, sizeof chosen);
    page_html(page, "<label>%s<select name=member>", _("Works for"));
    JSON_EACH (one, turn->site->members) {
        html_option(page, json_text(one, "institution"), json_text(one, "name"), chosen);
    }
    page_html(page, "</select></label>");
}

static bool
read_roles(const struct turn *turn, struct live_token *chosen)
{
    char role[16];
    for (size_t i = 0;
         i < LIVE_ROLES && live_form_value(turn->q->body, "role", i, role, sizeof role) != NULL;
         i++) {
        if (!live_token_add_roles(chosen, role)) {
            return false;
        }
    }
    return true;
}

/* The form that invites a person, or else the one that creates a token.  If it was refused, it
 * keeps what was typed. */
static void
put_new_form(struct page *page, const struct turn *turn, size_t seen, bool invites)
{
    const unsigned hidden = (turn->token.member[0] != '\0' ? LIVE_HOST_ROLES : 0U) |
                            (invites ? LIVE_SYSTEM_ROLES : 0U);
    char name[4 * LIVE_TOKEN_NAME_CHARS], days[8];
    struct live_token typed = {0};
    const bool keeps = turn->a->failed &&
                       turn_field(turn, "name", name, sizeof name)[0] != '\0' &&
                       turn_is_ticked(turn, "invite") == invites && read_roles(turn, &typed);
    invitations_begin_form(page, turn, invites ? "card fields" : "fields", seen);
    put_member_choice(page, turn);
    page_html(page, "<fieldset><legend>%s</legend>", _("Roles (a person may hold several)"));
    for (unsigned role = LIVE_DOCTOR; role < LIVE_ROLES; role++) {
        if ((ROUTE_FOR(role) & hidden) == 0) {
            page_html(page,
                      "<label class=\"tick role\"><input type=checkbox name=role value=%s%s> "
                      "%s<small>%s</small></label>",
                      live_role_name((enum live_role)role),
                      keeps && (live_token_roles(&typed) & ROUTE_FOR(role)) != 0 ? " checked"
                                                                                 : "",
                      _(role_words[role].title), _(role_words[role].use));
        }
    }

    page_html(page,
              "</fieldset><label>%s<input name=name value=\"%s\" required maxlength=%d "
              "autocomplete=off></label>"
              "<label>%s<input name=days type=number min=1 max=3650 value=\"%s\"></label>",
              invites ? _("Staff number") : _("Holder: a staff number or a system"),
              keeps ? name : "", LIVE_TOKEN_NAME_CHARS - 1,
              _("Valid for days (empty: no limit)"),
              keeps ? turn_field(turn, "days", days, sizeof days) : "365");
    if (invites) {
        page_html(page, "<button class=main name=invite value=1>%s</button></form>",
                  _("Invite a person"));
        return;
    }

    page_html(page,
              "<label class=tick><input type=checkbox name=shared value=1> "
              "%s</label><button>%s</button></form>",
              _("Shared by several people"), _("Create a token"));
}

static void
put_changes(struct page *page, const json_t *changes)
{
    enum { SHOWN = 50 };
    const size_t count = json_array_size(changes);
    page_html(page,
              "<h2>%s</h2><table class=\"card stacked\"><thead><tr><th scope=col>%s<th "
              "scope=col>%s<th "
              "scope=col>%s<th scope=col>%s</thead><tbody>",
              _("Latest changes of tokens"), _("Time"), _("Changed by"), _("Type of change"),
              _("Holder"));
    for (size_t i = 0; i < count && i < SHOWN; i++) {
        const json_t *change = json_array_get(changes, count - 1 - i);
        page_html(page, "<tr>");
        put_time(page, _("Time"), json_number(change, "at"), "");
        const char *by = json_text(change, "by");
        const size_t prefix = text_begins_any(text_view(by), "unix:");
        page_html(page, "<td>%s%s <small>%s %s</small><td>%s<td>%s <small>%s</small>",
                  prefix > 0 ? _("the server's account ") : "", by + prefix,
                  json_text(change, "by_token"),
                  json_flag(change, "typed") ? _("(typed, not verified)") : "",
                  live_token_change_words(json_text(change, "what")), json_text(change, "name"),
                  json_text(change, "id"));
    }
    page_html(page, "</tbody></table>");
}

/* List the newest tokens that match the search field. */
static void
put_tokens(struct page *page, const struct turn *turn, const json_t *list, size_t seen)
{
    enum { SHOWN = 200 };
    char wanted[LIVE_TOKEN_NAME_CHARS];
    size_t found = 0;
    page_html(page, "<h2>%s</h2>", _("Tokens"));
    invitations_begin_form(page, turn, "", seen);
    turn_field(turn, "find", wanted, sizeof wanted);
    if (json_array_size(list) > SHOWN) {
        page_html(page,
                  "<p class=fields><label>%s<input name=find value=\"%s\"></label>"
                  "<button name=search value=1>%s</button></p>",
                  _("Holder or ID"), wanted, _("Find tokens"));
    }

    page_html(page,
              "<table class=\"card stacked\"><thead><tr><th scope=col>%s<th scope=col>%s"
              "<th scope=col>%s<th scope=col>%s<th scope=col>%s</thead><tbody>",
              _("Holder"), _("Role"), _("Last use"), _("Expires"), _("Manage"));
    for (size_t i = json_array_size(list); i-- > 0;) {
        const json_t *token = json_array_get(list, i);
        const bool exact =
            wanted[0] != '\0' &&
            (json_says(token, "id", wanted) || staff_is_same(json_text(token, "name"), wanted));
        const bool matches = exact || strstr(json_text(token, "name"), wanted) != NULL;
        if (matches && (found++ < SHOWN || exact)) {
            put_token(page, turn, token);
        }
    }

    page_html(page, "</tbody></table></form>");
    if (found > SHOWN) {
        page_html(page, "<p class=note>");
        page_html(page, _("Only the newest %d of %zu tokens are shown."), SHOWN, found);
        page_html(page, "</p>");
    }
}

/* Show the old and the new roles and expiry, and a form that sends the request again. */
static void
put_question(struct page *page, const struct turn *turn, const json_t *question)
{
    static const char *const fields[] = {"name", "days", "member", "role"};
    char value[4 * LIVE_TOKEN_NAME_CHARS];
    page_html(page,
              "<form class=card method=post action=/tokens><div class=hd><h2>%s "
              "%s</h2></div><table><tr><td><th scope=col>%s<th scope=col>%s",
              _("Change the roles of this person?"), json_text(question, "name"), _("Role"),
              _("Expires"));
    JSON_EACH (version, json_object_get(question, "versions")) {
        page_html(page, "<tr><th scope=row>%s<td>",
                  version_at == 0 ? _("Until now") : _("From now on"));
        put_roles(page, json_text(version, "roles"));
        page_html(page, "<td>%s", json_number(version, "expires") == 0 ? _("never") : "");
        if (json_number(version, "expires") != 0) {
            html_unix_time(page, json_number(version, "expires"));
        }
    }

    page_html(page, "</table>");
    html_proof(page, turn->session);
    html_revision(page, json_deep_copy(json_object_get(question, "revision")));
    for (size_t i = 0; i < sizeof fields / sizeof *fields; i++) {
        for (size_t n = 0; n < LIVE_ROLES && live_form_value(turn->q->body, fields[i], n, value,
                                                             sizeof value) != NULL;
             n++) {
            page_html(page, "<input type=hidden name=%s value=\"%s\">", fields[i], value);
        }
    }
    page_html(page,
              "<p class=acts><a class=btn href=/tokens>%s</a><button class=main name=invite "
              "value=1>%s</button></p></form>",
              _("Cancel"), _("Change the roles"));
}

/* Show the new token, invitations or change of roles in the service's answers `made`, which may
 * be NULL. */
static void
put_made(struct page *page, struct turn *turn, const json_t *made)
{
    static const char *const outcomes[][2] = {
        {"changed",
         N_("The roles are changed. The holder signs in again, with the same password.")},
        {"proposed",
         N_("Nothing has changed yet. At level 3, a second operator must enter the same "
            "staff number and roles within seven days.")},
        {"unchanged",
         N_("This person already has an account with these roles, so nothing was changed. "
            "For a new code, choose \"Invite again\" in the list below.")}};
    const json_t *first = json_array_get(made, 0);
    for (size_t i = 0; i < sizeof outcomes / sizeof *outcomes; i++) {
        if (json_says(first, "outcome", outcomes[i][0])) {
            page_html(page, "<p class=done role=status>%s</p>", _(outcomes[i][1]));
        }
    }

    if (json_says(first, "outcome", "asks") && turn->session != NULL) {
        put_question(page, turn, first);
    } else if (json_has_text(first, "invitation")) {
        invitations_put_codes(page, turn, made);
    } else if (json_has_text(first, "token")) {
        page_html(page, "<p class=done role=status>%s</p><p class=chart><code>%s</code></p>",
                  _("Copy the new token now. It is not shown again."),
                  json_text(first, "token"));
    }
}

static void
show(struct turn *turn, const json_t *made, const char *refusal)
{
    struct page page = {0};
    char *why, *why_no_changes;
    (void)turn_members(turn);
    json_auto_t *changes = turn_rows(
        TURN_SERVICE(turn, SITE_OBJECTS, token_list_changes(turn->cli)), &why_no_changes);
    json_auto_t *list =
        turn_rows(TURN_SERVICE(turn, SITE_OBJECTS, token_list_all(turn->cli)), &why);
    const size_t seen = json_array_size(changes);
    turn_begin(turn, &page, _("People and tokens"));
    if (refusal != NULL) {
        page_html(&page, "<p class=alert>%s</p>", refusal);
    }

    html_why(&page, why);
    put_made(&page, turn, made);
    if (turn->session != NULL) {
        page_html(&page, "<h2>%s</h2>", _("Invite a person, or change their roles"));
        put_new_form(&page, turn, seen, true);
        invitations_put_physicians(&page, turn, list, seen);
        page_html(&page, "<details class=card><summary>%s</summary>",
                  _("Create a token for a system"));
        put_new_form(&page, turn, seen, false);
        page_html(&page, "</details>");
        put_tokens(&page, turn, list, seen);
        put_changes(&page, changes);
        html_why(&page, why_no_changes);
    }

    turn_page(turn, &page);
    free(why);
    free(why_no_changes);
}

void
tokens_get(struct turn *turn)
{
    show(turn, NULL, NULL);
}

static struct site_reply
refusal_of(const char *why)
{
    return (struct site_reply){.code = TURN_TROUBLE, .why = xstrdup(why)};
}

static struct site_reply
invite(struct turn *turn, struct view name, const struct live_token *like, const char *user)
{
    json_auto_t *staff = json_pack("{s%:o?}", name.bytes, name.count, turn_revision(turn));
    return TURN_SERVICE(turn, SITE_OBJECTS, token_invite_staff(turn->cli, staff, like, user));
}

static struct site_reply
invite_again(struct turn *turn, const char *id, const char *user)
{
    const struct site_options *options = &turn->site->options;
    const struct live_token *found = live_token_by_id(options->tokens(options->ctx), id);
    if (found == NULL ||
        (turn->token.member[0] != '\0' && strcmp(turn->token.member, found->member) != 0)) {
        return refusal_of(_("It could not be done."));
    }
    struct live_token like = {0};
    memcpy(like.member, found->member, sizeof like.member);
    return invite(turn, text_view(found->name), &like, user);
}

static bool
is_bound(const struct turn *turn, const struct live_token *chosen)
{
    return live_token_is_personal(chosen) && !turn_is_ticked(turn, "shared");
}

const char *
tokens_action(const struct turn *turn)
{
    static const char *const buttons[] = {"revoke", "extend", "again", "physicians", "search"};
    char value[LIVE_TOKEN_ID_CHARS];
    for (size_t i = 0; i < sizeof buttons / sizeof *buttons; i++) {
        if (turn_field(turn, buttons[i], value, sizeof value)[0] != '\0') {
            return buttons[i];
        }
    }
    struct live_token chosen = {0};
    const bool invites =
        turn_is_ticked(turn, "invite") && read_roles(turn, &chosen) && is_bound(turn, &chosen);
    return invites ? "invite" : "create";
}

static struct site_reply
create(struct turn *turn, bool invites, const char *user)
{
    char name[4 * LIVE_TOKEN_NAME_CHARS], roles[LIVE_ROLES_CHARS], days[8], *end;
    struct live_token chosen = {0};
    if (!read_roles(turn, &chosen)) {
        return refusal_of(_("Choose roles of a person, or one role of a system."));
    }

    const unsigned long count = strtoul(turn_field(turn, "days", days, sizeof days), &end, 10);
    if (turn_field(turn, "name", name, sizeof name)[0] == '\0' || chosen.role == LIVE_NOBODY ||
        *end != '\0' || count > 3650 || (count == 0 && days[0] != '\0')) {
        return refusal_of(
            _("Enter the holder and a role. The number of days must be 1 to 3650, or empty."));
    }

    turn_field(turn, "member", chosen.member, sizeof chosen.member);
    if (invites) {
        chosen.expires_s = count == 0 ? 0 : turn->q->now_s + (int64_t)count * DAY_S;
        return invite(turn, text_trim(text_view(name)), &chosen, user);
    }

    return TURN_SERVICE(turn, SITE_OBJECTS,
                        token_create(turn->cli, live_token_role_names(&chosen, roles), name,
                                     (uint32_t)count, is_bound(turn, &chosen), user,
                                     chosen.member));
}

static json_t *
list_changes(struct turn *turn)
{
    return turn_rows(TURN_SERVICE(turn, SITE_OBJECTS, token_list_changes(turn->cli)), NULL);
}

size_t
tokens_revision(struct turn *turn)
{
    json_auto_t *changes = list_changes(turn);
    return json_array_size(changes);
}

/* Whether the account has a newer invitation or password than the page showed.  The first half
 * of an invitation does not count, because at level 3 it awaits the second. */
static bool
has_newer_credential(const struct turn *turn, const char *id)
{
    char field[sizeof "revision_" + LIVE_TOKEN_ID_CHARS], seen[ACCOUNT_CREDENTIAL_CHARS];
    snprintf(field, sizeof field, "revision_%s", id);
    const json_t *account = account_of(turn, id),
                 *retired = json_object_get(account, "retired");
    if (turn_field(turn, field, seen, sizeof seen)[0] == '\0' ||
        json_says(account, "credential", seen)) {
        return false;
    }

    const char *previous =
        json_string_value(json_array_get(retired, json_array_size(retired) - 1));
    return !json_has_text(account, "half") || previous == NULL || strcmp(previous, seen) != 0;
}

/* In the log of tokens, a colleague's invitation outdates no form, because level 3 needs two.
 */
const char *
tokens_outdated(struct turn *turn, const char *action, const char *id)
{
    const struct site_options *options = &turn->site->options;
    char name[LIVE_TOKEN_NAME_CHARS];
    json_auto_t *seen = turn_revision(turn);
    if (!json_is_integer(seen)) {
        return NULL;
    }

    json_auto_t *changes = list_changes(turn);
    const struct live_token *token = live_token_by_id(options->tokens(options->ctx), id);
    turn_field(turn, strcmp(action, "physicians") == 0 ? "staff" : "name", name, sizeof name);
    const char *holder = token != NULL ? token->name : name;
    bool is_outdated = strcmp(action, "again") == 0 && has_newer_credential(turn, id);
    JSON_EACH (change, changes) {
        const bool counts = json_says(change, "by_token", turn->token.id) ||
                            !json_says(change, "what", "invited");
        is_outdated |= (json_int_t)change_at >= json_integer_value(seen) && counts &&
                       staff_is_same(holder, json_text(change, "name"));
    }
    return is_outdated
               ? _("This form was already sent, or somebody else has changed this person's "
                   "access, so nothing was changed. The list below is up to date.")
               : NULL;
}

void
tokens_post(struct turn *turn)
{
    char id[LIVE_TOKEN_ID_CHARS], user[LIVE_USER_CHARS];
    struct site_reply reply = {0};

    /* Copy the user's name, because the session may end during a service call. */
    memcpy(user, turn->session->user, sizeof user);
    const char *action = tokens_action(turn);
    turn_field(turn, action, id, sizeof id);
    const char *outdated =
        strcmp(action, "search") != 0 ? tokens_outdated(turn, action, id) : NULL;
    if (outdated != NULL) {
        reply = refusal_of(outdated);
    } else if (strcmp(action, "revoke") == 0) {
        reply = TURN_SERVICE(turn, SITE_OBJECTS, token_revoke_id(turn->cli, id, user));
    } else if (strcmp(action, "extend") == 0) {
        reply = TURN_SERVICE(turn, SITE_OBJECTS, token_extend(turn->cli, id, user));
    } else if (strcmp(action, "again") == 0) {
        reply = invite_again(turn, id, user);
    } else if (strcmp(action, "physicians") == 0) {
        reply = invitations_post_physicians(turn, user);
    } else if (strcmp(action, "search") != 0) {
        reply = create(turn, strcmp(action, "invite") == 0, user);
    }

    turn->a->failed |= reply.code != 0;
    show(turn, reply.answers, reply.code == 0 ? NULL : turn_reason(reply.why));
    site_reply_free(&reply);
}
