#include <weir/wire/job_change_codec.hpp>

#include <capnp/message.h>

#include <weir/wire/flat_message.hpp>
#include <weir/wire/legacy_changes.hpp>
#include <weir/wire/legacy_health.hpp>
#include <weir/wire/log_records.hpp>

#include "job_change.capnp.h"

namespace weir::wire {
namespace {

using Numbers = capnp::List<schema::Number>;
using Places = capnp::List<schema::Place>;

/// A map from names to what `number` makes of its values.
template <class Map, class Number>
void write_numbers(const Map& ours, Numbers::Builder stored, Number number) {
  capnp::uint next = 0;
  for (const auto& [name, value] : ours) {
    stored[next].setName(text(name));
    stored[next++].setValue(static_cast<double>(number(value)));
  }
}

template <class Map, class Value>
Map read_numbers(Numbers::Reader stored, Value value) {
  Map ours;
  for (const auto one : stored) ours.insert_or_assign(text(one.getName()), value(one.getValue()));
  return ours;
}

constexpr auto kSame = [](auto value) { return value; };
constexpr auto kTasks = [](double value) { return static_cast<std::uint32_t>(value); };

void write_places(const std::map<std::uint32_t, ClusterNodeId>& ours, Places::Builder stored) {
  capnp::uint next = 0;
  for (const auto& [slot, node] : ours) {
    stored[next].setSlot(slot);
    stored[next++].setNode(node);
  }
}

std::map<std::uint32_t, ClusterNodeId> read_places(Places::Reader stored) {
  std::map<std::uint32_t, ClusterNodeId> ours;
  for (const auto one : stored) ours.insert_or_assign(one.getSlot(), one.getNode());
  return ours;
}

/// A map from names to texts, which may be optional.
void write_settings(const auto& ours, capnp::List<schema::Setting>::Builder stored) {
  capnp::uint next = 0;
  for (const auto& [name, value] : ours) {
    if (const std::optional<std::string> given = value) stored[next].setValue(text(*given));
    stored[next++].setName(text(name));
  }
}

template <class Map>
Map read_settings(capnp::List<schema::Setting>::Reader stored) {
  Map ours;
  for (const auto one : stored) {
    auto& value = ours[text(one.getName())];
    if (one.hasValue()) value = text(one.getValue());
  }
  return ours;
}

void write_cuts(const decltype(JobPlan::cuts)& ours, capnp::List<schema::Cuts>::Builder stored) {
  capnp::uint next = 0;
  for (const auto& [name, groups] : ours) {
    stored[next].setName(text(name));
    stored[next++].setGroups(kj::arrayPtr(groups.data(), groups.size()));
  }
}

decltype(JobPlan::cuts) read_cuts(capnp::List<schema::Cuts>::Reader stored) {
  decltype(JobPlan::cuts) ours;
  for (const auto one : stored) {
    for (const std::uint32_t group : one.getGroups()) ours[text(one.getName())].push_back(group);
  }
  return ours;
}

std::optional<Duration> duration(std::int64_t ms) { return ms < 0 ? std::nullopt : std::optional(Duration(ms)); }

void write(const JobPlan& ours, schema::JobPlan::Builder stored) {
  stored.setBundle(text(ours.bundle));
  const auto options = ours.links.empty() ? ours.options : legacy::with_links(ours.options, ours.links);
  write_settings(options, stored.initOptions(size_of(options)));
  write_settings(ours.branches, stored.initBranches(size_of(ours.branches)));
  write_cuts(ours.cuts, stored.initCuts(size_of(ours.cuts)));
  stored.setAutoscale(ours.autoscale);
  write_texts(ours.drop_state, stored.initDropState(size_of(ours.drop_state)));
  write_texts(ours.writes, stored.initWrites(size_of(ours.writes)));
  stored.setParallelism(ours.parallelism);
  write_numbers(ours.operators, stored.initOperators(size_of(ours.operators)), kSame);
  write_places(ours.places, stored.initPlaces(size_of(ours.places)));
  write_numbers(ours.limits, stored.initLimits(size_of(ours.limits)), kSame);
  write_texts(ours.paused, stored.initPaused(size_of(ours.paused)));
  stored.setAdaptiveCheckpoints(ours.adaptive_checkpoints);
  if (ours.checkpoint_interval) stored.setCheckpointIntervalMs(ours.checkpoint_interval->count());
  stored.setAlignmentLimitMs(ours.alignment_limit.count());
}

JobPlan read(schema::JobPlan::Reader stored) {
  JobPlan plan;
  plan.bundle = text(stored.getBundle());
  plan.options = read_settings<decltype(plan.options)>(stored.getOptions());
  plan.links = legacy::take_links(plan.options).value_or("");
  plan.branches = read_settings<decltype(plan.branches)>(stored.getBranches());
  plan.cuts = read_cuts(stored.getCuts());
  plan.autoscale = stored.getAutoscale();
  plan.drop_state = read_texts(stored.getDropState());
  plan.writes = read_texts(stored.getWrites());
  plan.parallelism = stored.getParallelism();
  plan.operators = read_numbers<decltype(plan.operators)>(stored.getOperators(), kTasks);
  plan.places = read_places(stored.getPlaces());
  plan.limits = read_numbers<decltype(plan.limits)>(stored.getLimits(), kSame);
  for (const auto source : stored.getPaused()) plan.paused.insert(text(source));
  plan.adaptive_checkpoints = stored.getAdaptiveCheckpoints();
  plan.checkpoint_interval = duration(stored.getCheckpointIntervalMs());
  plan.alignment_limit = Duration(stored.getAlignmentLimitMs());
  return plan;
}

void write(const PlanStep& step, schema::PlanStep::Builder stored) {
  write_fields(ChangeFields{.author = step.author, .details = step.details, .backfill = step.backfill, .public_what = step.public_what},
               stored);
  const PlanStep ours = legacy::downgraded(step);
  stored.setBundle(text(ours.bundle));
  write_settings(ours.options, stored.initOptions(size_of(ours.options)));
  write_settings(ours.branches, stored.initBranches(size_of(ours.branches)));
  write_cuts(ours.cuts, stored.initCuts(size_of(ours.cuts)));
  if (ours.autoscale) stored.setAutoscale(*ours.autoscale);
  if (ours.shadow) stored.setShadowMs(ours.shadow->count());
  if (ours.probation) stored.setProbationMs(ours.probation->count());
  if (!ours.added.empty()) write_texts(ours.added, stored.initAdded(size_of(ours.added)));
  if (!ours.notes.empty()) write_texts(ours.notes, stored.initNotes(size_of(ours.notes)));
  stored.setRevives(ours.revives);
  stored.setVacate(ours.spread == PlanStep::Spread::Vacate);
  write_texts(ours.drop_state, stored.initDropState(size_of(ours.drop_state)));
  write_texts(ours.writes, stored.initWrites(size_of(ours.writes)));
  stored.setParallelism(ours.parallelism.value_or(0));
  write_numbers(ours.operators, stored.initOperators(size_of(ours.operators)), kSame);
  write_places(ours.places, stored.initPlaces(size_of(ours.places)));
  stored.setAnew(ours.spread == PlanStep::Spread::Anew);
  stored.setOptionsAnew(ours.options_are_read == PlanStep::Read::Anew);
  write_numbers(ours.limits, stored.initLimits(size_of(ours.limits)), [](const auto& rate) { return rate.value_or(-1); });
  write_numbers(ours.paused, stored.initPaused(size_of(ours.paused)), kSame);
  if (ours.checkpoint_interval) stored.setCheckpointIntervalMs(ours.checkpoint_interval->count());
  if (ours.alignment_limit) stored.setAlignmentLimitMs(ours.alignment_limit->count());
}

PlanStep read(schema::PlanStep::Reader stored, const std::string& what = {}) {
  PlanStep step;
  step.bundle = text(stored.getBundle());
  step.options = read_settings<decltype(step.options)>(stored.getOptions());
  step.branches = read_settings<decltype(step.branches)>(stored.getBranches());
  step.cuts = read_cuts(stored.getCuts());
  if (stored.getAutoscale() >= 0) step.autoscale = static_cast<std::uint32_t>(stored.getAutoscale());
  step.shadow = duration(stored.getShadowMs());
  step.probation = duration(stored.getProbationMs());
  step.added = read_texts(stored.getAdded());
  step.notes = read_texts(stored.getNotes());
  step.revives = stored.getRevives();
  step.drop_state = read_texts(stored.getDropState());
  step.writes = read_texts(stored.getWrites());
  if (stored.getParallelism() != 0) step.parallelism = stored.getParallelism();
  step.operators = read_numbers<decltype(step.operators)>(stored.getOperators(), kTasks);
  step.places = read_places(stored.getPlaces());
  step.spread = stored.getAnew() ? PlanStep::Spread::Anew : PlanStep::Spread::AsItIs;
  if (stored.getVacate()) step.spread = PlanStep::Spread::Vacate;
  step.options_are_read = stored.getOptionsAnew() ? PlanStep::Read::Anew : PlanStep::Read::Live;
  step.limits =
      read_numbers<decltype(step.limits)>(stored.getLimits(), [](double rate) { return rate < 0 ? std::nullopt : std::optional(rate); });
  step.paused = read_numbers<decltype(step.paused)>(stored.getPaused(), [](double paused) { return paused != 0; });
  step.checkpoint_interval = duration(stored.getCheckpointIntervalMs());
  step.alignment_limit = duration(stored.getAlignmentLimitMs());
  auto fields = read_fields<ChangeFields>(stored);
  step.public_what = stored.hasFields() ? std::move(fields.public_what) : legacy::without_option_values(what);
  step.author = std::move(fields.author);
  step.details = std::move(fields.details);
  step.backfill = std::move(fields.backfill);
  return legacy::upgraded(std::move(step));
}

void write(const PendingChange& ours, schema::PendingChange::Builder stored) {
  stored.setId(ours.id);
  stored.setWhat(text(ours.what));
  write(ours.step, stored.initStep());
  stored.setAskedMs(ours.asked_ms);
  stored.setAttempt(ours.attempt);
  stored.setToken(text(ours.token));
  write_texts(ours.stages, stored.initStages(size_of(ours.stages)));
}

PendingChange read(schema::PendingChange::Reader stored) {
  return {stored.getId(),
          text(stored.getWhat()),
          read(stored.getStep(), text(stored.getWhat())),
          stored.getAskedMs(),
          stored.getAttempt(),
          text(stored.getToken()),
          read_texts(stored.getStages())};
}

void write(const EndedChange& ours, schema::EndedChange::Builder stored) {
  stored.setId(ours.id);
  stored.setWhat(text(ours.what));
  stored.setAskedMs(ours.asked_ms);
  stored.setEndedMs(ours.ended_ms);
  stored.setUndone(text(ours.undone));
  stored.setPauseMs(ours.pause_ms.value_or(-1));
  stored.setMovedBytes(ours.moved_bytes);
  write_fields(ChangeFields{.author = ours.author,
                            .details = ours.details,
                            .kind = ours.kind,
                            .public_what = ours.public_what,
                            .failure = details_if_any(ours.failure)},
               stored);
  const std::vector<std::string> notes = legacy::with_author(ours.notes, ours.author);
  if (!notes.empty()) write_texts(notes, stored.initNotes(size_of(notes)));
  stored.setToken(text(ours.token));
  write_texts(ours.stages, stored.initStages(size_of(ours.stages)));
}

EndedChange read(schema::EndedChange::Reader stored) {
  const std::int64_t pause = stored.getPauseMs();
  auto fields = read_fields<ChangeFields>(stored);
  if (!stored.hasFields()) {
    fields.kind = legacy::kind_of_description(text(stored.getWhat()));
    fields.public_what = legacy::without_option_values(text(stored.getWhat()));
  }
  return legacy::upgraded(EndedChange{stored.getId(), text(stored.getWhat()), stored.getAskedMs(), stored.getEndedMs(),
                                      text(stored.getUndone()), pause < 0 ? std::nullopt : std::optional(pause), stored.getMovedBytes(),
                                      text(stored.getToken()), read_texts(stored.getStages()), read_texts(stored.getNotes()),
                                      std::move(fields.details), std::move(fields.author), fields.kind, std::move(fields.public_what),
                                      fields.failure ? SharedErrorDetails(*fields.failure) : SharedErrorDetails()});
}

void write(const Probation& ours, schema::Probation::Builder stored) {
  stored.setChange(ours.change);
  stored.setUntilMs(ours.until_ms);
  write(ours.back, stored.initBack());
}

Probation read(schema::Probation::Reader stored) { return {stored.getChange(), stored.getUntilMs(), read(stored.getBack())}; }

/// The message that holds one value.
template <class Schema, class Ours>
std::vector<std::byte> encode_one(const Ours& ours) {
  capnp::MallocMessageBuilder message;
  write(ours, message.initRoot<Schema>());
  return flat_bytes(message);
}

template <class Schema>
auto decode_one(std::span<const std::byte> bytes, const char* what, const auto&... context) {
  return read_value(bytes, what, [&](capnp::MessageReader& message) { return read(message.getRoot<Schema>(), context...); }).or_throw();
}

}  // namespace

std::vector<std::byte> encode(const JobPlan& plan) { return encode_one<schema::JobPlan>(plan); }
std::vector<std::byte> encode(const PlanStep& step) { return encode_one<schema::PlanStep>(step); }
std::vector<std::byte> encode(const PendingChange& change) { return encode_one<schema::PendingChange>(change); }
std::vector<std::byte> encode(const EndedChange& change) { return encode_one<schema::EndedChange>(change); }
std::vector<std::byte> encode(const Probation& probation) { return encode_one<schema::Probation>(probation); }

JobPlan decode_job_plan(std::span<const std::byte> bytes) { return decode_one<schema::JobPlan>(bytes, "a job's plan"); }
PlanStep decode_plan_step(std::span<const std::byte> bytes, const std::string& what) {
  return decode_one<schema::PlanStep>(bytes, "a change of a job's plan", what);
}
PendingChange decode_pending_change(std::span<const std::byte> bytes) {
  return decode_one<schema::PendingChange>(bytes, "a change of a job");
}
EndedChange decode_ended_change(std::span<const std::byte> bytes) { return decode_one<schema::EndedChange>(bytes, "a change of a job"); }
Probation decode_probation(std::span<const std::byte> bytes) { return decode_one<schema::Probation>(bytes, "the probation of an upgrade"); }

}  // namespace weir::wire
