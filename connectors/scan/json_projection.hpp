// Real JSON rows are wide, and a job reads few of their members. JsonProjection checks that a whole row is JSON, and gives the reader a
// short row with only those members. Rows go through the transitions of json_automaton.hpp in lockstep (row_set.hpp), so it parses no name
// and no bracket twice. Where rows part, those in the state of the lowest rank go first, so that they mostly meet again.
//
// A reader must get the same record from both rows. Where it finds fault with the short one it reads the whole one, so that messages have
// their true columns. One thread.
#pragma once

#include <algorithm>
#include <optional>
#include <string_view>
#include <vector>

#include <weir/connectors/instruction_set.hpp>
#include <weir/connectors/json_automaton.hpp>

namespace weir {

class JsonProjection {
 public:
  explicit JsonProjection(JsonInterests interests, InstructionSet set = chosen_instruction_set())
      : automaton_(std::move(interests)), set_(set) {}

  /// The short row, valid until the next call. Nothing if the row is no JSON object, has something rare, or would lose too little.
  /// usual_json::kPadding bytes can be read behind both rows.
  std::optional<std::string_view> project(std::string_view row) {
    if (!is_resting()) return try_project(row);
    pass(1);
    return std::nullopt;
  }
  /// The same for the first `count` rows, which are as json_lockstep.hpp wants them. Sets the cursors of some to their short rows, and returns which.
  RowSet project(RowCursors& rows, std::size_t count);

  bool spans_lines() const { return automaton_.spans_lines(); }
  /// Whether rows pass untried for a while, since the last ones were narrow or too irregular.
  bool is_resting() const { return resting_rows_ > 0; }
  /// Counts rows that were read without it.
  void pass(std::size_t rows) { resting_rows_ -= std::min(rows, resting_rows_); }

 private:
  struct Tally {
    std::size_t rows = 0;
    std::size_t projected = 0;  // rows
    std::size_t dropped = 0;    // values in these
    std::size_t learned = 0;    // transitions
  };

  struct Walked {
    RowSet ended = 0;
    std::size_t values = 0;
    std::size_t kept = 0;
    std::size_t learned = 0;
  };

  template <class Masks>
  class Walk;

  std::optional<std::string_view> try_project(std::string_view row);
  /// Returns whether the rows have lost enough.
  bool tally(std::size_t rows, const Walked& walked);

  JsonAutomaton automaton_;
  InstructionSet set_;
  std::vector<char> short_rows_;
  std::vector<char> row_;  // a single one, and its zero byte
  Tally trial_;
  std::size_t failed_trials_ = 0;  // in a row
  std::size_t resting_rows_ = 0;
};

}  // namespace weir
