#include <weir/bridge/pipeline_script.hpp>

#include <iostream>

#include <dlfcn.h>

#include <weir/base/operator_warning.hpp>
#include <weir/dataflow/plan_record.hpp>
#include <weir/shell/script_source.hpp>
#include <weir/sql/syntax_text.hpp>

namespace weir::bridge {
namespace {

/// The modules of connectors bind to the runtime's symbols. If that is in a plugin, the host may have loaded it with local symbols.
void expose_runtime() {
  Dl_info own{};
  if (::dladdr(reinterpret_cast<void*>(expose_runtime), &own) != 0) ::dlopen(own.dli_fname, RTLD_LAZY | RTLD_NOLOAD | RTLD_GLOBAL);
}

void require_one_job(const sql::PlannedScript& planned) {
  if (std::ranges::any_of(planned.steps, [](const sql::ScriptStep& step) { return step.change.has_value(); }))
    throw Failure("the SQL of a pipeline cannot change an external catalog; run that statement with 'weir sql' first");
  const std::vector<const sql::ScriptJob*> jobs = planned.jobs();
  if (jobs.size() > 1)
    throw Failure(jobs[1]->location.where() + ": this statement must wait until the earlier ones have finished, but a pipeline is one job");
  if (jobs.empty()) return;
  const sql::ScriptSettings& set = jobs.front()->settings;
  if (set.parallelism || set.checkpoint_interval || !set.checkpoint_directory.empty() || !set.savepoint.empty())
    throw Failure("SET cannot choose the parallelism, the checkpoints or the savepoint of a pipeline; use the options of its job");
}

}  // namespace

/// Every node and every later release must derive the same operators without a stored plan record, so joins run as they are written.
sql::Script PipelineScript::script(const std::string& job) const {
  std::string declarations;
  for (const auto& [name, function] : functions_)
    declarations +=
        "CREATE TEMPORARY SYSTEM FUNCTION " + sql::syntax::quoted_name(name) + " AS " + sql::syntax::quoted_text(name) + " LANGUAGE CPP;\n";
  return {.name = "SQL of " + job,
          .text = declarations + text_,
          .stored_plans = {{0, plan_record::kWritten}},
          .reads_statistics = false,
          .code = std::make_shared<shell::ScriptCode>(functions_)};
}

void PipelineScript::add_to(JobGraph& graph) {
  expose_runtime();
  rows::TableConnectors connectors = shell::table_connectors();
  connectors.by_name["stream"] = streams_;
  const sql::Script whole = script(graph.name);
  if (const auto names = sql::placeholders_of(whole); !names.empty())
    throw Failure("the SQL of a pipeline has no placeholders; build its text from the job's options instead of ${" + names.front() + "}");
  planned_ = shell::plan_with_options(whole, Options(), connectors);
  require_one_job(planned_);
  for (const sql::Notice& notice : planned_.notices) warn(graph.name, notice.message);
  for (const sql::ScriptStep& step : planned_.steps) std::cerr << step.printed;
  if (planned_.jobs().empty()) return;
  const sql::PlannedJob& job = planned_.jobs().front()->planned;
  JobGraph planned = job.graph;
  sql::store_in_checkpoints(planned, job, current_.emplace(whole, Options(), connectors).stored_form(planned_, 0, {}));
  streams_->splice(std::move(planned), job, graph);
}

std::string PipelineScript::encoded() const { return current_ ? sql::encode_stored_script(current_->stored_form(planned_, 0, {})) : ""; }

PlanEffects PipelineScript::effects_on(const std::string& earlier) const {
  return current_ ? current_->compare(planned_, 0, earlier) : PlanEffects{.is_compared = false};
}

}  // namespace weir::bridge
