// Applies staged rows to a table, within a transaction that someone else begins and ends. Rows go by COPY: into the table itself, or into
// a temporary one from which they are merged.
//
//   rows := (field ("\t" field)* gone? "\n")*      fields in the text format of COPY, as column_text() has them
//   gone := "\t" ("t" | "f")                       if the layout has a key: whether the row is to be deleted
#pragma once

#include <map>

#include <weir/connectors/refusals.hpp>
#include <weir/postgres/table_columns.hpp>

namespace weir::postgres {

/// How rows were staged. Savepoints hold it, as JSON.
struct RowLayout {
  std::vector<FieldShape> fields;
  std::vector<std::string> key;
};
WEIR_LAZY_RECORD(RowLayout, fields, key);

std::string layout_text(const RowLayout& layout);
RowLayout layout_in(const std::string& text);

/// The first of the rows as a JSON object with the text of each column. A row to be deleted has "weir_deleted": true.
std::string describe_row(std::string_view rows, const RowLayout& layout);

/// Whether a statement was refused for the rows that it had, and not for a table, a right or a function that is missing.
bool is_fault_of_rows(const ServerRefusal& refusal);

struct TableWriting {
  std::string table;
  std::vector<std::string> key;  // empty: rows are appended
  RowLayout layout;
  TableColumns found;
  std::vector<std::string> left_out = {};  // fields whose values are not written

  std::string temporary = "weir_staged";  // the name of its temporary table, unique in the transaction
  bool defers_deletes = false;            // until apply_deletes(), because rows of other tables may still refer to the deleted ones
};

/// For one transaction. Throws as its connection does.
class TableWriter {
 public:
  /// Throws PermanentFailure when a field does not fit its column.
  TableWriter(Connection& server, TableWriting writing);

  /// Runs the statements without rows, which finds missing columns, rights and indexes.
  void try_without_rows();
  /// Returns the rows that were left out; see leave_out().
  std::vector<Refusal> write(const Parcel& parcel);
  /// Applies the deletes that were deferred, if any.
  void apply_deletes();

 private:
  struct Field {
    FieldShape shape;
    TableColumn column;
    bool is_key = false;
    bool is_sent = true;
    bool is_converted = false;
  };

  /// In the text format of COPY.
  struct CopyData {
    std::string rows;
    std::string keys;  // of the rows to be deleted
  };

  void append_row(CopyData& data, std::string_view line, std::size_t number) const;
  void append_fields(std::string& out, std::string_view line, bool only_key) const;
  std::string create_statement() const;
  std::string staged() const { return "pg_temp." + writing_.temporary; }
  std::string last_rows(const std::string& condition) const;
  std::string same_key() const;
  std::string merge_statements() const;
  std::string upsert_statement(const std::string& last) const;
  std::string insert_from() const;
  void prepare_deferred_deletes();
  std::vector<std::string> names(const std::function<bool(const Field&)>& wanted) const;
  std::optional<ServerRefusal> attempt(std::string_view rows, std::string_view keys);
  std::optional<ServerRefusal> attempt(std::string_view rows, std::string_view keys, const std::string& merge);
  RowFault fault_of(const ServerRefusal& refusal);
  std::string constrained_columns(const ServerRefusal& refusal);

  Connection& server_;
  const TableWriting writing_;
  std::vector<Field> fields_;
  bool direct_ = false;      // no temporary table is needed
  bool is_verbatim_ = true;  // all fields are sent as they were staged
  std::string copy_;
  std::string copy_keys_;
  std::string merge_;
  std::string deferring_merge_;  // these two are empty unless deletes are deferred
  std::string deferred_deletes_;
  bool used_ = false;                               // the temporary table may have rows
  std::map<std::string, std::string> constraints_;  // their columns, by table and name
};

}  // namespace weir::postgres
