// Rows come from files, objects and standard input, plain or compressed, in several encodings. A RowText presents any of these to TextRows
// (text_rows.hpp) as blocks of UTF-8 whose lines end in LF.
//
// There are two kinds of positions. A scanner counts bytes of the text, from the position that Begin gave it. A checkpoint stores what
// stored() makes of that. One thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include <weir/connectors/format.hpp>
#include <weir/connectors/text_encoding.hpp>
#include <weir/dataflow/source.hpp>

namespace weir {

class InputFile;

/// The incomplete row that a scanner has buffered.
struct HeldRow {
  FilePosition begin;
  std::uint64_t bytes = 0;
  std::uint64_t line_ends = 0;  // inside quotes
};

struct TextStep {
  enum class Kind : std::uint8_t {
    Begin,  // the text that follows begins at `begin`
    Text,   // it may be empty, when much had to be passed over
    Wait,   // as `wait` says
    Pause,  // the end for now: what is held will be continued
    End,    // what is held is the last row
  };

  Kind kind = Kind::Text;
  std::string_view text = {};  // valid until the next call
  FilePosition begin = {};
  ReadResult wait = {};
};

class RowText {
 public:
  virtual ~RowText() = default;

  /// Goes to a stored position. The first step after this and after go_back(), waits and empty texts aside, is Begin.
  virtual void start_at(const FilePosition& position) = 0;
  /// Goes to a scanner's position at the beginning of a line of the last row.
  virtual void go_back(const FilePosition& scanned) { start_at(stored(scanned)); }
  virtual TextStep next(const HeldRow& held) = 0;
  virtual FilePosition stored(const FilePosition& scanned) const = 0;
  /// Whether a stored position is found by its line, so that it cannot lie within one. Known once the text has begun.
  virtual bool seeks_lines() const { return false; }
  /// Throws if corruption explains a row that cannot be read. The text is not read on afterwards.
  virtual void check_integrity() {}
  /// The file whose bytes the text is, one for one, and which is not followed; otherwise null.
  virtual const InputFile* plain_file() const { return nullptr; }
  /// For a plain file: a hint that reading will pause shortly after this offset.
  virtual void expect_stop(std::uint64_t /*offset*/) {}
};

/// The bytes of a file, an object or a pipe, as they are stored.
class ByteInput {
 public:
  struct Bytes {
    std::string_view bytes = {};          // valid until the next call; none at the end
    std::optional<ReadResult> wait = {};  // when there are none yet
  };

  virtual ~ByteInput() = default;
  /// Up to `most` bytes, and possibly fewer, without blocking for long.
  virtual Bytes at(std::uint64_t offset, std::size_t most) = 0;
};

struct TextOrigin {
  std::string name;                    // for messages
  Encoding encoding = Encoding::Utf8;  // unless a byte order mark says otherwise
  std::uint64_t max_row_bytes = kMaxRowBytes;
  RowContent content = RowContent::Any;
};

}  // namespace weir
