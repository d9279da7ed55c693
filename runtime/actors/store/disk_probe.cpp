#include <weir/actors/disk_probe.hpp>

#include <cerrno>

#include <fcntl.h>
#include <unistd.h>

#include <weir/base/descriptor.hpp>
#include <weir/base/durable_file.hpp>

namespace weir {
namespace {

/// The file is new each time, so the probe fails on a full disk. It has a name only where the file system requires one.
Result<void> write_probe_page(const std::filesystem::path& directory) {
  constexpr std::size_t kPageBytes = 4096;
  const auto failure = [&](int number) {
    return Error{"cannot write to " + directory.string() + ": " + std::generic_category().message(number),
                 system_error_details(number, directory.string())};
  };
  Descriptor file(::open(directory.c_str(), O_TMPFILE | O_WRONLY | O_CLOEXEC, 0600));
  if (!file.valid()) {
    const std::filesystem::path name = directory / ".probe";
    file = Descriptor(::open(name.c_str(), O_CREAT | O_WRONLY | O_CLOEXEC, 0600));
    if (!file.valid()) return failure(errno);
    ::unlink(name.c_str());
  }
  if (const std::error_code error = write_whole(file.get(), std::string(kPageBytes, 'w'))) return failure(error.value());
  if (::fdatasync(file.get()) != 0) return failure(errno);
  return {};
}

}  // namespace

void DiskProbe::tick(ProcessingTime now) {
  if (pending_.valid() && pending_.wait_for(Duration(0)) == std::future_status::ready) watch_.on_probed(pending_.get());
  watch_.on_stored(activity_->stored_bytes);
  if (watch_.tick(now)) {
    const auto probe = std::make_shared<std::packaged_task<Result<void>()>>([directory = directory_] {
      std::error_code ignored;  // the write reports it
      return write_probe_page(std::filesystem::exists(directory, ignored) ? directory : directory.parent_path());
    });
    pending_ = probe->get_future();
    thread_.run([probe] { (*probe)(); });
  }
  activity_->is_hung = watch_.is_hung();
}

}  // namespace weir
