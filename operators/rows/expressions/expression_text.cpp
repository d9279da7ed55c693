#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include <weir/rows/calendar.hpp>
#include <weir/rows/expression.hpp>
#include <weir/rows/user_call.hpp>

namespace weir::rows {
namespace {

/// Operator precedence, loosest first.
enum class Precedence : std::uint8_t { Loosest, Or, And, Not, Comparison, Concatenation, Sum, Product, Sign, Whole };

Precedence precedence_of(const Expression& expression) {
  if (!expression.is_call()) return Precedence::Whole;
  const std::string_view name = expression.name();
  if (name == "OR") return Precedence::Or;
  if (name == "AND") return Precedence::And;
  if (name == "NOT") return Precedence::Not;
  if (name == "NEGATE") return Precedence::Sign;
  if (name == "||") return Precedence::Concatenation;
  if (name == "+" || name == "-") return Precedence::Sum;
  if (name == "*" || name == "/" || name == "%") return Precedence::Product;
  constexpr std::array<std::string_view, 11> kComparisons = {
      "=", "<>", "<", "<=", ">", ">=", "IN", "IS NULL", "IS TRUE", "IS FALSE", "IS DISTINCT FROM"};
  if (std::ranges::find(kComparisons, name) != kComparisons.end()) return Precedence::Comparison;
  return name == "LIKE" && expression.arguments().size() == 2 ? Precedence::Comparison : Precedence::Whole;
}

/// Formats an interval in the largest unit that represents it exactly.
std::string interval_literal(std::int64_t count, TypeId type) {
  const auto in = [](const std::string& number, std::string_view unit) { return "INTERVAL '" + number + "' " + std::string(unit); };
  if (type == TypeId::IntervalMonths) return count % 12 == 0 ? in(std::to_string(count / 12), "YEAR") : in(std::to_string(count), "MONTH");
  using Unit = std::pair<std::int64_t, std::string_view>;
  for (const auto& [ms, unit] : {Unit{kMsPerDay, "DAY"}, {kMsPerHour, "HOUR"}, {kMsPerMinute, "MINUTE"}, {kMsPerSecond, "SECOND"}}) {
    if (count != 0 && count % ms == 0) return in(std::to_string(count / ms), unit);
  }
  std::string seconds;
  append_decimal(seconds, without_trailing_zeros({count, 3}));
  return in(seconds, "SECOND");
}

class ExpressionWriter {
 public:
  explicit ExpressionWriter(std::span<const std::string> names) : names_(names) {}

  std::string text(const Expression& expression) && {
    write(expression, Precedence::Loosest);
    return std::move(out_);
  }

 private:
  /// Writes the expression, in parentheses unless its precedence is at least `least`.
  void write(const Expression& expression, Precedence least) {
    if (expression.is_column()) return write_column(expression);
    if (expression.is_constant()) return write_constant(expression);
    const Precedence precedence = precedence_of(expression);
    if (precedence < least) out_ += '(';
    if (precedence == Precedence::Whole) write_whole(expression);
    else write_operator(expression, precedence);
    if (precedence < least) out_ += ')';
  }

  void write_column(const Expression& column) {
    const std::string_view name = column.index() < names_.size() ? names_[column.index()] : column.name();
    if (name.empty()) out_ += '$' + std::to_string(column.index());
    else out_ += name;
  }

  void write_constant(const Expression& constant) {
    const DataType& type = constant.type();
    if (type.is_interval() && !constant.is_null()) out_ += interval_literal(static_cast<std::int64_t>(constant.value().integer()), type.id);
    else out_ += to_text(constant.value(), type);
  }

  void write_list(std::span<const Expression> parts, std::string_view brackets) {
    out_ += brackets.front();
    for (const Expression& part : parts) {
      if (&part != parts.data()) out_ += ", ";
      write(part, Precedence::Loosest);
    }
    out_ += brackets.back();
  }

  void write_operator(const Expression& call, Precedence precedence) {
    const Expression& first = call.argument(0);
    if (precedence == Precedence::Comparison) return write_comparison(call, "");
    if (precedence == Precedence::Not && (first.name().starts_with("IS ") || first.is_call("IN")) &&
        precedence_of(first) == Precedence::Comparison) {
      return write_comparison(first, "NOT ");
    }
    if (precedence == Precedence::Not || precedence == Precedence::Sign) {
      out_ += precedence == Precedence::Not ? "NOT " : "-";
      return write(first, Precedence::Whole);
    }
    write(first, precedence);
    for (const Expression& next : std::span(call.arguments()).subspan(1)) {
      out_.append(" ").append(call.name()).append(" ");
      write(next, static_cast<Precedence>(static_cast<int>(precedence) + 1));
    }
  }

  void write_comparison(const Expression& call, std::string_view negation) {
    write(call.argument(0), Precedence::Concatenation);
    if (call.name().starts_with("IS ")) out_.append(" IS ").append(negation).append(call.name().substr(3));
    else out_.append(" ").append(negation).append(call.name());
    if (call.arguments().size() == 1) return;
    out_ += ' ';
    if (call.is_call("IN")) write_list(std::span(call.arguments()).subspan(1), "()");
    else write(call.argument(1), Precedence::Concatenation);
  }

  void write_case(const Expressions& parts) {
    out_ += "CASE";
    for (std::size_t i = 0; i < parts.size(); ++i) {
      const bool last = i + 1 == parts.size();
      if (last && parts[i].is_null()) break;
      out_ += last ? " ELSE " : i % 2 == 0 ? " WHEN " : " THEN ";
      write(parts[i], Precedence::Loosest);
    }
    out_ += " END";
  }

  void write_whole(const Expression& call) {
    const std::string_view name = call.is_call("COMPARED_CAST") ? "CAST" : call.name();
    const Expressions& parts = call.arguments();
    if (name == "CASE") return write_case(parts);
    if (name == "FIELD" || name == "ITEM") {
      write(parts[0], Precedence::Whole);
      if (name == "ITEM") return write_list(std::span(parts).subspan(1), "[]");
      out_ += '.' + parts[0].type().fields[static_cast<std::size_t>(parts[1].value().integer())].name;
      return;
    }
    out_ += name;
    if (name != "CAST" && name != "TRY_CAST") return write_list(parts, name == "ARRAY" || name == "MAP" ? "[]" : "()");
    out_ += '(';
    write(parts[0], Precedence::Loosest);
    out_ += " AS " + to_text(call.type().or_null()) + ')';
  }

  std::span<const std::string> names_;
  std::string out_;
};

void append_kind_of_values(std::string& out, const DataType& type) {
  if (!type.is_nested()) {
    out += to_text(type.or_null());
    return;
  }
  out += type.id == TypeId::Row ? "ROW<" : type.id == TypeId::Array ? "ARRAY<" : type.id == TypeId::Map ? "MAP<" : "MULTISET<";
  for (const Field& field : type.fields) {
    append_kind_of_values(out, field.type);
    out += ',';
  }
  out += '>';
}

void append_identity(std::string& out, const Expression& expression) {
  if (expression.is_column()) {
    out += '$' + std::to_string(expression.index());
    return;
  }
  if (expression.is_constant()) {
    const std::string value = to_text(expression.value(), expression.type());
    out += std::to_string(value.size()) + '#' + value;
  } else {
    out.append(expression.name()).append("(");
    for (const Expression& argument : expression.arguments()) {
      append_identity(out, argument);
      out += ',';
    }
    out += ')';
    if (!expression.session().zone.is_utc()) out += '@' + expression.session().zone.name();
    if (expression.session().overflow_fails) out += '!';
    if (const UserCall* user = expression.function().user) out += '#' + std::to_string(user->variant);
  }
  out += ':';
  append_kind_of_values(out, expression.type());
}

}  // namespace

std::string to_text(const Expression& expression) { return to_text(expression, {}); }
std::string to_text(const Expression& expression, std::span<const std::string> names) { return ExpressionWriter(names).text(expression); }

std::string identity_of(const Expression& expression) {
  std::string text;
  append_identity(text, expression);
  return text;
}

}  // namespace weir::rows
