weir_connector(postgres
  CLIENT libpq
  INCLUDES libpq-fe.h
  PACKAGES libpq-dev
  RUNTIME_PACKAGES libpq5
  SQL_MODULE postgres
  TEST_PACKAGES postgresql pgbouncer
  TEST_SERVICES pgbouncer)
