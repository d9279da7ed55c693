// The rows that a CDC source has emitted, so that it can retract them when their table loses rows without logging them. They are packed rows
// of the server's texts (packed_row.hpp), from which the source makes the retractions as it does for logged deletions.
//
//   key   := 4 bytes: the number of the table; the values of its key, or the whole row if it has no key
//   value := 8 bytes: the number of copies; the row, if the table has a key
//
// Both state tables are annotations, which release 0.21 drops together with the flag that says that a table is kept. Only the source's
// first task has rows. Not thread-safe.
#pragma once

#include <functional>
#include <map>
#include <set>

#include <weir/connectors/row_keeping.hpp>
#include <weir/record/record.hpp>
#include <weir/rows/row_table.hpp>
#include <weir/tables/table_options.hpp>

namespace weir::rows {

inline constexpr std::size_t kRetractedRowsPerBatch = 1024;  // as many as a batch of the log has

/// Interprets the option 'scan.unlogged-changes'.
databases::RowKeeping row_keeping_of(const TableOptions& options);

struct KeptColumn {
  std::string id;                       // stays the same when the column is renamed
  std::vector<std::string> names = {};  // this and the type are for the source
  std::string type = {};

  friend bool operator==(const KeptColumn&, const KeptColumn&) = default;
};
WEIR_LAZY_RECORD(KeptColumn, id, names, type);

struct KeptLayout {
  std::vector<KeptColumn> columns;
  std::vector<std::uint32_t> key;       // ascending positions
  std::vector<std::string> table = {};  // the parts of its name, for the source

  std::optional<std::uint32_t> find(const std::string& id) const;
  friend bool operator==(const KeptLayout&, const KeptLayout&) = default;
};
WEIR_LAZY_RECORD(KeptLayout, columns, key, table);

struct KeptHeader {
  std::uint32_t number = 0;
  std::string scan;
  std::string table;
  KeptLayout layout = {};
  std::optional<EventTime> removed = {};  // set while all rows are being retracted
  bool may_differ = false;                // from the server's table
};
WEIR_LAZY_RECORD(KeptHeader, number, scan, table, layout, removed, may_differ);

/// A secondary index, which is built at its first use. Rows with an empty key are left out.
struct KeptIndex {
  std::string name;
  std::function<std::string(std::string_view row)> key_of;
};

class KeptTable {
 public:
  using Visitor = std::function<void(std::string_view row)>;

  /// Borrows both.
  KeptTable(RowTable& entries, std::vector<KeptHeader>& headers, std::size_t index) : entries_(entries), headers_(headers), index_(index) {}

  const KeptHeader& header() const { return headers_[index_]; }
  /// Drops the values of columns that the layout lacks, and gives the rows NULL in new ones.
  void reshape(const KeptLayout& layout);
  /// Either row may be empty, and `before` needs only the key. Returns the row that the change removes or replaces, or else an empty text.
  std::string apply(std::string_view before, std::string_view after);
  /// Returns at most `most` different rows that have this key, each with all its copies.
  std::vector<std::string> find(const KeptIndex& index, const std::string& key, std::size_t most = SIZE_MAX);

  /// The table then takes no changes, and its rows are left for retract().
  void remove_all(EventTime time);
  /// Removes about `most` rows.
  void retract(std::size_t most, const Visitor& visit);
  void set_may_differ() { headers_[index_].may_differ = true; }

 private:
  friend class KeptRows;

  struct BuiltIndex {
    KeptIndex index;
    std::set<std::pair<std::uint64_t, Slot>> slots = {};  // by the hash of the key
  };

  bool owns(Slot slot) const;
  std::string key_of(std::string_view row) const;
  std::string_view row_in(Slot slot) const;
  std::uint64_t copies_in(Slot slot) const;
  std::string add(const std::string& key, std::string_view row);
  std::string remove(const std::string& key);
  void note_added(Slot slot);
  void note_removed(Slot slot);

  RowTable& entries_;
  std::vector<KeptHeader>& headers_;
  std::size_t index_;      // among the headers
  std::size_t bytes_ = 0;  // 0 only without rows
  Slot next_retracted_ = 0;
  std::map<std::string, BuiltIndex> indexes_;
};

class KeptRows {
 public:
  /// Declares the state, which must outlive this object. `unlimited_scans` do not count towards kKeptRowsBytes.
  KeptRows(OperatorState& state, std::set<std::string> unlimited_scans);
  KeptRows(const KeptRows&) = delete;
  KeptRows& operator=(const KeptRows&) = delete;

  /// Call it once when the state is restored, before all other functions.
  void start();
  /// Null if the table has no rows or layout yet.
  KeptTable* find(const databases::KeptTableName& name);
  /// Adds the table if necessary, and gives it the layout. Its removed rows must have been retracted.
  KeptTable& open(const databases::KeptTableName& name, const KeptLayout& layout);
  /// Forgets tables without retracting their rows.
  void forget_if(const std::function<bool(const KeptHeader&)>& condition);

  /// A table whose removed rows have not all been retracted, or null. The source must retract them before it reads further.
  KeptTable* retracting();
  /// Asks the reader to stop keeping the largest table, if the tables exceed their limit.
  void report_overflow(databases::KeepingOverflow& overflow) const;
  std::size_t tables_that_may_differ() const;

 private:
  RowTable& entries_;
  std::vector<KeptHeader>& headers_;
  const std::set<std::string> unlimited_scans_;
  std::map<databases::KeptTableName, KeptTable> tables_;
  std::uint32_t last_number_ = 0;
};

}  // namespace weir::rows
