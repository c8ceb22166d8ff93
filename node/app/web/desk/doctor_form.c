/* web/desk/doctor_form.c: keeps the choices that the physician made in an order's form. */
#include "node/app/web/desk/desk_part.h"
#include "node/app/web/desk/doctor.h"
#include "node/app/web/desk/noted.h"
#include "node/exchange/order/revision.h"
#include "proto/json/json_set.h"

enum { FIELD_CHARS = 6200 };

static void
copy_field(const struct turn *t, const char *name, const char *suffix, json_t *to)
{
    char field[48], value[FIELD_CHARS];
    snprintf(field, sizeof field, "%s%s", name, suffix);
    json_set_stated(to, name, turn_field(t, field, value, sizeof value));
}

json_t *
doctor_typed_fields(const struct turn *t, const struct live_view *v, const char *suffix)
{
    static const char *const names[] = {"choice", "code", "note", "assisted", "same_specimen"};
    json_t *fields = json_object();
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        copy_field(t, names[i], suffix, fields);
    }
    copy_field(t, "informed", "", fields);
    copy_field(t, "title", "", fields);
    if (text_is_any(text_view(json_text(fields, "title")), "intermediate|associate|chief")) {
        json_set_text(fields, "signer", json_text(v->asked, "person"));
        copy_field(t, "signer", "", fields);
    }
    return fields;
}

/* Apply "accept all without a warning" and "repeat the rest" to the lines of a saved form.  If
 * `confirms` is set, undecided emergency lines also become repeats. */
static void
choose_in_bulk(struct live_view *v, bool accepts, bool confirms, const char *reason)
{
    struct order_model all;
    const size_t count = desk_model(v, &all) == STATUS_OK ? all.count : 0;
    for (size_t i = 0; i < count; i++) {
        const struct line *l = &all.at[i];
        json_t *fields = json_array_get(json_object_get(v->form, "lines"), i);
        const bool lacks_reason = l->choice == LINE_REPEAT && !json_has_text(fields, "code");
        const bool is_open =
            line_has_choice(l) && (l->choice == LINE_UNDECIDED || lacks_reason);
        if (accepts && line_lacks_warning(&all.answer, l)) {
            json_set_text(fields, "choice", "accept");
        } else if (is_open && reason[0] != '\0') {
            json_set_text(fields, "choice", "repeat");
            json_set_text(fields, "code",
                          reason_is_listed(l->lead->pack, reason) ? reason : "");
        } else if (confirms && l->choice == LINE_UNDECIDED && line_repeats_as_emergency(l)) {
            json_set_text(fields, "choice", "repeat");
            json_set_text(fields, "code", REASON_EMERGENCY);
        }
    }
    order_model_free(&all);
}

void
doctor_keep_form(const struct turn *t, struct live_view *v)
{
    char number[24], rest[64];
    noted_read_form(t, v);
    json_auto_t *lines = json_array();
    struct live_view *newest = live_view_newest(t->session, v->id);
    const bool confirms = strcmp(t->path, "/take") == 0,
               accepts = strcmp(t->path, "/unwarned") == 0;
    bool chosen = turn_field(t, "rest", rest, sizeof rest)[0] != '\0' || accepts;
    for (size_t i = 0; i < json_array_size(v->lines); i++) {
        snprintf(number, sizeof number, "%zu", i);
        json_array_append_new(lines, doctor_typed_fields(t, v, number));
        chosen |= json_has_text(json_array_get(lines, i), "choice");
    }
    if (newest == NULL || doctor_is_recording(newest) ||
        !(confirms || (chosen && !newest->settled))) {
        return;
    }
    json_decref(v->form);
    v->form = json_pack("{s:O}", "lines", lines);
    v->settled = false;
    copy_field(t, "informed", "", v->form);
    copy_field(t, "title", "", v->form);
    copy_field(t, "signer", "", v->form);
    choose_in_bulk(v, accepts, confirms, rest);
    if (newest != v) {
        doctor_hand_on_form(v, newest);
    }
}

void
doctor_forget_choice(struct live_view *v, size_t result)
{
    struct order_model all;
    size_t count = desk_model(v, &all) == STATUS_OK ? all.count : 0;
    for (size_t i = 0; i < count; i++) {
        LINE_ENTRIES (e, &all.at[i]) {
            if (e->row->index == result && e->role == ROLE_OFFERED) {
                json_object_del(json_array_get(json_object_get(v->form, "lines"), i), "choice");
            }
        }
    }
    order_model_free(&all);
}
