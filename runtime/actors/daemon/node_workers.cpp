#include <weir/actors/node_workers.hpp>

#include <weir/base/confinement.hpp>
#include <weir/state/state_backend.hpp>

#include <algorithm>
#include <set>

#include <caf/all.hpp>

#include <weir/base/address.hpp>
#include <weir/base/clock.hpp>
#include <weir/base/text.hpp>
#include <weir/coordination/worker_errors.hpp>

namespace weir {
namespace {

constexpr Duration kHelloWithin{30'000};
constexpr Duration kAheadFor{600'000};  // as long as a checkpoint may take, after which a change begins
constexpr Duration kLinger{200};        // of a process whose worker has retired: to free its memory is work that the switch can do without
constexpr Duration kCloseTimeout{10'000};  // a source may wait 3 s for an upload, and as long for its server
constexpr std::int64_t kSecond = 1000;  // ms; a worker that runs says something twice in each

/// Why a worker whose connection is lost is of no use.
std::string silence(Duration since_heard) {
  const std::int64_t seconds = since_heard.count() / kSecond;
  return seconds == 0 ? "the connection between them broke" : "it was unresponsive for " + to_text(Duration(seconds * kSecond));
}

}  // namespace

NodeWorkers::NodeWorkers(caf::event_based_actor* node, NodeServices& services, const ClusterNode& self, std::filesystem::path jobs)
    : node_(node), services_(services), name_(self.name), host_(parse_address(self.address).or_throw().host), jobs_(std::move(jobs)) {}

void NodeWorkers::start(JobId job, std::uint64_t attempt, wire::StartWorker start) {
  const Key key{job, attempt};
  const auto there = workers_.find(key);
  if (there != workers_.end() && there->second.start.ahead) {  // of a leader before this one, which hears that it ends
    if (!start.ahead) there->second.next = std::move(start);
    return end(job, attempt, attempt);
  }
  const bool ahead = start.ahead;
  const auto [worker, is_new] = workers_.try_emplace(key, OneWorker{std::move(start), nullptr});
  if (!is_new) return;
  if (ahead) return launch(key, worker->second);
  end(job, 0, attempt - 1);
  start_those_due();
}

void NodeWorkers::launch(const Key& key, OneWorker& worker) {
  worker.started = steady_now();
  const auto host = workers_.find({key.first, worker.start.within});
  if (host == workers_.end() || !host->second.handle || host->second.to_end) {
    worker.process = key.second;
    const auto owner = worker.start.options.find(kOwnerOption);
    if (owner == worker.start.options.end()) return services_.start_worker(key.first, key.second, worker.start.name);
    return services_.start_confined_worker(key.first, key.second,
                                           {worker.start.name, owner->second, jobs_ / std::to_string(key.first) / kScratchDirectory});
  }
  worker.process = host->second.process;
  node_->send(host->second.handle, message::make_packet(key.first, worker.start.within, wire::SpawnWorker{key.second}));
}

bool NodeWorkers::has(const message::Packet& packet) const {
  const auto found = workers_.find({packet.job, packet.attempt});
  return found != workers_.end() && !found->second.retired;
}

bool NodeWorkers::shares_process(const Key& key) const {
  return std::ranges::any_of(workers_, [&, process = workers_.at(key).process](const auto& other) {
    return other.first.first == key.first && other.first != key && other.second.process == process && !other.second.to_end;
  });
}

/// One that is only ahead leaves the running job its process. If it has not said hello yet, it is told then.
void NodeWorkers::stop(const Key& key, OneWorker& worker) {
  if (worker.retired) return;
  if (!worker.start.ahead || !shares_process(key)) return services_.kill_worker(key.first, worker.process);
  if (worker.handle) node_->send(worker.handle, message::make_packet(key.first, key.second, wire::Retire{}));
}

void NodeWorkers::forget(const Key& key) {
  auto next = std::move(workers_.extract(key).mapped().next);
  if (next) workers_.try_emplace(key, OneWorker{std::move(*next), nullptr});
}

void NodeWorkers::start_those_due() {
  std::vector<ProcessingTime> loading;
  for (const auto& [key, worker] : workers_) {
    if (worker.started && !worker.loaded) loading.push_back(*worker.started);
  }
  std::size_t room = throttle_.room(loading, lease_, steady_now());
  for (auto first = workers_.begin(); first != workers_.end() && room > 0; first = workers_.lower_bound({first->first.first + 1, 0})) {
    if (first->second.started) continue;
    launch(first->first, first->second);
    --room;
  }
}

bool NodeWorkers::kill(const message::Packet& packet, const wire::KillWorker& order) {
  const bool closes = order.is_clean && close({packet.job, packet.attempt});
  end(packet.job, order.first, closes ? packet.attempt - 1 : packet.attempt);
  return has(packet);
}

bool NodeWorkers::close(const Key& key) {
  const auto found = workers_.find(key);
  if (found == workers_.end() || !found->second.handle || found->second.to_end) return false;
  found->second.to_end = true;
  found->second.closing = steady_now();
  node_->send(found->second.handle, message::make_packet(key.first, key.second, wire::Retire{}));
  return true;
}

void NodeWorkers::end(JobId job, std::uint64_t first, std::uint64_t up_to) {
  for (auto worker = workers_.lower_bound({job, first});
       worker != workers_.end() && worker->first.first == job && worker->first.second <= up_to;) {
    worker->second.to_end = true;
    if (worker->second.started) stop(worker->first, worker->second);
    worker = worker->second.started ? std::next(worker) : workers_.erase(worker);
  }
}

void NodeWorkers::extend_lease(std::optional<ProcessingTime> deadline) {
  if (std::exchange(lease_, deadline) == deadline) return;
  services_.set_worker_lease(deadline);
  start_those_due();
}

void NodeWorkers::tick(ProcessingTime now) {
  for (auto& [key, worker] : workers_) {
    if (worker.retired && now - *worker.retired >= kLinger) services_.kill_worker(key.first, worker.process);
    if (worker.closing && !worker.given_up && now - *worker.closing >= kCloseTimeout) {
      worker.given_up = true;
      services_.log(NodeServices::Level::Warning, "the worker of job " + std::to_string(key.first) + " was killed because its operators " +
                                                      "did not close within " + to_text(kCloseTimeout) + " after the job had ended");
      services_.kill_worker(key.first, worker.process);
    }
    const bool in_vain = worker.start.ahead && !worker.given_up && now - std::max(*worker.started, worker.heard) > kAheadFor;
    if (in_vain) {  // who started it may lead no more
      worker.given_up = worker.to_end = true;
      stop(key, worker);
    }
    if (!worker.started || worker.handle || worker.given_up || now - *worker.started < kHelloWithin) continue;
    worker.given_up = true;
    services_.kill_worker(key.first, worker.process,
                          "it did not start within " + to_text(kHelloWithin) + "; is --worker-memory enough for it?");
  }
  start_those_due();
}

void NodeWorkers::end_ahead() {
  std::set<Key> all;
  for (const auto& [key, worker] : workers_) {
    if (worker.start.ahead) all.insert(key);
  }
  for (const auto& [job, attempt] : all) end(job, attempt, attempt);
}

void NodeWorkers::end_all() {
  std::set<Key> all;
  for (const auto& [key, worker] : workers_) all.insert(key);
  for (const auto& [job, attempt] : all) end(job, 0, attempt);
}

void NodeWorkers::on_hello(const message::Packet& packet, const caf::actor& worker) {
  const auto found = workers_.find({packet.job, packet.attempt});
  if (found == workers_.end() || found->second.handle) return;
  found->second.handle = worker;
  found->second.heard = steady_now();
  node_->monitor(worker);
  if (found->second.to_end) return stop(found->first, found->second);
  const wire::StartWorker& start = found->second.start;
  const auto file = services_.bundle_file(start.bundle);
  if (!file) {
    services_.log(NodeServices::Level::Error, file.error().message);
    return services_.kill_worker(packet.job, found->second.process, file.error().message);
  }
  const std::filesystem::path scratch = jobs_ / std::to_string(packet.job) / kScratchDirectory;
  wire::Assign assign{file->string(),   start.options,   start.parallelism, start.key_groups, host_,        start.alignment_limit_ms,
                      start.drop_state, start.operators, start.cuts,        start.branches,   start.shadow, scratch.string()};
  assign.backfill = start.backfill;
  if (assign.backfill) {
    const auto second = services_.bundle_file(assign.backfill->bundle);
    assign.backfill->bundle = second ? second->string() : "";
  }
  node_->send(worker, message::make_packet(packet.job, packet.attempt, assign));
}

bool NodeWorkers::hear(const message::Packet& packet, const caf::node_id& process) {
  const auto found = workers_.find({packet.job, packet.attempt});
  if (found == workers_.end() || !found->second.handle || found->second.handle.node() != process) return false;
  found->second.heard = steady_now();
  if (packet.kind == name_of<wire::WorkerUp>() || packet.kind == name_of<wire::WorkerFailed>()) {
    found->second.loaded = true;
    start_those_due();
  }
  return true;
}

void NodeWorkers::pass_on(const message::Packet& packet) {
  const auto found = workers_.find({packet.job, packet.attempt});
  if (found == workers_.end() || !found->second.handle) return;
  if (packet.kind == name_of<wire::Deploy>() && !found->second.start.shadow) found->second.start.ahead = false;  // it is needed
  node_->send(found->second.handle, packet);
}

std::uint32_t NodeWorkers::tell_running(const message::Packet& packet) {
  std::uint32_t told = 0;
  for (const auto& [key, worker] : workers_) {
    if (!worker.handle || worker.to_end || worker.start.ahead || (packet.job != 0 && key != Key{packet.job, packet.attempt})) continue;
    node_->send(worker.handle, packet);
    ++told;
  }
  return told;
}

bool NodeWorkers::on_retired(const message::Packet& packet) {
  const Key key{packet.job, packet.attempt};
  OneWorker& worker = workers_.at(key);
  if (worker.closing) {
    services_.kill_worker(key.first, worker.process);
    return false;
  }
  worker.to_end = true;
  worker.retired = steady_now();
  if (!shares_process(key)) return true;
  node_->demonitor(worker.handle);
  node_->send_exit(worker.handle, caf::exit_reason::kill);
  forget(key);
  start_those_due();
  return true;
}

std::vector<message::Packet> NodeWorkers::on_ended(const WorkerEnd& end) {
  std::map<std::uint64_t, bool> expected;  // by attempt
  for (const auto& [key, worker] : workers_) {
    if (key.first == end.job && worker.process == end.attempt) expected[key.second] = worker.to_end;
  }
  for (const auto& [attempt, was_told] : expected) forget({end.job, attempt});
  if (expected.empty()) expected[end.attempt] = false;  // it could not be started
  start_those_due();
  if (end.details.is(error_codes::kLeaseExpired))  // no leader may hear of it
    services_.log(NodeServices::Level::Warning, "the worker of job " + std::to_string(end.job) + " was killed because " + end.how);
  const EventTime at{SystemClock().now().ms / kSecond * kSecond};
  std::vector<message::Packet> packets;
  for (const auto& [attempt, was_told] : expected) {
    const std::string whose = "attempt " + std::to_string(attempt) + ", " + to_text(at) + ": the worker on node '" + name_ + "'";
    wire::WorkerGone gone{end.how, {whose + " ended: " + end.how}, was_told, end.cause == WorkerEnd::Cause::Itself, *end.details};
    gone.last_lines.insert(gone.last_lines.end(), end.last_lines.begin(), end.last_lines.end());
    packets.push_back(message::make_packet(end.job, attempt, gone));
  }
  return packets;
}

/// A worker that does not speak any more is of no use, whatever its process does.
void NodeWorkers::on_down(const caf::node_id& process) {
  const ProcessingTime now = steady_now();
  for (const auto& [key, worker] : workers_) {
    if (worker.handle && worker.handle.node() == process) services_.kill_worker(key.first, worker.process, silence(now - worker.heard));
  }
}

}  // namespace weir
