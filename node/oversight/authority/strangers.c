#include "node/oversight/authority/strangers.h"

#include "proto/base.h"

#include "node/oversight/authority/sections.h"
#include "node/oversight/authority/signature.h"
#include "node/results/clinical/span.h"
#include "proto/list.h"

#define PLACE_ENDS "县|市|区|旗"

struct stranger {
    struct unknown_name name;
    size_t place; /* among the round's unknown names */
    json_t *characters;
    double likeness;
};

/* Return the set of the characters of `name`. */
static json_t *
characters_of(const char *name)
{
    json_t *set = json_object();
    const struct view text = text_view(name);
    uint32_t point;
    for (size_t at = 0, length; at < text.count && (length = text_next(text, at, &point)) > 0;
         at += length) {
        json_object_setn_new_nocheck(set, name + at, length, json_true());
    }
    return set;
}

/* A shared character weighs the less, the more strangers have it: a place's name says more than
 * 人民医院.  `uses` has those numbers. */
static double
likeness(const struct stranger *stranger, const json_t *of_member, const json_t *uses)
{
    const char *character;
    json_t *unused;
    double sum = 0;
    json_object_foreach(stranger->characters, character, unused)
    {
        if (json_flag(of_member, character)) {
            sum += 1.0 / (double)json_number(uses, character);
        }
    }
    return sum;
}

static int
most_alike_first(const void *left, const void *right)
{
    const struct stranger *one = left, *other = right;
    const int order = (one->likeness < other->likeness) - (one->likeness > other->likeness);
    return order != 0 ? order : (one->place > other->place) - (one->place < other->place);
}

void
strangers_sort(struct rounds *rounds, const json_t *absent)
{
    struct stranger *all = xcalloc(rounds->unknown_count + 1, sizeof *all);
    json_auto_t *uses = json_object();
    size_t count = 0;
    for (size_t i = 0; i < rounds->unknown_count; i++) {
        const struct unknown_name *name = &rounds->unknown[i];
        if (name->kind != NAME_INSTITUTION) {
            continue;
        }
        const char *character;
        json_t *unused, *characters = characters_of(name->text);
        all[count++] = (struct stranger){*name, i, characters, 0};
        json_object_foreach(characters, character, unused)
        {
            json_set_number(uses, character, json_number(uses, character) + 1);
        }
    }

    JSON_EACH (member, absent) {
        json_auto_t *of_member = characters_of(json_string_value(member));
        for (struct stranger *one = all; one < all + count; one++) {
            const double score = likeness(one, of_member, uses);
            one->likeness = score > one->likeness ? score : one->likeness;
        }
    }

    list_sort(all, count, sizeof *all, most_alike_first);
    for (size_t i = 0, next = 0; next < count; i++) {
        if (rounds->unknown[i].kind == NAME_INSTITUTION) {
            json_decref(all[next].characters);
            rounds->unknown[i] = all[next++].name;
        }
    }
    free(all);
}

const char *
strangers_place(struct view heading, const char *text)
{
    if (heading.count > 0) {
        const bool is_of_places =
            text_begins_any(heading, "县|区县|市县|地区|辖区|区域|所在|所属") > 0 &&
            text_has_any(heading, "县|区|所在地");
        return is_of_places && han_length(text_view(text)) > HAN_BYTES ? text : "";
    }
    text += section_numbering(text_view(text));
    const bool is_place = text_ends_any(text_view(text), PLACE_ENDS) > 0 &&
                          text_begins_any(text_view(text), "全|本|各") == 0;
    return is_place ? text : "";
}

bool
strangers_may_be_namesake(const struct names *names, const char *name, const char *place)
{
    char code[NAME_CODE_BYTES], stem[NAME_BYTES_MAX];
    const size_t own_place = span_before_any(text_view(name), "县|市|旗");
    const bool is_unique =
        text_is_ascii(text_view(name)) || (own_place > 0 && name[own_place] != '\0');
    if (place[0] == '\0' || is_unique || !names_find(names, NAME_INSTITUTION, name, 0, code) ||
        strcmp(code, NAME_NONE) == 0) {
        return false;
    }

    struct view text = text_view(place);
    text.count -= text.count > 2 * HAN_BYTES ? text_ends_any(text, PLACE_ENDS) : 0;
    text_show(text, stem, sizeof stem);
    const char *member_code, *member;
    for (size_t i = 0; names_member(names, i, &member_code, &member); i++) {
        if (strstr(member, stem) != NULL) {
            return false;
        }
    }
    return true;
}
