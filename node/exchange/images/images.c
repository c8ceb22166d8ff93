#include "node/exchange/images/images.h"

#include "proto/base.h"

const char *
images_reason_name(unsigned reason)
{
    static const char *const names[] = {
#define IMAGES_REASON_NAME(constant, name) [constant] = (name),
        IMAGES_REASONS(IMAGES_REASON_NAME)
#undef IMAGES_REASON_NAME
    };
    return names[reason < IMAGES_REASON_COUNT ? reason : IMAGES_BROKEN];
}

enum images_reason
images_reason_find(const char *name)
{
    for (unsigned i = 0; i < IMAGES_REASON_COUNT; i++) {
        if (strcmp(images_reason_name(i), name) == 0) {
            return (enum images_reason)i;
        }
    }
    return IMAGES_BROKEN;
}

json_t *
images_series(const char *modality, const char *text, size_t slices, bool frames)
{
    json_t *series = json_pack("{s:s,s:s,s:I}", "modality", modality, "text", text, "slices",
                               (json_int_t)slices);
    if (frames) {
        json_object_set_new(series, "frames", json_true());
    }
    return series;
}

json_t *
images_list(const json_t *manifest)
{
    json_t *all = json_array();
    JSON_EACH (one, manifest) {
        size_t slices = 0;
        bool several = false;
        JSON_EACH (frames, json_object_get(one, "frames")) {
            json_int_t frame_count = json_integer_value(frames);
            slices += frame_count > 0 && frame_count < INT32_MAX ? (size_t)frame_count : 0;
            several = several || frame_count > 1;
        }
        if (slices > 0) {
            json_array_append_new(all, images_series(json_text(one, "modality"),
                                                     json_text(one, "text"), slices, several));
        }
    }
    return all;
}

bool
images_window(const char *name, struct images_window *out)
{
    enum { VALUE_MAX = 1000000 };

    /* Centre and width in Hounsfield units, as radiologists set them. */
    static const struct {
        const char *name;
        struct images_window window;
    } presets[] = {{"auto", {0, 0}},
                   {"lung", {-600, 1500}},
                   {"soft", {40, 400}},
                   {"bone", {450, 1500}},
                   {"brain", {35, 80}}};
    char *end;
    for (size_t i = 0; i < sizeof presets / sizeof *presets; i++) {
        if (strcmp(presets[i].name, name) == 0) {
            *out = presets[i].window;
            return true;
        }
    }

    long centre = strtol(name, &end, 10);
    long width = end != name && *end == ',' ? strtol(end + 1, &end, 10) : 0;
    *out = (struct images_window){(double)centre, (double)width};
    return *end == '\0' && centre > -VALUE_MAX && centre < VALUE_MAX && width > 0 &&
           width < VALUE_MAX;
}

bool
images_number_is_good(const char *number)
{
    enum { CHARS_MAX = 64 };
    size_t length =
        strspn(number, "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz-._/ ");
    return length > 0 && length <= CHARS_MAX && number[length] == '\0' && number[0] != ' ' &&
           number[length - 1] != ' ';
}
