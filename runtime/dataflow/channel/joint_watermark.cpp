#include <weir/dataflow/joint_watermark.hpp>

#include <algorithm>
#include <map>
#include <set>

#include <weir/dataflow/growing_files.hpp>

namespace weir {

JointWatermark::JointWatermark(const std::vector<InputChannel>& channels) : channels_(channels.size()) {
  for (std::size_t index = 0; index < channels.size(); ++index) channels_[index].spec = channels[index];
}

void JointWatermark::continue_from(const JointWatermark& before) {
  joint_ = before.joint_;
  idle_reported_ = before.idle_reported_;
}

std::optional<GateEvent> JointWatermark::on_watermark(std::uint32_t index, const Watermark& watermark) {
  Channel& channel = channels_[index];
  channel.idle = false;
  channel.others.reset();
  channel.listing = watermark.listing;
  if (watermark.time == EventTime::max()) channel.at_end_of_time = true;
  else channel.watermark = channel.may_fall ? watermark.time : std::max(channel.watermark, watermark.time);
  const bool was_idle = std::exchange(idle_reported_, false);
  auto event = update();
  if (event) event->read_ns = watermark.read_ns;
  if (event || !was_idle) return event;
  event.emplace();
  event->kind = GateEvent::Kind::Watermark;
  event->time = may_fall_ ? joint_ : EventTime::min();
  return event;
}

void JointWatermark::on_end(std::uint32_t index) {
  channels_[index].ended = true;
  more_due_ |= channels_[index].spec.kind != InputChannel::Kind::Feedback;
}

std::optional<GateEvent> JointWatermark::report_due() {
  if (!more_due_) return std::nullopt;
  auto event = update();
  more_due_ = event.has_value();
  return event;
}

std::optional<GateEvent> JointWatermark::on_idle(std::uint32_t index, const Idle& idle) {
  Channel& channel = channels_[index];
  const bool is_news = channel.spec.one_to_one && idle.listing != channel.idle_listing;
  channel.idle = true;
  channel.idle_listing = idle.listing;
  if (idle.listing.exists()) follow_others(channel);
  std::optional<GateEvent> event = update();
  if (!event && is_news && idle_reported_) event.emplace().kind = GateEvent::Kind::Idle;
  return event;
}

/// The next listing of another task makes an idle channel active again. It then holds the watermark where the others are now. Otherwise
/// tasks that list in turns might never all be up to date at the same moment. A combiner reports the oldest listing of its senders, which
/// may never be up to date, so its channel moves to where the others were before that listing.
void JointWatermark::follow_others(Channel& channel) {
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

Listing JointWatermark::listing() const {
  Listing newest;
  for (const Channel& channel : channels_) {
    if (!channel.spec.one_to_one || !channel.listing.exists()) continue;
    if (!newest.exists() || channel.listing.time > newest.time) newest = channel.listing;
  }
  return newest;
}

/// A task without growing files covers by its names alone, so it must not stand for one that has found the same names and has such files.
Listing JointWatermark::idle_listing() const {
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

/// Returns the watermark of a direct branch without active channels, which is that of its most advanced sending task.
EventTime JointWatermark::idle_branch_watermark(std::uint32_t group) const {
  std::map<std::optional<std::uint32_t>, EventTime> senders;
  for (const Channel& channel : channels_) {
    if (channel.spec.shuffled_group != group) continue;
    EventTime& least = senders.try_emplace(channel.spec.together, channel.watermark).first->second;
    least = std::min(least, channel.watermark);
  }
  EventTime greatest = EventTime::min();
  for (const auto& [sender, least] : senders) greatest = std::max(greatest, least);
  return greatest;
}

bool JointWatermark::is_idle(const Channel& channel) const {
  if (!channel.idle || channel.ended || channel.at_end_of_time || channel.queued_watermarks > 0) return false;
  const auto is_covered = [&](const Channel& other) { return channel.idle_listing.covers(other.listing); };
  return !channel.idle_listing.exists() || std::ranges::all_of(channels_, is_covered);
}

std::optional<std::pair<std::uint32_t, EventTime>> JointWatermark::holding() const {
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
      watermark = idle_branch_watermark(*group);
    }
    // Of equals the last, since watermarks mostly come in turn: then it holds until all have come.
    if (!lowest || watermark <= lowest->second) lowest = {index, watermark};
  }
  return lowest;
}

/// A fast path for many channels: while the channel that held the joint watermark still does, no other needs to be examined.
bool JointWatermark::still_held() const {
  if (holder_ >= channels_.size()) return false;
  const Channel& channel = channels_[holder_];
  return channel.spec.keeps_time() && !channel.idle && !channel.at_end_of_time && !channel.ended && channel.watermark <= joint_;
}

/// Returns the joint watermark for the case that no channel is active.
EventTime JointWatermark::greatest_inactive() const {
  EventTime greatest = EventTime::min();
  // Channels that are idle together come to the same watermark. One that is behind has yet to wake, and to send its results.
  std::map<std::uint32_t, EventTime> groups;
  std::set<std::uint32_t> direct_branches;  // by shuffled group
  for (const Channel& channel : channels_) {
    if (!channel.spec.keeps_time()) continue;
    if (const auto group = channel.spec.shuffled_group) {
      direct_branches.insert(*group);
    } else if (channel.spec.together && !channel.at_end_of_time) {
      EventTime& least = groups.try_emplace(*channel.spec.together, channel.watermark).first->second;
      least = std::min(least, channel.watermark);
    } else {
      greatest = std::max(greatest, channel.watermark);
    }
  }
  for (const std::uint32_t group : direct_branches) {
    EventTime& least = groups.try_emplace(group, EventTime::max()).first->second;
    least = std::min(least, idle_branch_watermark(group));
  }
  for (const auto& [group, least] : groups) greatest = std::max(greatest, least);
  return greatest;
}

std::optional<GateEvent> JointWatermark::update() {
  if (!may_fall_ && still_held()) return std::nullopt;
  const auto lowest = holding();
  if (lowest) holder_ = lowest->first;
  GateEvent event;
  event.kind = GateEvent::Kind::Watermark;
  event.time = lowest ? lowest->second : EventTime::min();
  if (!lowest) {
    more_due_ = true;
    event.time = greatest_inactive();
    const bool all_at_end = std::ranges::all_of(channels_, [](const Channel& one) { return !one.spec.keeps_time() || one.at_end_of_time; });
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
