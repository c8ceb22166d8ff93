/* setup/cli/create.c: huren network create founds a network, and invites its hospitals. */
#include "proto/base.h"
#include <sodium.h>
#include <strings.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "crypto/tlog/origin.h"
#include "node/core/commands/dialogue.h"
#include "node/core/commands/short_form.h"
#include "node/core/commands/store_reader.h"
#include "node/operations/setup/cli/founding.h"
#include "node/operations/setup/cli/network.h"
#include "node/operations/setup/cli/setup.h"
#include "node/oversight/authority/cli/member_dialogue.h"
#include "proto/civil.h"

enum { REGION_DIGITS = 6, WITNESSES_WITH_RESERVE = 4 };

struct create {
    const char *name, *region, *table, *institution, *folder, *since, *alliance, *threshold;
    struct cli_values means;
    bool offline, no_auditor, dry_run, no_recovery, require_nothing;
    char network[NETWORK_CHARS_MAX + 1];
    struct setup setup;
    struct signers signers;
    struct founding founding;
    struct hospitals list;
    size_t numbered;
    bool is_listed;   /* The list had a row for the authority. */
    bool is_hospital; /* That row makes it a hospital. */
    bool is_short;    /* The routine lines of the plan are not printed. */
};

static int
vet_officials(struct cli *cli, struct create *c)
{
    struct signers *s = &c->signers;
    if (s->names.count == 0) {
        s->names.at[s->names.count++] = "official";
    }
    s->passphrase_option = "--passphrase-file";
    s->threshold = (uint32_t)s->names.count / 2 + 1;
    if (c->threshold != NULL && (!text_to_u32(text_view(c->threshold), &s->threshold) ||
                                 s->threshold == 0 || s->threshold > s->names.count)) {
        return cli_error(cli, CLI_TROUBLE,
                         "--threshold is a number from 1 to %zu, the officials",
                         s->names.count);
    }
    return signers_vet(cli, s) ? CLI_YES : CLI_TROUBLE;
}

/* Check the options and fill in defaults.  Return the exit code. */
static int
vet_options(struct cli *cli, struct create *c)
{
    struct founding *f = &c->founding;
    struct civil day;
    if (c->name == NULL || c->region == NULL) {
        return cli_error(cli, CLI_TROUBLE,
                         "usage: huren network create --name NAME --region CODE --hospitals "
                         "WORKBOOK");
    }
    if (strlen(c->region) != REGION_DIGITS ||
        strspn(c->region, "0123456789") != REGION_DIGITS) {
        return cli_error(
            cli, CLI_TROUBLE,
            "--region is the six digits of the administrative division, as 420581");
    }
    if (f->network == NULL) {
        snprintf(c->network, sizeof c->network, "huren-%s", c->region);
        f->network = c->network;
    }
    if (origin_vet_network(f->network) != STATUS_OK) {
        return cli_error(cli, CLI_TROUBLE,
                         "'%s' is not the name of a network: 1 to %d characters a-z 0-9 . - _, "
                         "as yx-county.hb.cn",
                         f->network, NETWORK_CHARS_MAX);
    }
    f->open_summaries = f->open_summaries || c->offline;
    if (f->replication != NULL &&
        !text_lists(text_view("index,full,digest"), text_view(f->replication))) {
        return cli_error(cli, CLI_TROUBLE, "--replication is index, full or digest");
    }
    if (c->alliance != NULL &&
        !text_lists(text_view("county_group,city_group,other,none"), text_view(c->alliance))) {
        return cli_error(cli, CLI_TROUBLE,
                         "--alliance is county_group, city_group, other or none");
    }
    if (c->since != NULL && (civil_parse_rfc3339(text_view(c->since), &day) != STATUS_OK ||
                             day.precision != CIVIL_DAY)) {
        return cli_error(cli, CLI_TROUBLE, "--since is a date, as 2024-01-01");
    }
    if (c->offline && (c->setup.listen != NULL || c->setup.advertise != NULL)) {
        return cli_error(cli, CLI_TROUBLE, "--offline excludes --listen and --advertise");
    }
    if (c->require_nothing && (f->basis_required || f->user_required)) {
        return cli_error(cli, CLI_TROUBLE, "--require-nothing excludes the other requirements");
    }
    if (c->institution != NULL &&
        origin_fold_institution(c->institution, f->authority.institution) != STATUS_OK) {
        return cli_error(cli, CLI_TROUBLE, "institution '%s' is not a code", c->institution);
    }
    if (strlen(c->name) >= sizeof f->authority.name) {
        return cli_error(cli, CLI_TROUBLE, "--%s is too long", "name");
    }
    c->folder = c->folder != NULL ? c->folder : ".";
    return vet_officials(cli, c);
}

/* Ask the user for the network's settings that no option gave.  Without a terminal, optional
 * questions are answered with no.  Return false if a required answer is missing. */
static bool
ask_about_network(struct cli *cli, struct create *c)
{
    struct founding *f = &c->founding;
    bool lacks_alliance = c->is_listed && f->authority.alliances[0] == '\0';
    for (size_t i = 0; i < c->list.count; i++) {
        lacks_alliance = lacks_alliance || c->list.at[i].alliances[0] == '\0';
    }
    /* The code of a province or city ends in 00. */
    const bool is_county = strcmp(c->region + REGION_DIGITS - 2, "00") != 0;
    if (c->alliance == NULL && lacks_alliance &&
        dialogue_agrees(cli,
                        is_county ? _("Do these hospitals form one county consortium?")
                                  : _("Do these hospitals form one city medical group?"),
                        is_county)) {
        c->alliance = is_county ? "county_group" : "city_group";
    }
    if (c->alliance != NULL && strcmp(c->alliance, "none") == 0) {
        c->alliance = NULL;
    }
    if (!c->require_nothing && !f->basis_required && !f->user_required) {
        f->basis_required = f->user_required = dialogue_agrees(
            cli, _("Must every look-up state a legal basis and name its user (recommended)?"),
            true);
    }
    if (f->replication == NULL) {
        bool is_full = false;
        const bool is_answered =
            !c->offline || dialogue_insists(cli, dialogue_replication_question(), &is_full);
        f->replication = is_full ? "full" : "index";
        return is_answered;
    }
    return true;
}

/* If the authority is in the list of hospitals, move its row to c->founding.authority, and set
 * c->is_hospital by that row's roles. */
static void
take_own_row(struct create *c)
{
    struct hospitals *list = &c->list;
    struct enrol_hospital *own = &c->founding.authority;
    for (size_t i = 0; !c->is_listed && i < list->count; i++) {
        c->is_listed = own->institution[0] != '\0' && list->at[i].institution[0] != '\0'
                           ? strcmp(list->at[i].institution, own->institution) == 0
                           : strcmp(list->at[i].name, c->name) == 0;
        if (c->is_listed) {
            if (list->at[i].institution[0] == '\0') {
                strcpy(list->at[i].institution, own->institution);
            }
            *own = list->at[i];
            memmove(&list->at[i], &list->at[i + 1], (--list->count - i) * sizeof *list->at);
        }
    }
    c->is_hospital = c->is_listed && (own->roles[0] == '\0' || strstr(own->roles, "hospital"));
}

static bool
can_host(const struct enrol_hospital *h, const char *name)
{
    return h->host[0] == '\0' &&
           (strcasecmp(h->institution, name) == 0 || strcmp(h->name, name) == 0);
}

static bool
lacks_host(const struct create *c, const struct enrol_hospital *h)
{
    bool found =
        h->host[0] == '\0' || (c->is_hospital && can_host(&c->founding.authority, h->host));
    for (size_t i = 0; !found && i < c->list.count; i++) {
        found = can_host(&c->list.at[i], h->host);
    }
    return !found;
}

/* Give every member a code, and check the codes and hosts.  Returns the exit code. */
static int
vet_members(struct cli *cli, struct create *c)
{
    struct enrol_hospital *own = &c->founding.authority;
    take_own_row(c);
    if (own->institution[0] == '\0') {
        snprintf(own->institution, sizeof own->institution, "%s000", c->region);
    }
    snprintf(own->name, sizeof own->name, "%s", c->name);

    struct enrol_record taken = {.hospital = *own};
    c->numbered = invite_number(&c->list, c->region, NULL, &taken, 1);
    for (size_t i = 0; i < c->list.count; i++) {
        if (lacks_host(c, &c->list.at[i])) {
            return cli_error(cli, CLI_TROUBLE,
                             "%s: its hosting hospital '%s' is not in the list, or has no node",
                             c->list.at[i].name, c->list.at[i].host);
        }
        if (strcmp(c->list.at[i].institution, own->institution) == 0) {
            return cli_error(cli, CLI_TROUBLE,
                             "%s is the code of a hospital: give the authority's own with "
                             "--institution",
                             own->institution);
        }
    }
    return CLI_YES;
}

static void
give_alliance(const struct create *c, struct enrol_hospital *hospital)
{
    if (c->alliance != NULL && hospital->alliances[0] == '\0') {
        snprintf(hospital->alliances, sizeof hospital->alliances, "%s:%s", c->region,
                 c->alliance);
    }
}

/* Ask about the network, and complete the members' rows.  Returns the exit code. */
static int
plan_members(struct cli *cli, struct create *c)
{
    struct founding *f = &c->founding;
    struct enrol_hospital *own = &f->authority;
    char error[ENROL_ERROR_CHARS];
    if (!ask_about_network(cli, c) && !c->dry_run) {
        return cli_error(
            cli, CLI_TROUBLE,
            "nothing was created: answer y or n, or give --replication full or index");
    }
    for (size_t i = 0; i < c->list.count; i++) {
        give_alliance(c, &c->list.at[i]);
    }
    if (c->is_listed) {
        give_alliance(c, own);
    }
    snprintf(own->roles, sizeof own->roles, "%sauthority;witness%s",
             c->is_hospital ? "hospital;" : "", c->no_auditor ? "" : ";auditor");
    if (!c->is_hospital) {
        strcpy(own->level, "none");
        strcpy(own->ownership, "public");
    }
    const bool unlisted = c->is_hospital && own->listings[0] == '\0';
    for (size_t i = 0; unlisted && i < f->pack_count; i++) {
        hospital_list_under(own, f->packs[i].id, f->packs[i].since);
    }
    hospital_complete(own, c->region, false);
    return hospital_vet(own, error) == STATUS_OK ? CLI_YES
                                                 : cli_error(cli, CLI_TROUBLE, "%s", error);
}

/* Say who can learn what about patients. */
static void
show_privacy(struct cli *cli, const struct create *c)
{
    const struct founding *f = &c->founding;
    if (strcmp(f->replication, "full") == 0) {
        cli_print(cli, "Every hospital stores the others' reports, and can read all "
                       "unrestricted ones, with their values, without a trace.\n");
    } else if (f->open_summaries) {
        cli_print(cli, "Summaries are open: every hospital can read the days and items of a "
                       "patient's reports without a trace.\n");
    } else {
        cli_print(cli, "Summaries are private. If a hospital will exchange by USB drive, add "
                       "--replication full, or at least --open-summaries.\n");
    }
    if (!f->basis_required || !f->user_required) {
        cli_print(cli, "Look-ups need not state both a legal basis and a user. Recommended: "
                       "--require-basis --require-user\n");
    }
    if (!c->is_short && !c->no_auditor) {
        cli_print(cli, "The authority is also the auditor: it receives the exchange logs.\n");
    }
    if (!c->is_short && c->is_hospital) {
        cli_print(cli, "The authority is in the list, so it is a hospital too.\n");
    }
    if (c->is_hospital && !c->no_auditor) {
        cli_print(cli, "WARNING: a hospital that is the auditor can link all other hospitals' "
                       "look-ups to its own patients. Add --no-auditor, or let the health "
                       "commission found the network.\n");
    }
}

static void
show_plan(struct cli *cli, const struct create *c)
{
    const struct founding *f = &c->founding;
    size_t clinics = 0;
    for (size_t i = 0; i < c->list.count; i++) {
        clinics += c->list.at[i].host[0] != '\0';
    }
    const size_t members = c->list.count - clinics + 1;
    const size_t witnesses =
        members < ENROL_WITNESSES_WANTED ? members : ENROL_WITNESSES_WANTED;
    cli_print(cli, "Network %s, governed by %s (%s)\n", f->network, c->name,
              f->authority.institution);
    if (!c->offline) {
        cli_print(cli, "The other members must be able to reach %s.\n",
                  c->setup.advertise != NULL ? c->setup.advertise : c->setup.listen);
    }
    if (!c->is_short) {
        cli_print(cli, "Officials: %zu; signatures needed for a change: %u\n",
                  c->signers.names.count, (unsigned)c->signers.threshold);
    }
    for (const struct founding_pack *p = f->packs; p < f->packs + f->pack_count; p++) {
        if (!c->is_short || p->items == 0) {
            cli_print(
                cli,
                "Rules: %s (%s), applied since %s; admitted hospitals are listed under them\n",
                p->id, p->title, p->since);
        }
        if (p->items == 0) {
            cli_print(cli,
                      "  They have no items yet: add the list with huren network items.\n");
        }
    }
    if (!c->is_short || witnesses < WITNESSES_WITH_RESERVE) {
        cli_print(cli,
                  "Witnesses: %zu (the authority and the first hospitals, at most one on each "
                  "machine)\n",
                  witnesses);
    }
    if (witnesses < WITNESSES_WITH_RESERVE) {
        cli_print(cli,
                  "  Until there are four, new results lack a cosignature while any node is "
                  "down.\n");
    }
    show_privacy(cli, c);
    if (!c->is_short) {
        cli_print(cli, "Hospitals to invite: %zu\n", c->list.count - clinics);
    }
    if (!c->is_short && clinics > 0) {
        cli_print(cli, "Hosted clinics, which join with their hosts: %zu\n", clinics);
    }
}

static json_t *
plan_json(const struct create *c)
{
    const struct founding *f = &c->founding;
    json_t *packs = json_array(), *hospitals = json_array();
    for (size_t i = 0; i < f->pack_count; i++) {
        json_array_append_new(
            packs, json_pack("{s:s,s:s}", "id", f->packs[i].id, "since", f->packs[i].since));
    }
    for (size_t i = 0; i < c->list.count; i++) {
        json_array_append_new(hospitals, json_string(c->list.at[i].institution));
    }
    return json_pack("{s:s,s:s,s:i,s:o,s:o}", "network", f->network, "institution",
                     f->authority.institution, "threshold", (int)c->signers.threshold, "packs",
                     packs, "hospitals", hospitals);
}

/* Before any key is written, check that the network is new, and that the output folder can be
 * created and is not the data directory.  Return the exit code. */
static int
vet_places(struct cli *cli, const struct create *c)
{
    struct charter *had = NULL;
    bool founded = home_io_is_home(cli->home) &&
                   beside_charter(cli, c->founding.network, &had) == STATUS_OK;
    charter_free(had);
    if (founded) {
        return cli_error(cli, CLI_TROUBLE,
                         "%s has the network %s already; huren network invite adds hospitals",
                         cli->home, c->founding.network);
    }
    if (!c->dry_run && (mkdir(c->folder, 0700) != 0 && errno != EEXIST)) {
        return cli_error(cli, CLI_TROUBLE, "%s: %s", c->folder, _(strerror(errno)));
    }
    struct stat folder, home;
    if (stat(c->folder, &folder) == 0 && stat(cli->home, &home) == 0 &&
        folder.st_dev == home.st_dev && folder.st_ino == home.st_ino) {
        return cli_error(cli, CLI_TROUBLE,
                         "the officials' keys must not lie in the data directory: run this "
                         "elsewhere, or give --out DIR");
    }
    return CLI_YES;
}

static void
say_founded(struct cli *cli, const struct create *c, const struct charter *charter,
            json_t *answer)
{
    char root[2 * HASH_BYTES + 1];
    json_t *keys = json_array();
    sodium_bin2hex(root, sizeof root,
                   charter_document(charter, CHARTER_ROOT)->header.hash.bytes, HASH_BYTES);
    json_set_text(answer, "root", root);
    json_set_text(answer, "address", c->setup.address);
    json_object_set_new(answer, "keys", keys);
    if (!cli->json) {
        cli_print(cli, "\nThe network is founded, with its data directory in %s.\n", cli->home);
    }
    for (const struct signer *s = c->signers.at; s < c->signers.at + c->signers.count; s++) {
        if (s->present) {
            json_array_append_new(keys, json_string(s->path));
        }
        if (s->is_new && !cli->json) {
            cli_print(
                cli,
                c->signers.count == 1
                    ? N_("%s signs every change. Keep a copy in a safe: no backup contains "
                         "it.\n")
                    : N_("Give %s to its owner, and delete it here: no backup contains it.\n"),
                s->path);
        }
    }
    const struct recovery *r = &c->founding.recovery;
    if (r->path[0] == '\0') {
        return;
    }
    json_object_set_new(answer, "recovery",
                        json_pack("{s:s,s:s}", "key", r->path, "passphrase", r->passphrase));
    if (!cli->json) {
        cli_print(cli,
                  "%s is the spare key, in case a key or its passphrase is lost. Move it to a "
                  "safe. Its own passphrase is shown only now:\n"
                  "    %s\n",
                  r->path, r->passphrase);
    }
}

static int
found(struct cli *cli, struct create *c, json_t *answer)
{
    const enum live_role roles[] = {LIVE_OFFICIAL, LIVE_COMMISSION, LIVE_OPERATOR,
                                    c->is_hospital ? LIVE_DOCTOR : LIVE_NOBODY, LIVE_NOBODY};
    struct founding *f = &c->founding;
    struct charter *charter = NULL;
    const bool has_spare_key = c->signers.threshold < c->signers.names.count;
    bool good =
        (c->signers.count > 0 || signers_prepare(cli, &c->signers, c->folder)) &&
        setup_home(cli, &c->setup, f->authority.institution, c->name, f->network) &&
        signers_write(cli, &c->signers) &&
        (has_spare_key || c->no_recovery || recovery_write(cli, c->folder, &f->recovery)) &&
        founding_adopt(cli, f, &c->signers, c->setup.join_path);
    enum status st = good ? beside_charter(cli, f->network, &charter) : STATUS_OK;
    if (st != STATUS_OK) {
        return cli_error(cli, CLI_TROUBLE, "%s: %s", cli->home, _(status_text(st)));
    }
    if (good) {
        say_founded(cli, c, charter, answer);
    }
    good = good &&
           invite_write(cli, charter, f->authority.institution, &c->list, c->folder, answer) &&
           setup_tokens(cli, roles, 1U << LIVE_OFFICIAL | 1U << LIVE_COMMISSION, answer) &&
           setup_service(cli, &c->setup);
    charter_free(charter);
    return good ? CLI_YES : CLI_TROUBLE;
}

/* Refuse whatever is wrong with the options.  This asks nothing, so no answer is in vain. */
static bool
vet_all(struct cli *cli, struct create *c)
{
    const bool reads_passphrases = c->signers.passphrase_files.count > 0 && !c->dry_run;
    return vet_options(cli, c) == CLI_YES &&
           founding_find_packs(cli, &c->founding, c->region, c->since) &&
           setup_addresses(cli, &c->setup, !c->offline, NULL) &&
           vet_places(cli, c) == CLI_YES &&
           (!reads_passphrases || signers_prepare(cli, &c->signers, c->folder));
}

static int
create(struct cli *cli, struct create *c)
{
    c->setup.is_trial = c->dry_run;
    c->founding.now_s = time(NULL);
    if (!vet_all(cli, c) ||
        (c->table != NULL && !invite_read(cli, c->table, &c->means, &c->list)) ||
        vet_members(cli, c) != CLI_YES || plan_members(cli, c) != CLI_YES ||
        !setup_ask(cli, &c->setup)) {
        return CLI_TROUBLE;
    }
    if (!cli->json) {
        show_plan(cli, c);
    }
    invite_show(cli, &c->list, c->region, c->numbered, c->is_short);
    if (c->offline && strcmp(c->founding.replication, "full") != 0) {
        cli_error(cli, CLI_YES,
                  "without --replication full, a first look-up shows no values: a drive must "
                  "carry the request to the issuer, and another the answer back");
    }
    if (c->founding.pack_count == 0) {
        cli_error(
            cli, CLI_YES,
            "this release has no rule pack for the region %s: results are shown, but none is "
            "recognized until you load your item list (the page Item list, or huren network "
            "items)",
            c->region);
    }
    json_t *answer = plan_json(c);
    const int code = c->dry_run ? CLI_YES : found(cli, c, answer);
    /* Print newly issued tokens even if a later step failed. */
    if (cli->json && (code == CLI_YES || json_object_get(answer, "tokens") != NULL)) {
        cli_answer(cli, answer);
    }
    json_decref(answer);
    return code;
}

int
cmd_network_create(struct cli *cli, int argc, char **argv)
{
    struct create *c = xcalloc(1, sizeof *c);
    struct short_options form;
    const struct cli_option options[] = {
        {"--name", .value = &c->name},
        {"--region", .value = &c->region},
        {"--hospitals", .value = &c->table},
        {"--means", .values = &c->means, .most = CLI_VALUES_MAX},
        {"--network", .value = &c->founding.network},
        {"--institution", .value = &c->institution},
        {"--alliance", .value = &c->alliance},
        {"--since", .value = &c->since},
        {"--replication", .value = &c->founding.replication},
        {"--official", .values = &c->signers.names, .most = SIGNERS_MAX},
        {"--threshold", .value = &c->threshold},
        {"--passphrase-file", .values = &c->signers.passphrase_files, .most = SIGNERS_MAX},
        {"--no-passphrase", .flag = &c->signers.no_passphrase},
        {"--no-recovery", .flag = &c->no_recovery},
        {"--require-basis", .flag = &c->founding.basis_required},
        {"--require-user", .flag = &c->founding.user_required},
        {"--require-nothing", .flag = &c->require_nothing},
        {"--no-auditor", .flag = &c->no_auditor},
        {"--offline", .flag = &c->offline},
        {"--open-summaries", .flag = &c->founding.open_summaries},
        {"--out", .value = &c->folder},
        {"--dry-run", .flag = &c->dry_run},
        SETUP_OPTIONS(c->setup),
        SHORT_OPTIONS(form),
        {0}};
    int code = CLI_TROUBLE;
    if (cli_operands(cli, options, &argc, argv, 0, 0, NULL)) {
        c->is_short = !c->dry_run && short_form_is_wanted(cli, form);
        code = create(cli, c);
    }
    signers_wipe(&c->signers);
    sodium_memzero(&c->founding.recovery, sizeof c->founding.recovery);
    free(c->list.at);
    free(c);
    return code;
}
