#include <weir/rows/joined_versions.hpp>

#include <cstring>

namespace weir::rows {

JoinedVersions::JoinedVersions(OperatorContext& context, const std::string& name, std::optional<Duration> time_to_live)
    : table_(context, name, time_to_live) {}

JoinedVersions::Version JoinedVersions::settle(const LeftRow& left, Version found) {
  std::int64_t count = 0;
  key_.assign(left.key.bytes).append(reinterpret_cast<const char*>(&left.time), sizeof left.time).append(left.row);
  const RowKey key = key_in(left.key.hash, key_);
  table_.fetch({&key, 1});
  RowTable& entries = table_.entries();
  Slot slot = entries.find(key);
  if (slot == kNoSlot && left.sign < 0) return found;
  if (slot == kNoSlot) {
    value_.assign(sizeof count, '\0').append(1, found ? '\1' : '\0').append(found.value_or(""));
    slot = entries.find_or_add(key, value_.size()).first;
  } else {
    value_ = entries.value(slot);
    if (value_.size() <= sizeof count) throw Failure("a row in the state of a temporal join is corrupt");
    std::memcpy(&count, value_.data(), sizeof count);
  }
  count += left.sign;
  std::memcpy(value_.data(), &count, sizeof count);
  if (count > 0) {
    entries.assign(slot, value_);
    table_.prolong(slot);
  } else {
    table_.erase(slot);
  }
  return value_[sizeof count] == 0 ? Version() : std::string_view(value_).substr(sizeof count + 1);
}

}  // namespace weir::rows
