#include "node/core/charter/name_list.h"

#include "proto/base.h"

enum { ENDING_BYTES = 48 };

void
name_list_add(struct name_list *list, const Hr__MemberRow *member)
{
    char *end = list->text + list->used;
    const size_t room = sizeof list->text - list->used;
    if (list->left_out > 0 || strlen(member->name) + ENDING_BYTES > room) {
        snprintf(end, room, _(" and %zu more members"), ++list->left_out);
    } else {
        list->used +=
            (size_t)snprintf(end, room, "%s%s", list->count == 0 ? "" : _(", "), member->name);
    }
    list->count++;
}
