// A message of a changelog format yields any number of rows, or an error that only its envelope reveals. RowDecoder::decode_lines() cannot
// attribute them to messages, so a decoder of such a format offers its fast path in two steps: it parses the JSON of many messages together, and then
// interprets each message in its turn. Callers find this interface by dynamic_cast from the RowDecoder. One thread.
#pragma once

#include <optional>
#include <string_view>

#include <weir/connectors/format.hpp>

namespace weir::rows {

class EnvelopeDecoder {
 public:
  virtual ~EnvelopeDecoder() = default;

  /// False if the format or its options need each message to be parsed on its own.
  virtual bool parses_lines() const = 0;
  /// Parses up to `most` lines as RowParser::parse_usual_rows() does, and returns their count. Adds no rows.
  virtual std::size_t parse_lines(std::string_view text, std::size_t most) = 0;
  /// RowDecoder::decode() for the message that was this line of the last parse_lines(). Lines may be left out.
  virtual std::optional<FormatError> decode_parsed(std::size_t line, const Row& row) = 0;
};

}  // namespace weir::rows
