/* switches.h: heads each mutated copy of a source file.  The file MUTANT_SWITCHES has one byte
 * for each of the copy's MUTANT_COUNT mutants.  Its path is compiled in, so the switches also
 * reach confined children and programs with a cleared environment. */
#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

/* programs.py has the same values.  A mutant is reached if it would have changed a value. */
enum { MUTANT_OFF, MUTANT_ON, MUTANT_REACHED };

static volatile unsigned char *mutant_switches;

__attribute__((constructor(101))) static void
mutant_begin(void)
{
    const int fd = open(MUTANT_SWITCHES, O_RDWR | O_CLOEXEC);
    mutant_switches = mmap(NULL, MUTANT_COUNT, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    if (mutant_switches == MAP_FAILED) {
        abort();
    }
    close(fd);
}

static long
mutant(int number, long wrong, long right)
{
    if (mutant_switches[number] == MUTANT_ON) {
        return wrong;
    }
    if (wrong != right) {
        mutant_switches[number] = MUTANT_REACHED;
    }
    return right;
}
