// Plans the statements of one job. It binds each statement at once, by the catalog and the settings of that moment, and optimises them
// together, so that they share what they read. All functions throw SqlError. One thread; the script's text must outlive it.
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

/// One of EXPLAIN's notes on state.
struct PlannedState {
  std::string step;
  std::string grows_by;
  std::string until;  // empty: for ever
  Place place;
  std::optional<NodeId> node = {};  // that keeps it, or the last of several
};

struct PlannedJob {
  JobGraph graph;    // without a name
  std::string text;  // what EXPLAIN shows; the same on every machine
  /// One line that names the states which grow for ever on unbounded input; empty if there are none.
  std::string endless_state = {};
  std::vector<PlannedState> states = {};
  /// The tables that publish files only at checkpoints and at the job's end, if the job has no end.
  std::vector<std::string> needs_checkpoints = {};
};

class JobPlanner {
 public:
  explicit JobPlanner(rows::TableConnectors connectors);
  JobPlanner(const JobPlanner&) = delete;
  JobPlanner& operator=(const JobPlanner&) = delete;
  ~JobPlanner();

  /// Of a table or a view. Checks a table's computed columns and its watermark, but not its options.
  std::vector<DescribedColumn> columns_of(const CatalogEntryPtr& entry, const Catalog& catalog, const ScriptSettings& settings);
  std::vector<DescribedColumn> columns_of(const syntax::Query& query, const Catalog& catalog, const ScriptSettings& settings);

  /// A statement of the kind Insert.
  void add_insert(const syntax::Statement& insert, const Catalog& catalog, const ScriptSettings& settings);
  /// Its rows are printed.
  void add_select(const syntax::Query& query, const Catalog& catalog, const ScriptSettings& settings);
  /// A materialized view, whose rows the job keeps.
  void add_view(const CatalogEntryPtr& view, const Catalog& catalog, const ScriptSettings& settings);
  bool empty() const;
  /// Whether all that they read has an end.
  bool bounded() const;

  /// Of all statements that were added. `stored_states` is as in Script.
  PlannedJob plan(std::set<std::string> stored_states = {});
  /// Those since the last call, each once.
  std::vector<Notice> take_notices();

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

}  // namespace weir::sql
