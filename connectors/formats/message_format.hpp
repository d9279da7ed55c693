// Topics and queues hold one record per message, in the formats that files have: JSON, CSV (the record's fields in order, without a header)
// or text. A message has no line end.
//
//   auto parser = make_message_parser("bids/3", value_type<Bid>(), format);
//   const Row row = message_row(bytes, offset);
//   if (auto error = parser->parse(row, value_type<std::vector<Bid>>(), &bids)) bad_rows.handle(row, *error);
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include <weir/connectors/encoder.hpp>
#include <weir/connectors/row_format.hpp>

namespace weir {

struct MessageFormat {
  RowFormat format = RowFormat::Json;
  char delimiter = ',';                    // of CSV
  std::optional<TimeUnit> time_unit = {};  // of times that are read from numbers; see time_numbers.hpp
  TimeStyle times = TimeStyle::Iso;        // of times that are written
  Notation notation = {};
};

/// The format where the user names none: text for std::string, otherwise JSON. A TimedLine is read from text where that is named.
template <class T>
inline constexpr RowFormat kUsualFormat = std::is_same_v<T, std::string> ? RowFormat::Text : RowFormat::Json;

/// A parser of the messages of one partition or queue. Its errors begin with "place:number:byte". Throws PermanentFailure when such values
/// cannot have that format.
std::unique_ptr<RowParser> make_message_parser(std::string place, const ValueType& value, const MessageFormat& format);

/// A message as parsers take it. The bytes are borrowed. `number` is its offset, or whatever else errors should call it.
/// `padding` bytes after the message are readable.
inline Row message_row(std::string_view bytes, std::uint64_t number, std::size_t padding = 0) {
  return {.text = bytes, .begin = {number, number}, .behind = padding};
}

/// Parsers add to containers. With this as the container's type they read into a single value.
ValueType slot_of(const ValueType& value);

/// Writes values of one type as messages. A value; any thread.
class MessageEncoder : public messaging::Encoder {
 public:
  /// Throws PermanentFailure when such values cannot have that format.
  MessageEncoder(const ValueType& value, const MessageFormat& format);

  void append(std::string& out, const void* value) const override;
  /// What a file of such rows begins with.
  std::string header() const;

 private:
  std::shared_ptr<const ValueType> type_;  // with its copies
  RowFormat format_;
  CsvOptions csv_;
};

/// Whether a value is a number, a time or text, or an optional one of these.
bool is_plain(const ValueType& type);

/// The field of a record that an option names, such as a key. Throws PermanentFailure, listing the fields, when there is none.
const ValuePart& field_named(const ValueType& record, std::string_view name);

/// Appends a value as keys and headers have it: text, times and symbols without quotes, an absent value as nothing, all else as JSON.
void append_bare(std::string& out, const ValueType& type, const void* value, TimeStyle times = TimeStyle::Iso);

}  // namespace weir
