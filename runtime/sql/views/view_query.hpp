// One SELECT over tables that come in pages, planned as a batch job and run to its end in one thread. It can name nothing but those tables.
// All functions throw Failure: SqlError for what is wrong with the text. One thread.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include <weir/sql/catalog.hpp>
#include <weir/sql/script_settings.hpp>
#include <weir/sql/statement.hpp>
#include <weir/sql/view_tables.hpp>

namespace weir::sql {

/// The database of the views that say which views there are: `tables`, `columns` and others.
inline constexpr const char* kInformationSchema = "information_schema";

/// The setting 'read'.
enum class Reading : std::uint8_t { Checkpoint, Live };
/// Empty for a text that is not 'checkpoint' or 'live'.
std::optional<Reading> reading_named(std::string_view name);

struct QuerySettings {
  Dialect dialect = Dialect::Query;
  std::string time_zone = "UTC";  // of its expressions; the result shows a TIMESTAMP_LTZ in UTC
};

class ViewQuery {
 public:
  /// Also takes SHOW VIEWS, SHOW TABLES and DESCRIBE, which need `information_schema.views` among the views. Before the
  /// statement there may be `SET 'read' = 'live';`.
  ViewQuery(const std::string& text, std::vector<QueriedView> views, const QuerySettings& settings);
  ViewQuery(const ViewQuery&) = delete;
  ViewQuery& operator=(const ViewQuery&) = delete;

  const rows::Fields& fields() const { return tables_.result_fields; }
  /// What the text has set; empty if it has no SET.
  std::optional<Reading> reading() const { return reading_; }
  /// Has no limit of time or memory, and is meant for a process that has.
  std::vector<TextRow> run() &&;

 private:
  void add(QueriedView view);
  syntax::Statement statement_in(ScriptText& text);
  void plan(const QuerySettings& settings);
  void describe(const CatalogEntry& view);

  ScriptText text_;
  QueryTables tables_;
  Catalog catalog_;
  JobGraph graph_;  // without nodes if the result is there already
  std::optional<Reading> reading_;
  std::optional<std::size_t> limit_;  // of the outermost SELECT: with these rows the result is whole
};

/// A table of texts and integers, for those that describe views.
QueriedView listed_view(QueriedView view, const std::vector<TextRow>& rows);

}  // namespace weir::sql
