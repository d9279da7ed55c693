#include <weir/mysql/column_syntax.hpp>

#include <algorithm>
#include <array>

#include <weir/base/parse_whole.hpp>
#include <weir/encoding/ascii.hpp>
#include <weir/encoding/text_scan.hpp>
#include <weir/mysql/column_default.hpp>

namespace weir::mysql::cdc {
namespace {

using binlog::FieldType;
using databases::TypeKind;

constexpr auto kTypeSynonyms = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"bool|boolean|int1", "tinyint"},
    {"int2", "smallint"},
    {"int3|middleint", "mediumint"},
    {"integer|int4", "int"},
    {"int8|serial", "bigint"},
    {"numeric|dec|fixed", "decimal"},
    {"float4", "float"},
    {"double precision|float8|real", "double"},
    {"character varying|char varying|nchar varying|nchar varchar|nvarchar|varcharacter", "varchar"},
    {"character|nchar", "char"},
    {"long varbinary", "mediumblob"},
    {"long varchar|long char varying|long", "mediumtext"},
    {"geomcollection", "geometrycollection"},
});

/// Chooses the smallest TEXT or BLOB type.
void fit_large_object(Column& column, std::uint64_t bytes) {
  const std::string size = bytes <= 0xff ? "tiny" : bytes <= 0xffff ? "" : bytes <= 0xffffff ? "medium" : "long";
  column.type = size + (column.is_text() ? "text" : "blob");
  column.length = 0;
}

void set_collation(Column& column, const std::string& collation) {
  column.collation = collation;
  if (collation != "binary" || column.type == "enum" || column.type == "set") return;
  column.type.replace(column.type.size() - 4, 4, column.type.ends_with("char") ? "binary" : "blob");
  column.collation.clear();
}

class ColumnParser {
 public:
  ColumnParser(TokenCursor in, const StatementContext& context) : in_(in), context_(context) {}

  ColumnSyntax parse(const std::string& table_collation) {
    column_.name = in_.text();
    take_type();
    if (in_.at("(")) take_arguments();
    while (!in_.done() && !in_.at("partition by")) {
      if (!collation_.take(in_) && !take_type_attribute() && !take_constraint()) in_.skip();
    }
    if (column_.is_text()) {
      const std::string collation = collation_.resolve(context_.server, table_collation);
      set_collation(column_, sorts_bytes_ && collation != "binary" ? character_set_of(collation) + "_bin" : collation);
    }
    normalize_length();
    find_backfill();
    return result_;
  }

 private:
  void take_type() {
    if (in_.take("national") || in_.at("nchar|nvarchar")) collation_.character_set = "utf8";
    if (in_.at("bool|boolean")) column_.length = 1;
    if (in_.at("serial")) {
      column_.is_unsigned = column_.is_auto_increment = true;
      column_.nullable = false;
    }
    if ((context_.sql_mode & kRealAsFloat) != 0 && in_.take("real")) column_.type = "float";
    for (const auto& [synonyms, type] : kTypeSynonyms) {
      if (column_.type.empty() && in_.take(synonyms)) column_.type = type;
    }
    if (column_.type.empty()) column_.type = ascii::lowercase(in_.text());
    if (column_.type == "json" && context_.server.is_mariadb) {
      column_.type = "longtext";
      collation_.collation = "utf8mb4_bin";
    }
    if (column_.type == "char" || column_.type == "binary" || column_.type == "bit") column_.length = 1;
  }

  void take_arguments() {
    std::vector<std::uint32_t> numbers;
    for (TokenCursor item : in_.parenthesized().items()) {
      const bool is_label = item.at_string();
      const std::string text = item.text();
      const auto number = parse_whole<std::uint32_t>(text);
      if (!item.done() || (!is_label && !number)) item.fail();
      if (is_label) column_.labels.push_back(text.substr(0, text.find_last_not_of(' ') + 1));
      else numbers.push_back(*number);
    }
    if (numbers.empty()) return;
    constexpr std::uint32_t kFloatBits = 24;
    if (column_.type == "float" && numbers.size() == 1) column_.type = numbers[0] > kFloatBits ? "double" : "float";
    else if (column_.type.find("time") != std::string::npos) column_.scale = numbers[0];
    else column_.length = numbers[0];
    if (numbers.size() > 1) column_.scale = numbers[1];
  }

  bool take_type_attribute() {
    if (in_.take("unsigned")) column_.is_unsigned = true;
    else if (in_.take("zerofill")) column_.is_unsigned = column_.zerofill = true;
    else if (in_.take("binary")) sorts_bytes_ = true;
    else if (in_.take("ascii")) collation_.character_set = "latin1";
    else if (in_.take("unicode")) collation_.character_set = "ucs2";
    else if (in_.take("byte")) collation_.character_set = "binary";
    else return false;
    return true;
  }

  bool take_constraint() {
    if (in_.at("auto_increment|serial default value|primary key|key")) column_.nullable = false;
    if (in_.take("not null")) column_.nullable = false;
    else if (in_.take("null")) is_explicitly_nullable_ = true;
    else if (in_.take("auto_increment|serial default value")) column_.is_auto_increment = true;
    else if (in_.take("as")) column_.is_generated = true;
    else if (in_.take("primary key|key")) result_.is_key = true;
    else if (in_.take("default")) default_ = in_;
    else if (in_.take("first")) result_.after = "";
    else if (in_.take("after")) result_.after = in_.text();
    else if (in_.take("references")) take_references();
    else return in_.take("unique key|set null|set default|column_format default|storage default");
    return true;
  }

  void take_references() {
    if (context_.server.has_inline_references) result_.references = in_;
    context_.take_table(in_);
  }

  void normalize_length() {
    const bool is_boolean = column_.type == "tinyint" && column_.length == 1 && !column_.is_unsigned;
    if (column_.kind() == TypeKind::Integer && !column_.zerofill && !is_boolean) column_.length = 0;  // only a display width
    if (column_.kind() == TypeKind::Decimal && column_.length == 0) column_.length = 10;
    if (column_.traits().logged != FieldType::Blob || column_.length == 0) return;
    const std::uint64_t unit_bytes = column_.is_text() ? context_.server.character_set(character_set_of(column_.collation)).max_bytes : 1;
    fit_large_object(column_, column_.length * unit_bytes);
  }

  void find_backfill() {
    // Without NULL, the default of a TIMESTAMP depends on explicit_defaults_for_timestamp.
    const bool is_null = default_ ? default_->at("null") : column_.nullable && (column_.type != "timestamp" || is_explicitly_nullable_);
    if (!is_null) column_.backfill = default_ ? explicit_default(column_, *default_) : implicit_default(column_);
    result_.knows_backfill = !column_.is_generated && !column_.is_auto_increment && (is_null || column_.backfill);
  }

  TokenCursor in_;
  const StatementContext& context_;
  ColumnSyntax result_;
  Column& column_ = result_.column;
  CollationClauses collation_;
  bool sorts_bytes_ = false;
  bool is_explicitly_nullable_ = false;
  std::optional<TokenCursor> default_;
};

}  // namespace

std::string ServerDialect::folded(const std::string& name) const { return folds_names ? ascii::lowercase(name) : name; }

const ServerDialect::CharacterSetTraits& ServerDialect::character_set(const std::string& name) const {
  auto found = character_sets.find(name);
  if (found == character_sets.end() && name.starts_with("utf8")) found = character_sets.find(name == "utf8" ? "utf8mb3" : "utf8");
  if (found == character_sets.end()) throw UnknownSyntax("the character set '" + name + "' is unknown");
  return found->second;
}

TableName StatementContext::take_table(TokenCursor& in) const {
  const std::string first = server.folded(in.text());
  return in.take(".") ? TableName{first, server.folded(in.text())} : TableName{server.folded(database), first};
}

CollationClauses CollationClauses::among(TokenCursor options) {
  CollationClauses clauses;
  while (!options.done()) {
    if (!clauses.take(options)) options.skip();
  }
  return clauses;
}

bool CollationClauses::take(TokenCursor& in) {
  const bool is_collation = in.take("collate");
  if (!is_collation && !in.take("character set|char set|charset")) return false;
  in.take("=");
  (is_collation ? collation : character_set) = ascii::lowercase(in.text());
  return true;
}

std::string CollationClauses::resolve(const ServerDialect& server, const std::string& inherited) const {
  std::string fallback = character_set.empty() ? inherited : server.character_set(character_set).default_collation;
  if (collation.empty() && fallback.empty()) throw UnknownSyntax("the default character set is unknown");
  if (collation.empty()) return fallback;
  if (collation.starts_with("uca")) return character_set_of(fallback) + "_" + collation;  // MariaDB's names for several character sets
  const std::string written = character_set_of(collation);
  return character_set_of(server.character_set(written).default_collation) + collation.substr(written.size());
}

ColumnSyntax parse_column(TokenCursor in, const StatementContext& context, const std::string& table_collation) {
  if ((context.sql_mode & kOracleMode) != 0) throw UnknownSyntax("sql_mode = ORACLE is not supported");
  return ColumnParser(in, context).parse(table_collation);
}

void convert_column(Column& column, const std::string& collation, const ServerDialect& server) {
  if (!column.is_text()) return;
  if (!std::ranges::all_of(column.labels, is_ascii) && !(column.collation.starts_with("utf8") && collation.starts_with("utf8")))
    throw UnknownSyntax("the server may not convert the labels of column '" + column.name + "'");
  const std::uint64_t characters = column.traits().size / server.character_set(character_set_of(column.collation)).max_bytes;
  if (characters > 0) fit_large_object(column, characters * server.character_set(character_set_of(collation)).max_bytes);
  set_collation(column, collation);
}

}  // namespace weir::mysql::cdc
