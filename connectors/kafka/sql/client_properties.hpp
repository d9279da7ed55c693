// The options 'properties.*' are those of Java's client of Kafka. These functions make Weir's of them, and throw TableError.
#pragma once

#include <weir/kafka/cluster.hpp>
#include <weir/tables/option_tables.hpp>

namespace weir::rows {

inline std::string property(std::string_view name) { return "properties." + std::string(name); }

/// Has the settings of either role. It reads secrets and Java's stores, so call it where the task runs.
KafkaCluster cluster_for_reading(const TableOptions& options);
KafkaCluster cluster_for_writing(const TableOptions& options);
/// What these two would find wrong, without reading a secret or a store.
void check_cluster(const TableOptions& options);

}  // namespace weir::rows
