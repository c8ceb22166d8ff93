#include "node/core/commands/reasons.h"

#include <stdio.h>
#include <string.h>

#include "proto/text.h"
#include "proto/words.h"

enum { WORDS_CHARS = 2048 };

/* A value may be a status, which has its own words.  What stands behind a "|" is for who types
 * commands, and not shown on pages. */
static const char *const words[CALL_REASON_COUNT] = {
    [CALL_NO_MEMORY] = N_("out of memory: the answer may be incomplete"),
    [CALL_TOO_LARGE] = N_("the answer is too large for one call"),
    [CALL_UNKNOWN] =
        N_("this daemon does not know what is asked; it may be older than the command: "
           "restart it"),
    [CALL_HANGS] =
        N_("the daemon has not answered for {seconds} seconds: it may be stopped, or its "
           "disk very slow; waiting for it"),
    [CALL_NAME_NETWORK] = N_("name the network|: --network NET; huren status lists them"),
    [CALL_STORE] = N_("reading or writing the store: {why}"),
    [CALL_IN_NO_NETWORK] = N_("this data directory is in no network; ask the authority for an "
                              "invitation, and answer it with huren join"),
    [CALL_OTHER_NETWORK] = N_("this data directory is not in the network {network}; huren "
                              "status lists its networks, and huren join adds one"),
    [CALL_NO_CHARTER] = N_("this data directory has no charter and network key yet"),
    [CALL_OUTSIDE] = N_("{why}"),
    [CALL_FILE_COUNT] = N_("name 1 to {most} files"),
    [CALL_FILE_REFUSED] = N_("{file}: {why}; nothing was adopted"),
    [CALL_SEVERAL_NETWORKS] = N_("these files are of several networks ({network}, {other}): "
                                 "adopt them one network at a time"),
    [CALL_NOT_ADOPTED] = N_("nothing was adopted: {why}"),
    [CALL_NO_QUALITY] = N_("no quality document was adopted yet"),
    [CALL_ENDED] = N_("the daemon ended before it was done"),
    [CALL_NO_LOG] = N_("no such log; name pub, exch, or a log that is held here"),
    [CALL_LOG] = N_("{log}: {why}"),
    [CALL_NO_HEAD] = N_("{log} has no signed head yet ({why})"),
    [CALL_NOT_COVERED] = N_("no signed head covers entry {index} of {log}"),
    [CALL_NO_FORK] = N_("{log}: no fork of it is known here that can be proven"),
    [CALL_NO_COPY] = N_("no entry of {log} is held here"),
    [CALL_LOG_STAYS] =
        N_("refused: {log} stays; only results of another member can be dropped, "
           "in a log that the members document does not name or that is known by its digests"),
    [CALL_OUTCOME_UNKNOWN] = N_("say recognized, repeated, undone or read"),
    [CALL_NOTE_TOO_LONG] = N_("the note is longer than {most} bytes"),
    [CALL_CODE_UNKNOWN] =
        N_("a code that no regulation has, or too many|; huren help outcome lists them"),
    [CALL_CODE_NEEDLESS] = N_("codes are reasons to repeat; a recognized result needs none"),
    [CALL_CODE_MISSING] =
        N_("the rules of this decision want a reason for the repeat, so nothing was logged; "
           "they accept {codes}|: --code CODE; --anyway logs it without"),
    [CALL_CODE_REJECTED] =
        N_("the rules of this decision do not accept this reason, so nothing was logged; they "
           "accept {codes}|; --anyway logs it all the same"),
    [CALL_NOTE_MISSING] = N_("this reason needs a note, so nothing was logged|: --note TEXT; "
                             "--anyway logs it without"),
    [CALL_NOT_SIGNED_FOR] =
        N_("the rules of this decision want a physician of a higher title to sign for the "
           "repeat, so nothing was logged|: --title TITLE; --anyway logs it without"),
    [CALL_SAMPLE] = N_("the sample: {why}"),
    [CALL_OPTION] = N_("{option} {why}"),
    [CALL_NO_DECISION] =
        N_("this data directory has logged no such decision|; huren lookup prints their names"),
    [CALL_NOTHING_RECOGNIZED] =
        N_("that decision found no result, so there is none to recognize"),
    [CALL_OWN_RECOGNIZED] = N_("it is a result of this hospital itself: use it as always; only "
                               "those of others are recognized"),
    [CALL_OUTCOME_BEFORE] =
        N_("{what} was logged for this decision before; both stay in the log, this one counts"),
    [CALL_NOTHING_UNDONE] =
        N_("nothing was recorded for this decision, so there is nothing to undo"),
    [CALL_NOT_RECALLED] =
        N_("as far as this data directory knows, the result of that decision was "
           "neither corrected nor withdrawn"),
    [CALL_VALUE_CORRECTED] = N_("{item} was corrected by its issuer to {value}, so the earlier "
                                "value cannot be recognized|; look the patient up again"),
    [CALL_VALUE_CRITICAL] = N_("{item} was corrected by its issuer to {value}, treated as a "
                               "CRITICAL VALUE, so the earlier "
                               "value cannot be recognized; assess the patient"),
    [CALL_VALUE_WITHDRAWN] =
        N_("{item} was withdrawn by its issuer, so it cannot be recognized"),
    [CALL_REPORT_CORRECTED] =
        N_("the report with {item} was corrected by its issuer, so this version cannot be "
           "recognized|; look the patient up again for the new value"),
    [CALL_REPORT_RESTATED] =
        N_("the issuer has changed the report with {item}, and may be correcting it|; look the "
           "patient up again"),
    [CALL_REPORT_DISPUTED] = N_("the report with {item} was disputed after the look-up: "
                                "{doubt}|; look the patient up again"),
    [CALL_UNDONE_LATE] = N_("it was recorded more than a minute ago, and others count on it: "
                            "record what was done instead"),
    [CALL_NOT_LOGGED] = N_("it could not be written to the exchange log: {why}"),
    [CALL_NOT_ERASED] = N_("nothing was erased: {why}; erase it again then"),
    [CALL_ERASED_LATER] = N_("not all of it is erased yet: {why}; huren serve goes on with the "
                             "rest by itself"),
    [CALL_NO_NETWORK_KEY] =
        N_("the current key of {network} is not sealed to this hospital: send HOME/join to the "
           "authority, which enters it with \"huren network edit --join\""),
    [CALL_NOT_SIGNING] =
        N_("nothing is published or changed yet: {why}; repeat the import or command when "
           "huren status says signing"),
    [CALL_OLD_CHARTER] = N_(
        "nothing is published or changed yet: this data directory was restored, and members of "
        "{network} did not send it the present members document yet; "
        "repeat the import or command in a minute"),
    [CALL_NOT_STORED] = N_("nothing of this part was stored: {why}; import the file again"),
    [CALL_QUARANTINE] = N_("the quarantine: {why}"),
    [CALL_RECORD_SKIPPED] = N_("a record in quarantine is passed over: {why}"),
    [CALL_NOT_CHANGED] = N_("nothing was changed: {why}"),
    [CALL_NO_DAEMON] = N_("no daemon runs here: start huren serve, and let it contact the "
                          "witnesses. Use resume only if they cannot be reached"),
    [CALL_NOT_RESUMED] = N_("refused: {network}: {why}"),
    [CALL_NOT_RETIRED] = N_("refused: {log} need not be given up ({why}): only a log that "
                            "contradicts what was signed before is"),
    [CALL_NOTHING_HELD] = N_("this hospital holds no such report of this patient; reports that "
                             "are not held need no release"),
    [CALL_TOLD_LATER] = N_("{institution} is not connected: it is told as soon as it is"),
    [CALL_PATIENT_NUMBER] = N_("the patient's number {why}"),
    [CALL_NO_MEMBER] = N_("{institution} is no member of {network}; huren status lists them"),
    [CALL_RELEASE_OVER] = N_("the time until which it is released has passed"),
    [CALL_REPORT_TOO_LONG] = N_("the report's number is too long"),
    [CALL_FAILED] = N_("{what}: {why}"),
    [CALL_PAPER] = N_("a report on paper needs its hospital, the day of the examination, its "
                      "number, and what was examined"),
    [CALL_ITEM_COUNT] = N_("too many items: at most {most} in one look-up"),
    [CALL_NO_ITEM] = N_("the catalog has no item {item}|; huren catalog lists the items, and "
                        "--word searches them"),
    [CALL_NAME_PATIENT] = N_("name the patient|: --patient TYPE:VALUE"),
    [CALL_LOOKUP_NUMBER] =
        N_("the patient's number {why}|; results are published under RI, PP, "
           "HM, TW and RP numbers"),
    [CALL_NO_EVIDENCE] = N_("there is no result to make evidence of"),
    [CALL_EVIDENCE] = N_("the evidence: {why}"),
    [CALL_BROUGHT] = N_("what the patient brought is NOT VERIFIED: {why}"),
    [CALL_RECALLS_CUT] = N_("{count} more are not shown"),
    [CALL_DOUBT_REASON] = N_("say what is wrong with it: patient, value, images or other"),
    [CALL_DOUBT_NOTE] = N_("say in words what is wrong with it|: --note TEXT"),
    [CALL_DOUBT_NOTHING] =
        N_("that decision is about no result that a hospital gave, so there is "
           "nobody to tell"),
    [CALL_DOUBT_LATE] =
        N_("its issuer has corrected or withdrawn this result already: look it up again"),
    [CALL_DOUBT_OWN] =
        N_("this is a result of this hospital itself: correct it in the system that "
           "it came from, and import the correction"),
    [CALL_DOUBTED_BEFORE] = N_("this hospital has already disputed that result, and its issuer "
                               "has not answered yet|; huren doubt list shows it"),
    [CALL_DOUBTS_MANY] = N_("that hospital has too many open disputes from here, and accepts "
                            "no more until it has answered some: telephone it"),
    [CALL_NO_DOUBT] =
        N_("no such dispute waits for an answer; huren doubt list shows their names"),
    [CALL_NO_BUNDLE] = N_("this is not a file of \"huren bundle\""),
    [CALL_BUNDLE_SEALED] = N_("it is not sealed to this data directory"),
    [CALL_BUNDLE_CHANGED] = N_("it is for this data directory, but cannot be opened: its begin "
                               "is damaged, or it is sealed to a "
                               "key that this data directory has lost"),
    [CALL_IMAGES_NO_ARCHIVE] =
        N_("{who} has not connected its archive of images: ask there for them"),
    [CALL_IMAGES_SILENT] =
        N_("the archive of {who} does not answer: try again in a minute, or call there"),
    [CALL_IMAGES_DENIED] = N_("the archive of {who} refuses its own node: call there, its "
                              "password for the archive has to be corrected"),
    [CALL_IMAGES_NO_STUDY] =
        N_("{who} has these images no more, or not in its archive: call there"),
    [CALL_IMAGES_BROKEN] =
        N_("the archive of {who} gives no images that can be shown: call there"),
    [CALL_IMAGES_OTHER_PATIENT] =
        N_("NOT SHOWN: the archive of {who} has these images under another patient than the "
           "report. That hospital was told; call there before you rely on the report"),
    [CALL_IMAGES_UNCONFIRMED] =
        N_("NOT SHOWN: the PACS of {who} has these images, but no patient number, or name with "
           "date of birth, proves that they are this patient's: call there"),
    [CALL_IMAGES_FORBIDDEN] = N_(
        "{who} refuses the images: the network's policy requires an accepted legal basis or a "
        "named user; look up again with them"),
    [CALL_IMAGES_BUSY] = N_("too many images of {who} are under way: try again in a moment"),
    [CALL_IMAGES_CLOSED] =
        N_("these images were not used for 20 minutes: open them again from the result"),
    [CALL_IMAGES_NO_RESULT] =
        N_("{who} no longer gives this result, so its images are not shown: look up again"),
    [CALL_IMAGES_NO_NUMBER] =
        N_("the report of {who} does not say which images belong to it: ask there"),
    [CALL_IMAGES_NOT_LOOKED_UP] =
        N_("look up the patient again: images open for 20 minutes after a look-up"),
    [CALL_IMAGES_UNREACHABLE] =
        N_("{who} cannot be reached now: try again in a minute, or call there"),
    [CALL_IMAGES_OLD] =
        N_("{who} has an older program that shows no images: ask there for them"),
    [CALL_IMAGES_NO_OWN] =
        N_("images are copied into the archive of this hospital: connect it first, as huren "
           "help images says; its own images are there already"),
    [CALL_IMAGES_NOT_LOGGED] = N_("this could not be written to the exchange log, so nothing "
                                  "is shown: tell the operator of this node"),
    [CALL_BUNDLE_STORE] = N_("not all of it was stored: {why}; what was stored stays, run the "
                             "command again"),
    [CALL_BUNDLE_BUSY] =
        N_("another command works with bundles of this data directory: try again when it "
           "is done"),
};

/* The words of a reason in the user's language, with {NAME} where a value belongs. */
static const char *
reason_words(enum call_reason reason)
{
    return words[reason] == NULL ? call_reason_name(reason) : _(words[reason]);
}

const char *
reason_text(const char *name)
{
    enum call_reason reason = call_reason_find(name);
    return reason == CALL_REASON_COUNT ? name : reason_words(reason);
}

/* Write the value `name` of a note to out[0..cap). */
static void
value_text(const json_t *note, const char *name, char *out, size_t cap)
{
    const json_t *value = json_object_get(note, name);
    if (json_is_integer(value) && strcmp(name, "why") == 0) {
        snprintf(out, cap, "%s", status_text((enum status)json_integer_value(value)));
    } else if (json_is_integer(value)) {
        snprintf(out, cap, "%" JSON_INTEGER_FORMAT, json_integer_value(value));
    } else if (json_is_string(value) && json_string_length(value) > 0) {
        text_show(text_view(json_string_value(value)), out, cap);
    } else {
        snprintf(out, cap, "?");
    }
}

void
reason_print(struct cli *cli, struct view json)
{
    char line[WORDS_CHARS] = "", name[32];
    json_t *note = json_loadb((const char *)json.bytes, json.count, 0, NULL);
    enum call_reason reason = call_reason_find(json_text(note, "reason"));
    const char *from = reason == CALL_REASON_COUNT ? "{reason}" : reason_words(reason);
    size_t used = 0;
    while (*from != '\0' && used < sizeof line - 1) {
        if (*from == '|' && cli->bare && cli->json) { /* the rest is for a terminal */
            break;
        }
        if (*from == '|') {
            from++;
            continue;
        }
        size_t n = strcspn(from, "}");
        if (*from == '{' && from[n] == '}' && n - 1 < sizeof name) {
            snprintf(name, sizeof name, "%.*s", (int)(n - 1), from + 1);
            value_text(note, name, line + used, sizeof line - used);
            used += strlen(line + used);
            from += n + 1;
        } else {
            line[used++] = *from++;
        }
    }
    line[used] = '\0';
    json_decref(note);
    cli_error(cli, CLI_TROUBLE, "%s", line);
}
