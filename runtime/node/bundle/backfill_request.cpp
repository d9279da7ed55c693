#include <weir/node/backfill_request.hpp>

#include <algorithm>

#include <weir/base/parse_whole.hpp>
#include <weir/dataflow/backfill_names.hpp>
#include <weir/dataflow/kept_view.hpp>
#include <weir/node/script_edits.hpp>

namespace weir {

Result<void> refuse_backfill_options(const std::map<std::string, std::string>& options) {
  for (const auto& [name, value] : options) {
    if (backfill::is_option(name)) return Error{"the option '" + name + "' cannot be set by this request"};
  }
  return {};
}

Result<BackfillRequest> BackfillRequest::take_from(api::ChangeRequest& request) {
  BackfillRequest made;
  if (request.bundle || request.restart) {
    for (const char* name : {backfill::kModeOption, backfill::kRateOption}) made.choices_.insert(request.options.extract(name));
  }
  if (const auto allowed = refuse_backfill_options(request.options); !allowed) return allowed.error();
  if (const std::string mode = made.mode(); mode != "auto" && mode != "on" && mode != "off" && mode != "retained")
    return Error{"backfill must be auto, on, retained or off, not '" + mode + "'"};
  const auto rate = made.choices_.find(backfill::kRateOption);
  if (rate != made.choices_.end() && parse_whole<std::uint32_t>(rate->second).value_or(0) == 0)
    return Error{"the backfill rate must be a whole number of rows per second above 0, not '" + rate->second + "'"};
  if (request.accept) made.choices_[backfill::kAcceptedOption] = backfill::to_list(*request.accept);
  made.is_declined_ = made.mode() == "off";
  if (made.mode() == "on" || made.mode() == "retained") made.obstacle_ = "the job is not a SQL script that this node has";
  return made;
}

std::string BackfillRequest::entry(const std::string& name) const { return report_.contains(name) ? report_.at(name) : ""; }
std::string BackfillRequest::mode() const { return choices_.contains(backfill::kModeOption) ? choices_.at(backfill::kModeOption) : "auto"; }

api::SubmitRequest BackfillRequest::question(api::SubmitRequest old, const api::SubmitRequest& now,
                                             const std::filesystem::path& new_bundle) const {
  old.options.insert(choices_.begin(), choices_.end());
  old.options[backfill::kChangeOption] = "0";
  old.options[backfill::kScriptOption] = new_bundle.string();
  old.options[backfill::kOptionsOption] = backfill::options_to_list(now.options);
  old.options[backfill::kTasksOption] = std::to_string(old.parallelism.value_or(1));
  if (old.options.contains(kStateBackendOption)) old.options[backfill::kBackendOption] = old.options.at(kStateBackendOption);
  return old;
}

void BackfillRequest::take_report(const Result<JobOutline>& outline, const api::ChangeRequest& request) {
  if (!outline) return rule_out(outline.error().message);
  const auto reporter = outline->operators.find(backfill::kReportOperator);
  if (reporter == outline->operators.end()) return;
  for (const auto& [name, setting] : reporter->second.settings) report_[name] = setting.value;
  obstacle_ = entry(backfill::kObstacleReport);
  if (!is_possible()) return;
  if (request.shadow_ms) rule_out("the upgrade has a shadow run");
  for (const std::string& name : request.drop_state.value_or(std::vector<std::string>())) {
    if (!report_.contains(backfill::kRemovedReport + name)) rule_out("the upgrade drops the state " + display_name(name));
  }
  if (mode() != "auto" || choices_.contains(backfill::kRateOption)) return;
  // A request that does not ask for a backfill keeps its probation, and has no new effect on other systems.
  if (!entry(backfill::kSinksOption).empty()) rule_out("it would write earlier rows to a sink; to allow that, pass --backfill on");
  if (request.probation_ms.value_or(0) > 0) rule_out("the upgrade has a probation");
  for (const auto& [name, operators] : report_) {
    if (!name.starts_with(backfill::kRemovedReport)) continue;
    const std::string sink = name.substr(std::string_view(backfill::kRemovedReport).size());
    if (!sink.starts_with(kViewPrefix) && (!request.drop_state || std::ranges::count(*request.drop_state, sink) == 0))
      rule_out("the upgrade removes the sink '" + sink + "' without --drop-state");
  }
}

bool BackfillRequest::is_possible() const { return !is_declined_ && obstacle_.empty() && report_.contains(backfill::kNotesReport); }

api::ChangeRequest BackfillRequest::with_backfill(api::ChangeRequest request) const {
  request.options.insert(choices_.begin(), choices_.end());
  request.options[backfill::kModeOption] = mode();
  for (const char* name : {backfill::kDroppedOption, backfill::kSourcesOption, backfill::kReplayedOption, backfill::kSinksOption})
    request.options[name] = entry(name);
  api::StateEffects effects{.notes = backfill::from_list(entry(backfill::kNotesReport)), .one_way = "a backfill replaces its state"};
  for (const std::string& name : request.accept.value_or(std::vector<std::string>()))
    effects.notes.push_back(display_name(name) + " keeps its values, and its edited aggregates apply to rows from now on");
  for (const auto& [name, operators] : report_) {
    if (!name.starts_with(backfill::kRemovedReport)) continue;
    const std::string sink = name.substr(std::string_view(backfill::kRemovedReport).size());
    std::string& note =
        effects.notes.emplace_back(sink.starts_with(kViewPrefix) ? "view '" + sink.substr(kViewPrefix.size()) : "sink '" + sink);
    note += "' is dropped with its state";
    if (!request.drop_state || std::ranges::count(*request.drop_state, sink) == 0) note += wants_drop(sink);
  }
  request.effects = std::move(effects);
  return request;
}

std::vector<std::string> BackfillRequest::dropped_state(const api::ChangeRequest& request) const {
  const std::vector<std::string> named = request.drop_state.value_or(std::vector<std::string>());
  std::vector<std::string> all = named;
  for (const std::string& name : named) {
    if (name.starts_with(kViewPrefix))
      std::ranges::move(backfill::from_list(entry(backfill::kRemovedReport + name)), std::back_inserter(all));
  }
  return all;
}

api::StateEffects BackfillRequest::without_backfill(api::StateEffects effects) const {
  std::vector<std::string> notes = backfill::from_list(entry(backfill::kPlainNotesReport));
  if (!is_declined_ && !obstacle_.empty()) {
    notes.insert(notes.begin(), backfill::kNoBackfill + obstacle_);
    if (mode() != "auto") effects.refusal = notes.front();
  }
  effects.notes.insert(effects.notes.begin(), notes.begin(), notes.end());
  return effects;
}

}  // namespace weir
