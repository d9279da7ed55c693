#include <weir/sql/query_binder.hpp>

#include <algorithm>

#include <weir/rows/calls.hpp>
#include <weir/rows/type_rules.hpp>
#include <weir/sql/calc.hpp>
#include <weir/sql/clauses.hpp>
#include <weir/sql/clock_conditions.hpp>
#include <weir/sql/named_relations.hpp>
#include <weir/sql/postgres_casts.hpp>
#include <weir/sql/postgres_functions.hpp>
#include <weir/sql/postgres_keys.hpp>
#include <weir/sql/postgres_queries.hpp>
#include <weir/sql/recursive_query.hpp>
#include <weir/sql/select_binder.hpp>
#include <weir/sql/stored_view.hpp>
#include <weir/sql/time_travel.hpp>
#include <weir/sql/union_all.hpp>
#include <weir/sql/unnest.hpp>
#include <weir/sql/user_call_binder.hpp>
#include <weir/sql/values.hpp>
#include <weir/sql/vector_search.hpp>

namespace weir::sql {
namespace {

using FromKind = syntax::From::Kind;
using QueryKind = syntax::Query::Kind;

constexpr int kMostRebindings = 200;  // per statement; rebindings of nested subqueries multiply

/// Gives a variable another value until the end of a scope.
template <class T>
class ScopedValue {
 public:
  ScopedValue(T& variable, T value) : variable_(variable), before_(std::exchange(variable, std::move(value))) {}
  ScopedValue(const ScopedValue&) = delete;
  ScopedValue& operator=(const ScopedValue&) = delete;
  ~ScopedValue() { variable_ = std::move(before_); }

 private:
  T& variable_;
  T before_;
};

std::string count_of_columns(std::size_t count) { return std::to_string(count) + (count == 1 ? " column" : " columns"); }

std::vector<std::string> renamed(std::vector<std::string> names, const std::vector<syntax::Name>& given) {
  if (given.empty()) return names;
  if (given.size() != names.size()) {
    throw SqlError(syntax::location_of(given),
                   "this list names " + count_of_columns(given.size()) + ", but the table has " + std::to_string(names.size()));
  }
  for (std::size_t i = 0; i < given.size(); ++i) names[i] = given[i].text;
  return names;
}

/// Returns a relation whose columns are exactly the query's values.
RelationPtr as_relation(const BoundQuery& query, const std::vector<syntax::Name>& names, const Location& location) {
  if (query.is_correlated())
    throw SqlError(sqlstate::kFeatureNotSupported, location, "Weir does not support a correlated column in this part of a subquery");
  const BoundQuery whole = BoundQuery::of(query.relation);
  if (names.empty() && whole.values == query.values && whole.names == query.names) return query.relation;
  return projected(query.relation, query.values, renamed(query.names, names), location);
}

Block named_block(const syntax::From& from, const RelationPtr& relation, const Block* outer) {
  const BoundQuery columns = BoundQuery::of(relation);
  return {relation, QueryBinder::scope_of(from, columns.values, columns.names), outer};
}

/// In PostgreSQL, a string literal takes the type of the other values of its column.
bool is_string_literal_for(const rows::DataType& literal, const rows::DataType& other) {
  return literal.id == rows::TypeId::Char && !other.is_text() && other.id != rows::TypeId::Null;
}

/// Widens `type` so that it holds a further value of a column of VALUES or of a UNION.
void widen(rows::DataType& type, const rows::DataType& other, const std::string& column, const Location& location,
           const ExpressionContext& context) {
  if (context.follows_postgres() && (is_string_literal_for(type, other) || is_string_literal_for(other, type))) {
    type = (type.is_text() ? other : type).or_null();
    if (type.is_timestamp() || type.id == rows::TypeId::Decimal) type = data_type_of(postgres_oid(type));
    return;
  }
  const auto common = context.dialect == Dialect::Postgres ? postgres_common_type(type, other) : rows::common_type(type, other);
  if (!common) {
    throw SqlError(sqlstate::kDatatypeMismatch, location,
                   column + " is " + rows::to_text(other.or_null()) + " here, and " + rows::to_text(type.or_null()) + " before");
  }
  type = *common;
}

/// Casts a value unless only its nullability differs, so that a time attribute stays one.
Expression in_type(const Expression& value, const rows::DataType& type, const Location& location, const ExpressionContext& context) {
  if (context.follows_postgres() && is_string_literal_for(value.type(), type))
    return bind_cast(of_postgres::converted(value, postgres_oid(type), context), type, location, context);
  if (context.dialect == Dialect::Postgres && value.type().id == rows::TypeId::Timestamp && type.id == rows::TypeId::TimestampLtz)
    return bind_cast(bind_call("AS INSTANT", {value}, location, context), type, location, context);
  return value.type().or_null() == type.or_null() ? value : bind_cast(value, type, location, context);
}

/// Whether this is a call that gives rows for each row to its left.
bool is_lateral_call(const syntax::From& from, const ExpressionContext& context) {
  return from.kind == FromKind::Unnest || is_vector_search(from) ||
         (from.kind == FromKind::Function && user_kind_of(from.call, context) != UserKind::None);
}

/// Returns the argument of UNNEST, or the rows of a user-defined table function as an ARRAY.
Expression bind_unnested_list(QueryBinder& binder, const syntax::From& from, Block& left) {
  const auto bind_argument = [&](const syntax::Expr& argument) { return binder.bind(argument, left, from.call.text); };
  if (from.kind == FromKind::Function) return bind_user_call(from.call, UserKind::Table, bind_argument, binder.context());
  if (from.call.arguments.size() != 1)
    throw SqlError(sqlstate::kUndefinedFunction, from.call.location, "UNNEST takes one ARRAY, MAP or MULTISET");
  Expression list = bind_argument(from.call.arguments.front());
  if (list.type().storage() == rows::Storage::List) return list;
  throw SqlError(sqlstate::kUndefinedFunction, from.call.arguments.front().location,
                 "UNNEST takes an ARRAY, a MAP or a MULTISET, not " + rows::to_text(list.type()));
}

}  // namespace

struct QueryBinder::With {
  With* enclosing = nullptr;
  std::map<std::string, RelationPtr> queries = {};
};

QueryBinder::QueryBinder(const Catalog& catalog, const ScriptSettings& settings, NamedRelations& named, std::vector<Notice>& notices)
    : catalog_(catalog),
      settings_(settings),
      script_ttl_(settings.state_ttl),
      named_(named),
      context_{session_of(settings), &catalog, catalog.current(), &notices, settings.dialect, settings.postgres} {}

QueryBinder::~QueryBinder() = default;

const rows::TableConnectors& QueryBinder::connectors() const { return named_.connectors(); }

void QueryBinder::notice(const Location& location, std::string message) { context_.notices->push_back({location, std::move(message)}); }

Expression QueryBinder::bind(const syntax::Expr& expression, Block& block, std::string_view clause) {
  BlockScope scope(*this, block, {clause});
  return bind_expression(expression, scope, context_);
}

Expression QueryBinder::bind_condition(const syntax::Expr& expression, Block& block, std::string_view clause) {
  BlockScope scope(*this, block, {clause});
  Expression condition = sql::bind_condition(expression, scope, context_, clause);
  refuse_clock_condition(condition, settings_, expression.location);
  notice_clock_values(*this, *block.relation, {condition}, "this condition", expression.location);
  return condition;
}

RelationPtr QueryBinder::bind_query(const syntax::Query& query) {
  const ScopedValue outermost(outermost_, &query);
  const RelationPtr result = as_relation(bind_any(query, nullptr), {}, query.location);
  return context_.postgres == nullptr ? result : with_object_names(result, context_);
}

Subquery QueryBinder::bind_subquery(const syntax::Query& query, const Block& outer) {
  const auto width = static_cast<std::uint32_t>(outer.relation->width());
  BoundQuery bound = bind_any(query, &outer);
  const auto as_joined = [&](Expressions values) {
    for (Expression& value : values) {
      value = rows::rewrite(value, [&](const Expression& part) -> std::optional<Expression> {
        if (!part.is_column()) return std::nullopt;
        const std::uint32_t index = part.index() >= kOuterColumns ? part.index() - kOuterColumns : part.index() + width;
        return part.as_column(index, std::string(part.name()));
      });
    }
    return values;
  };
  return {bound.relation, rows::all_of(as_joined(bound.correlated)), as_joined(bound.values), std::move(bound.names),
          as_joined(bound.of_no_rows)};
}

BoundQuery QueryBinder::bind_any(const syntax::Query& query, const Block* outer) {
  With with{with_};
  const ScopedValue in_with(with_, &with);
  const ScopedValue without_hint(settings_.state_ttl, script_ttl_);
  const ScopedValue without_hints(hints_, {});
  for (const syntax::NamedQuery& named : query.with) {
    RelationPtr relation =
        is_recursive(named) ? bind_recursive(named, outer) : as_relation(bind_any(*named.query, outer), named.columns, named.name.location);
    if (!with.queries.emplace(named.name.text, std::move(relation)).second) {
      throw SqlError(named.name.location, "WITH defines " + named.name.text + " twice");
    }
  }
  hints_ = SelectHints::of(query, *context_.notices);
  if (!hints_.state_ttls.empty() && query.from->kind != FromKind::Join) settings_.state_ttl = hints_.state_ttls.begin()->second;
  SelectBinder select(*this, query, outer);
  switch (query.kind) {
    case QueryKind::Select: return bind_select(query, outer);
    case QueryKind::Values: return std::move(select).bind_order_of(bind_values(query));
    case QueryKind::Nested: return std::move(select).bind_order_of(bind_any(query.inputs.front(), outer));
    default: return std::move(select).bind_order_of(bind_set(query, outer));
  }
}

RelationPtr QueryBinder::bind_recursive(const syntax::NamedQuery& named, const Block* outer) {
  const syntax::Query& query = *named.query;
  if (query.inputs.size() > 2 || !query.with.empty() || !query.order_by.empty() || query.limit || query.offset)
    throw SqlError(sqlstate::kFeatureNotSupported, query.location,
                   "Weir supports only a UNION of two queries, without further clauses, as a recursive query");
  const BoundQuery start = bind_any(query.inputs.front(), outer);
  if (start.is_correlated())
    throw CorrelatedRecursion(query.location, scope_of({.alias = named.name, .column_aliases = named.columns}, start.values, start.names));
  return evaluate_recursion(*this, named, as_relation(start, named.columns, query.location), [&](RelationPtr previous) {
    With with{with_, {{named.name.text, std::move(previous)}}};
    const ScopedValue in_with(with_, &with);
    const ScopedValue per_iteration(rebindings_, 0);
    return as_relation(bind_any(query.inputs.back(), outer), {}, query.location);
  });
}

BoundQuery QueryBinder::bind_select(const syntax::Query& query, const Block* outer) {
  for (ColumnList imported;;) {
    try {
      return SelectBinder(*this, query, outer).bind(imported);
    } catch (const OuterColumnsWanted& wanted) {
      if (wanted.outer != outer || std::ranges::includes(imported, wanted.columns) || !may_bind_again()) throw;
      imported.insert(imported.end(), wanted.columns.begin(), wanted.columns.end());
      imported = as_set(std::move(imported));
    }
  }
}

QueryBinder::StateTtl QueryBinder::state_ttl_of(const std::string& table) const {
  const auto hinted = hints_.state_ttls.find(table);
  return hinted == hints_.state_ttls.end() ? script_ttl_ : hinted->second;
}

LookupRetry QueryBinder::retry_of(const std::string& table) const {
  const auto hinted = hints_.retries.find(table);
  return hinted == hints_.retries.end() ? LookupRetry() : hinted->second;
}

bool QueryBinder::may_bind_again() { return ++rebindings_ <= kMostRebindings; }

BoundQuery QueryBinder::bind_values(const syntax::Query& query) {
  Block nothing{one_row(query.location)};
  std::vector<Expressions> listed;
  rows::Fields fields;
  for (const std::vector<syntax::Expr>& row : query.rows) {
    if (row.size() != query.rows.front().size()) {
      throw SqlError(row.empty() ? query.location : spanning(row.front().location, row.back().location),
                     "this row has " + count_of_columns(row.size()) + ", and the first has " + std::to_string(query.rows.front().size()));
    }
    Expressions& values = listed.emplace_back();
    for (const syntax::Expr& cell : row) {
      if (any_part(cell, is_subquery))
        throw SqlError(sqlstate::kFeatureNotSupported, cell.location,
                       "Weir does not support a subquery in VALUES; write SELECT ... UNION ALL");
      const std::size_t column = values.size();
      values.push_back(bind(cell, nothing, "VALUES"));
      if (column == fields.size())
        fields.push_back(
            {context_.follows_postgres() ? "column" + std::to_string(column + 1) : "EXPR$" + std::to_string(column), values.back().type()});
      else widen(fields[column].type, values.back().type(), "column " + std::to_string(column + 1) + " of VALUES", cell.location, context_);
    }
  }
  for (std::size_t row = 0; row < listed.size(); ++row) {
    for (std::size_t column = 0; column < fields.size(); ++column) {
      listed[row][column] = in_type(listed[row][column], fields[column].type, query.rows[row][column].location, context_);
    }
  }
  return BoundQuery::of(listed_values(fields, std::move(listed), query.location));
}

BoundQuery QueryBinder::bind_set(const syntax::Query& query, const Block* outer) {
  const std::string verb = query.kind == QueryKind::Union ? "UNION" : query.kind == QueryKind::Except ? "EXCEPT" : "INTERSECT";
  Relations inputs;
  rows::Fields fields;
  for (const syntax::Query& input : query.inputs) {
    const Relation& bound = *inputs.emplace_back(as_relation(bind_any(input, outer), {}, input.location));
    if (inputs.size() == 1) fields = bound.fields();
    if (bound.width() != fields.size()) {
      throw SqlError(
          sqlstate::kSyntaxError, input.location,
          "this input of " + verb + " has " + count_of_columns(bound.width()) + ", and the first has " + std::to_string(fields.size()));
    }
    for (std::size_t i = 0; i < fields.size(); ++i) {
      widen(fields[i].type, bound.columns()[i].type, "column '" + fields[i].name + "' of " + verb, input.location, context_);
    }
  }
  const std::vector<std::string> names = mapped(fields, &rows::Field::name);
  for (std::size_t i = 0; i < inputs.size(); ++i) {
    Expressions values = inputs[i]->all_columns();
    for (std::size_t column = 0; column < values.size(); ++column) {
      values[column] = in_type(values[column], fields[column].type, query.inputs[i].location, context_);
      if (query.kind != QueryKind::Union) values[column] = postgres_group_key(values[column], context_);
    }
    inputs[i] = projected(inputs[i], std::move(values), names, query.inputs[i].location);
  }
  if (query.kind != QueryKind::Union) warn_of_textual_equality(fields, verb, query.location, context_);
  if (query.kind != QueryKind::Union) return BoundQuery::of(bind_except_or_intersect(*this, query, std::move(inputs)));
  const RelationPtr all = union_all(std::move(inputs), query.location);
  return BoundQuery::of(query.all ? all : bind_distinct(*this, all, query.location));
}

Scope QueryBinder::scope_of(const syntax::From& from, const Expressions& values, const std::vector<std::string>& names) {
  const std::vector<std::string> called = renamed(names, from.column_aliases);
  const std::vector<std::string> table = from.alias.text.empty() ? std::vector<std::string>() : std::vector{from.alias.text};
  Scope scope;
  for (std::size_t i = 0; i < values.size(); ++i) {
    const Expression& value = values[i];
    scope.columns.push_back({table, called[i], value.is_column() ? Expression::column(value.index(), value.type(), called[i]) : value});
    scope.columns.back().proves_row = !value.type().nullable;
  }
  return scope;
}

Block QueryBinder::bind_from(const syntax::From& from, const Block* outer) {
  switch (from.kind) {
    case FromKind::Table:
      if (from.as_of && !is_time_travel(from))
        throw SqlError(from.as_of->location, "FOR SYSTEM_TIME AS OF a time attribute is allowed only on the right side of a join");
      return bind_table(from, outer);
    case FromKind::Subquery: return named_block(from, as_relation(bind_any(*from.query, outer), {}, from.query->location), outer);
    case FromKind::Join: {
      const bool unnests = is_lateral_call(from.inputs[1], context_);
      Block joined = unnests ? bind_unnest(from.inputs[1], bind_from(from.inputs[0], outer), &from) : bind_join(*this, from, outer);
      if (context_.postgres != nullptr) mark_padded_tables(joined.scope, from);
      if (from.alias.text.empty()) return joined;
      Expressions values;
      std::vector<std::string> names;
      for (const NamedColumn* column : joined.scope.star({})) {
        values.push_back(column->value);
        names.push_back(column->name);
      }
      return {joined.relation, scope_of(from, values, names), outer};
    }
    case FromKind::Window: return named_block(from, bind_window_table(*this, from, bind_from(from.inputs.front(), outer)), outer);
    case FromKind::Match: return named_block(from, bind_match(*this, from, bind_from(from.inputs.front(), outer)), outer);
    case FromKind::Unnest:
    case FromKind::Apply:
    case FromKind::Function: break;
  }
  if (is_lateral_call(from, context_)) return bind_unnest(from, {one_row(from.location), {}, outer}, nullptr);
  return named_block(from, bind_table_function(*this, from, outer), outer);
}

Block QueryBinder::bind_table(const syntax::From& from, const Block* outer) {
  const Location location = syntax::location_of(from.path);
  RelationPtr relation = find_with(from.path);
  if (relation == nullptr && context_.postgres != nullptr) relation = bind_system_table(*this, from.path);
  const CatalogEntryPtr entry = relation == nullptr ? catalog_.table(from.path, context_.database) : nullptr;
  const bool is_table = entry != nullptr && entry->kind == CatalogEntry::Kind::Table;
  if (!is_table && !from.hints.empty()) {
    throw SqlError(from.hints.front().name.location, syntax::text_of(from.path) + " is a view, and only a table can have a hint");
  }
  const ScopedValue without_hint(settings_.state_ttl, script_ttl_);
  std::vector<syntax::Hint> hints = from.hints;
  if (is_time_travel(from)) hints.push_back(time_travel_hint(*this, from, is_table ? entry.get() : nullptr));
  if (entry != nullptr) relation = is_table ? named_.table({entry, hints, location}, settings_, context_) : bind_view(entry);
  Block block = named_block(from, relation, outer);
  if (!from.alias.text.empty()) return block;
  std::vector<std::string> table = mapped(from.path, &syntax::Name::text);
  if (entry != nullptr) {
    const Database database = entry->stored && context_.dialect != Dialect::Script ? entry->written_in : entry->database;
    table = {database.catalog, database.name, entry->name.text};
  }
  for (NamedColumn& column : block.scope.columns) column.table = table;
  return block;
}

RelationPtr QueryBinder::find_with(const syntax::Path& path) {
  if (path.size() != 1) return nullptr;
  for (const With* with = with_; with != nullptr; with = with->enclosing) {
    if (const auto found = with->queries.find(path.front().text); found != with->queries.end()) return found->second;
  }
  if (with_ == nullptr || catalog_.find_table(path, context_.database) != nullptr) return nullptr;
  for (const With* with = with_; with != nullptr; with = with->enclosing) {
    for (const auto& [name, relation] : with->queries) {
      if (equal_but_for_case(name, path.front().text)) return relation;
    }
  }
  return nullptr;
}

RelationPtr QueryBinder::bind_view(const CatalogEntryPtr& view) {
  if (is_stored_materialized_view(*view)) return bind_stored_view(view, named_, context_);
  if (RelationPtr known = named_.view(view)) return known;
  const ScopedValue in_view(view_query_, view->query.get());
  const ScopedValue<With*> without_with(with_, nullptr);
  const ScopedValue in_its_database(context_.database, view->written_in);
  RelationPtr relation = as_relation(bind_any(*view->query, nullptr), view->column_names, view->name.location);
  named_.add_view(view, relation);
  return relation;
}

Block QueryBinder::bind_unnest(const syntax::From& from, Block left, const syntax::From* join) {
  const syntax::JoinKind kind = join == nullptr ? syntax::JoinKind::Cross : join->join;
  if (kind == syntax::JoinKind::Right || kind == syntax::JoinKind::Full) {
    throw SqlError(join->location, from.call.text + " depends on the left side's row, so it cannot be used in a RIGHT or FULL JOIN");
  }
  if (join != nullptr && (join->natural || !join->using_columns.empty()))
    throw SqlError(join->location, "a join with " + from.call.text + " cannot have USING or NATURAL; write ON");
  if (is_vector_search(from)) return bind_vector_search(*this, from, std::move(left), join);
  const Expression list = bind_unnested_list(*this, from, left);
  notice_clock_values(*this, *left.relation, {list}, from.call.text, from.location);
  const Extended listed = extended(left.relation, {list}, from.location);
  const std::size_t width = listed.relation->width();
  Block block = left;
  UnnestClause clause{listed.columns.front(), from.with_ordinality, kind == syntax::JoinKind::Left};
  block.relation = unnested(listed.relation, clause, from.location);
  Expressions values;
  std::vector<std::string> names;
  for (std::size_t i = width; i < block.relation->width(); ++i) {
    const Attribute& column = block.relation->columns()[i];
    values.push_back(Expression::column(static_cast<std::uint32_t>(i - width), column.type));
    names.push_back(!column.name.empty() ? column.name : from.alias.text.empty() ? "EXPR$0" : from.alias.text);
  }
  Scope own = scope_of(from, values, names);
  if (context_.follows_postgres()) adapt_function_columns(own, from);
  block.scope = Scope::joined(left.scope, own, width, block.relation->columns(), from.location);
  if (join == nullptr || !join->on) return block;
  if (clause.keeps_empty && any_part(*join->on, is_subquery))
    throw SqlError(sqlstate::kFeatureNotSupported, join->on->location,
                   "Weir does not support subqueries in the ON clause of a LEFT JOIN with " + from.call.text);
  clause.condition = bind_condition(*join->on, block, "ON");
  block.relation = clause.keeps_empty ? unnested(listed.relation, clause, from.location)
                                      : filtered(block.relation, *clause.condition, join->on->location);
  return block;
}

}  // namespace weir::sql
