// Writes a table to topics. Rows are encoded straight into the staged form that Weir's Kafka sink publishes (staged_message.hpp).
#pragma once

#include <weir/kafka_tables/message_shape.hpp>

namespace weir::rows {

/// Throws TableError for what cannot be written.
void check_topic_sink(const TableSpec& table, const MessageShape& shape);

GraphNode topic_sink(const TableSpec& table, const MessageShape& shape, const WritePlan& plan);

}  // namespace weir::rows
