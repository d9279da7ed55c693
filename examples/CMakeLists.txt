# NAME.cpp or NAME/*.cpp becomes build/bin/NAME.
file(GLOB single_files CONFIGURE_DEPENDS "*.cpp")
foreach(source IN LISTS single_files)
  cmake_path(GET source STEM name)
  weir_add_job(${name} "${source}")
endforeach()

# What ADMIN would make of flights. It is a program of its own, since the dashboard doubles what the first demo has to compile.
add_executable(flights_dashboard $<TARGET_OBJECTS:flights>)
target_link_libraries(flights_dashboard PRIVATE Weir::weir Weir::admin)
target_link_options(flights_dashboard PRIVATE LINKER:--undefined=weir_admin_port)

file(GLOB_RECURSE nested_files CONFIGURE_DEPENDS RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}" "*/*.cpp")
set(folders ${nested_files})
list(TRANSFORM folders REPLACE "/.*" "")
list(REMOVE_DUPLICATES folders)
list(REMOVE_ITEM folders admin embedding servers sql_bridge)
foreach(name IN LISTS folders)
  set(sources ${nested_files})
  list(FILTER sources INCLUDE REGEX "^${name}/")
  list(TRANSFORM sources PREPEND "${CMAKE_CURRENT_SOURCE_DIR}/")
  weir_add_job(${name} ${sources})
  weir_group_sources(${name})
endforeach()

# admin/ has a program that steers a job, and is none itself.
add_executable(steering admin/steering.cpp)
target_link_libraries(steering PRIVATE Weir::weir Weir::admin)
weir_optimize_less(steering -O1)

# embedding/ has programs that start their own jobs.
add_executable(running_totals embedding/running_totals.cpp)
weir_embed(running_totals)
add_executable(trade_service embedding/trade_service.cpp)
weir_embed(trade_service SQL)

weir_add_job(busy_hosts sql_bridge/busy_hosts.cpp SQL)
weir_add_functions(price_functions sql_bridge/price_functions.cpp)

# servers/ has the jobs that need connectors.
if(TARGET Weir::kafka AND TARGET Weir::postgres)
  weir_add_job(auction_bids servers/auction_bids.cpp CONNECTORS kafka postgres)
  weir_add_job(order_changes servers/order_changes.cpp CONNECTORS kafka postgres)
endif()
if(TARGET Weir::kafka)
  weir_add_job(sales_totals servers/sales_totals.cpp ADMIN CONNECTORS kafka)
  weir_optimize_less(sales_totals -O1)
endif()

if(weir_compiles_quickly)
  get_property(programs DIRECTORY PROPERTY BUILDSYSTEM_TARGETS)
  list(FILTER programs EXCLUDE REGEX "_(bundle|groups)$|^(steering|sales_totals)$")
  foreach(program IN LISTS programs)
    weir_optimize_less(${program} -Og)
  endforeach()
endif()
