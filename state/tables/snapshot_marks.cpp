#include <weir/state/snapshot_marks.hpp>

#include <weir/base/check.hpp>
#include <weir/state/operator_state.hpp>

namespace weir {

SnapshotMarks::SnapshotMarks(const StateScope& scope) : tracking_(scope.checkpointed) {}

void SnapshotMarks::freeze(SnapshotMode mode, std::uint32_t slots) {
  WEIR_CHECK(tracking_, "state without checkpoints was frozen");
  WEIR_CHECK(!writing_, "state was frozen before its last snapshot was written");
  writing_ = true;
  full_ = mode == SnapshotMode::Full;
  frozen_.swap(dirty_);
  dirty_.clear();
  hot_ ^= kEpoch;
  if (full_) {
    frozen_.clear();
    hot_ ^= kParity;
    limit_ = slots;
  }
  cursor_ = 0;
}

void SnapshotMarks::clear() {
  hot_ = kLive | 1;
  writing_ = full_ = false;
  cursor_ = limit_ = 0;
  dirty_.clear();
  frozen_.clear();
}

}  // namespace weir
