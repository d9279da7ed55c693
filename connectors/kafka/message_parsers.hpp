// Makes the parsers of a task's partitions: one for values, and one for keys unless these stay bytes. Only for the task of the source.
#pragma once

#include <memory>

#include <weir/connectors/message_codec.hpp>
#include <weir/connectors/message_format.hpp>

namespace weir {

class MessageParsers {
 public:
  struct Options {
    const ValueType& value;
    const ValueType* key = nullptr;  // null unless records are KafkaMessages
    MessageFormat format = {};
    SharedCodec codec = {};
    SharedCodec key_codec = {};
  };

  /// Throws PermanentFailure when the options do not go together.
  explicit MessageParsers(Options options);

  std::unique_ptr<RowParser> for_values(const std::string& partition, OperatorContext& context);
  /// Null if keys are bytes, or are not read. Without a codec they are read as a sink writes them: append_bare().
  std::unique_ptr<RowParser> for_keys(const std::string& partition, OperatorContext& context);

 private:
  const Options options_;
  MakeCodecParser values_;
  MakeCodecParser keys_;
};

}  // namespace weir
