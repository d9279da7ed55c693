// Calls, with what may follow them: FILTER and OVER.
#include <weir/sql/grammar.hpp>
#include <weir/sql/postgres_rewrites.hpp>

#include <utility>

namespace weir::sql::syntax {
namespace {

Expr parse_argument(TokenCursor& cursor) {
  if (cursor.at("*")) return {.kind = Expr::Kind::Star, .location = cursor.take().location};
  if (cursor.at("TABLE") || cursor.at("=> TABLE", 1))
    cursor.refuse("tables as arguments, except as the first argument of a function in FROM");
  Name label;
  if (cursor.at("=>", 1)) {
    label = cursor.any_name("an argument name");
    cursor.take();
  }
  const Location first = cursor.location();
  Expr argument = cursor.at_query() ? Expr{.kind = Expr::Kind::Subquery, .query = parse_query(cursor)} : parse_expression(cursor);
  if (argument.kind == Expr::Kind::Name && cursor.skip(". *")) argument.kind = Expr::Kind::Star;
  argument.location = cursor.since(first);
  argument.label = std::move(label);
  return argument;
}

void parse_null_treatment(TokenCursor& cursor, Expr& call) {
  if (!cursor.skip("RESPECT NULLS") && cursor.skip("IGNORE NULLS")) call.ignore_nulls = true;
}

void parse_arguments(TokenCursor& cursor, Expr& call) {
  if (cursor.at(")")) return;
  call.distinct = !cursor.skip("ALL") && cursor.skip("DISTINCT");
  do call.arguments.push_back(parse_argument(cursor));
  while (cursor.accept(","));
  parse_null_treatment(cursor, call);
  if (cursor.at("ORDER BY") && !cursor.is_postgres()) cursor.refuse("ORDER BY within an aggregate");
}

FrameBound parse_frame_bound(TokenCursor& cursor) {
  using Kind = FrameBound::Kind;
  FrameBound bound{.location = cursor.location()};
  if (!cursor.accept("CURRENT ROW")) {
    const bool unbounded = cursor.accept("UNBOUNDED");
    if (!unbounded) bound.distance = parse_expression(cursor, Binding::Sum);
    if (cursor.one_of({"PRECEDING", "FOLLOWING"}) == "PRECEDING") bound.kind = unbounded ? Kind::UnboundedPreceding : Kind::Preceding;
    else bound.kind = unbounded ? Kind::UnboundedFollowing : Kind::Following;
  }
  bound.location = cursor.since(bound.location);
  return bound;
}

void parse_frame(TokenCursor& cursor, Over& over) {
  const bool between = cursor.accept("BETWEEN");
  over.from = parse_frame_bound(cursor);
  over.to = {.location = over.from.location};
  if (between) {
    cursor.expect("AND");
    over.to = parse_frame_bound(cursor);
  }
  if (!cursor.skip("EXCLUDE NO OTHERS") && cursor.at("EXCLUDE")) cursor.refuse("EXCLUDE in a frame");
}

std::shared_ptr<const Over> parse_window_name(TokenCursor& cursor) {
  const Name name = cursor.name("'(' or a window name");
  std::vector<std::string> defined;
  if (const auto found = cursor.windows().find(name.text); found != cursor.windows().end()) return found->second;
  for (const auto& [known, window] : cursor.windows()) defined.push_back(known);
  throw SqlError(sqlstate::kUndefinedObject, name.location,
                 "no WINDOW clause defines '" + name.text + "'" + did_you_mean(name.text, defined));
}

}  // namespace

std::vector<SortKey> parse_sort_keys(TokenCursor& cursor) {
  std::vector<SortKey> keys;
  do {
    SortKey& key = keys.emplace_back(SortKey{parse_expression(cursor)});
    key.descending = !cursor.accept("ASC") && cursor.accept("DESC");
    if (cursor.skip("NULLS")) key.nulls = cursor.one_of({"FIRST", "LAST"}) == "FIRST" ? SortKey::Nulls::First : SortKey::Nulls::Last;
  } while (cursor.accept(","));
  return keys;
}

std::vector<Expr> parse_partition_keys(TokenCursor& cursor) {
  std::vector<Expr> keys = parse_expressions(cursor);
  if (keys.size() > 1 || !keys[0].is_call("ROW") || !keys[0].path.empty()) return keys;
  return std::move(keys[0].arguments);
}

Over parse_window(TokenCursor& cursor) {
  const Location first = cursor.location();
  cursor.expect("(");
  Over over;
  if (cursor.at_name() && cursor.windows().contains(cursor.peek().text)) over = *parse_window_name(cursor);
  if (over.partition_by.empty() && cursor.begin("PARTITION BY")) over.partition_by = parse_partition_keys(cursor);
  if (over.order_by.empty() && cursor.begin("ORDER BY")) over.order_by = parse_sort_keys(cursor);
  if (over.frame == Over::Frame::Unspecified) {
    over.frame = cursor.accept("ROWS") ? Over::Frame::Rows : cursor.accept("RANGE") ? Over::Frame::Range : Over::Frame::Unspecified;
    if (over.frame != Over::Frame::Unspecified) parse_frame(cursor, over);
  }
  cursor.expect(")");
  over.location = cursor.since(first);
  return over;
}

Expr parse_call(TokenCursor& cursor, Path name) {
  const bool is_built_in = equal_but_for_case(name[0].text, "pg_catalog") || equal_but_for_case(name[0].text, "information_schema");
  if (cursor.is_postgres() && name.size() == 2 && is_built_in) name.erase(name.begin());
  Expr call{.kind = Expr::Kind::Call, .location = location_of(name), .text = in_capitals(name.back().text), .path = std::move(name)};
  cursor.expect("(");
  if (call.path.size() > 1 || !parse_special_arguments(cursor, call)) parse_arguments(cursor, call);
  std::vector<SortKey> order;
  if (cursor.is_postgres() && (cursor.skip("ORDER BY") || cursor.skip(") WITHIN GROUP ( ORDER BY"))) order = parse_sort_keys(cursor);
  cursor.expect(")");
  for (const char* lacking : {"WITHIN GROUP", "WITHIN DISTINCT"}) {
    if (cursor.at(lacking)) cursor.refuse(lacking);
  }
  parse_null_treatment(cursor, call);
  if (cursor.skip("FILTER (")) {
    cursor.expect("WHERE");
    call.filter = std::make_shared<const Expr>(parse_expression(cursor));
    cursor.expect(")");
  }
  if (cursor.skip("OVER")) call.over = cursor.at("(") ? std::make_shared<const Over>(parse_window(cursor)) : parse_window_name(cursor);
  call.location = cursor.since(call.location);
  if (cursor.is_postgres()) return rewrite_postgres_call(cursor, std::move(call), std::move(order));
  return call;
}

}  // namespace weir::sql::syntax
