#include <weir/shell/backfill_job.hpp>

#include <algorithm>
#include <fstream>
#include <set>
#include <sstream>

#include <weir/dataflow/backfill_names.hpp>
#include <weir/node/job_outline.hpp>
#include <weir/node/job_owner.hpp>
#include <weir/operators/typed_operator.hpp>
#include <weir/rows/history_check.hpp>
#include <weir/rows/python_message.hpp>
#include <weir/sql/apply.hpp>
#include <weir/sql/backfill_graph.hpp>
#include <weir/sql/backfill_report.hpp>
#include <weir/sql/deep_stack.hpp>

namespace weir::shell {
namespace {

constexpr const char* kBackfillHelp = "set by the cluster for a backfill";
constexpr std::uint32_t kDefaultBackfillRate = 500'000;  // rows per second; a fraction of what one core processes
constexpr const char* kEditedFunctionsNote =
    "the new code of user-defined functions applies only to rows from now on; to recompute earlier results, pass --backfill on";
constexpr const char* kRecomputedFunctionsNote = "the code of user-defined functions changes, so all their calls count as edited";
constexpr const char* kEditedStepsNote =
    "edited Python functions apply only to rows from now on; to run all steps again for earlier rows, pass --backfill on";

using BackfillEntries = std::map<std::string, std::string>;

/// A node learns about a bundle only by the state that its operators declare, so the report is declared as settings.
class BackfillReport final : public ContextOperator {
 public:
  BackfillReport(BackfillEntries entries, std::vector<sql::TableHistory> replays)
      : entries_(std::move(entries)), replays_(std::move(replays)) {}

  bool opens_dry() const override { return true; }
  void process(BatchPtr, std::uint32_t) override {}
  void open(OperatorContext& context) override {
    try {
      for (const sql::TableHistory& replay : replays_) rows::check_history(replay.source, replay.spec, context);
    } catch (const Failure& failure) {
      entries_[backfill::kObstacleReport] = failure.what();
    }
    for (const auto& [name, value] : entries_) context.state().setting(name, value, "");
  }

 private:
  BackfillEntries entries_;
  std::vector<sql::TableHistory> replays_;
};

JobGraph with_backfill_report(JobGraph graph, const BackfillEntries& entries, const sql::BackfillPlan& plan) {
  std::map<NodeId, sql::TableHistory> replays;
  for (const sql::Recomputation* side : {&plan.of_new, &plan.of_old}) {
    for (const auto& [table, history] : side->tables) {
      if (history.source && plan.obstacle.empty()) replays.emplace(history.live, history);
    }
  }
  GraphNode node;
  node.name = backfill::kReportOperator;
  node.make = [entries, tables = map_values(replays)] { return std::make_unique<BackfillReport>(entries, tables); };
  const auto id = static_cast<NodeId>(graph.nodes.size());
  graph.nodes.push_back(node);
  node.name += " sink";
  node.kind = GraphNode::Kind::Sink;
  graph.nodes.push_back(node);
  graph.edges.push_back({.from = id, .to = id + 1, .routing = forward_routing(), .type = graph.edges.front().type});
  return graph;
}

std::string backfill_option(const Options& options, const std::string& name) {
  return options.has(name) ? options.get(name, {.help = kBackfillHelp}) : "";
}

sql::BackfillOptions backfill_options(const BackfillRun& run) {
  return {.change = run.change,
          .parallelism = run.parallelism,
          .rows_per_second = static_cast<double>(run.choices.rate.value_or(kDefaultBackfillRate)),
          .requested = run.choices.requested,
          .retained = run.choices.retained,
          .backend = parse_state_backend(run.backend, "").or_throw()};
}

bool has_python_steps(const sql::ScriptVersion& script) {
  return std::ranges::any_of(script.all(), [](const sql::RelationPtr& relation) { return sql::python_step_of(*relation) != nullptr; });
}

/// Returns the trees of an archive (script_code.hpp) without their paths.
std::set<std::string> code_trees_of(const std::string& archive) {
  std::set<std::string> trees;
  if (archive.empty()) return trees;
  for (rows::MessageReader parts(archive); !parts.at_end();) {
    parts.take();
    trees.emplace(parts.take());
  }
  return trees;
}

/// False if files are only added, only removed, or moved.
bool replaces_code(const ScriptBundle& old, const ScriptBundle& edited) {
  if (old.python != edited.python) return true;
  const std::set<std::string> before = code_trees_of(old.files);
  const std::set<std::string> after = code_trees_of(edited.files);
  return !std::ranges::includes(before, after) && !std::ranges::includes(after, before);
}

sql::StateOutlines state_outlines_of(const sql::PlannedJob& job) { return outline_of(Plan::make(job.graph, {})).operators; }

}  // namespace

ScriptBundle read_owned_bundle(const std::string& file) {
  std::ostringstream bytes;
  outside_confinement([&] { return (bytes << std::ifstream(file, std::ios::binary).rdbuf()).good(); });
  auto bundle = script_bundle_of(bytes.str());
  if (!bundle || owner_of_bundle(bytes.str()) != (confinement() != nullptr ? confinement()->owner : ""))
    throw Failure("cannot read the script's bundle " + file);
  return *std::move(bundle);
}

JobGraph graph_with_backfill(const ScriptBundle& bundle, const sql::ScriptJob& job, const Options& options, const BundlePlanner& plan) {
  JobGraph graph = sql::graph_with_deliveries(job.planned, backfill::from_list(backfill_option(options, backfill::kSinksOption)));
  if (!bundle.backfill) return graph;
  const sql::BackfillOptions chosen = backfill_options(*bundle.backfill);
  const std::vector<std::string>& accepted = bundle.backfill->choices.accepted;
  const Options edited_options(bundle.backfill->options);
  const ScriptBundle edited_bundle = read_owned_bundle(bundle.backfill->bundle);
  const sql::PlannedScript edited_script = plan(edited_bundle, edited_options);
  const sql::ScriptJob& edited = *edited_script.jobs().at(edited_bundle.number);
  if (job.settings.batch || edited.settings.batch)
    return with_backfill_report(graph, {{backfill::kObstacleReport, "the job runs in batch mode"}}, {});
  sql::run_on_deep_stack([&] {
    const sql::ScriptVersion old(job.planned, state_outlines_of(job.planned));
    const bool changes_python = bundle.python != edited_bundle.python && has_python_steps(old);
    const bool changes_functions = old.has_user_functions() && replaces_code(bundle, edited_bundle);
    const sql::ScriptVersion now(edited.planned, state_outlines_of(edited.planned),
                                 {.old = &old,
                                  .accepted = {accepted.begin(), accepted.end()},
                                  .changes_python = changes_python && chosen.requested,
                                  .changes_functions = changes_functions && chosen.requested});
    sql::BackfillPlan planned = sql::plan_backfill(old, now, chosen);
    if (planned.is_needed() && planned.obstacle.empty() && !now.other_accepted().empty())
      planned.obstacle = "the upgrade accepts state as it is";
    if (changes_functions) planned.code_notes.emplace_back(chosen.requested ? kRecomputedFunctionsNote : kEditedFunctionsNote);
    if (changes_python && !chosen.requested) planned.code_notes.emplace_back(kEditedStepsNote);
    if (chosen.change == 0) graph = with_backfill_report(std::move(graph), sql::backfill_report(old, now, planned), planned);
    else if (planned.is_needed() && planned.obstacle.empty())
      graph = sql::graph_during_backfill(std::move(graph), old, now, planned, chosen);
    else throw PermanentFailure("the job has changed since the backfill was planned; request the upgrade again");
  });
  return graph;
}

}  // namespace weir::shell
