#include <weir/queues/queue_source.hpp>

#include <weir/connectors/snapshot_watch.hpp>
#include <weir/connectors/warning.hpp>
#include <weir/queues/queue_inbox.hpp>

namespace weir {

/// The only split of a source is never read ahead, so all that this has read is emitted before the next snapshot.
class QueueSplit::Reader final : public UntypedReader {
 public:
  Reader(QueueSplit& split, const SplitPosition& from)
      : split_(split),
        record_(split.reading_.record),
        slot_(slot_of(*record_.value.type)),
        parser_(make_message_parser(split.queue(), *record_.value.type, record_.format)),
        bad_rows_(split.queue(), split.reading_.errors, *split.context_),
        count_(from.offset) {}

  ReadResult read(AnyBatch&, const ValueType& type, void* records, std::size_t max_records) override {
    if (next_ == taken_.messages.size()) {
      taken_ = split_.inbox_->take();
      next_ = 0;
    }
    for (; next_ < taken_.messages.size() && max_records > 0; --max_records) add(taken_.messages[next_++], type, records);
    bad_rows_.flush();
    if (const std::string warning = parser_->take_warning(); !warning.empty()) warn(split_.context_->name(), warning);
    if (const auto& place = next_ == 0 ? taken_.end : taken_.messages[next_ - 1].place) *split_.place_ = {*place};
    if (!split_.context_->checkpointed()) split_.inbox_->acknowledge(split_.read_);
    return next_ == 0 ? ReadResult{ReadResult::State::Wait, {}} : ReadResult::more();
  }

  SplitPosition position() const override { return {count_, count_ + 1}; }

 private:
  void add(const QueueMessage& message, const ValueType& type, void* records) {
    ++split_.read_;
    ++count_;
    const Row row = message_row(message.bytes, message.place ? message.place->offset : static_cast<std::uint64_t>(count_));
    std::optional<FormatError> error;
    type.add(records, [&](void* record) {
      if (record_.topic) record_.topic->type->set_text(record_.topic->of(record), message.topic);
      if (message.problem.empty()) error = parser_->parse(row, slot_, record_.value.of(record));
      else error = format_error(split_.queue(), row, 0, message.problem);
      return !error;
    });
    if (!error) return;
    if (message.place && message.place->sequence)
      error->message.insert(split_.queue().size() + 1 + std::to_string(row.begin.line).size(),
                            "-" + std::to_string(*message.place->sequence));
    if (!message.topic.empty() && message.topic != split_.queue()) error->message += "; its topic is " + quoted_excerpt(message.topic);
    bad_rows_.handle(row, *error);
  }

  QueueSplit& split_;
  const QueueRecord& record_;
  const ValueType slot_;
  std::unique_ptr<RowParser> parser_;
  BadRowHandler bad_rows_;
  std::int64_t count_;  // of messages since the job began
  QueueInbox::Taken taken_;
  std::size_t next_ = 0;  // of those
};

QueueSplit::QueueSplit(QueueReading reading) : reading_(std::move(reading)) {}

QueueSplit::~QueueSplit() = default;

void QueueSplit::begin(OperatorContext& context, std::vector<std::string>) {
  if (queue().empty()) throw PermanentFailure("no queue, stream, channel or topic is named to read from");
  context_ = &context;
  place_ = &context.state().list<QueuePlace>("queue place", ChunkKind::Union);
  if (context.task() != 0) place_->clear();
  if (reading_.acknowledging == Acknowledging::AfterCheckpoints)
    context.state().declare("snapshots", std::make_unique<SnapshotWatch>([this](SnapshotMode mode) { on_snapshot(mode); }));
}

std::unique_ptr<UntypedReader> QueueSplit::open_queue(const SplitPosition& from) {
  auto reader = std::make_unique<Reader>(*this, from);
  inbox_ = std::make_unique<QueueInbox>(reading_.connect, place_->empty() ? std::nullopt : std::optional(place_->front()), *context_);
  return reader;
}

void QueueSplit::on_snapshot(SnapshotMode mode) {
  if (!inbox_) return;
  if (read_ - acknowledged_ == kMostUnacknowledged && !std::exchange(warned_, true))
    warn(context_->name(), "the server sends only 65535 messages per two checkpoints, which slows the job; take them more often");
  if (mode == SnapshotMode::Delta) acknowledged_ = frozen_;
  frozen_ = read_;
  inbox_->acknowledge(acknowledged_);
}

}  // namespace weir
