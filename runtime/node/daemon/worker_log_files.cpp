#include <weir/node/worker_log_files.hpp>

#include <fstream>
#include <set>

#include <fcntl.h>

namespace weir {
namespace {

constexpr std::size_t kLogBytes = 16 << 20;  // after which a log is rotated
constexpr std::uint64_t kKeptLogs = 10;      // attempts at a job
constexpr std::size_t kMostQueuedLogBytes = 1 << 20;
constexpr std::chrono::seconds kLogFlushTimeout{2};  // the writes are not synced

}  // namespace

void WorkerLogFiles::open(const Worker& worker) {
  thread_.run([this, worker] {
    std::error_code ignored;
    std::filesystem::create_directories(directory_, ignored);
    reopen(worker);
    remove_old_logs(worker.first);
  });
}

void WorkerLogFiles::append(const Worker& worker, std::string bytes) {
  if (queued_bytes_ >= kMostQueuedLogBytes && !flush()) return;
  queued_bytes_ += bytes.size();
  thread_.run([this, worker, bytes = std::move(bytes)] {
    Log& log = logs_[worker];
    (void)!::write(log.file.get(), bytes.data(), bytes.size());
    queued_bytes_ -= bytes.size();
    log.bytes += bytes.size();
    if (log.bytes < kLogBytes) return;
    std::error_code ignored;  // it then keeps growing
    std::filesystem::rename(path(worker, ".log"), path(worker, ".log.old"), ignored);
    reopen(worker);
  });
}

void WorkerLogFiles::close(const Worker& worker, const std::string& how) {
  thread_.run([this, worker, line = how.substr(0, how.find('\n'))] {
    logs_.erase(worker);
    if (!line.empty()) std::ofstream(path(worker, ".end")) << line << '\n';
  });
  flush();
}

std::filesystem::path WorkerLogFiles::path(const Worker& worker, const char* extension) const {
  return directory_ / (std::to_string(worker.first) + "-" + std::to_string(worker.second) + extension);
}

void WorkerLogFiles::reopen(const Worker& worker) {
  logs_[worker] = {Descriptor(::open(path(worker, ".log").c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600))};
}

/// Not every attempt has a process, and one may live through many.
void WorkerLogFiles::remove_old_logs(std::uint64_t job) const {
  const std::string prefix = std::to_string(job) + "-";
  std::set<std::uint64_t> attempts;
  std::error_code error;
  for (std::filesystem::directory_iterator file(directory_, error), last; file != last; file.increment(error)) {
    const std::string name = file->path().filename();
    if (name.starts_with(prefix)) attempts.insert(std::strtoull(name.c_str() + prefix.size(), nullptr, 10));
  }
  for (; attempts.size() > kKeptLogs; attempts.erase(attempts.begin())) {
    const Worker outdated{job, *attempts.begin()};
    if (logs_.contains(outdated)) continue;
    for (const char* extension : {".log", ".log.old", ".end"}) std::filesystem::remove(path(outdated, extension), error);
  }
}

bool WorkerLogFiles::flush() {
  if (flushed_.valid() && flushed_.wait_for(std::chrono::seconds(0)) != std::future_status::ready) return false;
  const auto done = std::make_shared<std::promise<void>>();  // owned by both threads
  flushed_ = done->get_future();
  thread_.run([done] { done->set_value(); });
  return flushed_.wait_for(kLogFlushTimeout) == std::future_status::ready;
}

}  // namespace weir
