#include <weir/shell/view_reader.hpp>

#include <algorithm>
#include <set>

#include <weir/base/clock.hpp>
#include <weir/base/exception_text.hpp>
#include <weir/base/operator_warning.hpp>

namespace weir::shell {
namespace {

constexpr Duration kHoldRenewal{2000};  // a fifth of the time for which a task holds a cut
constexpr Duration kBetweenCutRequests{150};
constexpr Duration kSlowAnswer{1500};  // a missing answer that took this long is a timeout, and not a refusal
constexpr int kPinnedRetries = 3;      // so that a task may be busy for about as long as it holds a cut
constexpr Duration kJobNotesLife{60'000};

const std::string& worker_address_of(const SurveyedJob& job, std::uint32_t number) {
  for (const SurveyedView& view : job.views) {
    if (const auto task = std::ranges::find(view.tasks, number, &SurveyedTask::number); task != view.tasks.end()) return task->address;
  }
  throw Failure(job.title() + " has no view in task " + std::to_string(number));
}

}  // namespace

ViewReader::ViewReader(ViewAccess access) : access_(std::move(access)), maintenance_(kHoldRenewal, [this] { maintain(); }) {}

std::vector<wire::TaskViews> ViewReader::ask(const SurveyedJob& job, const std::vector<wire::ViewQuestion>& questions) {
  std::vector<wire::TaskViews> answers;
  for (int retries = job.is_pinned ? kPinnedRetries : 0; retries >= 0; --retries) {
    const ProcessingTime asked = steady_now();
    answers = send(job, questions);
    if (answers.size() == questions.size() || steady_now() - asked < kSlowAnswer) break;
  }
  return mapped(questions, [&](const wire::ViewQuestion& question) {
    const auto answer = std::ranges::find(answers, question.task, &wire::TaskViews::task);
    if (answer == answers.end() || (!question.view.empty() && !answer->has_page))
      throw ViewUnavailable("a task of " + job.title() + " has stopped responding, or no longer has the requested rows");
    return std::move(*answer);
  });
}

std::vector<wire::TaskViews> ViewReader::send(const SurveyedJob& job, const std::vector<wire::ViewQuestion>& questions) {
  if (job.has_failed) return mapped(questions, [&](const wire::ViewQuestion& question) { return stored_.answer(question); });
  WorkerQuestions by_worker;
  for (const wire::ViewQuestion& question : questions) by_worker[worker_address_of(job, question.task)].questions.push_back(question);
  if (access_.ask_workers && !by_worker.contains("")) {
    if (auto answers = access_.ask_workers(by_worker)) return *std::move(answers);
  }
  std::vector<wire::TaskViews> answers;
  for (const wire::ViewQuestion& question : questions) {
    std::vector<wire::TaskViews> answer = access_.ask(question);
    if (answer.empty()) break;
    answers.push_back(std::move(answer.front()));
  }
  return answers;
}

void ViewReader::refresh(SurveyedJob& job) {
  if (job.has_failed) return;
  std::map<std::uint32_t, wire::ViewQuestion> questions;
  for (const SurveyedView& view : job.views) {
    for (const SurveyedTask& task : view.tasks) questions[task.number] = {0, 0, task.node, job.id, job.attempt, task.number};
  }
  choose_cut(job, ask(job, map_values(questions)));
  newest_cut(job, job.cut);
}

ViewReader::JobNotes& ViewReader::notes_of(const SurveyedJob& job) {
  JobNotes& notes = notes_[{job.id, job.attempt}];
  notes.used = steady_now();
  return notes;
}

void ViewReader::request_cut(const SurveyedJob& job) {
  {
    const std::lock_guard lock(mutex_);
    JobNotes& notes = notes_of(job);
    if (notes.used - notes.cut_requested < kBetweenCutRequests) return;
    notes.cut_requested = notes.used;
  }
  access_.ask({.job = job.id, .attempt = job.attempt, .wants_cut = true});
}

std::uint64_t ViewReader::newest_cut(const SurveyedJob& job, std::uint64_t seen) {
  const std::lock_guard lock(mutex_);
  JobNotes& notes = notes_of(job);
  return notes.cut = std::max(notes.cut, seen);
}

bool ViewReader::should_poll(const SurveyedJob& job, std::uint64_t after, Duration interval) {
  const std::lock_guard lock(mutex_);
  JobNotes& notes = notes_of(job);
  if (notes.cut <= after && notes.used - notes.polled < interval) return false;
  notes.polled = notes.used;
  return true;
}

bool ViewReader::await_cut(const FoundView& found, std::uint64_t after, Duration timeout) {
  WorkerQuestions questions;
  for (wire::ViewQuestion& question : questions_for(found, after, rows::packed_request(rows::ViewRequest::Cuts))) {
    question.wait_ms = static_cast<std::uint32_t>(timeout.count());
    questions[worker_address_of(found.job, question.task)].questions.push_back(question);
  }
  if (timeout <= Duration(0) || found.job.has_failed || !access_.ask_workers || questions.contains("")) return false;
  std::unique_lock lock(mutex_);
  const auto has_cut = [&] { return notes_of(found.job).cut > after; };
  if (!wait_ended_.wait_for(lock, timeout, [&] { return has_cut() || notes_of(found.job).awaited_until <= steady_now(); })) return false;
  if (has_cut()) return true;
  notes_of(found.job).awaited_until = steady_now() + timeout;
  lock.unlock();
  const auto answers = access_.ask_workers(questions);
  lock.lock();
  JobNotes& notes = notes_of(found.job);
  notes.awaited_until = {};
  // An older worker answers at once, and with a page.
  if (answers && answers->size() == found.view.tasks.size() && std::ranges::none_of(*answers, &wire::TaskViews::has_page))
    notes.cut = std::max(notes.cut, std::ranges::min_element(*answers, {}, &wire::TaskViews::next)->next);
  wait_ended_.notify_all();
  return has_cut();
}

SurveyPtr ViewReader::pin(ViewSurvey survey) {
  for (SurveyedJob& job : survey.jobs) job.is_pinned = true;
  auto pinned = std::make_shared<const ViewSurvey>(std::move(survey));
  const std::lock_guard lock(mutex_);
  pinned_.push_back(pinned);
  return pinned;
}

/// A reader learns of a failure at its next page.
void ViewReader::hold(const SurveyedJob& job) {
  std::vector<wire::ViewQuestion> questions;
  for (const SurveyedView& view : job.views) {
    if (view.takes_requests())
      std::ranges::move(questions_for({job, view}, job.cut, rows::packed_request(rows::ViewRequest::Hold)), std::back_inserter(questions));
  }
  send(job, questions);
}

void ViewReader::maintain() try {
  stored_.drop_unused();
  std::unique_lock lock(mutex_);
  std::erase_if(notes_, [now = steady_now()](const auto& entry) { return now - entry.second.used > kJobNotesLife; });
  std::erase_if(pinned_, [](const auto& pinned) { return pinned.expired(); });
  const std::vector<SurveyPtr> surveys = mapped(pinned_, [](const auto& pinned) { return pinned.lock(); });
  lock.unlock();
  std::set<std::pair<std::uint64_t, std::uint64_t>> held;
  for (const SurveyPtr& survey : surveys) {
    if (!survey) continue;
    for (const SurveyedJob& job : survey->jobs) {
      if (!job.has_failed && job.cut != 0 && held.emplace(job.id, job.cut).second) hold(job);
    }
  }
} catch (...) {
  warn("weir", "cannot keep the checkpoints that clients are reading: " + current_exception_text());
}

}  // namespace weir::shell
