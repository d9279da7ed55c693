#include <weir/tables/row_faults.hpp>

#include <algorithm>
#include <string>

#include <weir/connectors/decompressor.hpp>
#include <weir/encoding/text_scan.hpp>

namespace weir::rows {

FormatError too_long_error(std::string_view place, const Row& row) {
  return format_error(place, row, 0, "the row is longer than " + std::to_string(row.text.size() >> 20) + " MiB, the most that is read");
}

FormatError with_encoding_advice(FormatError error, const Row& row) {
  if (!is_utf8(error.message)) {  // it quotes the row, after a file's name that stays as it is
    const auto quoted = error.message.begin() + static_cast<std::ptrdiff_t>(error.place().size());
    std::replace_if(quoted, error.message.end(), [](char c) { return static_cast<unsigned char>(c) >= 0x80; }, '?');
  }
  if (packed_format_of(row.text) != nullptr) return error;  // it is not text in any encoding
  if (row.text.find('\0') != std::string_view::npos)
    error.message += "; zero bytes are a sign of UTF-16: save the text as UTF-8, or with a byte order mark";
  else if (!is_utf8(row.text)) error.message += "; the text is not UTF-8: convert it, as with iconv -f WINDOWS-1252 -t UTF-8";
  return error;
}

}  // namespace weir::rows
