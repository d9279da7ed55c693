#include "support/simulated_worker.hpp"

#include <algorithm>

#include <doctest/doctest.h>

#include <weir/base/bytes.hpp>
#include <weir/state/part_list.hpp>
#include <weir/state/store_copy.hpp>
#include <weir/wire/job_shape_codec.hpp>
#include <weir/wire/list_messages.hpp>
#include <weir/wire/stored_parts.hpp>

namespace weir::testing {

JobShape SimulatedWorker::shape_of(std::uint32_t parallelism) {
  JobShape shape;
  shape.job = "rows";
  shape.vertices = {{{{0, "read", GraphNode::Kind::Source}}, parallelism}, {{{1, "write", GraphNode::Kind::Sink}}, parallelism}};
  shape.edges = {{0, 1, Routing::Kind::Forward}};
  for (std::uint32_t vertex = 0; vertex < 2; ++vertex) {
    for (std::uint32_t index = 0; index < parallelism; ++index) shape.tasks.push_back({vertex, index});
  }
  return shape;
}

std::vector<PartReference> Copies::reachable(JobId job, std::span<const PartReference> parts, std::optional<ClusterNodeId> on) {
  std::vector<PartReference> all;
  const auto read = [&](const ChunkId& list) { return lists.at({job, list}); };
  walk_parts(parts, read, [&](const PartReference& part) {
    all.push_back(part);
    return !on || holders[{job, part.chunk}].contains(*on);
  }).or_throw();
  return all;
}

/// The schema of a part on disk is the number of the checkpoint that it builds on.
std::map<std::uint32_t, std::uint32_t> Copies::rows_read(JobId job, const Manifest& manifest) {
  std::map<std::uint32_t, std::uint32_t> rows;
  std::map<std::uint32_t, CheckpointId> previous;
  for (const OperatorParts& op : manifest.operators) {
    for (const PartReference& part : reachable(job, op.parts)) {
      CHECK_FALSE(holders[std::pair(job, part.chunk)].empty());
      if (is_part_list(part.chunk) || !is_keyed(part.kind)) continue;
      const std::uint32_t task = part.chunk.operator_index * op.parallelism + part.chunk.task;
      if (!part.schema.empty()) CHECK(part.schema == std::to_string(std::exchange(previous[task], part.chunk.checkpoint)));
      rows[task] = part.rows;
    }
  }
  return rows;
}

void SimulatedWorker::after(Duration delay, std::function<void(SimulatedWorker&)> what) {
  time_.after(delay, [self = weak_from_this(), what = std::move(what)] {
    if (const auto alive = self.lock()) what(*alive);
  });
}

void SimulatedWorker::start(const wire::StartWorker& assigned) {
  after(time_.between(1, 60), [assigned](SimulatedWorker& self) {
    const auto tasks = assigned.options.find("tasks");
    self.shape_ = shape_of(tasks == assigned.options.end() ? assigned.parallelism : static_cast<std::uint32_t>(std::stoul(tasks->second)));
    self.rows_ = static_cast<std::uint32_t>(std::stoul(assigned.options.at("rows")));
    self.fails_in_ = assigned.options.contains("fails_in") ? std::stoul(assigned.options.at("fails_in")) : 0;
    if (self.fails_in_ == 1) return self.tell_failure(wire::WorkerFailed{"the code is broken", true});
    self.planned_ = true;
    self.tell(wire::WorkerUp{self.address(), wire::encode(self.shape_)});
  });
}

void SimulatedWorker::on_packet(const message::Packet& packet) {
  message::on<wire::Deploy>(packet, [&](const auto& m) { on_deploy(m); });
  message::on<wire::Follow>(packet,
                            [&](const auto&) { after(time_.between(1, 40), [](SimulatedWorker& self) { self.tell(wire::CaughtUp{}); }); });
  message::on<wire::Release>(packet, [&](const auto& m) { released_ = std::max(released_, m.checkpoint); });
  message::on<wire::Open>(packet, [&](const auto&) {
    if (!deployed_ || open_) return;
    open_ = true;
    for (const Task& one : tasks_) after(time_.between(1, 30), [number = one.number](SimulatedWorker& self) { self.tell(wire::TaskReady{number, self.restored_from_}); });
  });
  message::on<wire::Go>(packet, [&](const auto& m) { on_go(m); });
  message::on<wire::Trigger>(packet, [&](const auto& m) { on_trigger(m, std::nullopt); });
  message::on<wire::TriggerWithLists>(
      packet, [&](const auto& m) { on_trigger(m.trigger, PartListTerms{m.trigger.checkpoint, m.trigger.keepers, m.extends, 1}); });
  message::on<wire::Complete>(packet, [&](const auto& m) { complete(m.checkpoint); });
  message::on<wire::GiveUp>(packet, [&](const auto& m) { given_up_ = std::max(given_up_, m.checkpoint); });
  message::on<wire::ReportWorker>(packet, [&](const auto&) {
    std::vector<std::uint32_t> finished;
    for (const Task& one : tasks_) {
      if (one.finished) finished.push_back(one.number);
    }
    const auto workers = static_cast<std::uint32_t>(peers_.size());
    tell(wire::WorkerReport{went_.has_value(), planned_ ? wire::encode(shape_) : "", finished, triggered_, "", 0, workers});
    if (failure_) surroundings_.tell_node(*failure_);
  });
}

void SimulatedWorker::on_deploy(const wire::Deploy& deploy) {
  if (!planned_ || deployed_) return tell_failure(wire::WorkerFailed{"received an unexpected request to deploy", false});
  deployed_ = true;
  std::map<std::uint32_t, std::uint32_t> restored;
  if (!deploy.manifest.empty()) {
    const Manifest manifest = decode_manifest(as_span(deploy.manifest)).or_throw();
    restored_from_ = manifest.checkpoint;
    restored = surroundings_.copies->rows_read(job_, manifest);
  } else if (!deploy.savepoint.empty()) {
    restored_from_ = kSavepoint;
    for (std::uint32_t number = 0; number < deploy.worker_of_task.size(); ++number) restored[number] = kSavepointRows;
  }
  triggered_ = restored_from_;
  for (std::uint32_t number = 0; number < deploy.worker_of_task.size(); ++number) {
    if (deploy.worker_of_task[number] == deploy.self) tasks_.push_back({number, restored[number], {}, false});
  }
  for (Task& one : tasks_) one.frozen[restored_from_] = one.from;
  peers_ = deploy.workers;
  after(time_.between(1, 40), [](SimulatedWorker& self) {
    for (const std::string& peer : self.peers_) {
      if (!self.surroundings_.reaches(peer)) return self.tell_failure(wire::WorkerFailed{"worker " + peer + " cannot be reached", false});
    }
    self.tell(wire::ReadyToOpen{});
  });
  figures();
}

void SimulatedWorker::figures() {
  wire::Figures told;
  for (const Task& one : tasks_) {
    told.tasks.emplace_back();
    told.tasks.back().task = one.number;
  }
  tell(told);
  after(Duration(500), [](SimulatedWorker& self) { self.figures(); });
}

void SimulatedWorker::on_go(const wire::Go& go) {
  went_ = time_.now();
  if (fails_in_ != 0)
    after(Duration(static_cast<std::int64_t>(fails_in_)), [](SimulatedWorker& self) { self.fail_task("the new code is wrong"); });
  if (go.restored_from != 0) {
    complete(go.restored_from);
  }
  for (const Task& one : tasks_) {
    if (rows_ == 0) continue;
    after(Duration(rows_ - one.from) + time_.between(1, 20), [number = one.number](SimulatedWorker& self) {
      self.task(number).finished = true;
      self.tell(wire::TaskFinished{number});
    });
  }
}

std::uint32_t SimulatedWorker::rows_of(const Task& task) const {
  const std::uint32_t read = task.from + static_cast<std::uint32_t>((time_.now() - *went_).count());
  return rows_ == 0 ? read : std::min(rows_, read);
}

SimulatedWorker::Task& SimulatedWorker::task(std::uint32_t number) {
  return *std::find_if(tasks_.begin(), tasks_.end(), [&](const Task& one) { return one.number == number; });
}

void SimulatedWorker::on_trigger(const wire::Trigger& trigger, const std::optional<PartListTerms>& lists) {
  if (!went_) return;
  CHECK_MESSAGE(held_ <= std::max(released_, given_up_), "a checkpoint is asked of tasks that hold");
  if (static_cast<Barrier::Afterwards>(trigger.afterwards) == Barrier::Afterwards::Hold) held_ = trigger.checkpoint;
  triggered_ = std::max(triggered_, trigger.checkpoint);
  for (const Task& one : tasks_) {
    after(time_.between(1, 50), [number = one.number, trigger, lists](SimulatedWorker& self) { self.store(number, trigger, lists); });
  }
}

void SimulatedWorker::store(std::uint32_t number, const wire::Trigger& trigger, const std::optional<PartListTerms>& lists) {
  const CheckpointId checkpoint = trigger.checkpoint;
  if (given_up_ >= checkpoint) return;
  if (surroundings_.disk_fails()) return tell(wire::StoringFailed{checkpoint, "the disk is full", node_});
  Task& one = task(number);
  one.frozen[checkpoint] = rows_of(one);
  const ShapeTask& where = shape_.tasks[number];
  StoredParts stored{trigger.parent == 0 ? SnapshotMode::Full : SnapshotMode::Delta, {}};
  const auto write = [&](const ChunkId& chunk) {
    surroundings_.copies->holders[{job_, chunk}] = {trigger.keepers.begin(), trigger.keepers.end()};
  };
  const auto add = [&](const std::string& table, ChunkKind kind, const std::string& schema) {
    const ChunkId chunk{checkpoint, where.vertex, where.index, static_cast<std::uint32_t>(kind)};
    stored.parts[where.vertex].push_back({chunk, table, kind, schema, one.frozen[checkpoint], 64 << 20, {where.index, where.index + 1}});
    write(chunk);
  };
  if (lists) {  // the table is on disk, so that its lists outlive attempts and leaders
    const CheckpointId base = checkpoint % 64 == 0 ? 0 : trigger.base;
    add("rows", base == 0 ? ChunkKind::RoundBegins : ChunkKind::Continues, "");
    add("rows", ChunkKind::Entries, std::to_string(base));
    add(kStoreCopies, ChunkKind::Union, "");
    auto written = one.lists.write(*lists, stored);
    for (const Chunk& list : written.lists) {
      write(list.id);
      surroundings_.copies->lists[{job_, list.id}] = list.bytes;
    }
    stored = std::move(written.stored);
  } else {
    add("rows", ChunkKind::Entries, "");
  }
  tell(wire::TaskStored{number, checkpoint, trigger.parent == 0, wire::from_stored_parts(stored)});
}

/// Publishes what the tasks had when they froze for it.
void SimulatedWorker::complete(std::uint64_t checkpoint) {
  if (!open_) return;
  for (Task& one : tasks_) {
    const auto frozen = one.frozen.find(checkpoint);
    if (frozen != one.frozen.end()) {
      std::uint32_t& published = (*surroundings_.ledger)[{job_, one.number}];
      published = std::max(published, frozen->second);
    }
    after(time_.between(1, 30), [number = one.number, checkpoint](SimulatedWorker& self) { self.tell(wire::TaskPublished{number, checkpoint}); });
  }
}

void SimulatedWorker::on_link_lost(const std::string& address) {
  if (!deployed_ || std::find(peers_.begin(), peers_.end(), address) == peers_.end()) return;
  after(Duration(500), [address](SimulatedWorker& self) { self.tell_failure(wire::WorkerFailed{"the link to worker " + address + " failed", false}); });
}

void SimulatedWorker::fail_task(const std::string& why) {
  if (!open_ || tasks_.empty()) return;
  tell_failure(wire::TaskFailed{tasks_.front().number, "read", "", why, false});
}

}  // namespace weir::testing
