#include <algorithm>

#include <weir/rows/calls.hpp>
#include <weir/rows/simplify.hpp>
#include <weir/sql/block_scope.hpp>
#include <weir/sql/calc.hpp>
#include <weir/sql/clauses.hpp>
#include <weir/sql/clock_conditions.hpp>
#include <weir/sql/former_time.hpp>
#include <weir/sql/join.hpp>
#include <weir/sql/join_operators.hpp>
#include <weir/sql/subquery_join.hpp>
#include <weir/sql/time_travel.hpp>

namespace weir::sql {
namespace {

JoinType type_of_join(syntax::JoinKind kind) {
  switch (kind) {
    case syntax::JoinKind::Left: return JoinType::Left;
    case syntax::JoinKind::Right: return JoinType::Right;
    case syntax::JoinKind::Full: return JoinType::Full;
    default: return JoinType::Inner;
  }
}

/// Returns the name by which a hint refers to a side.
std::string hinted_name_of(const syntax::From& side) {
  return side.alias.text.empty() && side.kind == syntax::From::Kind::Table ? side.path.back().text : side.alias.text;
}

void add_subqueries(const syntax::Expr& expression, std::vector<const syntax::Expr*>& outermost) {
  if (is_subquery(expression)) return outermost.push_back(&expression);
  for (const syntax::Expr& argument : expression.arguments) add_subqueries(argument, outermost);
}

/// Binds one JOIN of a FROM clause. It first builds the cross join, so that ON can be bound over the columns of both sides, and then builds
/// the join with its real type and condition.
class JoinBinder {
 public:
  JoinBinder(QueryBinder& binder, const syntax::From& from, const Block* outer)
      : binder_(binder), from_(from), right_from_(from.inputs[1]), outer_(outer), left_(binder.bind_from(from.inputs[0], outer)) {}

  Block bind() {
    if (right_from_.kind == syntax::From::Kind::Subquery && right_from_.lateral) return bind_lateral();
    const Block right = right_from_.as_of ? binder_.bind_table(right_from_, outer_) : binder_.bind_from(right_from_, outer_);
    JoinClause clause = all_pairs_with(right.relation);
    const bool is_temporal = right_from_.as_of && !is_time_travel(right_from_);
    if (is_temporal) bind_as_of(clause, right);

    Block block = block_of(joined(clause), right.scope);
    const RelationPtr all_pairs = block.relation;
    clause.condition = bind_join_condition(block, right.scope);
    clause.type = type_of_join(from_.join);
    const Expression condition = clause.condition;
    if (block.relation == all_pairs) {
      block = block_of(joined(std::move(clause)), right.scope);
    } else if (clause.type != JoinType::Inner) {
      if (is_temporal) refuse_subquery_in_outer_join();
      return bind_with_subqueries_first(right);
    } else {
      block.relation = filtered(block.relation, clause.condition, from_.location);
    }
    if (binder_.context().postgres != nullptr) mark_matched_columns(block.scope, condition);
    merge_common_columns(block.scope, right.scope);
    return block;
  }

 private:
  /// A column of USING or NATURAL: its two indexes in the joined scope.
  using Common = std::array<std::size_t, 2>;

  JoinClause all_pairs_with(RelationPtr right) const {
    JoinClause clause = cross_join_of(binder_, left_.relation, std::move(right), from_.location);
    for (const std::uint32_t side : {kLeftSide, kRightSide})
      clause.time_to_live[side] = binder_.state_ttl_of(hinted_name_of(from_.inputs[side]));
    clause.is_broadcast = binder_.is_broadcast(hinted_name_of(right_from_)) ||
                          (!right_from_.path.empty() && binder_.is_broadcast(right_from_.path.back().text));
    return clause;
  }

  Block block_of(RelationPtr relation, const Scope& right) const {
    Scope scope = Scope::joined(left_.scope, right, left_.relation->width(), relation->columns(), from_.location);
    return {std::move(relation), std::move(scope), outer_};
  }

  /// Marks the columns that cannot be NULL in the rows that a side contributes, because the condition needs their values.
  void mark_matched_columns(Scope& scope, const Expression& condition) const {
    for (NamedColumn& column : scope.columns) {
      if (!column.value.is_column()) continue;
      const std::uint32_t index = column.value.index();
      if (rows::preserves(type_of_join(from_.join), index < left_.relation->width() ? kLeftSide : kRightSide)) continue;
      column.proves_row = column.proves_row || rows::rejects_nulls(condition, index, index + 1);
    }
  }

  void refuse_subquery_in_outer_join() const {
    if (type_of_join(from_.join) != JoinType::Inner)
      throw SqlError(sqlstate::kFeatureNotSupported, from_.on->location,
                     "Weir does not support subqueries in the ON clause of a LEFT JOIN with LATERAL or FOR SYSTEM_TIME AS OF");
  }

  /// Binds a subquery over one side, which gains columns for it. Returns nullopt if the subquery refers to the other side.
  std::optional<Expression> bind_within(Block& side, const syntax::Expr& subquery) {
    if (!binder_.may_bind_again()) return std::nullopt;
    Block alone{side.relation, side.scope};
    try {
      Expression value = binder_.bind(subquery, alone, "ON");
      side.relation = alone.relation;
      return value;
    } catch (const SqlError&) {  // it was already bound over both sides, so the only possible error is an unknown name
      return std::nullopt;
    }
  }

  /// An outer join cannot leave its condition to a filter, so each subquery of its ON becomes a column of a side.
  Block bind_with_subqueries_first(Block right) {
    std::vector<const syntax::Expr*> subqueries;
    add_subqueries(*from_.on, subqueries);
    BoundCalls values;
    BoundCalls of_right;
    for (const syntax::Expr* subquery : subqueries) {
      if (const auto value = bind_within(left_, *subquery)) values.emplace(subquery, *value);
      else if (const auto other = bind_within(right, *subquery)) of_right.emplace(subquery, *other);
      else throw SqlError(subquery->location, "a subquery in the ON clause of an outer join can refer to the columns of only one side");
    }
    JoinClause clause = all_pairs_with(right.relation);
    for (const auto& [subquery, value] : of_right) values.emplace(subquery, rows::shift_columns(value, clause.first_column(kRightSide)));
    Block pairs = block_of(joined(clause), right.scope);
    BlockScope scope(binder_, pairs, {.clause = "ON", .subqueries = &values});
    clause.condition = bind_condition(*from_.on, scope, binder_.context(), "ON");
    refuse_clock_condition(clause.condition, binder_.settings(), from_.on->location);
    notice_clock_values(binder_, *pairs.relation, {clause.condition}, "this condition", from_.on->location);
    clause.type = type_of_join(from_.join);
    return block_of(joined(std::move(clause)), right.scope);
  }

  void require_inner_or_left(const std::string& what) const {
    if (rows::preserves(type_of_join(from_.join), kRightSide)) throw SqlError(from_.location, what + " needs an inner or a left join");
  }

  std::vector<Common> common_columns(const Scope& right) const {
    std::vector<syntax::Name> names = from_.using_columns;
    for (const NamedColumn* column : from_.natural ? left_.scope.star({}) : std::vector<const NamedColumn*>()) {
      const auto is_namesake = [&](const NamedColumn& other) { return !other.needs_table && other.name == column->name; };
      if (std::ranges::any_of(right.columns, is_namesake)) names.push_back({column->name, from_.location});
    }
    std::vector<Common> common;
    for (const syntax::Name& name : names) {
      const auto number_in = [&](const Scope& scope) {
        const std::optional<Scope::Found> found = scope.find({name});
        if (!found) scope.fail_unknown({name});
        return static_cast<std::size_t>(found->column - scope.columns.data());
      };
      const Common column{number_in(left_.scope), left_.scope.columns.size() + number_in(right)};
      if (std::ranges::count(common, column) > 0) throw SqlError(name.location, "USING names '" + name.text + "' twice");
      common.push_back(column);
    }
    return common;
  }

  Expression bind_join_condition(Block& block, const Scope& right) {
    if (from_.on) return binder_.bind_condition(*from_.on, block, "ON");
    Expressions equalities;
    for (const auto& [a, b] : common_columns(right))
      equalities.push_back(bind_call("=", {block.scope.columns[a].value, block.scope.columns[b].value}, from_.location, binder_.context()));
    return rows::all_of(std::move(equalities));
  }

  /// The columns of USING come first and only once, with the value of the side that is not padded with NULLs.
  void merge_common_columns(Scope& scope, const Scope& right) const {
    std::vector<NamedColumn> merged;
    for (const auto& [a, b] : common_columns(right)) {
      NamedColumn& of_left = scope.columns[a];
      NamedColumn& of_right = scope.columns[b];
      Expression value = bind_call("COALESCE", {of_left.value, of_right.value}, from_.location, binder_.context());
      if (from_.join != syntax::JoinKind::Full)
        value = rows::cast_to(from_.join == syntax::JoinKind::Right ? of_right.value : of_left.value, value.type(), binder_.session());
      merged.push_back({{}, of_left.name, std::move(value)});
      of_left.needs_table = of_right.needs_table = true;
    }
    scope.columns.insert(scope.columns.begin(), merged.begin(), merged.end());
  }

  /// Processing time is the same on both sides, so AS OF may also name a PROCTIME() column of the table that is looked up.
  bool is_as_of_own_processing_time(const Block& right) const {
    const syntax::Expr& time = *right_from_.as_of;
    if (time.kind != syntax::Expr::Kind::Name || left_.scope.find(time.path)) return false;
    const std::optional<Scope::Found> found = right.scope.find(time.path);
    return found && found->names == time.path.size() && found->column->value.is_column() &&
           right.relation->columns()[found->column->value.index()].time == TimeKind::Processing;
  }

  void bind_as_of(JoinClause& clause, const Block& right) {
    require_inner_or_left("FOR SYSTEM_TIME AS OF");
    if (is_as_of_own_processing_time(right)) return bind_lookup(clause);
    Block stream = left_;
    const Expression time = binder_.bind(*right_from_.as_of, stream, "FOR SYSTEM_TIME AS OF");
    const bool has_subquery = stream.relation != left_.relation;
    const TimeKind kind = has_subquery
                              ? TimeKind::None
                              : present_or_former_time(time, left_.relation, right_from_.as_of->location, *binder_.context().notices);
    if (kind == TimeKind::Processing) return bind_lookup(clause);
    if (kind == TimeKind::None) {
      throw SqlError(
          right_from_.as_of->location,
          "FOR SYSTEM_TIME AS OF needs a time attribute of the left side: a column that has a WATERMARK, or one that is PROCTIME()");
    }
    bind_versions(clause, time);
  }

  void bind_lookup(JoinClause& clause) const {
    const Scan* scan = scan_of_table(clause.side(kRightSide));
    const rows::SourceProperties* reading = scan == nullptr ? nullptr : &scan->table().reading;
    if (reading == nullptr || (!reading->has_lookup && (!reading->bounded || reading->changes != rows::RowChanges::Appends))) {
      throw SqlError(right_from_.location,
                     "a lookup join needs a table whose connector supports lookups, or a bounded append-only table, and '" +
                         syntax::text_of(right_from_.path) + "' is neither; join it as of an event time, or without FOR SYSTEM_TIME");
    }
    clause.reading = JoinClause::Reading::Lookup;
    clause.retry = binder_.retry_of(hinted_name_of(right_from_));
    if (clause.retry.times == 0) clause.retry = binder_.retry_of(right_from_.path.back().text);
  }

  void bind_versions(JoinClause& clause, const Expression& time) const {
    RelationPtr& table = clause.sides[kRightSide];
    const std::string name = "'" + syntax::text_of(right_from_.path) + "'";
    const auto version_time = std::ranges::find(table->columns(), TimeKind::Event, &Attribute::time);
    if (version_time == table->columns().end())
      throw SqlError(right_from_.location, name + " is not a versioned table, since it has no event time: give it a WATERMARK");
    if (table->properties().unique_keys.empty()) {
      throw SqlError(right_from_.location,
                     name +
                         " is not a versioned table, since it has no primary key: declare one, or deduplicate it in a "
                         "view with ROW_NUMBER() OVER (PARTITION BY key ORDER BY time DESC) = 1");
    }
    if (version_time->type.id != time.type().id) {
      throw SqlError(right_from_.as_of->location, "this time is a " + rows::to_text(time.type().or_null()) + " and that of " + name +
                                                      " a " + rows::to_text(version_time->type.or_null()) +
                                                      "; a temporal join needs the same type");
    }
    clause.reading = JoinClause::Reading::Versions;
    clause.times = {time.index(), static_cast<std::uint32_t>(version_time - table->columns().begin())};
    clause.version_key = table->properties().unique_keys.front();
    if (RelationPtr upserts = table->as_upserts(clause.version_key)) table = std::move(upserts);
  }

  Block bind_lateral() {
    require_inner_or_left("LATERAL");
    if (from_.natural || !from_.using_columns.empty())
      throw SqlError(sqlstate::kFeatureNotSupported, from_.location, "Weir does not support USING or NATURAL with LATERAL; write ON");
    const Subquery subquery = binder_.bind_subquery(*right_from_.query, left_);
    JoinClause clause = all_pairs_with(subquery.relation);
    clause.condition = subquery.condition;
    // As in Flink, a correlated aggregate of empty input produces its row only in a left join.
    const bool has_one_row = (from_.join == syntax::JoinKind::Left || binder_.context().follows_postgres()) &&
                             !subquery.values_of_no_rows.empty() && !subquery.condition.is_true();
    Expressions values = subquery.values;
    if (has_one_row) {
      clause.type = JoinType::Left;
      values = values_of_left_join(clause, values, subquery.values_of_no_rows);
    }
    Block block = lateral_block(joined(clause), values, subquery.names);
    const RelationPtr all_pairs = block.relation;
    const Expression on = from_.on ? binder_.bind_condition(*from_.on, block, "ON") : rows::boolean_of(true);
    if (block.relation != all_pairs) refuse_subquery_in_outer_join();
    if (from_.join != syntax::JoinKind::Left) {
      block.relation = filtered(block.relation, on, from_.location);
      return block;
    }
    if (has_one_row) {
      for (Expression& value : values) value = rows::if_else(on, value, rows::null_of(value.type()), binder_.session());
      return lateral_block(all_pairs, values, subquery.names);
    }
    clause.type = JoinType::Left;
    clause.condition = rows::all_of({clause.condition, on});
    values = values_of_left_join(clause, values, {});
    return lateral_block(joined(std::move(clause)), values, subquery.names);
  }

  /// `values` must already refer to the columns of the joined relation.
  Block lateral_block(RelationPtr relation, const Expressions& values, const std::vector<std::string>& names) const {
    Scope scope = Scope::joined(left_.scope, QueryBinder::scope_of(right_from_, values, names), 0, relation->columns(), from_.location);
    return {std::move(relation), std::move(scope), outer_};
  }

  QueryBinder& binder_;
  const syntax::From& from_;
  const syntax::From& right_from_;
  const Block* outer_;
  Block left_;
};

}  // namespace

Block bind_join(QueryBinder& binder, const syntax::From& from, const Block* outer) { return JoinBinder(binder, from, outer).bind(); }

}  // namespace weir::sql
