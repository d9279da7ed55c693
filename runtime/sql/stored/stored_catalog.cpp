#include <weir/sql/stored_catalog.hpp>

#include <algorithm>

#include <weir/base/confinement.hpp>
#include <weir/base/mapped.hpp>
#include <weir/base/node_socket.hpp>
#include <weir/sql/catalog_editor.hpp>
#include <weir/sql/grammar.hpp>
#include <weir/sql/parser.hpp>
#include <weir/sql/table_definition.hpp>
#include <weir/sql/type_names.hpp>
#include <weir/sql/view_definition.hpp>
#include <weir/sql/view_feed.hpp>

namespace weir::sql {
namespace {

constexpr std::string_view kStoredTextPrefix = "<stored ";
constexpr std::string_view kSecretOptionSuffix = ".from-secret";

CatalogEntry table_of_remote_view(const CatalogObject& view, const Location& location) {
  CatalogEntry entry{.name = {view.name, location}};
  for (const auto& [name, type] : fields_of_object(view))
    entry.table.columns.push_back({.name = {name, location}, .type = name_of_type(type, location)});
  entry.table.options.push_back({{"connector", location}, {kViewConnector, location}});
  return entry;
}

/// A developer's options must not be applied with the files and credentials of another user. A client does not know who will own the job,
/// so it leaves the check to the node.
void refuse_foreign_definition(const CatalogObject& object, const Location& used_at) {
  if (object.owner.empty() || (confinement() != nullptr && confinement()->owner == object.owner) || !NodeSocket::connect()) return;
  throw SqlError(sqlstate::kInsufficientPrivilege, used_at,
                 "permission denied: only the jobs of the developer '" + object.owner + "' can use " + object.label() +
                     "; read a materialized view of it, or define it yourself");
}

}  // namespace

bool is_in_stored_text(const Location& location) {
  return location.script != nullptr && location.script->name().starts_with(kStoredTextPrefix);
}

bool selects_all_columns(const std::vector<Token>& tokens) {
  const auto selects = [](const Token& first, const Token& second) {
    const std::string word = in_capitals(first.text);
    const bool begins_item = word == "SELECT" || word == "DISTINCT" || word == "ALL" || word == "," || word == "." || word == "*/";
    return word == "NATURAL" || (begins_item && second.kind == Token::Kind::Symbol && second.text == "*");
  };
  return std::ranges::adjacent_find(tokens, selects) != tokens.end();
}

CatalogObject::Column catalog_column(const std::string& name, const rows::DataType& type) {
  return {name, syntax::text_of(name_of_type(type, {}))};
}

std::vector<CatalogObject::Column> catalog_columns(const std::vector<DescribedColumn>& columns) {
  return mapped(columns, [](const DescribedColumn& column) { return catalog_column(column.name, column.type); });
}

rows::Fields fields_of_object(const CatalogObject& object) {
  return mapped(object.columns, [&](const CatalogObject::Column& column) {
    ScriptText text("", column.type);
    try {
      TokenCursor cursor(tokens_of(text, no_placeholder));
      return rows::Field{column.name, type_of(syntax::parse_type(cursor))};
    } catch (const SqlError&) {  // its location would outlive the text
      throw SqlError({}, "column '" + column.name + "' of " + object.label() + " has a type that a table cannot have: " + column.type);
    }
  });
}

const std::map<std::string, CatalogObject>& StoredCatalog::objects() {
  if (objects_) return *objects_;
  std::map<std::string, CatalogObject> loaded;
  for (const CatalogObject& object : load_()) loaded.try_emplace(object.key(), object);
  return objects_.emplace(std::move(loaded));
}

const CatalogObject* StoredCatalog::object(CatalogObject::Kind kind, const std::string& name) {
  const auto found = objects().find(CatalogObject{kind, name}.key());
  return found == objects().end() ? nullptr : &found->second;
}

std::vector<std::string> StoredCatalog::names(const std::function<bool(const CatalogObject&)>& wanted) {
  std::vector<std::string> found;
  for (const auto& [key, object] : objects()) {
    if (wanted(object)) found.push_back(object.name);
  }
  return found;
}

StoredCatalog::Used& StoredCatalog::record(const CatalogObject& object, const Location& location) {
  Used& used = used_[object.key()];
  used.object = &object;
  used.is_direct = used.is_direct || !is_in_stored_text(location);
  const auto user = keys_of_texts_.find(location.script);
  if (location.script != nullptr) references_[user == keys_of_texts_.end() ? "" : user->second].insert(object.key());
  return used;
}

CatalogEntryPtr StoredCatalog::use(CatalogObject::Kind kind, const syntax::Name& name) {
  const CatalogObject* found = object(kind, name.text);
  if (found == nullptr) return nullptr;
  Used& used = record(*found, name.location);
  if (used.entry) return used.entry;
  CatalogEntry entry = found->job != 0 ? table_of_remote_view(*found, name.location) : parse(*found, name.location);
  entry.written_in = stored_database();
  entry.stored = true;
  return used.entry = std::make_shared<const CatalogEntry>(std::move(entry));
}

CatalogEntry StoredCatalog::parse(const CatalogObject& object, const Location& used_at) {
  if (object.definition.empty() && user_ == User::Query)
    throw SqlError(used_at, "only a job can use " + object.label() + "; create a materialized view with it, and query that view");
  if (object.definition.empty())
    throw SqlError(sqlstate::kInsufficientPrivilege, used_at, "permission denied: " + object.label() + " uses a secret of another owner");
  if (user_ == User::Script) refuse_foreign_definition(object, used_at);
  ScriptText& text = texts_.emplace_back(std::string(kStoredTextPrefix) + object.noun() + " " + object.name + ">", object.definition);
  keys_of_texts_[&text] = object.key();
  if (object.kind == CatalogObject::Kind::MaterializedView) return parse_materialized_view(object, text);
  const ParsedScript parsed = parse_script(text, no_placeholder);
  if (!parsed.errors.empty()) throw SqlError(parsed.errors.front());
  if (parsed.statements.size() != 1 || parsed.statements[0].name.empty() || !parsed.secrets.empty())
    throw SqlError(used_at, "the definition of " + object.label() + " is damaged");
  scan(text, no_placeholder);
  CatalogEntry entry = entry_as_written(parsed.statements[0]);
  if (entry.kind == CatalogEntry::Kind::Table) entry.table = checked_definition(std::move(entry.table));
  return entry;
}

CatalogEntry StoredCatalog::parse_materialized_view(const CatalogObject& view, ScriptText& definition) {
  CatalogEntry entry = entry_of_view(parse_view_header(definition), texts_, definition.name());
  keys_of_texts_[&texts_.back()] = view.key();
  scan(texts_.back(), placeholders_of_view(entry.table.options));
  return entry;
}

void StoredCatalog::scan(ScriptText& text, const Placeholders& placeholders) {
  if (used_.empty() && text.text().find(kSecretOptionSuffix) == std::string::npos) return;
  const std::vector<Token> tokens = tokens_of(text, placeholders);
  uses_all_columns_ = uses_all_columns_ || selects_all_columns(tokens);
  const bool declares_columns = text.name().starts_with(std::string(kStoredTextPrefix) + "table");
  for (std::size_t i = 0; i < tokens.size(); ++i) {
    const Token& token = tokens[i];
    if ((token.kind == Token::Kind::Word || token.kind == Token::Kind::QuotedName) && !declares_columns) note_column(token.text);
    if (i < 2 || token.kind != Token::Kind::Text || tokens[i - 1].text != "=" || !tokens[i - 2].text.ends_with(kSecretOptionSuffix))
      continue;
    const CatalogObject* secret = object(CatalogObject::Kind::Secret, token.text);
    if (secret == nullptr)
      throw SqlError(sqlstate::kUndefinedObject, token.location, "there is no secret '" + token.text + "' that you own; see SHOW SECRETS");
    record(*secret, token.location);
  }
}

std::vector<const CatalogObject*> StoredCatalog::inputs_of(const std::string& key) const {
  std::set<std::string> found;
  for (std::vector<std::string> open{key}; !open.empty();) {
    const auto references = references_.find(open.back());
    open.pop_back();
    if (references == references_.end()) continue;
    for (const std::string& used : references->second) {
      if (found.insert(used).second && used_.at(used).object->kind != CatalogObject::Kind::MaterializedView) open.push_back(used);
    }
  }
  return mapped(found, [&](const std::string& used) { return used_.at(used).object; });
}

std::vector<CatalogObject> StoredCatalog::used_objects() const {
  return mapped(used_, [](const auto& used) {
    CatalogObject object = *used.second.object;
    if (object.job != 0) object = {object.kind, object.name, object.owner, object.job, "", object.columns};
    return object;
  });
}

std::vector<CatalogObject> StoredCatalog::dependencies(Uses uses) const {
  std::vector<CatalogObject> all;
  for (const auto& [key, used] : used_) {
    if (used.object->is_local_view() || (uses == Uses::Direct && !used.is_direct)) continue;
    CatalogObject& object = all.emplace_back(*used.object);
    object.definition.clear();
    if (object.is_relation() && !uses_all_columns_)
      std::erase_if(object.columns, [&](const CatalogObject::Column& column) { return !words_.contains(in_capitals(column.name)); });
  }
  return all;
}

}  // namespace weir::sql
