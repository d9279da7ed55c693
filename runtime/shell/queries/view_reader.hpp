// A node's access to the rows of materialized views. It sends each question by the shortest route: directly to the worker, through the
// nodes' relays, or to the stored views of a failed job. Thread-safe.
#pragma once

#include <condition_variable>
#include <map>
#include <mutex>
#include <vector>

#include <weir/node/repeating_thread.hpp>
#include <weir/shell/view_directory.hpp>

namespace weir::shell {

class ViewReader {
 public:
  explicit ViewReader(ViewAccess access);

  ViewDirectory& directory() { return directory_; }

  /// Asks several tasks of a job at once, and returns their answers in the same order. Throws ViewUnavailable if one has none.
  std::vector<wire::TaskViews> ask(const SurveyedJob& job, const std::vector<wire::ViewQuestion>& questions);
  /// Updates the job's cut, which is much cheaper than a survey. Throws ViewUnavailable.
  void refresh(SurveyedJob& job);
  /// Requests an aligned checkpoint, unless that was just done.
  void request_cut(const SurveyedJob& job);
  /// Notes that a client has seen a cut, and returns the newest one that any has seen. Reads must not go back before it.
  std::uint64_t newest_cut(const SurveyedJob& job, std::uint64_t seen);
  /// Lets the subscribers of a job share their polling. Returns true if a later cut is known, or if no caller has got true within `interval`.
  bool should_poll(const SurveyedJob& job, std::uint64_t after, Duration interval);
  /// Waits until the job has a cut after this one, and returns true then. Of a job's subscribers, only one waits at the workers. Returns
  /// at once if they cannot notify it.
  bool await_cut(const FoundView& found, std::uint64_t after, Duration timeout);
  /// The tasks keep the survey's cuts for as long as the result lives.
  SurveyPtr pin(ViewSurvey survey);

 private:
  struct JobNotes {
    std::uint64_t cut = 0;
    ProcessingTime cut_requested = {};
    ProcessingTime polled = {};
    ProcessingTime used = {};
    ProcessingTime awaited_until = {};  // by a subscriber
  };

  std::vector<wire::TaskViews> send(const SurveyedJob& job, const std::vector<wire::ViewQuestion>& questions);
  JobNotes& notes_of(const SurveyedJob& job);
  void hold(const SurveyedJob& job);
  void maintain();

  const ViewAccess access_;
  StoredViews stored_{access_};
  ViewDirectory directory_{access_, stored_};
  std::mutex mutex_;                                                   // guards these two
  std::map<std::pair<std::uint64_t, std::uint64_t>, JobNotes> notes_;  // by job and attempt
  std::vector<std::weak_ptr<const ViewSurvey>> pinned_;
  std::condition_variable wait_ended_;
  RepeatingThread maintenance_;
};

}  // namespace weir::shell
