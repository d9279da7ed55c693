#include <weir/postgres_tables/padded_columns.hpp>

#include <weir/base/text.hpp>

namespace weir::rows {

ColumnList find_padded_columns(postgres::Connection& server, const std::string& from, const Fields& fields) {
  const auto name = [](const Field& field) { return postgres::quote_name(field.name); };
  const auto test = [&](const Field& field) {  // coalesce() gives the base type of a domain
    return field.type.is_text() ? "pg_typeof(coalesce(weir_none." + name(field) + ", NULL)) = 'bpchar'::regtype" : "false";
  };
  const std::string no_rows = "(SELECT " + postgres::comma_list(fields, name) + " FROM " + from + "\nLIMIT 0) weir_none";
  const postgres::Tuple answer =
      server.run("SELECT " + postgres::comma_list(fields, test) + " FROM (SELECT) weir_one LEFT JOIN " + no_rows + " ON true").at(0);
  ColumnList padded;
  for (std::uint32_t place = 0; place < answer.size(); ++place) {
    if (answer[place] == "t") padded.push_back(place);
  }
  return padded;
}

std::string select_as_wanted(const std::string& column, const std::vector<Datum>& wanted) {
  std::vector<std::string> constants;
  for (const Datum& value : wanted) {
    const std::string_view text = value.text();
    if (text.find('\0') == std::string_view::npos) constants.push_back(postgres::quote_text(text));
  }
  const std::string name = postgres::quote_name(column);
  const std::string list = "ARRAY[" + joined(constants, ", ") + "]";
  const std::string padded = "concat(" + name + ")";  // a cast to text would drop the spaces
  const std::string equal = "(" + list + "::text[])[array_position(" + list + "::bpchar[], " + name + "::bpchar)]";
  return "CASE WHEN " + name + " IS NULL THEN NULL WHEN " + padded + " = ANY (" + list + "::text[]) THEN " + padded + " ELSE coalesce(" +
         equal + ", " + padded + ") END AS " + name;
}

}  // namespace weir::rows
