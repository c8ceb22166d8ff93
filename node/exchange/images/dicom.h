/* images/dicom.h: reads data sets in the DICOM JSON model (PS3.18, F.2), which come from a PACS
 * or from the output of dcmdump.  Their content is untrusted.  Pure. */
#ifndef NODE_IMAGES_DICOM_H
#define NODE_IMAGES_DICOM_H

#include "proto/base.h"

enum { UID_CHARS_MAX = 64, DICOM_TEXT_CHARS = 200 };

/* X(name, tag): the attributes that this module reads; dicom_from_dump skips all others. */
/* clang-format off */
#define DICOM_TAGS(X) \
    X(TAG_SYNTAX, "00020010") X(TAG_CHARSET, "00080005") \
    X(TAG_IMAGE_TYPE, "00080008") X(TAG_CLASS, "00080016") \
    X(TAG_INSTANCE, "00080018") X(TAG_STUDY_DATE, "00080020") \
    X(TAG_ACCESSION, "00080050") X(TAG_MODALITY, "00080060") \
    X(TAG_SERIES_TEXT, "0008103E") X(TAG_NAME, "00100010") \
    X(TAG_PATIENT, "00100020") X(TAG_ISSUER, "00100021") \
    X(TAG_BIRTH, "00100030") X(TAG_SEX, "00100040") \
    X(TAG_OTHER_IDS, "00101000") X(TAG_OTHER_PATIENTS, "00101002") \
    X(TAG_THICKNESS, "00180050") X(TAG_FRAME_TIME, "00181063") \
    X(TAG_IMAGER_SPACING, "00181164") X(TAG_STUDY, "0020000D") \
    X(TAG_SERIES, "0020000E") X(TAG_SERIES_NUMBER, "00200011") \
    X(TAG_NUMBER, "00200013") X(TAG_DIRECTIONS, "00200020") \
    X(TAG_POSITION, "00200032") X(TAG_ORIENTATION, "00200037") \
    X(TAG_STUDY_SERIES, "00201206") X(TAG_STUDY_INSTANCES, "00201208") \
    X(TAG_SERIES_INSTANCES, "00201209") X(TAG_POSITION_GROUP, "00209113") \
    X(TAG_ORIENTATION_GROUP, "00209116") X(TAG_SAMPLES, "00280002") \
    X(TAG_FRAMES, "00280008") X(TAG_ROWS, "00280010") \
    X(TAG_COLUMNS, "00280011") X(TAG_SPACING, "00280030") \
    X(TAG_ASPECT, "00280034") X(TAG_CENTRE, "00281050") \
    X(TAG_WIDTH, "00281051") X(TAG_INTERCEPT, "00281052") \
    X(TAG_SLOPE, "00281053") X(TAG_VOI_LUT, "00283010") \
    X(TAG_MEASURES_GROUP, "00289110") X(TAG_WINDOW_GROUP, "00289132") \
    X(TAG_RESCALE_GROUP, "00289145") X(TAG_REQUESTS, "00400275") \
    X(TAG_HISTORY, "04000561") X(TAG_SHARED_GROUPS, "52009229") \
    X(TAG_FRAME_GROUPS, "52009230") X(TAG_AGE, "00101010") \
    X(TAG_BITS, "00280100") X(TAG_PHOTOMETRIC, "00280004") \
    X(TAG_BITS_STORED, "00280101") X(TAG_HIGH_BIT, "00280102") \
    X(TAG_SIGNED, "00280103") X(TAG_VOI_FORMULA, "00281056") \
    X(TAG_MODALITY_LUT, "00283000") X(TAG_PRESENTATION_LUT, "20500010") \
    X(TAG_LUT_SHAPE, "20500020") X(TAG_OVERLAY, "60000010")
/* clang-format on */
#define DICOM_TAG_ENUM(name, tag) name,
enum dicom_tag { DICOM_TAGS(DICOM_TAG_ENUM) TAG_COUNT };
#undef DICOM_TAG_ENUM

/* Return the tag as eight hex digits, such as "0020000D". */
const char *dicom_tag(enum dicom_tag tag);
/* Return the constant for a tag's eight hex digits, or TAG_COUNT if it is unknown.  Overlay
 * Rows (60xx,0010) of any overlay gives TAG_OVERLAY. */
enum dicom_tag dicom_tag_of(const char *digits);

/* Return the array of an attribute's values or sequence items, or NULL if there is none. */
json_t *dicom_values(const json_t *data_set, enum dicom_tag tag);
/* Return an attribute's first value if that is a string, or else "". */
const char *dicom_text(const json_t *data_set, enum dicom_tag tag);
/* Return an attribute's unsplit value in the file's own character set, truncated if long, or
 * "".  `data_set` must come from dicom_from_dump. */
const char *dicom_bytes(const json_t *data_set, enum dicom_tag tag);
/* Return an attribute's first value as an integer, or 0 if it is missing or not a number. */
int64_t dicom_number(const json_t *data_set, enum dicom_tag tag);
/* Read an attribute's first `count` values into `out`.  Returns false if there are fewer, or if
 * one is not a number of magnitude below 1e12. */
bool dicom_decimals(const json_t *data_set, enum dicom_tag tag, double *out, size_t count);

/* Split a text at its backslashes, in place, and return the values as a new array. */
json_t *dicom_split(char *text);

/* Return whether `uid` has the form of a UID, and so needs no escaping in a URL or a query. */
bool dicom_uid_is_good(const char *uid);

/* Copy a text for display.  Chinese that was wrongly declared as Latin-1 is restored. */
void dicom_repair(const char *text, char *out, size_t cap);

/* Decode one value that `dcmdump +Qn` printed, of any length.  The caller frees the text. */
char *dicom_dumped_text(const char *from, const char *to, const char *charset);

/* Read what `dcmdump +F +L +Qn -Un` printed: an array with a data set for each file, whose
 * member "file" is its path. */
json_t *dicom_from_dump(struct view dump);

#endif
