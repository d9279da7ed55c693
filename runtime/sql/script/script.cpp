#include <weir/sql/script.hpp>

#include <algorithm>
#include <set>
#include <utility>

#include <weir/base/error_details.hpp>
#include <weir/base/text.hpp>
#include <weir/sql/catalog_editor.hpp>
#include <weir/sql/deep_stack.hpp>
#include <weir/sql/external_ddl.hpp>
#include <weir/sql/listings.hpp>
#include <weir/sql/mirror_statement.hpp>
#include <weir/sql/parser.hpp>
#include <weir/sql/query_expansion.hpp>
#include <weir/sql/script_diagnosis.hpp>
#include <weir/sql/stand_in.hpp>
#include <weir/sql/stored_view.hpp>
#include <weir/sql/table_dataset.hpp>
#include <weir/sql/table_locations.hpp>
#include <weir/sql/user_functions.hpp>
#include <weir/sql/view_source.hpp>
#include <weir/state/storage_location.hpp>

namespace weir::sql {
namespace {

using StatementKind = syntax::Statement::Kind;

std::string lines_of_errors(const std::vector<SqlError>& errors) {
  return weir::joined(mapped(errors, [&](const SqlError& error) { return message_with_hint({error.what(), error.details()}); }), "\n");
}

/// Returns the INSERT that fills the table of CREATE TABLE ... AS. Columns are matched by name.
syntax::Statement insert_of_create(const syntax::Statement& create, const std::vector<DescribedColumn>& results) {
  syntax::Statement insert{.kind = StatementKind::Insert, .location = create.location, .name = create.name, .query = create.query};
  for (const DescribedColumn& result : results) insert.columns.push_back({result.name, location_of(create.name)});
  return insert;
}

Notice notice_of_ignored(const syntax::Name& statement) {
  if (statement.text.ends_with(" JAR")) return {statement.location, statement.text + " is ignored, because its path is not in quotes"};
  if (statement.text != "SHOW JOBS" && statement.text != "STOP JOB")
    return {statement.location, statement.text + " applies only to a JVM, and is ignored"};
  return {statement.location,
          statement.text + " refers to a Flink cluster, and is ignored; use 'weir jobs' and 'weir stop' for Weir's jobs"};
}

enum class Reporting : std::uint8_t { FirstErrors, AllErrors };

/// Processes the statements of a script in order, tracks the catalog and the settings, and groups the statements into jobs.
class ScriptPlanner {
 public:
  ScriptPlanner(const Script& script, const rows::TableConnectors& connectors, PlannedScript& planned, const Options* options)
      : script_(script),
        connectors_(with_stand_in_connector(planned.stored ? with_view_connector(connectors, *planned.stored) : connectors)),
        planned_(planned),
        options_(options),
        editor_(options),
        job_(std::make_unique<JobPlanner>(connectors_)) {
    settings_.time_zone = script.time_zone;
    if (planned.stored) editor_.catalog().attach(*planned.stored);
    editor_.catalog().attach(functions_);
  }

  /// Returns the errors, including those of the parser.
  std::vector<SqlError> run(const ParsedScript& parsed, Reporting reporting) && {
    reporting_ = reporting;
    restore_catalogs(parsed.statements);
    for (const SqlError& error : parsed.errors) diagnosis_.report(error);
    for (const syntax::Statement& statement : parsed.invalid_definitions) diagnosis_.skip(statement);
    for (const syntax::Statement& statement : parsed.statements) {
      if (reporting == Reporting::FirstErrors && diagnosis_.errors().size() >= kMostErrors) break;
      if (statement.location.begin < script_.replayed_bytes) replay(statement);
      else attempt(statement);
    }
    diagnosis_.attempt([&] { end_job(); });
    planned_.catalogs = editor_.snapshot().text();
    return diagnosis_.errors();
  }

 private:
  void attempt(const syntax::Statement& statement) {
    diagnosis_.attempt(statement, [&] { carry_out(statement); });
    take_notices(*job_);
  }

  /// A definition may refer to something that a later statement has dropped from an external catalog. It is then left out.
  void replay(const syntax::Statement& statement) {
    try {
      if (!is_external_ddl(statement, catalog())) carry_out(statement);
    } catch (const SqlError& error) {
      if (statement.kind != StatementKind::Use) return note({statement.location, "this definition no longer applies: " + error.message()});
      if (statement.name.size() <= 2)
        editor_.catalog().use(
            {statement.name.size() == 2 ? statement.name[0].text : catalog().current().catalog, statement.name.back().text});
    }
  }

  /// The script's settings may say where its snapshot is stored, so a second planner applies them in advance.
  void restore_catalogs(const std::vector<syntax::Statement>& statements) {
    if (script_.reads_catalogs && connectors_.load) editor_.snapshot().allow_reading();
    if (std::ranges::count(statements, StatementKind::CreateCatalog, &syntax::Statement::kind) == 0) return;
    PlannedScript unused;
    ScriptPlanner ahead(script_, connectors_, unused, nullptr);
    ScriptSettings last;
    for (const syntax::Statement& statement : statements) {
      if (statement.kind == StatementKind::Set || statement.kind == StatementKind::Reset) ahead.attempt(statement);
      else last = ahead.settings_;
    }
    if (script_.stored_catalogs) editor_.snapshot().restore(script_.stored_catalogs(last));
    if (!last.savepoint.empty() || (script_.continues && script_.continues(last))) editor_.snapshot().assume_continuation();
  }

  void carry_out(const syntax::Statement& statement) {
    if (statement.is_mirror()) return add_to_job(statement);
    switch (statement.kind) {
      case StatementKind::Select:
      case StatementKind::Insert:
      case StatementKind::StatementSet: return add_to_job(statement);
      case StatementKind::ExecuteView: return execute_view(statement);
      case StatementKind::Explain: return explain(statement.statements[0]);
      case StatementKind::Set: return set(statement);
      case StatementKind::Reset: return reset(statement.argument.text);
      case StatementKind::Show:
      case StatementKind::Describe: return show(statement);
      case StatementKind::AddJar: return functions_.add_jar(statement.argument.text);
      case StatementKind::RemoveJar: return functions_.remove_jar(statement.argument.text);
      case StatementKind::Ignored: return note(notice_of_ignored(statement.argument));
      default: return define(statement);
    }
  }

  void define(const syntax::Statement& statement) {
    const bool fills = statement.kind == StatementKind::CreateTable && statement.query;
    const CatalogEntryPtr made =
        is_external_ddl(statement, catalog()) ? change_catalog(statement) : editor_.apply(statement, *job_, settings_);
    if (made && made->kind == CatalogEntry::Kind::MaterializedView) keep(made, statement.location);
    if (!made || !fills) return;
    attempt(insert_of_create(statement, job_->columns_of(*statement.query, catalog(), settings_)));
  }

  PlannedDdl plan_ddl(const syntax::Statement& statement, Catalog& changed) {
    return plan_external_ddl(statement, changed, [&](const syntax::Query& query) {
      check_expansion(query, catalog());
      return job_->columns_of(query, catalog(), settings_);
    });
  }

  /// The change runs before the job that is being assembled, unless that job uses a table that it changes. Returns a created table.
  CatalogEntryPtr change_catalog(const syntax::Statement& statement) {
    const PlannedDdl ddl = plan_ddl(statement, editor_.catalog());
    for (const Notice& notice : ddl.notices) note(notice);
    Stores changed;
    for (const CatalogEntryPtr& table : ddl.changed) add_store(changed, *table);
    if (overlap(changed, read_) || overlap(changed, written_)) {
      if (!job_->bounded())
        throw SqlError(statement.location, "an earlier statement uses the table and never ends; move this statement before it");
      end_job();
    }
    if (ddl.step) planned_.steps.push_back({.change = ddl.step});
    return ddl.created;
  }

  /// A materialized view lives only as long as its job, so a view over bounded input is not materialized.
  void keep(const CatalogEntryPtr& view, const Location& location) {
    JobPlanner alone(connectors_);
    alone.add_view(view, catalog(), settings_);
    if (alone.bounded())
      return note({location, "the view's input is bounded, so the view is not materialized; each statement that reads it computes it"});
    Stores read;
    for (const CatalogEntryPtr& table : check_expansion(*view->query, catalog())) add_store(read, *table);
    if (overlap(read, written_) && job_->bounded()) end_job();
    if (job_->empty()) job_location_ = location;
    job_->add_view(view, catalog(), settings_);
    for (const CatalogEntryPtr& table : check_expansion(*view->query, catalog())) add_dataset(*table);
    if (planned_.stored) {
      const auto columns = catalog_columns(alone.columns_of(view, catalog(), settings_));
      views_.push_back({.kind = CatalogObject::Kind::MaterializedView, .name = view->name.text, .columns = columns});
    }
    read_.merge(read);
    job_settings_ = settings_;
  }

  void execute_view(const syntax::Statement& statement) {
    if (job_->empty()) job_location_ = statement.location;
    AddedView added = add_stored_view(statement.name.front(), catalog(), *job_);
    for (const CatalogEntryPtr& table : added.tables) add_dataset(*table);
    views_.push_back(std::move(added.object));
    job_settings_ = settings_;
  }

  void set(const syntax::Statement& statement) {
    if (statement.table.options.empty()) return print(list_settings(settings_));
    const syntax::Option& option = statement.table.options[0];
    if (const auto notice = apply_setting(settings_, option)) note(*notice);
    std::erase_if(applied_, [&](const syntax::Option& old) { return old.key.text == option.key.text; });
    applied_.push_back(option);
  }

  void reset(const std::string& key) {
    std::erase_if(applied_, [&](const syntax::Option& option) { return key.empty() || option.key.text == key; });
    settings_ = {.time_zone = script_.time_zone};
    for (const syntax::Option& option : applied_) apply_setting(settings_, option);
  }

  void show(const syntax::Statement& statement) {
    if (statement.kind == StatementKind::Show && statement.argument.text != "COLUMNS") return print(show_catalog(catalog(), statement));
    if (statement.object == syntax::Statement::Object::Model)
      return print(describe_model(*catalog().model(statement.name, catalog().current())));
    const CatalogEntryPtr entry = catalog().table(statement.name, catalog().current());
    if (entry->query) check_expansion(*entry->query, catalog());
    const std::vector<DescribedColumn> columns = job_->columns_of(entry, catalog(), settings_);
    planned_.steps.push_back({.printed = describe_columns(*entry, columns, statement), .described = columns});
  }

  void explain(const syntax::Statement& statement) {
    JobPlanner planner(connectors_);
    if (statement.kind == StatementKind::CreateTable) return explain_filling(statement, planner);
    for (const syntax::Statement* part : parts_of(statement)) {
      if (part->query) check_expansion(*part->query, catalog());
      add_part(planner, *part);
    }
    print(planner.plan({.reads_statistics = script_.reads_statistics}).text);
    take_notices(planner);
  }

  /// The table is created in a copy of the catalog.
  void explain_filling(const syntax::Statement& create, JobPlanner& planner) {
    CatalogEditor trial = editor_;
    if (is_external_ddl(create, catalog())) plan_ddl(create, trial.catalog());
    else trial.apply(create, planner, settings_);
    planner.add_insert(insert_of_create(create, planner.columns_of(*create.query, catalog(), settings_)), trial.catalog(), settings_);
    print(planner.plan({.reads_statistics = script_.reads_statistics}).text);
    take_notices(planner);
  }

  void add_to_job(const syntax::Statement& statement) {
    const std::vector<const syntax::Statement*> parts = parts_of(statement);
    if (overwrites_shared_table(parts)) {
      for (const syntax::Statement* part : readers_first(parts)) add_to_job(*part);
      return;
    }
    Stores read;
    Stores written;
    Stores used;  // this set and the next are resolved
    Stores changed;
    for (const syntax::Statement* part : parts) {
      if (part->is_mirror()) continue;
      read.merge(sources_of(*part));
      used.merge(resolved_sources_of(*part));
      if (part->kind != StatementKind::Insert) continue;
      written.merge(target_of(*part));
      changed.merge(resolved_target_of(*part));
    }
    Stores overwritten;
    bool replaces_input = false;
    for (const syntax::Statement* part : parts) {
      if (!part->overwrite) continue;
      overwritten.merge(resolved_target_of(*part));
      replaces_input |= share_files(target_of(*part), read_);
    }
    const bool replaces =
        share_files(overwritten, changed_) || replaces_input || share_files(overwritten_, changed) || share_files(overwritten_, used);
    if ((replaces || overlap(read, written_) || overlap(written, read_)) && job_->bounded()) end_job();
    if (job_->empty()) job_location_ = statement.location;
    for (const syntax::Statement* part : parts) diagnosis_.attempt(*part, [&] { add_part_to_job(*part); });
    read_.merge(read);
    written_.merge(written);
    changed_.merge(changed);
    overwritten_.merge(overwritten);
    job_settings_ = settings_;
    if (settings_.dml_sync || (statement.kind == StatementKind::Select && job_->bounded())) end_job();
  }

  Stores sources_of(const syntax::Statement& statement) const {
    Stores sources;
    for (const CatalogEntryPtr& table : check_expansion(*statement.query, catalog())) add_store(sources, *table);
    return sources;
  }

  Stores target_of(const syntax::Statement& insert) const {
    Stores target;
    add_store(target, *catalog().table(insert.name, catalog().current()));
    return target;
  }

  /// These two return the declared locations and the resolved ones.
  Stores resolved_sources_of(const syntax::Statement& statement) const {
    Stores sources;
    for (const auto& [table, hints] : table_references(*statement.query, catalog())) {
      add_store(sources, *table);
      add_resolved_store(sources, *table, hints);
    }
    return sources;
  }

  Stores resolved_target_of(const syntax::Statement& insert) const {
    Stores target = target_of(insert);
    add_resolved_store(target, *catalog().table(insert.name, catalog().current()), insert.hints);
    return target;
  }

  /// Returns true if one INSERT of a statement set overwrites a table that another one reads or writes. They then run one after another.
  /// A reader is safe in the same job too, so its path is not resolved: stored state depends on where jobs end.
  bool overwrites_shared_table(const std::vector<const syntax::Statement*>& parts) const {
    return std::ranges::any_of(parts, [&](const syntax::Statement* one) {
      const auto shares = [&](const syntax::Statement* other) {
        return other != one &&
               (share_files(resolved_target_of(*one), resolved_target_of(*other)) || share_files(target_of(*one), sources_of(*other)));
      };
      return one->overwrite && std::ranges::any_of(parts, shares);
    });
  }

  /// Orders the INSERTs of a statement set so that each reads the tables as they were before the set. Writes to one table keep their order.
  std::vector<const syntax::Statement*> readers_first(std::vector<const syntax::Statement*> parts) const {
    for (auto next = parts.begin(); next != parts.end(); ++next) {
      const auto ready = std::find_if(next, parts.end(), [&](const syntax::Statement* one) {
        const Stores target = resolved_target_of(*one);
        const auto writes = [&](const syntax::Statement* other) { return share_files(target, resolved_target_of(*other)); };
        const auto reads = [&](const syntax::Statement* other) { return other != one && share_files(target, resolved_sources_of(*other)); };
        return std::none_of(next, std::find(next, parts.end(), one), writes) && std::none_of(next, parts.end(), reads);
      });
      if (ready == parts.end())
        throw SqlError(
            (*next)->location,
            "INSERT OVERWRITE makes the statements of this set run one after another, but one would change the input of another; "
            "copy that input to another table first, or write the statements outside of a set to run them in order");
      std::rotate(next, ready, ready + 1);
    }
    return parts;
  }

  static std::vector<const syntax::Statement*> parts_of(const syntax::Statement& statement) {
    if (statement.kind != StatementKind::StatementSet) return {&statement};
    return mapped(statement.statements, [&](const syntax::Statement& insert) { return &insert; });
  }

  void add_part(JobPlanner& planner, const syntax::Statement& part) {
    if (part.is_mirror()) {
      const bool runs = &planner == job_.get();
      return planner.add_mirror(plan_mirror(part, catalog(), runs ? options_ : nullptr, runs ? ++mirrors_ : mirrors_ + 1), settings_);
    }
    if (part.kind == StatementKind::Insert) planner.add_insert(part, catalog(), settings_);
    else planner.add_select(*part.query, catalog(), settings_);
  }

  /// A job is not planned after an error, so a full report plans each statement alone, to find the errors of that stage.
  void add_part_to_job(const syntax::Statement& part) {
    if (reporting_ == Reporting::AllErrors) {
      JobPlanner alone(connectors_);
      add_part(alone, part);
      alone.plan({.reads_statistics = false});
    }
    add_part(*job_, part);
    if (part.is_mirror()) return;
    for (const CatalogEntryPtr& table : check_expansion(*part.query, catalog())) add_dataset(*table);
    if (part.kind == StatementKind::Insert) add_dataset(*catalog().table(part.name, catalog().current()));
  }

  void add_dataset(const CatalogEntry& table) {
    if (auto dataset = dataset_of(table)) planned_.datasets.insert(std::move(*dataset));
  }

  void end_job() {
    const std::unique_ptr<JobPlanner> ended = std::exchange(job_, std::make_unique<JobPlanner>(connectors_));
    read_.clear();
    written_.clear();
    changed_.clear();
    overwritten_.clear();
    if (!ended->empty() && diagnosis_.errors().empty()) {
      planned_.steps.push_back(
          {.job = ScriptJob{ended->plan(basis_of_next_job()), job_settings_, job_location_, std::exchange(views_, {}), ended->bounded()}});
      planned_.steps.back().job->planned.graph.set_storage(checkpoint_storage_of(job_settings_));
    }
    take_notices(*ended);
  }

  PlanBasis basis_of_next_job() const {
    PlanBasis basis{.stored_states = script_.stored_states, .reads_statistics = script_.reads_statistics};
    if (const auto stored = script_.stored_plans.find(planned_.jobs().size()); stored != script_.stored_plans.end())
      basis.stored_plan = stored->second;
    return basis;
  }

  void print(std::string text) { planned_.steps.push_back({.printed = std::move(text)}); }

  void note(const Notice& notice) {
    if (noted_.emplace(notice.location.begin, notice.message).second) planned_.notices.push_back(notice);
  }

  void take_notices(JobPlanner& planner) {
    for (const Notice& notice : planner.take_notices()) note(notice);
  }

  const Catalog& catalog() const { return editor_.catalog(); }

  const Script& script_;
  const rows::TableConnectors connectors_;
  PlannedScript& planned_;
  const Options* options_;
  std::size_t mirrors_ = 0;
  CatalogEditor editor_;
  ScriptSettings settings_;
  UserFunctions functions_{script_.code, settings_, connectors_};
  std::vector<syntax::Option> applied_;  // the SETs that are in force, for RESET

  std::unique_ptr<JobPlanner> job_;  // the job to which statements are being added
  ScriptSettings job_settings_;
  Location job_location_;
  std::vector<CatalogObject> views_;
  Stores read_;  // the locations that this job reads
  Stores written_;
  Stores changed_;  // the same, resolved
  Stores overwritten_;

  Reporting reporting_ = Reporting::FirstErrors;
  ScriptDiagnosis diagnosis_{editor_.catalog(), connectors_};
  std::set<std::pair<std::uint32_t, std::string>> noted_;
};

void refuse_long_script(const Script& script) {
  if (script.text.size() <= kLongestScriptBytes) return;
  throw Failure(script.name + " exceeds the limit of " + std::to_string(kLongestScriptBytes >> 20) + " MiB for a script");
}

}  // namespace

ScriptErrors::ScriptErrors(const std::vector<SqlError>& errors)
    : PermanentFailure(lines_of_errors(errors), errors[0].details()), first_(errors[0].location().where() + ": " + errors[0].message()) {
  for (const SqlError& error : errors) {
    const Location& location = error.location();
    if (is_in_stored_text(location)) entries_.push_back({location.script->name() + ": " + error.message(), 0, 0, error.details()});
    else entries_.push_back({error.message(), location.begin, location.end, error.details()});
  }
}

std::vector<const ScriptJob*> PlannedScript::jobs() const {
  std::vector<const ScriptJob*> all;
  for (const ScriptStep& step : steps) {
    if (step.job) all.push_back(&*step.job);
  }
  return all;
}

std::string PlannedScript::stored_text() const { return weir::links_text(CatalogLinks{.defines = stored->used_objects()}); }

std::string PlannedScript::links_text(const ScriptJob& job) const {
  return weir::links_text(CatalogLinks{.defines = job.views, .uses = stored->dependencies(StoredCatalog::Uses::Transitive)});
}

std::vector<std::string> placeholders_of(const Script& script) {
  refuse_long_script(script);
  std::vector<std::string> names;
  if (script.text.find("${") == std::string::npos) return names;
  std::set<std::string> seen;
  ScriptText text(script.name, script.text);
  tokens_of(text, [&](const std::string& name) {
    if (seen.insert(name).second) names.push_back(name);
    return name;
  });
  return names;
}

PlannedScript plan_script(const Script& script, const Placeholders& placeholders, const rows::TableConnectors& connectors,
                          const Options* options) {
  refuse_long_script(script);
  const auto text = std::make_shared<ScriptText>(script.name, script.text);
  PlannedScript planned{text};
  if (script.stored_objects) planned.stored = std::make_shared<StoredCatalog>(script.stored_objects);
  run_on_deep_stack([&] {
    const ParsedScript parsed = parse_script(*text, placeholders);
    std::vector<SqlError> errors =
        parsed.errors.empty() ? ScriptPlanner(script, connectors, planned, options).run(parsed, Reporting::FirstErrors) : parsed.errors;
    try {
      if (errors.empty() && planned.stored) planned.stored->scan(*text, placeholders);
    } catch (const SqlError& error) {
      errors.push_back(error);
    }
    while (errors.size() > kMostErrors) errors.pop_back();
    if (!errors.empty()) throw ScriptErrors(errors);
    planned.secrets = parsed.secrets;
  });
  return planned;
}

ScriptMessages messages_of_planning(const Script& script, const ParsedScript& parsed, const rows::TableConnectors& connectors) {
  PlannedScript planned;
  std::vector<SqlError> errors = ScriptPlanner(script, connectors, planned, nullptr).run(parsed, Reporting::AllErrors);
  return {std::move(errors), std::move(planned.notices)};
}

}  // namespace weir::sql
