weir_connector(avro
  BASE registry http_client
  CLIENT libcurl
  INCLUDES nlohmann/
  PACKAGES libcurl4-openssl-dev
  SQL_MODULE avro
  TEST_PACKAGES python3-avro)
