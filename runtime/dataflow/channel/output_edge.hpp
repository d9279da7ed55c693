// The sending end of one edge of the graph: distributes batches to the channels, joins small ones, and sends
// only what it has credit for (I1). What has no credit waits here; while anything waits, the task does not take
// new input, so that pressure reaches the source.
//
// Order on a channel is kept: a watermark or a barrier first flushes the records before it. An overtaking barrier
// passes what waits, and what it passed is recorded as the channel's state.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include <weir/base/fifo.hpp>
#include <weir/dataflow/credit.hpp>
#include <weir/dataflow/element.hpp>
#include <weir/dataflow/partitioner.hpp>
#include <weir/dataflow/spent_records.hpp>

namespace weir {

class OutputEdge {
 public:
  using Send = std::function<void(std::uint32_t channel, Element)>;
  using Recorder = std::function<void(std::uint32_t channel, const Element&)>;

  OutputEdge(std::unique_ptr<Partitioner> partitioner, std::uint32_t channels, const CreditOptions& options, Send send);

  /// The only channel leads to a combiner with so many receivers, and carries routed batches (routed_batch.hpp). A barrier overtakes none of
  /// them, but takes them along without credit.
  void route_for(std::uint32_t receivers);

  void accept(BatchPtr batch);
  /// Accepts records whose channels are known, and overwrites `targets`. Returns the mean batch size that their receivers want.
  std::uint32_t divide(BatchPtr batch, std::vector<std::uint32_t>& targets);
  /// To every channel, behind what is there. Not for overtaking barriers.
  void broadcast(const Watermark& watermark) { broadcast_control(watermark); }
  void broadcast(const Idle& idle) { broadcast_control(idle); }
  void broadcast(const Barrier& barrier) { broadcast_control(barrier); }
  void broadcast(const Probe& probe) { broadcast_control(probe); }
  void broadcast(const End& end) { broadcast_control(end); }
  /// To every channel that it has not left on yet, at once; `recorder` gets what it passes. Not for edges that
  /// broadcast: their receivers never lag behind a barrier by different records.
  void overtake(const Barrier& barrier, const Recorder& recorder);
  /// Whether the checkpoint's barrier still waits for credit on some channel.
  bool holds(CheckpointId checkpoint) const;
  bool broadcasts() const { return partitioner_->broadcasts(); }
  std::vector<std::uint32_t> take_loads() { return receivers_ == 1 ? std::vector<std::uint32_t>() : partitioner_->take_loads(); }
  /// Keys that all go to one receiver are not looked at, unless somebody wants to know them: then those of the next few batches are.
  void want_keys();
  std::optional<FrequentKey> frequent_key() const { return partitioner_->frequent_key(); }

  void grant(std::uint32_t channel, const Grant& grant);
  /// Sends partial batches, as far as there is credit.
  void flush();
  /// The same, and those without credit wait for it.
  void flush_all();

  /// Sends all that waits, without credit. Later grants repay the debt first.
  void overdraw();
  /// Whether something waits for credit, or has left without.
  bool blocked() const { return waiting_ > 0 || debt_ > 0; }
  /// The channel on which most waits.
  std::uint32_t most_blocked() const;
  /// Whether a partial batch is being collected.
  bool partial() const;
  /// The largest batch that all receivers want which have said so of late: one that gets little or nothing holds back no other.
  std::size_t batch_records();
  std::uint32_t channels() const { return static_cast<std::uint32_t>(channels_.size()); }
  std::uint32_t credit(std::uint32_t channel) const { return channels_[channel].credit; }

 private:
  struct Channel {
    std::uint32_t credit = 0;
    std::uint32_t debt = 0;
    std::uint32_t batch_records = 0;
    std::size_t cut_above = 0;       // records; a larger batch leaves in parts
    std::uint64_t counts_until = 0;  // the answer of batch_records() from which on its size is left out
    CheckpointId last_barrier = 0;  // sent
    Fifo<Element> waiting;
    BatchPtr partial;
  };

  template <class Control>
  void broadcast_control(const Control& control) {
    for (std::uint32_t index = 0; index < channels_.size(); ++index) {
      flush(index);
      push(index, control);
    }
  }

  bool holds(std::uint32_t channel, CheckpointId checkpoint) const;
  bool sent(std::uint32_t channel, CheckpointId checkpoint) const { return channels_[channel].last_barrier >= checkpoint; }
  void overtake_waiting(std::uint32_t channel, const Barrier& barrier, const Recorder& recorder);
  void overtake_all(std::uint32_t channel, const Barrier& barrier, const Recorder& recorder);
  void send_barrier(std::uint32_t channel, const Barrier& barrier);
  void note_barrier(std::uint32_t channel, const Element& element);

  void choose_parts(std::vector<std::uint32_t>& targets);
  void look_at_keys(const AnyBatch& batch);
  void collect(std::uint32_t channel, BatchPtr batch);
  void flush(std::uint32_t channel);
  void push(std::uint32_t channel, Element element);
  void drain(std::uint32_t channel);
  static void cut_front(Channel& channel);

  std::unique_ptr<Partitioner> partitioner_;
  std::uint32_t most_records_;  // of a batch
  std::vector<Channel> channels_;
  std::uint32_t receivers_;  // more than the channels if there is a combiner
  std::size_t debt_ = 0;     // of all channels
  Send send_;
  std::size_t waiting_ = 0;  // channels with waiting elements
  std::uint64_t answers_ = 0;    // of batch_records()
  std::size_t keys_wanted_ = 0;  // records
  std::vector<std::uint32_t> targets_;
  std::vector<BatchPtr> scattered_;
  std::vector<std::uint32_t> scattered_to_;  // the channel of each
  SpentRecords spent_;
  EventTime split_watermark_ = EventTime::min();  // of the partial batches, as Origin has it
};

}  // namespace weir
