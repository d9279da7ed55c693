// The tables and views that one statement refers to. Each is bound once, however often it is used. Not thread-safe.
#pragma once

#include <map>
#include <string>
#include <vector>

#include <weir/sql/expression_binder.hpp>
#include <weir/sql/optimiser.hpp>
#include <weir/sql/scan.hpp>

namespace weir::sql {

/// A table's columns as expressions over its stored columns.
struct TableColumns {
  Expressions values;  // for each column of the definition
  std::optional<std::size_t> time = {};
  Expression watermark = {};
};

/// `stored` has a value for each column that is not computed. Throws SqlError for a bad computed column or watermark.
TableColumns bind_table_columns(const CatalogEntry& table, const Expressions& stored, ExpressionContext context);

/// Returns the description of a table for its connector, without the options.
rows::TableSpec describe_table(const CatalogEntry& table, const rows::Session& session);

class NamedRelations {
 public:
  using Known = std::map<CatalogEntryPtr, RelationPtr>;

  /// The arguments must outlive this object. A stored materialized view has its own settings, so statements can share `stored_views`.
  NamedRelations(const rows::TableConnectors& connectors, Owners& owners, Known* stored_views = nullptr)
      : connectors_(connectors), owners_(owners), stored_views_(stored_views != nullptr ? *stored_views : known_) {}
  NamedRelations(const NamedRelations&) = delete;
  NamedRelations& operator=(const NamedRelations&) = delete;

  /// Returns the relations for a part of the statement that has other settings.
  NamedRelations nested() const { return {connectors_, owners_, &stored_views_}; }

  const rows::TableConnectors& connectors() const { return connectors_; }

  struct Use {
    CatalogEntryPtr table;
    const std::vector<syntax::Hint>& hints;
    Location location;
  };
  OpenTable open(const Use& use, const ExpressionContext& context) const;
  /// Returns a Calc with the table's columns over a Scan.
  RelationPtr table(const Use& use, const ScriptSettings& settings, const ExpressionContext& of_reader);

  /// Returns null if the view has not been added.
  RelationPtr view(const CatalogEntryPtr& view) const;
  void add_view(const CatalogEntryPtr& view, const RelationPtr& relation);

 private:
  const rows::TableConnectors& connectors_;
  Owners& owners_;
  Known known_;  // tables without hints, and views
  Known& stored_views_;
};

}  // namespace weir::sql
