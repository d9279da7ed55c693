#include <weir/shell/script_comparison.hpp>

#include <weir/node/job_outline.hpp>
#include <weir/shell/script_source.hpp>
#include <weir/sql/deep_stack.hpp>
#include <weir/sql/edit_effects.hpp>

namespace weir::shell {

CurrentScript::CurrentScript(const sql::Script& script, const Options& options, rows::TableConnectors connectors,
                             std::string stored_objects)
    : redacted_(sql::redact_script(script, placeholders_from(options))), code_(script.code), connectors_(std::move(connectors)) {
  redacted_.script.stored = std::move(stored_objects);
}

sql::StoredScript CurrentScript::stored_form(const sql::PlannedScript& planned, std::size_t number,
                                             std::vector<std::string> incomplete) const {
  sql::StoredScript made = redacted_.script;
  made.number = number;
  made.catalogs = planned.catalogs;
  made.plan_record = planned.jobs()[number]->planned.record;
  made.incomplete = std::move(incomplete);
  return made;
}

sql::PlannedScript CurrentScript::plan_stored(const sql::StoredScript& stored) const {
  sql::Script script{.name = "the stored script",
                     .text = stored.text,
                     .time_zone = stored.time_zone,
                     .stored_states = stored.stored_states,
                     .stored_plans = {{stored.number, stored.plan_record}},
                     .reads_statistics = false,
                     .reads_catalogs = false,
                     .code = code_};
  script.stored_catalogs = [&](const sql::ScriptSettings&) { return stored.catalogs; };
  if (!stored.stored.empty()) script.stored_objects = [links = stored.stored] { return parse_links(links).or_throw().defines; };
  const auto value_of = [&](const std::string& name) -> std::string {
    if (stored.parameters.contains(name)) return stored.parameters.at(name);
    return redacted_.secrets.contains(name) ? redacted_.secrets.at(name) : "redacted";
  };
  sql::PlannedScript planned = sql::plan_script(script, value_of, connectors_);
  if (stored.number >= planned.jobs().size()) throw Failure("it has fewer jobs than it had");
  return planned;
}

PlanEffects CurrentScript::compare(const sql::PlannedScript& planned, std::size_t number, const std::string& encoded) const {
  if (encoded.empty()) return {.is_compared = false};
  const sql::StoredScript stored = sql::decode_stored_script(encoded);
  PlanEffects found{.incomplete = stored.incomplete};
  for (const std::string& name : stored.incomplete) found.effects.push_back({note_on_incomplete(name)});
  if (stored == stored_form(planned, number, stored.incomplete)) return found;
  std::string reason;
  try {
    const sql::PlannedScript earlier = plan_stored(stored);
    const sql::PlannedJob& before = earlier.jobs()[stored.number]->planned;
    const sql::PlannedJob& after = planned.jobs()[number]->planned;
    sql::run_on_deep_stack([&] {
      const sql::ScriptVersion old(before, state_outlines_of(before));
      const sql::ScriptVersion now(after, state_outlines_of(after));
      found = sql::effects_of_edit(sql::PlanDifference(old, now, stored.incomplete));
    });
    std::erase_if(found.effects, [](const PlanEffect& one) { return one.note.is(note_code::kKept); });
    return found;
  } catch (const sql::ScriptErrors& errors) {
    reason = errors.entries().front().message;
  } catch (const Failure& failure) {
    reason = failure.what();
  }
  found.is_compared = false;
  found.effects.push_back(
      {{note_code::kUnknown, "",
        "no earlier result is recomputed, and some edits may go unnoticed, because the stored script cannot be planned: " + reason}});
  return found;
}

sql::StateOutlines state_outlines_of(const sql::PlannedJob& job) { return outline_of(Plan::make(job.graph, {})).operators; }

}  // namespace weir::shell
