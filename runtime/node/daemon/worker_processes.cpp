#include <weir/node/worker_processes.hpp>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <csignal>
#include <cstring>
#include <list>
#include <mutex>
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
#include <weir/base/exception_text.hpp>
#include <weir/base/hash.hpp>
#include <weir/base/mapped.hpp>
#include <weir/coordination/worker_starts.hpp>
#include <weir/node/child_process.hpp>
#include <weir/node/oom_kills.hpp>
#include <weir/node/shared_lease.hpp>
#include <weir/node/worker_children.hpp>
#include <weir/node/worker_death.hpp>
#include <weir/node/worker_environment.hpp>
#include <weir/node/worker_log_files.hpp>

namespace weir {
namespace {

constexpr Duration kExitWithin{4000};  // after SIGKILL
constexpr int kWatchEveryMs = 1000;
constexpr int kPiecesAtOnce = 16;  // of a worker's output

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
      logs_.close({job, attempt}, how);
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
    Descriptor end;  // readable once the process has ended
    Descriptor output;
    GroupKillPipe children;
    WorkerOutput lines;
    std::shared_ptr<SharedLease> lease;  // also owned by a call of set_lease()
    std::optional<ProcessingTime> told_to_end = {};
    std::string why = {};  // it was, first
  };

  /// Identifies this node among those that share a temporary directory, also after a restart.
  std::string node_tag() const {
    std::array<char, HOST_NAME_MAX + 1> host{};
    ::gethostname(host.data(), HOST_NAME_MAX);
    std::error_code ignored;
    return std::to_string(
               static_cast<std::uint32_t>(hash_bytes(host.data() + std::filesystem::absolute(options_.logs, ignored).string()))) +
           "-";
  }
  std::string tag_of(const Running& worker) const {
    return node_tag() + std::to_string(worker.job) + "-" + std::to_string(worker.attempt) + "-";
  }
  /// Of a process that ends, others see the connections break a moment before it is gone.
  static bool ends_by_itself(const Running& worker) {
    constexpr int kMomentMs = 50;
    pollfd end{worker.end.get(), POLLIN, 0};
    while (::poll(&end, 1, kMomentMs) < 0 && errno == EINTR) {}
    return end.revents != 0;
  }
  static void tell_to_end(Running& worker, const std::string& why = "") {
    if (!worker.told_to_end) {
      worker.told_to_end = steady_now();
      worker.why = why;
      if (why.empty()) worker.children.disarm();  // they call close() on the user's functions, and exit
    }
    ::kill(worker.process, SIGKILL);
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
    logs_.open({worker.job, worker.attempt});
    std::array<int, 2> pipe{};
    if (::pipe2(pipe.data(), O_CLOEXEC) != 0) return std::strerror(errno);
    worker.output = Descriptor(pipe[0]);
    const Descriptor input(pipe[1]);
    ::fcntl(worker.output.get(), F_SETFL, O_NONBLOCK);

    try {
      worker.lease = new_lease();
      worker.children = GroupKillPipe::open();
    } catch (const Failure&) {
      return current_exception_text();
    }
    const Descriptor kill_pipe = std::move(worker.children.write_end);
    const std::map<std::string, int> inherited{{kLeaseVariable, worker.lease->descriptor()},
                                               {GroupKillPipe::kReadVariable, worker.children.read_end.get()},
                                               {GroupKillPipe::kWriteVariable, kill_pipe.get()}};
    std::map<std::string, std::string> own{{kWorkerTagVariable, tag_of(worker)}};
    for (const auto& [name, descriptor] : inherited) own[name] = std::to_string(descriptor);
    const std::vector<std::string> variables = worker_environment(own, socket_guard_.get());
    const std::vector<char*> environment = exec_list(variables);
    const std::vector<char*> arguments = exec_list(command);
    const pid_t daemon = ::getpid();
    worker.process = ::fork();
    if (worker.process < 0) return std::strerror(errno);
    ::setpgid(worker.process, 0);  // in both processes, since either may run first
    if (worker.process == 0) {
      for (const auto& [name, descriptor] : inherited) ::fcntl(descriptor, F_SETFD, 0);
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
    remove_temporary_directories(node_tag());
    for (;;) {
      run_tasks();
      if (stopping_) break;
      wait();
      std::erase_if(unreaped_, [](pid_t process) { return ::waitpid(process, nullptr, WNOHANG) != 0; });
      oom_kills_.sample(steady_now());
    }
    for (Running& worker : running_) {
      tell_to_end(worker);
      end(worker, reap(worker));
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
    if (::poll(watched.data(), watched.size(), kWatchEveryMs) < 0) return;  // interrupted
    if (eventfd_t wakes = 0; watched[0].revents != 0) ::eventfd_read(wake_.get(), &wakes);
    std::size_t at = 1;
    for (auto worker = running_.begin(); worker != running_.end(); at += 2) {
      if (watched[at + 1].revents != 0) read_output(*worker);
      const bool has_exited = watched[at].revents != 0;
      if (!has_exited && !is_stuck(*worker)) {
        ++worker;
        continue;
      }
      read_output(*worker);
      if (!has_exited) unreaped_.push_back(worker->process);
      end(*worker, has_exited ? reap(*worker) : W_EXITCODE(0, SIGKILL));
      worker = running_.erase(worker);
    }
  }

  /// Such a process runs no more code, so its job need not wait for it.
  static bool is_stuck(const Running& worker) {
    return worker.told_to_end && steady_now() - *worker.told_to_end >= kExitWithin && is_blocked_in_kernel(worker.process);
  }

  static int reap(const Running& worker) {
    int status = 0;
    ::waitpid(worker.process, &status, 0);
    return status;
  }

  void end(Running& worker, int status) {
    logs_.append({worker.job, worker.attempt}, worker.lines.finish());
    const WorkerDeath death{.job = worker.job,
                            .attempt = worker.attempt,
                            .status = status,
                            .told_to_end = worker.told_to_end.has_value(),
                            .why = worker.why,
                            .lease_expired = worker.lease->has_expired(steady_now()),
                            .memory_ran_out = oom_kills_.happened_recently()};
    WorkerEnd end = death.report(worker.lines);
    const bool is_routine = death.is_routine();
    logs_.close({worker.job, worker.attempt}, is_routine ? "" : end.how);
    if (!is_routine) cleaner_.run([tag = tag_of(worker)] { remove_temporary_directories(tag); });
    options_.ended(std::move(end));
  }

  /// Not more than a piece, since others write too.
  void read_output(Running& worker) {
    std::array<char, 4096> buffer{};
    for (int piece = 0; piece < kPiecesAtOnce; ++piece) {
      const ssize_t count = ::read(worker.output.get(), buffer.data(), buffer.size());
      if (count == 0) worker.output.reset();
      if (count <= 0) return;
      logs_.append({worker.job, worker.attempt}, worker.lines.add({buffer.data(), static_cast<std::size_t>(count)}));
    }
  }

  WorkerProcessesOptions options_;
  WorkerLogFiles logs_{options_.logs};
  SerialThread cleaner_;
  Descriptor wake_;
  Descriptor socket_guard_{::open(socket_guard_file().c_str(), O_RDONLY | O_CLOEXEC)};
  std::mutex joining_;  // guards the thread's end
  std::mutex mutex_;    // guards the next three
  SharedLease::Deadline deadline_;
  std::vector<std::weak_ptr<SharedLease>> leases_;
  std::vector<std::function<void()>> tasks_;
  bool stopping_ = false;        // of the thread
  std::list<Running> running_;   // of the thread
  int niceness_ = 0;             // of the thread
  OomKills oom_kills_;           // of the thread
  std::vector<pid_t> unreaped_;  // of the thread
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
