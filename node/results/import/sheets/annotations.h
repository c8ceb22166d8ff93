/* import/sheets/annotations.h: finds hints outside a table's recognized columns that a result
 * is of another specimen, unreviewed or void.  Laboratories name such columns freely (送检标本,
 * 是否作废, 发布状态) or state the fact once in the title.  Missing a hint could turn a urine
 * potassium into a blood potassium.  Pure. */
#ifndef NODE_IMPORT_SHEETS_ANNOTATIONS_H
#define NODE_IMPORT_SHEETS_ANNOTATIONS_H

#include "proto/base.h"

/* What an unrecognized column holds, judging by its heading. */
enum beside {
    BESIDE_NOTHING,   /* people, places or diagnoses, which say nothing about the result */
    BESIDE_REMARK,    /* any other column */
    BESIDE_SPECIMEN,  /* the kind of specimen */
    BESIDE_CONDITION, /* the specimen's condition, such as haemolysed */
    BESIDE_SITE,      /* the site where the specimen was taken */
    BESIDE_PERFORMER, /* the laboratory that did the work */
    BESIDE_REQUESTER, /* the institution for which it was done */
    BESIDE_ORGANISM,  /* the organism that a susceptibility refers to */
    BESIDE_MOMENT,    /* a time point, such as 餐后2小时 (2 h after a meal) */
    BESIDE_NOTE,      /* a remark on the result */
    BESIDE_SIGN,      /* the value's comparator, such as "<" */
    BESIDE_QUALIFIER, /* may change how the value is read: a rerun, a dilution */
    BESIDE_STATUS,    /* some status, which may be the result's */
    BESIDE_REVIEWED,  /* "no" in this column means not reviewed or released */
    BESIDE_VALID,     /* "no" in this column voids the result */
    BESIDE_VOID,      /* "yes" in this column voids the result */
    BESIDE_COUNT
};
enum beside beside_of_heading(struct view heading);

/* Return the status (HL7 table 0085) that a cell gives its row: 'R' for unreviewed, 'D' for
 * void, or 0 if the cell raises no objection. */
char beside_status(enum beside heading, struct view cell);

/* Does a cell of a BESIDE_SIGN or BESIDE_QUALIFIER column say anything about this value?  "=",
 * "no", a dilution of 1 and a rerun with the same value do not. */
bool beside_qualifies(struct view heading, struct view cell, struct view value);

/* Is the column one of bookkeeping, diagnoses, people or places, whose cells say nothing
 * against a result? */
bool heading_is_harmless(struct view heading);

/* Could this column flag a result as critical?  Columns for the critical limit, or for who was
 * notified, do not. */
bool heading_may_flag_critical(struct view heading);

/* Does the heading name a minimum inhibitory concentration (MIC)? */
bool heading_names_concentration(struct view heading);

/* May the column say whether its row was inserted, updated or deleted? */
bool heading_names_operation(struct view heading);
/* Does the cell mark its row as deleted?  A single letter counts only if
 * heading_names_operation(heading). */
bool cell_deletes(struct view heading, struct view cell);

/* Does the column hold the code of an institution, and not its name? */
bool heading_names_code(struct view heading);

/* Does the column name a department or a ward? */
bool heading_names_ward(struct view heading);

/* Does the column hold what was added to a report after it was issued? */
bool heading_is_addendum(struct view heading);

/* cell_is_condition tells whether the whole cell is a specimen condition. cell_is_warning also
 * accepts a status that is not final. */
bool cell_is_condition(struct view cell);
bool cell_is_warning(struct view cell);

/* What the heading of an unread column says about a value that the operator has not seen. */
enum concern {
    CONCERN_UNKNOWN,
    CONCERN_CRITICAL, /* The column is about critical values, which must not be delayed. */
    CONCERN_IF_SET,   /* Anything but a "no" may make the result void or confidential. */
    CONCERN_ALWAYS    /* The column may hold a status, or describe the specimen. */
};
enum concern heading_concern(struct view heading);

/* Does the heading or the cell speak of a status, of secrecy or of the specimen? */
bool cell_may_object(enum concern heading, struct view cell);

#endif
