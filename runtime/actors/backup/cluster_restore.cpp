#include <weir/actors/cluster_restore.hpp>

#include <weir/actors/backup_reader.hpp>
#include <weir/base/exception_text.hpp>

namespace weir::backup {
namespace {

constexpr const char* kNotEmpty =
    "this cluster has had jobs or catalog objects; restore into a new cluster, whose nodes have empty data directories";

}  // namespace

ClusterRestore::~ClusterRestore() { finish(RestoreError{{"the leader changed during the restore; try again"}, true}); }

void ClusterRestore::start(api::RestoreRequest request, Done done) {
  const std::string directory = without_final_slashes(request.directory.value_or(context_.defaults.location.url));
  request.directory = directory;
  if (directory.empty()) return done(RestoreError{{"the nodes have no --checkpoint-dir; name the directory of the backup"}});
  if (const std::string obstacle = context_.obstacle(); !obstacle.empty()) return done(RestoreError{{obstacle}});
  if (!waiting_.empty() && request != request_) return done(RestoreError{{"another restore is in progress"}, true});
  waiting_.push_back(std::move(done));
  if (waiting_.size() > 1) return;
  request_ = std::move(request);
  const auto inspect = [this, own = context_.id(), may_restore = is_empty(context_.leader.state())] {
    BackupReader reader(context_, thread_, request_);
    const std::string id = reader.choose(own);
    return may_restore || request_.dry_run ? reader.inspect(id) : FoundBackup{id, request_.directory.value_or("")};
  };
  run(inspect, &ClusterRestore::on_inspected);
}

void ClusterRestore::run(std::function<FoundBackup()> work, void (ClusterRestore::*next)(const FoundBackup&)) {
  thread_.run<FoundBackup>(std::move(work), [this, next](const StorageResult<FoundBackup>& found) {
    if (!found) return finish(RestoreError{{found.error().message}});
    try {
      (this->*next)(*found);
    } catch (...) {
      finish(RestoreError{{current_exception_text()}});
    }
  });
}

void ClusterRestore::on_inspected(const FoundBackup& found) {
  const bool is_own = found.id == context_.id();
  const bool may_restore = is_empty(context_.leader.state());
  if (request_.dry_run) {
    api::RestoreInfo info = plan(found).info;
    info.outcome = "planned";
    if (!may_restore) info.warnings.emplace_back(kNotEmpty);
    return finish(info);
  }
  if (is_own && found.id != context_.cluster) return finish(api::RestoreInfo{"unchanged", found.directory, found.id});
  if (!may_restore) return finish(RestoreError{{kNotEmpty}});
  if (found.is_alive && !request_.force)
    return finish(RestoreError{{"the backup's cluster is still running; stop it, or pass --force to take over its jobs"}, true});
  (void)plan(found);  // throws before anything is claimed
  run([this, id = found.id] { return BackupReader(context_, thread_, request_).take_over(id); }, &ClusterRestore::log);
}

RestorePlan ClusterRestore::plan(const FoundBackup& found) const {
  const LeaderSurroundings& leader = context_.leader;
  std::uint32_t slots = leader.self().slots;
  for (const ClusterMember& member : leader.members()) slots += member.node.slots;
  return plan_restore(found, {leader.state().entries(), slots, leader.wall_clock_ms()});
}

void ClusterRestore::log(const FoundBackup& found) {
  if (!is_empty(context_.leader.state())) return finish(RestoreError{{kNotEmpty}});
  RestorePlan planned = plan(found);
  planned.info.outcome = "restored";
  context_.leader.propose(std::move(planned.command), [this, info = planned.info, alive = std::weak_ptr(alive_)](const Logged& applied) {
    if (alive.expired()) return;
    if (!applied) return finish(RestoreError{{applied.error().message}, applied.error().by == NotApplied::By::Log});
    context_.leader.log(NodeServices::Level::Info, "restored backup " + info.backup + " from " + info.directory);
    for (const std::string& warning : info.warnings) context_.leader.log(NodeServices::Level::Warning, warning);
    finish(info);
  });
}

void ClusterRestore::finish(const Result<api::RestoreInfo, RestoreError>& result) {
  for (const Done& done : std::exchange(waiting_, {})) done(result);
}

}  // namespace weir::backup
