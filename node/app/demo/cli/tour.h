/* demo/cli/tour.h: the script of the demo. */
#ifndef NODE_DEMO_CLI_TOUR_H
#define NODE_DEMO_CLI_TOUR_H

#include "node/app/demo/cli/stage.h"

/* Run the steps of the demo.  Unless the tour is brief, also run the extra steps, add data for
 * the pages, and print the address of the start page. */
void tour_run(struct stage *stage);

/* The steps in forgery.c and township.c. tour_forgery needs a verified potassium.hre. */
void tour_forgery(struct stage *stage);
void tour_township(struct stage *stage);

#endif
