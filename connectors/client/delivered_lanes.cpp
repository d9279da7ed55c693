#include <weir/connectors/delivered_lanes.hpp>

#include <algorithm>

#include <weir/dataflow/lane_progress.hpp>
#include <weir/dataflow/task_services.hpp>
#include <weir/state/annotations.hpp>

namespace weir {

DeliveredLanes::DeliveredLanes(OperatorContext& context, const std::vector<LanePlace>& others)
    : progress_(context.task_services().job().lane_progress(context.name())),
      stored_(context.state().list<DeliveredLane>(annotation_name("delivered lanes"), ChunkKind::Union)) {
  for (const DeliveredLane& report : stored_) {
    if (DeliveredLane& furthest = restored_[report.lane]; report.number > furthest.number) furthest = report;
  }
  if (progress_ == nullptr) return;
  for (const LanePlace& end : others) awaited_.push_back({end});
}

void DeliveredLanes::before_snapshot(CheckpointId checkpoint, const std::vector<LanePlace>& unpublished) {
  stored_.clear();
  for (const LanePlace& end : unpublished) {
    if (restored_.contains(end.lane)) stored_.push_back(restored_.at(end.lane));
  }
  for (Awaited& awaited : awaited_) {
    if (!progress_->has_reached(awaited.end.lane, awaited.end.number)) continue;
    awaited.first_stored = awaited.first_stored.value_or(checkpoint);
    stored_.push_back({awaited.end.lane, awaited.end.number, progress_->received_notes(awaited.end.lane)});
  }
}

/// Every later snapshot of the lane's task is taken after its report.
void DeliveredLanes::on_complete(CheckpointId checkpoint) {
  std::erase_if(awaited_, [&](const Awaited& awaited) { return awaited.first_stored && *awaited.first_stored <= checkpoint; });
}

}  // namespace weir
