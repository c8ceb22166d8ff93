#include "proto/imaging.h"

#include <stdio.h>
#include <string.h>

#include "proto/encoding/percent.h"
#include "proto/list.h"
#include "proto/text.h"
#include "proto/words.h"

#define IMAGING_FACT_TEXT(name, text) text,
static const char *const fact_names[] = {IMAGING_FACT_MAP(IMAGING_FACT_TEXT)};

const char *
imaging_fact_name(enum imaging_fact f)
{
    return fact_names[f];
}

enum imaging_fact
imaging_fact_of(struct view name)
{
    int f = 0;
    while (f < IMAGING_FACT_COUNT && !text_is(name, fact_names[f])) {
        f++;
    }
    return (enum imaging_fact)f;
}

bool
imaging_is_declared(const Hr__Report *r, enum imaging_fact f)
{
    return list_has_text(r->declared, r->n_declared, fact_names[f]);
}

/* Does the report bring a link that opens the images?  In evidence it stays sealed. */
static bool
has_link(const Hr__Report *r)
{
    return r->link[0] != '\0' || r->sealed_link.len > 0;
}

void
imaging_link(const Hr__Report *r, char out[LINK_CHARS_MAX + 1], const char **code)
{
    size_t n = strcspn(r->link, "\n");
    bool web = strncmp(r->link, "http://", 7) == 0 || strncmp(r->link, "https://", 8) == 0;
    bool whole = web && n <= LINK_CHARS_MAX;
    snprintf(out, LINK_CHARS_MAX + 1, "%.*s", whole ? (int)n : 0, r->link);
    *code = whole && r->link[n] == '\n' ? r->link + n + 1 : "";
}

bool
imaging_is_open(const Hr__Report *r)
{
    return strcmp(r->kind, "imaging") == 0 &&
           (r->images == 0 || r->protocol_complete == 0 || r->reviewed == 0);
}

/* ---- modalities ---- */

static const char *const modalities[] = {"CT", "MR", "DR",    "CR",    "XR",
                                         "MG", "RF", "PETCT", "PETMR", "SPECT"};

bool
imaging_is_modality(const char *text)
{
    for (size_t i = 0; i < sizeof modalities / sizeof *modalities; i++) {
        if (strcmp(text, modalities[i]) == 0) {
            return true;
        }
    }
    return false;
}

/* The first part of a code names the modality, sometimes with the technique: CTA, MRCP.
 * Classes of the catalog have it after IMG.CLASS. */
void
imaging_modality(const char *code, char out[IMAGING_MODALITY_CHARS])
{
    static const char class[] = "IMG.CLASS.";
    bool is_class = strncmp(code, class, sizeof class - 1) == 0;
    const char *at = is_class ? code + sizeof class - 1 : code;
    size_t n = strcspn(at, ".");
    if (strncmp(at, "CT", 2) == 0 || strncmp(at, "MR", 2) == 0) {
        n = 2;
    }
    snprintf(out, IMAGING_MODALITY_CHARS, "%.*s", n < IMAGING_MODALITY_CHARS ? (int)n : 0, at);
    if (is_class && strcmp(at, "PLAIN_FILM") == 0) {
        snprintf(out, IMAGING_MODALITY_CHARS, "XR");
    }
    if (!imaging_is_modality(out)) {
        out[0] = '\0';
    }
}

void
imaging_modality_of(const Hr__Report *r, char out[IMAGING_MODALITY_CHARS])
{
    out[0] = '\0';
    for (size_t i = 0; i < r->n_items; i++) {
        char one[IMAGING_MODALITY_CHARS];
        imaging_modality(r->items[i]->code, one);
        if (one[0] != '\0' && out[0] != '\0' && strcmp(one, out) != 0) {
            out[0] = '\0';
            return;
        }
        if (one[0] != '\0') {
            memcpy(out, one, sizeof one);
        }
    }
}

/* ---- for people and programs ---- */

const char *
imaging_device(const Hr__Report *r)
{
    for (size_t i = 0; i < r->n_items; i++) {
        if (r->items[i]->device[0] != '\0') {
            return r->items[i]->device;
        }
    }
    return "";
}

/* 0 unknown, 1 yes, 2 no. */
static uint32_t
answer_of(const Hr__Report *r, enum imaging_fact f)
{
    uint32_t answer = f == IMAGING_IMAGES     ? r->images
                      : f == IMAGING_PROTOCOL ? r->protocol_complete
                      : f == IMAGING_REVIEWED ? r->reviewed
                                              : 0;
    return answer <= 2 ? answer : 0;
}

/* Only CT scanners have rows of detectors. */
static bool
concerns(const Hr__Report *r, enum imaging_fact f)
{
    char modality[IMAGING_MODALITY_CHARS];
    imaging_modality_of(r, modality);
    return f != IMAGING_ROWS || r->detector_rows != 0 || strcmp(modality, "CT") == 0;
}

json_t *
imaging_json(const Hr__Report *r, bool refuted)
{
    json_t *o = json_object();
    for (int i = 0; i < IMAGING_FACT_COUNT; i++) {
        enum imaging_fact f = (enum imaging_fact)i;
        uint32_t answer = answer_of(r, f);
        json_t *value = json_null();
        if (!concerns(r, f)) {
            continue;
        }
        if (answer != 0) {
            value = json_boolean(answer == 1);
        } else if (f == IMAGING_ROWS && r->detector_rows != 0) {
            value = json_integer(r->detector_rows);
        } else if (f == IMAGING_DEVICE && imaging_device(r)[0] != '\0') {
            value = json_string(imaging_device(r));
        }
        json_t *one = json_object();
        if (!json_is_null(value)) {
            const char *source = !imaging_is_declared(r, f) ? "report"
                                 : refuted                  ? "refuted"
                                                            : "declared";
            json_object_set_new(one, "source", json_string(source));
        }
        if (f == IMAGING_IMAGES && answer == 1 && r->images_until[0] != '\0') {
            json_object_set_new(one, "until", json_string(r->images_until));
        }
        if (f == IMAGING_IMAGES && answer == 1) {
            json_object_set_new(one, "by", json_string(has_link(r) ? "link" : "words"));
        }
        json_object_set_new(one, "value", value);
        json_object_set_new(o, fact_names[i], one);
    }
    return o;
}

/* Unknown, yes, no. */
static const char *const answers[][3] = {
    [IMAGING_IMAGES] = {N_("whether the images can be retrieved is unknown"),
                        N_("the images can be retrieved"),
                        N_("the images cannot be retrieved")},
    [IMAGING_PROTOCOL] = {N_("whether the series are complete is unknown"),
                          N_("the series are complete"), N_("the series are not complete")},
    [IMAGING_REVIEWED] = {N_("whether the report was reviewed is unknown"),
                          N_("the report was reviewed"), N_("the report was not reviewed")},
};

/* Write what is known about a fact, or that it is unknown. */
static void
fact_words(const Hr__Report *r, enum imaging_fact f, char *out, size_t room)
{
    char shown[200];
    if (f == IMAGING_ROWS && r->detector_rows != 0) {
        snprintf(out, room, _("%u detector rows"), (unsigned)r->detector_rows);
    } else if (f == IMAGING_ROWS) {
        snprintf(out, room, "%s", _("detector rows unknown"));
    } else if (f == IMAGING_DEVICE && imaging_device(r)[0] != '\0') {
        text_show(text_view(imaging_device(r)), shown, sizeof shown);
        snprintf(out, room, "%s%s", _("scanner "), shown);
    } else if (f == IMAGING_DEVICE) {
        snprintf(out, room, "%s", _("scanner not named"));
    } else {
        const bool until = f == IMAGING_IMAGES && r->images == 1 && r->images_until[0] != '\0';
        text_show(text_view(r->images_until), shown, 20);
        const bool link = f == IMAGING_IMAGES && r->images == 1 && has_link(r);
        snprintf(out, room, "%s%s%s",
                 link ? _("the images open by a link of the report")
                      : _(answers[f][answer_of(r, f)]),
                 until ? _(" until ") : "", until ? shown : "");
    }
}

/* Append either the declared facts or the others after `lead`, separated by semicolons.  A
 * fact that does not fit is left out whole. */
static void
add_facts(const Hr__Report *r, bool declared, const char *lead, char out[IMAGING_LINE_CHARS])
{
    const char *between = lead;
    for (int i = 0; i < IMAGING_FACT_COUNT; i++) {
        enum imaging_fact f = (enum imaging_fact)i;
        size_t used = strlen(out);
        char words[240];
        if (!concerns(r, f) || imaging_is_declared(r, f) != declared) {
            continue;
        }
        fact_words(r, f, words, sizeof words);
        if (strlen(between) + strlen(words) < IMAGING_LINE_CHARS - used) {
            snprintf(out + used, IMAGING_LINE_CHARS - used, "%s%s", between, words);
            between = _("; ");
        }
    }
}

void
imaging_line(const Hr__Report *r, bool refuted, char out[IMAGING_LINE_CHARS])
{
    char lead[120];
    out[0] = '\0';
    add_facts(r, false, "", out);
    snprintf(lead, sizeof lead, "%s%s", out[0] == '\0' ? "" : _(". "),
             refuted ? _("Declared by the hospital, which failed the quality check, so not "
                         "counted: ")
                     : _("Declared by the hospital: "));
    add_facts(r, true, lead, out);
}

/* Add a number of the examination, written so that it stays one part of the address. */
static bool
add_number(const char *number, char *out, size_t *used)
{
    out[*used] = '\0';
    const bool fits = percent_append(out, IMAGING_VIEWER_CHARS, text_view(number), "");
    *used = strlen(out);
    return fits && number[0] != '\0';
}

void
imaging_viewer(const char *viewer, const Hr__Report *r, char out[IMAGING_VIEWER_CHARS])
{
    static const char study[] = "{study}", accession[] = "{accession}";
    size_t used = 0;
    bool ok = true;
    while (ok && *viewer != '\0') {
        if (strncmp(viewer, study, sizeof study - 1) == 0) {
            ok = add_number(r->study_uid, out, &used);
            viewer += sizeof study - 1;
        } else if (strncmp(viewer, accession, sizeof accession - 1) == 0) {
            ok = add_number(r->accession, out, &used);
            viewer += sizeof accession - 1;
        } else {
            ok = used + 1 < IMAGING_VIEWER_CHARS;
            out[used] = *viewer++;
            used += ok;
        }
    }
    out[ok ? used : 0] = '\0';
}
