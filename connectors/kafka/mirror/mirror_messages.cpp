#include <weir/kafka/mirror_messages.hpp>

#include <algorithm>
#include <array>
#include <ranges>

#include <weir/base/operator_warning.hpp>
#include <weir/connectors/target_dialect.hpp>
#include <weir/connectors/value_literals.hpp>
#include <weir/encoding/ascii.hpp>
#include <weir/encoding/base64.hpp>
#include <weir/encoding/json_strings.hpp>

namespace weir::kafka {
namespace {

using databases::PackedValue;
using databases::TableDefinition;

constexpr std::array<std::string_view, 4> kSchemaChangeKinds{"create", "additive", "rename", "destructive"};

bool is_topic_character(char c) { return ascii::is_letter(c) || ascii::is_digit(c) || c == '_' || c == '-'; }

/// A name with other characters gets a hash, so that two tables never share a topic.
std::string topic_part(const std::string& name) {
  std::string part = name;
  std::ranges::replace_if(part, std::not_fn(is_topic_character), '_');
  return "." + (part == name ? part : databases::hashed_name(part, name));
}

void append_json_value(std::string& out, databases::TypeKind kind, const PackedValue& value) {
  using enum databases::TypeKind;
  const std::string_view text = value.text;
  if (!value.is_present()) {
    out += value.is_null() ? "null" : R"("__debezium_unavailable_value")";
  } else if (kind == Boolean) {
    out += text == "t" ? "true" : "false";
  } else if ((kind == Integer || kind == Unsigned || kind == Decimal || kind == Float) && databases::is_plain_number(text)) {
    out += text;
  } else if (kind == Binary) {
    append_base64(out += '"', text);
    out += '"';
  } else {
    append_json_text(out, text);
    if (kind == Instant && !text.empty() && ascii::is_digit(text.back())) out.insert(out.size() - 1, "Z");
  }
}

void append_json_columns(std::string& out, const TableDefinition& table, const std::vector<PackedValue>& values, const auto& columns) {
  out += '{';
  for (const auto column : columns) {
    if (out.back() != '{') out += ',';
    append_json_text(out, table.columns.at(column).name);
    append_json_value(out += ':', table.columns[column].type.kind, values.at(column));
  }
  out += '}';
}

void append_json_row(std::string& out, const TableDefinition& table, const std::vector<PackedValue>& values) {
  if (values.empty()) out += "null";
  else append_json_columns(out, table, values, std::views::iota(std::size_t{0}, values.size()));
}

void append_json_source(std::string& out, const databases::SourceTable& table) {
  append_json_text(out += R"("source":{"db":)", table.definition.database);
  if (!table.definition.schema.empty()) append_json_text(out += R"(,"schema":)", table.definition.schema);
  append_json_text(out += R"(,"table":)", table.definition.name);
  out.append(R"(,"generation":")").append(std::to_string(table.generation)) += "\"}";
}

void append_json_event(std::string& out, const databases::SchemaEvent& event) {
  constexpr std::array kActions{"alter", "rename", "drop", "truncate", "copy"};  // from DatabaseAction::Define on
  const TableDefinition& table = event.table.definition;
  const std::size_t action = static_cast<std::size_t>(event.action) - static_cast<std::size_t>(DatabaseAction::Define);
  append_json_text(out += R"({"action":)", event.before ? kActions.at(action) : "create");
  append_json_source(out += ',', event.table);
  if (event.before && event.action == DatabaseAction::Rename) append_json_text(out += R"(,"renamed_from":)", event.before->definition.id());
  out += R"(,"columns":[)";
  for (const databases::ColumnDefinition& column : table.columns) {
    out.append(out.back() == '[' ? "" : ",").append(R"({"id":)").append(std::to_string(column.id));
    append_json_text(out += R"(,"name":)", column.name);
    append_json_text(out += R"(,"type":)", column.type.native);
    append_json_value(out += R"(,"backfill":)", column.type.kind, backfill_of(column));
    out += '}';
  }
  out += R"(],"key":[)";
  for (const std::uint32_t column : table.key) append_json_text(out.append(out.back() == '[' ? "" : ","), table.columns[column].name);
  out += "]}";
}

/// The extras of a message that must stay in order with all others of its topic.
void stage_first_partition(std::string& rows) {
  stage_number(rows, 0);  // the time of publishing
  stage_number(rows, 0);
}

}  // namespace

std::string topic_suffix(const TableDefinition& table) {
  return (table.schema.empty() ? "" : topic_part(table.schema)) + topic_part(table.name);
}

bool is_topic_prefix(std::string_view name) {
  constexpr std::size_t kLongestPrefix = 120;  // of 249 characters; the rest is for a schema and a table
  return name.find_first_not_of('.') != std::string_view::npos && name.size() <= kLongestPrefix &&
         std::ranges::all_of(name, [](char c) { return is_topic_character(c) || c == '.'; });
}

SchemaHeaders schema_headers_of(const StagedKafkaMessage& message) {
  std::map<std::string_view, std::string> headers;
  for (StagedFields fields(message.headers); !fields.empty();) {
    const std::string_view name = fields.field();
    headers[name] = fields.field();
  }
  const auto kind = std::ranges::find(kSchemaChangeKinds, headers["kind"]) - kSchemaChangeKinds.begin();
  return {{std::stoull(headers["version"]), static_cast<databases::SchemaChange::Kind>(kind), headers["change"]},
          headers["topic"],
          headers["keyed"] == "true"};
}

void MirrorMessages::stage(std::string& rows, const databases::MirroredChange& change) {
  if (change.event != nullptr) return stage_event(rows, *change.event);
  const TableDefinition& table = change.table.definition;
  Values before = databases::unpack(change.row->before.view());
  Values after = databases::unpack(change.row->after.view());
  bool lacks_old_row = change.row->action == DatabaseAction::Update && before.empty();
  for (std::size_t column = 0; column < before.size(); ++column) {
    if (column < after.size() && after[column].is_absent()) after[column] = before[column];
    if (!before[column].is_absent()) continue;
    before[column] = {};
    lacks_old_row = true;
  }
  if (lacks_old_row && format_ == KafkaMirror::Format::DebeziumJson)
    warn_once(table, "has no old rows in the log, so \"before\" is incomplete; give it REPLICA IDENTITY FULL");
  if (std::ranges::any_of(after, &PackedValue::is_absent))
    warn_once(table, "has unchanged large values that are written as __debezium_unavailable_value; give it REPLICA IDENTITY FULL");
  const auto is_same = [&](std::uint32_t column) { return before.at(column) == after.at(column); };
  if (before.empty() || after.empty() || std::ranges::all_of(table.key, is_same)) return stage_row(rows, change, before, after);
  stage_row(rows, change, before, {});
  const DatabaseChange insert{.action = DatabaseAction::Insert, .committed = change.row->committed};
  stage_row(rows, {change.table, &insert, nullptr}, {}, after);
}

void MirrorMessages::stage_row(std::string& rows, const databases::MirroredChange& change, const Values& before,
                               const Values& after) const {
  const TableDefinition& table = change.table.definition;
  if (table.key.empty()) stage_field(rows, std::nullopt);
  else stage_field_by(rows, [&] { append_json_columns(rows, table, after.empty() ? before : after, table.key); });
  if (format_ == KafkaMirror::Format::DebeziumJson || table.key.empty()) {
    stage_field_by(rows, [&] {
      append_json_row(rows += R"({"before":)", table, before);
      append_json_row(rows += R"(,"after":)", table, after);
      append_json_source(rows += ',', change.table);
      rows.append(R"(,"op":")") += after.empty() ? 'd' : "rcud"[static_cast<std::size_t>(change.row->action)];
      rows.append(R"(","ts_ms":)").append(std::to_string(change.row->committed.ms)) += '}';
    });
  } else if (after.empty()) {
    stage_field(rows, std::nullopt);
  } else {
    stage_field_by(rows, [&] { append_json_row(rows, table, after); });
  }
  stage_field_by(rows, [&] {
    if (table.key.empty()) stage_first_partition(rows);
  });
  stage_field(rows, topic_suffix(table));
}

void MirrorMessages::stage_event(std::string& rows, const databases::SchemaEvent& event) {
  const TableDefinition& table = event.table.definition;
  if (!table.cascades.empty()) warn_once(table, "has a cascading foreign key, whose changes are not in the log and do not reach its topic");
  if (event.before && event.before->version == event.table.version) return;  // restated
  const databases::SchemaChange change = event.describe();
  stage_field(rows, table.id());
  stage_field_by(rows, [&] { append_json_event(rows, event); });
  stage_field_by(rows, [&] {
    stage_first_partition(rows);
    const auto header = [&](std::string_view name, std::string_view value) {
      stage_field(rows, name);
      stage_field(rows, value);
    };
    header("version", std::to_string(change.version));
    header("kind", kSchemaChangeKinds.at(static_cast<std::size_t>(change.kind)));
    header("change", change.text);
    header("topic", prefix_ + topic_suffix(table));
    header("keyed", table.key.empty() ? "false" : "true");
  });
  stage_field(rows, "");
}

void MirrorMessages::warn_once(const TableDefinition& table, const std::string& problem) {
  if (const auto [text, is_new] = warned_.insert("the table " + table.id() + " " + problem); is_new) warn(prefix_, *text);
}

}  // namespace weir::kafka
