#include <weir/state/change_cursor.hpp>

#include <algorithm>
#include <ranges>
#include <utility>

#include <weir/state/change_bytes.hpp>
#include <weir/state/page_codec.hpp>

namespace weir::lsm {

std::string PendingMerges::applied_to(std::string_view value) {
  const std::vector<std::string> merges = std::exchange(newest_first_, {});
  std::vector<std::string_view> oldest_first{value};
  oldest_first.insert(oldest_first.end(), merges.rbegin(), merges.rend());
  return merge_pages(oldest_first);
}

std::string PendingMerges::as_one_merge() {
  std::string joined = std::move(newest_first_.back());
  for (newest_first_.pop_back(); !newest_first_.empty(); newest_first_.pop_back()) joined += newest_first_.back();
  return joined;
}

MergedCursor::MergedCursor(std::vector<std::unique_ptr<ChangeCursor>> newest_first, std::optional<std::string> end)
    : cursors_(std::move(newest_first)), end_(std::move(end)), changes_(cursors_.size()) {
  for (std::size_t cursor = 0; cursor < cursors_.size(); ++cursor) {
    const std::optional<ChangeEntry> entry = cursors_[cursor]->next();
    if (!entry) continue;
    changes_[cursor] = *entry;
    heap_.push_back({head_of_key(entry->key), cursor});
  }
  std::ranges::sort(heap_, [this](const Front& one, const Front& other) { return comes_before(one, other); });
}

bool MergedCursor::comes_before(const Front& one, const Front& other) const {
  if (one.head != other.head) return one.head < other.head;
  const int order = changes_[one.cursor].key.compare(changes_[other.cursor].key);
  return order != 0 ? order < 0 : one.cursor < other.cursor;
}

/// Sifts down in place: the oldest run has most of the changes, so the top of the heap often does not move.
void MergedCursor::advance() {
  ++taken_;
  Front front = heap_.front();
  if (const std::optional<ChangeEntry> entry = cursors_[front.cursor]->next()) {
    changes_[front.cursor] = *entry;
    front.head = head_of_key(entry->key);
  } else {
    front = heap_.back();
    heap_.pop_back();
    if (heap_.empty()) return;
  }
  std::size_t at = 0;
  for (std::size_t child = 1; child < heap_.size(); child = 2 * at + 1) {
    if (child + 1 < heap_.size() && comes_before(heap_[child + 1], heap_[child])) ++child;
    if (!comes_before(heap_[child], front)) break;
    heap_[std::exchange(at, child)] = heap_[child];
  }
  heap_[at] = front;
}

std::optional<ChangeEntry> MergedCursor::next() {
  while (key_ && is_at_same_key()) advance();
  if (heap_.empty() || (end_ && first().key >= *end_)) return std::nullopt;
  key_ = first().key;
  return first().change == Change::Merge ? gather_merges() : first();
}

ChangeEntry MergedCursor::gather_merges() {
  PendingMerges merges;
  for (; is_at_same_key() && first().change == Change::Merge; advance()) merges.add_older(first().value);
  if (!is_at_same_key()) return {Change::Merge, *key_, value_ = merges.as_one_merge()};
  value_ = merges.applied_to(first().value);
  return {value_.empty() ? Change::Erase : Change::Put, *key_, value_};
}

}  // namespace weir::lsm
