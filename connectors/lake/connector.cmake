weir_connector(lake
  BASE parquet objects
  CLIENT libcurl zlib
  INCLUDES nlohmann/ zlib.h
  PACKAGES libcurl4-openssl-dev weir-sql-parquet
  SQL_MODULE parquet
  SQL_USES s3 hdfs)
