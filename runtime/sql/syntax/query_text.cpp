// Queries as SQL.
#include <weir/sql/syntax_text.hpp>

#include <array>

namespace weir::sql::syntax {
namespace {

std::string pattern_text(const Pattern& pattern);

std::string pattern_parts_text(const Pattern& group) {
  std::string text;
  for (const Pattern& part : group.parts) {
    if (group.kind == Pattern::Kind::Alternatives) text += (text.empty() ? "" : " | ") + pattern_parts_text(part);
    else text += (text.empty() ? "" : " ") + pattern_text(part);
  }
  return text;
}

std::string pattern_text(const Pattern& pattern) {
  std::string text = pattern.kind == Pattern::Kind::Variable ? text_of(pattern.variable) : "(" + pattern_parts_text(pattern) + ")";
  if (pattern.least == 1 && pattern.most == 1 && !pattern.reluctant) return text;
  if (!pattern.most && pattern.least <= 1) text += pattern.least == 0 ? "*" : "+";
  else text += "{" + std::to_string(pattern.least) + "," + (pattern.most ? std::to_string(*pattern.most) : "") + "}";
  return pattern.reluctant ? text + "?" : text;
}

std::string match_text(const Match& match) {
  constexpr std::array<const char*, 4> kSkips = {"TO NEXT ROW", "PAST LAST ROW", "TO FIRST ", "TO LAST "};
  std::string text = " MATCH_RECOGNIZE (" + clause_of("PARTITION BY ", match.partition_by, " ") +
                     clause_of("ORDER BY ", match.order_by, " ") + clause_of("MEASURES ", match.measures, " ") +
                     (match.all_rows ? "ALL ROWS" : "ONE ROW") + " PER MATCH AFTER MATCH SKIP " +
                     kSkips[static_cast<std::size_t>(match.skip)] + (match.skip_to.text.empty() ? "" : text_of(match.skip_to)) +
                     " PATTERN " + pattern_text(match.pattern) + (match.within ? " WITHIN " + text_of(*match.within) : "");
  const char* before = " DEFINE ";
  for (const Item& definition : match.definitions) {
    text += before + text_of(definition.alias) + " AS " + text_of(definition.value);
    before = ", ";
  }
  return text + ")";
}

std::string factor_text(const From& from) {
  const bool bare =
      (from.kind != From::Kind::Join && from.kind != From::Kind::Match) || (from.kind == From::Kind::Join && !from.alias.text.empty());
  return bare ? text_of(from) : "(" + text_of(from) + ")";
}

std::string join_text(const From& join) {
  constexpr std::array<const char*, 5> kJoins = {" JOIN ", " LEFT JOIN ", " RIGHT JOIN ", " FULL JOIN ", " CROSS JOIN "};
  const std::string text = text_of(join.inputs[0]) + (join.natural ? " NATURAL" : "") + kJoins[static_cast<std::size_t>(join.join)] +
                           factor_text(join.inputs[1]) + (join.on ? " ON " + text_of(*join.on) : "") +
                           clause_of(" USING (", join.using_columns, ")");
  return join.alias.text.empty() ? text : "(" + text + ")";
}

std::string applied_text(const From& apply) {
  std::string text = "TABLE(" + text_of(apply.call.path.front()) + "(TABLE " + text_of(apply.inputs[0]) +
                     clause_of(" PARTITION BY (", apply.partition_by, ")") + clause_of(" ORDER BY (", apply.order_by, ")");
  std::size_t tables = 0;
  for (const Expr& argument : apply.call.arguments) {
    const std::string label = argument.label.text.empty() ? "" : text_of(argument.label) + " => ";
    text += ", ";
    if (argument.kind == Expr::Kind::Symbol) text += label + "TABLE " + text_of(apply.inputs[++tables]);
    else if (argument.is_call("DESCRIPTOR") && argument.path.empty()) text += label + "DESCRIPTOR(" + list_of(argument.arguments) + ")";
    else if (argument.is_call("MODEL") && argument.arguments.empty()) text += label + "MODEL " + text_of(argument.path);
    else text += text_of(argument);
  }
  return text + "))";
}

std::string unaliased_text(const From& from) {
  switch (from.kind) {
    case From::Kind::Table:
      return text_of(from.path) + text_of(from.hints) + (from.as_of ? " FOR SYSTEM_TIME AS OF (" + text_of(*from.as_of) + ")" : "");
    case From::Kind::Subquery: return "(" + text_of(*from.query) + ")";
    case From::Kind::Join: return join_text(from);
    case From::Kind::Window:
      return "TABLE(" + from.call.text + "(TABLE " + text_of(from.inputs[0]) + clause_of(" PARTITION BY (", from.partition_by, ")") +
             ", DESCRIPTOR(" + text_of(from.time_column) + "), " + list_of(from.call.arguments) + "))";
    case From::Kind::Unnest: return text_of(from.call) + (from.with_ordinality ? " WITH ORDINALITY" : "");
    case From::Kind::Function: return "TABLE(" + text_of(from.call) + ")";
    case From::Kind::Match: return factor_text(from.inputs[0]) + match_text(*from.match);
    case From::Kind::Apply: return applied_text(from);
  }
  return "";
}

std::string select_text(const Query& select) {
  std::string text = "SELECT" + text_of(select.hints) + (select.distinct ? " DISTINCT " : " ") + list_of(select.items);
  if (select.from) text += " FROM " + text_of(*select.from);
  if (select.where) text += " WHERE " + text_of(*select.where);
  text += clause_of(" GROUP BY ", select.group_by);
  if (select.having) text += " HAVING " + text_of(*select.having);
  if (select.qualify) text += " QUALIFY " + text_of(*select.qualify);
  return text;
}

std::string query_body_text(const Query& query) {
  if (query.kind == Query::Kind::Select) return select_text(query);
  std::string text;
  for (const std::vector<Expr>& row : query.rows) {
    const bool needs_word = row.size() == 1 && row[0].is_call("ROW");
    text += std::string(text.empty() ? "VALUES " : ", ") + (needs_word ? "ROW(" : "(") + list_of(row) + ")";
  }
  const char* word = query.kind == Query::Kind::Union ? " UNION " : query.kind == Query::Kind::Except ? " EXCEPT " : " INTERSECT ";
  for (const Query& input : query.inputs)
    text += (text.empty() ? "" : word + std::string(query.all ? "ALL " : "")) + "(" + text_of(input) + ")";
  return text;
}

}  // namespace

std::string text_of(const Option& option) { return quoted_text(option.key.text) + " = " + quoted_text(option.value.text); }

std::string text_of(const Item& item) { return text_of(item.value) + (item.alias.text.empty() ? "" : " AS " + text_of(item.alias)); }

std::string text_of(const std::vector<Hint>& hints) {
  std::string text;
  for (const Hint& hint : hints) {
    std::string arguments = list_of(hint.options);
    for (const Name& word : hint.words) arguments += (arguments.empty() ? "" : ", ") + quoted_text(word.text);
    text += (text.empty() ? " /*+ " : ", ") + text_of(hint.name) + (arguments.empty() ? "" : "(" + arguments + ")");
  }
  return text.empty() ? text : text + " */";
}

std::string text_of(const From& from) {
  const std::string text = (from.lateral ? "LATERAL " : "") + unaliased_text(from);
  return from.alias.text.empty() ? text : text + " AS " + text_of(from.alias) + clause_of(" (", from.column_aliases, ")");
}

std::string text_of(const Query& query) {
  std::string text;
  for (const NamedQuery& named : query.with) {
    text +=
        (text.empty() ? "WITH " : ", ") + text_of(named.name) + clause_of(" (", named.columns, ")") + " AS (" + text_of(*named.query) + ")";
  }
  text += (text.empty() ? "" : " ") + query_body_text(query) + clause_of(" ORDER BY ", query.order_by);
  if (query.limit) text += " LIMIT " + text_of(*query.limit);
  if (query.offset) text += " OFFSET " + text_of(*query.offset);
  return text;
}

}  // namespace weir::sql::syntax
