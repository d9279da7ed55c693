// "frames":  partition -> OverByTime::Frame
//
// Recent rows store only the columns that the calls read. A batch is processed in two passes, so that old rows can be unpacked column by
// column: the first pass moves the frames and collects the rows that leave them, and the second computes the results.
#include <weir/rows/over_operators.hpp>

#include <algorithm>
#include <utility>

#include <weir/rows/frame_sums.hpp>
#include <weir/rows/packed_emitter.hpp>
#include <weir/rows/recent_rows.hpp>
#include <weir/rows/time_ordered_operator.hpp>
#include <weir/rows/unpacked_slots.hpp>

namespace weir::rows {
namespace {

ColumnList columns_looked_back_at(const std::vector<OverCall>& calls) {
  ColumnList columns;
  for (const OverCall& call : calls) {
    if (call.kind == OverCall::Kind::Shift) columns.push_back(call.value);
    columns.insert(columns.end(), call.aggregate.arguments.begin(), call.aggregate.arguments.end());
    if (call.aggregate.filter) columns.push_back(*call.aggregate.filter);
  }
  std::ranges::sort(columns);
  columns.erase(std::unique(columns.begin(), columns.end()), columns.end());
  return columns;
}

class OverByTime final : public TimeOrderedOperator {
 public:
  OverByTime(const OverSpec& spec, std::optional<std::uint32_t> time_column)
      : TimeOrderedOperator(spec.partitioning, {.column = time_column}),
        calls_(spec.calls),
        by_range_(spec.frame.unit == OverFrame::Unit::Range),
        kept_(columns_looked_back_at(calls_)),
        sums_(aggregates_among(calls_), partitioning().input->fields(), spec.frame.from ? RowType::Signs::Some : RowType::Signs::None),
        small_sums_(keeps_no_values(aggregates_among(calls_), RowType::Signs::Some)) {
    if (spec.frame.from) preceding_ = -*spec.frame.from;
    for (const std::uint32_t column : kept_) kept_fields_.push_back(partitioning().input->fields()[column]);
    for (const OverCall& call : calls_) {
      if (call.kind == OverCall::Kind::Shift) longest_lag_ = std::max(longest_lag_, -call.number);
      has_aggregates_ = has_aggregates_ || call.kind == OverCall::Kind::Aggregate;
      has_lag_ = has_lag_ || call.kind == OverCall::Kind::Shift;
    }
  }

  void open(OperatorContext& context) override {
    TimeOrderedOperator::open(context);
    recent_.open(context.state(), partitioning().table_name("recent"), kept_fields_);
    sums_.open(context.state(), partitioning().table_name("sums"));
    sums_.functions().open(context);
    const auto is_hosted = [](const OverCall& call) { return call.aggregate.kind == AggregateKind::User; };
    if (context.state().scope().disk == nullptr && std::ranges::none_of(calls_, is_hosted)) unpacked_.emplace();
    const auto forgetting = [this](const RowTable&, Slot slot) {
      cancel_deadline(slot);
      sums_.unload(slot);
    };
    const auto restored = [this](const RowTable& table, Slot slot) { set_end(slot, head_in<Frame>(table.value(slot))); };
    frames_ = &RowTable::declare(
        context.state(), partitioning().table_name("frames"),
        {.inline_bytes = 16 + sizeof(Frame), .forgetting = forgetting, .restored = restored, .on_disk = frames_on_disk()});
    if (ends_by_time()) follow_deadlines(*frames_);
    else follow(*frames_);
  }

  void before_snapshot(CheckpointId checkpoint) override {
    TimeOrderedOperator::before_snapshot(checkpoint);
    store_changed_sums();
  }

 private:
  /// The state of one partition, whose rows are numbered from 0.
  struct Frame {
    std::int64_t end = 0;         // for a bounded RANGE, when the partition expires; otherwise when it was last written
    std::int64_t last_time = 0;   // the time of the last emitted row
    std::int64_t oldest = 0;      // the number of the oldest recent row
    std::int64_t first = 0;       // the first row of a bounded frame; otherwise the first recent row that the stored aggregates need
    std::int64_t next = 0;        // the number of the next row
    std::int64_t large_sums = 0;  // for an unbounded frame: the stored size in bytes, if it is too large to store every time
  };

  bool ends_by_time() const { return by_range_ && preceding_; }
  Frame& edit_frame(Slot slot) { return head_in<Frame>(frames_->edit(slot)); }

  RowTable::OnDisk frames_on_disk() {
    constexpr std::size_t kSumsBytes = 128;  // in memory, without their stored values
    constexpr std::size_t kValueBytes = 48;  // per stored value
    constexpr std::size_t kMemoryPerStoredByte = 4;
    const auto end_of = [](std::string_view value) { return head_in<Frame>(value).end; };
    RowTable::OnDisk disk = on_disk(end_of);
    if (ends_by_time()) disk = {.due = [end_of](std::string_view, std::string_view value) { return end_of(value); }};
    disk.bytes_beside = [this](Slot slot) -> std::size_t {
      const Frame& frame = head_in<Frame>(frames_->value(slot));
      const auto values = static_cast<std::size_t>(small_sums_ ? 0 : frame.next - frame.first);
      return sums_.is_loaded(slot) ? kSumsBytes + kValueBytes * values + kMemoryPerStoredByte * static_cast<std::size_t>(frame.large_sums)
                                   : 0;
    };
    disk.settle = [this] { store_changed_sums(); };
    return disk;
  }

  void fetch(std::span<const RowKey> partitions) override {
    fetch_and_expire(*frames_, partitions);
    recent_.fetch(partitions);
    sums_.fetch(partitions);
  }

  void set_end(Slot slot, const Frame& frame) {
    if (ends_by_time()) set_deadline(slot, frame.end);
    else written(slot, frame.end);
  }

  /// A partition of a bounded RANGE is kept half a range longer than necessary, so that its deadline rarely moves.
  void keep_for_row_at(Slot slot, std::int64_t time) {
    Frame& frame = edit_frame(slot);
    const EventTime needed = EventTime{time} + Duration(preceding_.value_or(0)) + Duration(1);
    if (ends_by_time() && frame.end >= needed.ms) return;
    frame.end = ends_by_time() ? (needed + Duration(*preceding_ / 2)).ms : now();
    set_end(slot, frame);
  }

  Arrival arrive(const RowKey& partition, std::int64_t time) override {
    if (!preceding_) return TimeOrderedOperator::arrive(partition, time);
    if (time <= 0) return Arrival::Late;
    const Slot slot = frames_->find(partition);
    if (slot == kNoSlot) return Arrival::Waits;
    if (time <= head_in<Frame>(frames_->value(slot)).last_time) return Arrival::Late;
    // The expiry of a RANGE moves only when rows are emitted, in time order. Otherwise the fate of a late row would depend on how far other
    // splits have been read.
    if (!ends_by_time()) keep_for_row_at(slot, time);
    return Arrival::Waits;
  }

  /// Returns the end of the peer group that starts at `first`. Peers get their results together.
  std::size_t end_of_peers(const Ordered& rows, std::size_t first) const {
    std::size_t end = first + 1;
    while (by_range_ && by_event_time() && end < rows.times.size() && rows.times[end] == rows.times[first]) ++end;
    return end;
  }

  void consume(const Ordered& rows) override {
    const std::size_t size = rows.batch.size();
    if (unpacked_) unpacked_->pack_oldest([this](Slot slot) { pack_if_small(slot); });
    frames_->find_or_add(rows.keys.all(), sizeof(Frame), slots_);
    packed_.assign(rows.batch.columns_at(kept_), size);
    leaving_.assign(size, 0);
    counts_.resize(size);
    for (std::size_t first = 0, end = 0; first < size; first = end) {
      end = end_of_peers(rows, first);
      for (std::size_t row = first; row < end; ++row) move_frame(rows, row);
      for (std::size_t row = first; row < end; ++row) counts_[row] = head_in<Frame>(frames_->value(slots_[row])).next;
    }
    std::vector<Vector> sums = aggregate(rows);
    Vectors columns = rows.batch.columns;
    auto sum = sums.begin();
    for (const OverCall& call : calls_) {
      if (call.kind == OverCall::Kind::Aggregate) columns.push_back(share(std::move(*sum++)));
      else columns.push_back(call.kind == OverCall::Kind::Shift ? lagged(rows, call) : counts());
    }
    for (const Slot slot : slots_) drop_old_rows(slot);
    send(std::move(columns), size);
  }

  void move_frame(const Ordered& rows, std::size_t row) {
    const Slot slot = slots_[row];
    const RowKey& partition = rows.keys[row];
    const std::int64_t time = rows.times[row];
    if (has_aggregates_) touch_sums(slot);
    keep_for_row_at(slot, time);
    Frame& frame = edit_frame(slot);
    frame.last_time = time;
    for (; preceding_ && frame.first < frame.next && (by_range_ || frame.next - frame.first > *preceding_); ++frame.first) {
      const RecentRows::Row old = recent_.at(partition, frame.first);
      if (by_range_ && time - old.time <= *preceding_) break;
      old_rows_.push_back(old.bytes);
      ++leaving_[row];
    }
    const bool needed_later = preceding_ || frame.large_sums > 0;
    if (needed_later || has_lag_) recent_.add(partition, frame.next, {time, packed_[row]});
    else frame.oldest = frame.next + 1;
    if (!needed_later) frame.first = frame.next + 1;
    ++frame.next;
  }

  /// Unpacks recent rows into the column positions of the input.
  Vectors unpack_old_rows(std::vector<std::string_view>& rows) const {
    Vectors kept = unpacked_columns(kept_fields_, rows);
    Vectors columns(partitioning().input->fields().size());
    for (std::size_t index = 0; index < kept_.size(); ++index) columns[kept_[index]] = std::move(kept[index]);
    return columns;
  }

  std::vector<Vector> aggregate(const Ordered& rows) {
    std::vector<Vector> results;
    for (const OverCall& call : calls_) {
      if (call.kind == OverCall::Kind::Aggregate) results.emplace_back(call.aggregate.type);
    }
    const Vectors old = unpack_old_rows(old_rows_);
    if (results.empty()) return results;
    Accumulators& functions = sums_.functions();
    std::size_t left = 0;
    for (std::size_t first = 0, end = 0; first < slots_.size(); first = end) {
      end = end_of_peers(rows, first);
      for (std::size_t row = first; row < end; ++row) {
        if (leaving_[row] > 0) functions.retract(sums_.of(slots_[row]), old, left, leaving_[row]);
        left += leaving_[row];
        functions.add(sums_.of(slots_[row]), rows.batch.columns, row);
      }
      for (std::size_t row = first; row < end; ++row) functions.request_results(sums_.of(slots_[row]), results);
    }
    functions.collect_results(results);
    return results;
  }

  VectorPtr lagged(const Ordered& rows, const OverCall& call) {
    RowNumbers sources;  // indexes into the default values, followed by the earlier rows
    const auto fallbacks = static_cast<std::uint32_t>(call.fallback ? slots_.size() : 0);
    for (std::uint32_t row = 0; row < slots_.size(); ++row) {
      const std::int64_t number = counts_[row] - 1 + call.number;
      if (number < 0) {
        sources.push_back(call.fallback ? row : kNoRow);
        continue;
      }
      sources.push_back(fallbacks + static_cast<std::uint32_t>(old_rows_.size()));
      old_rows_.push_back(recent_.at(rows.keys[row], number).bytes);
    }
    const VectorPtr earlier = unpack_old_rows(old_rows_)[call.value];
    if (!call.fallback) return gather(*earlier, sources);
    Vector both = rows.batch.column(*call.fallback).copy();
    both.append(*earlier);
    return gather(both, sources);
  }

  VectorPtr counts() const {
    Vector counts(Storage::Int64, counts_.size());
    std::ranges::copy(counts_, counts.edit<std::int64_t>().begin());
    return share(std::move(counts));
  }

  void drop_old_rows(Slot slot) {
    Frame& frame = edit_frame(slot);
    const std::int64_t needed = std::min(frame.first, frame.next - longest_lag_);
    if (needed > frame.oldest) recent_.erase(frames_->key(slot), std::exchange(frame.oldest, needed), needed);
  }

  void load_sums(Slot slot) {
    const RowKey partition = frames_->key(slot);
    const Frame& frame = head_in<Frame>(frames_->value(slot));
    const std::int64_t unseen = sums_.load(slot, partition).value_or(frame.first);
    if (unpacked_) unpacked_->add(slot);
    if (unpacked_ && frame.next > 0) unpacked_->note_reuse(frames_->size());
    if (unseen == frame.next) return;
    std::vector<std::string_view> rows;
    for (std::int64_t number = unseen; number < frame.next; ++number) rows.push_back(recent_.at(partition, number).bytes);
    sums_.functions().add(sums_.of(slot), unpack_old_rows(rows), 0, static_cast<std::size_t>(frame.next - unseen));
  }

  void touch_sums(Slot slot) {
    if (!sums_.is_loaded(slot)) load_sums(slot);
    if (slot >= is_unstored_.size()) is_unstored_.resize(slot + 1);
    if (is_unstored_[slot]) return;
    is_unstored_[slot] = true;
    unstored_.push_back(slot);
  }

  void pack_if_small(Slot slot) {
    constexpr std::int64_t kFewRows = 16;  // the objects of a larger accumulator are mostly values
    if (!frames_->is_live(slot) || !sums_.is_loaded(slot) || head_in<Frame>(frames_->value(slot)).next > kFewRows) return;
    if (is_unstored_[slot]) store_sums(slot);
    sums_.unload(slot);
  }

  void store_changed_sums() {
    for (const Slot slot : unstored_) {
      is_unstored_[slot] = false;
      if (frames_->is_live(slot) && sums_.is_loaded(slot)) store_sums(slot);
    }
    unstored_.clear();
  }

  void store_sums(Slot slot) {
    constexpr std::int64_t kFewRows = 64;      // a bounded frame up to this size has its values stored every time
    constexpr std::int64_t kFewBytes = 1024;   // the same limit for an unbounded frame
    constexpr std::int64_t kBytesPerRow = 32;  // the cost of storing that each new row amortizes
    const RowKey partition = frames_->key(slot);
    Frame& frame = edit_frame(slot);
    if (preceding_) {
      if (small_sums_ || frame.next - frame.first <= kFewRows) sums_.store(slot, partition, frame.next);
      else sums_.erase_stored(partition);
    } else if ((frame.next - frame.first) * kBytesPerRow >= frame.large_sums) {
      const auto bytes = static_cast<std::int64_t>(sums_.store(slot, partition, frame.next));
      frame.large_sums = bytes > kFewBytes ? bytes : 0;
      frame.first = frame.next;
      drop_old_rows(slot);
    }
  }

  void expire(Slot slot, std::int64_t) override {
    const Frame& frame = head_in<Frame>(frames_->value(slot));
    recent_.erase(frames_->key(slot), frame.oldest, frame.next);
    sums_.erase_stored(frames_->key(slot));
    sums_.unload(slot);
    frames_->erase(slot);
  }

  std::vector<OverCall> calls_;
  bool by_range_;
  std::optional<std::int64_t> preceding_;  // empty: unbounded
  bool has_aggregates_ = false;
  bool has_lag_ = false;
  std::int64_t longest_lag_ = 0;
  ColumnList kept_;
  Fields kept_fields_;

  RowTable* frames_ = nullptr;
  RecentRows recent_;
  FrameSums sums_;
  bool small_sums_;
  std::vector<Slot> unstored_;  // partitions whose aggregates have changed since the last checkpoint
  std::vector<bool> is_unstored_;
  std::optional<UnpackedSlots> unpacked_;  // empty with state on disk, which evicts whole partitions, and for user-defined functions

  // Scratch space, with one entry per row of the batch.
  std::vector<Slot> slots_;
  PackedRows packed_;
  std::vector<std::size_t> leaving_;  // how many rows leave the frame before it
  std::vector<std::int64_t> counts_;  // the number of rows of its partition so far, including its peers
  std::vector<std::string_view> old_rows_;
};

}  // namespace

OperatorFactory over_by_time(OverSpec spec, std::optional<std::uint32_t> time_column) {
  return [spec = std::move(spec), time_column] { return std::make_unique<OverByTime>(spec, time_column); };
}

}  // namespace weir::rows
