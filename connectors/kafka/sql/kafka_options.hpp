// The options of Flink's Kafka connectors, as those of Weir's. The functions throw TableError.
#pragma once

#include <weir/kafka/kafka_reading.hpp>
#include <weir/tables/table_options.hpp>

namespace weir::rows {

enum class KafkaTable : std::uint8_t { Plain, Upsert };

/// The topics that 'topic' names; none if there is a pattern.
std::vector<std::string> topics_of(const TableOptions& options);
/// Sets only what a TopicChoice needs. The pattern has Java's syntax.
KafkaReading topics_or_pattern_of(const TableOptions& options);
/// Without the cluster and the rule for bad rows.
KafkaReading kafka_reading_of(KafkaTable kind, const TableOptions& options);

}  // namespace weir::rows
