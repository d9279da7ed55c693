// Applies staged rows to a table, within a transaction that the caller begins and ends. The folder's README explains the statements.
// A writer is for one parcel, because the table may be altered between transactions. It throws as its connection does.
#pragma once

#include <weir/connectors/refusals.hpp>
#include <weir/mysql/column_literal.hpp>
#include <weir/mysql/staged_rows.hpp>

namespace weir::mysql {

struct TableWriting {
  TablePath table;
  StagedLayout layout;
  ValueRules rules = {};
  Duration session_offset{0};                     // from UTC
  std::vector<std::string> optional_fields = {};  // left out if the table has no such column
};

class TableWriter {
 public:
  /// Throws PermanentFailure if the table lacks a column, a unique index for the key, or transactions.
  TableWriter(Connection& server, TableWriting writing);
  TableWriter(const TableWriter&) = delete;
  TableWriter& operator=(const TableWriter&) = delete;

  /// Runs the INSERT without rows, which finds missing privileges.
  void try_without_rows();
  /// Returns the rows that were left out; see leave_out().
  std::vector<Refusal> write(const Parcel& parcel);
  /// What the user should know about the rows that were written.
  const std::vector<std::string>& warnings() const { return warnings_; }
  bool has_other_unique_indexes() const { return !other_indexes_.empty(); }

 private:
  struct Field {
    std::optional<ColumnLiteral> literal;  // empty: the field is left out
    std::string name;                      // quoted
    bool is_key;

    bool is_written() const { return literal && !literal->column.is_generated; }
  };

  void prepare_upserts();
  std::string upsert_guard() const;
  std::vector<StagedRow> compacted(const std::vector<StagedRow>& rows) const;
  std::optional<RowFault> attempt(std::span<const StagedRow> rows);
  std::optional<RowFault> send(std::span<const StagedRow> rows);
  std::optional<RowFault> append_row(std::string& out, const StagedRow& row) const;
  RowFault fault_of(const ServerError& error) const;
  void check_merged_keys();

  Connection& server_;
  const TableWriting writing_;
  std::vector<Field> fields_;
  std::size_t max_row_bytes_ = 0;
  std::string insert_;        // up to VALUES
  std::string on_duplicate_;  // empty without a key
  std::string delete_;        // up to the conditions
  std::string other_indexes_;
  std::vector<std::string> warnings_;
};

}  // namespace weir::mysql
