#include "node/oversight/enrol/record_io.h"

#include "proto/base.h"
#include <dirent.h>
#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "node/core/home/owner_io.h"
#include "node/core/home/state_file_io.h"
#include "node/oversight/enrol/hospitals_io.h"
#include "proto/list.h"

enum { RECORD_BYTES_MAX_JSON = 64 * 1024, STATES = ENROL_REPLACED + 1 };

static const struct {
    const char *word, *text;
} states[STATES] = {{"invited", N_("invited")},
                    {"expired", N_("invitation expired")},
                    {"requested", N_("awaits the telephone call")},
                    {"approved", N_("approved, not yet published")},
                    {"admitted", N_("admitted")},
                    {"refused", N_("request refused")},
                    {"withdrawn", N_("invitation withdrawn")},
                    {"replaced", N_("invited again")}};

const char *
record_state_word(enum enrol_state state)
{
    return states[state].word;
}

const char *
enrol_state_text(enum enrol_state state)
{
    return _(states[state].text);
}

enum status
record_path(const char *home, const char *name, const char *ending,
            char out[FILE_PATH_CHARS_MAX], char error[ENROL_ERROR_CHARS])
{
    return snprintf(out, FILE_PATH_CHARS_MAX, "%s/invitations/%s%s", home, name, ending) <
                   FILE_PATH_CHARS_MAX
               ? STATUS_OK
               : file_trouble(ENAMETOOLONG, _("open data directory"), home, error);
}

enum status
record_lock(const char *home, int *lock, char error[ENROL_ERROR_CHARS])
{
    char path[FILE_PATH_CHARS_MAX];
    enum status st = record_path(home, "", "", path, error);
    *lock = -1;
    if (st == STATUS_OK && ((mkdir(path, 0700) != 0 && errno != EEXIST) ||
                            (*lock = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)) < 0 ||
                            flock(*lock, LOCK_EX) != 0)) {
        st = file_trouble(errno, _("open data directory"), path, error);
    }
    return st;
}

void
record_unlock(const char *home, int lock)
{
    if (lock >= 0) {
        (void)owner_io_keep(home); /* the daemon must be able to read what root wrote */
        (void)close(lock);
    }
}

enum status
record_write(const char *home, const struct enrol_record *record, char error[ENROL_ERROR_CHARS])
{
    char path[FILE_PATH_CHARS_MAX], invitation[INVITATION_BYTES_MAX];
    invitation_encode(&record->invitation, invitation);
    json_auto_t *object =
        json_pack("{s:s,s:s,s:I,s:I,s:I,s:s,s:b,s:I}", "invitation", invitation, "state",
                  states[record->state].word, "invited", (json_int_t)record->invited_s,
                  "requested", (json_int_t)record->requested_s, "decided",
                  (json_int_t)record->decided_s, "note", record->note, "returns",
                  record->returns, "approved_under", (json_int_t)record->approved_under);
    bool whole = object != NULL;
    for (size_t i = 0; whole && i < HOSPITAL_FIELDS; i++) {
        const char *text = (const char *)&record->hospital + hospital_fields[i].offset;
        whole = json_set_text(object, hospital_fields[i].name, text) == 0;
    }

    TRY(record_path(home, record->id, "", path, error));
    return state_file_write(path, whole ? object : NULL, JSON_INDENT(1), error);
}

static bool
decode(const json_t *object, struct enrol_record *record)
{
    size_t state = 0;
    while (state < STATES && strcmp(states[state].word, json_text(object, "state")) != 0) {
        state++;
    }

    record->state = (enum enrol_state)state;
    record->invited_s = json_number(object, "invited");
    record->requested_s = json_number(object, "requested");
    record->decided_s = json_number(object, "decided");
    record->returns = json_flag(object, "returns");
    record->approved_under = (uint64_t)json_number(object, "approved_under");
    text_show(text_view(json_text(object, "note")), record->note, sizeof record->note);
    for (size_t i = 0; i < HOSPITAL_FIELDS; i++) {
        const struct hospital_field *field = &hospital_fields[i];
        text_show(text_view(json_text(object, field->name)),
                  (char *)&record->hospital + field->offset, field->room);
    }

    return state < STATES && invitation_decode(text_view(json_text(object, "invitation")),
                                               &record->invitation) == STATUS_OK;
}

/* Complete the record from its request's join file, and update its state.  An old approval must
 * never bring back a hospital that has left since, or its old keys.  So a first-time member
 * stays ENROL_ADMITTED after leaving, and the approval of a returning one lapses when the
 * members document changes. */
static enum status
read_join(const char *home, const struct charter *charter, struct enrol_record *record,
          char error[ENROL_ERROR_CHARS])
{
    char path[FILE_PATH_CHARS_MAX];
    struct joinfile join;
    uint8_t *bytes = NULL;
    size_t count = 0;
    enum status st = record_path(home, record->id, ".join", path, error);
    THEN(st, file_read_own(path, JOINFILE_BYTES_MAX, &bytes, &count, error));
    if (st == STATUS_OK &&
        (st = joinfile_decode((struct view){bytes, count}, &join)) != STATUS_OK) {
        snprintf(error, ENROL_ERROR_CHARS, "%.500s: %s", path, _(status_text(st)));
    }
    if (st == STATUS_OK) {
        const Hr__MemberRow *member = charter_member(charter, record->hospital.institution);
        fingerprint_make(&record->invitation, (struct view){bytes, count}, record->fingerprint);
        strcpy(record->address, join.address_count > 0 ? join.addresses[0] : "");
        record->new_keys = member == NULL || charter_log_key_set(member, join.keys.log) == NULL;
        if (record->state != ENROL_REPLACED && !record->new_keys &&
            (!record->returns || member->left[0] == '\0')) {
            record->state = ENROL_ADMITTED;
        } else if (record->state == ENROL_APPROVED && member != NULL &&
                   record->approved_under !=
                       charter_document(charter, CHARTER_MEMBERS)->header.version) {
            record->state = ENROL_REQUESTED;
        }
    }

    free(bytes);
    return st == STATUS_NOT_FOUND ? STATUS_CORRUPT : st;
}

enum status
record_read(const char *home, const struct charter *charter, const char *id, int64_t now_s,
            struct enrol_record *out, char error[ENROL_ERROR_CHARS])
{
    char path[FILE_PATH_CHARS_MAX];
    json_auto_t *object = NULL;
    *out = (struct enrol_record){0};
    bool is_id =
        strlen(id) == INVITATION_ID_CHARS && id[strspn(id, "0123456789abcdef")] == '\0';
    enum status st = is_id ? record_path(home, id, "", path, error) : STATUS_NOT_FOUND;
    THEN(st, state_file_read(path, RECORD_BYTES_MAX_JSON, &object, error));
    if (st == STATUS_CORRUPT || (st == STATUS_OK && !decode(object, out))) {
        snprintf(error, ENROL_ERROR_CHARS,
                 _("%.500s is damaged: delete it, and invite the hospital again"), path);
        st = STATUS_CORRUPT;
    }
    if (st == STATUS_NOT_FOUND ||
        (st == STATUS_OK && strcmp(out->invitation.network, charter_network(charter)) != 0)) {
        snprintf(error, ENROL_ERROR_CHARS,
                 _("this authority issued no such invitation, or it was altered"));
        return STATUS_NOT_FOUND;
    }

    TRY(st);
    strcpy(out->id, id);
    if (out->state == ENROL_INVITED && now_s > out->invitation.expires_s) {
        out->state = ENROL_EXPIRED;
    }
    if (out->state == ENROL_APPROVED && out->hospital.host[0] != '\0' &&
        charter_member(charter, out->hospital.institution) != NULL) {
        out->state = ENROL_ADMITTED;
    }
    return out->requested_s != 0 ? read_join(home, charter, out, error) : STATUS_OK;
}

enum status
record_read_all(const char *home, const struct charter *charter, int64_t now_s,
                struct enrol_record **out, size_t *count, char error[ENROL_ERROR_CHARS])
{
    char path[FILE_PATH_CHARS_MAX];
    size_t room = 0;
    *out = NULL;
    *count = 0;
    enum status st = record_path(home, "", "", path, error);
    DIR *dir = st == STATUS_OK ? opendir(path) : NULL;
    if (dir == NULL) {
        return st != STATUS_OK || errno == ENOENT
                   ? st
                   : file_trouble(errno, _("open data directory"), path, error);
    }

    for (const struct dirent *entry; st == STATUS_OK && (entry = readdir(dir)) != NULL;) {
        list_grow(out, &room, *count + 1, sizeof **out);
        st = record_read(home, charter, entry->d_name, now_s, &(*out)[*count], error);
        if (st == STATUS_OK) {
            ++*count;
        }

        /* Skip a file that is not a record, or that belongs to another network. */
        st = st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }

    (void)closedir(dir);
    if (st != STATUS_OK) {
        free(*out);
        *out = NULL;
        *count = 0;
    }
    return st;
}
