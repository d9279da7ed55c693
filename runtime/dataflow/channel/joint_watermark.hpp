// The event time of a task with several input channels. The joint watermark is the least of the active channels' watermarks, and never
// goes back (I6). A channel is not active while it is idle, or once it has reached the end of time.
//
// - Of channels that are idle together, none counts as idle while another is active. Otherwise the results of the task that wakes last
//   would be late behind the watermark of the first.
// - An idle channel whose listing is out of date stays active: see Listing.
// - When no channel is active, the joint watermark is the greatest that any has sent, whichever fell silent first. When all have reached
//   the end of time, so has the task.
// - A channel that ended before the end of time was stopped. It holds its watermark, since its other records come when the job is resumed.
//
// Pure, and not thread-safe.
#pragma once

#include <optional>
#include <utility>
#include <vector>

#include <weir/dataflow/gate_event.hpp>
#include <weir/dataflow/input_channel.hpp>

namespace weir {

class JointWatermark {
 public:
  explicit JointWatermark(const std::vector<InputChannel>& channels);

  /// Counts the watermarks in a channel's queue. Such a watermark ends the channel's idleness before it is taken.
  void add_queued(std::uint32_t channel, int watermarks) { channels_[channel].queued_watermarks += watermarks; }
  /// These return an event of the kind Watermark or Idle, if there is one.
  std::optional<GateEvent> on_watermark(std::uint32_t index, const Watermark& watermark);
  std::optional<GateEvent> on_idle(std::uint32_t index, const Idle& idle);
  /// The end of a channel, or the silence of the last active one, may cause several events. Returns the next of them.
  std::optional<GateEvent> report_due();
  void on_end(std::uint32_t index);

  EventTime time() const { return joint_; }
  /// The channel's last watermark before the end of time.
  EventTime of(std::uint32_t channel) const { return channels_[channel].watermark; }
  bool is_at_end_of_time(std::uint32_t channel) const { return channels_[channel].at_end_of_time; }

  // As in InputGate.
  void let_fall() { may_fall_ = true; }
  void let_fall(std::uint32_t channel) { channels_[channel].may_fall = true; }
  void restore(EventTime time) { joint_ = time; }
  void continue_from(const JointWatermark& before);
  std::optional<std::pair<std::uint32_t, EventTime>> holding() const;
  Listing listing() const;
  Listing idle_listing() const;

 private:
  struct Channel {
    InputChannel spec;
    EventTime watermark = EventTime::min();
    int queued_watermarks = 0;
    bool may_fall = false;
    bool at_end_of_time = false;
    bool idle = false;
    bool ended = false;
    Listing listing;                  // of its last watermark
    Listing idle_listing;             // while it is idle
    std::optional<Watermark> others;  // where the other channels were when its idleness did not cover their newest listing
  };

  bool is_idle(const Channel& channel) const;
  void follow_others(Channel& channel);
  EventTime idle_branch_watermark(std::uint32_t group) const;
  EventTime greatest_inactive() const;
  bool still_held() const;
  std::optional<GateEvent> update();

  std::vector<Channel> channels_;
  EventTime joint_ = EventTime::min();
  std::uint32_t holder_ = 0;  // the channel that held the joint watermark at the last search
  bool may_fall_ = false;
  bool idle_reported_ = false;
  bool more_due_ = false;
};

}  // namespace weir
