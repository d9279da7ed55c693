// The columns and the partitioning of a Delta or Iceberg table, in terms that both formats share. All types are values.
#pragma once

#include <optional>
#include <variant>

#include <weir/parquet/parquet_column.hpp>

namespace weir {

enum class LakeFormat : std::uint8_t { Delta, Iceberg };

namespace lake {

/// A partition value or a bound: NULL, or the value that a ParquetColumn holds for the type. Times and timestamps count the unit of their
/// TableField, and a UUID is its 16 bytes.
using Scalar = std::variant<std::monostate, Int128, double, std::string>;

/// A column, or the Struct of all columns. Children are arranged as in a ParquetField: a List has "element", and a Map has one Struct
/// without a name or an ID, which has "key" and "value".
struct TableField {
  std::string name = {};
  ParquetType type = ParquetType::Struct;
  bool nullable = false;
  int id = -1;                     // -1: none, as in Delta without column mapping
  std::string physical_name = {};  // the name in data files under Delta's column mapping; otherwise empty
  int bits = 64;                   // of an Integer, which is always signed
  DecimalType digits = {};
  std::int64_t unit_ns = ParquetField::kMicros;
  bool is_utc = true;
  int fixed_bytes = 0;                // of Bytes: Iceberg's fixed[N], and 16 for uuid
  bool is_uuid = false;               // of Bytes
  int max_characters = 0;             // of Text: Spark's VARCHAR(N) and CHAR(N) in Delta; 0: unlimited
  std::string unsupported_type = {};  // the format's name of a type that Weir lacks, such as "variant"; `type` is Bytes then
  bool has_default = false;           // an expression that Weir cannot evaluate, so a job must write this field
  std::string comment = {};
  std::vector<TableField> children = {};

  bool is_nested() const { return type >= ParquetType::Struct; }
  const std::string& stored_name() const { return physical_name.empty() ? name : physical_name; }
  friend bool operator==(const TableField&, const TableField&) = default;
};

/// The names from a top-level column down to a field. It skips the nameless Struct of a Map: {"prices", "value"}.
using ColumnPath = std::vector<std::string>;

/// Delta has only Identity. A table with an Unknown transform can be read, but not written.
struct Transform {
  enum class Kind : std::uint8_t { Identity, Bucket, Truncate, Year, Month, Day, Hour, Void, Unknown };
  Kind kind = Kind::Identity;
  int parameter = 0;  // the number of buckets, or the width

  friend bool operator==(const Transform&, const Transform&) = default;
};

struct PartitionField {
  ColumnPath source;  // empty if the column was dropped
  Transform transform = {};

  friend bool operator==(const PartitionField&, const PartitionField&) = default;
};

struct PartitionSpec {
  int id = 0;
  std::vector<PartitionField> fields = {};

  friend bool operator==(const PartitionSpec&, const PartitionSpec&) = default;
};

/// Both return null if the schema has no such field.
const TableField* find_field(const TableField& schema, const ColumnPath& path);
const TableField* find_field(const TableField& schema, int id);

/// The format's name of the type: "long", "decimal(10,2)", "timestamp_ntz", "fixed[4]", "array".
std::string table_type(LakeFormat format, const TableField& field);

/// The narrowest field of the format that holds a job's field, without IDs. Throws PermanentFailure if the format has none.
TableField table_field(LakeFormat format, const ParquetField& field);

/// The field as data files store it, with physical names and IDs.
ParquetField stored_field(const TableField& field);

/// Does not convert the unit of a time.
Scalar scalar_at(const ParquetColumn& column, std::size_t row);

}  // namespace lake
}  // namespace weir
