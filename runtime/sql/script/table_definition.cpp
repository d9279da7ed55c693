#include <weir/sql/table_definition.hpp>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include <weir/sql/type_names.hpp>

namespace weir::sql {
namespace {

using syntax::TableDefinition;
using ColumnKind = syntax::Column::Kind;

/// The limit keeps the checks of a table fast.
constexpr std::size_t kMostTableColumns = 4096;

/// The literal '' has the type CHAR(0), which cannot be declared. A column of CHAR(1) would pad it with a space.
rows::DataType with_empty_chars_as_varchar(rows::DataType type) {
  if (type.id == rows::TypeId::Char && type.precision == 0) type.id = rows::TypeId::VarChar;
  for (rows::Field& field : type.fields) field.type = with_empty_chars_as_varchar(std::move(field.type));
  return type;
}

syntax::Column* find_defined_column(TableDefinition& table, const std::string& name) {
  const auto found = std::ranges::find_if(table.columns, [&](const syntax::Column& column) { return column.name.text == name; });
  return found == table.columns.end() ? nullptr : &*found;
}

/// A name without an exact match may match a single column case-insensitively.
syntax::Column& defined_column(TableDefinition& table, const syntax::Name& name) {
  if (syntax::Column* exact = find_defined_column(table, name.text)) return *exact;
  const auto similar = [&](const syntax::Column& column) { return equal_but_for_case(column.name.text, name.text); };
  if (std::ranges::count_if(table.columns, similar) == 1) return *std::ranges::find_if(table.columns, similar);
  const std::vector<std::string> names = mapped(table.columns, [&](const syntax::Column& column) { return column.name.text; });
  throw SqlError(sqlstate::kUndefinedColumn, name.location, "the table has no column '" + name.text + "'" + did_you_mean(name.text, names));
}

void resolve_physical_columns(TableDefinition& table, std::vector<syntax::Name>& names, const std::string& clause) {
  std::set<std::string> seen;
  for (syntax::Name& name : names) {
    const syntax::Column& column = defined_column(table, name);
    name.text = column.name.text;
    if (column.kind != ColumnKind::Physical) throw SqlError(name.location, clause + " cannot contain a computed or metadata column");
    if (!seen.insert(name.text).second) throw SqlError(name.location, clause + " names the column '" + name.text + "' twice");
  }
}

/// If a key is repeated, its last value wins.
std::vector<syntax::Option> without_repeated_options(const std::vector<syntax::Option>& options) {
  std::vector<syntax::Option> kept;
  std::map<std::string, std::size_t> indexes;
  for (const syntax::Option& option : options) {
    const auto [entry, is_new] = indexes.emplace(option.key.text, kept.size());
    if (is_new) kept.push_back(option);
    else kept[entry->second] = option;
  }
  return kept;
}

void refuse_too_many_columns(const TableDefinition& table) {
  if (table.columns.size() <= kMostTableColumns) return;
  throw SqlError(table.columns[kMostTableColumns].name.location,
                 "a table can have at most " + std::to_string(kMostTableColumns) + " columns");
}

/// Returns INCLUDING, EXCLUDING or OVERWRITING. A rule for the part itself overrides one for ALL.
std::string like_rule_for(const syntax::Statement& create, std::string_view part) {
  std::string how = part == "OPTIONS" ? "OVERWRITING" : "INCLUDING";
  for (const std::string_view what : {std::string_view("ALL"), part}) {
    for (const syntax::LikeRule& rule : create.like_rules) {
      if (rule.what.text == what) how = rule.how.text;
    }
  }
  return how;
}

[[noreturn]] void refuse_like_conflict(const Location& location, const std::string& what, const std::string& remedy) {
  throw SqlError(location, "the table in LIKE already has " + what + (remedy.empty() ? "" : "; write (" + remedy + ") after its name"));
}

std::string like_part_of(const syntax::Column& column) { return column.kind == ColumnKind::Computed ? "GENERATED" : "METADATA"; }

void merge_like_columns(const syntax::Statement& create, TableDefinition& table) {
  std::erase_if(table.columns, [&](const syntax::Column& column) {
    return column.kind != ColumnKind::Physical && like_rule_for(create, like_part_of(column)) == "EXCLUDING";
  });
  std::vector<syntax::Column> added;
  for (const syntax::Column& own : create.table.columns) {
    syntax::Column* inherited = find_defined_column(table, own.name.text);
    const bool replaceable = inherited != nullptr && own.kind != ColumnKind::Physical && own.kind == inherited->kind;
    if (inherited == nullptr) added.push_back(own);
    else if (replaceable && like_rule_for(create, like_part_of(own)) == "OVERWRITING") *inherited = own;
    else refuse_like_conflict(own.name.location, "a column '" + own.name.text + "'", replaceable ? "OVERWRITING " + like_part_of(own) : "");
  }
  table.columns.insert(table.columns.end(), added.begin(), added.end());
}

void merge_like_options(const syntax::Statement& create, TableDefinition& table) {
  const std::string how = like_rule_for(create, "OPTIONS");
  // The option 'partitioning' stands for PARTITIONED BY, but only Iceberg has its transforms.
  const bool takes_transforms = std::ranges::none_of(
      create.table.options, [](const syntax::Option& option) { return option.key.text == "connector" && option.value.text != "iceberg"; });
  std::erase_if(table.options, [&](const syntax::Option& option) {
    return (takes_transforms && option.key.text == "partitioning" ? like_rule_for(create, "PARTITIONS") : how) == "EXCLUDING";
  });
  std::set<std::string> inherited;
  for (const syntax::Option& option : table.options) inherited.insert(option.key.text);
  for (const syntax::Option& own : create.table.options) {
    if (how == "INCLUDING" && inherited.contains(own.key.text)) {
      refuse_like_conflict(own.key.location, "the option '" + own.key.text + "'", "OVERWRITING OPTIONS");
    }
    table.options.push_back(own);
  }
}

/// An unnamed key gets the name that Flink would give it.
std::string name_of_key(const TableDefinition& table) {
  if (!table.key_name.text.empty()) return table.key_name.text;
  std::string name = "PK";
  for (const syntax::Name& column : table.primary_key) name += "_" + column.text;
  return name;
}

/// Expressions are not rewritten; one that uses the old name is rejected when the table is checked.
void rename_column(TableDefinition& table, const syntax::Name& from, const syntax::Name& to) {
  const syntax::Name old = std::exchange(defined_column(table, from).name, to);
  for (syntax::Name& name : table.primary_key) {
    if (name.text == old.text) name = to;
  }
}

/// Inserts the column at the position given by FIRST or AFTER.
void insert_column(TableDefinition& table, syntax::Column column) {
  const syntax::Name after = *std::exchange(column.after, {});
  const std::ptrdiff_t index = after.text.empty() ? 0 : &defined_column(table, after) - table.columns.data() + 1;
  table.columns.insert(table.columns.begin() + index, std::move(column));
}

void erase_column(TableDefinition& table, const syntax::Name& name) {
  table.columns.erase(table.columns.begin() + (&defined_column(table, name) - table.columns.data()));
}

void drop_from_definition(const syntax::Statement& alter, TableDefinition& table) {
  if (alter.argument.text == "WATERMARK" && !std::exchange(table.watermark, {}))
    throw SqlError(alter.argument.location, "the table has no watermark");
  const syntax::Name& key = alter.table.key_name;
  if (!key.text.empty() && key.text != name_of_key(table)) throw SqlError(key.location, "the table has no constraint '" + key.text + "'");
  if (alter.argument.text == "PRIMARY KEY" && std::exchange(table.primary_key, {}).empty()) {
    throw SqlError(alter.argument.location, "the table has no primary key");
  }
  for (const syntax::Name& name : alter.columns) erase_column(table, name);
}

void add_or_modify(const syntax::Statement& alter, TableDefinition& table) {
  const bool adds = alter.kind == syntax::Statement::Kind::AddToTable;
  const auto require = [&](bool has, const Location& location, const std::string& what) {
    if (has == adds)
      throw SqlError(location, adds ? "the table already has a " + what + "; use MODIFY to change it" : "the table has no " + what);
  };
  refuse_too_many_columns(alter.table);
  for (const syntax::Column& column : alter.table.columns) {
    if (column.after && !adds) erase_column(table, column.name);
    if (column.after) insert_column(table, column);
    else if (adds) table.columns.push_back(column);
    else defined_column(table, column.name) = column;
  }
  if (alter.table.watermark) {
    require(table.watermark.has_value(), alter.table.watermark->column.location, "watermark");
    table.watermark = alter.table.watermark;
  }
  if (!alter.table.primary_key.empty()) {
    require(!table.primary_key.empty(), alter.table.primary_key[0].location, "primary key");
    table.primary_key = alter.table.primary_key;
    table.key_name = alter.table.key_name;
  }
}

}  // namespace

TableDefinition checked_definition(TableDefinition table) {
  refuse_too_many_columns(table);
  std::set<std::string> names;
  for (const syntax::Column& column : table.columns) {
    if (!names.insert(column.name.text).second)
      throw SqlError(column.name.location, "the table already has a column '" + column.name.text + "'");
  }
  resolve_physical_columns(table, table.primary_key, "PRIMARY KEY");
  resolve_physical_columns(table, table.partitioned_by, "PARTITIONED BY");
  for (const syntax::Name& name : table.primary_key) defined_column(table, name).type.not_null = true;
  if (table.watermark) table.watermark->column.text = defined_column(table, table.watermark->column).name.text;
  table.options = without_repeated_options(table.options);
  return table;
}

TableDefinition definition_like(const syntax::Statement& create, const TableDefinition& source) {
  const TableDefinition& own = create.table;
  refuse_too_many_columns(own);
  TableDefinition table = source;
  table.comment = own.comment;
  merge_like_columns(create, table);
  merge_like_options(create, table);

  if (like_rule_for(create, "WATERMARKS") == "EXCLUDING") table.watermark.reset();
  if (own.watermark && table.watermark && like_rule_for(create, "WATERMARKS") != "OVERWRITING") {
    refuse_like_conflict(own.watermark->column.location, "a watermark", "OVERWRITING WATERMARKS");
  }
  if (own.watermark) table.watermark = own.watermark;

  const auto merge_names = [&](std::vector<syntax::Name>& names, const std::vector<syntax::Name>& given, const char* part,
                               const char* what) {
    if (like_rule_for(create, part) == "EXCLUDING") names.clear();
    if (!given.empty() && !names.empty()) refuse_like_conflict(given[0].location, what, "EXCLUDING " + std::string(part));
    if (!given.empty()) names = given;
  };
  merge_names(table.primary_key, own.primary_key, "CONSTRAINTS", "a primary key");
  if (!own.primary_key.empty()) table.key_name = own.key_name;
  merge_names(table.partitioned_by, own.partitioned_by, "PARTITIONS", "partitions");
  return table;
}

// Columns that only the statement declares come first. A column that the query also has keeps its position in the query.
TableDefinition definition_of_query(const syntax::Statement& create, const std::vector<DescribedColumn>& results) {
  refuse_too_many_columns(create.table);
  TableDefinition of_query;
  const Location location = location_of(create.name);
  for (const DescribedColumn& result : results) {
    if (result.type.id == rows::TypeId::Null)
      throw SqlError(location, "the column '" + result.name + "' has no type; write CAST(NULL AS type)");
    of_query.columns.push_back({.name = {result.name, location}, .type = name_of_type(with_empty_chars_as_varchar(result.type), location)});
  }
  refuse_too_many_columns(of_query);
  TableDefinition table = create.table;
  table.columns.clear();
  for (const syntax::Column& own : create.table.columns) {
    if (syntax::Column* same = find_defined_column(of_query, own.name.text)) *same = own;
    else table.columns.push_back(own);
  }
  if (!create.columns.empty() && create.columns.size() != results.size()) {
    throw SqlError(create.columns[0].location, "this list must name all " + std::to_string(results.size()) + " columns of the query");
  }
  for (const syntax::Name& name : create.columns) table.columns.push_back(defined_column(of_query, name));
  if (create.columns.empty()) table.columns.insert(table.columns.end(), of_query.columns.begin(), of_query.columns.end());
  return table;
}

TableDefinition altered_definition(const syntax::Statement& alter, TableDefinition table) {
  using Kind = syntax::Statement::Kind;
  if (alter.kind == Kind::SetOptions) table.options.insert(table.options.end(), alter.table.options.begin(), alter.table.options.end());
  if (alter.kind == Kind::RenameColumn) rename_column(table, alter.columns[0], alter.columns[1]);
  if (alter.kind == Kind::DropFromTable) drop_from_definition(alter, table);
  if (alter.kind == Kind::AddToTable || alter.kind == Kind::ModifyTable) add_or_modify(alter, table);
  if (alter.kind != Kind::ResetOptions) return table;
  for (const syntax::Name& key : alter.columns) {
    std::erase_if(table.options, [&](const syntax::Option& option) { return option.key.text == key.text; });
  }
  return table;
}

}  // namespace weir::sql
