#include <weir/node/progress_report.hpp>

#include <algorithm>
#include <array>
#include <cstdio>
#include <fstream>
#include <iomanip>
#include <sstream>
#include <utility>

#include <sys/resource.h>

#include <weir/base/terminal.hpp>
#include <weir/base/text.hpp>
#include <weir/node/operator_report.hpp>

namespace weir {
namespace {

constexpr std::chrono::milliseconds kBetweenLines(250);

/// 12345678 as "12.3 M".
std::string short_count(double count) {
  constexpr std::array kUnits = {"", " k", " M", " G"};
  std::size_t unit = 0;
  while (count >= 10'000 && unit + 1 < kUnits.size()) {
    count /= 1000;
    ++unit;
  }
  std::array<char, 32> text{};
  std::snprintf(text.data(), text.size(), count < 100 && unit > 0 ? "%.1f%s" : "%.0f%s", count, kUnits[unit]);
  return text.data();
}

/// What this process has taken of the machine so far.
rusage usage_so_far() {
  rusage usage{};
  getrusage(RUSAGE_SELF, &usage);
  return usage;
}

double cpu_seconds(const rusage& usage) {
  const auto seconds = [](const timeval& time) { return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) / 1e6; };
  return seconds(usage.ru_utime) + seconds(usage.ru_stime);
}

std::string counted(std::uint64_t count, const char* what) {
  return std::to_string(count) + " " + what + (count == 1 ? "" : "s");
}

}  // namespace

ProgressReport::ProgressReport(const EmbeddedJob& job, Show show)
    : job_(job), shown_(show == Show::OnTerminal && is_terminal(stderr)), cpu_before_(cpu_seconds(usage_so_far())) {}

ProgressReport::Totals ProgressReport::totals() const {
  Totals totals;
  const PlannedTasks tasks = job_.tasks();
  const JobBoard& board = *tasks.board;
  for (std::size_t task = 0; task < board.task_count; ++task) {
    const TaskCell& cell = board.tasks[task];
    totals.read += cell.records_read.load();
    totals.written += cell.records_written.load();
    totals.delivered += cell.records_in.load();
    totals.dropped += cell.records_dropped.load();
    totals.longest_pause_ns = std::max(totals.longest_pause_ns, cell.longest_pause_ns.load());
    totals.snapshot_ns += cell.snapshot_ns.load();
    totals.state_bytes += cell.state_bytes.load();
  }
  return totals;
}

double ProgressReport::seconds() const { return std::chrono::duration<double>(Clock::now() - start_).count(); }

void ProgressReport::update() {
  const auto now = Clock::now();
  if (!shown_ || now - last_ < kBetweenLines) return;
  const Totals current = totals();
  const double rate = static_cast<double>(current.read - std::min(last_read_, current.read)) / std::chrono::duration<double>(now - last_).count();
  last_ = now;
  last_read_ = current.read;
  std::ostringstream line;
  line << job_.plan().graph.name << ": " << short_count(static_cast<double>(current.read)) << " records in, " << short_count(rate) << "/s, "
       << short_count(static_cast<double>(current.written)) << " out";
  if (const auto checkpoint = job_.board().last_checkpoint.load()) {
    line << ", checkpoint " << checkpoint << " (" << job_.board().last_checkpoint_ms.load() << " ms)";
  }
  if (const auto upload = job_.upload_status()) line << ", " << bytes_text(upload->bytes) << " uploaded";
  if (const auto restarts = job_.board().restarts.load()) line << ", " << counted(restarts, "restart");
  // Not between the pieces of what is being printed: whoever prints to a terminal holds the stream meanwhile.
  if (ftrylockfile(stdout) != 0) return;
  std::fputs(progress_for_terminal(line.str(), terminal_columns(stderr)).c_str(), stderr);
  funlockfile(stdout);
}

void ProgressReport::clear() {
  if (shown_) std::fputs(std::string(kClearLine).c_str(), stderr);
}

std::string ProgressReport::summary(JobOutcome::State state) const {
  constexpr std::array kWhat = {"finished in ", "stopped after ", "failed after "};
  const Totals current = totals();
  std::ostringstream line;
  line << kWhat[static_cast<std::size_t>(state)] << std::fixed << std::setprecision(2) << seconds() << " s: " << counted(current.read, "record")
       << " in, " << current.written << " out";
  if (current.dropped > 0) line << ", " << current.dropped << " dropped on unconsumed outputs";
  if (const auto checkpoints = job_.board().checkpoints.load(); checkpoints > 0) line << ", " << counted(checkpoints, "checkpoint");
  if (const auto upload = job_.upload_status()) line << ", " << bytes_text(upload->bytes) << " uploaded";
  if (const auto restarts = job_.board().restarts.load())
    line << ", " << counted(restarts, "restart") << " (records are counted since the last restart)";
  if (job_.tasks().plan.get() != &job_.plan()) line << "; records are counted since the last change";
  return line.str();
}

std::vector<api::OperatorFiguresInfo> ProgressReport::operators() const {
  std::vector<OperatorFigures> all;
  const auto [plan, board, began] = job_.tasks();
  for (std::size_t task = 0; task < board->task_count; ++task)
    add_task(all, board->tasks[task].operators.figures(), plan->tasks[task].index);
  return operator_list(all);
}

void ProgressReport::write(const std::filesystem::path& file) const {
  const Totals current = totals();
  const rusage usage = usage_so_far();
  std::ofstream out(file);
  out << "{\"seconds\": " << seconds() << ", \"cpu_seconds\": " << cpu_seconds(usage)
      << ", \"job_cpu_seconds\": " << cpu_seconds(usage) - cpu_before_  // without what was prepared before it began
      << ", \"records_read\": " << current.read << ", \"records_written\": " << current.written
      << ", \"records_delivered\": " << current.delivered << ", \"records_dropped\": " << current.dropped
      << ", \"checkpoints\": " << job_.board().checkpoints.load() << ", \"restarts\": " << job_.board().restarts.load()
      << ", \"snapshot_seconds\": " << static_cast<double>(current.snapshot_ns) / 1e9
      << ", \"longest_pause_ms\": " << static_cast<double>(current.longest_pause_ns) / 1e6 << ", \"state_bytes\": " << current.state_bytes
      << ", \"peak_memory_kb\": " << usage.ru_maxrss;
  if (const auto upload = job_.upload_status()) out << ", \"uploaded_bytes\": " << upload->bytes;
  out << ", \"operators\": [";
  const char* between = "";
  for (const api::OperatorFiguresInfo& one : operators()) out << std::exchange(between, ", ") << api::to_json(one);
  out << "]}\n";
  if (!out.flush()) throw Failure("the metrics cannot be written to " + file.string());
}

}  // namespace weir
