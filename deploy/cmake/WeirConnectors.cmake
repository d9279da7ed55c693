# Connectors to other systems: Kafka and the like. Each is a library of its own, Weir::<name>, with headers <weir/<name>/...>. It needs
# the client library of its system: where that is missing the connector is left out, and a job that does not name a connector neither
# links nor needs its client. Used in Weir's own tree and by find_package(Weir).

set_property(GLOBAL PROPERTY WEIR_CONNECTORS kafka postgres)
# Of each its client's pkg-config module, and Debian's package of that.
set_property(GLOBAL PROPERTY WEIR_CLIENT_kafka "rdkafka liblz4 libzstd openssl" "librdkafka-dev liblz4-dev libzstd-dev libssl-dev")
set_property(GLOBAL PROPERTY WEIR_CLIENT_postgres libpq libpq-dev)

# objects and queues are what several connectors share, and come with them. A connector's modules include those of its base.
set_property(GLOBAL APPEND PROPERTY WEIR_CONNECTORS objects s3 hdfs queues redis mqtt rabbitmq)
set_property(GLOBAL PROPERTY WEIR_CLIENT_objects libcurl libcurl4-openssl-dev)
set_property(GLOBAL PROPERTY WEIR_CLIENT_s3 "libcurl libcrypto tinyxml2" "libcurl4-openssl-dev libssl-dev libtinyxml2-dev")
set_property(GLOBAL PROPERTY WEIR_CLIENT_hdfs libcurl libcurl4-openssl-dev)
set_property(GLOBAL PROPERTY WEIR_CLIENT_queues openssl libssl-dev)
set_property(GLOBAL PROPERTY WEIR_CLIENT_redis "hiredis openssl" "libhiredis-dev libssl-dev")
set_property(GLOBAL PROPERTY WEIR_CLIENT_mqtt openssl libssl-dev)
set_property(GLOBAL PROPERTY WEIR_CLIENT_rabbitmq "librabbitmq openssl" "librabbitmq-dev libssl-dev")
set_property(GLOBAL PROPERTY WEIR_BASE_s3 objects)
set_property(GLOBAL PROPERTY WEIR_BASE_hdfs objects)
set_property(GLOBAL PROPERTY WEIR_BASE_redis queues)
set_property(GLOBAL PROPERTY WEIR_BASE_mqtt queues)
set_property(GLOBAL PROPERTY WEIR_BASE_rabbitmq queues)

# Formats for Kafka's messages. They ask their schema registry with the HTTP client of objects; registry has JSON Schema itself.
set_property(GLOBAL APPEND PROPERTY WEIR_CONNECTORS registry avro protobuf)
set_property(GLOBAL PROPERTY WEIR_CLIENT_registry libcurl libcurl4-openssl-dev)
set_property(GLOBAL PROPERTY WEIR_CLIENT_avro libcurl libcurl4-openssl-dev)
set_property(GLOBAL PROPERTY WEIR_CLIENT_protobuf "libcurl protobuf<4" "libcurl4-openssl-dev libprotobuf-dev")
set_property(GLOBAL PROPERTY WEIR_BASE_registry objects)
set_property(GLOBAL PROPERTY WEIR_BASE_avro registry objects)
set_property(GLOBAL PROPERTY WEIR_BASE_protobuf registry objects)
# A header that only the connector's own sources need, and Debian's package of it. libprotobuf has the parser's code, but not its header.
set_property(GLOBAL PROPERTY WEIR_HEADER_protobuf google/protobuf/compiler/parser.h libprotoc-dev)

# Debian has no libparquet. That of Apache Arrow's wheel pyarrow is used: WeirArrow.cmake.
set_property(GLOBAL APPEND PROPERTY WEIR_CONNECTORS parquet lake)
set_property(GLOBAL PROPERTY WEIR_CLIENT_parquet libcurl "libcurl4-openssl-dev weir-sql-parquet")
set_property(GLOBAL PROPERTY WEIR_BASE_parquet objects)
set_property(GLOBAL PROPERTY WEIR_CLIENT_lake "libcurl zlib" "libcurl4-openssl-dev weir-sql-parquet")
set_property(GLOBAL PROPERTY WEIR_BASE_lake parquet objects)
include("${CMAKE_CURRENT_LIST_DIR}/WeirArrow.cmake")

# weir_find_client(<connector>): defines PkgConfig::weir_<connector>_client if the client library is there.
function(weir_find_client name)
  get_property(base GLOBAL PROPERTY WEIR_BASE_${name})
  if("${name};${base}" MATCHES parquet AND NOT TARGET Weir_arrow)
    return()
  endif()
  get_property(client GLOBAL PROPERTY WEIR_CLIENT_${name})
  list(GET client 0 module)
  separate_arguments(module)
  find_package(PkgConfig QUIET)
  if(PkgConfig_FOUND)
    pkg_check_modules(weir_${name}_client QUIET IMPORTED_TARGET GLOBAL ${module})
  endif()
  if(name STREQUAL "parquet" AND TARGET PkgConfig::weir_parquet_client)
    target_link_libraries(PkgConfig::weir_parquet_client INTERFACE Weir_arrow)
  endif()
endfunction()

# weir_require_connectors(<job> <connector>...): ends with one line that says what to install when a connector is not there.
function(weir_require_connectors job)
  foreach(name IN LISTS ARGN)
    if(TARGET Weir::${name})
      continue()
    endif()
    get_property(known GLOBAL PROPERTY WEIR_CONNECTORS)
    if(NOT name IN_LIST known)
      list(REMOVE_ITEM known objects queues)
      list(JOIN known ", " known)
      message(FATAL_ERROR "${job}: there is no connector '${name}'; there are: ${known}")
    endif()
    get_property(client GLOBAL PROPERTY WEIR_CLIENT_${name})
    list(GET client 1 package)
    if(TARGET PkgConfig::weir_${name}_client)
      message(FATAL_ERROR "${job}: this Weir was built without its connector ${name}; build it again, now that ${package} is there")
    endif()
    message(FATAL_ERROR "${job}: the connector ${name} needs a library that is missing; install ${package}")
  endforeach()
endfunction()
