#include <weir/dataflow/input_gate.hpp>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include <weir/dataflow/fragments.hpp>
#include <weir/dataflow/growing_files.hpp>

namespace weir {
namespace {

/// Returns the watermark of a direct branch without active channels, which is that of its most advanced sending task.
template <class Channels>
EventTime idle_branch_watermark(const Channels& channels, std::uint32_t group) {
  std::map<std::optional<std::uint32_t>, EventTime> senders;
  for (const auto& channel : channels) {
    if (channel.spec.shuffled_group != group) continue;
    EventTime& least = senders.try_emplace(channel.spec.together, channel.watermark).first->second;
    least = std::min(least, channel.watermark);
  }
  EventTime greatest = EventTime::min();
  for (const auto& [sender, least] : senders) greatest = std::max(greatest, least);
  return greatest;
}

bool passes_collected(const Element& element) {
  const auto* watermark = std::get_if<Watermark>(&element);
  return is_batch(element) || (watermark != nullptr && watermark->time != EventTime::max());
}

}  // namespace

InputGate::InputGate(std::vector<InputChannel> channels, Recorder recorder)
    : channels_(channels.size()), recorder_(std::move(recorder)) {
  for (std::size_t index = 0; index < channels.size(); ++index) {
    channels_[index].spec = channels[index];
    const bool feedback = channels[index].kind == InputChannel::Kind::Feedback;
    if (!feedback) ++open_;
    has_feedback_ |= feedback;
  }
}

void InputGate::continue_from(const InputGate& before) {
  joint_ = before.joint_;
  idle_reported_ = before.idle_reported_;
  reported_ = before.reported_;
}

void InputGate::enqueue(std::uint32_t index, Element element) {
  Channel& channel = channels_[index];
  if (channel.recording != 0) {
    const auto* barrier = std::get_if<Barrier>(&element);
    if (barrier != nullptr && barrier->checkpoint >= channel.recording) {
      const bool ours = barrier->checkpoint == channel.recording;
      stop_recording(channel);
      if (ours) {
        channel.reached = barrier->checkpoint;
        return;
      }
    } else if (std::holds_alternative<End>(element)) {
      stop_recording(channel);
    } else {
      recorder_(index, element, Age::Ordinary);
    }
  }
  if (is_batch(element)) {
    ++channel.queued_batches;
    if (channel.spec.kind == InputChannel::Kind::Feedback) ++feedback_batches_;
  }
  if (channel.queue.size() > channel.restored && replaces(element, channel.queue.back())) channel.queue.pop_back();
  channel.queue.push_back(std::move(element));
}

void InputGate::restore(std::uint32_t index, Element element, Age age) {
  if (std::holds_alternative<Idle>(element)) return;  // whoever sent it is not idle in this run until it says so
  ++channels_[index].restored;
  ++restored_left_;
  if (age == Age::Dealt) {
    ++channels_[index].dealt;
    ++dealt_left_;
  }
  enqueue(index, std::move(element));
}

std::vector<std::uint32_t> InputGate::merge_fragments(GateEvent& taken, Span edge, std::size_t most) {
  std::vector<std::uint32_t> merged = {taken.channel};
  if (taken_.restored || restored_left_ > 0) return merged;
  // Channels that are ahead in event time are left to their turns.
  const Fifo<Element>& rest = channels_[taken.channel].queue;
  const auto next_watermark = std::find_if(rest.begin(), rest.end(), ends_idleness);
  const EventTime horizon = next_watermark == rest.end() ? EventTime::max() : std::get<Watermark>(*next_watermark).time;
  const std::uint32_t count = edge.end - edge.first;
  for (std::uint32_t step = 0; step < count && taken.batch->size() < most; ++step) {
    const std::uint32_t index = edge.first + (taken.channel - edge.first + step) % count;
    Channel& channel = channels_[index];
    while (channel.queued_batches > 0 && is_batch(channel.queue.front()) && !blocked(channel) && channel.watermark <= horizon) {
      Element& front = channel.queue.front();
      if (is_packed(front)) front = take_batch(front);
      AnyBatch& fragment = *std::get<BatchPtr>(front);
      if (fragment.size() >= kFragmentRecords || taken.batch->size() + fragment.size() > most || !can_merge(fragment, *taken.batch)) break;
      merge_batch(fragment, *taken.batch);
      channel.queue.pop_front();
      --channel.queued_batches;
      merged.push_back(index);
    }
  }
  if (merged.back() == taken.channel) return merged;
  // A part that is put back has records of several channels, so it must be taken and recorded before all that these have queued.
  taken.channel = std::ranges::min(merged);
  taken_ = {taken.channel, true, true};
  return merged;
}

void InputGate::put_back(BatchPtr batch) {
  Channel& channel = channels_[taken_.channel];
  channel.queue.push_front(std::move(batch));
  ++channel.queued_batches;
  if (channel.spec.kind == InputChannel::Kind::Feedback) ++feedback_batches_;
  if (taken_.restored) {
    ++channel.restored;
    ++restored_left_;
  }
  if (taken_.dealt) {
    ++channel.dealt;
    ++dealt_left_;
  }
}

bool InputGate::awaits_release() const {
  return std::ranges::any_of(channels_, [this](const Channel& channel) {
    return !channel.queue.empty() && !blocked(channel) && !passes_collected(channel.queue.front());
  });
}

void InputGate::release(std::uint32_t channel, BatchPtr batch) {
  taken_ = {channel, true, true};
  put_back(std::move(batch));
}

GateEvent InputGate::next(const Accepts& accepts) {
  if (auto event = report_due()) return std::move(*event);
  while (const auto index = choose(accepts)) {
    if (auto event = take(*index)) return std::move(*event);
  }
  if (open_ == 0 && !ended_reported_) {
    const bool drained = std::all_of(channels_.begin(), channels_.end(), [](const Channel& c) {
      return c.spec.kind == InputChannel::Kind::Feedback || c.queue.empty();
    });
    if (drained) {
      ended_reported_ = true;
      GateEvent event;
      event.kind = GateEvent::Kind::Ended;
      return event;
    }
  }
  return {};
}

bool InputGate::ready(const Channel& channel, const Accepts& accepts) const {
  if (channel.queue.empty() || blocked(channel)) return false;
  const Element& front = channel.queue.front();
  if (is_batch(front)) return !held_by_loop(channel) && accepts(channel.spec.input);
  if (is_collecting_ && !passes_collected(front)) return false;
  // Repartitioned records may have come on any channel of their input, and must not become late.
  return dealt_left_ == 0 || std::holds_alternative<Barrier>(front) || !has_repartitioned(channel.spec.input);
}

bool InputGate::has_repartitioned(std::uint32_t input) const {
  return std::ranges::any_of(channels_, [input](const Channel& channel) { return channel.dealt > 0 && channel.spec.input == input; });
}

/// Records from outside wait while records that came round do: a loop's channels have no bound, so they are emptied first.
/// But a barrier may be behind them, and a loop that never rests must not hold up a savepoint for ever.
bool InputGate::held_by_loop(const Channel& channel) const {
  return feedback_batches_ > 0 && channel.spec.kind != InputChannel::Kind::Feedback && !waiting();
}

/// The next channel in turn from which an element may be taken; one with dealt or restored elements, if there is any; or else one
/// that is behind it in event time, though not for ever.
std::optional<std::uint32_t> InputGate::choose(const Accepts& accepts) {
  constexpr std::uint32_t kMostYields = 15;  // elements: evens out sources of which one is as many times as dense
  const auto count = static_cast<std::uint32_t>(channels_.size());
  for (std::uint32_t index = 0; dealt_left_ > 0 && index < count; ++index) {
    if (channels_[index].dealt > 0 && ready(channels_[index], accepts)) return index;
  }
  std::optional<std::uint32_t> next;
  std::optional<std::uint32_t> behind;
  for (std::uint32_t tried = 0; tried < count; ++tried) {
    const std::uint32_t index = (turn_ + tried) % count;
    const Channel& channel = channels_[index];
    if (!ready(channel, accepts)) continue;
    if (channel.restored > 0) return turn_ = index;
    // What is no batch costs nothing, and there may be one on every channel: not the time to compare them all.
    if (!next && restored_left_ == 0 && !is_batch(channel.queue.front())) return turn_ = index;
    if (!next) next = index;
    else if (is_behind(channel, channels_[behind.value_or(*next)])) behind = index;
    if (restored_left_ == 0 && yields_ == kMostYields) break;
  }
  if (!next) return {};
  turn_ = *next;
  const bool yields = behind && yields_ < kMostYields;
  yields_ = yields ? yields_ + 1 : 0;
  return yields ? behind : next;
}

/// Whether a channel holds event time back compared with another one. One without watermarks holds back nothing that its
/// turn would hasten.
bool InputGate::is_behind(const Channel& channel, const Channel& other) {
  return channel.watermark < other.watermark && channel.watermark > EventTime::min();
}

std::optional<GateEvent> InputGate::take(std::uint32_t index) {
  Channel& channel = channels_[index];
  Element element = std::move(channel.queue.front());
  channel.queue.pop_front();
  taken_ = {index, channel.restored > 0, channel.dealt > 0};
  if (taken_.restored) {
    --channel.restored;
    --restored_left_;
  }
  if (taken_.dealt) {
    --channel.dealt;
    --dealt_left_;
  }
  if (is_batch(element)) {
    --channel.queued_batches;
    if (channel.spec.kind == InputChannel::Kind::Feedback) --feedback_batches_;
    if (yields_ == 0) turn_ = (index + 1) % static_cast<std::uint32_t>(channels_.size());
    GateEvent event;
    event.kind = GateEvent::Kind::Batch;
    event.channel = index;
    event.input = channel.spec.input;
    event.batch = take_batch(element);
    return event;
  }
  if (const auto* watermark = std::get_if<Watermark>(&element)) {
    channel.idle = false;
    channel.others.reset();
    channel.listing = watermark->listing;
    if (watermark->time == EventTime::max()) channel.at_end_of_time = true;
    else channel.watermark = channel.may_fall ? watermark->time : std::max(channel.watermark, watermark->time);
    const bool was_idle = std::exchange(idle_reported_, false);
    auto event = update_watermark();
    if (event) event->read_ns = watermark->read_ns;
    if (event || !was_idle) return event;
    event.emplace();
    event->kind = GateEvent::Kind::Watermark;
    event->time = may_fall_ ? joint_ : EventTime::min();
    return event;
  }
  if (const auto* idle = std::get_if<Idle>(&element)) return become_idle(channel, *idle);
  if (const auto* barrier = std::get_if<Barrier>(&element)) return reach(index, *barrier);
  if (const auto* probe = std::get_if<Probe>(&element)) {
    channel.probes.push_back(*probe);
    return report_probe();
  }
  return end(index);
}

std::optional<GateEvent> InputGate::become_idle(Channel& channel, const Idle& idle) {
  const bool is_news = channel.spec.one_to_one && idle.listing != channel.idle_listing;
  channel.idle = true;
  channel.idle_listing = idle.listing;
  if (idle.listing.exists()) follow_others(channel);
  std::optional<GateEvent> event = update_watermark();
  if (!event && is_news && idle_reported_) event.emplace().kind = GateEvent::Kind::Idle;
  return event;
}

/// The next listing of another task makes an idle channel active again. It then holds the watermark where the others are now. Otherwise
/// tasks that list in turns might never all be up to date at the same moment. A combiner reports the oldest listing of its senders, which
/// may never be up to date, so its channel moves to where the others were before that listing.
void InputGate::follow_others(Channel& channel) {
  if (channel.others && channel.idle_listing.time > channel.others->listing.time) {
    channel.watermark = std::max(channel.watermark, channel.others->time);
    channel.others.reset();
  }
  Watermark others{EventTime::max()};
  const auto group = channel.spec.shuffled_group;
  for (const Channel& other : channels_) {
    others.listing.time = std::max(others.listing.time, other.listing.time);
    if (group && other.spec.shuffled_group != group) continue;  // another branch may be ahead of this one's records
    if (other.spec.keeps_time() && !other.idle && !other.at_end_of_time) others.time = std::min(others.time, other.watermark);
  }
  if (others.time == EventTime::max()) return;
  if (is_idle(channel)) channel.watermark = std::max(channel.watermark, others.time);
  else if (channel.may_fall && !channel.others) channel.others = others;
}

Listing InputGate::listing() const {
  Listing newest;
  for (const Channel& channel : channels_) {
    if (!channel.spec.one_to_one || !channel.listing.exists()) continue;
    if (!newest.exists() || channel.listing.time > newest.time) newest = channel.listing;
  }
  return newest;
}

/// A task without growing files covers by its names alone, so it must not stand for one that has found the same names and has such files.
Listing InputGate::idle_listing() const {
  const auto counts = [](const Channel& one) { return one.spec.one_to_one && one.idle && !one.ended && one.idle_listing.exists(); };
  Listing oldest;
  for (const Channel& channel : channels_) {
    if (!counts(channel) || (oldest.exists() && channel.idle_listing.time >= oldest.time)) continue;
    const std::uint32_t growing = with_growing_files(channel.idle_listing.fingerprint);
    const auto may_grow = [&](const Channel& other) { return counts(other) && other.idle_listing.fingerprint == growing; };
    if (may_grow(channel) || std::ranges::none_of(channels_, may_grow)) oldest = channel.idle_listing;
  }
  return oldest;
}

std::optional<GateEvent> InputGate::end(std::uint32_t index) {
  Channel& channel = channels_[index];
  channel.ended = true;
  if (channel.spec.kind == InputChannel::Kind::Feedback) return std::nullopt;
  --open_;
  more_due_ = true;
  GateEvent event;
  event.kind = GateEvent::Kind::InputEnded;
  event.input = channel.spec.input;
  event.time = EventTime::max();
  for (const Channel& other : channels_) {
    if (other.spec.input != channel.spec.input || other.spec.kind == InputChannel::Kind::Feedback) continue;
    if (!other.ended) return report_due();
    if (!other.at_end_of_time) event.time = std::min(event.time, other.watermark);
  }
  return event;
}

/// A channel that has ended no longer holds back barriers, watermarks and probes.
std::optional<GateEvent> InputGate::report_due() {
  if (auto event = report_if_aligned()) return event;
  if (!more_due_) return std::nullopt;
  if (auto event = update_watermark()) return event;
  if (auto event = report_probe()) return event;
  more_due_ = false;
  return std::nullopt;
}

/// At a loop's head probes come on the channels that close it; inside, on all channels that have not ended.
std::optional<GateEvent> InputGate::report_probe() {
  GateEvent event;
  event.kind = GateEvent::Kind::Probe;
  event.probe.disturbed = false;
  bool any = false;
  for (const Channel& channel : channels_) {
    if (has_feedback_ && channel.spec.kind != InputChannel::Kind::Feedback) continue;
    if (channel.probes.empty() && !channel.ended) return std::nullopt;
    if (channel.probes.empty()) continue;
    any = true;
    event.probe.disturbed |= channel.probes.front().disturbed;
  }
  if (!any) return std::nullopt;
  for (Channel& channel : channels_) {
    if (!channel.probes.empty()) channel.probes.pop_front();
  }
  return event;
}

std::optional<GateEvent> InputGate::reach(std::uint32_t index, const Barrier& barrier) {
  Channel& channel = channels_[index];
  channel.reached = std::max(channel.reached, barrier.checkpoint);
  if (barrier.checkpoint <= reported_) return std::nullopt;  // of a checkpoint that was given up or overtaken
  if (!alignment_ || alignment_->checkpoint < barrier.checkpoint) {
    alignment_ = barrier;
    aligned_ = 0;
  }
  if (alignment_->checkpoint == barrier.checkpoint && !barrier.consistent) alignment_->consistent = false;
  return report_if_aligned();
}

std::optional<GateEvent> InputGate::report_if_aligned() {
  if (!alignment_) return std::nullopt;
  for (; aligned_ < channels_.size(); ++aligned_) {
    const Channel& channel = channels_[aligned_];
    if (channel.spec.kind == InputChannel::Kind::Feedback || channel.ended) continue;
    if (channel.reached < alignment_->checkpoint) return std::nullopt;
  }
  GateEvent event;
  event.kind = GateEvent::Kind::Barrier;
  event.barrier = *alignment_;
  complete(event.barrier);
  return event;
}

std::optional<Barrier> InputGate::waiting() const {
  if (alignment_) return alignment_;
  const Barrier* found = nullptr;
  for (const Channel& channel : channels_) {
    for (const Element& element : channel.queue) {
      const auto* barrier = std::get_if<Barrier>(&element);
      if (barrier != nullptr && barrier->checkpoint > reported_ && (!found || found->checkpoint < barrier->checkpoint)) {
        found = barrier;
      }
    }
  }
  return found ? std::optional<Barrier>(*found) : std::nullopt;
}

std::optional<Barrier> InputGate::overtake() {
  auto barrier = waiting();
  if (!barrier || (barrier->exact() && barrier->mode != Barrier::Mode::Switching)) return std::nullopt;
  if (!std::ranges::all_of(channels_, [&](const Channel& channel) { return may_pass(channel, *barrier); })) return std::nullopt;
  if (barrier->mode != Barrier::Mode::Switching) barrier->mode = Barrier::Mode::Overtaking;
  for (std::uint32_t index = 0; index < channels_.size(); ++index) {
    Channel& channel = channels_[index];
    if (channel.spec.kind != InputChannel::Kind::Feedback && !channel.ended && channel.reached < barrier->checkpoint) {
      start_recording(channel, index, barrier->checkpoint);
    }
  }
  complete(*barrier);
  return barrier;
}

bool InputGate::may_pass(const Channel& channel, const Barrier& barrier) {
  if (channel.spec.kind == InputChannel::Kind::Feedback || channel.ended || channel.reached >= barrier.checkpoint) return true;
  if (barrier.mode != Barrier::Mode::Switching) return !channel.spec.copies();
  for (const Element& element : channel.queue) {
    const auto* queued = std::get_if<Barrier>(&element);
    if ((queued != nullptr && queued->checkpoint == barrier.checkpoint) || std::holds_alternative<End>(element)) return true;
    if (is_batch(element) && !channel.spec.dealable) return false;
  }
  return false;
}

void InputGate::expect(const Barrier& barrier) {
  if (barrier.checkpoint <= reported_ || waiting()) return;
  const auto brings_none = [](const Channel& channel) {
    const bool ends = channel.ended || (!channel.queue.empty() && std::holds_alternative<End>(channel.queue.back()));
    return ends || channel.spec.kind == InputChannel::Kind::Feedback;
  };
  if (!std::ranges::all_of(channels_, brings_none)) return;
  alignment_ = barrier;
  aligned_ = 0;
}

bool InputGate::must_drain() const {
  return std::ranges::any_of(channels_, [](const Channel& channel) { return !channel.spec.dealable && channel.queued_batches > 0; });
}

/// Records what is queued before the barrier, and what will arrive before it.
void InputGate::start_recording(Channel& channel, std::uint32_t index, CheckpointId checkpoint) {
  for (auto element = channel.queue.begin(); element != channel.queue.end(); ++element) {
    const auto* barrier = std::get_if<Barrier>(&*element);
    if (barrier != nullptr && barrier->checkpoint == checkpoint) {
      channel.queue.erase(element);
      channel.reached = checkpoint;
      return;
    }
    if (std::holds_alternative<End>(*element)) return;
    const bool dealt = static_cast<std::size_t>(element - channel.queue.begin()) < channel.dealt;
    if (barrier == nullptr) recorder_(index, *element, dealt ? Age::Dealt : Age::Ordinary);
  }
  if (channel.recording == 0) ++recording_left_;  // otherwise a checkpoint that was given up is being recorded
  channel.recording = checkpoint;
}

/// The barrier is reported: unblock, and let feedback channels be recorded from here on.
void InputGate::complete(const Barrier& barrier) {
  alignment_.reset();
  reported_ = barrier.checkpoint;
  for (std::uint32_t index = 0; index < channels_.size(); ++index) {
    Channel& channel = channels_[index];
    if (channel.spec.kind == InputChannel::Kind::Feedback && !channel.ended && channel.reached < barrier.checkpoint) {
      start_recording(channel, index, barrier.checkpoint);
    }
  }
}

void InputGate::stop_recording(Channel& channel) {
  channel.recording = 0;
  --recording_left_;
}

void InputGate::abandon(CheckpointId checkpoint) {
  if (alignment_ && alignment_->checkpoint <= checkpoint) alignment_.reset();
  reported_ = std::max(reported_, checkpoint);
  for (Channel& channel : channels_) {
    if (channel.recording != 0 && channel.recording <= checkpoint) stop_recording(channel);
  }
}

/// One on which a watermark has come is back, also before that is taken.
bool InputGate::is_idle(const Channel& channel) const {
  if (!channel.idle || channel.ended || channel.at_end_of_time) return false;
  if (std::any_of(channel.queue.begin(), channel.queue.end(), ends_idleness)) return false;
  const auto is_covered = [&](const Channel& other) { return channel.idle_listing.covers(other.listing); };
  return !channel.idle_listing.exists() || std::ranges::all_of(channels_, is_covered);
}

std::optional<std::pair<std::uint32_t, EventTime>> InputGate::holding() const {
  // An idle channel counts all the same when one of those that it is idle with does not.
  std::vector<std::uint32_t> awake;
  std::set<std::uint32_t> counted_branches;  // direct branches that already take part in the minimum, by shuffled group
  if (std::ranges::any_of(channels_, [this](const Channel& channel) { return is_idle(channel); })) {
    for (const Channel& channel : channels_) {
      if (!channel.spec.together || is_idle(channel)) continue;
      if (awake.empty() || awake.back() != *channel.spec.together) awake.push_back(*channel.spec.together);
      const auto group = channel.spec.shuffled_group;
      if (group && !channel.at_end_of_time && counted_branches.insert(*group).second) awake.push_back(*group);
    }
  }
  const auto is_awake = [&](std::optional<std::uint32_t> group) { return group && std::ranges::find(awake, *group) != awake.end(); };
  std::optional<std::pair<std::uint32_t, EventTime>> lowest;
  for (std::uint32_t index = 0; index < channels_.size(); ++index) {
    const Channel& channel = channels_[index];
    if (!channel.spec.keeps_time()) continue;
    if (channel.at_end_of_time) continue;
    EventTime watermark = channel.watermark;
    if (is_idle(channel) && !is_awake(channel.spec.together)) {
      const auto group = channel.spec.shuffled_group;
      if (!group || !is_awake(group) || !counted_branches.insert(*group).second) continue;
      watermark = idle_branch_watermark(channels_, *group);
    }
    // Of equals the last, since watermarks mostly come in turn: then it holds until all have come.
    if (!lowest || watermark <= lowest->second) lowest = {index, watermark};
  }
  return lowest;
}

/// Whether what held the joint watermark still does, so that no other channel needs to be looked at. With many channels, whose watermarks
/// come one by one, that is so for most.
bool InputGate::still_held() const {
  if (holder_ >= channels_.size()) return false;
  const Channel& channel = channels_[holder_];
  return channel.spec.keeps_time() && !channel.idle && !channel.at_end_of_time && !channel.ended && channel.watermark <= joint_;
}

std::optional<GateEvent> InputGate::update_watermark() {
  if (!may_fall_ && still_held()) return std::nullopt;
  const auto lowest = holding();
  if (lowest) holder_ = lowest->first;
  GateEvent event;
  event.kind = GateEvent::Kind::Watermark;
  event.time = lowest ? lowest->second : EventTime::min();
  if (!lowest) {
    more_due_ = true;
    bool all_at_end = true;
    // Channels that are idle together come to the same watermark. One that is behind has yet to wake, and to send its results.
    std::map<std::uint32_t, EventTime> groups;
    std::set<std::uint32_t> direct_branches;  // by shuffled group
    for (const Channel& channel : channels_) {
      if (!channel.spec.keeps_time()) continue;
      all_at_end &= channel.at_end_of_time;
      if (const auto group = channel.spec.shuffled_group) {
        direct_branches.insert(*group);
      } else if (channel.spec.together && !channel.at_end_of_time) {
        EventTime& least = groups.try_emplace(*channel.spec.together, channel.watermark).first->second;
        least = std::min(least, channel.watermark);
      } else {
        event.time = std::max(event.time, channel.watermark);
      }
    }
    for (const std::uint32_t group : direct_branches) {
      EventTime& least = groups.try_emplace(group, EventTime::max()).first->second;
      least = std::min(least, idle_branch_watermark(channels_, group));
    }
    for (const auto& [group, least] : groups) event.time = std::max(event.time, least);
    if (event.time <= joint_ && all_at_end) {
      event.time = EventTime::max();
    } else if (event.time <= joint_ && !std::exchange(idle_reported_, true)) {
      event.kind = GateEvent::Kind::Idle;
      return event;
    }
  }
  if (may_fall_ && lowest ? event.time == joint_ : event.time <= joint_) return std::nullopt;
  joint_ = event.time;
  return event;
}

}  // namespace weir
