// With a skip strategy, a complete match waits while an earlier partial match may still succeed. These functions maintain that order for
// any match type that has start(). `open` is sorted by start. `complete` is a hand-written binary heap, because its layout breaks ties
// between matches with the same start, and must be the same as in Flink.
#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

namespace weir::patterns {

template <class M>
void sink_in_heap(std::vector<M>& heap, std::size_t at) {
  for (std::size_t child = 2 * at + 1; child < heap.size(); at = child, child = 2 * at + 1) {
    if (child + 1 < heap.size() && heap[child + 1].start() < heap[child].start()) ++child;
    if (heap[at].start() <= heap[child].start()) return;
    std::swap(heap[at], heap[child]);
  }
}

template <class M>
void add_complete(std::vector<M>& complete, M match) {
  complete.push_back(std::move(match));
  for (std::size_t at = complete.size() - 1; at > 0 && complete[at].start() < complete[(at - 1) / 2].start(); at = (at - 1) / 2) {
    std::swap(complete[at], complete[(at - 1) / 2]);
  }
}

/// Whether the first of `complete` began no later than any open one.
template <class M>
bool has_winner(const std::vector<M>& open, const std::vector<M>& complete) {
  return !complete.empty() && (open.empty() || complete.front().start() <= open.front().start());
}

template <class M>
M take_winner(std::vector<M>& complete) {
  std::swap(complete.front(), complete.back());
  M winner = std::move(complete.back());
  complete.pop_back();
  sink_in_heap(complete, 0);
  return winner;
}

template <class M>
void drop_before(std::vector<M>& open, std::vector<M>& complete, std::int64_t start) {
  const auto is_before = [&](const M& match) { return match.start() < start; };
  open.erase(open.begin(), std::partition_point(open.begin(), open.end(), is_before));
  if (complete.empty() || !is_before(complete.front())) return;
  std::erase_if(complete, is_before);
  for (std::size_t at = complete.size() / 2; at-- > 0;) sink_in_heap(complete, at);
}

}  // namespace weir::patterns
