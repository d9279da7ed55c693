weir_connector(hdfs
  BASE objects
  CLIENT libcurl
  INCLUDES nlohmann/
  PACKAGES libcurl4-openssl-dev)
