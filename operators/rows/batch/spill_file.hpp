// A temporary file for rows that do not fit in memory. It has no name, so the system removes it also after a crash. It is created in
// $TMPDIR, or else in /var/tmp, since /tmp is often kept in memory. Not thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include <weir/base/descriptor.hpp>
#include <weir/record/columns.hpp>

namespace weir::rows {

/// All functions throw Failure if the file system fails.
class SpillFile {
 public:
  struct Extent {
    std::uint64_t offset = 0;
    std::size_t bytes = 0;
  };

  SpillFile();

  Extent append(const Columns& block);
  Columns read(const Extent& extent) const;

 private:
  std::string directory_;
  Descriptor file_;
  std::uint64_t size_ = 0;
};

}  // namespace weir::rows
