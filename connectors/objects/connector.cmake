# What the connectors to object stores share, and the HTTP client.
weir_connector(objects
  CLIENT libcurl libssl
  INCLUDES curl/ openssl/
  PACKAGES libcurl4-openssl-dev libssl-dev
  RUNTIME_PACKAGES libcurl4
  SQL_MODULE objects
  SQL_USES s3 hdfs
  SQL_SCHEMES s3 s3a s3p hdfs webhdfs)
