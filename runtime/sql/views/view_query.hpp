// One SELECT over tables that are fetched page by page. It is planned as a batch job, and run to completion on the calling thread. It can
// refer to nothing but those tables. All functions throw Failure, or SqlError for errors in the text. Not thread-safe.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include <weir/graph/job_graph.hpp>
#include <weir/sql/catalog.hpp>
#include <weir/sql/direct_plan.hpp>
#include <weir/sql/script_settings.hpp>
#include <weir/sql/select_list.hpp>
#include <weir/sql/statement.hpp>
#include <weir/sql/stored_catalog.hpp>
#include <weir/sql/view_tables.hpp>

namespace weir::sql {

/// The database of the catalog views, such as `tables` and `columns`.
inline constexpr const char* kInformationSchema = "information_schema";

/// The setting 'read'.
enum class Reading : std::uint8_t { Checkpoint, Live };
/// Returns nullopt for anything but 'checkpoint' and 'live'.
std::optional<Reading> reading_named(std::string_view name);

struct QuerySettings {
  Dialect dialect = Dialect::Query;
  std::string time_zone = "UTC";           // for its expressions; the result shows a TIMESTAMP_LTZ in UTC
  std::vector<CatalogObject> stored = {};  // the views and functions of the cluster's catalog
  PostgresContext* postgres = nullptr;     // for the dialect Postgres; it must outlive the query
};

class ViewQuery {
 public:
  /// Also accepts SHOW VIEWS, SHOW TABLES and DESCRIBE, which need `information_schema.views` among the views. The statement may be
  /// preceded by `SET 'read' = 'live';`.
  ViewQuery(const std::string& text, std::vector<QueriedView> views, const QuerySettings& settings);
  ViewQuery(const ViewQuery&) = delete;
  ViewQuery& operator=(const ViewQuery&) = delete;

  const rows::Fields& fields() const { return tables_.result_fields; }
  /// The read mode that the text sets, if any.
  std::optional<Reading> reading() const { return reading_; }
  const std::vector<const QueriedView*>& read_views() const { return tables_.read; }
  /// Empty unless the tasks of its only view can answer the query alone.
  const std::optional<DirectPlan>& direct_plan() const { return direct_; }
  /// Empty unless that plan computes expressions.
  std::optional<SelectList> take_select_list() { return std::move(select_list_); }
  /// Whether the same text always has the same result.
  bool is_constant() const { return is_constant_; }
  /// Returns the last page of the result. Enforces no time or memory limit, so run it in a process that does.
  std::string run(ResultOptions options) &&;

 private:
  void add(QueriedView view);
  syntax::Statement statement_in(ScriptText& text);
  void plan(const QuerySettings& settings);
  void plan_direct_read(const syntax::Query& query, const ScriptSettings& settings);
  void describe(const CatalogEntry& view);

  ScriptText text_;
  StoredCatalog stored_;
  QueryTables tables_;
  Catalog catalog_;
  JobGraph graph_;  // empty for DESCRIBE
  rows::Fields described_;
  std::optional<DirectPlan> direct_;
  std::optional<SelectList> select_list_;
  bool is_constant_ = false;
  std::optional<Reading> reading_;
  std::optional<std::size_t> limit_;  // the LIMIT of the outermost SELECT; the query stops once it has this many rows
};

/// Returns a table with fixed rows of strings and integers, for the catalog views.
QueriedView listed_view(QueriedView view, const std::vector<TextRow>& rows);

}  // namespace weir::sql
