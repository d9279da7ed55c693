// The rows of a table as its connector reads them, with event times if it has a watermark. Binding a table gives a Calc over a Scan: the
// Calc has the table's columns, computed ones too, and the Scan offers each stored column and each field within its ROWs as a column
// of its own, so that pruning columns also prunes fields.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <weir/sql/catalog.hpp>
#include <weir/sql/relation.hpp>
#include <weir/tables/table_connector.hpp>

namespace weir::sql {

/// A table with its connector, for reading or for writing.
struct OpenTable {
  CatalogEntryPtr entry;
  std::vector<syntax::Option> options;  // with those of hints
  rows::ConnectedTable connected;

  /// Throws the error as an SqlError at the option or the column that it is about, or else at `otherwise`.
  [[noreturn]] void fail(const rows::TableError& error, const Place& otherwise) const;
};

/// The same for a table that could not be opened.
[[noreturn]] void fail_table(const CatalogEntry& table, const std::vector<syntax::Option>& options, const rows::TableError& error,
                             const Place& otherwise);

/// What all scans of a table have in common.
struct ScannedTable {
  /// WATERMARK FOR, over the columns of `paths`.
  struct Watermark {
    std::string name;
    Expression time;
    Expression value;
    Duration step;
  };

  OpenTable table;
  rows::ReadFacts reading;
  std::vector<rows::FieldPath> paths = {};  // each stored column in order, then the fields within ROWs
  rows::Fields fields = {};                 // for each of those, as it is read
  std::optional<Watermark> watermark = {};
  bool punctual = false;
  double rows_per_second = 0;  // as in a ReadPlan
  std::string identity = {};
  std::optional<Duration> time_to_live = {};  // of the newest rows of a table of upserts
  bool batch = false;                         // the runtime mode
};

/// Which of `paths` a field of a ROW is, such as `a.b.c`, where column i is the path numbers[i]; kNoColumn for any other value.
std::uint32_t number_of_field(const ScannedTable& table, const Expression& value, const ColumnList& numbers);

/// Such a table ends, but may be silent for any time before.
bool reads_standard_input(const ScannedTable& table);

class Scan final : public Relation {
 public:
  struct Spec {
    std::shared_ptr<const ScannedTable> table;  // owned by its scans
    /// Numbers of `paths`, ascending; the number of paths stands for the event time, where that is computed.
    ColumnList columns;
    Expressions promised = {};  // over `paths`: conditions that every reader applies, so the connector may
    bool as_upserts = false;
    bool timed = true;           // false where no reader looks at the watermark
    Duration watermark_grid{0};  // see RowEventTimeSpec
    bool compacted = false;      // a changelog in batch mode: only the rows that remain are emitted, at its end
  };

  Scan(Spec spec, const Place& place);

  const ScannedTable& table() const { return *spec_.table; }
  const Spec& spec() const { return spec_; }
  /// What a column is in the table; null for an event time that is computed.
  const rows::FieldPath* path_of(std::uint32_t column) const;
  /// With its own columns in the place of the fields of ROWs.
  Expression with_fields_as_columns(const Expression& expression) const;
  /// The same rows for readers that all apply these conjuncts; null if the connector has no use for them.
  RelationPtr promising(const Expressions& conjuncts) const;

  std::string identity() const override;
  std::vector<ColumnList> needs(const ColumnList&) const override { return {}; }
  Rebuilt rebuilt(const ColumnList& wanted, const std::vector<Rebuilt>& inputs) const override;
  RelationPtr as_upserts(const ColumnList& key) const override;
  Description describe() const override;
  RowStream build(GraphBuilder& builder) const override;

 private:
  bool normalises() const;
  ColumnList paths_to_read() const;

  Spec spec_;
};

/// Whether the connector says that no two rows have the same value in this column, NULL aside. Looks through Calcs at a Scan.
bool is_unique_but_for_null(const Relation& relation, std::uint32_t column);

}  // namespace weir::sql
