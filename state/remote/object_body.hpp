// The content of an object to upload, as a sequence of bytes in memory and ranges of files. Copying is most of the cost of an upload, so
// the ranges are sent from the page cache. A value.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include <weir/base/file_range.hpp>
#include <weir/base/result.hpp>

namespace weir {

class ObjectBody {
 public:
  /// Consecutive bytes: in a file if `range` has one, and otherwise in memory.
  struct Segment {
    std::string_view bytes = {};
    FileRange range = {};
  };

  /// `origin` is a range with the same bytes, which may be kept instead of them.
  void append(std::string_view bytes, const std::optional<FileRange>& origin = std::nullopt);

  std::uint64_t size() const { return size_; }
  std::uint64_t bytes_in_memory() const { return size_ - bytes_in_files_; }
  /// Of the appended bytes, so that a server also detects a file that has changed since.
  std::uint32_t crc32c() const { return crc32c_; }

  /// The segment that begins at `offset`, which must be less than the size.
  Segment segment_at(std::uint64_t offset) const;
  /// Copies at most one segment, and returns the number of bytes, which is 0 at the end.
  Result<std::size_t> read(std::uint64_t offset, std::span<char> buffer) const;
  /// Throws Failure if a file cannot be read.
  std::string read_all() const;

 private:
  struct Piece {
    std::uint64_t start = 0;
    std::string bytes = {};
    FileRange range = {};
  };

  std::vector<Piece> pieces_;
  std::uint64_t size_ = 0;
  std::uint64_t bytes_in_files_ = 0;
  std::uint32_t crc32c_ = 0;
};

/// A RemoteFolder or an ObjectStore that can send a body without assembling it implements this too, with the same rules for threads and
/// errors.
class ObjectBodyWriter {
 public:
  virtual ~ObjectBodyWriter() = default;
  /// Its options may rule that out. Sends no request.
  virtual bool accepts_bodies() = 0;
  /// Creates or replaces an object atomically and durably. Only if accepts_bodies().
  virtual void write_body(const std::string& name, const ObjectBody& body) = 0;
};

}  // namespace weir
