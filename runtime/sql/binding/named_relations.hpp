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
  /// Both arguments must outlive this object.
  NamedRelations(const rows::TableConnectors& connectors, Owners& owners) : connectors_(connectors), owners_(owners) {}

  const rows::TableConnectors& connectors() const { return connectors_; }

  struct Use {
    CatalogEntryPtr table;
    const std::vector<syntax::Hint>& hints;
    Location location;
  };
  OpenTable open(const Use& use, const ExpressionContext& context) const;
  /// Returns a Calc with the table's columns over a Scan.
  RelationPtr table(const Use& use, const ScriptSettings& settings, const ExpressionContext& context);

  /// Returns null if the view has not been added.
  RelationPtr view(const CatalogEntryPtr& view) const;
  void add_view(const CatalogEntryPtr& view, const RelationPtr& relation);

 private:
  const rows::TableConnectors& connectors_;
  Owners& owners_;
  std::map<CatalogEntryPtr, RelationPtr> known_;  // tables without hints, and views
};

}  // namespace weir::sql
