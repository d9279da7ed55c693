// The Delta transaction log protocol, for blind appends.
//
//   _delta_log := (version ".json" | version ".checkpoint" ("." part "." parts)? ".parquet" | "_last_checkpoint")*
//
// A commit has one action in each line, and a log checkpoint all actions that still hold. A lane's marker is a `txn` action.
#include <algorithm>
#include <array>
#include <sstream>

#include <weir/encoding/percent.hpp>
#include <weir/lake/library.hpp>
#include <weir/record/calendar.hpp>

namespace weir::lake {
namespace {

constexpr std::size_t kVersionDigits = 20;
constexpr const char* kLastCheckpoint = "_delta_log/_last_checkpoint";

std::string log_name(std::int64_t version, const std::string& suffix = ".json") {
  const std::string digits = std::to_string(version);
  return "_delta_log/" + std::string(kVersionDigits - digits.size(), '0') + digits + suffix;
}

[[noreturn]] void refuse_feature(const std::string& feature) { throw PermanentFailure("it uses " + feature + ", which is not supported"); }

Json delta_type(const ParquetField& field) {
  if (!field.is_nested()) return table_type(LakeFormat::Delta, field);
  const ParquetField& first = field.children.at(0);
  if (field.type == ParquetType::List) return {{"type", "array"}, {"elementType", delta_type(first)}, {"containsNull", first.nullable}};
  if (field.type == ParquetType::Map) {
    const ParquetField& value = first.children[1];
    return {{"type", "map"},
            {"keyType", delta_type(first.children[0])},
            {"valueType", delta_type(value)},
            {"valueContainsNull", value.nullable}};
  }
  Json fields = Json::array();
  for (const ParquetField& child : field.children)
    fields.push_back({{"name", child.name}, {"type", delta_type(child)}, {"nullable", child.nullable}, {"metadata", Json::object()}});
  return {{"type", "struct"}, {"fields", fields}};
}

TableField delta_field(const std::string& name, const Json& type, const Json& nullable) {
  TableField field{name, type.is_string() ? type : type.at("type"), nullable};
  if (field.type == "array") field.children.push_back(delta_field("element", type.at("elementType"), type.at("containsNull")));
  if (field.type == "map") {
    field.children.push_back({.children = {delta_field("key", type.at("keyType"), false),
                                           delta_field("value", type.at("valueType"), type.at("valueContainsNull"))}});
  }
  for (const Json& child : member(type, "fields")) {
    field.children.push_back(delta_field(child.at("name"), child.at("type"), child.at("nullable")));
    for (const std::string rule : {"delta.invariants", "delta.generationExpression", "delta.identity.start"}) {
      if (member(child, "metadata").contains(rule)) refuse_feature(rule + " on the column '" + field.children.back().name + "'");
    }
  }
  return field;
}

bool has_local_timestamp(const ParquetField& field) { return !field.is_utc || std::ranges::any_of(field.children, has_local_timestamp); }

void require_supported(const Json& protocol, const Json& metadata) {
  // These ask nothing of an append, or are refused where the table makes use of them.
  constexpr std::array kKnown{"appendOnly",      "changeDataFeed", "checkConstraints", "columnMapping",      "generatedColumns",
                              "identityColumns", "invariants",     "timestampNtz",     "vacuumProtocolCheck"};
  if (protocol.at("minReaderVersion") > 3 || protocol.at("minWriterVersion") > 7) refuse_feature("the protocol " + protocol.dump());
  Json unknown;
  for (const Json& feature : member(protocol, "writerFeatures")) {
    if (std::ranges::count(kKnown, feature.get<std::string>()) == 0) unknown.push_back(feature);
  }
  if (!unknown.empty()) throw PermanentFailure("it has features that are not supported: " + unknown.dump());
  for (const auto& [key, value] : member(metadata, "configuration").items()) {
    if (key.starts_with("delta.constraints.") || (key == "delta.columnMapping.mode" && value != "none")) refuse_feature(key);
  }
}

/// A later action replaces one of the same key. Empty for those that no checkpoint keeps.
std::string action_key(const Json& action) {
  for (const auto& [kind, body] : action.items()) {
    if (body.is_null()) continue;
    if (kind == "protocol" || kind == "metaData") return kind;
    if (kind == "txn") return "txn " + body.at("appId").get<std::string>();
    if (kind != "add" && kind != "remove") continue;
    return "file " + percent_decoded(body.at("path").get<std::string>());  // writers escape different characters
  }
  return {};
}

struct LogListing {
  std::int64_t newest = -1;
  std::int64_t checkpoint = -1;  // the newest that has all its parts
  std::vector<std::string> parts;
};

LogListing list_log(TableFolder& folder) {
  constexpr std::size_t kPartDigits = 10;
  LogListing log;
  std::map<std::pair<std::int64_t, std::size_t>, std::vector<std::string>> checkpoints;  // by version and number of parts
  for (const std::string& name : folder.list("_delta_log", "00")) {
    std::string form = name;
    std::ranges::replace_if(form, [](char c) { return c >= '0' && c <= '9'; }, '0');
    if (form.find_first_not_of('0') != kVersionDigits) continue;
    form.erase(0, kVersionDigits);
    const std::int64_t version = std::stoll(name);
    if (form == ".json") log.newest = std::max(log.newest, version);
    if (form == ".checkpoint.parquet") checkpoints[{version, 0}].push_back("_delta_log/" + name);
    if (form == ".checkpoint.0000000000.0000000000.parquet")
      checkpoints[{version, std::stoull(name.substr(name.rfind('.') - kPartDigits))}].push_back("_delta_log/" + name);
  }
  for (const auto& [key, parts] : checkpoints) {
    if (parts.size() >= key.second) log = {std::max(log.newest, key.first), key.first, parts};
  }
  return log;
}

class DeltaLog final : public TableLog {
 public:
  DeltaLog(TableFolder& folder, TableShape shape) : folder_(folder), shape_(std::move(shape)) {}

  ParquetField refresh() override {
    const bool is_same_log = commit_ && folder_.read(log_name(version_)) == commit_;
    if (is_same_log) replay();
    // A cleanup removes the commits before a checkpoint in any order, so there a missing successor proves nothing.
    if (!is_same_log || version_ < std::max(listed_, last_checkpoint())) load();
    require_supported(actions_.at("protocol").at("protocol"), metadata());
    require_partitions(shape_, metadata().at("partitionColumns"));
    return conformed(LakeFormat::Delta, shape_.schema,
                     delta_field("", Json::parse(metadata().at("schemaString").get<std::string>()), false));
  }

  std::int64_t marker(const std::string& lane) const override {
    const Json& action = member(actions_, "txn weir-" + lane);
    return action.is_null() ? 0 : action.at("txn").at("version").get<std::int64_t>();
  }

  void append(const std::string& lane, std::span<const DataFile> files) override {
    constexpr std::int64_t kDefaultInterval = 100;  // commits between two log checkpoints, each of which lists all files
    // A marker must outlive delta.setTransactionRetentionDuration, under which Spark drops one without a time at once.
    constexpr std::int64_t kFarFutureMs = 253'370'764'800'000;  // 9999-01-01
    std::string commit = commit_info("STREAMING UPDATE") +
                         line("txn", {{"appId", "weir-" + lane}, {"version", files.back().number}, {"lastUpdated", kFarFutureMs}});
    for (const DataFile& file : files) {
      commit += line("add", {{"path", file.name},
                             {"partitionValues", partition_values(file)},
                             {"size", file.bytes},
                             {"modificationTime", now_ms()},
                             {"dataChange", true},
                             {"stats", Json{{"numRecords", file.rows}}.dump()}});
    }
    if (!folder_.create(log_name(version_ + 1), commit)) return;
    const Json& settings = member(metadata(), "configuration");
    if (member(settings, "delta.checkpoint.writeStatsAsJson") == "false") return;  // a checkpoint of ours would lose its statistics
    if ((version_ + 1) % number_setting(settings, "delta.checkpointInterval", kDefaultInterval) != 0) return;
    try {
      checkpoint(version_ + 1);
    } catch (const MissingFile&) {
      return;  // another writer has a newer checkpoint, and has cleaned up
    }
  }

 private:
  static std::string line(const char* kind, const Json& body) { return Json{{kind, body}}.dump() + "\n"; }
  static std::string commit_info(const char* operation) {
    return line("commitInfo", {{"timestamp", now_ms()},
                               {"operation", operation},
                               {"operationParameters", Json::object()},
                               {"isBlindAppend", true},
                               {"engineInfo", "Weir"}});
  }

  static void apply(const std::string& commit, Actions wanted, Json& actions) {
    std::istringstream lines(commit);
    for (std::string text; std::getline(lines >> std::ws, text);) {
      Json action = Json::parse(text);
      const std::string key = action_key(action);
      if (!key.empty() && (wanted == Actions::All || !key.starts_with("file "))) actions[key] = std::move(action);
    }
  }

  const Json& metadata() const { return actions_.at("metaData").at("metaData"); }

  /// -1 if there is no such hint, or its writer is not done.
  std::int64_t last_checkpoint() {
    const Json hint = Json::parse(folder_.read(kLastCheckpoint).value_or(""), nullptr, false);
    return member(hint, "version").is_number() ? hint.at("version").get<std::int64_t>() : -1;
  }

  void replay() {
    for (; auto commit = folder_.read(log_name(version_ + 1)); ++version_) {
      apply(*commit, Actions::WithoutFiles, actions_);
      commit_.swap(commit);
    }
  }

  void load() {
    while (true) {
      const LogListing log = list_log(folder_);
      try {
        return load(log);
      } catch (const MissingFile&) {
        if (list_log(folder_).checkpoint == log.checkpoint) throw;
      }
    }
  }

  void load(const LogListing& log) {
    if (log.newest < version_) throw PermanentFailure("it was removed or replaced while the job ran");
    if (log.newest < 0) create();
    Json actions = Json::object();
    for (const std::string& part : log.parts)
      read_checkpoint(folder_, part, Actions::WithoutFiles, [&](const Json& action) { actions[action_key(action)] = action; });
    commit_ = log.checkpoint < 0 ? std::nullopt : folder_.read(log_name(log.checkpoint));
    actions_ = std::move(actions);
    version_ = log.checkpoint;
    listed_ = log.newest;
    replay();
    if (version_ < listed_) throw MissingFile("its log lacks " + log_name(version_ + 1) + ", and v2Checkpoint is not supported");
  }

  void create() {
    Json protocol{{"minReaderVersion", 1}, {"minWriterVersion", 2}};
    if (has_local_timestamp(shape_.schema)) {
      protocol = {{"minReaderVersion", 3},
                  {"minWriterVersion", 7},
                  {"readerFeatures", Json::array({"timestampNtz"})},
                  {"writerFeatures", Json::array({"invariants", "timestampNtz"})}};
    }
    const Json table{{"id", random_uuid()},
                     {"format", {{"provider", "parquet"}, {"options", Json::object()}}},
                     {"schemaString", delta_type(shape_.schema).dump()},
                     {"partitionColumns", shape_.partitioned_by},
                     {"configuration", Json::object()},
                     {"createdTime", now_ms()}};
    folder_.create(log_name(0), commit_info("CREATE TABLE") + line("protocol", protocol) + line("metaData", table));
  }

  Json partition_values(const DataFile& file) const {
    Json texts = Json::object();
    for (const std::string& name : shape_.partitioned_by) {
      const Json value = Json::parse(file.partition).at(texts.size());
      const bool is_date = shape_.schema.children[column_index(shape_.schema, name)].type == ParquetType::Date;
      if (value.is_null() || value.is_string()) texts[name] = value;
      else texts[name] = is_date ? to_text(Date{value.get<std::int32_t>()}) : value.dump();
    }
    return texts;
  }

  void checkpoint(std::int64_t version) {
    const LogListing log = list_log(folder_);
    if (log.checkpoint >= version) return;
    Json newer;
    for (std::int64_t next = log.checkpoint + 1; next <= version; ++next)
      apply(required_file(folder_, log_name(next)), Actions::All, newer);
    const std::int64_t size = write_checkpoint(folder_, log_name(version, ".checkpoint.parquet"), [&](const ActionVisitor& keep) {
      for (const Json& action : newer) keep(action);
      for (const std::string& part : log.parts) {
        read_checkpoint(folder_, part, Actions::All, [&](const Json& action) {
          if (!action.empty() && !newer.contains(action_key(action))) keep(action);
        });
      }
    });
    folder_.replace(kLastCheckpoint, Json{{"version", version}, {"size", size}}.dump());
  }

  TableFolder& folder_;
  const TableShape shape_;
  std::int64_t version_ = -1;
  std::optional<std::string> commit_;  // of that version, to tell the log from another in its place
  std::int64_t listed_ = -1;           // the newest version when the log was listed
  Json actions_;                       // by key, without those of files
};

}  // namespace
}  // namespace weir::lake

std::unique_ptr<weir::TableLog> weir::delta_log(TableFolder& folder, TableShape shape) {
  return std::make_unique<lake::DeltaLog>(folder, std::move(shape));
}
