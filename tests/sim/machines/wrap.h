/* wrap.h: WRAP(type, name, parameters) begins a function that the product calls in place of
 * `name`, and REAL(name) is the original.  tests.cmake passes each such name to the linker. */
#ifndef TESTS_SIM_MACHINES_WRAP_H
#define TESTS_SIM_MACHINES_WRAP_H

#define REAL(name) __real_##name
#define WRAP(type, name, ...)                                                                  \
    extern typeof(name) __real_##name, __wrap_##name;                                          \
    type __wrap_##name(__VA_ARGS__)

#endif
