#include <weir/node/backfill_request.hpp>

#include <algorithm>

#include <weir/base/parse_whole.hpp>
#include <weir/base/text.hpp>
#include <weir/dataflow/backfill_names.hpp>
#include <weir/dataflow/kept_view.hpp>
#include <weir/node/script_edits.hpp>

namespace weir {
namespace {

bool request_drops(const api::ChangeRequest& request, const std::string& state) {
  return request.drop_state && std::ranges::count(*request.drop_state, state) > 0;
}

std::string output_title(const std::string& name) {
  return (name.starts_with(kViewPrefix) ? "view '" + name.substr(kViewPrefix.size()) : "sink '" + name) + "'";
}

bool reports_removal(const std::string& note, const std::string& name) {
  return note.starts_with("operator " + display_name(name) + " was removed");
}

/// Consent to drop a view covers its operators, so one note about the view replaces those about them.
void name_removed_view(std::vector<std::string>& notes, const std::string& view, const std::vector<std::string>& operators) {
  for (const std::string& name : operators) std::erase_if(notes, [&](const std::string& note) { return reports_removal(note, name); });
  for (std::string& note : notes) {
    if (reports_removal(note, view)) note.replace(0, note.find(" was removed"), output_title(view));
  }
}

/// True if an upgrade with these notes is rejected, or fails to restore its state.
bool needs_consent(const std::vector<std::string>& notes, const std::vector<std::string>& accepted) {
  const auto blocks_restore = [](const std::string& note) {
    return note.find("the job cannot be restored") != std::string::npos || note.ends_with("this change is not supported");
  };
  return !check_accepted(notes, accepted) || std::ranges::any_of(notes, blocks_restore);
}

}  // namespace

Result<void> refuse_backfill_options(const std::map<std::string, std::string>& options) {
  for (const auto& [name, value] : options) {
    if (backfill::is_option(name)) return Error{"the option '" + name + "' cannot be set by this request"};
  }
  return {};
}

Result<BackfillRequest> BackfillRequest::take_from(api::ChangeRequest& request) {
  std::map<std::string, std::string> given;
  if (request.bundle || request.restart) {
    for (const char* name : {backfill::kModeOption, backfill::kRateOption}) given.insert(request.options.extract(name));
  }
  if (const auto allowed = refuse_backfill_options(request.options); !allowed) return allowed.error();
  const std::string& mode = given.try_emplace(backfill::kModeOption, "auto").first->second;
  if (mode != "auto" && mode != "on" && mode != "off" && mode != "retained")
    return Error{"backfill must be auto, on, retained or off, not '" + mode + "'"};
  BackfillRequest made;
  made.choices_ = {.requested = mode == "on" || mode == "retained", .retained = mode == "retained"};
  if (const auto rate = given.find(backfill::kRateOption); rate != given.end()) {
    made.choices_.rate = parse_whole<std::uint32_t>(rate->second);
    if (made.choices_.rate.value_or(0) == 0)
      return Error{"the backfill rate must be a whole number of rows per second above 0, not '" + rate->second + "'"};
  }
  if (request.accept) made.choices_.accepted = *request.accept;
  made.is_declined_ = mode == "off";
  if (made.choices_.requested) made.obstacle_ = "the job is not a SQL script that this node has";
  return made;
}

std::string BackfillRequest::entry(const std::string& name) const { return report_.contains(name) ? report_.at(name) : ""; }

BackfillRun BackfillRequest::dry_run(const api::SubmitRequest& old, const api::SubmitRequest& now,
                                     const std::filesystem::path& new_bundle) const {
  BackfillRun run{.choices = choices_, .bundle = new_bundle.string(), .options = now.options, .parallelism = old.parallelism.value_or(1)};
  if (old.options.contains(kStateBackendOption)) run.backend = old.options.at(kStateBackendOption);
  return run;
}

void BackfillRequest::take_report(const Result<JobOutline>& outline, const api::ChangeRequest& request) {
  if (!outline) return rule_out(outline.error().message);
  const auto reporter = outline->operators.find(backfill::kReportOperator);
  if (reporter == outline->operators.end()) return;
  constexpr std::string_view kRemoved = backfill::kRemovedReport;
  for (const auto& [name, setting] : reporter->second.settings) {
    if (name.starts_with(kRemoved)) removed_[name.substr(kRemoved.size())] = backfill::from_list(setting.value);
    else report_[name] = setting.value;
  }
  obstacle_ = entry(backfill::kObstacleReport);
  if (!is_possible()) return;
  if (request.shadow_ms) rule_out("the upgrade has a shadow run");
  for (const std::string& name : request.drop_state.value_or(std::vector<std::string>())) {
    if (!removed_.contains(name)) rule_out("the upgrade drops the state " + display_name(name));
  }
}

void BackfillRequest::prefer_plain_upgrade(const api::ChangeRequest& request, const api::StateEffects& plain) {
  if (!is_possible() || choices_.requested || choices_.rate) return;
  std::string sinks = entry(backfill::kOtherSinksReport);
  if (sinks.empty() && !needs_consent(plain.notes, request.accept.value_or(std::vector<std::string>())))
    sinks = entry(backfill::kKeyedSinksReport);
  if (!sinks.empty()) {
    rule_out("it would write the results of earlier rows to " + joined(backfill::from_list(sinks), " and ") +
             "; to allow that, pass --backfill on");
  }
  if (request.probation_ms.value_or(0) > 0) rule_out("the upgrade has a probation");
  for (const auto& [name, operators] : removed_) {
    if (!name.starts_with(kViewPrefix) && !request_drops(request, name))
      rule_out("the upgrade removes " + output_title(name) + " without --drop-state");
  }
}

bool BackfillRequest::is_possible() const { return !is_declined_ && obstacle_.empty() && report_.contains(backfill::kNotesReport); }

api::ChangeRequest BackfillRequest::with_backfill(api::ChangeRequest request) const {
  const auto list = [&](const char* name) { return backfill::from_list(entry(name)); };
  request.backfill =
      BackfillStep{choices_, list(backfill::kDroppedReport), list(backfill::kSourcesReport), list(backfill::kReplayedReport)};
  request.options[backfill::kSinksOption] = entry(backfill::kSinksOption);
  api::StateEffects effects{.notes = backfill::from_list(entry(backfill::kNotesReport)), .one_way = "a backfill replaces its state"};
  for (const std::string& name : request.accept.value_or(std::vector<std::string>()))
    effects.notes.push_back(display_name(name) + " keeps its values, and its edited aggregates apply to rows from now on");
  for (const auto& [name, operators] : removed_)
    effects.notes.push_back(output_title(name) + " is dropped with its state" + (request_drops(request, name) ? "" : wants_drop(name)));
  request.effects = std::move(effects);
  return request;
}

std::vector<std::string> BackfillRequest::dropped_state(const api::ChangeRequest& request) const {
  const std::vector<std::string> named = request.drop_state.value_or(std::vector<std::string>());
  std::vector<std::string> all = named;
  for (const std::string& name : named) {
    if (name.starts_with(kViewPrefix) && removed_.contains(name)) std::ranges::copy(removed_.at(name), std::back_inserter(all));
  }
  return all;
}

api::StateEffects BackfillRequest::without_backfill(api::StateEffects effects) const {
  std::vector<std::string> notes = backfill::from_list(entry(backfill::kPlainNotesReport));
  if (!is_declined_ && !obstacle_.empty()) {
    notes.insert(notes.begin(), backfill::kNoBackfill + obstacle_);
    if (choices_.requested) effects.refusal = notes.front();
  }
  for (const auto& [name, operators] : removed_) {
    if (name.starts_with(kViewPrefix)) name_removed_view(effects.notes, name, operators);
  }
  effects.notes.insert(effects.notes.begin(), notes.begin(), notes.end());
  return effects;
}

}  // namespace weir
