#include <weir/rows/partial_matches.hpp>

#include <algorithm>

#include <weir/rows/packed_rows.hpp>

namespace weir::rows {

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
      match.state = static_cast<patterns::State>(number());
      match.start_time = number();
      match.bounds.resize(variables + 1);
      std::ranges::generate(match.bounds, number);
    }
  }
  return loaded;
}

}  // namespace weir::rows
