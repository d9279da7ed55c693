# Layers as libraries, so that "inclusion goes downwards only" is a link rule.
#
# A layer is a folder, and the folders within it are its parts. Sources are found by pattern. Users and Weir itself include
# <weir/LAYER/FILE.hpp> whatever part a header lies in: the build tree has a symbolic link for each header, and an installed Weir is flat.

set(WEIR_INCLUDE_DIR "${PROJECT_BINARY_DIR}/include")
set(WEIR_SCHEMA_DIR "${PROJECT_BINARY_DIR}/schema")
file(REMOVE_RECURSE "${WEIR_INCLUDE_DIR}")  # links to headers that have moved or gone

# weir_add_layer(<name> <folder> [ON <lower layer>...] [PUBLIC <lib>...] [PRIVATE <lib>...] [HEADERS <lib>...] [APART]
#                [CLUSTER <part>... [CLUSTER_ON <lower layer>...]] [FOLDERS <folder>...])
# FOLDERS: parts of the layer that lie outside its folder.
# APART: neither an installed Weir nor the programs that hold all of it have this layer.
# CLUSTER: the parts that only nodes need. They become the library weir_<name>_cluster, and programs of jobs are built without it.
function(weir_add_layer name folder)
  cmake_parse_arguments(PARSE_ARGV 2 layer "APART" "" "ON;PUBLIC;PRIVATE;HEADERS;CLUSTER;CLUSTER_ON;FOLDERS")
  set(files "")
  foreach(part IN LISTS layer_FOLDERS folder)
    weir_find_layer_files("${part}" part_files)
    list(APPEND files ${part_files})
  endforeach()
  weir_link_headers(${name} "${files}")

  if(layer_CLUSTER)
    list(JOIN layer_CLUSTER "|" parts)
    set(cluster_files ${files})
    list(FILTER cluster_files INCLUDE REGEX "/${folder}/(${parts})/[^/]+$")
    list(REMOVE_ITEM files ${cluster_files})
    weir_add_library(${name}_cluster "${cluster_files}" "${name};${layer_CLUSTER_ON}")
  endif()
  weir_add_library(${name} "${files}" "${layer_ON}")
  set_target_properties(weir_${name} PROPERTIES EXPORT_NAME ${name})
  add_library(Weir::${name} ALIAS weir_${name})
  if(NOT layer_APART)
    set_property(GLOBAL APPEND PROPERTY WEIR_LAYERS ${name})
  endif()
endfunction()

# The sources, headers and schemas of a layer and its parts. A main.cpp is a program's, and the folders of connectors, their sql folders and the
# folders `rows` and `instantiations` are layers of their own.
function(weir_find_layer_files folder result)
  set(top "${PROJECT_SOURCE_DIR}/${folder}")
  file(GLOB_RECURSE files CONFIGURE_DEPENDS "${top}/*.cpp" "${top}/*.hpp" "${top}/*.capnp")
  list(FILTER files EXCLUDE REGEX "/main\\.cpp$")
  if(folder MATCHES "^(operators|connectors)$")
    list(FILTER files EXCLUDE REGEX "/${folder}/(rows|instantiations)/([^/]+/)*[^/]+$")
  endif()
  if(folder MATCHES "^connectors/[^/]+$")
    list(FILTER files EXCLUDE REGEX "/${folder}/sql/[^/]+$")
  endif()
  if(folder STREQUAL "connectors")
    get_property(connectors GLOBAL PROPERTY WEIR_CONNECTORS)
    list(JOIN connectors "|" connectors)
    list(FILTER files EXCLUDE REGEX "/connectors/(${connectors})/([^/]+/)?[^/]+$")
  endif()
  set(${result} ${files} PARENT_SCOPE)
endfunction()

function(weir_link_headers layer files)
  list(FILTER files INCLUDE REGEX "\\.hpp$")
  file(MAKE_DIRECTORY "${WEIR_INCLUDE_DIR}/weir/${layer}")
  foreach(header IN LISTS files)
    cmake_path(GET header FILENAME name)
    set(link "${WEIR_INCLUDE_DIR}/weir/${layer}/${name}")
    if(EXISTS "${link}")
      message(FATAL_ERROR "two parts of the layer ${layer} have a header ${name}; rename one")
    endif()
    file(CREATE_LINK "${header}" "${link}" SYMBOLIC)
  endforeach()
endfunction()

# The library weir_<name>, with the third-party libraries that the calling weir_add_layer was given.
function(weir_add_library name files lower_layers)
  set(target weir_${name})
  set(sources ${files})
  list(FILTER sources INCLUDE REGEX "\\.cpp$")
  add_library(${target} STATIC ${sources})
  weir_group_sources(${target})
  weir_compile_for_modules(${target})
  weir_compile_schemas(${target} "${files}")
  list(TRANSFORM lower_layers PREPEND weir_)
  list(REMOVE_ITEM lower_layers weir_)
  target_link_libraries(${target} PUBLIC ${lower_layers} ${layer_PUBLIC} PRIVATE ${layer_PRIVATE})
  foreach(library IN LISTS layer_HEADERS)
    target_link_libraries(${target} PRIVATE $<BUILD_INTERFACE:${library}>)
  endforeach()
  target_compile_features(${target} PUBLIC cxx_std_20)
  target_include_directories(${target} PUBLIC $<BUILD_INTERFACE:${WEIR_INCLUDE_DIR}> $<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}>)
endfunction()

# weir_add_connector(<name>): the layer connectors/<name>, if the client library of that system is there. It is no part of Weir::weir.
function(weir_add_connector name)
  weir_find_client(${name})
  weir_connector_values(header BUILD_HEADER ${name})
  if(header)
    find_file(weir_${name}_header ${header} HINTS ${weir_${name}_client_INCLUDE_DIRS})
  endif()
  if(NOT TARGET PkgConfig::weir_${name}_client OR (header AND NOT weir_${name}_header))
    weir_connector_values(packages PACKAGES ${name})
    weir_connector_values(more BUILD_PACKAGES ${name})
    string(JOIN " " packages ${packages} ${more})
    message(STATUS "Weir: no connector ${name}; it needs ${packages}")
    return()
  endif()
  weir_connector_values(base BASE ${name})
  weir_add_layer(${name} connectors/${name} ON connectors ${base} PRIVATE PkgConfig::weir_${name}_client
    HEADERS nlohmann_json::nlohmann_json APART)
  weir_connector_values(level OPTIMIZE ${name})
  if(level)
    weir_optimize_less(weir_${name} ${level})
  elseif(base)
    weir_optimize_less(weir_${name} -O1)
  endif()
  set_property(GLOBAL APPEND PROPERTY WEIR_BUILT_CONNECTORS ${name})
endfunction()

# Modules, bundles and users' shared libraries link Weir's libraries, so these are compiled like a job; see WeirJobs.cmake.
function(weir_compile_for_modules target)
  set_target_properties(${target} PROPERTIES POSITION_INDEPENDENT_CODE ON)
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    target_compile_options(${target} PRIVATE -fno-gnu-unique -fno-semantic-interposition)
  endif()
endfunction()

# Compiles the schemas among the files, which lie in one folder. The target's sources, and no other's, include "<schema>.capnp.h".
function(weir_compile_schemas target files)
  list(FILTER files INCLUDE REGEX "\\.capnp$")
  if(NOT files)
    return()
  endif()
  list(GET files 0 first)
  cmake_path(GET first PARENT_PATH CAPNPC_SRC_PREFIX)
  set(CAPNPC_OUTPUT_DIR "${WEIR_SCHEMA_DIR}/${target}")
  file(MAKE_DIRECTORY "${CAPNPC_OUTPUT_DIR}")
  capnp_generate_cpp(sources headers ${files})
  set_source_files_properties(${sources} PROPERTIES COMPILE_OPTIONS -w)
  target_sources(${target} PRIVATE ${sources} ${headers})
  target_include_directories(${target} PRIVATE "${CAPNPC_OUTPUT_DIR}")
endfunction()

# weir_add_umbrella(<layer>...): Weir::weir, what a program links, and <weir/weir.hpp>.
function(weir_add_umbrella)
  add_library(weir_umbrella INTERFACE)
  list(TRANSFORM ARGN PREPEND weir_ OUTPUT_VARIABLE layers)
  target_link_libraries(weir_umbrella INTERFACE ${layers})
  weir_link_as_program(weir_umbrella INTERFACE)
  set_target_properties(weir_umbrella PROPERTIES EXPORT_NAME weir)
  add_library(Weir::weir ALIAS weir_umbrella)
  file(CREATE_LINK "${PROJECT_SOURCE_DIR}/operators/weir.hpp" "${WEIR_INCLUDE_DIR}/weir/weir.hpp" SYMBOLIC)
endfunction()

# weir_link_as_program(<target> PRIVATE|INTERFACE): what every program links besides the layers.
function(weir_link_as_program target scope)
  # A program needs none of what only the binary `weir` calls.
  target_link_options(${target} ${scope} LINKER:--as-needed)
  if(WEIR_SANITIZE STREQUAL "off")
    # Records are allocated on one thread and freed on another, a batch at a time: what glibc's allocator is slowest at.
    # A sanitizer has an allocator of its own.
    target_link_libraries(${target} ${scope} TCMalloc::minimal)
  elseif(WEIR_SANITIZE STREQUAL "thread")
    # Goes into every program as an object: from an archive the linker would not take it.
    if(NOT TARGET weir_thread_order)
      file(GLOB sources "${PROJECT_SOURCE_DIR}/tests/support/sanitizers/*.cpp")
      add_library(weir_thread_order OBJECT ${sources})
    endif()
    target_sources(${target} ${scope} $<BUILD_INTERFACE:$<TARGET_OBJECTS:weir_thread_order>>)
    target_link_libraries(${target} ${scope} $<BUILD_INTERFACE:${CMAKE_DL_LIBS}>)
  endif()
endfunction()

# weir_hold_runtime(<target> [<layer apart>...]): the program has all of Weir in it, also what it does not call itself, where the
# bundles and modules that it loads find it.
function(weir_hold_runtime target)
  get_property(layers GLOBAL PROPERTY WEIR_LAYERS)
  set(archives "")
  foreach(layer IN LISTS layers ARGN)
    get_target_property(type weir_${layer} TYPE)
    if(type STREQUAL "STATIC_LIBRARY")
      list(APPEND archives weir_${layer})
    endif()
  endforeach()
  list(JOIN archives "," archives)
  set_target_properties(${target} PROPERTIES ENABLE_EXPORTS ON LINK_LIBRARY_OVERRIDE "WHOLE_ARCHIVE,${archives}")
endfunction()
