# Elasticsearch and OpenSearch.
weir_connector(elasticsearch
  BASE http_client
  CLIENT libcurl
  INCLUDES nlohmann/
  PACKAGES libcurl4-openssl-dev
  SQL_MODULE elasticsearch)
