#include <weir/dataflow/late_records.hpp>

#include <algorithm>
#include <utility>

#include <weir/base/bytes.hpp>
#include <weir/base/operator_warning.hpp>
#include <weir/dataflow/in_flight.hpp>

namespace weir {

namespace {

constexpr std::size_t kBatchWeight = 8;        // a batch takes about as much memory as this many of its records
constexpr std::size_t kMostInOrder = 1 << 16;  // records; enough for the milliseconds in which tasks start
constexpr std::size_t kMostLate = 1 << 21;     // records; some hundred megabytes
constexpr std::size_t kRecordBytes = 100;      // an estimate, for the metrics

std::size_t held_weight(const AnyBatch& batch) { return batch.size() + kBatchWeight; }

}  // namespace

LateRecords::LateRecords(StateScope scope, std::vector<NodeInput> inputs, Duration horizon)
    : scope_(std::move(scope)),
      inputs_(std::move(inputs)),
      horizon_(horizon),
      stored_(std::make_unique<ListState<StoredLateBatch>>(kLateTable, ChunkKind::Union, scope_.task, scope_.parallelism)) {}
LateRecords::~LateRecords() = default;

void LateRecords::add(BatchPtr batch, std::uint32_t input) {
  const std::optional<EventTime> watermark = place_in_order(*batch);
  if (!watermark) {
    while (!in_order_.empty()) separate_first();
    return separate({std::move(batch), input});
  }
  in_order_weight_ += held_weight(*batch);
  in_order_.push_back({*watermark, {std::move(batch), input}});
  while (in_order_weight_ > kMostInOrder) separate_first();
}

/// The watermark until which the whole batch can wait at the end of the queue, without any record becoming late by that. A join emits
/// pairs before the watermark moves, so its records that are on time never wait.
std::optional<EventTime> LateRecords::place_in_order(const AnyBatch& batch) const {
  if (inputs_.size() > 1) return std::nullopt;
  const EventTime own = batch.origin.watermark;
  if (in_order_.empty()) return own > reached_ ? std::optional(own) : std::nullopt;
  const EventTime last = in_order_.back().watermark;
  if (own >= last) return own;
  return own == EventTime::min() && std::ranges::min(batch.times) > last ? std::optional(last) : std::nullopt;
}

void LateRecords::separate_first() {
  Held first = std::move(in_order_.front().held);
  in_order_.pop_front();
  in_order_weight_ -= held_weight(*first.batch);
  separate(std::move(first));
}

/// Keeps the late records of a batch, and makes the others due. Records without a time may be results of late ones, and count as late.
void LateRecords::separate(Held held) {
  AnyBatch& batch = *held.batch;
  const EventTime own = batch.origin.watermark;
  if (is_due({own, held.input})) return insert(EventTime::min(), std::move(held));
  const EventTime settled = horizon_ == Duration::max() ? EventTime::min() : reached_ - horizon_;
  const bool may_wait = has_room();
  std::vector<std::uint32_t> waits(batch.size());
  std::ranges::transform(batch.times, waits.begin(),
                         [&](EventTime time) { return may_wait && time <= own && (time > settled || time == EventTime::min()); });
  std::vector<BatchPtr> parts(2);
  batch.type().scatter(batch, waits, parts);
  parts[0]->origin.watermark = EventTime::min();
  if (parts[0]->size() > 0) insert(EventTime::min(), {std::move(parts[0]), held.input});
  if (parts[1]->size() > 0) insert(own, {std::move(parts[1]), held.input});
}

void LateRecords::insert(EventTime watermark, Held held) {
  weight_ += held_weight(*held.batch);
  const Turn turn{watermark, held.input};
  by_watermark_.emplace(turn, std::move(held));
}

bool LateRecords::has_room() {
  if (weight_ < kMostLate) return true;
  if (!std::exchange(warned_, true)) {
    warn(scope_.operator_name, "too many late records are waiting for a slower split or input, whose watermark is " + to_text(reached_) +
                                   ". Further records are compared with that watermark, so results may differ between runs. To avoid "
                                   "this, allow more out-of-orderness");
  }
  return false;
}

EventTime LateRecords::next_watermark() const {
  const EventTime late = by_watermark_.empty() ? EventTime::max() : by_watermark_.begin()->first.watermark;
  return in_order_.empty() ? late : std::min(late, in_order_.front().watermark);
}

LateRecords::Held LateRecords::take() {
  if (!by_watermark_.empty() && by_watermark_.begin()->first.watermark == next_watermark()) {
    Held held = std::move(by_watermark_.extract(by_watermark_.begin()).mapped());
    weight_ -= held_weight(*held.batch);
    return held;
  }
  Held held = std::move(in_order_.front().held);
  in_order_.pop_front();
  in_order_weight_ -= held_weight(*held.batch);
  return held;
}

void LateRecords::put_back(Held rest) {
  const bool is_due_anyway = !by_watermark_.empty() && by_watermark_.begin()->first.watermark == EventTime::min();
  const EventTime watermark = is_due_anyway ? EventTime::min() : std::min(rest.batch->origin.watermark, next_watermark());
  weight_ += held_weight(*rest.batch);
  const Turn turn{watermark, rest.input};
  by_watermark_.emplace_hint(by_watermark_.begin(), turn, std::move(rest));
}

void LateRecords::load() {
  std::vector<std::string> schemas(inputs_.size());
  std::vector<std::unique_ptr<Partitioner>> owners(inputs_.size());
  for (StoredLateBatch& item : std::exchange(stored_->items, {})) {
    if (item.input >= inputs_.size())
      throw Failure("late records were stored for an input that the operator lacks: " + std::to_string(item.input));
    if (!item.schema.empty()) schemas[item.input] = std::move(item.schema);
    if (!owners[item.input]) owners[item.input] = inputs_[item.input].owners();
    const StateChunk chunk{kLateTable, ChunkKind::InFlight, schemas[item.input], unpack(std::as_bytes(std::span(item.rows))).or_throw()};
    BatchPtr batch = own_part(std::get<BatchPtr>(in_flight_element(chunk, *inputs_[item.input].type)), *owners[item.input]);
    if (!batch || batch->size() == 0) continue;
    if (!item.in_order) {
      insert(item.watermark, {std::move(batch), item.input});
    } else {
      add(std::move(batch), item.input);
    }
  }
}

BatchPtr LateRecords::own_part(BatchPtr batch, Partitioner& owners) const {
  if (const auto owner = owners.whole(scope_.parallelism)) return *owner == scope_.task ? std::move(batch) : nullptr;
  std::vector<std::uint32_t> targets;
  owners.route(*batch, scope_.parallelism, targets);
  for (std::uint32_t& target : targets) target = target == scope_.task ? 1 : 0;
  std::vector<BatchPtr> parts(2);
  batch->type().scatter(*batch, targets, parts);
  return std::move(parts[1]);
}

/// Without records the table is left out of the checkpoint.
void LateRecords::freeze(SnapshotMode mode) {
  stored_->discard();
  std::vector<bool> described(inputs_.size());
  const auto store = [&](EventTime watermark, const Held& held) -> StoredLateBatch& {
    const RecordType& type = held.batch->type();
    Columns block(type.columns);
    type.encode(*held.batch, block);
    std::string schema = described[held.input] ? std::string() : to_text(type.schema());
    described[held.input] = true;
    const std::vector<std::byte> rows = pack(block).or_throw();
    return stored_->items.emplace_back(StoredLateBatch{held.input, watermark, false, std::move(schema), std::string(as_text(rows))});
  };
  for (const auto& [turn, held] : by_watermark_) store(turn.watermark, held);
  for (const Queued& queued : in_order_) store(queued.watermark, queued.held).in_order = true;
  if (!stored_->items.empty()) stored_->freeze(mode);
  stored_->items = {};
}

bool LateRecords::write_some(std::size_t budget, const ChunkSink& sink) { return stored_->write_some(budget, sink); }
void LateRecords::discard() { stored_->discard(); }
void LateRecords::restore(const StateChunk& chunk) { stored_->restore(chunk); }
void LateRecords::forget_items() { stored_->forget_items(); }
std::string LateRecords::row_schema() const { return stored_->row_schema(); }
std::size_t LateRecords::memory_bytes() const { return (weight_ + in_order_weight_) * kRecordBytes; }

}  // namespace weir
