#include <weir/state/change_sorter.hpp>

#include <algorithm>
#include <array>
#include <utility>

#include <weir/base/bytes.hpp>
#include <weir/base/process_memory.hpp>
#include <weir/state/change_bytes.hpp>
#include <weir/state/change_cursor.hpp>
#include <weir/state/page_codec.hpp>

namespace weir {
namespace {

using Change = KeyValueStore::Change;
using ChangeEntry = KeyValueStore::ChangeEntry;

constexpr std::size_t kRunBlockBytes = 16 << 10;      // the read size; large enough for hundreds of megabytes per second
constexpr std::size_t kLongestRunBytes = 32 << 20;    // a longer run would not fit the processor's caches during the sort
constexpr std::size_t kMostMergeBytes = 4 << 20;      // 256 runs, unless rows are wide
constexpr std::uint64_t kMostSortedBytes = 2U << 30;  // disk space, in addition to the store

/// Yields the changes in `block`, and then those in the log's blocks from `first` up to `end`.
class SpilledRunCursor final : public lsm::ChangeCursor {
 public:
  SpilledRunCursor(BlockLog* log, std::size_t first, std::size_t end, std::vector<std::byte> block = {})
      : log_(log), next_block_(first), end_(end), block_(std::move(block)), rest_(as_text(block_)) {}

  std::optional<ChangeEntry> next() override {
    if (rest_.empty() && next_block_ < end_) rest_ = as_text(block_ = log_->read(next_block_++));
    return rest_.empty() ? std::nullopt : std::optional(take_change(rest_));
  }

 private:
  BlockLog* log_;
  std::size_t next_block_;
  std::size_t end_;
  std::vector<std::byte> block_;
  std::string_view rest_;
};

}  // namespace

class ChangeSorter::Merge {
 public:
  std::unique_ptr<BlockLog> log;
  lsm::MergedCursor runs;
  Into into;
  std::string value = {};

  std::optional<ChangeEntry> next() {
    while (std::optional<ChangeEntry> entry = runs.next()) {
      if (entry->change == Change::Merge) {
        if (into == Into::AnyStore) return entry;
        entry->value = value = merge_pages(std::array{entry->value});
      }
      entry->change = entry->value.empty() ? Change::Erase : Change::Put;
      if (entry->change == Change::Put || into == Into::AnyStore) return entry;
    }
    return std::nullopt;
  }
};

/// Each table has a sorter, which uses up to three times the size of a run.
ChangeSorter::ChangeSorter(StoreFactory& disk) : disk_(disk), longest_run_bytes_(within_memory_limit(4 * kLongestRunBytes) / 4) {}

void ChangeSorter::add(const ChangeEntry& entry) {
  sort_keys_.push_back({head_of_key(entry.key), added_.size()});
  append_change(added_, entry);
  bytes_ += added_.size() - sort_keys_.back().at;
  if (added_.size() >= longest_run_bytes_) set_aside();
}

void ChangeSorter::sort(const std::function<void(std::string_view)>& take) {
  const std::string added = std::exchange(added_, {});
  std::vector<SortKey> sort_keys = std::exchange(sort_keys_, {});
  // Among the changes of one key, the newest comes first.
  const auto key_at = [&](const SortKey& sort_key) {
    return std::pair(key_of_change(std::string_view(added).substr(sort_key.at)), ~sort_key.at);
  };
  std::ranges::sort(sort_keys, [&](const SortKey& one, const SortKey& other) {
    return one.head != other.head ? one.head < other.head : key_at(one) < key_at(other);
  });
  std::string block;
  for (const SortKey& sort_key : sort_keys) {
    std::string_view rest = std::string_view(added).substr(sort_key.at);
    take_change(rest);
    block.append(added, sort_key.at, added.size() - rest.size() - sort_key.at);
    if (block.size() < kRunBlockBytes && &sort_key != &sort_keys.back()) continue;
    take(block);
    block.clear();
  }
}

void ChangeSorter::set_aside() {
  if (sort_keys_.empty()) return;
  if (!log_) log_ = disk_.open_log();
  run_ends_.push_back(run_ends_.empty() ? 0 : run_ends_.back());
  std::size_t largest = 0;
  sort([&](std::string_view block) {
    log_->append(as_span(block));
    ++run_ends_.back();
    largest = std::max(largest, block.size());
  });
  merge_bytes_ += std::max(largest, kRunBlockBytes);
}

bool ChangeSorter::is_full() const { return merge_bytes_ >= kMostMergeBytes || bytes_ >= kMostSortedBytes; }

KeyValueStore::SortedChanges ChangeSorter::merge(Into into) {
  if (log_ || added_.size() > kMostMergeBytes) set_aside();
  std::vector<std::byte> newest;
  sort([&](std::string_view block) { std::ranges::copy(as_span(block), std::back_inserter(newest)); });
  bytes_ = merge_bytes_ = 0;
  std::vector<std::unique_ptr<lsm::ChangeCursor>> runs;  // the newest first
  runs.push_back(std::make_unique<SpilledRunCursor>(nullptr, 0, 0, std::move(newest)));
  for (; !run_ends_.empty(); run_ends_.pop_back())
    runs.push_back(std::make_unique<SpilledRunCursor>(log_.get(), run_ends_.size() > 1 ? run_ends_.end()[-2] : 0, run_ends_.back()));
  // Shared by the copies of the returned function.
  const auto merge = std::make_shared<Merge>(Merge{std::move(log_), lsm::MergedCursor(std::move(runs)), into});
  return [merge] { return merge->next(); };
}

}  // namespace weir
