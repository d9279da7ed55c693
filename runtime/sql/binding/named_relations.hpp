// The tables and views that one statement refers to. Each is bound once, however often it is used. Not thread-safe.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include <weir/dataflow/own_readers.hpp>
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
  /// A stored materialized view is bound once for each choice of readers.
  using StoredViews = std::map<std::pair<CatalogEntryPtr, OwnReaders>, RelationPtr>;
  /// The settings that a query inherits from the outermost stored materialized view that contains it.
  struct Enclosing {
    OwnReaders own_readers = {};
    bool is_paused = false;
  };

  /// The arguments must outlive this object. A stored materialized view has its own settings, so statements can share `stored_views`.
  NamedRelations(const rows::TableConnectors& connectors, Owners& owners, StoredViews* stored_views = nullptr,
                 std::optional<Enclosing> enclosing = {})
      : connectors_(connectors),
        owners_(owners),
        stored_views_(stored_views != nullptr ? *stored_views : own_stored_views_),
        enclosing_(std::move(enclosing)) {}
  NamedRelations(const NamedRelations&) = delete;
  NamedRelations& operator=(const NamedRelations&) = delete;

  /// Returns the relations for the query of a stored materialized view, which has other settings.
  NamedRelations nested(Enclosing enclosing) const { return {connectors_, owners_, &stored_views_, std::move(enclosing)}; }
  /// Empty outside such a query.
  const std::optional<Enclosing>& enclosing() const { return enclosing_; }

  const rows::TableConnectors& connectors() const { return connectors_; }

  struct Use {
    CatalogEntryPtr table;
    const std::vector<syntax::Hint>& hints;
    Location location;
  };
  OpenTable open(const Use& use, const ExpressionContext& context) const;
  /// Returns a Calc with the table's columns over a Scan.
  RelationPtr table(const Use& use, const ScriptSettings& settings, const ExpressionContext& of_reader);

  /// Returns null if the view has not been added. A stored materialized view is added to its own nested relations.
  RelationPtr view(const CatalogEntryPtr& view) const;
  void add_view(const CatalogEntryPtr& view, const RelationPtr& relation);

 private:
  const OwnReaders& own_readers() const;

  const rows::TableConnectors& connectors_;
  Owners& owners_;
  std::map<CatalogEntryPtr, RelationPtr> known_;  // tables without hints, and views
  StoredViews own_stored_views_;
  StoredViews& stored_views_;
  std::optional<Enclosing> enclosing_;
};

}  // namespace weir::sql
