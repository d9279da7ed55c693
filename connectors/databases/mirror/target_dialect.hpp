// The names, types, literals and statements in which the target databases of a mirror differ. The functions contact no server. Tables and
// columns that they take as strings are already quoted.
#pragma once

#include <weir/connectors/table_definition.hpp>

namespace weir::databases {

struct TargetName {
  std::string schema;  // empty in MySQL
  std::string name;

  friend auto operator<=>(const TargetName&, const TargetName&) = default;
};

/// A column of a target table.
struct TargetColumn {
  std::string name;      // quoted
  std::string declared;  // its type in the target
  ColumnType source;
};

using Statements = std::vector<std::string>;

class TargetDialect {
 public:
  virtual ~TargetDialect() = default;

  virtual std::string quote(std::string_view name) const = 0;
  virtual TargetName table_name(const TableDefinition& source) const = 0;
  /// A valid name, which differs from those of the other columns.
  virtual std::string column_name(const TableDefinition& source, const ColumnDefinition& column) const = 0;
  virtual std::string column_type(const TableDefinition& table, std::uint32_t column) const = 0;

  /// Returns false and appends nothing if the column cannot store the value exactly.
  virtual bool append_literal(std::string& out, const TargetColumn& column, std::string_view text) const = 0;
  /// An expression that returns the column's value as a literal.
  virtual std::string as_literal(const TargetColumn& column) const = 0;
  /// A condition that distinguishes all values, even those that the type or collation considers equal.
  virtual std::string is_identical(const TargetColumn& column, const std::string& literal) const = 0;
  virtual std::string delete_one(const std::string& table, const std::string& condition) const = 0;
  /// The clause that makes an INSERT an upsert.
  virtual std::string on_conflict(const std::vector<std::string>& key, const std::vector<std::string>& columns) const = 0;

  /// Adds the rows of `from` to `into`, and updates those whose keys it has already. It leaves equal rows alone.
  virtual std::string merge(const std::string& into, const std::string& from, const std::vector<std::string>& key,
                            const std::vector<std::string>& columns) const = 0;

  /// Where DDL is not transactional, repeating one of these statements at once must be harmless or fail.
  virtual Statements create_table(const TargetName& table, const std::string& elements) const = 0;
  virtual Statements rename_table(const TargetName& from, const TargetName& to) const = 0;
  virtual Statements add_column(const std::string& table, const TargetColumn& column, const std::string& backfill) const;
  /// These two keep the views on the column working, as far as the server allows.
  virtual std::string change_type(const std::string& table, const TargetColumn& column) const = 0;
  virtual std::string drop_column(const std::string& table, const std::string& column) const;
  /// The column in the list of CREATE INDEX.
  virtual std::string index_part(const TargetColumn& column) const { return column.name; }
  /// Also makes the key's columns nullable.
  virtual Statements drop_key(const std::string& table, const std::vector<TargetColumn>& key) const = 0;

  std::string quoted(const TargetName& table) const { return (table.schema.empty() ? "" : quote(table.schema) + ".") + quote(table.name); }
  TargetColumn column_of(const TableDefinition& table, std::uint32_t column) const {
    return {quote(table.columns[column].name), column_type(table, column), table.columns[column].type};
  }
};

/// The beginning of `name` and a hash of `identity`, in at most 63 bytes, which every target accepts.
std::string hashed_name(std::string_view name, std::string_view identity);

/// Whether a text is a finite number, and so needs no quotes in SQL and JSON.
bool is_plain_number(std::string_view text);

}  // namespace weir::databases
