/* events/log_io.h: HOME/events-YYYY-MM has one JSON line for each event.  Any number of
 * processes and threads may write.  A failure stops no caller; events_are_lost reports it. */
#ifndef NODE_EVENTS_LOG_IO_H
#define NODE_EVENTS_LOG_IO_H

#include "node/core/events/event.h"

/* Write an event to the file and to syslog, or count it if it is part of a flood. */
void events_record(const char *home, const struct event *happened);
/* Write the counts of suppressed repeated events, if their minute is over or the process is
 * `ending`. */
void events_summarize(const char *home, bool ending);

/* Whether the last write to the event log failed, or this month's file is inaccessible. */
bool events_are_lost(const char *home);

/* STATUS_IO: the month's file cannot be read.  A month without a file has no events. */
MUST_USE enum status events_search(const char *home, struct event_search *search);

#endif
