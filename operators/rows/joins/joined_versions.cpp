#include <weir/rows/joined_versions.hpp>

#include <cstring>

namespace weir::rows {

JoinedVersions::JoinedVersions(OperatorContext& context, const std::string& name, std::optional<Duration> time_to_live)
    : context_(context), time_to_live_(time_to_live) {
  table_ = &RowTable::declare(context.state(), name,
                              {.forgetting = [this](const RowTable&, Slot slot) { ends_.cancel(slot); },
                               .restored = [this](const RowTable&, Slot slot) { prolong(slot); },
                               .on_disk = time_to_live ? std::nullopt : std::optional(RowTable::OnDisk())});
}

JoinedVersions::Version JoinedVersions::settle(const LeftRow& left, Version found) {
  std::int64_t count = 0;
  key_.assign(left.key.bytes).append(reinterpret_cast<const char*>(&left.time), sizeof left.time).append(left.row);
  const RowKey key = key_in(left.key.hash, key_);
  Slot slot = table_->find(key);
  if (slot == kNoSlot && left.sign < 0) return found;
  if (slot == kNoSlot) {
    value_.assign(sizeof count, '\0').append(1, found ? '\1' : '\0').append(found.value_or(""));
    slot = table_->find_or_add(key, value_.size()).first;
  } else {
    value_ = table_->value(slot);
    if (value_.size() <= sizeof count) throw Failure("a row in the state of a temporal join is damaged");
    std::memcpy(&count, value_.data(), sizeof count);
  }
  count += left.sign;
  std::memcpy(value_.data(), &count, sizeof count);
  if (count > 0) {
    table_->assign(slot, value_);
    prolong(slot);
  } else {
    ends_.cancel(slot);
    table_->erase(slot);
  }
  return value_[sizeof count] == 0 ? Version() : std::string_view(value_).substr(sizeof count + 1);
}

void JoinedVersions::prolong(Slot slot) {
  if (!time_to_live_) return;
  const ProcessingTime end = context_.now() + *time_to_live_;
  ends_.set(slot, end.ms);
  context_.wake_at(end);
}

void JoinedVersions::expire(ProcessingTime now) {
  for (Slot slot = ends_.take_due(now.ms); slot != kNoSlot; slot = ends_.take_due(now.ms)) table_->erase(slot);
  if (const auto next = ends_.earliest()) context_.wake_at({*next});
}

}  // namespace weir::rows
