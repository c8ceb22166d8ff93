#include "node/app/web/operator/readiness.h"

#include "proto/base.h"

#include "node/app/web/steps.h"
#include "node/core/net/todo.h"

enum { ADMISSION, QUALITY, RESULTS, PEOPLE, PAGES, BACKUP, ALARM, STEPS };

/* For each step, the kinds of to-do tasks that make it incomplete, separated by "|". */
static const char *const kinds[STEPS] = {
    "outside", "quality", "", "tokens", "certificate", "backup|backup_unencrypted", "alarm"};

static const struct {
    const char *title, *path, *button;
} rows[STEPS] = {
    {N_("The network has admitted this node"), "/help/join", N_("How to do it")},
    {N_("The authority has recorded the quality assessments"), "/help/county",
     N_("How to do it")},
    {N_("The first results are published"), "/today", N_("Today's reports")},
    {N_("Everybody signs in with a personal account"), "/tokens", N_("People and tokens")},
    {N_("Other PCs reach the pages by HTTPS"), "/help/console", N_("How to do it")},
    {N_("Backups go to another disk"), "/help/backup", N_("How to do it")},
    {N_("Alarms have a recipient"), "/help/alarm", N_("How to do it")}};

static void
judge_admission(const struct readiness *readiness, const json_t *progress, struct step *step)
{
    if (json_flag(progress, "has_charter")) {
        return; /* The step keeps the to-do task's text, which says what is wrong. */
    }

    step->text =
        _("The authority will telephone to check the request, and will then admit this node.");
    step->state = STEP_OTHERS;
    if (json_flag(progress, "by_drive")) {
        step->text = _("Send the USB drive with the request to the authority, which will "
                       "telephone to check it. When the drive comes back, read it here.");
        step->path = "/drive";
        step->button = _("USB exchange");
        step->state = STEP_YOURS;
    }
    if (readiness->fingerprint[0] != '\0') {
        page_html(&step->more,
                  _("<p>Read out this fingerprint on the telephone: <b>%s</b></p>"),
                  readiness->fingerprint);
    }
}

/* Fill in the state and text of each step.  The texts may point into `todo`. */
static void
judge(const struct readiness *readiness, const json_t *todo, const json_t *progress,
      struct step steps[STEPS])
{
    const bool lacks_setting[STEPS] = {[PAGES] = !readiness->is_reachable,
                                       [BACKUP] = !readiness->has_backup,
                                       [ALARM] = !readiness->has_alarm};
    for (size_t i = 0; i < STEPS; i++) {
        struct step *step = &steps[i];
        *step = (struct step){_(rows[i].title),  NULL,      rows[i].path,
                              _(rows[i].button), STEP_DONE, {0}};
        JSON_EACH (line, todo) {
            if (step->text == NULL &&
                text_is_any(text_view(json_text(line, "kind")), kinds[i])) {
                step->text = json_text(line, "text");
                step->state = i == QUALITY ? STEP_OTHERS : STEP_YOURS;
            }
        }
        if (lacks_setting[i]) {
            step->text = _("This can be set only on the server itself.");
            step->state = STEP_YOURS;
            steps_put_command(&step->more, "huren doctor --setup");
        }
    }

    if (json_flag(progress, "awaits_first")) {
        steps[RESULTS].text = _("Type a report or upload a table. A laboratory system can be "
                                "connected later, under Sources.");
        steps[RESULTS].state = STEP_YOURS;
    }
    if (steps[ADMISSION].state != STEP_DONE) {
        judge_admission(readiness, progress, &steps[ADMISSION]);
        steps[QUALITY].text = _("This step comes after the admission.");
        steps[QUALITY].state = STEP_LATER;
        steps[RESULTS].state = steps[RESULTS].state == STEP_DONE ? STEP_DONE : STEP_LATER;
    }
    if (readiness->has_certificate) {
        page_html(&steps[PAGES].more, "<p>%s</p>",
                  _("On each Windows PC, install it under \"Trusted Root Certification "
                    "Authorities\"."));
        steps[PAGES].path = "/setup/certificate";
        steps[PAGES].button = _("Download the certificate");
    }
}

static void
put_steps(struct page *page, const struct turn *turn, struct step steps[STEPS])
{
    size_t missing = 0;
    for (size_t i = 0; i < STEPS; i++) {
        missing += steps[i].state != STEP_DONE;
    }
    page_html(page, "<section id=readiness><h2>");
    page_html(page,
              missing == 0 ? _("This node is ready to go live")
                           : _("Still missing before going live: %zu"),
              missing);
    page_html(page, "</h2>");
    steps_put(page, turn, steps, STEPS);
    page_html(page, "</section>");
}

/* Count the valid personal tokens that accept any staff number. */
static size_t
count_shared_tokens(const struct turn *turn)
{
    const struct live_tokens *all = turn->site->options.tokens(turn->site->options.ctx);
    size_t count = 0;
    for (size_t i = 0; i < all->count; i++) {
        const struct live_token *one = &all->at[i];
        const bool is_valid = live_token_state(one, turn->q->now_s) == LIVE_TOKEN_VALID;
        count += is_valid && !one->bound && live_token_is_personal(one);
    }
    return count;
}

/* Whether a valid token has the role of a physician or of the hospital's system. */
static bool
has_physicians(const struct turn *turn)
{
    const struct live_tokens *all = turn->site->options.tokens(turn->site->options.ctx);
    const unsigned roles = 1u << LIVE_DOCTOR | 1u << LIVE_INTEGRATION;
    for (size_t i = 0; i < all->count; i++) {
        const bool is_valid = live_token_state(&all->at[i], turn->q->now_s) == LIVE_TOKEN_VALID;
        if (is_valid && (live_token_roles(&all->at[i]) & roles) != 0) {
            return true;
        }
    }
    return false;
}

void
readiness_put(struct turn *turn, struct page *page, json_t *shown)
{
    json_auto_t *progress = steps_progress(turn);
    struct readiness readiness = {0};
    struct site_reply settings =
        TURN_SERVICE(turn, SITE_TEXT, operation_show(turn->cli, &readiness));
    struct site_reply status = turn_call(turn, "status", json_object());
    json_auto_t *todo = status.code == 0 ? todo_list(json_array_get(status.answers, 0)) : NULL;
    if (settings.code != 0 || todo == NULL) {
        html_why(page, turn_reason(settings.code != 0 ? settings.why : status.why));
    } else {
        struct step steps[STEPS];
        struct page shared = {0};
        judge(&readiness, todo, progress, steps);
        const size_t shared_count = count_shared_tokens(turn);
        if (shared_count > 0) {
            page_put(&shared,
                     _("Shared tokens, which accept any staff number: %zu. Invite their users "
                       "under People and tokens, and then revoke these tokens there."),
                     shared_count);
            steps[PEOPLE].text = shared.bytes;
            steps[PEOPLE].state = STEP_YOURS;
        } else if (json_flag(progress, "is_hospital") && !has_physicians(turn)) {
            steps[PEOPLE].text =
                _("No physician can sign in yet. Invite one under People and tokens.");
            steps[PEOPLE].state = STEP_YOURS;
        }
        put_steps(page, turn, steps);
        free(shared.bytes);
        for (size_t i = json_array_size(shown); i-- > 0;) {
            if (text_is_any(text_view(json_text(json_array_get(shown, i), "kind")),
                            "outside|signing") &&
                !json_flag(progress, "has_charter")) {
                json_array_remove(shown, i);
            }
        }
    }

    site_reply_free(&settings);
    site_reply_free(&status);
}

void
readiness_get_certificate(struct turn *turn)
{
    struct readiness readiness = {0};
    struct site_reply reply =
        TURN_SERVICE(turn, SITE_TEXT, operation_show(turn->cli, &readiness));
    if (reply.code == 0 && readiness.has_certificate) {
        turn_download(turn, "application/octet-stream", "huren.crt", reply.text, reply.size);
        reply.text = NULL;
    } else {
        turn_say(turn, 404, _("This node has no certificate."));
    }
    site_reply_free(&reply);
}
