// The connector redis. A table is a stream, a channel, or the keys that have a prefix.
#include <utility>

#include <weir/connectors/staged_fields.hpp>
#include <weir/queues_tables/queue_connector.hpp>
#include <weir/queues_tables/queue_table.hpp>
#include <weir/redis/redis_sources.hpp>
#include <weir/redis/staged_commands.hpp>
#include <weir/redis_tables/redis_keys.hpp>
#include <weir/tables/table_nodes.hpp>

namespace weir::rows {
namespace {

/// False for a stream or a channel. Refuses the options that do not apply to this kind of table.
bool is_key_table(const TableOptions& options) {
  if (options.has("format")) refuse_beside(options, "format", {"fields.timestamp-format.standard", "fields.ignore-parse-errors"});
  if (options.has("prefix")) {
    refuse_beside(options, "prefix", {"stream", "channel", "field", "keep-entries", "scan.startup.mode"});
    return true;
  }
  const std::string chosen = one_option_of(options, {"stream", "channel", "prefix"});
  refuse_beside(options, chosen, {"expire-after", "value.fields-include"});
  if (chosen == "channel") refuse_beside(options, chosen, {"database", "field", "keep-entries", "scan.startup.mode"});
  return false;
}

redis::Database redis_database_of(const TableOptions& options) {
  return {queue_server_of(options), static_cast<int>(*options.integer("database"))};
}

/// In 'format', or without one as the fields of an entry or a hash.
MessageSide redis_value_of(const TableSpec& table, const ColumnList& columns) {
  const Fields fields = fields_of(table, columns);
  if (table.options.has("format")) return message_side(table.options, "format", columns, fields);
  return {named_texts_format(table.options, fields), columns, fields};
}

/// Empty where the columns are the entry's fields.
std::string entry_field_of(const TableOptions& options) {
  if (options.has("field") && !options.has("format")) options.refuse_without("field", {"format"}, "needs 'format'");
  if (options.text("field") == "") options.refuse("field", "must not be empty");
  return options.has("format") ? options.required("field") : "";
}

MessageSide entry_payload_of(const TableSpec& table) {
  MessageSide payload = redis_value_of(table, physical_columns(table));
  refuse_key_of_appends(table, payload);
  return payload;
}

QueueScan redis_scan_of(const TableSpec& table) {
  using enum MessageField;
  const TableOptions& options = table.options;
  const redis::Database database = redis_database_of(options);
  if (const auto channel = options.text("channel"))
    return {*channel, redis::subscriber(database.server, *channel), payload_of(table), {{"channel", Topic}}};
  const auto start = static_cast<RedisStart>(*options.choice("scan.startup.mode"));
  const redis::StreamOptions stream{database, options.required("stream"), entry_field_of(options), start};
  QueueScan scan{
      stream.stream, redis::entry_reader(stream), entry_payload_of(table), {{"id", OffsetAndSequence}, {"timestamp", OffsetAsTime}}};
  scan.rereadable = true;
  return scan;
}

QueueSink redis_channel_sink_of(const TableSpec& table) {
  const std::string name = table.options.required("channel");
  const redis::Writing writing{.database = redis_database_of(table.options), .place = "channel '" + name + "'"};
  return {payload_of(table), name, "channel", [writing] { return redis::scripted_staging(writing, {}); },
          [](std::string& staged, std::string_view channel, std::string_view payload) {
            redis::stage_command(staged, {"PUBLISH", channel, payload});
          }};
}

QueueSink redis_stream_sink_of(const TableSpec& table) {
  const TableOptions& options = table.options;
  const std::string name = options.required("stream");
  redis::Writing writing;
  writing.database = redis_database_of(options);
  writing.place = "stream '" + name + "'";
  writing.stream = name;
  const auto kept = static_cast<std::uint64_t>(options.integer("keep-entries").value_or(0));
  auto stage = [head = redis::entry_head(writing.stream, kept), field = entry_field_of(options)](
                   std::string& staged, std::string_view /*topic*/, std::string_view payload) {
    if (field.empty() && payload.empty())
      throw PermanentFailure("all its columns are NULL, and an entry in Redis needs a field; set a 'format'");
    staged += head;
    if (field.empty()) staged += payload;
    else redis::stage_words(staged, {field, payload});
    redis::end_command(staged);
  };
  return {entry_payload_of(table), writing.stream, {}, [writing] { return redis::scripted_staging(writing, {}); }, std::move(stage)};
}

QueueSink redis_sink_of(const TableSpec& table) {
  return table.options.has("channel") ? redis_channel_sink_of(table) : redis_stream_sink_of(table);
}

RedisKeyTable redis_keys_of(const TableSpec& table) {
  const TableOptions& options = table.options;
  if (table.primary_key.empty()) options.refuse("prefix", "needs a PRIMARY KEY, whose values follow it in the keys");
  for (const Field& field : fields_of(table, table.primary_key)) {
    if (field.type.is_nested()) throw TableError({.column = field.name}, "a key in Redis cannot hold " + to_text(field.type.or_null()));
  }
  const bool has_all = options.is("value.fields-include", "ALL");
  if (!has_all && !options.has("format"))
    options.refuse_without("value.fields-include", {"format"}, "needs 'format'; a hash has all columns");
  RedisKeyTable keys{table, redis_database_of(options), options.required("prefix"),
                     redis_value_of(table, physical_columns(table, has_all ? ColumnList() : table.primary_key))};
  if (keys.value.facts.changes != RowChanges::Appends) options.refuse("format", "must not be a changelog format");
  if (const auto life = options.duration("expire-after")) {
    if (*life <= Duration(0)) options.refuse("expire-after", "must be longer than 0");
    keys.expiry_ms = std::to_string(life->count());
  }
  return keys;
}

class RedisConnector final : public QueueConnector {
 public:
  RedisConnector() : QueueConnector(redis_scan_of, redis_sink_of) {}

  SourceProperties reading(const TableSpec& table) const override {
    if (!is_key_table(table.options)) return QueueConnector::reading(table);
    redis_keys_of(table);
    return {.bounded = true, .has_lookup = true};
  }
  GraphNode source(const TableSpec& table, const ReadPlan& plan) const override {
    if (is_key_table(table.options))
      throw TableError("keys in Redis cannot be scanned; look them up by JOIN … FOR SYSTEM_TIME AS OF a PROCTIME()");
    return QueueConnector::source(table, plan);
  }
  LookupFactory lookup(const TableSpec& table, const LookupPlan& plan) const override { return redis_lookup(redis_keys_of(table), plan); }

  SinkProperties writing(const TableSpec& table) const override {
    if (!is_key_table(table.options)) return QueueConnector::writing(table);
    const RedisKeyTable keys = redis_keys_of(table);
    keys.value.format->check_writing(keys.value.fields, keys.prefix);
    return {.takes = RowChanges::Upserts};
  }
  GraphNode sink(const TableSpec& table, const WritePlan& plan) const override {
    return is_key_table(table.options) ? redis_key_sink(redis_keys_of(table), plan) : QueueConnector::sink(table, plan);
  }
};

}  // namespace
}  // namespace weir::rows

extern "C" void weir_redis_connector(const std::string& /*name*/, weir::rows::TableConnectorPtr& connector) {
  connector = std::make_shared<weir::rows::RedisConnector>();
}
