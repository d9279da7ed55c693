#include <algorithm>

#include <weir/encoding/percent.hpp>
#include <weir/lake/delta_library.hpp>

namespace weir::lake::delta {

void TableState::apply(const std::string& kind, const Json& body) {
  if (kind == "protocol") protocol = body;
  if (kind == "metaData") metadata = body;
  if (kind == "txn") {
    const auto id = body.at("appId").get<std::string>();
    if (id.starts_with(kMarkerPrefix) && member(body, "lastUpdated") == 0) transactions.erase(id);
    else transactions[id] = body;
  }
  if (kind == "domainMetadata") {
    const auto domain = body.at("domain").get<std::string>();
    if (member(body, "removed") == true) domains.erase(domain);
    else domains[domain] = body;
  }
}

std::string TableState::property(std::string_view key) const {
  const Json& value = member(properties(), key);
  return value.is_string() ? ascii::lowercase(value.get_ref<const std::string&>()) : "";
}

std::int64_t TableState::interval_ms(const std::string& key, std::string_view fallback) const {
  const std::string text = property(key);
  if (const auto ms = parse_interval_ms(text.empty() ? fallback : text)) return *ms;
  throw PermanentFailure("its property " + key + " must be an interval such as 'interval 7 days', but is '" + text + "'");
}

Json parse_shallow(std::string_view text) {
  constexpr int kMaxDepth = 300;  // a struct in a schema takes three levels
  if (std::ranges::count_if(text, [](char c) { return c == '{' || c == '['; }) <= kMaxDepth) return Json::parse(text);
  return Json::parse(text, [](int depth, Json::parse_event_t, const Json&) {
    if (depth > kMaxDepth) throw PermanentFailure("its metadata is nested more than " + std::to_string(kMaxDepth) + " levels deep");
    return true;
  });
}

std::string json_problem(const Json::exception& error) {
  const std::string text = error.what();
  return text.substr(0, text.find("; last read"));
}

void visit_actions(const std::string& name, std::string_view lines, const ActionVisitor& visit) {
  if (lines.empty()) refuse_corrupt(name);
  try {
    while (!(lines = ascii::trimmed(lines, " \t\r\n")).empty()) {
      const std::string_view line = lines.substr(0, lines.find('\n'));
      lines.remove_prefix(line.size());
      Json action = parse_shallow(line);
      for (auto& [kind, body] : action.get_ref<Json::object_t&>()) {
        if (!body.is_null()) visit(kind, body);
      }
    }
  } catch (const Json::exception& error) {
    throw PermanentFailure("its metadata is corrupt: " + name + ": " + json_problem(error));
  }
}

std::string file_path(const Json& body) { return percent_decoded(body.at("path").get_ref<const std::string&>()); }

std::string vector_id(const Json& body) {
  const Json& vector = member(body, "deletionVector");
  if (vector.is_null()) return {};
  return vector.at("storageType").get<std::string>() + vector.at("pathOrInlineDv").get<std::string>() + "@" +
         member(vector, "offset").dump();
}

PositionDeletes deletion_vector(const Json& descriptor) {
  constexpr std::size_t kUuidDigits = 20;
  constexpr std::int64_t kFrameBytes = 8;  // the length and the checksum
  const auto storage = descriptor.at("storageType").get<std::string>();
  const auto text = descriptor.at("pathOrInlineDv").get<std::string>();
  const auto bytes = descriptor.at("sizeInBytes").get<std::int64_t>();
  const auto rows = descriptor.at("cardinality").get<std::int64_t>();
  const auto offset = member(descriptor, "offset").is_null() ? 0 : descriptor.at("offset").get<std::int64_t>();
  const auto require = [&](bool holds) {
    if (!holds) throw PermanentFailure("its metadata is corrupt: a deletion vector has an invalid descriptor");
  };
  require(bytes >= 0 && bytes <= INT32_MAX && rows >= 0 && offset >= 0);
  if (storage == "i") {
    const auto vector = z85_decoded(text);
    require(vector && std::ssize(*vector) >= bytes);
    return {.kind = PositionDeletes::Kind::InlineVector, .rows = rows, .vector = vector->substr(0, bytes)};
  }
  if (storage == "p") return {PositionDeletes::Kind::StoredVector, percent_decoded(text), offset, bytes + kFrameBytes, rows};
  require(storage == "u" && text.size() >= kUuidDigits);
  const std::string folder = text.substr(0, text.size() - kUuidDigits);
  std::string uuid = hex_text(z85_decoded(text.substr(folder.size())).value_or(""));
  require(!uuid.empty());
  for (const std::size_t dash : {8, 13, 18, 23}) uuid.insert(dash, 1, '-');
  const std::string path = folder + (folder.empty() ? "" : "/") + "deletion_vector_" + uuid + ".bin";
  return {PositionDeletes::Kind::StoredVector, path, offset, bytes + kFrameBytes, rows};
}

std::optional<Scalar> partition_value(const Json& add, const TableField& column) {
  if (member(add, "partitionValues").is_null()) return std::nullopt;
  for (const auto& [name, json] : add.at("partitionValues").get_ref<const Json::object_t&>()) {
    if (!std::ranges::equal(name, column.stored_name(), {}, ascii::lower, ascii::lower)) continue;
    const std::string text = json.is_null() ? "" : json.get<std::string>();
    if (text.empty()) return Scalar();
    Scalar value = parse_value(stored_field(column), text);
    if (value != Scalar()) return value;
    throw PermanentFailure("its partition column '" + column.name + "' has the type " + table_type(LakeFormat::Delta, column) +
                           ", but the file " + file_path(add) + " has the value '" + text + "'");
  }
  return std::nullopt;
}

std::vector<Scalar> partition_tuple(const Json& add, const std::vector<TableField>& columns) {
  std::vector<Scalar> tuple;
  tuple.reserve(columns.size());
  for (const TableField& column : columns) tuple.push_back(partition_value(add, column).value_or(Scalar()));
  return tuple;
}

Json partition_texts(const std::vector<Scalar>& tuple, const std::vector<TableField>& columns) {
  if (tuple.size() != columns.size()) throw PermanentFailure("its partition columns were changed after the job had written files for it");
  Json texts = Json::object();
  for (std::size_t i = 0; i < columns.size(); ++i) {
    std::string text = tuple[i] == Scalar() ? "" : value_text(stored_field(columns[i]), tuple[i]);
    if (!columns[i].is_utc) std::ranges::replace(text, 'T', ' ');
    texts[columns[i].stored_name()] = text.empty() ? Json() : Json(text);
  }
  return texts;
}

}  // namespace weir::lake::delta
