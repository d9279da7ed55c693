// An enum is stored as its number, which changes when a symbol is inserted before it. The schema of an enum that WEIR_ENUM names therefore
// lists its symbols, and a restore matches them by name. The list takes the place of the type's name, which earlier releases ignore:
//
//   enum schema := integer-kind ':' symbol '=' number ('|' symbol '=' number)*
//
// If either schema has no symbols, the numbers are kept.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include <weir/record/record.hpp>
#include <weir/record/schema.hpp>

namespace weir {

/// Converts a column of stored numbers to the numbers that their symbols have now. A value.
struct EnumConversion {
  struct Symbol {
    std::string name;
    std::optional<std::int64_t> number;  // nothing if the symbol was removed
  };

  std::string field;
  Kind from = Kind::Int32;
  Kind to = Kind::Int32;
  std::map<std::int64_t, Symbol> symbols{};  // by stored number
  bool keeps_unnamed = true;                 // whether a number without a symbol, such as a set of flags, still has its meaning

  /// Throws Failure if the column has a value that the new enum lacks.
  std::vector<std::byte> convert(std::span<const std::byte> column) const;
};

/// Empty unless the schema is that of a named enum. The names borrow from the schema.
std::vector<EnumSymbol> symbols_in(const Schema& schema);

/// Returns null if every stored number keeps its meaning. `field` is for messages.
std::shared_ptr<const EnumConversion> enum_conversion(const Schema& reader, const Schema& writer, const std::string& field);

/// Returns a symbol, at any depth of two keys of the same shape, whose number has changed.
std::optional<std::string> renumbered_symbol(const Schema& reader, const Schema& writer);

/// Describes each symbol, at any depth, that counts as renamed, because a new symbol has its number and no symbol has moved.
std::vector<std::string> renamed_symbols(const Schema& reader, const Schema& writer);

/// The schema as releases before 0.22 describe it.
Schema without_symbols(Schema schema);

}  // namespace weir
