/* authority/cli/effects.c: what a document would do, said before anybody signs it. */
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "node/core/charter/diff.h"
#include "node/core/charter/later.h"
#include "node/core/charter/store.h"
#include "node/core/home/home_io.h"
#include "node/oversight/authority/changes.h"
#include "node/oversight/authority/cli/charter.h"
#include "node/results/rules/cli/packs.h"
#include "proto/text.h"
#include "proto/words.h"

enum { LINES_MAX = 20 };

struct telling {
    struct cli *cli;
    size_t lines, left_out;
};

/* One line, while there is room. */
__attribute__((format(printf, 2, 3))) static void
tell(struct telling *t, const char *format, ...)
{
    va_list args;
    if (t->lines == LINES_MAX - 1) {
        t->left_out++;
        return;
    }
    t->lines++;
    va_start(args, format);
    vfprintf(t->cli->out, format, args);
    va_end(args);
}

static enum status
tell_effects(struct telling *t, const struct charter *before,
             const struct charter_document *draft, const struct policy_set *policy,
             char *reason)
{
    struct changes c;
    enum status st =
        changes_of_recognition(before, draft, policy, (int64_t)time(NULL), &c, reason);
    for (size_t i = 0; i < c.count; i++) {
        tell(t, "%c %s\n", c.at[i].kind == CHANGE_WARNING ? '!' : ' ', c.at[i].text);
    }
    changes_free(&c);
    return st;
}

/* What changes for people and institutions, beside the recognition of results. */
static enum status
tell_alarms(struct telling *t, const struct charter_document *held,
            const struct charter_document *draft, char *reason)
{
    json_t *diff = NULL;
    enum status st = charter_diff(held, draft, &diff, reason);
    const json_t *meaning = json_object_get(diff, "meaning");
    for (size_t i = 0; i < json_array_size(meaning); i++) {
        const json_t *m = json_array_get(meaning, i);
        if (json_flag(m, "alarm")) {
            tell(t, "! %s\n", json_text(m, "text"));
        }
    }
    json_decref(diff);
    return st;
}

/* Say so if nobody can adopt the draft, even if enough people sign it.  True: everybody can. It
 * may be signed all the same, since this home may be behind the others. */
static bool
may_be_adopted(struct cli *cli, struct store_txn *txn, const struct charter *c,
               const struct charter_document *draft, bool *known)
{
    char reason[CHARTER_REASON_CHARS];
    int64_t now_s = (int64_t)time(NULL);
    enum status st = charter_check_draft(c, draft, now_s, reason);
    *known = st == STATUS_EXISTS;
    st = st == STATUS_OK ? charter_store_notice(txn, c, draft, now_s, reason) : st;
    if (st == STATUS_NOT_YET) { /* it is prepared for a later day */
        cli_error(cli, CLI_YES, "%s", reason);
    } else if (st != STATUS_OK && st != STATUS_EXISTS) {
        cli_error(cli, CLI_YES, "nobody can adopt this: %s",
                  reason[0] != '\0' ? reason : status_text(st));
    }
    return st == STATUS_OK || st == STATUS_EXISTS || st == STATUS_NOT_YET;
}

/* ---- what is taken away ---------------------------------------------------------- */

/* The facts that `held` has and the draft lacks: quality assessments, and packs. */
static size_t
count_removed(const json_t *diff, const char **first)
{
    size_t count = 0;
    JSON_EACH (m, json_object_get(diff, "meaning")) {
        /* A pack may also end on a day that its row names; that is no alarm. */
        const bool is_removed =
            text_is_any(text_view(json_text(m, "what")),
                        "round_removed|half_removed|inspection_removed|removed") ||
            (json_says(m, "what", "pack_ends") && json_flag(m, "alarm"));
        if (is_removed && count++ == 0) {
            *first = json_text(m, "text");
        }
    }
    return count;
}

int
charter_check_removed(struct cli *cli, struct view file, const char *removes)
{
    struct charter_document draft;
    struct charter_judge judge;
    char reason[CHARTER_REASON_CHARS] = "";
    const char *first = "";
    json_t *diff = NULL;
    uint32_t said = 0;
    int code = CLI_YES;
    if (removes != NULL && !text_to_u32(text_view(removes), &said)) {
        return cli_error(cli, CLI_TROUBLE, "--removes is a number");
    }
    if (charter_document_decode(file, &draft, reason) != STATUS_OK) {
        return cli_error(cli, CLI_TROUBLE, "%s", reason);
    }
    bool judged = charter_judge_open(cli, NULL, draft.header.network, &judge);
    const struct charter_document *held =
        judged && judge.home != NULL ? charter_document(judge.home, draft.header.kind) : NULL;
    if (held != NULL && draft.header.kind != CHARTER_ROOT &&
        draft.header.version > held->header.version) {
        enum status st = charter_diff(held, &draft, &diff, reason);
        size_t count = st == STATUS_OK ? count_removed(diff, &first) : 0;
        if (st != STATUS_OK) {
            code =
                cli_error(cli, CLI_TROUBLE, "%s", reason[0] != '\0' ? reason : status_text(st));
        } else if (count != said) {
            code =
                cli_error(cli, CLI_NO,
                          "nothing was written: %zu facts of %s %llu are missing in the source "
                          "(%s). If they are to go, say --removes %zu",
                          count, charter_kind_text(held->header.kind),
                          (unsigned long long)held->header.version, first, count);
        }
    }
    json_decref(diff);
    charter_judge_close(&judge);
    charter_document_free(&draft);
    return code;
}

/* ------------------------------------------------------------------------------------ */

/* The first list of members has no earlier version whose comparison would say this. */
static void
warn_of_auditors(struct cli *cli, const struct charter_document *draft)
{
    const bool is_first = draft->header.kind == CHARTER_MEMBERS && draft->header.version == 1;
    for (size_t i = 0; is_first && i < draft->row_count; i++) {
        char reason[CHARTER_REASON_CHARS];
        struct pb_box box;
        const Hr__MemberRow *m =
            charter_row_open(&draft->header, draft->rows[i], &box, reason) == STATUS_OK
                ? box.message
                : NULL;
        if (m != NULL && charter_has_role(m, "hospital") && charter_has_role(m, "auditor")) {
            cli_error(cli, CLI_YES,
                      "%s is a hospital and an auditor, so it can link all other hospitals' "
                      "look-ups to its own patients",
                      m->institution);
        }
        pb_close(&box);
    }
}

static void
warn_of_cancelled(struct cli *cli, struct store_txn *txn, const struct charter *c,
                  const struct charter_header *draft)
{
    struct charter_later at = {0};
    char day[CHARTER_DATE_CHARS];
    while (charter_later_next_cancelled(txn, c, draft, &at)) {
        charter_date(at.valid_from_s, day);
        cli_error(cli, CLI_YES,
                  "Publishing this draft cancels version %llu, which waits for %s. Make its "
                  "changes again afterwards.",
                  (unsigned long long)at.version, day);
    }
}

void
charter_tell_effects(struct cli *cli, const struct charter_document *draft)
{
    struct beside b;
    struct charter *c = NULL;
    struct policy_set *policy = NULL;
    struct telling t = {.cli = cli};
    char reason[CHARTER_REASON_CHARS] = "";
    bool known = false;
    warn_of_auditors(cli, draft);
    if (!home_io_is_home(cli->home) || !policy_home_load(cli, &policy)) {
        return; /* whoever signs off line has no charter to compare with */
    }
    if (beside_open(cli, &b) != STATUS_OK) {
        policy_set_free(policy);
        return;
    }
    enum status st = charter_store_load(b.txn, draft->header.network, &c, reason);
    bool good = st == STATUS_OK && may_be_adopted(cli, b.txn, c, draft, &known);
    const struct charter_document *held =
        st == STATUS_OK ? charter_document(c, draft->header.kind) : NULL;
    if (good && !known) {
        warn_of_cancelled(cli, b.txn, c, &draft->header);
    }
    if (good && !known && !cli->json) {
        if (draft->header.kind != CHARTER_ROOT) {
            st = tell_effects(&t, c, draft, policy, reason);
        }
        if (held != NULL && draft->header.kind != CHARTER_QUALITY && st == STATUS_OK) {
            st = tell_alarms(&t, held, draft, reason);
        }
        if (t.left_out > 0) {
            cli_print(cli, "and %zu more; huren charter diff shows all\n", t.left_out);
        }
        if (st != STATUS_OK) {
            cli_error(cli, CLI_TROUBLE, "what this changes cannot be said: %s",
                      reason[0] != '\0' ? reason : status_text(st));
        }
    }
    charter_free(c);
    beside_close(&b);
    policy_set_free(policy);
}
