#include <weir/state/change_sorter.hpp>

#include <algorithm>
#include <array>
#include <utility>

#include <weir/base/bytes.hpp>
#include <weir/base/process_memory.hpp>
#include <weir/state/change_bytes.hpp>
#include <weir/state/page_codec.hpp>

namespace weir {
namespace {

using Change = ColdStore::Change;
using Changed = ColdStore::Changed;

constexpr std::size_t kRunBlockBytes = 16 << 10;      // read at a time: a disk gives hundreds of megabytes a second so
constexpr std::size_t kLongestRunBytes = 32 << 20;    // a longer one would be sorted outside of the processor's caches
constexpr std::size_t kMostMergeBytes = 4 << 20;      // 256 runs, unless rows are wide
constexpr std::uint64_t kMostSortedBytes = 2U << 30;  // on disk, beside the store

}  // namespace

class ChangeSorter::Merge {
 public:
  /// `newest` is a run in one block.
  Merge(std::unique_ptr<ColdLog> log, const std::vector<std::size_t>& run_ends, std::vector<std::byte> newest, Into into)
      : log_(std::move(log)), into_(into) {
    for (const std::size_t end : run_ends) runs_.push_back({runs_.empty() ? 0 : runs_.back().end, end});
    runs_.emplace_back().block = std::move(newest);
    runs_.back().rest = as_text(runs_.back().block);
    for (std::size_t run = 0; run < runs_.size(); ++run) advance(run);
  }

  std::optional<Changed> next() {
    while (!heap_.empty()) {
      const Change change = combine();
      if (change != Change::Erase || into_ == Into::AnyStore) return Changed{change, key_, value_};
    }
    return std::nullopt;
  }

 private:
  struct Run {
    std::size_t next_block = 0;
    std::size_t end = 0;
    std::vector<std::byte> block = {};
    std::string_view rest = {};
    Changed first = {};
  };
  struct Front {
    std::uint64_t head = 0;
    std::size_t run = 0;
  };

  /// Of changes of one key, the older run's come first.
  auto comes_later() const {
    return [this](const Front& one, const Front& other) {
      if (one.head != other.head) return one.head > other.head;
      return std::pair(runs_[one.run].first.key, one.run) > std::pair(runs_[other.run].first.key, other.run);
    };
  }

  void advance(std::size_t number) {
    Run& run = runs_[number];
    if (run.rest.empty() && run.next_block == run.end) return;
    if (run.rest.empty()) run.rest = as_text(run.block = log_->read(run.next_block++));
    run.first = take_change(run.rest);
    heap_.push_back({head_of_key(run.first.key), number});
    std::ranges::push_heap(heap_, comes_later());
  }

  /// Takes the changes of the next key. Pages that follow each other are what merging one after the other would be.
  Change combine() {
    bool is_whole = into_ == Into::EmptyStore;
    bool has_merges = false;
    key_ = runs_[heap_.front().run].first.key;
    value_.clear();
    while (!heap_.empty() && runs_[heap_.front().run].first.key == key_) {
      std::ranges::pop_heap(heap_, comes_later());
      const std::size_t run = heap_.back().run;
      heap_.pop_back();
      const Changed& changed = runs_[run].first;
      has_merges = changed.change == Change::Merge;
      is_whole = is_whole || !has_merges;
      if (has_merges) value_ += changed.value;
      else value_ = changed.value;
      advance(run);
    }
    if (!is_whole) return Change::Merge;
    if (has_merges) value_ = merge_pages(std::array<std::string_view, 1>{value_});
    return value_.empty() ? Change::Erase : Change::Put;
  }

  std::unique_ptr<ColdLog> log_;
  Into into_;
  std::vector<Run> runs_;
  std::vector<Front> heap_;
  std::string key_;
  std::string value_;
};

/// Each table has one, and it takes up to three times the bytes of a run.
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
  const auto key_at = [&](const Place& place) { return std::pair(key_of_change(std::string_view(added).substr(place.at)), place.at); };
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
  // Owned by the copies of the function.
  const auto merge = std::make_shared<Merge>(std::move(log_), std::exchange(run_ends_, {}), std::move(newest), into);
  return [merge] { return merge->next(); };
}

}  // namespace weir
