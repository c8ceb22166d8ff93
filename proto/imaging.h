/* imaging.h: facts that a decision needs about an imaging examination beyond its findings:
 * whether the images can be retrieved and are complete, whether the report was reviewed, which
 * scanner was used; and the source of each fact. Source: policy/DECIDE.md ("images" to
 * "detector_rows", "instrument").
 *
 * Each fact is a field of hr.Report.  Either the source of this report said it, or the hospital
 * declared it for all examinations of a modality (`imaging:` in HOME/config.yaml); then
 * `declared` of the report names it.  Pure. */
#ifndef PROTO_IMAGING_H
#define PROTO_IMAGING_H

#include <jansson.h>

#include "proto/limits.h"
#include "proto/report.pb-c.h"
#include "proto/view.h"

#define IMAGING_FACT_MAP(X)                                                                    \
    X(IMAGING_IMAGES, "images")              /* other hospitals can retrieve them */           \
    X(IMAGING_PROTOCOL, "protocol_complete") /* views, sequences, planes, phases are there */  \
    X(IMAGING_REVIEWED, "reviewed")          /* the report was signed and reviewed as asked */ \
    X(IMAGING_ROWS, "detector_rows")         /* of a CT scanner */                             \
    X(IMAGING_DEVICE, "device")              /* its model */
#define IMAGING_FACT_ENUM(name, text) name,
enum imaging_fact { IMAGING_FACT_MAP(IMAGING_FACT_ENUM) IMAGING_FACT_COUNT };

enum { IMAGING_MODALITY_CHARS = 8, IMAGING_LINE_CHARS = 640 };

/* The name of a fact, as `declared` and the code map write it. */
const char *imaging_fact_name(enum imaging_fact f);
/* Return the fact of this name, or IMAGING_FACT_COUNT if there is none. */
enum imaging_fact imaging_fact_of(struct view name);

/* Return whether the fact is known only because the hospital declared it. */
bool imaging_is_declared(const Hr__Report *r, enum imaging_fact f);

/* Return whether this is an imaging report that lacks a fact which most rules ask for:
 * images, series or review. */
bool imaging_is_open(const Hr__Report *r);

/* Return whether `text` is one of CT MR DR CR XR MG RF PETCT PETMR SPECT. */
bool imaging_is_modality(const char *text);

/* The modality of a canonical item code: "CT" for CT.CHEST.PLAIN and CTA.CORONARY; "" for an
 * item that is not imaging. */
void imaging_modality(const char *code, char out[IMAGING_MODALITY_CHARS]);
/* Copy the link, if it is one of the web, else ""; `*code` is what opens it there, as a
 * password, or "". */
void imaging_link(const Hr__Report *r, char out[LINK_CHARS_MAX + 1], const char **code);

/* The modality that all items with a code share; "" if they differ. */
void imaging_modality_of(const Hr__Report *r, char out[IMAGING_MODALITY_CHARS]);

/* The facts as JSON: {"images": {"value": true, "source": "report", "until": "2029-01-05"},
 * ...}.  `by` says whether images are opened by a link of the report or promised in words.  An
 * unknown fact has the value null.  The source is "report", "declared", or
 * "refuted": declared by a hospital that failed the authority's check.  Returns a new
 * reference. */
json_t *imaging_json(const Hr__Report *r, bool refuted);

/* The same as one line for people, with declared facts last. */
void imaging_line(const Hr__Report *r, bool refuted, char out[IMAGING_LINE_CHARS]);

/* The scanner's name, from the first row that has one; "" if none does. */
const char *imaging_device(const Hr__Report *r);

/* Where a browser sees the images of an examination: `viewer` (MemberRow) with the numbers in
 * their places.  "" if the report lacks one of them, or there is no room. */
enum { IMAGING_VIEWER_CHARS = 512 };
void imaging_viewer(const char *viewer, const Hr__Report *r, char out[IMAGING_VIEWER_CHARS]);

#endif
