# Binary 'bench' from this folder; not part of a plain build: `ninja bench`, or `deploy/test --bench`.
file(GLOB sources CONFIGURE_DEPENDS "*.cpp")
if(NOT sources)
  return()
endif()
find_package(benchmark REQUIRED)
add_executable(bench EXCLUDE_FROM_ALL ${sources})
target_link_libraries(bench PRIVATE weir_nexmark Weir::weir benchmark::benchmark)
target_include_directories(bench PRIVATE "${PROJECT_SOURCE_DIR}/tests")

# The peer that cluster/cluster_bench.py compares with.
add_executable(basp_raw EXCLUDE_FROM_ALL cluster/basp_raw.cpp)
target_link_libraries(basp_raw PRIVATE weir_actors_cluster Weir::weir)

# The job of cluster/overload_bench.py.
weir_add_job(overloaded cluster/overloaded.cpp)
weir_optimize_less(overloaded -O1)
set_target_properties(overloaded overloaded_bundle PROPERTIES EXCLUDE_FROM_ALL TRUE)

# A program of peers.py.
weir_add_job(plain_nexmark feeds/plain_nexmark.cpp)
set_target_properties(plain_nexmark plain_nexmark_bundle PROPERTIES EXCLUDE_FROM_ALL TRUE)

# The job of patterns/patterns.py.
weir_add_job(pattern_speed patterns/pattern_speed.cpp)
set_target_properties(pattern_speed pattern_speed_bundle PROPERTIES EXCLUDE_FROM_ALL TRUE)

# The job of disk/disk.py.
weir_add_job(accounts disk/accounts.cpp)
set_target_properties(accounts accounts_bundle PROPERTIES EXCLUDE_FROM_ALL TRUE)

foreach(name IN ITEMS growth terabyte)
  add_executable(${name} EXCLUDE_FROM_ALL ${name}/${name}.cpp)
  target_link_libraries(${name} PRIVATE weir_actors_cluster Weir::weir)
  target_compile_options(${name} PRIVATE -Wno-missing-field-initializers)
  target_include_directories(${name} PRIVATE "${PROJECT_SOURCE_DIR}/tests")
endforeach()

# The programs of feed_peers.py.
weir_add_job(feeds feeds/feeds.cpp)
set_target_properties(feeds feeds_bundle PROPERTIES EXCLUDE_FROM_ALL TRUE)
add_executable(simdjson_loop EXCLUDE_FROM_ALL feeds/simdjson_loop.cpp)
target_link_libraries(simdjson_loop PRIVATE simdjson::simdjson)
target_compile_options(simdjson_loop PRIVATE -march=native)
add_executable(log_loop EXCLUDE_FROM_ALL feeds/log_loop.cpp)
target_compile_options(log_loop PRIVATE -march=native)

# Embedded jobs, with the C library's allocator, and SQL in a job's program.
add_executable(push_bench EXCLUDE_FROM_ALL embedding/push_bench.cpp)
weir_embed(push_bench)
weir_add_job(bridge_bench embedding/bridge_bench.cpp SQL)
set_target_properties(bridge_bench bridge_bench_bundle PROPERTIES EXCLUDE_FROM_ALL TRUE)
