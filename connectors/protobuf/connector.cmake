# libprotobuf has the code of the schema parser, but its header comes with libprotoc-dev.
weir_connector(protobuf
  BASE registry http_client
  CLIENT libcurl protobuf<4
  INCLUDES google/protobuf/
  PACKAGES libcurl4-openssl-dev libprotobuf-dev
  BUILD_HEADER google/protobuf/compiler/parser.h
  BUILD_PACKAGES libprotoc-dev
  RUNTIME_PACKAGES libprotobuf32
  SQL_MODULE protobuf
  TEST_PACKAGES protobuf-compiler)
