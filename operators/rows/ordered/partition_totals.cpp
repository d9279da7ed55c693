#include <weir/rows/partition_totals.hpp>

#include <algorithm>
#include <utility>

#include <weir/base/mapped.hpp>
#include <weir/rows/over_results.hpp>

namespace weir::rows {

bool PartitionTotals::can_maintain(const std::vector<AggregateCall>& calls, const Fields& input) {
  return std::ranges::all_of(calls, [&](const AggregateCall& call) {
    using enum AggregateKind;
    if (call.kind == Sum || call.kind == Sum0 || call.kind == Avg) return input[call.arguments.front()].type.is_exact();
    return call.kind == Count || call.kind == Min || call.kind == Max || call.kind == Percentile;
  });
}

PartitionTotals::PartitionTotals(const std::vector<AggregateCall>& calls, Fields input, SortedPartitions& sorted)
    : input_(std::move(input)),
      results_(mapped(calls, [](const AggregateCall& call) { return Field{"", call.type}; })),
      functions_(calls, input_, RowType::Signs::Some),
      sorted_(sorted) {}

bool PartitionTotals::apply(const Change& change, const RowBatch& in, std::size_t row) {
  constexpr std::size_t kFewRows = 128;  // reading so many again does not justify the memory of an accumulator
  const auto total = totals_.find(change.partition);
  if (total == totals_.end()) {
    if (sorted_.rows(change.partition).size() > change.position + kFewRows && !loaded_.contains(change.partition))
      starting_.insert(change.partition);
    return false;
  }
  std::vector<Slot>& inserted = changed_[change.partition];
  if (in.sign(row) > 0) {
    functions_.add(total->second, in.columns, row);
    inserted.push_back(change.stored);
  } else {
    functions_.retract(total->second, in.columns, row);
  }
  return true;
}

std::optional<std::size_t> PartitionTotals::end_step(PackedEmitter& out) {
  for (const Slot partition : std::exchange(starting_, {})) totals_[partition] = total_of(partition);
  loaded_.clear();
  if (changed_.empty()) return std::nullopt;
  const auto changed = std::exchange(changed_, {});
  std::vector<Vector> results = vectors_for(results_);
  for (const auto& [partition, inserted] : changed) functions_.append_results(totals_.at(partition), results);
  packed_.assign(share(std::move(results)), changed.size());
  std::size_t updated = 0;
  for (std::size_t i = 0; const auto& [partition, inserted] : changed) updated += emit(partition, inserted, packed_[i++], out);
  return updated / changed.size();
}

Accumulator PartitionTotals::total_of(Slot partition) {
  constexpr std::size_t kRowsAtOnce = OverResults::kRowsAtOnce;
  const SlotSequence& rows = sorted_.rows(partition);
  Accumulator total = functions_.make();
  for (std::size_t first = 0; first < rows.size(); first += kRowsAtOnce) {
    std::vector<Slot> slots;
    rows.copy(first, std::min(first + kRowsAtOnce, rows.size()), slots);
    std::vector<std::string_view> packed = mapped(slots, [this](Slot row) { return sorted_.row(row); });
    functions_.add(total, unpacked_columns(input_, packed), 0, slots.size());
  }
  return total;
}

/// Returns the number of earlier rows that were updated.
std::size_t PartitionTotals::emit(Slot partition, const std::vector<Slot>& inserted, std::string_view result, PackedEmitter& out) {
  const SlotSequence& rows = sorted_.rows(partition);
  std::size_t earlier = 0;  // only the inserted rows have no result
  while (earlier < rows.size() && sorted_.note(rows.at(earlier)).empty()) ++earlier;
  std::vector<Slot> outdated;
  if (earlier < rows.size() && sorted_.note(rows.at(earlier)) == result) {
    // An inserted row may have been taken again in the same step.
    std::ranges::copy_if(inserted, std::back_inserter(outdated), [&](Slot row) {
      const std::size_t position = sorted_.position_of(partition, row);
      return position < rows.size() && rows.at(position) == row;
    });
  } else if (!rows.empty()) {
    rows.copy(0, rows.size(), outdated);
  }
  std::size_t updated = 0;
  for (const Slot row : outdated) updated += emit_over_result(sorted_, row, result, out) ? 1 : 0;
  return updated;
}

}  // namespace weir::rows
