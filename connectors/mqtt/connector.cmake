weir_connector(mqtt
  BASE queues
  CLIENT openssl
  PACKAGES libssl-dev
  SQL_MODULE queues
  TEST_PACKAGES mosquitto mosquitto-clients
  TEST_SERVICES mosquitto)
