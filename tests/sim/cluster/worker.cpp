#include "worker.hpp"

#include <weir/coordination/worker_errors.hpp>
#include <weir/wire/job_shape_codec.hpp>
#include <weir/wire/list_messages.hpp>
#include <weir/wire/stored_parts.hpp>

#include "daemon.hpp"

namespace weir::testing::cluster {

Worker::Worker(Daemon& daemon, const Attempt& attempt, const wire::StartWorker& start)
    : daemon_(daemon),
      world_(daemon.world),
      attempt_(attempt),
      address_(std::to_string(world_.workers.size())),
      part_bytes_(static_cast<std::uint32_t>(std::stoul(start.options.at(kPartBytesOption)))),
      has_state_on_disk_(start.options.contains(kStateOnDiskOption)),
      process_(daemon.host.machine) {
  shape_.job = start.name;
  shape_.vertices = {{{{0, "rows", GraphNode::Kind::Source}}, start.parallelism}};
  for (std::uint32_t index = 0; index < start.parallelism; ++index) shape_.tasks.push_back({0, index});
  process_.after(world_.time.between(50, 600), [this] { process_.machine().other_disk.read(process_.bind([this] { on_loaded(); })); });
  if (world_.options.flaw != Flaw::WorkersIgnoreLease) watch_lease();
}

template <NamedRecord M>
void Worker::tell(const M& content) {
  node_->send(process_,
              [this, packet = message::make_packet(attempt_.job, attempt_.number, content)] { daemon_.workers().from_worker(packet); });
}

void Worker::fail(const wire::WorkerFailed& failed) {
  failure_ = failed;
  tell(failed);
}

Store::Reply Worker::reply_here(const Store::Reply& then) {
  return [this, then](const Store::Answer& answer) { node_->send(daemon_.process, [then, answer] { then(answer); }); };
}

// ---- the process ----

void Worker::on_loaded() {
  node_ = &world_.network.open(process_, daemon_.process);
  node_->on_closed(process_, [this] { kill({"it lost its node", {}}); });
  node_->on_closed(daemon_.process, [this] { kill({"it was unresponsive", {}}); });
  tell(wire::WorkerUp{address_, wire::encode(shape_)});
}

void Worker::watch_lease() {
  if (process_.ended()) return;
  if (process_.runs()) lease_ = daemon_.workers().lease();
  const Duration left = lease_ ? *lease_ - daemon_.now() : kHeartbeat;
  if (left <= Duration(0)) return kill({"its lease expired", {}, false, false, ErrorDetails{.code = error_codes::kLeaseExpired}});
  world_.time.after(std::min(left, kHeartbeat), [this] { watch_lease(); });
}

void Worker::kill(const wire::WorkerGone& gone) {
  if (process_.ended()) return;
  if (process_.runs()) write_rows();  // it has been writing up to this moment
  daemon_.note("job ", attempt_.job, ", attempt ", attempt_.number, ": the worker ends: ", gone.how);
  process_.end();
  world_.network.close_all(process_);
  daemon_.process.after(world_.time.between(1, 50), [this, gone] { daemon_.workers().on_exit(attempt_, gone); });
}

void Worker::write_rows() {
  if (!is_running_) return;
  for (const auto& [task, state] : tasks_) sink(task).upsert(attempt_.number);
}

void Worker::deliver(const message::Packet& packet) {
  if (node_ != nullptr) node_->send(daemon_.process, [this, packet] { on_packet(packet); });
}

void Worker::on_packet(const message::Packet& packet) {
  message::on<wire::Deploy>(packet, [&](const auto& m) { deploy(m); });
  message::on<wire::Open>(packet, [&](const auto&) {
    for (const auto& [task, state] : tasks_) {
      sink(task).open(attempt_.number, state);
      tell(wire::TaskReady{task, restored_});
    }
  });
  message::on<wire::Go>(packet, [&](const auto& m) {
    is_running_ = true;
    if (m.restored_from != 0) complete(m.restored_from);
  });
  message::on<wire::TriggerWithLists>(packet, [&](const auto& m) { on_trigger(m.trigger); });
  message::on<wire::Complete>(packet, [&](const auto& m) { complete(m.checkpoint); });
  message::on<wire::GiveUp>(packet, [&](const auto& m) { passed_ = std::max(passed_, m.checkpoint); });
  message::on<wire::ReportWorker>(packet, [&](const auto&) {
    tell(wire::WorkerReport{is_running_, wire::encode(shape_), {}, triggered_});
    if (failure_) tell(*failure_);
  });
}

// ---- deployment ----

void Worker::deploy(const wire::Deploy& deploy) {
  if (deploy.self == 0) daemon_.note("job ", attempt_.job, " deploys attempt ", attempt_.number);
  peers_ = deploy.workers.size() - 1;
  for (std::uint32_t task = 0; task < deploy.worker_of_task.size(); ++task) {
    if (deploy.worker_of_task[task] == deploy.self) tasks_[task] = {};
  }
  for (std::uint32_t number = deploy.self + 1; number < deploy.workers.size(); ++number) {
    Worker& peer = *world_.workers.at(std::stoull(deploy.workers[number]));
    const auto then = [this, &peer, number, self = deploy.self](std::optional<CallFailure> failure) {
      if (failure)
        return fail(
            {.message = "node " + std::to_string(peer.daemon_.id) + " cannot be reached", .details = ErrorDetails(), .peer = number});
      Connection& connection = world_.network.open(process_, peer.process_);
      link(connection, peer, number);
      peer.link(connection, *this, self);
    };
    world_.network.connect(process_, {peer.daemon_.id, [&peer] { return peer.process_.ended() ? nullptr : &peer.process_; }, then});
  }
  constexpr Duration kFiguresInterval{2000};  // four times the real one, because decoding them is the largest cost of a run
  process_.every(kFiguresInterval, [this, figures = message::make_packet(attempt_.job, attempt_.number, wire::Figures{})] {
    write_rows();
    node_->send(process_, [this, figures] { daemon_.workers().from_worker(figures); });
  });
  if (deploy.manifest.empty()) tell(wire::ReadyToOpen{});
  else restore(decode_manifest(as_span(deploy.manifest)).or_throw());
}

/// Needs each task's whole chain of deltas, of which the newest has the state.
void Worker::restore(const Manifest& manifest) {
  triggered_ = restored_ = manifest.checkpoint;
  std::vector<ChunkId> names = chunks_of({&manifest, 1});
  std::erase_if(names, [&](const ChunkId& name) { return !tasks_.contains(name.task); });
  const Store::Reply reply = reply_here([this](const Store::Answer& read) {
    if (!read.error.message.empty()) return fail({.message = read.error.message, .details = ErrorDetails()});
    for (const auto& [name, state] : read.parts) tasks_[name.task] = state;
    tell(wire::ReadyToOpen{});
  });
  node_->send(process_, [this, names, reply] { daemon_.store(attempt_.job).read(names, reply); });
}

void Worker::link(Connection& connection, Worker& peer, std::uint32_t number) {
  links_.emplace_back(&connection, &peer);
  const wire::WorkerFailed failed{
      .message = "the link to node " + std::to_string(peer.daemon_.id) + " failed", .details = ErrorDetails(), .peer = number};
  connection.on_closed(process_, [this, failed] { process_.after(Duration(500), [this, failed] { fail(failed); }); });
}

// ---- checkpoints ----

void Worker::on_trigger(const wire::Trigger& trigger) {
  const CheckpointId checkpoint = trigger.checkpoint;
  triggered_ = std::max(triggered_, checkpoint);
  if (links_.size() < peers_) return process_.after(Duration(100), [this, trigger] { on_trigger(trigger); });
  if (tasks_.contains(0)) daemon_.note("job ", attempt_.job, " begins checkpoint ", checkpoint);
  aligning_[checkpoint].trigger = trigger;
  for (const auto& [connection, worker] : links_) {
    connection->send(process_, [peer = worker, checkpoint] {
      ++peer->aligning_[checkpoint].barriers;
      peer->store_if_aligned(checkpoint);
    });
  }
  store_if_aligned(checkpoint);
}

void Worker::store_if_aligned(CheckpointId checkpoint) {
  const Alignment& alignment = aligning_[checkpoint];
  if (!alignment.trigger || alignment.barriers < peers_ || checkpoint <= passed_) return;
  passed_ = checkpoint;
  if (!has_state_on_disk_) return store(*alignment.trigger);
  process_.machine().other_disk.read(process_.bind([this, trigger = *alignment.trigger] { store(trigger); }));
}

void Worker::store(const wire::Trigger& trigger) {
  const CheckpointId checkpoint = trigger.checkpoint;
  Parts parts;
  for (auto& [task, state] : tasks_) {
    sink(task).prepare(state, checkpoint, world_.time.now());
    if (world_.options.flaw == Flaw::SinksCommitEarly) sink(task).commit(state, checkpoint);
    parts[{checkpoint, 0, task, 0}] = state;
  }
  const Store::Reply reply = reply_here([this, checkpoint, is_full = trigger.parent == 0](const Store::Answer& written) {
    if (!written.error.message.empty())
      return tell(wire::StoringFailed{checkpoint, written.error.message, written.blamed, *written.error.details});
    for (const auto& [task, state] : tasks_) {
      StoredParts stored{is_full ? SnapshotMode::Full : SnapshotMode::Delta, {}};
      stored.parts[0].push_back(
          {{checkpoint, 0, task, 0}, "rows", ChunkKind::Entries, "", 1, is_full ? part_bytes_ : part_bytes_ / 8, {task, task + 1}});
      tell(wire::TaskStored{task, checkpoint, is_full, wire::from_stored_parts(stored)});
    }
  });
  node_->send(process_, [this, parts, keepers = trigger.keepers, reply] {
    daemon_.store(attempt_.job).write(attempt_.number, parts, keepers, reply);
  });
}

void Worker::complete(CheckpointId checkpoint) {
  for (auto& [task, state] : tasks_) {
    sink(task).commit(state, checkpoint);
    tell(wire::TaskPublished{task, checkpoint});
  }
}

}  // namespace weir::testing::cluster
