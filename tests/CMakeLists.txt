# One binary per kind of test, and of unit tests one per folder (unit_base); a kind's folder is searched for sources.
# Every source file is one ctest entry, named by its path (unit/base/time_test): it is run by doctest's
# --source-file filter, and a file of which no test case runs fails. Files ending in _long.cpp carry the
# label 'long' and are left out of the fast set. README.md explains how the other tests do less work in the fast set.
#
# Most tests take longer to compile than to run, so they are compiled with -Og; those that run thousands of cases use -O1.

# Nexmark's events and what its queries must give, for tests and benchmarks alike.
file(GLOB nexmark_sources CONFIGURE_DEPENDS "support/nexmark/*.cpp")
add_library(weir_nexmark STATIC EXCLUDE_FROM_ALL ${nexmark_sources})
weir_group_sources(weir_nexmark)
target_link_libraries(weir_nexmark PUBLIC Weir::connectors)
target_include_directories(weir_nexmark PUBLIC "${PROJECT_SOURCE_DIR}" "${PROJECT_SOURCE_DIR}/tests")

file(GLOB_RECURSE support_sources CONFIGURE_DEPENDS "support/*.cpp")
list(FILTER support_sources EXCLUDE REGEX "/support/sanitizers/")  # see deploy/cmake/WeirLayers.cmake
list(FILTER support_sources EXCLUDE REGEX "/support/nexmark/")
if(WEIR_BUILD_TESTS)
  find_package(doctest REQUIRED)
  # Assertions compile faster without a try block each. An exception then passes through them, which tests rely on in every build.
  target_compile_definitions(doctest::doctest INTERFACE DOCTEST_CONFIG_SUPER_FAST_ASSERTS)
  add_library(weir_test_support STATIC ${support_sources})
  target_link_libraries(weir_test_support PUBLIC weir_nexmark Weir::weir Weir::consensus Weir::cli Httplib::httplib
    nlohmann_json::nlohmann_json doctest::doctest)
  target_include_directories(weir_test_support PUBLIC "${PROJECT_SOURCE_DIR}/tests")
  weir_optimize_less(weir_test_support -O1)
  weir_group_sources(weir_test_support)
  file(CONFIGURE OUTPUT build_paths.cpp CONTENT [[#include "support/build_paths.hpp"
std::string weir::testing::source_dir() { return "@PROJECT_SOURCE_DIR@"; }
std::string weir::testing::bin_dir() { return "@CMAKE_RUNTIME_OUTPUT_DIRECTORY@"; }
std::string weir::testing::bundle_dir() { return "@CMAKE_BINARY_DIR@/lib/jobs"; }
]] @ONLY)
  target_sources(weir_test_support PRIVATE "${CMAKE_CURRENT_BINARY_DIR}/build_paths.cpp")
endif()

# weir_add_tests(<folder> [TIMEOUT <seconds>] [LINK <library>...]): a binary from tests/<folder>, named as that with "_" for "/".
# The names of a connector's binary and tests leave out "connectors/".
function(weir_add_tests folder)
  cmake_parse_arguments(PARSE_ARGV 1 tests "" "TIMEOUT" "LINK")
  file(GLOB sources CONFIGURE_DEPENDS RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}" "${folder}/*.cpp")
  if(NOT sources)
    return()
  endif()
  string(REGEX REPLACE "^connectors/" "" prefix ${folder})
  string(REPLACE "/" "_" binary ${prefix})
  string(REGEX REPLACE "/.*" "" kind ${prefix})
  list(TRANSFORM sources PREPEND "${CMAKE_CURRENT_SOURCE_DIR}/" OUTPUT_VARIABLE paths)
  add_executable(${binary} ${paths})
  weir_group_sources(${binary} TESTS)
  target_include_directories(${binary} PRIVATE "${CMAKE_CURRENT_SOURCE_DIR}/${folder}")
  target_link_libraries(${binary} PRIVATE weir_test_support ${tests_LINK})
  if(NOT binary MATCHES "^(unit_actors|e2e)$")  # CAF 0.17 violates a precondition when these spawn actors without arguments
    weir_check_bounds(${binary})
  elseif(weir_compiles_quickly)
    target_compile_options(${binary} PRIVATE -U_GLIBCXX_ASSERTIONS)
  endif()
  if(kind MATCHES "^(property|golden|sim)$")
    weir_optimize_less(${binary} -O1)
  else()
    weir_optimize_less(${binary} -Og)
  endif()

  foreach(source IN LISTS sources)
    cmake_path(GET source STEM name)
    set(name ${prefix}/${name})
    if((kind MATCHES "^(golden|sim)$" OR kind IN_LIST connectors) AND NOT name MATCHES "_(test|long)$")
      continue()  # what the tests of these kinds share lies beside them
    endif()
    add_test(NAME ${name} COMMAND ${binary} "--source-file=*/tests/${source}")
    set(labels ${kind})
    if(name MATCHES "_long$")
      list(APPEND labels long)
    endif()
    set_tests_properties(${name} PROPERTIES LABELS "${labels}" TIMEOUT ${tests_TIMEOUT}
      FAIL_REGULAR_EXPRESSION "test cases: +0 " ENVIRONMENT "${WEIR_TEST_ENVIRONMENT}")
    if(kind STREQUAL "e2e" AND NOT WEIR_SANITIZE STREQUAL "off")
      set_tests_properties(${name} PROPERTIES PROCESSORS 2)  # on less, nodes take each other for dead
    endif()
  endforeach()
endfunction()

if(WEIR_BUILD_TESTS)
  set(WEIR_TEST_ENVIRONMENT
    "UBSAN_OPTIONS=suppressions=${CMAKE_CURRENT_SOURCE_DIR}/support/sanitizers/ubsan.supp:print_stacktrace=1"
    "TSAN_OPTIONS=suppressions=${CMAKE_CURRENT_SOURCE_DIR}/support/sanitizers/tsan.supp second_deadlock_stack=1")

  # Jobs that tests submit to clusters: tests/jobs/NAME.cpp, built like any job.
  file(GLOB job_sources CONFIGURE_DEPENDS "jobs/*.cpp")
  set(slow_count_options ADMIN)
  foreach(source IN LISTS job_sources)
    cmake_path(GET source STEM name)
    weir_add_job(${name} "${source}" ${${name}_options})
    if(name MATCHES "^(kept_state|own_metrics|paced_lines|troubles)$")  # few records
      weir_optimize_less(${name} -Og)
    else()
      weir_optimize_less(${name} -O1)
    endif()
    list(APPEND test_jobs ${name} ${name}_bundle)
  endforeach()

  # The test that every connector passes.
  file(GLOB contract_sources CONFIGURE_DEPENDS "connectors/contract/*.cpp")
  add_library(weir_contract STATIC EXCLUDE_FROM_ALL ${contract_sources})
  target_link_libraries(weir_contract PUBLIC weir_test_support)
  target_include_directories(weir_contract PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}/connectors")
  weir_optimize_less(weir_contract -Og)
  weir_group_sources(weir_contract)
  # What the connectors' contract jobs share. Bundles contain it, so it is compiled like a job and links none of Weir's libraries.
  add_library(weir_contract_job OBJECT EXCLUDE_FROM_ALL connectors/contract/jobs/contract_job.cpp)
  target_include_directories(weir_contract_job PUBLIC "${WEIR_INCLUDE_DIR}" "${CMAKE_CURRENT_SOURCE_DIR}" connectors)
  target_compile_options(weir_contract_job PRIVATE -fPIC $<$<CXX_COMPILER_ID:GNU>:-fno-gnu-unique>)
  weir_optimize_less(weir_contract_job -Og)

  # What needs a connector to another system: tests/connectors/NAME is a binary of that name, and runs the jobs in its folder jobs.
  get_property(connectors GLOBAL PROPERTY WEIR_BUILT_CONNECTORS)
  foreach(connector IN LISTS connectors)
    weir_add_tests(connectors/${connector} TIMEOUT 600 LINK weir_contract Weir::${connector} PkgConfig::weir_${connector}_client)
    file(GLOB job_sources CONFIGURE_DEPENDS "connectors/${connector}/jobs/*.cpp")
    foreach(source IN LISTS job_sources)
      cmake_path(GET source STEM name)
      weir_add_job(${name} "${source}" CONNECTORS ${connector})
      target_link_libraries(${name} PRIVATE weir_contract_job)
      weir_optimize_less(${name} -Og)
      add_dependencies(${connector} weir ${name} ${name}_bundle)
    endforeach()
  endforeach()

  # What needs Kafka together with another server.
  if(TARGET auction_bids AND TARGET Weir::avro AND TARGET Weir::protobuf)
    weir_add_tests(connectors/servers TIMEOUT 1200
      LINK weir_contract Weir::kafka Weir::avro Weir::protobuf PkgConfig::weir_kafka_client PkgConfig::weir_postgres_client)
    target_sources(servers PRIVATE connectors/kafka/broker.cpp connectors/kafka/topic.cpp connectors/kafka/topic_events.cpp)
    weir_add_job(shop_totals connectors/servers/jobs/shop_totals.cpp CONNECTORS kafka postgres)
    weir_optimize_less(shop_totals -Og)
    add_dependencies(servers weir auction_bids auction_bids_bundle order_changes shop_totals_bundle)
  endif()

  add_custom_target(unit)
  file(GLOB unit_folders CONFIGURE_DEPENDS RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}/unit" "unit/*")
  foreach(folder IN LISTS unit_folders)
    weir_add_tests(unit/${folder} TIMEOUT 300 LINK CAF::core)
    add_dependencies(unit unit_${folder})
  endforeach()
  file(GLOB_RECURSE property_sources CONFIGURE_DEPENDS "property/*.cpp")
  if(property_sources)
    find_package(rapidcheck REQUIRED)
    weir_add_tests(property TIMEOUT 300 LINK rapidcheck)
  endif()
  weir_add_tests(golden TIMEOUT 300)
  # The same with state that leaves memory after nearly every step.
  foreach(name IN ITEMS golden/golden_test golden/steps_test golden/patterns_test property/windows property/interval_joins property/keyed_state)
    cmake_path(GET name PARENT_PATH binary)
    add_test(NAME ${name}_on_disk COMMAND ${binary} "--source-file=*/tests/${name}.cpp")
    set_tests_properties(${name}_on_disk PROPERTIES LABELS ${binary} TIMEOUT 1200 FAIL_REGULAR_EXPRESSION "test cases: +0 "
      ENVIRONMENT "${WEIR_TEST_ENVIRONMENT};WEIR_TEST_STATE=disk")
  endforeach()
  # The scheduler of the simulations, and the simulation of SQL, whose queries are text.
  file(GLOB scheduler_sources CONFIGURE_DEPENDS "sim/scheduler/*.cpp")
  add_library(weir_sim_scheduler STATIC ${scheduler_sources})
  target_link_libraries(weir_sim_scheduler PUBLIC Weir::weir)
  target_include_directories(weir_sim_scheduler PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}")
  weir_add_tests(sim TIMEOUT 900 LINK weir_sim_scheduler)
  file(GLOB sim_sql_sources CONFIGURE_DEPENDS "sim/sql/*.cpp")
  add_executable(sim_sql ${sim_sql_sources})
  target_link_libraries(sim_sql PRIVATE weir_sim_scheduler weir_sql)
  foreach(target IN ITEMS weir_sim_scheduler sim_sql)
    weir_check_bounds(${target})
    weir_group_sources(${target})
    weir_optimize_less(${target} -O1)
  endforeach()
  weir_add_tests(sim/cluster TIMEOUT 900)
  add_dependencies(sim sim_sql sim_cluster)
  add_test(NAME sim/sql_test COMMAND sim_sql "${CMAKE_CURRENT_SOURCE_DIR}/sim/sql/queries.sql" 222)
  set_tests_properties(sim/sql_test PROPERTIES LABELS sim TIMEOUT 900 ENVIRONMENT "${WEIR_TEST_ENVIRONMENT}")
  add_test(NAME sim/sql_long COMMAND sim_sql "${CMAKE_CURRENT_SOURCE_DIR}/sim/sql/queries.sql" 10000)
  set_tests_properties(sim/sql_long PROPERTIES LABELS "sim;long" ENVIRONMENT "${WEIR_TEST_ENVIRONMENT}")
  weir_add_tests(e2e TIMEOUT 600 LINK Weir::admin)
  if(TARGET e2e)
    add_dependencies(e2e weir ${test_jobs})
    if(WEIR_INSTALL)
      add_dependencies(e2e packaged)
    endif()
    weir_hold_runtime(e2e)  # some load bundles
  endif()
  if(TARGET e2e AND WEIR_SANITIZE STREQUAL "thread")
    # Its nodes share the test's process, and what comes from another node is made by a thread of CAF's that ThreadSanitizer does not
    # see: every message would be reported. The other cluster tests have processes of their own.
    set_tests_properties(e2e/cluster_walk_test PROPERTIES DISABLED TRUE)
  endif()
  if(TARGET e2e AND WEIR_BUILD_EXAMPLES)  # some of them run the examples' programs
    get_property(programs DIRECTORY "${PROJECT_SOURCE_DIR}/examples" PROPERTY BUILDSYSTEM_TARGETS)
    add_dependencies(e2e ${programs})
  endif()
  weir_add_tests(fuzz TIMEOUT 300 LINK weir_sql)
  # Some of these cases take the instruction set that a job would.
  foreach(file direct_json vector_paths)
    add_test(NAME fuzz/${file}_portable COMMAND fuzz "--source-file=*/tests/fuzz/${file}.cpp")
    set_tests_properties(fuzz/${file}_portable PROPERTIES LABELS fuzz TIMEOUT 1200 ENVIRONMENT "${WEIR_TEST_ENVIRONMENT};WEIR_VECTORS=portable")
  endforeach()

  # Only Debian's Python finds the packages of deploy/setup, such as python3-selenium. It is also faster than a default build of pyenv.
  if(NOT Python3_EXECUTABLE AND EXISTS /usr/bin/python3)
    set(Python3_EXECUTABLE /usr/bin/python3)
  endif()
  find_package(Python3 REQUIRED COMPONENTS Interpreter)
  set(unittest -B "${CMAKE_CURRENT_SOURCE_DIR}/skips/run_unittest.py")
  add_test(NAME layering COMMAND Python3::Interpreter ${unittest} "${CMAKE_CURRENT_SOURCE_DIR}/layering_test.py")
  set_tests_properties(layering PROPERTIES LABELS layering TIMEOUT 300)
  add_test(NAME manual COMMAND Python3::Interpreter ${unittest} "${CMAKE_CURRENT_SOURCE_DIR}/manual_test.py")
  set_tests_properties(manual PROPERTIES LABELS layering TIMEOUT 300)
  add_test(NAME protocol COMMAND Python3::Interpreter ${unittest} "${CMAKE_CURRENT_SOURCE_DIR}/protocol_test.py")
  add_test(NAME error_codes COMMAND Python3::Interpreter ${unittest} "${CMAKE_CURRENT_SOURCE_DIR}/error_codes_test.py")
  set_tests_properties(protocol error_codes PROPERTIES LABELS layering TIMEOUT 300)
  add_test(NAME diagnostics COMMAND Python3::Interpreter -B "${CMAKE_CURRENT_SOURCE_DIR}/diagnostics/unlisted_members_test.py"
    "${CMAKE_CXX_COMPILER}" "${PROJECT_BINARY_DIR}/include")
  set_tests_properties(diagnostics PROPERTIES LABELS layering TIMEOUT 300)
  add_test(NAME skips COMMAND Python3::Interpreter ${unittest} "${CMAKE_CURRENT_SOURCE_DIR}/skips/skips_test.py")
  add_test(NAME release_check COMMAND Python3::Interpreter ${unittest} "${CMAKE_CURRENT_SOURCE_DIR}/release_check_test.py")
  set_tests_properties(skips release_check PROPERTIES LABELS layering TIMEOUT 300)
  # SQL's tests are scripts, one entry for each folder of them, and programs that run the binary.
  add_custom_target(sql DEPENDS weir visits_bundle)
  if(WEIR_BUILD_EXAMPLES)
    add_dependencies(sql word_count_bundle)
  endif()
  if(TARGET http_contract_bundle)
    add_dependencies(sql http_contract_bundle)
  endif()
  add_executable(model_steps models/model_steps.cpp)  # models/models_test.py runs it, with the libraries and models that it needs
  target_link_libraries(model_steps PRIVATE Weir::weir doctest::doctest)
  weir_optimize_less(model_steps -Og)
  add_dependencies(sql model_steps)
  if(TARGET Weir::mysql AND TARGET Weir::postgres)
    weir_add_job(mirror_database connectors/servers/jobs/mirror_database.cpp CONNECTORS mysql postgres)
    weir_optimize_less(mirror_database -Og)
    add_dependencies(sql mirror_database)
  endif()
  if(TARGET Weir::lake)
    weir_add_job(parquet_copy sql/parquet_copy.cpp CONNECTORS lake)
    weir_optimize_less(parquet_copy -Og)
    add_dependencies(sql parquet_copy parquet_copy_bundle)
  endif()
  file(GLOB sql_folders CONFIGURE_DEPENDS RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}/sql/cases" "sql/cases/*/*.sql")
  list(TRANSFORM sql_folders REPLACE "/.*" "")
  list(REMOVE_DUPLICATES sql_folders)
  foreach(folder IN LISTS sql_folders)
    add_test(NAME sql/${folder} COMMAND Python3::Interpreter -B "${CMAKE_CURRENT_SOURCE_DIR}/sql/run.py" --weir $<TARGET_FILE:weir_core> ${folder})
    set_tests_properties(sql/${folder} PROPERTIES LABELS sql TIMEOUT 600 ENVIRONMENT "${WEIR_TEST_ENVIRONMENT}")
  endforeach()
  # The programs of every subject import the modules in tests/sql.
  set(sql_programs "")
  foreach(subject IN ITEMS sql access backfill catalog checkpoints connectors/* faults helm models user_functions views)
    file(GLOB programs CONFIGURE_DEPENDS "${subject}/*_test.py" "${subject}/*_long.py")
    list(APPEND sql_programs ${programs})
  endforeach()
  list(FILTER sql_programs EXCLUDE REGEX "/backfill_long.py$")
  foreach(shard RANGE 19)
    add_test(NAME sql/backfill_${shard}_long
      COMMAND Python3::Interpreter ${unittest} "${CMAKE_CURRENT_SOURCE_DIR}/backfill/backfill_long.py" ManyEdits.test_job_${shard})
    add_test(NAME sql/matrix_${shard}_long COMMAND Python3::Interpreter ${unittest} "${CMAKE_CURRENT_SOURCE_DIR}/sql/matrix_long.py" ${shard} 20)
    set_tests_properties(sql/backfill_${shard}_long sql/matrix_${shard}_long PROPERTIES LABELS "sql;long"
      ENVIRONMENT "${WEIR_TEST_ENVIRONMENT};WEIR=$<TARGET_FILE:weir_core>;PYTHONPATH=${CMAKE_CURRENT_SOURCE_DIR}/sql")
  endforeach()
  foreach(program IN LISTS sql_programs)
    cmake_path(GET program STEM name)
    add_test(NAME sql/${name} COMMAND Python3::Interpreter ${unittest} "${program}")
    set(labels sql)
    if(name MATCHES "_long$")
      list(APPEND labels long)
    endif()
    set_tests_properties(sql/${name} PROPERTIES LABELS "${labels}" TIMEOUT 900
      ENVIRONMENT "${WEIR_TEST_ENVIRONMENT};WEIR=$<TARGET_FILE:weir_core>;PYTHONPATH=${CMAKE_CURRENT_SOURCE_DIR}/sql")
  endforeach()
  add_test(NAME sql/python COMMAND Python3::Interpreter -B "${CMAKE_CURRENT_SOURCE_DIR}/python/run.py")
  set_tests_properties(sql/python PROPERTIES LABELS sql TIMEOUT 1800 ENVIRONMENT "${WEIR_TEST_ENVIRONMENT};WEIR=$<TARGET_FILE:weir_core>")
  add_custom_target(dashboard)
  foreach(target IN ITEMS weir flights_dashboard flights_bundle own_metrics_bundle slow_count slow_count_bundle troubles troubles_bundle word_count
      visits_bundle visits_next_bundle)
    if(TARGET ${target})
      add_dependencies(dashboard ${target})
    endif()
  endforeach()
  file(GLOB dashboard_programs CONFIGURE_DEPENDS "dashboard/*_test.py" "dashboard/*_long.py")
  foreach(program IN LISTS dashboard_programs)
    cmake_path(GET program STEM name)
    add_test(NAME dashboard/${name} COMMAND Python3::Interpreter ${unittest} "${program}")
    set(labels dashboard)
    if(name MATCHES "_long$")
      list(APPEND labels long)
    endif()
    set_tests_properties(dashboard/${name} PROPERTIES LABELS "${labels}" TIMEOUT 900
      ENVIRONMENT "${WEIR_TEST_ENVIRONMENT};WEIR=$<TARGET_FILE:weir_core>")
  endforeach()
  # The manual: the examples of each chapter, those of SQL's functions, and the built site.
  if(PROJECT_IS_TOP_LEVEL AND WEIR_BUILD_EXAMPLES AND WEIR_SANITIZE STREQUAL "off")
    get_property(programs DIRECTORY "${PROJECT_SOURCE_DIR}/examples" PROPERTY BUILDSYSTEM_TARGETS)
    add_custom_target(docs)  # WeirManual.cmake adds the site
    add_dependencies(docs weir ${programs})
    file(GLOB chapters CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/deploy/manual/*")
    list(FILTER chapters EXCLUDE REGEX "/reference$")
    foreach(chapter IN LISTS chapters ITEMS "${PROJECT_SOURCE_DIR}/README.md")
      cmake_path(GET chapter STEM name)
      add_test(NAME docs/${name} COMMAND Python3::Interpreter ${unittest} "${CMAKE_CURRENT_SOURCE_DIR}/manual/examples_test.py" "${chapter}")
      list(APPEND docs_tests docs/${name})
    endforeach()
    add_test(NAME docs/functions COMMAND Python3::Interpreter ${unittest} "${CMAKE_CURRENT_SOURCE_DIR}/manual/functions_test.py")
    add_test(NAME docs/site COMMAND Python3::Interpreter ${unittest} "${CMAKE_CURRENT_SOURCE_DIR}/manual/site_test.py")
    set_tests_properties(${docs_tests} docs/functions docs/site PROPERTIES LABELS docs TIMEOUT 900
      ENVIRONMENT "${WEIR_TEST_ENVIRONMENT};WEIR=$<TARGET_FILE:weir_core>")
  endif()
  if(WEIR_INSTALL AND WEIR_SANITIZE STREQUAL "off")
    add_test(NAME e2e/install
      COMMAND bash "${CMAKE_CURRENT_SOURCE_DIR}/e2e/install_test.sh" "${CMAKE_BINARY_DIR}")
    set_tests_properties(e2e/install PROPERTIES LABELS e2e TIMEOUT 1200)
    add_test(NAME e2e/package COMMAND bash "${CMAKE_CURRENT_SOURCE_DIR}/e2e/package_test.sh" "${CMAKE_BINARY_DIR}")
    set_tests_properties(e2e/package PROPERTIES LABELS e2e TIMEOUT 300)
    add_test(NAME e2e/fetch COMMAND bash "${CMAKE_CURRENT_SOURCE_DIR}/e2e/fetch_test.sh")
    set_tests_properties(e2e/fetch PROPERTIES LABELS e2e TIMEOUT 3600)
  endif()
  add_test(NAME e2e/containers
    COMMAND Python3::Interpreter ${unittest} "${CMAKE_CURRENT_SOURCE_DIR}/e2e/containers_test.py" $<TARGET_FILE:weir_core>)
  set_tests_properties(e2e/containers PROPERTIES LABELS e2e TIMEOUT 300 ENVIRONMENT "${WEIR_TEST_ENVIRONMENT}")

  get_property(tests DIRECTORY PROPERTY TESTS)
  set_tests_properties(${tests} PROPERTIES SKIP_RETURN_CODE 77)  # see README.md

  # The timeouts above are those of the fast set. A long test shares its cores with others, and may first download its servers.
  foreach(name IN LISTS tests)
    get_test_property(${name} TIMEOUT seconds)
    if(name MATCHES "^(sim/(sql|cluster/.*)|sql/(soak|random_faults|random_queries|restore_paths|matrix_[0-9]+))_long$")
      set(seconds 7200)
    elseif(name MATCHES "_long$|^sql/net_changes_test$" OR NOT seconds)
      set(seconds 2400)
    endif()
    if(NOT WEIR_SANITIZE STREQUAL "off")
      math(EXPR seconds "4 * ${seconds}")
    endif()
    set_tests_properties(${name} PROPERTIES TIMEOUT ${seconds})
  endforeach()

  # Without a sanitizer, deploy/test gives ctest five slots for each core. A test takes two, since those that start nodes, servers or a
  # browser wait for about two thirds of their time, or three if it mostly computes. Long tests start first, so that none of them runs
  # alone at the end.
  if(WEIR_SANITIZE STREQUAL "off")
    set_tests_properties(${tests} PROPERTIES PROCESSORS 2)
    foreach(name IN LISTS tests)
      if(name MATCHES "^(fuzz|golden|property|sim|unit)/|^(e2e/install|sql/python)$|_long$")
        set_tests_properties(${name} PROPERTIES PROCESSORS 3)
      endif()
      if(name MATCHES "^(e2e/install|sql/python)$")
        set_tests_properties(${name} PROPERTIES COST 2000)
      elseif(name MATCHES "^(e2e/(cluster_(faults|votes)|job_changes)|kafka/positions|sql/(java_functions|random_faults))_test$|^docs/(connectors|tutorials)$")
        set_tests_properties(${name} PROPERTIES COST 1000)
      elseif(name MATCHES "^(dashboard|docs|sql)/")
        set_tests_properties(${name} PROPERTIES COST 100)
      elseif(NOT name MATCHES "^(fuzz|unit)/" OR name MATCHES "^unit/state/")
        set_tests_properties(${name} PROPERTIES COST 10)
      endif()
    endforeach()
  endif()
endif()

if(WEIR_BUILD_BENCHMARKS)
  add_subdirectory(bench)
endif()
