# weir_add_job(<name> <source>... [ADMIN] [SQL] [CONNECTORS <connector>...]): a program that runs the job its sources define, and the same job as a
# bundle for a cluster, lib/jobs/<name>.so in the build directory. The same call works in Weir's own tree and after find_package(Weir).
# CONNECTORS names the systems that the job reads or writes, as in CONNECTORS kafka; see WeirConnectors.cmake.
# ADMIN gives the program the options --dashboard and --admin, with which it shows the dashboard and takes the commands of `weir`.
# SQL is for jobs that include <weir/bridge/sql.hpp>, and implies ADMIN.
#
# The sources are compiled once; what is set for the target <name> (definitions, include directories, libraries) goes for both.
# The bundle holds the job's own code and its connectors: Weir's other code is that of the process that loads it. Static libraries of the job's own must be
# position independent.
function(weir_add_job name)
  cmake_parse_arguments(PARSE_ARGV 1 job "ADMIN;SQL" "" "CONNECTORS")
  weir_require_connectors(${name} ${job_CONNECTORS})
  add_executable(${name} ${job_UNPARSED_ARGUMENTS})
  if(weir_installed_modules AND NOT TARGET TCMalloc::minimal)  # a build from source has required it already
    message(FATAL_ERROR "job ${name} needs tcmalloc; install Debian's package libgoogle-perftools-dev")
  endif()
  target_link_libraries(${name} PRIVATE Weir::weir)
  if(job_ADMIN)
    if(NOT TARGET Weir::admin)
      message(FATAL_ERROR "ADMIN of job ${name} needs cpp-httplib; install Debian's package libcpp-httplib-dev")
    endif()
    target_link_libraries(${name} PRIVATE Weir::admin)
    target_link_options(${name} PRIVATE LINKER:--undefined=weir_admin_port)
  endif()
  if(job_SQL)
    weir_link_sql(${name})
  endif()
  set(connectors "")  # without the layers below them
  set(clients "")
  foreach(connector IN LISTS job_CONNECTORS)
    target_link_libraries(${name} PRIVATE Weir::${connector})
    target_link_options(${name} PRIVATE LINKER:--undefined=weir_${connector}_remote_folder)  # for checkpoints, if it is a store
    get_property(base GLOBAL PROPERTY WEIR_BASE_${connector})
    foreach(library IN ITEMS ${connector} ${base})
      list(REMOVE_ITEM connectors $<TARGET_FILE:Weir::${library}>)  # a base must stand behind all that use it
      list(APPEND connectors $<TARGET_FILE:Weir::${library}>)
      list(APPEND clients PkgConfig::weir_${library}_client)
    endforeach()
  endforeach()
  target_compile_options(${name} PRIVATE -fPIC -fno-plt)  # texts make many calls into the C library and the allocator
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    # Unique symbols are one for the whole process: two versions of a job in it would share what must be each one's own, and
    # no other may take a function's place, so that they are inlined as in a program.
    target_compile_options(${name} PRIVATE -fno-gnu-unique -fno-semantic-interposition)
    # g++ collects its garbage from 128 MiB on, which takes a first pipeline a tenth of its time and saves it little memory.
    # Its inliner may make a source 40 % larger, but a small one as large as a fixed size, which it fills with code that runs once.
    target_compile_options(${name} BEFORE PRIVATE --param=ggc-min-heapsize=786432 --param=large-unit-insns=5000)
    if(CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
      # It clears a record of more than some words by `rep stos`, which takes as long to start as memset takes in all.
      target_compile_options(${name} PRIVATE -mstringop-strategy=libcall)
    endif()
  endif()
  weir_link_quickly(${name})
  weir_find_modules(${name})

  add_library(${name}_bundle MODULE $<TARGET_OBJECTS:${name}>)
  target_link_libraries(${name}_bundle PRIVATE
    $<FILTER:$<TARGET_PROPERTY:${name},LINK_LIBRARIES>,EXCLUDE,^Weir::> ${connectors} ${clients})
  # Functions of the job are its own, even when a library of the process has some of the same name.
  target_link_options(${name}_bundle PRIVATE LINKER:-Bsymbolic-functions)
  set_target_properties(${name}_bundle PROPERTIES
    PREFIX "" OUTPUT_NAME ${name} SUFFIX .so LINKER_LANGUAGE CXX LIBRARY_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/lib/jobs")
endfunction()

# weir_embed(<target> [SQL] [CONNECTORS <connector>...]): links Weir into a program or a shared library that starts its own jobs. Unlike
# weir_add_job, it does not replace the allocator.
function(weir_embed name)
  cmake_parse_arguments(PARSE_ARGV 1 host "SQL" "" "CONNECTORS")
  if(NOT TARGET Weir::embedding)
    message(FATAL_ERROR "embedding Weir in ${name} needs cpp-httplib; install Debian's package libcpp-httplib-dev")
  endif()
  weir_require_connectors(${name} ${host_CONNECTORS})
  target_link_libraries(${name} PRIVATE Weir::embedding)
  foreach(connector IN LISTS host_CONNECTORS)
    target_link_libraries(${name} PRIVATE Weir::${connector})
    target_link_options(${name} PRIVATE LINKER:--undefined=weir_${connector}_remote_folder)
  endforeach()
  if(host_SQL)
    weir_link_sql(${name})
  endif()
  weir_find_modules(${name})
endfunction()

# The modules of SQL's connectors bind to the program that loads them, so it exports the whole runtime, as `weir` does.
function(weir_link_sql name)
  if(NOT TARGET Weir::bridge)
    message(FATAL_ERROR "SQL in ${name} needs Debian's packages libcpp-httplib-dev, libedit-dev, libpcre2-dev and libssl-dev")
  endif()
  target_link_libraries(${name} PRIVATE Weir::bridge)
  set(archives base record encoding state dataflow graph operators connectors rows tables bridge)
  list(TRANSFORM archives REPLACE ".+" "$<TARGET_FILE:Weir::\\0>")
  target_link_options(${name} PRIVATE -rdynamic LINKER:--undefined=weir_admin_port LINKER:--whole-archive ${archives} LINKER:--no-whole-archive)
  if(weir_installed_modules)
    cmake_path(SET prefix NORMALIZE "${weir_installed_modules}/../..")
    file(CONFIGURE OUTPUT weir_prefix.cpp CONTENT "extern \"C\" const char* const weir_installed_prefix = R\"path(@prefix@)path\";\n" @ONLY)
    target_sources(${name} PRIVATE "${CMAKE_CURRENT_BINARY_DIR}/weir_prefix.cpp")
  else()
    add_dependencies(${name} weir_core)
  endif()
endfunction()

# weir_add_functions(<name> <source>...): lib/functions/<name>.so, for CREATE FUNCTION ... LANGUAGE CPP. Like a bundle, it holds only its own code.
function(weir_add_functions name)
  add_library(${name} MODULE ${ARGN})
  target_include_directories(${name} PRIVATE $<TARGET_PROPERTY:Weir::base,INTERFACE_INCLUDE_DIRECTORIES>)
  target_compile_features(${name} PRIVATE cxx_std_20)
  target_compile_options(${name} PRIVATE "$<$<CXX_COMPILER_ID:GNU>:-fno-gnu-unique;-fno-semantic-interposition>")
  target_link_options(${name} PRIVATE LINKER:-Bsymbolic-functions)
  set_target_properties(${name} PROPERTIES PREFIX "" SUFFIX .so LIBRARY_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/lib/functions")
endfunction()

function(weir_find_modules name)
  if(weir_installed_modules)  # where Arrow's libraries lie
    set_property(TARGET ${name} APPEND PROPERTY BUILD_RPATH "${weir_installed_modules}")
    set_property(TARGET ${name} APPEND PROPERTY INSTALL_RPATH "${weir_installed_modules}")
  endif()
endfunction()

# mold links a program in a third of GNU ld's time. It is taken where it is installed, unless the project has chosen a linker.
function(weir_link_quickly name)
  find_program(WEIR_MOLD ld.mold)
  mark_as_advanced(WEIR_MOLD)
  get_target_property(options ${name} LINK_OPTIONS)
  if(WEIR_MOLD AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND NOT CMAKE_CROSSCOMPILING AND NOT CMAKE_LINKER_TYPE
      AND NOT "${CMAKE_CXX_FLAGS} ${CMAKE_EXE_LINKER_FLAGS} ${options}" MATCHES "-fuse-ld")
    target_link_options(${name} PRIVATE -fuse-ld=mold)
  endif()
endfunction()
