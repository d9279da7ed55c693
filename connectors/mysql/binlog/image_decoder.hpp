// Converts the row images of the binary log to packed rows (packed_row.hpp) with the texts that table_definition.hpp specifies. One thread.
//
//   image := null bits, value*      a value for each column that is not NULL
#pragma once

#include <weir/mysql/character_set.hpp>
#include <weir/mysql/event_bodies.hpp>

namespace weir::mysql::binlog {

/// The log does not tell apart the types that are stored like CHAR.
enum class CharContent : std::uint8_t { Text, Binary, Uuid, Address };

struct ImageColumn {
  LoggedColumn logged;  // with its sign, and with its labels in UTF-8
  bool is_wanted = false;
  CharContent content = CharContent::Text;
  CharacterSet* characters = nullptr;  // null if the bytes need no conversion
};

class ImageDecoder {
 public:
  explicit ImageDecoder(std::vector<ImageColumn> columns) : columns_(std::move(columns)) {}

  std::size_t columns() const { return columns_.size(); }
  /// Removes a complete image from `in`, and appends its wanted columns to `row`.
  void decode(EventBytes& in, std::string& row);
  /// The same for the second image of a partial update, whose JSON values may be differences from those of the packed row `before`.
  void decode_partial(EventBytes& in, std::string_view before, std::string& row);

 private:
  void decode_value(EventBytes& in, const ImageColumn& column, std::string& row);
  std::string_view text_of(const ImageColumn& column, std::string_view bytes);
  std::string_view labels_of(const LoggedColumn& column, std::uint64_t number);

  std::vector<ImageColumn> columns_;
  std::string text_;
};

/// An IP address of 4 or 16 bytes.
std::string address_text(std::string_view bytes);

}  // namespace weir::mysql::binlog
