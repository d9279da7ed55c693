#include <weir/rows/frame_sums.hpp>

#include <algorithm>

#include <weir/rows/over_operators.hpp>

namespace weir::rows {

FrameSums::FrameSums(const std::vector<AggregateCall>& calls, const Fields& input, RowType::Signs signs)
    : functions_(calls, input, signs) {}

void FrameSums::open(OperatorState& state, const std::string& name) {
  stored_ = &RowTable::declare(state, name, {.on_disk = RowTable::OnDisk()});
}

std::optional<std::int64_t> FrameSums::load(Slot slot, const RowKey& partition) {
  if (slot >= sums_.size()) sums_.resize(slot + 1);
  const Slot entry = stored_->find(partition);
  if (entry == kNoSlot) {
    sums_[slot] = functions_.make();
    return std::nullopt;
  }
  std::string_view bytes = stored_->value(entry).substr(sizeof(std::int64_t));
  sums_[slot] = functions_.load(bytes);
  return head_in<std::int64_t>(stored_->value(entry));
}

void FrameSums::unload(Slot slot) {
  if (slot < sums_.size()) sums_[slot].reset();
}

std::size_t FrameSums::store(Slot slot, const RowKey& partition, std::int64_t next) {
  value_ = bytes_of_head(next);
  functions_.save(of(slot), value_);
  stored_->assign(stored_->find_or_add(partition).first, value_);
  return value_.size();
}

void FrameSums::erase_stored(const RowKey& partition) {
  if (const Slot entry = stored_->find(partition); entry != kNoSlot) stored_->erase(entry);
}

std::vector<AggregateCall> aggregates_among(const std::vector<OverCall>& calls) {
  std::vector<AggregateCall> aggregates;
  for (const OverCall& call : calls) {
    if (call.kind == OverCall::Kind::Aggregate) aggregates.push_back(call.aggregate);
  }
  return aggregates;
}

bool keeps_no_values(const std::vector<AggregateCall>& calls, RowType::Signs signs) {
  const AggregateKind last = signs == RowType::Signs::Some ? AggregateKind::StddevSamp : AggregateKind::LastValue;
  return std::ranges::all_of(calls, [&](const AggregateCall& call) { return call.kind <= last && !call.distinct; });
}

}  // namespace weir::rows
