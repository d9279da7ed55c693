// A message, or a line of a file, is the value of the table's one column: its text, its bytes, or the bytes of its number.
#include <algorithm>
#include <bit>
#include <utility>

#include <weir/connectors/fast_lines.hpp>
#include <weir/connectors/text_lines.hpp>
#include <weir/encoding/utf8.hpp>
#include <weir/tables/builtin_formats.hpp>
#include <weir/tables/read_columns.hpp>
#include <weir/tables/row_faults.hpp>

namespace weir::rows {
namespace {

struct RawRules {
  std::endian order = std::endian::big;
  bool is_latin = false;  // texts are ISO 8859-1, not UTF-8
};

/// Bytes of a number; 0 for a text or for bytes.
std::size_t raw_width(const Fields& fields) {
  if (fields.size() != 1) throw TableError("the format 'raw' needs a table with one physical column, not " + std::to_string(fields.size()));
  switch (fields.front().type.id) {
    case TypeId::Char:
    case TypeId::VarChar:
    case TypeId::Bytes: return 0;
    case TypeId::Boolean:
    case TypeId::TinyInt: return 1;
    case TypeId::SmallInt: return 2;
    case TypeId::Int:
    case TypeId::Float: return 4;
    case TypeId::BigInt:
    case TypeId::Double: return 8;
    default:
      throw TableError({.column = fields.front().name}, "the format 'raw' does not support " + to_text(fields.front().type.or_null()));
  }
}

std::string utf8_of_latin(std::string_view latin) {
  std::string text;
  for (const char c : latin) append_utf8(text, static_cast<unsigned char>(c));
  return text;
}

/// Other characters become question marks.
void append_latin(RowBytes& out, std::string_view text) {
  for (std::size_t i = 0; i < text.size(); ++i) {
    const auto byte = static_cast<unsigned char>(text[i]);
    if (byte < 0x80) out.append(text[i]);
    else if (byte >= 0xc4) out.append('?');
    else if (byte >= 0xc0 && i + 1 < text.size()) out.append(static_cast<char>(byte << 6 | (text[i + 1] & 0x3f)));
  }
}

class RawDecoder final : public RowDecoder {
 public:
  RawDecoder(std::string place, const FormatReading& reading, RawRules rules)
      : place_(std::move(place)), rules_(rules), width_(raw_width(reading.fields)), columns_(reading.fields, reading.columns) {}

  std::optional<FormatError> decode(const Row& row) override {
    if (row.cut) return too_long_error(place_, row);
    if (width_ != 0 && row.text.size() != width_)
      return format_error(place_, row, 0,
                          "the value must have " + std::to_string(width_) + " bytes, not " + std::to_string(row.text.size()));
    const std::size_t index = columns_.begin_row();
    if (ReadColumn* const column = columns_.root().part(0)) put(*column, index, row.text);
    columns_.keep_row();
    return std::nullopt;
  }
  ParsedRows decode_lines(std::string_view text, std::size_t most) override {
    return for_fast_lines(text, most, [this](const Row& row) { return !decode(row); });
  }
  std::size_t size() const override { return columns_.size(); }
  DecodedRows take() override { return {size(), columns_.take()}; }

 private:
  void put(ReadColumn& column, std::size_t row, std::string_view bytes) const {
    if (width_ == 0) return column.put(row, rules_.is_latin && column.type().is_text() ? Text(utf8_of_latin(bytes)) : Text(bytes));
    std::uint64_t bits = 0;
    for (std::size_t i = 0; i < width_; ++i)
      bits = bits << 8 | static_cast<unsigned char>(bytes[rules_.order == std::endian::big ? i : width_ - 1 - i]);
    const std::size_t unused = 64 - 8 * width_;
    switch (column.storage()) {
      case Storage::Bool: return column.put(row, std::uint8_t{bits != 0});
      case Storage::Float: return column.put(row, std::bit_cast<float>(static_cast<std::uint32_t>(bits)));
      case Storage::Double: return column.put(row, std::bit_cast<double>(bits));
      default: return column.put_integer(row, static_cast<std::int64_t>(bits << unused) >> unused);
    }
  }

  const std::string place_;
  const RawRules rules_;
  const std::size_t width_;
  ReadColumns columns_;
};

/// NULL is no bytes.
class RawEncoder final : public RowEncoder {
 public:
  RawEncoder(const Fields& fields, RawRules rules) : rules_(rules), width_(raw_width(fields)) {
    rules_.is_latin = rules.is_latin && fields.front().type.is_text();
  }

  void bind(const Vectors& columns) override { column_ = columns.front().get(); }
  void append(RowBytes& out, std::size_t row, Sign /*sign*/) override {
    if (column_->is_null(row)) return;
    if (width_ == 0) return rules_.is_latin ? append_latin(out, column_->values<Text>()[row]) : out.append(column_->values<Text>()[row]);
    const std::uint64_t bits = bits_at(row);
    for (std::size_t i = 0; i < width_; ++i)
      out.append(static_cast<char>(bits >> 8 * (rules_.order == std::endian::big ? width_ - 1 - i : i)));
  }

 private:
  std::uint64_t bits_at(std::size_t row) const {
    if (column_->storage() == Storage::Float) return std::bit_cast<std::uint32_t>(column_->values<float>()[row]);
    if (column_->storage() == Storage::Double) return std::bit_cast<std::uint64_t>(column_->values<double>()[row]);
    return static_cast<std::uint64_t>(column_->integer(row));
  }

  RawRules rules_;
  const std::size_t width_;
  const Vector* column_ = nullptr;
};

class RawFormat final : public TableFormat {
 public:
  explicit RawFormat(RawRules rules) : rules_(rules) {}

  Facts facts() const override { return {.extension = "txt", .null_is_absent = true}; }
  std::unique_ptr<AnyScanner> scanner() const override {
    return any_scanner([](FilePosition start) { return LineScanner({}, start); });
  }
  std::unique_ptr<RowDecoder> decoder(std::string place, const FormatReading& reading) const override {
    return std::make_unique<RawDecoder>(std::move(place), reading, rules_);
  }
  std::unique_ptr<RowEncoder> encoder(const Fields& fields) const override { return std::make_unique<RawEncoder>(fields, rules_); }

 private:
  RawRules rules_;
};

}  // namespace

TableFormatPtr raw_format(const TableOptions& options) {
  const bool is_little = options.is("endianness", "little-endian");
  const bool is_latin = options.is("charset", "ISO-8859-1") || options.is("charset", "latin1");
  return std::make_shared<RawFormat>(RawRules{is_little ? std::endian::little : std::endian::big, is_latin});
}

}  // namespace weir::rows
