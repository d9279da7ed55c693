#include <weir/state/state_disk.hpp>

#include <algorithm>

#include <dlfcn.h>

#include <weir/base/process_memory.hpp>
#include <weir/base/version.hpp>
#include <weir/state/page_codec.hpp>

namespace weir {
namespace {

constexpr const char* kDiskModule = "weir_disk.so";

/// Beside the program, as `weir` has it, or where weir_add_job() has told the program to look.
Result<void*> load_disk_module() {
  std::error_code ignored;
  const auto beside = std::filesystem::read_symlink("/proc/self/exe", ignored).parent_path().parent_path() / "lib/weir" / kDiskModule;
  const std::string file = std::filesystem::exists(beside, ignored) ? beside.string() : kDiskModule;
  void* const code = ::dlopen(file.c_str(), RTLD_NOW | RTLD_LOCAL | RTLD_NODELETE);
  if (void* const entry = code == nullptr ? nullptr : ::dlsym(code, "weir_open_disk")) return entry;
  return Error{std::string("state on disk needs the package weir-disk, or a Weir that was built with librocksdb-dev: ") + ::dlerror()};
}

}  // namespace

std::uint64_t state_memory_bytes(const StateBackend& backend) {
  constexpr std::uint64_t kUsualBytes = std::uint64_t{1} << 30;
  constexpr std::uint64_t kOtherBytes = std::uint64_t{512} << 20;  // for checkpoints on their way, batches and the stacks of threads
  const std::uint64_t all = memory_limit_bytes();
  if (all == 0) return backend.memory_bytes != 0 ? backend.memory_bytes : kUsualBytes;
  if (backend.memory_bytes != 0) return std::min(backend.memory_bytes, all / 4 * 3);
  return std::clamp(all - std::min(all, kOtherBytes), all / 8, all / 2);
}

Result<std::shared_ptr<StateDisk>> open_state_disk(const std::filesystem::path& directory, std::uint64_t memory_bytes) {
  const Result<void*> entry = load_disk_module();
  if (!entry) return entry.error();
  constexpr std::uint64_t kDiskThreads = 14;  // for reading, flushing, compacting and copying
  make_room_for_stacks(kDiskThreads);
  std::unique_ptr<ColdDisk> disk;
  try {
    const ColdDiskOptions options{std::filesystem::absolute(directory).string(), memory_bytes / 3, merge_pages};
    reinterpret_cast<decltype(&weir_open_disk)>(*entry)(kVersion, options, disk);
  } catch (const std::runtime_error& error) {
    return Error{error.what()};
  }
  if (!disk) return Error{std::string(kDiskModule) + " is of another release than this program; install the package weir-disk " + kVersion};
  return std::make_shared<StateDisk>(std::move(disk), memory_bytes - memory_bytes / 3);
}

}  // namespace weir
