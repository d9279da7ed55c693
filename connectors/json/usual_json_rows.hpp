// The way of a usual row of JSON, for C++ records and for SQL's columns:
//
//   cut down to what is wanted     json_projection.hpp, if it is wide
//   marked                         json_marks.hpp
//   read by following its shape    json_shapes.hpp; otherwise member by member, and then its shape is learned
//
// The lines of a file go through each of these some kilobytes at a time. What becomes of the values is the business of a `Rows`:
//
//   std::size_t add(most, follow)      begins up to `most` rows, and keeps as many as `follow(values, begun)` returns
//   JsonLook look(row, found)          adds a row by its members, and notes where its values stand
//
// and of its `values`, which stand at the first of those rows:
//
//   void begin_row(), keep_row()
//   bool usual<Masks>(step, cursor, texts)    reads the value of a Simple step and goes behind it, if it has its usual form
//   bool other<Masks>(step, cursor, texts)    the same where that has failed, and for the steps Value and Object
//   const char* any(step, rest)               reads what is left, and returns its end or null; `rest` goes to the end of the row
//
// usual_json::kPadding bytes behind a row must be readable. One thread.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include <weir/connectors/format.hpp>
#include <weir/connectors/json_projection.hpp>
#include <weir/connectors/json_shapes.hpp>
#include <weir/connectors/json_skipping.hpp>
#include <weir/connectors/marked_texts.hpp>

namespace weir {

/// Usual: another row of this shape may be read by following it.
enum class JsonLook : std::uint8_t { Refused, Read, Usual };

class UsualJsonRows {
 public:
  explicit UsualJsonRows(JsonInterests interests, InstructionSet set = chosen_instruction_set())
      : set_(set), projection_(std::move(interests), set), marks_(set) {}

  /// The row, or a copy that is padded. Valid until the next call.
  std::string_view padded(const Row& row);
  /// For texts with escapes: more bytes than the row that is read has.
  char* room() { return room_.data(); }

  /// False: nothing was added.
  template <class Rows>
  bool read(std::string_view row, Rows& rows) {
    make_room(row);
    const std::optional<std::string_view> projected = projection_.project(row);
    const std::string_view text = projected.value_or(row);
    std::optional<JsonCursor> cursor = mark(text, JsonCursor::Rows::One, projected ? Encoding::Checked : Encoding::Unknown);
    return (cursor && follow(*cursor, 1, rows).kept == 1) || look(text, rows);
  }

  /// See RowParser::parse_usual_rows().
  template <class Rows>
  ParsedRows read_lines(std::string_view text, std::size_t most, Rows& rows) {
    ParsedRows done;
    while (done.rows < most) {
      const std::string_view lines = next_lines(text, done, most);
      if (lines.empty()) break;
      make_room(lines);
      const std::optional<std::string_view> projected = projection_.project_lines(lines, most - done.rows);
      std::string_view rest = projected.value_or(lines);
      const std::size_t count = read_lines(rest, projected ? Encoding::Checked : Encoding::Unknown, most - done.rows, rows);
      if (!projected) projection_.pass(count);
      done.lines = done.rows += count;
      done.bytes += projected ? projection_.bytes_of(count) : lines.size() - rest.size();
      if (!rest.empty()) break;
    }
    return done;
  }

 private:
  enum class Encoding : std::uint8_t { Unknown, Checked };
  struct Followed {
    std::size_t kept = 0;
    bool has_failed = false;
  };

  /// The lines behind those that are done, as many as are worth marking.
  static std::string_view next_lines(std::string_view text, const ParsedRows& done, std::size_t most);
  void make_room(std::string_view text);
  /// Nothing if no shape can be followed in the text.
  std::optional<JsonCursor> mark(std::string_view text, JsonCursor::Rows rows, Encoding encoding);

  /// Takes the rows that it reads off `lines`.
  template <class Rows>
  std::size_t read_lines(std::string_view& lines, Encoding encoding, std::size_t most, Rows& rows) {
    std::optional<JsonCursor> cursor = mark(lines, JsonCursor::Rows::Lines, encoding);
    std::size_t count = 0;
    while (count < most && !lines.empty()) {
      if (cursor && shapes_.useful()) {
        cursor->go_to(cursor->end - lines.size());
        const Followed followed = follow(*cursor, std::min(most - count, lines.size() / line_bytes_ + 1), rows);
        count += followed.kept;
        if (followed.kept > 0) line_bytes_ = static_cast<std::size_t>(cursor->at - lines.data()) / followed.kept;
        lines = {cursor->at, cursor->end};
        if (!followed.has_failed) continue;
      }
      const std::string_view line = lines.substr(0, lines.find('\n'));
      if (!look(line.substr(0, line.size() - (line.ends_with('\r') ? 1 : 0)), rows)) break;
      lines.remove_prefix(line.size() + 1);
      ++count;
    }
    return count;
  }

  template <class Rows>
  bool look(std::string_view row, Rows& rows) {
    found_.clear();
    const JsonLook look = row.empty() ? JsonLook::Refused : rows.look(row, found_);
    if (look == JsonLook::Usual) shapes_.learn(row, found_);
    return look != JsonLook::Refused;
  }

  template <class Rows>
  Followed follow(JsonCursor& cursor, std::size_t most, Rows& rows) {
    Followed followed;
    followed.kept = rows.add(most, [&](auto values, std::size_t begun) {
      const std::size_t kept = with_masks(set_, [&]<class Masks>(Masks) { return follow_rows<Masks>(cursor, begun, values); });
      followed.has_failed = kept < begun && cursor.at != cursor.end;
      return kept;
    });
    shapes_.familiar(followed.kept);
    if (followed.has_failed) shapes_.strange();
    return followed;
  }

  template <class Masks, class Values>
  std::size_t follow_rows(JsonCursor& place, std::size_t most, Values values) {
    const MarkedTexts texts(marks_, room());
    const JsonStep* const steps = shapes_.steps();
    JsonCursor cursor = place;  // in registers
    for (std::size_t count = 0; count < most; ++count) {
      if (cursor.at == cursor.end) return count;
      values.begin_row();
      if (!follow_row<Masks>(steps, cursor, texts, values)) return count;
      values.keep_row();
      place.at = cursor.at;
      place.mark = cursor.mark;
    }
    return most;
  }

  /// Goes to the next row if this one has a known shape.
  template <class Masks, class Values>
  static bool follow_row(const JsonStep* const steps, JsonCursor& cursor, const MarkedTexts& texts, Values& values) {
    const char* row_end = nullptr;  // until it is needed
    for (const JsonStep* step = steps + steps->next;;) {
      const char* const at = cursor.at + step->before.size();
      const bool matches = step->before.template begins_padded<Masks>(cursor.at);
      if (!matches || step->what == JsonStep::What::End) {
        if (const char* const next = matches ? cursor.behind_row(at) : nullptr; next != nullptr && next <= cursor.end) {
          cursor.mark += step->marks + (next - at);  // CR and LF are marks
          cursor.at = next;
          return true;
        }
        if (step->other == 0) return false;
        step = steps + step->other;
        continue;
      }
      cursor.at = at;
      cursor.mark += step->marks;
      const bool is_usual = step->what == JsonStep::What::Simple && values.template usual<Masks>(*step, cursor, texts);
      if (!is_usual && !pass_other<Masks>(*step, cursor, texts, values)) [[unlikely]] {
        if (at >= cursor.end) return false;
        if (row_end == nullptr) row_end = at + JsonCursor(cursor).row_from(at).size();
        const char* const behind = at < row_end ? values.any(*step, {at, row_end}) : nullptr;
        if (behind == nullptr || behind > row_end) return false;
        cursor.go_to(behind);
      }
      if (cursor.at > cursor.end) return false;
      step = steps + step->next;
    }
  }

  template <class Masks, class Values>
  static bool pass_other(const JsonStep& step, JsonCursor& cursor, const MarkedTexts& texts, Values& values) {
    if (step.what == JsonStep::What::More) return true;
    if (step.what != JsonStep::What::Skipped) return values.template other<Masks>(step, cursor, texts);
    if (*cursor.at == '"') return cursor.pass_text([](std::string_view) { return true; });
    return cursor.pass(json_skipping::scalar<Masks>(cursor.at));
  }

  InstructionSet set_;
  JsonProjection projection_;
  JsonMarks marks_;
  JsonShapes shapes_;
  std::vector<JsonShapes::Found> found_;  // in a row
  std::size_t line_bytes_ = 1;            // of late, so that few rows are begun in vain
  std::vector<char> room_;
  std::vector<char> padded_;
};

}  // namespace weir
