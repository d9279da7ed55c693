#include <weir/sql/references.hpp>
#include <weir/sql/vector_search.hpp>

#include <set>

namespace weir::sql {
namespace {

class ReferenceWalk {
 public:
  References run(const auto& tree) && {
    add(tree);
    return std::move(found_);
  }

 private:
  void add_all(const auto&... parts) { (add(parts), ...); }
  template <class Part>
  void add(const std::vector<Part>& parts) {
    for (const Part& part : parts) add(part);
  }
  template <class Part>
  void add(const std::optional<Part>& part) {
    if (part) add(*part);
  }
  template <class Part>
  void add(const std::shared_ptr<const Part>& part) {
    if (part && shared_.insert(part.get()).second) add(*part);
  }
  void add(const syntax::SortKey& key) { add(key.value); }
  void add(const syntax::Item& item) { add(item.value); }
  void add(const syntax::Column& column) { add(column.value); }
  void add(const syntax::Watermark& watermark) {
    if (!watermark.value.is_call("SOURCE_WATERMARK")) add(watermark.value);
  }
  void add(const syntax::Over& over) { add_all(over.partition_by, over.order_by); }
  void add(const syntax::Match& match) { add_all(match.partition_by, match.order_by, match.measures, match.definitions); }

  void add(const syntax::Expr& expression) {
    if (expression.kind == syntax::Expr::Kind::Call) found_.calls.push_back(&expression);
    add_all(expression.arguments, expression.query, expression.filter, expression.over);
  }

  void add(const syntax::From& from) {
    using Kind = syntax::From::Kind;
    if (from.kind == Kind::Table && (from.path.size() > 1 || !with_.contains(in_capitals(from.path[0].text))))
      found_.tables.push_back({&from.path, &from.hints, TableAccess::Read});
    if (from.kind == Kind::Function || (from.kind == Kind::Apply && !is_vector_search(from))) found_.table_functions.push_back(&from);
    add_all(from.inputs, from.query, from.as_of, from.on, from.call.arguments, from.partition_by, from.order_by, from.match);
  }

  void add(const syntax::Query& query) {
    for (const syntax::NamedQuery& with : query.with) {
      add(with.query);
      with_.insert(in_capitals(with.name.text));
    }
    add_all(query.items, query.from, query.where, query.group_by, query.having, query.qualify, query.rows, query.inputs, query.order_by);
    for (const syntax::NamedQuery& with : query.with) with_.erase(with_.find(in_capitals(with.name.text)));
  }

  void add(const syntax::Statement& statement) {
    if (statement.kind == syntax::Statement::Kind::Insert) found_.tables.push_back({&statement.name, &statement.hints, TableAccess::Write});
    add_all(statement.table.columns, statement.table.watermark, statement.partition, statement.query, statement.statements);
  }

  References found_;
  std::multiset<std::string> with_;  // the upper-case names of the WITH queries in scope
  std::set<const void*> shared_;     // subtrees that have been visited
};

}  // namespace

References references_of(const syntax::Statement& statement) { return ReferenceWalk().run(statement); }
References references_of(const syntax::Query& query) { return ReferenceWalk().run(query); }

}  // namespace weir::sql
