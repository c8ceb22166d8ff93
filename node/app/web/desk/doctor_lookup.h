/* web/desk/doctor_lookup.h: the physician's forms that start a look-up, whose answer is kept in
 * the session. */
#ifndef NODE_WEB_DOCTOR_LOOKUP_H
#define NODE_WEB_DOCTOR_LOOKUP_H

#include "node/app/web/turn.h"

/* Handle the form with the legal basis or staff number.  If the look-up fails, the form shows
 * why. */
void doctor_post_basis(struct turn *turn, struct live_view *view);

/* Handle the search form. */
void doctor_post_lookup(struct turn *turn);

/* Go from an order to the patient's page, or to the page of one value with its whole report. */
void doctor_post_all(struct turn *turn, struct live_view *view);

/* Repeat the look-up of the same patient, possibly with other examinations or in another
 * network. */
void doctor_post_again(struct turn *turn, struct live_view *view);

/* Confirm an order.  It is not settled while another network still needs an answer on one of
 * its items.  The physician is taken to that network's page if she has already sent a decision
 * from this page or switched networks.  Otherwise she is first told so. */
void doctor_post_confirmation(struct turn *turn, struct live_view *view);

#endif
