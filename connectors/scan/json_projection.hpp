// JSON rows are often wide, and a job reads few of their members. JsonProjection validates a whole row and gives the reader a short row
// with only those members. Rows follow the transitions of json_automaton.hpp in lockstep (row_set.hpp), so no name or bracket is parsed
// twice. Where rows diverge, those in the lowest-ranked state advance first, so that they tend to merge again.
//
// A reader must get the same record from both rows. If it rejects the short row, it reads the original, so that errors have the correct
// columns. One thread.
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

  /// The short row, valid until the next call. Nothing if the row is not a JSON object, has something rare, or would lose too little.
  /// usual_json::kPadding bytes can be read after both rows.
  std::optional<std::string_view> project(std::string_view row) {
    if (!is_resting()) return try_project(row);
    pass(1);
    return std::nullopt;
  }
  /// Projects the first `count` rows, which must meet the preconditions of json_lockstep.hpp. Returns the rows whose cursors now point to a
  /// short row.
  RowSet project(RowCursors& rows, std::size_t count);

  bool spans_lines() const { return automaton_.spans_lines(); }
  /// Whether projection is suspended, because recent rows were too narrow or too irregular.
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
  /// Updates the trial's statistics, and returns whether projecting these rows dropped enough values to pay off.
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
