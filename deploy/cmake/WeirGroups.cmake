# Unity builds. Most of the time that a source takes goes to parsing headers and instantiating their templates, so the sources of a folder
# are compiled together in groups, cut where groups.txt says. A new source changes one group.
# A quick or sanitizer build compiles all sources of a target together, so that they share the work on their headers. That needs more memory.
#
# CMake's own UNITY_BUILD is not used: it includes sources by absolute paths, so clones could not share a compiler cache, and it cannot
# give each test a namespace.

set(WEIR_APART "" CACHE STRING "Regular expression for the sources that are compiled one by one, such as ^runtime/actors/leader/")

set(weir_groups_file "${CMAKE_CURRENT_LIST_DIR}/groups.txt")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${weir_groups_file}")
file(STRINGS "${weir_groups_file}" weir_group_lines REGEX "^[^#]")
foreach(line IN LISTS weir_group_lines)
  separate_arguments(line)
  list(POP_FRONT line folder)
  set_property(GLOBAL PROPERTY WEIR_CUTS_${folder} ${line})
endforeach()

# weir_group_sources(<target> [TESTS]): replaces the target's sources in Weir's tree by their groups.
# TESTS: each source with test cases gets a namespace of its own, so that its names cannot clash with another's.
function(weir_group_sources target)
  cmake_parse_arguments(PARSE_ARGV 1 grouping "TESTS" "" "")
  get_target_property(sources ${target} SOURCES)
  set(groups "")
  set(compiled "")
  set(written "")
  foreach(source IN LISTS sources)
    weir_find_group(${target} "${source}" group)
    if(group)
      list(APPEND groups ${group})
      list(APPEND members_${group} "${source}")
    else()
      list(APPEND compiled "${source}")
    endif()
  endforeach()
  list(REMOVE_DUPLICATES groups)

  foreach(group IN LISTS groups)
    list(LENGTH members_${group} count)
    if(count EQUAL 1)
      list(APPEND compiled ${members_${group}})
      continue()
    endif()
    # Written by the build, since an edit can change what a test includes. The file is touched only when its text changes.
    set(file "${CMAKE_CURRENT_BINARY_DIR}/groups/${target}/${group}.cpp")
    add_custom_command(OUTPUT "${file}" DEPENDS ${members_${group}} "${CMAKE_CURRENT_FUNCTION_LIST_DIR}/WriteGroup.cmake"
      COMMAND "${CMAKE_COMMAND}" "-DROOT=${PROJECT_SOURCE_DIR}" "-DSOURCES=${members_${group}}" "-DTESTS=${grouping_TESTS}" "-DFILE=${file}"
        -P "${CMAKE_CURRENT_FUNCTION_LIST_DIR}/WriteGroup.cmake"
      COMMENT "Grouping ${group}" VERBATIM)
    list(APPEND written "${file}")
  endforeach()
  # A target of their own keeps the groups from waiting for the libraries that this target is linked with.
  add_custom_target(${target}_groups DEPENDS ${written})
  add_dependencies(${target} ${target}_groups)
  list(APPEND compiled ${written})
  set_target_properties(${target} PROPERTIES SOURCES "${compiled}")
  target_include_directories(${target} PRIVATE "${PROJECT_SOURCE_DIR}")
  # g++ takes a group's sources for headers, in which a member from an anonymous namespace would be a mistake.
  target_compile_options(${target} PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)
endfunction()

# The name of a source's group: its folder (in a quick build, its target), and the last cut before it. Empty for a source that is compiled alone.
function(weir_find_group target source result)
  set(${result} "" PARENT_SCOPE)
  cmake_path(RELATIVE_PATH source BASE_DIRECTORY "${PROJECT_SOURCE_DIR}" OUTPUT_VARIABLE path)
  if(NOT path MATCHES "^((runtime|state|operators|connectors|tests|examples)(/.+)?)/([^/]+)\\.cpp$")
    return()
  endif()
  set(group "${CMAKE_MATCH_1}")
  set(folder "${CMAKE_MATCH_1}")
  set(name "${CMAKE_MATCH_4}")
  get_property(cuts GLOBAL PROPERTY WEIR_CUTS_${folder})
  if("!${name}" IN_LIST cuts OR (WEIR_APART AND path MATCHES "${WEIR_APART}"))
    return()
  endif()
  if(weir_compiles_quickly)
    set(group ${target})
    list(FILTER cuts INCLUDE REGEX "^\\*")
  endif()
  list(TRANSFORM cuts REPLACE "^\\*" "")
  foreach(cut IN LISTS cuts)
    if(NOT cut MATCHES "^!" AND name STRGREATER_EQUAL cut)
      set(group "${folder}/from_${cut}")
    endif()
  endforeach()
  set(${result} "${group}" PARENT_SCOPE)
endfunction()
