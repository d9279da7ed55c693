#include <weir/dataflow/output_edge.hpp>

#include <algorithm>
#include <cmath>
#include <numeric>
#include <ranges>
#include <utility>

#include <weir/dataflow/routed_batch.hpp>

namespace weir {
namespace {

constexpr std::uint32_t kRoundTheLoop = 64;     // records of a batch on a channel that closes a loop, whose receiver grants nothing
constexpr std::uint64_t kGrantRemembered = 64;  // batches that the task makes; a receiver that gets its share grants far more often
constexpr std::size_t kKeysLookedAt = 8192;     // for each request: about a tenth of a millisecond

}  // namespace

OutputEdge::OutputEdge(std::unique_ptr<Partitioner> partitioner, std::uint32_t channels, const CreditOptions& options, Send send)
    : partitioner_(std::move(partitioner)), most_records_(options.batch_records), receivers_(channels), send_(std::move(send)) {
  channels_.resize(channels);
  for (Channel& channel : channels_) {
    channel.credit = options.initial_window();
    channel.cut_above = channel.batch_records = options.initial_batch();
    if (options.window != kUnlimitedWindow) continue;
    channel.batch_records = std::min(kRoundTheLoop, most_records_);
    channel.cut_above = SIZE_MAX;
    channel.counts_until = UINT64_MAX;
  }
}

void OutputEdge::route_for(std::uint32_t receivers) {
  receivers_ = receivers;
  send_ = [this, send = std::move(send_)](std::uint32_t channel, Element element) {
    if (!is_batch(element)) return send(channel, std::move(element));
    auto routed = std::make_unique<RoutedBatch>();
    routed->records = take_batch(element);
    if (const auto receiver = partitioner_->whole(receivers_)) routed->targets.assign(routed->records->size(), *receiver);
    else partitioner_->route(*routed->records, receivers_, routed->targets);
    send(channel, BatchPtr(std::move(routed)));
  };
}

void OutputEdge::accept(BatchPtr batch) {
  if (batch->size() == 0) return;
  if (std::exchange(split_watermark_, batch->origin.watermark) != batch->origin.watermark) flush_all();
  const std::uint32_t count = channels();
  if (count != receivers_) return collect(0, std::move(batch));
  if (partitioner_->broadcasts()) {
    for (std::uint32_t index = 0; index + 1 < count; ++index) collect(index, batch->type().copy(*batch));
    collect(count - 1, std::move(batch));
    return;
  }
  spent_.hold(*batch);
  if (const auto channel = partitioner_->whole(count)) {
    if (keys_wanted_ > 0) look_at_keys(*batch);
    collect(*channel, std::move(batch));
    return;
  }
  targets_.clear();
  partitioner_->route(*batch, count, targets_);
  divide(std::move(batch), targets_);
}

std::uint32_t OutputEdge::divide(BatchPtr batch, std::vector<std::uint32_t>& targets) {
  if (std::exchange(split_watermark_, batch->origin.watermark) != batch->origin.watermark) flush_all();
  if (std::equal(targets.begin() + 1, targets.end(), targets.begin())) {  // all to one: the batch stays whole
    collect(targets.front(), std::move(batch));
    return channels_[targets.front()].batch_records;
  }
  choose_parts(targets);
  scattered_.clear();
  for (const std::uint32_t index : scattered_to_) scattered_.push_back(std::move(channels_[index].partial));
  const RecordType& type = batch->type();
  type.scatter(*batch, targets, scattered_);
  // From a quarter of a batch on, a part shares its records (Records::deal). It leaves at once: to join it with others would move them.
  const std::size_t enough = type.picked ? 4 : 1;
  double records = 0;
  double batches = 0;
  for (std::size_t part = 0; part < scattered_.size(); ++part) {
    if (scattered_[part]->size() == 0) continue;
    Channel& channel = channels_[scattered_to_[part]];
    channel.partial = std::move(scattered_[part]);
    records += static_cast<double>(channel.partial->size());
    batches += static_cast<double>(channel.partial->size()) / std::max(1U, channel.batch_records);
    if (channel.partial->size() * enough >= channel.batch_records) flush(scattered_to_[part]);
  }
  return static_cast<std::uint32_t>(std::lround(records / batches));
}

/// A small batch gets parts only for the channels that it has records for, and its targets become the numbers of these parts.
void OutputEdge::choose_parts(std::vector<std::uint32_t>& targets) {
  if (targets.size() >= channels_.size()) {
    scattered_to_.resize(channels_.size());
    return std::iota(scattered_to_.begin(), scattered_to_.end(), 0);
  }
  scattered_to_ = targets;
  std::ranges::sort(scattered_to_);
  scattered_to_.erase(std::ranges::unique(scattered_to_).begin(), scattered_to_.end());
  for (std::uint32_t& target : targets)
    target = static_cast<std::uint32_t>(std::ranges::lower_bound(scattered_to_, target) - scattered_to_.begin());
}

void OutputEdge::want_keys() {
  if (receivers_ == 1 && dynamic_cast<GroupPartitioner*>(partitioner_.get()) != nullptr) keys_wanted_ = kKeysLookedAt;
}

void OutputEdge::look_at_keys(const AnyBatch& batch) {
  keys_wanted_ -= std::min(keys_wanted_, batch.size());
  targets_.clear();
  partitioner_->route(batch, 1, targets_);
}

void OutputEdge::collect(std::uint32_t index, BatchPtr batch) {
  Channel& channel = channels_[index];
  if (!channel.partial) {
    channel.partial = std::move(batch);
  } else if (channel.partial->size() == 0 || batch->size() * 2 >= channel.batch_records ||
             channel.partial->origin.split_number != batch->origin.split_number) {
    flush(index);
    channel.partial = std::move(batch);
  } else {
    batch->type().append(*batch, *channel.partial);
  }
  if (channel.partial->size() * 2 >= channel.batch_records) flush(index);
}

void OutputEdge::flush(std::uint32_t index) {
  Channel& channel = channels_[index];
  if (!channel.partial || channel.partial->size() == 0) return;
  push(index, std::move(channel.partial));
}

void OutputEdge::flush_all() {
  for (std::uint32_t index = 0; index < channels_.size(); ++index) flush(index);
}

void OutputEdge::flush() {
  spent_.free_spent();
  for (std::uint32_t index = 0; index < channels_.size(); ++index) {
    if (channels_[index].credit > 0) flush(index);
  }
}

void OutputEdge::push(std::uint32_t index, Element element) {
  Channel& channel = channels_[index];
  if (channel.waiting.empty()) {
    if (!is_batch(element)) {
      note_barrier(index, element);
      send_(index, std::move(element));
      return;
    }
    if (channel.credit > 0 && std::get<BatchPtr>(element)->size() <= channel.cut_above) {
      --channel.credit;
      send_(index, std::move(element));
      return;
    }
    ++waiting_;
    channel.waiting.push_back(std::move(element));
    return drain(index);
  }
  if (replaces(element, channel.waiting.back())) channel.waiting.pop_back();
  channel.waiting.push_back(std::move(element));
}

void OutputEdge::note_barrier(std::uint32_t index, const Element& element) {
  if (const auto* barrier = std::get_if<Barrier>(&element)) channels_[index].last_barrier = barrier->checkpoint;
}

void OutputEdge::drain(std::uint32_t index) {
  Channel& channel = channels_[index];
  if (channel.waiting.empty()) return;
  while (!channel.waiting.empty()) {
    if (is_batch(channel.waiting.front())) {
      if (channel.credit == 0) return;
      cut_front(channel);
      --channel.credit;
    }
    note_barrier(index, channel.waiting.front());
    send_(index, std::move(channel.waiting.front()));
    channel.waiting.pop_front();
  }
  --waiting_;
}

/// Only when it leaves, since the receiver may want another size by then.
void OutputEdge::cut_front(Channel& channel) {
  if (std::get<BatchPtr>(channel.waiting.front())->size() <= channel.cut_above) return;
  std::vector<BatchPtr> parts = in_growing_parts(take_batch(channel.waiting.front()), channel.batch_records);
  channel.waiting.pop_front();
  for (BatchPtr& part : std::views::reverse(parts)) channel.waiting.push_front(std::move(part));
}

void OutputEdge::overdraw() {
  for (std::uint32_t index = 0; index < channels_.size(); ++index) {
    for (Element& element : std::exchange(channels_[index].waiting, {})) {
      const std::uint32_t cost = is_batch(element) ? 1 : 0;
      channels_[index].debt += cost;
      debt_ += cost;
      note_barrier(index, element);
      send_(index, std::move(element));
    }
  }
  waiting_ = 0;
}

void OutputEdge::grant(std::uint32_t index, const Grant& grant) {
  Channel& channel = channels_[index];
  const std::uint32_t repaid = std::min(channel.debt, grant.credits);
  channel.debt -= repaid;
  debt_ -= repaid;
  channel.credit += grant.credits - repaid;
  channel.batch_records = grant.batch_records;
  channel.cut_above = grant.batch_records < most_records_ ? 2 * std::size_t{grant.batch_records} - 1 : SIZE_MAX;
  channel.counts_until = answers_ + kGrantRemembered;
  drain(index);
}

void OutputEdge::overtake(const Barrier& barrier, const Recorder& recorder) {
  if (channels() != receivers_) {
    flush_all();
    overdraw();
  }
  for (std::uint32_t index = 0; index < channels_.size(); ++index) {
    if (holds(index, barrier.checkpoint)) {
      overtake_waiting(index, barrier, recorder);
    } else if (!sent(index, barrier.checkpoint)) {
      overtake_all(index, barrier, recorder);
    }
  }
}

/// The barrier waits in the queue: record what is before it and send it now.
void OutputEdge::overtake_waiting(std::uint32_t index, const Barrier& barrier, const Recorder& recorder) {
  auto& waiting = channels_[index].waiting;
  for (auto element = waiting.begin(); element != waiting.end(); ++element) {
    const auto* queued = std::get_if<Barrier>(&*element);
    if (queued == nullptr) {
      recorder(index, *element);
    } else if (queued->checkpoint == barrier.checkpoint) {
      waiting.erase(element);
      break;
    }
  }
  send_barrier(index, barrier);
}

void OutputEdge::overtake_all(std::uint32_t index, const Barrier& barrier, const Recorder& recorder) {
  Channel& channel = channels_[index];
  for (const Element& element : channel.waiting) {
    // A barrier among them belongs to a checkpoint that was given up for this one.
    if (!std::holds_alternative<Barrier>(element)) recorder(index, element);
  }
  if (channel.partial && channel.partial->size() > 0) {
    Element partial = std::move(channel.partial);
    recorder(index, partial);
    channel.partial = std::move(std::get<BatchPtr>(partial));
  }
  send_barrier(index, barrier);
}

void OutputEdge::send_barrier(std::uint32_t index, const Barrier& barrier) {
  channels_[index].last_barrier = barrier.checkpoint;
  send_(index, barrier);
}

bool OutputEdge::holds(std::uint32_t index, CheckpointId checkpoint) const {
  for (const Element& element : channels_[index].waiting) {
    const auto* barrier = std::get_if<Barrier>(&element);
    if (barrier != nullptr && barrier->checkpoint == checkpoint) return true;
  }
  return false;
}

bool OutputEdge::holds(CheckpointId checkpoint) const {
  for (std::uint32_t index = 0; index < channels_.size(); ++index) {
    if (holds(index, checkpoint)) return true;
  }
  return false;
}

std::uint32_t OutputEdge::most_blocked() const {
  const auto most = std::ranges::max_element(channels_, {}, [](const Channel& channel) { return channel.waiting.size() + channel.debt; });
  return static_cast<std::uint32_t>(most - channels_.begin());
}

bool OutputEdge::partial() const {
  return std::any_of(channels_.begin(), channels_.end(),
                     [](const Channel& channel) { return channel.partial && channel.partial->size() > 0; });
}

std::size_t OutputEdge::batch_records() {
  std::uint32_t smallest = most_records_;
  for (const Channel& channel : channels_) {
    if (answers_ < channel.counts_until || channels() != receivers_) smallest = std::min(smallest, channel.batch_records);
  }
  ++answers_;
  return smallest;
}

}  // namespace weir
