// Plans the statements of one job. Each statement is bound when it is added, with the catalog and the settings of that moment. All are
// optimised together, so that they share their sources. All functions throw SqlError. Not thread-safe; the script's text must outlive the
// planner.
#pragma once

#include <memory>
#include <set>
#include <string>
#include <vector>

#include <weir/graph/job_graph.hpp>
#include <weir/sql/catalog.hpp>
#include <weir/sql/script_settings.hpp>
#include <weir/tables/table_connector.hpp>

namespace weir::sql {

/// A column as DESCRIBE shows it.
struct DescribedColumn {
  std::string name;
  rows::DataType type;
  bool event_time = false;
  bool processing_time = false;
};

/// One of the states that EXPLAIN lists.
struct PlannedState {
  std::string step;
  std::string grows_by;
  std::string until;  // empty if it never expires
  Location location;
  std::optional<NodeId> node = {};  // the operator that holds it, or the last of several
};

struct JobRelations;

struct PlannedJob {
  JobGraph graph;           // without a name
  std::string text;         // what EXPLAIN shows
  std::string record = {};  // the choices that its state will depend on; see dataflow/plan_record.hpp
  /// One line that names the states which grow without bound on unbounded input; empty if there are none.
  std::string endless_state = {};
  std::vector<PlannedState> states = {};
  /// If the job is unbounded, the tables that publish their files only at checkpoints and at the end of the job.
  std::vector<std::string> needs_checkpoints = {};
  std::shared_ptr<const JobRelations> relations = {};  // for backfills; shared by the copies of this value
};

/// What a plan depends on besides its statements. The members are as in Script.
struct PlanBasis {
  std::set<std::string> stored_states = {};
  std::optional<std::string> stored_plan = {};
  bool reads_statistics = true;
};

struct PlannedMirror;
class Relation;

class JobPlanner {
 public:
  explicit JobPlanner(rows::TableConnectors connectors);
  JobPlanner(const JobPlanner&) = delete;
  JobPlanner& operator=(const JobPlanner&) = delete;
  ~JobPlanner();

  /// Returns the columns of a table or a view. Checks a table's computed columns and its watermark, but not its options.
  std::vector<DescribedColumn> columns_of(const CatalogEntryPtr& entry, const Catalog& catalog, const ScriptSettings& settings);
  std::vector<DescribedColumn> columns_of(const syntax::Query& query, const Catalog& catalog, const ScriptSettings& settings);

  /// Adds a statement of the kind Insert.
  void add_insert(const syntax::Statement& insert, const Catalog& catalog, const ScriptSettings& settings);
  /// Adds a query whose rows are printed.
  void add_select(const syntax::Query& query, const Catalog& catalog, const ScriptSettings& settings);
  /// The same for a query that is already bound.
  void add_printed(const std::shared_ptr<const Relation>& rows, const ScriptSettings& settings);
  /// Adds a materialized view, whose rows the job stores. Returns its columns.
  std::vector<DescribedColumn> add_view(const CatalogEntryPtr& view, const Catalog& catalog, const ScriptSettings& settings);
  /// The same for a view that is already bound.
  void add_view(const CatalogEntryPtr& view, const std::shared_ptr<const Relation>& rows, const ScriptSettings& settings);
  /// Pauses the sources of a view that has been added; see paused_views.hpp.
  void pause_view(const std::string& name, const std::string& failure);
  /// Adds a CREATE DATABASE ... AS DATABASE; see mirror_statement.hpp.
  void add_mirror(PlannedMirror mirror, const ScriptSettings& settings);
  const rows::TableConnectors& connectors() const;
  bool empty() const;
  /// Returns true if all sources of the added statements are bounded.
  bool bounded() const;

  /// Plans all added statements.
  PlannedJob plan(PlanBasis basis = {});
  /// Returns the notices since the last call, without duplicates.
  std::vector<Notice> take_notices();

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

}  // namespace weir::sql
