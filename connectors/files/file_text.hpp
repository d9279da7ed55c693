// The text of a file (row_text.hpp): plain, with positions that are bytes, or compressed (decoded_text.hpp).
//
// A log that was emptied under a writer that does not append, as by copytruncate under `>`, begins with a hole of zero bytes up to the
// writer's offset. The hole is skipped.
//
// A source closes and reopens files: followed files whenever they grow, and others when they alternate in event time. The decompressors of
// closed files are cached, up to 128 MiB in total, so that they need not restart at the first byte. One thread.
#pragma once

#include <list>
#include <memory>
#include <string>

#include <weir/connectors/decoded_text.hpp>
#include <weir/connectors/last_rows.hpp>

namespace weir {

/// The decompressors of a source's closed files.
class ParkedTexts {
 public:
  struct Parked {
    std::string path;
    std::uint64_t inode = 0;
    std::unique_ptr<DecodedText> text;
  };

  /// Drops the oldest ones when they take too much memory.
  void park(Parked parked);
  /// Null when there is none.
  std::unique_ptr<DecodedText> take(const std::string& path, std::uint64_t inode);

 private:
  std::list<Parked> parked_;  // the oldest first
  std::size_t bytes_ = 0;
};

struct FileTextStart {
  TextOrigin origin;                    // its name is the file's
  std::uint64_t from_byte = 0;          // of the stored position that reading continues at
  std::shared_ptr<LastRows> last_rows;  // null unless the file is followed; this and the next are owned with the source
  std::shared_ptr<ParkedTexts> parked;
};

/// Throws Failure when the file cannot be read, is of a format that Weir does not read, or is too short for the position.
std::unique_ptr<RowText> open_file_text(FileTextStart start, OperatorContext& context);

}  // namespace weir
