// One SELECT over tables in memory, planned as a batch job and run to its end in one thread. It can name nothing but those tables.
// All functions throw Failure: SqlError for what is wrong with the text. One thread.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include <weir/sql/catalog.hpp>
#include <weir/sql/view_tables.hpp>

namespace weir::sql {

/// The database of the views that say which views there are: `tables`, `columns` and others.
inline constexpr const char* kInformationSchema = "information_schema";

class ViewQuery {
 public:
  /// Also takes SHOW VIEWS, SHOW TABLES and DESCRIBE, which need `information_schema.views` among the views.
  ViewQuery(const std::string& text, std::vector<QueriedView> views);
  ViewQuery(const ViewQuery&) = delete;
  ViewQuery& operator=(const ViewQuery&) = delete;

  const rows::Fields& fields() const { return tables_.result_fields; }
  std::vector<TextRow> run(std::chrono::steady_clock::time_point deadline) &&;

 private:
  void add(QueriedView view);
  void plan();
  void describe(const CatalogEntry& view);

  ScriptText text_;
  QueryTables tables_;
  Catalog catalog_;
  JobGraph graph_;  // without nodes if the result is there already
};

/// A table of texts and integers, for those that describe views.
QueriedView listed_view(QueriedView view, const std::vector<TextRow>& rows);

}  // namespace weir::sql
