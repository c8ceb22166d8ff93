/* images/cli/check.h: huren images --check tries the PACS as other hospitals will need it. */
#ifndef NODE_IMAGES_CLI_CHECK_H
#define NODE_IMAGES_CLI_CHECK_H

struct cli;

int images_check(struct cli *cli);

#endif
