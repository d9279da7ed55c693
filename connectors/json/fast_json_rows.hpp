// The fast path for JSON rows, shared by C++ records and SQL's columns. A row is:
//
//   cut down to what is wanted     json_projection.hpp, if it is wide
//   read by following its shape    json_shapes.hpp; otherwise member by member, and then its shape is learned
//
// Up to 64 rows pass both steps in lockstep (row_set.hpp). A row stops at a needed value that has no fast path, such as a list. Stopped
// rows are finished one by one, so lists and warnings keep the order of the rows. The template parameter `Rows` stores the values:
//
//   std::size_t add(most, read)        begins up to `most` rows, and keeps as many as `read(values, begun)` returns
//
// Its `values` object numbers the rows from the first one that was begun:
//
//   RowSet read(step, rows, lockstep, room)    reads the values of a step that have a fast path, and changes nothing else
//   const char* any(step, row, rest)           reads any value, and returns its end or null; `rest` goes to the end of the row
//   JsonLook look(row, text, found)            reads a row again by its members, and notes where its values stand
//
// usual_json::kPadding bytes after a row must be readable. One thread.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include <weir/connectors/fast_lines.hpp>
#include <weir/connectors/format.hpp>
#include <weir/connectors/json_lockstep.hpp>
#include <weir/connectors/json_projection.hpp>
#include <weir/connectors/json_shapes.hpp>

namespace weir {

/// Usual: another row of this shape may be read by following it.
enum class JsonLook : std::uint8_t { Refused, Read, Usual };

class FastJsonRows {
 public:
  explicit FastJsonRows(JsonInterests interests, InstructionSet set = chosen_instruction_set())
      : set_(set), feeds_(set), projection_(std::move(interests), set) {}

  /// The row, or a copy that is padded. Valid until the next call.
  std::string_view padded(const Row& row);
  /// For texts with escapes: more bytes than the row that is read has.
  char* room() { return room_.data(); }

  /// False: nothing was added.
  template <class Rows>
  bool read(std::string_view row, Rows& rows) {
    make_room(row.size() + usual_json::kPadding);
    const std::string_view text = projection_.project(row).value_or(row);
    return rows.add(1, [&](auto values, std::size_t) -> std::size_t {
      return follow_alone(first_step(), text, 0, values) || look(text, 0, values) ? 1 : 0;
    }) == 1;
  }

  /// See RowParser::parse_usual_rows().
  template <class Rows>
  ParsedRows read_lines(std::string_view text, std::size_t most, Rows& rows) {
    ParsedRows done;
    for (bool goes_on = true; goes_on && done.rows < most;) {
      Block block;
      const auto feeds = find_lines(text.substr(done.bytes), most - done.rows, block);
      const std::size_t kept = feeds.empty() ? 0 : read_block(block, rows);
      done.lines = done.rows += kept;
      done.bytes += kept == 0 ? 0 : feeds[kept - 1] + 1;
      goes_on = kept > 0 && kept == feeds.size();
    }
    return done;
  }

 private:
  struct Block {
    std::size_t count = 0;
    bool allows_lockstep = false;  // the block is UTF-8, and no shape can match beyond a line end
    RowCursors cursors;
    ByRow<const char*> begins;
    ByRow<std::uint32_t> steps;  // at which rows have stopped; 0: none fits
  };

  /// Fills the block with up to `most` lines, and returns the offsets of their line feeds.
  std::span<const std::uint32_t> find_lines(std::string_view text, std::size_t most, Block& block);
  void make_room(std::size_t bytes);
  std::uint32_t first_step() const { return shapes_.useful() ? shapes_.steps()->next : 0; }

  template <class Rows>
  std::size_t read_block(Block& block, Rows& rows) {
    if (block.allows_lockstep) projection_.project(block.cursors, block.count);
    block.begins = block.cursors.at;
    const std::size_t kept = rows.add(block.count, [&](auto values, std::size_t begun) {
      const std::size_t known_steps = shapes_.size();
      RowSet left = first_bits(begun);
      if (block.allows_lockstep) left &= ~with_masks(set_, [&]<class Masks>(Masks) { return follow_together<Masks>(block, left, values); });
      else block.steps.fill(first_step());
      shapes_.familiar(begun - static_cast<std::size_t>(std::popcount(left)));
      for (; left != 0; left &= left - 1) {
        const std::size_t row = first_row(left);
        const std::string_view text(block.begins[row], block.cursors.end[row]);
        const bool is_followed = block.steps[row] != 0
                                     ? follow_alone(block.steps[row], {block.cursors.at[row], block.cursors.end[row]}, row, values)
                                     : shapes_.size() > known_steps && follow_alone(first_step(), text, row, values);
        if (!is_followed && !look(text, row, values)) return row;
      }
      return begun;
    });
    block_rows_ = kept == block.count ? std::min(2 * block_rows_, kLockstepRows) : std::max(kept, kLeastBlockRows);
    return kept;
  }

  /// Returns the rows that have come to the end of a shape.
  template <class Masks, class Values>
  RowSet follow_together(Block& block, RowSet all, Values values) {
    struct Party {
      RowSet rows;
      std::uint32_t step;
      std::uint32_t lead;  // bytes of the steps without a value that they have passed
    };
    ByRow<Party> parties;
    parties[0] = {all, first_step(), 0};
    const JsonStep* const steps = shapes_.steps();
    RowSet ended = 0;
    for (std::size_t waiting = 1; waiting > 0;) {
      const Party party = parties[--waiting];
      const JsonStep& step = steps[party.step];
      const auto size = static_cast<std::uint32_t>(step.before.size());
      const JsonLockstep<Masks> lockstep(block.cursors, {step.before.data(), size, party.lead});
      RowSet stopped = party.rows;
      if (party.step != 0) {
        const RowSet tried = step.other != 0 ? lockstep.matching(party.rows) : party.rows;
        const RowSet read = tried == 0 ? 0 : pass_values(step, tried, lockstep, values);
        const bool has_value = step.what != JsonStep::What::More && step.what != JsonStep::What::Object;
        if (step.what == JsonStep::What::End) ended |= read;
        stopped = step.what == JsonStep::What::End ? 0 : lockstep.matching(tried & ~read);
        if ((read | stopped) != party.rows) parties[waiting++] = {party.rows & ~(read | stopped), step.other, party.lead};
        if (read != 0 && step.what != JsonStep::What::End) parties[waiting++] = {read, step.next, has_value ? 0 : party.lead + size};
      }
      for_rows(stopped, [&](std::size_t row) {
        block.cursors.at[row] += party.lead;
        block.steps[row] = party.step;
      });
    }
    return ended;
  }

  template <class Masks, class Values>
  RowSet pass_values(const JsonStep& step, RowSet rows, JsonLockstep<Masks> lockstep, Values& values) {
    if (step.what == JsonStep::What::End) return lockstep.ending(rows);
    if (step.what == JsonStep::What::More) return step.other != 0 ? rows : lockstep.matching(rows);
    if (step.what != JsonStep::What::Skipped) return values.read(step, rows, lockstep, room());
    const RowSet quoted = lockstep.quoted(rows);
    const auto scalar = [](const char* at, std::size_t) { return json_skipping::scalar<Masks>(at); };
    const RowSet skipped = lockstep.skip_texts(quoted) | lockstep.read_values(rows & ~quoted, scalar);
    return skipped | lockstep.read_values(rows & ~skipped, [&](const char* at, std::size_t row) {
      return skip_any(step, row, {at, lockstep.end_of(row)}, values);
    });
  }

  /// Skipping changes nothing, so it need not wait for the row's turn.
  template <class Values>
  [[gnu::noinline]] static const char* skip_any(const JsonStep& step, std::size_t row, std::string_view rest, Values values) {
    return values.any(step, row, rest);
  }

  /// Whether the rest of a row leads from a step to the end of a shape.
  template <class Values>
  bool follow_alone(std::uint32_t index, std::string_view rest, std::size_t row, Values& values) {
    const JsonStep* const steps = shapes_.steps();
    const char* const end = rest.data() + rest.size();
    for (const char* at = rest.data(); index != 0;) {
      const JsonStep& step = steps[index];
      const char* const behind = at + step.before.size();
      const bool is_last = step.what == JsonStep::What::End;
      if (!step.before.begins(at, at + ShortText::kSize) || (is_last ? behind != end : behind >= end)) {
        index = step.other;
        continue;
      }
      if (is_last) {
        shapes_.familiar();
        return true;
      }
      at = step.what == JsonStep::What::More ? behind : values.any(step, row, {behind, end});
      index = at == nullptr || at > end ? 0 : step.next;
    }
    return false;
  }

  template <class Values>
  bool look(std::string_view text, std::size_t row, Values& values) {
    if (shapes_.size() > 1 && shapes_.useful()) shapes_.strange();
    found_.clear();
    const JsonLook look = text.empty() ? JsonLook::Refused : values.look(row, text, found_);
    if (look == JsonLook::Usual) shapes_.learn(text, found_);
    return look != JsonLook::Refused;
  }

  static constexpr std::size_t kLeastBlockRows = 4;

  InstructionSet set_;
  LineFeeds feeds_;
  JsonProjection projection_;
  JsonShapes shapes_;
  std::vector<JsonShapes::Found> found_;      // in a row
  std::size_t block_rows_ = kLeastBlockRows;  // shrinks after a rejected row, which wastes the work on later ones
  std::vector<char> room_;
  std::vector<char> padded_;
};

}  // namespace weir
