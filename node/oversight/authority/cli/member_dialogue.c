#include "node/oversight/authority/cli/member_dialogue.h"

#include "proto/base.h"
#include <unistd.h>

enum { LINE_CHARS = 400 };

static const char *
answer_in_options(const struct cli_values *means, const char *text)
{
    const size_t length = strlen(text);
    for (size_t i = 0; i < means->count; i++) {
        if (strncmp(means->at[i], text, length) == 0 && means->at[i][length] == '=') {
            return means->at[i] + length + 1;
        }
    }
    return NULL;
}

/* Ask the question at the terminal, and read the answer into `line`.  Returns false with
 * --json, without a terminal, or at the end of the input. */
static bool
ask(struct cli *cli, const struct member_question *question, char line[LINE_CHARS])
{
    if (cli->json || isatty(STDIN_FILENO) != 1 || isatty(STDOUT_FILENO) != 1) {
        return false;
    }

    if (question->column == NULL) {
        cli_print(cli, "What does the column \"%s\" hold? (%s; - if it is not needed): ",
                  question->text, question->offer);
    } else {
        cli_print(cli, "What does \"%s\" mean in the column \"%s\"? (%s; - if unknown): ",
                  question->text, question->column, question->offer);
    }

    (void)fflush(cli->out);
    if (fgets(line, LINE_CHARS, stdin) == NULL) {
        return false;
    }

    line[strcspn(line, "\r\n")] = '\0';
    return true;
}

const char *
member_dialogue_answer(void *user, const struct member_question *question)
{
    struct member_dialogue *dialogue = user;
    char key[2 * LINE_CHARS], line[LINE_CHARS];
    snprintf(key, sizeof key, "%s\n%s", question->offer, question->text);
    const char *known = json_string_value(json_object_get(dialogue->typed, key));
    if (known == NULL) {
        known = answer_in_options(dialogue->means, question->text);
    }
    if (known != NULL && !question->again) {
        return known;
    }
    if (!ask(dialogue->cli, question, line)) {
        dialogue->unanswered = true;
        return NULL;
    }

    json_set_text(dialogue->typed, key, line);
    return json_string_value(json_object_get(dialogue->typed, key));
}

const char *
dialogue_replication_question(void)
{
    return _("An offline hospital sees values at a first look-up only if "
             "every hospital stores the others' reports. They can then read "
             "all unrestricted ones without a trace. Use full replication?");
}
