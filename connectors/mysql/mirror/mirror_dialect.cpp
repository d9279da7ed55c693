#include <weir/mysql/mirror_dialect.hpp>

#include <algorithm>

#include <weir/base/mapped.hpp>
#include <weir/base/text.hpp>
#include <weir/encoding/ascii.hpp>
#include <weir/mysql/quoting.hpp>

namespace weir::mysql {
namespace {

using databases::TargetColumn;
using databases::TargetName;

constexpr std::uint32_t kWidestPrecision = 65;
constexpr std::uint32_t kWidestScale = 30;
constexpr std::size_t kLongestHexBytes = 64 << 10;  // hexadecimal digits would halve the values that fit into max_allowed_packet

/// A name has up to 64 characters of up to three bytes, and does not end in a space.
std::string fitting_identifier(const std::string& name) {
  std::string kept;
  for (std::size_t at = 0; at < name.size(); ++at) {
    if (static_cast<unsigned char>(name[at]) >= 0xf0) at += 3;
    else kept += name[at];
  }
  const auto characters = std::ranges::count_if(name, [](char byte) { return (byte & 0xc0) != 0x80; });
  return kept == name && characters <= 64 && !name.ends_with(' ') ? name : databases::hashed_name(kept, name);
}

bool is_stored_as_text(const databases::ColumnType& type) {
  using enum databases::TypeKind;
  if (type.kind == Decimal) return type.size > kWidestPrecision || type.scale > std::min(kWidestScale, type.size);
  if (type.kind == Bits) return type.size == 0 || type.size > 64;
  return type.kind == Char || type.kind == String || type.kind == Json || type.kind == Other;
}

/// The most characters of a string in a key. InnoDB indexes 3072 bytes, which the strings that are too long for an equal share divide.
std::uint32_t longest_key_string(const databases::TableDefinition& table) {
  constexpr std::uint32_t kKeyCharacters = 768;
  constexpr std::uint32_t kOtherCharacters = 9;  // 36 bytes hold a value of any other type
  std::uint32_t left = kKeyCharacters;
  std::uint32_t shares = 0;
  for (const std::uint32_t column : table.key) {
    const databases::ColumnType& type = table.columns[column].type;
    if (!is_stored_as_text(type) && type.kind != databases::TypeKind::Binary) left -= kOtherCharacters;
    else if (type.size != 0 && type.size <= kKeyCharacters / table.key.size()) left -= type.size;
    else ++shares;
  }
  return shares == 0 ? kKeyCharacters : left / shares;
}

std::string derived_scalar_type(const databases::ColumnType& type) {
  using enum databases::TypeKind;
  const std::string scale = std::to_string(type.scale);
  const std::string sign = type.kind == Unsigned ? " unsigned" : "";
  switch (type.kind) {
    case Boolean: return "tinyint(1)";
    case Integer:
    case Unsigned: return (type.size <= 16 ? "smallint" : type.size <= 32 ? "int" : "bigint") + sign;
    case Decimal: return type.size == 0 ? "decimal(65,30)" : "decimal(" + std::to_string(type.size) + "," + scale + ")";
    case Float: return type.size == 32 ? "float" : "double";
    case Bits: return "bit(" + std::to_string(type.size) + ")";
    case Date: return "date";
    case Time:
    case Elapsed: return "time(" + scale + ")";
    case Timestamp:
    case Instant: return "datetime(" + scale + ")";  // TIMESTAMP ends in 2038
    default: return "char(36) COLLATE ascii_bin";
  }
}

bool fits_widest_decimal(std::string_view text) {
  if (text.starts_with('-')) text.remove_prefix(1);
  const std::size_t point = std::min(text.find('.'), text.size());
  return point <= kWidestPrecision - kWidestScale && text.find_first_not_of('0', point + 1 + kWidestScale) == std::string_view::npos;
}

/// Whether a declared type is TEXT, BLOB, JSON or spatial, which cannot be a whole key or have a literal default.
bool is_large_object(const std::string& declared, databases::TypeKind kind) {
  const std::string base = declared.substr(0, declared.find_first_of(" ("));
  return base.ends_with("text") || base == "json" || (kind == databases::TypeKind::Binary && !base.ends_with("binary"));
}

class MirrorDialect final : public databases::TargetDialect {
 public:
  MirrorDialect(databases::Product product, std::set<std::string> collations) : product_(product), collations_(std::move(collations)) {}

  std::string quote(std::string_view name) const override { return quote_name(name); }

  TargetName table_name(const databases::TableDefinition& source) const override {
    return {"", fitting_identifier(source.schema.empty() || source.schema == "public" ? source.name : source.schema + "_" + source.name)};
  }

  std::string column_name(const databases::TableDefinition& source, const databases::ColumnDefinition& column) const override {
    const bool is_taken = std::ranges::any_of(source.columns, [&](const databases::ColumnDefinition& other) {
      return other.id < column.id && ascii::lowercase(other.name) == ascii::lowercase(column.name);
    });
    return fitting_identifier(is_taken ? databases::hashed_name(column.name, column.name) : column.name);
  }

  std::string column_type(const databases::TableDefinition& table, std::uint32_t column) const override {
    using enum databases::TypeKind;
    // All VARCHARs of a row share 64 KiB, and the short ones 8 KiB, so only a table's first columns can have that type.
    constexpr std::uint32_t kLongestVarchar = 255;
    constexpr std::uint32_t kMostVarchars = 20;
    const databases::ColumnType& type = table.columns[column].type;
    const bool is_key = std::ranges::count(table.key, column) > 0;
    const std::uint32_t longest = is_key ? longest_key_string(table) : table.columns[column].id <= kMostVarchars ? kLongestVarchar : 0;
    const bool is_portable = table.product != databases::Product::Postgres && type.kind != Uuid && type.kind != Other;
    const bool is_string = type.kind == Char || type.kind == String;
    const bool has_prefix_key =
        is_key && (is_large_object(type.native, type.kind) ||
                   (is_string && type.labels.empty() && type.size > longest && type.collation.starts_with("utf8mb4")));
    if (!type.native.empty() && (table.product == product_ || is_portable) && !has_prefix_key)
      return type.native + (is_string ? collate(type) : "");
    if (type.kind == Binary) return is_key ? "varbinary(" + std::to_string(4 * longest) + ")" : "longblob";
    if (!is_stored_as_text(type)) return derived_scalar_type(type);
    const bool is_short = is_string && type.size != 0 && type.size <= longest;
    return (is_short || is_key ? "varchar(" + std::to_string(is_short ? type.size : longest) + ")" : "longtext") + collate(type);
  }

  bool append_literal(std::string& out, const TargetColumn& column, std::string_view text) const override {
    using enum databases::TypeKind;
    if (!can_store(column, text)) return false;
    switch (kind_in_target(column)) {
      case Boolean: out += text == "t" ? '1' : '0'; break;
      case Integer:
      case Unsigned:
      case Decimal:
      case Float: out += text; break;
      case Bits: out.append("b'").append(text) += '\''; break;
      case Binary: out += text.size() <= kLongestHexBytes ? quote_bytes(text) : "_binary" + quote_text(text); break;
      default: append_quoted_text(out, text);
    }
    return true;
  }

  std::string as_literal(const TargetColumn& column) const override {
    return column.source.kind == databases::TypeKind::Binary ? "CONCAT('X''', HEX(" + column.name + "), '''')"
                                                             : "QUOTE(" + column.name + ")";
  }

  std::string is_identical(const TargetColumn& column, const std::string& literal) const override {
    if (column.declared == "json" && product_ == databases::Product::MySql) return column.name + " = CAST(" + literal + " AS JSON)";
    if (!is_stored_as_text(column.source)) return column.name + " = " + literal;
    return "CAST(CONVERT(" + column.name + " USING utf8mb4) AS BINARY) = " + literal;
  }

  std::string delete_one(const std::string& table, const std::string& condition) const override {
    return "DELETE FROM " + table + " WHERE " + condition + " LIMIT 1";
  }

  std::string on_conflict(const std::vector<std::string>& /*key*/, const std::vector<std::string>& columns) const override {
    return " ON DUPLICATE KEY UPDATE " +
           joined(mapped(columns, [](const std::string& name) { return name + " = VALUES(" + name + ")"; }), ", ");
  }

  std::string merge(const std::string& into, const std::string& from, const std::vector<std::string>& key,
                    const std::vector<std::string>& columns) const override {
    const std::string list = joined(columns, ", ");
    return "INSERT INTO " + into + " (" + list + ") SELECT " + list + " FROM " + from + on_conflict(key, columns);
  }

  databases::Statements create_table(const TargetName& table, const std::string& elements) const override {
    return {"CREATE TABLE " + quoted(table) + " (" + elements + ") ENGINE = InnoDB ROW_FORMAT = DYNAMIC COMMENT = '" +
            databases::hashed_name("weir_mirror", table.name) + "'"};
  }

  databases::Statements rename_table(const TargetName& from, const TargetName& to) const override {
    return {"RENAME TABLE " + quoted(from) + " TO " + quoted(to)};
  }

  databases::Statements add_column(const std::string& table, const TargetColumn& column, const std::string& backfill) const override {
    if (backfill == "NULL" || !is_large_object(column.declared, column.source.kind))
      return TargetDialect::add_column(table, column, backfill);
    return {TargetDialect::add_column(table, column, "NULL").front(), "UPDATE " + table + " SET " + column.name + " = " + backfill};
  }

  /// A key column stays NOT NULL, and the session's explicit_defaults_for_timestamp keeps the others nullable.
  std::string change_type(const std::string& table, const TargetColumn& column) const override {
    return "ALTER TABLE " + table + " MODIFY COLUMN " + column.name + " " + column.declared;
  }

  std::string index_part(const TargetColumn& column) const override {
    constexpr std::uint32_t kPrefixCharacters = 100;  // seven such columns fit into an index
    const bool is_long = column.declared.starts_with("var") && column.source.size > kPrefixCharacters;
    return column.name +
           (is_long || is_large_object(column.declared, column.source.kind) ? "(" + std::to_string(kPrefixCharacters) + ")" : "");
  }

  databases::Statements drop_key(const std::string& table, const std::vector<TargetColumn>& key) const override {
    std::string statement = "ALTER TABLE " + table + " DROP PRIMARY KEY";
    for (const TargetColumn& column : key) statement += ", MODIFY COLUMN " + column.name + " " + column.declared + " NULL";
    return {statement};
  }

 private:
  static databases::TypeKind kind_in_target(const TargetColumn& column) {
    return is_stored_as_text(column.source) && !column.declared.starts_with("decimal") ? databases::TypeKind::String : column.source.kind;
  }

  static bool can_store(const TargetColumn& column, std::string_view text) {
    using enum databases::TypeKind;
    switch (kind_in_target(column)) {
      case Integer:
      case Unsigned:
      case Float: return databases::is_plain_number(text);
      case Decimal: return databases::is_plain_number(text) && (column.source.size != 0 || fits_widest_decimal(text));
      case Bits: return text.find_first_not_of("01") == std::string_view::npos;
      case Date:
      case Timestamp:
      case Instant: return text.find('-') == 4 && !text.ends_with("BC");
      default: return !text.empty() || !column.declared.starts_with("enum") || std::ranges::count(column.source.labels, "") > 0;
    }
  }

  /// Without the source's collation, only a binary one that counts trailing spaces keeps all distinct keys distinct.
  std::string collate(const databases::ColumnType& type) const {
    if (collations_.contains(type.collation)) return " COLLATE " + type.collation;
    return product_ == databases::Product::MariaDb ? " COLLATE utf8mb4_nopad_bin" : " COLLATE utf8mb4_0900_bin";
  }

  const databases::Product product_;
  const std::set<std::string> collations_;
};

}  // namespace

std::unique_ptr<databases::TargetDialect> make_mirror_dialect(databases::Product product, std::set<std::string> collations) {
  return std::make_unique<MirrorDialect>(product, std::move(collations));
}

}  // namespace weir::mysql
