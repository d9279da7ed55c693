#include <weir/sql/stored_view.hpp>

#include <set>

#include <weir/encoding/ascii.hpp>
#include <weir/sql/calc.hpp>
#include <weir/sql/named_relations.hpp>
#include <weir/sql/postgres_context.hpp>
#include <weir/sql/postgres_queries.hpp>
#include <weir/sql/query_binder.hpp>
#include <weir/sql/query_expansion.hpp>
#include <weir/sql/select_syntax.hpp>
#include <weir/sql/shared_sources.hpp>
#include <weir/sql/stored_catalog.hpp>
#include <weir/sql/suspended_view.hpp>
#include <weir/sql/view_definition.hpp>

namespace weir::sql {
namespace {

/// PostgreSQL's names for a select list may repeat, but the columns of a view must differ.
RelationPtr with_unique_names(const RelationPtr& rows) {
  const std::vector<std::string> written = mapped(rows->columns(), &Attribute::name);
  std::vector<std::string> names = written;
  make_names_unique(names);
  return names == written ? rows : projected(rows, rows->all_columns(), std::move(names), rows->location());
}

/// The tables of one change log have the same source. Any other table is a source by itself.
std::string source_of_table(const CatalogEntryPtr& table, const rows::TableConnectors& connectors) {
  Owners owners;
  std::vector<Notice> notices;
  ScannedTable scanned{NamedRelations(connectors, owners).open({table, {}, table->name.location}, {.notices = &notices}), {}};
  scanned.reading = scanned.table.connected.reading();
  const std::string shared = shared_source_key(scanned);
  const bool is_exclusive =
      !scanned.reading.consumes.empty() && (shared.empty() || scanned.table.connected.spec().options.all().contains("slot.name"));
  const char* const kind = scanned.table.connected.connector() == "filesystem" ? kFileSource : "table ";
  return std::string(is_exclusive ? 1 : 0, kExclusiveSource) + (shared.empty() ? kind + ascii::lowercase(table->name.text) : shared);
}

/// `view` is null if it is new.
NamedRelations::Enclosing enclosing_of(const CatalogObject* view, const NamedRelations& named) {
  if (named.enclosing() || view == nullptr) return named.enclosing().value_or(NamedRelations::Enclosing());
  return {view->own_readers, view->suspension.pause_group != 0};
}

/// A view that is behind the others can be read only by the views that are behind with it.
void require_readable(const CatalogObject& view, const NamedRelations::Enclosing& reader) {
  if (reader.is_paused) return;
  if (view.is_suspended() && reader.own_readers.empty()) {
    throw SqlError(sqlstate::kWrongObjectState, {},
                   view.label() + " has failed, and cannot be read by another view; correct it with ALTER MATERIALIZED VIEW first");
  }
  if (!view.own_readers.empty() && reader.own_readers.empty())
    throw SqlError(sqlstate::kWrongObjectState, {}, view.label() + " cannot be read by another view until it has caught up");
}

}  // namespace

RelationPtr bind_stored_view(const CatalogEntryPtr& view, NamedRelations& named, const ExpressionContext& of_reader) {
  const ViewSettings& given = view->table.options;
  const CatalogObject* object = of_reader.catalog->stored()->object(CatalogObject::Kind::MaterializedView, view->name.text);
  NamedRelations own = named.nested(enclosing_of(object, named));
  if (object != nullptr && is_in_stored_text(view->name.location)) require_readable(*object, *own.enclosing());
  if (RelationPtr known = own.view(view)) return known;
  PostgresContext postgres{.order = {.is_legacy = grammar_of_view(given) != Grammar::Postgres}, .has_session = false};
  ScriptSettings settings = script_settings_of(given);
  if (settings.dialect == Dialect::Postgres) settings.postgres = &postgres;
  QueryBinder binder(*of_reader.catalog, settings, own, *of_reader.notices);
  CatalogEntry plain = *view;
  plain.kind = CatalogEntry::Kind::View;
  RelationPtr rows = binder.bind_view(std::make_shared<const CatalogEntry>(std::move(plain)));
  if (settings.postgres != nullptr) rows = with_unique_names(with_object_names(rows, binder.context()));
  own.add_view(view, rows);
  return rows;
}

void record_inputs(CatalogObject& view, const std::string& text, const Catalog& catalog, const JobPlanner& planner) {
  StoredCatalog& stored = *catalog.stored();
  std::set<std::string> sources;
  view.reads.clear();
  for (const CatalogObject* used : stored.inputs_of(text)) {
    view.reads.push_back(used->key());
    if (used->kind == CatalogObject::Kind::Table)
      sources.insert(source_of_table(stored.use(used->kind, {used->name}), planner.connectors()));
  }
  view.sources.assign(sources.begin(), sources.end());
}

AddedView add_stored_view(const syntax::Name& name, const Catalog& catalog, JobPlanner& planner) {
  StoredCatalog* stored = catalog.stored();
  const CatalogObject* object = stored == nullptr ? nullptr : stored->object(CatalogObject::Kind::MaterializedView, name.text);
  if (object == nullptr || !object->is_local_view())
    throw SqlError(name.location, "only the cluster's catalog can execute a materialized view; use CREATE or ALTER MATERIALIZED VIEW");
  const CatalogEntryPtr entry = stored->use(object->kind, name);
  const ViewSettings& settings = entry->table.options;
  const bool is_alone = stored->names(&CatalogObject::is_local_view).size() == 1;
  if (!is_alone && !may_share_job(settings)) throw SqlError(name.location, "the settings of " + object->label() + " need a job of its own");
  AddedView added{*object, check_expansion({.from = syntax::From{.path = {{"weir"}, {"public"}, name}}}, catalog)};
  if (object->suspension.layout.empty())
    added.object.columns = catalog_columns(planner.add_view(entry, catalog, script_settings_of(settings)));
  else planner.add_view(entry, suspended_rows(*object, name.location), script_settings_of(settings));
  if (object->suspension.pause_group != 0) planner.pause_view(object->name, object->suspension.failure);
  record_inputs(added.object, object->key(), catalog, planner);
  if (is_alone && !object->is_suspended() && !joins_dataflow(settings)) {
    added.object.reads.clear();
    added.object.sources.clear();
  }
  return added;
}

}  // namespace weir::sql
