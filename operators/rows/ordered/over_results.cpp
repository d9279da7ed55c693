#include <weir/rows/over_results.hpp>

#include <algorithm>

#include <weir/base/mapped.hpp>
#include <weir/rows/frame_extreme.hpp>

namespace weir::rows {
namespace {

/// Returns the NTILE (from 1) of a position (from 0). The first tiles have one row more than the others.
std::int64_t tile_of(std::int64_t position, std::int64_t rows, std::int64_t tiles) {
  const std::int64_t small = rows / tiles;
  const std::int64_t in_large = rows % tiles * (small + 1);
  return 1 + (position < in_large ? position / (small + 1) : rows % tiles + (position - in_large) / small);
}

bool is_sliding_extreme(const OverCall& call, const OverFrame& frame) {
  const AggregateKind kind = call.aggregate.kind;
  return call.kind == OverCall::Kind::Aggregate && frame.from && (kind == AggregateKind::Min || kind == AggregateKind::Max);
}

std::vector<AggregateCall> accumulated_among(std::vector<OverCall> calls, const OverFrame& frame) {
  std::erase_if(calls, [&](const OverCall& call) { return is_sliding_extreme(call, frame); });
  return aggregates_among(calls);
}

}  // namespace

bool emit_over_result(SortedPartitions& sorted, Slot row, std::string_view result, PackedEmitter& out) {
  if (sorted.note(row) == result) return false;
  const bool is_update = !sorted.note(row).empty();
  if (is_update) out.add_copy(-1, sorted.row_and_note(row));
  sorted.set_note(row, result);
  out.add(1, sorted.row_and_note(row));
  return is_update;
}

OverResults::OverResults(const OverSpec& spec, const OverFrame& frame, SortedPartitions& sorted, PackedEmitter& out)
    : input_(spec.partitioning.input->fields()),
      frame_(frame),
      calls_(spec.calls),
      aggregates_(accumulated_among(calls_, frame_)),
      functions_(aggregates_, input_, frame_.from ? RowType::Signs::Some : RowType::Signs::None),
      small_sums_(keeps_no_values(aggregates_, RowType::Signs::None)),
      sliding_(functions_.make()),
      magnitudes_(aggregates_, input_),
      sorted_(sorted),
      out_(out) {
  const Fields& output = spec.partitioning.output->fields();
  result_fields_.assign(output.end() - static_cast<std::ptrdiff_t>(calls_.size()), output.end());
}

void OverResults::recompute(std::vector<RowRange> row_ranges) {
  for (std::size_t first = 0, end = 0; first < row_ranges.size(); first = end) {
    for (; end < row_ranges.size() && loaded_.size() < kRowsAtOnce; ++end) load(row_ranges[end]);
    compute(std::span(row_ranges).subspan(first, end - first));
    loaded_.clear();
  }
}

void OverResults::note_change(Slot partition, Slot row) {
  if (!frame_.from && !aggregates_.empty()) drop_prefixes_beyond(partition, sorted_.position_of(partition, row));
}

void OverResults::drop_prefixes_beyond(Slot partition, std::size_t end) {
  const auto found = prefixes_.find(partition);
  while (found != prefixes_.end() && !found->second.empty() && found->second.back().end > end) found->second.pop_back();
}

void OverResults::load(RowRange& range) {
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

void OverResults::compute(std::span<const RowRange> row_ranges) {
  for (const Slot row : loaded_) rows_.push_back(sorted_.row(row));
  const Vectors columns = unpacked_columns(input_, rows_);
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

void OverResults::aggregate(const RowRange& range, const Vectors& columns, std::vector<Vector>& out) {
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
const Accumulator& OverResults::extended_prefix(std::vector<Prefix>& prefixes, std::size_t end, const RowRange& range,
                                                const Vectors& columns) {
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

void OverResults::extreme(const RowRange& range, const OverCall& call, const Vectors& columns, Vector& out) const {
  const OverFrames frames(sorted_, range.partition, frame_);
  FrameExtreme best(call.aggregate, columns);
  for (std::size_t position = range.computed.first; position < range.computed.end; ++position) {
    const Positions frame = frames.frame_of(position, loaded_[range.row_of(position)]);
    best.append_result(range.row_of(frame.first), range.row_of(std::max(frame.first, frame.end)), out);
  }
}

void OverResults::shift(const RowRange& range, const OverCall& call, const Vectors& columns, Vector& out) const {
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

void OverResults::rank(const RowRange& range, std::size_t index, Vector& out) const {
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
      case OverCall::Kind::PercentRank: out.push(size > 1 ? static_cast<double>(peers.first) / static_cast<double>(size - 1) : 0.0); break;
      case OverCall::Kind::CumeDist: out.push(static_cast<double>(peers.end) / static_cast<double>(size)); break;
      default: out.push_integer(tile_of(static_cast<std::int64_t>(position), static_cast<std::int64_t>(size), call.number));
    }
  }
}

Int128 OverResults::dense_rank_before(const RowRange& range, std::size_t index) const {
  if (range.computed.first == 0) return 0;
  std::string_view results = sorted_.note(sorted_.rows(range.partition).at(range.computed.first - 1));
  for (std::size_t before = 0; before < index; ++before) take_value(results, result_fields_[before].type);
  return unpack_integer(results);
}

void OverResults::send_differences(std::span<const RowRange> row_ranges) {
  std::size_t result = 0;
  for (const RowRange& range : row_ranges) {
    for (std::size_t position = range.computed.first; position < range.computed.end; ++position, ++result) {
      emit_over_result(sorted_, loaded_[range.row_of(position)], packed_[result], out_);
    }
  }
}

}  // namespace weir::rows
