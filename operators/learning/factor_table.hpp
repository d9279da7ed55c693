// The users or the items of a matrix factorisation. Each id has a row of weights, and the rows are contiguous so that all items are scored
// in one pass. Not thread-safe even for reading, because find() updates a cache.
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
  std::int64_t used_at = 0;  // the model's record count when this member was last used
  std::vector<Category> seen = {};

  friend bool operator==(const FactorMember&, const FactorMember&) = default;
};
WEIR_LAZY_RECORD(FactorMember, id, used_at, seen);

struct FactorTable {
  std::optional<std::size_t> find(const std::string& id) const;
  /// Adds a member whose `width` weights are 0.
  std::size_t add(const std::string& id, std::size_t width);
  /// If the table has `most` members, evicts the least recently used eighth. Returns the number of evicted members.
  std::size_t make_room(std::size_t most);

  std::span<double> row(std::size_t member, std::size_t width) { return std::span(weights).subspan(member * width, width); }
  std::span<const double> row(std::size_t member, std::size_t width) const { return std::span(weights).subspan(member * width, width); }

  std::vector<FactorMember> members;
  std::vector<double> weights;

  friend bool operator==(const FactorTable& a, const FactorTable& b) { return a.members == b.members && a.weights == b.weights; }

 private:
  mutable std::unordered_map<std::string, std::size_t> index_;  // covers a prefix of `members`; find() adds the rest
};
WEIR_LAZY_RECORD(FactorTable, members, weights);

}  // namespace weir::learning
