// What the planner has decided for a job beyond what its script says. A value type. Its text is the plan record of
// dataflow/plan_record.hpp.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

namespace weir::sql {

struct PlanChoices {
  enum class Kind : std::uint8_t {
    Written,    // as up to version 0.15: joins in their written order, no implied filters, and the streaming operators
    Streaming,  // the streaming operators, in either runtime mode
    Batch,      // the batch operators, if the script allows them
  };

  using Entries = std::map<std::string, std::string>;

  // The first letter of a key says what its value is. A key without a letter has the text of a JoinTree.
  static constexpr char kLink = 'm';   // whether a link is merged
  static constexpr char kStar = 's';   // the distribution of a star join's inputs
  static constexpr char kIndex = 'i';  // the columns of the shared index that a join reads
  static constexpr char kChain = 'c';  // present if chains are split before the operators that need mini-batches

  Kind kind = Kind::Batch;
  Entries trees = {};

  static std::string key_of(char letter, std::string_view description);
  bool has(char letter) const;
  /// True for a new job, and for one whose chains were split when it was new. All its nodes must make the same tasks.
  bool allows_chain_splits() const { return kind == Kind::Batch || has(kChain); }
  void note_split_chain() { trees[{kChain}] = "split"; }

  /// Throws PermanentFailure if the text is not a plan record of this version.
  static PlanChoices parse(std::string_view record);
  std::string record() const;
};

}  // namespace weir::sql
