weir_connector(rabbitmq
  BASE queues
  CLIENT librabbitmq openssl
  INCLUDES amqp rabbitmq-c/
  PACKAGES librabbitmq-dev libssl-dev
  RUNTIME_PACKAGES librabbitmq4
  SQL_MODULE queues
  TEST_PACKAGES rabbitmq-server
  TEST_SERVICES rabbitmq-server epmd.socket epmd)
