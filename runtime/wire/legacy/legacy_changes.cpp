#include <weir/wire/legacy_changes.hpp>

#include <algorithm>
#include <utility>

#include <weir/base/mapped.hpp>
#include <weir/base/parse_whole.hpp>
#include <weir/dataflow/backfill_names.hpp>
#include <weir/dataflow/state_effects.hpp>
#include <weir/wire/cluster_messages.hpp>

namespace weir::wire {
namespace {

using backfill::from_list;
using backfill::to_list;
using legacy::JobOptions;

constexpr std::string_view kAuthorNote = "requested by ";
constexpr const char* kLinksOption = "weir-catalog";
constexpr const char* kAcceptedOption = "weir.backfill-accepted";
constexpr const char* kDroppedOption = "weir.backfill-dropped";
constexpr const char* kSourcesOption = "weir.backfill-sources";
constexpr const char* kReplayedOption = "weir.backfill-replayed";
constexpr const char* kChangeOption = "weir.backfill-change";
constexpr const char* kScriptOption = "weir.backfill-script";
constexpr const char* kOptionsOption = "weir.backfill-options";  // a list of names and values
constexpr const char* kTasksOption = "weir.backfill-tasks";
constexpr const char* kBackendOption = "weir.backfill-backend";

/// Removes an option from a request or a step, and returns its value. That of a missing or unset option is empty.
std::string take_option(auto& options, const char* name) {
  const auto found = options.extract(name);
  return found ? std::optional<std::string>(found.mapped()).value_or("") : "";
}

void put_choices(auto& options, const BackfillChoices& choices) {
  options[backfill::kModeOption] = choices.retained ? "retained" : choices.requested ? "on" : "auto";
  if (choices.rate) options[backfill::kRateOption] = std::to_string(*choices.rate);
  options[kAcceptedOption] = to_list(choices.accepted);
}

BackfillChoices take_choices(auto& options) {
  const std::string mode = take_option(options, backfill::kModeOption);
  return {.requested = mode == "on" || mode == "retained",
          .retained = mode == "retained",
          .rate = parse_whole<std::uint32_t>(take_option(options, backfill::kRateOption)),
          .accepted = from_list(take_option(options, kAcceptedOption))};
}

/// `change` is a ChangeRequest or a PlanStep.
void move_fields_to_options(auto& change) {
  if (const auto links = std::exchange(change.links, std::nullopt)) change.options[kLinksOption] = *links;
  const auto step = std::exchange(change.backfill, std::nullopt);
  if (!step) return;
  put_choices(change.options, step->choices);
  change.options[kDroppedOption] = to_list(step->dropped);
  change.options[kSourcesOption] = to_list(step->sources);
  change.options[kReplayedOption] = to_list(step->replayed);
}

void move_options_to_fields(auto& change) {
  if (change.options.contains(kLinksOption)) change.links = change.links.value_or(take_option(change.options, kLinksOption));
  if (!change.options.contains(backfill::kModeOption)) return;
  const auto list = [&](const char* name) { return from_list(take_option(change.options, name)); };
  const BackfillStep step{take_choices(change.options), list(kDroppedOption), list(kSourcesOption), list(kReplayedOption)};
  if (!change.backfill) change.backfill = step;
}

void move_note_to_author(std::vector<std::string>& notes, auto& author) {
  const auto found = std::ranges::find_if(notes, [](const std::string& note) { return note.starts_with(kAuthorNote); });
  if (found == notes.end()) return;
  author = found->substr(kAuthorNote.size());
  notes.erase(found);
}

/// Release 0.21 has only the text of a note, whose ending names the consent that it requires.
api::Note note_of_text(const std::string& text) {
  if (text.starts_with("there is no backfill, because ")) return {note_code::kNoBackfill, "", text};
  if (text.ends_with("or start the script without state")) return {note_code::kChanged, "", text, consent::kRefused};
  using Ending = std::pair<std::string_view, const char*>;
  for (const auto& [flag, required] :
       {Ending{"anyway, pass --accept '", consent::kAccept}, Ending{"that, pass --drop-state '", consent::kDropState},
        Ending{"restored without --drop-state '", consent::kDropIfStored}}) {
    if (const std::size_t at = text.find(flag); at != std::string::npos && text.ends_with('\''))
      return {note_code::kChanged, text.substr(at + flag.size(), text.size() - at - flag.size() - 1), text, required};
  }
  return {.text = text};
}

}  // namespace

StartWorker with_legacy(StartWorker start) {
  if (!start.backfill) return start;
  const BackfillRun& run = *start.backfill;
  put_choices(start.options, run.choices);
  start.options[kChangeOption] = std::to_string(run.change);
  start.options[kScriptOption] = run.bundle;
  start.options[kOptionsOption] = backfill::list_of_pairs(run.options);
  start.options[kTasksOption] = std::to_string(run.parallelism);
  start.options[kBackendOption] = run.backend;
  return start;
}

StartWorker from_legacy(StartWorker start) {
  if (!start.options.contains(kScriptOption)) return start;
  BackfillRun run{.choices = take_choices(start.options),
                  .change = parse_whole<std::uint64_t>(take_option(start.options, kChangeOption)).value_or(0),
                  .bundle = take_option(start.options, kScriptOption),
                  .parallelism = parse_whole<std::uint32_t>(take_option(start.options, kTasksOption)).value_or(1),
                  .backend = take_option(start.options, kBackendOption)};
  run.options = backfill::pairs_of_list(take_option(start.options, kOptionsOption));
  if (!start.backfill) start.backfill = std::move(run);
  return start;
}

namespace legacy {

JobOptions with_links(JobOptions options, const std::optional<std::string>& links) {
  if (links) options[kLinksOption] = *links;
  return options;
}

std::optional<std::string> take_links(JobOptions& options) {
  return options.contains(kLinksOption) ? std::optional(take_option(options, kLinksOption)) : std::nullopt;
}

std::vector<std::string> with_author(std::vector<std::string> notes, const std::string& author) {
  if (!author.empty()) notes.insert(notes.begin(), std::string(kAuthorNote) + author);
  return notes;
}

api::ChangeRequest downgraded(api::ChangeRequest request) {
  move_fields_to_options(request);
  std::erase(request.unset, kLinksOption);
  const auto author = std::exchange(request.author, std::nullopt);
  if (!author && !request.effects) return request;
  const api::StateEffects all = request.effects.value_or(api::StateEffects());
  request.effects = api::StateEffects{
      .notes = with_author(all.notes, author.value_or("")), .added = all.added, .one_way = all.one_way, .refusal = all.refusal};
  return request;
}

api::ChangeRequest upgraded(api::ChangeRequest request) {
  if (request.bundle || request.restart) move_options_to_fields(request);
  if (request.effects && !request.author) move_note_to_author(request.effects->notes, request.author);
  if (request.effects && !request.effects->details) request.effects->details = mapped(request.effects->notes, note_of_text);
  return request;
}

PlanStep downgraded(PlanStep step) {
  move_fields_to_options(step);
  step.notes = with_author(std::move(step.notes), std::exchange(step.author, ""));
  return step;
}

PlanStep upgraded(PlanStep step) {
  move_options_to_fields(step);
  move_note_to_author(step.notes, step.author);
  return step;
}

api::ChangeInfo upgraded(api::ChangeInfo change) {
  move_note_to_author(change.notes, change.author);
  if (!change.details && !change.notes.empty()) change.details = mapped(change.notes, note_of_text);
  return change;
}

EndedChange upgraded(EndedChange change) {
  move_note_to_author(change.notes, change.author);
  return change;
}

ChangeKind kind_of_description(const std::string& what) {
  const auto says = [&](const std::string& word) { return what.starts_with(word) || what.find(", " + word) != std::string::npos; };
  if (says("bundle ") || says("other options") || says("upgrade")) return ChangeKind::Upgrade;
  return says("parallelism ") || says("autoscale: parallelism ") ? ChangeKind::Rescale : ChangeKind::Other;
}

}  // namespace legacy
}  // namespace weir::wire
