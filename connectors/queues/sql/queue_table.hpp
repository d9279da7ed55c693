// What the tables in Redis, MQTT and RabbitMQ have in common: the options of the server, and a payload in a format. Planning reads no
// secret. The functions throw TableError.
#pragma once

#include <weir/avro_tables/message_formats.hpp>
#include <weir/queues/queue_server.hpp>

namespace weir::rows {

/// Those of the server and of the format, and `own`.
OptionRules queue_options(const TableSpec& table, const OptionRules& own);

struct UsualPorts {
  std::int64_t plain;
  std::int64_t tls;
};
QueueServer queue_server_of(const TableOptions& options, UsualPorts ports);

/// Which of the keys the table has. It must have exactly one, and not an empty one.
std::string one_option_of(const TableOptions& options, const std::vector<std::string>& keys);
/// Refuses these options, which have no meaning together with `chosen`.
void refuse_beside(const TableOptions& options, const std::string& chosen, std::initializer_list<const char*> keys);

/// All physical columns, in 'format'.
MessageSide payload_of(const TableSpec& table);
/// Messages that only append may repeat a key.
void refuse_key_of_appends(const TableSpec& table, const MessageSide& payload);

TableConnectorPtr redis_connector();
TableConnectorPtr mqtt_connector();
TableConnectorPtr rabbitmq_connector();

}  // namespace weir::rows
