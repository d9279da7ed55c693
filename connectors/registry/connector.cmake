# The client of a schema registry, and the format JSON Schema.
weir_connector(registry
  BASE http_client
  CLIENT libcurl
  INCLUDES nlohmann/
  PACKAGES libcurl4-openssl-dev
  SQL_MODULE registry)
