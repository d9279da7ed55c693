#include <weir/sql/state_signature.hpp>

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include <weir/base/mapped.hpp>
#include <weir/base/text.hpp>
#include <weir/dataflow/own_readers.hpp>
#include <weir/dataflow/premises.hpp>
#include <weir/rows/aggregator.hpp>
#include <weir/sql/calc.hpp>
#include <weir/sql/changelog_conversion.hpp>
#include <weir/sql/changelog_metadata.hpp>
#include <weir/sql/group_by.hpp>
#include <weir/sql/index_relation.hpp>
#include <weir/sql/join.hpp>
#include <weir/sql/multiway_relation.hpp>
#include <weir/sql/on_conflict.hpp>
#include <weir/sql/pattern_match.hpp>
#include <weir/sql/scan.hpp>
#include <weir/sql/sink.hpp>
#include <weir/sql/star_relation.hpp>

namespace weir::sql {
namespace {

constexpr std::size_t kLongestSignatureText = 400;  // bytes; a longer one ends in a hash

using Texts = std::set<std::string>;

std::string in_a_line(const Texts& words, const std::string& between) { return weir::joined({words.begin(), words.end()}, between); }

/// Describes the rules that decided which partial matches are in the state.
std::string rules_of_match(const PatternMatch& match) {
  using Skip = rows::RowPattern::Skip;
  const rows::RowPattern& pattern = match.spec().pattern;
  std::string text;
  for (const rows::PatternVariable& variable : pattern.variables) {
    const auto values = mapped(variable.condition.values, [&](const auto& value) { return text_of_match_value(value, match); });
    for (const Expression& condition : variable.condition.expressions)
      text += variable.name + " AS " + rows::to_text(condition, values) + ", ";
  }
  if (pattern.within) text += "within " + to_text(*pattern.within) + ", ";
  if (pattern.skip == Skip::ToNextRow) return text + "skip to next row";
  if (pattern.skip == Skip::PastLastRow) return text + "skip past last row";
  return text + (pattern.skip == Skip::ToFirst ? "skip to first " : "skip to last ") + pattern.variables[pattern.skip_to].name;
}

bool stores_own_rows(const Relation& relation) {
  if (dynamic_cast<const OnConflict*>(&relation) != nullptr) return !relation.properties().append_only();
  return dynamic_cast<const Calc*>(&relation) != nullptr || dynamic_cast<const FromChangelog*>(&relation) != nullptr;
}

/// Describes the stored columns of INTERSECT, EXCEPT, and the operators that store whole rows, such as changes_of_upserts().
std::string whole_rows_of(const Relation& relation) {
  std::vector<std::string> columns;
  const auto add = [&](const std::string& name, const rows::DataType& type) { columns.push_back(name + rows::packed_shape(type)); };
  if (const auto* sink = dynamic_cast<const Sink*>(&relation)) {
    if (sink->table().is_view) return "";
    for (const rows::Field& field : sink->table().fields) add("", field.type);
    return weir::joined(columns, ", ") + (sink->table().key.empty() ? "" : " by key " + identity_of(sink->table().key));
  }
  if (const auto* scan = dynamic_cast<const Scan*>(&relation)) {
    const ScannedTable& table = scan->table();
    const ColumnList key = scan->restores_metadata() ? row_identity(table) : table.table.connected.spec().primary_key;
    ColumnList numbers = scan->spec().columns;
    numbers.insert(numbers.end(), key.begin(), key.end());
    if (scan->restores_metadata() && scan->spec().timed && table.watermark) add_columns(numbers, table.watermark->value);
    for (const std::uint32_t number : as_set(std::move(numbers))) {
      const auto field =
          number < table.fields.size() ? table.fields[number] : rows::Field{table.watermark->name, table.watermark->time.type()};
      add(field.name + (std::ranges::count(key, number) > 0 ? " as key of " : " as "), field.type);
    }
  } else if (stores_own_rows(relation)) {
    for (const Attribute& column : relation.columns()) add(column.origin + " as ", column.type);
  } else if (relation.inputs().size() == 2 && dynamic_cast<const Join*>(&relation) == nullptr) {
    for (const Attribute& column : relation.columns()) add("", column.type);
  }
  return weir::joined(columns, ", ");
}

/// Returns true if a changelog is normalized by key because it may contain duplicate changes.
bool drops_repeated_changes(const Relation& relation) {
  const auto* scan = dynamic_cast<const Scan*>(&relation);
  return scan != nullptr && !scan->spec().as_upserts && scan->table().reading.changes != scan->table().table.connected.reading().changes;
}

/// Computes the signature of one state by walking down the plan to the tables or to the next states. An edit below another state is
/// reported by that state's signature.
class SignatureBuilder {
 public:
  SignatureBuilder(const GraphBuilder& builder, const StateNames& names) : builder_(builder), names_(names) {}

  StateSignature find(const Relation& relation) && {
    found_.columns = shortened(whole_rows_of(relation), kLongestSignatureText);
    if (relation.inputs().empty()) return found_;
    add(premises::kInput, lineage_of(relation.inputs()).text());
    add_sides(relation);
    follow_inputs(relation, first_columns(relation.width()));
    add("UNION ALL", branches_.empty() ? "none" : in_a_line(branches_, "; "));
    add_own_rules(relation);
    found_.updating_input = shortened(updating_input_of(relation), kLongestSignatureText);
    if (!found_.updating_input.empty() || dynamic_cast<const GroupBy*>(&relation) != nullptr) add_retractors(relation);
    return found_;
  }

 private:
  struct Lineage {
    Texts origins;
    Texts conditions;

    std::string text() const { return in_a_line(origins, ", ") + (conditions.empty() ? "" : " where " + in_a_line(conditions, " AND ")); }
  };

  static std::string interval_of(const JoinPlan& plan) {
    return std::to_string(plan.lower_ms) + " ms to " + std::to_string(plan.upper_ms) + " ms";
  }

  void add(std::string name, std::string text) {
    std::ranges::replace(name, '\n', ' ');
    found_.texts[shortened(std::move(name), kLongestSignatureText)] = shortened(std::move(text), kLongestSignatureText);
  }

  /// Returns the names of the relation's source and stateful operators.
  std::vector<std::string> states_of(const Relation& relation) const {
    std::vector<std::string> names;
    if (const auto found = builder_.states().find(&relation); found != builder_.states().end()) {
      for (const NodeId node : found->second) names.push_back(name_of_state(shared_reader_name(builder_.node({node}).name), names_));
    }
    return names;
  }

  Lineage lineage_of(Relations open) const {
    Lineage lineage;
    std::set<const Relation*> seen;
    while (!open.empty()) {
      const RelationPtr below = std::move(open.back());
      open.pop_back();
      if (!seen.insert(below.get()).second) continue;
      if (const auto* calc = dynamic_cast<const Calc*>(below.get())) {
        for (const Expression& conjunct : rows::conjuncts_of(calc->condition())) {
          if (!conjunct.is_true()) lineage.conditions.insert(calc->input().text_of(conjunct));
        }
      }
      const std::vector<std::string> states = states_of(*below);
      if (const auto* scan = dynamic_cast<const Scan*>(below.get())) {
        // The source's name is used, since a second source for the same table would read rows again that the state has already counted.
        lineage.origins.insert(states.empty() ? scan->table().table.connected.spec().name : states.front());
        if (drops_repeated_changes(*scan)) lineage.conditions.insert("changes of " + states.front() + " count once");
      } else if (!states.empty()) {
        lineage.origins.insert("'" + states.back() + "'");
      } else {
        open.insert(open.end(), below->inputs().begin(), below->inputs().end());
      }
    }
    return lineage;
  }

  void add_own_rules(const Relation& relation) {
    if (const auto* match = dynamic_cast<const PatternMatch*>(&relation)) add("rules", rules_of_match(*match));
    if (const auto* sink = dynamic_cast<const Sink*>(&relation); sink != nullptr && !sink->table().is_view) {
      add("values", relation.input().text_of(first_columns(relation.input().width())));
    }
    const auto* join = dynamic_cast<const Join*>(&relation);
    if (join == nullptr) return;
    const JoinPlan& plan = join->plan();
    if (plan.strategy == JoinPlan::Strategy::Interval) add("interval", interval_of(plan));
    if (plan.strategy != JoinPlan::Strategy::Regular) return;
    const auto kept = [](const rows::Retention& side) { return side.other_key_is_unique ? "until their match" : "beyond their match"; };
    add("keeping of left rows", kept(plan.retention.front()));
    add("keeping of right rows", kept(plan.retention.back()));
  }

  /// If both sides read the same table, the combined text does not show which side has a filter, so each side gets an entry.
  void add_sides(const Relation& relation) {
    if (dynamic_cast<const MultiwayJoin*>(&relation) != nullptr || dynamic_cast<const StarJoin*>(&relation) != nullptr) {
      for (std::size_t i = 0; i < relation.inputs().size(); ++i)
        add("input " + std::to_string(i + 1), lineage_of({relation.inputs()[i]}).text());
    }
    if (relation.inputs().size() != 2) return;
    const Lineage left = lineage_of({relation.inputs().front()});
    const Lineage right = lineage_of({relation.inputs().back()});
    if (std::ranges::none_of(left.origins, [&](const std::string& origin) { return right.origins.contains(origin); })) return;
    add("left input", left.text());
    add("right input", right.text());
  }

  std::string updating_input_of(const Relation& relation) const {
    const auto* join = dynamic_cast<const Join*>(&relation);
    const bool joins_inputs = relation.inputs().size() == 2 || dynamic_cast<const StarJoin*>(&relation) != nullptr ||
                              dynamic_cast<const SharedIndex*>(&relation) != nullptr;
    if (!joins_inputs || (join != nullptr && join->plan().strategy != JoinPlan::Strategy::Regular)) return "";
    std::vector<std::string> sides;
    for (const RelationPtr& side : relation.inputs()) {
      if (side->properties().append_only()) continue;
      std::vector<std::string> columns;
      for (const Attribute& column : side->columns()) columns.push_back(column.origin + " as " + rows::packed_shape(column.type));
      sides.push_back("(" + weir::joined(columns, ", ") + ") of " + lineage_of({side}).text());
    }
    return weir::joined(sides, " and ");
  }

  void follow_inputs(const Relation& relation, const ColumnList& wanted) {
    const std::vector<ColumnList> needed = relation.needs(wanted);
    for (std::size_t i = 0; i < needed.size(); ++i) follow(relation.input(i), as_set(needed[i]));
  }

  /// Adds what the origins of these columns do not show: definitions, time zones, union branches and join conditions.
  void follow(const Relation& relation, ColumnList columns) {
    const auto [followed, is_first] = followed_.try_emplace(&relation);
    std::erase_if(columns, [&, &known = followed->second](std::uint32_t column) { return !known.insert(column).second; });
    if (!is_first && columns.empty()) return;
    if (const auto* scan = dynamic_cast<const Scan*>(&relation)) return add_definitions(*scan, columns);
    const std::vector<std::string> states = states_of(relation);
    if (const auto* join = dynamic_cast<const Join*>(&relation)) add("condition of '" + states.back() + "'", condition_of(*join));
    if (const auto* join = dynamic_cast<const MultiwayJoin*>(&relation)) add("condition of '" + states.back() + "'", condition_of(*join));
    if (!states.empty()) return;
    if (const auto* calc = dynamic_cast<const Calc*>(&relation)) add_zones(*calc, columns);
    else if (relation.inputs().size() > 1) add_branches(relation, columns);
    else add_made_columns(relation, columns);
    follow_inputs(relation, columns);
  }

  void add_definitions(const Scan& scan, const ColumnList& columns) {
    const ScannedTable& table = scan.table();
    const std::vector<std::string> names = mapped(table.fields, &rows::Field::name);
    for (const std::uint32_t column : columns) {
      const std::string name = "definition of " + scan.columns()[column].origin;
      if (const rows::FieldPath* path = scan.path_of(column)) {
        const auto& metadata = table.table.connected.spec().columns[path->front()].metadata;
        add(name, metadata ? "the metadata " + *metadata : "a stored column");
        continue;
      }
      add(name, rows::to_text(table.watermark->time, names));
      add_zones(table.watermark->time, names);
    }
  }

  void add_zones(const Calc& calc, const ColumnList& columns) {
    const std::vector<std::string> origins = mapped(calc.input().columns(), &Attribute::origin);
    add_zones(calc.condition(), origins);
    for (const std::uint32_t column : columns) add_zones(calc.results()[column], origins);
  }

  void add_zones(const Expression& expression, const std::vector<std::string>& names) {
    rows::walk(expression, [&](const Expression& part) {
      if (!goes_by_zone(part)) return true;
      add("time zone in " + rows::to_text(part, names), part.session().zone.name());
      return false;  // its arguments use the same time zone
    });
  }

  /// The origins of a union's columns are those of its first branch.
  void add_branches(const Relation& all, const ColumnList& columns) {
    for (const RelationPtr& branch : all.inputs()) {
      Texts values;
      for (const std::uint32_t column : columns) values.insert(branch->columns()[column].origin + " as " + all.columns()[column].origin);
      branches_.insert(shortened(in_a_line(values, ", ") + " from " + lineage_of({branch}).text(), kLongestSignatureText));
    }
  }

  /// Adds the definitions of window bounds, whose origins include neither the time column nor the time zone.
  void add_made_columns(const Relation& relation, const ColumnList& columns) {
    for (const std::uint32_t column : columns) {
      const Attribute& made = relation.columns()[column];
      if (made.window) add("definition of " + made.origin, relation.describe().text);
    }
  }

  /// Describes a join's residual condition. If only that changes, the join keeps its name and its state, but the state above it receives
  /// different rows.
  std::string condition_of(const Join& join) const {
    Texts conjuncts;
    for (const Expression& conjunct : join.plan().rest) conjuncts.insert(join.clause().text_of(conjunct));
    if (join.plan().strategy == JoinPlan::Strategy::Interval) conjuncts.insert("from " + interval_of(join.plan()));
    if (join.plan().strategy == JoinPlan::Strategy::Lookup) conjuncts.merge(lineage_of({join.clause().sides.back()}).conditions);
    return conjuncts.empty() ? "equal keys" : in_a_line(conjuncts, " AND ");
  }

  static std::string condition_of(const MultiwayJoin& join) {
    Texts conjuncts;
    for (const Expression& conjunct : join.spec().rest) conjuncts.insert(join.spec().text_of(conjunct));
    return conjuncts.empty() ? "equal keys" : in_a_line(conjuncts, " AND ");
  }

  void add_retractors(const Relation& relation) {
    std::set<const Relation*> seen;
    for (Relations open = relation.inputs(); !open.empty();) {
      const RelationPtr below = std::move(open.back());
      open.pop_back();
      if (below->properties().append_only() || !seen.insert(below.get()).second) continue;
      if (const std::vector<std::string> states = states_of(*below); !states.empty()) found_.retracted_by.push_back(states.back());
      // The state that normalizes it may be new.
      const auto* scan = dynamic_cast<const Scan*>(below.get());
      if (drops_repeated_changes(*below) || (scan != nullptr && scan->restores_metadata()))
        found_.retracted_by.push_back(states_of(*below).front());
      open.insert(open.end(), below->inputs().begin(), below->inputs().end());
    }
  }

  const GraphBuilder& builder_;
  const StateNames& names_;
  StateSignature found_;
  std::map<const Relation*, std::set<std::uint32_t>> followed_;
  Texts branches_;
};

}  // namespace

std::string text_of_match_value(const rows::MatchValue& value, const PatternMatch& match) {
  using Kind = rows::MatchValue::Kind;
  const std::string variable = value.variable ? match.spec().pattern.variables[*value.variable].name : "*";
  if (value.kind == Kind::Aggregate) return value.aggregate.identity + " of " + variable;
  if (value.kind != Kind::Column) return value.kind == Kind::Classifier ? "CLASSIFIER()" : "the time";
  std::string text = match.input().columns()[value.column].origin + " of " + variable;
  if (value.from_first || value.offset > 0)
    text = (value.from_first ? "FIRST(" : "LAST(") + text + ", " + std::to_string(value.offset) + ")";
  return value.back > 0 ? "PREV(" + text + ", " + std::to_string(value.back) + ")" : text;
}

bool goes_by_zone(const Expression& call) {
  constexpr std::array<std::string_view, 16> kSameInAllZones = {
      "=", "<>", "<", "<=", ">", ">=", "IN", "IS NULL", "IS DISTINCT FROM", "CASE", "COALESCE", "FIELD", "+", "-", "NOW", "PROCTIME"};
  if (call.is_call("FROM_UNIXTIME") || call.is_call("UNIX_TIMESTAMP")) return true;
  if (!call.is_call() || std::ranges::count(kSameInAllZones, call.name()) > 0) return false;
  const auto is_instant = [](const Expression& value) { return value.type().id == rows::TypeId::TimestampLtz; };
  if (call.is_call("CAST") || call.is_call("TRY_CAST") || call.is_call("COMPARED_CAST"))
    return is_instant(call) != is_instant(call.argument(0));
  if (call.is_call("TO_TIMESTAMP_LTZ") && call.argument(0).type().is_number()) return false;
  return is_instant(call) || std::ranges::any_of(call.arguments(), is_instant);
}

std::string name_of_state(const std::string& planned, const StateNames& names) {
  const auto wanted = names.find(planned);
  return wanted == names.end() || planned.find('/') == std::string::npos ? planned : wanted->second;
}

StateSignature signature_of(const Relation& relation, const GraphBuilder& builder, const StateNames& names) {
  return SignatureBuilder(builder, names).find(relation);
}

}  // namespace weir::sql
