weir_connector(http
  BASE http_client
  CLIENT libcurl
  INCLUDES curl/
  PACKAGES libcurl4-openssl-dev
  SQL_MODULE http)
