// The root of a statement's plan: rows that go into a table, in the form that its connector takes.
//
//   the rows        the table                      in between
//   append          any                            nothing
//   change          wants only the final rows      final_rows()
//   change          only appends                   refused
//   change          has a key that is theirs       dealt by that key
//   change          upserts by another key         upserts_of_changes()
#pragma once

#include <memory>

#include <weir/sql/scan.hpp>

namespace weir::sql {

struct WrittenTable {
  OpenTable table;
  rows::WriteFacts writing;
  rows::Fields fields = {};  // the columns that are not virtual
  ColumnList key = {};       // the primary key, among those
  bool drops_nulls = false;
  bool prints = false;                        // it stands for a bare SELECT
  bool is_view = false;                       // a materialized one, whose rows stay in the job
  std::optional<Duration> time_to_live = {};  // of the rows that are kept by its key
};

class Sink final : public Relation {
 public:
  /// The input has the values of the table's `fields`.
  Sink(const RelationPtr& input, std::shared_ptr<const WrittenTable> table, const Place& place);

  const std::string& name() const { return table_->table.connected.spec().name; }
  const WrittenTable& table() const { return *table_; }
  /// The key by which the newest rows are all that the table needs, if there is one.
  std::optional<ColumnList> upsert_key() const;

  /// Two statements that write the same rows write them twice.
  std::string identity() const override;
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

  std::shared_ptr<const WrittenTable> table_;  // owned by the statement's sink and its rebuilt copies
};

}  // namespace weir::sql
