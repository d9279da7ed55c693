# Installs Weir: the binary `weir`, libraries, headers as real folders under include/weir, and the CMake package, so that another
# project says find_package(Weir) and weir_add_job(word_count word_count.cpp).
include(CMakePackageConfigHelpers)

# What is said here is for who builds pipelines, but for the binary: deploy/package makes a package of either part.
set(CMAKE_INSTALL_DEFAULT_COMPONENT_NAME development)
set(weir_package_dir "${CMAKE_INSTALL_LIBDIR}/cmake/Weir")

function(weir_install_layer layer export)
  install(TARGETS weir_${layer} EXPORT ${export} ARCHIVE DESTINATION "${CMAKE_INSTALL_LIBDIR}")
  set_property(GLOBAL APPEND PROPERTY WEIR_INSTALLED_LAYERS ${layer})
endfunction()

get_property(weir_layers GLOBAL PROPERTY WEIR_LAYERS)
foreach(layer IN LISTS weir_layers)
  weir_install_layer(${layer} WeirTargets)
endforeach()
install(TARGETS weir_umbrella EXPORT WeirTargets)
install(TARGETS weir_core RUNTIME DESTINATION "${CMAKE_INSTALL_BINDIR}" COMPONENT node)

install(EXPORT WeirTargets NAMESPACE Weir:: DESTINATION "${weir_package_dir}")
# Each connector by itself: it is found where its client library is.
add_custom_target(packaged DEPENDS weir)  # all that is installed
get_property(weir_built_connectors GLOBAL PROPERTY WEIR_BUILT_CONNECTORS)
foreach(connector IN LISTS weir_built_connectors)
  weir_install_layer(${connector} WeirConnector_${connector})
  install(EXPORT WeirConnector_${connector} FILE WeirConnector_${connector}.cmake NAMESPACE Weir:: DESTINATION "${weir_package_dir}")
  add_dependencies(packaged weir_${connector})
endforeach()
get_property(weir_connectors GLOBAL PROPERTY WEIR_CONNECTORS)
foreach(connector IN LISTS weir_connectors)
  install(FILES "${PROJECT_SOURCE_DIR}/connectors/${connector}/connector.cmake" DESTINATION "${weir_package_dir}/connectors/${connector}")
endforeach()
# SQL's modules, each a package with the client libraries that it needs. The binary looks in ../lib/weir.
get_property(weir_built_modules GLOBAL PROPERTY WEIR_BUILT_MODULES)
cmake_path(SET weir_module_dir NORMALIZE "${CMAKE_INSTALL_BINDIR}/../lib/weir")
install(TARGETS weir_instantiations_module weir_socket_guard_module LIBRARY DESTINATION "${weir_module_dir}" COMPONENT node)
foreach(module IN LISTS weir_built_modules)
  install(TARGETS weir_${module}_module LIBRARY DESTINATION "${weir_module_dir}" COMPONENT sql_${module})
endforeach()
if(TARGET weir_java)
  install(DIRECTORY "${PROJECT_BINARY_DIR}/lib/weir/java" DESTINATION "${weir_module_dir}" COMPONENT java)
endif()
if(TARGET weir_parquet)
  install(FILES ${weir_arrow_files} DESTINATION "${weir_module_dir}" COMPONENT sql_parquet)
  install(DIRECTORY "${weir_pyarrow}-${weir_arrow_version}.dist-info/licenses/" DESTINATION share/doc/weir-sql-parquet/arrow
    COMPONENT sql_parquet)
endif()
# Weir::admin by itself, too: it speaks HTTP, and is found where cpp-httplib is.
weir_install_layer(admin WeirAdmin)
weir_install_layer(embedding WeirAdmin)
install(TARGETS weir_cli weir_node_cluster weir_actors_cluster weir_wire_cluster weir_coordination_cluster EXPORT WeirAdmin
  ARCHIVE DESTINATION "${CMAKE_INSTALL_LIBDIR}")
install(EXPORT WeirAdmin NAMESPACE Weir:: DESTINATION "${weir_package_dir}")
add_dependencies(packaged weir_embedding)
# And SQL, which needs further libraries.
weir_install_layer(bridge WeirBridge)
weir_install_layer(rows WeirBridge)
install(TARGETS weir_tables weir_sql weir_shell EXPORT WeirBridge ARCHIVE DESTINATION "${CMAKE_INSTALL_LIBDIR}")
install(EXPORT WeirBridge NAMESPACE Weir:: DESTINATION "${weir_package_dir}")
file(CONFIGURE OUTPUT lib/weir/version CONTENT "${PROJECT_VERSION}\n")  # see base/installation.hpp
install(FILES "${PROJECT_BINARY_DIR}/lib/weir/version" DESTINATION "${weir_module_dir}" COMPONENT node)
get_property(weir_installed_layers GLOBAL PROPERTY WEIR_INSTALLED_LAYERS)
install(SCRIPT "${CMAKE_CURRENT_LIST_DIR}/InstallHeaders.cmake"
  CODE "weir_install_headers([[${WEIR_INCLUDE_DIR}/weir]] [[${CMAKE_INSTALL_INCLUDEDIR}/weir]] [[${weir_installed_layers}]])")
configure_package_config_file("${CMAKE_CURRENT_LIST_DIR}/WeirConfig.cmake.in"
  "${PROJECT_BINARY_DIR}/WeirConfig.cmake" INSTALL_DESTINATION "${weir_package_dir}" PATH_VARS weir_module_dir)
write_basic_package_version_file("${PROJECT_BINARY_DIR}/WeirConfigVersion.cmake" COMPATIBILITY SameMajorVersion)
install(FILES
  "${PROJECT_BINARY_DIR}/WeirConfig.cmake"
  "${PROJECT_BINARY_DIR}/WeirConfigVersion.cmake"
  "${CMAKE_CURRENT_LIST_DIR}/WeirArrow.cmake"
  "${CMAKE_CURRENT_LIST_DIR}/WeirConnectors.cmake"
  "${CMAKE_CURRENT_LIST_DIR}/WeirJobs.cmake"
  "${CMAKE_CURRENT_LIST_DIR}/FindCAF.cmake"
  "${CMAKE_CURRENT_LIST_DIR}/FindEditline.cmake"
  "${CMAKE_CURRENT_LIST_DIR}/FindHttplib.cmake"
  "${CMAKE_CURRENT_LIST_DIR}/FindPCRE2.cmake"
  "${CMAKE_CURRENT_LIST_DIR}/FindISAL.cmake"
  "${CMAKE_CURRENT_LIST_DIR}/FindLMDB.cmake"
  "${CMAKE_CURRENT_LIST_DIR}/FindRaft.cmake"
  "${CMAKE_CURRENT_LIST_DIR}/FindTCMalloc.cmake"
  "${CMAKE_CURRENT_LIST_DIR}/FindxxHash.cmake"
  "${CMAKE_CURRENT_LIST_DIR}/FindZstandard.cmake"
  "${CMAKE_CURRENT_LIST_DIR}/FindCctz.cmake"
  DESTINATION "${weir_package_dir}")
if(Raft_STATIC_DIR)
  install(DIRECTORY "${Raft_STATIC_DIR}/" DESTINATION "${weir_package_dir}/raft")
  install(FILES "${Raft_STATIC_DIR}/LICENSE" DESTINATION share/doc/weir/libraft COMPONENT node)
endif()
include(WeirPackage)
