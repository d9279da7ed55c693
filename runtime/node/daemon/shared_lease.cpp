#include <weir/node/shared_lease.hpp>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <cstring>

#include <fcntl.h>
#include <linux/futex.h>
#include <sys/mman.h>
#include <sys/syscall.h>

#include <weir/base/result.hpp>

namespace weir {

/// A time of 0 means unlimited. The layout is fixed, because a running daemon starts workers from an upgraded binary.
struct SharedLease::Page {
  std::atomic<std::uint32_t> version;  // a futex
  std::atomic<std::int64_t> granted_ms;
  std::atomic<std::int64_t> enforced_ms;
};

SharedLease::SharedLease() : SharedLease(Descriptor(::memfd_create("weir-lease", MFD_CLOEXEC))) {}

SharedLease::SharedLease(Descriptor file) : file_(std::move(file)) {
  const bool is_usable = file_.valid() && ::fcntl(file_.get(), F_SETFD, FD_CLOEXEC) == 0 && ::ftruncate(file_.get(), sizeof(Page)) == 0;
  void* const memory = is_usable ? ::mmap(nullptr, sizeof(Page), PROT_READ | PROT_WRITE, MAP_SHARED, file_.get(), 0) : MAP_FAILED;
  if (memory == MAP_FAILED) throw Failure(std::string("cannot map the worker's lease: ") + std::strerror(errno));
  page_ = static_cast<Page*>(memory);
}

SharedLease::~SharedLease() { ::munmap(page_, sizeof(Page)); }

void SharedLease::set(Deadline deadline) {
  page_->granted_ms = deadline ? std::max<std::int64_t>(deadline->ms, 1) : 0;
  ++page_->version;
  ::syscall(SYS_futex, &page_->version, FUTEX_WAKE, 1);
}

bool SharedLease::has_expired(ProcessingTime now) const {
  const std::int64_t deadline_ms = page_->enforced_ms;
  return deadline_ms != 0 && deadline_ms <= now.ms;
}

/// The process may die at any point, so `enforced_ms` is never later than the armed deadline.
std::uint32_t SharedLease::enforce(const std::function<void(Deadline)>& arm) {
  const std::uint32_t version = page_->version;
  const std::int64_t deadline_ms = page_->granted_ms;
  if (deadline_ms != 0 && !has_expired({deadline_ms})) page_->enforced_ms = deadline_ms;
  arm(deadline_ms == 0 ? Deadline() : ProcessingTime{deadline_ms});
  page_->enforced_ms = deadline_ms;
  return version;
}

void SharedLease::await_change(std::uint32_t version) const { ::syscall(SYS_futex, &page_->version, FUTEX_WAIT, version, nullptr); }

}  // namespace weir
