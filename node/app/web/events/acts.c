#include "node/app/web/events/acts.h"

#include "proto/base.h"

/* A row also names the acts that continue it after a slash or a blank.  The longest row wins.
 */
static const struct {
    const char *act, *words;
} acts[] = {{"POST /login", N_("Signing in with a token")},
            {"POST /login/password", N_("Signing in with a password")},
            {"POST /login/password/change", N_("Changing a password")},
            {"POST /login/invitation", N_("Setting a password by invitation")},
            {"POST /login/invitation/next", N_("Setting a password by invitation")},
            {"GET /login/proxy", N_("Single sign-on")},
            {"POST /logout", N_("Signing out")},
            {"POST /lookup", N_("Looking up a patient")},
            {"POST /take", N_("Deciding on an order")},
            {"POST /outcome", N_("Deciding on an order")},
            {"POST /doubt", N_("Disputing a result")},
            {"POST /corrections", N_("Reading a correction")},
            {"POST /access/patient", N_("Opening a patient's rights")},
            {"POST /access/patient out", N_("Recording a refusal to share")},
            {"POST /access/patient in", N_("Recording consent to share again")},
            {"POST /access/patient/grant", N_("Granting access to restricted reports")},
            {"POST /access/patient/revoke", N_("Revoking a grant")},
            {"POST /access/emergencies", N_("Reviewing emergency accesses")},
            {"POST /erase", N_("Previewing an erasure")},
            {"POST /erase erase", N_("Erasing a patient's data")},
            {"POST /recalls", N_("Recording that a physician was told")},
            {"POST /recalls called", N_("Recording a telephone call")},
            {"POST /doubts", N_("Confirming a disputed result")},
            {"POST /todo", N_("Noting a task")},
            {"task noted", N_("Noting a task")},
            {"POST /todo/answers", N_("Changing the code map")},
            {"POST /todo/mappings", N_("Applying changed mappings to published reports")},
            {"POST /todo/limits", N_("Raising a token's limit")},
            {"POST /todo/requests", N_("Confirming patients' earlier requests")},
            {"POST /todo/contradictions", N_("Ending the alarm of a document")},
            {"POST /todo/cancelled", N_("Deleting a cancelled list of members")},
            {"POST /todo/departments", N_("Changing the table of departments")},
            {"POST /quarantine drop", N_("Deleting waiting messages")},
            {"POST /quarantine", N_("Retrying waiting messages")},
            {"POST /codes", N_("Changing the code map")},
            {"POST /dictionary", N_("Changing the order dictionary")},
            {"POST /setup/results", N_("Uploading results")},
            {"POST /setup/patients", N_("Uploading a patient table")},
            {"POST /setup/test", N_("Testing a connection")},
            {"POST /network", N_("Testing a connection")},
            {"POST /sources", N_("Setting up a source")},
            {"POST /sources/draft confirm", N_("Saving a source")},
            {"POST /sources/act results", N_("Uploading results")},
            {"POST /sources/act patients", N_("Uploading a patient table")},
            {"POST /sources/act token", N_("Creating a token")},
            {"POST /sources/act read", N_("Reading a source now")},
            {"POST /sources/act keep", N_("Keeping vanished reports")},
            {"POST /sources/act withdraw", N_("Withdrawing vanished reports")},
            {"POST /sources/act dismiss", N_("Dismissing the task about old files")},
            {"POST /sources/act remove", N_("Removing a source")},
            {"POST /tokens create", N_("Creating a token")},
            {"POST /tokens invite", N_("Inviting a person, or changing roles")},
            {"POST /tokens again", N_("Inviting a person, or changing roles")},
            {"POST /tokens physicians", N_("Inviting a person, or changing roles")},
            {"POST /tokens extend", N_("Extending a token")},
            {"POST /tokens revoke", N_("Revoking a token")},
            {"POST /tokens search", N_("Searching the tokens")},
            {"token created", N_("Creating a token")},
            {"token invited", N_("Inviting a person, or changing roles")},
            {"token changed", N_("Changing a token")},
            {"token revoked", N_("Revoking a token")},
            {"roles proposed", N_("Proposing a change of roles")},
            {"level set", N_("Changing the level of sign-in")},
            {"POST /today", N_("Working on typed reports")},
            {"POST /today/print", N_("Printing a report")},
            {"POST /reports", N_("Printing a report")},
            {"POST /drive", N_("Exchanging a USB drive")},
            {"POST /affairs", N_("Changing a form or table of medical affairs")},
            {"POST /commission", N_("Changing a form or table of the commission")},
            {"POST /govern", N_("Governing the network")},
            {"POST /govern/do sign", N_("Signing a draft")},
            {"POST /govern/do publish", N_("Publishing a draft")},
            {"POST /verify", N_("Checking evidence")},
            {"POST /events", N_("Searching the event log")},
            {"POST /api/v1", N_("A call of another system")},
            {"POST /fhir", N_("A call of another system")},
            {"POST /cds-services", N_("A call of another system")}};

const char *
act_words(const char *act)
{
    const char *words = NULL;
    size_t longest = 0;
    for (size_t i = 0; i < sizeof acts / sizeof *acts; i++) {
        const size_t count = strlen(acts[i].act);
        const bool fits =
            strncmp(act, acts[i].act, count) == 0 && strchr("/ ", act[count]) != NULL;
        if (fits && count > longest) {
            longest = count;
            words = acts[i].words;
        }
    }

    if (words != NULL) {
        return _(words);
    }
    if (text_begins(text_view(act), "GET ")) {
        return _("Opening a page or a download");
    }
    return text_begins(text_view(act), "POST ") ? _("Sending a form")
                                                : _("A command on the server");
}
