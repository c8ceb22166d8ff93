# What shortens a build: less optimisation for cold files, and precompiled headers.
# CMakeLists.txt includes this file after it has defined the layers.

if(HR_SANITIZE) # where tests compute little, it takes longer to optimise a file than to run it as it is
    set(busy ${node_sources})
    list(FILTER busy EXCLUDE REGEX "/node/[a-z]+/((audit|decision|digest|evidence|gossip|ledger|logs|lookup|publish|recall|rules|upgrade)/|table/columns|import/specimen|import/codes/examination)")
    set(hosted ${node_sources})
    list(FILTER hosted INCLUDE REGEX "/(daemon|cli)/")
    set_source_files_properties(${busy} ${hosted} ${CMAKE_CURRENT_BINARY_DIR}/embedded.c PROPERTIES COMPILE_OPTIONS -O0)
endif()
if(CMAKE_BUILD_TYPE STREQUAL "Release" AND CMAKE_C_COMPILER_ID STREQUAL "GNU")
    # Neither a physician's order nor a measured job spends its time in these files, and -O1 compiles them a quarter faster.
    set(cold app/demo "app/web/(access|clinic|drive|events|govern|office|operator|scan|sign_in|source)" core/upgrade
        "exchange/(access/cli|bundle/cli|erase/cli|evidence|paper|recall/cli)" "operations/(backup/cli|migration|setup|status/cli|verify)"
        "oversight/(audit/cli|authority|enrol|office)" "results/(rules/cli|source/cli|worklist)")
    list(JOIN cold | cold)
    set(cold_sources ${node_sources})
    list(FILTER cold_sources INCLUDE REGEX "/node/(${cold})/")
    # There gcc rejects headers that were precompiled with -O2.
    set_source_files_properties(${cold_sources} PROPERTIES COMPILE_OPTIONS "-O1;-Wno-format-truncation" SKIP_PRECOMPILE_HEADERS ON)
endif()

# gcc precompiles the common headers.  The builds with clang do not, and so still find a missing #include.
if(CMAKE_C_COMPILER_ID STREQUAL "GNU")
    set(common_headers <proto/base.h> <sodium.h> <policy/policy.h> <proto/pbcheck.h> <store/log.h>
        <proto/charter.pb-c.h> <proto/decision.pb-c.h> <proto/log.pb-c.h> <proto/report.pb-c.h> <proto/wire.pb-c.h>)
    add_library(hr_headers OBJECT proto/status.c) # CMake needs some source beside the headers.
    target_link_libraries(hr_headers PRIVATE hr_flags hr_below_node)
    set(CMAKE_PCH_PROLOGUE "") # The default makes them system headers, whose macros raise no warnings.
    target_precompile_headers(hr_headers PRIVATE ${common_headers})
    # A .gch names its headers by absolute paths.  One from another checkout's cache would hide changes to our own.
    set_target_properties(hr_headers PROPERTIES C_COMPILER_LAUNCHER "")
    # gcc never writes the same .gch twice, so ccache hashes this file instead, and the headers that -fpch-deps names.
    file(CONFIGURE OUTPUT ${CMAKE_CURRENT_BINARY_DIR}/CMakeFiles/hr_headers.dir/cmake_pch.h.gch.sum CONTENT "${common_headers}")
    target_compile_options(hr_below_node INTERFACE -fpch-deps)
    foreach(layer IN LISTS layers)
        target_precompile_headers(${layer} REUSE_FROM hr_headers)
    endforeach()
    # A feature-test macro must precede every header.  Run cmake again after you add one to a file.
    execute_process(COMMAND grep -lE "^#define _[A-Z]+_SOURCE" ${node_sources} OUTPUT_VARIABLE own_features OUTPUT_STRIP_TRAILING_WHITESPACE)
    string(REPLACE "\n" ";" own_features "${own_features}")
    set_source_files_properties(${own_features} PROPERTIES SKIP_PRECOMPILE_HEADERS ON)
endif()
