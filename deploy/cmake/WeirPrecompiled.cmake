# Precompiled headers. Parsing the standard library takes two seconds of each compilation, and parsing <weir/weir.hpp> six.
# -DCMAKE_DISABLE_PRECOMPILE_HEADERS=ON builds without them.
#
# The compiler accepts a precompiled header only with the options that it was compiled with, so targets with equal options share one.

set(weir_precompiled_standard algorithm array atomic bit charconv chrono cmath condition_variable cstring deque filesystem fstream
  functional map memory mutex numeric optional set span string thread unordered_map unordered_set variant vector)
set(weir_precompiled_dataflow ${weir_precompiled_standard} weir/dataflow/operator.hpp)
set(weir_precompiled_api ${weir_precompiled_standard} weir/weir.hpp)
set(weir_least_sharing_sources 4)  # precompiling takes as long as parsing the headers three times

# weir_precompile_headers(FOLDERS <folder>... STANDARD <regex> DATAFLOW <regex>): call it after all compile options have been set.
# The folders' targets that match STANDARD get the standard library, those that match DATAFLOW also get the operator interface with the
# layers below it, and the others get weir.hpp.
function(weir_precompile_headers)
  cmake_parse_arguments(PARSE_ARGV 0 arg "" "STANDARD;DATAFLOW" "FOLDERS")
  set(owners "")
  foreach(folder IN LISTS arg_FOLDERS)
    get_property(targets DIRECTORY ${folder} PROPERTY BUILDSYSTEM_TARGETS)
    foreach(target IN LISTS targets)
      get_property(type TARGET ${target} PROPERTY TYPE)
      get_property(sources TARGET ${target} PROPERTY SOURCES)
      list(FILTER sources INCLUDE REGEX "\\.cpp$")
      weir_has_client_options(${target} has_client_options)
      if(NOT sources OR type STREQUAL "MODULE_LIBRARY" OR has_client_options)
        continue()
      endif()
      set(headers api)
      if(target MATCHES "${arg_STANDARD}")
        set(headers standard)
      elseif(target MATCHES "${arg_DATAFLOW}")
        set(headers dataflow)
      endif()
      weir_digest_compile_options(${target} digest)
      set(owner weir_precompiled_${headers}_${digest})
      list(APPEND owners ${owner})
      list(APPEND targets_of_${owner} ${target})
      list(APPEND sources_of_${owner} ${sources})
      set(headers_of_${owner} ${weir_precompiled_${headers}})
    endforeach()
  endforeach()

  list(REMOVE_DUPLICATES owners)
  foreach(owner IN LISTS owners)
    list(LENGTH sources_of_${owner} count)
    if(NOT TARGET ${owner} AND count GREATER_EQUAL weir_least_sharing_sources)
      weir_add_precompiled_header(${owner} "${headers_of_${owner}}" "${targets_of_${owner}}")
    endif()
    if(TARGET ${owner})
      weir_use_precompiled_header(${owner} "${targets_of_${owner}}")
    endif()
  endforeach()
endfunction()

# The options of a client library, such as -D_FILE_OFFSET_BITS=64, can change the standard headers.
function(weir_has_client_options target result)
  set(${result} FALSE PARENT_SCOPE)
  get_property(clients TARGET ${target} PROPERTY LINK_LIBRARIES)
  list(FILTER clients INCLUDE REGEX "^PkgConfig::")
  foreach(client IN LISTS clients)
    get_property(options TARGET ${client} PROPERTY INTERFACE_COMPILE_OPTIONS)
    if(options)
      set(${result} TRUE PARENT_SCOPE)
    endif()
  endforeach()
endfunction()

# Warnings and the compiler's garbage collection do not affect a precompiled header.
function(weir_digest_compile_options target result)
  get_property(options TARGET ${target} PROPERTY COMPILE_OPTIONS)
  list(FILTER options EXCLUDE REGEX "(^|:)(-W|--param=ggc)")
  set(levels ${options})  # of which the last one counts, wherever it stands among the other options
  list(FILTER levels INCLUDE REGEX "(^|:)-O")
  list(FILTER options EXCLUDE REGEX "(^|:)-O")
  get_property(definitions TARGET ${target} PROPERTY COMPILE_DEFINITIONS)
  get_property(is_pic TARGET ${target} PROPERTY POSITION_INDEPENDENT_CODE)
  string(SHA1 digest "${options} ${levels} ${definitions} ${is_pic}")
  string(SUBSTRING ${digest} 0 6 digest)
  set(${result} ${digest} PARENT_SCOPE)
endfunction()

# Adds the target `owner`, which only precompiles the headers, with the options of the first of the targets that use them.
function(weir_add_precompiled_header owner headers targets)
  file(CONFIGURE OUTPUT "${PROJECT_BINARY_DIR}/empty.cpp" CONTENT "")
  add_library(${owner} OBJECT EXCLUDE_FROM_ALL "${PROJECT_BINARY_DIR}/empty.cpp")
  list(GET targets 0 first)
  foreach(property IN ITEMS COMPILE_OPTIONS COMPILE_DEFINITIONS POSITION_INDEPENDENT_CODE)
    get_property(value TARGET ${first} PROPERTY ${property})
    set_property(TARGET ${owner} PROPERTY ${property} ${value})
  endforeach()
  target_include_directories(${owner} PRIVATE "${WEIR_INCLUDE_DIR}")
  list(TRANSFORM headers REPLACE ".+" "<\\0>")
  target_precompile_headers(${owner} PRIVATE ${headers})
endfunction()

function(weir_use_precompiled_header owner targets)
  foreach(target IN LISTS targets)
    target_precompile_headers(${target} REUSE_FROM ${owner})
    # g++ forgets the pragmas of a precompiled header, with which the standard library suppresses these false warnings.
    target_compile_options(${target} PRIVATE "$<$<CXX_COMPILER_ID:GNU>:-Wno-array-bounds;-Wno-stringop-overflow>")
  endforeach()
endfunction()
