#include "node/operations/verify/cli/short_verify.h"

#include "node/exchange/lookup/answer/alerts.h"
#include "node/oversight/office/names_io.h"
#include "node/results/clinical/unit_text.h"
#include "node/results/rules/cli/packs.h"

void
short_verify_values(struct cli *cli, const json_t *answer)
{
    const struct office_names names = {.policy = packs_kept()};
    JSON_EACH (item, json_object_get(answer, "items")) {
        const char *code = json_text(item, "item"), *unit = json_text(item, "unit");
        struct office_row test = {.key = ""};
        office_name(&names, OFFICE_ITEM, code, "", &test);
        const bool has_own_name =
            policy_set_item(names.policy, code) == NULL && json_has_text(item, "name");

        char time[ALERT_TIME_CHARS];
        fprintf(cli->out, "  %s\t%s%s%s\t%s\n",
                has_own_name ? json_text(item, "name") : test.name, json_text(item, "value"),
                unit_gap(unit), unit_text(unit),
                alerts_time(json_text(item, "examined_at"), time));
    }
}

void
short_verify_repeat(struct cli *cli, const json_t *answer)
{
    /* The short form omits the lines with these labels. */
    const char *const routine[] = {_("Hospital"), _("Day of the order"), _("Examination"),
                                   _("Verdict, recomputed"), _("Clause")};
    JSON_EACH (line, json_object_get(answer, "statement")) {
        bool is_routine = false;
        for (size_t i = 0; i < sizeof routine / sizeof *routine; i++) {
            is_routine |= json_says(line, "label", routine[i]);
        }
        if (!is_routine) {
            fprintf(cli->out, "  %s\t%s\n", json_text(line, "label"), json_text(line, "text"));
        }
    }

    if (json_number(answer, "cosigned_by") == 0) {
        fprintf(cli->out, "  %s\n", _("cosigned by no witness"));
    }

    JSON_EACH (line, json_object_get(answer, "not_proven")) {
        cli_print(cli, "  Not proven: %s. %s\n", json_text(line, "label"),
                  json_text(line, "text"));
    }
}
