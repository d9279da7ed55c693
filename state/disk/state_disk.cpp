#include <weir/state/state_disk.hpp>

#include <algorithm>

#include <weir/base/exception_text.hpp>
#include <weir/base/process_memory.hpp>
#include <weir/state/lsm_disk.hpp>

namespace weir {

std::uint64_t state_memory_bytes(const StateBackend& backend) {
  constexpr std::uint64_t kDefaultBytes = std::uint64_t{1} << 30;
  constexpr std::uint64_t kOtherBytes = std::uint64_t{512} << 20;  // for checkpoints in progress, batches and thread stacks
  const std::uint64_t all = memory_limit_bytes();
  if (all == 0) return backend.memory_bytes != 0 ? backend.memory_bytes : kDefaultBytes;
  if (backend.memory_bytes != 0) return std::min(backend.memory_bytes, all / 4 * 3);
  return std::clamp(all - std::min(all, kOtherBytes), all / 8, all / 2);
}

Result<std::shared_ptr<StateDisk>> open_state_disk(const std::filesystem::path& directory, std::uint64_t memory_bytes) {
  constexpr std::uint64_t kLeastBufferBytes = 8 << 20;
  const std::uint64_t buffer_bytes = memory_bytes / 5;
  try {
    auto disk = lsm::open_disk({std::filesystem::absolute(directory), std::max(buffer_bytes, kLeastBufferBytes)});
    return std::make_shared<StateDisk>(std::move(disk), memory_bytes - buffer_bytes);
  } catch (const std::runtime_error& error) {
    return Error{error.what(), exception_error(error).details};
  }
}

}  // namespace weir
