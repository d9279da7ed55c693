#include <weir/actors/cluster_backup.hpp>

#include <algorithm>

#include <weir/actors/restore_plan.hpp>
#include <weir/coordination/catalog_rules.hpp>

namespace weir {
namespace {

/// For a job that is about to lose its storage entry.
void warn_of_missing_directory(const backup::BackupContext& context, JobId job) {
  const auto logged = context.storages.find(job);
  if (context.leader.state().job(job) == nullptr || logged == context.storages.end() || !logged->second.declared.directory.empty()) return;
  context.leader.log(NodeServices::Level::Warning,
                     "job " + std::to_string(job) + ": uploads to " + logged->second.directory + " are turned off, because the leader '" +
                         context.leader.self().node.name +
                         "' has no checkpoint.dir; to keep the backup up to date, start every node with the same --checkpoint-dir");
}

}  // namespace

ClusterBackup::ClusterBackup(backup::BackupContext context, Jobs jobs) : context_(std::move(context)), callbacks_(std::move(jobs)) {
  follow_entries();
}

backup::JobBackup& ClusterBackup::job(JobId id) {
  return jobs_.try_emplace(id, context_, records_, id, [this, id] { changed_.insert(id); }).first->second;
}

void ClusterBackup::follow_entries() {
  const ClusterState& state = context_.leader.state();
  revision_ = state.entries().revision;
  context_.storages = backup::job_storages(state.entries());
  catalog_code_ = code_in_catalog(state.entries());
  for (const auto& [id, record] : state.jobs()) job(id);
  for (const auto& [id, storage] : context_.storages) job(id);
  for (auto& [id, one] : jobs_) one.update(callbacks_.live(id));
}

void ClusterBackup::on_applied(const ClusterCommand& command, const Applied& applied) {
  if (applied.effect == Applied::Effect::Nothing) return;
  if (context_.leader.state().entries().revision != revision_) follow_entries();
  const bool is_routine = std::holds_alternative<command::CommitCheckpoint>(command);
  const std::uint64_t version = is_routine ? 0 : records_.invalidate();
  if (!is_routine) next_review_ = ProcessingTime();
  const auto* drop = std::get_if<command::DropObjects>(&command);
  for (const JobId id : drop != nullptr ? drop->jobs : std::vector{applied.job}) {
    if (id == 0) continue;
    job(id).on_changed(version);
    job(id).update(callbacks_.live(id));
    changed_.insert(id);
  }
}

bool ClusterBackup::on_packet(ClusterNodeId from, const message::Packet& packet) {
  if (packet.kind != name_of<wire::StorageDeclared>() && packet.kind != name_of<wire::UploadReply>()) return false;
  if (!jobs_.contains(packet.job)) return true;
  message::on<wire::StorageDeclared>(packet, [&](wire::StorageDeclared declared) {
    job(packet.job).on_declared(packet.attempt, std::move(declared));
    changed_.insert(packet.job);
  });
  message::on<wire::UploadReply>(packet, [&](wire::UploadReply reply) {
    if (backup::JobUploader* uploader = job(packet.job).uploader()) uploader->calls().on_reply(from, std::move(reply));
  });
  return true;
}

/// A node that has restarted or reconnected will not answer what it was asked before.
void ClusterBackup::on_members(const std::vector<MembershipEvent>& events) {
  const auto nodes = context_.nodes();
  auto undisturbed = nodes;
  for (const MembershipEvent& event : events) {
    if (const auto* up = std::get_if<membership::NodeUp>(&event)) undisturbed.erase(up->node.node.id);
    if (const auto* back = std::get_if<membership::NodeReturned>(&event)) undisturbed.erase(back->id);
  }
  for (auto& [id, one] : jobs_) {
    if (one.uploader() == nullptr) continue;
    one.uploader()->calls().set_nodes(undisturbed);
    one.uploader()->calls().set_nodes(nodes);
  }
  next_review_ = ProcessingTime();
}

void ClusterBackup::settle() {
  for (const JobId id : std::exchange(changed_, {})) {
    backup::JobBackup& one = job(id);
    one.update(callbacks_.live(id));
    if (!one.is_logged()) next_review_ = ProcessingTime();
    if (callbacks_.live(id) != nullptr || one.uploader() != nullptr) one.pursue();
    callbacks_.changed(id);
  }
  if (next_review_ && *next_review_ <= context_.leader.now()) review();
}

void ClusterBackup::review() {
  constexpr Duration kReviewInterval{500};  // for retries, heartbeats, and code that arrives from other nodes
  constexpr std::ptrdiff_t kMostEnded = 8;  // jobs with a thread, of possibly thousands
  next_review_ = context_.leader.now() + kReviewInterval;
  auto ended = std::ranges::count_if(jobs_, [&](auto& entry) { return entry.second.uploader() && !callbacks_.live(entry.first); });
  backup::NeededCode code{catalog_code_};
  bool is_used = !context_.defaults.location.empty() || !context_.storages.empty();
  for (auto& [id, one] : jobs_) {
    const LiveJob* live = callbacks_.live(id);
    one.update(live);
    const bool needs_turn = live == nullptr && one.uploader() == nullptr;
    if (!needs_turn || ended < kMostEnded) one.pursue();
    if (needs_turn && one.uploader() != nullptr) ++ended;
    one.add_code(code);
    is_used = is_used || one.storage();
    if (live != nullptr && (one.storage() || live->upload)) callbacks_.changed(id);
  }
  log_storages();
  records_.pursue(code);
  std::erase_if(jobs_,
                [&](const auto& entry) { return !context_.leader.state().job(entry.first) && !context_.storages.contains(entry.first); });
  if (!is_used) next_review_.reset();
}

/// An empty cluster begins no backup, so that it can still restore one.
void ClusterBackup::log_storages() {
  if (*is_logging_ || !context_.obstacle().empty()) return;
  command::ChangeEntries command;
  for (const auto& [id, one] : jobs_) {
    if (one.is_logged()) continue;
    if (!one.storage()) warn_of_missing_directory(context_, id);
    command.changes.push_back(backup::storage_change(id, one.storage()));
  }
  if (context_.id().empty() &&
      (!command.changes.empty() || (!context_.defaults.location.empty() && !backup::is_empty(context_.leader.state()))))
    command.changes.push_back({kClusterEntries, kBackupEntry, context_.cluster, 0});
  if (command.changes.empty()) return;
  *is_logging_ = true;
  context_.leader.propose(std::move(command), [is_logging = is_logging_, &leader = context_.leader](const Logged& applied) {
    *is_logging = false;
    if (!applied) leader.log(NodeServices::Level::Warning, "cannot record the checkpoint directories of jobs: " + applied.error().message);
  });
}

std::optional<UploadProgress> ClusterBackup::progress(JobId job) const {
  const auto found = jobs_.find(job);
  return found == jobs_.end() ? std::nullopt : found->second.progress();
}

std::optional<bool> ClusterBackup::is_failing() const {
  for (const auto& [id, one] : jobs_) {
    if (const auto progress = one.progress(); progress && !progress->status.error.empty()) return true;
  }
  return records_.is_failing();
}

}  // namespace weir
