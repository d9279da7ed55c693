// What the capture's thread passes to its task. The task emits a batch and applies its update in one step, so no checkpoint separates them.
#pragma once

#include <weir/connectors/database_change.hpp>
#include <weir/mysql/capture_options.hpp>
#include <weir/mysql/capture_state.hpp>

namespace weir::mysql::cdc {

struct CascadeRules;

/// The columns that the packed rows of one table have for one scan. They are in the table's order.
struct RowShape {
  RowShape(const Scan& scan, TableName name, const TableSchema& schema, const std::vector<std::string>& order_columns = {},
           const std::vector<std::string>& other_columns = {});

  const Scan* scan;
  TableName name;
  std::vector<Column> columns;
  std::vector<std::uint32_t> sources;                 // for each of `columns`, its position in the table
  std::vector<std::optional<std::uint32_t>> targets;  // for each column of the scan, its position in `columns` if the table has it
  std::vector<std::uint32_t> order;                   // the same for the order of a copy; missing columns are left out
  std::vector<std::uint32_t> key;                     // the positions of those that belong to the primary key, ascending
  bool is_kept = false;
  std::shared_ptr<const CascadeRules> cascades;  // only for the scan of parents

  bool changes_key(std::string_view before, std::string_view after) const;
};
using RowShapePtr = std::shared_ptr<const RowShape>;  // shared by the thread, its batches and the task

/// Changes of one table that belong to one statement or to one part of a snapshot.
struct ChangeGroup {
  RowShapePtr shape;
  EventTime time = {};  // 0 in a snapshot
  std::string transaction = {};
  bool skips_cascades = false;
};

/// Borrows from its batch. The rows are as in a DatabaseChange.
struct CapturedChange {
  const ChangeGroup& group;
  DatabaseAction action;
  std::string_view before;
  std::string_view after;
};

struct CapturedBatch {
  struct Entry {
    DatabaseAction action;
    std::uint32_t group;
    std::size_t before_bytes;
    std::size_t after_bytes;
  };

  std::vector<ChangeGroup> groups;
  std::vector<Entry> entries;
  std::string rows;  // of all entries, one after the other
  StateUpdate update;
  bool stores_position = false;

  /// Adds a change to the last group.
  void add(DatabaseAction action, std::string_view before, std::string_view after) {
    entries.push_back({action, static_cast<std::uint32_t>(groups.size() - 1), before.size(), after.size()});
    rows.append(before).append(after);
  }
};

/// Converts the changes of one scan to records. Lives in the task's thread.
class ScanOutput {
 public:
  virtual ~ScanOutput() = default;
  virtual void add(const CapturedChange& change, AnyBatch& batch) = 0;
  /// Called at the end of every read. The batch is null if nothing was added.
  virtual void finish(AnyBatch* /*batch*/) {}
};

/// Like databases::unpack(), but reuses the vector.
void unpack_into(std::vector<databases::PackedValue>& values, std::string_view row);
/// The value of a BIT column as SELECT returns it, from its binary digits.
std::string bytes_of_bits(std::string_view digits);

}  // namespace weir::mysql::cdc
