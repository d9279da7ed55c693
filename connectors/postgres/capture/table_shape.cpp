// Columns that only newer servers have are read through to_jsonb(), which gives NULL for them on older ones. Casts to regclass do not keep
// to the snapshot, and give a number for a table that was dropped a moment ago.
#include <weir/postgres/table_shape.hpp>

#include <algorithm>

#include <weir/base/text.hpp>

namespace weir::postgres {
namespace {

/// Of the relation `c`, as a ReplicaIdentity.
constexpr const char* kIdentityOfRelation = R"(
  CASE WHEN c.relreplident = 'f' THEN 0
       WHEN (SELECT indimmediate AND (c.relreplident = 'd' AND indisprimary OR c.relreplident = 'i' AND indisreplident) FROM pg_index
             WHERE indrelid = c.oid AND (indisprimary OR indisreplident) ORDER BY indisprimary DESC LIMIT 1) THEN 1
       ELSE 2 END)";

/// The privilege is NULL for a table that was dropped after the snapshot of the query.
std::string table_query(const std::string& number) {
  return std::string("SELECT 'table', relkind = 'p', ") + kIdentityOfRelation + ", has_table_privilege(oid, 'SELECT') IS NOT FALSE, " +
         kLogEnd +
         ", txid_snapshot_xmin(txid_current_snapshot()) % 4294967296, "
         "relkind <> 'p' AND EXISTS (SELECT FROM pg_inherits WHERE inhparent = c.oid), relnatts, "
         "(SELECT partattrs[0] FROM pg_partitioned_table WHERE partrelid = c.oid AND partnatts = 1) FROM pg_class c WHERE oid = " +
         number;
}

/// Selects the OID and the row of pg_publication_tables, as JSON because its columns depend on the server's version.
std::string published_tables_query(const std::string& publication) {
  return "SELECT c.oid, to_jsonb(t) FROM pg_publication_tables t JOIN pg_namespace n ON nspname = schemaname JOIN pg_class c ON "
         "relnamespace = n.oid AND relname = tablename WHERE t.pubname = " +
         quote_text(publication);
}

/// Before PostgreSQL 18 the list of published columns has the generated ones, but the log does not.
std::string columns_query(const std::string& number, const std::string& published) {
  return "SELECT 'column', attnum, attname, format_type(atttypid, atttypmod), atttypid, atttypmod, xmin, "
         "(attgenerated = '' OR current_setting('server_version_num')::int >= 180000) AND coalesce((" +
         published +
         " -> 'attnames') ? attname::text, true), atthasdef OR atthasmissing OR attidentity <> '' FROM pg_attribute WHERE attrelid = " +
         number + " AND attnum > 0 AND NOT attisdropped ORDER BY attnum";
}

/// Also for an array of an enum, and for a domain over one.
std::string labels_query(const std::string& number) {
  return "SELECT 'label', attnum, enumlabel FROM pg_attribute JOIN pg_type t ON t.oid = atttypid JOIN pg_enum ON enumtypid IN (t.oid, "
         "typelem, typbasetype) WHERE NOT attisdropped AND attrelid = " +
         number;
}

/// Follows arrays, domains and composite types to any depth. The OIDs of built-in types are below 16384.
std::string type_parts_query(const std::string& number) {
  return "WITH RECURSIVE used (number, id) AS (SELECT attnum, atttypid FROM pg_attribute WHERE atttypid >= 16384 AND attrelid = " + number +
         R"( UNION SELECT number, part FROM used JOIN pg_type t ON t.oid = id, LATERAL (SELECT typelem UNION ALL SELECT typbasetype
               UNION ALL SELECT atttypid FROM pg_attribute WHERE attrelid = typrelid) parts (part) WHERE part >= 16384)
           SELECT 'type', number, e.oid || ' ' || enumlabel FROM used JOIN pg_enum e ON enumtypid = id UNION ALL
           SELECT 'type', number, id || ' ' || ARRAY(SELECT attnum FROM pg_attribute WHERE attrelid = typrelid AND attnum > 0
               AND NOT attisdropped ORDER BY 1)::text FROM used JOIN pg_type t ON t.oid = id AND typtype = 'c')";
}

std::string key_query(const std::string& number) {
  return "SELECT 'key', attname, format_type(atttypid, atttypmod), nullif(attcollation, 0)::regcollation, NOT indimmediate FROM "
         "(SELECT * FROM pg_index WHERE indrelid = " +
         number +
         " AND (indisprimary OR indisreplident) ORDER BY indisprimary DESC LIMIT 1) i, "
         "unnest(indkey::int2[]) WITH ORDINALITY k (number, place), pg_attribute "
         "WHERE attrelid = indrelid AND attnum = k.number AND place <= indnkeyatts ORDER BY place";
}

/// A leaf is a part of the table since the youngest link above it. The definition of its column ctid is written only when it is created.
/// The age of a very old transaction is negative, and a cast to oid makes it unsigned.
std::string leaves_query(const std::string& number) {
  return "WITH RECURSIVE tree (relid, attached_by, attached_at, links, top) AS (SELECT " + number + R"(::oid, NULL::xid, NULL::cid, '',
              NULL::oid UNION ALL
            SELECT inhrelid, CASE WHEN age(attached_by)::oid < age(i.xmin)::oid THEN attached_by ELSE i.xmin END,
                   CASE WHEN age(attached_by)::oid < age(i.xmin)::oid THEN attached_at ELSE i.cmin END, concat(links, ' ', i.xmin),
                   coalesce(top, inhrelid)
            FROM tree JOIN pg_class p ON p.oid = relid AND p.relkind = 'p' JOIN pg_inherits i ON inhparent = relid
            WHERE to_jsonb(i) ->> 'inhdetachpending' IS DISTINCT FROM 'true')
          SELECT 'leaf', c.oid,
                 concat(CASE WHEN NOT pg_table_is_visible(c.oid) THEN relnamespace::regnamespace || '.' END, quote_ident(relname)),
                 relfilenode, a.xmin, attached_by, attached_at, )" +
         kIdentityOfRelation + R"(, relpersistence = 'p', reltuples >= 0, reltablespace, links,
                 (SELECT pg_get_expr(relpartbound, 0) FROM pg_class WHERE oid = top)
          FROM tree JOIN pg_class c ON c.oid = relid AND relkind <> 'p' LEFT JOIN pg_attribute a ON attrelid = relid AND attnum = -1
          ORDER BY c.oid)";
}

std::string publication_query(const std::string& number, const std::string& published) {
  return "SELECT 'publication', concat_ws(' ', p.oid, p.xmin, (SELECT oid FROM pg_publication_rel WHERE prpubid = p.oid AND prrelid = " +
         number +
         ")), concat_ws(', ', CASE WHEN NOT pubinsert THEN 'inserts' END, CASE WHEN NOT pubupdate THEN 'updates' END, "
         "CASE WHEN NOT pubdelete THEN 'deletes' END), pubtruncate, t ->> 'rowfilter', EXISTS (SELECT FROM pg_publication_rel WHERE "
         "prpubid = p.oid AND prrelid = " +
         number + ") FROM (SELECT " + published + " AS t) published JOIN pg_publication p ON p.pubname = t ->> 'pubname'";
}

/// Takes the columns of a row from left to right.
class CatalogRow {
 public:
  explicit CatalogRow(const Tuple& row) : row_(row) {}

  std::string text() { return row_.at(next_++).value_or(""); }
  bool flag() { return text() == "t"; }
  std::uint32_t number() { return static_cast<std::uint32_t>(std::stoll(row_.at(next_++).value_or("0"))); }
  ReplicaIdentity identity() { return static_cast<ReplicaIdentity>(number()); }
  std::uint64_t logged_type() {
    const std::uint64_t type = number();
    return type << 32 | number();
  }

 private:
  const Tuple& row_;
  std::size_t next_ = 0;
};

}  // namespace

bool ColumnShape::has_lost_type_part(const ColumnShape& was) const {
  return std::ranges::any_of(was.type_parts, [&](const std::string& part) { return std::ranges::count(type_parts, part) == 0; });
}

const ColumnShape* TableShape::column(const std::string& name) const {
  const auto found = std::ranges::find(columns, name, &ColumnShape::name);
  return found == columns.end() ? nullptr : &*found;
}

const LeafShape* TableShape::leaf(std::uint32_t leaf_number) const {
  const auto found = std::ranges::lower_bound(leaves, leaf_number, {}, &LeafShape::number);
  return found == leaves.end() || found->number != leaf_number ? nullptr : &*found;
}

PublishedTables read_published_tables(Connection& server, const std::string& publication, const std::string& condition) {
  PublishedTables tables;
  for (const Tuple& row : server.run(published_tables_query(publication) + " AND " + condition))
    tables[static_cast<std::uint32_t>(std::stoul(row.at(0).value_or("0")))] = row.at(1).value_or("");
  return tables;
}

TableShape read_table_shape(Connection& server, std::uint32_t table, const PublishedTables& published) {
  const std::string number = std::to_string(table);
  const std::string entry = (published.contains(table) ? quote_text(published.at(table)) : "NULL") + "::jsonb";
  const std::vector<std::string> queries{table_query(number),  columns_query(number, entry),     labels_query(number),    key_query(number),
                                         leaves_query(number), publication_query(number, entry), type_parts_query(number)};
  TableShape shape;
  for (const Tuple& tuple : server.run(joined(queries, "; "))) {
    CatalogRow row(tuple);
    const std::string kind = row.text();
    if (kind == "table") {
      shape.number = table;
      shape.partitioned = row.flag();
      shape.identity = row.identity();
      shape.wholly_readable = row.flag();
      shape.seen_at = parse_lsn(row.text());
      shape.horizon = row.number();
      shape.inherited = row.flag();
      shape.last_column = row.number();
      shape.partition_column = row.number();
    } else if (kind == "column") {
      shape.columns.push_back(
          {row.number(), row.text(), row.text(), row.logged_type(), row.number(), row.flag(), {}, {}, row.flag(), false, {}});
    } else if (kind == "label" || kind == "type") {
      const auto column = std::ranges::find(shape.columns, row.number(), &ColumnShape::number);
      if (column != shape.columns.end()) (kind == "label" ? column->labels : column->type_parts).push_back(row.text());
    } else if (kind == "key") {
      shape.key.push_back({row.text(), row.text(), row.text()});
      shape.deferrable_key = row.flag();
    } else if (kind == "leaf") {
      shape.leaves.push_back({row.number(), row.text(), row.number(), row.number(), row.number(), row.number(), row.identity(), row.flag(),
                              row.flag(), row.number(), row.text(), row.text()});
    } else {
      shape.publication = {row.text(), row.text(), row.flag(), row.text(), row.flag()};
    }
  }
  return shape;
}

std::optional<TableShape> read_table_shape(Connection& server, const std::string& table, const std::string& publication) {
  const auto number = server.value("SELECT to_regclass(" + quote_text(quote_table(table)) + ")::oid");
  if (!number) return std::nullopt;
  const PublishedTables published = read_published_tables(server, publication, "c.oid = " + *number);
  TableShape shape = read_table_shape(server, static_cast<std::uint32_t>(std::stoul(*number)), published);
  if (shape.number == 0) throw Failure(server.title() + ": '" + table + "' was created while the job looked for it");
  return shape;
}

}  // namespace weir::postgres
