#include <weir/lake/iceberg_log.hpp>

#include <weir/base/mapped.hpp>
#include <weir/base/operator_warning.hpp>
#include <weir/base/parse_whole.hpp>
#include <weir/lake/contention_monitor.hpp>
#include <weir/lake/expired_files.hpp>
#include <weir/lake/file_removal.hpp>
#include <weir/lake/snapshot_expiry_library.hpp>
#include <weir/lake/snapshot_writer_library.hpp>

namespace weir::lake {
namespace iceberg {
namespace {

constexpr std::string_view kMarkerProperty = "weir.lane.";

std::string marker_property(const std::string& name) { return std::string(kMarkerProperty) + name; }

void require_writable_spec(const Metadata& table) {
  table.spec(table.spec_id).require_writable();
  for (const SpecField& field : table.spec(table.spec_id).fields) {
    if (path_of(table.schema, field.source_id).empty() && field.transform.kind != Transform::Kind::Void)
      throw PermanentFailure("the source column of its partition field '" + field.name + "' does not exist");
  }
}

class IcebergLog final : public TableLog {
 public:
  IcebergLog(std::string name, std::unique_ptr<IcebergTableHandle> handle) : name_(std::move(name)), handle_(std::move(handle)) {}

  const TableDescription* refresh() override {
    return reporting_invalid_metadata([&]() -> const TableDescription* {
      const MetadataPtr json = reload();
      if (!json) return nullptr;
      if (!table_ || table_->json != json) {
        Metadata table(json);
        require_writable_spec(table);
        retention_ = retention_of(table);
        description_ = describe_table(table);
        table_ = std::move(table);
      }
      handle_->repair();
      is_refreshed_ = true;
      return &description_;
    });
  }

  TableFolder& folder() override { return handle_->folder(); }

  void create(const TableDefinition& definition) override {
    reporting_invalid_metadata([&] { handle_->create(create_request(definition)); });
  }

  CommitOutcome alter(const TableAlteration& alteration) override {
    return reporting_invalid_metadata([&] {
      const CommitRequest request = alter_request(table_->json, alteration);
      return request.updates.empty() || send(request) ? CommitOutcome::Committed : CommitOutcome::Conflict;
    });
  }

  CommitOutcome commit(const TableCommit& commit) override {
    if (contention_.should_yield(folder(), *table_)) return CommitOutcome::Conflict;
    return attempt([&](SnapshotWriter& writer) {
      if (commit.overwritten) remove_partitions(writer, *commit.overwritten);
      for (const std::vector<TableFile>& group : commit.groups) {
        writer.add(mapped(group, [&](const TableFile& file) { return writer.entry_for(file); }));
        writer.finish_snapshot();
      }
      Properties markers;
      for (const auto& [name, number] : commit.set_markers) markers[marker_property(name)] = std::to_string(number);
      CommitRequest request = writer.request();
      request.change_properties(markers, mapped(commit.removed_markers, marker_property));
      return publish(writer, std::move(request));
    });
  }

  CommitOutcome rewrite(const TableRewrite& rewrite) override {
    const CommitOutcome outcome = attempt([&](SnapshotWriter& writer) {
      const auto known = write_replacement(writer, rewrite, entries_);
      return known ? *known : publish(writer, writer.request());
    });
    if (outcome != CommitOutcome::Conflict) entries_.clear();
    return outcome;
  }

 private:
  MetadataPtr reload() {
    is_refreshed_ = false;
    return handle_->load();
  }

  CommitOutcome attempt(const std::function<CommitOutcome(SnapshotWriter&)>& write) {
    return reporting_invalid_metadata([&] {
      try {
        SnapshotWriter writer(folder(), *table_, head_manifests());
        return write(writer);
      } catch (const MissingFile&) {
        if (Metadata(reload()).head() == table_->head()) throw;
        return CommitOutcome::Conflict;  // another writer has expired the snapshot
      }
    });
  }

  std::vector<Manifest> head_manifests() {
    const Snapshot* head = table_->snapshot(table_->head());
    if (!head) return {};
    return head->id == last_committed_ ? last_manifests_ : read_manifest_list(folder(), *table_, *head);
  }

  CommitOutcome publish(SnapshotWriter& writer, CommitRequest request) {
    const auto expired = retention_ ? expire_snapshots(writer.table(), *retention_, request) : std::vector<VersionId>();
    const MetadataPtr after = send(request);
    if (!after) {
      // A request that was sent twice, for example by a proxy, conflicts with itself.
      if (const Metadata now(reload()); now.head() != table_->head() && !now.snapshot(writer.table().head())) writer.discard();
      return CommitOutcome::Conflict;
    }
    last_committed_ = writer.table().head();
    last_manifests_ = writer.manifests();
    if (retention_) clean_up(after, expired);
    return CommitOutcome::Committed;
  }

  /// Returns the new metadata, or null after a conflict.
  MetadataPtr send(const CommitRequest& request) {
    if (!std::exchange(is_refreshed_, false)) return nullptr;
    const CatalogCommit result = handle_->commit(request.requirements, request.updates);
    if (result.outcome == CatalogCommit::Outcome::Unknown)
      throw Failure("the outcome of a commit to " + name_ + " is unknown: " + result.reason);
    if (result.outcome == CatalogCommit::Outcome::Conflict) {
      count_conflict(result.reason);
      return nullptr;
    }
    conflicts_ = 0;
    return result.metadata;
  }

  void count_conflict(const std::string& reason) {
    constexpr std::int64_t kFirstReported = 15;
    constexpr std::int64_t kReportInterval = 120;  // about a minute of retries
    if (++conflicts_ % kReportInterval != kFirstReported) return;
    warn(name_, "the catalog has rejected " + std::to_string(conflicts_) +
                    " commits in a row as conflicts; still retrying, check the catalog and the table's other writers" +
                    (reason.empty() ? "" : ": " + reason));
  }

  /// The commit has succeeded, so a failure here only leaves orphan files.
  void clean_up(const MetadataPtr& after, std::span<const VersionId> expired) try {
    reporting_invalid_metadata([&] {
      if (!expired.empty()) deletions_.add(folder(), *table_, unreachable_files(folder(), *table_, Metadata(after), expired));
      deletions_.delete_due(folder(), *table_, retention_->delete_delay_ms);
    });
  } catch (const MissingFile&) {
    return;  // another engine is expiring the same snapshots
  } catch (const Failure& failure) {
    if (!std::exchange(has_warned_, true)) warn(name_, std::string("cannot delete the files of expired snapshots: ") + failure.what());
  }

  const std::string name_;
  const std::unique_ptr<IcebergTableHandle> handle_;
  std::optional<Metadata> table_;
  bool is_refreshed_ = false;  // `table_` is the version that the handle has seen last, and would commit to
  TableDescription description_;
  std::optional<Retention> retention_;
  VersionId last_committed_ = kNoVersion;
  std::vector<Manifest> last_manifests_;
  ContentionMonitor contention_;
  EntryCache entries_;
  DeletionQueue deletions_;
  std::int64_t conflicts_ = 0;  // since the last commit
  bool has_warned_ = false;
};

}  // namespace

TableDescription describe_table(const Metadata& table) {
  TableDescription description{.uuid = table.uuid,
                               .schema = table.schema,
                               .spec = {table.spec_id},
                               .has_other_specs = table.specs.size() > 1,
                               .accepts_deletes = table.format_version > 1,
                               .location = table.location};
  for (const SpecField& field : table.spec(table.spec_id).fields) {
    description.spec.fields.push_back({path_of(table.schema, field.source_id), field.transform});
  }
  for (const Json& id : member(*table.schemas.at(table.schema_id), "identifier-field-ids")) description.identifier_ids.push_back(id);
  for (const auto& [key, value] : table.properties) {
    if (!key.starts_with(kMarkerProperty)) description.properties[key] = value;
    else if (const auto number = parse_whole<std::int64_t>(value)) description.markers[key.substr(kMarkerProperty.size())] = *number;
    else throw PermanentFailure("its property '" + key + "' is not a number");
  }
  description.properties["format-version"] = std::to_string(table.format_version);
  return description;
}

}  // namespace iceberg

std::unique_ptr<TableLog> iceberg_log(const LakeAddress& address, const StopSignal& stop) {
  return iceberg_log(address.text(), open_iceberg_table(address, stop));
}

std::unique_ptr<TableLog> iceberg_log(std::string name, std::unique_ptr<IcebergTableHandle> handle) {
  return std::make_unique<iceberg::IcebergLog>(std::move(name), std::move(handle));
}

Properties with_iceberg_defaults(Properties given) {
  if (given.try_emplace(iceberg::kMaxSnapshotAge, std::to_string(iceberg::kOwnSnapshotAgeMs)).second)
    given.try_emplace(iceberg::kMinSnapshots, std::to_string(iceberg::kOwnMinSnapshots));
  // By default, Spark gives up after losing five races against the job's commits.
  given.insert({{"format-version", "2"}, {"commit.retry.num-retries", "100"}, {"commit.retry.max-wait-ms", "1000"}});
  return given;
}

}  // namespace weir::lake
