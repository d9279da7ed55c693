#include <weir/coordination/shadow_trial.hpp>

#include <algorithm>
#include <bit>
#include <utility>

namespace weir {
namespace {

constexpr Duration kPatience{5000};       // for the side that is behind to bring one more row
constexpr Duration kLongestWait{30'000};  // in all: rows that repeat find a match by chance, however different the code is

}  // namespace

void ShadowTrial::begin(ProcessingTime now, Duration length) { end_ = now + length; }

void ShadowTrial::add(Side side, const SeenRows& rows, ProcessingTime now) {
  level_ = std::max(level_, rows.level);
  const auto own = static_cast<std::size_t>(side);
  for (const SeenRow& row : rows.sampled) {
    Counts& counts = rows_[{row.name, row.hash}];
    counts.json = row.json;
    ++counts.ever[own];
    if (now >= end_ && made_in_trial_[own] >= made_in_trial_[1 - own]) continue;
    ++counts.in_trial[own];
    ++made_in_trial_[own];
  }
}

std::optional<ShadowTrial::Verdict> ShadowTrial::verdict(ProcessingTime now) {
  if (now < end_) return std::nullopt;
  std::erase_if(rows_, [&](const auto& row) { return std::cmp_less(std::countl_zero(row.first.second), level_); });
  std::uint64_t compared = 0;
  std::array<std::uint64_t, 2> alone{};
  std::array<std::string, 2> example;
  for (const auto& [key, counts] : rows_) {
    compared += std::max(counts.in_trial[0], counts.in_trial[1]);
    for (const std::size_t side : {0, 1}) {
      if (counts.in_trial[side] <= counts.ever[1 - side]) continue;
      if (alone[side] == 0) example[side] = ", such as " + counts.json + " to '" + key.first + "'";
      alone[side] += counts.in_trial[side] - counts.ever[1 - side];
    }
  }
  if (compared == 0) return Verdict{false, "there were no rows to compare; use a longer shadow run"};
  const std::string rows = std::to_string(compared) + (level_ == 0 ? " rows" : " sampled rows");
  const std::uint64_t unmatched = alone[0] + alone[1];
  if (unmatched == 0) return Verdict{true, "the shadow run matches in all " + rows};
  if (std::exchange(unmatched_, unmatched) != unmatched) progressed_ = now;
  if (now < std::min(progressed_ + kPatience, end_ + kLongestWait)) return std::nullopt;
  return Verdict{false, "the shadow run differs: of " + rows + ", only the old code produced " + std::to_string(alone[0]) + example[0] +
                            "; only the new code produced " + std::to_string(alone[1]) + example[1]};
}

}  // namespace weir
