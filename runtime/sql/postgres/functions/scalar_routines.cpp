// PostgreSQL's functions and operators of strings and numbers that Flink lacks, and the argument types of those that it has.
#include <cmath>
#include <numeric>

#include <weir/base/hex.hpp>
#include <weir/base/text_input.hpp>
#include <weir/encoding/base64.hpp>
#include <weir/sql/postgres_casts.hpp>
#include <weir/sql/postgres_input.hpp>
#include <weir/sql/postgres_routine.hpp>

namespace weir::sql::of_postgres {
namespace {

Datums split_at(std::string_view text, std::string_view delimiter) {
  Datums parts;
  for (std::size_t end = text.find(delimiter); !delimiter.empty() && end != std::string_view::npos; end = text.find(delimiter)) {
    parts.push_back(datum(text.substr(0, end)));
    text.remove_prefix(end + delimiter.size());
  }
  parts.push_back(datum(text));
  return parts;
}

Datum split_part(const Arguments& in) {
  if (in.integer(2) == 0) throw ValueError("invalid field position 0");
  const Datums parts = split_at(in.text(0), in.text(1));
  const auto index = static_cast<std::size_t>(in.integer(2) + (in.integer(2) < 0 ? std::ssize(parts) : -1));
  return index < parts.size() ? parts[index] : datum("");
}

Datum string_to_array(const Arguments& in) {
  if (in[0].is_null()) return {};
  Datums parts;
  if (in[1].is_null()) {
    for (std::string_view rest = in.text(0); !rest.empty(); rest = characters::after(rest, 1))
      parts.push_back(datum(characters::first(rest, 1)));
  } else if (!in.text(0).empty()) {
    parts = split_at(in.text(0), in.text(1));
  }
  if (in.size() == 3) std::ranges::replace(parts, in[2], Datum());
  return Datum::of_parts(std::move(parts));
}

std::string quoted_literal(std::string_view text) {
  std::string doubled;
  for (const char c : text) doubled.append(c == '\\' ? 2 : 1, c);
  return (doubled.size() > text.size() ? "E" : "") + text_literal(doubled);
}

/// specifier := '%' [position '$'] ['-'] [width] ('s' | 'I' | 'L')
Datum format_text(const Arguments& in) {
  if (in[0].is_null()) return {};
  std::string out;
  std::size_t index = 0;
  for (TextInput pattern{in.text(0)}; !pattern.rest.empty(); pattern.rest.remove_prefix(1)) {
    if (!pattern.take('%') || pattern.rest.starts_with('%')) {
      out += pattern.rest[0];
      continue;
    }
    const bool has_position = pattern.rest.substr(pattern.digits_ahead()).starts_with('$');
    index = has_position ? static_cast<std::size_t>(pattern.number(1, 6).value_or(0)) : index + 1;
    pattern.take('$');
    const bool pads_right = pattern.take('-');
    const auto width = static_cast<std::size_t>(pattern.number(1, 6).value_or(0));
    if (pattern.rest.find_first_of("sIL") != 0) throw ValueError("invalid format specifier");
    if (index == 0 || index >= in.size()) throw ValueError("too few arguments for the format");
    if (in[index].is_null() && pattern.rest[0] == 'I')
      throw ValueError(sqlstate::kNullNotAllowed, "NULL cannot be formatted as an identifier");
    std::string text = in[index].is_null() ? "" : in.output(index);
    if (pattern.rest[0] == 'I') text = postgres_identifier(text);
    if (pattern.rest[0] == 'L') text = in[index].is_null() ? "NULL" : quoted_literal(text);
    out += text.insert(pads_right ? text.size() : 0, width - std::min(width, characters::count(text)), ' ');
    check_size(out.size());
  }
  return datum(out);
}

Datum concat_with(const Arguments& in, std::size_t first, std::string_view separator) {
  std::string out;
  std::string_view before;
  for (std::size_t i = first; i < in.size(); ++i) {
    if (!in[i].is_null()) out.append(std::exchange(before, separator)) += in.output(i);
  }
  return datum(out);
}

Expression bind_concatenation(const Expressions& sides, const ExpressionContext& context) {
  const auto is_array = [](const Expression& side) { return side.type().id == Array || is_untyped(side); };
  const auto has = [&](TypeId id) { return sides[0].type().id == id || sides[1].type().id == id; };
  if (has(Array))
    return expand(!is_array(sides[0])  ? "array_prepend(a, b)"
                  : is_array(sides[1]) ? "array_cat(a, b)"
                                       : "array_append(a, b)",
                  sides, context);
  const auto are = [&](std::string_view type) {
    return std::ranges::all_of(
        sides, [&](const Expression& side) { return is_untyped(side) || postgres_oid(side.type()) == postgres_type_named(type); });
  };
  if (has(VarChar) && are("jsonb")) return expand("jsonb_concat(a, b)", sides, context);
  const Oid type = postgres_oid(DataType::of(has(Bytes) && are("bytea") ? Bytes : VarChar));
  return make_call("||", {converted(sides[0], type, context), converted(sides[1], type, context)}, context.session);
}

/// The pattern is the second argument, and the flags are the third.
PosixRegex& regex_of(const Arguments& in) {
  if (in.text(2).find_first_not_of("gi") != std::string_view::npos)
    throw ValueError(sqlstate::kFeatureNotSupported, "Weir supports only the flags g and i");
  const std::string pattern = (in.text(2).find('i') == std::string_view::npos ? "" : "(?i)") + std::string(in.text(1));
  if (!in.compiled || in.compiled->first != pattern) in.compiled.emplace(pattern, PosixRegex(pattern));
  return in.compiled->second;
}

Datum matched_groups(const Regex* match) {
  if (match == nullptr) return {};
  Datums groups;
  for (std::size_t i = match->groups() == 0 ? 0 : 1; i <= match->groups(); ++i) {
    const auto group = match->group(i);
    groups.push_back(group ? datum(*group) : Datum());
  }
  return Datum::of_parts(std::move(groups));
}

Datum regexp_matches(const Arguments& in) {
  Regex* const match = regex_of(in).find(in.text(0));
  Datums all;
  for (bool found = match != nullptr; found; found = in.text(2).find('g') != std::string_view::npos && match->find_next())
    all.push_back(matched_groups(match));
  return Datum::of_parts(std::move(all));
}

Expression bind_regexp_matches(const Expressions& arguments, const ExpressionContext& context) {
  static constexpr Routine kMatches{"regexp_matches", "", "", &regexp_matches};
  return kMatches.typed_call(arguments, DataType::array(type_called("_text")), context.session);
}

Datum regexp_split(const Arguments& in) {
  const std::string_view text = in.text(0);
  Regex* const match = regex_of(in).find(text);
  Datums parts;
  std::size_t begin = 0;
  for (bool found = match != nullptr; found; found = match->find_next()) {
    if (match->end() == begin || match->begin() == text.size()) continue;
    parts.push_back(datum(text.substr(begin, match->begin() - begin)));
    begin = match->end();
  }
  parts.push_back(datum(text.substr(begin)));
  return Datum::of_parts(std::move(parts));
}

/// encode and decode. With the name of a character set, they are Flink's functions.
template <bool Encodes>
Expression bind_encoding(const Expressions& arguments, const ExpressionContext& context) {
  const std::string format = ascii::lowercase(sql::constant_text(arguments[1]).value_or(""));
  if (format == "hex") return expand(Encodes ? "substr(a::bytea::text, 3)" : R"($bytea('\x' || a))", arguments, context);
  if (format != "base64") return make_call(Encodes ? "ENCODE" : "DECODE", arguments, context.session);
  if (Encodes) return expand(R"(regexp_replace(to_base64(a::bytea), '.{76}', E'\\&\n', 'g'))", arguments, context);
  return expand(R"($base64(translate(a, E' \t\r\n', '')))", arguments, context);
}

Datum decode_base64(const Arguments& in) {
  const std::optional<std::string> bytes = bytes_from_base64(in.text(0));
  if (!bytes) throw ValueError("the text is not valid base64");
  return datum(*bytes);
}

Datum common_divisor(const Arguments& in) {
  const auto magnitude = [&](std::size_t i) { return static_cast<std::uint64_t>(std::max(in[i].integer(), -in[i].integer())); };
  const std::uint64_t divisor = std::gcd(magnitude(0), magnitude(1));
  if (divisor >> (in.type(0).id == BigInt ? 63U : 31U) != 0) throw ValueError(sqlstate::kNumericOutOfRange, "the result is out of range");
  return datum(divisor);
}

/// Shifts wrap around in the width of the left operand.
Datum shift_left(const Arguments& in) {
  const bool is_long = in.type(0).id == BigInt;
  const std::uint64_t bits = static_cast<std::uint64_t>(in.integer(0)) << (in.integer(1) & (is_long ? 63 : 31));
  return is_long ? datum(static_cast<std::int64_t>(bits)) : datum(static_cast<std::int32_t>(bits));
}
Datum shift_right(const Arguments& in) { return datum(in.integer(0) >> (in.integer(1) & (in.type(0).id == BigInt ? 63 : 31))); }

template <class Operation>
Datum bitwise(const Arguments& in) {
  return datum(Operation()(in.integer(0), in.integer(1)));
}

Datum width_bucket(const Arguments& in) {
  const double range = in[2].real() - in[1].real();
  if (in.integer(3) <= 0 || range == 0 || !std::isfinite(range) || std::isnan(in[0].real())) throw ValueError("invalid histogram");
  const auto count = static_cast<double>(in.integer(3));
  return datum(static_cast<std::int64_t>(std::clamp(std::floor(count * (in[0].real() - in[1].real()) / range), -1.0, count)) + 1);
}

constexpr Routine kScalarRoutines[] = {
    {"operator||", "any any", &bind_concatenation},
    {"concat", "any any*", "text", [](const Arguments& in) { return concat_with(in, 0, ""); }, kSeesNulls},
    {"concat_ws", "text any*", "text", [](const Arguments& in) { return in[0].is_null() ? Datum() : concat_with(in, 1, in.text(0)); },
     kSeesNulls},
    {"length", "text", "char_length(a)"},
    {"octet_length length", "bytea", "int4", [](const Arguments& in) { return datum(in.text(0).size()); }},
    {"octet_length", "text", "int4", [](const Arguments& in) { return datum(in.text(0).size()); }},
    {"bit_length", "any", "8 * octet_length(a)"},
    {"strpos", "text text", "position(b IN a)"},
    {"starts_with operator^@", "text text", "startswith(a, b)"},
    {"lpad", "text int4", "lpad(a, b, ' ')"},
    {"rpad", "text int4", "rpad(a, b, ' ')"},
    {"split_part", "text text int4", "text", &split_part},
    {"string_to_array string_to_table", "text text text?", "_text", &string_to_array, kSeesNulls},
    {"quote_ident", "text", "text", [](const Arguments& in) { return datum(postgres_identifier(in.text(0))); }},
    {"quote_literal", "text", "text", [](const Arguments& in) { return datum(quoted_literal(in.text(0))); }},
    {"quote_literal", "any", "quote_literal(a::text)"},
    {"quote_nullable", "any", "coalesce(quote_literal(a), 'NULL')"},
    {"format", "text any*", "text", &format_text, kSeesNulls},
    {"regexp_like operator~", "text text text?", "bool", [](const Arguments& in) { return datum(regex_of(in).matches(in.text(0))); }},
    {"operator~*", "text text", "regexp_like(a, b, 'i')"},
    {"operator!~", "text text", "NOT a ~ b"},
    {"operator!~*", "text text", "NOT a ~* b"},
    {"operator~~", "text text", "a LIKE b"},
    {"operator~~*", "text text", "a ILIKE b"},
    {"operator!~~", "text text", "a NOT LIKE b"},
    {"operator!~~*", "text text", "a NOT ILIKE b"},
    {"regexp_match", "text text text?", "_text", [](const Arguments& in) { return matched_groups(regex_of(in).find(in.text(0))); }},
    {"regexp_matches", "text text text?", &bind_regexp_matches},
    {"regexp_split_to_array regexp_split_to_table", "text text text?", "_text", &regexp_split},
    {"substring", "text text", "(regexp_match(a, b))[1]"},
    {"encode", "any text", &bind_encoding<true>},
    {"decode", "any text", &bind_encoding<false>},
    {"$bytea", "text", "bytea", [](const Arguments& in) { return postgres_value(in.text(0), in.call.type(), {}); }},
    {"$base64", "text", "bytea", &decode_base64},
    {"sha224", "bytea", "unhex(sha2(a, 224))"},
    {"sha256", "bytea", "unhex(sha2(a, 256))"},
    {"sha384", "bytea", "unhex(sha2(a, 384))"},
    {"sha512", "bytea", "unhex(sha2(a, 512))"},
    {"convert_to", "text text", "encode(a, b)"},
    {"convert_from", "bytea text", "decode(a, b)"},
    {"to_hex", "int4", "to_hex(a & 4294967295)"},
    {"to_hex", "int8", "lower(hex(a))"},
    {"gen_random_uuid", "", "uuid()::uuid"},

    {"operator^ pow", "float8 float8", "power(a, b)"},
    {"operator&", "int4 int4", "a", &bitwise<std::bit_and<>>},
    {"operator&", "int8 int8", "a", &bitwise<std::bit_and<>>},
    {"operator|", "int4 int4", "a", &bitwise<std::bit_or<>>},
    {"operator|", "int8 int8", "a", &bitwise<std::bit_or<>>},
    {"operator#", "int4 int4", "a", &bitwise<std::bit_xor<>>},
    {"operator#", "int8 int8", "a", &bitwise<std::bit_xor<>>},
    {"operator<<", "int4 int4", "a", &shift_left},
    {"operator<<", "int8 int4", "a", &shift_left},
    {"operator>>", "int4 int4", "a", &shift_right},
    {"operator>>", "int8 int4", "a", &shift_right},
    {"trunc", "float8", "a", [](const Arguments& in) { return Datum::of_real(std::trunc(in[0].real())); }},
    {"trunc", "numeric", "trunc(a, 0)"},
    {"trunc", "numeric int4", "round(truncate(a, b), b)"},
    {"div", "numeric numeric", "round((a - a % b) / b)"},
    {"cbrt", "float8", "a", [](const Arguments& in) { return Datum::of_real(std::cbrt(in[0].real())); }},
    {"width_bucket", "float8 float8 float8 int4", "int4", &width_bucket},
    {"width_bucket", "numeric numeric numeric int4",
     "CASE WHEN b <> c AND d > 0 AND a IS NOT NULL THEN least(greatest(floor((a - b) * d / (c - b)), -1), d)::int + 1 "
     "ELSE width_bucket(a::float8, b, c, d) END"},
    {"gcd", "int4 int4", "a", &common_divisor},
    {"gcd", "int8 int8", "a", &common_divisor},
    {"lcm", "any any", "abs(a / greatest(gcd(a, b), 1) * b)"},
    {"operator~", "any", "a # -1"},
    {"num_nonnulls", "any*", "int4", [](const Arguments& in) { return datum(std::ssize(in) - std::ranges::count(in.values, Datum())); },
     kSeesNulls},
    {"random", "", "rand()"},
    {"num_nulls", "any*", "int4", [](const Arguments& in) { return datum(std::ranges::count(in.values, Datum())); }, kSeesNulls},
    {"$fail", "any text", "a",
     [](const Arguments& in) -> Datum { throw ValueError(sqlstate::kFeatureNotSupported, std::string(in.text(1))); }, kSeesNulls},

    {"substring substr", "text int4 int4?"},
    {"left right repeat lpad rpad", "text int4 text?"},
    {"overlay", "text text int4 int4?"},
    {"chr", "int4"},
    {"round", "numeric int4"},
    {"abs round floor ceil sign sqrt exp ln log log10 sin cos tan asin acos atan degrees radians", "float8"},
    {"power atan2 log", "float8 float8"},
};

}  // namespace

std::span<const Routine> scalar_routines() { return kScalarRoutines; }

}  // namespace weir::sql::of_postgres
