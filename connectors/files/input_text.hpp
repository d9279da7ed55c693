// Scanners and readers of rows know UTF-8 alone. An InputText is a file's text as that, whatever the file is written in, in blocks.
//
// Where a row begins is stored as a byte of the file, but scanners count bytes of text, from the byte of the file on where they began. The
// two are the same in UTF-8. Of other encodings the bytes between two places are decoded once more to tell one from the other: the text
// alone does not say what it was made of, and a place may lie blocks back.
//
// A resource; one thread.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <weir/connectors/input_file.hpp>
#include <weir/connectors/text_encoding.hpp>

namespace weir {

class InputText {
 public:
  /// Throws as InputFile does. A byte order mark counts more than `encoding`.
  InputText(std::string path, Encoding encoding);

  /// What next() gives from now on begins at this byte of the file.
  void start_at(std::uint64_t offset);
  /// The next text, from up to `most` bytes of the file; empty at its end. Valid until the next call.
  std::string_view next(std::size_t most);

  /// The byte of the file that a scanner means by `offset` if it was started where the text was.
  std::uint64_t file_offset(std::uint64_t offset) const;

  /// The byte of the file that next() goes on at.
  std::uint64_t read_bytes() const { return read_offset_; }
  /// `offset`, or where the zero bytes end that it lies in, if the file begins with such a hole.
  std::uint64_t behind_hole(std::uint64_t offset) const;

  Encoding encoding() const { return encoding_; }
  const InputFile& file() const { return file_; }
  auto status() const { return file_.status(); }
  std::uint64_t size() const { return file_.size(); }
  const std::string& path() const { return file_.path(); }

 private:
  /// The same place in both.
  struct Place {
    std::uint64_t in_file = 0;
    std::uint64_t in_text = 0;
  };

  InputFile file_;
  Encoding encoding_;
  std::uint64_t read_offset_ = 0;
  std::vector<char> block_;
  std::vector<char> text_;
  Place start_;
  mutable Place known_;  // where file_offset() was last, so that each byte is decoded again only once
};

}  // namespace weir
