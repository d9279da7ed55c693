// Binds GROUP BY and the calls that have one value per group; see clauses.hpp.
#include <algorithm>
#include <map>
#include <unordered_map>

#include <weir/base/mapped.hpp>
#include <weir/rows/calls.hpp>
#include <weir/sql/calc.hpp>
#include <weir/sql/clauses.hpp>
#include <weir/sql/former_time.hpp>
#include <weir/sql/group_planner.hpp>
#include <weir/sql/postgres_keys.hpp>
#include <weir/sql/user_call_binder.hpp>

namespace weir::sql {
namespace {

constexpr std::size_t kMostGroupingArguments = 63;  // bits of a BIGINT

bool is_group_window(std::string_view name) { return name == "TUMBLE" || name == "HOP" || name == "SESSION"; }

/// Returns the suffix of TUMBLE_START, HOP_ROWTIME and similar functions, such as "START". Empty for other functions.
std::string_view window_property_of(std::string_view name) {
  const std::size_t cut = name.find('_');
  if (cut == std::string_view::npos || !is_group_window(name.substr(0, cut))) return {};
  const std::string_view property = name.substr(cut + 1);
  return property == "START" || property == "END" || property == "ROWTIME" || property == "PROCTIME" ? property : std::string_view();
}

bool asks_for_set(std::string_view name) { return name == "GROUPING" || name == "GROUPING_ID" || name == "GROUP_ID"; }

bool groups_by_comparison_key(const Expression& value, const ExpressionContext& context) {
  return context.postgres != nullptr && needs_comparison_key(value.type());
}

/// Returns an aggregate that picks one of the equal values of a group, to be shown in place of their comparison key.
BoundAggregate representative_of(const Expression& value, const Location& location, const ExpressionContext& context) {
  BoundAggregate call =
      aggregate_of(value.type().is_nested() ? rows::AggregateKind::FirstValue : rows::AggregateKind::Min, {value}, location);
  call.call.overflow_fails = context.session.overflow_fails;  // as in a written call, which then shares its state
  return call;
}

/// Binds the keys, the grouping sets, a group window and the aggregate calls of one SELECT, and passes them to plan_groups(). In a
/// correlated subquery the correlation columns are added to every grouping set.
class GroupBinder {
 public:
  GroupBinder(QueryBinder& binder, const GroupClause& clause, Block rows) : binder_(binder), clause_(clause), rows_(std::move(rows)) {
    request_.spec.location = clause.location;
  }

  Groups bind() {
    bind_keys();
    const std::size_t written_keys = request_.spec.keys.size();
    ColumnList correlated;  // key indexes
    for (const std::uint32_t column : rows_.correlation) correlated.push_back(number_of(rows_.relation->column(column)));
    for (ColumnList& set : request_.sets) {
      set.insert(set.end(), correlated.begin(), correlated.end());
      set = as_set(std::move(set));
    }
    std::vector<std::size_t> aggregates;
    aggregates.reserve(clause_.calls.size());
    for (const syntax::Expr* call : clause_.calls)
      aggregates.push_back(is_aggregate_call(*call, binder_.context()) ? add_aggregate(*call) : 0);
    std::map<std::size_t, std::size_t> representatives;  // the index of a call for each key that needs one
    for (std::uint32_t key = 0; key < written_keys; ++key) {
      const Expression& value = request_.spec.keys[key];
      if (groups_by_comparison_key(value, binder_.context()) && std::ranges::count(correlated, key) == 0)
        representatives[key] = add_call(representative_of(value, clause_.location, binder_.context()));
    }
    GroupRequest request = request_;
    for (Expression& key : std::span(request.spec.keys).first(written_keys)) key = postgres_group_key(key, binder_.context());
    for (const auto& [key, call] : representatives) request.spec.keys[key] = postgres_comparison_key(request.spec.keys[key]);
    plan_ = plan_groups(binder_, rows_.relation, std::move(request));

    Groups groups{plan_.relation, {}, {}};
    for (std::size_t key = 0; key < written_keys; ++key) groups.keys.push_back({request_.spec.keys[key], plan_.keys[key]});
    for (const auto& [key, call] : representatives) {  // a key is also NULL in the grouping sets that lack it
      const Expression& value = plan_.calls[call];
      groups.keys[key].of_groups = rows::if_else(rows::is_null(plan_.keys[key]), rows::null_of(value.type()), value, binder_.session());
    }
    for (const std::uint32_t key : correlated) groups.correlation.push_back(plan_.keys[key].index());
    for (std::size_t i = 0; i < clause_.calls.size(); ++i) {
      const syntax::Expr& call = *clause_.calls[i];
      const bool is_aggregate = is_aggregate_call(call, binder_.context());
      groups.calls.push_back(is_aggregate ? plan_.calls[aggregates[i]] : bind_other_call(call));
      if (clause_.keys.empty())
        groups.of_no_rows.push_back(is_aggregate ? request_.spec.calls[aggregates[i]].of_no_rows() : groups.calls.back());
    }
    return groups;
  }

 private:
  struct WrittenWindow {
    Expression time;
    WindowShape shape;

    friend bool operator==(const WrittenWindow&, const WrittenWindow&) = default;
  };

  std::uint32_t number_of(const Expression& key) {
    const auto [entry, is_new] = key_numbers_.try_emplace(key, static_cast<std::uint32_t>(key_numbers_.size()));
    if (is_new) request_.spec.keys.push_back(key);
    return entry->second;
  }

  void bind_keys() {
    std::vector<const syntax::Expr*> items;
    for (const syntax::Expr& item : clause_.keys) {
      if (item.kind != syntax::Expr::Kind::Call || !is_group_window(item.text)) {
        items.push_back(&item);
        continue;
      }
      if (window_) throw SqlError(sqlstate::kUndefinedFunction, item.location, "GROUP BY takes only one window");
      window_ = bind_window(item, item.text);
      const Location& location = item.arguments.front().location;
      WindowShape shape = window_->shape;
      shape.time = present_or_former_time(window_->time, rows_.relation, location, *binder_.context().notices);
      request_.windowing = bind_windowing(shape, window_->time, rows_, binder_, location);
      if (shape.time == TimeKind::Processing && !rows_.relation->properties().append_only())
        binder_.notice(
            location,
            "the input is updating: a retraction applies to the window in which its row arrived, and counts as late if that has closed");
    }
    request_.sets = grouping_sets_of(items, [&](const syntax::Expr& key) {
      if (key.kind == syntax::Expr::Kind::Call && is_group_window(key.text)) {
        throw SqlError(key.location, "a group window cannot be part of a grouping set; list it directly in GROUP BY");
      }
      return number_of(binder_.bind(key, rows_, "GROUP BY"));
    });
  }

  WrittenWindow bind_window(const syntax::Expr& call, std::string_view function) {
    if (call.arguments.size() != (function == "HOP" ? 3 : 2)) {
      const std::string intervals = function == "HOP" ? "a slide and a size" : function == "SESSION" ? "a gap" : "a size";
      throw SqlError(sqlstate::kUndefinedFunction, call.location,
                     call.text + " takes a time and " + intervals + "; for an offset use the window table function");
    }
    return {binder_.bind(call.arguments.front(), rows_, call.text),
            bind_window_shape(function, std::span(call.arguments).subspan(1), binder_)};
  }

  std::size_t add_aggregate(const syntax::Expr& call) {
    const auto bind_argument = [&](const syntax::Expr& argument) { return binder_.bind(argument, rows_, call.text); };
    rows_.uses_own_column = rows_.uses_outer_column = false;
    BoundAggregate bound = bind_aggregate(call, bind_argument, binder_.context());
    if (binder_.context().follows_postgres() && rows_.uses_outer_column && !rows_.uses_own_column) {
      throw SqlError(sqlstate::kFeatureNotSupported, call.location,
                     "this aggregate has only columns of an enclosing query, so PostgreSQL computes it over the rows of that query, which "
                     "Weir does not support; move it out of the subquery");
    }
    return add_call(std::move(bound));
  }

  /// Returns the index of the call. Equal calls are computed once.
  std::size_t add_call(BoundAggregate bound) {
    const auto [entry, is_new] = call_numbers_.try_emplace(bound.identity(), call_numbers_.size());
    if (is_new) request_.spec.calls.push_back(std::move(bound));
    return entry->second;
  }

  Expression bind_other_call(const syntax::Expr& call) {
    if (call.filter || call.distinct)
      throw SqlError(sqlstate::kUndefinedFunction, call.location, call.text + " takes neither FILTER nor DISTINCT");
    if (call.text == "GROUP_ID") return by_set(ordinals_of_sets(call));
    return asks_for_set(call.text) ? by_set(missing_keys_of_sets(call)) : bind_window_property(call);
  }

  Expression bind_window_property(const syntax::Expr& call) {
    const std::string function = call.text.substr(0, call.text.find('_'));
    if (!window_ || bind_window(call, function) != *window_) {
      throw SqlError(call.location, call.text + " needs " + function + " with the same arguments in GROUP BY");
    }
    const std::string_view property = window_property_of(call.text);
    if (property == "PROCTIME") return bind_call("PROCTIME", {}, call.location, binder_.context());
    if (property == "ROWTIME" && request_.windowing->shape.time == TimeKind::Processing) {
      throw SqlError(call.location, "a processing-time window has no event time; use " + function + "_PROCTIME");
    }
    return plan_.bounds[property == "START" ? 0 : property == "END" ? 1 : 2];
  }

  /// Returns GROUP_ID for each grouping set: the number of equal sets before it.
  std::vector<std::int64_t> ordinals_of_sets(const syntax::Expr& call) const {
    if (!call.arguments.empty()) throw SqlError(sqlstate::kUndefinedFunction, call.location, "GROUP_ID takes no arguments");
    std::map<ColumnList, std::int64_t> seen;
    return mapped(request_.sets, [&](const ColumnList& set) -> std::int64_t { return seen[set]++; });
  }

  /// Returns GROUPING for each grouping set: one bit for each argument that the set lacks. The last argument has the lowest bit.
  std::vector<std::int64_t> missing_keys_of_sets(const syntax::Expr& call) {
    if (call.arguments.empty() || call.arguments.size() > kMostGroupingArguments) {
      throw SqlError(sqlstate::kUndefinedFunction, call.location,
                     call.text + " takes 1 to " + std::to_string(kMostGroupingArguments) + " keys of GROUP BY");
    }
    std::vector<std::int64_t> bits(request_.sets.size());
    for (const syntax::Expr& argument : call.arguments) {
      const auto key = key_numbers_.find(binder_.bind(argument, rows_, call.text));
      if (key == key_numbers_.end())
        throw SqlError(sqlstate::kUndefinedFunction, argument.location, call.text + " takes only expressions that are in GROUP BY");
      for (std::size_t set = 0; set < bits.size(); ++set) {
        bits[set] = 2 * bits[set] + (std::ranges::binary_search(request_.sets[set], key->second) ? 0 : 1);
      }
    }
    return bits;
  }

  /// Returns an expression that selects from `values` by the row's grouping set.
  Expression by_set(const std::vector<std::int64_t>& values) const {
    Expressions constants = mapped(values, [&](std::int64_t value) { return rows::integer_of(value, rows::TypeId::BigInt); });
    if (std::ranges::count(values, values.front()) == std::ssize(values)) return constants.front();
    const rows::DataType type = constants.front().type();
    const Expression all = rows::make_call("ARRAY", std::move(constants), binder_.session());
    return rows::make_call("ITEM", {all, plan_.set}, binder_.session()).with_type(type);
  }

  QueryBinder& binder_;
  const GroupClause& clause_;
  Block rows_;
  GroupRequest request_;
  std::optional<WrittenWindow> window_;
  std::unordered_map<Expression, std::uint32_t, Expression::Hash> key_numbers_;
  std::map<std::string, std::size_t> call_numbers_;  // by identity
  GroupPlan plan_;
};

}  // namespace

bool is_group_call(const syntax::Expr& call, const ExpressionContext& context) {
  if (const UserKind kind = user_kind_of(call, context); kind != UserKind::None) return kind == UserKind::Aggregate && !call.over;
  if (call.kind != syntax::Expr::Kind::Call || call.over || call.path.size() > 1) return false;
  return is_aggregate_function(call.text) || asks_for_set(call.text) || !window_property_of(call.text).empty();
}

Groups bind_group_by(QueryBinder& binder, const GroupClause& clause, Block rows) {
  return GroupBinder(binder, clause, std::move(rows)).bind();
}

RelationPtr bind_distinct(QueryBinder& binder, RelationPtr input, const Location& location, const ColumnList& correlation) {
  const std::vector<std::string> names = mapped(input->columns(), &Attribute::name);
  const Expressions normal = mapped(input->all_columns(), [&](const Expression& key) { return postgres_group_key(key, binder.context()); });
  if (normal != input->all_columns()) input = projected(input, normal, names, location);
  GroupSpec spec{.keys = input->all_columns(), .location = location};
  ColumnList shown = first_columns(input->width());
  for (std::uint32_t i = 0; i < shown.size(); ++i) {
    if (!groups_by_comparison_key(spec.keys[i], binder.context()) || std::ranges::count(correlation, i) > 0) continue;
    shown[i] = static_cast<std::uint32_t>(shown.size() + spec.calls.size());
    spec.calls.push_back(representative_of(spec.keys[i], location, binder.context()));
    spec.keys[i] = postgres_comparison_key(spec.keys[i]);
  }
  RelationPtr groups = grouped(binder, std::move(input), std::move(spec));
  if (groups->width() == shown.size()) return groups;
  return projected(groups, items_at(groups->all_columns(), shown), names, location);
}

}  // namespace weir::sql
