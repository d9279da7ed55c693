#include <weir/node/worker_death.hpp>

#include <csignal>
#include <cstring>
#include <fstream>

#include <sys/wait.h>

#include <weir/base/error_codes.hpp>
#include <weir/coordination/worker_errors.hpp>

namespace weir {
namespace {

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

bool is_sigkill(int status) { return WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL; }

WorkerEnd with_cause_of_kill(WorkerEnd end, const WorkerDeath& death) {
  if (death.lease_expired) {
    end.how = "its lease expired: its node had no contact with a leader, or was paused";
    end.details = error_codes::kLeaseExpired;
  } else if (death.memory_ran_out) {  // its node may have lost the connection first
    end.how += ": the machine or the node's cgroup ran out of memory";
    end.cause = WorkerEnd::Cause::Itself;
    end.details = error_codes::kOutOfMemory;
  } else if (death.told_to_end) {
    end.how = "killed by its node: " + death.why;
  } else {
    end.details = error_codes::kWorkerKilled;
  }
  return end;
}

}  // namespace

bool WorkerDeath::is_routine() const { return is_sigkill(status) && told_to_end && why.empty(); }

WorkerEnd WorkerDeath::report(const WorkerOutput& output) const {
  const WorkerLogRecord& last = output.final_record();
  WorkerEnd end{job, attempt, describe(status) + (last.is_final ? ": " + last.text : ""), output.last_lines()};
  end.details = ErrorCode{last.code};
  if (is_crash(status)) end.cause = WorkerEnd::Cause::Itself;
  if (is_sigkill(status) && !is_routine()) return with_cause_of_kill(std::move(end), *this);
  return end;
}

bool is_blocked_in_kernel(pid_t process) {
  std::error_code error;
  for (std::filesystem::directory_iterator task("/proc/" + std::to_string(process) + "/task", error), last; task != last;
       task.increment(error)) {
    std::string fields;
    std::getline(std::ifstream(task->path() / "stat"), fields);
    const std::size_t state = fields.rfind(')') + 2;
    if (state < fields.size() && fields[state] == 'D') return true;
  }
  return false;
}

}  // namespace weir
