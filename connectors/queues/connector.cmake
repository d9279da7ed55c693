# What the connectors to message queues share.
weir_connector(queues
  CLIENT openssl
  PACKAGES libssl-dev
  SQL_DEPENDS avro)
