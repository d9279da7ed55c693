#include <weir/record/enum_schema.hpp>

#include <algorithm>
#include <charconv>
#include <cstring>

#include <weir/record/codec.hpp>

namespace weir {
namespace {

/// The symbols of an enum in the code and in a checkpoint. Borrows both schemas.
struct EnumVersions {
  EnumVersions(const Schema& reader, const Schema& writer) : current(symbols_in(reader)), stored(symbols_in(writer)) {
    for (const EnumSymbol& symbol : stored) {
      const EnumSymbol* const same = named(current, symbol.name);
      if (!moved && same != nullptr && same->number != symbol.number) moved = symbol.name;
    }
  }

  static const EnumSymbol* named(const std::vector<EnumSymbol>& symbols, std::string_view name) {
    const auto found = std::ranges::find(symbols, name, &EnumSymbol::name);
    return found == symbols.end() ? nullptr : &*found;
  }

  /// Returns null if the stored symbol was removed.
  const EnumSymbol* successor_of(const EnumSymbol& symbol) const {
    if (const EnumSymbol* const same = named(current, symbol.name)) return same;
    const auto renamed = std::ranges::find(current, symbol.number, &EnumSymbol::number);
    return moved || renamed == current.end() ? nullptr : &*renamed;
  }

  std::vector<EnumSymbol> current;
  std::vector<EnumSymbol> stored;
  std::optional<std::string> moved;  // the first symbol whose number has changed
};

void add_renamed_symbols(const Schema& reader, const Schema& writer, std::vector<std::string>& found) {
  if (reader.kind == Kind::Optional && writer.kind != Kind::Optional) return add_renamed_symbols(reader.fields[0].second, writer, found);
  for (std::size_t i = 0; i < reader.fields.size(); ++i) {
    for (std::size_t j = 0; j < writer.fields.size(); ++j) {
      const bool is_same_field = reader.kind == Kind::Record ? reader.fields[i].first == writer.fields[j].first : i == j;
      if (is_same_field) add_renamed_symbols(reader.fields[i].second, writer.fields[j].second, found);
    }
  }
  const EnumVersions versions(reader, writer);
  for (const EnumSymbol& symbol : versions.stored) {
    const EnumSymbol* const successor = versions.successor_of(symbol);
    if (successor == nullptr || successor->name == symbol.name) continue;
    std::string text = "the stored enum symbol " + std::string(symbol.name) + " is read as " + std::string(successor->name);
    text += ", which now has its number";
    if (std::ranges::find(found, text) == found.end()) found.push_back(std::move(text));
  }
}

}  // namespace

std::vector<EnumSymbol> symbols_in(const Schema& schema) {
  std::vector<EnumSymbol> symbols;
  if (!has_column(schema.kind)) return symbols;
  for (std::string_view rest = schema.name; !rest.empty();) {
    const std::string_view item = rest.substr(0, rest.find('|'));
    rest.remove_prefix(std::min(rest.size(), item.size() + 1));
    const std::size_t equals = item.find('=');
    if (equals == std::string_view::npos) return {};
    symbols.push_back({item.substr(0, equals)});
    std::from_chars(item.data() + equals + 1, item.data() + item.size(), symbols.back().number);
  }
  return symbols;
}

Schema detail::enum_schema(Kind kind, std::span<const EnumSymbol> symbols) {
  Schema schema{kind, {}, {}};
  for (const EnumSymbol& symbol : symbols) {
    if (!schema.name.empty()) schema.name += '|';
    schema.name.append(symbol.name).append("=").append(std::to_string(symbol.number));
  }
  return schema;
}

std::vector<std::byte> EnumConversion::convert(std::span<const std::byte> column) const {
  const std::size_t stored_width = width_of(from);
  const std::size_t width = width_of(to);
  const bool has_sign = from >= Kind::Int8 && from <= Kind::Int64;
  std::vector<std::byte> converted(column.size() / stored_width * width);
  for (std::size_t i = 0; i < column.size() / stored_width; ++i) {
    const auto entry = column.subspan(i * stored_width, stored_width);
    std::int64_t number = has_sign && entry.back() >= std::byte{0x80} ? -1 : 0;  // sign extension of a little-endian number
    std::memcpy(&number, entry.data(), stored_width);
    if (const auto found = symbols.find(number); found != symbols.end()) {
      const Symbol& symbol = found->second;
      if (!symbol.number)
        throw Failure("field '" + field + "' was stored with a symbol that its enum no longer has; keep the symbol " + symbol.name);
      number = *symbol.number;
    } else if (!keeps_unnamed && (number != 0 || std::ranges::any_of(symbols, [](const auto& each) { return each.second.number == 0; }))) {
      throw Failure("field '" + field + "' was stored with a number that WEIR_ENUM did not name, and the symbols of its enum have " +
                    "other numbers now; keep their numbers. The stored number is " + std::to_string(number));
    }
    std::memcpy(converted.data() + (i * width), &number, width);
  }
  return converted;
}

std::shared_ptr<const EnumConversion> enum_conversion(const Schema& reader, const Schema& writer, const std::string& field) {
  if (reader.name == writer.name || reader.kind > Kind::UInt64 || writer.kind > Kind::UInt64) return nullptr;
  const EnumVersions versions(reader, writer);
  if (versions.current.empty()) return nullptr;
  EnumConversion conversion{.field = field, .from = writer.kind, .to = reader.kind, .keeps_unnamed = !versions.moved};
  for (const EnumSymbol& symbol : versions.stored) {
    EnumConversion::Symbol& target = conversion.symbols[symbol.number];
    if (target.number) continue;  // an alias of an earlier symbol
    target.name = symbol.name;
    if (const EnumSymbol* const successor = versions.successor_of(symbol)) target.number = successor->number;
  }
  if (std::ranges::all_of(conversion.symbols, [](const auto& each) { return each.second.number == each.first; })) return nullptr;
  return std::make_shared<const EnumConversion>(std::move(conversion));
}

std::optional<std::string> renumbered_symbol(const Schema& reader, const Schema& writer) {
  for (std::size_t i = 0; i < std::min(reader.fields.size(), writer.fields.size()); ++i) {
    if (auto symbol = renumbered_symbol(reader.fields[i].second, writer.fields[i].second)) return symbol;
  }
  return reader.name == writer.name ? std::nullopt : EnumVersions(reader, writer).moved;
}

std::vector<std::string> renamed_symbols(const Schema& reader, const Schema& writer) {
  std::vector<std::string> found;
  add_renamed_symbols(reader, writer, found);
  return found;
}

Schema without_symbols(Schema schema) {
  if (!symbols_in(schema).empty()) schema.name.clear();
  for (auto& [name, field] : schema.fields) field = without_symbols(std::move(field));
  return schema;
}

}  // namespace weir
