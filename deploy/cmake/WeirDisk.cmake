# State on disk is a module, lib/weir/weir_disk.so, so that only those who use it need RocksDB. Any program of a job may load it, so it calls
# nothing of Weir's that is not in a header.
find_path(WEIR_ROCKSDB_INCLUDE_DIR rocksdb/db.h)
find_library(WEIR_ROCKSDB_LIBRARY rocksdb)
mark_as_advanced(WEIR_ROCKSDB_INCLUDE_DIR WEIR_ROCKSDB_LIBRARY)
if(NOT WEIR_ROCKSDB_INCLUDE_DIR OR NOT WEIR_ROCKSDB_LIBRARY)
  message(STATUS "Weir: no state on disk; it needs librocksdb-dev")
  return()
endif()

add_library(weir_disk_module MODULE state/rocksdb/rocks_disk.cpp state/rocksdb/rocks_store.cpp)
weir_group_sources(weir_disk_module)
target_include_directories(weir_disk_module PRIVATE "${WEIR_INCLUDE_DIR}")
target_include_directories(weir_disk_module SYSTEM PRIVATE "${WEIR_ROCKSDB_INCLUDE_DIR}")
target_compile_features(weir_disk_module PRIVATE cxx_std_20)
target_link_libraries(weir_disk_module PRIVATE "${WEIR_ROCKSDB_LIBRARY}" Threads::Threads)
if(WEIR_SANITIZE STREQUAL "off")
  target_link_options(weir_disk_module PRIVATE LINKER:--no-undefined)
endif()
set_target_properties(weir_disk_module PROPERTIES
  PREFIX "" OUTPUT_NAME weir_disk SUFFIX .so LIBRARY_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/lib/weir")
add_dependencies(weir_node weir_disk_module)
