// Tasks take their snapshots at different times. One task may store a restored lane and then publish it, after which another task publishes
// newer rows and only then takes its snapshot. Restoring that checkpoint would repeat the old rows without the newer ones. A task therefore
// stores the reports that it has received (dataflow/lane_progress.hpp), and the rows that they cover are skipped after a restore.
// The reports also list the rows that the server refused, since it will not refuse them again.
//
// Lives in the task's thread.
#pragma once

#include <weir/connectors/outbox.hpp>

namespace weir {

class DeliveredLanes {
 public:
  /// Declares the state. `others` has the ends of the restored lanes that other tasks publish.
  DeliveredLanes(OperatorContext& context, const std::vector<LanePlace>& others);

  /// How far a lane was published, although the restored checkpoint may have its rows.
  const std::map<std::string, DeliveredLane>& restored() const { return restored_; }

  /// `unpublished` has the ends of this task's lanes in the snapshot.
  void before_snapshot(CheckpointId checkpoint, const std::vector<LanePlace>& unpublished);
  void on_complete(CheckpointId checkpoint);

 private:
  struct Awaited {
    LanePlace end;
    std::optional<CheckpointId> first_stored = {};
  };

  const LaneProgress* progress_;  // may be null
  std::vector<DeliveredLane>& stored_;
  std::map<std::string, DeliveredLane> restored_;
  std::vector<Awaited> awaited_;
};

}  // namespace weir
