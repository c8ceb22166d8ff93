#include "node/results/documents/clinical.h"

#include "proto/base.h"

#include "node/core/attachments/attachment.h"
#include "node/core/vocabulary/own_lines.h"
#include "node/results/documents/clinical_body.h"
#include "node/results/documents/clinical_result.h"
#include "node/results/documents/clinical_terms.h"

/* The OID prefix of the identifiers in WS/T 500 documents. */
#define ROOT "2.16.156.10011.1."

/* Return the first identifier with this root in the subtree, or "".  A guardian's identifiers
 * are skipped, because they are not the patient's. */
static const char *
number_under(struct clinical *clinical, const struct tree *at, const char *root)
{
    for (const struct tree *tree = at; tree != NULL; tree = tree_next(at, tree)) {
        if (strcmp(tree->name, "id") == 0 && strcmp(tree_attribute(tree, "root"), root) == 0 &&
            strcmp(tree->parent->name, "guardian") != 0 &&
            node_attribute(clinical, tree, "", "extension")[0] != '\0') {
            return node_attribute(clinical, tree, "", "extension");
        }
    }
    return "";
}

static void
write_patient(struct clinical *clinical, struct message_writer *writer)
{
    static const char *const roots[][2] = {
        {ROOT "3", "RI"}, {ROOT "11", "PI"}, {ROOT "12", "PI"}};
    const struct tree *target = tree_child(clinical->document, "recordTarget", NULL);
    const struct tree *patient = tree_at(target, "patientRole/patient");
    message_segment(writer, "PID");
    for (size_t i = 0; i < sizeof roots / sizeof *roots; i++) {
        for (const struct tree *tree = target; tree != NULL; tree = tree_next(target, tree)) {
            const char *number =
                strcmp(tree->name, "id") == 0 ? number_under(clinical, tree, roots[i][0]) : "";
            if (number[0] != '\0' && writer->field == 3) {
                message_repeat(writer);
            }
            message_put_text(writer, 3, 1, number);
            message_put_text(writer, 3, 5, number[0] == '\0' ? "" : roots[i][1]);
        }
    }

    message_put_text(writer, 5, 1, node_name(clinical, patient));
    message_put_text(writer, 7, 1, node_attribute(clinical, patient, "birthTime", "value"));
    message_put_text(writer, 7, 2, node_attribute(clinical, patient, "age", "value"));
    message_put_text(writer, 7, 3, node_attribute(clinical, patient, "age", "unit"));
    message_put_text(
        writer, 8, 1,
        outline_or(
            node_attribute(clinical, patient, "administrativeGenderCode", "code"),
            node_attribute(clinical, patient, "administrativeGenderCode", "displayName")));
}

/* Return the names in the encounter, such as the ward's, which may show that the patient is a
 * newborn. */
static const char *
ward_of(struct clinical *clinical)
{
    const struct tree *stay = tree_at(clinical->document, "componentOf/encompassingEncounter");
    const char *all = "";
    for (const struct tree *tree = stay; tree != NULL; tree = tree_next(stay, tree)) {
        all = outline_join(&clinical->outline, all, " ", node_name(clinical, tree));
    }
    return all;
}

static const char *
sex_of(struct view stated)
{
    if (text_is_any(stated, "1|M|男|男性")) {
        return "男";
    }
    return text_is_any(stated, "2|F|女|女性") ? "女" : "";
}

/* Translate a document's statusCode to HL7 v2: deleted, not reviewed, corrected or final. */
static const char *
status_letter(struct view status, bool corrects)
{
    const char *said = term_status_of_letter(status_of_field(status));
    if (text_is_any(status, "nullified|obsolete|aborted") || strchr("DX", said[0]) != NULL) {
        return "D";
    }
    if (text_is_any(status, "active|new|held|suspended") || said[0] != 'F') {
        return "R";
    }
    return corrects ? "C" : "F";
}

/* Read the header.  Return true if the document is an addendum to an earlier one. */
static bool
read_header(struct clinical *clinical)
{
    struct outline *outline = &clinical->outline;
    const struct tree *document = clinical->document,
                      *target = tree_child(document, "recordTarget", NULL);
    const struct tree *sex = tree_at(target, "patientRole/patient/administrativeGenderCode");
    struct view said =
        text_view(outline_or(tree_attribute(sex, "code"), tree_attribute(sex, "displayName")));
    bool addendum = false;
    clinical->sex = sex_of(said);
    outline->examination =
        strcmp(node_attribute(clinical, document, "code", "code"), "C0006") == 0 ||
        strstr(node_text(clinical, tree_child(document, "title", NULL)), "检查") != NULL;
    outline->number = outline_or(number_under(clinical, target, ROOT "33"),
                                 outline_or(number_under(clinical, target, ROOT "32"),
                                            number_under(clinical, document, ROOT "1")));
    outline->placer = number_under(clinical, target, ROOT "24");
    outline->specimen.number = number_under(clinical, target, ROOT "14");

    /* The document's effectiveTime only says when it was exported. */
    outline->reported = node_attribute(clinical, document, "author/time", "value");
    outline->reviewer = node_name(
        clinical, tree_at(document, "legalAuthenticator/assignedEntity/assignedPerson"));
    outline->author =
        node_name(clinical, tree_at(document, "author/assignedAuthor/assignedPerson"));
    outline->confidential = clinical_is_confidential(clinical, document);
    for (const struct tree *tree = NULL;
         (tree = tree_child(document, "relatedDocument", tree)) != NULL;) {
        const char *parent = node_attribute(clinical, tree, "parentDocument/id", "extension"),
                   *how = tree_attribute(tree, "typeCode");
        addendum = addendum || (parent[0] != '\0' && strcmp(how, "APND") == 0);
        const bool replaces_parent = !text_is_any(text_view(how), "APND|XFRM");
        if (replaces_parent) {
            outline->corrects = outline_or(outline->corrects, parent);
        }
    }

    const char *status = node_attribute(clinical, document, "statusCode", "code");
    const bool corrects = outline_has(outline->corrects) || (addendum && outline->examination);
    outline->status = status_letter(text_view(status), corrects);
    if (target != NULL && tree_child(document, "recordTarget", target) != NULL) {
        clinical->refusal = N_("the document names several patients (recordTarget)");
    }

    node_skip(tree_child(document, "code", NULL));
    node_skip(tree_child(document, "title", NULL));
    return addendum;
}

bool
clinical_is_report(const struct tree *document, char name[CLINICAL_NAME_CHARS])
{
    const struct tree *code = tree_child(document, "code", NULL);
    const struct tree *title = tree_child(document, "title", NULL);
    struct view text = view_or(text_trim(text_view(title == NULL ? "" : title->text)),
                               text_view(tree_attribute(code, "displayName")));
    const struct view type = text_trim(text_view(tree_attribute(code, "code")));
    text_show(view_or(text, type), name, CLINICAL_NAME_CHARS);
    bool told = text_begins(type, "C00");
    return text_is(type, "C0006") || text_is(type, "C0007") ||
           (!told && text_has(text, "报告"));
}

static void
write_message(struct clinical *clinical, const char *made, struct message_writer *writer)
{
    const char *id = node_attribute(clinical, clinical->document, "id", "extension");
    const struct tree *keeper = tree_at(
        clinical->document, "custodian/assignedCustodian/representedCustodianOrganization");
    const char *codes = "";
    for (const struct tree *code = NULL;
         keeper != NULL && (code = tree_child(keeper, "id", code)) != NULL;) {
        outline_list(&clinical->outline, &codes, tree_attribute(code, "extension"));
    }

    message_begin(writer, "WST500", text_view(node_name(clinical, keeper)), codes,
                  text_view(made), text_view(id));
    write_patient(clinical, writer);
    message_segment(writer, "PV1");
    message_put_text(writer, 3, 1, ward_of(clinical));
    message_segment(writer, "TXA");
    message_put_text(writer, 12, 1, id);
    outline_write(&clinical->outline, writer);
}

/* Attach the files in the body, found in an observationMedia, a nonXMLBody or a value.  The
 * header is skipped, because it holds signatures. */
static void
take_files(struct clinical *clinical)
{
    const struct tree *body = tree_child(clinical->document, "component", NULL);
    for (const struct tree *tree = body; tree != NULL;
         tree = tree_next(clinical->document, tree)) {
        const bool is_file = text_is_any(text_view(tree->name), "value|text") &&
                             attachment_is_encoded(text_view(tree->text));
        if (!is_file) {
            continue;
        }
        node_skip(tree);
        bool excluded = false, confidential = false;
        for (const struct tree *above = tree->parent; above != clinical->document;
             above = above->parent) {
            excluded = excluded || clinical_exclusion(clinical, above) != NULL;
            confidential = confidential || clinical_is_confidential(clinical, above);
        }
        if (!excluded && outline_attach(&clinical->outline, tree->text)) {
            clinical->outline.confidential = clinical->outline.confidential || confidential;
        }
    }
}

void
clinical_write_unread(const struct tree *document, struct message_writer *writer)
{
    const struct tree *target = tree_child(document, "recordTarget", NULL);

    /* If nothing follows the patient element, it may have been cut off. */
    if (target == NULL || target->next == NULL) {
        return;
    }

    struct clinical clinical = {.document = document,
                                .outline.arena = report_arena_new(TREE_BYTES_MAX)};
    (void)read_header(&clinical);
    clinical.outline.confidential = true;
    clinical.outline.examination = false;
    outline_add(&clinical.outline,
                &(struct outline_result){.test.name = own_line(OWN_UNREAD_REPORT),
                                         .value = "?",
                                         .status = clinical.outline.status});
    if (clinical.refusal == NULL) {
        write_message(&clinical,
                      node_time(&clinical, tree_child(document, "effectiveTime", NULL)),
                      writer);
    }
    report_arena_free(clinical.outline.arena);
}

size_t
clinical_write(const struct tree *document, bool wants_refused, struct message_writer *writer,
               const char **why)
{
    struct clinical clinical = {.document = document,
                                .wants_refused = wants_refused,
                                .outline.arena = report_arena_new(TREE_BYTES_MAX),
                                .ids = json_object()};
    struct outline *outline = &clinical.outline;
    for (const struct tree *tree = document; tree != NULL; tree = tree_next(document, tree)) {
        const char *id = tree_attribute(tree, "ID");
        if (id[0] != '\0') {
            json_object_set_new_nocheck(clinical.ids, id,
                                        json_integer((json_int_t)(uintptr_t)tree));
        }
    }

    const char *made = node_time(&clinical, tree_child(document, "effectiveTime", NULL));
    bool addendum = read_header(&clinical), stands = strchr("FC", outline->status[0]) != NULL;
    take_files(&clinical);
    clinical_read_body(&clinical, addendum);
    outline_list(outline, &outline->notes, node_unread(&clinical, document));
    for (size_t i = 0; !stands && i < outline->count; i++) {
        outline->results[i].status = outline->status;
    }

    if (outline->count == 0 && outline->file_count == 0 && outline_has(outline->corrects)) {
        outline->status = "D"; /* An empty replacement withdraws the earlier document. */
        outline->service = (struct outline_code){.code = NULL};
    }
    if (outline_excess(outline) != NULL) {
        clinical.refusal = outline_excess(outline);
        if (wants_refused) {
            clinical_write_unread(document, writer);
        }
    }

    const bool is_wanted = !wants_refused || clinical.has_negation;
    if (is_wanted && clinical.refusal == NULL &&
        (clinical.stopped == 0 || outline->count > 0 || outline_has(outline->corrects))) {
        write_message(&clinical, made, writer);
    }

    report_arena_free(outline->arena);
    json_decref(clinical.ids);
    *why = clinical.refusal != NULL ? clinical.refusal : clinical.why_stopped;
    return clinical.refusal != NULL ? 1 : clinical.stopped;
}
