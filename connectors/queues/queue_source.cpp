#include <weir/queues/queue_source.hpp>

#include <weir/connectors/warning.hpp>
#include <weir/dataflow/checkpoint_request.hpp>
#include <weir/dataflow/downstream.hpp>
#include <weir/queues/queue_inbox.hpp>

namespace weir {
namespace {

constexpr Duration kAskForCheckpointAgain{500};  // the request was dropped, or the checkpoint given up

}  // namespace

/// The only split of a source is never read ahead, so all that this has read is emitted before the next snapshot.
class QueueSplit::Reader final : public AnySplitReader {
 public:
  Reader(QueueSplit& split, const SplitPosition& from, std::unique_ptr<messaging::Decoder> decoder)
      : split_(split), decoder_(std::move(decoder)), bad_(split.queue(), split.reading_.errors, *split.context_), count_(from.offset) {}

  ReadResult read_any(AnyBatch& batch, std::size_t max_records) override {
    if (next_ == taken_.messages.size()) take_messages();
    if (const auto start = std::exchange(taken_.start, std::nullopt)) {
      *split_.place_ = {*start};
      decoder_->flush(batch);
      return ReadResult::store_position();
    }
    const bool decoder_waits = !decode_until(next_ + std::min(max_records, messages_.size() - next_), batch);
    decoder_->flush(batch);
    bad_.flush();
    if (const std::string warning = decoder_->take_warning(); !warning.empty()) warn(split_.context_->name(), warning);
    if (decoder_waits && next_ == 0) return ReadResult::cannot_read();
    if (const auto& place = next_ == 0 ? taken_.end : taken_.messages[next_ - 1].place) *split_.place_ = {*place};
    if (split_.reading_.acknowledging != Acknowledging::No && !split_.acknowledges_late()) split_.inbox_->acknowledge(split_.read_);
    if (next_ > 0) return decoder_waits ? ReadResult::cannot_read() : ReadResult::more();
    if (taken_.silence == QueueSilence::HeldBack) return split_.await_checkpoint();
    return taken_.silence == QueueSilence::AtEnd ? ReadResult::nothing_new() : ReadResult::cannot_read();
  }

  SplitPosition position() const override { return {count_, count_ + 1}; }
  SplitLag split_lag() const override {
    const std::optional<std::uint64_t> backlog = split_.inbox_->backlog();
    return backlog ? SplitLag{.records = *backlog + (taken_.messages.size() - next_)} : SplitLag{};
  }

 private:
  void take_messages() {
    taken_ = split_.inbox_->take();
    next_ = 0;
    messages_.clear();
    for (std::int64_t number = count_; const QueueMessage& received : taken_.messages) {
      messaging::Message& message = messages_.emplace_back();
      message.value = received.bytes;
      message.topic = &received.topic;
      message.offset = ++number;
      if (received.place) message.offset = static_cast<std::int64_t>(received.place->offset);
      if (received.place && received.place->sequence) message.sequence = &*received.place->sequence;
    }
  }

  /// False if the decoder is not ready before that. Messages that the input has found bad do not get to the decoder.
  bool decode_until(std::size_t end, AnyBatch& batch) {
    while (next_ < end) {
      std::size_t run = 0;
      while (next_ + run < end && taken_.messages[next_ + run].problem.empty()) ++run;
      const messaging::Message& front = messages_[next_];
      if (run == 0) bad_.report(front, format_error(split_.queue(), value_row(front), 0, taken_.messages[next_].problem));
      const std::size_t done = run == 0 ? 1 : decoder_->decode({&front, run}, batch, bad_);
      next_ += done;
      split_.read_ += done;
      count_ += static_cast<std::int64_t>(done);
      if (done < run) return false;
    }
    return true;
  }

  QueueSplit& split_;
  const std::unique_ptr<messaging::Decoder> decoder_;
  messaging::BadMessages bad_;
  std::int64_t count_;  // of messages since the job began
  QueueInbox::Taken taken_;
  std::vector<messaging::Message> messages_;  // views of the taken ones
  std::size_t next_ = 0;                      // among them
};

QueueSplit::QueueSplit(QueueReading reading) : reading_(std::move(reading)) {}

QueueSplit::~QueueSplit() = default;

void QueueSplit::check_server(const StartCheck& check) const {
  const StopSignal stop;
  if (const auto* consuming = reading_.connect.target<ConnectConsumingInput>()) consuming->check(stop);
  else if (reading_.acknowledging == Acknowledging::No) reading_.connect({stop, check.context.name(), std::nullopt});
}

void QueueSplit::begin(OperatorContext& context, std::vector<std::string>) {
  if (queue().empty()) throw PermanentFailure("no queue, stream, channel or topic is named to read from");
  context_ = &context;
  place_ = &context.state().list<QueuePlace>("queue place", ChunkKind::Union);
  if (context.task() != 0) place_->clear();
}

std::unique_ptr<AnySplitReader> QueueSplit::open_split(const std::string& /*split*/, const SplitPosition& from,
                                                       std::unique_ptr<messaging::Decoder> decoder, OperatorContext& context) {
  const auto behind = place_->empty() ? std::nullopt : std::optional(place_->front());
  using enum QueueInbox::Acknowledgements;
  const auto acknowledgements = !acknowledges_late() ? Prompt : withholds_acknowledgements(context) ? Withheld : Late;
  if (acknowledgements == Withheld && from.offset > 0 && context.attempt().attempt > 1) {
    throw PermanentFailure("the job cannot restart after the preceding failure: the server would deliver every message again, and '" +
                           downstream_of(context).state_holder + "' would count it twice; run the job again, or pass --state-dir");
  }
  // A bare SELECT looks harmless.
  if (acknowledgements != Withheld && !reading_.consumes.empty() && downstream_of(context).has_select && context.attempt().attempt <= 1) {
    warn(context.name(), "this SELECT consumes the messages that it reads from " + reading_.consumes +
                             "; a trial run with --rows-to DIR, or a preview in the dashboard, leaves them there");
  }
  inbox_ = std::make_unique<QueueInbox>(reading_.connect, behind, acknowledgements, context);
  // Only a source description that lacks acknowledges() gets no checkpoints.
  if (reading_.acknowledging == Acknowledging::AfterCheckpoints && !context.checkpointed())
    warn(context.name(),
         "the job takes no checkpoints, so messages are acknowledged on receipt and a failure loses some; pass --state-dir");
  return std::make_unique<Reader>(*this, from, std::move(decoder));
}

bool QueueSplit::acknowledges_late() const { return reading_.acknowledging == Acknowledging::AfterCheckpoints && context_->checkpointed(); }

ReadResult QueueSplit::await_checkpoint() {
  if (acknowledged_ == read_) return ReadResult::cannot_read();  // the acknowledgement is on its way
  const ProcessingTime now = context_->now();
  if (!requested_ || now >= *requested_ + kAskForCheckpointAgain || now < *requested_) {
    request_checkpoint(*context_);
    requested_ = now;
  }
  return ReadResult::cannot_read(*requested_ + kAskForCheckpointAgain - now);
}

void QueueSplit::on_snapshot(CheckpointId checkpoint, const SplitPositions&) { frozen_.add(checkpoint, read_); }

void QueueSplit::on_complete(CheckpointId checkpoint) {
  const std::optional<std::uint64_t> covered = frozen_.take(checkpoint);
  if (!inbox_ || !acknowledges_late() || !covered) return;
  acknowledged_ = *covered;
  inbox_->acknowledge(acknowledged_);
  if (std::exchange(requested_, std::nullopt)) context_->wake_at(context_->now());  // more may have been read since the snapshot
}

messaging::RecordFormat record_format_of(const QueueRecord& record) {
  messaging::RecordFormat format{record.value.type, record.format, record.codec};
  if (record.topic) format.envelope = {record.value, record.topic};
  return format;
}

}  // namespace weir
