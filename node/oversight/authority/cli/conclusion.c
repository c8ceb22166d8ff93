#include "node/oversight/authority/cli/conclusion.h"

#include "proto/base.h"

#include "node/core/commands/dialogue.h"
#include "node/core/net/call.h"
#include "node/oversight/authority/cli/signers.h"

static void
answer(struct drafts *drafts, const struct document_state *document_state, const char *state)
{
    json_t *changes = json_array(), *by = json_array(), *may = json_array();
    for (size_t i = 0; i < document_state->changes.count; i++) {
        json_array_append_new(changes,
                              json_pack("{s:s,s:s}", "change",
                                        change_name(document_state->changes.at[i].kind), "text",
                                        document_state->changes.at[i].text));
    }

    for (size_t i = 0; i < document_state->signer_count; i++) {
        json_array_append_new(document_state->signers[i].has_signed ? by : may,
                              json_string(document_state->signers[i].name));
    }

    cli_answer_new(drafts->cli,
                   json_pack("{s:s,s:s,s:s,s:I,s:I,s:s,s:o,s:I,s:o,s:o}", "network",
                             charter_network(drafts->charter), "kind",
                             charter_kind_text(document_state->kind), "state", state, "version",
                             (json_int_t)document_state->draft_version, "base",
                             (json_int_t)document_state->base_version, "hash",
                             document_state->hash, "changes", changes, "threshold",
                             (json_int_t)document_state->threshold, "signed_by", by, "may_sign",
                             may));
}

static bool
differs_only_in_member(const struct change *a, const struct change *b)
{
    return a->kind == b->kind && a->subject_bytes > 0 && b->subject_bytes > 0 &&
           strcmp(a->text + a->subject_bytes, b->text + b->subject_bytes) == 0;
}

/* Print the sentence with index `at`.  If more than SEPARATE_MAX sentences differ only in the
 * member, print the text once, with the members' names below it. */
static void
print_change(struct cli *cli, const struct changes *all, size_t at)
{
    enum { SEPARATE_MAX = 4 };
    const struct change *one = &all->at[at];
    size_t alike = 0, earlier = 0;
    for (size_t i = 0; i < all->count; i++) {
        if (differs_only_in_member(one, &all->at[i])) {
            alike++;
            earlier += i < at;
        }
    }
    if (alike <= SEPARATE_MAX) {
        fprintf(cli->out, "  [%s] %s\n", change_label(one->kind), one->text);
        return;
    }
    if (earlier > 0) {
        return;
    }

    cli_print(cli, "  [%s] Each of these %zu members%s\n", change_label(one->kind), alike,
              one->text + one->subject_bytes);
    for (size_t i = at; i < all->count; i++) {
        if (differs_only_in_member(one, &all->at[i])) {
            fprintf(cli->out, "%s%.*s", i == at ? "      " : _(", "),
                    (int)all->at[i].subject_bytes, all->at[i].text);
        }
    }
    fputc('\n', cli->out);
}

void
draft_print_changes(struct cli *cli, const struct document_state *state)
{
    cli_print(cli, "%s, version %" PRIu64 " to %" PRIu64 ":\n", document_title(state->kind),
              state->base_version, state->draft_version);
    for (size_t i = 0; i < state->changes.count; i++) {
        print_change(cli, &state->changes, i);
    }
}

static void
print_signers(struct cli *cli, const struct document_state *state)
{
    const char *kind = charter_kind_text(state->kind);
    cli_print(cli, "Signatures: %zu of %zu.", state->signed_count, state->threshold);
    for (size_t i = 0; i < state->signer_count; i++) {
        cli_print(cli,
                  state->signers[i].has_signed ? N_(" %s has signed.") : N_(" %s has not."),
                  state->signers[i].name);
    }
    cli_print(cli,
              state->signed_count < state->threshold
                  ? N_("\nNOT PUBLISHED yet. Next: huren network sign %s --key KEYFILE\n")
                  : N_("\nNOT PUBLISHED yet. Next: huren network publish %s\n"),
              kind);
}

static void
show_draft(struct drafts *drafts, const struct document_state *state)
{
    if (drafts->cli->json) {
        answer(drafts, state, state->outdated ? "outdated" : "draft");
    } else if (state->outdated) {
        cli_print(drafts->cli,
                  "The draft is OUTDATED: version %" PRIu64 " is in force now. Next: huren "
                  "network discard %s\n",
                  state->version, charter_kind_text(state->kind));
    } else {
        print_signers(drafts->cli, state);
    }
}

static bool
is_by_drive(struct drafts *drafts)
{
    json_auto_t *progress = NULL;
    (void)call_run_read(drafts->cli, "progress",
                        json_pack("{s:s}", "network", charter_network(drafts->charter)),
                        &progress);
    return json_flag(progress, "by_drive");
}

int
draft_publish_and_print(struct drafts *drafts, const struct document_state *state)
{
    struct document_state now;
    char day[CHARTER_DATE_CHARS];
    int code = draft_publish(drafts, state->kind, state->hash);
    code = code == CLI_YES ? draft_state(drafts, state->kind, false, &now) : code;
    if (code != CLI_YES) {
        return code;
    }

    const bool waits = now.version < state->draft_version;
    charter_date(state->draft_from_s, day);
    if (drafts->cli->json) {
        answer(drafts, state, waits ? "waiting" : "published");
    } else if (is_by_drive(drafts)) {
        cli_print(drafts->cli,
                  "Version %" PRIu64
                  " is published. Offline members get it only with the next USB drive.\n",
                  state->draft_version);
    } else if (waits) {
        cli_print(drafts->cli,
                  "Version %" PRIu64 " is published. The members receive it on %s, when it "
                  "takes effect.\n",
                  state->draft_version, day);
    } else {
        cli_print(drafts->cli,
                  "Version %" PRIu64 " is published. The members fetch it from this node.\n",
                  state->draft_version);
    }

    if (state->kind == CHARTER_QUALITY && !drafts->cli->json) {
        charter_impact_after(drafts->cli, charter_network(drafts->charter));
    }
    return CLI_YES;
}

int
draft_conclude(struct drafts *drafts, enum charter_kind kind, bool signs, bool publishes)
{
    struct document_state state, after;
    int code = draft_state(drafts, kind, true, &state);
    if (code == CLI_YES && state.draft_version == 0) {
        code = cli_error(drafts->cli, CLI_NO, "%s: there is no draft", document_title(kind));
    }
    if (code == CLI_YES && !drafts->cli->json) {
        draft_print_changes(drafts->cli, &state);
    }

    signs = signs && drafts->keys.count > 0;
    if (code == CLI_YES && signs && state.changes.loosens &&
        dialogue_declines(drafts->cli, _("Sign although this loosens access?"))) {
        code = cli_error(
            drafts->cli, CLI_NO,
            "nothing was signed. Change the draft, or run huren network discard policy");
    }
    if (code == CLI_YES && signs) {
        code = draft_sign(drafts, kind, state.hash);
        code = code == CLI_YES ? draft_state(drafts, kind, false, &after) : code;
        if (code == CLI_YES) {
            after.changes = state.changes;
            state = after;
        }
    }
    if (code == CLI_YES && publishes && !state.outdated &&
        state.signed_count >= state.threshold) {
        code = draft_publish_and_print(drafts, &state);
    } else if (code == CLI_YES) {
        show_draft(drafts, &state);
    }

    changes_free(&state.changes);
    return code;
}
