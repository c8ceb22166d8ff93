#define _DEFAULT_SOURCE /* MAP_ANONYMOUS */
#include "tests/sim/machines/scheduler.h"

#include <signal.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

enum {
    SHARED_BYTES = 1 << 30,
    TURN_US = 50, /* Each turn takes time, so that a busy process cannot stop the clock. */
    BUSY_TURNS_MAX = 20000,
    CPU_S_MAX = 60
};

struct simulation *simulation;
struct process *this_process;
static sigset_t parent_signals;

void
scheduler_open(uint64_t seed)
{
    simulation = mmap(NULL, SHARED_BYTES, PROT_READ | PROT_WRITE,
                      MAP_SHARED | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    assert(simulation != MAP_FAILED);
    (void)shared_alloc(sizeof *simulation);
    simulation->rng.state = seed;
    this_process = &simulation->processes[0];
    this_process->pid = getpid();
    sigaction(SIGCHLD, &(struct sigaction){.sa_flags = SA_NOCLDSTOP}, NULL);
    sigemptyset(&parent_signals);
    sigaddset(&parent_signals, SIGCHLD);
    sigaddset(&parent_signals, SIGUSR1);
    sigprocmask(SIG_BLOCK, &parent_signals, NULL);
}

struct machine *
this_machine(void)
{
    return &simulation->machines[this_process->machine];
}

void *
shared_alloc(size_t bytes)
{
    void *at = (char *)simulation + simulation->used_bytes;
    simulation->used_bytes += (bytes + 15) / 16 * 16;
    assert(simulation->used_bytes <= SHARED_BYTES);
    return at;
}

/* Give the turn to the process that is due first.  Return false if that is the caller. */
static bool
pass_turn(void)
{
    struct process *parent = simulation->processes, *next = parent;
    for (struct process *p = parent; p < parent + PROCESSES_MAX; p++) {
        if (p->pid != 0 && p->due_us < next->due_us) {
            next = p;
        }
    }
    if (next->due_us > simulation->now_us) {
        simulation->now_us = next->due_us;
    }
    if (next == this_process) {
        return false;
    }
    if (next == parent) {
        kill(parent->pid, SIGUSR1); /* It waits for signals, to notice a child's end too. */
    } else {
        sem_post(&next->turn);
    }
    return true;
}

static void
await_turn(void)
{
    while (sem_wait(&this_process->turn) != 0) {
    }
    if (this_process->killed) {
        exit(EXIT_KILLED);
    }
}

struct process *
scheduler_fork(int machine)
{
    struct process *p = simulation->processes;
    while (p->pid != 0) {
        p++;
        assert(p < simulation->processes + PROCESSES_MAX);
    }
    *p = (struct process){.machine = machine, .due_us = simulation->now_us};
    sem_init(&p->turn, 1, 0);
    const pid_t pid = fork();
    assert(pid >= 0);
    if (pid > 0) {
        p->pid = pid;
        return p;
    }
    this_process = p;
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    setrlimit(RLIMIT_CPU, &(struct rlimit){CPU_S_MAX, CPU_S_MAX + 1});
    sigprocmask(SIG_UNBLOCK, &parent_signals, NULL);
    await_turn();
    return p;
}

void
scheduler_wait(int64_t until_us)
{
    static int busy_turns;
    const bool busy = until_us <= simulation->now_us;
    busy_turns = busy ? busy_turns + 1 : 0;
    assert(busy_turns < BUSY_TURNS_MAX && "the event loop spins");
    this_process->due_us = busy ? simulation->now_us + TURN_US : until_us;
    if (pass_turn()) {
        await_turn();
    }
}

void
scheduler_wake(struct process *p, int64_t at_us)
{
    if (at_us < p->due_us) {
        p->due_us = at_us;
    }
}

struct process *
scheduler_run(int64_t until_us, int *code)
{
    int number = 0, status = 0;
    this_process->due_us = until_us;
    if (!pass_turn()) {
        return NULL;
    }
    sigwait(&parent_signals, &number);
    if (number == SIGUSR1) {
        return NULL;
    }
    const pid_t pid = wait(&status);
    assert(pid > 0);
    struct process *p = simulation->processes;
    while (p->pid != pid) {
        p++;
    }
    p->pid = 0;
    *code = WIFEXITED(status) ? WEXITSTATUS(status) : -WTERMSIG(status);
    return p;
}
