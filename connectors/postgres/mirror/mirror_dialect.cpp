#include <weir/postgres/mirror_dialect.hpp>

#include <algorithm>
#include <chrono>

#include <weir/base/hex.hpp>
#include <weir/base/parse_whole.hpp>
#include <weir/base/text.hpp>
#include <weir/encoding/utf8.hpp>
#include <weir/postgres/connection.hpp>
#include <weir/postgres/dependent_views.hpp>

namespace weir::postgres {
namespace {

using databases::TargetColumn;
using databases::TargetName;

/// The server would truncate a longer name.
std::string fitting_identifier(const std::string& name) { return name.size() <= 63 ? name : databases::hashed_name(name, name); }

/// Spelled as format_type() does, so that it can be compared with the type of an existing column.
std::string derived_column_type(const databases::ColumnType& type) {
  using enum databases::TypeKind;
  constexpr std::uint32_t kLongestVarchar = 16383;  // characters; in MySQL, longer types are TEXT
  const std::string size = std::to_string(type.size);
  const std::string scale = std::to_string(type.scale);
  const std::uint32_t bits = type.size + (type.kind == Unsigned ? 1 : 0);
  switch (type.kind) {
    case Boolean: return "boolean";
    case Integer:
    case Unsigned: return bits <= 16 ? "smallint" : bits <= 32 ? "integer" : bits <= 64 ? "bigint" : "numeric(20,0)";
    case Decimal: return type.size == 0 ? "numeric" : "numeric(" + size + "," + scale + ")";
    case Float: return type.size == 32 ? "real" : "double precision";
    case Char:
    case String: return type.size == 0 || type.size > kLongestVarchar || !type.labels.empty() ? "text" : "character varying(" + size + ")";
    case Binary: return "bytea";
    case Bits: return "bit(" + size + ")";
    case Date: return "date";
    case Time: return "time(" + scale + ") without time zone";
    case Elapsed: return "interval";
    case Timestamp: return "timestamp(" + scale + ") without time zone";
    case Instant: return "timestamp(" + scale + ") with time zone";
    case Json: return "json";  // jsonb rejects \u0000
    case Uuid: return "uuid";
    case Other: break;
  }
  return "text";
}

/// MySQL can store 2024-00-00 and 2024-02-31.
bool is_impossible_date(std::string_view text) {
  if (text.size() < 10 || text[4] != '-' || text.ends_with("BC")) return false;
  const auto part = [&](std::size_t at, std::size_t size) { return parse_whole<std::uint16_t>(text.substr(at, size)).value_or(0); };
  return part(0, 4) == 0 || !(std::chrono::year(part(0, 4)) / part(5, 2) / part(8, 2)).ok();
}

class MirrorDialect final : public databases::TargetDialect {
 public:
  std::string quote(std::string_view name) const override { return quote_name(name); }

  TargetName table_name(const databases::TableDefinition& source) const override {
    return {source.schema.empty() ? "public" : source.schema, fitting_identifier(source.name)};
  }

  std::string column_name(const databases::TableDefinition& /*source*/, const databases::ColumnDefinition& column) const override {
    constexpr std::array<std::string_view, 6> kSystemColumns{"tableoid", "xmin", "xmax", "cmin", "cmax", "ctid"};
    const bool is_reserved = std::ranges::count(kSystemColumns, column.name) > 0;
    return is_reserved ? databases::hashed_name(column.name, column.name) : fitting_identifier(column.name);
  }

  std::string column_type(const databases::TableDefinition& table, std::uint32_t column) const override {
    const databases::ColumnType& type = table.columns[column].type;
    return table.product == databases::Product::Postgres && !type.native.empty() ? type.native : derived_column_type(type);
  }

  /// The transaction's time zone is UTC.
  bool append_literal(std::string& out, const TargetColumn& column, std::string_view text) const override {
    using enum databases::TypeKind;
    const databases::TypeKind kind = column.source.kind;
    const bool has_date = kind == Date || kind == Timestamp || kind == Instant;
    if (kind == Binary) out.append(R"(E'\\x)").append(hex_text(text)) += '\'';
    else if (has_date && text.find_first_not_of("0-:. ") == std::string_view::npos) out += "'-infinity'";
    else if (has_date ? is_impossible_date(text) : text.find('\0') != std::string_view::npos || !is_utf8(text)) return false;
    else out += quote_text(text);
    return true;
  }

  std::string as_literal(const TargetColumn& column) const override { return "quote_nullable(" + column.name + ")"; }

  /// Some types, such as json, have no equality operator. Integers are compared directly, so that an index can be used.
  std::string is_identical(const TargetColumn& column, const std::string& literal) const override {
    if (column.source.kind == databases::TypeKind::Integer) return column.name + " = " + literal;
    return column.name + "::text = CAST(" + literal + " AS " + column.declared + ")::text";
  }

  std::string delete_one(const std::string& table, const std::string& condition) const override {
    return "DELETE FROM " + table + " WHERE (tableoid, ctid) = (SELECT tableoid, ctid FROM " + table + " WHERE " + condition + " LIMIT 1)";
  }

  std::string on_conflict(const std::vector<std::string>& key, const std::vector<std::string>& columns) const override {
    return " ON CONFLICT (" + joined(key, ", ") + ") DO UPDATE SET " +
           comma_list(columns, [](const std::string& name) { return name + " = excluded." + name; });
  }

  std::string merge(const std::string& into, const std::string& from, const std::vector<std::string>& key,
                    const std::vector<std::string>& columns) const override {
    const auto row_of = [](const char* table, const std::vector<std::string>& names) {
      return "ROW(" + comma_list(names, [&](const std::string& name) { return table + ("." + name); }) + ")";
    };
    const std::string list = joined(columns, ", ");
    return "INSERT INTO " + into + " (" + list + ") SELECT " + list + " FROM " + from + " n WHERE NOT EXISTS (SELECT FROM " + into +
           " o WHERE " + row_of("o", key) + " = " + row_of("n", key) + " AND " + row_of("o", columns) + "::text = " + row_of("n", columns) +
           "::text)" + on_conflict(key, columns);
  }

  databases::Statements create_table(const TargetName& table, const std::string& elements) const override {
    return {create_schema(table.schema), "CREATE TABLE " + quoted(table) + " (" + elements + ")"};
  }

  databases::Statements rename_table(const TargetName& from, const TargetName& to) const override {
    const auto renaming = [&](const TargetName& table, const std::string& name) {
      return "ALTER TABLE " + quoted(table) + " RENAME TO " + quote(name);
    };
    if (from.schema == to.schema) return {renaming(from, to.name)};
    const std::string moving = "weir_mirror_moving";  // either name may be taken in the other schema
    // The index of the key moves too, and has kept the name that the table had when it was created.
    const std::string key_renaming =
        "DO " + quote_text(
                    "DECLARE key regclass; BEGIN FOR key IN SELECT indexrelid FROM pg_index WHERE "
                    "indisprimary AND indrelid = " +
                    quote_text(quoted(from)) +
                    "::regclass LOOP IF key::text !~ ('weir_key_' || key::oid) THEN "
                    "EXECUTE format('ALTER INDEX %s RENAME TO weir_key_%s', key, key::oid); END IF; END LOOP; END");
    return {create_schema(to.schema), key_renaming, renaming(from, moving),
            "ALTER TABLE " + quoted({from.schema, moving}) + " SET SCHEMA " + quote(to.schema), renaming({to.schema, moving}, to.name)};
  }

  std::string change_type(const std::string& table, const TargetColumn& column) const override {
    // Not every type has a cast to every other, but the table is empty unless the change is a widening, which has one.
    const auto alteration = [&](const std::string& value) {
      return "ALTER TABLE " + table + " ALTER COLUMN " + column.name + " TYPE " + column.declared + " USING " + value +
             "::" + column.declared;
    };
    return with_recreated_views(table, "DO " + quote_text("BEGIN " + alteration(column.name) + "; EXCEPTION WHEN cannot_coerce THEN " +
                                                          alteration(column.name + "::text") + "; END"));
  }

  std::string drop_column(const std::string& table, const std::string& column) const override {
    const std::string now = std::to_string(std::chrono::system_clock::now().time_since_epoch().count());
    return drop_unless_viewed(table, column, quote(databases::hashed_name("weir_dropped", column + now)));
  }

  databases::Statements drop_key(const std::string& table, const std::vector<TargetColumn>& key) const override {
    const std::string name =
        "(SELECT quote_ident(conname) FROM pg_constraint WHERE contype = 'p' AND conrelid = " + quote_text(table) + "::regclass)";
    return {
        "DO " + quote_text("BEGIN EXECUTE " + quote_text("ALTER TABLE " + table + " DROP CONSTRAINT ") + " || " + name + "; END"),
        "ALTER TABLE " + table + comma_list(key, [](const TargetColumn& column) { return " ALTER " + column.name + " DROP NOT NULL"; })};
  }

 private:
  /// IF NOT EXISTS would need the right to create schemas even if this one exists.
  static std::string create_schema(const std::string& schema) {
    const std::string name = quote_name(schema);
    return "DO " + quote_text("BEGIN IF to_regnamespace(" + quote_text(name) + ") IS NULL THEN CREATE SCHEMA " + name + "; END IF; END");
  }
};

}  // namespace

std::unique_ptr<databases::TargetDialect> make_mirror_dialect() { return std::make_unique<MirrorDialect>(); }

}  // namespace weir::postgres
