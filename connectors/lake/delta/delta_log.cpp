#include <weir/lake/delta_log.hpp>

#include <algorithm>

#include <weir/base/operator_warning.hpp>
#include <weir/encoding/ascii.hpp>
#include <weir/http_client/http_client.hpp>
#include <weir/lake/delta_replay_library.hpp>
#include <weir/lake/delta_values.hpp>

namespace weir::lake::delta {
namespace {

enum class DataChange : std::uint8_t { No, Yes };

std::string action_line(const char* kind, const Json& body) { return std::string("{\"") + kind + "\":" + body.dump() + "}\n"; }

std::string remove_line(const Json& add, DataChange change) {
  Json remove{{"deletionTimestamp", now_ms()}, {"dataChange", change == DataChange::Yes}, {"extendedFileMetadata", true}};
  for (const char* key : {"path", "partitionValues", "size", "tags", "deletionVector", "baseRowId", "defaultRowCommitVersion"}) {
    if (!member(add, key).is_null()) remove[key] = add.at(key);
  }
  return action_line("remove", remove);
}

std::string marker_lines(const TableCommit& commit, const Markers& current) {
  // A marker must outlive delta.setTransactionRetentionDuration, under which Spark drops one without a time at once.
  constexpr std::int64_t kFarFutureMs = 253'370'764'800'000;  // 9999-01-01
  std::string lines;
  const auto add = [&](const std::string& name, std::int64_t number, std::int64_t updated_ms) {
    lines += action_line("txn", {{"appId", std::string(kMarkerPrefix) + name}, {"version", number}, {"lastUpdated", updated_ms}});
  };
  for (const auto& [name, number] : commit.set_markers) add(name, number, kFarFutureMs);
  for (const std::string& name : commit.removed_markers) {
    if (current.contains(name) && !commit.set_markers.contains(name)) add(name, current.at(name), 0);
  }
  return lines;
}

/// Empty if the table assigns no row IDs.
std::optional<std::int64_t> highest_row_id(const TableState& table) {
  if (!supports(table, "rowTracking") || table.is_enabled("delta.rowTrackingSuspended")) return std::nullopt;
  const auto domain = table.domains.find("delta.rowTracking");
  if (domain == table.domains.end()) return -1;
  return parse_shallow(domain->second.at("configuration").get<std::string>()).at("rowIdHighWaterMark").get<std::int64_t>();
}

TableDescription description_of(const TableState& table) {
  TableDescription description{table.metadata.at("id").get<std::string>(), table_schema(table)};
  for (const TableField& column : partition_columns(table, description.schema)) description.spec.fields.push_back({{column.name}});
  for (const auto& [key, value] : table.properties().items()) {
    if (value.is_string()) description.properties[key] = value.get<std::string>();
  }
  if (supports(table, "clustering")) {  // its clustering columns must have statistics
    description.properties.erase("delta.dataSkippingStatsColumns");
    description.properties["delta.dataSkippingNumIndexedCols"] = "-1";
  }
  for (const auto& [id, transaction] : table.transactions) {
    if (id.starts_with(kMarkerPrefix)) description.markers[id.substr(kMarkerPrefix.size())] = transaction.at("version").get<std::int64_t>();
  }
  return description;
}

/// A checkpoint lists all files. By default, the interval therefore grows with the table, which keeps the cost per commit constant.
bool is_checkpoint_due(const TableState& table, std::int64_t version, CheckpointHint last) {
  constexpr std::int64_t kMinInterval = 100;
  constexpr std::int64_t kMaxInterval = 1'000;  // bounds the number of commits that a reader replays
  constexpr std::int64_t kActionsPerCommit = 20;
  if (const std::int64_t interval = number_setting(table.properties(), "delta.checkpointInterval", 0); interval > 0)
    return version % interval == 0;
  return version % kMinInterval == 0 && version - last.version >= std::min(last.actions / kActionsPerCommit, kMaxInterval);
}

class DeltaLog final : public TableLog {
 public:
  DeltaLog(std::unique_ptr<TableFolder> folder, DeclaredProperties declared)
      : folder_(std::move(folder)), declared_(std::move(declared)), tail_(*folder_) {}

  const TableDescription* refresh() override {
    return checking_json([&]() -> const TableDescription* {
      const std::int64_t known = table().version;
      tail_.refresh();
      if (table().version < known || (description_ && member(table().metadata, "id") != description_->uuid))
        throw PermanentFailure("it was removed or replaced while the job ran");
      if (table().version == kNoVersion) return nullptr;
      require_writable(table());
      return &description_.emplace(description_of(table()));
    });
  }

  TableFolder& folder() override { return *folder_; }

  void create(const TableDefinition& definition) override {
    checking_json([&] {
      const TableState first = new_table(definition);
      folder_->create(log_name(0), info_line(first, {{"operation", "CREATE TABLE"}}) + action_line("protocol", first.protocol) +
                                       action_line("metaData", first.metadata));
    });
  }

  CommitOutcome alter(const TableAlteration& alteration) override {
    return checking_json([&] {
      const TableState next = altered(table(), alteration);
      const std::string protocol = next.protocol == table().protocol ? "" : action_line("protocol", next.protocol);
      return publish({{"operation", "UPDATE SCHEMA"}}, protocol + action_line("metaData", next.metadata));
    });
  }

  CommitOutcome commit(const TableCommit& commit) override {
    return checking_json([&] {
      const std::string lines = marker_lines(commit, description_->markers) + add_lines(commit.groups, DataChange::Yes);
      if (!commit.overwritten) return publish({{"operation", "STREAMING UPDATE"}, {"isBlindAppend", true}}, lines);
      return publish({{"operation", "WRITE"}, {"operationParameters", {{"mode", "Overwrite"}}}},
                     lines + overwrite_lines(*commit.overwritten));
    });
  }

  CommitOutcome rewrite(const TableRewrite& rewrite) override {
    return checking_json([&] {
      try {
        if (!prepare(rewrite)) return CommitOutcome::Obsolete;
      } catch (const MissingFile&) {
        return CommitOutcome::Obsolete;  // its version has expired
      }
      return publish({{"operation", "OPTIMIZE"}}, removal_.lines + add_lines({&rewrite.added, 1}, DataChange::No));
    });
  }

 private:
  /// Kept between the attempts of a rewrite, so that a retry is short enough to fit between the commits of other writers.
  struct Removal {
    std::set<std::string> paths;
    std::int64_t read_version = kNoVersion;
    std::int64_t checked_version = kNoVersion;  // no commit up to this one conflicts
    std::string lines;
  };

  const TableState& table() const { return tail_.state(); }

  /// The values that the job's sinks give a property, in lowercase.
  std::set<std::string> declared(const std::string& key) const {
    std::set<std::string> values;
    for (const Properties& sink : declared_) {
      if (sink.contains(key)) values.insert(ascii::lowercase(sink.at(key)));
    }
    return values;
  }

  std::string info_line(const TableState& parent, Json info) {
    info.emplace("timestamp", now_ms());
    info.emplace("operationParameters", Json::object());
    info.emplace("isBlindAppend", false);
    info.emplace("engineInfo", "Weir");
    if (parent.is_enabled("delta.enableRowTracking"))
      info["tags"]["delta.rowTracking.preserved"] = info["operation"] == "OPTIMIZE" ? "false" : "true";
    if (has_commit_timestamps(parent))
      info["inCommitTimestamp"] = std::max(now_ms(), parent.version == kNoVersion ? 0 : in_commit_timestamp(*folder_, parent.version) + 1);
    return action_line("commitInfo", info);
  }

  std::string add_lines(std::span<const std::vector<TableFile>> groups, DataChange change) const {
    const std::vector<TableField> partitions = partition_columns(table(), description_->schema);
    const ParquetField statistics = statistics_type(table());
    std::optional<std::int64_t> row_id = highest_row_id(table());
    std::string lines;
    for (const auto& group : groups) {
      for (const TableFile& file : group) {
        Json add{{"path", percent_encoded(file.path, "/=")},
                 {"partitionValues", partition_texts(file.partition, partitions)},
                 {"size", file.bytes},
                 {"modificationTime", now_ms()},
                 {"dataChange", change == DataChange::Yes},
                 {"stats", statistics_text(file, statistics)}};
        if (row_id) {
          add["baseRowId"] = *row_id + 1;
          add["defaultRowCommitVersion"] = table().version + 1;
          *row_id += file.rows;
        }
        lines += action_line("add", add);
      }
    }
    if (!row_id || lines.empty()) return lines;
    const Json mark{{"rowIdHighWaterMark", *row_id}};
    return lines + action_line("domainMetadata", {{"domain", "delta.rowTracking"}, {"configuration", mark.dump()}, {"removed", false}});
  }

  std::string remove_lines(std::int64_t version, DataChange change, const std::function<bool(const Json& add)>& is_removed) {
    std::string lines;
    const auto visit = [&](const Json& add) {
      if (is_removed(add)) lines += remove_line(add, change);
    };
    read_live_files(*folder_, version, visit, [&] { lines.clear(); });
    return lines;
  }

  std::string overwrite_lines(const std::vector<std::vector<Scalar>>& partitions) {
    if (table().is_enabled("delta.appendOnly") || declared("delta.appendOnly").contains("true"))
      throw PermanentFailure("it cannot be overwritten, because its property delta.appendOnly is true");
    const std::vector<TableField> columns = partition_columns(table(), description_->schema);
    std::set<std::string> texts;  // in which an empty string equals NULL
    for (const auto& tuple : partitions) texts.insert(tuple.empty() ? "" : partition_texts(tuple, columns).dump());
    return remove_lines(table().version, DataChange::Yes, [&](const Json& add) {
      return texts.contains("") || texts.contains(partition_texts(partition_tuple(add, columns), columns).dump());
    });
  }

  /// Brings `removal_` up to date. Returns false if a commit since the rewrite's version has changed one of its files, or the metadata.
  bool prepare(const TableRewrite& rewrite) {
    std::set<std::string> paths;
    for (const TableFile& file : rewrite.removed) paths.insert(file.path);
    const auto is_removed = [&](const Json& action) { return paths.contains(file_path(action)); };
    if (removal_.paths != paths || removal_.read_version != rewrite.read_version)
      removal_ = {paths, rewrite.read_version, rewrite.read_version, remove_lines(rewrite.read_version, DataChange::No, is_removed)};
    for (; removal_.checked_version < table().version; ++removal_.checked_version) {
      bool conflicts = false;
      read_commit(*folder_, removal_.checked_version + 1, [&](const std::string& kind, const Json& body) {
        conflicts = conflicts || kind == "metaData" || ((kind == "add" || kind == "remove") && is_removed(body));
      });
      if (conflicts) return false;
    }
    return std::ranges::count(removal_.lines, '\n') == std::ssize(paths);
  }

  CommitOutcome publish(Json info, const std::string& lines) {
    const std::int64_t version = table().version + 1;
    if (!folder_->create(log_name(version), info_line(table(), std::move(info)) + lines)) return CommitOutcome::Conflict;
    CheckpointHint last = read_hint(*folder_);
    if (last.version > version && list_recent_log(*folder_).newest() > version) {
      tail_.invalidate();  // the name may have been free only because of a cleanup, and then no reader sees this commit
      return CommitOutcome::Conflict;
    }
    if (last.version > version) last = {};  // the hint is wrong
    if (!is_checkpoint_due(table(), version, last)) return CommitOutcome::Committed;
    try {
      TableState next = table();
      read_commit(*folder_, ++next.version, std::bind_front(&TableState::apply, &next));
      checking_json([&] { write_checkpoint(*folder_, next); });
      clean_up(version - last.version);
    } catch (const Failure& failure) {
      if (read_hint(*folder_).version <= version)  // otherwise another writer has done the work
        warn(folder_->location(),
             std::string("cannot checkpoint or clean up the log of this table, and will retry later: ") + failure.what());
    }
    return CommitOutcome::Committed;
  }

  void clean_up(std::int64_t new_commits) {
    constexpr std::int64_t kListingsPerRetention = 30;  // once a day by default
    constexpr std::int64_t kDeletionsPerCommit = 4;     // catches up with a backlog without stalling the sink
    constexpr std::int64_t kMinDeletions = 400;
    if (table().property("delta.enableExpiredLogCleanup") == "false" || supports(table(), "checkpointProtection")) return;
    if (declared("delta.enableExpiredLogCleanup").contains("false")) return;
    std::int64_t retention_ms = table().interval_ms("delta.logRetentionDuration", "30 days");
    for (const std::string& text : declared("delta.logRetentionDuration")) {
      const auto wanted_ms = parse_interval_ms(text);
      if (!wanted_ms)
        throw PermanentFailure("'delta.logRetentionDuration' must be an interval such as 'interval 7 days', but is '" + text + "'");
      retention_ms = std::max(retention_ms, *wanted_ms);
    }
    if (now_ms() < cleaned_ms_ + retention_ms / kListingsPerRetention) return;
    if (clean_log(*folder_, now_ms() - retention_ms, std::max(kMinDeletions, kDeletionsPerCommit * new_commits))) cleaned_ms_ = now_ms();
  }

  const std::unique_ptr<TableFolder> folder_;
  const DeclaredProperties declared_;
  LogTail tail_;
  std::optional<TableDescription> description_;
  Removal removal_;
  std::int64_t cleaned_ms_ = 0;
};

}  // namespace
}  // namespace weir::lake::delta

std::unique_ptr<weir::lake::TableLog> weir::lake::delta_log(std::unique_ptr<TableFolder> folder, DeclaredProperties declared) {
  return std::make_unique<delta::DeltaLog>(std::move(folder), std::move(declared));
}
