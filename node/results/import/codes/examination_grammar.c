#include "node/results/import/codes/examination_grammar.h"

struct site {
    /* `examination.traits` has only the traits that are specific to this region. */
    struct examination examination;
    /* `has_contents` means that a remark has named a region within this site. */
    bool is_dropped, has_contents;
};

struct group {
    struct site sites[EXAMINATIONS_READ_MAX];
    /* The sites from index `last` on come from the most recent word. */
    size_t count, last;
    /* The latest site at each bracket depth; a plus or comma resets it. */
    struct site *anchors[WORD_DEPTHS];
    /* the modalities that the group's words rule out, and name */
    uint32_t excluded, named;
    /* `techniques` also has the contrast that is stated with a technique. */
    uint64_t traits, techniques;
    /* the traits of the current run: the words since the last plus */
    uint64_t run;
    bool run_has_region, run_has_modality, had_method /* a method word preceded this run */;
    /* Whether the group has method words at all, before its regions, and after its regions. */
    bool has_method, is_led, is_closed;
    /* `is_settled` means that no later region of the group can be a heading. */
    bool is_heading, is_including, is_unnamed, is_settled;
    /* Whether the group surely, or possibly, has an ordinary scan besides its techniques. */
    bool has_scan, may_have_scan;
};

struct parser {
    const struct words *words;
    /* Indexes of the current word, and of the current clause's first examination in `out`. */
    size_t at, clause;
    struct group group;
    uint8_t sides; /* sides that were read but not yet assigned to a region */
    bool has_unknown, begins_piece;
    uint64_t dose; /* TRAIT_LOW_DOSE if stated; it applies to the whole clause */
    struct extent *extent;
    struct parsed *out;
};

uint64_t
examination_techniques(void)
{
    return words_traits(ROLE_TECHNIQUE) | words_traits(ROLE_SEQUENCE);
}

/* Bit masks over enum word_role. */
enum {
    PIECE_ENDS = 1 << ROLE_PLUS | 1 << ROLE_COMMA,
    METHODS = (1 << ROLE_REGION) - (1 << ROLE_MODALITY),
    REGIONS = (1 << ROLE_COUNT) - (1 << ROLE_REGION)
};

/* Return whether a `wanted` word follows, or precedes if `step` is -1, before any of `ends`.
 * Separators in deeper brackets do not count. */
static bool
finds(const struct parser *parser, int step, unsigned wanted, unsigned ends)
{
    const struct words *words = parser->words;
    for (size_t i = parser->at + (size_t)step; i < words->count; i += (size_t)step) {
        const enum word_role role = words->at[i]->role;
        const bool is_separator = role >= ROLE_BLANK && role <= ROLE_COMMA;
        if ((wanted >> role & 1) != 0) {
            return true;
        }
        if ((ends >> role & 1) != 0 &&
            !(is_separator && words->depth[i] > words->depth[parser->at])) {
            return false;
        }
    }
    return false;
}

/* ---- the end of a group ---- */

static const struct examination anything = {.modalities = EXAMINATION_ANY_MODALITY,
                                            .doubtful = true};

/* Append an examination.  If the output is full, its last entry becomes a doubtful examination
 * that matches any. */
static void
emit(struct parser *parser, struct examination examination)
{
    if (parser->out->count == PARSED_MAX) {
        parser->out->count--;
        examination = anything;
    }
    parser->out->at[parser->out->count++] = examination;
}

/* Merge the traits read since the last plus into the group.  In 颅脑平扫+MRA the scan and the
 * angiography are two examinations, and 增强 (contrast) applies to the one that it is written
 * with. */
static void
end_run(struct group *group)
{
    const uint64_t techniques = group->run & examination_techniques();
    const bool is_plain = (group->run & (TRAIT_PLAIN | TRAIT_CONTRAST)) == TRAIT_PLAIN;
    const bool follows_technique = group->techniques != 0;
    if (techniques != 0) {
        const bool is_vascular = (techniques & TRAITS_VASCULAR) != 0;
        const bool is_added = !group->run_has_region && group->count > 0 && !follows_technique;
        group->has_scan |=
            (is_added && group->had_method) || ((is_added || is_plain) && !is_vascular);
        group->may_have_scan |= is_added || is_plain;
        group->techniques |= group->run;
    } else if (follows_technique && !group->has_scan && group->run == TRAIT_CONTRAST) {
        group->techniques |= group->run;
    } else {
        group->has_scan |=
            (group->run & TRAIT_PLAIN) != 0 || (follows_technique && group->run_has_modality);
        group->traits |= group->run;
    }

    group->run = 0;
    group->had_method = group->has_method;
    group->run_has_region = group->run_has_modality = false;
}

static void
emit_site(struct parser *parser, struct examination examination)
{
    const struct group *group = &parser->group;
    const uint64_t all = examination_techniques(), own = examination.traits;
    uint64_t techniques = (own | group->techniques) & all;
    if ((own & TRAIT_VEINS) != 0 && (own & TRAIT_ARTERIES) == 0) {
        /* A CTA of a vein, as in 门静脉CTA, is not a study of arteries. */
        techniques &= ~(uint64_t)TRAIT_ARTERIES;
    }

    const bool shows_vessels =
        (group->techniques & TRAITS_VASCULAR) != 0 ||
        ((own | group->techniques | group->traits) & (TRAIT_CONTRAST | TRAIT_OPACIFIED)) != 0;
    if (!shows_vessels && (group->techniques & words_traits(ROLE_TECHNIQUE)) != 0) {
        /* A coronary calcium score (冠脉钙化积分) is not an angiography. */
        techniques &= ~(uint64_t)TRAIT_ARTERIES;
    }
    if ((techniques & (TRAIT_ARTERIES | TRAIT_VEINS)) != 0) {
        techniques &= ~(uint64_t)TRAIT_VESSELS;
    }

    examination.modalities = EXAMINATION_ANY_MODALITY & ~group->excluded;
    if (examination.modalities == 0) {
        examination.modalities = group->named;
        examination.doubtful = true;
    }

    const bool has_scan = (own & all) == 0 && (techniques == 0 || group->has_scan);
    const bool may_have_scan =
        (own & all) == 0 && group->may_have_scan && examination.region != REGION_NONE;
    if (has_scan || may_have_scan) {
        struct examination scan = examination;
        scan.traits |= group->traits;
        scan.doubtful |= !has_scan;
        emit(parser, scan);
    }

    const uint64_t shared = (own | group->techniques | (has_scan ? 0 : group->traits)) & ~all;
    for (; techniques != 0; techniques &= techniques - 1) {
        examination.traits = shared | (techniques & -techniques);
        emit(parser, examination);
    }
}

static void
end_group(struct parser *parser)
{
    struct group *group = &parser->group;
    end_run(group);
    for (size_t i = 0; i < group->count; i++) {
        if (!group->sites[i].is_dropped) {
            emit_site(parser, group->sites[i].examination);
        }
    }
    if (group->count == 0 && (group->has_method || group->is_unnamed)) {
        emit_site(parser,
                  (struct examination){.doubtful = group->is_unnamed && group->has_method});
    }
    *group = (struct group){0};
}

static void
give_sides(struct examination *examination, uint8_t sides)
{
    examination->doubtful |= examination->sides != 0 && examination->sides != sides;
    examination->sides |= sides;
}

/* Finish a clause.  An unknown word makes all its examinations doubtful, because it may change
 * the meaning of any other word. */
static void
end_clause(struct parser *parser)
{
    end_group(parser);
    if (parser->sides != 0 && parser->out->count > 0) {
        give_sides(&parser->out->at[parser->out->count - 1], parser->sides);
    }
    for (; parser->clause < parser->out->count; parser->clause++) {
        struct examination *examination = &parser->out->at[parser->clause];
        examination->doubtful |= parser->has_unknown;
        examination->traits |= (examination->modalities & MODALITY_CT) != 0 ? parser->dose : 0;
    }
    parser->dose = 0;
    parser->sides = 0;
    parser->has_unknown = false;
}

/* ---- regions ---- */

/* A region in brackets is a heading if another one follows: CT平扫(胸部及肩部)(右肩关节). */
static void
drop_heading(struct group *group, struct examination *examination)
{
    bool is_related = false;
    for (size_t i = 0; i < group->count; i++) {
        const struct examination *heading = &group->sites[i].examination;
        is_related |= region_is_within(examination->region, heading->region) ||
                      region_is_within(heading->region, examination->region);
        examination->sides = examination->sides == 0 && examination->region == heading->region
                                 ? heading->sides
                                 : examination->sides;
    }

    for (size_t i = 0; i < group->count; i++) {
        group->sites[i].is_dropped |=
            is_related || region_role(group->sites[i].examination.region) == ROLE_AREA;
        group->sites[i].examination.doubtful = true;
    }
    group->is_heading = group->is_closed = false;
}

/* Is the current word part of an ultrasound examination?  The modality may be named before or
 * after it. */
static bool
is_in_ultrasound(const struct parser *parser)
{
    uint32_t allowed = EXAMINATION_ANY_MODALITY & ~parser->group.excluded;
    for (size_t i = parser->at; i < parser->words->count && allowed == EXAMINATION_ANY_MODALITY;
         i++) {
        if (parser->words->at[i]->role >= ROLE_MODALITY) {
            allowed = parser->words->at[i]->modalities;
        }
    }
    return allowed == MODALITY_US;
}

/* Interpret the region `examination`, which directly follows the site `before` or is a remark
 * on it. Both may be modified.  Return whether `examination` is to be added as a site of its
 * own. */
static bool
follows(const struct parser *parser, struct site *before, struct examination *examination,
        bool is_remark)
{
    const struct group *group = &parser->group;
    struct examination *outer = &before->examination;
    const bool is_inside = region_is_within(examination->region, outer->region);
    const bool is_around = region_is_within(outer->region, examination->region);
    const enum word_role role = region_role(outer->region);
    if (examination->doubtful ||
        (examination->sides != 0 && outer->sides != 0 && examination->sides != outer->sides)) {
        return true;
    }

    const bool has_technique = (examination->traits & examination_techniques()) != 0;
    const bool is_ultrasound = is_in_ultrasound(parser);
    const bool follows_tissue = (outer->traits & (TRAIT_ARTERIES | TRAIT_NODES)) != 0;
    const bool adds_nodes = !is_inside && parser->at + 1 < parser->words->count &&
                            parser->words->at[parser->at + 1]->traits == TRAIT_NODES;
    if (is_ultrasound && (adds_nodes || (follows_tissue && role == ROLE_BLOCK && !is_remark))) {
        /* Both regions are examined, as in 甲状腺(含颈部淋巴结) or 颈动脉椎动脉. */
        return true;
    }

    const uint32_t scans = MODALITY_DR | MODALITY_CT | MODALITY_MR | MODALITY_US;
    const bool is_own_test =
        is_inside && role == ROLE_BLOCK && (examination->modalities & scans) == 0;
    if (is_own_test && group->is_including) {
        return true; /* An included test counts separately, as in 肺功能(含舒张试验). */
    }

    const bool narrows = is_around || role == ROLE_AREA || has_technique || is_own_test;
    if (is_inside && !group->is_including && narrows) {
        /* The inner region replaces the outer one, as in 下肢/左胫腓骨, 心脏冠脉 or 左眼眼压.
         */
        examination->sides |= outer->sides;
        examination->traits |= outer->traits;
        before->is_dropped = true;
        return true;
    }

    const bool is_further_block = !is_around &&
                                  region_role(examination->region) == ROLE_BLOCK &&
                                  !region_is_within(examination->region, REGION_LIMBS);
    if (group->is_including &&
        (is_inside ? is_further_block : is_ultrasound && role == ROLE_BLOCK)) {
        /* An included region counts too, as in 下腹部(含盆腔) or 泌尿系彩超(含前列腺). */
        return true;
    }

    /* Ultrasound does not image a body section as a whole, so each listed organ counts, such as
     * the kidneys in 上腹部彩超(肝胆胰脾肾). */
    if (is_inside && role == ROLE_BLOCK && is_ultrasound && !group->is_including) {
        examination->sides |= outer->sides;
        before->has_contents = true;
        before->is_dropped |=
            outer->traits == 0 && region_is_within(outer->region, REGION_WINDOW);
        return true;
    }
    if (is_inside && (role == ROLE_BLOCK || group->is_including)) {
        /* The organs only describe the outer region, as in 上腹部(肝胆胰脾). */
        before->has_contents = true;
        return false;
    }
    if (is_around && (is_remark || region_role(examination->region) == ROLE_AREA)) {
        outer->sides |= examination->sides;
        return false; /* The wider region adds no site, as in 肝脏(上腹部) or 腕(右)关节. */
    }

    /* Mark ambiguous pairs as doubtful: 头颅(垂体) may mean head, pituitary or both, and
     * 孕期乳腺彩超 examines no fetus. */
    const bool follows_fetus = is_ultrasound && outer->region == REGION_FETUS;
    examination->doubtful = is_inside || follows_fetus || (is_remark && !before->has_contents);
    outer->doubtful |= examination->doubtful && !group->is_including;
    return true;
}

static void
add_site(struct group *group, struct examination examination)
{
    if (group->count == EXAMINATIONS_READ_MAX) {
        group->count--;
        examination = (struct examination){.doubtful = true};
    }
    group->sites[group->count++] = (struct site){.examination = examination};
}

/* Return the site on which a region at this depth is a remark, or NULL. */
static struct site *
remarked_site(struct group *group, size_t depth)
{
    struct site *found = NULL;
    for (size_t i = 0; i < depth; i++) {
        found = group->anchors[i] != NULL ? group->anchors[i] : found;
    }
    return group->is_including && group->count > 0 ? &group->sites[group->count - 1] : found;
}

static void
note_included(struct parser *parser, uint16_t region)
{
    if (parser->extent->included_count == EXTENT_INCLUDED_MAX) {
        parser->has_unknown = true;
    } else {
        parser->extent->included[parser->extent->included_count++] = region;
    }
}

/* Does `region` narrow the preceding area and inherit its contrast?  In 腹部CT(增强)-肝脏 the
 * liver does, because it has no method of its own. */
static bool
narrows_area(const struct parser *parser, const struct site *area, uint16_t region)
{
    return area != NULL && region_role(area->examination.region) == ROLE_AREA &&
           region_role(region) == ROLE_REGION &&
           region_is_within(region, area->examination.region) &&
           (parser->group.run & TRAIT_CONTRAST) != 0 && !finds(parser, 1, METHODS, PIECE_ENDS);
}

/* In 右上肢DR腕关节 the limb is only a heading, and its side is the wrist's. */
static bool
narrows_limb(const struct parser *parser, const struct site *limb, uint16_t region)
{
    const bool is_own_study =
        parser->group.is_closed &&
        (parser->group.run != 0 || finds(parser, 1, 1 << ROLE_MODALITY, PIECE_ENDS));
    const bool is_limb =
        limb != NULL && limb->examination.traits == 0 &&
        (limb->examination.region == REGION_ARM || limb->examination.region == REGION_LEG);
    return is_limb && !is_own_study && region_is_within(region, limb->examination.region);
}

static void
take_regions(struct parser *parser, const struct word_meaning *word)
{
    struct group *group = &parser->group;
    const size_t depth = parser->words->depth[parser->at];
    const bool has_technique = (word->traits & examination_techniques()) != 0;
    const bool has_contrast =
        ((group->run | group->traits) & (TRAIT_PLAIN | TRAIT_CONTRAST)) != 0;
    const bool narrows = narrows_limb(parser, group->anchors[depth], word->regions[0]) ||
                         narrows_area(parser, group->anchors[depth], word->regions[0]);
    const bool is_attached =
        narrows || group->is_heading || remarked_site(group, depth) != NULL;
    if (group->is_closed && (!is_attached || (has_technique && has_contrast))) {
        end_group(parser);
    }

    struct site *remarked = group->is_heading || narrows ? NULL : remarked_site(group, depth);
    struct site *before = remarked != NULL ? remarked : group->anchors[depth];
    const size_t first = group->count;
    for (size_t i = 0; i == 0 || word->regions[i] != REGION_NONE; i++) {
        struct examination examination = {.modalities = word->modalities,
                                          .region = word->regions[i],
                                          .traits = word->traits,
                                          .sides = parser->sides | word->sides,
                                          .doubtful = word->role == ROLE_UNCLEAR};
        if (group->is_heading) {
            drop_heading(group, &examination);
            before = NULL;
        }
        if (group->is_including) {
            note_included(parser, examination.region);
        }
        if (before == NULL || follows(parser, before, &examination, remarked != NULL)) {
            add_site(group, examination);
        }
    }

    if (group->count > first) {
        group->last = first;
        group->anchors[depth] = &group->sites[group->count - 1];
    }

    group->excluded |= ~word->modalities;
    group->named |= word->modalities;
    group->run_has_region = true;
    group->is_settled |= depth == 0;
    parser->sides = 0;
}

/* Apply a word for a part, such as 椎间盘 (disc).  It narrows the preceding region, but after a
 * conjunction, as in 腰椎及椎间盘, it adds a site. */
static void
take_part(struct parser *parser, const struct word_meaning *word)
{
    struct group *group = &parser->group;
    const size_t count = group->count;
    for (size_t i = group->last; i < count; i++) {
        if (group->run_has_region) {
            group->sites[i].examination.traits |= word->traits;
            continue;
        }
        struct examination examination = group->sites[i].examination;
        examination.traits = word->traits;
        add_site(group, examination);
        group->last = count;
    }

    if (count == 0) {
        group->run |= word->traits;
        group->has_method = true;
    }
}

/* ---- the other words ---- */

static void
take_method(struct parser *parser, const struct word_meaning *word)
{
    struct group *group = &parser->group;
    const bool repeats_lead = group->is_led && word->role == ROLE_MODALITY;
    if (group->count > 0 && (parser->begins_piece || repeats_lead) &&
        finds(parser, 1, REGIONS | 1 << ROLE_UNKNOWN,
              PIECE_ENDS | 1 << ROLE_INCLUDING | 1 << ROLE_CLOSE)) {
        end_group(parser);
    }
    if (word->role == ROLE_VIEW && group->count > 0 && !group->is_closed &&
        parser->words->depth[parser->at] > 0) {
        /* A view in brackets overrides the earlier views, as in 正侧位摄片(双髋关节正位). */
        group->run &= ~words_traits(ROLE_VIEW);
        group->traits &= ~words_traits(ROLE_VIEW);
    }

    group->is_led |= group->count == 0;
    group->is_closed = group->count > 0;
    group->has_method = true;
    group->excluded |= ~word->modalities;
    group->named |= word->modalities;
    group->run |= word->traits;
    parser->dose |= word->traits & TRAIT_LOW_DOSE;
    group->run_has_modality |= word->role == ROLE_MODALITY;
}

static void
take_side(struct parser *parser, const struct word_meaning *word)
{
    struct group *group = &parser->group;
    const bool is_prefix = finds(parser, 1, REGIONS, ~(1U << ROLE_FILLER));
    if (is_prefix || group->count == 0 || parser->begins_piece) {
        parser->sides |= word->sides;
    } else if (!group->is_including) {
        give_sides(&group->sites[group->count - 1].examination, word->sides);
    }
}

/* Handle an unknown word.  With no region next to it, it may be a region.  With no method
 * either, it may be an examination of any modality. */
static void
take_unknown(struct parser *parser, const struct word_meaning *word)
{
    static const struct word_meaning any = {.role = ROLE_UNCLEAR,
                                            .modalities = EXAMINATION_ANY_MODALITY};
    const unsigned ends = PIECE_ENDS | 1 << ROLE_BLANK;
    const bool begins_group = parser->group.is_closed && finds(parser, 1, METHODS, ~0U);
    const bool has_region = finds(parser, -1, REGIONS, ends) || finds(parser, 1, REGIONS, ends);
    const bool has_method = finds(parser, -1, METHODS, ends) || finds(parser, 1, METHODS, ends);
    parser->has_unknown |= has_region || !word->is_declined;
    if (!has_region && !has_method) {
        emit(parser, anything);
    } else if (!has_region || begins_group) {
        take_regions(parser, &any);
    }
}

/* A word such as 心电图 or 胸片 is a whole examination. */
static bool
is_one_word(const struct group *group)
{
    return group->count > 0 && group->last == 0 && !group->has_method &&
           examination_is_one_modality(EXAMINATION_ANY_MODALITY & ~group->excluded);
}

/* Does this sign add an unknown word to a complete examination?  In 心电图+某某 the ECG was
 * done whatever the addition means, so the addition gets its own clause. */
static bool
adds_unknown(const struct parser *parser, enum word_role role)
{
    const struct group *group = &parser->group;
    const bool adds =
        role == ROLE_INCLUDING || (role == ROLE_PLUS && parser->words->depth[parser->at] == 0);
    const bool is_whole = group->is_closed || is_one_word(group);
    return adds && is_whole && !parser->words->has_listed_unknown &&
           finds(parser, 1, 1 << ROLE_UNKNOWN,
                 PIECE_ENDS | METHODS | 1 << ROLE_OPEN | 1 << ROLE_CLOSE) &&
           !finds(parser, 1, 1 << ROLE_SIDE | 1 << ROLE_VARIANT, 1 << ROLE_COMMA);
}

static void
take_sign(struct parser *parser, enum word_role role)
{
    struct group *group = &parser->group;
    const size_t depth = parser->words->depth[parser->at];
    if (role == ROLE_COMMA && depth == 0) {
        end_clause(parser);
    } else if (adds_unknown(parser, role)) {
        end_clause(parser);
        emit(parser, anything);
    } else if (role == ROLE_COMMA || role == ROLE_PLUS) {
        group->is_closed |= depth == 0 && is_one_word(group);
        end_run(group);
        group->anchors[depth] = NULL;
        group->is_heading &= depth > 0;
        parser->begins_piece |= depth == 0;
    } else if (role == ROLE_INCLUDING) {
        end_run(group);
        group->is_including = true;
    } else if (role == ROLE_CLOSE && depth > 0) {
        group->is_heading |=
            depth == 1 && group->anchors[1] != NULL && !group->is_settled && !group->is_closed;
        group->is_settled |= depth == 1 && group->count > 0;
        group->anchors[depth] = NULL;
        group->is_including = false;
    }
    group->is_unnamed |= role == ROLE_UNNAMED;
}

void
examinations_parse(const struct words *words, struct extent *extent, struct parsed *out)
{
    struct parser parser = {.words = words, .extent = extent, .out = out};
    out->count = 0;
    for (; parser.at < words->count; parser.at++) {
        const struct word_meaning *word = words->at[parser.at];
        if (word->role >= ROLE_REGION) {
            take_regions(&parser, word);
        } else if (word->role >= ROLE_MODALITY) {
            take_method(&parser, word);
        } else if (word->role == ROLE_PART) {
            take_part(&parser, word);
        } else if (word->role == ROLE_SIDE) {
            take_side(&parser, word);
        } else if (word->role == ROLE_UNKNOWN) {
            take_unknown(&parser, word);
        } else {
            take_sign(&parser, word->role);
        }
        parser.begins_piece &= word->role < ROLE_PART;
    }
    end_clause(&parser);
}
