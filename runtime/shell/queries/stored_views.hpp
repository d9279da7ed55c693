// Serves the views of failed jobs from their last checkpoints. A view is loaded into the node's memory when it is first read, and then
// answers like a single task. Thread-safe.
#pragma once

#include <map>
#include <memory>
#include <mutex>

#include <weir/actors/view_access.hpp>
#include <weir/base/time.hpp>
#include <weir/shell/view_survey.hpp>
#include <weir/state/manifest.hpp>

namespace weir::shell {

class StoredViews {
 public:
  /// `access` must outlive this object.
  explicit StoredViews(const ViewAccess& access);
  ~StoredViews();
  StoredViews(const StoredViews&) = delete;
  StoredViews& operator=(const StoredViews&) = delete;

  /// A view that cannot be read gets a refusal.
  SurveyedJob describe(const wire::ViewJob& job);
  /// Throws ViewUnavailable, also while a large view is being loaded, or Failure.
  wire::TaskViews answer(const wire::ViewQuestion& question);
  /// Frees what has not been used for some minutes.
  void drop_unused();

 private:
  using JobCheckpoint = std::pair<std::uint64_t, std::uint64_t>;
  struct Description;
  struct LoadedView;

  std::shared_ptr<const Description> description_of(const JobCheckpoint& wanted);
  Description read_description(const JobCheckpoint& wanted) const;
  StateChunk read_chunk(std::uint64_t job, const PartReference& part) const;
  bool load(LoadedView& view, const wire::ViewQuestion& question);
  bool make_room(const LoadedView& kept);

  const ViewAccess& access_;
  std::mutex descriptions_mutex_;
  std::map<JobCheckpoint, std::shared_ptr<const Description>> descriptions_;  // shared with the loaded views
  std::mutex loaded_mutex_;                                                   // held while a view is loaded or read
  std::map<std::pair<JobCheckpoint, std::string>, std::unique_ptr<LoadedView>> loaded_;
};

}  // namespace weir::shell
