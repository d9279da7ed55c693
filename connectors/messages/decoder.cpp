#include <weir/connectors/decoder.hpp>

#include <weir/connectors/decompressor.hpp>

namespace weir::messaging {

void BadMessages::report(const Message& message, FormatError error) {
  const Row row = value_row(message);
  if (message.sequence != nullptr)  // the error begins with "split:offset"
    error.message.insert(split_.size() + 1 + std::to_string(row.begin.line).size(), "-" + std::to_string(*message.sequence));
  if (const char* format = packed_format_of(row.text)) error.message += std::string("; the message seems to be ") + format;
  if (message.topic != nullptr && !message.topic->empty() && *message.topic != split_)
    error.message += "; its topic is " + quoted_excerpt(*message.topic);
  rows_.handle(row, error);
}

}  // namespace weir::messaging
