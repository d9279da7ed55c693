#include <weir/cli/top_poller.hpp>

#include <algorithm>
#include <chrono>
#include <utility>

#include <sys/eventfd.h>

#include <weir/base/backtrace_line.hpp>
#include <weir/base/clock.hpp>
#include <weir/cli/answer.hpp>

namespace weir::cli {

void fetch_lists(ApiClient& client, TopData& data) {
  data.jobs = answer<api::JobList>(client.get("/jobs"));
  try {
    data.nodes = answer<api::NodeList>(client.get("/nodes"));
  } catch (const NotFound&) {  // a program of an earlier release has none
    data.nodes = {};
  }
  data.answered_ms = SystemClock().now().ms;
  data.failure.clear();
}

TopPoller::TopPoller(ApiClient client, TopData data, Duration interval)
    : client_(std::move(client)), data_(std::move(data)), interval_(interval), ready_(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)) {
  if (!ready_.valid()) throw Failure("cannot create an eventfd: too many files are open");
  thread_ = std::thread([this] { run(); });
}

TopPoller::~TopPoller() {
  stop();
  thread_.join();
}

void TopPoller::want(const TopSubject& subject) {
  const std::lock_guard lock(mutex_);
  wanted_ = subject;
  changed_.notify_all();
}

std::optional<TopData> TopPoller::take() {
  eventfd_t count = 0;
  ::eventfd_read(ready_.get(), &count);
  const std::lock_guard lock(mutex_);
  return std::exchange(published_, std::nullopt);
}

bool TopPoller::stop() {
  std::unique_lock lock(mutex_);
  stopping_ = true;
  changed_.notify_all();
  return changed_.wait_for(lock, std::chrono::milliseconds(200), [&] { return stopped_; });
}

void TopPoller::run() {
  auto due = std::chrono::steady_clock::now() + interval_;
  std::unique_lock lock(mutex_);
  for (;;) {
    const bool lists_are_due = !changed_.wait_until(lock, due, [&] { return stopping_ || wanted_ != data_.subject; });
    if (stopping_) break;
    const TopSubject subject = wanted_;
    lock.unlock();
    if (lists_are_due) {
      try {
        fetch_lists(client_, data_);
      } catch (const std::exception& failure) {
        data_.failure = failure.what();
        client_.try_next_node();
      }
      publish();
    }
    if (data_.failure.empty() || subject != data_.subject) fetch_subject(subject);
    publish();
    if (lists_are_due) due = std::chrono::steady_clock::now() + interval_;
    lock.lock();
  }
  stopped_ = true;
  changed_.notify_all();
}

void TopPoller::fetch_subject(const TopSubject& subject) {
  if (subject != data_.subject) {
    if (subject.job != data_.subject.job) data_.flow = {};
    data_.subject = subject;
    data_.tasks = {};
    data_.lines.clear();
    next_record_.reset();
  }
  data_.subject_failure.clear();
  if (subject.job == 0) return;
  try {
    const std::string path = job_path(subject.job);
    if (subject.page == TopPage::Tasks) data_.tasks = answer<api::TaskList>(client_.get(path + "/tasks"));
    else if (subject.page == TopPage::Logs) fetch_logs(path);
    else if (subject.stream.empty()) data_.flow = answer<api::FlowInfo>(client_.get(path + "/flow"));
    else fetch_records(path);
  } catch (const std::exception& failure) {
    data_.subject_failure = failure.what();
  }
}

void TopPoller::fetch_records(const std::string& path) {
  constexpr std::ptrdiff_t kKept = 500;  // records
  const api::TapRequest request{.stream = data_.subject.stream, .rate = 5, .from = next_record_};
  auto seen = answer<api::TapRows>(client_.post_idempotent(path + "/tap", api::to_json(request)));
  next_record_ = seen.next;
  auto& lines = data_.lines;
  for (std::string& row : seen.rows) lines.push_back(std::move(row));
  if (std::ssize(lines) > kKept) lines.erase(lines.begin(), lines.end() - kKept);
}

void TopPoller::fetch_logs(const std::string& path) {
  const auto list = answer<api::LogList>(client_.get(path + "/logs?lines=200"));
  data_.lines.clear();
  for (const api::LogInfo& log : list.logs) {
    if (log.lines.empty() && !log.ended) continue;
    data_.lines.push_back(log_heading(log));
    for (const std::string& line : log.lines) data_.lines.push_back(readable_backtrace_line(line));
  }
  if (data_.lines.empty()) fetch_nodes_lines();
  for (const std::string& node : list.silent) data_.lines.push_back("==> node " + node + " does not answer <==");
}

/// Fetches the nodes' log lines about a job whose workers have logged nothing.
void TopPoller::fetch_nodes_lines() {
  const auto recent = answer<api::RecentLogInfo>(client_.get("/logs?job=" + std::to_string(data_.subject.job)));
  for (const api::LogLineInfo& line : recent.lines) data_.lines.push_back(time_text(line.at_ms) + " " + line.node + ": " + line.text);
  std::ranges::reverse(data_.lines);
}

void TopPoller::publish() {
  TopData copy = data_;
  const std::lock_guard lock(mutex_);
  published_ = std::move(copy);
  ::eventfd_write(ready_.get(), 1);
}

}  // namespace weir::cli
