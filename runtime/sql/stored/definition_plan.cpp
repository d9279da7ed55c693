#include <weir/sql/definition_plan.hpp>

#include <algorithm>

#include <weir/base/mapped.hpp>
#include <weir/base/text.hpp>
#include <weir/sql/catalog_editor.hpp>
#include <weir/sql/deep_stack.hpp>
#include <weir/sql/grammar.hpp>
#include <weir/sql/missing_functions.hpp>
#include <weir/sql/parser.hpp>
#include <weir/sql/syntax_text.hpp>
#include <weir/sql/table_problems.hpp>
#include <weir/sql/type_names.hpp>
#include <weir/sql/upgrade_settings.hpp>
#include <weir/sql/user_functions.hpp>
#include <weir/sql/view_source.hpp>

namespace weir::sql {
namespace {

constexpr std::size_t kLongestStoredName = 200;  // bytes, as for the name of a job

/// What follows MATERIALIZED VIEW.
void parse_stored_view(TokenCursor& cursor, syntax::Statement& view) {
  view.kind = syntax::Statement::Kind::CreateView;
  view.object = syntax::Statement::Object::View;
  view.materialized = true;
  view.if_exists = cursor.skip(view.must_replace ? "IF EXISTS" : "IF NOT EXISTS");
  view.name = cursor.path("a name");
  if (cursor.at("RENAME")) cursor.refuse("renaming a materialized view; create a view of the new name that selects from it");
  if (view.must_replace && cursor.accept("REFRESH")) return;
  if (view.must_replace && cursor.accept("SET")) {
    view.table.options = syntax::parse_options(cursor);
    return;
  }
  if (cursor.at("(")) view.columns = cursor.names("a column name");
  if (cursor.skip("COMMENT")) view.table.comment = cursor.text("a comment").text;
  if (cursor.accept("WITH")) view.table.options = syntax::parse_options(cursor);
  cursor.expect("AS");
  view.query = syntax::parse_query(cursor);
}

/// An ALTER has `must_replace` set.
syntax::Statement parse_definition(ScriptText& text, const Placeholders& placeholders) {
  TokenCursor cursor(tokens_of(text, placeholders));
  syntax::Statement statement{.location = cursor.location()};
  statement.must_replace = cursor.one_of({"CREATE", "ALTER"}) == "ALTER";
  const bool replaces = statement.must_replace || cursor.skip("OR REPLACE");
  if (cursor.skip("MATERIALIZED VIEW")) parse_stored_view(cursor, statement);
  else if (!statement.must_replace || cursor.at("FUNCTION")) syntax::parse_create(cursor, statement);
  else syntax::parse_alter(cursor, statement);
  if (!cursor.at(Token::Kind::End)) cursor.expect(";");
  statement.or_replace = replaces;
  statement.name = {stored_name(statement.name)};
  if (statement.kind == syntax::Statement::Kind::Rename) statement.like = {stored_name(statement.like)};
  return statement;
}

CatalogObject object_defined_by(const syntax::Statement& statement) {
  using enum CatalogObject::Kind;
  const std::string& name = statement.name[0].text;
  if (statement.object == syntax::Statement::Object::Function) return {Function, name};
  return {statement.materialized ? MaterializedView : statement.object == syntax::Statement::Object::View ? View : Table, name};
}

void check_storable(const syntax::Statement& statement, ScriptText& text) {
  const syntax::Name& name = statement.name[0];
  if (const auto passwords = parse_script(text, {}).secrets; !passwords.empty()) {
    throw SqlError(passwords[0].location,
                   "a stored definition must not contain a password; store it with CREATE SECRET, and name it in an option such as "
                   "'password.from-secret'");
  }
  if (statement.kind == syntax::Statement::Kind::CreateTable && statement.query)
    throw SqlError(sqlstate::kFeatureNotSupported, name.location,
                   "Weir does not support CREATE TABLE ... AS here; create a materialized view, or a table and INSERT INTO it");
  if (statement.object == syntax::Statement::Object::Function && is_built_in_function(in_capitals(name.text)))
    throw SqlError(sqlstate::kDuplicateFunction, name.location, "there is already a built-in function '" + name.text + "'");
}

/// Returns the stored views whose text contains the object's name, or that of another such view or function. They include its dependents.
std::vector<const CatalogObject*> views_mentioning(const CatalogObject& changed, const std::vector<CatalogObject>& objects) {
  std::vector<std::string> texts = mapped(objects, [&](const CatalogObject& object) {
    return object.kind == CatalogObject::Kind::Table || object.key() == changed.key() ? "" : in_capitals(object.definition);
  });
  std::vector<const CatalogObject*> views;
  for (std::vector<std::string> names = {changed.name}; !names.empty();) {
    const std::string name = in_capitals(names.back().substr(0, names.back().find_first_of("`$", 1)));  // these are escaped
    names.pop_back();
    for (std::size_t i = 0; i < objects.size(); ++i) {
      if (texts[i].find(name) == std::string::npos) continue;
      texts[i].clear();
      if (objects[i].job == 0) names.push_back(objects[i].name);
      if (objects[i].is_relation()) views.push_back(&objects[i]);
    }
  }
  return views;
}

/// Applies definitions as a script would, in a catalog of its own.
struct DefinitionTrial {
  DefinitionTrial(StoredObjects objects, const Script& script, const rows::TableConnectors& connectors)
      : stored(std::move(objects)), planner(with_view_connector(connectors, stored)), functions(script.code, settings, connectors) {
    editor.catalog().attach(functions);
    editor.catalog().attach(stored);
  }

  CatalogEntryPtr apply(const syntax::Statement& statement) {
    editor.apply(statement, planner, {});
    return editor.catalog().entries(Database()).at(0);
  }

  StoredCatalog stored;
  JobPlanner planner;
  ScriptSettings settings;
  UserFunctions functions;
  CatalogEditor editor;
};

class DefinitionPlanner {
 public:
  DefinitionPlanner(const Script& script, const rows::TableConnectors& connectors)
      : script_(script), connectors_(connectors), objects_(script.stored_objects()) {}

  DefinitionPlan run(const StoreCode& store_code) {
    ScriptText& text = texts_.emplace_back(script_.name, script_.text);
    syntax::Statement statement = parse_definition(text, {});
    check_storable(statement, text);
    const CatalogObject* old = written_.stored.object(object_defined_by(statement).kind, statement.name[0].text);
    if (!applies(statement, old)) return plan_;
    if (old != nullptr) statement.name[0].text = plan_.replaces = old->name;
    if (statement.materialized) complete_view(statement, old);
    if (statement.object == syntax::Statement::Object::Function) {
      for (syntax::Name& file : statement.columns) file.text = store_code(file.text);
    }
    statement.if_exists = statement.or_replace = statement.must_replace = false;
    const syntax::Statement create = create_statement(statement);
    written_.stored.scan(text, {});
    CatalogObject object = object_defined_by(create);
    object.definition = text_of(create);
    const CatalogLinks links = create.materialized ? CatalogLinks{.defines = {object}} : links_of(object);
    if (old != nullptr && !create.materialized) check_dependents(links.defines[0]);
    plan_.links = links_text(links);
    if (create.materialized) plan_.script = script_of_view(create);
    return plan_;
  }

 private:
  /// Returns false if IF [NOT] EXISTS skips the statement.
  bool applies(const syntax::Statement& statement, const CatalogObject* old) {
    const CatalogObject wanted = object_defined_by(statement);
    const Location& location = statement.name[0].location;
    if (old == nullptr ? statement.must_replace : !statement.or_replace) {
      const std::string why = old == nullptr ? "there is no " + wanted.label() : "there is already a " + old->label();
      if (!statement.if_exists) throw SqlError(location, why, old == nullptr ? wanted.undefined_state() : old->duplicate_state());
      plan_.notices.push_back(why + "; skipping");
      return false;
    }
    if (old == nullptr) return true;
    if (old->kind != wanted.kind)
      throw SqlError(sqlstate::kWrongObjectType, location, "'" + old->name + "' is a " + old->noun() + ", not a " + wanted.noun());
    if (!old->is_of_script()) return true;
    throw SqlError(location,
                   old->label() + " belongs to the script of job " + std::to_string(old->job) + "; change it with 'weir upgrade'");
  }

  /// An ALTER keeps what it does not mention. A CREATE records the session's time zone, so that later sessions do not change it.
  void complete_view(syntax::Statement& view, const CatalogObject* old) {
    syntax::Statement base;
    if (view.must_replace) base = parse_definition(texts_.emplace_back("<stored view>", old->definition), no_placeholder);
    else if (script_.time_zone != "UTC") base.table.options.push_back({{"table.local-time-zone"}, {script_.time_zone}});
    for (const syntax::Option& option : view.table.options) {
      plan_.settings[option.key.text] = option.value.text;
      if (is_upgrade_setting(option.key.text)) continue;
      std::erase_if(base.table.options, [&](const syntax::Option& kept) { return kept.key.text == option.key.text; });
      base.table.options.push_back(option);
    }
    view.table.options = base.table.options;
    for (const syntax::Option& option : view.table.options) apply_setting(written_.settings, option);
    if (view.table.comment.empty()) view.table.comment = base.table.comment;
    if (!view.query) view.columns = base.columns;
    if (!view.query) view.query = base.query;
  }

  /// Returns the CREATE that gives the same object as the statement, without LIKE and without an earlier definition.
  syntax::Statement create_statement(const syntax::Statement& statement) {
    using Kind = syntax::Statement::Kind;
    const CatalogEntryPtr entry = written_.apply(statement);
    if (statement.materialized) require_unbounded(entry);
    if (!entry->files.empty()) try_to_load(*entry);
    if (statement.materialized || !entry->is_relation()) return statement;
    syntax::Statement create{.kind = entry->query ? Kind::CreateView : Kind::CreateTable,
                             .object = statement.object,
                             .name = {entry->name},
                             .table = entry->table,
                             .columns = entry->column_names,
                             .query = entry->query};
    for (syntax::Column& column : create.table.columns) column.after.reset();
    if (!create.query) check_table(create);
    else if (statement.query) create.query = with_fixed_columns(create.query);
    return create;
  }

  /// A failure is not an error, since the settings of a job can add other files or choose another interpreter.
  void try_to_load(const CatalogEntry& function) {
    try {
      written_.functions.describe(function);
    } catch (const Failure& failure) {
      plan_.notices.push_back(std::string("the function cannot be loaded from its own files alone: ") + failure.what());
    }
  }

  void require_unbounded(const CatalogEntryPtr& view) {
    written_.planner.add_view(view, written_.editor.catalog(), {});
    if (!written_.planner.bounded()) return;
    throw SqlError(view->name.location,
                   "the view's input is bounded, so its job would end and its rows would be lost; read an unbounded table, such as a "
                   "directory with 'source.monitor-interval'");
  }

  void check_table(const syntax::Statement& create) const {
    if (!names_connector(create.table))
      throw SqlError(create.name[0].location,
                     "a table needs WITH ('connector' = ...), since Weir stores only the rows of materialized views");
    if (const auto problems = definition_problems(create, connectors_); !problems.empty()) throw SqlError(problems.front());
  }

  /// As in PostgreSQL and Flink, `*` stands for the columns that exist when the view is created.
  std::shared_ptr<const syntax::Query> with_fixed_columns(const std::shared_ptr<const syntax::Query>& query) {
    if (!selects_all_columns(tokens_of(texts_.front(), {}))) return query;
    const auto columns = written_.planner.columns_of(*query, written_.editor.catalog(), {});
    const auto names = mapped(columns, [](const DescribedColumn& column) { return syntax::text_of(syntax::Name{column.name}); });
    if (std::set<std::string>(names.begin(), names.end()).size() != names.size()) return query;
    const std::string text = "CREATE VIEW v AS SELECT " + weir::joined(names, ", ") + " FROM (" + text_of(*query) + ")";
    return parse_definition(texts_.emplace_back("definition", text), no_placeholder).query;
  }

  /// Binds the text that will be stored, which may use fewer objects than the statement did.
  CatalogLinks links_of(CatalogObject object) {
    ScriptText& text = texts_.emplace_back("definition", object.definition);
    const CatalogEntryPtr entry = stored_.apply(parse_definition(text, no_placeholder));
    stored_.stored.scan(text, no_placeholder);
    if (entry->is_relation()) {
      object.columns = catalog_columns(stored_.planner.columns_of(entry, stored_.editor.catalog(), {}));
      fields_of_object(object);  // every query reads these types back
    } else {                     // a function that is in use must keep its parameter types
      const auto types = mapped(entry->table.columns, [](const syntax::Column& column) { return rows::to_text(type_of(column.type)); });
      object.columns = {{"parameters", weir::joined(types, ", ")}};
    }
    return {.defines = {object}, .uses = stored_.stored.dependencies(StoredCatalog::Uses::Direct)};
  }

  /// The replicated state compares only columns, but a view can also need a watermark, a key, or the result type of a function. Cycles and
  /// new names are left to that state.
  void check_dependents(const CatalogObject& changed) {
    if (changed.name != plan_.replaces || std::ranges::count(stored_.stored.used_objects(), changed.key(), &CatalogObject::key) > 0) return;
    std::vector<CatalogObject> objects = objects_;
    *std::ranges::find(objects, changed.key(), &CatalogObject::key) = changed;
    DefinitionTrial before([this] { return objects_; }, script_, connectors_);
    DefinitionTrial after([&] { return objects; }, script_, connectors_);
    for (const CatalogObject* view : views_mentioning(changed, objects_)) {
      const std::string problem = problem_of(*view, after);
      if (!problem.empty() && problem_of(*view, before).empty())
        throw Failure(changed.label() + " is used by " + view->label() + ", which the change would break: " + problem,
                      sqlstate::kDependentObjects);
    }
  }

  /// Returns an empty string if the view binds. A materialized view may get other types, since its job keeps the old definitions.
  std::string problem_of(const CatalogObject& view, DefinitionTrial& trial) try {
    const syntax::Statement create = parse_definition(texts_.emplace_back("<stored view>", view.definition), no_placeholder);
    const std::vector<DescribedColumn> columns = trial.planner.columns_of(*create.query, trial.editor.catalog(), {});
    if (create.materialized) return "";
    const rows::Fields stored = fields_of_object(view);
    if (columns.size() != stored.size()) return "it would have other columns";
    for (std::size_t i = 0; i < stored.size(); ++i) {
      const std::string type = catalog_column("", columns[i].type.or_null()).type;
      if (type != catalog_column("", stored[i].type.or_null()).type) return "column '" + stored[i].name + "' would have the type " + type;
    }
    return "";
  } catch (const SqlError& error) {
    return error.message();
  }

  static std::string script_of_view(syntax::Statement view) {
    std::string script;
    for (const syntax::Option& option : std::exchange(view.table.options, {})) script += "SET " + text_of(option) + ";\n";
    return script + text_of(view) + ";\n";
  }

  const Script& script_;
  const rows::TableConnectors& connectors_;
  const std::vector<CatalogObject> objects_;
  std::deque<ScriptText> texts_;  // the statement comes first
  DefinitionTrial written_{[this] { return objects_; }, script_, connectors_};
  DefinitionTrial stored_{[this] { return objects_; }, script_, connectors_};
  DefinitionPlan plan_;
};

}  // namespace

syntax::Name stored_name(const syntax::Path& path) {
  const Database stored = stored_database();
  const syntax::Name& name = path.back();
  if (path.size() > 3 || (path.size() > 1 && path[path.size() - 2].text != stored.name) ||
      (path.size() == 3 && path[0].text != stored.catalog))
    throw SqlError(location_of(path), "the catalog has only the schema 'public'");
  const bool has_control = std::ranges::any_of(name.text, [](char c) { return static_cast<unsigned char>(c) < ' ' || c == '\x7f'; });
  if (name.text.empty() || name.text.size() > kLongestStoredName || has_control)
    throw SqlError(name.location, "a stored name must have 1 to 200 bytes, and no control characters");
  return name;
}

DefinitionPlan plan_definition(const Script& script, const rows::TableConnectors& connectors, const StoreCode& store_code) {
  DefinitionPlan plan;
  run_on_deep_stack([&] {
    DefinitionPlanner planner(script, connectors);
    try {
      plan = planner.run(store_code);
    } catch (const SqlError& error) {
      throw ScriptErrors({error});
    }
  });
  return plan;
}

}  // namespace weir::sql
