#include "node/app/web/root_offer.h"
#include "proto/memory.h"

static const char *
root_of(const struct turn *turn)
{
    const struct site_options *options = &turn->site->options;
    return options->root == NULL ? "" : options->root(options->ctx);
}

void
root_offer(const struct turn *turn, struct page *page)
{
    if (root_of(turn)[0] != '\0') {
        page_html(page, "<p class=note><a href=\"/huren.crt\">%s</a> %s</p>",
                  _("Download the certificate"),
                  _("On each Windows PC, install it under \"Trusted Root Certification "
                    "Authorities\"."));
    }
}

bool
root_offer_answer(struct turn *turn)
{
    if (strcmp(turn->q->path, "/huren.crt") != 0) {
        return false;
    }
    const char *root = root_of(turn);
    if (root[0] == '\0') {
        turn_say(turn, 404, _("This node has no certificate."));
    } else {
        turn_download(turn, "application/octet-stream", "huren.crt", xstrdup(root),
                      strlen(root));
    }
    return true;
}
