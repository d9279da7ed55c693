#include <weir/parquet/parquet_writer.hpp>

#include <algorithm>
#include <array>
#include <cmath>
#include <numeric>
#include <utility>

#include <arrow/io/interfaces.h>
#include <arrow/memory_pool.h>
#include <arrow/type.h>
#include <parquet/column_writer.h>
#include <parquet/file_writer.h>

#include <weir/encoding/text_scan.hpp>
#include <weir/parquet/library.hpp>

namespace weir {
namespace {

class ArrowOutput final : public arrow::io::OutputStream {
 public:
  arrow::Status Close() override { return {}; }
  bool closed() const override { return false; }
  arrow::Result<std::int64_t> Tell() const override { return std::ssize(bytes); }
  using arrow::io::OutputStream::Write;
  arrow::Status Write(const void* data, std::int64_t size) override {
    bytes.append(static_cast<const char*>(data), size);
    return {};
  }

  std::string bytes;
};

std::int64_t unit_of(ParquetTimestamps timestamps) {
  return timestamps == ParquetTimestamps::Millis   ? ParquetField::kMillis
         : timestamps == ParquetTimestamps::Micros ? ParquetField::kMicros
                                                   : 1;
}

std::int64_t stored_unit_of(const ParquetField& field, const ParquetEncoding& encoding) {
  if (field.stored_unit_ns != 0) return field.stored_unit_ns;
  return field.type == ParquetType::Time ? field.unit_ns : unit_of(encoding.timestamps);
}

parquet::LogicalType::TimeUnit::unit logical_unit(std::int64_t unit_ns) {
  using Unit = parquet::LogicalType::TimeUnit;
  return unit_ns == ParquetField::kMillis ? Unit::MILLIS : unit_ns == ParquetField::kMicros ? Unit::MICROS : Unit::NANOS;
}

parquet::schema::NodePtr schema_node(const ParquetField& field, const ParquetEncoding& encoding);

parquet::schema::NodeVector schema_nodes(const ParquetField& outer, const ParquetEncoding& encoding) {
  if (outer.children.empty()) throw PermanentFailure("Parquet cannot hold '" + outer.name + "', which has no fields");
  parquet::schema::NodeVector nodes;
  for (const ParquetField& field : outer.children) nodes.push_back(schema_node(field, encoding));
  return nodes;
}

parquet::schema::NodePtr schema_node(const ParquetField& field, const ParquetEncoding& encoding) {
  using Logical = parquet::LogicalType;
  using parquet::Repetition;
  using parquet::Type;
  const auto repetition = field.nullable ? Repetition::OPTIONAL : Repetition::REQUIRED;
  const auto leaf = [&](Type::type type, const std::shared_ptr<const Logical>& logical = Logical::None(), int length = -1) {
    return parquet::schema::PrimitiveNode::Make(field.name, repetition, logical, type, length, field.id);
  };
  const auto group = [&](const parquet::schema::NodeVector& nodes, const std::shared_ptr<const Logical>& logical) {
    return parquet::schema::GroupNode::Make(field.name, repetition, nodes, logical, field.id);
  };
  const auto repeated = [&](const char* name, const ParquetField& outer) {
    return parquet::schema::GroupNode::Make(name, Repetition::REPEATED, schema_nodes(outer, encoding));
  };
  switch (field.type) {
    case ParquetType::Boolean: return leaf(Type::BOOLEAN);
    case ParquetType::Integer:
      return leaf(field.bits == 64 ? Type::INT64 : Type::INT32,
                  field.is_signed && field.bits >= 32 ? Logical::None() : Logical::Int(field.bits, field.is_signed));
    case ParquetType::Decimal:
      if (encoding.integer_decimals && field.digits.precision <= 18)
        return leaf(field.digits.precision <= 9 ? Type::INT32 : Type::INT64, Logical::Decimal(field.digits.precision, field.digits.scale));
      return leaf(Type::FIXED_LEN_BYTE_ARRAY, Logical::Decimal(field.digits.precision, field.digits.scale),
                  arrow::DecimalType::DecimalSize(field.digits.precision));
    case ParquetType::Date: return leaf(Type::INT32, Logical::Date());
    case ParquetType::Time:
      return leaf(stored_unit_of(field, encoding) == ParquetField::kMillis ? Type::INT32 : Type::INT64,
                  Logical::Time(false, logical_unit(stored_unit_of(field, encoding))));
    case ParquetType::Timestamp:
      if (encoding.timestamps == ParquetTimestamps::Int96) return leaf(Type::INT96);
      return leaf(Type::INT64, Logical::Timestamp(field.is_utc, logical_unit(stored_unit_of(field, encoding))));
    case ParquetType::Float: return leaf(Type::FLOAT);
    case ParquetType::Double: return leaf(Type::DOUBLE);
    case ParquetType::Text: return leaf(Type::BYTE_ARRAY, Logical::String());
    case ParquetType::Bytes:
      if (field.fixed_bytes == 0) return leaf(Type::BYTE_ARRAY);
      return leaf(Type::FIXED_LEN_BYTE_ARRAY, field.is_uuid ? Logical::UUID() : Logical::None(), field.fixed_bytes);
    case ParquetType::List: return group({repeated("list", field)}, Logical::List());
    case ParquetType::Map: return group({repeated("key_value", field.children[0])}, Logical::Map());
    case ParquetType::Struct: break;
  }
  return group(schema_nodes(field, encoding), nullptr);
}

std::shared_ptr<parquet::WriterProperties> writer_properties(const ParquetEncoding& encoding) {
  using Codec = arrow::Compression;
  constexpr std::array kCodecs{Codec::UNCOMPRESSED, Codec::SNAPPY, Codec::GZIP, Codec::ZSTD, Codec::LZ4, Codec::BROTLI};
  parquet::WriterProperties::Builder builder;
  builder.memory_pool(arrow::system_memory_pool())->enable_page_checksum();
  builder.compression(kCodecs.at(static_cast<std::size_t>(encoding.compression)));
  if (encoding.compression_level) builder.compression_level(*encoding.compression_level);
  builder.data_pagesize(static_cast<std::int64_t>(encoding.page_bytes));
  if (!encoding.dictionaries) builder.disable_dictionary();
  return builder.build();
}

/// The Dremel levels of a field in some rows. Only slots with the maximum definition level have a value.
struct FieldLevels {
  std::vector<std::int16_t> definitions;
  std::vector<std::int16_t> repetitions;
  std::vector<std::uint32_t> values;  // their numbers in the field's column
  std::int16_t max_definition = 0;
  std::int16_t max_repetition = 0;
};

[[noreturn]] void refuse_value(const ParquetField& field, const std::string& what) {
  throw PermanentFailure("cannot write '" + field.name + "' to Parquet: " + what);
}

FieldLevels without_nulls(FieldLevels levels, const ParquetField& field, const ParquetColumn& column) {
  if (field.nullable) {
    for (std::size_t next = 0; std::int16_t& level : levels.definitions) {
      if (level == levels.max_definition && column.nulls[levels.values[next++]] == 0) ++level;
    }
    ++levels.max_definition;
  }
  const std::size_t nulls = std::erase_if(levels.values, [&](std::uint32_t row) { return column.nulls[row] != 0; });
  if (nulls > 0 && !field.nullable) refuse_value(field, "it is NULL, which the schema does not allow");
  return levels;
}

FieldLevels element_levels(const FieldLevels& lists, const ParquetColumn& column) {
  FieldLevels elements{{}, {}, {}, lists.max_definition, lists.max_repetition};
  ++elements.max_definition;
  ++elements.max_repetition;
  for (std::size_t place = 0, next = 0; place < lists.definitions.size(); ++place) {
    elements.definitions.push_back(lists.definitions[place]);
    elements.repetitions.push_back(lists.repetitions[place]);
    if (lists.definitions[place] != lists.max_definition) continue;
    const std::uint32_t row = lists.values[next++];
    const std::size_t count = column.ends[row] - column.begin_of(row);
    if (count == 0) continue;
    ++elements.definitions.back();
    elements.definitions.insert(elements.definitions.end(), count - 1, elements.max_definition);
    elements.repetitions.insert(elements.repetitions.end(), count - 1, elements.max_repetition);
    for (std::size_t element = column.begin_of(row); element < column.ends[row]; ++element) elements.values.push_back(element);
  }
  return elements;
}

parquet::Int96 int96_of(Int128 count, const ParquetField& field) {
  constexpr std::int64_t kDayNs = 86'400'000'000'000;
  constexpr std::int64_t kJulianEpoch = 2'440'588;  // the day 1970-01-01
  const Int128 days = in_unit(count, field.unit_ns, kDayNs);
  if (days < -kJulianEpoch || days + kJulianEpoch > INT32_MAX) refuse_value(field, "a timestamp lies beyond the years that INT96 holds");
  const auto nanos = static_cast<std::uint64_t>(count * field.unit_ns - days * kDayNs);
  return {{static_cast<std::uint32_t>(nanos), static_cast<std::uint32_t>(nanos >> 32), static_cast<std::uint32_t>(days + kJulianEpoch)}};
}

/// Converts the values of one leaf column to their physical type, and passes them to libparquet.
struct LeafWriting {
  parquet::ColumnWriter& writer;
  const ParquetField& field;
  const ParquetColumn& column;
  const FieldLevels& levels;

  template <class Type, class Value>
  void put(Value value) const {
    using Stored = typename Type::c_type;
    const auto values = std::make_unique<Stored[]>(levels.values.size());  // a vector of bool has no array
    for (std::size_t i = 0; i < levels.values.size(); ++i) values[i] = static_cast<Stored>(value(levels.values[i]));
    static_cast<parquet::TypedColumnWriter<Type>&>(writer).WriteBatch(std::ssize(levels.definitions), levels.definitions.data(),
                                                                      levels.repetitions.data(), values.get());
  }

  void put_decimals() const {
    const int width = writer.descr()->type_length();
    std::vector<std::uint8_t> bytes(levels.values.size() * width);
    put<parquet::FLBAType>([&, next = bytes.data()](std::size_t row) mutable {
      for (int i = width - 1; i >= 0; --i) *next++ = static_cast<std::uint8_t>(column.integers[row] >> 8 * i);
      return parquet::FixedLenByteArray(next - width);
    });
  }

  void put_fixed_bytes() const {
    put<parquet::FLBAType>([&](std::size_t row) {
      const std::string_view bytes = column.text(row);
      if (std::ssize(bytes) != field.fixed_bytes)
        refuse_value(field, "it must have " + std::to_string(field.fixed_bytes) + " bytes, but has " + std::to_string(bytes.size()));
      return parquet::FixedLenByteArray(reinterpret_cast<const std::uint8_t*>(bytes.data()));
    });
  }

  void count_into(ParquetStatistics& statistics) const {
    statistics.nulls += std::ssize(levels.definitions) - std::ssize(levels.values);
    if (field.type != ParquetType::Float && field.type != ParquetType::Double) return;
    const auto is_nan = [&](std::uint32_t row) { return std::isnan(column.reals[row]); };
    statistics.nans = statistics.nans.value_or(0) + std::ranges::count_if(levels.values, is_nan);
  }

  void put_all(std::int64_t stored_unit_ns) const {
    const bool is_time = field.type == ParquetType::Time;
    const auto integer = [&](std::size_t row) { return column.integers[row]; };
    const auto real = [&](std::size_t row) { return column.reals[row]; };
    const auto timestamp = [&](std::size_t row) {
      const Int128 count = in_unit(column.integers[row], field.unit_ns, stored_unit_ns);
      if (count < INT64_MIN || count > INT64_MAX) refuse_value(field, "a timestamp lies beyond the years that its unit holds");
      return count;
    };
    const auto text = [&](std::size_t row) {
      const std::string_view bytes = column.text(row);
      if (field.type == ParquetType::Text && !is_utf8(bytes)) refuse_value(field, "a string is not UTF-8");
      return parquet::ByteArray(bytes);
    };
    switch (writer.type()) {
      case parquet::Type::BOOLEAN: return put<parquet::BooleanType>(integer);
      case parquet::Type::INT32: return put<parquet::Int32Type>(integer);
      case parquet::Type::INT64:
        return is_time || field.type == ParquetType::Timestamp ? put<parquet::Int64Type>(timestamp) : put<parquet::Int64Type>(integer);
      case parquet::Type::INT96: return put<parquet::Int96Type>([&](std::size_t row) { return int96_of(column.integers[row], field); });
      case parquet::Type::FLOAT: return put<parquet::FloatType>(real);
      case parquet::Type::DOUBLE: return put<parquet::DoubleType>(real);
      case parquet::Type::BYTE_ARRAY: return put<parquet::ByteArrayType>(text);
      default: return field.type == ParquetType::Decimal ? put_decimals() : put_fixed_bytes();
    }
  }
};

}  // namespace

struct ParquetWriter::Encoders {
  const ParquetField& schema;
  ParquetEncoding encoding;
  std::shared_ptr<ArrowOutput> output = std::make_shared<ArrowOutput>();  // owned with `file`
  std::unique_ptr<parquet::ParquetFileWriter> file = {};
  parquet::RowGroupWriter* group = nullptr;
  std::uint64_t group_bytes = 0;
  std::uint64_t dictionary_bytes = 0;  // among them
  std::int64_t rows = 0;
  int next_leaf = 0;
  std::vector<ParquetStatistics> statistics = {};  // by leaf

  void write(const ParquetField& field, const ParquetColumn& column, const FieldLevels& outer) {
    const FieldLevels levels = without_nulls(outer, field, column);
    if (field.type == ParquetType::Struct) {
      for (std::size_t i = 0; i < field.children.size(); ++i) write(field.children[i], column.children[i], levels);
    } else if (field.is_nested()) {
      write(field.children[0], column.children[0], element_levels(levels, column));
    } else {
      parquet::ColumnWriter& leaf = *group->column(next_leaf);
      const LeafWriting writing{leaf, field, column, levels};
      writing.put_all(stored_unit_of(field, encoding));
      writing.count_into(statistics[next_leaf++]);
      group_bytes += leaf.total_compressed_bytes_written() + leaf.total_compressed_bytes() + leaf.estimated_buffered_value_bytes() +
                     leaf.estimated_buffered_dict_bytes();
      dictionary_bytes += leaf.estimated_buffered_dict_bytes();
    }
  }
};

ParquetWriter::ParquetWriter(const ParquetField& schema, const ParquetEncoding& encoding)
    : gathered_(schema), encoders_(std::make_unique<Encoders>(Encoders{schema, encoding})) {
  const auto root = parquet::schema::GroupNode::Make("schema", parquet::Repetition::REQUIRED, schema_nodes(schema, encoding));
  encoders_->file = parquet::ParquetFileWriter::Open(encoders_->output, std::static_pointer_cast<parquet::schema::GroupNode>(root),
                                                     writer_properties(encoding));
  encoders_->statistics.resize(encoders_->file->num_columns());
}

ParquetWriter::~ParquetWriter() = default;

void ParquetWriter::write(const ParquetColumn& rows, std::span<const std::uint32_t> numbers) {
  constexpr std::size_t kEnoughRows = 256;       // to pay for the calls of libparquet
  constexpr std::size_t kMostGathered = 16'384;  // fewer rows take less memory than their encoders would
  if (numbers.size() >= kEnoughRows) {
    encode_gathered();
    return encode(rows, numbers);
  }
  for (const std::uint32_t row : numbers) gathered_.add(rows, row);
  if (gathered_.size() >= kMostGathered || gathered_.held_bytes() >= encoders_->encoding.row_group_bytes) encode_gathered();
}

void ParquetWriter::encode_gathered() {
  if (gathered_.size() == 0) return;
  std::vector<std::uint32_t> all(gathered_.size());
  std::iota(all.begin(), all.end(), 0);
  encode(std::exchange(gathered_, ParquetColumn(encoders_->schema)), all);
}

void ParquetWriter::encode(const ParquetColumn& rows, std::span<const std::uint32_t> numbers) {
  constexpr std::int64_t kMostGroupRows = 1 << 20;  // a reader that resumes decodes its row group from the start
  Encoders& to = *encoders_;
  if (to.group == nullptr || to.group_bytes >= to.encoding.row_group_bytes || to.group->num_rows() >= kMostGroupRows)
    to.group = to.file->AppendBufferedRowGroup();
  to.next_leaf = 0;
  to.group_bytes = to.dictionary_bytes = 0;
  const std::vector<std::int16_t> zeros(numbers.size());
  to.write(to.schema, rows, {zeros, zeros, {numbers.begin(), numbers.end()}});
  to.rows += std::ssize(numbers);
}

std::uint64_t ParquetWriter::bytes() const { return encoders_->output->bytes.size() + encoders_->group_bytes; }

std::uint64_t ParquetWriter::held_bytes() const {
  constexpr std::uint64_t kEncoderBytes = 128 << 10;  // a guess at the levels and indexes of a column's page
  constexpr std::uint64_t kHashTableFactor = 8;       // and at a dictionary's hash table, for each byte of its values
  return bytes() + gathered_.held_bytes() + kEncoderBytes * encoders_->next_leaf + kHashTableFactor * encoders_->dictionary_bytes;
}

EncodedParquet ParquetWriter::finish() {
  encode_gathered();
  encoders_->file->Close();
  EncodedParquet file{std::move(encoders_->output->bytes), encoders_->rows, std::move(encoders_->statistics)};
  add_footer_statistics(*encoders_->file->metadata(), file);
  return file;
}

}  // namespace weir
