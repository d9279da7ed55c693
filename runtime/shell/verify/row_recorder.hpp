// The sink of both sides of a comparison. It turns rows into ComparedRows, and adds them to a spool that its tasks share.
#pragma once

#include <atomic>
#include <mutex>

#include <weir/shell/row_spool.hpp>
#include <weir/shell/stored_values.hpp>

namespace weir::shell {

struct ComparedColumn {
  enum class Role : std::uint8_t { Identity, Value, Number, Excluded };  // the first three are the members of ComparedRow

  std::string name;
  Role role = Role::Value;
  ColumnStorage storage = {};
};

/// Thread-safe until the tasks that record have ended.
class RecordedRows {
 public:
  /// Takes the rows out of the vector.
  void add(std::vector<ComparedRow>& rows);
  /// Marks all rows from now on as recent.
  void begin_recent_rows() { is_recent_ = true; }
  const RowSpool& spool() const { return spool_; }

 private:
  std::mutex mutex_;
  std::atomic<bool> is_recent_{false};
  RowSpool spool_;
};

struct RowRecording {
  std::vector<ComparedColumn> columns;
  bool by_key = false;                              // a row replaces or deletes its key; otherwise the rows are a multiset
  std::optional<std::uint32_t> window_column = {};  // gives ComparedRow::time; by default that is the row's event time
  std::optional<rows::TableSpec> format_of = {};    // the rows are first written and read in the formats of this table
  /// The bytes of a message's key are compared too. They are encoded as the sink `key_of` does, or else are in a column after `columns`.
  ComparedColumn::Role message_key = ComparedColumn::Role::Excluded;
  std::optional<rows::TableSpec> key_of = {};
};

/// `recorded` must outlive the job.
GraphNode recording_sink(const std::string& name, RowRecording recording, RecordedRows& recorded);
GraphNode discarding_sink(const std::string& name);

}  // namespace weir::shell
