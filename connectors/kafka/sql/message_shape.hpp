// Which columns of a Kafka table are in the key and in the value of its messages, as Flink's options say.
#pragma once

#include <weir/kafka_tables/kafka_options.hpp>
#include <weir/tables/message_side.hpp>

namespace weir::rows {

/// Throws TableError.
MessageShape message_shape_of(KafkaTable kind, const TableSpec& table);

}  // namespace weir::rows
