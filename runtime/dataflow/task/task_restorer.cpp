#include <weir/dataflow/task_restorer.hpp>

#include <algorithm>
#include <utility>

#include <weir/dataflow/in_flight.hpp>
#include <weir/dataflow/input_gate.hpp>

namespace weir {

std::uint32_t TaskRestorer::fill_channel(InputGate& gate, std::uint32_t channel, TaskInput& input) const {
  std::vector<Element> elements = std::exchange(input.restored, {});
  std::uint32_t batches = 0;
  for (std::size_t i = 0; i < elements.size(); ++i) {
    if (!is_batch(elements[i])) {
      gate.restore(channel, std::move(elements[i]));
      continue;
    }
    for (BatchPtr& part : parts_of(take_batch(elements[i]))) {
      ++batches;
      // The first elements may have been repartitioned by a rescale. The gate delivers those first.
      gate.restore(channel, std::move(part), i < input.dealt ? InputGate::Age::Dealt : InputGate::Age::Ordinary);
    }
  }
  return batches;
}

std::vector<BatchPtr> TaskRestorer::take_in_flight(const TaskNode& node, std::vector<StateChunk>& chunks) const {
  std::vector<BatchPtr> batches;
  for (const StateChunk& chunk : chunks) {
    if (chunk.kind != ChunkKind::InFlight) continue;
    WEIR_CHECK(node.input_type != nullptr, "in-flight records were restored to the head of a task:", chunk.table);
    Element element = in_flight_element(chunk, *node.input_type);
    if (!is_batch(element)) continue;
    for (BatchPtr& part : parts_of(take_batch(element))) batches.push_back(std::move(part));
  }
  std::erase_if(chunks, [](const StateChunk& chunk) { return chunk.kind == ChunkKind::InFlight; });
  return batches;
}

std::optional<TaskMeta> TaskRestorer::resume_point(const std::vector<TaskMeta>& stored, const TaskNode& head) {
  if (stored.empty()) return std::nullopt;
  TaskMeta least{std::ranges::min(stored, {}, &TaskMeta::watermark).watermark, std::ranges::all_of(stored, &TaskMeta::finished)};
  // Sources that had ended may have more now. If they have not, the end of time comes again.
  if (least.watermark == EventTime::max() && (least.finished || head.keeps_time_open)) least.watermark = EventTime::min();
  return least;
}

/// The whole batch or, while the job searches for a failing record, its records one by one.
std::vector<BatchPtr> TaskRestorer::parts_of(BatchPtr batch) const {
  if (isolating_) return in_parts(std::move(batch), 1);
  std::vector<BatchPtr> whole;
  whole.push_back(std::move(batch));
  return whole;
}

}  // namespace weir
