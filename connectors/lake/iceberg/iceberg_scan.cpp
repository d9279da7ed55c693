#include <algorithm>

#include <weir/base/mapped.hpp>
#include <weir/base/text.hpp>
#include <weir/lake/iceberg_metadata_library.hpp>
#include <weir/lake/manifest_scan.hpp>

namespace weir::lake {
namespace iceberg {
namespace {

constexpr const char* kRetentionAdvice = "; the table property 'history.expire.max-snapshot-age-ms' sets how long snapshots are kept";

std::string instant_text(std::int64_t ms) {
  std::string text;
  append_text(text, EventTime{ms});
  return text;
}

std::string snapshot_text(const Snapshot& snapshot) { return std::to_string(snapshot.id) + " of " + instant_text(snapshot.time_ms); }

std::string history_text(const Metadata& table, VersionId head) {
  const auto chain = table.ancestry(head);
  return chain.empty() ? "it has no snapshots"
                       : "its snapshots range from " + snapshot_text(*chain.back()) + " to " + snapshot_text(*chain.front());
}

const Snapshot& required_snapshot(const Metadata& table, VersionId id) {
  if (const Snapshot* snapshot = table.snapshot(id)) return *snapshot;
  throw PermanentFailure("its snapshot " + std::to_string(id) + " does not exist or has expired; " + history_text(table, table.head()));
}

/// PyIceberg erases the ID of a parent that it expires. A snapshot that has inherited files then gets a placeholder for that ID, so that it
/// is not mistaken for the table's first commit. Checkpoints may store the placeholder.
VersionId parent_version(const Snapshot& snapshot) {
  if (snapshot.parent != kNoVersion || snapshot.sequence == 1) return snapshot.parent;
  const Json summary = snapshot.summary();
  return number_setting(summary, "total-data-files", 0) > number_setting(summary, "added-data-files", 0) ? ~snapshot.id : kNoVersion;
}

bool names_main(const VersionChoice& choice) { return choice.reference.empty() || choice.reference == kMainBranch; }

VersionId referenced_snapshot(const Metadata& table, const VersionChoice& choice) {
  if (names_main(choice)) return table.head();
  if (table.references.contains(choice.reference)) return table.references.at(choice.reference).snapshot;
  const std::string known = joined(map_keys(table.references), ", ");
  throw PermanentFailure("it has no branch or tag '" + choice.reference + "'" + (known.empty() ? "" : "; it has: " + known));
}

/// The snapshot log also reflects rollbacks, but covers only the main branch.
VersionId snapshot_as_of(const Metadata& table, const VersionChoice& choice, VersionId head) {
  if (names_main(choice)) {
    std::optional<VersionId> current;
    for (const Snapshot& entry : table.file->snapshot_log.entries()) {
      if (entry.time_ms <= choice.number) current = entry.id;
    }
    if (current) return required_snapshot(table, *current).id;
  } else {
    for (const Snapshot* snapshot : table.ancestry(head)) {
      if (snapshot->time_ms <= choice.number) return snapshot->id;
    }
  }
  throw PermanentFailure("it has no snapshot at or before " + instant_text(choice.number) + "; " + history_text(table, head));
}

VersionId snapshot_before(const Metadata& table, std::int64_t time_ms, VersionId head) {
  const auto chain = table.ancestry(head);
  for (const Snapshot* snapshot : chain) {
    if (snapshot->time_ms < time_ms) return snapshot->id;
  }
  if (chain.empty()) return kNoVersion;
  if (const VersionId parent = parent_version(*chain.back()); parent == kNoVersion || chain.back()->time_ms == time_ms) return parent;
  throw PermanentFailure("snapshots since " + instant_text(time_ms) + " may have expired; " + history_text(table, head));
}

VersionId resolve_choice(const Metadata& table, const VersionChoice& choice) {
  using Kind = VersionChoice::Kind;
  const VersionId head = referenced_snapshot(table, choice);
  switch (choice.kind) {
    case Kind::Id: return required_snapshot(table, choice.number).id;
    case Kind::BeforeId: return parent_version(required_snapshot(table, choice.number));
    case Kind::AsOf: return snapshot_as_of(table, choice, head);
    case Kind::BeforeTime: return snapshot_before(table, choice.number, head);
    case Kind::Earliest: return head == kNoVersion ? head : parent_version(*table.ancestry(head).back());
    default: return head;
  }
}

class IcebergScan final : public TableScan {
 public:
  explicit IcebergScan(std::unique_ptr<IcebergTableHandle> handle) : handle_(std::move(handle)) {}

  TableIdentity refresh() override {
    return reporting_invalid_metadata([&] {
      const MetadataPtr json = handle_->load();
      if (!json) throw PermanentFailure("it does not exist");
      if (!table_ || table_->file != json) {
        table_ = Metadata(json);
        indexed_head_.reset();
      }
      return TableIdentity{table_->uuid, table_->updated_ms};
    });
  }

  TableFolder& folder() override { return handle_->folder(); }

  VersionId resolve(const VersionChoice& choice) override {
    return reporting_invalid_metadata([&] { return resolve_choice(*table_, choice); });
  }

  std::int64_t sequence_of(VersionId version) override {
    const Snapshot* snapshot = table_->snapshot(version);
    return snapshot ? snapshot->sequence : 0;
  }

  ScanSchema schema(std::optional<VersionId> version) override {
    return reporting_invalid_metadata([&] {
      int id = table_->schema_id;
      if (version.value_or(kNoVersion) != kNoVersion)
        id = static_cast<int>(optional_count(required_snapshot(*table_, *version).json(), "schema-id").value_or(id));
      if (!table_->schemas.contains(id)) throw PermanentFailure("its metadata does not define the schema " + std::to_string(id));
      return parse_scan_schema(*table_->schemas.at(id), table_->properties);
    });
  }

  ScanPlan plan_version(VersionId version, const ScanRequest& request) override {
    if (version == kNoVersion) return {};
    return reporting_invalid_metadata([&] {
      return scan_manifests(folder(), *table_, {read_manifest_list(folder(), *table_, required_snapshot(*table_, version))}, request);
    });
  }

  CommitPlan plan_commit(VersionId after, VersionId last, const ScanRequest& request) override {
    return reporting_invalid_metadata([&] {
      const Snapshot& snapshot = successor(after, request.after_sequence, last);
      CommitPlan plan{.version = snapshot.id, .operation = snapshot.operation()};
      if (plan.operation == "replace") return plan;
      std::vector<Manifest> manifests = read_manifest_list(folder(), *table_, snapshot);
      std::erase_if(manifests, [&](const Manifest& manifest) { return manifest.snapshot != snapshot.id; });
      const auto removes_rows = [](const Manifest& manifest) {
        return manifest.files[manifest.has_deletes ? Status::Added : Status::Deleted] > 0;
      };
      plan.removes_rows = std::ranges::any_of(manifests, removes_rows) || number_setting(snapshot.summary(), "deleted-data-files", 0) > 0;
      plan.drops_deletes = std::ranges::any_of(
          manifests, [](const Manifest& manifest) { return manifest.has_deletes && manifest.files[Status::Deleted] > 0; });
      plan.added = scan_manifests(folder(), *table_, {std::move(manifests), snapshot.id}, request);
      return plan;
    });
  }

  /// On a table that was idle, a commit may expire its own parent. Its manifests still list the files that it has removed.
  ScanPlan plan_parent(VersionId parent, VersionId commit, const ScanRequest& request) override {
    if (parent == kNoVersion || table_->snapshot(parent)) return plan_version(parent, request);
    return reporting_invalid_metadata([&] {
      const Snapshot& snapshot = required_snapshot(*table_, commit);
      std::vector<Manifest> manifests = read_manifest_list(folder(), *table_, snapshot);
      std::int64_t listed = 0;
      for (const Manifest& manifest : manifests) listed += manifest.snapshot == commit ? manifest.files[Status::Deleted] : 0;
      if (listed - number_setting(snapshot.summary(), "deleted-data-files", 0) <
          number_setting(snapshot.summary(), "removed-delete-files", 0))
        throw PermanentFailure("the rows that its snapshot " + std::to_string(commit) + " has removed have expired" + kRetentionAdvice);
      return scan_manifests(folder(), *table_, {.manifests = std::move(manifests), .undone = commit}, request);
    });
  }

 private:
  const Snapshot& successor(VersionId after, std::int64_t after_sequence, VersionId last) {
    if (indexed_head_ != last) {
      successors_.clear();
      for (const Snapshot* snapshot : table_->ancestry(last)) successors_[parent_version(*snapshot)] = snapshot;
      indexed_head_ = last;
    }
    if (const auto found = successors_.find(after); found != successors_.end()) return *found->second;
    if (after == kNoVersion) throw PermanentFailure(std::string("its first snapshots expired before they were read") + kRetentionAdvice);
    const auto chain = table_->ancestry(last);
    const Snapshot* read = table_->snapshot(after);
    // If the parent's ID was erased, consecutive sequence numbers show that no commit lies in between.
    if (!read && after_sequence > 0 && !chain.empty() && chain.back()->parent == kNoVersion && chain.back()->sequence == after_sequence + 1)
      return *chain.back();
    if (last == kNoVersion ||
        (read && !chain.empty() && (parent_version(*chain.back()) == kNoVersion || chain.back()->time_ms <= read->time_ms)))
      throw PermanentFailure("its snapshot " + std::to_string(after) + " is not an ancestor of the snapshot " + std::to_string(last) +
                             "; the table may have been rolled back or replaced");
    throw PermanentFailure("the snapshots after " + std::to_string(after) + " expired before they were read" + kRetentionAdvice);
  }

  const std::unique_ptr<IcebergTableHandle> handle_;
  std::optional<Metadata> table_;
  std::optional<VersionId> indexed_head_;
  std::unordered_map<VersionId, const Snapshot*> successors_;  // in the ancestry of that snapshot
};

}  // namespace
}  // namespace iceberg

std::unique_ptr<TableScan> open_iceberg_scan(const LakeAddress& address, const StopSignal& stop) {
  return std::make_unique<iceberg::IcebergScan>(open_iceberg_table(address, stop));
}

}  // namespace weir::lake
