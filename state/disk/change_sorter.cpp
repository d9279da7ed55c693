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

using Change = ColdStore::Change;
using Changed = ColdStore::Changed;

constexpr std::size_t kRunBlockBytes = 16 << 10;      // the read size; large enough for hundreds of megabytes per second
constexpr std::size_t kLongestRunBytes = 32 << 20;    // a longer run would not fit the processor's caches during the sort
constexpr std::size_t kMostMergeBytes = 4 << 20;      // 256 runs, unless rows are wide
constexpr std::uint64_t kMostSortedBytes = 2U << 30;  // disk space, in addition to the store

/// Yields the changes in `block`, and then those in the log's blocks from `first` up to `end`.
class SpilledRunCursor final : public lsm::ChangeCursor {
 public:
  SpilledRunCursor(ColdLog* log, std::size_t first, std::size_t end, std::vector<std::byte> block = {})
      : log_(log), next_block_(first), end_(end), block_(std::move(block)), rest_(as_text(block_)) {}

  std::optional<Changed> next() override {
    if (rest_.empty() && next_block_ < end_) rest_ = as_text(block_ = log_->read(next_block_++));
    return rest_.empty() ? std::nullopt : std::optional(take_change(rest_));
  }

 private:
  ColdLog* log_;
  std::size_t next_block_;
  std::size_t end_;
  std::vector<std::byte> block_;
  std::string_view rest_;
};

}  // namespace

class ChangeSorter::Merge {
 public:
  std::unique_ptr<ColdLog> log;
  lsm::MergedCursor runs;
  Into into;
  std::string value = {};

  std::optional<Changed> next() {
    while (std::optional<Changed> changed = runs.next()) {
      if (changed->change == Change::Merge) {
        if (into == Into::AnyStore) return changed;
        changed->value = value = merge_pages(std::array{changed->value});
      }
      changed->change = changed->value.empty() ? Change::Erase : Change::Put;
      if (changed->change == Change::Put || into == Into::AnyStore) return changed;
    }
    return std::nullopt;
  }
};

/// Each table has a sorter, which uses up to three times the size of a run.
ChangeSorter::ChangeSorter(ColdDisk& disk) : disk_(disk), longest_run_bytes_(within_memory_limit(4 * kLongestRunBytes) / 4) {}

void ChangeSorter::add(const Changed& changed) {
  places_.push_back({head_of_key(changed.key), added_.size()});
  append_change(added_, changed);
  bytes_ += added_.size() - places_.back().at;
  if (added_.size() >= longest_run_bytes_) set_aside();
}

void ChangeSorter::sort(const std::function<void(std::string_view)>& take) {
  const std::string added = std::exchange(added_, {});
  std::vector<Place> places = std::exchange(places_, {});
  // Among the changes of one key, the newest comes first.
  const auto key_at = [&](const Place& place) { return std::pair(key_of_change(std::string_view(added).substr(place.at)), ~place.at); };
  std::ranges::sort(places, [&](const Place& one, const Place& other) {
    return one.head != other.head ? one.head < other.head : key_at(one) < key_at(other);
  });
  std::string block;
  for (const Place& place : places) {
    std::string_view rest = std::string_view(added).substr(place.at);
    take_change(rest);
    block.append(added, place.at, added.size() - rest.size() - place.at);
    if (block.size() < kRunBlockBytes && &place != &places.back()) continue;
    take(block);
    block.clear();
  }
}

void ChangeSorter::set_aside() {
  if (places_.empty()) return;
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

ColdStore::SortedChanges ChangeSorter::merge(Into into) {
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
