// PostgreSQL's functions and operators of one-dimensional arrays. Set-returning functions return their rows as an array, and ordered
// aggregates are functions of an ARRAY_AGG; see postgres_rewrites.hpp.
#include <cmath>

#include <weir/sql/postgres_calls.hpp>
#include <weir/sql/postgres_casts.hpp>
#include <weir/sql/postgres_functions.hpp>
#include <weir/sql/postgres_input.hpp>
#include <weir/sql/postgres_keys.hpp>
#include <weir/sql/postgres_routine.hpp>

namespace weir::sql::of_postgres {
namespace {

/// Binds a routine whose first two arguments are arrays, which get a common type. Unless it returns their elements, it receives their
/// comparison keys.
template <const Routine& Target>
Expression with_common_type(const Expressions& given, const ExpressionContext& context) {
  Expressions arguments = given;
  for (const std::size_t i : {0U, 1U}) {
    if (is_untyped(given[i])) arguments[i] = converted(given[i], postgres_oid(given[1 - i].type()), context);
  }
  const std::optional<DataType> common = postgres_common_type(arguments[0].type(), arguments[1].type());
  if (!common || common->id != Array) throw CallError(sqlstate::kDatatypeMismatch, "the operands need to be arrays of a common type");
  for (const std::size_t i : {0U, 1U}) {
    arguments[i] = cast_to(arguments[i], *common, context.session);
    if (Target.result != "a") arguments[i] = postgres_comparison_key(arguments[i]);
  }
  return Target.call(std::move(arguments), context);
}

Datum array_cat(const Arguments& in) {
  if (in[0].is_null() || in[1].is_null()) return in[in[0].is_null() ? 1 : 0];
  Datums all = in[0].parts();
  all.insert(all.end(), in[1].parts().begin(), in[1].parts().end());
  return Datum::of_parts(std::move(all));
}

/// The number of the second array's elements that the first one has.
std::ptrdiff_t shared_elements(const Arguments& in) {
  return std::ranges::count_if(in[1].parts(),
                               [&](const Datum& part) { return !part.is_null() && std::ranges::count(in[0].parts(), part) > 0; });
}

/// `value = ANY (array)`. The arguments are ARRAY[value], the array, and the comparison with its quantifier.
Datum compare_with_elements(const Arguments& in) {
  const Datum& value = in[0].parts().front();
  const bool is_all = in.text(2).ends_with("ALL");
  Datum result = datum(is_all);
  for (const Datum& element : in[1].parts()) {
    if (value.is_null() || element.is_null()) {
      result = {};
      continue;
    }
    const int order = compare(value, element);
    const bool holds = in.text(2).find(order < 0 ? '<' : order > 0 ? '>' : '=') != std::string_view::npos;
    if (holds != is_all) return datum(holds);
  }
  return result;
}

// The second argument of these three is an array of the function's other arguments.

Datum array_positions(const Arguments& in) {
  Datums positions;
  for (std::size_t i = 0; i < in[0].parts().size(); ++i) {
    if (in[0].parts()[i] == in[1].parts().at(0)) positions.push_back(datum(i + 1));
  }
  return Datum::of_parts(std::move(positions));
}

Datum array_replace(const Arguments& in) {
  Datums all = in[0].parts();
  const auto key_of = [&](const Datum& element) { return postgres_comparison_key(element, in.type(0).element()); };
  const Datum wanted = key_of(in[1].parts().at(0));
  std::ranges::replace_if(all, [&](const Datum& element) { return key_of(element) == wanted; }, in[1].parts().at(1));
  return Datum::of_parts(std::move(all));
}

Datum bucket_among(const Arguments& in) {
  const Datum& value = in[1].parts().at(0);
  if (value.is_null()) return {};
  return datum(std::ranges::count_if(in[0].parts(), [&](const Datum& bound) { return compare(bound, value) <= 0; }));
}

constexpr Routine kArrayPositions{"array_positions", "any any", "_int4", &array_positions};
constexpr Routine kArrayReplace{"array_replace", "any any", "a", &array_replace};
constexpr Routine kBucketAmong{"width_bucket", "any any", "int4", &bucket_among};
constexpr Routine kArrayCat{"array_cat", "any any", "a", &array_cat, kSeesNulls};
constexpr Routine kArrayContains{"operator@>", "any any", "bool",
                                 [](const Arguments& in) { return datum(shared_elements(in) == std::ssize(in[1].parts())); }};
constexpr Routine kArrayOverlap{"operator&&", "any any", "bool", [](const Arguments& in) { return datum(shared_elements(in) > 0); }};
constexpr Routine kArrayEquals{"$array_eq", "any any", "bool", [](const Arguments& in) { return datum(in[0] == in[1]); }};
constexpr Routine kQuantified{"$quantified", "any any text", "bool", &compare_with_elements};

Datum array_length(const Arguments& in) {
  const Datum* array = &in[0];
  const DataType* type = &in.type(0);
  for (std::int64_t dimension = 1; type->id == Array && !array->is_null() && !array->parts().empty(); ++dimension) {
    if (dimension == in.integer(1)) return datum(array->parts().size());
    array = &array->parts().front();
    type = &type->element();
  }
  return {};
}

Datum array_to_string(const Arguments& in) {
  if (in[0].is_null() || in[1].is_null()) return {};
  if (in.type(0).element().id == Array)
    throw ValueError(sqlstate::kFeatureNotSupported, "Weir does not support array_to_string of nested arrays");
  std::string out;
  std::string_view before;
  for (const Datum& element : in[0].parts()) {
    if (element.is_null() && (in.size() == 2 || in[2].is_null())) continue;
    out.append(std::exchange(before, in.text(1))) +=
        element.is_null() ? in.output(2) : postgres_text(element, in.type(0).element(), in.zone());
  }
  return datum(out);
}

Datum array_slice(const Arguments& in) {
  const Datums& all = in[0].parts();
  const std::int64_t end = std::clamp<std::int64_t>(in.integer(2), 0, std::ssize(all));
  return Datum::of_parts(Datums(all.begin() + std::clamp<std::int64_t>(in.integer(1) - 1, 0, end), all.begin() + end));
}

Expression bind_element(const Expressions& arguments, const ExpressionContext& context) {
  const Expression& index = arguments[1];
  if (index.is_constant() && !index.is_null() && index.value().integer() < 1) return null_of(arguments[0].type().element());
  return make_call("ITEM", arguments, context.session);
}

Datum integer_series(const Arguments& in) {
  const Int128 step = in.size() == 3 ? in[2].integer() : 1;
  if (step == 0) throw ValueError("invalid step 0");
  const Int128 length = (in[1].integer() - in[0].integer() + step) / step;
  check_series_length(length);
  Datums all;
  for (Int128 i = 0; i < length; ++i) all.push_back(Datum::of_integer(in[0].integer() + i * step));
  return Datum::of_parts(std::move(all));
}

/// Decimals of one scale are a series of integers.
Expression bind_numeric_series(const Expressions& given, const ExpressionContext& context) {
  static constexpr Routine kSeries{"generate_series", "", "", &integer_series};
  const int scale = std::max({given[0].type().scale, given[1].type().scale, given[2].type().scale});
  const DataType type = DataType::of(TypeId::Decimal, kMaxPrecision - 1, std::min(scale, kMaxPrecision - 1));  // the length cannot overflow
  const Expressions arguments = mapped(given, [&](const Expression& number) { return cast_to(number, type, context.session); });
  return kSeries.typed_call(arguments, DataType::array(type), context.session);
}

void append_innermost(const Datum& value, const DataType& type, Datums& out) {
  if (type.id != Array) return out.push_back(value);
  if (value.is_null()) return;
  for (const Datum& part : value.parts()) append_innermost(part, type.element(), out);
}

Datum flat_array(const Arguments& in) {
  Datums all;
  append_innermost(in[0], in.type(0), all);
  return Datum::of_parts(std::move(all));
}

/// Turns a nested array into an array of its innermost elements. Other values are unchanged.
Expression bind_flat(const Expressions& arguments, const ExpressionContext& context) {
  static constexpr Routine kFlat{"$flat", "", "", &flat_array};
  const DataType* innermost = &arguments[0].type();
  while (innermost->id == Array && innermost->element().id == Array) innermost = &innermost->element();
  return innermost == &arguments[0].type() ? arguments[0] : kFlat.typed_call(arguments, *innermost, context.session);
}

Datum zip_arrays(const Arguments& in) {
  std::vector<Datums> all;
  for (std::size_t i = 0; i < in.size(); ++i) {
    for (std::size_t row = 0; !in[i].is_null() && row < in[i].parts().size(); ++row) {
      if (row == all.size()) all.emplace_back(in.size());
      all[row][i] = in[i].parts()[row];
    }
  }
  return Datum::of_parts(mapped(all, Datum::of_parts));
}

/// Turns arrays into one array of rows. The shorter ones are padded with NULLs.
Expression bind_zip(const Expressions& arrays, const ExpressionContext& context) {
  static constexpr Routine kZip{"$zip", "", "", &zip_arrays, kSeesNulls};
  const Fields fields = mapped(arrays, [](const Expression& array) { return rows::Field{"unnest", array.type().element().or_null()}; });
  return kZip.typed_call(arrays, DataType::array(DataType::row(fields)), context.session);
}

Expression bind_expand_array(const Expressions& arguments, const ExpressionContext& context) {
  const DataType pair = DataType::row({{"x", arguments[0].type().element().or_null()}, {"n", DataType::of(Int)}});
  return expand("$zip(a, $series(1, cardinality(a)))", arguments, context).with_type(DataType::array(pair));
}

/// Sorts rows of a value and its keys, and returns the values. The second argument has two letters for each key: `a` or `d` for its
/// direction, and `f` or `l` for the position of NULL.
Datum sort_values(const Arguments& in) {
  Datums all = in[0].parts();
  std::ranges::stable_sort(all, [order = in.text(1)](const Datum& first, const Datum& second) {
    for (std::size_t key = 0; key + 1 < first.parts().size(); ++key) {
      const Datum& a = first.parts()[key + 1];
      const Datum& b = second.parts()[key + 1];
      if (a.is_null() != b.is_null()) return a.is_null() == (order[2 * key + 1] == 'f');
      if (const int sign = compare(a, b); sign != 0) return (sign < 0) == (order[2 * key] == 'a');
    }
    return false;
  });
  return Datum::of_parts(mapped(all, [](const Datum& row) { return row.parts().front(); }));
}

Expression bind_sorted(const Expressions& arguments, const ExpressionContext& context) {
  static constexpr Routine kSorted{"$sorted", "", "", &sort_values};
  const DataType& row = arguments[0].type().element();
  if (row.id != Row || sql::constant_text(arguments[1]).value_or("").size() + 2 != 2 * row.fields.size())
    throw CallError(sqlstate::kInvalidText, "invalid sort keys");
  return kSorted.typed_call(arguments, DataType::array(row.fields.front().type.or_null()), context.session);
}

/// Joins rows of a string and the delimiter before it.
Datum join_delimited(const Arguments& in) {
  std::optional<std::string> out;
  for (const Datum& row : in[0].parts()) {
    const Datums& fields = row.parts();
    if (fields.at(0).is_null()) continue;
    if (!out) out.emplace();
    else if (!fields.at(1).is_null()) *out += fields[1].text().view();
    *out += fields[0].text().view();
  }
  return out ? datum(*out) : Datum();
}

/// The position of the first element of the longest run in a sorted array.
Datum mode_position(const Arguments& in) {
  const Datum keys = postgres_comparison_key(in[0], in.type(0));
  const Datums& all = keys.parts();
  std::size_t best = 0;
  for (std::size_t at = 0, length = 0; at < all.size(); ++at) {
    if (all[at] == all[at - length]) best = at - length++;
  }
  return datum(best + 1);
}

Datum percentile_fraction(const Arguments& in) {
  if (!(in[0].real() >= 0 && in[0].real() <= 1))
    throw ValueError(sqlstate::kNumericOutOfRange, "the percentile is out of range; it must be from 0 to 1");
  return in[0];
}

template <bool Interpolates>
Expression bind_percentiles(const Expressions& arguments, const ExpressionContext& context) {
  std::optional<Expressions> values = postgres_elements_of(arguments[1]);
  if (!values) throw CallError(sqlstate::kFeatureNotSupported, "Weir supports only a constant array of percentiles");
  for (Expression& value : *values)
    value = expand(Interpolates ? "$percentile_cont(a, b)" : "$percentile_disc(a, b)", {arguments[0], value}, context);
  return expand("CASE WHEN a IS NOT NULL THEN b END", {arguments[0], make_call("ARRAY", std::move(*values), context.session)}, context);
}

constexpr Routine kArrayRoutines[] = {
    {"item", "anyarray int4", &bind_element},
    {"$slice", "anyarray int4 int4", "a", &array_slice},
    {"array_cat", "any any", &with_common_type<kArrayCat>},
    {"$array_eq", "any any", &with_common_type<kArrayEquals>},
    {"array_prepend", "any anyarray", "array_cat(ARRAY[a], b)"},
    {"operator@>", "any any", &with_common_type<kArrayContains>},
    {"operator<@", "any any", "b @> a"},
    {"operator&&", "any any", &with_common_type<kArrayOverlap>},
    {"$quantified", "anyarray anyarray text", &with_common_type<kQuantified>},
    {"array_length array_upper", "anyarray int4", "int4", &array_length},
    {"array_lower", "anyarray int4", "CASE WHEN array_length(a, b) > 0 THEN 1 END"},
    {"array_positions", "anyarray any", "$positions(a, ARRAY[b])"},
    {"$positions", "anyarray anyarray", &with_common_type<kArrayPositions>},
    {"array_replace", "anyarray any any", "$replace(a, ARRAY[b, c])"},
    {"$replace", "anyarray anyarray", &with_common_type<kArrayReplace>},
    {"width_bucket", "any anyarray", "$bucket(b, ARRAY[a])"},
    {"$bucket", "anyarray anyarray", &with_common_type<kBucketAmong>},
    {"array_to_string", "anyarray text text?", "text", &array_to_string, kSeesNulls},

    {"generate_series $series", "int4 int4 int4?", "_int4", &integer_series},
    {"generate_series", "int8 int8 int8?", "_int8", &integer_series},
    {"generate_series $series", "numeric numeric numeric", &bind_numeric_series},
    {"generate_series", "numeric numeric", "$series(a, b, 1)"},
    {"generate_subscripts", "anyarray int4", "$series(1, array_length(a, b))"},
    {"_pg_expandarray", "anyarray", &bind_expand_array},
    {"$zip", "anyarray anyarray*", &bind_zip},
    {"$flat", "any", &bind_flat},

    {"$sorted", "anyarray text", &bind_sorted},
    {"$sort_key", "any", [](const Expressions& values, const ExpressionContext& context) { return postgres_sort_key(values[0], context); }},
    {"$nth_value", "anyarray int4", "a[b]"},
    {"$array_agg", "anyarray", "a"},
    {"$array", "anyarray", "a", [](const Arguments& in) { return in[0].is_null() ? Datum::of_parts({}) : in[0]; }, kSeesNulls},
    {"$string_agg", "anyarray", "text", &join_delimited},
    {"$mode", "anyarray", "a[$mode_position(a)]"},
    {"$mode_position", "anyarray", "int4", &mode_position},
    {"$percentile_disc", "anyarray float8", "a[CASE b WHEN 0 THEN 1 ELSE ceil($fraction(b) * cardinality(a))::int END]"},
    {"$percentile_cont", "anyarray float8", "$interpolate(a, $fraction(b) * (cardinality(a) - 1))"},
    {"$percentile_disc", "anyarray anyarray", &bind_percentiles<false>},
    {"$percentile_cont", "anyarray anyarray", &bind_percentiles<true>},
    {"$interpolate", "anyarray float8", "$between(a[floor(b)::int + 1], a[ceil(b)::int + 1], b - floor(b))"},
    {"$between", "float8 float8 float8", "a + (b - a) * c"},
    {"$between", "interval interval float8", "a + (b - a) * c"},
    {"$fraction", "float8", "a", &percentile_fraction},
};

}  // namespace

std::span<const Routine> array_routines() { return kArrayRoutines; }

}  // namespace weir::sql::of_postgres
