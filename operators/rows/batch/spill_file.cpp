#include <weir/rows/spill_file.hpp>

#include <cerrno>
#include <cstdlib>
#include <vector>

#include <fcntl.h>

#include <weir/base/confinement.hpp>
#include <weir/base/file_failure.hpp>
#include <weir/base/whole_transfer.hpp>

namespace weir::rows {

SpillFile::SpillFile() {
  const char* const chosen = ::secure_getenv("TMPDIR");
  directory_ = chosen != nullptr && *chosen != '\0' ? chosen : "/var/tmp";
  file_ = Descriptor(open_unlinked_file(directory_ + "/weir-spill-XXXXXX"));
  if (!file_.valid()) throw_file_failure("create a spill file (set TMPDIR to choose its directory) in", directory_, errno);
}

SpillFile::Extent SpillFile::append(const Columns& block) {
  const std::vector<std::byte> bytes = pack(block).or_throw();
  if (!write_whole(file_, {reinterpret_cast<const char*>(bytes.data()), bytes.size()}, size_))
    throw_file_failure("write a spill file (set TMPDIR to choose its directory) in", directory_, errno);
  const Extent extent{size_, bytes.size()};
  size_ += bytes.size();
  return extent;
}

Columns SpillFile::read(const Extent& extent) const {
  std::vector<std::byte> bytes(extent.bytes);
  if (!read_whole(file_, {reinterpret_cast<char*>(bytes.data()), bytes.size()}, extent.offset))
    throw_file_failure("read a spill file in", directory_, errno);
  return unpack(bytes).or_throw();
}

}  // namespace weir::rows
