#include "node/results/import/issuer.h"

#include "node/results/import/advice.h"

#include "node/results/import/unexplained.h"
#include "proto/base.h"

bool
issuer_hosts_clinics(const struct import_options *options)
{
    return json_array_size(codemap_members(options->map)) > 1;
}

/* The member with this code or name.  A name that two members share means neither. */
static const json_t *
find_member(const struct import_options *options, struct view text)
{
    const json_t *named = NULL;
    bool ambiguous = false;
    JSON_EACH (member, codemap_members(options->map)) {
        if (text_is_nocase(text, json_text(member, "institution"))) {
            return member;
        }
        if (text.count > 0 && text_is(text, json_text(member, "name"))) {
            ambiguous = ambiguous || (named != NULL && !json_equal(named, member));
            named = named == NULL ? member : named;
        }
    }
    return ambiguous ? NULL : named;
}

static const char *
clinic_of(const struct import_options *options, const json_t *member)
{
    const bool is_clinic =
        member != NULL && member != json_array_get(codemap_members(options->map), 0);
    return is_clinic ? json_text(member, "institution") : NULL;
}

static const json_t *
caller_of(const struct import_options *options)
{
    return options->institution == NULL ? NULL
                                        : find_member(options, text_view(options->institution));
}

const char *
issuer_acting_clinic(const struct import_options *options)
{
    return clinic_of(options, caller_of(options));
}

bool
issuer_is_heading(struct view heading)
{
    return text_is_any(
        text_trim(heading),
        "出具机构|报告机构|机构|机构名称|机构代码|机构编码|医疗机构|医疗机构名称|"
        "医疗机构代码|医院|医院名称|医院代码|卫生院|卫生院名称|"
        "issuer|institution|hospital|org_code|org_name|jgdm|jgmc|yljgdm|yljgmc");
}

/* The member that a text means, by the code map or by itself. */
static const json_t *
meant_member(const struct import_run *run, struct view text)
{
    const char *code = codemap_field(run->o->map, &run->sender, "member", text);
    return find_member(run->o, code == NULL ? text : text_view(code));
}

bool
issuer_is_member(const struct import_run *run, struct view text)
{
    return meant_member(run, text) != NULL;
}

void
issuer_add_requester(struct import_run *run, Hr__Report *report, struct view text)
{
    enum { BYTES_MAX = 400 };
    text = text_trim(text);
    if (text.count == 0 || strlen(report->requester) + text.count > BYTES_MAX) {
        return;
    }

    const char *code = codemap_field(run->o->map, &run->sender, "member", text);
    char *line = report_text(run->arena, code == NULL ? text : text_view(code));
    if (strstr(report->requester, line) == NULL) {
        report->requester = report_join(run->arena, report->requester, "\n", line);
    }
}

bool
issuer_is_alias(const struct import_options *options, struct view text)
{
    return issuer_hosts_clinics(options) && caller_of(options) == NULL &&
           find_member(options, text) == NULL;
}

static bool
is_document(const struct import_run *run)
{
    return text_is_any(run->sender.names[0], "FHIR|WST500");
}

/* Does MSH-4 state an institution other than the host?  In HL7 it often names a system or a
 * department, which says nothing about the issuer. */
static bool
names_institution(const struct import_run *run, const json_t *host, struct view text)
{
    enum { CODE_DIGITS = 9 };
    const char *name = json_text(host, "name");
    const bool begins_as_host = name[0] != '\0' && text_begins(text, name);
    const struct view rest = view_from(text, begins_as_host ? strlen(name) : 0);
    if (text_has_any(rest, "院|卫生|诊所|门诊部|社区|hospital|clinic")) {
        return true;
    }
    const bool is_code =
        text.count >= CODE_DIGITS && text_is_made_of(text, "0|1|2|3|4|5|6|7|8|9");
    return text.count > 0 && text_ends_any(text, "科|室") == 0 && (is_code || is_document(run));
}

static const json_t *
doubt_name(struct import_run *run, struct view text)
{
    char shown[120];
    text_show(text, shown, sizeof shown);
    if (text.count == 0) {
        snprintf(run->issuer.doubt, sizeof run->issuer.doubt, "%s",
                 _("the row does not name its institution"));
    } else {
        snprintf(run->issuer.doubt, sizeof run->issuer.doubt,
                 _("the institution '%s' is neither this hospital nor one of its clinics; if "
                   "it is one, give its code: huren map --retry --system member %s CODE"),
                 shown, shell_word(shown).text);
    }
    return NULL;
}

/* Return the issuing member, or NULL with the reason in run->issuer.doubt. */
static const json_t *
choose(struct import_run *run, const struct profile *source, enum issuer_naming naming,
       struct view text)
{
    char *doubt = run->issuer.doubt, shown[120];
    const size_t room = sizeof run->issuer.doubt;
    const json_t *acting = caller_of(run->o), *named = meant_member(run, text);
    const json_t *host = json_array_get(codemap_members(run->o->map), 0);

    /* Ignore a bare identifier of the host here, because clinics that use the host's system
     * send it too. */
    const bool has_only_host_id = naming == ISSUER_FACILITY && named == host &&
                                  !issuer_is_member(run, text_trim(run->sender.names[1]));
    if (has_only_host_id) {
        named = NULL;
        naming = ISSUER_UNNAMED;
    }
    if (named == NULL && naming != ISSUER_COLUMN && source != NULL &&
        source->constants[FIELD_INSTITUTION] != NULL) {
        naming = ISSUER_COLUMN;
        text = text_view(source->constants[FIELD_INSTITUTION]);
        named = meant_member(run, text);
    }
    if (named != NULL && clinic_of(run->o, acting) != NULL && named != acting) {
        snprintf(doubt, room,
                 _("the report is one of %s, and a clinic can publish only its own"),
                 json_text(named, "name"));
        return NULL;
    }
    if (named != NULL) {
        return named;
    }

    /* In a clinic's file, an unknown name may be that of a hospital on another node. */
    const bool caller_stands_in =
        acting != NULL && (text.count == 0 || clinic_of(run->o, acting) == NULL);
    const bool must_be_known =
        naming == ISSUER_COLUMN || (naming == ISSUER_HEADING && !caller_stands_in);
    if (must_be_known) {
        return doubt_name(run, text);
    }
    if (acting != NULL) {
        return acting;
    }

    const char *assigned = codemap_field(run->o->map, &run->sender, "member", text_view("*"));
    const bool is_hosts = has_only_host_id || !run->o->live ||
                          json_flag(json_object_get(host, "senders"), run->issuer.sender);
    if (assigned == NULL && is_hosts) {
        const bool is_unexplained =
            naming == ISSUER_FACILITY && names_institution(run, host, text);
        return !is_unexplained || unexplained_takes_default(run, source, FACT_ISSUER, text)
                   ? host
                   : doubt_name(run, text);
    }

    named = meant_member(run, text_view("*"));
    if (named == NULL) {
        text_show(run->sender.names[run->o->sender == NULL ? 0 : 2], shown, sizeof shown);
        snprintf(doubt, room,
                 _("the sender '%s' belongs to no institution yet; give its code: huren map "
                   "--retry --sender %s --system member '*' CODE"),
                 shown, shell_word(shown[0] != '\0' ? shown : "*").text);
    }
    return named;
}

void
issuer_find(struct import_run *run, const struct profile *source, enum issuer_naming naming,
            struct view text)
{
    struct issuer *issuer = &run->issuer;
    issuer->doubt[0] = '\0';
    issuer->member = json_array_get(codemap_members(run->o->map), 0);
    run->sender.clinic = NULL;
    issuer->is_sole = !issuer_hosts_clinics(run->o);
    issuer->sender[0] = '\0';
    if (run->o->live || is_document(run)) {
        char names[3][sizeof issuer->sender / 3];
        for (size_t i = 0; i < 3; i++) {
            text_show(run->sender.names[i], names[i], sizeof names[i]);
        }
        snprintf(issuer->sender, sizeof issuer->sender, "%.79s|%.79s|%.79s", names[0], names[1],
                 names[2]);
    }
    if (!issuer->is_sole) {
        issuer->member = choose(run, source, naming, text_trim(text));
    }

    issuer->clinic =
        clinic_of(run->o, issuer->member == NULL ? caller_of(run->o) : issuer->member);
    run->sender.clinic = issuer->clinic;
    run->sender.source = issuer->clinic == NULL || source == NULL ? NULL : source->name;
}
