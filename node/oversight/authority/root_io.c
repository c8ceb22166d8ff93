/* authority/root_io.c: the rows of a root: keys, roles, thresholds, void versions. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "crypto/base64.h"
#include "node/core/charter/key.h"
#include "node/oversight/authority/source_io.h"
#include "proto/list.h"
#include "proto/text.h"
#include "proto/words.h"

static ProtobufCBinaryData
copy_bytes(struct charter_source *s, const uint8_t *bytes, size_t count)
{
    return (ProtobufCBinaryData){count, memcpy(source_alloc(s, count), bytes, count)};
}

static enum status
read_key(struct charter_source *s, const struct yaml_charter_key *k, Hr__RootRow *row)
{
    struct charter_public_key key;
    uint8_t *bytes = NULL;
    size_t count;
    if (k->file != NULL && k->file[0] != 0) {
        enum status st = source_read(s, k->file, CHARTER_PUBLIC_KEY_BYTES_MAX, &bytes, &count);
        if (st != STATUS_OK) {
            return st;
        }
        st = charter_public_key_decode((struct view){bytes, count}, &key);
        free(bytes);
        if (st != STATUS_OK) {
            return source_fail(s, st, k->file, NULL,
                               _("%s is not a public key file of `huren charter keygen`: %s"),
                               k->file, status_text(st));
        }
        if ((k->name != NULL && strcmp(k->name, key.name) != 0) || k->public_key != NULL) {
            return source_fail(s, STATUS_MALFORMED, k->file, NULL,
                               _("%s holds the key of '%s'; leave out name and public_key"),
                               k->file, key.name);
        }
    } else {
        if (k->name == NULL || k->public_key == NULL) {
            return source_fail(s, STATUS_MALFORMED, "keys", k->name,
                               _("a key has either file, or name and public_key"));
        }
        if (strlen(k->name) >= sizeof key.name ||
            base64_decode(text_view(k->public_key), key.public_key, KEY_BYTES, &count) !=
                STATUS_OK ||
            count != KEY_BYTES) {
            return source_fail(s, STATUS_MALFORMED, k->name, k->public_key,
                               _("public_key of '%s' is not the base64 of 32 bytes"), k->name);
        }
        strcpy(key.name, k->name);
    }
    row->name = source_text(s, key.name);
    row->public_key = copy_bytes(s, key.public_key, KEY_BYTES);
    return STATUS_OK;
}

/* Copy the roles in the order that the format requires. */
static enum status
read_roles(struct charter_source *s, const struct yaml_charter_key *k, Hr__RootRow *row)
{
    row->roles = source_alloc(s, (k->roles.at_count + 1) * sizeof *row->roles);
    for (unsigned kind = 0; kind < CHARTER_KIND_COUNT; kind++) {
        const char *role = charter_kind_text((enum charter_kind)kind);
        if (list_has_text(k->roles.at, k->roles.at_count, role)) {
            row->roles[row->n_roles++] = source_text(s, role);
        }
    }
    if (row->n_roles != k->roles.at_count) {
        return source_fail(s, STATUS_MALFORMED, row->name, "roles",
                           _("roles of '%s' are of root, members, quality, policy, each once"),
                           row->name);
    }
    return STATUS_OK;
}

static enum status
add_hashes(struct charter_source *s, const char *name, const uint8_t *hashes, size_t count)
{
    Hr__RootRow *row = source_alloc(s, sizeof *row);
    hr__root_row__init(row);
    row->name = source_text(s, name);
    row->hashes = source_alloc(s, count * sizeof *row->hashes);
    for (size_t i = 0; i < count; i++) {
        row->hashes[i] = copy_bytes(s, hashes + i * HASH_BYTES, HASH_BYTES);
    }
    row->n_hashes = count;
    return source_add(s, &row->base, name);
}

static enum status
add_voids(struct charter_source *s)
{
    for (unsigned k = 0; k < CHARTER_KIND_COUNT; k++) {
        char name[32];
        uint8_t hashes[64 * HASH_BYTES];
        size_t count = 0;
        for (uint32_t i = 0; i < s->y->voids_count; i++) {
            const struct yaml_void *v = &s->y->voids[i];
            enum charter_kind kind;
            if (!charter_kind_parse(text_view(v->kind), &kind)) {
                return source_fail(s, STATUS_MALFORMED, "void", v->kind,
                                   _("kind '%s' is unknown"), v->kind);
            }
            if (kind != (enum charter_kind)k) {
                continue;
            }
            if (count == 64 || !source_hash(v->hash, hashes + count * HASH_BYTES)) {
                return source_fail(s, STATUS_MALFORMED, "void", v->hash,
                                   _("hash '%s' is not 64 hex digits, or over 64 of them"),
                                   v->hash);
            }
            count++;
        }
        snprintf(name, sizeof name, "void/%s", charter_kind_text((enum charter_kind)k));
        enum status st = count == 0 ? STATUS_OK : add_hashes(s, name, hashes, count);
        if (st != STATUS_OK) {
            return st;
        }
    }
    return STATUS_OK;
}

enum status
charter_source_root(struct charter_source *s)
{
    const struct yaml_thresholds *t = s->y->thresholds;
    if (t == NULL) {
        return source_fail(s, STATUS_MALFORMED, NULL, NULL, _("a root is written as YAML"));
    }
    const char *thresholds[CHARTER_KIND_COUNT] = {t->root, t->members, t->quality, t->policy};
    enum status st = STATUS_OK;
    for (uint32_t i = 0; st == STATUS_OK && i < s->y->keys_count; i++) {
        Hr__RootRow *row = source_alloc(s, sizeof *row);
        hr__root_row__init(row);
        if ((st = read_key(s, &s->y->keys[i], row)) == STATUS_OK &&
            (st = read_roles(s, &s->y->keys[i], row)) == STATUS_OK) {
            st = source_add(s, &row->base, row->name);
        }
    }
    for (unsigned k = 0; st == STATUS_OK && k < CHARTER_KIND_COUNT; k++) {
        char name[32];
        uint64_t number;
        Hr__RootRow *row = source_alloc(s, sizeof *row);
        hr__root_row__init(row);
        st = source_number(s, "thresholds", charter_kind_text((enum charter_kind)k),
                           thresholds[k], CHARTER_KEYS_MAX, &number);
        if (st == STATUS_OK) {
            snprintf(name, sizeof name, "threshold/%s",
                     charter_kind_text((enum charter_kind)k));
            row->name = source_text(s, name);
            row->threshold = (uint32_t)number;
            st = source_add(s, &row->base, "thresholds");
        }
    }
    if (st == STATUS_OK && s->previous.whole) {
        st = add_hashes(s, "previous", s->previous.header.hash.bytes, 1);
    }
    return st == STATUS_OK ? add_voids(s) : st;
}
