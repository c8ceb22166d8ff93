/* demo/samples.h: the input files of the demo.  All hospitals, people and values are made up.
 */
#ifndef NODE_DEMO_SAMPLES_H
#define NODE_DEMO_SAMPLES_H

#include "proto/base.h"

#define DEMO_PATIENT "110105196703120026"

/* The patient of the start page. */
#define DEMO_VISITOR "110105196705210025"

/* The start page's second patient, who is in chemotherapy. */
#define DEMO_CANCER_PATIENT "110105196808160024"
#define DEMO_CANCER_NAME "周玉梅"

/* The patient of the trial, of whom the demo publishes nothing. */
#define DEMO_NEWCOMER "110105197508150021"

enum { DEMO_HOSPITALS = 3, DEMO_CLINICS = 2 };

/* Writes one file.  Its dates are relative to `now_s`. */
typedef void demo_sample(FILE *out, int64_t now_s);

demo_sample demo_hospitals;      /* the list for `huren network create` */
demo_sample demo_quality_passed; /* four years of quality assessments, all passed */
demo_sample demo_quality_failed; /* h2 fails the latest assessment for haemoglobin */
demo_sample demo_prices;         /* the price list for medical affairs */
demo_sample demo_departments;
demo_sample demo_physicians;
demo_sample demo_results_h1;      /* a blood count, a chemistry panel and an ECG */
demo_sample demo_results_h2;      /* a newer blood count, an older chemistry panel and a CT */
demo_sample demo_results_h3;      /* one result of a third patient */
demo_sample demo_results_clinics; /* one table for both clinics, with equal report numbers */
demo_sample demo_clinic_day;      /* the reports that a clinic has yet to publish today */
demo_sample demo_visitor_h1;      /* DEMO_VISITOR's three laboratory reports and a CT */
demo_sample demo_visitor_h2;      /* DEMO_VISITOR's critical potassium, ECG and old HbA1c */
demo_sample demo_cancer_h1;       /* a diagnosis, four weekly blood counts, and chemistry */
demo_sample demo_correction;      /* h1 corrects its potassium from 4.7 to 6.9 */

/* The county that exchanges by USB drive has a hospital h1 and a township h2. */
demo_sample demo_usb_hospitals, demo_usb_quality, demo_usb_results;

#endif
