// Decides when a job's checkpoints are uploaded, for a standalone job and for a cluster's leader. One upload runs at a time, and all requests
// that arrive meanwhile become one, so an outage builds up no backlog. A value without a clock.
//
//   idle -request-> due -begin-> busy -succeed-> idle, or due after a pause that grows with the uploaded bytes
//                                     -fail----> due after a delay that grows with the failures
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

#include <weir/base/moment.hpp>
#include <weir/base/time.hpp>

namespace weir {

struct UploadDelays {
  Duration retry_step{250};  // added to the delay by each consecutive failure
  Duration max_retry{5000};
  Duration min_pause{0};  // a shorter pause is omitted
};

class UploadSchedule {
 public:
  /// Pauses bound the processor time of a job that rewrites its state at every checkpoint. Turn them off if something waits for the upload.
  enum class Pacing : std::uint8_t { Off, On };

  explicit UploadSchedule(UploadDelays delays = {}) : delays_(delays) {}

  void request() { is_due_ = true; }
  void begin() {
    is_due_ = false;
    is_busy_ = true;
  }
  /// `bytes` is what one machine has sent.
  void succeed(ProcessingTime now, std::uint64_t bytes) {
    constexpr std::uint64_t kPacedBytesPerMs = 25'000;  // 1 to 3 % of a core
    constexpr Duration kMaxPause{10'000};               // the default checkpoint interval
    const Duration pause(static_cast<std::int64_t>(bytes / kPacedBytesPerMs));
    is_busy_ = false;
    failures_ = 0;
    resume_at_ = pause < delays_.min_pause ? now : now + std::min(pause, kMaxPause);
  }
  void fail(ProcessingTime now) {
    is_busy_ = false;
    is_due_ = true;
    resume_at_ = now + std::min(delays_.retry_step * ++failures_, delays_.max_retry);
  }

  bool is_due() const { return is_due_; }
  bool is_busy() const { return is_busy_; }
  std::int64_t consecutive_failures() const { return failures_; }
  /// Returns the time until the next upload may begin.
  Duration delay(ProcessingTime now, Pacing pacing) const {
    const bool waits = resume_at_ && now < *resume_at_ && (failures_ > 0 || pacing == Pacing::On);
    return waits ? *resume_at_ - now : Duration(0);
  }

  // These three track the lag: a checkpoint completes, an upload selects the newest one, and that upload is committed.
  void on_checkpoint(ProcessingTime now) {
    behind_since_ = behind_since_.value_or(now);
    unselected_since_ = unselected_since_.value_or(now);
  }
  void on_selected() { unselected_since_.reset(); }
  void on_committed() { behind_since_ = unselected_since_; }
  /// The time of the oldest checkpoint that no committed upload covers. It is derived from the steady clock, so that the lag includes
  /// neither a step of the wall clock nor its difference from the clock of an earlier leader.
  std::optional<std::int64_t> behind_since_ms(Moment now) const {
    return behind_since_ ? std::optional(now.wall_ms_of(*behind_since_)) : std::nullopt;
  }

 private:
  UploadDelays delays_;
  std::optional<ProcessingTime> resume_at_;
  std::optional<ProcessingTime> behind_since_;
  std::optional<ProcessingTime> unselected_since_;
  std::int64_t failures_ = 0;
  bool is_due_ = false;
  bool is_busy_ = false;
};

}  // namespace weir
