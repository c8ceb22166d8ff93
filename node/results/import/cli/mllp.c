/* import/cli/mllp.c: huren mllp takes what the laboratory system releases.
 *
 * It is a process of its own, which `huren serve` starts, so that nothing that a sender writes
 * reaches the process with the keys before it was read and bounded here.  Messages go the way
 * of `huren import`.  A sender hears AA only after the commit that holds its results.  If
 * something dies in between, or there is no room, its connection is reset, and it sends again
 * (INTERFACES 1.4). */
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "node/core/commands/caller.h"
#include "node/core/commands/listener.h"
#include "node/core/commands/output.h"
#include "node/core/commands/short_form.h"
#include "node/core/home/file_io.h"
#include "node/results/clinical/span.h"
#include "node/results/import/cli/importer_state.h"
#include "node/results/import/cli/ingest.h"
#include "node/results/import/cli/senders.h"
#include "node/results/import/mllp.h"
#include "node/results/import/reader_io.h"
#include "proto/hl7/hl7ack.h"
#include "proto/hl7/hl7v2.h"
#include "proto/memory.h"
#include "proto/text.h"
#include "proto/words.h"

cli_run cmd_mllp;

enum {
    TURN_MS = 1000,
    REASON_CHARS = 600,
    HEADER_BYTES_MAX = 4096,
    ERROR_MISSING = 101,
    ERROR_TYPE = 200,
    ERROR_OTHER = 207
};

struct receiver {
    struct cli *cli;
    const struct config *config;
    struct mllp_server *server;
    struct ingest ingest; /* of the group of messages that is being answered */
    struct senders senders;
    uint64_t answers;
};

/* What becomes of a message, from good to bad. */
enum verdict { VERDICT_AA, VERDICT_AE };

struct taken {
    struct importer *importer;
    struct view raw;
    char name[MLLP_FROM_CHARS + sizeof IMPORTER_LIVE]; /* by which the quarantine has it */
    struct codemap_sender sender;
    uint8_t *header; /* its first line in UTF-8, malloced */
    size_t header_count;
    enum charset charset;
    struct hl7_delimiters d;
    struct hl7_segment msh;
    uint32_t given, told; /* reports, and those of which is known what became of them */
    bool kept;            /* it is on its way to the quarantine */
    bool is_answer;       /* it gets none: two nodes must not answer each other for ever */
    bool to_import;
    enum status status; /* of reading it */
    bool stored;
    enum verdict verdict;
    struct hl7_ack ack;
    char segment[4], reason[REASON_CHARS];
};

static void
judge(struct taken *t, enum verdict verdict, uint32_t error, const char *reason)
{
    if (verdict > t->verdict || (verdict == t->verdict && t->reason[0] == '\0')) {
        t->verdict = verdict;
        t->ack.error = error;
        t->segment[0] = '\0';
        snprintf(t->reason, sizeof t->reason, "%s", reason == NULL ? "" : reason);
    }
}

/* ---- what import says of a message ---------------------------------------------- */

static void
on_told(void *user, const struct record_result *result)
{
    struct taken *t = user;
    t->told++;
    if (result->outcome == RECORD_REFUSED) {
        judge(t, VERDICT_AE, ERROR_OTHER, result->reason);
    } else if (result->outcome == RECORD_MERGED) {
        judge(t, VERDICT_AA, 0, _("a person has to say whose this result is"));
    } else {
        judge(t, VERDICT_AA, 0, result->reason); /* a contradiction, for example */
    }
    t->kept = t->kept || result->quarantined;
}

static enum status
on_report(void *user, const struct imported *n)
{
    struct taken *t = user;
    enum status st = STATUS_OK;
    if (n->waits || n->lacking) {
        judge(t, n->lacking ? VERDICT_AE : VERDICT_AA, n->lacking ? ERROR_MISSING : 0,
              n->action_reason);
        t->kept = true;
        st = importer_keep(t->importer, n);
    } else if (n->action == IMPORT_HOLD) {
        judge(t, VERDICT_AA, 0, n->action_reason); /* so that who tests a sender sees it */
    }
    /* If a person has to decide it, or nobody knows yet whose it is. */
    t->kept = t->kept || n->action == IMPORT_MERGE || n->unnamed;
    t->given++;
    importer_tell(t->importer, on_told, t);
    return st == STATUS_OK ? importer_report(t->importer, n) : st;
}

static enum status
on_problem(void *user, const struct problem *p)
{
    struct taken *t = user;
    bool of_header = strcmp(p->segment, "MSH") == 0;
    bool of_type = of_header && p->field == 9;
    /* ADT is read for merges of patients, so what holds none is welcome, too. */
    bool foreign = p->kind == PROBLEM_IGNORED && of_type &&
                   !text_is_nocase(hl7_value(&t->d, &t->msh, 9, 1), "ADT");
    if (p->kind == PROBLEM_REFUSED && p->waits_for == IMPORT_WAIT_REST) {
        judge(t, VERDICT_AA, 0, p->reason);
    } else if (p->kind == PROBLEM_REFUSED || foreign) {
        char line[REASON_CHARS];
        struct problem only = *p;
        only.record = 0; /* the number of the message in its frame */
        problem_describe(&only, line, sizeof line);
        judge(t, VERDICT_AE, of_type ? ERROR_TYPE : ERROR_OTHER, line);
        if (strcmp(t->reason, line) == 0) { /* else another problem is answered */
            memcpy(t->segment, p->segment, sizeof t->segment);
            t->ack.number = p->segment_number;
            t->ack.field = p->field;
        }
    }
    return importer_problem(t->importer, p);
}

/* ---- one message ---------------------------------------------------------------- */

/* Find the header of the first message, and decode it.  False: there is none. */
static bool
read_header(const struct import_options *o, struct taken *t)
{
    struct hl7_batch batch;
    struct hl7_record record;
    const char *why;
    hl7_batch_begin(&batch, t->raw);
    do {
        if (!hl7_batch_next(&batch, &record)) {
            return false;
        }
    } while (record.kind != HL7_RECORD_MESSAGE);
    struct view line = record.raw;
    line.count = line.count < HEADER_BYTES_MAX ? line.count : HEADER_BYTES_MAX;
    line.count = span_before_any(line, "\r|\n");
    t->charset = import_charset(o, record.raw);
    t->header = xmalloc(3 * line.count + 1);
    if (!charset_decode_as(t->charset, line, t->header, &t->header_count)) {
        for (size_t i = 0; i < line.count;
             i++) { /* what is left can be compared all the same */
            t->header[i] = line.bytes[i] < 0x80 ? line.bytes[i] : '?';
        }
        t->header_count = line.count;
    }
    struct hl7_cursor cursor;
    struct view header = {t->header, t->header_count};
    if (hl7_read_delimiters(header, &t->d, &why) != STATUS_OK) {
        return false;
    }
    hl7_begin(&cursor, header, &t->d);
    return hl7_next_segment(&cursor, &t->msh);
}

static struct import_options
options_of(const struct receiver *r, const struct mllp_message *m)
{
    struct import_options o = r->ingest.options;
    o.sender = m->from;
    o.live = true;
    return o;
}

/* Look at a message as far as its answer needs it, whatever becomes of it then. */
static void
open_message(const struct receiver *r, const struct mllp_message *m, struct taken *t)
{
    const struct import_options o = options_of(r, m);
    *t = (struct taken){.raw = {m->frame.bytes, m->frame.count}};
    bool may_read = reader_begin(r->cli->home, READER_HEADER, t->raw);
    t->msh.text = text_view("");
    snprintf(t->name, sizeof t->name, IMPORTER_LIVE "%s", m->from);
    if (!may_read) {
        judge(t, VERDICT_AE, ERROR_OTHER, reader_refusal());
        t->kept = true;
    } else if (charset_is_wide(t->raw)) {
        judge(t, VERDICT_AE, ERROR_OTHER,
              _("is in UTF-16, which cannot be sent by MLLP; send it in UTF-8 or GB 18030"));
    } else if (!read_header(&o, t)) {
        judge(t, VERDICT_AE, ERROR_OTHER,
              _("is not an HL7 message: it does not begin with MSH"));
    } else if (m->frame.cut) {
        judge(t, VERDICT_AE, ERROR_OTHER,
              _("is larger than a message may be (16 MiB); send it without its files"));
    } else {
        t->is_answer = text_is_nocase(hl7_value(&t->d, &t->msh, 9, 1), "ACK");
        t->to_import = !t->is_answer;
    }
    reader_end();
    t->sender =
        (struct codemap_sender){.names = {hl7_value(&t->d, &t->msh, 3, 1),
                                          hl7_value(&t->d, &t->msh, 4, 1), text_view(m->from)}};
}

/* ---- the answer ----------------------------------------------------------------- */

/* Does the sender want this kind of answer?  Senders fill in MSH-15 and 16 in every way and
 * mostly want one answer, so what they say counts only where the code map says so. */
static bool
is_wanted(const struct receiver *r, const struct taken *t, uint32_t field)
{
    const char *meaning =
        codemap_field(r->ingest.options.map, &t->sender, field == 15 ? "MSH-15" : "MSH-16",
                      hl7_value(&t->d, &t->msh, field, 1));
    struct view v = text_view(meaning == NULL ? (field == 15 ? "NE" : "AL") : meaning);
    return text_is_nocase(v, "ER")   ? t->verdict != VERDICT_AA
           : text_is_nocase(v, "SU") ? t->verdict == VERDICT_AA
                                     : !text_is_nocase(v, "NE");
}

static void
add_answer(struct receiver *r, struct taken *t, const char *code, struct mllp_message *m)
{
    char id[32], at[40];
    uint8_t text[HL7_ACK_BYTES_MAX];
    time_t now = time(NULL), local = now + r->config->zone_min * 60;
    int32_t zone = r->config->zone_min < 0 ? -r->config->zone_min : r->config->zone_min;
    struct tm tm;
    size_t n = gmtime_r(&local, &tm) == NULL ? 0 : strftime(at, sizeof at, "%Y%m%d%H%M%S", &tm);
    snprintf(at + n, sizeof at - n, "%c%02d%02d", r->config->zone_min < 0 ? '-' : '+',
             (int)(zone / 60), (int)(zone % 60));
    snprintf(id, sizeof id, "H%llX%llX", (unsigned long long)now,
             (unsigned long long)r->answers++);
    t->ack.code = code;
    t->ack.id = id;
    t->ack.time = at;
    t->ack.text = t->reason;
    t->ack.segment = t->segment;
    size_t count = hl7_ack_write((struct view){t->header, t->header_count}, &t->ack, text);
    uint8_t *to = xrealloc(m->answer, m->answer_count + 4 * count + 3);
    m->answer = to;
    if (m->answer_count >
        0) { /* the answer before ends its frame, and this one begins another */
        to[m->answer_count++] = MLLP_END;
        to[m->answer_count++] = '\r';
        to[m->answer_count++] = MLLP_BEGIN;
    }
    m->answer_count +=
        charset_encode(t->charset, (struct view){text, count}, to + m->answer_count);
}

static void
answer(struct receiver *r, struct taken *t, struct mllp_message *m)
{
    static const char *const codes[][2] = {{"CA", "AA"}, {"CE", "AE"}};
    m->lost = !t->stored && !t->is_answer;
    for (uint32_t i = 0; i < 2 && !m->lost && !t->is_answer; i++) {
        if (is_wanted(r, t, 15 + i)) {
            add_answer(r, t, codes[t->verdict][i], m);
        }
    }
    free(t->header);
}

/* ---- a group of messages -------------------------------------------------------- */

/* Log what went wrong first.  How full a disk is changes all the time, so lines that are the
 * same up to a number are the same. */
static void
say_trouble(const char *text)
{
    char line[REASON_CHARS];
    snprintf(line, sizeof line, "%.*s", (int)strcspn(text, "\n"), text);
    if (line[0] != '\0') {
        output_log_once(line, strcspn(line, "0123456789"));
    }
}

static void
say_of_sender(const char *line)
{
    output_log_once(line, strlen(line));
}

static void
import_group(struct receiver *r, const struct mllp_message *list, struct taken *taken,
             size_t count)
{
    struct importer *im = r->ingest.importer;
    bool ok = im != NULL;
    for (size_t i = 0; i < count; i++) {
        struct taken *t = &taken[i];
        struct import_counts counts;
        const struct import_options o = options_of(r, &list[i]);
        const struct import_handler handler = {t, on_report, on_problem, NULL};
        t->importer = im;
        if (!ok && (t->to_import || t->kept)) {
            t->status = STATUS_UNAVAILABLE;
        } else if (t->to_import) {
            t->status = reader_import(r->cli->home, &o, t->name, t->raw, &handler, &counts);
        } else if (t->kept) {
            t->status = importer_keep(
                im, &(struct imported){.file = t->name, .record = 1, .raw = t->raw});
        }
    }
    (void)!(ok && importer_flush(im)); /* im->lost tells whether all was stored. */
}

/* Read and store these messages in one commit, and note which are stored.  r->ingest stays open
 * for their acknowledgements. */
static void
store_group(struct receiver *r, struct cli *cli, const struct mllp_message *list,
            struct taken *taken, size_t count)
{
    ingest_end(&r->ingest);
    const bool ready = ingest_begin(&r->ingest, cli, INGEST_STREAM);
    for (size_t i = 0; i < count; i++) {
        open_message(r, &list[i], &taken[i]);
    }
    import_group(r, list, taken, count);
    for (size_t i = 0; i < count; i++) {
        struct taken *t = &taken[i];
        t->stored = t->status == STATUS_OK && t->told == t->given &&
                    !(t->kept && (!ready || r->ingest.importer->lost));
    }
}

/* What is not stored comes again, and counts then. */
static void
note_sender(struct receiver *r, const struct taken *t, const struct mllp_message *m)
{
    char where[24] = "";
    static const char signs[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789";
    if (t->segment[0] != '\0' && t->segment[strspn(t->segment, signs)] == '\0') {
        snprintf(where, sizeof where, "%s-%u", t->segment, (unsigned)t->ack.field);
    }
    if (t->stored && !t->is_answer) {
        senders_note(&r->senders, m->from, t->verdict == VERDICT_AA ? NULL : where,
                     (int64_t)time(NULL));
    }
}

static void
take_group(void *ctx, struct mllp_message *list, size_t count)
{
    struct receiver *r = ctx;
    struct page errors = {0};
    struct taken *taken = xcalloc(count, sizeof *taken);
    struct cli cli = *r->cli;
    cli.err = short_form_stream(&errors);
    store_group(r, &cli, list, taken, count);
    for (size_t i = 0; i < count; i++) {
        /* One message that cannot be stored must not hold up those that came with it. */
        if (!taken[i].stored && count > 1) {
            free(taken[i].header);
            store_group(r, &cli, &list[i], &taken[i], 1);
        }
        note_sender(r, &taken[i], &list[i]);
        answer(r, &taken[i], &list[i]);
    }
    ingest_end(&r->ingest);
    (void)fclose(cli.err);
    say_trouble(page_take(&errors));
    free(errors.bytes);
    free(taken);
}

/* ---- the process ---------------------------------------------------------------- */

static void
nothing(void)
{
}

/* The path of a file that the configuration names relative to the home; NULL: it names none. */
static const char *
path_of(const struct cli *cli, const char *name, char path[FILE_PATH_CHARS_MAX])
{
    char base[FILE_PATH_CHARS_MAX];
    snprintf(base, sizeof base, "%s/config.yaml", cli->home);
    return name[0] == '\0' ? NULL : file_beside(base, name, path) ? path : name;
}

static int
listen_and_take(struct cli *cli, const struct config *config, const char *address)
{
    struct receiver r = {.cli = cli, .config = config, .senders = {.say = output_log}};
    char error[LIVE_ERROR_CHARS], paths[3][FILE_PATH_CHARS_MAX];
    const struct mllp_options options = {
        .address = address,
        .senders = config->mllp_senders,
        .sender_count = config->mllp_sender_count,
        .tls = {path_of(cli, config->mllp_certificate, paths[0]),
                path_of(cli, config->mllp_key, paths[1]),
                path_of(cli, config->mllp_clients, paths[2])},
        .take = take_group,
        .say = say_of_sender,
        .ctx = &r};
    if (!ingest_load(cli)) {
        return CLI_TROUBLE;
    }
    if (mllp_server_open(&options, &r.server, error) != STATUS_OK) {
        return cli_error(cli, CLI_TROUBLE, "%s", error);
    }
    (void)call_run_shown(cli, "listening",
                         json_pack("{s:s}", "mllp", mllp_server_address(r.server)), NULL, NULL);
    cli_print(cli, "%s\n", mllp_server_address(r.server));
    fflush(cli->out);
    while (door_is_open()) {
        mllp_server_turn(r.server, TURN_MS);
        senders_turn(&r.senders, (int64_t)time(NULL));
    }
    mllp_server_close(r.server);
    return CLI_YES;
}

static const char *
address_of(const struct config *c)
{
    return c->mllp;
}

static const char *
certificate_of(const struct config *c)
{
    return c->mllp_certificate;
}

static const char *
key_of(const struct config *c)
{
    return c->mllp_key;
}

int
cmd_mllp(struct cli *cli, int argc, char **argv)
{
    /* It never opens the home, and waits for its owner however long that takes. */
    static struct caller_turns turns = {.leave = nothing, .enter = nothing};
    static const struct door door = {"--listen",
                                     address_of,
                                     N_("config.yaml of this data directory names no address: "
                                        "add mllp: 127.0.0.1:2575, or give "
                                        "--listen"),
                                     &turns,
                                     certificate_of,
                                     key_of,
                                     NULL,
                                     listen_and_take};
    return door_run(cli, &door, argc, argv);
}
