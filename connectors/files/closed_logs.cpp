#include <weir/connectors/closed_logs.hpp>

#include <weir/connectors/warning.hpp>
#include <weir/dataflow/operator.hpp>

namespace weir {

void ClosedLogs::release(const InputFile& file) {
  const struct stat opened = file.status();
  logs_.remove_if([&](const Log& log) { return log.status.st_dev == opened.st_dev && log.status.st_ino == opened.st_ino; });
}

void ClosedLogs::keep(const InputFile& file, std::uint64_t read_bytes) noexcept {
  constexpr std::size_t kMostLogs = 16;  // as many descriptors as a task's readers take by default
  try {
    if (file.is_local()) logs_.push_back({file.duplicate(), file.path(), read_bytes, file.status()});
  } catch (const std::exception&) {
    return;  // without a descriptor to spare there is no warning
  }
  if (logs_.size() > kMostLogs) logs_.pop_front();
}

void ClosedLogs::look(const Find& find, OperatorContext& context) {
  logs_.remove_if([&](Log& log) {
    const struct stat status = log.file->status();
    const auto bytes = static_cast<std::uint64_t>(status.st_size);
    if (bytes <= log.read_bytes) return status.st_nlink == 0;
    if (log.file->has_name(log.name)) return false;
    if (auto name = find(*log.file)) {
      log.name = *std::move(name);
      return false;
    }
    if (!log.file->has_copy_of(bytes)) {
      warn(context.name(),
           "the last " + std::to_string(bytes - log.read_bytes) + " bytes of " + log.file->path() +
               " are not read: the file was moved or removed first; keep a rotated log in its directory, uncompressed, as NAME.1");
    }
    return true;
  });
}

}  // namespace weir
