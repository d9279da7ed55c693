#include <weir/mysql/spool.hpp>

#include <algorithm>
#include <cstdlib>
#include <system_error>

#include <fcntl.h>

#include <weir/base/confinement.hpp>
#include <weir/base/error_details.hpp>
#include <weir/base/result.hpp>
#include <weir/base/whole_transfer.hpp>

namespace weir::mysql::binlog {
namespace {

constexpr std::size_t kSpoolMemoryBytes = 8 << 20;  // ordinary transactions never reach the disk

std::string spool_directory() {
  const char* directory = std::getenv("TMPDIR");
  return directory != nullptr && *directory != 0 ? directory : "/tmp";
}

[[noreturn]] void fail_spool() {
  const int code = errno;
  throw Failure("cannot use a temporary file in " + spool_directory() + " ($TMPDIR): " + std::generic_category().message(code),
                system_error_details(code, spool_directory() + "/"));
}

}  // namespace

void Spool::append(std::string_view bytes) {
  if (tail_.size() >= kSpoolMemoryBytes) {
    if (!file_.valid()) {
      file_ = Descriptor(open_unlinked_file(spool_directory() + "/weir-mysql-XXXXXX"));
      if (!file_.valid()) fail_spool();
    }
    if (!write_whole(file_, tail_, file_bytes_)) fail_spool();
    file_bytes_ += tail_.size();
    tail_.clear();
  }
  tail_ += bytes;
}

void Spool::truncate(std::uint64_t size) {
  file_bytes_ = std::min(file_bytes_, size);
  tail_.resize(size - file_bytes_);
  if (size == 0) file_.reset();
}

std::string_view Spool::read(std::uint64_t offset, std::size_t size) {
  if (offset >= file_bytes_) return std::string_view(tail_).substr(offset - file_bytes_, size);
  loaded_.resize(std::min<std::uint64_t>(size, file_bytes_ - offset));
  if (!read_whole(file_, loaded_, offset)) fail_spool();
  return loaded_.append(tail_, 0, size - loaded_.size());
}

}  // namespace weir::mysql::binlog
