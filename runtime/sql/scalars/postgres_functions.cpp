#include <weir/sql/postgres_functions.hpp>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <limits>
#include <utility>

#include <weir/rows/calendar.hpp>
#include <weir/rows/calls.hpp>
#include <weir/rows/characters.hpp>
#include <weir/rows/function_families.hpp>
#include <weir/rows/operator_tables.hpp>
#include <weir/rows/over_operators.hpp>
#include <weir/rows/prepared.hpp>
#include <weir/rows/type_rules.hpp>
#include <weir/rows/value_text.hpp>
#include <weir/sql/postgres_output.hpp>
#include <weir/sql/postgres_patterns.hpp>

namespace weir::sql {
namespace {
namespace of_postgres {

using namespace rows;
using namespace rows::family;
using enum TypeId;

constexpr int kMicrosPrecision = 6;
constexpr int kNanosPrecision = 9;

/// Calls one of Flink's functions.
Expression flink(const Call& call, std::string_view name, Expressions arguments) {
  return make_call(name, std::move(arguments), call.session());
}
Expression flink(Call& call) { return flink(call, call.function().name, call.arguments()); }

// Strings. Positions and lengths count code points.

std::string_view first_characters(std::string_view text, std::int64_t count) {
  return characters::first(text, static_cast<std::size_t>(std::max<std::int64_t>(count, 0)));
}
std::int64_t length_of(std::string_view text) { return static_cast<std::int64_t>(characters::count(text)); }
std::string_view from_position(std::string_view text, std::int64_t from) { return text.substr(first_characters(text, from - 1).size()); }

std::string_view left(std::string_view text, std::int32_t count) {
  return first_characters(text, count + (count < 0 ? length_of(text) : 0));
}
std::string_view right(std::string_view text, std::int32_t count) {
  return from_position(text, (count < 0 ? 0 : length_of(text)) + 1 - count);
}

std::string_view substring_from(std::string_view text, std::int32_t from) { return from_position(text, from); }
std::string_view substring(std::string_view text, std::int32_t from, std::int32_t size) {
  if (size < 0) throw ValueError("the length of a substring cannot be negative");
  return from_position(first_characters(text, std::int64_t{from} + size - 1), from);
}

Expression bind_substring(Call& call) { return call.takes({VarChar, Int, Int}, 1).returns(VarChar); }
KernelPtr substring_kernel(const Expression& call) {
  return call.arguments().size() == 2 ? kernel_calling(&substring_from) : kernel_calling(&substring);
}

Expression bind_overlay(Call& call) {
  if (call.takes({VarChar, VarChar, Int, Int}, 1).size() == 3) call.arguments().push_back(flink(call, "CHAR_LENGTH", {call[1]}));
  return call.returns(VarChar);
}

bool overlay(std::string& out, std::string_view text, std::string_view part, std::int32_t from, std::int32_t size) {
  if (from < 1) throw ValueError("the position must be greater than 0");
  out.append(first_characters(text, from - 1)).append(part).append(from_position(text, std::int64_t{from} + size));
  return true;
}

template <bool OnLeft>
bool pad(std::string& out, std::string_view text, std::int32_t size, std::string_view padding) {
  const std::int64_t step = length_of(padding);
  for (std::int64_t missing = size - length_of(text); missing > 0 && step > 0; missing -= step)
    check_size(out.append(first_characters(padding, missing)).size());
  out.insert(OnLeft ? out.size() : 0, first_characters(text, size));
  return true;
}

std::int32_t code_point(std::string_view text) { return text.empty() ? 0 : static_cast<std::int32_t>(characters::take(text)); }

bool character_of(std::string& out, std::int32_t code) {
  if (code <= 0 || code > 0x10ffff || (code >= 0xd800 && code <= 0xdfff)) throw ValueError("there is no character with this code");
  characters::append(out, static_cast<char32_t>(code));
  return true;
}

KernelPtr initcap_kernel(const Expression& /*call*/) {
  return each_row<Text, Text>([parts = Regex(R"((?s)(.)((?<=[\p{L}\p{Nd}])[\p{L}\p{Nd}]*|))")](std::string_view text) mutable {
    std::string out;
    for (bool found = parts.find(text); found; found = parts.find_next()) {
      characters::append_upper(out, parts.group(1).value_or(""));
      characters::append_lower(out, parts.group(2).value_or(""));
    }
    return Text(out);
  });
}

Expression bind_concat(Call& call) {
  call.count(1, Expression::kLargest).arguments().insert(call.arguments().begin(), rows::text_of(""));
  for (std::size_t i = 1; i < call.size(); ++i) call.arguments()[i] = postgres_function("AS TEXT", {call[i]}, call.session());
  return flink(call, "CONCAT_WS", call.arguments());
}

/// Flink finds an empty string between any two characters.
Expression bind_replace(Call& call) {
  const Expression is_empty = equals(call.takes({VarChar, VarChar, VarChar})[1], rows::text_of(""));
  call.arguments()[2] = if_else(all_of({is_empty, is_not_null(call[2])}), call[1], call[2]);
  return flink(call);
}

Expression bind_translate(Call& call) {
  const Expression result = flink(call);
  return if_else(any_of({is_null(call[1]), is_null(call[2])}), null_of(result.type()), result);
}

// Patterns.

Expression bind_like(Call& call) { return default_text(call.takes({VarChar, VarChar, VarChar}, 1), 2, "\\").returns(Boolean); }

Expression bind_ilike(Call& call) {
  for (Expression& argument : call.arguments()) argument = flink(call, "LOWER", {argument});
  return postgres_function("LIKE", call.arguments(), call.session());
}

Expression bind_similar(Call& call) {
  default_text(call.takes({VarChar, VarChar, VarChar}, 1), 2, "\\").word(2);
  return call.returns(Boolean);
}

KernelPtr similar_kernel(const Expression& call) {
  const auto compile = [escape = std::string(call.argument(2).value().text().view())](std::string_view pattern) {
    return PosixRegex(posix_of_similar(pattern, escape));
  };
  return each_row<std::uint8_t, Text, Text>([regexes = Prepared<PosixRegex>(call, 1, compile)](
                                                const Text& text, const Text& pattern) mutable { return regexes[pattern].matches(text); });
}

/// A kernel of (text, pattern, more...) that calls Use(first match or null, text, more...).
template <auto Use, class Result, class... More>
KernelPtr by_match(const Expression& call) {
  return each_row<Result, Text, Text, More...>(
      [regexes = Prepared<PosixRegex>(call, 1)](const Text& text, const Text& pattern, const More&... more) mutable {
        return Use(regexes[pattern].find(text), text, more...);
      });
}

std::optional<Text> match_text(const Regex* match, std::string_view text) {
  return match == nullptr ? std::nullopt : std::optional<Text>(text.substr(match->begin(), match->end() - match->begin()));
}

std::int32_t match_position(const Regex* match, std::string_view text) {
  return match == nullptr ? 0 : static_cast<std::int32_t>(length_of(text.substr(0, match->begin()))) + 1;
}

std::int32_t match_count(Regex* match, std::string_view /*text*/) {
  std::int32_t count = 0;
  for (bool found = match != nullptr; found; found = match->find_next()) ++count;
  return count;
}

Expression bind_regexp_replace(Call& call) {
  const std::string flags(default_text(call.takes({VarChar, VarChar, VarChar, VarChar}, 1), 3, "").word(3));
  if (flags.find_first_not_of("gi") != std::string::npos) throw CallError("Weir supports only the flags g and i", 3);
  if (flags.find('i') != std::string::npos) call.arguments()[1] = flink(call, "||", {rows::text_of("(?i)"), call[1]});
  return call.returns(VarChar);
}

Text replace_matches(Regex* match, std::string_view text, std::string_view replacement, std::string_view flags) {
  std::string out;
  std::size_t copied = 0;
  for (bool found = match != nullptr; found; found = flags.find('g') != std::string_view::npos && match->find_next()) {
    out += text.substr(copied, match->begin() - copied);
    for (std::size_t i = 0; i < replacement.size(); ++i) {
      const char escaped = replacement[i] == '\\' && i + 1 < replacement.size() ? replacement[i + 1] : ' ';
      const std::size_t group = std::string_view("&123456789\\").find(escaped);
      if (group != std::string_view::npos) ++i;
      out += group <= 9 ? match->group(group).value_or("") : replacement.substr(i, 1);
      check_size(out.size());
    }
    copied = match->end();
  }
  return out.append(text.substr(copied));
}

// Numbers.

/// The result for an integer is not an integer, so a later division keeps its fraction. ROUND of a floating-point number is half to even.
Expression bind_rounding(Call& call) {
  Expression result = flink(call);
  if (result.type().is_integer()) return cast_to(result, as_decimal(result.type()), call.session());
  if (call.function().name != "ROUND" || call.size() != 1 || !result.type().is_real()) return result;
  return call.takes({Double}).returns(Double);
}

double round_half_even(double value) { return std::nearbyint(value); }

constexpr const char* kFractionOfMonth = "PostgreSQL converts a fraction of a month to days, which Weir does not support";

Expression bind_product(Call& call) {
  Expression result = flink(call);
  if (result.type().id == IntervalMonths && !call.type(0).is_integer() && !call.type(1).is_integer()) call.refuse(kFractionOfMonth);
  return result;
}

/// Passes Flink's result as a last argument to finite_result().
Expression bind_finite(Call& call) {
  const std::string_view name = call.function().name;
  Expression result = flink(call, name == "LOG" && call.size() == 1 ? "LOG10" : name, call.arguments());
  if (result.type().id == IntervalMonths) call.refuse(kFractionOfMonth);
  if (!result.type().is_real()) return result;
  call.arguments().push_back(result);
  for (std::size_t i = 0; i < call.size(); ++i) call.take(i, Double);
  return cast_to(folded(call.returns(Double)), result.type(), call.session());
}

/// PostgreSQL fails where finite arguments give NaN or an infinity.
Vector finite_result(const Operands& in) {
  return built_by_row(in, [&](Vector& out, std::size_t row) {
    const auto value = [&](std::size_t index) { return in.entries<double>(index)[row]; };
    const std::size_t last = in.count() - 1;
    if (!std::isfinite(value(last)) && std::isfinite(value(0)) && std::isfinite(value(last - 1)))
      throw ValueError(in.call().is_call("/") && value(1) == 0 ? "division by zero" : "the result is undefined or out of range");
    out.push(value(last));
  });
}

constexpr Function finite_function(std::string_view name) { return {name, &bind_finite, &by_batch<&finite_result>}; }

Expression bind_extreme(Call& call) {
  const DataType type = flink(call).type();
  call.unify();
  return call.returns(type);
}

/// GREATEST and LEAST, which ignore NULLs.
template <int Direction>
Vector extreme(const Operands& in) {
  return built_by_row(in, [&](Vector& out, std::size_t row) {
    const Operand* best = &in[0];
    for (std::size_t i = 1; i < in.count(); ++i) {
      if (in[i].is_null(row)) continue;
      if (best->is_null(row) || compare(in[i].vector(), in[i].at(row), best->vector(), best->at(row)) * Direction > 0) best = &in[i];
    }
    out.append(best->vector(), best->at(row), 1);
  });
}

template <class Real>
bool significant_digits(std::string& out, Real value) {
  std::array<char, 32> text{};
  const int digits = std::numeric_limits<Real>::digits10;
  out.assign(text.data(), std::to_chars(text.data(), text.data() + text.size(), value, std::chars_format::general, digits).ptr);
  return true;
}

KernelPtr digits_kernel(const Expression& call) {
  return call.argument(0).type().id == Float ? kernel_calling(&significant_digits<float>) : kernel_calling(&significant_digits<double>);
}

// Times. The kernels take timestamps in nanoseconds.

Call& cast_to_nanos(Call& call, std::size_t index, TypeId type) { return call.cast(index, DataType::of(type, kNanosPrecision)); }

Expression bind_extract(Call& call) {
  const DataType type = flink(call).type();
  const std::string unit(call.word(0));
  const TypeId source = call.type(1).id;
  if (call.type(1).is_interval()) call.refuse("Weir does not support EXTRACT from an interval, whose days PostgreSQL counts separately");
  if (unit == "NANOSECOND") return flink(call);
  if (unit == "EPOCH" || unit.ends_with("SECOND")) {
    const int scale = unit == "MICROSECOND" ? 0 : unit == "MILLISECOND" ? kMillisPrecision : kMicrosPrecision;
    cast_to_nanos(call, 1, source == TimestampLtz ? source : Timestamp);
    return call.returns(DataType::of(TypeId::Decimal, kMaxShortPrecision, scale));
  }
  // Before 1970, Flink's fields are correct only for a DATE and a TIME.
  Expression field = flink(call.cast(1, DataType::of(unit == "HOUR" || unit == "MINUTE" ? TypeId::Time : TypeId::Date)));
  if (unit == "DOW") field = flink(call, "-", {field, integer_of(1)});
  return cast_to(field, as_decimal(type), call.session());
}

std::int64_t microseconds(std::string_view unit, Int128 nanos) {
  const TimestampValue time = TimestampValue::of_nanos(nanos);
  constexpr std::int64_t kBeyondMs = 1'000'000'000'000'000;  // the result has 18 digits
  if (time.ms >= kBeyondMs || time.ms <= -kBeyondMs) throw ValueError("the timestamp is out of range");
  return (unit == "EPOCH" ? time.ms : floor_mod(time.ms, kMsPerMinute)) * 1000 + time.nanos / 1000;
}

/// Takes a timestamp, months and milliseconds. Months and whole days are added to the local time, and the remainder to the instant.
KernelPtr calendar_sum_kernel(const Expression& call) {
  const bool is_local = call.argument(0).type().id == Timestamp;
  return each_row<Int128, Int128, std::int32_t, std::int64_t>(
      [is_local, zone = call.session().zone](Int128 nanos, std::int32_t months, std::int64_t ms) {
        constexpr std::int64_t kMostMs = std::int64_t{1} << 53;
        const std::int64_t start = TimestampValue::of_nanos(nanos).ms;
        if (std::max(start, ms) > kMostMs || std::min(start, ms) < -kMostMs) throw ValueError("the timestamp is out of range");
        const std::int64_t rest = ms % kMsPerDay;
        const std::int64_t local = add_months_to_ms(is_local ? start : zone.to_local(start), months) + ms - rest;
        const std::int64_t end = is_local || months != 0 || ms != rest ? zone.to_later_instant(local) : start;
        return nanos + Int128{end - start + rest} * 1'000'000;
      });
}

/// ADD IN ZONE (timestamp, interval), and AS INSTANT, which has no interval.
Expression bind_calendar_sum(Call& call) {
  const DataType type = call.type(0);
  const auto part = [&](TypeId id) { return call.size() == 2 && call.type(1).id == id ? call[1] : integer_of(0, id); };
  call.arguments() = {call[0], part(IntervalMonths), part(IntervalMillis)};
  const Expression sum = cast_to_nanos(call, 0, type.id).returns(DataType::of(TimestampLtz, kNanosPrecision));
  return cast_to(folded(sum), DataType::of(TimestampLtz, type.precision), call.session());
}

/// Whether an expression has an interval literal in days or weeks, or else one in another unit.
bool has_interval_literal(const syntax::Expr& expression, bool of_days) {
  return std::ranges::any_of(expression.arguments, [&](const syntax::Expr& part) {
    if (expression.kind != syntax::Expr::Kind::Interval) return has_interval_literal(part, of_days);
    return (part.text == "DAY" || part.text == "WEEK") == of_days;
  });
}

/// Passes Flink's text in UTC as a second argument.
Expression bind_text(Call& call) {
  const DataType type = call.type(0);
  if (type.id == TypeId::Bytes) call.refuse("PostgreSQL casts bytea to hexadecimal text, which Weir does not; use DECODE(bytes, 'UTF-8')");
  Expression text = type.is_text() ? call[0] : cast_to(call[0], DataType::of(VarChar), type.is_nested() ? call.session() : Session());
  if (!type.is_real() && !type.is_timestamp() && type.id != TypeId::Time && type.id != Boolean) return text;
  call.arguments().push_back(text);
  return call.returns(VarChar);
}

Vector value_text(const Operands& in) {
  const DataType& type = in.call().argument(0).type();
  return built_by_row(in, [&](Vector& out, std::size_t row) {
    std::string text = postgres_output(std::string(in.entries<Text>(1)[row].view()), type, in.call().session().zone);
    if (const std::size_t point = text.find('.'); point != std::string::npos && !type.is_real()) {
      const std::size_t end = std::min(text.find_first_of("+-", point), text.size());
      const std::size_t last = text.find_last_not_of('0', end - 1);
      const std::size_t kept = last == point ? point : last + 1;
      text.erase(kept, end - kept);
    }
    out.push(Text(text));
  });
}

// Arrays.

/// Flink would truncate or round the value to the type of the elements.
Call& unify_elements(Call& call) {
  const std::optional<DataType> common = common_type(call.count(2, 2).take(0, Array).type(0).element(), call.type(1));
  if (!common) call.refuse(1, "a value of the array's element type");
  return call.cast(0, DataType::array(*common)).cast(1, *common);
}

Expression bind_append(Call& call) { return flink(call, "COALESCE", {flink(unify_elements(call)), flink(call, "ARRAY", {call[1]})}); }

Vector array_position(const Operands& in) {
  const Vector& arrays = in[0].vector();
  return built_by_row(in, [&](Vector& out, std::size_t row) {
    const std::uint32_t begin = arrays.begin_of(in[0].at(row));
    for (std::uint32_t at = begin; !in[0].is_null(row) && at < arrays.end_of(in[0].at(row)); ++at) {
      if (compare(arrays.child(), at, in[1].vector(), in[1].at(row)) == 0) return out.push_integer(at - begin + 1);
    }
    out.push_null();
  });
}

Expression bind_cardinality(Call& call) {
  if (call.count(1, 1).type(0).id == Array && call.type(0).element().id == Array)
    call.refuse("PostgreSQL counts the elements of all dimensions of an array, which Weir does not support");
  return flink(call);
}

constexpr auto kSeesNulls = Function::Nulls::Seen;

constexpr std::array kFunctions{
    Function{"LEFT", &gives<VarChar, VarChar, Int>, &by_row<&left>},
    Function{"RIGHT", &gives<VarChar, VarChar, Int>, &by_row<&right>},
    Function{"SUBSTRING", &bind_substring, &substring_kernel},
    Function{"SUBSTR", &bind_substring, &substring_kernel},
    Function{"OVERLAY", &bind_overlay, &by_row<&overlay>},
    Function{"LPAD", &gives<VarChar, VarChar, Int, VarChar>, &by_row<&pad<true>>},
    Function{"RPAD", &gives<VarChar, VarChar, Int, VarChar>, &by_row<&pad<false>>},
    Function{"ASCII", &gives<Int, VarChar>, &by_row<&code_point>},
    Function{"CHR", &gives<VarChar, Int>, &by_row<&character_of>},
    Function{"INITCAP", &gives<VarChar, VarChar>, &initcap_kernel},
    Function{"CONCAT", &bind_concat},
    Function{"REPLACE", &bind_replace},
    Function{"TRANSLATE", &bind_translate},
    Function{"LIKE", &bind_like, &by_row<&postgres_like>},
    Function{"ILIKE", &bind_ilike},
    Function{"SIMILAR TO", &bind_similar, &similar_kernel},
    Function{"REGEXP_SUBSTR", &may_give<VarChar, VarChar, VarChar>, &by_match<&match_text, Text>},
    Function{"REGEXP_INSTR", &gives<Int, VarChar, VarChar>, &by_match<&match_position, std::int32_t>},
    Function{"REGEXP_COUNT", &gives<Int, VarChar, VarChar>, &by_match<&match_count, std::int32_t>},
    Function{"REGEXP_REPLACE", &bind_regexp_replace, &by_match<&replace_matches, Text, Text, Text>},
    Function{"ROUND", &bind_rounding, &by_row<&round_half_even>},
    Function{"FLOOR", &bind_rounding},
    Function{"CEIL", &bind_rounding},
    Function{"SIGN", &bind_rounding},
    Function{"*", &bind_product},
    finite_function("/"),
    finite_function("POWER"),
    finite_function("SQRT"),
    finite_function("EXP"),
    finite_function("LN"),
    finite_function("LOG"),
    finite_function("LOG10"),
    finite_function("ASIN"),
    finite_function("ACOS"),
    Function{"GREATEST", &bind_extreme, &by_batch<&extreme<1>>, kSeesNulls},
    Function{"LEAST", &bind_extreme, &by_batch<&extreme<-1>>, kSeesNulls},
    Function{"EXTRACT", &bind_extract, &by_row<&microseconds>},
    Function{"ARRAY_APPEND", &bind_append},
    Function{"ARRAY_REMOVE", [](Call& call) { return flink(unify_elements(call)); }},
    Function{"ARRAY_POSITION", [](Call& call) { return or_null(unify_elements(call), Int); }, &by_batch<&array_position>, kSeesNulls},
    Function{"CARDINALITY", &bind_cardinality},
    Function{"ADD IN ZONE", &bind_calendar_sum, &calendar_sum_kernel},
    Function{"AS INSTANT", &bind_calendar_sum, &calendar_sum_kernel},
    Function{"AS TEXT", &bind_text, &by_batch<&value_text>},
    Function{"SIGNIFICANT DIGITS", [](Call& call) { return call.returns(VarChar); }, &digits_kernel},
    Function{"SORT KEY", &gives<BigInt, Double>, &by_row<&measure_of_real>},
};

constexpr std::string_view kDigestDifference = "returns bytea in PostgreSQL and text in Weir; use SHA2(string, bits)";
constexpr std::string_view kPatternDifference = "has other patterns in PostgreSQL than in Weir; use CAST or TO_TIMESTAMP_LTZ";

constexpr std::array<std::pair<std::string_view, std::string_view>, 7> kRejected{
    {{"SHA224", kDigestDifference},
     {"SHA256", kDigestDifference},
     {"SHA384", kDigestDifference},
     {"SHA512", kDigestDifference},
     {"TO_DATE", kPatternDifference},
     {"TO_TIMESTAMP", kPatternDifference},
     {"OVERLAPS", "excludes the end of a period in PostgreSQL and includes it in Weir; compare the bounds instead"}}};

}  // namespace of_postgres
}  // namespace

rows::Expression postgres_function(std::string_view name, rows::Expressions arguments, const rows::Session& session) {
  for (const auto& [rejected, difference] : of_postgres::kRejected) {
    if (name == rejected) throw rows::CallError(std::string(name) + ' ' + std::string(difference));
  }
  const auto* const function = std::ranges::find(of_postgres::kFunctions, name, &rows::Function::name);
  if (function == of_postgres::kFunctions.end()) return rows::make_call(name, std::move(arguments), session);
  rows::Call call(*function, std::move(arguments), session);
  const rows::Expression bound = function->bind(call);
  if (bound.is_call()) bound.function().kernel(bound);  // rejects invalid constant arguments now
  return rows::folded(bound);
}

rows::Expression postgres_time_sum(const syntax::Expr& sum, rows::Expressions operands, const rows::Session& session) {
  using rows::TypeId;
  const std::size_t interval_index = operands[1].type().is_interval() ? 1 : 0;
  const rows::Expression& interval = operands[interval_index];
  rows::Expression& time = operands[1 - interval_index];
  if (time.type().id == TypeId::Date) time = rows::cast_to(time, rows::DataType::of(TypeId::Timestamp, 0), session);
  const bool of_months = interval.type().id == TypeId::IntervalMonths;
  const bool has_fraction = !of_months && (!interval.is_constant() || (!interval.is_null() && interval.value().integer() % 1000 != 0));
  if (has_fraction && (time.type().is_timestamp() || time.type().id == TypeId::Time) && time.type().precision < rows::kMillisPrecision)
    time = rows::cast_to(time, rows::DataType::of(time.type().id, rows::kMillisPrecision), session);
  rows::Expression by_length = rows::make_call(sum.text, operands, session);
  if (time.type().id != TypeId::TimestampLtz || (session.zone.is_fixed() && !of_months)) return by_length;
  const bool of_days = of_postgres::has_interval_literal(sum.arguments[interval_index], true);
  if (!of_months && of_days == of_postgres::has_interval_literal(sum.arguments[interval_index], false))
    throw rows::CallError("a day is not always 24 hours in the session time zone; add days and shorter intervals as separate literals");
  if (!of_months && !of_days) return by_length;
  return postgres_function("ADD IN ZONE", {time, rows::make_call(sum.text, {interval}, session)}, session);
}

}  // namespace weir::sql
