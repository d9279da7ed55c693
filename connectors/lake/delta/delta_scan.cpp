#include <algorithm>

#include <weir/lake/delta_replay_library.hpp>
#include <weir/record/calendar.hpp>

namespace weir::lake::delta {
namespace {

/// Turns `add` actions into the files of a plan.
class FilePlanner {
 public:
  FilePlanner(const TableState& table, const ScanRequest& request)
      : request_(request), partitions_(partition_columns(table, table_schema(table))) {
    index(request.schema.root, {});
  }

  void add(const Json& action, ScanPlan& plan) const {
    const Json statistics = parse_statistics(action);
    ScanFile scan{{.path = file_path(action), .rows = record_count(statistics), .bytes = action.at("size").get<std::int64_t>()}};
    if (scan.file.bytes < 0) throw PermanentFailure("its metadata is corrupt: the file " + scan.file.path + " has a negative size");
    for (const TableField& column : request_.schema.root.children) {
      if (auto value = partition_value(action, column)) scan.constants[{column.name}] = std::move(*value);
    }
    const auto range = [&](const TableField& field) {
      const ColumnPath& path = paths_.at(&field);
      const auto constant = path.size() == 1 ? scan.constants.find({field.name}) : scan.constants.end();
      if (constant == scan.constants.end()) return column_range(statistics, path, field);
      const Scalar& value = constant->second;
      const Scalar bound = is_portable(stored_field(field), value) ? value : Scalar();
      return ColumnRange{bound, bound, value == Scalar(), value != Scalar()};
    };
    if (request_.may_match && !request_.may_match(range)) {
      ++plan.pruned_files;
      return;
    }
    scan.file.partition = partition_tuple(action, partitions_);
    if (const Json& vector = member(action, "deletionVector"); !vector.is_null()) scan.position_deletes.push_back(deletion_vector(vector));
    plan.files.push_back(std::move(scan));
  }

 private:
  void index(const TableField& outer, const ColumnPath& outer_path) {
    for (const TableField& field : outer.children) {
      ColumnPath& path = paths_[&field] = outer_path;
      path.push_back(field.stored_name());
      index(field, path);
    }
  }

  const ScanRequest& request_;
  const std::vector<TableField> partitions_;
  std::map<const TableField*, ColumnPath> paths_;  // of stored names
};

std::int64_t deleted_rows(const Json& action) {
  const Json& vector = member(action, "deletionVector");
  return vector.is_null() ? 0 : vector.at("cardinality").get<std::int64_t>();
}

/// Under column mapping, the files of a version have no values for a column that was replaced by another of the same name.
void require_same_columns(const TableState& table, const std::vector<TableField>& wanted) {
  const TableField stored = table_schema(table);
  for (const TableField& column : wanted) {
    if (find_field(stored, ColumnPath{column.name}) == nullptr) continue;
    if (std::ranges::count(stored.children, column.stored_name(), &TableField::stored_name) > 0) continue;
    throw PermanentFailure("its column '" + column.name + "' was replaced, and is a different column in version " +
                           std::to_string(table.version) + "; start the stream after that change");
  }
}

class DeltaScan final : public TableScan {
 public:
  explicit DeltaScan(std::unique_ptr<TableFolder> folder) : folder_(std::move(folder)), tail_(*folder_) {}

  TableIdentity refresh() override {
    return checking_json([&] {
      tail_.refresh();
      if (newest().version == kNoVersion) throw PermanentFailure("it does not exist: there are no commits in its directory _delta_log");
      require_readable(newest());
      return TableIdentity{newest().metadata.at("id").get<std::string>(), newest().version};
    });
  }

  TableFolder& folder() override { return *folder_; }

  VersionId resolve(const VersionChoice& choice) override {
    if (!choice.reference.empty()) throw PermanentFailure("Delta has no branches or tags");
    return checking_json([&] {
      switch (choice.kind) {
        case VersionChoice::Kind::Id: return state_at(choice.number).version;
        case VersionChoice::Kind::AsOf: return version_as_of(choice.number);
        case VersionChoice::Kind::BeforeTime: return version_before(choice.number);
        case VersionChoice::Kind::Earliest: return oldest_commit(list_log(*folder_)) - 1;
        case VersionChoice::Kind::BeforeId:
          if (choice.number < 0 || (choice.number != newest().version + 1 && !folder_->has(log_name(choice.number))))
            refuse_version(choice.number);
          return choice.number - 1;
        default: return newest().version;
      }
    });
  }

  ScanSchema schema(std::optional<VersionId> version) override {
    return checking_json([&] {
      const TableState& table = version > kNoVersion ? state_at(*version) : newest();
      return ScanSchema{table_schema(table), column_mapping(table) == ColumnMapping::Id};
    });
  }

  ScanPlan plan_version(VersionId version, const ScanRequest& request) override {
    if (version == kNoVersion) return {};
    return checking_json([&] {
      const FilePlanner planner(state_at(version), request);
      ScanPlan plan;
      read_live_files(*folder_, version, [&](const Json& add) { planner.add(add, plan); }, [&] { plan = {}; });
      return plan;
    });
  }

  CommitPlan plan_commit(VersionId after, VersionId last, const ScanRequest& request) override {
    if (after > last)
      throw PermanentFailure("it was replaced: its newest version is " + std::to_string(last) + ", but version " + std::to_string(after) +
                             " was read before");
    try {
      return checking_json([&] { return plan_next(state_for_stream(after), request); });
    } catch (const MissingFile&) {
      throw PermanentFailure("its version " + std::to_string(after + 1) +
                             " has expired before it was read; start over, and raise the table's delta.logRetentionDuration");
    }
  }

 private:
  const TableState& newest() const { return tail_.state(); }

  /// The first of the consecutive commits that end with the newest.
  VersionId oldest_commit(const LogListing& log) const {
    VersionId oldest = newest().version + 1;
    while (log.commits.contains(oldest - 1)) --oldest;
    return oldest;
  }

  [[noreturn]] void refuse_version(VersionId version) {
    const LogListing log = list_log(*folder_);
    const VersionId commit = oldest_commit(log);
    const auto checkpoint = log.checkpoints.lower_bound(commit - 1);
    const VersionId oldest = commit == 0 || checkpoint == log.checkpoints.end() ? commit : checkpoint->first;
    throw PermanentFailure("it has no version " + std::to_string(version) + "; its log has the versions " + std::to_string(oldest) +
                           " to " + std::to_string(newest().version));
  }

  const TableState& state_at(VersionId version) {
    if (version == newest().version) return newest();
    if (version < 0 || version > newest().version) refuse_version(version);
    try {
      if (earlier_.version != version) earlier_ = read_state(*folder_, version);
    } catch (const MissingFile&) {
      refuse_version(version);
    }
    require_readable(earlier_);
    return earlier_;
  }

  struct TimedVersion {
    VersionId version = kNoVersion;
    std::optional<std::int64_t> oldest_ms = {};  // set if even the oldest commit is later; `version` is then its parent
  };

  /// Finds the last commit at or before a time.
  TimedVersion search_time(std::int64_t time_ms) {
    const Json& properties = newest().properties();
    const VersionId first_stamped =
        has_commit_timestamps(newest()) ? number_setting(properties, "delta.inCommitTimestampEnablementVersion", 0) : INT64_MAX;
    const bool is_stamped =
        has_commit_timestamps(newest()) && time_ms >= number_setting(properties, "delta.inCommitTimestampEnablementTimestamp", 0);
    const auto times = commit_file_times(*folder_);
    const auto time_of = [&](const auto& commit) {
      return commit.first >= first_stamped ? in_commit_timestamp(*folder_, commit.first) : commit.second;
    };
    if (times.empty()) throw PermanentFailure("its log has no commits, so its versions have no times");
    const auto later = std::partition_point(times.begin(), times.upper_bound(newest().version), [&](const auto& commit) {
      return (commit.first >= first_stamped) == is_stamped ? time_of(commit) <= time_ms : is_stamped;
    });
    return later == times.begin() ? TimedVersion{later->first - 1, time_of(*later)} : TimedVersion{std::prev(later)->first};
  }

  [[noreturn]] static void refuse_time(std::int64_t time_ms, std::int64_t oldest_ms) {
    throw PermanentFailure("it has no version at " + weir::to_text(Timestamp(EventTime{time_ms})) +
                           "; the oldest commit in its log is from " + weir::to_text(Timestamp(EventTime{oldest_ms})));
  }

  VersionId version_as_of(std::int64_t time_ms) {
    const TimedVersion found = search_time(time_ms);
    if (found.oldest_ms) refuse_time(time_ms, *found.oldest_ms);
    return state_at(found.version).version;
  }

  VersionId version_before(std::int64_t time_ms) {
    const TimedVersion found = search_time(std::max<std::int64_t>(time_ms, 0) - 1);
    if (found.version != kNoVersion && found.oldest_ms > time_ms) refuse_time(time_ms, *found.oldest_ms);  // it may miss expired commits
    return found.version;
  }

  /// The commits after a version can outlive the files that its state needs. The newest state then stands in for it.
  TableState state_for_stream(VersionId version) {
    if (streamed_.version == version) return streamed_;
    try {
      return read_state(*folder_, version);
    } catch (const MissingFile&) {
      return {version, newest().protocol, newest().metadata};
    }
  }

  CommitPlan plan_next(TableState table, const ScanRequest& request) {
    CommitPlan commit{++table.version};
    std::vector<Json> adds;
    std::map<std::string, std::int64_t> removed;  // the size of the former deletion vector, by path
    read_commit(*folder_, commit.version, [&](const std::string& kind, Json& body) {
      table.apply(kind, body);
      if (kind == "commitInfo" && member(body, "operation").is_string()) commit.operation = body["operation"].get<std::string>();
      if (kind == "remove" && body.at("dataChange").get<bool>()) removed[file_path(body)] = deleted_rows(body);
      if (kind == "add" && body.at("dataChange").get<bool>()) adds.push_back(std::move(body));
    });
    require_readable(table);
    if (!adds.empty()) require_same_columns(table, request.columns.value_or(request.schema.root.children));
    commit.removes_rows = !removed.empty();
    const FilePlanner planner(table, request);
    for (const Json& add : adds) {
      const auto former = removed.find(file_path(add));
      const bool only_deletes = former != removed.end() && deleted_rows(add) > former->second && commit.operation != "RESTORE";
      if (!only_deletes) planner.add(add, commit.added);
    }
    streamed_ = std::move(table);
    return commit;
  }

  const std::unique_ptr<TableFolder> folder_;
  LogTail tail_;
  TableState earlier_;   // of the last time travel
  TableState streamed_;  // of the last planned commit
};

}  // namespace
}  // namespace weir::lake::delta

std::unique_ptr<weir::lake::TableScan> weir::lake::open_delta_scan(const LakeAddress& address, const StopSignal& stop) {
  return std::make_unique<delta::DeltaScan>(open_table_folder(address, stop));
}
