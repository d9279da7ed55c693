#include <weir/operators/match.hpp>

#include <algorithm>

#include <weir/base/nearest_word.hpp>
#include <weir/base/result.hpp>

namespace weir::patterns {
namespace {

std::uint32_t step_called(const std::vector<std::string>& names, std::string_view name) {
  const auto found = std::find(names.begin(), names.end(), name);
  if (found != names.end() && !name.empty()) return static_cast<std::uint32_t>(found - names.begin());
  const auto meant = nearest_word(name, names);
  throw PermanentFailure("the pattern has no step '" + std::string(name) + "'" + (meant ? " (did you mean '" + *meant + "'?)" : ""));
}

[[noreturn]] void fail_without_record(std::string_view step) {
  throw PermanentFailure("the match has no record of the step '" + std::string(step) + "'; check count() before first() or last()");
}

void add_stretches(const std::vector<Link>& links, std::vector<Stretch>& stretches) {
  for (auto at = static_cast<std::uint32_t>(stretches.size()); at < links.size(); ++at) {
    const std::uint32_t before = links[at].before;
    const bool goes_on = before != kNoLink && links[before].step == links[at].step;
    stretches.push_back(goes_on ? Stretch{stretches[before].first, stretches[before].links + 1} : Stretch{at});
  }
}

/// Calls visit(link, stretch) for each run of the step's links in a trail, newest first, while it returns true.
template <class Visit>
void walk_back(const Trail& trail, std::string_view step, const Visit& visit) {
  constexpr std::size_t kShortTrail = 32;  // the number of links that are traversed without the index
  const std::uint32_t wanted = step_called(trail.names, step);
  std::size_t walked = 0;
  for (std::uint32_t at = trail.newest; at != kNoLink;) {
    const bool skips = ++walked > kShortTrail && trail.stretches != nullptr;
    if (skips) add_stretches(trail.links, *trail.stretches);
    const Stretch stretch = skips ? (*trail.stretches)[at] : Stretch{at};
    if (trail.links[at].step == wanted && !visit(at, stretch)) return;
    at = trail.links[stretch.first].before;
  }
}

}  // namespace

std::vector<std::uint32_t> Trail::records_of(std::string_view step) const {
  const std::uint32_t wanted = step_called(names, step);
  std::vector<std::uint32_t> records;
  for (std::uint32_t at = newest; at != kNoLink; at = links[at].before) {
    if (links[at].step == wanted) records.push_back(links[at].record);
  }
  std::reverse(records.begin(), records.end());
  return records;
}

std::size_t Trail::count_of(std::string_view step) const {
  std::size_t count = 0;
  walk_back(*this, step, [&](std::uint32_t, const Stretch& stretch) {
    count += stretch.links;
    return true;
  });
  return count;
}

std::uint32_t Trail::first_of(std::string_view step) const {
  std::uint32_t first = kNoLink;
  walk_back(*this, step, [&](std::uint32_t, const Stretch& stretch) {
    first = stretch.first;
    return true;
  });
  if (first == kNoLink) fail_without_record(step);
  return links[first].record;
}

std::uint32_t Trail::last_of(std::string_view step) const {
  std::uint32_t last = kNoLink;
  walk_back(*this, step, [&](std::uint32_t link, const Stretch&) {
    last = link;
    return false;
  });
  if (last == kNoLink) fail_without_record(step);
  return links[last].record;
}

}  // namespace weir::patterns
