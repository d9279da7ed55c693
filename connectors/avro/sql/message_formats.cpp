#include <weir/avro_tables/message_formats.hpp>

#include <utility>

#include <weir/avro_tables/confluent_avro.hpp>

namespace weir::rows {
namespace {

constexpr std::string_view kConfluentAvro = "avro-confluent";

std::string avro_prefix(const std::string& key) { return key.substr(0, key.rfind("format")).append(kConfluentAvro) + "."; }

}  // namespace

OptionRules message_format_options(const TableOptions& options, const std::string& key) {
  const auto name = options.text(key);
  if (!name || is_builtin_format(*name)) return format_options(options, key);
  if (name != kConfluentAvro)
    throw TableError({.option = key},
                     "the format '" + *name + "' is not supported; there are json, csv, raw, debezium-json and avro-confluent");
  OptionRules rules = ConfluentAvro::options();
  for (OptionRule& rule : rules) {
    rule.key.insert(0, avro_prefix(key));
    if (!rule.older.empty()) rule.older.insert(0, avro_prefix(key));
  }
  return rules;
}

MessageSide message_side(const TableOptions& options, const std::string& key, ColumnList columns, Fields fields) {
  if (options.required(key) != kConfluentAvro) return {make_builtin_message_format(options, key), std::move(columns), std::move(fields)};
  const MessagePart part = key == "key.format" ? MessagePart::Key : MessagePart::Value;
  auto format = std::make_shared<ConfluentAvro>(options.under(avro_prefix(key)), part, fields);
  return {std::move(format), std::move(columns), std::move(fields)};
}

}  // namespace weir::rows
