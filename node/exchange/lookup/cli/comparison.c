#include "node/exchange/lookup/cli/comparison.h"

#include "node/exchange/lookup/answer/caveat_find.h"
#include "node/exchange/lookup/cli/typed_answer.h"
#include "node/exchange/lookup/prompts.h"
#include "node/exchange/order/attention.h"
#include "node/exchange/order/danger.h"
#include "node/exchange/order/other_networks.h"
#include "node/exchange/order/other_papers.h"
#include "proto/json/json_set.h"
#include "proto/memory.h"

bool
comparison_is_wanted(const json_t *question)
{
    if (json_object_get(question, "all_networks") != NULL) {
        return json_flag(question, "all_networks");
    }

    /* Nobody would be shown the reports that `all` opens in another network. */
    return !json_flag(question, "all");
}

struct reply {
    struct cli *cli;
    struct other_answer *other;
};

static void
read_blob(void *ctx, const char *name, struct view bytes)
{
    const struct reply *reply = ctx;
    reply->other->failed =
        strcmp(name, "answer") != 0 ||
        typed_answer_read(reply->cli, bytes, reply->other->answer) != STATUS_OK;
}

/* A caveat says that the network could not be searched, so its refusal is not printed. */
static void
ignore_note(void *ctx, struct view json)
{
    (void)ctx, (void)json;
}

/* Send the same arguments, including the legal basis.  What the patient brought gets no verdict
 * there, and the network only says whether it has recalled the papers of `ours`. */
static void
ask_network(struct cli *cli, struct caller *caller, json_t *sent,
            const Hr__Answer__Lookup *ours, struct other_answer *other)
{
    static const char *const of_first[] = {"default_network", "report",         "paper",
                                           "folder_change",   "evidence",       "evidence_of",
                                           "attachments",     "unless_entries", "known_at"};
    json_auto_t *args = json_copy(sent);
    for (size_t i = 0; i < sizeof of_first / sizeof *of_first; i++) {
        json_object_del(args, of_first[i]);
    }
    json_set_text(args, "network", other->network);
    json_set_flag(args, "for_comparison", true);
    json_object_set_new(args, "other_papers", other_papers_list(ours));
    (void)caller_run(caller, &(struct call){.command = "lookup", .args = args},
                     &(struct call_sink){.ctx = &(struct reply){cli, other},
                                         .note = ignore_note,
                                         .blob = read_blob});
}

/* Judge the other answer as its own page would.  A danger counts only if `ours` has neither
 * the result nor a recheck of it. */
static void
weigh(struct cli *cli, const json_t *question, const Hr__Answer__Lookup *ours,
      struct other_answer *other)
{
    const char *given = json_object_get(question, "lines") != NULL ? "lines" : "items";
    json_auto_t *lines =
        typed_answer_lines(cli, other->answer, json_object_get(question, given));
    const struct order_state state = {.lines = lines,
                                      .whole_lines = json_flag(question, "whole_lines"),
                                      .subject = json_object_get(question, "order"),
                                      .noted = json_object_get(question, "noted")};
    struct order_model order;
    other->failed = order_model_make(other->answer, &state, &order) != STATUS_OK;
    other->interrupts = other->failed || order_interrupts(&order);

    for (size_t i = 0; !other->failed && i < order.answer.results.count; i++) {
        const struct order_row *row = &order.answer.results.at[i];
        const enum danger danger = danger_of_row(&order.answer, row);
        if (danger != DANGER_NONE && other_networks_is_news(ours, row->result) &&
            !caveat_is_rechecked(ours, row->result)) {
            other->has_danger |= !row->known;
            other->critical = row->critical ? row->result : other->critical;
        }
    }
    order_model_free(&order);
}

/* Without a decision, no program can log an acceptance either. */
static void
drop_recalled_decisions(struct order_answer *answer)
{
    for (size_t i = 0; i < answer->found->n_results; i++) {
        struct lookup_again *told = &answer->told.results[i];
        if (other_networks_have_recalled(&told->caveats)) {
            answer->found->results[i]->n_decisions = told->count = 0;
            answer->found->results[i]->preselected = false;
        }
    }
}

void
comparison_add(struct cli *cli, struct caller *caller, const json_t *question, json_t *sent,
               struct order_answer *answer)
{
    const Hr__Answer__Lookup *found = answer->found;
    if (!found->compares || found->n_other_networks == 0) {
        return;
    }

    json_t *prompts = json_object_in(sent, "prompts");
    prompts_note(prompts, &answer->told);
    for (size_t i = 0; i < found->n_networks_with_entries; i++) {
        struct other_answer other = {answer->others, found->networks_with_entries[i],
                                     order_answer_new(), .failed = true, .interrupts = true};
        ask_network(cli, caller, sent, found, &other);
        if (!other.failed && json_flag(question, "can_switch")) {
            prompts_note(prompts, &other.answer->told);
        }
        if (!other.failed) {
            other_papers_mark(answer, other.answer->found);
            weigh(cli, question, found, &other);
        }
        answer->others = xmemdup(&other, sizeof other);
    }
    other_networks_compare(answer);
    drop_recalled_decisions(answer);
}
