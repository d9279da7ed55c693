// A task's part in a change of its job: as a successor, as a task that stays, and as one that retires.
#include <weir/dataflow/task_context.hpp>
#include <weir/state/state_disk.hpp>

#include <utility>

namespace weir {

Task::Task(TaskOptions options, std::vector<TaskNode> nodes, TaskEnvironment& environment)
    : options_(std::move(options)), environment_(environment), nodes_(std::move(nodes)) {
  make_contexts();
  for (std::uint32_t index = 0; index < nodes_.size(); ++index) {
    contexts_[index]->awaits_switch_ = true;
    if (nodes_[index].op->opens_ahead()) open(index);
    contexts_[index]->awaits_switch_ = false;
  }
}

void Task::begin_round() {
  for (auto& context : contexts_) context->state().begin_round();
}

void Task::restore(TaskChunks chunks) {
  for (std::uint32_t index = 0; index < chunks.size(); ++index) {
    enter(index);
    take_in_flight(index, chunks[index]);
    for (StateChunk& chunk : chunks[index]) {
      if (options_.memory && disk_.is_used()) {
        options_.memory->look(environment_.ticks_ns());
        options_.disk->memory.adapt(options_.memory->spare_bytes());
      }
      contexts_[index]->state().restore(std::move(chunk));
    }
    if (nodes_[index].op->opens_ahead()) refuse_unclaimed(index);
  }
}

void Task::catch_up() {
  for (std::uint32_t index = 0; index < nodes_.size(); ++index) {
    enter(index);
    contexts_[index]->state().end_round();
    if (nodes_[index].op->opens_ahead()) nodes_[index].op->catch_up();
  }
}

void Task::take_over(TaskChunks chunks, std::vector<TaskInput> inputs, std::vector<TaskOutput> outputs) {
  connect_inputs(std::move(inputs));
  connect_outputs(std::move(outputs));
  begin_round();
  restore(std::move(chunks));
  restore_meta();
  catch_up();
  for (std::uint32_t index = 0; index < nodes_.size(); ++index) {
    if (!nodes_[index].op->opens_ahead()) open(index);
  }
  restore_late_records();
  restore_channels();
}

void Task::rewire(TaskPorts ports, std::vector<TaskInput> inputs, std::vector<TaskOutput> outputs) {
  WEIR_CHECK(holds() && !snapshot_ && !loop_, "a task that does not hold was rewired:", nodes_.front().name);
  meter_ = nullptr;
  for (std::uint32_t index = 0; index < nodes_.size(); ++index) nodes_[index].ports = std::move(ports[index]);
  inputs_over_ = gate_.all_ended();
  if (!inputs_over_) {
    connect_inputs(std::move(inputs));
    restore_channels();
  }
  connect_outputs(std::move(outputs));
  metrics_ = {};  // they count from the beginning of an attempt
  for (auto& context : contexts_) context->emitted_ = 0;
  // The new receivers have not reported their speed yet, and a source usually has a backlog when its job is rescaled.
  if (!edges_.empty()) poll_records_ = std::min<std::size_t>(poll_records_, options_.credit.initial_batch());
  rewired_ = true;
  release(held_at_);
}

/// Not when it is rewired: its receivers may not be yet.
void Task::greet_receivers() {
  if (!std::exchange(rewired_, false)) return;
  for (std::uint32_t node = 0; node < nodes_.size(); ++node) {
    const TimeSaid& said = contexts_[node]->said_;
    for (const std::uint32_t edge : targets(node, PortTarget::Kind::Edge)) {
      if (said.watermark != EventTime::min()) edges_[edge]->broadcast(Watermark{said.watermark, 0, listing_});
      if (said.at_end) edges_[edge]->broadcast(Watermark{EventTime::max()});
      if (said.idle) edges_[edge]->broadcast(Idle{idle_listing_});
      if (finished_) edges_[edge]->broadcast(End{});
    }
  }
  if (finished_) environment_.finished();
}

void Task::retire() {
  for (TaskNode& node : nodes_) {
    if (!node.op->opens_ahead()) node.op.reset();
  }
}

}  // namespace weir
