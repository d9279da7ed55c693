// The brackets, commas and names between two values of a JSON row (a "stretch") nearly always repeat those of earlier rows. JsonAutomaton
// is a finite automaton over these stretches. It is built on demand, like the lazy DFA of a regular expression engine.
//
//   row := (stretch value)* stretch          a value holds no others
//
// A state is the path of the last value, such as payload.commits[].sha. It determines which brackets are open, so a stretch that was valid
// in a state once is always valid there, and a row that reaches an end is valid JSON. If an object's names keep changing, as in a map, they
// are read as values and its members share one state. If some of those members are needed, the name is looked up. One thread.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include <weir/connectors/row_set.hpp>

namespace weir {

/// How much of a value is read. Some: if it is an object, each member is asked about.
enum class JsonInterest : std::uint8_t { None, Some, All };

/// Gets the names that lead from the row to a member.
using JsonInterests = std::function<JsonInterest(std::span<const std::string_view> path)>;

class JsonAutomaton {
 public:
  struct State;

  struct alignas(64) Transition {
    static constexpr std::size_t kTailBytes = 32;
    /// What follows the stretch; see json_skipping.hpp.
    enum class Value : std::uint8_t { Text, Count, Word, Scalar, End };

    // What most values need lies in one cache line.
    std::array<char, kTailBytes> tail{};  // of the stretch
    std::uint16_t bytes = 0;              // of the stretch
    Value value = Value::End;
    bool is_passed = false;       // nothing of the stretch or the value is kept, and it does not choose
    bool is_kept = false;         // the value
    bool has_twin = false;        // a later one has the same stretch, and one of the two a text
    bool chooses = false;         // the value is a name, by which behind_name() finds the next state
    Transition* other = nullptr;  // of the same state
    State* to = nullptr;

    std::size_t kept_bytes = 0;
    std::string stretch;
    /// What stays of the stretch, and kTailBytes more. A comma at its beginning does not count after an opening bracket.
    std::string kept;
  };

  struct State {
    /// Name: of any member of the parent. OwnName: of the parent itself.
    enum class Role : std::uint8_t { Row, Member, Element, Name, OwnName };

    Transition* first = nullptr;
    RowSet rows = 0;         // that have come here, for a reader to note
    std::uint32_t rank = 0;  // most transitions lead to a higher one; 0: none leads here
    State* parent = nullptr;
    Role role = Role::Row;
    JsonInterest interest = JsonInterest::Some;
    bool is_map = false;
    int depth = 0;
    std::string name = {};
    std::unordered_map<std::string_view, State*> members = {};
    std::array<State*, 5> unnamed = {};  // by role
  };

  explicit JsonAutomaton(JsonInterests interests) : interests_(std::move(interests)) {}

  /// Returns the start state. Call it between rows: it resets an automaton that has grown too large.
  [[gnu::noinline]] State& start();
  /// Adds the transition that the rest of a row begins with. Null if that is not JSON, is rare, or finds no room.
  [[gnu::noinline]] Transition* learn(State& from, std::string_view rest);
  /// Whether a stretch has a line feed or a CR, so that it may match beyond the end of a line.
  bool spans_lines() const { return spans_lines_; }
  /// Null if there is no room.
  [[gnu::noinline]] State* behind_name(const Transition& choosing, std::string_view name);

 private:
  class StretchReader;

  bool is_full() const;
  /// Gives a state the next rank, unless it has one.
  State* rank_behind(const State& before, State& state);
  State& add_state(State& parent, State::Role role);
  State& unnamed(State& parent, State::Role role);
  State& member(State& object, std::string_view name);

  JsonInterests interests_;
  std::deque<State> states_;
  std::deque<Transition> transitions_;
  std::vector<State*> ranked_;  // from rank 1 on
  bool spans_lines_ = false;
};

}  // namespace weir
