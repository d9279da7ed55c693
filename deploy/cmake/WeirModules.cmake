# SQL's connectors to servers are shared modules, so that `weir` needs a client library only when a table names its system. The binary
# finds them in ../lib/weir, in a build tree and when it is installed. SQL_MODULE in a connector.cmake assigns a connector to a module.

# The target weir_<module>_module, which is empty until code is added to it.
function(weir_add_module module)
  set(target weir_${module}_module)
  file(CONFIGURE OUTPUT "${PROJECT_BINARY_DIR}/empty.cpp" CONTENT "")
  add_library(${target} MODULE "${PROJECT_BINARY_DIR}/empty.cpp")
  target_link_options(${target} PRIVATE LINKER:-Bsymbolic-functions LINKER:-z,now)
  set_target_properties(${target} PROPERTIES PREFIX "" OUTPUT_NAME ${module} SUFFIX .so LIBRARY_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/lib/weir")
  add_dependencies(weir ${target})
endfunction()

# Only C++ jobs use the precompiled templates. Their programs link the static library, and `weir` loads this module before a bundle.
function(weir_add_instantiations_module)
  weir_add_module(instantiations)
  target_sources(weir_instantiations_module PRIVATE $<TARGET_OBJECTS:weir_instantiations>)
endfunction()

# Nodes preload this module into their workers, so it is always built with the binary.
function(weir_add_socket_guard_module)
  weir_add_module(socket_guard)
  target_sources(weir_socket_guard_module PRIVATE "${PROJECT_SOURCE_DIR}/runtime/node/socket_guard/main.cpp")
  target_compile_features(weir_socket_guard_module PRIVATE cxx_std_20)
  target_compile_options(weir_socket_guard_module PRIVATE -fno-exceptions)
  target_link_options(weir_socket_guard_module PRIVATE LINKER:--as-needed)
  add_dependencies(weir_core weir_socket_guard_module)
endfunction()

# The static library weir_<name>_tables, from the sources in connectors/<name>/sql. Its headers are <weir/<name>_tables/FILE.hpp>.
function(weir_add_tables name)
  set(target weir_${name}_tables)
  weir_find_layer_files(connectors/${name}/sql files)
  weir_link_headers(${name}_tables "${files}")
  list(FILTER files INCLUDE REGEX "\\.cpp$")
  if(NOT files)
    return()
  endif()
  add_library(${target} STATIC EXCLUDE_FROM_ALL ${files})
  weir_group_sources(${target})
  weir_compile_for_modules(${target})
  target_include_directories(${target} PRIVATE "${WEIR_INCLUDE_DIR}")
  target_compile_features(${target} PRIVATE cxx_std_20)
  weir_check_bounds(${target})
  weir_connector_values(bases BASE ${name})
  weir_connector_values(level OPTIMIZE ${name} ${bases})
  if(level)
    weir_optimize_less(${target} ${level})
  endif()
endfunction()

# weir_module_connectors(<result> <connector>): the connector and all others that its SQL sources need.
function(weir_module_connectors result name)
  weir_connector_values(bases BASE ${name})
  weir_connector_values(used SQL_USES ${name})
  weir_connector_values(their_bases BASE ${used})
  set(all ${name} ${bases} ${used} ${their_bases})
  list(REMOVE_DUPLICATES all)
  set(${result} ${all} PARENT_SCOPE)
endfunction()

# Adds a connector's entry points, and the archives that it needs, to its module. The binary supplies all other code.
function(weir_add_to_module name module)
  weir_module_connectors(connectors ${name})
  set(archives "")
  foreach(connector IN LISTS connectors)
    if(NOT TARGET weir_${connector})
      message(STATUS "Weir: no SQL tables of ${name}; they need the connector ${connector}")
      return()
    endif()
    list(APPEND archives $<TARGET_NAME_IF_EXISTS:weir_${connector}_tables> $<TARGET_FILE:weir_${connector}>
      PkgConfig::weir_${connector}_client)
  endforeach()

  set(target weir_${module}_module)
  if(NOT TARGET ${target})
    weir_add_module(${module})
    set_property(GLOBAL APPEND PROPERTY WEIR_BUILT_MODULES ${module})
  endif()
  target_link_libraries(${target} PRIVATE -Wl,--start-group ${archives} -Wl,--end-group)
  target_link_options(${target} PRIVATE LINKER:--undefined=weir_${name}_connector LINKER:--undefined=weir_${name}_format
    LINKER:--undefined=weir_${name}_database_source LINKER:--undefined=weir_${name}_database_sink
    LINKER:--undefined=weir_${name}_database_target LINKER:--undefined=weir_${name}_catalog)
  foreach(connector IN LISTS connectors)
    target_link_options(${target} PRIVATE LINKER:--undefined=weir_${connector}_remote_folder)
  endforeach()
  weir_connector_values(depends SQL_DEPENDS ${connectors})
  set_property(GLOBAL APPEND PROPERTY WEIR_MODULE_DEPENDS_${module} ${depends})
  weir_connector_values(bundled CLIENT_TARGET ${connectors})
  if(bundled)  # these libraries are installed beside the module
    set_target_properties(${target} PROPERTIES BUILD_WITH_INSTALL_RPATH ON INSTALL_RPATH $ORIGIN)
  endif()
  list(TRANSFORM connectors PREPEND weir_)
  add_dependencies(${target} ${connectors})
endfunction()

# weir_add_modules(): defines all modules, and embeds every options.txt in the layer tables; see connectors/rows/table/option_tables.hpp.
function(weir_add_modules)
  get_property(built GLOBAL PROPERTY WEIR_BUILT_CONNECTORS)
  foreach(name IN LISTS built)
    weir_add_tables(${name})
    weir_connector_values(module SQL_MODULE ${name})
    if(module)
      weir_add_to_module(${name} ${module})
    endif()
  endforeach()

  file(GLOB files CONFIGURE_DEPENDS RELATIVE "${PROJECT_SOURCE_DIR}" connectors/*/*/options.txt)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${files})
  get_property(known GLOBAL PROPERTY WEIR_CONNECTORS)
  set(folders "")
  foreach(file IN LISTS files)
    string(REGEX REPLACE "^connectors/([^/]+)/.*" "\\1" name ${file})
    file(READ "${PROJECT_SOURCE_DIR}/${file}" text)
    weir_connector_values(module SQL_MODULE ${name})
    weir_connector_values(schemes SQL_SCHEMES ${name})
    set(linked "")
    foreach(member IN LISTS known)
      weir_connector_values(its_module SQL_MODULE ${member})
      if(module AND its_module STREQUAL module)
        weir_module_connectors(connectors ${member})
        list(APPEND linked ${connectors})
      endif()
    endforeach()
    weir_connector_values(packages RUNTIME_PACKAGES ${linked})
    list(JOIN packages ", " packages)
    list(JOIN schemes " " schemes)
    string(APPEND folders "{\"${name}\", R\"options(${text})options\", \"${module}\", \"${packages}\", \" ${schemes} \"},\n")
  endforeach()
  file(CONFIGURE OUTPUT connector_folders.cpp CONTENT [[#include <weir/tables/option_tables.hpp>
std::span<const weir::rows::ConnectorFolder> weir::rows::connector_folders() {
  static constexpr ConnectorFolder kFolders[] = {
@folders@};
  return kFolders;
}
]] @ONLY)
  target_sources(weir_tables PRIVATE "${PROJECT_BINARY_DIR}/connector_folders.cpp")
endfunction()
