// Many effects of a migration are not in the WAL's changes. A TableShape is what the catalog says about a table at one time. Checkpoints
// store it, so that it can be compared with a later one (catalog_watch.hpp). Reading it locks no table.
#pragma once

#include <map>

#include <weir/postgres/log_message.hpp>
#include <weir/record/codec.hpp>

namespace weir::postgres {

/// What the log has of an old row. Other: another index than the key's, or nothing.
enum class ReplicaIdentity : std::uint8_t { Full, Key, Other };

struct ColumnShape {
  std::uint32_t number = 0;  // stays when the column is renamed
  std::string name;
  std::string type;                       // as SQL writes it
  std::uint64_t logged_type = 0;          // as LoggedColumn has it
  std::uint32_t altered_by = 0;           // the transaction that last wrote its definition
  bool published = true;                  // the log has its values
  std::vector<std::string> former_names;  // under which older changes may have it
  std::vector<std::string> labels;        // of an enum
  bool has_default = false;               // so that it had values as soon as it was added
  bool unread = false;                    // the job's record has no field for it
  std::vector<std::string> type_parts;    // the enum values and composite types within its type; the text of a value changes if one goes

  bool has_lost_type_part(const ColumnShape& was) const;
};
WEIR_LAZY_RECORD(ColumnShape, number, name, type, logged_type, altered_by, published, former_names, labels, has_default, unread,
                 type_parts);

struct KeyColumn {
  std::string name;
  std::string type;
  std::string collation;  // empty if the type has none

  bool is_integer() const { return type == "smallint" || type == "integer" || type == "bigint"; }
  friend bool operator==(const KeyColumn&, const KeyColumn&) = default;
};
WEIR_LAZY_RECORD(KeyColumn, name, type, collation);

/// A relation that stores rows: a leaf partition, or a table without partitions.
struct LeafShape {
  std::uint32_t number = 0;
  std::string name;        // as SQL writes it
  std::uint32_t file = 0;  // TRUNCATE and every rewrite give it a new one
  std::uint32_t created_by = 0;
  std::uint32_t attached_by = 0;  // the transaction and its command that made it a part of the table
  std::uint32_t attached_at = 0;
  ReplicaIdentity identity = ReplicaIdentity::Full;
  bool logged = true;
  bool counted = false;  // the server has counted the rows of this file, which a rewrite does and TRUNCATE does not
  std::uint32_t tablespace = 0;
  std::string links;  // the transactions of all attachments up to the table; which is the youngest changes when their numbers wrap around
  std::string bound;  // of the table's own partition that it is or belongs to: "FOR VALUES IN (1)"
};
WEIR_LAZY_RECORD(LeafShape, number, name, file, created_by, attached_by, attached_at, identity, logged, counted, tablespace, links, bound);

struct PublicationShape {
  std::string version;   // changes when the publication is altered for this table; empty: it lacks the table
  std::string left_out;  // "updates, deletes"
  bool truncates = true;
  std::string row_filter;
  bool lists_table = false;  // by name, so that the table cannot become unlogged
};
WEIR_LAZY_RECORD(PublicationShape, version, left_out, truncates, row_filter, lists_table);

struct TableShape {
  std::uint32_t number = 0;  // 0: the table was never looked at
  bool partitioned = false;
  ReplicaIdentity identity = ReplicaIdentity::Full;
  bool wholly_readable = true;  // the user may select all columns, and so those of the system
  std::vector<ColumnShape> columns;
  std::vector<KeyColumn> key;  // the primary key, or else the index of the replica identity
  bool deferrable_key = false;
  std::vector<LeafShape> leaves;  // by number
  PublicationShape publication;
  Lsn seen_at = 0;                     // the end of the log at that moment
  std::uint32_t horizon = 0;           // all older transactions had ended
  bool inherited = false;              // other tables inherit from it, and are not partitions
  std::uint32_t last_column = 0;       // the highest number that a column has had
  std::uint32_t partition_column = 0;  // its number, if the table is partitioned by one column

  const ColumnShape* column(const std::string& name) const;
  const LeafShape* leaf(std::uint32_t leaf_number) const;
  /// The table in a FROM clause, without tables that inherit from it.
  std::string in_query(const std::string& name) const { return (partitioned ? "" : "ONLY ") + quote_table(name); }
};
WEIR_LAZY_RECORD(TableShape, number, partitioned, identity, wholly_readable, columns, key, deferrable_key, leaves, publication, seen_at,
                 horizon, inherited, last_column, partition_column);

/// The end of the log in SQL, also on a standby.
inline constexpr const char* kLogEnd = "CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_flush_lsn() END";

/// After FROM: the users' tables `c` with their schemas `n`. Partitions count as parts of their tables.
inline constexpr const char* kUserTables =
    "pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE relkind IN ('r', 'p') AND NOT relispartition AND "
    "NOT starts_with(nspname, 'pg_') AND nspname <> 'information_schema'";

/// What a publication says about each of its tables, by OID.
using PublishedTables = std::map<std::uint32_t, std::string>;

/// `condition` refers to pg_class as `c`. The server lists the whole publication whatever it is, so call this once for many tables.
PublishedTables read_published_tables(Connection& server, const std::string& publication, const std::string& condition);
/// By OID. The shape's number is 0 if there is no such table.
TableShape read_table_shape(Connection& server, std::uint32_t table, const PublishedTables& published);
/// Empty when there is no such table. The parts agree with each other within a transaction of repeatable reads.
std::optional<TableShape> read_table_shape(Connection& server, const std::string& table, const std::string& publication);

}  // namespace weir::postgres
