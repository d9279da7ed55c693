weir_connector(redis
  BASE queues
  CLIENT hiredis openssl
  INCLUDES hiredis/
  PACKAGES libhiredis-dev libssl-dev
  RUNTIME_PACKAGES libhiredis0.14
  SQL_MODULE queues
  TEST_PACKAGES redis-server
  TEST_SERVICES redis-server)
