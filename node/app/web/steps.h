/* web/steps.h: a long job as a list of steps, each with its state and one button. */
#ifndef NODE_LIVE_STEPS_H
#define NODE_LIVE_STEPS_H

#include "node/app/web/turn.h"

enum step_state { STEP_LATER, STEP_OTHERS, STEP_YOURS, STEP_DONE };

/* One step of a checklist.  Its texts are already translated. */
struct step {
    const char *title, *text;
    /* The link and label of the step's button, which only users who may open `path` see. */
    const char *path, *button;
    enum step_state state;
    struct page more; /* HTML below the text, which steps_put releases. */
};

/* Write the checklist, and highlight the button of the first step that waits for this user. */
void steps_put(struct page *page, const struct turn *turn, struct step *steps, size_t count);
/* Write a shell command inside a collapsed "For engineers" section. */
void steps_put_command(struct page *page, const char *command);

/* steps_flag returns one flag of the RPC `progress` (engine/progress.c), and steps_progress a
 * new reference to all of them.  If the RPC fails, all flags read as false. */
bool steps_flag(struct turn *turn, const char *name);
json_t *steps_progress(struct turn *turn);

/* Add the authority's task to send a published change by drive, if it has one. */
void steps_put_unsent(struct page *page, struct turn *turn);

#endif
