#include <weir/sql/external_ddl.hpp>

#include <algorithm>

#include <weir/sql/table_definition.hpp>
#include <weir/sql/type_names.hpp>
#include <weir/tables/option_tables.hpp>
#include <weir/tables/option_typos.hpp>

namespace weir::sql {
namespace {

using DdlKind = syntax::Statement::Kind;
using DdlEffect = rows::CatalogChange::Kind;

Database database_in(const syntax::Path& table, const Database& current) {
  return {table.size() > 2 ? table[0].text : current.catalog, table.size() > 1 ? table[table.size() - 2].text : current.name};
}

/// The name of a database gets an empty table name.
syntax::Path table_path_of(const syntax::Statement& statement) {
  syntax::Path path = statement.name;
  if (statement.object == syntax::Statement::Object::Database) path.push_back({"", path.back().location});
  return path;
}

rows::TableDraft draft_of(const syntax::TableDefinition& table) {
  constexpr const char* kNotStored =
      "a table in this catalog cannot have computed columns, metadata columns or a watermark; add them with CREATE TEMPORARY TABLE ... "
      "LIKE";
  rows::TableDraft draft{.primary_key = mapped(table.primary_key, &syntax::Name::text),
                         .partition_keys = mapped(table.partitioned_by, &syntax::Name::text)};
  for (const auto& [key, value] : table.options) {
    if (key.text == "connector") {
      throw SqlError(
          key.location,
          "a table in this catalog cannot have the option 'connector'; write CREATE TEMPORARY TABLE for a table of another system");
    }
    if (rows::is_secret_option(key.text, value.text))
      throw SqlError(key.location, "all users of the catalog can read these properties; set credentials in CREATE CATALOG instead");
    draft.properties[key.text] = value.text;
  }
  if (!table.comment.empty()) draft.properties.emplace("comment", table.comment);
  if (table.watermark) throw SqlError(table.watermark->column.location, kNotStored);
  for (const syntax::Column& column : table.columns) {
    if (column.kind != syntax::Column::Kind::Physical) throw SqlError(column.name.location, kNotStored);
    draft.columns.push_back({column.name.text, type_of(column.type)});
    if (!column.comment.empty()) draft.comments[column.name.text] = column.comment;
  }
  return draft;
}

class DdlPlanner {
 public:
  using ColumnsOf = std::function<std::vector<DescribedColumn>(const syntax::Query&)>;

  DdlPlanner(const syntax::Statement& statement, Catalog& catalog)
      : statement_(statement),
        catalog_(catalog),
        path_(table_path_of(statement)),
        database_(database_in(path_, catalog.current())),
        continues_(server().continues()),
        change_{.database = database_.name, .table = path_.back().text} {}

  PlannedDdl plan(const ColumnsOf& columns_of) && {
    const DdlKind kind = statement_.kind;
    const bool is_unrepeatable =
        kind == DdlKind::Drop || kind == DdlKind::DropFromTable || kind == DdlKind::Rename || kind == DdlKind::RenameColumn;
    if (continues_ && is_unrepeatable)
      return {
          .notices = {Notice{statement_.location,
                             "the statement is skipped, because the job continues from existing state; run it by itself if it is new"}}};
    if (statement_.object == syntax::Statement::Object::Database) change_database();
    else if (kind == DdlKind::CreateTable) create_table(columns_of);
    else change_table();
    return std::move(planned_);
  }

 private:
  const ExternalCatalog& server() const { return *catalog_.external(database_.catalog); }
  CatalogEntryPtr find_table() const { return server().find_table(database_.name, path_.back()); }
  [[noreturn]] void refuse(const std::string& message) const { throw SqlError(location_of(statement_.name), message); }

  void record(DdlEffect effect) {
    change_.kind = effect;
    const auto next = server().after(change_, location_of(statement_.name));
    planned_.step = server().step_of(change_, statement_);
    catalog_.attach(database_.catalog, next);
    if (effect == DdlEffect::CreateTable || effect == DdlEffect::AlterTable) check_properties();
  }

  /// Adds a notice for each new property that seems to be meant as an option of the connector, but does not reach it.
  void check_properties() {
    const std::string connector = server().table_options(database_.name, change_.table).required("connector");
    const rows::OptionRules& rules = rows::find_option_table(rows::OptionTable::Kind::Connector, connector)->rules;
    const auto passed = mapped(find_table()->table.options, [](const syntax::Option& option) { return option.key.text; });
    for (const auto& [key, value] : statement_.table.options) {
      if (!change_.after.properties.contains(key.text) || std::ranges::count(passed, key.text) > 0) continue;
      if (const auto message = rows::unused_property(key.text, rules)) planned_.notices.push_back({key.location, *message});
    }
  }

  void change_database() {
    const bool exists = std::ranges::count(server().databases(), database_.name) > 0;
    change_.after = draft_of(statement_.table);
    if (statement_.kind == DdlKind::CreateDatabase) {
      if (exists && !statement_.if_exists && !continues_) refuse("there is already a database '" + database_.name + "'");
      if (!exists) record(DdlEffect::CreateDatabase);
      return;
    }
    if (!exists && !statement_.if_exists) refuse("there is no database '" + database_.name + "'");
    if (statement_.kind == DdlKind::Drop) drop_database();
    else if (exists) record(DdlEffect::AlterDatabase);
  }

  void drop_database() {
    if (database_ == catalog_.current()) refuse("the database '" + database_.name + "' is in use; USE another one first");
    for (const std::string& other : server().databases()) {
      if (other.starts_with(database_.name + ".")) refuse("the database contains the database '" + other + "'; drop that first");
    }
    change_.cascades = statement_.cascade;
    if (!change_.cascades && !server().tables(database_.name).empty())
      refuse("the database '" + database_.name + "' is not empty; write CASCADE");
    planned_.changed = server().used_tables(database_.name);
    record(DdlEffect::DropDatabase);
    if (database_.name != server().default_database()) catalog_.remove(database_);
  }

  void create_table(const ColumnsOf& columns_of) {
    if (statement_.or_replace) refuse("a table in this catalog cannot be replaced; use INSERT OVERWRITE, or DROP TABLE first");
    if (const CatalogEntryPtr existing = find_table()) {
      if (!statement_.if_exists && !continues_)
        refuse("there is already a table '" + change_.table + "'; write CREATE TABLE IF NOT EXISTS");
      if (continues_) planned_.created = existing;
      return;
    }
    catalog_.database_of(path_, catalog_.current());
    syntax::TableDefinition table = statement_.table;
    if (statement_.query) table = definition_of_query(statement_, columns_of(*statement_.query));
    if (!statement_.like.empty()) table = definition_like(statement_, liked_definition());
    if (table.columns.empty()) refuse("the table has no columns");
    change_.after = draft_of(checked_definition(std::move(table)));
    record(DdlEffect::CreateTable);
    planned_.created = find_table();
  }

  /// The options of a connector are not properties of a table, and two tables must not share their files.
  syntax::TableDefinition liked_definition() const {
    const CatalogEntryPtr source = catalog_.table(statement_.like, catalog_.current());
    if (source->kind != CatalogEntry::Kind::Table)
      throw SqlError(location_of(statement_.like), "LIKE takes a table, and '" + source->name.text + "' is a view");
    syntax::TableDefinition table = source->table;
    if (source->external) table = catalog_.external(source->database.catalog)->stored_definition(*source);
    std::erase_if(table.options, [&](const syntax::Option& option) {
      const std::string& key = option.key.text;
      return source->external ? key == "location" || key.ends_with(".path") || key.starts_with("schema.") : key != "partitioning";
    });
    return table;
  }

  void change_table() {
    const CatalogEntryPtr table = statement_.if_exists ? find_table() : catalog_.table(path_, catalog_.current());
    if (table) planned_.changed = {table};
    if (statement_.kind == DdlKind::Drop) record(DdlEffect::DropTable);
    else if (table && statement_.kind == DdlKind::Rename) rename_table();
    else if (table) alter_table(server().stored_definition(*table));
  }

  void rename_table() {
    const Database target = catalog_.database_of(statement_.like, database_);
    if (target.catalog != database_.catalog) refuse("a table cannot be moved to another catalog");
    change_.new_database = target.name;
    change_.new_table = statement_.like.back().text;
    if (server().find_table(target.name, statement_.like.back())) refuse("there is already a table '" + change_.new_table + "'");
    record(DdlEffect::RenameTable);
  }

  void alter_table(syntax::TableDefinition before) {
    change_.before = draft_of(before);
    before.partitioned_by.clear();  // the catalog follows a renamed column, and refuses to drop one
    syntax::Statement alter = statement_;
    if (continues_ && alter.kind == DdlKind::AddToTable) {
      std::erase_if(alter.table.columns, [&](const syntax::Column& column) {
        return std::ranges::count(change_.before.columns, column.name.text, &rows::Field::name) > 0;
      });
      if (!before.primary_key.empty()) alter.table.primary_key.clear();
    }
    change_.after = draft_of(checked_definition(altered_definition(alter, before)));
    change_.after.partition_keys = change_.before.partition_keys;
    for (std::size_t i = 0; alter.kind == DdlKind::RenameColumn && i < before.columns.size(); ++i)
      change_.old_names[change_.after.columns[i].name] = change_.before.columns[i].name;
    record(DdlEffect::AlterTable);
  }

  const syntax::Statement& statement_;
  Catalog& catalog_;
  const syntax::Path path_;
  const Database database_;
  const bool continues_;
  rows::CatalogChange change_;
  PlannedDdl planned_;
};

}  // namespace

bool is_external_ddl(const syntax::Statement& statement, const Catalog& catalog) {
  const bool is_table = statement.object == syntax::Statement::Object::Table;
  if (!is_table && statement.object != syntax::Statement::Object::Database) return false;
  if (statement.kind < DdlKind::CreateTable || statement.kind > DdlKind::RenameColumn || statement.temporary) return false;
  const syntax::Path path = table_path_of(statement);
  const ExternalCatalog* const server = catalog.external(database_in(path, catalog.current()).catalog);
  if (path.size() > 3 || server == nullptr || !server->is_writable()) return false;
  return !is_table || !catalog.find_defined_table(path, catalog.current());
}

PlannedDdl plan_external_ddl(const syntax::Statement& statement, Catalog& catalog, const DdlPlanner::ColumnsOf& columns_of) {
  return DdlPlanner(statement, catalog).plan(columns_of);
}

}  // namespace weir::sql
