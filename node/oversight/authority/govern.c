/* authority/govern.c: see authority/govern.h. */
#include "node/oversight/authority/govern.h"

#include "proto/base.h"

#include "proto/list.h"

struct review_question *
review_ask(struct review *review, uint32_t line, const char *subject, const char *text,
           const char *question)
{
    for (size_t i = 0; i < review->question_count; i++) {
        if (review->questions[i].subject == subject &&
            strcmp(review->questions[i].text, text) == 0) {
            return &review->questions[i];
        }
    }
    list_grow(&review->questions, &review->question_room, review->question_count + 1,
              sizeof *review->questions);
    struct review_question *review_question = &review->questions[review->question_count++];
    *review_question =
        (struct review_question){.line = line, .subject = subject, .question = question};
    snprintf(review_question->text, sizeof review_question->text, "%s", text);
    return review_question;
}

void
review_offer(struct review_question *question, const char *means, const char *label)
{
    for (size_t i = 0; i < question->choice_count; i++) {
        if (strcmp(question->choices[i].means, means) == 0) {
            return;
        }
    }
    if (question->choice_count < REVIEW_CHOICES_MAX) {
        snprintf(question->choices[question->choice_count].means, REVIEW_CODE_BYTES, "%s",
                 means);
        snprintf(question->choices[question->choice_count++].label, REVIEW_TEXT_BYTES, "%s",
                 label);
    }
}

void
review_free(struct review *review)
{
    free(review->questions);
    free(review->rows);
}

void
govern_view_free(struct govern_view *view)
{
    if (view == NULL) {
        return;
    }
    for (size_t i = 0; i < CHARTER_KIND_COUNT; i++) {
        changes_free(&view->documents[i].changes);
    }
    free(view->members);
    free(view->applicants);
    json_decref(view->lists);
    json_decref(view->waiting_lists);
    json_decref(view->assessments);
    free(view);
}

const char *const member_cell_names[MEMBER_CELLS] = {
    "name", "level",     "grade",   "ownership", "telephone", "alliances", "addresses",
    "host", "host_from", "revoked", "keys_lost", "territory", "oversees"};
