#include <weir/mysql/event_bodies.hpp>

#include <algorithm>
#include <bit>

#include <weir/encoding/varint.hpp>
#include <weir/mysql/binary_values.hpp>

namespace weir::mysql::binlog {
namespace {

/// In MySQL's serialization library, the low bits of the first byte count the bytes that follow.
std::uint64_t serialized_integer(EventBytes& in) {
  const std::uint8_t first = in.byte();
  const auto more = static_cast<std::size_t>(std::countr_one(first));
  return more == 8 ? in.little(8) : (in.little(more) << 8 | first) >> (more + 1);
}

Gtid parse_tagged_gtid(EventBytes in) {
  const auto expect_field = [&](std::uint64_t id) {
    if (serialized_integer(in) != id) fail_malformed("a tagged GTID has unknown fields");
  };
  Gtid gtid;
  for (int header = 0; header < 3; ++header) serialized_integer(in);
  expect_field(0);
  serialized_integer(in);
  expect_field(1);
  for (int byte = 0; byte < 16; ++byte) gtid.source += static_cast<char>(serialized_integer(in));
  expect_field(2);
  gtid.number = static_cast<std::uint64_t>(from_zigzag(serialized_integer(in)));
  expect_field(3);
  gtid.source += in.take(serialized_integer(in));
  return gtid;
}

TransactionStart parse_mariadb_start(const Event& event) {
  constexpr unsigned kStandalone = 1, kHasCommitId = 2, kPreparesXa = 64, kCompletesXa = 128;
  constexpr unsigned kStartsAlter = 2, kRollsBackAlter = 8;
  EventBytes in{event.body};
  const std::uint64_t number = in.little(8);
  const auto domain = static_cast<std::uint32_t>(in.little(4));
  const unsigned flags = in.byte();
  if ((flags & kHasCommitId) != 0) in.take(8);
  const unsigned extra_flags = (flags & (kPreparesXa | kCompletesXa)) != 0 || in.rest.empty() ? 0 : in.byte();
  return {.gtid = {{}, domain, event.server, number},
          .has_begun = (flags & kStandalone) == 0,
          .is_xa = (flags & kPreparesXa) != 0,
          .is_void = (extra_flags & (kStartsAlter | kRollsBackAlter)) != 0};
}

/// Servers write the variables that are needed here before those of later releases.
void parse_session_variables(EventBytes in, Query& query) {
  constexpr std::uint8_t kFlags = 0, kSqlMode = 1, kAutoIncrement = 3, kCollations = 4, kCatalog = 6;
  while (!in.rest.empty()) {
    switch (in.byte()) {
      case kFlags:
      case kAutoIncrement: in.take(4); break;
      case kSqlMode: query.sql_mode = in.little(8); break;
      case kCatalog: in.take(in.byte()); break;
      case kCollations:
        query.client_collation = static_cast<std::uint32_t>(in.little(2));
        query.server_collation = static_cast<std::uint32_t>(in.from(2).little(2));
        return;
      default: return;
    }
  }
}

std::uint32_t size_within(std::uint32_t size, std::uint32_t least, std::uint32_t most) {
  if (size < least || size > most) fail_malformed("a column has an invalid size");
  return size;
}

/// CHAR, ENUM and SET. Two bits of the length are stored, inverted, in the byte of the real type.
LoggedColumn parse_char_column(EventBytes& sizes) {
  const unsigned first = sizes.byte();
  const std::uint32_t length = sizes.byte() | (~first & 0x30U) << 4;
  const auto type = static_cast<FieldType>(first | 0x30U);
  if (type == FieldType::Enum || type == FieldType::Set) return {.type = type, .fixed_bytes = size_within(length, 1, 8)};
  return {.type = FieldType::Char, .length = length, .prefix_bytes = length > 255 ? 2U : 1U};
}

LoggedColumn parse_column(FieldType type, EventBytes& sizes) {
  using enum FieldType;
  const auto fixed = [&](std::uint32_t bytes) { return LoggedColumn{.type = type, .fixed_bytes = bytes}; };
  const auto temporal = [&](std::uint32_t bytes) {
    const std::uint32_t scale = size_within(sizes.byte(), 0, 6);
    return LoggedColumn{.type = type, .scale = scale, .fixed_bytes = bytes + (scale + 1) / 2};
  };
  switch (type) {
    case Tiny:
    case Year: return fixed(1);
    case Short: return fixed(2);
    case Int24:
    case Date:
    case OldTime: return fixed(3);
    case Long:
    case OldTimestamp: return fixed(4);
    case LongLong:
    case OldDateTime: return fixed(8);
    case Float:
    case Double: return fixed(sizes.byte());
    case Time: return temporal(3);
    case Timestamp: return temporal(4);
    case DateTime: return temporal(5);
    case Bit: {
      const std::uint32_t odd_bits = sizes.byte();
      const std::uint32_t bits = size_within(odd_bits + 8U * sizes.byte(), 1, 64);
      return {.type = type, .length = bits, .fixed_bytes = (bits + 7) / 8};
    }
    case Decimal: {
      LoggedColumn column{.type = type, .length = sizes.byte(), .scale = sizes.byte()};
      column.fixed_bytes = decimal_bytes(column.length, column.scale);
      return column;
    }
    case Char: return parse_char_column(sizes);
    case VarChar:
    case CompressedVarChar: return {.type = type, .prefix_bytes = sizes.little(2) > 255 ? 2U : 1U};
    case Blob:
    case CompressedBlob:
    case Json:
    case Vector:
    case Geometry: return {.type = type, .prefix_bytes = size_within(sizes.byte(), 1, 4)};
    default: throw MalformedEvent("a column has the unknown type " + std::to_string(static_cast<int>(type)));
  }
}

enum class MetadataField : std::uint8_t {
  Signs = 1,
  DefaultCollation = 2,
  Collations = 3,
  Names = 4,
  SetLabels = 5,
  EnumLabels = 6,
  DefaultLabelCollation = 10,
  LabelCollations = 11,
};

bool describes(MetadataField field, const LoggedColumn& column, Dialect dialect) {
  using enum FieldType;
  const FieldType type = column.type;
  switch (field) {
    case MetadataField::Signs: return type <= Double || type == LongLong || type == Int24 || type == Year || type == Decimal;
    case MetadataField::DefaultCollation:
    case MetadataField::Collations: return column.prefix_bytes > 0 && type != Json && (type != Geometry || dialect == Dialect::MariaDb);
    case MetadataField::Names: return true;
    case MetadataField::SetLabels: return type == Set;
    case MetadataField::EnumLabels: return type == Enum;
    case MetadataField::DefaultLabelCollation:
    case MetadataField::LabelCollations: return type == Set || type == Enum;
  }
  return false;
}

void parse_default_collation(EventBytes in, const std::vector<LoggedColumn*>& columns) {
  const auto collation = static_cast<std::uint32_t>(in.length());
  for (LoggedColumn* column : columns) column->collation = collation;
  while (!in.rest.empty()) {
    const std::uint64_t index = in.length();
    if (index >= columns.size()) fail_malformed("a collation belongs to no column");
    columns[index]->collation = static_cast<std::uint32_t>(in.length());
  }
}

void parse_metadata(MetadataField field, EventBytes in, const std::vector<LoggedColumn*>& columns) {
  using enum MetadataField;
  if (field == DefaultCollation || field == DefaultLabelCollation) return parse_default_collation(in, columns);
  for (std::size_t index = 0; index < columns.size(); ++index) {
    LoggedColumn& column = *columns[index];
    if (field == Signs) column.is_unsigned = (in.from(index / 8).byte() & 0x80U >> index % 8) != 0;
    if (field == Names) column.name = in.take(in.length());
    if (field == Collations || field == LabelCollations) column.collation = static_cast<std::uint32_t>(in.length());
    if (field != SetLabels && field != EnumLabels) continue;
    for (std::uint64_t count = in.length(); count > 0; --count) column.labels.emplace_back(in.take(in.length()));
  }
}

}  // namespace

TransactionStart parse_transaction_start(const Event& event) {
  if (event.type == EventType::MariaGtid) return parse_mariadb_start(event);
  if (event.type == EventType::TaggedGtid) return {parse_tagged_gtid({event.body})};
  if (event.type == EventType::AnonymousGtid) return {};
  EventBytes in = EventBytes{event.body}.from(1);
  return {{.source = std::string(in.take(16)), .number = in.little(8)}};
}

Query parse_query(const Event& event) {
  constexpr std::size_t kLoadHeaderBytes = 13;
  EventBytes in = EventBytes{event.body}.from(8);
  const std::size_t database_bytes = in.byte();
  in.take(2);
  const std::size_t variable_bytes = in.little(2);
  if (event.type == EventType::LoadQuery) in.take(kLoadHeaderBytes);
  Query query;
  parse_session_variables({in.take(variable_bytes)}, query);
  query.database = in.take(database_bytes);
  query.text = in.from(1).rest;
  return query;
}

TableMap parse_table_map(const Event& event) {
  EventBytes in = EventBytes{event.body}.from(8);
  const auto name = [&] {
    const std::string_view text = in.take(in.byte());
    in.take(1);
    return std::string(text);
  };
  return {name(), name(), std::string(in.rest)};
}

std::vector<LoggedColumn> parse_columns(const TableMap& map, Dialect dialect) {
  EventBytes in{map.description};
  const std::string_view types = in.take(in.length());
  if (types.empty()) fail_malformed("a table has no columns");
  EventBytes sizes{in.take(in.length())};
  std::vector<LoggedColumn> columns;
  for (const char type : types) columns.push_back(parse_column(static_cast<FieldType>(type), sizes));
  in.take((types.size() + 7) / 8);
  while (!in.rest.empty()) {
    const MetadataField field{in.byte()};
    std::vector<LoggedColumn*> described;
    for (LoggedColumn& column : columns) {
      if (describes(field, column, dialect)) described.push_back(&column);
    }
    parse_metadata(field, {in.take(in.length())}, described);
  }
  return columns;
}

RowImages parse_rows(const Event& event) {
  using enum EventType;
  constexpr std::uint64_t kNoForeignKeyChecks = 2;
  EventBytes in = EventBytes{event.body}.from(6);
  RowImages rows;
  rows.has_before = event.type != Insert && event.type != InsertV1;
  rows.has_after = event.type != Delete && event.type != DeleteV1;
  rows.has_partial_json = event.type == PartialUpdate;
  rows.skips_foreign_keys = (in.little(2) & kNoForeignKeyChecks) != 0;
  if (event.type >= Insert) in.take(in.little(2) - 2);
  rows.columns = in.length();
  for (int image = rows.has_before && rows.has_after ? 2 : 1; image > 0; --image) {
    if (in.take(rows.columns / 8).find_first_not_of('\xff') != std::string_view::npos) rows.is_complete = false;
    if (const auto odd_bits = static_cast<int>(rows.columns % 8); odd_bits > 0 && std::countr_one(in.byte()) < odd_bits)
      rows.is_complete = false;
  }
  rows.images = in;
  return rows;
}

}  // namespace weir::mysql::binlog
