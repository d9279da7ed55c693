#include <weir/shell/preview.hpp>

#include <algorithm>
#include <iterator>
#include <utility>

#include <weir/base/exception_text.hpp>
#include <weir/node/process_timeout.hpp>
#include <weir/shell/limited_process.hpp>
#include <weir/shell/postgres_channel.hpp>
#include <weir/shell/script_process.hpp>
#include <weir/shell/script_report.hpp>

namespace weir::shell {
namespace {

constexpr std::chrono::seconds kPreviewKept{15};  // after the last request; the dashboard polls about twice a second
constexpr std::chrono::milliseconds kLookAtPreview{50};
constexpr std::size_t kMostRowsInAnswer = 2000;

}  // namespace

Preview::Preview(std::string id, api::ScriptRequest request)
    : all_{.id = std::move(id)}, thread_([this, request = std::move(request)] { run(request); }) {}

Preview::~Preview() {
  std::unique_lock lock(mutex_);
  unwanted_ = true;
  lock.unlock();
  changed_.notify_all();
  thread_.join();
}

api::PreviewInfo Preview::await_plan() {
  std::unique_lock lock(mutex_);
  changed_.wait(lock, [&] { return planned_; });
  return answer(0, 0);
}

api::PreviewInfo Preview::read(std::uint64_t from) {
  const std::lock_guard lock(mutex_);
  return answer(std::min<std::size_t>(from, all_.rows.size()), kMostRowsInAnswer);
}

api::PreviewInfo Preview::answer(std::size_t from, std::size_t most_rows) {
  asked_at_ = Clock::now();
  api::PreviewInfo info{.id = all_.id, .errors = all_.errors, .notices = all_.notices, .outputs = all_.outputs};
  info.next = std::min(all_.rows.size(), from + most_rows);
  info.rows.assign(all_.rows.begin() + static_cast<std::ptrdiff_t>(from), all_.rows.begin() + static_cast<std::ptrdiff_t>(info.next));
  if (info.next < all_.rows.size()) return info;
  info.status = all_.status;
  info.message = all_.message;
  return info;
}

bool Preview::has_process() const {
  const std::lock_guard lock(mutex_);
  return all_.status == "running" && !is_unwanted();
}

bool Preview::is_abandoned() const {
  const std::lock_guard lock(mutex_);
  return is_unwanted();
}

bool Preview::is_unwanted() const { return unwanted_ || (planned_ && Clock::now() > asked_at_ + kPreviewKept); }

/// The only catch site of the thread.
void Preview::run(const api::ScriptRequest& request) {
  try {
    follow(request);
  } catch (const ConnectionOver&) {
    end("failed", "the preview process ended without a result; it may have exceeded its memory limit of 1 GiB");
  } catch (...) {
    end("failed", current_exception_text());
  }
  std::unique_lock lock(mutex_);
  while (!is_unwanted()) changed_.wait_for(lock, std::chrono::seconds(1));
  unwanted_ = true;
  all_.rows = std::vector<api::PreviewRow>();
}

void Preview::follow(const api::ScriptRequest& request) {
  const Clock::time_point began = Clock::now();
  const LimitedProcess process(kScriptProcessWord);
  PostgresChannel channel(process.socket());
  ProcessTimeout planning(kLongestPlanning);
  channel.send(static_cast<char>(ScriptUse::Preview), api::to_json(request));
  channel.flush();
  for (bool has_plan = false; has_process();) {
    if (!has_plan && planning.has_expired(process.id())) return end("failed", kPlanningTooLong);
    if (Clock::now() > began + kLongestPreview) return end("limit", "the preview reached its time limit of 5 minutes");
    if (!becomes_readable(process.socket(), kLookAtPreview)) continue;
    channel.read_until(Clock::now() + kLongestPlanning);
    channel.read(1);
    add(api::from_json<api::PreviewInfo>(channel.read_body(kLongestScriptMessage)).or_throw());
    has_plan = true;
  }
  const std::lock_guard lock(mutex_);
  unwanted_ = unwanted_ || all_.status == "running";  // a request that arrives now must not see it running without a process
}

void Preview::add(api::PreviewInfo news) {
  const std::lock_guard lock(mutex_);
  all_.status = std::move(news.status);
  all_.message = std::move(news.message);
  std::ranges::move(news.errors, std::back_inserter(all_.errors));
  std::ranges::move(news.notices, std::back_inserter(all_.notices));
  std::ranges::move(news.outputs, std::back_inserter(all_.outputs));
  std::ranges::move(news.rows, std::back_inserter(all_.rows));
  std::ranges::sort(all_.outputs, {}, &api::PreviewOutput::id);
  if (!std::exchange(planned_, true)) asked_at_ = Clock::now();
  changed_.notify_all();
}

void Preview::end(const char* status, std::string message) { add({.status = status, .message = std::move(message)}); }

}  // namespace weir::shell
