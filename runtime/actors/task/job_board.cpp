#include <weir/actors/job_board.hpp>

namespace weir {

void TaskCell::stored(CheckpointId checkpoint) { meter.reach(checkpoint, wire::CheckpointPhase::Done, steady_ns()); }

wire::TaskFigures TaskCell::figures(std::uint32_t task, std::uint64_t ran_ns) {
  const std::int64_t now_ns = steady_ns();
  const WaitTimes waited = waits.look(now_ns);
  wire::TaskFigures figures{.task = task,
                            .records_in = records_in,
                            .records_out = records_out,
                            .records_read = records_read,
                            .records_written = records_written,
                            .records_dropped = records_dropped,
                            .busy_ns = busy_ns,
                            .longest_pause_ns = longest_pause_ns,
                            .state_bytes = state_bytes,
                            .watermark_ms = watermark_ms,
                            .blocked = blocked,
                            .operators = operators.figures(),
                            .ran_ns = ran_ns,
                            .key_loads = key_loads.look(),
                            .held_back_ns = waited.held_back_ns,
                            .idle_ns = waited.idle_ns,
                            .refusing_ns = waited.refusing_ns,
                            .capacity_used_ns = waited.capacity_used_ns,
                            .limited = limited,
                            .split = skew.split(),
                            .hot_keys = skew.keys()};
  meter.fill(figures, now_ns);
  bell.ring(now_ns);
  return figures;
}

}  // namespace weir
