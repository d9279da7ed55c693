#include <weir/connectors/json_projection.hpp>

#include <utility>

#include <weir/connectors/json_lockstep.hpp>

namespace weir {

/// Takes some rows through the automaton, and writes what is kept of each.
template <class Masks>
class JsonProjection::Walk {
 public:
  Walk(JsonAutomaton& automaton, RowCursors& cursors, ByRow<char*>& written)
      : automaton_(automaton), cursors_(cursors), written_(written) {}

  Walked run(RowSet rows) {
    for (go_to(automaton_.start(), rows); waiting_ > 0;) {
      State& state = *agenda_[--waiting_];
      rows = std::exchange(state.rows, 0);
      if (std::popcount(rows) <= kFewRows) {
        const std::uint32_t meeting_rank = waiting_ == 0 ? UINT32_MAX : agenda_[waiting_ - 1]->rank;
        rows = rows_where(rows, [&](std::size_t row) { return !pass_alone(state, row, meeting_rank); });
      }
      for (const Transition* known = state.first; rows != 0;) {
        const bool is_known = known != nullptr;
        const std::size_t row = first_row(rows);
        const Transition* const transition = is_known ? std::exchange(known, known->other) : learn(state, row);
        if (transition != nullptr) rows &= ~follow(*transition, rows);
        if (!is_known) rows &= ~only_row(row);
      }
    }
    return walked_;
  }

 private:
  using State = JsonAutomaton::State;
  using Transition = JsonAutomaton::Transition;
  using Lockstep = JsonLockstep<Masks>;

  static constexpr std::size_t kTail = Transition::kTailBytes;
  static constexpr int kFewRows = 2;  // which are faster one after the other

  void go_to(State& state, RowSet rows) {
    if (std::exchange(state.rows, state.rows | rows) != 0) return;
    std::size_t place = waiting_++;
    for (; place > 0 && agenda_[place - 1]->rank < state.rank; --place) agenda_[place] = agenda_[place - 1];
    agenda_[place] = &state;
  }

  const Transition* learn(State& state, std::size_t row) {
    ++walked_.learned;
    return cursors_.at[row] < cursors_.end[row] ? automaton_.learn(state, {cursors_.at[row], cursors_.end[row]}) : nullptr;
  }

  /// Passes values of which nothing is kept, as in one row's long list, up to the rank at which others wait. Returns whether it has passed any.
  bool pass_alone(State& from, std::size_t row, std::uint32_t meeting_rank) {
    const char* at = cursors_.at[row];
    State* state = &from;
    std::size_t values = 0;
    for (const Transition* transition = state->first; transition != nullptr;) {
      const char* const behind = behind_value(*transition, at);
      if (behind == nullptr) {
        transition = transition->other;
        continue;
      }
      State* next = transition->to;
      if (!transition->is_passed) {
        const bool only_chooses = transition->chooses && transition->kept_bytes == 0;
        next = only_chooses ? automaton_.behind_name(*transition, {at + transition->bytes + 1, behind - 1}) : nullptr;
      }
      if (next == nullptr) break;
      const bool is_irregular = transition != state->first && transition != state->first->other;  // others will not stay with it
      at = behind;
      state = next;
      ++values;
      transition = state->rank < meeting_rank || is_irregular ? state->first : nullptr;
    }
    if (values == 0) return false;
    cursors_.at[row] = at;
    walked_.values += values;
    go_to(*state, only_row(row));
    return true;
  }

  /// Null if the row goes on otherwise, or ends.
  static const char* behind_value(const Transition& transition, const char* at) {
    const std::uint32_t lead = transition.bytes - std::min<std::uint32_t>(transition.bytes, kTail);
    for (std::uint32_t done = 0; done < lead; done += kTail) {
      if (!Masks::same(at + done, transition.stretch.data() + done, kTail)) return nullptr;
    }
    if (!Masks::same(at + lead, transition.tail.data(), transition.bytes - lead)) return nullptr;
    at += transition.bytes;
    switch (transition.value) {
      case Transition::Value::Text: return Lockstep::behind_text(at);
      case Transition::Value::Word: return json_skipping::word(at);
      case Transition::Value::Count: return json_skipping::count<Masks>(at);
      case Transition::Value::Scalar: return json_skipping::scalar<Masks>(at);
      case Transition::Value::End: break;
    }
    return nullptr;
  }

  /// Returns the rows that went this way.
  RowSet follow(const Transition& transition, RowSet rows) {
    const std::uint32_t tail_bytes = std::min<std::uint32_t>(transition.bytes, kTail);
    const std::uint32_t lead = transition.bytes - tail_bytes;
    for (std::uint32_t done = 0; done < lead; done += kTail)
      rows = Lockstep(cursors_, {transition.stretch.data() + done, kTail, done}).matching(rows);
    const Lockstep lockstep(cursors_, {transition.tail.data(), tail_bytes, lead});
    if (transition.other != nullptr) rows = sort_out(transition, lockstep, rows);
    if (rows == 0) return 0;
    if (!transition.is_passed) for_rows(rows, [&](std::size_t row) { values_[row] = cursors_.at[row] + transition.bytes; });
    rows = skip_values(transition.value, lockstep, rows);
    if (rows == 0) return 0;
    if (!transition.is_passed) keep(transition, rows);
    if (transition.value == Transition::Value::End) {
      walked_.ended |= rows;
      return rows;
    }
    walked_.values += static_cast<std::size_t>(std::popcount(rows));
    if (transition.chooses) for_rows(rows, [&](std::size_t row) { choose(transition, row); });
    else go_to(*transition.to, rows);
    return rows;
  }

  /// Without those that would go another way.
  static RowSet sort_out(const Transition& transition, Lockstep lockstep, RowSet rows) {
    rows = lockstep.matching(rows);
    if (!transition.has_twin) return rows;
    return transition.value == Transition::Value::Text ? lockstep.quoted(rows) : rows & ~lockstep.quoted(rows);
  }

  static RowSet skip_values(Transition::Value value, Lockstep values, RowSet rows) {
    switch (value) {
      case Transition::Value::Text: return values.skip_texts(rows);
      case Transition::Value::Word: return values.read_values(rows, [](const char* at, std::size_t) { return json_skipping::word(at); });
      case Transition::Value::Count:
        return values.read_values(rows, [](const char* at, std::size_t) { return json_skipping::count<Masks>(at); });
      case Transition::Value::Scalar:
        return values.read_values(rows, [](const char* at, std::size_t) { return json_skipping::scalar<Masks>(at); });
      case Transition::Value::End: break;
    }
    return values.ending(rows);
  }

  void keep(const Transition& transition, RowSet rows) {
    const bool keeps_value = transition.is_kept && transition.value != Transition::Value::End;
    const bool has_comma = transition.kept[0] == ',';
    const std::string_view kept(transition.kept.data(), transition.kept_bytes);
    for_rows(rows, [&](std::size_t row) {
      char* to = written_[row];
      const std::size_t comma = has_comma && (to[-1] == '{' || to[-1] == '[') ? 1 : 0;
      to = copy_in_blocks({kept.data() + comma, kept.size() - comma}, to);
      written_[row] = keeps_value ? copy_in_blocks({values_[row], cursors_.at[row]}, to) : to;
    });
    walked_.kept += keeps_value ? static_cast<std::size_t>(std::popcount(rows)) : 0;
  }

  /// Reads and writes up to 32 bytes more.
  static char* copy_in_blocks(std::string_view text, char* to) {
    std::memcpy(to, text.data(), kTail);
    if (text.size() > kTail) std::memcpy(to, text.data(), text.size());
    return to + text.size();
  }

  void choose(const Transition& transition, std::size_t row) {
    if (State* const named = automaton_.behind_name(transition, {values_[row] + 1, cursors_.at[row] - 1})) go_to(*named, only_row(row));
  }

  JsonAutomaton& automaton_;
  RowCursors& cursors_;
  ByRow<char*>& written_;
  ByRow<const char*> values_;  // where those of a transition begin
  ByRow<State*> agenda_;       // the states that have rows, the lowest rank last
  std::size_t waiting_ = 0;
  Walked walked_;
};

RowSet JsonProjection::project(RowCursors& rows, std::size_t count) {
  if (is_resting()) {
    pass(count);
    return 0;
  }
  const auto room_of = [&](std::size_t row) { return static_cast<std::size_t>(rows.end[row] - rows.at[row]) + usual_json::kPadding; };
  std::size_t bytes = 0;
  for (std::size_t row = 0; row < count; ++row) bytes += room_of(row);
  if (short_rows_.size() < bytes) short_rows_.resize(bytes);
  RowCursors cursors;
  ByRow<char*> begins;
  ByRow<char*> written;
  char* to = short_rows_.data();
  for (std::size_t row = 0; row < count; to += room_of(row++)) {
    cursors.at[row] = rows.at[row];
    cursors.end[row] = rows.end[row];
    begins[row] = written[row] = to;
  }
  const Walked walked =
      with_masks(set_, [&]<class Masks>(Masks) { return Walk<Masks>(automaton_, cursors, written).run(first_bits(count)); });
  if (!tally(count, walked)) return 0;
  for_rows(walked.ended, [&](std::size_t row) {
    rows.at[row] = begins[row];
    rows.end[row] = written[row];
    *written[row] = '\0';
  });
  return walked.ended;
}

std::optional<std::string_view> JsonProjection::try_project(std::string_view row) {
  if (row_.size() <= row.size() + usual_json::kPadding) row_.resize(2 * row.size() + usual_json::kPadding);
  row_[row.copy(row_.data(), row.size())] = '\0';
  RowCursors cursors;
  cursors.at[0] = row_.data();
  cursors.end[0] = row_.data() + row.size();
  return is_utf8(row) && project(cursors, 1) != 0 ? std::optional(std::string_view(cursors.at[0], cursors.end[0])) : std::nullopt;
}

bool JsonProjection::tally(std::size_t rows, const Walked& walked) {
  constexpr std::size_t kLeastDropped = 8;  // values of a row, beside two for each that is kept and so read twice
  constexpr std::size_t kTrialRows = 256;
  constexpr std::size_t kValuesPerTransition = 32;  // learning one costs about what dropping so many saves
  constexpr std::size_t kMostDoublings = 10;        // of the rest; then a thousandth of all rows is tried
  const bool is_worthwhile = walked.ended != 0 && walked.values >= 3 * walked.kept + kLeastDropped * rows;
  if (is_worthwhile) {
    trial_.projected += static_cast<std::size_t>(std::popcount(walked.ended));
    trial_.dropped += walked.values - walked.kept;
  }
  trial_.learned += walked.learned;
  trial_.rows += rows;
  if (trial_.rows >= kTrialRows) {
    const bool has_paid = 4 * trial_.projected >= trial_.rows && kValuesPerTransition * trial_.learned <= trial_.dropped;
    failed_trials_ = has_paid ? 0 : std::min(failed_trials_ + 1, kMostDoublings);
    resting_rows_ = has_paid ? 0 : kTrialRows << failed_trials_;
    trial_ = {};
  }
  return is_worthwhile;
}

}  // namespace weir
