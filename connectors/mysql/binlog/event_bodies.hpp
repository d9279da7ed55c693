// Parses the bodies of events. The results borrow from the event, except for TransactionStart and TableMap.
#pragma once

#include <weir/mysql/event_reader.hpp>
#include <weir/mysql/gtid_set.hpp>

namespace weir::mysql::binlog {

struct TransactionStart {
  Gtid gtid;
  bool has_begun = false;  // MariaDB logs no BEGIN
  bool is_xa = false;
  bool is_void = false;  // the start or the rollback of MariaDB's two-phase ALTER
};
TransactionStart parse_transaction_start(const Event& event);

struct Query {
  std::string_view database;
  std::string_view text;  // in the client's character set
  std::uint64_t sql_mode = 0;
  std::uint32_t client_collation = 0;
  std::uint32_t server_collation = 0;
};
Query parse_query(const Event& event);

enum class FieldType : std::uint8_t {
  Tiny = 1,
  Short = 2,
  Long = 3,
  Float = 4,
  Double = 5,
  OldTimestamp = 7,
  LongLong = 8,
  Int24 = 9,
  Date = 10,
  OldTime = 11,
  OldDateTime = 12,
  Year = 13,
  VarChar = 15,
  Bit = 16,
  Timestamp = 17,
  DateTime = 18,
  Time = 19,
  CompressedBlob = 140,
  CompressedVarChar = 141,
  Vector = 242,
  Json = 245,
  Decimal = 246,
  Enum = 247,
  Set = 248,
  Blob = 252,
  VarString = 253,
  Char = 254,
  Geometry = 255,
};

struct LoggedColumn {
  FieldType type = FieldType::Long;
  std::uint32_t length = 0;        // the bytes of a CHAR, the bits of a BIT, or the digits of a DECIMAL
  std::uint32_t scale = 0;         // fractional digits
  std::uint32_t fixed_bytes = 0;   // of a value
  std::uint32_t prefix_bytes = 0;  // of the length that precedes a value; 0 if the size is fixed

  // binlog_row_metadata = MINIMAL adds the first two, and FULL the others.
  std::optional<bool> is_unsigned = {};
  std::uint32_t collation = 0;
  std::string name = {};
  std::vector<std::string> labels = {};  // in the column's character set
};

enum class Dialect : std::uint8_t { MySql, MariaDb };

/// The number by which row events refer to a table map.
inline std::uint64_t table_number(const Event& event) { return EventBytes{event.body}.little(6); }

struct TableMap {
  std::string database;
  std::string table;
  std::string description;  // of the columns
};
TableMap parse_table_map(const Event& event);
std::vector<LoggedColumn> parse_columns(const TableMap& map, Dialect dialect);

struct RowImages {
  bool has_before = false;
  bool has_after = false;
  bool is_complete = true;  // the images have all columns
  bool has_partial_json = false;
  bool skips_foreign_keys = false;
  std::size_t columns = 0;
  EventBytes images;
};
RowImages parse_rows(const Event& event);

}  // namespace weir::mysql::binlog
