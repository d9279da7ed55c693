// Turns the upgrade of a SQL job into a request with or without a backfill. The node layer has no SQL, so it has the old bundle report on
// the edit (graph/plan_effects.hpp). A value.
#pragma once

#include <filesystem>

#include <weir/dataflow/state_effects.hpp>
#include <weir/node/api_types.hpp>
#include <weir/node/job_outline.hpp>

namespace weir {

/// The values of backfill::kModeOption.
enum class BackfillMode : std::uint8_t { Auto, On, Retained, Off };

std::optional<BackfillMode> parse_backfill_mode(std::string_view text);
inline bool is_requested(BackfillMode mode) { return mode == BackfillMode::On || mode == BackfillMode::Retained; }

class BackfillRequest {
 public:
  /// Removes the user's choices about the backfill from the request's options.
  static Result<BackfillRequest> take_from(api::ChangeRequest& request);

  /// Returns the backfill with which the outline of the old job contains the report.
  BackfillRun dry_run(const api::SubmitRequest& old, const api::SubmitRequest& now, const std::filesystem::path& new_bundle) const;
  void take_report(const Result<JobOutline>& outline, const api::ChangeRequest& request);
  /// The comparison of the plans, if both versions are scripts.
  const std::optional<PlanEffects>& report() const { return report_; }
  /// A request that does not ask for a backfill keeps its probation, and writes no earlier rows to other systems. The exception is an edit
  /// that cannot be applied otherwise, which corrects keyed sinks. `plain` has the effects of the upgrade without a backfill.
  void prefer_plain_upgrade(const api::ChangeRequest& request, const api::StateEffects& plain);
  /// Records why there can be no backfill.
  void rule_out(const std::string& obstacle) { obstacle_ = obstacle; }

  bool is_possible() const;
  api::ChangeRequest with_backfill(api::ChangeRequest request) const;
  /// Returns the state that the request drops, including all that belongs only to the removed views and sinks that it names.
  std::vector<std::string> dropped_state(const api::ChangeRequest& request) const;
  /// Returns the request with its effects and the results that it leaves incomplete, or with a refusal if the user has demanded a
  /// backfill. `job` has the options that the job will have.
  api::ChangeRequest without_backfill(api::ChangeRequest request, api::StateEffects effects, const api::SubmitRequest& job) const;

  /// Adds a note to the upgrade, with or without a backfill.
  void add_caveat(std::string text) { caveats_.push_back({note_code::kCaveat, "", std::move(text)}); }

 private:
  BackfillChoices choices_;
  std::optional<PlanEffects> report_;
  std::string obstacle_;
  bool is_declined_ = false;  // the user has chosen an upgrade without a backfill
  StateNotes caveats_;
};

/// Returns the value of backfill::kSinksOption with which a job has these incomplete results, or nothing if it has that value.
std::optional<std::string> incomplete_option(const api::SubmitRequest& job, const std::vector<std::string>& incomplete);

/// Returns an Error if a client has set an option that only nodes may set.
Result<void> refuse_backfill_options(const std::map<std::string, std::string>& options);

}  // namespace weir
