#include <weir/rows/partial_matches.hpp>

#include <algorithm>
#include <utility>

#include <weir/rows/packed_rows.hpp>

namespace weir::rows {
namespace {

void sink_in_heap(std::vector<PartialMatch>& heap, std::size_t at) {
  for (std::size_t child = 2 * at + 1; child < heap.size(); at = child, child = 2 * at + 1) {
    if (child + 1 < heap.size() && heap[child + 1].start() < heap[child].start()) ++child;
    if (heap[at].start() <= heap[child].start()) return;
    std::swap(heap[at], heap[child]);
  }
}

}  // namespace

void PartialMatches::add_complete(PartialMatch match) {
  complete.push_back(std::move(match));
  for (std::size_t at = complete.size() - 1; at > 0 && complete[at].start() < complete[(at - 1) / 2].start(); at = (at - 1) / 2) {
    std::swap(complete[at], complete[(at - 1) / 2]);
  }
}

PartialMatch PartialMatches::take_winner() {
  std::swap(complete.front(), complete.back());
  PartialMatch winner = std::move(complete.back());
  complete.pop_back();
  sink_in_heap(complete, 0);
  return winner;
}

void PartialMatches::drop_before(std::int64_t start) {
  const auto is_before = [&](const PartialMatch& match) { return match.start() < start; };
  open.erase(open.begin(), std::partition_point(open.begin(), open.end(), is_before));
  if (complete.empty() || !is_before(complete.front())) return;
  std::erase_if(complete, is_before);
  for (std::size_t at = complete.size() / 2; at-- > 0;) sink_in_heap(complete, at);
}

std::int64_t PartialMatches::earliest_start() const {
  return std::min(open.empty() ? next : open.front().start(), complete.empty() ? next : complete.front().start());
}

void PartialMatches::save(std::string& out) const {
  pack_integer(oldest, out);
  pack_integer(next, out);
  pack_integer(open.size(), out);
  pack_integer(complete.size(), out);
  for (const auto* matches : {&open, &complete}) {
    for (const PartialMatch& match : *matches) {
      pack_integer(match.state, out);
      pack_integer(match.start_time, out);
      for (const std::int64_t bound : match.bounds) pack_integer(bound, out);
    }
  }
}

PartialMatches PartialMatches::load(std::string_view bytes, std::size_t variables) {
  const auto number = [&] { return static_cast<std::int64_t>(unpack_integer(bytes)); };
  PartialMatches loaded;
  loaded.oldest = number();
  loaded.next = number();
  loaded.open.resize(static_cast<std::size_t>(number()));
  loaded.complete.resize(static_cast<std::size_t>(number()));
  for (auto* matches : {&loaded.open, &loaded.complete}) {
    for (PartialMatch& match : *matches) {
      match.state = static_cast<PatternAutomaton::State>(number());
      match.start_time = number();
      match.bounds.resize(variables + 1);
      std::ranges::generate(match.bounds, number);
    }
  }
  return loaded;
}

}  // namespace weir::rows
