// Compressed text can only be read from its beginning. So a position in it is a line, which is found again by decompressing all before it:
//
//   line    where the next row begins
//   offset  how far the compressed bytes were read, which tells whether a file has grown or changed. It is their size only when all rows
//           were given. A last row without LF has ended there, also if members are appended later
//
// The same serves for other encodings than UTF-8 in an input that cannot be read twice at little cost.
//
// Each step does at most one block of work. The text is retained from the start of the current row, up to the maximum row size, so that
// going back is free. A DecodedText does not own its input, and can continue when the same file is reopened. One thread.
#pragma once

#include <deque>
#include <memory>
#include <string>

#include <weir/connectors/decompressor.hpp>
#include <weir/connectors/line_ends.hpp>
#include <weir/connectors/row_text.hpp>

namespace weir {

class DecodedText {
 public:
  DecodedText(TextOrigin origin, Compression compression);

  /// Goes to a stored position, from the first byte on.
  void start_at(const FilePosition& position);
  /// The same for a position that this has passed or given, from the text that it keeps if it can.
  void go_to(const FilePosition& position);
  /// As RowText::next(), but it ends wherever the input does: see is_whole().
  TextStep next(ByteInput& input, const HeldRow& held);
  FilePosition stored(const FilePosition& scanned) const;
  /// Reads on to the member's checksum, if that is near.
  void check_integrity(ByteInput& input);

  /// Whether the input so far ends with a complete gzip member or zstd frame.
  bool is_whole() const { return !decompressor_ || decompressor_->is_between_members(); }
  /// Throws PermanentFailure if the input ends inside a member, a frame or a JSON array.
  void require_whole() const;
  std::uint64_t read_bytes() const { return read_bytes_; }

  /// Frees what is not needed for going on at a stored position.
  void shrink_for(const FilePosition& position);
  std::size_t memory_bytes() const;

 private:
  struct Block {
    std::string text;
    std::uint64_t line_ends_before = 0;
    std::uint64_t line_ends = 0;
  };

  void rewind();
  TextStep seek(ByteInput& input);
  /// At this byte of the first block that is kept.
  TextStep begin(std::size_t at, std::uint64_t line);
  /// Whether all of the bytes are read that the wanted position has, and they end with a member.
  bool is_at_wanted_offset() const;
  /// Adds a block, unless no text comes of the next bytes. Says how to wait when there are none yet.
  std::optional<ReadResult> decompress(ByteInput& input);
  void add_block();
  void drop_block();

  const TextOrigin origin_;
  const Compression compression_;
  std::unique_ptr<Decompressor> decompressor_;  // null until it is needed
  std::uint64_t read_bytes_ = 0;
  bool input_ended_ = false;
  std::string undecoded_;
  std::optional<Encoding> encoding_;  // this and the next are known with the first block
  LineEnds rewriting_;

  std::deque<Block> blocks_;
  std::size_t kept_bytes_ = 0;  // of their text
  bool has_first_block_ = true;
  std::uint64_t line_ends_ = 0;  // in all text so far

  FilePosition wanted_;
  bool seeking_ = true;
  bool began_within_line_ = false;  // after a last row without LF
  FilePosition begin_;              // as the scanner has it
  std::size_t next_block_ = 0;      // to be given,
  std::size_t next_byte_ = 0;       // from this byte on
  std::uint64_t given_bytes_ = 0;   // since begin_
};

}  // namespace weir
