// The users, or the items, of a matrix factorisation: for each id a row of weights, side by side so that all items are scored in one pass.
// Finding an id changes a cache, so one thread at a time, also for reading.
//
//   stored := member* weight*          weights: row after row, the bias and then the factors
//   member := id used_at seen*         seen: of a user, the hashes of the last items, the oldest first
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include <weir/operators/features.hpp>

namespace weir::learning {

struct FactorMember {
  std::string id;
  std::int64_t used_at = 0;  // how many records the model had learned then
  std::vector<Category> seen = {};

  friend bool operator==(const FactorMember&, const FactorMember&) = default;
};
WEIR_LAZY_RECORD(FactorMember, id, used_at, seen);

struct FactorTable {
  std::optional<std::size_t> find(const std::string& id) const;
  /// Adds a member whose `width` weights are 0.
  std::size_t add(const std::string& id, std::size_t width);
  /// If the table has `most` members, forgets the eighth that was used longest ago. Returns how many it forgot.
  std::size_t make_room(std::size_t most);

  std::span<double> row(std::size_t member, std::size_t width) { return std::span(weights).subspan(member * width, width); }
  std::span<const double> row(std::size_t member, std::size_t width) const { return std::span(weights).subspan(member * width, width); }

  std::vector<FactorMember> members;
  std::vector<double> weights;

  friend bool operator==(const FactorTable& a, const FactorTable& b) { return a.members == b.members && a.weights == b.weights; }

 private:
  mutable std::unordered_map<std::string, std::size_t> index_;  // of the first members; find() adds the others
};
WEIR_LAZY_RECORD(FactorTable, members, weights);

}  // namespace weir::learning
