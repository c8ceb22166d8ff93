# The package for arm64, built on another processor with the libraries of scripts/package/root.sh.
include(${CMAKE_CURRENT_LIST_DIR}/package.cmake)
set(root ${top}/build/arm64-root)
set(CMAKE_SYSTEM_NAME Linux CACHE STRING "")
set(CMAKE_SYSTEM_PROCESSOR aarch64 CACHE STRING "")
# Debian's GCC for other processors is too old.
set(CMAKE_C_COMPILER clang-22 CACHE STRING "")
set(CMAKE_C_COMPILER_TARGET aarch64-linux-gnu CACHE STRING "")
set(CMAKE_SYSROOT ${root} CACHE PATH "")
set(CMAKE_FIND_ROOT_PATH_MODE_PROGRAM NEVER CACHE STRING "")
set(CMAKE_FIND_ROOT_PATH_MODE_LIBRARY ONLY CACHE STRING "")
set(CMAKE_FIND_ROOT_PATH_MODE_INCLUDE ONLY CACHE STRING "")
set(ENV{PKG_CONFIG_SYSROOT_DIR} ${root})
set(ENV{PKG_CONFIG_LIBDIR} ${root}/usr/lib/aarch64-linux-gnu/pkgconfig:${root}/usr/share/pkgconfig)
