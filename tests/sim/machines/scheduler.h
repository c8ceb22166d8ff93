/* scheduler.h: processes that take turns in simulated time.
 *
 * Each daemon and each command is a process with its own memory, locks and descriptors.  Only
 * one runs at a time: when it waits, the clock jumps to the next process that is due.  The
 * state below is in shared memory, which therefore needs no lock. */
#ifndef TESTS_SIM_MACHINES_SCHEDULER_H
#define TESTS_SIM_MACHINES_SCHEDULER_H

#include <semaphore.h>
#include <sys/types.h>

#include "tests/sim/sim.h"

enum { MACHINES_MAX = 16, PROCESSES_MAX = 32, EXIT_KILLED = 137 };

/* The driver sets these members by name (main.c). */
struct machine {
    int64_t clock_ms; /* The wall clock is this far ahead of the simulated time. */
    int64_t delay_ms; /* Bytes that this machine sends take up to this long. */
    int64_t deaf_to;  /* The bytes of the machines in this bit set are held up. */
    int64_t crash_in; /* This counts down before and after each commit, and kills at zero. */
    int64_t fail_in;  /* This counts commits down, and the last one gets an I/O error. */
    int64_t disk_full;
    int64_t lies; /* This is a bit set of enum lie (lies.c). */
};

struct process {
    pid_t pid; /* It is 0 while the slot is free. */
    int machine;
    bool killed;
    int64_t due_us;
    sem_t turn;
    struct loop_stream *streams;
};

struct simulation {
    int64_t now_us;
    struct sim_rng rng;
    uint64_t traffic; /* This is a hash of all bytes between machines, and their times. */
    struct machine machines[MACHINES_MAX];
    struct process processes[PROCESSES_MAX]; /* The first is the parent of all others. */
    size_t used_bytes;
};

extern struct simulation *simulation;
extern struct process *this_process;

void scheduler_open(uint64_t seed);
struct machine *this_machine(void);
/* Return zeroed memory that all processes see at the same address.  It is never freed. */
void *shared_alloc(size_t bytes);

/* Fork a process.  The child gets `this_process` back, when its first turn has come. */
struct process *scheduler_fork(int machine);
/* In a child: let the others run until `until_us`, or until scheduler_wake. */
void scheduler_wait(int64_t until_us);
void scheduler_wake(struct process *p, int64_t at_us);
/* In the parent: let the children run until `until_us` and return NULL, or return the first
 * that ends, with its exit code or negated signal. */
struct process *scheduler_run(int64_t until_us, int *code);

#endif
