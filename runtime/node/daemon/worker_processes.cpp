#include <weir/node/worker_processes.hpp>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <fstream>
#include <list>
#include <mutex>
#include <set>
#include <thread>

#include <fcntl.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <weir/base/clock.hpp>
#include <weir/base/descriptor.hpp>
#include <weir/base/error_codes.hpp>
#include <weir/base/exception_text.hpp>
#include <weir/base/mapped.hpp>
#include <weir/coordination/worker_errors.hpp>
#include <weir/coordination/worker_starts.hpp>
#include <weir/node/child_process.hpp>
#include <weir/node/oom_kills.hpp>
#include <weir/node/shared_lease.hpp>
#include <weir/node/worker_environment.hpp>

namespace weir {
namespace {

constexpr std::size_t kLogBytes = 16 << 20;  // after which a log begins anew
constexpr std::uint64_t kKeptLogs = 10;      // attempts at a job
constexpr int kPiecesAtOnce = 16;            // of a worker's output

std::string describe(int status) {
  if (WIFSIGNALED(status)) {
    const int signal = WTERMSIG(status);
    return "killed by signal " + std::to_string(signal) + " (" + ::strsignal(signal) + ")";
  }
  return "exited with status " + std::to_string(WEXITSTATUS(status));
}

/// Signals that a program brings upon itself.
bool is_crash(int status) {
  if (!WIFSIGNALED(status)) return false;
  const int signal = WTERMSIG(status);
  return signal == SIGSEGV || signal == SIGBUS || signal == SIGABRT || signal == SIGFPE || signal == SIGILL;
}

/// For execve(). The result points into `words`.
std::vector<char*> exec_list(const std::vector<std::string>& words) {
  auto list = mapped(words, [](const std::string& word) { return const_cast<char*>(word.c_str()); });
  list.push_back(nullptr);
  return list;
}

}  // namespace

class WorkerProcesses::Thread {
 public:
  explicit Thread(WorkerProcessesOptions options)
      : options_(std::move(options)), wake_(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)), thread_([this] { run(); }) {}

  ~Thread() { stop(); }

  void stop() {
    post([this] { stopping_ = true; });
    const std::lock_guard lock(joining_);
    if (thread_.joinable()) thread_.join();
  }

  void post(std::function<void()> task) {
    {
      const std::lock_guard lock(mutex_);
      tasks_.push_back(std::move(task));
    }
    ::eventfd_write(wake_.get(), 1);
  }

  void start(JobId job, std::uint64_t attempt, const std::vector<std::string>& command, const Wrote& wrote) {
    Running worker;
    worker.lines = WorkerOutput(wrote);
    worker.job = job;
    worker.attempt = attempt;
    const std::string error = launch(worker, command);
    if (!error.empty()) {
      const std::string how = "it could not be started: " + error;
      note_end(worker, how);
      return options_.ended({.job = job, .attempt = attempt, .how = how});
    }
    running_.push_back(std::move(worker));
    lower_priorities();
  }

  void kill(JobId job, std::uint64_t attempt, const std::string& why) {
    for (Running& worker : running_) {
      if (worker.job != job || worker.attempt != attempt) continue;
      if (!why.empty() && ends_by_itself(worker)) continue;  // which is why it was lost
      tell_to_end(worker, why);
    }
  }

  /// Runs on the caller's thread, because this object's thread may be waiting for a disk.
  void set_lease(SharedLease::Deadline deadline) {
    const std::lock_guard lock(mutex_);
    deadline_ = deadline;
    for (const auto& held : leases_) {
      if (const auto lease = held.lock()) lease->set(deadline);
    }
  }

 private:
  struct Running {
    JobId job = 0;
    std::uint64_t attempt = 0;
    pid_t process = -1;
    Descriptor end;     // readable once the process has ended
    Descriptor output;
    Descriptor log;
    std::filesystem::path log_file;
    std::size_t log_bytes = 0;
    WorkerOutput lines;
    std::shared_ptr<SharedLease> lease;  // also owned by a call of set_lease()
    bool told_to_end = false;
    std::string why = {};  // it was, first
  };

  std::filesystem::path log_file(JobId job, std::uint64_t attempt) const {
    return options_.logs / (std::to_string(job) + "-" + std::to_string(attempt) + ".log");
  }
  static std::filesystem::path old(const std::filesystem::path& log) { return log.string() + ".old"; }
  static std::filesystem::path end_file(std::filesystem::path log) { return log.replace_extension(".end"); }
  static void note_end(const Running& worker, const std::string& how) {
    std::ofstream(end_file(worker.log_file)) << how.substr(0, how.find('\n')) << '\n';  // where the disk is full, nothing
  }
  /// Of a process that ends, others see the connections break a moment before it is gone.
  static bool ends_by_itself(const Running& worker) {
    constexpr int kMomentMs = 50;
    pollfd end{worker.end.get(), POLLIN, 0};
    while (::poll(&end, 1, kMomentMs) < 0 && errno == EINTR) {}
    return end.revents != 0;
  }
  static void tell_to_end(Running& worker, const std::string& why = "") {
    if (!std::exchange(worker.told_to_end, true)) worker.why = why;
    ::kill(worker.process, SIGKILL);
  }
  static Descriptor open_log(const std::filesystem::path& file) {
    return Descriptor(::open(file.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600));
  }
  static void begin_log_anew(Running& worker) {
    std::error_code ignored;  // it then goes on growing
    std::filesystem::rename(worker.log_file, old(worker.log_file), ignored);
    worker.log = open_log(worker.log_file);
    worker.log_bytes = 0;
  }

  /// Not every attempt has a process, and one may live through many.
  void remove_old_logs(JobId job) const {
    const std::string prefix = std::to_string(job) + "-";
    std::set<std::uint64_t> attempts;
    std::error_code error;
    for (std::filesystem::directory_iterator file(options_.logs, error), last; file != last; file.increment(error)) {
      const std::string name = file->path().filename();
      if (name.starts_with(prefix)) attempts.insert(std::strtoull(name.c_str() + prefix.size(), nullptr, 10));
    }
    for (; attempts.size() > kKeptLogs; attempts.erase(attempts.begin())) {
      const std::filesystem::path outdated = log_file(job, *attempts.begin());
      if (std::ranges::count(running_, outdated, &Running::log_file) > 0) continue;
      for (const auto& file : {outdated, old(outdated), end_file(outdated)}) std::filesystem::remove(file, error);
    }
  }

  /// Workers stay in the daemon's session and cgroup, because nice values count only within one scheduling group. Raising a priority needs
  /// privileges, so all workers keep the same value until none is left.
  void lower_priorities() {
    const int before = running_.size() == 1 ? 0 : niceness_;
    niceness_ = std::max(before, worker_niceness(running_.size(), std::thread::hardware_concurrency()));
    const int value = ::getpriority(PRIO_PROCESS, 0) + niceness_;
    for (const Running& worker : running_) {
      if (niceness_ != before || &worker == &running_.back()) ::setpriority(PRIO_PGRP, static_cast<id_t>(worker.process), value);
    }
  }

  std::shared_ptr<SharedLease> new_lease() {
    auto lease = std::make_shared<SharedLease>();
    const std::lock_guard lock(mutex_);
    lease->set(deadline_);
    std::erase_if(leases_, [](const auto& held) { return held.expired(); });
    leases_.push_back(lease);
    return lease;
  }

  std::string launch(Running& worker, const std::vector<std::string>& command) {
    std::error_code error;
    std::filesystem::create_directories(options_.logs, error);
    worker.log_file = log_file(worker.job, worker.attempt);
    worker.log = open_log(worker.log_file);
    remove_old_logs(worker.job);
    std::array<int, 2> pipe{};
    if (::pipe2(pipe.data(), O_CLOEXEC) != 0) return std::strerror(errno);
    worker.output = Descriptor(pipe[0]);
    const Descriptor input(pipe[1]);
    ::fcntl(worker.output.get(), F_SETFL, O_NONBLOCK);

    try {
      worker.lease = new_lease();
    } catch (const Failure&) {
      return current_exception_text();
    }
    const std::vector<std::string> variables = worker_environment(worker.lease->descriptor(), socket_guard_.get());
    const std::vector<char*> environment = exec_list(variables);
    const std::vector<char*> arguments = exec_list(command);
    const pid_t daemon = ::getpid();
    worker.process = ::fork();
    if (worker.process < 0) return std::strerror(errno);
    ::setpgid(worker.process, 0);  // in both processes, since either may run first
    if (worker.process == 0) {
      ::fcntl(worker.lease->descriptor(), F_SETFD, 0);
      prefer_for_oom_kill();
      become_program(arguments.data(), {daemon, input.get(), options_.memory_bytes, environment.data()});
    }
    worker.end = Descriptor(static_cast<int>(::syscall(SYS_pidfd_open, worker.process, 0)));
    if (worker.end.valid()) return "";
    const std::string why = std::strerror(errno);
    ::kill(worker.process, SIGKILL);
    ::waitpid(worker.process, nullptr, 0);
    return why;
  }

  void run() {
    for (;;) {
      run_tasks();
      if (stopping_) break;
      wait();
      oom_kills_.sample(steady_now());
    }
    for (Running& worker : running_) {
      tell_to_end(worker);
      end(worker);
    }
    running_.clear();
  }

  void run_tasks() {
    std::vector<std::function<void()>> tasks;
    {
      const std::lock_guard lock(mutex_);
      tasks.swap(tasks_);
    }
    for (const auto& task : tasks) task();
  }

  void wait() {
    std::vector<pollfd> watched{{wake_.get(), POLLIN, 0}};
    for (const Running& worker : running_) {
      watched.push_back({worker.end.get(), POLLIN, 0});
      watched.push_back({worker.output.get(), POLLIN, 0});
    }
    if (::poll(watched.data(), watched.size(), static_cast<int>(OomKills::kSampleInterval.count())) < 0) return;  // interrupted
    if (eventfd_t wakes = 0; watched[0].revents != 0) ::eventfd_read(wake_.get(), &wakes);
    std::size_t at = 1;
    for (auto worker = running_.begin(); worker != running_.end(); at += 2) {
      if (watched[at + 1].revents != 0) read_output(*worker);
      if (watched[at].revents == 0) {
        ++worker;
        continue;
      }
      read_output(*worker);
      end(*worker);
      worker = running_.erase(worker);
    }
  }

  /// Of a process that has ended, or is about to.
  void end(Running& worker) {
    int status = 0;
    ::waitpid(worker.process, &status, 0);
    using Cause = WorkerEnd::Cause;
    append_to_log(worker, worker.lines.finish());
    const WorkerLogRecord& last = worker.lines.final_record();
    WorkerEnd end{worker.job,
                  worker.attempt,
                  describe(status) + (last.is_final ? ": " + last.text : ""),
                  worker.lines.last_lines(),
                  is_crash(status) ? Cause::Itself : Cause::Outside,
                  ErrorCode{last.code}};
    const bool was_killed = WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL;
    const bool is_routine = was_killed && worker.told_to_end && worker.why.empty();
    if (was_killed && !is_routine) end = with_cause_of_kill(std::move(end), worker);
    if (!is_routine) note_end(worker, end.how);
    options_.ended(std::move(end));
  }

  WorkerEnd with_cause_of_kill(WorkerEnd end, const Running& worker) const {
    if (worker.lease->has_expired(steady_now())) {
      end.how = "its lease expired: its node had no contact with a leader, or was paused";
      end.details = error_codes::kLeaseExpired;
    } else if (oom_kills_.happened_recently()) {  // its node may have lost the connection first
      end.how += ": the machine or the node's cgroup ran out of memory";
      end.cause = WorkerEnd::Cause::Itself;
      end.details = error_codes::kOutOfMemory;
    } else if (worker.told_to_end) {
      end.how = "killed by its node: " + worker.why;
    } else {
      end.details = error_codes::kWorkerKilled;
    }
    return end;
  }

  /// Not more than a piece, since others write too.
  static void read_output(Running& worker) {
    std::array<char, 4096> buffer{};
    for (int piece = 0; piece < kPiecesAtOnce; ++piece) {
      const ssize_t count = ::read(worker.output.get(), buffer.data(), buffer.size());
      if (count == 0) worker.output.reset();
      if (count <= 0) return;
      append_to_log(worker, worker.lines.add({buffer.data(), static_cast<std::size_t>(count)}));
    }
  }

  static void append_to_log(Running& worker, const std::string& bytes) {
    (void)!::write(worker.log.get(), bytes.data(), bytes.size());
    worker.log_bytes += bytes.size();
    if (worker.log_bytes >= kLogBytes) begin_log_anew(worker);
  }

  WorkerProcessesOptions options_;
  Descriptor wake_;
  Descriptor socket_guard_{::open(socket_guard_file().c_str(), O_RDONLY | O_CLOEXEC)};
  std::mutex joining_;  // guards the thread's end
  std::mutex mutex_;    // guards the next three
  SharedLease::Deadline deadline_;
  std::vector<std::weak_ptr<SharedLease>> leases_;
  std::vector<std::function<void()>> tasks_;
  bool stopping_ = false;  // of the thread
  std::list<Running> running_;  // of the thread
  int niceness_ = 0;            // of the thread
  OomKills oom_kills_;          // of the thread
  std::thread thread_;
};

WorkerProcesses::WorkerProcesses(WorkerProcessesOptions options) : thread_(std::make_unique<Thread>(std::move(options))) {}
WorkerProcesses::~WorkerProcesses() = default;

void WorkerProcesses::start(JobId job, std::uint64_t attempt, std::vector<std::string> command, Wrote wrote) {
  thread_->post([thread = thread_.get(), job, attempt, command = std::move(command), wrote = std::move(wrote)] {
    thread->start(job, attempt, command, wrote);
  });
}

void WorkerProcesses::set_lease(std::optional<ProcessingTime> deadline) { thread_->set_lease(deadline); }

void WorkerProcesses::stop() { thread_->stop(); }

void WorkerProcesses::kill(JobId job, std::uint64_t attempt, const std::string& why) {
  thread_->post([thread = thread_.get(), job, attempt, why] { thread->kill(job, attempt, why); });
}

}  // namespace weir
