#include <weir/connectors/json_projection.hpp>

#include <weir/connectors/json_skipping.hpp>
#include <weir/connectors/json_usual.hpp>

namespace weir {
namespace {

using JsonTransition = JsonAutomaton::Transition;

/// Returns the end of the transition's value, or null if the row goes on otherwise. Behind the last comes the next row.
template <class Masks>
const char* follow_transition(const JsonTransition& transition, const JsonCursor& cursor) {
  constexpr std::size_t kHead = JsonTransition::kHeadBytes;
  if ((~Masks::same(cursor.at, transition.head.data()) & transition.head_mask) != 0) return nullptr;
  if (transition.bytes > kHead) {
    if (cursor.end - cursor.at < transition.bytes) return nullptr;
    for (std::size_t left = transition.bytes; left > kHead; left -= kHead) {
      if (~Masks::same(cursor.at + left - kHead, transition.stretch.data() + left - kHead) != 0) return nullptr;
    }
  }
  if (transition.value == JsonTransition::Value::Text) {
    const char* const closing = cursor.marked(transition.marks);
    return *closing == '"' ? closing + 1 : nullptr;
  }
  const char* const at = cursor.at + transition.bytes;
  if (transition.value == JsonTransition::Value::Scalar) return json_skipping::scalar<Masks>(at);
  if (transition.value == JsonTransition::Value::Count) return json_skipping::count<Masks>(at);
  return transition.value == JsonTransition::Value::Word ? json_skipping::word(at) : cursor.behind_row(at);
}

/// Reads and writes up to 32 bytes more.
char* copy_in_blocks(const char* from, std::size_t size, char* to) {
  constexpr std::size_t kBlock = JsonTransition::kHeadBytes;
  std::memcpy(to, from, kBlock);
  if (size > kBlock) std::memcpy(to, from, size);
  return to + size;
}

}  // namespace

template <class Masks>
JsonProjection::ShortRow JsonProjection::write_short_row_by(JsonCursor& place, char* to) {
  JsonCursor cursor = place;  // in registers
  std::size_t kept = 0;
  JsonTransition* before = jump_to(automaton_.start());
  for (std::size_t values = 0;; ++values) {
    JsonTransition* transition = before->next;
    const char* behind = nullptr;
    for (bool has_learned = false;; transition = transition->other) {
      if (transition == nullptr && before->next != before->to->first) [[unlikely]]
        transition = before->next = before->to->first;
      if (transition == nullptr) [[unlikely]] {
        ++trial_.learned;
        if (std::exchange(has_learned, true)) return {};
        transition = automaton_.learn(*before->to, place.row_from(cursor.at));
        before->next = before->to->first;
        if (transition == nullptr) return {};
      }
      behind = follow_transition<Masks>(*transition, cursor);
      if (behind != nullptr) break;
    }
    if (behind > cursor.end) return {};
    const char* const value = cursor.at + transition->bytes;
    cursor.mark += transition->marks;
    if (transition->value == JsonTransition::Value::Text) {
      cursor.at = behind;
      ++cursor.mark;
    } else {
      cursor.pass_scalar(behind, transition->lead);
    }
    before = transition;
    if (transition->is_passed) [[likely]]
      continue;
    const std::size_t comma = transition->kept[0] == ',' && (to[-1] == '{' || to[-1] == '[') ? 1 : 0;
    to = copy_in_blocks(transition->kept.data() + comma, transition->kept_bytes - comma, to);
    if (transition->value == JsonTransition::Value::End) {
      cursor.go_to(behind);
      place = cursor;
      return {to, values, kept};
    }
    if (transition->is_kept) to = copy_in_blocks(value, static_cast<std::size_t>(behind - value), to);
    kept += transition->is_kept ? 1 : 0;
    if (!transition->chooses) continue;
    JsonAutomaton::State* const named = automaton_.behind_name(*transition, {value, behind - 1});
    if (named == nullptr) return {};
    before = jump_to(*named);
  }
}

JsonProjection::ShortRow JsonProjection::write_short_row(JsonCursor& cursor, char* to) {
  return with_masks(set_, [&, to]<class Masks>(Masks) { return write_short_row_by<Masks>(cursor, to); });
}

std::optional<JsonCursor> JsonProjection::begin(std::string_view text, JsonCursor::Rows rows) {
  if (short_rows_.size() < text.size() + usual_json::kPadding) short_rows_.resize(2 * text.size() + usual_json::kPadding);
  const JsonCursor cursor = marks_.find(text, rows);
  return marks_.is_ascii() || is_utf8(text) ? std::optional(cursor) : std::nullopt;
}

std::optional<std::string_view> JsonProjection::try_project(std::string_view row) {
  std::optional<JsonCursor> cursor = begin(row, JsonCursor::Rows::One);
  const ShortRow made = cursor ? write_short_row(*cursor, short_rows_.data()) : ShortRow{};
  return tally(made) ? std::optional(std::string_view(short_rows_.data(), made.end)) : std::nullopt;
}

std::optional<std::string_view> JsonProjection::project_lines(std::string_view lines, std::size_t most) {
  std::optional<JsonCursor> cursor = is_resting() || automaton_.spans_lines() ? std::nullopt : begin(lines, JsonCursor::Rows::Lines);
  if (!cursor) return std::nullopt;
  char* to = short_rows_.data();
  for (row_ends_.assign(1, 0); row_ends_.size() <= most && cursor->at != cursor->end;) {
    const ShortRow made = write_short_row(*cursor, to);
    tally(made);
    if (made.end != nullptr) {
      to = made.end;
      *to++ = '\n';
    } else {
      const char* const next = std::find(cursor->at, cursor->end, '\n') + 1;
      to = std::copy(cursor->at, next, to);
      cursor->go_to(next);
    }
    row_ends_.push_back(static_cast<std::size_t>(cursor->at - lines.data()));
  }
  return std::string_view(short_rows_.data(), to);
}

bool JsonProjection::tally(const ShortRow& row) {
  constexpr std::size_t kLeastDropped = 8;  // values, beside two for each that is kept and so read twice
  constexpr std::size_t kTrialRows = 256;
  constexpr std::size_t kValuesPerTransition = 32;  // learning one costs about what dropping so many saves
  constexpr std::size_t kMostDoublings = 10;        // of the rest; then a thousandth of all rows is tried
  const bool is_worthwhile = row.values >= 3 * row.kept + kLeastDropped;
  if (is_worthwhile) {
    ++trial_.projected;
    trial_.dropped += row.values - row.kept;
  }
  if (++trial_.rows == kTrialRows) {
    const bool has_paid = 4 * trial_.projected >= trial_.rows && kValuesPerTransition * trial_.learned <= trial_.dropped;
    failed_trials_ = has_paid ? 0 : std::min(failed_trials_ + 1, kMostDoublings);
    resting_rows_ = has_paid ? 0 : kTrialRows << failed_trials_;
    trial_ = {};
  }
  return is_worthwhile;
}

}  // namespace weir
