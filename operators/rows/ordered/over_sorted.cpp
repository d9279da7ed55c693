// In a row's head, `time` is when the row was written, and `number` is its measure for a RANGE. Its note holds the packed results that were
// emitted for it; a row beyond the rank limit has none.
//
// After each batch, the ranges of rows that its changes can affect are recomputed, and the results that differ are emitted.
#include <weir/rows/over_operators.hpp>

#include <algorithm>
#include <limits>
#include <map>
#include <numeric>
#include <utility>

#include <weir/base/mapped.hpp>
#include <weir/rows/accumulator.hpp>
#include <weir/rows/consolidation.hpp>
#include <weir/rows/frame_extreme.hpp>
#include <weir/rows/frame_magnitudes.hpp>
#include <weir/rows/over_frames.hpp>
#include <weir/rows/packed_emitter.hpp>
#include <weir/rows/partition_totals.hpp>

namespace weir::rows {
namespace {

/// Returns the NTILE (from 1) of a position (from 0). The first tiles have one row more than the others.
std::int64_t tile_of(std::int64_t position, std::int64_t rows, std::int64_t tiles) {
  const std::int64_t small = rows / tiles;
  const std::int64_t in_large = rows % tiles * (small + 1);
  return 1 + (position < in_large ? position / (small + 1) : rows % tiles + (position - in_large) / small);
}

bool is_rank_from_first(const OverCall& call) { return call.kind >= OverCall::Kind::RowNumber && call.kind <= OverCall::Kind::DenseRank; }

bool is_sliding_extreme(const OverCall& call, const OverFrame& frame) {
  const AggregateKind kind = call.aggregate.kind;
  return call.kind == OverCall::Kind::Aggregate && frame.from && (kind == AggregateKind::Min || kind == AggregateKind::Max);
}

std::vector<AggregateCall> accumulated_among(std::vector<OverCall> calls, const OverFrame& frame) {
  std::erase_if(calls, [&](const OverCall& call) { return is_sliding_extreme(call, frame); });
  return aggregates_among(calls);
}

class OverSorted final : public PartitionedOperator, public BatchSizeAdvice {
 public:
  OverSorted(const OverSpec& spec, const RowOrder& order)
      : PartitionedOperator(spec.partitioning),
        at_end_(spec.at_end),
        limit_(spec.limit),
        frame_(spec.frame),
        calls_(spec.calls),
        aggregates_(accumulated_among(calls_, frame_)),
        functions_(aggregates_, partitioning().input->fields(), frame_.from ? RowType::Signs::Some : RowType::Signs::None),
        small_sums_(keeps_no_values(aggregates_, RowType::Signs::None)),
        sliding_(functions_.make()),
        magnitudes_(aggregates_, partitioning().input->fields()),
        sorted_(order) {
    if (frame_.unit == OverFrame::Unit::Range && (frame_.from.value_or(0) != 0 || frame_.to.value_or(0) != 0))
      measured_ = order.columns.at(0);
    const bool are_peers = frame_.unit == OverFrame::Unit::Range && order.columns.empty();
    has_one_result_ = aggregates_.size() == calls_.size() && !frame_.from && (!frame_.to || are_peers);
    if (has_one_result_ && !at_end_ && PartitionTotals::can_maintain(aggregates_, partitioning().input->fields()))
      totals_.emplace(aggregates_, partitioning().input->fields(), sorted_);
    only_counts_rows_ = !limit_ && std::ranges::all_of(calls_, [](const OverCall& call) {
      return call.kind == OverCall::Kind::RowNumber || call.kind == OverCall::Kind::Rank;
    });
    const Fields& output = partitioning().output->fields();
    result_fields_.assign(output.end() - static_cast<std::ptrdiff_t>(calls_.size()), output.end());
  }

  void open(OperatorContext& context) override {
    PartitionedOperator::open(context);
    functions_.open(context);
    out_.open(context, partitioning().output);
    sorted_.open(context.state(), partitioning(),
                 {.restored =
                      [this](Slot partition, const SortedPartitions::Head& head) {
                        written(partition, head.time);
                        if (at_end_) waiting_.set(partition, 0);
                      },
                  .gone =
                      [this](Slot partition) {
                        cancel_expiry(partition);
                        waiting_.cancel(partition);
                        prefixes_.erase(partition);
                        if (totals_) totals_->erase(partition);
                      },
                  .on_disk = rows_on_disk(),
                  .due = [this](Slot partition) { return at_end_ ? waiting_.time_of(partition) : expiry_of(partition); }});
    if (at_end_) waiting_.follow(sorted_.table());
    else follow(sorted_.table());
  }
  void catch_up() override { end_batch(); }

  /// A step recomputes each row at most once. If a change affects many rows, it is therefore much cheaper to take about as many changes at
  /// once as there are rows. The task cannot find that size by trial, since the cost grows linearly until the changes overlap.
  std::size_t wanted_records() const override {
    constexpr std::size_t kLeastSaving = 16;  // a factor that justifies a long step
    const std::size_t rows = sorted_.table().size();
    const std::size_t wanted = std::min(rows, kLargestMiniBatch);
    return !sorted_.table().is_on_disk() && rows_per_change_ * wanted >= kLeastSaving * rows ? wanted : 0;
  }

  void process(BatchPtr batch, std::uint32_t input) override {
    const RowBatch& in = rows_of(*batch);
    keys_.assign(in, partitioning().key);
    sorted_.prefetch(keys_.all());
    const std::int64_t now = begin_batch();
    std::size_t row = 0;
    do {
      for (; row < in.size() && reachable_ < kRowsPerStep; ++row) apply(in, row, now);
      const std::vector<RowRange> ranges = at_end_ ? std::vector<RowRange>() : affected_ranges();
      recompute(ranges);
      if (has_one_result_ && !ranges.empty()) {
        const std::vector<RowRange> outdated = with_outdated_result(ranges);
        // The stored rows behind a change are read again even if the result stays the same. Appended rows alone need no large batches.
        const std::size_t computed = rows_in(ranges) + rows_in(outdated);
        const auto inserted = static_cast<std::size_t>(std::ranges::count(signs_, Sign{1}));
        rows_per_change_ = (computed - std::min(computed, inserted)) / ranges.size();
        recompute(outdated);
      }
      if (const auto updated = totals_ ? totals_->end_step(out_) : std::nullopt)
        rows_per_change_ = ranges.empty() ? *updated : std::max(rows_per_change_, *updated);
      end_step();
    } while (row < in.size() && !context().output_full());
    end_batch();
    if (row < in.size()) context().postpone(std::move(batch), row, input);
  }

  Progress on_watermark(EventTime time) override {
    if (time != EventTime::max()) return Progress::Done;
    std::vector<RowRange> whole;
    waiting_.wake_some(0);
    for (std::size_t rows = 0, bytes = 0; rows < kRowsAtOnce && bytes < kStepBytes && waiting_.earliest();) {
      const Slot partition = waiting_.take_due(0);
      if (partition == kNoSlot) break;  // the next partition is on disk
      const SlotSequence& all = sorted_.rows(partition);
      whole.push_back({partition, {0, all.size()}});
      rows += all.size();
      bytes += all.empty() ? 0 : all.size() * sorted_.row(all.at(0)).size();
    }
    recompute(whole);
    end_step();
    for (const RowRange& range : whole) prefixes_.erase(range.partition);
    return waiting_.earliest() ? Progress::More : Progress::Done;
  }

 private:
  static constexpr std::size_t kRowsPerStep = 1 << 20;  // potentially changed rows between checks for room in the output
  static constexpr std::size_t kRowsAtOnce = 1 << 14;   // rows unpacked at a time, unless a single range has more

  /// A range of a partition's rows to recompute, and the wider range that must be unpacked for it.
  struct RowRange {
    Slot partition = kNoSlot;
    Positions computed = {};
    Positions loaded = {};
    std::size_t loaded_at = 0;  // their offset among all unpacked rows

    std::size_t row_of(std::size_t position) const { return loaded_at + position - loaded.first; }
  };
  /// The accumulator of a partition's rows before `end`.
  struct Prefix {
    std::size_t end = 0;
    Accumulator sums;
  };

  static std::size_t rows_in(const std::vector<RowRange>& ranges) {
    std::size_t rows = 0;
    for (const RowRange& range : ranges) rows += std::max(range.computed.first, range.computed.end) - range.computed.first;
    return rows;
  }

  RowTable::OnDisk rows_on_disk() const {
    if (at_end_) return {.due = [](std::string_view, std::string_view) { return 0; }, .form = "at the end"};
    return on_disk([](std::string_view value) { return head_in<SortedPartitions::Head>(value).time; });
  }

  void apply(const RowBatch& in, std::size_t row, std::int64_t now) {
    const Slot partition = sorted_.partition_of(keys_[row]);
    if (at_end_) waiting_.set(partition, 0);
    else count_reachable(partition);
    if (in.sign(row) > 0) {
      const std::size_t position = sorted_.position_for(partition, in, row, std::numeric_limits<std::size_t>::max());
      const std::int64_t measure = measured_ ? measure_of(in.column(measured_->column), row, *measured_) : 0;
      note_change({partition, sorted_.insert(partition, position, in, row, {.time = now, .number = measure}), position}, in, row);
    } else if (const auto position = sorted_.find(partition, in, row)) {
      const Slot taken = sorted_.take(partition, *position);
      if (!sorted_.note(taken).empty()) out_.add(-1, sorted_.row_and_note(taken));
      note_change({partition, taken, *position}, in, row);
    }
    if (in.sign(row) < 0 && partitioning().time_to_live) sorted_.note_write(partition, now);
    written(partition, now);
  }

  void note_change(const PartitionTotals::Change& change, const RowBatch& in, std::size_t row) {
    if (totals_ && totals_->apply(change, in, row)) {
      prefixes_.erase(change.partition);
      return;
    }
    changed_.emplace_back(change.partition, change.stored);
    signs_.push_back(in.sign(row));
  }

  /// The first partition of a step is not counted, since ending a step after each of its changes would emit its rows repeatedly.
  void count_reachable(Slot partition) {
    if (partition >= step_of_.size()) step_of_.resize(partition + 1);
    if (std::exchange(step_of_[partition], step_) != step_ && step_partitions_++ > 0) reachable_ += sorted_.rows(partition).size();
  }

  void recompute(std::vector<RowRange> row_ranges) {
    for (std::size_t first = 0, end = 0; first < row_ranges.size(); first = end) {
      for (; end < row_ranges.size() && loaded_.size() < kRowsAtOnce; ++end) load(row_ranges[end]);
      compute(std::span(row_ranges).subspan(first, end - first));
      loaded_.clear();
    }
  }

  void end_step() {
    out_.flush();
    sorted_.release();
    changed_.clear();
    signs_.clear();
    ++step_;
    reachable_ = step_partitions_ = 0;
  }

  /// Returns the affected ranges, sorted and disjoint within each partition.
  std::vector<RowRange> affected_ranges() {
    std::vector<RowRange> reached;
    reached.reserve(changed_.size());
    for (const auto& [partition, row] : changed_) {
      reached.push_back(
          {partition, has_one_result_ ? rows_from(partition, row) : OverFrames(sorted_, partition, frame_).affected_by(row, calls_)});
      if (!frame_.from && !aggregates_.empty()) drop_prefixes_beyond(partition, sorted_.position_of(partition, row));
    }
    if (only_counts_rows_) end_where_ranks_agree(reached);
    if (!limit_ && !reached.empty()) rows_per_change_ = rows_in(reached) / reached.size();
    std::sort(reached.begin(), reached.end(), [](const RowRange& a, const RowRange& b) {
      return std::pair(a.partition, a.computed.first) < std::pair(b.partition, b.computed.first);
    });
    std::vector<RowRange> merged;
    for (const RowRange& range : reached) {
      if (!merged.empty() && merged.back().partition == range.partition && range.computed.first <= merged.back().computed.end) {
        merged.back().computed.end = std::max(merged.back().computed.end, range.computed.end);
      } else if (range.computed.first < range.computed.end) {
        merged.push_back(range);
      }
    }
    if (std::ranges::any_of(calls_, is_rank_from_first)) fit_to_ranks(merged);
    return merged;
  }

  /// Returns the positions from a changed row on, and at least that of the last row.
  Positions rows_from(Slot partition, Slot row) const {
    const std::size_t size = sorted_.rows(partition).size();
    return {std::min(sorted_.position_of(partition, row), std::max<std::size_t>(size, 1) - 1), size};
  }

  /// If all rows of a partition have one result, the rows before a computed range are affected only if that has changed.
  std::vector<RowRange> with_outdated_result(const std::vector<RowRange>& computed) const {
    std::vector<RowRange> outdated;
    for (const RowRange& range : computed) {
      const SlotSequence& rows = sorted_.rows(range.partition);
      if (sorted_.note(rows.at(0)) != sorted_.note(rows.at(range.computed.first)))
        outdated.push_back({range.partition, {0, range.computed.first}});
    }
    return outdated;
  }

  /// A row keeps its rank if as many rows were inserted before it as were removed. `reached` has the range of each entry of changed_.
  void end_where_ranks_agree(std::vector<RowRange>& reached) const {
    RowNumbers order(reached.size());
    std::iota(order.begin(), order.end(), 0);
    std::ranges::sort(order, {}, [&](std::uint32_t i) { return std::pair(reached[i].partition, reached[i].computed.first); });
    std::int64_t balance = 0;
    for (auto at = order.begin(); at != order.end(); ++at) {
      const auto [partition, row] = changed_[*at];
      auto& [first, end] = reached[*at].computed;
      const bool is_last = at + 1 == order.end() || changed_[at[1]].first != partition;
      const SlotSequence& rows = sorted_.rows(partition);
      balance += signs_[*at];
      // The last row has no result yet if it is new, or if the query had a rank limit before it was edited.
      if (!is_last || (balance == 0 && !rows.empty() && !sorted_.note(rows.at(rows.size() - 1)).empty())) {
        const std::size_t peers_end = OverFrames(sorted_, partition, frame_).peers_of(first, row).end;
        end = std::max(peers_end, balance == 0 ? first : reached[at[1]].computed.first);
      }
      if (is_last) balance = 0;
    }
  }

  /// With a rank limit, a partition has one range, which extends to its last row. This cuts it at the limit. It also extends it
  /// back over rows without results, which exist if the limit was lower before the query was edited.
  void fit_to_ranks(std::vector<RowRange>& row_ranges) {
    if (limit_) std::ranges::sort(changed_);
    for (RowRange& range : row_ranges) {
      const SlotSequence& rows = sorted_.rows(range.partition);
      auto& [first, end] = range.computed;
      if (limit_) {
        end = OverFrames(sorted_, range.partition, frame_).end_of_rank(calls_[limit_->call].kind, limit_->last);
        retract_from(range.partition, end);
        first = std::min(first, end);
      }
      const RowRange* const before = &range == row_ranges.data() ? nullptr : &range - 1;
      const std::size_t least = before != nullptr && before->partition == range.partition ? before->computed.end : 0;
      while (first > least && sorted_.note(rows.at(first - 1)).empty()) --first;
    }
    std::erase_if(row_ranges, [](const RowRange& range) { return range.computed.first == range.computed.end; });
  }

  /// Retracts the rows from `position` on. The emitted rows form a prefix of the partition, apart from rows that were just inserted among
  /// them.
  void retract_from(Slot partition, std::size_t position) {
    const SlotSequence& rows = sorted_.rows(partition);
    std::size_t between = std::ranges::equal_range(changed_, partition, {}, &std::pair<Slot, Slot>::first).size();
    for (; position < rows.size(); ++position) {
      const Slot row = rows.at(position);
      if (sorted_.note(row).empty()) {
        if (between-- == 0) return;
        continue;
      }
      out_.add_copy(-1, sorted_.row_and_note(row));
      sorted_.set_note(row, {});
    }
  }

  void drop_prefixes_beyond(Slot partition, std::size_t end) {
    const auto found = prefixes_.find(partition);
    while (found != prefixes_.end() && !found->second.empty() && found->second.back().end > end) found->second.pop_back();
  }

  void load(RowRange& range) {
    const SlotSequence& rows = sorted_.rows(range.partition);
    const OverFrames frames(sorted_, range.partition, frame_);
    const auto [first, end] = range.computed;
    const auto extend = [&](std::size_t from, std::size_t to) {
      range.loaded = {std::min(range.loaded.first, from), std::max(range.loaded.end, to)};
    };
    range.loaded = range.computed;
    for (const OverCall& call : calls_) {
      if (call.offset) extend(0, rows.size());
      else if (call.kind == OverCall::Kind::Shift) extend(frames.moved(first, call.number), frames.moved(end, call.number));
    }
    if (std::ranges::count(calls_, OverCall::Kind::Aggregate, &OverCall::kind) > 0) {
      Positions frame = frames.frame_of(first, rows.at(first));
      if (!frame_.from) {
        drop_prefixes_beyond(range.partition, frame.end);
        std::vector<Prefix>& prefixes = prefixes_[range.partition];
        if (prefixes.empty()) prefixes.push_back({0, functions_.make()});
        frame.first = prefixes.back().end;
      }
      extend(frame.first, frames.frame_of(end - 1, rows.at(end - 1)).end);
    }
    range.loaded_at = loaded_.size();
    rows.copy(range.loaded.first, range.loaded.end, loaded_);
  }

  void compute(std::span<const RowRange> row_ranges) {
    for (const Slot row : loaded_) rows_.push_back(sorted_.row(row));
    const Vectors columns = unpacked_columns(partitioning().input->fields(), rows_);
    auto sums = mapped(aggregates_, [](const AggregateCall& call) { return Vector(call.type); });
    std::vector<Vector> results = vectors_for(result_fields_);
    for (const RowRange& range : row_ranges) {
      if (!sums.empty()) aggregate(range, columns, sums);
      for (std::size_t index = 0; index < calls_.size(); ++index) {
        if (calls_[index].kind == OverCall::Kind::Shift) shift(range, calls_[index], columns, results[index]);
        else if (is_sliding_extreme(calls_[index], frame_)) extreme(range, calls_[index], columns, results[index]);
        else if (calls_[index].kind != OverCall::Kind::Aggregate) rank(range, index, results[index]);
      }
    }
    functions_.collect_results(sums);
    auto sum = sums.begin();
    for (std::size_t index = 0; index < calls_.size(); ++index) {
      if (calls_[index].kind == OverCall::Kind::Aggregate && !is_sliding_extreme(calls_[index], frame_)) results[index] = std::move(*sum++);
    }
    const std::size_t count = results.front().size();
    packed_.assign(share(std::move(results)), count);
    send_differences(row_ranges);
  }

  void aggregate(const RowRange& range, const Vectors& columns, std::vector<Vector>& out) {
    const OverFrames frames(sorted_, range.partition, frame_);
    std::vector<Prefix>* const prefixes = frame_.from ? nullptr : &prefixes_[range.partition];
    Positions held;
    functions_.clear(sliding_);
    magnitudes_.clear();
    for (std::size_t position = range.computed.first; position < range.computed.end; ++position) {
      const Positions frame = frames.frame_of(position, loaded_[range.row_of(position)]);
      if (prefixes != nullptr) {
        functions_.request_results(extended_prefix(*prefixes, frame.end, range, columns), out);
        continue;
      }
      if (magnitudes_.slide(columns, range.row_of(frame.first), range.row_of(std::max(frame.first, frame.end)))) {
        functions_.clear(sliding_);
        held = {};
      }
      const std::size_t leaving = std::min(frame.first, held.end) - held.first;
      if (leaving > 0) functions_.retract(sliding_, columns, range.row_of(held.first), leaving);
      held = {frame.first, std::max(frame.first, held.end)};
      if (frame.end > held.end) functions_.add(sliding_, columns, range.row_of(held.end), frame.end - held.end);
      held.end = std::max(held.end, frame.end);
      functions_.request_results(sliding_, out);
    }
  }

  /// Extends the last prefix to `end`. Copies are kept at intervals, so that a change near the end of a long partition need not start from
  /// its first row.
  const Accumulator& extended_prefix(std::vector<Prefix>& prefixes, std::size_t end, const RowRange& range, const Vectors& columns) {
    constexpr std::size_t kRowsBetweenCopies = 64;
    const std::size_t copied = prefixes.size() > 1 ? prefixes[prefixes.size() - 2].end : 0;
    if (small_sums_ && prefixes.back().end >= copied + kRowsBetweenCopies) {
      Prefix copy{prefixes.back().end, functions_.make()};
      functions_.merge(copy.sums, prefixes.back().sums);
      prefixes.push_back(std::move(copy));
    }
    Prefix& last = prefixes.back();
    if (end > last.end) functions_.add(last.sums, columns, range.row_of(last.end), end - last.end);
    last.end = end;
    return last.sums;
  }

  void extreme(const RowRange& range, const OverCall& call, const Vectors& columns, Vector& out) const {
    const OverFrames frames(sorted_, range.partition, frame_);
    FrameExtreme best(call.aggregate, columns);
    for (std::size_t position = range.computed.first; position < range.computed.end; ++position) {
      const Positions frame = frames.frame_of(position, loaded_[range.row_of(position)]);
      best.append_result(range.row_of(frame.first), range.row_of(std::max(frame.first, frame.end)), out);
    }
  }

  void shift(const RowRange& range, const OverCall& call, const Vectors& columns, Vector& out) const {
    const std::size_t size = sorted_.rows(range.partition).size();
    for (std::size_t position = range.computed.first; position < range.computed.end; ++position) {
      const std::size_t row = range.row_of(position);
      if (call.offset && columns[*call.offset]->is_null(row)) {
        out.push_null();
        continue;
      }
      const Int128 other = Int128{position} + call.number * (call.offset ? columns[*call.offset]->integer(row) : 1);
      if (other >= 0 && other < Int128{size}) out.append(*columns[call.value], range.row_of(static_cast<std::size_t>(other)), 1);
      else if (call.fallback) out.append(*columns[*call.fallback], row, 1);
      else out.push_null();
    }
  }

  void rank(const RowRange& range, std::size_t index, Vector& out) const {
    const OverCall& call = calls_[index];
    const OverFrames frames(sorted_, range.partition, frame_);
    const std::size_t size = sorted_.rows(range.partition).size();
    Int128 dense = call.kind == OverCall::Kind::DenseRank ? dense_rank_before(range, index) : 0;
    Positions peers;
    for (std::size_t position = range.computed.first; position < range.computed.end; ++position) {
      if (position >= peers.end) peers = frames.peers_of(position, loaded_[range.row_of(position)]);
      switch (call.kind) {
        case OverCall::Kind::RowNumber: out.push_integer(position + 1); break;
        case OverCall::Kind::Rank: out.push_integer(peers.first + 1); break;
        case OverCall::Kind::DenseRank: out.push_integer(position == peers.first ? ++dense : dense); break;
        case OverCall::Kind::PercentRank:
          out.push(size > 1 ? static_cast<double>(peers.first) / static_cast<double>(size - 1) : 0.0);
          break;
        case OverCall::Kind::CumeDist: out.push(static_cast<double>(peers.end) / static_cast<double>(size)); break;
        default: out.push_integer(tile_of(static_cast<std::int64_t>(position), static_cast<std::int64_t>(size), call.number));
      }
    }
  }

  Int128 dense_rank_before(const RowRange& range, std::size_t index) const {
    if (range.computed.first == 0) return 0;
    std::string_view results = sorted_.note(sorted_.rows(range.partition).at(range.computed.first - 1));
    for (std::size_t before = 0; before < index; ++before) take_value(results, result_fields_[before].type);
    return unpack_integer(results);
  }

  void send_differences(std::span<const RowRange> row_ranges) {
    std::size_t result = 0;
    for (const RowRange& range : row_ranges) {
      for (std::size_t position = range.computed.first; position < range.computed.end; ++position, ++result) {
        const Slot row = loaded_[range.row_of(position)];
        if (sorted_.note(row) == packed_[result]) continue;
        if (!sorted_.note(row).empty()) out_.add_copy(-1, sorted_.row_and_note(row));
        sorted_.set_note(row, packed_[result]);
        out_.add(1, sorted_.row_and_note(row));
      }
    }
  }

  void expire(Slot partition, std::int64_t) override { sorted_.take_all(partition); }
  void expired() override { sorted_.release(); }

  bool at_end_;
  std::optional<RankLimit> limit_;
  SlotTimers waiting_;  // in batch mode: the partitions that have changed
  OverFrame frame_;
  std::optional<SortColumn> measured_;
  std::vector<OverCall> calls_;
  Fields result_fields_;
  std::vector<AggregateCall> aggregates_;  // except those that FrameExtreme computes
  Accumulators functions_;
  bool small_sums_;
  bool has_one_result_ = false;    // the frame of each row is its whole partition
  bool only_counts_rows_ = false;  // all calls are ROW_NUMBER or RANK, without a limit
  Accumulator sliding_;
  FrameMagnitudes magnitudes_;                    // of the rows in sliding_
  std::map<Slot, std::vector<Prefix>> prefixes_;  // by partition, ascending; in memory only

  SortedPartitions sorted_;
  std::optional<PartitionTotals> totals_;
  PackedEmitter out_;
  RowKeys keys_;
  std::vector<std::pair<Slot, Slot>> changed_;  // pairs of a partition and a row that was inserted or removed
  std::vector<Sign> signs_;                     // of each of these
  std::uint32_t step_ = 1;
  std::vector<std::uint32_t> step_of_;  // by partition: the last step that changed it
  std::size_t step_partitions_ = 0;     // the number of partitions that this step has changed
  std::size_t reachable_ = 0;           // the total rows of those
  std::size_t rows_per_change_ = 0;     // affected by one change on average, in the last step
  std::vector<Slot> loaded_;
  std::vector<std::string_view> rows_;
  PackedRows packed_;
};

}  // namespace

OperatorFactory over_sorted(OverSpec spec, RowOrder order) {
  return [spec = std::move(spec), order = std::move(order)] { return std::make_unique<OverSorted>(spec, order); };
}

}  // namespace weir::rows
