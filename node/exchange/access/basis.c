#include "node/exchange/access/basis.h"

#include "proto/base.h"

#include "crypto/token.h"
#include "proto/list.h"

enum { CLOCKS_DIFFER_S = 600 };

static const struct term {
    const char *name, *words;
} kinds[] = {{"", NULL},
             {"consent", N_("the patient's consent")},
             {"treatment", N_("treatment under the network's agreement")},
             {"emergency", N_("emergency, without consent")},
             {"correction", N_("automatic fetch of a corrected result")}},
  hows[] = {{"", NULL},
            {"written", N_("signed on paper")},
            {"electronic", N_("given electronically")},
            {"oral", N_("given orally")},
            {"guardian", N_("given by a guardian")}};

const char *
basis_kind_name(uint32_t kind)
{
    return kind <= BASIS_CORRECTION ? kinds[kind].name : "";
}

const char *
basis_kind_words(uint32_t kind)
{
    return basis_kind_name(kind)[0] == '\0' ? "" : _(kinds[kind].words);
}

const char *
basis_how_name(uint32_t how)
{
    return how <= BASIS_GUARDIAN ? hows[how].name : "";
}

const char *
basis_how_words(uint32_t how)
{
    return basis_how_name(how)[0] == '\0' ? "" : _(hows[how].words);
}

static unsigned
number_of(const struct term *terms, unsigned last, const char *name)
{
    while (last > 0 && strcmp(terms[last].name, name) != 0) {
        last--;
    }
    return last;
}

enum basis_kind
basis_kind_named(const char *name)
{
    return (enum basis_kind)number_of(kinds, BASIS_EMERGENCY, name);
}

enum basis_how
basis_how_named(const char *name)
{
    return (enum basis_how)number_of(hows, BASIS_GUARDIAN, name);
}

/* ---- what a caller states ---- */

static bool
complain(struct basis_fault *fault, const char *option, const char *why)
{
    fault->option = option;
    snprintf(fault->why, sizeof fault->why, "%s", why);
    return false;
}

bool
basis_read(const json_t *args, int64_t now_s, struct basis *out, struct basis_fault *fault)
{
    const char *kind = json_text(args, "basis"), *how = json_text(args, "consent_how");
    const bool timed = json_is_integer(json_object_get(args, "consent_at"));
    *out = (struct basis){.kind = basis_kind_named(kind),
                          .how = basis_how_named(how),
                          .consent_s = json_number(args, "consent_at"),
                          .reason = json_text(args, "emergency_reason")};
    const bool consent = out->kind == BASIS_CONSENT, emergency = out->kind == BASIS_EMERGENCY;
    if (kind[0] != '\0' && out->kind == BASIS_NONE) {
        return complain(fault, "--basis", _("is consent, treatment or emergency"));
    }
    if (!consent && (how[0] != '\0' || timed)) {
        return complain(fault, timed ? "--consent-at" : "--consent-how",
                        _("belongs to the basis consent"));
    }
    if (!emergency && out->reason[0] != '\0') {
        return complain(fault, "--emergency-reason", _("belongs to the basis emergency"));
    }
    if (consent && out->how == BASIS_HOW_NONE) {
        return complain(fault, "--consent-how",
                        _("must say how the consent was given: written, electronic, oral or "
                          "guardian"));
    }
    if (consent && (out->consent_s <= 0 || out->consent_s > now_s + CLOCKS_DIFFER_S)) {
        return complain(fault, "--consent-at",
                        _("must say when the consent was given, and cannot be in the future"));
    }
    if (emergency && (text_trim(text_view(out->reason)).count == 0 ||
                      strlen(out->reason) > BASIS_REASON_BYTES_MAX)) {
        return complain(fault, "--emergency-reason",
                        _("must say why the patient cannot consent, in at most 500 bytes"));
    }
    return true;
}

/* ---- what the logs record ---- */

struct basis_logged
basis_log(const struct basis *basis, const uint8_t reason_hash[SHORT_HASH_BYTES], bool named)
{
    Hr__Basis message = HR__BASIS__INIT;
    uint16_t day = 0;
    message.kind = basis->kind;
    message.how = basis->how;
    message.named = named;
    if (basis->kind == BASIS_CONSENT &&
        token_day_of_ms(basis->consent_s * 1000, &day) == STATUS_OK) {
        message.day = day;
    }
    if (basis->kind == BASIS_EMERGENCY) {
        message.reason =
            (ProtobufCBinaryData){SHORT_HASH_BYTES, (uint8_t *)(uintptr_t)reason_hash};
    }
    return basis_copy(&message);
}

struct basis_logged
basis_copy(const Hr__Basis *stated)
{
    struct basis_logged logged = {.message = HR__BASIS__INIT};
    if (stated == NULL) {
        return logged;
    }
    logged.message.kind = stated->kind;
    logged.message.how = stated->how;
    logged.message.day = stated->day;
    logged.message.named = stated->named;
    if (stated->reason.len == SHORT_HASH_BYTES) {
        logged.message.reason.len = SHORT_HASH_BYTES;
        memcpy(logged.reason, stated->reason.data, SHORT_HASH_BYTES);
    }
    return logged;
}

Hr__Basis *
basis_field(struct basis_logged *logged)
{
    logged->message.reason.data = logged->reason;
    return logged->message.kind == BASIS_NONE && !logged->message.named ? NULL
                                                                        : &logged->message;
}

/* ---- what the policy demands ---- */

bool
basis_is_accepted(const struct charter_settings *policy, uint32_t kind)
{
    const bool listed =
        policy->basis_count == 0 ||
        list_has_text(policy->bases, policy->basis_count, basis_kind_name(kind));
    return listed && basis_kind_name(kind)[0] != '\0';
}

static bool
demands(const struct charter_settings *policy)
{
    return policy->basis_required || policy->user_required || policy->basis_count > 0;
}

enum basis_denial
basis_judge(const struct charter_settings *policy, const Hr__Basis *stated)
{
    const uint32_t kind = stated == NULL ? BASIS_NONE : stated->kind;
    if (!demands(policy) || kind == BASIS_CORRECTION) {
        return BASIS_ALLOWED;
    }
    if (kind == BASIS_NONE && policy->basis_required) {
        return BASIS_MISSING;
    }
    if (kind != BASIS_NONE && !basis_is_accepted(policy, kind)) {
        return BASIS_NOT_ACCEPTED;
    }

    bool user_named = stated != NULL && stated->named;
    if (policy->user_required && !user_named) {
        return BASIS_NO_USER;
    }
    return BASIS_ALLOWED;
}

bool
basis_only_corrections(const struct charter_settings *policy, const Hr__Basis *stated)
{
    return demands(policy) && stated != NULL && stated->kind == BASIS_CORRECTION;
}

void
basis_explain(const struct charter_settings *policy, enum basis_denial denial,
              struct basis_fault *out)
{
    char names[64] = "";
    size_t used = 0;
    for (uint32_t kind = BASIS_CONSENT; kind <= BASIS_EMERGENCY; kind++) {
        if (basis_is_accepted(policy, kind)) {
            used += (size_t)snprintf(names + used, sizeof names - used, "%s%s",
                                     used == 0 ? "" : ", ", kinds[kind].name);
        }
    }
    if (denial == BASIS_NO_USER) {
        (void)complain(out, "--person",
                       _("is required by the network's policy, so nothing was looked up; name "
                         "the user who asks"));
        return;
    }

    out->option = "--basis";
    snprintf(
        out->why, sizeof out->why,
        denial == BASIS_MISSING
            ? _("is required by the network's policy, so nothing was looked up; it accepts: "
                "%s")
            : _("is not accepted by the network's policy, so nothing was looked up; it "
                "accepts: %s"),
        names);
}
