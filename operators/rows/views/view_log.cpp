#include <weir/rows/view_log.hpp>

#include <algorithm>
#include <utility>

namespace weir::rows {
namespace {

constexpr std::size_t kMostViewLogBytes = 64 << 20;
constexpr std::size_t kViewLogEntryBytes = 100;  // the memory of an entry besides its row
constexpr std::size_t kLeastLogSegments = 2;     // kept whatever their size, so that one large checkpoint ends no subscription
constexpr Duration kLeastLogAge{2000};           // likewise, however frequent checkpoints are
constexpr const char* kCorruptViewLog = "the change log of a materialized view is corrupt";

}  // namespace

void ViewLog::adopt(Slot slot, ProcessingTime now) {
  const auto stamp = stored_as<std::uint64_t>(table_.key(slot).bytes.substr(row_in(slot).size()), kCorruptViewLog);
  is_subscribed_ = is_subscribed_ || stamp % 2 == 1;
  last_restored_ = std::max<CheckpointId>(last_restored_, stamp / 2);
  list(stamp / 2, slot, now);
}

void ViewLog::append(CheckpointId checkpoint, const std::vector<CountChange>& changes, ProcessingTime now) {
  if (segments_.contains(checkpoint)) return;
  for (const CountChange& change : changes) add(checkpoint, table_.key(change.slot), change.difference, now);
}

void ViewLog::trim(ProcessingTime now) {
  while (!segments_.empty()) {
    const Segment& oldest = segments_.begin()->second;
    if (now - oldest.logged < kLeastLogAge) return;
    if (now - oldest.logged <= kChangeRetention && (bytes_ <= kMostViewLogBytes || segments_.size() <= kLeastLogSegments)) return;
    erase(segments_.begin());
  }
}

/// The first segment is the result of the previous merge. Waiting until the others are as large keeps the cost per change constant.
std::optional<CheckpointId> ViewLog::merge_until(CheckpointId checkpoint) {
  if (checkpoint <= last_restored_) return std::nullopt;
  const auto first = segments_.upper_bound(last_restored_);
  const auto end = segments_.upper_bound(checkpoint);
  if (first == end || summarized(first->first, {checkpoint}).changes_bytes < first->second.bytes) return std::nullopt;
  const CheckpointId unreachable = first->first;
  const ProcessingTime logged = std::prev(end)->second.logged;
  std::map<std::pair<std::uint64_t, std::string>, std::int64_t> differences;  // by the hash and bytes of the row
  for (auto segment = first; segment != end; segment = erase(segment)) {
    for (const Entry& entry : segment->second.entries) {
      const RowKey row = key_in(table_.key(entry.slot).hash, row_in(entry.slot));
      differences[{row.hash, std::string(row.bytes)}] += difference_in(entry.slot);
    }
  }
  for (const auto& [row, difference] : differences) {
    if (difference != 0) add(checkpoint, key_in(row.first, row.second), difference, logged);
  }
  return unreachable;
}

CutSummary ViewLog::summarized(CheckpointId after, CutSummary cut) const {
  for (auto segment = segments_.upper_bound(after); segment != segments_.end() && segment->first <= cut.checkpoint; ++segment) {
    cut.changes_digest += segment->second.digest;
    cut.changes_bytes += segment->second.bytes;
  }
  return cut;
}

void ViewLog::read(CheckpointId after, const ChangeRange& range, std::string& page) {
  const auto part_of = [&](const Entry& entry) { return entry.hash * range.parts >> 32; };
  std::vector<Entry> found;
  for (auto segment = segments_.upper_bound(after); segment != segments_.end() && segment->first <= range.until; ++segment) {
    std::vector<Entry>& entries = segment->second.entries;
    if (!std::exchange(segment->second.is_sorted, true)) std::ranges::sort(entries, {}, &Entry::hash);
    found.insert(found.end(), std::ranges::lower_bound(entries, range.part, {}, part_of),
                 std::ranges::upper_bound(entries, range.part, {}, part_of));
  }
  const auto is_before = [&](const Entry& a, const Entry& b) {
    return a.hash != b.hash ? a.hash < b.hash : row_in(a.slot) < row_in(b.slot);
  };
  std::ranges::sort(found, is_before);
  std::int64_t difference = 0;
  for (std::size_t i = 0; i < found.size(); ++i) {
    difference += difference_in(found[i].slot);
    if (i + 1 < found.size() && !is_before(found[i], found[i + 1])) continue;
    if (difference * range.sign > 0) {
      pack_integer(difference, page);
      page += row_in(found[i].slot);
    }
    difference = 0;
  }
}

void ViewLog::add(CheckpointId checkpoint, const RowKey& row, std::int64_t difference, ProcessingTime now) {
  const std::uint64_t stamp = checkpoint * 2 + (is_subscribed_ ? 1 : 0);
  key_.assign(row.bytes).append(reinterpret_cast<const char*>(&stamp), sizeof stamp);
  const Slot slot = table_.find_or_add(key_in(row.hash, key_), sizeof(Value)).first;
  table_.store(slot, Value{.difference = difference});
  list(checkpoint, slot, now);
}

/// Adds an entry of the table to the segment of its checkpoint.
void ViewLog::list(CheckpointId checkpoint, Slot slot, ProcessingTime now) {
  const RowKey row = key_in(table_.key(slot).hash, row_in(slot));
  Segment& segment = segments_.try_emplace(checkpoint, Segment{now}).first->second;
  segment.entries.push_back({static_cast<std::uint32_t>(row.hash), slot});
  segment.digest += digest_of_row(row.hash, difference_in(slot));
  segment.bytes += row.bytes.size() + kViewLogEntryBytes;
  bytes_ += row.bytes.size() + kViewLogEntryBytes;
}

ViewLog::Segments::iterator ViewLog::erase(Segments::iterator segment) {
  for (const Entry& entry : segment->second.entries) table_.erase(entry.slot);
  bytes_ -= segment->second.bytes;
  return segments_.erase(segment);
}

std::string_view ViewLog::row_in(Slot slot) const {
  const std::string_view key = table_.key(slot).bytes;
  return key.substr(0, key.size() - sizeof(std::uint64_t));
}

std::int64_t ViewLog::difference_in(Slot slot) const { return stored_as<Value>(table_.value(slot), kCorruptViewLog).difference; }

}  // namespace weir::rows
