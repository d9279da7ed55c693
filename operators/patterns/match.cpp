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
  throw PermanentFailure("the pattern has no step '" + std::string(name) + "'" + (meant ? "; did you mean '" + *meant + "'?" : ""));
}

[[noreturn]] void fail_without_record(std::string_view step) {
  throw PermanentFailure("the match has no record of the step '" + std::string(step) + "'; ask count() before first() or last()");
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
  const std::uint32_t wanted = step_called(names, step);
  std::size_t count = 0;
  for (std::uint32_t at = newest; at != kNoLink; at = links[at].before) count += links[at].step == wanted ? 1 : 0;
  return count;
}

std::uint32_t Trail::first_of(std::string_view step) const {
  const std::uint32_t wanted = step_called(names, step);
  std::uint32_t first = kNoLink;
  for (std::uint32_t at = newest; at != kNoLink; at = links[at].before) {
    if (links[at].step == wanted) first = at;
  }
  if (first == kNoLink) fail_without_record(step);
  return links[first].record;
}

std::uint32_t Trail::last_of(std::string_view step) const {
  const std::uint32_t wanted = step_called(names, step);
  for (std::uint32_t at = newest; at != kNoLink; at = links[at].before) {
    if (links[at].step == wanted) return links[at].record;
  }
  fail_without_record(step);
}

}  // namespace weir::patterns
