/* Goal: the documented sources become the documents that they describe, every
 * mistake is named with file and line, and a new version of members changes only
 * the rows that say something new.
 * Method: sources in a folder of their own, join files of made-up hospitals; the
 * examples of `huren charter new` are built as they stand. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <sys/stat.h>

#include "node/core/charter/key.h"
#include "node/oversight/authority/examples.h"
#include "proto/words.h"
#include "tests/authority/fixture.h"

static void
refuse(enum charter_kind kind, const char *text, const char *must_say)
{
    struct fixture_doc d;
    put("bad.yaml", text);
    assert_int_not_equal(build_as(kind, "bad.yaml", FIXTURE_NOW, false, &d), STATUS_OK);
    assert_null(d.file);
    if (strstr(error, must_say) == NULL) {
        fail_msg("wanted: %s\ngot: %s", must_say, error);
    }
}

static void
put_public_key(const char *file, const char *name, unsigned number)
{
    struct note_signer signer;
    struct charter_public_key key;
    char text[CHARTER_PUBLIC_KEY_BYTES_MAX];
    fixture_signer(FIXTURE_NETWORK, number, &signer);
    strcpy(key.name, name);
    memcpy(key.public_key, signer.key.public_key, KEY_BYTES);
    put_bytes(file, text, charter_public_key_encode(&key, text));
}

/* The examples in one language say what they say in the other. */
static void
build_the_examples(void)
{
    put_public_key("li.key.pub", "li", 0);
    put_public_key("wang.key.pub", "wang", 1);
    put("root.yaml", _(CHARTER_EXAMPLE_ROOT));
    struct fixture_doc d = build(CHARTER_ROOT, "root.yaml", FIXTURE_NOW, false);
    assert_int_equal(d.doc.row_count, 6);
    assert_int_equal(d.doc.header.stale_after_s, FIXTURE_NOW + 365 * 86400);
    fixture_doc_free(&d);

    mkdir(in_folder("joins"), 0700);
    put_join("joins/h1.join", "h1", "yx-county.hb.cn", 1);
    put("members.yaml", _(CHARTER_EXAMPLE_MEMBERS));
    d = build(CHARTER_MEMBERS, "members.yaml", FIXTURE_NOW, false);
    assert_int_equal(d.doc.row_count, 3); /* epochs, h1, h9 */
    fixture_doc_free(&d);

    put("quality.csv", "institution,item,organiser,date,passed\n"
                       "H1,LAB.K,national,2026-05-20,yes\nh1,,half_year,2026H1,yes\n"
                       "h1,,inspection,2025,no\nh1,LAB.K,provincial,2026-06-01,no\n");
    put("quality.yaml", _(CHARTER_EXAMPLE_QUALITY));
    d = build(CHARTER_QUALITY, "quality.yaml", FIXTURE_NOW, false);
    assert_int_equal(d.doc.row_count, 2);
    fixture_doc_free(&d);

    put("policy.yaml", _(CHARTER_EXAMPLE_POLICY));
    d = build(CHARTER_POLICY, "policy.yaml", FIXTURE_NOW, false);
    assert_int_equal(d.doc.row_count, 2);
    fixture_doc_free(&d);
}

static void
test_the_examples_can_be_built_as_they_stand(void **state)
{
    (void)state;
    build_the_examples();
    (void)words_speak(false);
    assert_string_not_equal(_(CHARTER_EXAMPLE_ROOT), CHARTER_EXAMPLE_ROOT);
    build_the_examples();
    (void)words_speak(true);
}

#define THRESHOLDS "thresholds: {root: 1, members: 1, quality: 1, policy: 1}\n"

static void
test_mistakes_are_named_with_file_and_line(void **state)
{
    (void)state;
    put_public_key("li.pub", "li", 0);
    put_join("h1.join", "h1", "yx.cn", 1);
    put_join("z.join", "h1", "zz.cn", 1);
    put("cut.join", "huren join v1\ninstitution h1\n");
    put("q.csv", "institution,item,organiser,date,passed\nh1,LAB.K,national,2026-05-20,yes\n"
                 "h1,LAB.K,national,2026-13-01,yes\n");
    put("q2.csv", "institution,item,date,passed\nh1,LAB.K,2026-05-20,yes\n");
    put("q3.csv",
        "institution,item,organiser,date,passed\nh1,LAB.K,national,2026-05-20,maybe\n");

    refuse(CHARTER_ROOT, "network: yx.cn\nversion: 010\nvalid_days: 30\n" THRESHOLDS,
           "bad.yaml:2: version: '010' is not a decimal");
    refuse(CHARTER_ROOT, "network: yx.cn\nversion: 1\nvalid_days: 0x10\n" THRESHOLDS,
           "bad.yaml:3: valid_days: '0x10'");
    refuse(CHARTER_ROOT, "network: YX.cn\nversion: 1\nvalid_days: 3\n" THRESHOLDS,
           "bad.yaml:1: network: 'YX.cn'");
    refuse(CHARTER_ROOT, HEAD, "Missing required mapping field: thresholds");
    refuse(CHARTER_ROOT, HEAD THRESHOLDS "key: []\n", "bad.yaml:5: Unexpected key: key");
    refuse(CHARTER_ROOT, HEAD THRESHOLDS "keys:\n  - file: no.pub\n    roles: [root]\n",
           "bad.yaml:6: cannot read");
    refuse(CHARTER_ROOT, HEAD THRESHOLDS "keys:\n  - file: q.csv\n    roles: [root]\n",
           "bad.yaml:6: q.csv is not a public key file");
    refuse(CHARTER_ROOT, HEAD THRESHOLDS "keys:\n  - file: li.pub\n    roles: [rot]\n",
           "bad.yaml:7: roles of 'li'");
    refuse(CHARTER_ROOT, HEAD THRESHOLDS "keys:\n  - file: li.pub\n    roles: [root]\n",
           "members needs 1 signature, but only 0 keys have the role");
    refuse(CHARTER_ROOT, "network: yx.cn\nversion: 2\nvalid_days: 3\n" THRESHOLDS,
           "bad.yaml:2: from version 2 on root needs the version before");
    refuse(CHARTER_ROOT, HEAD "issued_at: yesterday\n" THRESHOLDS, "bad.yaml:4: issued_at");

    refuse(CHARTER_MEMBERS, HEAD "members:\n" MEMBER("h1.join") "    level: tertiery\n",
           "bad.yaml:7: row 'h1': level 'tertiery'");
    refuse(CHARTER_MEMBERS, HEAD "members:\n  - join: z.join\n",
           "bad.yaml:5: join file z.join is for the network zz.cn");
    refuse(CHARTER_MEMBERS, HEAD "members:\n  - join: cut.join\n",
           "bad.yaml:5: join file cut.join");
    refuse(CHARTER_MEMBERS, HEAD "members:\n  - join: h1.join\n    institution: h2\n",
           "is of h1, not of h2");
    refuse(CHARTER_MEMBERS, HEAD "members:\n" MEMBER("h1.join") MEMBER("h1.join"),
           "bad.yaml:5: h1 is named a second time");
    refuse(CHARTER_MEMBERS, HEAD "members:\n  - join: h1.join\n", "roles of h1");
    refuse(CHARTER_MEMBERS,
           HEAD "members:\n  - join: h1.join\n    roles: [witness, auditor]\n"
                "    network_key: yes\n",
           "only hospitals get the network keys");
    refuse(CHARTER_MEMBERS, HEAD "members:\n  - name: X\n", "a join file, or an institution");

    refuse(CHARTER_QUALITY, HEAD "csv: q.csv\n",
           "q.csv:3: the date '2026-13-01' is not a valid time");
    refuse(CHARTER_QUALITY, HEAD "csv: q2.csv\n",
           "q2.csv:2: the table does not say enough of its rounds. Name the organiser "
           "(--organiser");
    put("q4.csv", "institution,item,organiser,date,passed\n"
                  "1.24201E+17,LAB.K,national,2026-05-20,yes\n");
    refuse(CHARTER_QUALITY, HEAD "csv: q4.csv\n",
           "q4.csv:2: '1.24201E+17' was shortened by Excel");
    refuse(CHARTER_QUALITY, HEAD "csv: q3.csv\n", "q3.csv:2: 'maybe' is no code of result");

    refuse(CHARTER_POLICY, HEAD "packs:\n  - {id: nowhere-1, hash: embedded}\n",
           "bad.yaml:5: pack 'nowhere-1' is not in this version of huren");
    refuse(CHARTER_POLICY, HEAD "packs:\n  - {id: x-1, hash: 12}\n", "bad.yaml:5: hash of x-1");
    refuse(CHARTER_POLICY, HEAD "settings:\n  cosign_s: 1e3\n", "bad.yaml:5: cosign_s: '1e3'");
    refuse(CHARTER_POLICY, HEAD "settings:\n  replication: all\n",
           "bad.yaml:5: row '': replication");
    refuse(CHARTER_POLICY, "a: &x b\n", "bad.yaml:");

    /* What a Chinese keyboard and an editor for texts make of a source. */
    refuse(CHARTER_MEMBERS, "network: yx.cn\nversion：1\nvalid_days: 30\n",
           "bad.yaml:2:8: a Chinese colon stands here");
    refuse(CHARTER_MEMBERS, HEAD "members:\n\t- join: h1.join\n",
           "bad.yaml:5:1: a tab stands here");
    refuse(CHARTER_MEMBERS, HEAD "# \xFF\xFF\xFF\n",
           "bad.yaml:4:1: this is not text in GB 18030");
    put("gbk.yaml", HEAD "members:\n  - join: h1.join\n    roles: [hospital]\n"
                         "    name: \xCF\xD8\xD2\xBD\xD4\xBA\n"); /* 县医院 */
    struct fixture_doc d = build(CHARTER_MEMBERS, "gbk.yaml", FIXTURE_NOW, false);
    struct charter *c = charter_of(&d);
    assert_string_equal(charter_member(c, "h1")->name, "县医院");
    charter_free(c);
    fixture_doc_free(&d);
}

/* How many epochs open with the box key of the hospital of this seed. */
static size_t
opened_by(const struct charter *c, const char *institution, int seed)
{
    struct network_keys keys;
    struct network_key out[NETWORK_KEY_EPOCHS_MAX];
    uint8_t secret[KEY_BYTES];
    size_t count, bad;
    memset(secret, seed, sizeof secret);
    keys_derive(secret, "yx.cn", &keys);
    (void)!charter_network_keys(c, institution, &keys.box, out, &count, &bad);
    return count;
}

static void
test_versions_of_members_carry_keys_on(void **state)
{
    (void)state;
    unlink(in_folder("network-keys-yx.cn"));
    put_join("h1.join", "h1", "yx.cn", 1);
    put_join("h2.join", "h2", "yx.cn", 2);
    put_join("h3.join", "h3", "yx.cn", 3);
    put("m1.yaml", HEAD "members:\n" MEMBER("h1.join") MEMBER("h2.join") MEMBER("h3.join"));
    struct fixture_doc v1 = build(CHARTER_MEMBERS, "m1.yaml", FIXTURE_NOW, false);
    struct fixture_doc same = build(CHARTER_MEMBERS, "m1.yaml", FIXTURE_NOW + 5, false);
    put_bytes("m1.charter", v1.file, v1.file_count);
    struct stat sb;
    assert_int_equal(stat(in_folder("network-keys-yx.cn"), &sb), 0);
    assert_int_equal(sb.st_mode & 0777, 0600);
    assert_true(same_row(&v1, &same, "")); /* the key file is used again, not made anew */

    /* h1 says something new, h2 has new keys, h3 leaves, h4 joins. */
    put_next_join("h2.join", "h2", "yx.cn", 22, 2);
    put_join("h4.join", "h4", "yx.cn", 4);
    put("m2.yaml", "network: yx.cn\nversion: 2\nvalid_days: 30\nprevious: m1.charter\n"
                   "members:\n" MEMBER("h1.join") MEMBER("h2.join")
                       MEMBER("h3.join") "    left: 2027-01-15\n" MEMBER("h4.join"));
    struct fixture_doc v2 = build(CHARTER_MEMBERS, "m2.yaml", FIXTURE_NOW + 10, false);
    struct fixture_doc again = build(CHARTER_MEMBERS, "m2.yaml", FIXTURE_NOW + 20, false);
    struct charter *c = charter_of(&v2);
    const Hr__NetworkEpoch *const *epochs;
    assert_int_equal(charter_epochs(c, &epochs), 2); /* because h3 left */
    assert_int_equal(epochs[0]->ended, FIXTURE_NOW + 10);
    assert_int_equal(epochs[1]->ended, 0);
    assert_int_equal(opened_by(c, "h1", 1), 2);
    assert_int_equal(opened_by(c, "h2", 22), 2); /* sealed anew to its new box key */
    assert_int_equal(opened_by(c, "h2", 2), 0);
    assert_int_equal(opened_by(c, "h3", 3), 1); /* what it had, not the new epoch */
    assert_int_equal(opened_by(c, "h4", 4), 2); /* look_back_epochs 1 */
    const Hr__MemberRow *h2 = charter_member(c, "h2"), *h3 = charter_member(c, "h3");
    assert_int_equal(h2->n_keys, 2);
    assert_int_equal(h2->keys[0]->to, FIXTURE_NOW + 10);
    assert_int_equal(h2->keys[1]->from, FIXTURE_NOW + 10);
    assert_int_equal(h3->keys[0]->to, 0); /* it still answers for its past */
    assert_string_equal(h3->left, "2027-01-15");
    charter_free(c);
    /* Built a second time no further epoch begins. */
    c = charter_of(&again);
    assert_int_equal(charter_epochs(c, &epochs), 2);
    charter_free(c);

    /* Nothing new: every row keeps its bytes. */
    put_bytes("m2.charter", v2.file, v2.file_count);
    put("m3.yaml", "network: yx.cn\nversion: 3\nvalid_days: 30\nprevious: m2.charter\n"
                   "members:\n" MEMBER("h1.join") MEMBER("h2.join")
                       MEMBER("h3.join") "    left: 2027-01-15\n" MEMBER("h4.join"));
    struct fixture_doc v3 = build(CHARTER_MEMBERS, "m3.yaml", FIXTURE_NOW + 30, false);
    assert_true(hash_equal(&v3.doc.header.tree, &v2.doc.header.tree));
    assert_false(same_row(&v3, &v1, "h1"));

    /* Lost key file: said, and --new-epoch goes on. */
    unlink(in_folder("network-keys-yx.cn"));
    struct fixture_doc lost;
    assert_int_equal(build_as(CHARTER_MEMBERS, "m3.yaml", FIXTURE_NOW + 40, false, &lost),
                     STATUS_NOT_FOUND);
    assert_non_null(strstr(error, "--new-epoch"));
    lost = build(CHARTER_MEMBERS, "m3.yaml", FIXTURE_NOW + 40, true);
    c = charter_of(&lost);
    assert_int_equal(charter_epochs(c, &epochs), 3);
    assert_int_equal(epochs[1]->ended, FIXTURE_NOW + 40);
    assert_int_equal(opened_by(c, "h4", 4), 1);
    charter_free(c);
    fixture_doc_free(&lost);

    /* Nobody vanishes. */
    put("m4.yaml", "network: yx.cn\nversion: 4\nvalid_days: 30\nprevious: m2.charter\n"
                   "members:\n" MEMBER("h1.join"));
    assert_int_equal(build_as(CHARTER_MEMBERS, "m4.yaml", FIXTURE_NOW, false, &lost),
                     STATUS_MALFORMED);
    assert_non_null(strstr(error, "h2 was a member in version 2"));
    fixture_doc_free(&v1);
    fixture_doc_free(&same);
    fixture_doc_free(&v2);
    fixture_doc_free(&again);
    fixture_doc_free(&v3);
}

/* The next version after m1.charter, which says the same. */
static struct fixture_doc
renew_members(int64_t now_s)
{
    struct fixture_doc d;
    const struct charter_source_options o = {.kind = CHARTER_MEMBERS,
                                             .path = "m2.charter",
                                             .table = true,
                                             .network = "yx.cn",
                                             .version = "2",
                                             .valid_days = "365",
                                             .previous = in_folder("m1.charter"),
                                             .now_s = now_s,
                                             .adds = true,
                                             .renews = true,
                                             .home = folder,
                                             .look_back_epochs = 1};
    memset(&d, 0, sizeof d);
    if (charter_source_build(&o, &d.file, &d.file_count, error) != STATUS_OK) {
        fail_msg("%s", error);
    }
    fixture_decode(&d);
    return d;
}

static void
test_a_renewal_begins_a_new_epoch_once_somebody_has_left(void **state)
{
    (void)state;
    char left[CHARTER_DATE_CHARS], source[1024];
    const Hr__NetworkEpoch *const *epochs;
    charter_date(FIXTURE_NOW + 10 * 86400, left);
    unlink(in_folder("network-keys-yx.cn"));
    put_join("h1.join", "h1", "yx.cn", 1);
    put_join("h3.join", "h3", "yx.cn", 3);
    snprintf(source, sizeof source,
             HEAD "members:\n" MEMBER("h1.join") MEMBER("h3.join") "    left: %s\n", left);
    put("m1.yaml", source);
    struct fixture_doc v1 = build(CHARTER_MEMBERS, "m1.yaml", FIXTURE_NOW, false);
    put_bytes("m1.charter", v1.file, v1.file_count);

    struct fixture_doc before = renew_members(FIXTURE_NOW + 9 * 86400);
    assert_true(hash_equal(&before.doc.header.tree, &v1.doc.header.tree));
    struct fixture_doc after = renew_members(FIXTURE_NOW + 10 * 86400);
    struct charter *c = charter_of(&after);
    assert_int_equal(charter_epochs(c, &epochs), 2);
    assert_int_equal(opened_by(c, "h1", 1), 2);
    assert_int_equal(opened_by(c, "h3", 3), 1);
    charter_free(c);
    fixture_doc_free(&v1);
    fixture_doc_free(&before);
    fixture_doc_free(&after);
}

static void
test_the_key_of_an_unpublished_version_begins_with_the_next_one(void **state)
{
    (void)state;
    const int64_t later_s = FIXTURE_NOW + 90 * 86400;
    const Hr__NetworkEpoch *const *epochs;
    unlink(in_folder("network-keys-yx.cn"));
    put_join("h1.join", "h1", "yx.cn", 1);
    put("m1.yaml", HEAD "members:\n" MEMBER("h1.join"));
    put("m2.yaml", "network: yx.cn\nversion: 2\nvalid_days: 30\nprevious: m1.charter\n"
                   "members:\n" MEMBER("h1.join"));
    struct fixture_doc v1 = build(CHARTER_MEMBERS, "m1.yaml", FIXTURE_NOW, false);
    put_bytes("m1.charter", v1.file, v1.file_count);
    struct fixture_doc discarded = build(CHARTER_MEMBERS, "m2.yaml", FIXTURE_NOW + 10, true);

    struct fixture_doc v2 = renew_members(later_s);
    struct charter *c = charter_of(&v2);
    assert_int_equal(charter_epochs(c, &epochs), 2);
    assert_int_equal(epochs[0]->from, FIXTURE_NOW);
    assert_int_equal(epochs[0]->ended, later_s);
    assert_int_equal(epochs[1]->from, later_s);
    charter_free(c);

    /* The key's year counts from its publication. */
    put_bytes("m2.charter", v2.file, v2.file_count);
    put("m3.yaml", "network: yx.cn\nversion: 3\nvalid_days: 30\nprevious: m2.charter\n"
                   "members:\n" MEMBER("h1.join"));
    struct fixture_doc v3 = build(CHARTER_MEMBERS, "m3.yaml", later_s + 300 * 86400, false);
    assert_true(same_row(&v2, &v3, ""));
    fixture_doc_free(&v1);
    fixture_doc_free(&discarded);
    fixture_doc_free(&v2);
    fixture_doc_free(&v3);
}

/* Who writes 2062 for 2026 would keep a hospital that has left. */
static void
test_a_day_of_leaving_that_is_years_ahead_is_a_slip(void **state)
{
    (void)state;
    put_join("h1.join", "h1", "yx.cn", 1);
    put_join("h3.join", "h3", "yx.cn", 3);
    refuse(CHARTER_MEMBERS,
           HEAD "members:\n" MEMBER("h1.join") MEMBER("h3.join") "    left: 2072-01-15\n",
           "left: '2072-01-15' is years ahead");
}

static void
test_a_member_with_new_keys_keeps_all_its_epochs(void **state)
{
    static const char *const sources[] = {"e1.yaml", "e2.yaml", "e3.yaml"};
    struct fixture_doc d;
    (void)state;
    unlink(in_folder("network-keys-yx.cn"));
    put_join("h1.join", "h1", "yx.cn", 1);
    put_join("h2.join", "h2", "yx.cn", 2);
    for (unsigned v = 1; v <= 3; v++) {
        char text[512], name[32];
        static const char *const previous[] = {"", "previous: e1.charter\n",
                                               "previous: e2.charter\n"};
        snprintf(text, sizeof text,
                 "network: yx.cn\nversion: %u\nvalid_days: 30\n%smembers:\n%s%s", v,
                 previous[v - 1], MEMBER("h1.join"), v == 3 ? MEMBER("h2.join") : "");
        put(sources[v - 1], text);
        if (v == 3) {
            put_next_join("h1.join", "h1", "yx.cn", 11, 1);
        }
        d = build(CHARTER_MEMBERS, sources[v - 1], FIXTURE_NOW + v, v > 1);
        snprintf(name, sizeof name, "e%u.charter", v);
        put_bytes(name, d.file, d.file_count);
        if (v < 3) {
            fixture_doc_free(&d);
        }
    }
    struct charter *c = charter_of(&d);
    assert_int_equal(opened_by(c, "h1", 11), 3);
    assert_int_equal(opened_by(c, "h2", 2), 2); /* new: the current and one before */
    charter_free(c);
    fixture_doc_free(&d);
}

/* Version `v` of the members of one hospital, whose row says `more`. */
static enum status
build_version(unsigned v, const char *more, int64_t now_s, struct fixture_doc *out)
{
    char text[700], previous[48] = "", name[32];
    if (v > 1) {
        snprintf(previous, sizeof previous, "previous: k%u.charter\n", v - 1);
    }
    snprintf(text, sizeof text, "network: yx.cn\nversion: %u\nvalid_days: 30\n%smembers:\n%s%s",
             v, previous, MEMBER("h1.join"), more);
    put("k.yaml", text);
    enum status st = build_as(CHARTER_MEMBERS, "k.yaml", now_s, false, out);
    if (st == STATUS_OK) {
        fixture_decode(out);
        snprintf(name, sizeof name, "k%u.charter", v);
        put_bytes(name, out->file, out->file_count);
    }
    return st;
}

static void
test_new_keys_need_the_old_ones_or_a_word_of_the_authority(void **state)
{
    struct fixture_doc d[8];
    (void)state;
    unlink(in_folder("network-keys-yx.cn"));
    put_join("h1.join", "h1", "yx.cn", 1);
    assert_int_equal(build_version(1, "", FIXTURE_NOW, &d[0]), STATUS_OK);
    /* not signed with the old ones, or with those of somebody else */
    put_join("h1.join", "h1", "yx.cn", 2);
    assert_int_equal(build_version(2, "", FIXTURE_NOW + 10, &d[1]), STATUS_REFUSED);
    assert_non_null(strstr(error, "keys_lost: yes"));
    put_next_join("h1.join", "h1", "yx.cn", 2, 3);
    assert_int_equal(build_version(2, "", FIXTURE_NOW + 10, &d[1]), STATUS_REFUSED);
    /* one of the five given up before comes back */
    put_next_join("h1.join", "h1", "yx.cn", 2, 1);
    assert_int_equal(build_version(2, "", FIXTURE_NOW + 10, &d[1]), STATUS_OK);
    put_next_join("h1.join", "h1", "yx.cn", 1, 2);
    assert_int_equal(build_version(3, "", FIXTURE_NOW + 20, &d[2]), STATUS_REFUSED);
    assert_non_null(strstr(error, "given up before"));
    /* lost, the authority says */
    put_join("h1.join", "h1", "yx.cn", 4);
    assert_int_equal(build_version(3, "    keys_lost: yes\n", FIXTURE_NOW + 20, &d[2]),
                     STATUS_OK);
    /* revoked since a moment before; never one to come */
    put_join("h1.join", "h1", "yx.cn", 5);
    assert_int_equal(build_version(4, "    revoked: 2099-01-01\n", FIXTURE_NOW + 300, &d[3]),
                     STATUS_MALFORMED);
    assert_int_equal(build_version(4, "    revoked: yesterday\n", FIXTURE_NOW + 300, &d[3]),
                     STATUS_MALFORMED);
    char since[64], at[CHARTER_TIME_CHARS];
    charter_time_text(FIXTURE_NOW + 100, at);
    snprintf(since, sizeof since, "    revoked: %s\n", at);
    assert_int_equal(build_version(4, since, FIXTURE_NOW + 300, &d[3]), STATUS_OK);
    struct charter *c = charter_of(&d[3]);
    const Hr__MemberRow *m = charter_member(c, "h1");
    struct network_keys k;
    assert_int_equal(m->n_keys, 4);
    assert_int_equal(m->keys[0]->to, FIXTURE_NOW + 10);
    assert_int_equal(m->keys[1]->to, FIXTURE_NOW + 20);
    assert_int_equal(m->keys[2]->to, FIXTURE_NOW + 100);
    assert_true(m->keys[2]->revoked);
    /* The earlier sets could still open sessions. */
    assert_true(m->keys[0]->revoked && m->keys[1]->revoked && !m->keys[3]->revoked);
    assert_int_equal(m->keys[3]->from, FIXTURE_NOW + 300);
    keys_of(4, &k); /* no thirty days for a key that others may have */
    assert_ptr_equal(charter_member_by_session(c, k.session.public_key, FIXTURE_NOW + 99), m);
    assert_null(charter_member_by_session(c, k.session.public_key, FIXTURE_NOW + 100));
    keys_of(2, &k);
    assert_null(charter_member_by_session(c, k.session.public_key, FIXTURE_NOW + 100));
    assert_int_equal(opened_by(c, "h1", 5), 2);
    charter_free(c);
    /* the source goes on saying so: nothing changes */
    assert_int_equal(build_version(5, since, FIXTURE_NOW + 400, &d[4]), STATUS_OK);
    c = charter_of(&d[4]);
    m = charter_member(c, "h1");
    assert_int_equal(m->n_keys, 4);
    assert_int_equal(m->keys[3]->to, 0);
    charter_free(c);
    /* another time, and no new keys: out at once */
    charter_time_text(FIXTURE_NOW + 200, at);
    snprintf(since, sizeof since, "    revoked: %s\n", at);
    assert_int_equal(build_version(6, since, FIXTURE_NOW + 500, &d[5]), STATUS_OK);
    c = charter_of(&d[5]);
    m = charter_member(c, "h1");
    assert_int_equal(m->keys[3]->to, FIXTURE_NOW + 300); /* its beginning: it never held */
    assert_true(m->keys[3]->revoked);
    assert_null(charter_keys_at(m, FIXTURE_NOW + 500));
    assert_int_equal(m->n_network_keys, 2); /* what it had */
    charter_free(c);
    for (size_t i = 0; i < 6; i++) {
        fixture_doc_free(&d[i]);
    }
}

static void
test_a_wrong_network_key_is_noticed_by_its_check(void **state)
{
    struct fixture_doc d[2];
    uint8_t *bytes;
    size_t count;
    char why[FILE_ERROR_CHARS];
    (void)state;
    unlink(in_folder("network-keys-yx.cn"));
    put_join("h1.join", "h1", "yx.cn", 1);
    assert_int_equal(build_version(1, "", FIXTURE_NOW, &d[0]), STATUS_OK);
    assert_int_equal(file_read(in_folder("network-keys-yx.cn"), 4096, &bytes, &count, why),
                     STATUS_OK);
    char *key = strstr((char *)bytes, "epoch 1 ") + 8;
    key[3] = key[3] == 'A' ? 'B' : 'A';
    put_bytes("network-keys-yx.cn", bytes, count);
    free(bytes);
    assert_int_equal(build_version(2, "", FIXTURE_NOW + 10, &d[1]), STATUS_BAD_KEY);
    assert_non_null(strstr(error, "bring back the right file"));
    unlink(in_folder("network-keys-yx.cn"));
    fixture_doc_free(&d[0]);
}

static void
test_a_member_that_comes_back_has_its_keys_again(void **state)
{
    struct fixture_doc d[3];
    (void)state;
    unlink(in_folder("network-keys-yx.cn"));
    put_join("h1.join", "h1", "yx.cn", 1);
    assert_int_equal(build_version(1, "", FIXTURE_NOW, &d[0]), STATUS_OK);
    assert_int_equal(build_version(2, "    left: 2027-01-15\n", FIXTURE_NOW + 10, &d[1]),
                     STATUS_OK);
    assert_int_equal(build_version(3, "", FIXTURE_NOW + 90 * 86400, &d[2]), STATUS_OK);
    struct charter *c = charter_of(&d[2]);
    const Hr__MemberRow *m = charter_member(c, "h1");
    assert_int_equal(m->n_keys, 1);
    assert_int_equal(m->keys[0]->to, 0);
    charter_free(c);
    for (size_t i = 0; i < 3; i++) {
        fixture_doc_free(&d[i]);
    }
}

static void
test_a_root_names_the_version_just_before(void **state)
{
    struct fixture_doc d;
    (void)state;
    put_public_key("li.pub", "li", 0);
    put("r1.yaml", HEAD THRESHOLDS "keys:\n  - file: li.pub\n"
                                   "    roles: [policy, root, members, quality]\n");
    d = build(CHARTER_ROOT, "r1.yaml", FIXTURE_NOW, false);
    put_bytes("r1.charter", d.file, d.file_count);
    refuse(CHARTER_ROOT,
           "network: yx.cn\nversion: 3\nvalid_days: 30\nprevious: r1.charter\n" THRESHOLDS
           "keys:\n  - file: li.pub\n    roles: [root, members, quality, policy]\n",
           "bad.yaml:4: r1.charter is root 1 of yx.cn, not the version before this one");
    put("r2.yaml",
        "network: yx.cn\nversion: 2\nvalid_days: 30\nprevious: r1.charter\n" THRESHOLDS
        "keys:\n  - file: li.pub\n    roles: [root, members, quality, policy]\n"
        "void:\n  - kind: members\n    hash: "
        "00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff\n");
    struct fixture_doc second = build(CHARTER_ROOT, "r2.yaml", FIXTURE_NOW, false);
    assert_int_equal(second.doc.row_count, 7); /* key, thresholds, previous, void/members */
    fixture_doc_free(&second);
    fixture_doc_free(&d);
}

static void
test_small_key_texts_have_one_form(void **state)
{
    struct charter_public_key key, read;
    struct charter_epoch_keys epochs, epochs_read;
    char text[CHARTER_PUBLIC_KEY_BYTES_MAX], long_text[CHARTER_NETWORK_KEYS_BYTES_MAX];
    struct note_signer signer;
    (void)state;
    fixture_signer(FIXTURE_NETWORK, 1, &signer);
    strcpy(key.name, "li");
    memcpy(key.public_key, signer.key.public_key, KEY_BYTES);
    size_t count = charter_public_key_encode(&key, text);
    assert_int_equal(charter_public_key_decode((struct view){(uint8_t *)text, count}, &read),
                     STATUS_OK);
    assert_string_equal(read.name, "li");
    assert_memory_equal(read.public_key, key.public_key, KEY_BYTES);
    for (size_t cut = 0; cut < count; cut++) {
        assert_int_not_equal(
            charter_public_key_decode((struct view){(uint8_t *)text, cut}, &read), STATUS_OK);
    }
    memset(&epochs, 0, sizeof epochs);
    strcpy(epochs.network, "yx.cn");
    epochs.count = NETWORK_KEY_EPOCHS_MAX;
    for (size_t i = 0; i < epochs.count; i++) {
        memset(epochs.epochs[i].key.key, (int)i, KEY_BYTES);
        epochs.epochs[i].key.epoch = UINT32_MAX - 100 + (uint32_t)i;
        epochs.epochs[i].from_s = INT64_MAX;
        epochs.epochs[i].ended_s = INT64_MAX;
    }
    count = charter_epoch_keys_encode(&epochs, long_text);
    assert_int_equal(
        charter_epoch_keys_decode((struct view){(uint8_t *)long_text, count}, &epochs_read),
        STATUS_OK);
    assert_memory_equal(&epochs_read, &epochs, sizeof epochs);
    long_text[count - 3] = 'x';
    assert_int_equal(
        charter_epoch_keys_decode((struct view){(uint8_t *)long_text, count}, &epochs_read),
        STATUS_MALFORMED);
    assert_int_equal(epochs_read.count, 0);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_the_examples_can_be_built_as_they_stand),
        cmocka_unit_test(test_mistakes_are_named_with_file_and_line),
        cmocka_unit_test(test_versions_of_members_carry_keys_on),
        cmocka_unit_test(test_a_renewal_begins_a_new_epoch_once_somebody_has_left),
        cmocka_unit_test(test_the_key_of_an_unpublished_version_begins_with_the_next_one),
        cmocka_unit_test(test_a_day_of_leaving_that_is_years_ahead_is_a_slip),
        cmocka_unit_test(test_a_member_with_new_keys_keeps_all_its_epochs),
        cmocka_unit_test(test_new_keys_need_the_old_ones_or_a_word_of_the_authority),
        cmocka_unit_test(test_a_wrong_network_key_is_noticed_by_its_check),
        cmocka_unit_test(test_a_member_that_comes_back_has_its_keys_again),
        cmocka_unit_test(test_a_root_names_the_version_just_before),
        cmocka_unit_test(test_small_key_texts_have_one_form)};
    return cmocka_run_group_tests(tests, make_folder, remove_folder);
}
