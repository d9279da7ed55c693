// The net changes of one mirrored table since its last commit. Changes by key become upserts without reading the table. It is read only for
// values that the source's log omits, for cascades, and to rewrite a table without a key that loses rows. One thread.
#pragma once

#include <set>
#include <unordered_map>

#include <weir/lake/mirror_table.hpp>

namespace weir::lake {

/// The values of the source's columns. A row without values stands for no row.
struct MirrorRow {
  std::vector<Scalar> values = {};
  std::vector<std::uint32_t> absent = {};  // the columns that the log omits

  bool exists() const { return !values.empty(); }
  std::string packed(const std::vector<std::uint32_t>& columns) const;
};

struct MirrorChange {
  ChangePosition position;
  MirrorRow before;
  MirrorRow after;
};

class TableChanges {
 public:
  /// The table must have a source, and outlive this object. `sink` is the name for warnings.
  TableChanges(MirrorTable& table, InvalidValues invalid_values, std::string sink);

  MirrorTable& table() const { return table_; }
  const databases::TableDefinition& source() const { return source_; }

  /// Converts a packed row of the source, which may be empty.
  MirrorRow row_of(std::string_view packed);
  void add(const MirrorChange& change);
  /// Returns the rows, as of the last add(), whose packed values in these columns are among `wanted`.
  std::vector<MirrorRow> rows_with(const std::vector<std::uint32_t>& columns, const std::set<std::string>& wanted);
  void commit();
  /// The uncommitted changes, which must have no absent values.
  std::string packed() const;
  /// Commits such changes, unless the table has them.
  void recover(std::string_view packed);

  /// These two commit at once, and need all changes to be committed. Afterwards the table is empty, or has the rows of `from`, which may
  /// be the table itself. Columns that `before` lacks get their backfill.
  void clear(const ChangePosition& position);
  void refill(MirrorTable& from, const databases::TableDefinition& before, const ChangePosition& position);

 private:
  struct Pending {
    std::string row;         // packed scalars
    std::int64_t count = 0;  // with a key, 1 or -1; without, the number of copies that are added or removed
    std::vector<std::uint32_t> absent = {};
    std::string origin = {};  // the key of the committed row that has the absent values
  };

  Scalar value_of(std::string_view text, std::size_t column);
  MirrorRow row_at(const ParquetColumn& rows, std::size_t row, const std::vector<std::uint32_t>& columns) const;
  std::vector<MirrorRow> committed_rows(const std::vector<std::uint32_t>& columns, const std::set<std::string>& wanted);
  void add_by_key(const MirrorRow& before, MirrorRow after);
  void fill_absent_values();
  bool has_only_new_keys();
  FileSet write_remaining_rows();
  FileSet write_pending_rows();

  MirrorTable& table_;
  const databases::TableDefinition source_;
  const InvalidValues invalid_values_;
  const std::string sink_;
  TableField columns_;               // the table's fields for the source's columns
  std::vector<std::size_t> places_;  // their positions in the table
  std::vector<std::uint32_t> all_;   // 0, 1, 2, ...
  std::set<std::size_t> warned_;

  std::unordered_map<std::string, Pending> pending_;  // by the packed key, or else by the whole row
  Markers positions_;
  std::optional<std::vector<Scalar>> highest_key_;  // known if this object has written all rows of the table
};

}  // namespace weir::lake
