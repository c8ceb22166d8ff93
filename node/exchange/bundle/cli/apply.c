/* bundle/cli/apply.c: applies bundles: lets the owner of the home ask the files.
 *
 * Files may come in any order, and again and again.  A file that begins behind what is here
 * waits in HOME/parked until another one has filled the gap. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "node/core/charter/later.h"
#include "node/core/commands/reasons.h"
#include "node/core/home/config.h"
#include "node/core/home/home_io.h"
#include "node/exchange/bundle/cli/apply.h"
#include "node/exchange/bundle/output_io.h"
#include "node/exchange/bundle/state.h"
#include "proto/list.h"
#include "proto/words.h"

enum {
    ANSWERS_BYTES_MAX = 160 * 1024 * 1024, /* more than one round of asks can bring */
    LETTERS_AT_ONCE = 512,                 /* in one call */
    LETTERS_BYTES_MAX = 16 * 1024 * 1024,
    BUSY_TRIES = 60,
    BUSY_WAIT_MS = 250,
    PARKED_MAX = 64
};

/* ---- talking ---- */

/* Answer the asks of the machine from the file. */
static enum status
answer_asks(struct bundle_input *in, struct bundle_contents *c, struct view asks,
            struct frame_queue *q)
{
    struct frame f;
    enum status st;
    while ((st = frame_next(&asks, &f)) == STATUS_OK) {
        st = bundle_contents_answer(c, &f, bundle_input_load, in, q);
        if (st != STATUS_OK) {
            return st;
        }
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

/* Let the owner ask until it has no more to ask.  *end is what it says then. */
static int
talk(struct run *r, struct bundle_input *in, struct bundle_contents *c, json_t **end)
{
    struct frame_queue q = {.bytes_max = ANSWERS_BYTES_MAX};
    uint64_t given = 0;
    int64_t shown_s = 0;
    json_int_t number = 0; /* 0: the owner is asked to begin */
    int code = CLI_YES;
    *end = NULL;
    bundle_count_lookups(r->caller, in->label.network, false);
    for (int busy = 0; code == CLI_YES && *end == NULL;) {
        struct bundle_answer a;
        struct view answers = frame_queue_view(&q);
        bool first = number == 0;
        code = bundle_call(r->caller, "bundle-talk",
                           json_pack("{s:s,s:I}", "network", in->label.network, "run", number),
                           &answers, first ? 0 : 1, &a);
        if (code != CLI_YES && strcmp(a.reason, "bundle_busy") == 0 && busy++ < BUSY_TRIES) {
            /* Another command took the place of one that was silent for long: begin again. */
            number = 0;
            frame_queue_drop(&q, answers.count);
            (void)nanosleep(&(struct timespec){0, BUSY_WAIT_MS * 1000000L}, NULL);
            code = CLI_YES;
        } else if (code != CLI_YES) {
            bundle_say_why(r->cli, &a, code);
        } else if (json_flag(a.data, "done")) {
            *end = json_incref(a.data);
        } else {
            bool idle = !first && answers.count == 0 && a.first.count == 0;
            number = json_number(a.data, "run");
            given += answers.count;
            bundle_progress(r->cli, in->label.maker, given, &shown_s);
            frame_queue_drop(&q, answers.count);
            enum status st =
                answer_asks(in, c, (struct view){a.first.bytes, a.first.count}, &q);
            if (st != STATUS_OK || idle) {
                code = cli_error(r->cli, CLI_TROUBLE, "%s",
                                 status_text(st == STATUS_OK ? STATUS_UNAVAILABLE : st));
            }
        }
        bundle_answer_free(&a);
    }
    bundle_progress_end(r->cli, &shown_s);
    frame_queue_free(&q);
    return code;
}

/* Pass on the policy documents for a later day.  The talk then fetches their lists. */
static int
offer_later(struct run *r, struct bundle_input *in, struct bundle_contents *c)
{
    struct view file;
    size_t at = 0;
    int code = CLI_YES;
    for (int i = 0; code == CLI_YES && i < LATER_POLICIES_MAX &&
                    bundle_contents_later(c, &at, bundle_input_load, in, &file);
         i++) {
        struct bundle_answer a;
        code = bundle_call(r->caller, "charter-offer",
                           json_pack("{s:s}", "network", in->label.network), &file, 1, &a);
        bundle_say_why(r->cli, &a, code);
        bundle_answer_free(&a);
    }
    return code;
}

/* Pass on what members say in this file of what they hold. */
static int
tell_states(struct run *r, struct bundle_input *in, struct bundle_contents *c,
            struct applied *f, bool *news)
{
    struct frame_queue q = {.bytes_max = ANSWERS_BYTES_MAX};
    struct bundle_answer a;
    for (size_t i = 0; i < bundle_contents_state_count(c); i++) {
        struct frame state;
        if (bundle_input_load(in, bundle_contents_state(c, i), &state) == STATUS_OK &&
            frame_queue_add(&q, &state) != STATUS_OK) {
            break;
        }
    }
    struct view bytes = frame_queue_view(&q);
    int code = bundle_call(r->caller, "bundle-heard",
                           json_pack("{s:s}", "network", in->label.network), &bytes, 1, &a);
    if (code == CLI_YES) {
        *news = json_flag(a.data, "news");
        snprintf(f->maker, sizeof f->maker, "%s", json_text(a.data, "maker"));
    } else {
        bundle_say_why(r->cli, &a, code);
    }
    bundle_answer_free(&a);
    frame_queue_free(&q);
    return code;
}

/* The letters of a file on their way to the owner of the home. */
struct letters {
    struct run *run;
    struct applied *file;
    const char *network;
    struct frame_queue q;
    size_t count;
    int code;
};

static enum status
pass_letters(struct letters *l)
{
    struct bundle_answer a;
    struct view bytes = frame_queue_view(&l->q);
    if (l->count == 0) {
        return STATUS_OK;
    }
    l->code = bundle_call(l->run->caller, "bundle-letters",
                          json_pack("{s:s}", "network", l->network), &bytes, 1, &a);
    if (l->code == CLI_YES) {
        l->file->letters += (uint64_t)json_number(a.data, "letters");
        json_array_extend(l->file->bad_letters, json_object_get(a.data, "refused"));
    } else {
        bundle_say_why(l->run->cli, &a, l->code);
    }
    bundle_answer_free(&a);
    frame_queue_drop(&l->q, bytes.count);
    l->count = 0;
    return l->code == CLI_YES ? STATUS_OK : STATUS_UNAVAILABLE;
}

/* Collect a letter.  The logs come after all letters. */
static enum status
take_letter(void *ctx, const struct frame *f)
{
    struct letters *l = ctx;
    enum status st = STATUS_OK;
    if (f->kind != BUNDLE_LETTER) {
        return f->kind == FRAME_HEAD || f->kind == FRAME_RANGE ? STATUS_EXISTS : STATUS_OK;
    }
    if (l->count == LETTERS_AT_ONCE ||
        frame_queue_view(&l->q).count + frame_bytes(f) > l->q.bytes_max) {
        st = pass_letters(l);
    }
    l->count++;
    return st == STATUS_OK ? frame_queue_add(&l->q, f) : st;
}

static int
tell_letters(struct run *r, struct bundle_input *in, const struct age_stream *stream,
             size_t header, struct applied *f)
{
    struct letters l = {
        .run = r, .file = f, .network = in->label.network, .q.bytes_max = LETTERS_BYTES_MAX};
    enum status st = bundle_input_front(in, stream, header, take_letter, &l);
    st = st == STATUS_OK || st == STATUS_NOT_FOUND ? pass_letters(&l) : st;
    frame_queue_free(&l.q);
    return st == STATUS_OK || l.code != CLI_YES
               ? l.code
               : cli_error(r->cli, CLI_TROUBLE, "%s", status_text(st));
}

/* ---- one file ---- */

static int
refuse(struct applied *f, enum outcome outcome, const char *why)
{
    f->outcome = outcome;
    snprintf(f->reason, sizeof f->reason, "%s", why);
    return CLI_NO;
}

/* Whether our clock is earlier than the state of the bundle's maker.  Then nothing in the
 * bundle could be judged. */
static bool
clock_is_early(const struct frame *state, struct applied *f)
{
    struct bundle_state s = {.m = NULL};
    int64_t now_s = (int64_t)time(NULL), at_s = 0;
    if (bundle_state_open(state->message, state->raw, f->file.label.network, &s) == STATUS_OK) {
        at_s = (int64_t)(s.m->at_ms / 1000);
    }
    bundle_state_close(&s);
    if (at_s <= now_s + CHARTER_SKEW_S_MAX) {
        return false;
    }
    char made[CHARTER_TIME_CHARS], now[CHARTER_TIME_CHARS];
    charter_time_text(at_s, made);
    charter_time_text(now_s, now);
    snprintf(f->reason, sizeof f->reason,
             _("it was made at %s, and the clock of this machine says %s: see which one is "
               "wrong, and "
               "set it right first"),
             made, now);
    f->outcome = REFUSED;
    f->clock = true;
    return true;
}

/* Find out whether the file has entries, or reports, that wait for earlier ones. */
static bool
comes_early(const struct bundle_contents *c, const json_t *sizes)
{
    bool early = false;
    for (size_t i = 0; i < bundle_contents_log_count(c) && !early; i++) {
        const struct bundle_log *log = bundle_contents_log(c, i);
        json_int_t here = json_number(sizes, log->origin);
        struct bundle_span span;
        if (here >= 0 && (uint64_t)here < log->size) { /* of some logs only the head is kept */
            early = bundle_contents_next(c, log->origin, false, (uint64_t)here, &span)
                        ? span.from > (uint64_t)here
                        : bundle_contents_next(c, log->origin, true, 0, &span);
        }
    }
    return early;
}

/* Keep what the owner of the home says of its logs now. */
static void
note_held(struct run *r, json_t *end)
{
    const char *origin;
    json_t *value;
    json_object_update(r->sizes, json_object_get(end, "sizes"));
    json_object_foreach(json_object_get(end, "sizes"), origin, value)
    {
        json_object_del(r->records, origin);
    }
    json_object_update(r->records, json_object_get(end, "records_to"));
}

/* Take what can be taken from a file that was read. */
static int
use_file(struct run *r, struct applied *f, struct bundle_input *in, struct bundle_contents *c,
         const struct age_stream *stream, size_t header, bool charter)
{
    json_t *end = NULL;
    struct frame state;
    bool news = false;
    int code = CLI_YES;
    if (bundle_contents_state_count(c) > 0 &&
        bundle_input_load(in, bundle_contents_state(c, 0), &state) == STATUS_OK &&
        clock_is_early(&state, f)) {
        return CLI_NO;
    }
    if (!charter && (code = bundle_adopt_root(r->cli, r->caller, in, c, r->root)) != CLI_YES) {
        r->stop = true;
        return code;
    }
    for (unsigned k = CHARTER_ROOT; !charter && k <= CHARTER_MEMBERS; k++) {
        uint64_t lowest, version;
        bundle_contents_versions(c, (enum charter_kind)k, &lowest, &version);
        json_array_append_new(f->charter, json_pack("{s:s,s:I}", "kind",
                                                    charter_kind_text((enum charter_kind)k),
                                                    "version", (json_int_t)version));
    }
    code = offer_later(r, in, c);
    code = code == CLI_YES ? talk(r, in, c, &end) : code;
    code = code == CLI_YES ? tell_letters(r, in, stream, header, f) : code;
    code = code == CLI_YES ? tell_states(r, in, c, f, &news) : code;
    if (code == CLI_YES) {
        json_t *documents = json_object_get(end, "charter");
        f->entries += (uint64_t)json_number(end, "entries");
        f->records += (uint64_t)json_number(end, "records");
        f->refused = (uint64_t)json_number(end, "refused");
        json_array_extend(f->charter, documents);
        news = news || !charter || f->entries + f->records + f->letters > 0 ||
               json_array_size(f->charter) > 0;
        note_held(r, end);
        f->early = comes_early(c, r->sizes);
        bool signed_by =
            f->maker[0] != '\0' &&
            bundle_input_load(in, bundle_contents_state(c, 0), &state) == STATUS_OK;
        missing_note(f, c, signed_by ? &state : NULL);
        f->outcome = news || f->outcome == USED ? USED : NOTHING_NEW;
    }
    json_decref(end);
    return code;
}

/* Collect the state of the file's maker, and what stands on the letters; the logs come after
 * them. */
static enum status
take_front(void *ctx, const struct frame *f)
{
    struct frame_queue *q = ctx;
    struct frame letter = *f;
    bool first = frame_queue_view(q).count == 0;
    letter.raw = (struct view){NULL, 0};
    return first && f->kind != BUNDLE_STATE                  ? STATUS_MALFORMED
           : f->kind == FRAME_HEAD || f->kind == FRAME_RANGE ? STATUS_EXISTS
           : first                                           ? frame_queue_add(q, f)
           : f->kind == BUNDLE_LETTER                        ? frame_queue_add(q, &letter)
                                                             : STATUS_OK;
}

/* Whether its begin shows that all of the file is known.  Then the rest need not be read, which
 * may take minutes. */
static bool
is_known(struct run *r, struct applied *f, struct bundle_input *in,
         const struct age_stream *stream, size_t header)
{
    struct frame_queue q = {.bytes_max = ANSWERS_BYTES_MAX};
    struct frame state;
    struct bundle_answer a;
    enum status st = bundle_input_front(in, stream, header, take_front, &q);
    struct view front = frame_queue_view(&q), rest = front;
    bool known = frame_next(&rest, &state) == STATUS_OK && clock_is_early(&state, f);
    if (known) { /* The node remembers it, so that the wrong clock can be named. */
        const struct view first = {front.bytes, front.count - rest.count};
        (void)bundle_call(r->caller, "bundle-heard",
                          json_pack("{s:s}", "network", in->label.network), &first, 1, &a);
        bundle_answer_free(&a);
    } else if ((st == STATUS_OK || st == STATUS_NOT_FOUND) && front.count > 0 &&
               in->reader.damaged == 0) {
        known = bundle_call(r->caller, "bundle-look",
                            json_pack("{s:s}", "network", in->label.network), &front, 1,
                            &a) == CLI_YES &&
                json_flag(a.data, "known");
        bundle_answer_free(&a);
    }
    frame_queue_free(&q);
    return known;
}

/* Read all of the file, and take what can be taken. */
static int
read_file(struct run *r, struct applied *f, struct bundle_input *in,
          const struct age_stream *stream, const json_t *opened)
{
    size_t header = (size_t)json_number(opened, "header_bytes");
    bool charter = json_flag(opened, "charter");
    f->revoked = json_flag(opened, "revoked");
    if (charter && !f->early && is_known(r, f, in, stream, header)) {
        snprintf(f->maker, sizeof f->maker, "%s", in->label.maker);
        return f->clock ? CLI_NO : CLI_YES;
    }
    struct bundle_contents *c = bundle_contents_make();
    enum status st = bundle_input_read(in, stream, header, c);
    f->damaged = in->damaged;
    f->cut = in->cut;
    int code = st == STATUS_OK ? use_file(r, f, in, c, stream, header, charter)
               : st == STATUS_TOO_BIG
                   ? refuse(f, REFUSED, _("it unpacks to more than a bundle may"))
                   : cli_error(r->cli, CLI_TROUBLE, "%s", status_text(st));
    bundle_contents_free(c);
    return code;
}

/* Let the owner of the home open the file. */
static int
open_file(struct run *r, struct applied *f, struct bundle_input *in)
{
    struct bundle_answer a;
    struct age_stream stream;
    int code = bundle_call(r->caller, "bundle-open", json_object(), &in->head, 1, &a);
    if (code == CLI_NO) {
        bool ours =
            strcmp(a.reason, "bundle_sealed") != 0 && strcmp(a.reason, "not_in_network") != 0;
        f->foreign = strcmp(a.reason, "not_in_network") == 0;
        refuse(f, ours ? REFUSED : NOT_OURS, reason_text(ours ? a.reason : "bundle_sealed"));
    } else if (code != CLI_YES || a.first.count != sizeof stream.key) {
        code = bundle_say_why(r->cli, &a, CLI_TROUBLE);
    } else {
        memcpy(stream.key, a.first.bytes, sizeof stream.key);
        code = read_file(r, f, in, &stream, a.data);
        sodium_memzero(&stream, sizeof stream);
        sodium_memzero(a.first.bytes, a.first.count);
    }
    bundle_answer_free(&a);
    return code;
}

static void
apply_file(struct run *r, struct applied *f)
{
    char error[FILE_ERROR_CHARS] = "";
    struct bundle_input in;
    enum status st = bundle_input_open(f->file.path, r->cli->home, &in, error);
    int code = CLI_YES;
    if ((st == STATUS_MALFORMED || st == STATUS_NEWER) && in.trouble == 0) {
        code = refuse(f, REFUSED,
                      st == STATUS_NEWER ? status_text(st)
                      : in.bytes == 0
                          ? _("it is empty: the USB drive may have been pulled out early")
                          : _("not a file of \"huren bundle\""));
    } else if (st != STATUS_OK) {
        snprintf(f->reason, sizeof f->reason, "%s",
                 error[0] != '\0'  ? error
                 : in.trouble != 0 ? strerror(in.trouble)
                                   : status_text(st));
        f->outcome = REFUSED;
        code = cli_error(r->cli, CLI_TROUBLE, "%s", f->reason);
    } else {
        f->file.label = in.label;
        f->file.label.for_whom = (struct view){NULL, 0};
        code = open_file(r, f, &in);
        if (in.trouble != 0) {
            code = cli_error(r->cli, CLI_TROUBLE, "read %s: %s", f->file.path,
                             strerror(in.trouble));
        }
    }
    f->done = !r->stop || f->clock;
    f->failed = code != CLI_YES && (code == CLI_TROUBLE || f->clock || f->outcome < REFUSED);
    if (code == CLI_TROUBLE || !f->done) {
        worse(r, code);
    }
    bundle_input_close(&in);
}

/* ---- the list of files ---- */

static void
add_file(struct run *r, const struct bundle_found *file, bool named, bool kept)
{
    list_grow(&r->files, &r->room, r->count + 1, sizeof *r->files);
    r->files[r->count++] = (struct applied){.file = *file,
                                            .named = named,
                                            .kept = kept,
                                            .outcome = NOTHING_NEW,
                                            .charter = json_array(),
                                            .missing = json_array(),
                                            .bad_letters = json_array()};
}

static int
add_folder(struct run *r, const char *folder, bool kept)
{
    struct bundle_found *list;
    size_t count;
    int code = bundle_find(r->cli, folder, !kept, &list, &count);
    for (size_t i = 0; code == CLI_YES && i < count; i++) {
        add_file(r, &list[i], false, kept);
    }
    free(list);
    return code;
}

static int
add_path(struct run *r, const char *path)
{
    struct stat sb;
    struct bundle_found file = {.label = {.part = 0}};
    if (strcmp(path, "-") != 0 && stat(path, &sb) == 0 && S_ISDIR(sb.st_mode)) {
        return add_folder(r, path, false);
    }
    int n = snprintf(file.path, sizeof file.path, "%s", path);
    if (n < 0 || (size_t)n >= sizeof file.path) {
        return cli_error(r->cli, CLI_TROUBLE, "%.64s...: the path is too long", path);
    }
    add_file(r, &file, true, false);
    return CLI_YES;
}

/* ---- waiting files ---- */

/* Copy a file to `path` in HOME/parked, unless it is there. */
static enum status
copy_parked(struct bundle_input *in, const char *path, char error[FILE_ERROR_CHARS])
{
    struct bundle_output out;
    uint8_t block[65536];
    ssize_t n = 0;
    enum status st = bundle_output_open(path, &out, error);
    if (st == STATUS_EXISTS) {
        return STATUS_OK;
    }
    for (uint64_t at = 0;
         st == STATUS_OK && (n = pread(in->fd, block, sizeof block, (off_t)at)) > 0;
         at += (uint64_t)n) {
        st = bundle_output_write(&out, (struct view){block, (size_t)n});
    }
    st = st == STATUS_OK && n < 0 ? STATUS_IO : st;
    enum status closed = bundle_output_close(&out, st != STATUS_OK);
    return st == STATUS_OK ? closed : st;
}

/* Let a file wait in HOME/parked for what is missing.  False: it does not. */
static bool
park(struct run *r, const struct applied *f)
{
    char path[HOME_IO_PATH_CHARS], name[160], error[FILE_ERROR_CHARS] = "";
    struct bundle_input in;
    snprintf(name, sizeof name, "%s.%s.%u" BUNDLE_ENDING, f->file.label.maker,
             f->file.label.set, (unsigned)f->file.label.part);
    if (strcmp(f->file.path, "-") == 0) {
        return false; /* it cannot be read again */
    }
    enum status st = home_io_path(r->parked, name, path);
    if (st == STATUS_OK && mkdir(r->parked, 0700) != 0 && errno != EEXIST) {
        st = file_trouble(errno, "write", r->parked, error);
    }
    if (st == STATUS_OK) {
        st = bundle_input_open(f->file.path, r->cli->home, &in, error);
        st = st == STATUS_OK ? copy_parked(&in, path, error) : st;
        bundle_input_close(&in);
    }
    if (st != STATUS_OK) {
        cli_error(r->cli, CLI_TROUBLE, "keep the USB drive: a copy could not be kept here: %s",
                  error[0] != '\0' ? error : status_text(st));
    }
    return st == STATUS_OK;
}

/* Keep what is early or could not be applied now, and forget what was waited for. */
static void
tidy(struct run *r)
{
    size_t kept = 0;
    for (size_t i = 0; i < r->count; i++) {
        kept += r->files[i].kept && r->files[i].early;
    }
    for (size_t i = 0; i < r->count; i++) {
        struct applied *f = &r->files[i];
        if (f->kept && f->done && !f->early && !f->failed) {
            (void)unlink(f->file.path);
        } else if (f->early && (f->kept || (kept < PARKED_MAX && park(r, f)))) {
            kept += !f->kept;
            f->outcome = PARKED;
        }
    }
}

/* Was any file read to its end? */
static bool
any_read(const struct run *r)
{
    bool any = false;
    for (size_t i = 0; i < r->count && !any; i++) {
        any = r->files[i].done && !r->files[i].failed && r->files[i].outcome < REFUSED;
    }
    return any;
}

/* ---- all ---- */

/* If all makers are ahead of us, our clock is wrong: say so once, and try nothing else.  If
 * only some are, theirs may be; a single one must not keep the others' files from being used.
 */
static void
judge_clock(struct run *r)
{
    bool said = false, in_time = false;
    for (size_t i = 0; i < r->count; i++) {
        in_time = in_time || (!r->files[i].clock && r->files[i].outcome < REFUSED);
    }
    for (size_t i = 0; i < r->count && !in_time; i++) {
        struct applied *f = &r->files[i];
        f->done = f->done && !(f->clock && said);
        said = said || f->clock;
    }
    r->stop = r->stop || said;
}

/* Apply each file; then again those that were early, as long as others fill their gaps. */
static void
apply_all(struct run *r)
{
    bool more = true;
    for (size_t i = 0; i < r->count && !r->stop; i++) {
        apply_file(r, &r->files[i]);
    }
    if (!r->stop) {
        judge_clock(r);
    }
    while (more && !r->stop) {
        more = false;
        for (size_t i = 0; i < r->count && !r->stop; i++) {
            struct applied *f = &r->files[i];
            uint64_t before = f->entries;
            if (f->early && strcmp(f->file.path, "-") != 0) {
                apply_file(r, f);
                more = more || f->entries > before;
            }
        }
    }
}

/* Wait until the node has worked through what arrived.  There is a task only after it has found
 * the correction, and the task says "critical" only after it has opened the report. */
static void
compare_corrections(struct cli *cli)
{
    struct config *config = NULL;
    char error[CONFIG_ERROR_CHARS];
    if (config_load(cli->home, &config, error, sizeof error) != STATUS_OK) {
        return;
    }
    for (size_t i = 0; i < config->network_count;) {
        json_auto_t *answer = NULL;
        (void)call_run_read(cli, "recall-compare",
                            json_pack("{s:s}", "network", config->networks[i].name), &answer);
        if (json_flag(answer, "busy")) { /* Another drive is being read. */
            (void)nanosleep(&(struct timespec){0, BUSY_WAIT_MS * 1000000L}, NULL);
        } else {
            i++;
        }
    }
    config_free(config);
}

int
bundle_apply(struct cli *cli, char *const *paths, size_t count, const char *root, bool *stop)
{
    struct run r = {.cli = cli, .root = root};
    struct stat sb;
    *stop = true;
    const enum status named = home_io_path(cli->home, "parked", r.parked);
    if (named != STATUS_OK) {
        return cli_error(cli, CLI_TROUBLE, "%s: %s", cli->home, status_text(named));
    }
    r.caller = caller_open(cli);
    r.sizes = json_object();
    r.records = json_object();
    for (size_t i = 0; i < count; i++) {
        worse(&r, add_path(&r, paths[i]));
    }
    if (stat(r.parked, &sb) == 0) {
        worse(&r, add_folder(&r, r.parked, true));
    }
    apply_all(&r);
    tidy(&r);
    caller_close(r.caller);
    missing_find(&r);
    apply_tell(&r);
    if (any_read(&r)) {
        compare_corrections(cli);
    }
    if (r.code == CLI_TROUBLE && any_read(&r)) {
        r.code = CLI_NO; /* trouble with some files, which are named */
    }
    for (size_t i = 0; i < r.count; i++) {
        json_decref(r.files[i].charter);
        json_decref(r.files[i].missing);
        json_decref(r.files[i].bad_letters);
        free(r.files[i].logs);
    }
    free(r.files);
    json_decref(r.sizes);
    json_decref(r.records);
    *stop = r.stop;
    return r.code;
}
