// The definition of a source table, in terms that every target understands. It also has the native types, with which a target of the same
// product creates identical columns. Values. Savepoints hold the numbers of the enumerators.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace weir::databases {

enum class Product : std::uint8_t { Postgres, MySql, MariaDb };

/// The comments give the text of a value, which must be the same in a snapshot and in the log. Special values keep the spelling of their
/// server: NaN, Infinity, -infinity, 0000-00-00, 0044-03-15 BC. A fraction of a second is optional, and may have trailing zeros.
enum class TypeKind : std::uint8_t {
  Boolean,    // t or f; MySQL's TINYINT(1) is an Integer, because it holds other numbers too
  Integer,    // -12; `size` is in bits: 8, 16, 24, 32 or 64; also YEAR
  Unsigned,   // 12, without the zeros of ZEROFILL; `size` as for Integer
  Decimal,    // -12.50; `size` digits, of which `scale` follow the point
  Float,      // 1.5e+20, with enough digits to identify the value; `size` is 32 or 64
  Char,       // UTF-8, padded or not as the server returns it; `size` characters
  String,     // UTF-8; up to `size` characters; also ENUM and SET, with `labels`
  Binary,     // the bytes themselves; up to `size` bytes; also MySQL's spatial types, as SRID and WKB
  Bits,       // 0101; exactly `size` digits
  Date,       // 2024-02-29
  Time,       // 13:00:00.25; for this and the next three, `scale` is the number of fractional digits
  Elapsed,    // -838:59:59.25; MySQL's TIME
  Timestamp,  // 2024-02-29 13:00:00.25
  Instant,    // the same in UTC, without an offset; PostgreSQL's timestamptz and MySQL's TIMESTAMP
  Json,       // as the server prints it
  Uuid,       // lowercase, with hyphens
  Other,      // the server's text: arrays, ranges, intervals, network addresses
};

struct ColumnType {
  TypeKind kind = TypeKind::Other;
  std::uint32_t size = 0;  // 0: unlimited
  std::uint32_t scale = 0;
  /// As CREATE TABLE accepts it in an empty database of the product: "int unsigned", "numeric(10,2)[]". A domain is replaced by its base
  /// type, and any other user-defined type by text. If it is empty, the target derives a type from the other fields.
  std::string native = {};
  std::string collation = {};  // in MySQL and MariaDB
  std::vector<std::string> labels = {};

  friend bool operator==(const ColumnType&, const ColumnType&) = default;
};

struct ColumnDefinition {
  std::string name;
  ColumnType type;
  bool nullable = true;
  /// Stays the same when the column is renamed, and is not used again after it is dropped. With 0, columns are matched by name.
  std::uint32_t id = 0;
  /// The value that the existing rows got when the column was added; empty for NULL. It matters only in the first definition with the column.
  std::optional<std::string> backfill = {};

  friend bool operator==(const ColumnDefinition&, const ColumnDefinition&) = default;
};

enum class ReferentialAction : std::uint8_t { None, Cascade, SetNull };

/// A foreign key whose actions change rows without a trace in the log, so that a target has to repeat them.
struct UnloggedCascade {
  std::vector<std::string> columns;
  std::string parent;  // a table_id()
  std::vector<std::string> parent_columns;
  ReferentialAction on_delete = ReferentialAction::None;
  ReferentialAction on_update = ReferentialAction::None;

  friend bool operator==(const UnloggedCascade&, const UnloggedCascade&) = default;
};

struct TableDefinition {
  Product product = Product::Postgres;
  std::string server = {};  // the result of server_identity_query(), by which a sink recognizes its own source
  std::string database = {};
  std::string schema = {};  // empty in MySQL
  std::string name = {};
  std::vector<ColumnDefinition> columns = {};
  /// The positions of the columns that identify a row after every single change. If there are none, the table is a multiset of rows.
  std::vector<std::uint32_t> key = {};
  std::vector<UnloggedCascade> cascades = {};
  /// In a table without a key: the positions of the columns of a unique index, by which a target can find its rows quickly.
  std::vector<std::uint32_t> index = {};

  std::string id() const;
  friend bool operator==(const TableDefinition&, const TableDefinition&) = default;
};

/// "orders" or "public.orders". A part that contains a dot or a double quote is quoted as in SQL.
std::string table_id(std::string_view schema, std::string_view name);

/// A query for one text that identifies a running server, whatever the address by which it was reached.
std::string server_identity_query(Product product);

/// A definition as nested packed rows, for changes and checkpoints. Later releases may append values to each row.
std::string pack_definition(const TableDefinition& table);
/// Throws PermanentFailure if the bytes are malformed.
TableDefinition unpack_definition(std::string_view packed);

/// Selects the tables that a source reads, including those that are created later. An empty filter selects all. Called on any thread.
using TableFilter = std::function<bool(std::string_view schema, std::string_view name)>;

/// Applies the filter, and leaves out the tables in which Weir's sinks record their commits.
bool is_selected(const TableFilter& filter, std::string_view schema, std::string_view name);

}  // namespace weir::databases
