// Real JSON rows are wide, and a job reads few of their members. JsonProjection checks that a whole row is JSON, and gives the reader a
// short row with only those members. It goes by the transitions of json_automaton.hpp, so it parses no name and no bracket twice.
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
#include <weir/connectors/json_marks.hpp>

namespace weir {

class JsonProjection {
 public:
  explicit JsonProjection(JsonInterests interests, InstructionSet set = chosen_instruction_set())
      : automaton_(std::move(interests)), set_(set), marks_(set) {}

  /// The short row, valid until the next call. Nothing if the row is no JSON object, has something rare, or would lose too little.
  /// usual_json::kPadding bytes can be read behind both rows.
  std::optional<std::string_view> project(std::string_view row) {
    if (!is_resting()) return try_project(row);
    pass(1);
    return std::nullopt;
  }
  /// The same for up to `most` of a text of whole lines. A row that cannot be cut down stays as it is.
  std::optional<std::string_view> project_lines(std::string_view lines, std::size_t most);
  /// How many bytes the first of those rows had.
  std::size_t bytes_of(std::size_t rows) const { return row_ends_[rows]; }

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

  struct ShortRow {
    char* end = nullptr;  // null: the row is no JSON object, or has something rare
    std::size_t values = 0;
    std::size_t kept = 0;
  };

  std::optional<std::string_view> try_project(std::string_view row);
  /// Nothing if the text is not UTF-8.
  std::optional<JsonCursor> begin(std::string_view text, JsonCursor::Rows rows);
  /// Goes to the next row, unless it fails.
  ShortRow write_short_row(JsonCursor& cursor, char* to);
  template <class Masks>
  ShortRow write_short_row_by(JsonCursor& cursor, char* to);
  /// A transition that leads there, until the next call.
  JsonAutomaton::Transition* jump_to(JsonAutomaton::State& state) {
    jump_.to = &state;
    jump_.next = state.first;
    return &jump_;
  }
  /// Returns whether the row has lost enough.
  bool tally(const ShortRow& row);

  JsonAutomaton::Transition jump_;
  JsonAutomaton automaton_;
  InstructionSet set_;
  JsonMarks marks_;
  std::vector<char> short_rows_;
  std::vector<std::size_t> row_ends_;  // 0 first
  Tally trial_;
  std::size_t failed_trials_ = 0;  // in a row
  std::size_t resting_rows_ = 0;
};

}  // namespace weir
