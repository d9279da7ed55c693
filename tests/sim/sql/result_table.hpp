// The rows that a simulated query has published. Its sink is exactly once: it stages rows in its state, and publishes them when their
// checkpoint is complete. The table outlives kills, and must outlive every task.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include <weir/dataflow/element.hpp>
#include <weir/tables/table_connector.hpp>

namespace weir::sim {

/// How often each row was inserted, less how often it was retracted; never 0. A row is its values as text, separated by commas.
using RowCounts = std::map<std::string, std::int64_t>;

class ResultTable {
 public:
  /// The built-in connectors, with a `print`, a `keyed` and a `keyed-at-once` that write to this table.
  rows::TableConnectors connectors();

  /// `changes` has a line for each row, which begins with + or -, or by key with = for an upsert, x for a deletion, and ! for one that is a
  /// fault. It may be repeated after a restore; other changes then are a Bug.
  void publish(CheckpointId checkpoint, std::uint32_t task, const std::string& changes);
  /// Returns all that was published, and empties the table.
  RowCounts take();

 private:
  std::map<std::pair<CheckpointId, std::uint32_t>, std::string> published_;
};

}  // namespace weir::sim
