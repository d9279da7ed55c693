// The root of a statement's plan. It converts the query's changelog to the form that the table's connector accepts:
//
//   query         table                          conversion
//   append-only   any                            none
//   updating      takes only final rows          final_rows()
//   updating      append-only                    rejected
//   updating      has a key of the query         hash partitioning by that key
//   updating      upserts by another key         upserts_of_changes()
#pragma once

#include <memory>

#include <weir/sql/scan.hpp>

namespace weir::sql {

struct ViewLayout;

struct WrittenTable {
  OpenTable table;
  rows::SinkProperties writing;
  rows::Fields fields = {};  // the columns that are not virtual
  ColumnList key = {};       // the primary key, as indexes into `fields`
  bool drops_nulls = false;
  bool prints = false;                        // the sink prints the result of a bare SELECT
  bool is_view = false;                       // a materialized view, whose rows stay in the job's state
  std::optional<Duration> time_to_live = {};  // for the state that materializes upserts by the table's key
  bool overwrites = false;                    // this field and the next are those of WritePlan
  std::vector<rows::Datum> static_partition = {};
};

class Sink final : public Relation {
 public:
  /// The input's columns must correspond to the table's `fields`.
  Sink(const RelationPtr& input, std::shared_ptr<const WrittenTable> table, const Location& location);

  const std::string& name() const { return table_->table.connected.spec().name; }
  const WrittenTable& table() const { return *table_; }
  /// Returns the key by which upserts without retractions are sufficient for the table, if there is one.
  std::optional<ColumnList> upsert_key() const;
  /// For a materialized view: returns how it stores the stream of its input.
  ViewLayout view_layout(const RowStream& rows) const;

  /// Unique for each statement, since two statements that write the same rows must write them twice.
  std::string identity() const override;
  RelationFingerprint fingerprint(const Fingerprinter& plan) const override;
  std::vector<ColumnList> needs(const ColumnList&) const override { return {first_columns(input().width())}; }
  Rebuilt rebuilt(const ColumnList& wanted, const std::vector<Rebuilt>& inputs) const override;
  Description describe() const override;
  RowStream build(GraphBuilder& builder) const override;

 private:
  bool keeps_final_rows() const;
  bool keeps_rows_by_key() const;
  void check_changes() const;
  RowStream in_its_type(GraphBuilder& builder, const RowStream& stream) const;
  RowStream build_view(GraphBuilder& builder) const;
  GraphNode sink_node(const rows::ConnectedTable& table, const rows::WritePlan& plan) const;

  std::shared_ptr<const WrittenTable> table_;  // owned by the statement's sink and its rebuilt copies
};

}  // namespace weir::sql
