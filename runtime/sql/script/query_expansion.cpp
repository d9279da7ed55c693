#include <weir/sql/query_expansion.hpp>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include <weir/sql/stored_view.hpp>

namespace weir::sql {
namespace {

/// The depth and the number of table uses of a tree after everything that it refers to is inlined.
struct Extent {
  int depth = 0;
  std::uint64_t uses = 0;

  void add_child(const Extent& child) {
    depth = std::max(depth, child.depth);
    uses = std::min(uses + child.uses, kMostTableUses + 1);
  }
};

/// The depth that a node adds. A subquery in FROM has two nodes.
int own_depth(const syntax::Expr& /*expression*/) { return syntax::kLevelDepth; }
int own_depth(const syntax::Query& query) { return query.inputs.empty() ? syntax::kSubqueryDepth / 2 : syntax::kLevelDepth; }
int own_depth(const syntax::From& from) {
  if (from.kind == syntax::From::Kind::Apply) return 1;
  return from.kind == syntax::From::Kind::Subquery ? syntax::kSubqueryDepth / 2 : syntax::kLevelDepth;
}

/// Computes the Extent of each view, function and WITH query once, and reuses it at every reference.
class ExpansionWalk {
 public:
  explicit ExpansionWalk(const Catalog& catalog) : catalog_(catalog), database_(catalog.current()) {}

  std::vector<CatalogEntryPtr> run(const syntax::Query& query) && {
    if (of(query).uses > kMostTableUses) {
      throw SqlError(query.location,
                     "after its views are inlined, this query reads tables more than " + std::to_string(kMostTableUses) + " times");
    }
    return std::move(tables_);
  }

  std::vector<HintedTable> references(const syntax::Query& query) && {
    of(query);
    return std::move(references_);
  }

 private:
  using Named = std::multimap<std::string, std::pair<std::string, Extent>>;  // the WITH queries in scope, by upper-case name

  template <class Part>
  void add(Extent& extent, const std::vector<Part>& parts) {
    for (const Part& part : parts) add(extent, part);
  }
  template <class Part>
  void add(Extent& extent, const std::optional<Part>& part) {
    if (part) add(extent, *part);
  }
  template <class Part>
  void add(Extent& extent, const std::shared_ptr<const Part>& part) {
    if (part) add(extent, *part);
  }
  void add(Extent& extent, const syntax::SortKey& key) { add(extent, key.value); }
  void add(Extent& extent, const syntax::Item& item) { add(extent, item.value); }
  void add(Extent& extent, const syntax::Expr& expression) { extent.add_child(below(expression)); }
  void add(Extent& extent, const syntax::From& from) { extent.add_child(below(from)); }
  void add(Extent& extent, const syntax::Query& query) { extent.add_child(below(query)); }
  void add(Extent& extent, const syntax::Over& over) {
    add(extent, over.partition_by);
    add(extent, over.order_by);
  }
  void add(Extent& extent, const syntax::Match& match) {
    add(extent, match.partition_by);
    add(extent, match.order_by);
    add(extent, match.measures);
    add(extent, match.definitions);
  }

  /// Also keeps this walk's own recursion within the limit.
  template <class Tree>
  Extent below(const Tree& tree) {
    const int own = own_depth(tree);
    level_ += own;
    check_depth(level_, tree.location);
    Extent extent = of(tree);
    level_ -= own;
    check_depth(level_ + extent.depth, tree.location);
    extent.depth += own;
    return extent;
  }

  void check_depth(int depth, const Location& location) const {
    if (depth <= syntax::kDeepestNesting * syntax::kLevelDepth) return;
    throw SqlError(outermost_.script != nullptr ? outermost_ : location,
                   "after its views, WITH queries and functions are inlined, the statement is nested more than " +
                       std::to_string(syntax::kDeepestNesting) + " levels deep here");
  }

  Extent of(const syntax::Expr& expression) {
    Extent extent;
    add(extent, expression.arguments);
    add(extent, expression.query);
    add(extent, expression.filter);
    add(extent, expression.over);
    if (expression.kind != syntax::Expr::Kind::Call || expression.path.empty()) return extent;
    // After inlining, a function's arguments may lie below its whole body.
    if (const CatalogEntryPtr function = catalog_.find_function(expression.path, database_))
      extent.depth += of(function, expression.location).depth;
    return extent;
  }

  Extent of(const syntax::From& from) {
    Extent extent = from.kind == syntax::From::Kind::Table ? of_table(from.path, from.hints) : Extent();
    add(extent, from.inputs);
    add(extent, from.query);
    add(extent, from.as_of);
    add(extent, from.on);
    add(extent, from.call.arguments);
    add(extent, from.partition_by);
    add(extent, from.order_by);
    add(extent, from.match);
    return extent;
  }

  Extent of(const syntax::Query& query) {
    std::vector<Named::iterator> own;
    own.reserve(query.with.size());
    for (const syntax::NamedQuery& with : query.with) {
      own.push_back(named_.emplace(in_capitals(with.name.text), std::pair(with.name.text, below(*with.query))));
    }
    Extent extent{.uses = query.from || !query.inputs.empty() ? 0U : 1U};
    add(extent, query.items);
    add(extent, query.from);
    add(extent, query.where);
    add(extent, query.group_by);
    add(extent, query.having);
    add(extent, query.qualify);
    add(extent, query.rows);
    add(extent, query.inputs);
    add(extent, query.order_by);
    for (const Named::iterator with : own) named_.erase(with);
    return extent;
  }

  /// A name without an exact match among the WITH queries may mean one in a different case, or a table. The largest candidate counts.
  Extent of_table(const syntax::Path& path, const std::vector<syntax::Hint>& hints) {
    Extent extent;
    const auto [first, end] = path.size() == 1 ? named_.equal_range(in_capitals(path[0].text)) : std::pair(named_.end(), named_.end());
    for (auto with = end; with != first;) {
      const auto& [name, named] = (--with)->second;
      if (name == path[0].text) return named;
      extent.add_child(named);
    }
    CatalogEntryPtr entry = catalog_.find_table(path, database_);
    if (!entry && first == end) entry = catalog_.find_stored_table(path, database_);
    if (entry) {
      if (entry->kind == CatalogEntry::Kind::Table) references_.push_back({entry, hints});
      const Extent named = of(entry, location_of(path));
      extent = {std::max(extent.depth, named.depth), std::max(extent.uses, named.uses)};
    }
    return extent;
  }

  Extent of(const CatalogEntryPtr& entry, const Location& used_at) {
    if (const auto known = extents_.find(entry.get()); known != extents_.end()) return known->second;
    if (!open_.insert(entry.get()).second)
      throw SqlError(sqlstate::kInvalidDefinition, used_at, "'" + entry->short_name() + "' is defined in terms of itself");
    if (open_.size() == 1) outermost_ = used_at;
    Named outer_named = std::exchange(named_, {});
    Database outer_database = std::exchange(database_, entry->written_in);
    Extent extent{.uses = entry->kind == CatalogEntry::Kind::Table ? 1U : 0U};
    add(extent, entry->query);
    add(extent, entry->body);
    if (is_stored_materialized_view(*entry)) extent.uses = 1;  // it is bound once for all its readers
    named_ = std::move(outer_named);
    database_ = std::move(outer_database);
    open_.erase(entry.get());
    if (open_.empty()) outermost_ = {};
    if (entry->kind == CatalogEntry::Kind::Table) tables_.push_back(entry);
    return extents_[entry.get()] = extent;
  }

  const Catalog& catalog_;
  Database database_;
  Named named_;
  std::map<const CatalogEntry*, Extent> extents_;
  std::set<const CatalogEntry*> open_;  // the entries that the walk is currently inside
  Location outermost_;                  // where the statement itself refers to the outermost of those
  int level_ = 0;
  std::vector<CatalogEntryPtr> tables_;
  std::vector<HintedTable> references_;
};

}  // namespace

std::vector<CatalogEntryPtr> check_expansion(const syntax::Query& query, const Catalog& catalog) {
  return ExpansionWalk(catalog).run(query);
}

std::vector<HintedTable> table_references(const syntax::Query& query, const Catalog& catalog) {
  return ExpansionWalk(catalog).references(query);
}

}  // namespace weir::sql
