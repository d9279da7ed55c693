# How Weir is compiled: options, build type, warnings, sanitizers, compiler cache, linker.

option(WEIR_BUILD_TESTS "Build the tests" ${PROJECT_IS_TOP_LEVEL})
option(WEIR_BUILD_EXAMPLES "Build the examples" ${PROJECT_IS_TOP_LEVEL})
option(WEIR_QUICK "Optimise less and compile each library as one source, which is faster to build and slower to run" OFF)
option(WEIR_BUILD_BENCHMARKS "Define the target 'bench' (built only when asked for)" ${PROJECT_IS_TOP_LEVEL})
option(WEIR_INSTALL "Install Weir's libraries, headers and CMake package" ${PROJECT_IS_TOP_LEVEL})
set(WEIR_SANITIZE off CACHE STRING "off, address (with undefined behaviour) or thread")
set_property(CACHE WEIR_SANITIZE PROPERTY STRINGS off address thread)

if(NOT CMAKE_BUILD_TYPE AND NOT CMAKE_CONFIGURATION_TYPES)
  set(CMAKE_BUILD_TYPE Release CACHE STRING "Debug, Release, RelWithDebInfo or MinSizeRel" FORCE)
endif()

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_OPTIMIZE_DEPENDENCIES ON)  # a static library is compiled without waiting for the libraries below it
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/bin")
set(CMAKE_ARCHIVE_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/lib")
set(CMAKE_LIBRARY_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/lib")

add_compile_options(-Wall -Wextra)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 13)
  add_compile_options(-Wno-restrict)  # g++ 12 warns of overlap in every "text" + std::string
endif()

# g++ collects its garbage from 128 MiB on, which takes a tenth of its time. Where each core has 3 GiB, it waits until 1.5 GiB.
cmake_host_system_information(RESULT weir_host QUERY TOTAL_PHYSICAL_MEMORY NUMBER_OF_LOGICAL_CORES)
list(JOIN weir_host " / " weir_host)
math(EXPR weir_mib_per_core "${weir_host}")
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND weir_mib_per_core GREATER 3000)
  add_compile_options(--param=ggc-min-heapsize=1572864)
endif()

if(WEIR_SANITIZE STREQUAL "address")
  set(weir_sanitizers -fsanitize=address,undefined -fno-sanitize-recover=undefined)
elseif(WEIR_SANITIZE STREQUAL "thread")
  set(weir_sanitizers -fsanitize=thread)
elseif(NOT WEIR_SANITIZE STREQUAL "off")
  message(FATAL_ERROR "WEIR_SANITIZE is off, address or thread, not '${WEIR_SANITIZE}'")
endif()
if(weir_sanitizers)
  add_compile_options(${weir_sanitizers} -O1 -g1 -fno-omit-frame-pointer)
  add_compile_definitions(_GLIBCXX_ASSERTIONS)
  add_link_options(${weir_sanitizers})
endif()
if(WEIR_SANITIZE STREQUAL "address" AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # -Og and out-of-line checks reduce the compile time by more than a third.
  add_compile_options(-Og --param=asan-instrumentation-with-call-threshold=0)
  # The sanitizers' data has millions of pointers, and relocating them takes a third of the time that `weir` needs to start.
  add_link_options($<$<STREQUAL:$<TARGET_PROPERTY:TYPE>,EXECUTABLE>:-no-pie>)
endif()

set(weir_compiles_quickly FALSE)  # whether compile time matters more than run time
if(WEIR_QUICK OR weir_sanitizers)
  set(weir_compiles_quickly TRUE)
endif()
if(WEIR_QUICK)
  add_compile_options(-O1 $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)
  add_compile_definitions(_GLIBCXX_ASSERTIONS)
endif()

# weir_check_bounds(<target>...): the standard library checks indexes and other preconditions, and aborts the process if one is violated.
function(weir_check_bounds)
  foreach(target IN LISTS ARGN)
    if(TARGET ${target} AND NOT weir_compiles_quickly)
      target_compile_definitions(${target} PRIVATE _GLIBCXX_ASSERTIONS)
    endif()
  endforeach()
endfunction()

# weir_optimize_less(<target> <level> [GROUP <folder>]): in a release build; with GROUP, only that group of the target's sources.
# -Og compiles about as fast as -O0, and its code runs faster. A quick or sanitizer build uses it for all of these targets.
# At -O1 g++ takes the unused alternatives of a std::variant or std::optional for uninitialised variables.
function(weir_optimize_less target level)
  cmake_parse_arguments(PARSE_ARGV 2 less "" "GROUP" "")
  if(weir_compiles_quickly)
    set(level -Og)
  endif()
  set(options $<$<CONFIG:Release>:${level}> $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)
  if(less_GROUP)
    set_property(SOURCE "${CMAKE_CURRENT_BINARY_DIR}/groups/${target}/${less_GROUP}.cpp" APPEND PROPERTY COMPILE_OPTIONS ${options})
  else()
    target_compile_options(${target} PRIVATE ${options})
  endif()
endfunction()

find_program(WEIR_CCACHE ccache)
mark_as_advanced(WEIR_CCACHE)
if(WEIR_CCACHE AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
  # With a base directory ccache makes paths relative, so that clones in other folders share what they have compiled.
  # In its depend mode it runs no preprocessor of its own. That, and huge pages for the compiler's heap, save a few per cent each.
  # It needs the sloppiness to cache compilations that use precompiled headers.
  set(CMAKE_CXX_COMPILER_LAUNCHER
    env "CCACHE_BASEDIR=${PROJECT_SOURCE_DIR}" CCACHE_DEPEND=1 CCACHE_SLOPPINESS=pch_defines,time_macros
    GLIBC_TUNABLES=glibc.malloc.hugetlb=1 "${WEIR_CCACHE}")
endif()

# mold and lld link a binary of tests in a second; GNU ld takes seven.
include(CheckLinkerFlag)
foreach(linker IN ITEMS mold lld)
  check_linker_flag(CXX -fuse-ld=${linker} WEIR_HAS_${linker})
  if(WEIR_HAS_${linker})
    add_link_options(-fuse-ld=${linker})
    break()
  endif()
endforeach()
