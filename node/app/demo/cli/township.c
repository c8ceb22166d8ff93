/* demo/cli/township.c: the step of the tour that needs no connection.  It has a network of its
 * own, because a USB drive needs open summaries, and the main network keeps them private. */
#include "node/app/demo/cli/tour.h"

#include "proto/base.h"
#include <sys/stat.h>

#define KEY "--key", "usb/official.key"
#define EXCHANGE ARGS("bundle", "exchange", "usb/drive")

static void
admit(struct stage *stage, enum stage_node node, const char *code)
{
    char word[128];
    snprintf(word, sizeof word, "usb/invitations/%s.invitation", code);
    json_auto_t *joined = stage_ask(stage, node, ARGS("join", word, "--no-service"));
    snprintf(word, sizeof word, "usb/invitations/%s.request=%s", code,
             json_text(joined, "fingerprint"));
    stage_do(stage, USB_AUTHORITY, ARGS("network", "approve", word, KEY));
}

void
tour_township(struct stage *stage)
{
    stage_heading(
        stage,
        _("In another county, a township without a connection gets a result by USB drive"));
    if (mkdir("usb", 0700) != 0 || mkdir("usb/drive", 0700) != 0) {
        stage_fail(stage, "usb", _(strerror(errno)));
    }

    stage_write(stage, "usb/hospitals.csv", demo_usb_hospitals);
    stage_write(stage, "usb/quality.csv", demo_usb_quality);
    stage_write(stage, "usb/results.hl7", demo_usb_results);
    stage_do(stage, USB_AUTHORITY,
             ARGS("network", "create", "--name", _("Demo Health Commission"), "--region",
                  "420529", "--hospitals", "usb/hospitals.csv", "--alliance", "county_group",
                  "--since", "2024-01-01", "--offline", "--replication", "full", "--out", "usb",
                  "--no-passphrase", "--no-service"));
    admit(stage, USB_COUNTY, "h1");
    admit(stage, USB_TOWNSHIP, "h2");
    stage_do(stage, USB_AUTHORITY, ARGS("network", "quality", "usb/quality.csv", KEY));
    stage_do(stage, USB_AUTHORITY, EXCHANGE);
    stage_do(stage, USB_COUNTY, EXCHANGE);

    stage_prepare(stage, USB_COUNTY, ARGS("import", "usb/results.hl7", "--compact"));
    stage_show(stage, USB_COUNTY, CLI_YES, EXCHANGE);
    stage_show(stage, USB_TOWNSHIP, CLI_YES, EXCHANGE);
    stage_show(stage, USB_TOWNSHIP, CLI_YES,
               ARGS("lookup", "--patient", DEMO_PATIENT, "--item", "LAB.HGB", "--compact"));
    stage_expect(stage, _("Demo Mountain County Hospital"));
    stage_expect(stage, "126 g/L");
}
