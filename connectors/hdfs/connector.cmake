weir_connector(hdfs
  BASE objects http_client
  CLIENT libcurl
  INCLUDES nlohmann/
  PACKAGES libcurl4-openssl-dev)
