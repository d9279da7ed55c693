weir_connector(s3
  BASE objects http_client
  CLIENT libcurl libcrypto tinyxml2
  INCLUDES nlohmann/ openssl/ tinyxml2.h
  PACKAGES libcurl4-openssl-dev libssl-dev libtinyxml2-dev
  RUNTIME_PACKAGES libtinyxml2-9)
