#include <weir/sql/legacy_listings.hpp>

#include <weir/rows/calls.hpp>
#include <weir/sql/postgres_input.hpp>
#include <weir/sql/postgres_types.hpp>

namespace weir::sql {

std::optional<rows::Expression> legacy_listing_condition(const syntax::Expr& call, rows::Expressions arguments) {
  // The columns of a user's view never have tagged types.
  if (arguments.size() < 2 || call.arguments[0].kind != syntax::Expr::Kind::Name || !is_tagged(arguments[0].type())) return std::nullopt;
  const syntax::Path& column = call.arguments[0].path;
  const std::string_view first = constant_text(arguments[1]).value_or("");
  if (call.is_call("IN") && column.back().text == "relkind" && (first == "r" || first == "m")) {
    arguments.push_back(rows::text_of("v"));
    return rows::make_call("IN", std::move(arguments), {});
  }
  if (!call.is_call("<>") || column.front().text != "nspname" || first != "pg_toast") return std::nullopt;
  return rows::negation_of(rows::make_call("IN", {arguments[0], rows::text_of("pg_catalog"), rows::text_of("information_schema")}, {}));
}

}  // namespace weir::sql
