#include "node/app/serve/cli/answer.h"

#include "proto/base.h"

/* The rows of questions/ask.c.  A feature defines answer_NAME for each. */
#define QUESTIONS(X)                                                                           \
    X(lookup)                                                                                  \
    X(outcome) X(doubt) X(status) X(todo) X(recall) X(charter) X(catalog) X(optout) X(emergency)

#define DECLARE(name) question_answer answer_##name;
QUESTIONS(DECLARE)

#define ROW(name) {#name, answer_##name},

int
answer(struct cli *cli, const struct ask *ask, const json_t *question)
{
    static const struct {
        const char *name;
        question_answer *run;
    } all[] = {QUESTIONS(ROW)};
    for (size_t i = 0; i < sizeof all / sizeof *all; i++) {
        if (strcmp(all[i].name, ask->name) == 0) {
            return all[i].run(cli, ask, question);
        }
    }
    return CLI_TROUBLE;
}
