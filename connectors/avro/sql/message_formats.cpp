#include <weir/avro_tables/message_formats.hpp>

#include <utility>

#include <weir/avro_tables/confluent_avro.hpp>

namespace weir::rows {
namespace {

constexpr std::string_view kConfluentAvro = "avro-confluent";

std::string avro_prefix(const std::string& key) { return key.substr(0, key.rfind("format")).append(kConfluentAvro) + "."; }

}  // namespace

MessageSide message_side(const TableOptions& options, const std::string& key, ColumnList columns, Fields fields) {
  if (options.required(key) != kConfluentAvro) return {make_builtin_message_format(options, key), std::move(columns), std::move(fields)};
  const MessagePart part = key == "key.format" ? MessagePart::Key : MessagePart::Value;
  auto format = std::make_shared<ConfluentAvro>(options.under(avro_prefix(key)), part, fields);
  return {std::move(format), std::move(columns), std::move(fields)};
}

}  // namespace weir::rows
