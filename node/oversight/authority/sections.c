#include "node/oversight/authority/sections.h"

#include "proto/base.h"

size_t
section_numbering(struct view text)
{
    size_t open = text_begins_any(text, "(|（"), at = open, length;
    while ((length = text_begins_any(view_from(text, at),
                                     "一|二|三|四|五|六|七|八|九|十|0|1|2|3|4|5|6|7|8|9")) >
           0) {
        at += length;
    }
    length = text_begins_any(view_from(text, at), open > 0 ? ")|）" : "、|.|．");
    /* If a digit follows, the number is part of a name, as in 1.25-二羟维生素D. */
    bool digit_follows = at + length < text.count && text.bytes[at + length] >= '0' &&
                         text.bytes[at + length] <= '9';
    return at == open || length == 0 || digit_follows ? 0 : at + length;
}

unsigned
section_depth(struct view text)
{
    if (section_numbering(text) == 0) {
        return 0;
    }
    const size_t bracket = text_begins_any(text, "(|（");
    const bool is_arabic = text.bytes[bracket] <= '9';
    return (is_arabic ? 3U : 1U) + (bracket > 0);
}

bool
section_is_likely(struct view text)
{
    return section_depth(text) == 1 || text_begins_any(text, "附件|附表") > 0 ||
           text_has_any(text, "以下|下列|如下") ||
           text_ends_any(text, "项）|项)|家）|家)|类|：|:|项目|清单|目录|名单|机构|单位") > 0;
}

bool
denial_covers(const struct denial *denial, const char *heading)
{
    return denial->is_active && denial->depth > 0 &&
           section_depth(text_view(heading)) > denial->depth;
}

bool
denial_may_cover(const struct denial *denial, const char *heading)
{
    return denial->is_active && (denial->depth == 0 || section_depth(text_view(heading)) == 0);
}

void
denial_enter(struct denial *denial, const char *heading, enum ruling ruling)
{
    const unsigned depth = section_depth(text_view(heading));
    if (ruling == RULING_YES) {
        denial->is_active = false;
    } else if (ruling == RULING_NO && (!denial->is_active || depth < denial->depth)) {
        *denial = (struct denial){true, depth};
    }
}
