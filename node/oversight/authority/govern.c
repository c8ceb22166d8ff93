/* authority/govern.c: see authority/govern.h. */
#include "node/oversight/authority/govern.h"

#include "proto/base.h"

#include "proto/list.h"

struct review_question *
review_ask(struct review *review, const char *sheet, uint32_t line, const char *subject,
           const char *text, const char *question)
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
    text_show(text_view(sheet), review_question->sheet, sizeof review_question->sheet);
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
        question->choices[question->choice_count++].label = xstrdup(label);
    }
}

void
review_offer_correction(struct review_question *question)
{
    review_offer(question, REVIEW_CORRECT, _("It changes some rows; I will correct the table"));
}

void
review_drop_questions(struct review *review)
{
    while (review->question_count > 0) {
        struct review_question *question = &review->questions[--review->question_count];
        free(question->said);
        for (size_t i = 0; i < question->choice_count; i++) {
            free(question->choices[i].label);
        }
    }
}

void
review_free(struct review *review)
{
    review_drop_questions(review);
    json_decref(review->absent);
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

const char *
govern_field_label(const char *field)
{
    static const char *const labels[][2] = {{"name", N_("Name of the member")},
                                            {"level", N_("Hospital level")},
                                            {"grade", N_("Hospital grade")},
                                            {"ownership", N_("Ownership")},
                                            {"telephone", N_("Telephone")},
                                            {"territory", N_("Division code")},
                                            {"oversees", N_("Territory that it audits")},
                                            {"alliances", N_("Medical alliance")},
                                            {"host", N_("Hosting hospital")},
                                            {"addresses", N_("Address of its node")},
                                            {"witness", N_("Witness")},
                                            {"standing", N_("Suspension or rectification")},
                                            {"left", N_("Date of leaving")},
                                            {"basis_required", N_("A legal basis is required")},
                                            {"user_required", N_("A named user is required")},
                                            {"consent", N_("Consent is accepted")},
                                            {"treatment", N_("Treatment is accepted")},
                                            {"emergency", N_("An emergency is accepted")}};
    return list_label(labels, sizeof labels / sizeof *labels, field, "");
}

static const char *
yes_or_no(bool is_true)
{
    return is_true ? "yes" : "no";
}

static json_t *
revision_of(const char *const (*fields)[2])
{
    json_t *revision = json_object();
    for (; (*fields)[0] != NULL; fields++) {
        json_set_text(revision, govern_field_label((*fields)[0]), (*fields)[1]);
    }
    return revision;
}

json_t *
govern_revision(const struct govern_view *view, const char *subject)
{
    for (const struct govern_hospital *member = view->members;
         member < view->members + view->member_count; member++) {
        if (strcmp(member->institution, subject) == 0) {
            return revision_of(
                (const char *const[][2]){{"name", member->name},
                                         {"level", member->level},
                                         {"grade", member->grade},
                                         {"ownership", member->ownership},
                                         {"telephone", member->telephone},
                                         {"territory", member->territory},
                                         {"oversees", member->oversees},
                                         {"alliances", member->alliances},
                                         {"host", member->host},
                                         {"addresses", member->addresses},
                                         {"witness", yes_or_no(member->is_witness)},
                                         {"standing", member->listing.status},
                                         {"left", member->left},
                                         {NULL}});
        }
    }

    const struct govern_access *access = &view->access;
    return subject[0] != '\0' ? NULL
                              : revision_of((const char *const[][2]){
                                    {"basis_required", yes_or_no(access->basis_required)},
                                    {"user_required", yes_or_no(access->user_required)},
                                    {"consent", yes_or_no(access->accepted[BASIS_CONSENT])},
                                    {"treatment", yes_or_no(access->accepted[BASIS_TREATMENT])},
                                    {"emergency", yes_or_no(access->accepted[BASIS_EMERGENCY])},
                                    {NULL}});
}
