/* paper/html.h: a report as one page of HTML, for paper and screen.
 *
 * Source: Hubei 2023 annex 3 (laboratory form, all its fields in their order);
 * Chuan-Yu 2022 annex 4 (what an imaging report states of the patient); policy
 * contract, "The mark" (text, place, row sign, footnote of each pack).
 *
 * The marks are those in report->marks and items[]->marks, which only the rules set
 * (marks.h).  Marks that the source claims, also in front of an item's name, are listed at
 * the bottom as claims.  The page is self-contained HTML5: UTF-8, inline style, no script,
 * nothing fetched; every text of the report is escaped, and characters that may not be shown
 * are written as <U+200E>.  Pure but for memory. */
#ifndef NODE_PAPER_HTML_H
#define NODE_PAPER_HTML_H

#include <stddef.h>
#include <stdint.h>

#include "node/results/clinical/table.h"
#include "policy/policy.h"
#include "proto/page.h"
#include "proto/report.pb-c.h"
#include "proto/status.h"

/* Fields of the form that a report does not have.  They stay empty on paper unless given. */
#define REPORT_FIELD_MAP(X)                                                                    \
    X(REPORT_PATIENT_ID, "patient_id")                                                         \
    X(REPORT_SAMPLE_NO, "sample_no")                                                           \
    X(REPORT_SAMPLE_BARCODE, "sample_barcode")                                                 \
    X(REPORT_BED_NO, "bed_no")                                                                 \
    X(REPORT_PATIENT_CLASS, "patient_class")                                                   \
    X(REPORT_CLINICAL_DIAGNOSIS, "clinical_diagnosis")                                         \
    X(REPORT_RECEIVED_AT, "received_at")
#define REPORT_FIELD_ENUM(name, key) name,
enum report_field { REPORT_FIELD_MAP(REPORT_FIELD_ENUM) REPORT_FIELD_COUNT };
#undef REPORT_FIELD_ENUM

/* The name of the field as listed above; static.  `field` must be below REPORT_FIELD_COUNT. */
const char *report_field_key(enum report_field field);

/* Where the marks on the page come from. */
enum report_marks {
    REPORT_MARKS_DERIVED,   /* derived from the current charter */
    REPORT_MARKS_PUBLISHED, /* as they were when the report was published */
    REPORT_MARKS_NO_CHARTER /* there are none: marks need a charter */
};

struct report_form {
    const Hr__Report *report;
    const char *institution;          /* its name; "" if unknown */
    const char *requester;            /* the name of another member; NULL or "": none */
    const char *printed_at;           /* the time of printing, as text */
    const struct hr_catalog *catalog; /* for abbreviations */
    const struct hr_marking *signs;   /* the packs' marks (hr_pack_mark) with places and */
    size_t sign_count;                /* footnotes; packs in force come first */
    enum report_marks marks;
    const char *hold; /* why the report is held back, or NULL; if held, it has no mark */
    const char *fields[REPORT_FIELD_COUNT]; /* NULL: not given */
    char *const *codes;                     /* SVG elements (qr.h) that prove the report */
    size_t code_count;
    struct clinical_table clinical;
};

/* Begin a document on an empty page, add any number of forms (each begins on a new sheet), and
 * end it; the caller frees the text.  `title` is the title of the browser window. */
void report_page_begin(struct page *p, const char *title);
void report_page_form(struct page *p, const struct report_form *form);
MUST_USE char *report_page_end(struct page *p);

#endif
