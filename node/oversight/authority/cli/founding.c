/* A check of `huren charter adopt`: a member list and a quality document that are adopted
 * together must use the same institution codes.  Otherwise no member would have a quality
 * assessment, and nothing would be recognized. */
#include "proto/base.h"

#include "node/oversight/authority/cli/charter.h"
#include "proto/page.h"

enum { NAMED_MAX = 5 };

/* Return the document of this kind with the highest version in `opened`, or NULL if there is
 * none. */
static const struct charter_document *
find(const struct charter_opened *opened, size_t count, enum charter_kind kind)
{
    const struct charter_document *found = NULL;
    for (size_t i = 0; i < count; i++) {
        bool later = found == NULL || opened[i].doc.header.version > found->header.version;
        found = opened[i].doc.header.kind == kind && later ? &opened[i].doc : found;
    }
    return found;
}

/* Add the institutions of a members or quality document to the set `codes`, in their order. */
static enum status
read_institutions(const struct charter_document *document, json_t *codes)
{
    char reason[CHARTER_REASON_CHARS];
    enum status st = STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && i < document->row_count; i++) {
        struct pb_box box;
        st = charter_row_open(&document->header, document->rows[i], &box, reason);
        if (st == STATUS_OK && document->header.kind == CHARTER_MEMBERS) {
            json_set_flag(codes, ((const Hr__MemberRow *)box.message)->institution, true);
        } else if (st == STATUS_OK) {
            json_set_flag(codes, ((const Hr__QualityRow *)box.message)->institution, true);
        }
        pb_close(&box);
    }

    /* Drop the empty code, which comes from a row that belongs to no institution. */
    json_object_del(codes, "");
    return st;
}

bool
charter_check_founding(struct cli *cli, const struct charter_opened *opened, size_t count)
{
    const struct charter_document *members = find(opened, count, CHARTER_MEMBERS);
    const struct charter_document *quality = find(opened, count, CHARTER_QUALITY);
    json_auto_t *listed = json_object(), *assessed = json_object();
    if (members == NULL || quality == NULL || read_institutions(members, listed) != STATUS_OK ||
        read_institutions(quality, assessed) != STATUS_OK) {
        return true;
    }

    struct page named = {0};
    size_t unknown = 0;
    const char *code;
    json_t *value;
    json_object_foreach(assessed, code, value)
    {
        if (!json_flag(listed, code) && unknown++ < NAMED_MAX) {
            page_put(&named, "%s%s", unknown == 1 ? "" : ", ", code);
        }
    }

    const bool shares_none = unknown > 0 && unknown == json_object_size(assessed);
    if (unknown > 0) {
        cli_error(cli, shares_none ? CLI_TROUBLE : CLI_YES,
                  shares_none
                      ? "the quality document names no member (%s): write the codes of "
                        "the roster into its table and build it again"
                      : N_("the quality document names institutions that are no members: "
                           "%s"),
                  named.bytes);
    }

    free(named.bytes);
    return !shares_none;
}
