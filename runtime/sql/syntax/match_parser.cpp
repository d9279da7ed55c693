// MATCH_RECOGNIZE.
#include <weir/sql/grammar.hpp>

#include <utility>

namespace weir::sql::syntax {
namespace {

Pattern parse_pattern_alternatives(TokenCursor& cursor);

void parse_quantifier(TokenCursor& cursor, Pattern& pattern) {
  if (cursor.at("*") || cursor.at("+") || cursor.at("?")) {
    pattern.least = cursor.at("+") ? 1 : 0;
    if (cursor.take().text != "?") pattern.most.reset();
  } else if (cursor.skip("{")) {
    if (cursor.at("-")) cursor.refuse("exclusions {- ... -} in a pattern");
    pattern.least = cursor.at(",") ? 0 : cursor.whole_number("an integer");
    pattern.most = pattern.least;
    if (cursor.accept(",")) pattern.most = cursor.at("}") ? std::nullopt : std::optional(cursor.whole_number("an integer"));
    cursor.expect("}");
  } else {
    return;
  }
  pattern.reluctant = cursor.skip("?");
}

Pattern parse_pattern_factor(TokenCursor& cursor) {
  const Location first = cursor.location();
  if (cursor.at("PERMUTE (")) cursor.refuse("PERMUTE in a pattern");
  if (cursor.at("^") || cursor.at("$")) cursor.refuse("the anchors ^ and $ in a pattern");
  Pattern pattern;
  if (cursor.skip("(")) {
    pattern = parse_pattern_alternatives(cursor);
    cursor.expect(")");
  } else {
    pattern.variable = cursor.any_name("a pattern variable");
  }
  parse_quantifier(cursor, pattern);
  pattern.location = cursor.since(first);
  return pattern;
}

/// A Sequence, or Alternatives of sequences.
Pattern parse_pattern_alternatives(TokenCursor& cursor) {
  const TokenCursor::Level level(cursor);
  Pattern alternatives{.kind = Pattern::Kind::Alternatives, .location = cursor.location()};
  do {
    Pattern sequence{.kind = Pattern::Kind::Sequence, .location = cursor.location()};
    do sequence.parts.push_back(parse_pattern_factor(cursor));
    while (cursor.at(Token::Kind::Word) || cursor.at(Token::Kind::QuotedName) || cursor.at("("));
    sequence.location = cursor.since(sequence.location);
    alternatives.parts.push_back(std::move(sequence));
  } while (cursor.skip("|"));
  alternatives.location = cursor.since(alternatives.location);
  return std::move(alternatives.parts.size() == 1 ? alternatives.parts.front() : alternatives);
}

Pattern parse_pattern(TokenCursor& cursor) {
  cursor.expect("PATTERN");
  cursor.expect("(");
  Pattern pattern = parse_pattern_alternatives(cursor);
  cursor.expect(")");
  if (pattern.kind == Pattern::Kind::Sequence) return pattern;
  Pattern sequence{.kind = Pattern::Kind::Sequence, .location = pattern.location};
  sequence.parts.push_back(std::move(pattern));
  return sequence;
}

void parse_skip(TokenCursor& cursor, Match& match) {
  if (cursor.one_of({"PAST LAST ROW", "TO"}) != "TO") {
    match.skip = Match::Skip::PastLastRow;
  } else if (!cursor.accept("NEXT ROW")) {
    match.skip = cursor.accept("FIRST") ? Match::Skip::ToFirst : Match::Skip::ToLast;
    if (match.skip == Match::Skip::ToLast) cursor.accept("LAST");
    match.skip_to = cursor.any_name("a pattern variable");
  }
}

}  // namespace

Match parse_match(TokenCursor& cursor) {
  Match match{.location = cursor.take().location};
  cursor.expect("(");
  if (cursor.begin("PARTITION BY")) match.partition_by = parse_partition_keys(cursor);
  if (cursor.begin("ORDER BY")) match.order_by = parse_sort_keys(cursor);
  if (cursor.accept("MEASURES")) {
    do {
      Item& measure = match.measures.emplace_back(Item{parse_expression(cursor)});
      cursor.expect("AS");
      measure.alias = cursor.name("a name for the measure");
    } while (cursor.accept(","));
  }
  match.all_rows = !cursor.begin("ONE ROW PER MATCH") && cursor.skip("ALL ROWS PER MATCH");
  if (cursor.begin("AFTER MATCH SKIP")) parse_skip(cursor, match);
  match.pattern = parse_pattern(cursor);
  if (cursor.accept("WITHIN")) match.within = parse_expression(cursor);
  if (cursor.at("SUBSET")) cursor.refuse("SUBSET in MATCH_RECOGNIZE");
  cursor.expect("DEFINE");
  do {
    Name variable = cursor.any_name("a pattern variable");
    cursor.expect("AS");
    match.definitions.push_back({parse_expression(cursor), std::move(variable)});
  } while (cursor.accept(","));
  cursor.expect(")");
  return match;
}

}  // namespace weir::sql::syntax
