# Debian packages, which deploy/package has cpack make of what is installed: `weir`, the binary with its service, and `libweir-dev`,
# libraries, headers and CMake package. The binary's dependencies are found in it; what its static libraries want is said here.
set(weir_debian "${PROJECT_SOURCE_DIR}/deploy/debian")

file(READ "${PROJECT_SOURCE_DIR}/deploy/weir.service" weir_service)
string(REPLACE "/usr/local/" "/usr/" weir_service "${weir_service}")
file(CONFIGURE OUTPUT "${PROJECT_BINARY_DIR}/weir.service" CONTENT "${weir_service}" @ONLY)

# Parts of the packages alone: `cmake --install` leaves them out.
install(FILES "${PROJECT_BINARY_DIR}/weir.service" DESTINATION lib/systemd/system COMPONENT node EXCLUDE_FROM_ALL)
install(FILES "${PROJECT_SOURCE_DIR}/deploy/weir.toml" DESTINATION /etc/weir COMPONENT node EXCLUDE_FROM_ALL)
install(DIRECTORY "${PROJECT_SOURCE_DIR}/deploy/monitoring" DESTINATION share/weir COMPONENT node EXCLUDE_FROM_ALL)
install(FILES "${PROJECT_SOURCE_DIR}/README.md" DESTINATION share/doc/weir COMPONENT node EXCLUDE_FROM_ALL)
install(FILES "${PROJECT_SOURCE_DIR}/LICENSE" DESTINATION share/doc/weir RENAME copyright COMPONENT node EXCLUDE_FROM_ALL)
install(FILES "${PROJECT_SOURCE_DIR}/LICENSE" DESTINATION share/doc/libweir-dev RENAME copyright COMPONENT development EXCLUDE_FROM_ALL)

set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_VENDOR Weir)
set(CPACK_PACKAGE_CONTACT "Weir <weir@localhost>")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "reactive stream runtime")
set(CPACK_STRIP_FILES ON)
set(CPACK_INSTALL_DEFAULT_DIRECTORY_PERMISSIONS
  OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)
set(CPACK_COMPONENTS_ALL node development)
set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)

set(CPACK_DEBIAN_NODE_PACKAGE_NAME weir)
set(CPACK_DEBIAN_NODE_PACKAGE_SECTION net)
set(CPACK_COMPONENT_NODE_DESCRIPTION "A node of a Weir cluster, and the command line that submits jobs to it.")
set(CPACK_DEBIAN_NODE_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_NODE_PACKAGE_DEPENDS "adduser, tzdata")
foreach(relation IN ITEMS PROVIDES CONFLICTS REPLACES)  # state on disk was a package of its own until 0.11
  set(CPACK_DEBIAN_NODE_PACKAGE_${relation} weir-disk)
endforeach()
set(CPACK_DEBIAN_NODE_PACKAGE_CONTROL_EXTRA
  "${weir_debian}/conffiles" "${weir_debian}/preinst" "${weir_debian}/postinst" "${weir_debian}/prerm" "${weir_debian}/postrm")

# weir-sql-kafka and the like: a module of SQL, with the client libraries that are found in it.
set(weir_module_packages "")
foreach(module IN LISTS weir_built_modules)
  string(TOUPPER sql_${module} component)
  list(APPEND CPACK_COMPONENTS_ALL sql_${module})
  list(APPEND weir_module_packages weir-sql-${module})
  install(FILES "${PROJECT_SOURCE_DIR}/LICENSE" DESTINATION share/doc/weir-sql-${module} RENAME copyright COMPONENT sql_${module} EXCLUDE_FROM_ALL)
  set(CPACK_DEBIAN_${component}_PACKAGE_NAME weir-sql-${module})
  set(CPACK_DEBIAN_${component}_PACKAGE_SECTION net)
  set(CPACK_COMPONENT_${component}_DESCRIPTION "The module ${module}, with which SQL scripts read and write that system.")
  set(CPACK_DEBIAN_${component}_PACKAGE_SHLIBDEPS ON)
  set(CPACK_DEBIAN_${component}_PACKAGE_DEPENDS "weir (= ${PROJECT_VERSION})")
  get_property(depends GLOBAL PROPERTY WEIR_MODULE_DEPENDS_${module})
  foreach(other IN LISTS weir_built_modules)
    if(other IN_LIST depends)
      string(APPEND CPACK_DEBIAN_${component}_PACKAGE_DEPENDS ", weir-sql-${other} (= ${PROJECT_VERSION})")
    endif()
  endforeach()
endforeach()
list(JOIN weir_module_packages ", " CPACK_DEBIAN_NODE_PACKAGE_RECOMMENDS)

if(TARGET weir_java)
  list(APPEND CPACK_COMPONENTS_ALL java)
  install(FILES "${PROJECT_SOURCE_DIR}/LICENSE" DESTINATION share/doc/weir-java RENAME copyright COMPONENT java EXCLUDE_FROM_ALL)
  set(CPACK_DEBIAN_JAVA_PACKAGE_NAME weir-java)
  set(CPACK_DEBIAN_JAVA_PACKAGE_SECTION java)
  set(CPACK_COMPONENT_JAVA_DESCRIPTION "Runs the Java functions of SQL scripts.")
  set(CPACK_DEBIAN_JAVA_PACKAGE_DEPENDS "weir (= ${PROJECT_VERSION}), default-jre-headless (>= 2:1.17) | java17-runtime-headless")
  set(CPACK_DEBIAN_NODE_PACKAGE_SUGGESTS weir-java)
endif()

set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_NAME libweir-dev)
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_SECTION libdevel)
set(CPACK_COMPONENT_DEVELOPMENT_DESCRIPTION "What pipelines are built with: headers, static libraries and the CMake package Weir.")
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_DEPENDS "g++, cmake (>= 3.25), capnproto, libcapnp-dev, libcaf-dev, libgoogle-perftools-dev, \
libcctz-dev, libisal-dev, liblmdb-dev, libsimdjson-dev, libsnappy-dev, libspdlog-dev, \
libxxhash-dev, libzstd-dev, tzdata, zlib1g-dev")
if(NOT Raft_STATIC_DIR)
  string(APPEND CPACK_DEBIAN_DEVELOPMENT_PACKAGE_DEPENDS ", libraft-dev")
endif()
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_RECOMMENDS "weir (= ${PROJECT_VERSION}), ninja-build")
# What jobs need that use a connector.
weir_connector_values(weir_clients PACKAGES ${weir_built_connectors})
string(JOIN ", " CPACK_DEBIAN_DEVELOPMENT_PACKAGE_SUGGESTS pkgconf libcpp-httplib-dev libedit-dev libpcre2-dev libssl-dev ${weir_clients})
include(CPack)
