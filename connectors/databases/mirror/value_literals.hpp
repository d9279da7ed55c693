// Turns the values of a source into literals for a target, and applies the policy to those that the target cannot store.
#pragma once

#include <set>

#include <weir/connectors/mirror_policy.hpp>
#include <weir/connectors/packed_row.hpp>
#include <weir/connectors/target_database.hpp>

namespace weir::databases {

class ValueLiterals {
 public:
  ValueLiterals(const TargetDialect& dialect, InvalidValues invalid, std::string sink)
      : dialect_(dialect), invalid_(invalid), sink_(std::move(sink)) {}

  /// `table` is for messages. Throws Rejection.
  void append(std::string& out, const std::string& table, const TargetColumn& column, PackedValue value);
  std::string literal(const std::string& table, const TargetColumn& column, PackedValue value);
  /// The same for a column of the key, which cannot be NULL.
  void append_key(std::string& out, const std::string& table, const TargetColumn& column, PackedValue value) const;

 private:
  const TargetDialect& dialect_;
  InvalidValues invalid_;
  std::string sink_;
  std::set<std::string> warned_;  // columns
};

/// Returns false and appends nothing if the column cannot store the value. The column may already have a wider type than the value, so the
/// value is written as the source's ALTER TABLE would convert it.
bool append_value(std::string& out, const TargetDialect& dialect, const TargetColumn& column, std::string_view text);

inline PackedValue backfill_of(const ColumnDefinition& column) {
  return column.backfill ? PackedValue{PackedValue::State::Present, *column.backfill} : PackedValue{};
}

}  // namespace weir::databases
