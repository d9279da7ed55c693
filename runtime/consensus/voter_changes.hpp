// Adds and removes voters, one after the other. A new member is added as a spare, catches up, and is then promoted. The current
// configuration determines each step, so a change that another leader left unfinished is simply requested again. Pure.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <weir/consensus/log_observer.hpp>
#include <weir/consensus/outcome.hpp>
#include <weir/consensus/raft_core.hpp>

namespace weir {

struct VoterChange {
  enum class Kind : std::uint8_t { Add, Remove } kind = Kind::Add;
  Voter voter;  // a removal needs only the id
  Done done;
};

class VoterChanges {
 public:
  using Answers = std::vector<std::pair<Done, Outcome>>;

  void add(VoterChange wanted) { changes_.push_back({.wanted = std::move(wanted)}); }
  /// Submits the next step if the previous one is committed, and returns the changes that have ended.
  Answers advance(RaftCore& core, Standing standing);
  Answers abandon(const std::string& why);

 private:
  struct Change {
    VoterChange wanted;
    std::uint64_t begun_in = 0;  // the term of its first step
    bool catching_up = false;
  };

  // These submit one step, or return the outcome if none is left.
  static std::optional<Outcome> step_addition(RaftCore& core, Change& change);
  static std::optional<Outcome> step_removal(RaftCore& core, std::uint64_t id);

  std::deque<Change> changes_;
};

}  // namespace weir
