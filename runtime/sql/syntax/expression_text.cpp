// Names, types and expressions as SQL, with parentheses only where they are needed.
#include <weir/sql/syntax_text.hpp>

#include <algorithm>
#include <array>

#include <weir/base/hex.hpp>
#include <weir/sql/grammar.hpp>

namespace weir::sql::syntax {
namespace {

// Names that the parser would read as keywords in some position.
constexpr std::string_view kWordsWithMeaning =
    " ABSENT ANY ARRAY ASYMMETRIC BOTH CATALOG CONSTRAINT CUBE CURRENT CURRENT_DATE CURRENT_TIME CURRENT_TIMESTAMP DESCRIPTOR DISTRIBUTION "
    "EXISTS FINAL FIRST GROUPING IF INTERVAL KEY LAST LEADING LOCALTIME LOCALTIMESTAMP MAP MODULES NEXT PARTITION PERMUTE PRIMARY "
    "RECURSIVE "
    "ROLLUP ROW RUNNING SOME SYMMETRIC TRAILING UNBOUNDED UNIQUE UNKNOWN VALUE WATERMARK $ ";

std::string between_quotes(std::string_view text, char quote) {
  std::string out(1, quote);
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] == quote) out += quote;
    if (placeholder_size(text.substr(at)) > 0) out += '$';
    out += text[at];
  }
  return out + quote;
}

bool is_plain_word(std::string_view name) {
  const auto in_word = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' || c == '$';
  };
  return !name.empty() && (name[0] < '0' || name[0] > '9') && std::ranges::all_of(name, in_word);
}

Binding binding_of(const Expr& e) {
  if (e.kind == Expr::Kind::InQuery) return Binding::Predicate;
  if (e.kind == Expr::Kind::SomeQuery) return Binding::Comparison;
  if (e.kind == Expr::Kind::Number) return Binding::Sign;  // needs parentheses, since `1.f` is not a field of 1
  if (e.kind != Expr::Kind::Call || !e.path.empty()) return Binding::Suffix;
  const std::string& name = e.text;
  if (name == "OR") return Binding::Or;
  if (name == "AND") return Binding::And;
  if (name == "NOT") return Binding::Not;
  if (name.starts_with("IS ") || name.find_first_of("=<>") == 0) return Binding::Comparison;
  if (name == "IN" || name.starts_with("BETWEEN") || name.ends_with("LIKE") || name == "SIMILAR TO" || name == "OVERLAPS")
    return Binding::Predicate;
  if (name == "||") return Binding::Concatenation;
  if (name == "+" || name == "-") return e.arguments.size() == 1 ? Binding::Sign : Binding::Sum;
  if (name == "FINAL" || name == "RUNNING") return Binding::Sign;
  return name == "*" || name == "/" || name == "%" ? Binding::Product : Binding::Suffix;
}

std::string operand(const Expr& e, Binding loosest) { return binding_of(e) < loosest ? "(" + text_of(e) + ")" : text_of(e); }

std::string list_from(const Expr& e, std::size_t first) {
  std::string list;
  for (std::size_t i = first; i < e.arguments.size(); ++i) list += (i == first ? "" : ", ") + text_of(e.arguments[i]);
  return list;
}

std::string case_text(const Expr& e) {
  std::size_t at = e.text == "CASE" ? 0 : 1;
  std::string text = at == 0 ? "CASE" : "CASE " + text_of(e.arguments[0]);
  for (; at + 1 < e.arguments.size(); at += 2) text += " WHEN " + text_of(e.arguments[at]) + " THEN " + text_of(e.arguments[at + 1]);
  return text + (e.arguments.back().kind == Expr::Kind::Null ? "" : " ELSE " + text_of(e.arguments.back())) + " END";
}

std::string predicate_text(const Expr& e) {
  const auto& a = e.arguments;
  const auto part = [&](std::size_t i) { return operand(a[i], Binding::Concatenation); };
  if (e.text == "OVERLAPS") return "(" + text_of(a[0]) + ", " + text_of(a[1]) + ") OVERLAPS (" + list_from(e, 2) + ")";
  const std::string begin = part(0) + " " + e.text + " ";
  if (e.text == "IN" && a.size() == 2 && a[1].kind == Expr::Kind::Subquery) return begin + text_of(a[1]);
  if (e.text == "IN") return begin + "(" + list_from(e, 1) + ")";
  return begin + part(1) + (a.size() == 2 ? "" : (e.text.starts_with("BETWEEN") ? " AND " : " ESCAPE ") + part(2));
}

std::string operator_text(const Expr& e) {
  const auto& a = e.arguments;
  const Binding binding = binding_of(e);
  if (binding == Binding::Predicate) return predicate_text(e);
  if (e.text.starts_with("CASE")) return case_text(e);
  if (e.text == "TIME SPAN") return "((" + operand(a[0], Binding::Sum) + " - " + operand(a[1], Binding::Product) + ") " + a[2].text + ")";
  if (e.is_quantified()) return operand(a[0], binding) + " " + e.text + " (" + text_of(a[1]) + ")";
  if (e.text == "ITEM") return operand(a[0], Binding::Suffix) + "[" + text_of(a[1]) + "]";
  if (e.text == "ARRAY" || e.text == "MAP") return e.text + "[" + list_of(a) + "]";
  if (e.text == "CAST") return "CAST(" + text_of(a[0]) + " AS " + text_of(*e.type) + ")";
  if (binding == Binding::Suffix) return e.text + "(" + list_of(a) + ")";
  if (binding == Binding::Not) return "NOT " + operand(a[0], binding);
  if (binding == Binding::Sign) return e.text + (e.text.size() > 1 ? " " : "") + operand(a[0], Binding::Suffix);
  if (e.text == "IS JSON") return operand(a[0], binding) + " IS JSON " + a[1].text;
  const auto tighter = static_cast<Binding>(static_cast<int>(binding) + 1);
  std::string text = operand(a[0], binding <= Binding::And ? tighter : binding);
  if (a.size() == 1) return text + " " + e.text;
  for (std::size_t i = 1; i < a.size(); ++i) text += " " + e.text + " " + operand(a[i], tighter);
  return text;
}

std::string json_path_arguments(const Expr& e) {
  const auto& a = e.arguments;
  const std::string begin = text_of(a[0]) + ", " + text_of(a[1]) + (e.type ? " RETURNING " + text_of(*e.type) : "");
  if (e.text == "JSON_EXISTS") return begin + " " + a[2].text + " ON ERROR";
  if (e.text == "JSON_QUERY") {
    return begin + (a[2].text == "WITHOUT" ? " " : " WITH ") + a[2].text + " WRAPPER " + a[3].text + " ON EMPTY " + a[4].text + " ON ERROR";
  }
  const auto behaviour = [&](std::size_t i) { return " " + a[i].text + (a[i].text == "DEFAULT" ? " " + text_of(a[i + 1]) : ""); };
  return begin + behaviour(2) + " ON EMPTY" + behaviour(4) + " ON ERROR";
}

std::string arguments_text(const Expr& e) {
  const auto& a = e.arguments;
  const std::string name = e.path.size() == 1 ? e.text : "";
  if (name == "CAST" || name == "TRY_CAST") return text_of(a[0]) + " AS " + text_of(*e.type);
  if (name == "TRIM") return a[0].text + " " + text_of(a[1]) + " FROM " + text_of(a[2]);
  if (name == "EXTRACT") return a[0].text + " FROM " + text_of(a[1]);
  if (name == "POSITION") return operand(a[0], Binding::Concatenation) + " IN " + list_from(e, 1);
  if ((name == "FLOOR" || name == "CEIL") && a.size() == 2) return operand(a[0], Binding::Suffix) + " TO " + a[1].text;
  if (name == "JSON_EXISTS" || name == "JSON_VALUE" || name == "JSON_QUERY") return json_path_arguments(e);
  if (name == "JSON_ARRAY" || name == "JSON_ARRAYAGG") return list_from(e, 1) + " " + a[0].text + " ON NULL";
  if (name != "JSON_OBJECT" && name != "JSON_OBJECTAGG") return (e.distinct ? "DISTINCT " : "") + list_of(a);
  std::string members;
  for (std::size_t i = 1; i < a.size(); i += 2) members += (i == 1 ? "KEY " : ", KEY ") + text_of(a[i]) + ": " + text_of(a[i + 1]);
  return members + " " + a[0].text + " ON NULL";
}

std::string call_text(const Expr& e) {
  if (e.path.empty()) return operator_text(e);
  const bool plain = is_plain_word(e.text) && !is_reserved(e.text) && e.text != "EXISTS" && e.text != "UNKNOWN" && e.text != "INTERVAL";
  std::string text = e.path.size() > 1 ? text_of(e.path) : plain ? e.text : quoted_name(e.text);
  text += "(" + arguments_text(e) + ")" + (e.ignore_nulls ? " IGNORE NULLS" : "");
  if (e.filter) text += " FILTER (WHERE " + text_of(*e.filter) + ")";
  return e.over ? text + " OVER " + text_of(*e.over) : text;
}

std::string bytes_text(std::string_view bytes) {
  std::string text = "x'";
  for (const char byte : bytes) append_hex(text, byte, kUpperHexDigits);
  return text + "'";
}

std::string unlabelled_text(const Expr& e) {
  using Kind = Expr::Kind;
  const auto& a = e.arguments;
  switch (e.kind) {
    case Kind::Null: return "NULL";
    case Kind::Boolean:
    case Kind::Number:
    case Kind::Symbol: return e.text;
    case Kind::Parameter: return "$" + e.text;
    case Kind::Text: return quoted_text(e.text);
    case Kind::Bytes: return bytes_text(e.text);
    case Kind::Typed: return text_of(*e.type) + " " + quoted_text(e.text);
    case Kind::Interval: return "INTERVAL " + quoted_text(e.text) + " " + a[0].text + (a.size() > 1 ? " TO " + a[1].text : "");
    case Kind::Name: return text_of(e.path);
    case Kind::Star: return e.path.empty() ? "*" : text_of(e.path) + ".*";
    case Kind::Field: return (a[0].kind == Kind::Name ? "(" + text_of(a[0]) + ")" : operand(a[0], Binding::Suffix)) + "." + text_of(e.path);
    case Kind::Call: return call_text(e);
    case Kind::Subquery: return "(" + text_of(*e.query) + ")";
    case Kind::Exists: return "EXISTS (" + text_of(*e.query) + ")";
    case Kind::InQuery: return operand(a[0], Binding::Concatenation) + " IN (" + text_of(*e.query) + ")";
    case Kind::SomeQuery: return operand(a[0], Binding::Comparison) + " " + e.text + " SOME (" + text_of(*e.query) + ")";
  }
  return "";
}

std::string bound_text(const FrameBound& bound) {
  using Kind = FrameBound::Kind;
  if (bound.kind == Kind::CurrentRow) return "CURRENT ROW";
  const bool unbounded = bound.kind == Kind::UnboundedPreceding || bound.kind == Kind::UnboundedFollowing;
  return (unbounded ? "UNBOUNDED" : operand(bound.distance, Binding::Sum)) + (bound.kind < Kind::CurrentRow ? " PRECEDING" : " FOLLOWING");
}

}  // namespace

std::string quoted_text(std::string_view text) { return between_quotes(text, '\''); }
std::string quoted_name(std::string_view name) { return between_quotes(name, '`'); }

std::string text_of(const Name& name) {
  const bool plain = is_plain_word(name.text) && !ends_item(name.text) &&
                     kWordsWithMeaning.find(" " + in_capitals(name.text) + " ") == std::string_view::npos;
  return plain ? name.text : quoted_name(name.text);
}

std::string text_of(const Path& path) {
  std::string text;
  for (const Name& name : path) text += (text.empty() ? "" : ".") + text_of(name);
  return text;
}

Location location_of(const Path& path) { return path.empty() ? Location{} : spanning(path.front().location, path.back().location); }

std::string text_of(const TypeName& type) {
  std::string inner;
  for (const std::int64_t number : type.numbers) inner += (inner.empty() ? "" : ", ") + std::to_string(number);
  std::string text = type.name + (inner.empty() ? "" : "(" + inner + ")");
  if (type.name == "ROW" || !type.children.empty()) {
    text += "<";
    for (std::size_t i = 0; i < type.children.size(); ++i) {
      text += (i == 0 ? "" : ", ") + (type.fields.empty() ? "" : quoted_name(type.fields[i].text) + " ") + text_of(type.children[i]);
    }
    text += ">";
  }
  return type.not_null ? text + " NOT NULL" : text;
}

std::string text_of(const Expr& expression) {
  return (expression.label.text.empty() ? "" : text_of(expression.label) + " => ") + unlabelled_text(expression);
}

std::string text_of(const SortKey& key) {
  constexpr std::array<const char*, 3> kNulls = {"", " NULLS FIRST", " NULLS LAST"};
  return text_of(key.value) + (key.descending ? " DESC" : "") + kNulls[static_cast<std::size_t>(key.nulls)];
}

std::string text_of(const Over& over) {
  std::string text = clause_of(" PARTITION BY ", over.partition_by) + clause_of(" ORDER BY ", over.order_by);
  if (over.frame != Over::Frame::Unspecified) {
    text +=
        (over.frame == Over::Frame::Rows ? " ROWS BETWEEN " : " RANGE BETWEEN ") + bound_text(over.from) + " AND " + bound_text(over.to);
  }
  return "(" + text.erase(0, 1) + ")";
}

}  // namespace weir::sql::syntax
