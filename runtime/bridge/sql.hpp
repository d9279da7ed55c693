// SQL over typed streams. Pass SQL to weir_add_job() or weir_embed().
//
//   weir::Sql sql(pipeline);
//   sql.table("trades", trades, {.event_time = "at"});
//   sql.execute("CREATE MATERIALIZED VIEW volumes AS SELECT symbol, SUM(size) AS volume FROM trades GROUP BY symbol");
//   const weir::Stream<Trade> large = sql.query<Trade>("large", "SELECT * FROM trades WHERE size > 1000");
//
// All statements of a pipeline form one script, which is planned when the pipeline is complete. Errors in the SQL, and columns that do not
// fit their fields, are reported then, before the job starts. Like a stream, a Sql is valid only while its pipeline is being built.
#pragma once

#include <weir/bridge/bridged_type.hpp>
#include <weir/bridge/sql_functions.hpp>
#include <weir/operators/pipeline.hpp>

namespace weir {

struct SqlTableOptions {
  /// The column that holds the stream's event time, with its watermarks: the field that event_time() reads, or a new name.
  std::string event_time = {};
  /// For a stream of Change<T>: the fields that identify a row. The changes are then read as upserts.
  std::vector<std::string> primary_key = {};
};

struct SqlQueryOptions {
  /// The time attribute of the result that becomes the stream's event time, such as "window_time". It needs no field.
  std::string event_time = {};
};

class Sql : public SqlFunctions {
 public:
  explicit Sql(Pipeline& pipeline) : Sql(pipeline.graph()) {}
  /// For a Harness: pass the graph() of one of its streams.
  explicit Sql(JobGraph& graph);

  /// Declares a table with a column for each field. A stream of Change<T> becomes an updating table.
  template <class T>
  void table(const std::string& name, const Stream<T>& stream, const SqlTableOptions& options = {}) {
    add_table(name, stream, detail::bridged_type<T>(), options);
  }

  /// Adds statements such as CREATE TABLE, CREATE MATERIALIZED VIEW, INSERT and SET.
  void execute(const std::string& statements);

  /// Returns the result of a query. Each field takes the column of its name. T must be a Change if the result updates. `name` identifies
  /// the query's state.
  template <class T>
  [[nodiscard]] Stream<T> query(const std::string& name, const std::string& select, const SqlQueryOptions& options = {}) {
    return {*graph_, add_query(name, select, detail::bridged_type<T>(), options), 0};
  }

 private:
  void add_table(const std::string& name, const StreamBase& stream, const detail::BridgedType& type, const SqlTableOptions& options);
  NodeId add_query(const std::string& name, const std::string& select, const detail::BridgedType& type, const SqlQueryOptions& options);

  JobGraph* graph_;
};

}  // namespace weir
