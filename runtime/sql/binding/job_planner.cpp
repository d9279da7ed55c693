#include <weir/sql/job_planner.hpp>

#include <algorithm>
#include <iterator>
#include <set>

#include <weir/dataflow/premises.hpp>
#include <weir/sql/explain.hpp>
#include <weir/sql/expression_binder.hpp>
#include <weir/sql/hash_join_links.hpp>
#include <weir/sql/insert_binder.hpp>
#include <weir/sql/job_relations.hpp>
#include <weir/sql/join_ordering.hpp>
#include <weir/sql/limit_links.hpp>
#include <weir/sql/mirror_statement.hpp>
#include <weir/sql/paused_views.hpp>
#include <weir/sql/scan.hpp>
#include <weir/sql/shared_sources.hpp>
#include <weir/sql/signature_operator.hpp>
#include <weir/sql/updating_windows.hpp>
#include <weir/sql/user_functions.hpp>

namespace weir::sql {
namespace {

std::vector<DescribedColumn> described_columns(const Relation& relation) {
  std::vector<DescribedColumn> columns;
  for (const Attribute& column : relation.columns()) {
    columns.push_back({column.name, column.type, column.time == TimeKind::Event, column.time == TimeKind::Processing});
  }
  return columns;
}

std::vector<std::string> file_sinks(const Relations& sinks) {
  std::set<std::string> names;
  for (const RelationPtr& relation : sinks) {
    const auto& sink = static_cast<const Sink&>(*relation);
    const std::string& connector = sink.table().table.connected.connector();
    if (!sink.table().is_view && (connector == "filesystem" || connector == "delta" || connector == "iceberg")) names.insert(sink.name());
  }
  return {names.begin(), names.end()};
}

bool has_several_watermarks(const RelationPtr& sink) {
  const auto has_watermark = [](const RelationPtr& relation) {
    const auto* scan = dynamic_cast<const Scan*>(relation.get());
    return scan != nullptr && scan->table().watermark;
  };
  return std::ranges::count_if(inputs_first({sink}), has_watermark) > 1;
}

/// `builder` must have built the sinks.
std::vector<PlannedState> planned_states(const Relations& sinks, GraphBuilder& builder) {
  constexpr std::size_t kLongestText = 400;  // bytes, as in EXPLAIN
  std::vector<PlannedState> states;
  for (const RelationPtr& relation : inputs_first(sinks)) {
    const Description description = relation->describe();
    const auto named = builder.states().find(relation.get());
    for (const StateNote& note : description.states) {
      states.push_back({shortened(description.text, kLongestText), note.grows_by, note.until, relation->location()});
      if (named != builder.states().end() && !named->second.empty()) states.back().node = named->second.back();
      else if (dynamic_cast<const Sink*>(relation.get()) != nullptr) states.back().node = builder.stream_of(*relation).node;
    }
  }
  return states;
}

/// Returns nothing unless joins were ordered by estimates, so that EXPLAIN never is the reason for reading statistics.
EstimatedRows estimated_rows(const Relations& sinks, Estimator& estimator) {
  EstimatedRows rows;
  for (const RelationPtr& relation : estimator.is_used() ? inputs_first(sinks) : Relations()) {
    if (const RowEstimate& estimate = estimator.of(relation); !estimate.is_guess) rows[relation.get()] = estimate.rows;
  }
  return rows;
}

/// As in Flink, the limits count only if mini-batches are enabled explicitly. Batch mode has no intermediate results to save.
MiniBatchSettings mini_batch_settings(const ScriptSettings& settings) {
  constexpr std::size_t kDefaultRows = 1 << 16;
  const auto per_row = settings.given.find("weir.update-per-row");
  if (per_row != settings.given.end() && equal_but_for_case(per_row->second, "true") && !settings.batch)
    return {.is_enabled = false, .limits = MiniBatchLimits{.records = 1}};
  MiniBatchSettings made{.is_enabled = settings.mini_batch.value_or(true) && !settings.batch};
  if (made.is_enabled && settings.mini_batch.has_value() && settings.mini_batch_latency)
    made.limits = {*settings.mini_batch_latency, settings.mini_batch_rows.value_or(kDefaultRows)};
  return made;
}

}  // namespace

struct JobPlanner::Parts {
  rows::TableConnectors connectors;
  LogicalPlan plan = {};
  std::vector<Notice> notices = {};
  std::set<std::string> reported = {};
  StateNames state_names = {};
  MiniBatchSettings mini_batches = {};  // those of the last statement
  bool sets_parallelism = false;        // otherwise Flink would run a single task
  bool reorders_joins = true;
  WholeTransactions whole_transactions = WholeTransactions::Auto;
  std::vector<PlannedMirror> mirrors = {};
  std::map<std::string, std::uint64_t> functions = {};
  std::map<std::string, std::string> raw_layouts = {};
  NamedRelations::StoredViews stored_views = {};
  std::map<std::string, std::string> paused_views = {};  // with their errors

  void record_functions(const Catalog& catalog) {
    if (catalog.user_functions() == nullptr) return;
    functions = catalog.user_functions()->definitions();
    raw_layouts = catalog.user_functions()->raw_layouts();
  }

  void set_whole_transactions(const ScriptSettings& settings) {
    if (const auto whole = settings.given.find("weir.whole-transactions"); whole != settings.given.end()) {
      if (equal_but_for_case(whole->second, "true")) whole_transactions = WholeTransactions::On;
      if (equal_but_for_case(whole->second, "false")) whole_transactions = WholeTransactions::Off;
    }
  }

  void add(const std::shared_ptr<const Sink>& sink, const ScriptSettings& settings) {
    for (const auto& [key, value] : settings.given) {
      if (key.starts_with(premises::kNameSetting)) state_names[key.substr(premises::kNameSetting.size())] = value;
    }
    mini_batches = mini_batch_settings(settings);
    sets_parallelism = sets_parallelism || settings.parallelism.has_value();
    set_whole_transactions(settings);
    const auto reorder = settings.given.find("table.optimizer.join-reorder-enabled");
    reorders_joins = reorders_joins && (reorder == settings.given.end() || !equal_but_for_case(reorder->second, "false"));
    plan.batch_operators = (plan.sinks.empty() || plan.batch_operators) && settings.batch && settings.batch_operators;
    claim(plan.owners, sink, sink->name());
    plan.sinks.push_back(sink);
  }
};

JobPlanner::JobPlanner(rows::TableConnectors connectors) : parts_(std::make_unique<Parts>(Parts{std::move(connectors)})) {}

JobPlanner::~JobPlanner() = default;

std::vector<DescribedColumn> JobPlanner::columns_of(const CatalogEntryPtr& entry, const Catalog& catalog, const ScriptSettings& settings) {
  Owners owners;
  NamedRelations named(parts_->connectors, owners);
  QueryBinder binder(catalog, settings, named, parts_->notices);
  if (entry->kind != CatalogEntry::Kind::Table)
    return at_location(entry->name.location, [&] { return described_columns(*binder.bind_view(entry)); });
  Expressions stored;
  for (const rows::TableColumn& column : describe_table(*entry, binder.session()).columns) {
    stored.push_back(Expression::column(static_cast<std::uint32_t>(stored.size()), column.type, column.name));
  }
  const TableColumns bound = bind_table_columns(*entry, stored, binder.context());
  std::vector<DescribedColumn> columns;
  columns.reserve(bound.values.size());
  for (std::size_t i = 0; i < bound.values.size(); ++i) {
    columns.push_back({entry->table.columns[i].name.text, bound.values[i].type(), bound.time == i, bound.values[i].is_call("PROCTIME")});
  }
  return columns;
}

std::vector<DescribedColumn> JobPlanner::columns_of(const syntax::Query& query, const Catalog& catalog, const ScriptSettings& settings) {
  Owners owners;
  NamedRelations named(parts_->connectors, owners);
  QueryBinder binder(catalog, settings, named, parts_->notices);
  return at_location(query.location, [&] { return described_columns(*binder.bind_query(query)); });
}

void JobPlanner::add_insert(const syntax::Statement& insert, const Catalog& catalog, const ScriptSettings& settings) {
  NamedRelations named(parts_->connectors, parts_->plan.owners);
  QueryBinder binder(catalog, settings, named, parts_->notices);
  parts_->add(at_location(insert.location, [&] { return bind_insert(insert, binder, named); }), settings);
  parts_->record_functions(catalog);
}

void JobPlanner::add_select(const syntax::Query& query, const Catalog& catalog, const ScriptSettings& settings) {
  NamedRelations named(parts_->connectors, parts_->plan.owners);
  QueryBinder binder(catalog, settings, named, parts_->notices);
  parts_->add(
      at_location(query.location, [&] { return bind_printed(binder.bind_query(query), query.location, settings, parts_->connectors); }),
      settings);
  parts_->record_functions(catalog);
}

void JobPlanner::add_printed(const RelationPtr& rows, const ScriptSettings& settings) {
  parts_->add(bind_printed(rows, rows->location(), settings, parts_->connectors), settings);
}

std::vector<DescribedColumn> JobPlanner::add_view(const CatalogEntryPtr& view, const Catalog& catalog, const ScriptSettings& settings) {
  const auto has_its_name = [&](const auto& sink) {
    const auto& written = dynamic_cast<const Sink&>(*sink);
    return written.table().is_view && written.name() == view->name.text;
  };
  if (std::ranges::any_of(parts_->plan.sinks, has_its_name)) {
    throw SqlError(view->name.location, "the job already has a materialized view '" + view->name.text + "'");
  }
  NamedRelations named(parts_->connectors, parts_->plan.owners, &parts_->stored_views);
  QueryBinder binder(catalog, settings, named, parts_->notices);
  const RelationPtr rows = at_location(view->name.location, [&] { return binder.bind_view(view); });
  add_view(view, rows, settings);
  parts_->record_functions(catalog);
  return described_columns(*rows);
}

void JobPlanner::add_view(const CatalogEntryPtr& view, const RelationPtr& rows, const ScriptSettings& settings) {
  parts_->add(bind_materialized_view(view, rows), settings);
}

void JobPlanner::pause_view(const std::string& name, const std::string& failure) { parts_->paused_views[name] = failure; }

void JobPlanner::add_mirror(PlannedMirror mirror, const ScriptSettings& settings) {
  if (parts_->connectors.trial)
    throw SqlError(mirror.location, "a mirror cannot be previewed or run with --rows-to or --shadow, since it would write to its target");
  parts_->set_whole_transactions(settings);
  parts_->notices.insert(parts_->notices.end(), mirror.notices.begin(), mirror.notices.end());
  parts_->mirrors.push_back(std::move(mirror));
}

const rows::TableConnectors& JobPlanner::connectors() const { return parts_->connectors; }

bool JobPlanner::empty() const { return parts_->plan.sinks.empty() && parts_->mirrors.empty(); }

bool JobPlanner::bounded() const {
  if (!parts_->mirrors.empty()) return false;
  return std::ranges::all_of(inputs_first(parts_->plan.sinks),
                             [](const RelationPtr& relation) { return !relation->inputs().empty() || relation->properties().bounded; });
}

PlannedJob JobPlanner::plan(PlanBasis basis) {
  const Location location = parts_->plan.sinks.empty() ? Location() : parts_->plan.sinks.front()->location();
  for (const RelationPtr& sink : parts_->plan.sinks) {
    if (static_cast<const Sink&>(*sink).table().overwrites && !bounded())
      throw SqlError(sink->location(), "INSERT OVERWRITE takes effect when its job ends, but the job has unbounded input; use INSERT INTO");
  }
  const auto relations = std::make_shared<JobRelations>();
  PlannedJob job = at_location(location, [&] {
    JoinOrdering ordering{.stored = basis.stored_plan ? PlanChoices::parse(*basis.stored_plan) : PlanChoices(),
                          .reorders = parts_->reorders_joins,
                          .estimator = Estimator(basis.reads_statistics ? Estimator::Statistics::Read : Estimator::Statistics::Ignore)};
    LogicalPlan plan = parts_->plan;
    plan.batch_operators = plan.batch_operators && ordering.stored.kind == PlanChoices::Kind::Batch;
    plan = optimise(std::move(plan), ordering);
    const HashJoinLinks links = link_hash_joins(plan.sinks);
    SharedSources shared_sources;
    const LimitLinks limits(plan.sinks);
    GraphBuilder builder(links, limits, shared_sources);
    for (const auto& [planned, stored] : parts_->state_names) basis.stored_states.insert(planned);
    builder.set_stored_states(std::move(basis.stored_states));
    for (const auto& [relation, owner] : plan.owners) builder.set_owner(*relation, owner);
    if (std::ranges::any_of(plan.sinks, has_several_watermarks)) builder.set_watermarks_meet();
    builder.set_mini_batches(parts_->mini_batches);
    if (!plan.batch_operators && ordering.stored.allows_chain_splits()) builder.allow_chain_splits();
    builder.set_missing_snapshots(find_missing_snapshots(plan.sinks));
    for (const auto& [scan, reason] : builder.missing_snapshots()) parts_->notices.push_back({scan->location(), reason});
    if (!parts_->sets_parallelism) builder.keep_in_one_task(single_task_relations(plan.sinks));
    for (const RelationPtr& sink : plan.sinks) builder.stream_of(*sink);
    if (builder.has_split_chain()) ordering.made.note_split_chain();
    std::string text = explain(plan.sinks, builder, estimated_rows(plan.sinks, ordering.estimator));
    std::vector<PlannedState> states = planned_states(plan.sinks, builder);
    const std::string record = ordering.made.record();
    *relations = {.sinks = plan.sinks, .streams = builder.streams(), .states = builder.states(), .functions = parts_->functions};
    JobGraph graph = finish_with_signatures(std::move(builder), {parts_->state_names, record, parts_->raw_layouts}, location);
    graph.whole_transactions = parts_->whole_transactions;
    return PlannedJob{std::move(graph),          std::move(text),   record,
                      endless_state(plan.sinks), std::move(states), bounded() ? std::vector<std::string>() : file_sinks(plan.sinks)};
  });
  relations->nodes = job.graph.nodes.size();
  job.relations = relations;
  if (!parts_->paused_views.empty()) relations->paused = pause_views(job, parts_->paused_views);
  for (const PlannedMirror& mirror : parts_->mirrors) append_mirror(job, mirror);
  return job;
}

std::vector<Notice> JobPlanner::take_notices() {
  std::vector<Notice> fresh;
  for (Notice& notice : std::exchange(parts_->notices, {})) {
    if (parts_->reported.insert(notice.text()).second) fresh.push_back(std::move(notice));
  }
  return fresh;
}

}  // namespace weir::sql
