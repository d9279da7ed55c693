#include <weir/operators/factor_table.hpp>

#include <algorithm>
#include <utility>

#include <weir/base/mapped.hpp>

namespace weir::learning {

std::optional<std::size_t> FactorTable::find(const std::string& id) const {
  for (std::size_t member = index_.size(); member < members.size(); ++member) index_.emplace(members[member].id, member);
  const auto found = index_.find(id);
  return found == index_.end() ? std::nullopt : std::optional(found->second);
}

std::size_t FactorTable::add(const std::string& id, std::size_t width) {
  members.push_back({id});
  weights.resize(weights.size() + width);
  return members.size() - 1;
}

std::size_t FactorTable::make_room(std::size_t most) {
  if (members.size() < most) return 0;
  const std::size_t forgotten = members.size() - most + std::max<std::size_t>(most / 8, 1);
  std::vector<std::int64_t> times = mapped(members, &FactorMember::used_at);
  const auto last = times.begin() + static_cast<std::ptrdiff_t>(forgotten) - 1;
  std::ranges::nth_element(times, last);

  const std::size_t width = weights.size() / members.size();
  FactorTable kept;
  for (std::size_t member = 0; member < members.size(); ++member) {
    if (members[member].used_at <= *last) continue;
    kept.members.push_back(std::move(members[member]));
    const std::span<const double> own = row(member, width);
    kept.weights.insert(kept.weights.end(), own.begin(), own.end());
  }
  *this = std::move(kept);
  return forgotten;
}

}  // namespace weir::learning
