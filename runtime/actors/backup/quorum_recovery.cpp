#include <weir/actors/quorum_recovery.hpp>

#include <algorithm>
#include <fstream>
#include <iterator>
#include <sstream>

#include <weir/actors/cluster_log.hpp>
#include <weir/actors/restore_plan.hpp>
#include <weir/base/durable_file.hpp>
#include <weir/base/text.hpp>
#include <weir/coordination/change_history.hpp>
#include <weir/wire/cluster_state_codec.hpp>

namespace weir {
namespace {

// The lost voters may have continued without the survivor. Their terms and job ids are in checkpoint directories and sinks.
constexpr std::uint64_t kSkippedTerms = 1'000'000;
constexpr JobId kSkippedJobs = 10'000;

/// The name has the cluster's id, so the entry does not apply to another cluster that restores it from a backup.
std::string former_ids_entry(const std::string& cluster) { return "former-ids-of-" + cluster; }

/// Jobs continue as after a restore: with attempts and checkpoint numbers far ahead, and in a new epoch.
ClusterState recovered_state(ClusterState::Content content, const EntryChange& former_ids, std::int64_t now_ms) {
  content.next_job += kSkippedJobs;
  for (auto& [id, job] : content.jobs) {
    while (!job.pending.empty()) end_first_change(job, {.ended_ms = now_ms, .undone = "the cluster lost its quorum first"});
    job = backup::restored_job(job, job, now_ms);
  }
  content.entries.apply({former_ids, backup::next_restore_epoch(content.entries, now_ms)}).or_throw();
  return ClusterState::of(std::move(content)).or_throw();
}

}  // namespace

std::vector<std::string> former_cluster_ids(const StoredEntries& entries, const std::string& cluster) {
  const StoredEntry* entry = entries.find(kClusterEntries, former_ids_entry(cluster));
  std::istringstream words(entry != nullptr ? entry->value : "");
  return {std::istream_iterator<std::string>(words), std::istream_iterator<std::string>()};
}

std::string first_cluster_id(const StoredEntries& entries, const std::string& cluster) {
  const std::vector<std::string> former = former_cluster_ids(entries, cluster);
  return former.empty() ? cluster : former.front();
}

QuorumRecovery::QuorumRecovery(const std::filesystem::path& data) : directory_(data / "log") {
  if (!std::filesystem::exists(directory_ / "data.mdb"))
    throw Failure(data.string() + " has no cluster log; pass a node's --data directory");
  lock_ = StoreLock::exclusive(data, "pass the directory of a stopped node").or_throw();
  storage_ = LogStorage::open(directory_).or_throw();
}

std::string QuorumRecovery::cluster() const { return cluster_id_text(storage_->identity().cluster); }

std::filesystem::path QuorumRecovery::copy_path() const { return directory_ / ("data.mdb." + cluster()); }

QuorumRecovery::Survivor QuorumRecovery::inspect() const {
  const StoredLog log = storage_->load().or_throw();
  const std::uint64_t last = log.last_index();
  Survivor survivor{log.term_of(last), last, {}, {}};
  if (last != 0) survivor.members = decode_configuration(log.configuration_at(last).members).or_throw();
  if (std::ranges::count(survivor.members, storage_->identity().self, &Member::id) == 0)
    throw Failure("this node has no copy of the cluster's log; recover a node that was a voter, or use 'weir restore'");
  if (log.snapshot) survivor.state = wire::decode_cluster_state(log.snapshot->content).or_throw();
  for (std::uint64_t index = log.snapshot_index() + 1; index <= last; ++index) {
    if (log.at(index).kind != EntryKind::Command) continue;
    (void)survivor.state.apply(decode_logged_command(log.at(index).content).or_throw().command);  // a rejected command changes nothing
  }
  return survivor;
}

void QuorumRecovery::make_only_voter(std::int64_t now_ms) {
  const Survivor survivor = inspect();
  const LogIdentity identity{storage_->identity().self, draw_id()};
  Member self = *std::ranges::find(survivor.members, identity.self, &Member::id);
  self.role = Role::Voter;
  std::vector<std::string> former = former_cluster_ids(survivor.state.entries(), cluster());
  former.push_back(cluster());
  const EntryChange former_ids{kClusterEntries, former_ids_entry(cluster_id_text(identity.cluster)), joined(former, " ")};
  rewrite(identity, LogSnapshot{.index = survivor.last_index + 1,
                                .term = survivor.last_term + kSkippedTerms,
                                .members_index = survivor.last_index + 1,
                                .members = encode_configuration({self}),
                                .content = wire::encode(recovered_state(survivor.state.content(), former_ids, now_ms))});
}

void QuorumRecovery::rejoin(std::uint64_t cluster) { rewrite({draw_id(), cluster}, std::nullopt); }

void QuorumRecovery::rewrite(const LogIdentity& identity, const std::optional<LogSnapshot>& snapshot) {
  // A log without entries must not overwrite an earlier copy.
  if (const auto log = storage_->load(); !log.ok() || log->last_index() != 0) {
    std::ifstream file(directory_ / "data.mdb", std::ios::binary);
    if (const std::error_code error = write_synced_file(copy_path(), std::string(std::istreambuf_iterator<char>(file), {})))
      throw Failure("cannot write " + copy_path().string() + ": " + error.message());
    sync_directory(directory_).or_throw();
  }
  storage_->reset(identity, snapshot).or_throw();
}

}  // namespace weir
