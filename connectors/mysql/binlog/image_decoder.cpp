#include <weir/mysql/image_decoder.hpp>

#include <algorithm>
#include <bit>

#include <arpa/inet.h>

#include <weir/connectors/packed_row.hpp>
#include <weir/mysql/binary_json.hpp>
#include <weir/mysql/binary_values.hpp>
#include <weir/mysql/json_patch.hpp>

namespace weir::mysql::binlog {

std::string address_text(std::string_view bytes) {
  if (bytes.size() != sizeof(in_addr) && bytes.size() != sizeof(in6_addr)) fail_malformed("an IP address has an invalid size");
  std::array<char, INET6_ADDRSTRLEN> text{};
  return ::inet_ntop(bytes.size() == sizeof(in_addr) ? AF_INET : AF_INET6, std::string(bytes).c_str(), text.data(), text.size());
}

void ImageDecoder::decode(EventBytes& in, std::string& row) {
  const std::string_view nulls = in.take((columns_.size() + 7) / 8);
  for (std::size_t index = 0; const ImageColumn& column : columns_) {
    if (!bit_at(nulls, index++)) decode_value(in, column, row);
    else if (column.is_wanted) databases::pack_null(row);
  }
}

/// Such an image begins with its options, and then has a bit for each JSON column.
void ImageDecoder::decode_partial(EventBytes& in, std::string_view before, std::string& row) {
  const auto is_json = [](const ImageColumn& column) { return column.logged.type == FieldType::Json; };
  if ((in.length() & 1) == 0) return decode(in, row);
  const std::string_view partial = in.take((static_cast<std::size_t>(std::ranges::count_if(columns_, is_json)) + 7) / 8);
  const std::string_view nulls = in.take((columns_.size() + 7) / 8);
  for (std::size_t index = 0, json = 0; const ImageColumn& column : columns_) {
    const databases::PackedValue old = column.is_wanted ? databases::take_value(before) : databases::PackedValue();
    const bool has_differences = is_json(column) && bit_at(partial, json++);
    if (bit_at(nulls, index++)) {
      if (column.is_wanted) databases::pack_null(row);
    } else if (has_differences && column.is_wanted) {
      databases::pack_text(row, patched_json(std::string(old.text), in.take(in.little(column.logged.prefix_bytes))));
    } else {
      decode_value(in, column, row);
    }
  }
}

inline void ImageDecoder::decode_value(EventBytes& in, const ImageColumn& column, std::string& row) {
  const LoggedColumn& logged = column.logged;
  const std::string_view bytes = in.take(logged.prefix_bytes > 0 ? in.little(logged.prefix_bytes) : logged.fixed_bytes);
  if (!column.is_wanted) return;
  std::array<char, kValueRoom> digits;
  if (logged.prefix_bytes > 0) databases::pack_text(row, text_of(column, bytes));
  else if (logged.type == FieldType::Enum || logged.type == FieldType::Set)
    databases::pack_text(row, labels_of(logged, EventBytes{bytes}.little(bytes.size())));
  else databases::pack_text(row, {digits.data(), write_value(digits.data(), logged, bytes)});
}

std::string_view ImageDecoder::text_of(const ImageColumn& column, std::string_view bytes) {
  const FieldType type = column.logged.type;
  text_.clear();
  if (type == FieldType::Json) {
    append_binary_json(text_, bytes);
    return text_;
  }
  if (type == FieldType::Char && column.content != CharContent::Text) {
    text_.assign(bytes).resize(column.logged.length);  // the log omits trailing zeros
    if (column.content != CharContent::Binary) text_ = column.content == CharContent::Uuid ? uuid_text(text_) : address_text(text_);
    return text_;
  }
  if ((type == FieldType::CompressedBlob || type == FieldType::CompressedVarChar) && !bytes.empty()) {
    if (bytes.front() == 0) text_ = bytes.substr(1);
    else append_inflated(text_, {bytes});
    bytes = text_;
  }
  if (column.characters != nullptr) bytes = column.characters->to_utf8(bytes);
  return type == FieldType::Char ? bytes.substr(0, bytes.find_last_not_of(' ') + 1) : bytes;
}

std::string_view ImageDecoder::labels_of(const LoggedColumn& column, std::uint64_t number) {
  const std::uint64_t needed = column.type == FieldType::Enum ? number : static_cast<std::uint64_t>(std::bit_width(number));
  if (needed > column.labels.size())
    fail_malformed("a value of an ENUM or SET is not in the column's definition; set binlog_row_metadata = FULL on the server");
  if (column.type == FieldType::Enum && number > 0) return column.labels[number - 1];
  text_.clear();
  for (; number != 0; number &= number - 1) {
    if (!text_.empty()) text_ += ',';
    text_ += column.labels[static_cast<std::size_t>(std::countr_zero(number))];
  }
  return text_;
}

}  // namespace weir::mysql::binlog
