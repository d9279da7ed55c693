#include <weir/postgres/source_catalog.hpp>

#include <algorithm>

#include <weir/base/text.hpp>
#include <weir/postgres/source_types.hpp>

namespace weir::postgres {
namespace {

/// OID, schema, name, version, database, server, ownership and row-level security. A catalog row gets a new xmin whenever it is updated.
/// It avoids pg_publication_tables, which takes time for every published table. The schema repack has the temporary tables of pg_repack.
std::string listing_query(bool publishes_schemas) {
  const std::string published_schemas = publishes_schemas ? "(SELECT sum(oid::bigint) FROM pg_publication_namespace)" : "0";
  return R"(SELECT c.oid, nspname, relname, concat_ws(' ', c.xmin, n.xmin, has_table_privilege(c.oid, 'SELECT'),
      (SELECT sum(xmin::text::bigint) FROM pg_attribute WHERE attrelid = c.oid),
      (SELECT sum(xmin::text::bigint) FROM pg_index WHERE indrelid = c.oid),
      (SELECT sum(oid::bigint) FROM pg_publication_rel WHERE prrelid = c.oid),
      (SELECT sum(xmin::text::bigint) FROM pg_publication), (SELECT sum(xmin::text::bigint) FROM pg_enum),
      (SELECT sum(a.xmin::text::bigint) FROM pg_class t JOIN pg_attribute a ON attrelid = t.oid WHERE relkind = 'c'),
      row_security_active(c.oid), )" +
         published_schemas + "), current_database(), (" + databases::server_identity_query(databases::Product::Postgres) +
         "), pg_has_role(relowner, 'USAGE'), row_security_active(c.oid) FROM " + kUserTables + " AND nspname <> 'repack'";
}

/// For each column, whether it is nullable, and the value of the rows that are older than it. Only leaves store that value.
std::string backfill_query(const TableShape& shape) {
  return "SELECT NOT attnotnull, (SELECT array_to_string(attmissingval, '') FROM pg_attribute WHERE atthasmissing AND attname = a.attname "
         "AND attrelid = ANY ('{" +
         comma_list(shape.leaves, [](const LeafShape& leaf) { return std::to_string(leaf.number); }) +
         "}'::oid[]) LIMIT 1) FROM pg_attribute a WHERE attnum > 0 AND NOT attisdropped AND attrelid = " + std::to_string(shape.number) +
         " ORDER BY attnum";
}

/// The positions of the columns of a unique index that a target can have too.
std::vector<std::uint32_t> unique_columns(Connection& server, const SourceTable& table) {
  const auto& columns = table.definition.columns;
  std::vector<std::uint32_t> places;
  for (const Tuple& row :
       server.run("SELECT unnest((indkey::int2[])[0:indnkeyatts - 1]) FROM (SELECT * FROM pg_index WHERE indisunique AND "
                  "indexprs IS NULL AND indpred IS NULL AND indrelid = " +
                  std::to_string(table.shape.number) + " ORDER BY indexrelid LIMIT 1) i")) {
    const auto found = std::ranges::find(columns, std::stoul(row.at(0).value_or("0")), &databases::ColumnDefinition::id);
    if (found == columns.end() || found->type.kind == databases::TypeKind::Other || found->type.kind == databases::TypeKind::Json)
      return {};
    places.push_back(static_cast<std::uint32_t>(found - columns.begin()));
  }
  return places;
}

/// Empty unless the key is unique after every change, and the log has all its columns.
std::vector<std::uint32_t> usable_key(const SourceTable& table) {
  const auto& columns = table.definition.columns;
  std::vector<std::uint32_t> key;
  for (const KeyColumn& column : table.shape.key) {
    const auto found = std::ranges::find(columns, column.name, &databases::ColumnDefinition::name);
    if (found == columns.end() || table.shape.deferrable_key) return {};
    key.push_back(static_cast<std::uint32_t>(found - columns.begin()));
  }
  return key;
}

std::string capture_fault(const SourceTable& table) {
  const bool has_key = !table.definition.key.empty();
  const auto suffices = [&](ReplicaIdentity identity) {
    return identity == ReplicaIdentity::Full || (has_key && identity == ReplicaIdentity::Key);
  };
  const auto identity_fault = [&](const std::string& name) {
    return std::string(has_key ? "its replica identity is not its primary key"
                               : "it has no primary key that can identify its rows in the log") +
           "; run ALTER TABLE " + name + " REPLICA IDENTITY FULL";
  };
  if (table.definition.schema.find('.') != std::string::npos) return "the name of its schema contains a dot; rename the schema";
  if (!table.shape.wholly_readable) return "the user may not read it; grant SELECT on it";
  if (!suffices(table.shape.identity)) return identity_fault(quote_table(table.name()));
  for (const LeafShape& leaf : table.shape.leaves) {
    if (!leaf.logged) return "it is unlogged; run ALTER TABLE " + leaf.name + " SET LOGGED";
    if (!suffices(leaf.identity)) return identity_fault(leaf.name);
  }
  return {};
}

/// pg_publication_tables does not keep to the snapshot, so a table that was dropped after the snapshot looks unpublished. It would be held
/// for that instead of dropped. Call this outside of the snapshot's transaction.
void remove_dropped(Connection& server, SourceTables& tables) {
  std::vector<std::string> unready;
  for (const auto& [number, table] : tables) {
    if (!table->is_ready()) unready.push_back(std::to_string(number));
  }
  if (unready.empty()) return;
  for (const Tuple& dropped : server.run("SELECT id FROM unnest('{" + joined(unready, ",") +
                                         "}'::oid[]) id WHERE NOT EXISTS (SELECT FROM pg_class WHERE oid = id)"))
    tables.erase(static_cast<std::uint32_t>(std::stoul(dropped.at(0).value_or("0"))));
}

}  // namespace

const databases::ColumnType& SourceCatalog::type_of(Connection& server, std::uint64_t logged_type) {
  if (!types_.contains(logged_type)) types_.emplace(logged_type, read_column_type(server, logged_type));
  return types_.at(logged_type);
}

SourceTablePtr SourceCatalog::read_table(Connection& server, std::uint32_t number, const Tuple& listed, const PublishedTables& published) {
  const auto text = [&](std::size_t column) { return listed.at(column).value_or(""); };
  SourceTable table{.shape = read_table_shape(server, number, published),
                    .definition = {.server = text(5), .database = text(4), .schema = text(1), .name = text(2)},
                    .version = text(3),
                    .is_owned = text(6) == "t"};
  const std::vector<Tuple> details = server.run(backfill_query(table.shape));
  for (std::size_t index = 0; const ColumnShape& column : table.shape.columns) {
    const Tuple& detail = details.at(index++);
    if (!column.published) continue;
    databases::ColumnDefinition defined{column.name, type_of(server, column.logged_type), detail.at(0) == "t", column.number};
    if (const auto& backfill = detail.at(1)) defined.backfill = canonical_text(defined.type.kind, *backfill);
    table.definition.columns.push_back(std::move(defined));
  }
  table.definition.key = usable_key(table);
  if (table.definition.key.empty()) table.definition.index = unique_columns(server, table);
  table.fault = text(7) == "t" ? "it has row-level security; give the user the attribute BYPASSRLS" : capture_fault(table);
  return std::make_shared<const SourceTable>(std::move(table));
}

SourceTables SourceCatalog::read_in_snapshot(Connection& server, const std::string& condition) {
  SourceTables tables;
  std::optional<PublishedTables> published;
  if (!publishes_schemas_) publishes_schemas_ = server.value("SELECT to_regclass('pg_catalog.pg_publication_namespace')").has_value();
  for (const Tuple& listed : server.run(listing_query(*publishes_schemas_) + " AND " + condition)) {
    if (!selects(listed.at(1).value_or(""), listed.at(2).value_or(""))) continue;
    const auto number = static_cast<std::uint32_t>(std::stoul(listed.at(0).value_or("0")));
    SourceTablePtr& table = known_[number];
    // The version does not cover partitions.
    if (!table || table->version != listed.at(3) || table->shape.partitioned || !table->is_ready()) {
      if (!published) published = read_published_tables(server, publication_, condition);
      table = read_table(server, number, listed, *published);
    }
    tables.emplace(number, table);
  }
  if (condition == "true") known_ = tables;
  return tables;
}

SourceTables SourceCatalog::read(Connection& server, const std::string& condition) {
  server.run("BEGIN READ ONLY ISOLATION LEVEL REPEATABLE READ");
  SourceTables tables = read_in_snapshot(server, condition);
  server.run("COMMIT");
  remove_dropped(server, tables);
  return tables;
}

SourceTablePtr SourceCatalog::find(Connection& server, std::uint32_t table) {
  return read(server, "c.oid = " + std::to_string(table))[table];
}

}  // namespace weir::postgres
