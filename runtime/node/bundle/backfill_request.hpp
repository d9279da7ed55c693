// Turns the upgrade of a SQL job into a request with or without a backfill. The node layer has no SQL, so it has the old bundle report on
// the edit (dataflow/backfill_names.hpp). A value.
#pragma once

#include <filesystem>

#include <weir/node/api_types.hpp>
#include <weir/node/job_outline.hpp>

namespace weir {

class BackfillRequest {
 public:
  /// Removes the user's choices about the backfill from the request's options.
  static Result<BackfillRequest> take_from(api::ChangeRequest& request);

  /// Returns the backfill with which the outline of the old job contains the report.
  BackfillRun dry_run(const api::SubmitRequest& old, const api::SubmitRequest& now, const std::filesystem::path& new_bundle) const;
  void take_report(const Result<JobOutline>& outline, const api::ChangeRequest& request);
  /// A request that does not ask for a backfill keeps its probation, and writes no earlier rows to other systems. The exception is an edit
  /// that cannot be applied otherwise, which corrects keyed sinks. `plain` has the effects of the upgrade without a backfill.
  void prefer_plain_upgrade(const api::ChangeRequest& request, const api::StateEffects& plain);
  /// Records why there can be no backfill.
  void rule_out(const std::string& obstacle) { obstacle_ = obstacle; }

  bool is_possible() const;
  api::ChangeRequest with_backfill(api::ChangeRequest request) const;
  /// Returns the state that the request drops, including all that belongs only to the removed views and sinks that it names.
  std::vector<std::string> dropped_state(const api::ChangeRequest& request) const;
  /// Adds the notes for an upgrade without a backfill, or a refusal if the user has demanded one.
  api::StateEffects without_backfill(api::StateEffects effects) const;

 private:
  std::string entry(const std::string& name) const;

  BackfillChoices choices_;
  std::map<std::string, std::string> report_;
  std::map<std::string, std::vector<std::string>> removed_;  // the operators of each removed view or sink
  std::string obstacle_;
  bool is_declined_ = false;  // the user has chosen an upgrade without a backfill
};

/// Returns an Error if a client has set an option that only nodes may set.
Result<void> refuse_backfill_options(const std::map<std::string, std::string>& options);

}  // namespace weir
