#include <weir/dataflow/task_meter.hpp>

#include <map>

namespace weir {

void TaskMeter::open(TaskLayout layout) {
  const std::lock_guard lock(mutex_);
  layout_ = std::move(layout);
  // A standalone job keeps its meters when it restarts.
  input_of_channel_.clear();
  measured_ = {};
  finished_ = false;
  std::map<std::uint32_t, std::uint32_t> input_of_edge;
  for (const std::uint32_t edge : layout_.input_edges) {
    input_of_channel_.push_back(input_of_edge.emplace(edge, static_cast<std::uint32_t>(input_of_edge.size())).first->second);
  }
  nodes_ = std::vector<Node>(layout_.operators.size());
  inputs_ = std::vector<FlowCounter>(input_of_edge.size());
  outputs_ = std::vector<FlowCounter>(layout_.outputs.size());
  time_ = TimeLedger(nodes_.size());
}

void TaskMeter::enter(std::int64_t now_ns, TimeState state) {
  const std::lock_guard lock(mutex_);
  time_.enter(now_ns, state);
}

void TaskMeter::add(const TimeSample& sample) {
  const std::lock_guard lock(mutex_);
  time_.add(sample);
}

void TaskMeter::writes(std::uint32_t node, std::size_t records, std::int64_t read_ns) {
  if (read_ns == 0) return;
  if (nodes_[node].written == 0) nodes_[node].read_ns = read_ns;
  nodes_[node].written += records;
  writing_ = true;
}

void TaskMeter::end_run(std::int64_t now_ns) {
  if (!std::exchange(writing_, false)) return;
  latency_counted_ns_ = now_ns;
  const std::lock_guard lock(mutex_);
  for (Node& node : nodes_) {
    if (node.written > 0) node.latency.add(now_ns - node.read_ns, std::exchange(node.written, 0));
  }
}

void TaskMeter::reach(CheckpointId checkpoint, wire::CheckpointPhase phase, std::int64_t now_ns) {
  const std::lock_guard lock(mutex_);
  checkpoints_.reach(checkpoint, phase, now_ns);
}

void TaskMeter::stores(CheckpointId checkpoint, std::uint64_t bytes) {
  const std::lock_guard lock(mutex_);
  checkpoints_.add_bytes(checkpoint, bytes);
}

void TaskMeter::show_stored(std::vector<std::uint64_t> bytes) {
  const std::lock_guard lock(mutex_);
  stored_bytes_ = std::move(bytes);
}

void TaskMeter::finish() {
  const std::lock_guard lock(mutex_);
  finished_ = true;
}

void TaskMeter::show(TaskMeasurement measurement) {
  for (FlowCounter& counter : inputs_) counter.want_size();
  for (FlowCounter& counter : outputs_) counter.want_size();
  const std::lock_guard lock(mutex_);
  measured_ = std::move(measurement);
}

void TaskMeter::fill(wire::TaskFigures& figures, std::int64_t now_ns) {
  const std::lock_guard lock(mutex_);
  time_.settle(now_ns);
  figures.time = time_.task();
  figures.chain = chain();
  figures.inputs = inputs();
  figures.outputs = outputs();
  const auto holding = measured_.holding_channel;
  if (holding && *holding < layout_.senders.size()) figures.watermark_holder = layout_.senders[*holding];
  figures.checkpoints = checkpoints_.look(now_ns);
  figures.finished = finished_;
}

std::vector<OperatorProfile> TaskMeter::chain() const {
  std::vector<OperatorProfile> chain;
  for (std::size_t index = 0; index < nodes_.size(); ++index) {
    OperatorProfile& profile = chain.emplace_back(layout_.operators[index]->profile());
    profile.records_in = nodes_[index].in.value();
    profile.records_out = nodes_[index].out.value();
    profile.time = time_.operators()[index];
    profile.latency = nodes_[index].latency;
    if (index < measured_.state_bytes.size()) profile.state_bytes = measured_.state_bytes[index];
    if (index < stored_bytes_.size()) profile.state_bytes = std::max(profile.state_bytes, stored_bytes_[index]);
  }
  for (const auto& [index, disk] : measured_.disks) {
    chain[index].disk_bytes = disk.bytes;
    chain[index].full_disk = disk.full;
  }
  return chain;
}

std::vector<wire::InputFigures> TaskMeter::inputs() const {
  std::vector<wire::InputFigures> inputs(inputs_.size());
  for (std::size_t channel = 0; channel < input_of_channel_.size(); ++channel) {
    wire::InputFigures& input = inputs[input_of_channel_[channel]];
    input.edge = layout_.input_edges[channel];
    if (channel >= measured_.queues.size()) continue;
    input.queued_batches += measured_.queues[channel].batches;
    input.capacity_batches += measured_.queues[channel].capacity;
  }
  for (std::size_t index = 0; index < inputs.size(); ++index) {
    inputs[index].records = inputs_[index].records();
    inputs[index].bytes = inputs_[index].bytes();
  }
  return inputs;
}

std::vector<wire::OutputFigures> TaskMeter::outputs() const {
  std::vector<wire::OutputFigures> outputs;
  outputs.reserve(outputs_.size());
  for (std::size_t index = 0; index < outputs_.size(); ++index) {
    const TaskLayout::Output& output = layout_.outputs[index];
    outputs.push_back({output.edge, outputs_[index].records(), outputs_[index].bytes(), {}, output.node, output.port});
  }
  for (const auto& [end, waited_ns] : time_.backpressure()) {
    outputs[end.first].backpressured_ns[layout_.outputs[end.first].receivers[end.second]] += waited_ns;
  }
  return outputs;
}

}  // namespace weir
