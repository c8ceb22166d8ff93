/* web/govern/shared_forms.h: what the official's pages share.  Pure. */
#ifndef NODE_LIVE_GOVERN_SHARED_FORMS_H
#define NODE_LIVE_GOVERN_SHARED_FORMS_H

#include "node/app/web/turn.h"
#include "node/oversight/authority/govern.h"

enum govern_page {
    PAGE_ADMISSION,
    PAGE_MEMBERS,
    PAGE_ITEMS,
    PAGE_QUALITY,
    PAGE_DOCUMENTS,
    PAGE_ACCESS,
    GOVERN_PAGES
};

/* The outcome of the previous action, shown at the top of the page.  Its texts may be NULL, and
 * may have several lines. */
struct govern_notice {
    const char *done, *trouble;
    /* The name of a new official, whose key file (`key`) is offered for download once. */
    const char *key_name;
    struct view key;
    /* A failed action on the members, which the page offers to retry with an official's key. */
    const char *retry;
    const char *remarks; /* further notes, such as which sheets of a workbook were not read */
    const char *extent;  /* where an uploaded table lies in its sheets; it is folded away */
    bool needs_drive;    /* The next step is to write the USB drive. */
};

/* The form that is open on the members page.  The rest of the path names its subject. */
enum members_pane { PANE_NONE, PANE_MEMBER, PANE_CLINIC, PANE_SIGNER };

/* A page under construction. */
struct screen {
    struct turn *turn;
    enum govern_page page;
    enum members_pane pane;
    struct govern_notice notice;
    struct govern_view *view;
    unsigned described; /* as given to screen_begin */
    bool by_drive;      /* USB drives are in use, so enrolment requests may arrive as files. */
    char entered[GOVERN_CELL_BYTES]; /* for screen_entered */
    struct page out;
};

/* Return the name by which forms identify a page, such as "members". */
const char *govern_page_name(enum govern_page page);

/* Load the view and begin the page.  `described` has a bit for each charter kind whose drafted
 * changes are needed.  On failure, set an error response and return false. */
MUST_USE bool screen_begin(struct screen *screen, unsigned described);
void screen_end(struct screen *screen);
/* Write screen->notice, and name the drafts of other pages.  Call this after the page's
 * headline. */
void screen_notice(struct screen *screen);
/* Write a command's message on a page, without the commands and options that it advises. */
void screen_message(struct page *page, struct view message);

/* Begin a form that posts to `path`.  Its buttons name the action in the field `do`. */
void screen_form(struct screen *screen, const char *path);
/* Begin a form that changes the member `subject`, or the access rules if that is "". */
void screen_object_form(struct screen *screen, const char *subject);
void screen_hidden(struct screen *screen, const char *name, const char *value);
void screen_field(struct screen *screen, const char *label, const char *type, const char *name,
                  const char *value);
/* Return this field of a form that was just refused, if she had changed it, or else `saved`.
 * The text is valid until the next call. */
const char *screen_entered(struct screen *screen, const char *name, const char *saved);
/* The fields for an official's key file and passphrase. */
void screen_key_fields(struct screen *screen);
/* Begin the row of buttons of a form that changes the draft.  The caller closes its div. */
void screen_change_buttons(struct screen *screen, const char *action, const char *label);
/* Write the drop-down list of alliances.  `present` is the current one as ID:KIND, or "". */
void screen_alliances(struct screen *screen, const char *present);
/* Read those fields as ID:KIND, "none" or "".  Returns false if a new name cannot be an ID. */
MUST_USE bool screen_read_alliances(const struct turn *turn, char out[GOVERN_CELL_BYTES]);
/* Return an official's name.  The default names "official" and "recovery" get an
 * explanation. */
const char *screen_official(const char *name);
/* Write a hospital's level, grade and ownership. */
void screen_facts(struct screen *screen, const struct govern_hospital *hospital);

/* Write a draft's state, such as "ready to publish", as coloured text or as a tag. */
void screen_draft_state(struct screen *screen, const struct document_state *state, bool as_tag);
/* The body of a draft's card: its changes, its signatures, and the forms to sign, publish and
 * discard it. */
void screen_draft(struct screen *screen, const struct document_state *state);
/* Like screen_draft, in a card of its own.  Write nothing if there is no draft. */
void screen_draft_card(struct screen *screen, const struct document_state *state);
/* The path of the page that shows a draft of this kind. */
const char *screen_draft_page(enum charter_kind kind);
/* Whether any document has a draft. */
bool screen_has_draft(const struct screen *screen);
bool screen_is_publishable(const struct document_state *state);

/* signers_card lists the officials. signer_form writes the form that replaces the official
 * `leaving`, or adds one if that is "". */
void signers_card(struct screen *screen);
void signer_form(struct screen *screen, const char *leaving);

/* Each of these functions responds with one whole page. */
void access_rules_show(struct screen *screen);
void admission_show(struct screen *screen);
void members_show(struct screen *screen);
void table_show(struct screen *screen); /* the page of the item list or of the quality rounds */
void documents_show(struct screen *screen);
/* Take an uploaded table, or the answers to its questions. */
void table_post(struct screen *screen);

#endif
