#include <weir/shell/script_report.hpp>

#include <algorithm>
#include <new>
#include <set>
#include <utility>

#include <weir/base/exception_text.hpp>
#include <weir/node/api_json.hpp>
#include <weir/node/job_view.hpp>
#include <weir/shell/cluster_catalog.hpp>
#include <weir/shell/script_source.hpp>
#include <weir/sql/definition_plan.hpp>

namespace weir::api {
WEIR_API_TYPE(sql::DefinitionPlan)
}

namespace weir::shell {
namespace {

std::uint32_t code_points(std::string_view text) {
  return static_cast<std::uint32_t>(std::ranges::count_if(text, [](char c) { return (static_cast<unsigned char>(c) & 0xC0) != 0x80; }));
}

std::optional<std::uint32_t> vertex_with(const Plan& plan, NodeId node) {
  for (std::uint32_t vertex = 0; vertex < plan.vertices.size(); ++vertex) {
    if (std::ranges::count(plan.vertices[vertex].nodes, node) > 0) return vertex;
  }
  return std::nullopt;
}

/// Only administrators define functions. Code that is already stored is stored again, which verifies that it exists.
std::string store_code_file(const std::string& path) {
  const std::string id = store_code_on_parent_node(ScriptCode(code_of_parent_node).read(path));
  const std::filesystem::path name = (std::filesystem::path(path) / "").parent_path().filename();
  return std::string(kStoredCodeScheme) + id + "/" + name.string();
}

/// The job's own views come first, so they hide the objects of the same names.
std::vector<CatalogObject> objects_with_views(const std::string& own_views) {
  std::vector<CatalogObject> objects = parse_links(own_views).or_throw().defines;
  std::set<std::string> keys;
  for (CatalogObject& view : objects) {
    view.kind = CatalogObject::Kind::MaterializedView;
    view.job = 0;
    keys.insert(view.key());
  }
  for (CatalogObject& object : objects_of_parent_node()) {
    if (!keys.contains(object.key())) objects.push_back(std::move(object));
  }
  return objects;
}

class ScriptReporter {
 public:
  ScriptReporter(const api::ScriptRequest& request, ScriptUse use)
      : request_(request), use_(use), script_{script_file(request), request.script, request.time_zone.value()}, text_("", request.script) {}

  /// The one catch site.
  ScriptReport run(const rows::TableConnectors& connectors) && {
    std::vector<api::ScriptMessage>& errors = report_.info.errors;
    try {
      if (use_ == ScriptUse::Mask) return {{.printed = masked_text()}};
      const auto code = std::make_shared<ScriptCode>(code_of_parent_node);
      script_.code = code;
      script_.stored_objects = [views = take_option(kOwnViewsOption)] { return objects_with_views(views); };
      script_.continues = [this](const sql::ScriptSettings&) { return request_.continues.value_or(false); };
      if (use_ == ScriptUse::Define) {
        const sql::DefinitionOptions options{store_code_file, take_option(kDialectOption), !take_option(kReplacesOption).empty()};
        return {{.printed = api::to_json(sql::plan_definition(script_, connectors, options))}};
      }
      find_placeholders();
      if (errors.empty()) add(plan_with_options(script_, Options(request_.options), connectors));
      if (use_ == ScriptUse::Pack) report_.files = code->archive();
      if (errors.empty()) run_ddl();
    } catch (const sql::ScriptErrors& refused) {
      for (const sql::ScriptErrors::Entry& error : refused.entries())
        errors.emplace_back(located(error.message, error.begin, error.end)).details = details_if_any(error.details);
    } catch (const std::bad_alloc&) {
      errors.push_back({"planning the script exceeded the memory limit of 1 GiB"});
    } catch (...) {
      const Error error = current_exception_error();
      errors.push_back({.message = error.message, .details = details_if_any(error.details)});
    }
    if (!errors.empty()) report_.info.jobs.clear();
    if (!errors.empty()) report_.graphs.clear();
    return std::move(report_);
  }

 private:
  std::string take_option(const char* name) {
    const auto taken = request_.options.extract(name);
    return taken ? taken.mapped() : "";
  }

  /// `end` is 0 for a message without a location.
  api::ScriptMessage located(std::string message, std::size_t begin, std::size_t end) const {
    const std::string_view all = text_.text();
    if (end == 0 || begin > all.size()) return {std::move(message)};
    const std::size_t line = text_.line_of(static_cast<std::uint32_t>(begin));
    const std::size_t line_begin = text_.begin_of_line(line);
    return {std::move(message), static_cast<std::uint32_t>(line + 1), code_points(all.substr(line_begin, begin - line_begin)) + 1,
            code_points(all.substr(begin, std::max(begin, end) - begin))};
  }
  api::ScriptMessage located(std::string message, const sql::Location& location) const {
    return located(std::move(message), location.begin, sql::is_in_stored_text(location) ? 0 : location.end);
  }

  std::string masked_text() {
    sql::tokens_of(text_, [](const std::string& name) { return name; });
    return text_.shown();
  }

  void find_placeholders() {
    report_.info.placeholders = sql::placeholders_of(script_);
    for (const std::string& name : report_.info.placeholders) {
      if (request_.options.contains(name) || report_.info.errors.size() == kMostMissing) continue;
      const std::string written = "${" + name + "}";
      const std::size_t at = script_.text.find(written);
      report_.info.errors.push_back(located(written + " has no value; pass it as an option", at, at + written.size()));
    }
  }

  void add(const sql::PlannedScript& planned) {
    api::ScriptInfo& info = report_.info;
    report_.catalogs = planned.catalogs;
    report_.stored = planned.stored_text() + "\n";
    for (const sql::ScriptJob* job : planned.jobs()) report_.stored += planned.links_text(*job) + "\n";
    for (const sql::Notice& notice : planned.notices) info.notices.push_back(located(notice.message, notice.location));
    for (const sql::syntax::Name& key : planned.secrets) {
      if (use_ != ScriptUse::Preview)
        (use_ == ScriptUse::Pack ? info.errors : info.notices).push_back(located(kNoStoredSecrets, key.location));
    }
    for (const sql::ScriptStep& step : planned.steps) {
      info.printed += step.printed;
      if (step.change) add(*step.change, planned);
      if (step.job) add(*step.job, job_name(planned, info.jobs.size(), request_.name.value()));
    }
    if (info.jobs.empty() && use_ != ScriptUse::Check && !accepts_ddl())
      info.errors.push_back({"the script has no INSERT and no SELECT, so there is no job"});
  }

  bool accepts_ddl() const { return use_ == ScriptUse::Pack && request_.ddl.value_or("refuse") != "refuse"; }
  bool runs_ddl() const { return use_ == ScriptUse::Pack && request_.ddl == "run"; }

  /// A bundle may be used any number of times, or only for a dry run. So its DDL runs when it is made, and only on request.
  void add(const sql::CatalogStep& change, const sql::PlannedScript& planned) {
    api::ScriptInfo& info = report_.info;
    const auto note = [&](const char* text) {
      (use_ == ScriptUse::Pack ? info.errors : info.notices).push_back({change.description + text});
    };
    if (use_ == ScriptUse::Preview) {
      note(" does not run in a preview");
    } else if (follows_job(planned)) {
      note(
          " must wait for an earlier job, but the HTTP API changes catalogs only before the first; split the script, or use 'weir submit'");
    } else if (use_ == ScriptUse::Pack && !accepts_ddl()) {
      note(R"( changes an external catalog; add "ddl": "run" to the request, or "ddl": "plan" for a dry run)");
    }
    if (runs_ddl()) changes_.push_back(change);
    else list(change);
  }

  /// Whether one of the jobs so far will run. A script that continues from state runs only its last job.
  bool follows_job(const sql::PlannedScript& planned) const {
    if (report_.info.jobs.empty()) return false;
    const bool continues = request_.continues.value_or(false) || !planned.jobs().back()->settings.savepoint.empty();
    return !continues || report_.info.jobs.size() == planned.jobs().size();
  }

  std::string& list(const sql::CatalogStep& change) {
    if (!report_.info.ddl) report_.info.ddl.emplace();
    return report_.info.ddl->emplace_back(change.description);
  }

  void run_ddl() {
    for (const sql::CatalogStep& change : changes_) {
      std::string& listed = list(change) += ": failed";  // remains if the change throws
      change.apply();
      listed = change.description;
    }
  }

  void add(const sql::ScriptJob& job, const std::string& name) {
    JobGraph& graph = report_.graphs.emplace_back(job.planned.graph);
    graph.name = name;
    api::ScriptJobInfo& info = report_.info.jobs.emplace_back(api::ScriptJobInfo{.name = name, .explain = job.planned.text});
    if (use_ == ScriptUse::Preview) return;
    add_plan(info, job, graph);
    if (!job.planned.endless_state.empty()) info.endless_state = job.planned.endless_state;
    info.parallelism = job.settings.parallelism;
    if (job.bounded) info.bounded = true;
    info.checkpoint_interval_ms = checkpoint_interval_ms(job.settings);
    if (!job.settings.savepoint.empty()) info.savepoint = local_path(job.settings.savepoint, "from_savepoint");
  }

  void add_plan(api::ScriptJobInfo& info, const sql::ScriptJob& job, const JobGraph& graph) {
    const std::uint32_t wanted = request_.parallelism.value_or(job.settings.parallelism.value_or(1));
    const std::uint32_t parallelism = std::min(wanted, kMostShownParallelism);
    if (parallelism < wanted) report_.info.notices.push_back({"the plan is shown at parallelism " + std::to_string(parallelism)});
    const Plan plan = Plan::make(graph, {parallelism, std::max<std::uint32_t>(parallelism, kDefaultKeyGroups)});
    LiveJob live;
    live.shape = JobShape::of(plan);
    info.plan = plan_info(&live);
    for (const sql::PlannedState& state : job.planned.states) {
      api::ScriptStateInfo& shown = info.states.emplace_back(api::ScriptStateInfo{state.step, state.grows_by});
      if (!state.until.empty()) shown.until = state.until;
      if (state.node) shown.vertex = vertex_with(plan, *state.node);
      shown.line = located("", state.location).line;
    }
  }

  static constexpr std::size_t kMostMissing = 10;  // as many errors as the planner reports

  api::ScriptRequest request_;
  ScriptUse use_;
  sql::Script script_;
  sql::ScriptText text_;  // for line numbers
  ScriptReport report_;
  std::vector<sql::CatalogStep> changes_;  // to run once the whole script is known to be valid
};

}  // namespace

ScriptReport report_script(const api::ScriptRequest& request, ScriptUse use, const rows::TableConnectors& connectors) {
  return ScriptReporter(request, use).run(connectors);
}

}  // namespace weir::shell
