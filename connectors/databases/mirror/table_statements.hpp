// Turns the row changes of one table, under one definition, into statements. Of consecutive changes of a key, only the last is written.
#pragma once

#include <unordered_map>

#include <weir/connectors/table_ddl.hpp>

namespace weir::databases {

/// Borrows its packed rows.
struct RowChange {
  DatabaseAction action = DatabaseAction::Insert;
  bool skips_cascades = false;
  std::string_view before = {};
  std::string_view after = {};
};

class TableStatements {
 public:
  /// Appends the statements to `out`, each with a semicolon. The table must not change while this exists.
  TableStatements(const MirrorTarget& target, const TargetTable& table, std::string& out);

  void add(const RowChange& change);
  void flush();

  const std::string& quoted_name() const { return name_; }
  /// By its name in the source, in any case. Null if the target has dropped it.
  const TargetColumn* find(const std::string& column) const;
  /// The present values of a row as literals, by the source's column names in lowercase. Omits those that have no literal.
  std::map<std::string, std::string> literals_of(std::string_view row);

 private:
  using Values = std::vector<PackedValue>;
  struct Field {
    TargetColumn column;
    std::uint32_t place;  // in the source's rows
    bool is_key = false;
  };
  struct Pending {
    std::string key;
    std::string values;  // empty if the row is deleted
  };

  void read(std::string_view row, Values& values) const;
  std::string list_of(const std::vector<Field>& fields, const Values& values);
  void put(const std::string& key, std::string values);
  void update_in_place(const std::string& key);
  void delete_one();

  const MirrorTarget& target_;
  const TableDefinition& source_;
  std::string& out_;
  std::string name_;
  std::vector<Field> fields_;
  std::vector<Field> key_;
  std::string key_names_;
  std::string insert_;
  std::string backfills_;    // the values of the columns that were added after this definition
  std::string on_conflict_;  // if this is empty, changed rows are deleted and inserted

  Values before_;
  Values after_;
  std::vector<Pending> pending_;
  std::unordered_map<std::string, std::size_t> places_;  // in `pending_`, by key
  std::size_t pending_bytes_ = 0;
};

}  // namespace weir::databases
