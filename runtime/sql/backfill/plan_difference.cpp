#include <weir/sql/plan_difference.hpp>

#include <weir/dataflow/own_readers.hpp>
#include <weir/dataflow/plan_record.hpp>
#include <weir/dataflow/premises.hpp>
#include <weir/sql/option_fingerprints.hpp>
#include <weir/sql/paused_views.hpp>
#include <weir/sql/repeatability.hpp>
#include <weir/sql/suspended_view.hpp>
#include <weir/sql/table_dataset.hpp>

namespace weir::sql {
namespace {

bool restores_unchanged(const StateOutline& before, const StateOutline& now) {
  std::map<std::string, std::string> tables = now.tables;
  std::erase_if(tables,
                [&](const auto& table) { return now.optional_tables.contains(table.first) && !before.tables.contains(table.first); });
  return before.tables == tables && before.labels == now.labels && std::ranges::all_of(now.settings, [&](const auto& setting) {
           const auto& [name, value] = setting;
           const bool is_compared = name != premises::kAggregates && name != premises::kTakenBackBy && name != plan_record::kSetting;
           return !is_compared || !before.settings.contains(name) || before.settings.at(name).value == value.value;
         });
}

/// True for a sink whose earlier rows remain, whatever the query becomes.
bool is_append_log(const Sink& sink, const Sink* old) {
  const bool appends = sink.input().properties().append_only() && (old == nullptr || old->input().properties().append_only());
  return !sink.table().is_view && ((appends && !is_keyed_sink(sink)) || sink.table().writing.takes_any);
}

}  // namespace

bool reads_any_of(const Relation& relation, const RelationSet& set) {
  return any_upstream(relation, [&](const Relation& below) { return set.contains(&below); });
}

bool has_same_options(const Sink& a, const Sink& b) {
  return a.table().table.connected.spec().options.all() == b.table().table.connected.spec().options.all();
}

bool writes_same_table(const Sink& a, const Sink& b) {
  if (a.table().is_view || b.table().is_view) return a.table().is_view == b.table().is_view && a.name() == b.name();
  const std::string& connector = a.table().table.connected.connector();
  if (a.name() != b.name()) return connector != "print" && has_same_options(a, b);
  return connector == b.table().table.connected.connector() &&
         locators_of(a.table().table.connected.spec().options) == locators_of(b.table().table.connected.spec().options);
}

const Relation* old_leaf_of(const Relation& leaf, const ScriptVersion& version, const ScriptVersion& old) {
  const std::vector<NodeId> states = version.states(leaf);  // none for a table that a server looks up
  const Relation* found = states.empty() ? nullptr : old.owner_of(version.name_in(old, states.front()));
  return found != nullptr && found->inputs().empty() ? found : nullptr;
}

PlanDifference::PlanDifference(const ScriptVersion& old, const ScriptVersion& now, const std::vector<std::string>& incomplete)
    : old_(old), now_(now) {
  for (const RelationPtr& relation : now_.all()) {
    if (!keeps_state(*relation)) changed_.insert(relation.get());
  }
  find_incomplete(incomplete);
}

bool PlanDifference::keeps_state(const Relation& relation) const {
  if (suspended_layout(relation) != nullptr) return true;
  const RelationFingerprint& wanted = now_.fingerprint(relation);
  const auto* scan = dynamic_cast<const Scan*>(&relation);
  return std::ranges::all_of(now_.states(relation), [&](NodeId node) {
    const Relation* stored = old_.owner_of(now_.name_in(old_, node));
    if (stored == nullptr) return false;
    if (const auto* read = dynamic_cast<const Scan*>(stored); read != nullptr && scan != nullptr && node == now_.states(relation).front())
      return option_fingerprints(read->table().table.connected.spec()) == option_fingerprints(scan->table().table.connected.spec());
    const RelationFingerprint& before = old_.fingerprint(*stored);
    const auto is_stored = [&](Fingerprint column) { return std::ranges::count(before.columns, column) > 0; };
    return before.rows() == wanted.rows() && (scan != nullptr || std::ranges::all_of(wanted.columns, is_stored)) &&
           restores_unchanged(old_.outline(*old_.node_named(now_.name_in(old_, node))), now_.outline(node));
  });
}

/// Only views and sinks are marked. Wrong state makes all its results incomplete, so state with one complete result is correct.
void PlanDifference::find_incomplete(const std::vector<std::string>& names) {
  RelationSet correct;
  for (const Sink* sink : old_.sinks()) {
    if (std::ranges::count(names, old_.name(*sink)) > 0) continue;
    for (const RelationPtr& below : upstream_of(*sink)) correct.insert(below.get());
  }
  for (const RelationPtr& relation : old_.all()) {
    const std::vector<NodeId> states = old_.states(*relation);
    const bool is_only_source = dynamic_cast<const Scan*>(relation.get()) != nullptr && states.size() == 1;
    if (correct.contains(relation.get()) || states.empty() || is_only_source) continue;
    incomplete_.insert(relation.get());
    if (const Relation* successor = now_.owner_of(old_.name(states.back()))) incomplete_.insert(successor);
  }
  for (const Sink* sink : now_.sinks()) {
    const Sink* before = old_sink_of(*sink);
    if (before != nullptr && !correct.contains(before) && !is_append_log(*sink, before)) incomplete_.insert(sink);
    if (suspended_layout(*sink) != nullptr) incomplete_.erase(sink);  // it is computed again when it resumes
  }
}

/// Of several statements that write the table, one with the same query is preferred.
const Sink* PlanDifference::old_sink_of(const Sink& sink) const {
  const Sink* found = nullptr;
  for (const Sink* other : old_.sinks()) {
    if (writes_same_table(sink, *other) && (found == nullptr || old_.fingerprint(*other).base == now_.fingerprint(sink).base))
      found = other;
  }
  return found;
}

std::map<const Relation*, const Relation*> PlanDifference::rejoining_readers(const RelationSet& rebuilt) const {
  std::map<const Relation*, const Relation*> readers;
  if (!old_.has_own_readers()) return readers;
  for (const RelationPtr& relation : now_.all()) {
    if (relation->inputs().empty() || now_.states(*relation).empty() || rebuilt.contains(relation.get())) continue;
    const Relation* stored = old_.owner_of(now_.name(now_.states(*relation).back()));
    if (stored == nullptr) continue;
    for (const auto& [node, own] : sources_below(stored->shared_from_this(), old_.job())) {
      const std::optional<NodeId> shared = now_.node_named(shared_reader_name(old_.name(node)));
      if (!is_own_reader(old_.name(node)) || now_.node_named(old_.name(node)) || !shared) continue;
      if (const Relation* live = old_.owner_of(now_.name_in(old_, *shared)); live != own) readers.emplace(own, live);
    }
  }
  return readers;
}

bool PlanDifference::is_new_table(const Relation& relation) const {
  return relation.inputs().empty() && old_leaf_of(relation, now_, old_) == nullptr;
}

bool PlanDifference::reads_only_new_tables(const Sink& sink) const {
  return !any_upstream(sink, [&](const Relation& below) { return below.inputs().empty() && !is_new_table(below); });
}

std::vector<PlanOutput> PlanDifference::outputs(const RelationSet& rebuilt, const RelationSet& computed) const {
  using enum PlanOutput::Action;
  const auto action_of = [&](const Sink& sink, const Sink* before) {
    if (suspended_layout(sink) != nullptr) return Kept;
    if (before != nullptr && old_.fingerprint(*before).base == now_.fingerprint(sink).base && !reads_any_of(sink, rebuilt)) return Kept;
    const bool is_log = is_append_log(sink, before);
    if ((before == nullptr || is_log) && reads_only_new_tables(sink) && !reads_any_of(sink, computed)) return Starts;
    if (sink.table().is_view) return View;
    if (!is_log) return Difference;
    return before == nullptr && !sink.table().writing.takes_any ? History : Continues;
  };
  return mapped(now_.sinks(), [&](const Sink* sink) {
    const Sink* before = old_sink_of(*sink);
    return PlanOutput{sink, before, action_of(*sink, before)};
  });
}

}  // namespace weir::sql
