/* import/sheets/csv.h: the columns of a CSV file of results, by any of their names.
 * The table of names is the documented header (import --help). */
#ifndef NODE_IMPORT_CSV_H
#define NODE_IMPORT_CSV_H

#include "node/core/table/columns.h"
#include "proto/encoding/csv.h"
#include "proto/view.h"

enum csv_column {
    COLUMN_REPORT_ID,
    COLUMN_SPECIMEN_ID,
    COLUMN_KIND,
    COLUMN_STATUS,
    COLUMN_ORDER_STATUS,
    COLUMN_RESIDENT_CARD,
    COLUMN_IDENTIFIER_TYPE,
    COLUMN_IDENTIFIER,
    COLUMN_COUNTRY,
    COLUMN_PATIENT_ID,
    COLUMN_NAME,
    COLUMN_FAMILY_NAME,
    COLUMN_GIVEN_NAME,
    COLUMN_SEX,
    COLUMN_BIRTH_DATE,
    COLUMN_ITEM,
    COLUMN_LOCAL_CODE,
    COLUMN_SYSTEM,
    COLUMN_LOINC,
    COLUMN_ITEM_NAME,
    COLUMN_VALUE,
    COLUMN_OBSERVATION,
    COLUMN_UNIT,
    COLUMN_REFERENCE,
    COLUMN_REFERENCE_LOW,
    COLUMN_REFERENCE_HIGH,
    COLUMN_FLAGS,
    COLUMN_CRITICAL,
    COLUMN_EXAMINED_AT,
    COLUMN_REPORTED_AT,
    COLUMN_SPECIMEN,
    COLUMN_METHOD,
    COLUMN_DEVICE,
    COLUMN_NOTE,
    COLUMN_SERVICE,
    COLUMN_DEPARTMENT,
    COLUMN_PLACER_ID,
    COLUMN_ORDERER,
    COLUMN_AUTHOR,
    COLUMN_REVIEWER,
    COLUMN_FINDINGS,
    COLUMN_IMPRESSION,
    COLUMN_SIDE,
    COLUMN_BODY_SITE,
    COLUMN_STUDY_UID,
    COLUMN_ACCESSION,
    COLUMN_SENDER,
    COLUMN_PROCESSING,
    COLUMN_HELD,
    COLUMN_MARK,
    COLUMN_IMAGES,
    COLUMN_PROTOCOL,
    COLUMN_REVIEWED,
    COLUMN_DETECTOR_ROWS,
    COLUMN_LINK,
    COLUMN_LINK_CODE,
    COLUMN_IMAGES_UNTIL,
    COLUMN_ATTACHMENT,
    COLUMN_COUNT
};

extern const struct columns_wanted csv_wanted;

/* Is nothing missing in the header but test and result?  Then each test may have a column. */
bool csv_is_wide(const struct columns *c);

/* A cell of this field without the marks of spreadsheets; empty if it stands for nothing. */
struct view csv_text(size_t field, struct view cell);
/* The same for a row of fields, as a layout makes it (layout.h). */
struct view csv_field(const struct csv_row *fields, enum csv_column c);

/* Is the field marked as text, so that no spreadsheet rounded it? */
bool csv_is_marked_text(const struct csv_row *fields, enum csv_column c);

/* Does the column belong to a single result?  The others belong to the whole report, and their
 * cells may be merged. */
bool csv_is_of_result(enum csv_column c);

/* Is this the name of any column? */
bool csv_is_column(struct view name);

#endif
