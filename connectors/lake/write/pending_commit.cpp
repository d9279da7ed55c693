#include <weir/lake/pending_commit.hpp>

#include <algorithm>
#include <random>
#include <ranges>
#include <set>

#include <weir/encoding/ascii.hpp>
#include <weir/lake/commit_markers.hpp>
#include <weir/lake/job_fence.hpp>
#include <weir/lake/library.hpp>
#include <weir/lake/partitioning.hpp>
#include <weir/lake/schema_drift.hpp>

namespace weir::lake {
namespace {

void pause_commit(const StopSignal& stop, Duration time) {
  if (!stop.sleep(time)) throw Failure("the task is stopping");
}

bool is_committed(const PendingCommit& pending, const SinkOptions& options, const TableDescription& table) {
  const CommitStatus status = commit_status(table.markers, pending.committer, pending.number);
  if (status != CommitStatus::Unknown) return status == CommitStatus::Committed;
  const std::string choice = keyword_property(options.configured(table).properties, "sink.unknown-commits");
  if (choice == "commit" || choice == "skip") return choice == "skip";
  if (pending.in_savepoint) return true;
  const std::string file = pending.groups.empty() ? "" : ", which adds " + pending.groups[0][0].files[0].path;
  throw PermanentFailure("its commit marker for the job has expired, so it may or may not have the last checkpoint" + file +
                         "; set 'sink.unknown-commits' to 'skip' if it has these rows, and otherwise to 'commit'");
}

/// A version that names a missing file breaks every query. Returns the path of such a file, if any.
std::optional<std::string> missing_file(TableFolder& folder, const FileSet& files, const StopSignal& stop) {
  constexpr Duration kLongestPause{5'000};         // the wait for an upload is reported after three times this time
  constexpr std::int64_t kRecentMs = 10 * 60'000;  // far less than the retention of any safe cleanup
  const std::string& last = files.files.back().path;
  for (Duration pause{5}; !folder.has(last); pause += pause / 2) {
    if (!files.uploading || pause > kLongestPause) return last;
    pause_commit(stop, pause);
  }
  if (!folder.local_path(last) && now_ms() - files.started_ms < kRecentMs) return std::nullopt;
  const auto gone = std::ranges::find_if(files.files, [&](const PackedFile& file) { return !folder.has(file.path); });
  return gone == files.files.end() ? std::nullopt : std::optional(gone->path);
}

/// Returns false if it has refreshed the log, and has found the commit there.
bool await_files(TableLog& log, const PendingCommit& pending, const SinkOptions& options, const StopSignal& stop) {
  for (const FileSet& files : pending.groups | std::views::join) {
    const auto path = missing_file(log.folder(), files, stop);
    if (!path) continue;
    // Another attempt of the job may have committed the file, and a compaction may then have replaced it.
    if (is_committed(pending, options, *log.refresh())) return false;
    if (files.uploading && *path == files.files.back().path)
      throw Failure("the file " + *path + " of " + files.table + " has not been uploaded yet, or was removed before its commit");
    throw PermanentFailure("its file " + *path + " was removed before its commit, perhaps by a vacuum; restore it or start over");
  }
  return true;
}

void require_schemas(const PendingCommit& pending, const SinkOptions& options, const TableDescription& table) {
  for (const FileSet& files : pending.groups | std::views::join) {
    const std::vector<std::string> dropped = check_file_set(options.format, files, table);
    const bool evolves_schema = options.evolves_schema || files.committer_options.find(kEvolvesSchema) != std::string::npos;
    // The files stay valid, but the job would go on writing values that nobody can read.
    if (!dropped.empty() && !pending.restored && !evolves_schema)
      throw PermanentFailure("its column '" + dropped.front() +
                             "' was dropped; remove it from the job or add it again, and resume the job");
  }
}

/// The partition that a PARTITION clause names, or no values for a table without partitions.
std::vector<Scalar> static_partition(const SinkOptions& options, const TableDescription& table) {
  std::vector<Scalar> values;
  for (const PartitionField& field : table.spec.fields) {
    for (const auto& [name, value] : options.static_partition) {
      const bool is_column = field.transform.kind == Transform::Kind::Identity && field.source.size() == 1;
      if (is_column && ascii::lowercase(field.source[0]) == ascii::lowercase(name)) values.push_back(value);
    }
  }
  if (values.size() != options.static_partition.size())
    throw PermanentFailure("the PARTITION clause does not match its partitioning (" + to_text(table.spec.fields) + ")");
  return values;
}

std::vector<std::vector<Scalar>> overwritten_partitions(const PendingCommit& pending, const SinkOptions& options,
                                                        const TableDescription& table) {
  // Replacing a coarser partition than the statement expects would delete other rows.
  if (!options.partitioning.empty() && ascii::lowercase(to_text(options.partitioning)) != ascii::lowercase(to_text(table.spec.fields))) {
    throw PermanentFailure("it is partitioned by (" + to_text(table.spec.fields) + "), but the job overwrites partitions of (" +
                           to_text(options.partitioning) + ")");
  }
  std::set<std::string> written;
  for (const FileSet& files : pending.groups | std::views::join) {
    for (const PackedFile& file : files.files) {
      if (!file.equality_ids.empty()) continue;
      if (file.spec_id != table.spec.id)
        throw PermanentFailure("its partitioning changed during INSERT OVERWRITE; run the statement again");
      written.insert(file.partition);
    }
  }
  std::vector<std::vector<Scalar>> partitions(written.size());
  std::ranges::transform(written, partitions.begin(), unpack_scalars);
  const std::vector<Scalar> named = static_partition(options, table);
  if (partitions.empty() && named.size() == table.spec.fields.size()) partitions.push_back(named);
  return partitions;
}

void add_group(TableCommit& commit, const FileGroup& group, const TableDescription& table) {
  if (!commit.groups.back().empty() && std::ranges::any_of(group, &FileSet::has_deletes)) commit.groups.emplace_back();
  for (const FileSet& files : group) {
    for (const PackedFile& packed : files.files) commit.groups.back().push_back(unpack_file(packed, table));
  }
}

TableCommit combined_commit(const std::vector<const PendingCommit*>& commits, const SinkOptions& options, const TableDescription& table,
                            const FencingToken& token) {
  TableCommit commit{.set_markers = pass_fence(token, options, table)};
  commit.groups.emplace_back();
  for (const PendingCommit* pending : commits) {
    require_schemas(*pending, options, table);
    for (const FileGroup& group : pending->groups) add_group(commit, group, table);
    if (pending->overwrites) commit.overwritten = overwritten_partitions(*pending, options, table);
    commit.set_markers[pending->committer] = pending->number;
  }
  expire_markers(table.markers, now_ms(), commit);
  return commit;
}

}  // namespace

void commit_once(TableLog& log, const SinkOptions& options, std::vector<const PendingCommit*> commits, const StopSignal& stop,
                 const FencingToken& token) {
  constexpr std::uint32_t kMostBackoffMs = 1000;
  bool has_files = false;
  for (std::uint32_t backoff_ms = 1;; backoff_ms = std::min(2 * backoff_ms, kMostBackoffMs)) {
    const TableDescription* table = log.refresh();
    if (table == nullptr) throw PermanentFailure("it was removed or replaced while the job ran");
    std::erase_if(commits, [&](const PendingCommit* pending) { return is_committed(*pending, options, *table); });
    if (commits.empty()) return;
    const TableCommit commit = combined_commit(commits, options, *table, token);
    if (commit.overwritten && commit.overwritten->empty()) return;
    has_files = has_files || std::ranges::all_of(commits, [&](const auto* pending) { return await_files(log, *pending, options, stop); });
    if (has_files && log.commit(commit) == CommitOutcome::Committed) return;
    pause_commit(stop, Duration(std::random_device()() % backoff_ms));
  }
}

}  // namespace weir::lake
