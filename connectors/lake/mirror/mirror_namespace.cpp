#include <weir/lake/mirror_namespace.hpp>

#include <algorithm>

#include <weir/base/mapped.hpp>
#include <weir/base/operator_warning.hpp>
#include <weir/connectors/source_identity.hpp>
#include <weir/connectors/table_difference.hpp>
#include <weir/lake/catalog_library.hpp>
#include <weir/lake/iceberg_log.hpp>

namespace weir::lake {
namespace {

bool keeps_data(const MirrorTable& table) { return table.description().properties.contains(kMirrorKeeps); }

bool starts_anew(const databases::SchemaEvent& event) { return !event.before || event.action == DatabaseAction::CopyBegin; }

void copy_table(MirrorTable& from, MirrorTable& to) {
  const TableDescription& table = from.description();
  const auto key = mapped(table.identifier_ids, [&](int id) { return find_field(table.schema, id)->name; });
  if (!to.exists()) to.create({table.schema, table.spec.fields, key, table.properties});
  const auto writer = to.writer(to.description().schema);
  from.read({}, [&](const ParquetColumn& rows, std::span<const std::uint32_t> live) {
    ParquetColumn copied(stored_field(table.schema));
    for (const std::uint32_t row : live) copied.add(rows, row);
    writer->write(std::move(copied));
  });
  to.commit({writer->flush()}, {}, MirrorTable::OldRows::Go);
}

}  // namespace

void refuse_foreign_change() {
  throw PermanentFailure(
      "it was removed or replaced, another job mirrors into it, or it has changed too much since the restored savepoint; start the job "
      "without its state to copy the source again");
}

MirrorNamespace::MirrorNamespace(IcebergMirror options, const PublisherContext& context, const HeldTables& holds, StoreFactory* disk)
    : options_(std::move(options)),
      holds_(holds),
      disk_(disk),
      stop_(context.stop),
      sink_(context.sink),
      catalog_(open_iceberg_catalog(options_.catalog, stop_)) {}

MirrorNamespace::~MirrorNamespace() = default;

MirrorTable& MirrorNamespace::table(const std::string& name) {
  last_table_ = name;
  if (const auto found = tables_.find(name); found != tables_.end()) return found->second;
  SinkOptions sink{.format = LakeFormat::Iceberg, .address = iceberg_address(options_.catalog, {options_.database, name})};
  sink.properties = options_.table_properties;
  sink.compaction = options_.compaction;
  sink.disk = disk_;
  return tables_.try_emplace(name, sink, iceberg_log(sink.address.text(), catalog_->table(sink.address.name), sink.declared()), stop_)
      .first->second;
}

TableChanges& MirrorNamespace::changes(const std::string& name) {
  return changes_.try_emplace(name, table(name), options_.policy.invalid_values, sink_).first->second;
}

const databases::SourceTable* MirrorNamespace::loaded_source(const std::string& name) const {
  const auto found = tables_.find(name);
  return found != tables_.end() && found->second.source() ? &*found->second.source() : nullptr;
}

bool MirrorNamespace::is_held(const databases::SourceTable& source) const {
  return std::ranges::any_of(holds_, [&](const auto& entry) { return entry.second.table == source.id; });
}

std::vector<std::string> MirrorNamespace::changed_tables() const { return map_keys(changes_); }

const std::vector<std::string>& MirrorNamespace::children_of(const databases::TableDefinition& parent) {
  const auto [entry, is_new] = children_.try_emplace(parent.id());
  if (!is_new || parent.product == databases::Product::Postgres) return entry->second;
  if (!std::exchange(has_all_children_, true)) {
    for (const std::string& name : catalog_->tables(options_.database)) {
      const MetadataPtr metadata = tables_.contains(name) ? nullptr : catalog_->table({options_.database, name})->load();
      if (metadata && member(metadata->fields, "properties").contains(kMirrorSource)) table(name);
    }
  }
  for (const auto& [name, child] : tables_) {
    if (!child.source() || is_held(*child.source()) || keyword_property(child.description().properties, kMirrorKeeps) == "table") continue;
    const databases::TableDefinition& source = child.source()->definition;
    const bool refers = std::ranges::count(source.cascades, entry->first, &databases::UnloggedCascade::parent) > 0;
    if (refers && source.database == parent.database && mirrored_name(source) == name) entry->second.push_back(name);
  }
  return entry->second;
}

void MirrorNamespace::apply(const databases::SchemaEvent& event, const ChangePosition& position, SchemaChangeBehavior behavior) {
  const std::string name = mirrored_name(event.table.definition);
  children_.clear();
  changes_.erase(name);
  if (event.action == DatabaseAction::Drop) {
    if (!mirrors(name, event.table)) return;
    return behavior == SchemaChangeBehavior::Evolve ? drop(name) : table(name).alter({.set_properties = {{kMirrorKeeps, "table"}}});
  }
  if (event.before && mirrored_name(event.before->definition) != name) rename(event);
  const auto& reached = table(name).source();
  if (table(name).exists() && (!reached || reached->version != event.table.version)) evolve(event, behavior);
  if (!table(name).exists()) {
    const bool is_replaced = table(retired_name(name, event.table.version)).exists();
    MirrorTable& created = table(name);
    if (event.before && !is_replaced) refuse_foreign_change();
    TableDefinition definition = mirrored_table(event.table.definition);
    definition.properties[kMirrorSource] = source_property(event.table);
    created.create(std::move(definition));
  }
  if (!is_restated(event)) rewrite_rows(event, position, behavior);
}

bool MirrorNamespace::mirrors(const std::string& name, const databases::SourceTable& source) {
  const auto& stored = table(name).source();
  return stored && stored->id == source.id;
}

void MirrorNamespace::require_replaceable(MirrorTable& existing, const databases::TableDefinition& source) const {
  if (const auto& earlier = existing.source(); earlier && earlier->definition.database == source.database) {
    if (earlier->definition.id() != source.id())
      throw PermanentFailure("both " + source.id() + " and " + earlier->definition.id() +
                             " map to this name; exclude or rename one of them");
    if (is_from_same_server(earlier->definition, source)) return;
  }
  if (options_.policy.existing_rows != ExistingRows::Replace && !existing.is_empty())
    throw PermanentFailure("it has rows that no mirror of " + source.database +
                           " on this source server has written; to delete them, set 'sink.existing-rows' = 'replace'");
  if (!existing.source()) return;
  warn(sink_, "the table " + mirrored_name(source) + " is taken over from a mirror of another database, which can no longer write to it");
}

void MirrorNamespace::rename(const databases::SchemaEvent& event) {
  const std::string from = mirrored_name(event.before->definition);
  const std::string to = mirrored_name(event.table.definition);
  if (!mirrors(from, event.table)) return;
  if (table(to).exists() && !mirrors(to, event.table)) {
    require_replaceable(table(to), event.table.definition);
    move(to, retired_name(to, ~event.table.version));
  }
  move(from, to);
}

/// Alters the table, or else moves it out of the way of a new one.
void MirrorNamespace::evolve(const databases::SchemaEvent& event, SchemaChangeBehavior behavior) {
  const std::string name = mirrored_name(event.table.definition);
  MirrorTable& target = table(name);
  if (!event.before) require_replaceable(target, event.table.definition);
  else if (!mirrors(name, event.table)) refuse_foreign_change();
  const auto alteration = mirror_alteration(target.description(), event, behavior, options_.policy.truncated_rows);
  const bool has_kept_data = keeps_data(target) || (alteration && alteration->set_properties.contains(kMirrorKeeps));
  if (alteration && !(starts_anew(event) && has_kept_data)) return target.alter(*alteration);
  if (is_restated(event)) refuse_foreign_change();
  if (!target.source())
    throw PermanentFailure("its columns do not have the types that the source needs; drop it, so that the mirror creates it");
  move(name, retired_name(name, event.table.version));
}

void MirrorNamespace::rewrite_rows(const databases::SchemaEvent& event, const ChangePosition& position, SchemaChangeBehavior behavior) {
  const databases::TableDefinition& source = event.table.definition;
  const std::string name = mirrored_name(source);
  const std::string retired = retired_name(name, event.table.version);
  MirrorTable& old = table(retired);
  const bool discards = behavior == SchemaChangeBehavior::Evolve;
  const bool truncates = event.action == DatabaseAction::Truncate;
  const bool archives = truncates && !discards && !event.is_partial && options_.policy.truncated_rows == TruncatedRows::Archive;
  const bool empties = starts_anew(event) || (truncates && discards) || archives;
  const bool keeps_rows = !empties && !needs_copy(event.before->definition, source);
  const auto has_backfill = [&](const auto& column) { return column.backfill && !find_column(event.before->definition, column); };
  if (!table(name).has(position)) {
    if (archives && !table(name).is_empty()) copy_table(table(name), old);
    if (empties) changes(name).clear(position);
    if (keeps_rows && (old.exists() || std::ranges::any_of(source.columns, has_backfill)))
      changes(name).refill(old.exists() ? old : table(name), event.before->definition, position);
  }
  if (old.exists()) {
    const bool is_redundant = keeps_rows && event.describe().kind != databases::SchemaChange::Kind::Destructive;
    if (!keeps_data(old) && (discards || is_redundant)) drop(retired);
    else
      warn(sink_, "the table " + name + (archives ? " was truncated" : " was replaced") + ", and its previous contents are in " + retired);
  }
  forget(retired);
}

void MirrorNamespace::move(const std::string& from, const std::string& to) {
  if (options_.catalog.text({"uri"}).empty()) {  // a Hadoop catalog cannot rename
    copy_table(table(from), table(to));
    return drop(from);
  }
  require_same_table(from);
  forget(from);
  forget(to);
  catalog_->rename_table({options_.database, from}, {options_.database, to});
}

/// A decision may rest on a version that was loaded long ago, and catalogs rename and drop by name alone.
void MirrorNamespace::require_same_table(const std::string& name) {
  const MetadataPtr current = catalog_->table({options_.database, name})->load();
  if (current && text_member(current->fields, "table-uuid") != table(name).description().uuid) refuse_foreign_change();
}

void MirrorNamespace::drop(const std::string& name) {
  require_same_table(name);
  forget(name);
  catalog_->drop_table({options_.database, name});
}

void MirrorNamespace::forget(const std::string& name) {
  changes_.erase(name);
  tables_.erase(name);
}

}  // namespace weir::lake
