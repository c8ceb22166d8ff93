# gcc builds release, clang this one: between them every line meets both compilers.
set(CMAKE_BUILD_TYPE RelWithDebInfo CACHE STRING "")
set(CMAKE_C_COMPILER clang-22 CACHE STRING "")
set(CMAKE_C_FLAGS_RELWITHDEBINFO "-O1 -g1" CACHE STRING "")
set(HR_SANITIZE "address,undefined" CACHE STRING "")
set(CMAKE_LINKER_TYPE LLD CACHE STRING "")
set(HR_WERROR ON CACHE BOOL "")
