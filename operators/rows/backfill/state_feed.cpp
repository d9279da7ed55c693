#include <weir/rows/state_feed.hpp>

#include <weir/dataflow/kept_view.hpp>
#include <weir/dataflow/source_limit.hpp>
#include <weir/rows/checkpoint_mark.hpp>
#include <weir/rows/current_rows.hpp>
#include <weir/rows/forwarding_operator.hpp>
#include <weir/rows/row_keys.hpp>
#include <weir/rows/row_table.hpp>
#include <weir/rows/signed_rows.hpp>

namespace weir::rows {
namespace {

constexpr std::size_t kFeedStepPlaces = 2048;  // about a millisecond
constexpr Duration kFeedRest{1};               // between two steps, in which the task processes its input

class StateFeed final : public ForwardingOperator, public OperatorWrapper {
 public:
  StateFeed(std::unique_ptr<Operator> holder, StateFeedSpec spec)
      : ForwardingOperator(std::move(holder)), spec_(std::move(spec)), out_(spec_.type, spec_.port()) {}

  Operator& wrapped() override { return innermost(); }

  void open(OperatorContext& context) override {
    context_ = &context;
    ForwardingOperator::open(tap_.emplace(context, *this));
    holder_ = &dynamic_cast<CurrentRows&>(innermost());
    const std::string name = std::string(backfill::kTablePrefix) + std::to_string(spec_.port());
    sent_ = &RowTable::declare(context.state(), name + " sent", {});
    mark_ = &CheckpointMark::declare(context.state(), name);
    scanned_ = is_silent_ = spec_.is_broadcast && context.task() != 0;
    hash_ = own_hash(context.state().scope());
    limit_.emplace(spec_.rows_per_second / (spec_.is_broadcast ? 1 : context.parallelism()), context.now());
    context.wake_at(context.now());
  }

  void process(BatchPtr batch, std::uint32_t input) override {
    if (spec_.input != input || is_silent_) return ForwardingOperator::process(std::move(batch), input);
    const BatchPtr copy = batch->type().copy(*batch);
    processed_ = batch->size();
    ForwardingOperator::process(std::move(batch), input);
    pass_on(rows_of(*copy), processed_);
  }

  Progress on_processing_time(ProcessingTime now) override {
    if (!scanned_ && !context_->output_full()) limit_->read(scan(limit_->allowed(kFeedStepPlaces, now)));
    if (!scanned_) context_->wake_at(context_->now() + kFeedRest);
    return ForwardingOperator::on_processing_time(now);
  }

  /// A task that has finished emits nothing, so the scan ends before the input does.
  Progress on_watermark(EventTime time) override {
    if (time != EventTime::max() || scanned_) return ForwardingOperator::on_watermark(time);
    scan(kFeedStepPlaces);
    return Progress::More;
  }

  void before_snapshot(CheckpointId checkpoint) override {
    ForwardingOperator::before_snapshot(checkpoint);
    const auto total = static_cast<std::int64_t>(holder_->places(spec_.input.value_or(0)));
    mark_->set({scanned_, scanned_ ? total : static_cast<std::int64_t>(next_), total}, spec_.title);
  }

 private:
  class Tap final : public ForwardingContext {
   public:
    Tap(OperatorContext& outer, StateFeed& feed) : ForwardingContext(outer), feed_(feed) {}

    void emit(std::uint32_t port, BatchPtr batch) override {
      if (port == 0 && !feed_.spec_.input) feed_.pass_on(rows_of(*batch), batch->size());
      ForwardingContext::emit(port, std::move(batch));
    }
    void postpone(BatchPtr batch, std::size_t first, std::uint32_t input) override {
      feed_.processed_ = first;
      ForwardingContext::postpone(std::move(batch), first, input);
    }

   private:
    StateFeed& feed_;
  };

  void pass_on(const RowBatch& rows, std::size_t count) {
    packed_.assign(rows.columns, rows.size());
    for (std::size_t row = 0; row < count; ++row) {
      if (spec_.upsert_columns) upsert(packed_[row], rows.sign(row));
      else send(slot_of(packed_[row]), rows.sign(row));
    }
    out_.emit(*context_);
  }

  /// Returns the number of rows that it has emitted.
  std::size_t scan(std::size_t most_rows) {
    const std::uint32_t input = spec_.input.value_or(0);
    const std::size_t places = holder_->places(input);
    for (const std::size_t end = std::min(places, next_ + kFeedStepPlaces); next_ < end && out_.size() < most_rows;) {
      if (send_missing(holder_->row_at(input, next_), static_cast<std::int64_t>(most_rows - out_.size()))) ++next_;
    }
    scanned_ = next_ >= places;
    const std::size_t emitted = out_.size();
    out_.emit(*context_);
    return emitted;
  }

  /// Returns false if more than `most` copies were missing.
  bool send_missing(const CurrentRow& row, std::int64_t most) {
    if (row.copies > 0 && spec_.upsert_columns) upsert(row.packed, 1);
    if (row.copies <= 0 || spec_.upsert_columns) return true;
    const Slot slot = slot_of(row.packed);
    if (row.repeats) seen_.resize(sent_->slots());
    const std::int64_t missing = (row.repeats ? ++seen_[slot] : row.copies) - copies_sent(slot);
    if (missing > 0) send(slot, std::min(missing, most));
    return missing <= most;
  }

  Slot slot_of(std::string_view row) { return sent_->find_or_add(key_in(hash_, row), sizeof(std::int64_t)).first; }
  std::int64_t copies_sent(Slot slot) const { return stored_as<std::int64_t>(sent_->value(slot), "the state of a backfill is corrupt"); }

  void send(Slot slot, std::int64_t copies) {
    const std::int64_t sum = copies_sent(slot) + copies;
    if (sum >= 0) out_.add(sent_->key(slot).bytes, copies);
    if (sum > 0) sent_->store(slot, sum);
    else sent_->erase(slot);
  }

  void upsert(std::string_view row, Sign sign) {
    std::string_view rest = row;
    for (std::size_t column = 0; column < spec_.upsert_columns; ++column) take_value(rest, spec_.type->fields()[column].type);
    const std::string_view key = row.substr(0, row.size() - rest.size());
    const auto [slot, is_new] = sent_->find_or_add(key_in(hash_, key));
    if (!is_new && sign > 0 && sent_->value(slot) == rest) return;
    if (!is_new) out_.add(std::string(key).append(sent_->value(slot)), -1);
    if (sign < 0) return sent_->erase(slot);
    sent_->assign(slot, rest);
    out_.add(row, 1);
  }

  const StateFeedSpec spec_;
  SignedRows out_;
  PackedRows packed_;
  OperatorContext* context_ = nullptr;
  std::optional<Tap> tap_;
  std::optional<SourceLimit> limit_;
  CurrentRows* holder_ = nullptr;
  RowTable* sent_ = nullptr;
  CheckpointMark* mark_ = nullptr;
  std::uint64_t hash_ = 0;
  std::vector<std::int64_t> seen_;  // by slot: the copies of a repeating row that the scan has found
  std::size_t next_ = 0;            // the next place to scan
  std::size_t processed_ = 0;       // the rows of the current batch that the holder has not postponed
  bool scanned_ = false;
  bool is_silent_ = false;
};

}  // namespace

OperatorFactory with_state_feed(OperatorFactory holder, StateFeedSpec spec) {
  return [holder = std::move(holder), spec = std::move(spec)] { return std::make_unique<StateFeed>(holder(), spec); };
}

}  // namespace weir::rows
