#include "node/results/import/print.h"

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "node/results/import/link.h"
#include "proto/imaging.h"
#include "proto/json/json_set.h"
#include "proto/list.h"
#include "proto/memory.h"
#include "proto/text.h"
#include "proto/words.h"

/* Set a member for each text of a message that has a value, and for those that are always
 * there.
 */
static void
set_texts(json_t *o, const ProtobufCMessage *m, const char *always)
{
    for (unsigned i = 0; i < m->descriptor->n_fields; i++) {
        const ProtobufCFieldDescriptor *f = &m->descriptor->fields[i];
        const void *at = (const uint8_t *)m + f->offset;
        if (f->type == PROTOBUF_C_TYPE_STRING && f->label != PROTOBUF_C_LABEL_REPEATED &&
            ((*(char *const *)at)[0] != '\0' || text_is_any(text_view(f->name), always))) {
            json_set_text(o, f->name, *(char *const *)at);
        }
    }
}

static void
set_list(json_t *o, const char *name, char *const *texts, size_t count)
{
    json_t *list = json_array();
    for (size_t i = 0; i < count; i++) {
        (void)json_array_append_new(list, json_string(texts[i]));
    }
    (void)json_object_set_new(o, name, list);
}

static json_t *
item_json(const Hr__Item *item)
{
    json_t *o = json_object();
    set_texts(o, &item->base, "code|local_code|name|value|unit|reference|status|examined_at");
    set_list(o, "flags", item->flags, item->n_flags);
    set_list(o, "claimed_marks", item->claimed_marks, item->n_claimed_marks);
    (void)json_object_set_new(o, "critical", json_boolean(item->critical));
    (void)json_object_set_new(o, "doubtful", json_boolean(item->doubtful));
    return o;
}

static json_t *
patient_json(const Hr__Patient *p, const bool *usable)
{
    json_t *o = json_object(), *list = json_array();
    for (size_t i = 0; i < p->n_identifiers; i++) {
        json_t *id = json_object();
        json_set_text(id, "type", p->identifiers[i]->type);
        json_set_text(id, "value", p->identifiers[i]->value);
        (void)json_object_set_new(id, "usable", json_boolean(usable[i]));
        (void)json_array_append_new(list, id);
    }
    (void)json_object_set_new(o, "identifiers", list);
    json_set_text(o, "name", p->name);
    json_set_text(o, "sex", p->sex);
    json_set_text(o, "birth_date", p->birth_date);
    return o;
}

static void
set_attachments(json_t *o, const Hr__Report *r)
{
    json_t *list = r->n_attachments == 0 ? NULL : json_array();
    for (size_t i = 0; i < r->n_attachments; i++) {
        const Hr__Attachment *a = r->attachments[i];
        (void)json_array_append_new(list, json_pack("{s:s,s:s,s:I}", "sha256", a->sha256,
                                                    "media_type", a->media_type, "bytes",
                                                    (json_int_t)a->bytes));
    }
    (void)json_object_set_new(o, "attachments", list);
}

static void
set_source(json_t *o, const struct imported *n)
{
    size_t room = strlen(n->file) * 8 + 32; /* text_show makes at most <FF> of a byte */
    char *source = xmalloc(room);
    size_t used = text_show(text_view(n->file), source, room - 16);
    snprintf(source + used, room - used, ":%u", (unsigned)n->record);
    json_set_text(o, "source", source);
    free(source);
}

char *
imported_json(const struct imported *n)
{
    const Hr__Report *r = n->report;
    json_t *o = json_object(), *items = json_array(), *warnings = json_array();
    set_source(o, n);
    json_set_text(o, "report_id", r->report_id);
    json_set_text(o, "kind", r->kind);
    json_set_text(o, "status", r->status);
    json_set_text(o, "action", import_action_text(n->action));
    if (n->action_reason != NULL) {
        json_set_text(o, "action_reason", n->action_reason);
    }
    if (r->held) {
        (void)json_object_set_new(o, "held", json_true());
    }
    (void)json_object_set_new(o, "patient", patient_json(n->report->patient, n->usable));
    if (n->old != NULL) {
        (void)json_object_set_new(o, "old_patient",
                                  patient_json(n->old->patient, n->old->usable));
    }
    set_attachments(o, r);
    json_set_text(o, "service", r->service);
    json_set_text(o, "examined_at", r->examined_at);
    json_set_text(o, "reported_at", r->reported_at);
    const struct {
        const char *name, *value;
    } more[] = {{"placer_id", r->placer_id},
                {"specimen", r->specimen},
                {"department", r->department},
                {"orderer", r->orderer},
                {"requester", r->requester},
                {"author", r->author},
                {"reviewer", r->reviewer},
                {"findings", r->findings},
                {"impression", r->impression},
                {"note", r->note},
                {"side", r->side},
                {"body_site", r->body_site},
                {"study_uid", r->study_uid},
                {"accession", r->accession},
                {"sending_application", r->sending_application},
                {"sent_at", r->sent_at}};
    for (size_t i = 0; i < sizeof more / sizeof more[0]; i++) {
        json_set_stated(o, more[i].name, more[i].value);
    }
    for (size_t i = 0; i < r->n_items; i++) {
        (void)json_array_append_new(items, item_json(r->items[i]));
    }
    (void)json_object_set_new(o, "items", items);
    set_list(o, "claimed_marks", r->claimed_marks, r->n_claimed_marks);
    if (r->link[0] != '\0') {
        char shown[LINK_SHOWN_CHARS];
        link_show(r->link, shown);
        json_set_text(o, "link", shown);
    }
    if (strcmp(r->kind, "imaging") == 0) {
        (void)json_object_set_new(o, "imaging", imaging_json(r, false));
    }
    for (size_t i = 0; i < n->warning_count; i++) {
        char line[512];
        struct problem p = n->warnings[i];
        p.record = 0; /* `source` names the record already */
        problem_describe(&p, line, sizeof line);
        (void)json_array_append_new(warnings, json_string(line));
    }
    (void)json_object_set_new(o, "warnings", warnings);
    char *text = json_dumps(o, JSON_COMPACT);
    json_decref(o);
    return text;
}

/* ---- for people ---- */

struct line_writer {
    void (*line)(void *user, const char *text);
    void *user;
    char text[1024];
    size_t used;
};

static void
begin(struct line_writer *p, const char *text)
{
    p->used = text_show(text_view(text), p->text, sizeof p->text);
}

static void
more(struct line_writer *p, const char *before, const char *value)
{
    if (value[0] != '\0' && sizeof p->text - p->used > strlen(before) + 8) {
        p->used += text_show(text_view(before), p->text + p->used, sizeof p->text - p->used);
        p->used += text_show(text_view(value), p->text + p->used, sizeof p->text - p->used);
    }
}

static void
end(struct line_writer *p)
{
    p->line(p->user, p->text);
}

static void
item_line(struct line_writer *p, const Hr__Item *item)
{
    begin(p, "  ");
    more(p, "", item->code[0] == '\0' ? _("(no item)") : item->code);
    more(p, "  ", item->name[0] != '\0' ? item->name : item->local_code);
    more(p, " ", item->value);
    more(p, " ", item->unit);
    for (size_t i = 0; i < item->n_flags; i++) {
        more(p, " ", item->flags[i]);
    }
    if (item->reference[0] != '\0') {
        more(p, "  [", item->reference);
        more(p, "", "]");
    }
    more(p, "  ", _(item->status));
    more(p, "  ", item->examined_at);
    more(p, "  ", item->critical ? _("critical") : "");
    more(p, "  ", item->doubtful ? _("doubtful") : "");
    for (size_t i = 0; i < item->n_claimed_marks; i++) {
        more(p, i == 0 ? _("  claims the mark ") : ", ", item->claimed_marks[i]);
    }
    end(p);
}

static void
patient_line(struct line_writer *p, const char *title, const Hr__Patient *patient)
{
    begin(p, title);
    more(p, " ", patient->name);
    more(p, " ", patient->sex);
    more(p, " ", patient->birth_date);
    for (size_t i = 0; i < patient->n_identifiers; i++) {
        const char *type = patient->identifiers[i]->type;
        more(p, "  ", type[0] == '\0' ? _("(untyped)") : type);
        more(p, " ", patient->identifiers[i]->value);
    }
    end(p);
}

static void
text_line(struct line_writer *p, const char *name, const char *text)
{
    if (text[0] != '\0') {
        begin(p, "  ");
        more(p, "", name);
        more(p, ": ", text);
        end(p);
    }
}

static const char *
kind_words(const char *kind)
{
    static const char *const kinds[][2] = {{"laboratory", N_("laboratory")},
                                           {"imaging", N_("imaging")},
                                           {"pathology", N_("pathology")}};
    return list_label(kinds, sizeof kinds / sizeof *kinds, kind, kind);
}

void
imported_lines(const struct imported *n, void (*line)(void *user, const char *text), void *user)
{
    const Hr__Report *r = n->report;
    char number[16];
    struct line_writer p = {.line = line, .user = user};
    snprintf(number, sizeof number, "%u", (unsigned)n->record);
    begin(&p, n->file);
    more(&p, ":", number);
    more(&p, "  ", n->old != NULL ? _("merge of patients") : kind_words(r->kind));
    more(&p, _(" report "), r->report_id);
    more(&p, ", ", _(r->status));
    more(&p, ", ", r->service);
    more(&p, "", r->held ? _(", held") : "");
    end(&p);
    patient_line(&p, _("  patient"), r->patient);
    if (n->old != NULL) {
        patient_line(&p, _("  was also registered as"), n->old->patient);
    }
    for (size_t i = 0; i < r->n_items; i++) {
        item_line(&p, r->items[i]);
    }
    for (size_t i = 0; i < r->n_claimed_marks; i++) {
        text_line(&p, _("claims the mark"), r->claimed_marks[i]);
    }
    text_line(&p, _("findings"), r->findings);
    text_line(&p, _("impression"), r->impression);
    text_line(&p, _("note"), r->note);
    if (strcmp(r->kind, "imaging") == 0) {
        char facts[IMAGING_LINE_CHARS];
        imaging_line(r, false, facts);
        text_line(&p, _("imaging"), facts);
    }
    if (r->link[0] != '\0') {
        char shown[LINK_SHOWN_CHARS];
        link_show(r->link, shown);
        text_line(&p, _("link to the images"), shown);
    }
    if (n->action != IMPORT_PUBLISH) {
        begin(&p, "  ");
        more(&p, "", _(import_action_text(n->action)));
        more(&p, ": ", n->action_reason == NULL ? "" : n->action_reason);
        end(&p);
    }
    for (size_t i = 0; i < n->warning_count; i++) {
        char text[512];
        struct problem w = n->warnings[i];
        w.record = 0;
        problem_describe(&w, text, sizeof text);
        begin(&p, _("  warning"));
        more(&p, ": ", text);
        end(&p);
    }
}
