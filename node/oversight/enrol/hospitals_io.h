/* enrol/hospitals_io.h: lists of hospitals, read and written as tables of members. */
#ifndef NODE_ENROL_HOSPITALS_IO_H
#define NODE_ENROL_HOSPITALS_IO_H

#include "proto/base.h"

#include "node/oversight/authority/member_question.h"
#include "node/oversight/enrol/register_io.h"

/* The fields of struct enrol_hospital, named as the columns of a table of members. */
struct hospital_field {
    const char *name;
    size_t offset, room;
};
enum { HOSPITAL_FIELDS = 14 };
extern const struct hospital_field hospital_fields[HOSPITAL_FIELDS];

struct hospitals {
    struct enrol_hospital *at; /* the hospitals, in an array that the caller frees */
    size_t count, room;
    size_t left; /* the number of rows that were skipped because the hospital has left */
    char remark[ENROL_ERROR_CHARS]; /* a message about skipped sheets, rows and columns */
};

/* Read a workbook or CSV file.  A row needs a name; its code may be "".  Every row is checked
 * as a row of a members document.  The caller frees out->at, whatever the status. */
MUST_USE enum status hospitals_read(const char *path, const struct member_answers *answers,
                                    struct hospitals *out, char error[ENROL_ERROR_CHARS]);

/* Check one hospital as a row of a members document, and normalize words such as 三级甲等 to
 * keywords ("tertiary", "A").  The hospital needs a code and a name. */
MUST_USE enum status hospital_vet(struct enrol_hospital *hospital,
                                  char error[ENROL_ERROR_CHARS]);

/* List the hospital under a rule pack from the day `since`.  Local packs are skipped. */
void hospital_list_under(struct enrol_hospital *hospital, const char *pack, const char *since);
/* Fill in the default territory, alliances and roles where they are empty.  A hosted clinic is
 * left unchanged. */
void hospital_complete(struct enrol_hospital *hospital, const char *territory, bool witness);

/* Add the headings of a table of members, or the row of one hospital.  `join` is the name of
 * that hospital's join file. */
void hospitals_add_headings(struct sheet_builder *table);
void hospitals_add_row(struct sheet_builder *table, const struct enrol_hospital *hospital,
                       const char *join);

#endif
