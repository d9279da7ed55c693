// = <> < <= > >=, IS DISTINCT FROM, BETWEEN and IN. Numbers compare according to IEEE 754, so NaN equals nothing. Strings compare by bytes.
#include <algorithm>
#include <array>
#include <unordered_set>
#include <utility>

#include <weir/base/text.hpp>
#include <weir/rows/calls.hpp>
#include <weir/rows/column_loops.hpp>
#include <weir/rows/operator_tables.hpp>
#include <weir/rows/text_words.hpp>
#include <weir/rows/type_rules.hpp>
#include <weir/rows/value_text.hpp>

namespace weir::rows {
namespace {

bool same_entries(const Vector& a, std::size_t a_row, const Vector& b, std::size_t b_row, const DataType& type);

bool same_elements(const Vector& a, std::size_t a_row, const Vector& b, std::size_t b_row, const DataType& type) {
  return !a.is_null(a_row) && same_entries(a, a_row, b, b_row, type);
}

/// Maps are equal in any order.
bool same_maps(const Vector& a, std::size_t a_row, const Vector& b, std::size_t b_row, const DataType& type) {
  const auto by_key = [](const Vector& maps, std::size_t row) {
    RowNumbers order;
    for (std::uint32_t entry = maps.begin_of(row); entry < maps.end_of(row); ++entry) order.push_back(entry);
    const Vector& keys = maps.child().child(0);
    std::ranges::sort(order, [&](std::uint32_t x, std::uint32_t y) { return compare(keys, x, keys, y) < 0; });
    return order;
  };
  return std::ranges::equal(by_key(a, a_row), by_key(b, b_row), [&](std::uint32_t x, std::uint32_t y) {
    return same_entries(a.child().child(0), x, b.child().child(0), y, type.key()) &&
           same_elements(a.child().child(1), x, b.child().child(1), y, type.value());
  });
}

/// NULL equals NULL as a field of a ROW, but not as an element of an array or a value of a map.
bool same_entries(const Vector& a, std::size_t a_row, const Vector& b, std::size_t b_row, const DataType& type) {
  if (!type.is_nested() || a.is_null(a_row) || b.is_null(b_row)) return compare(a, a_row, b, b_row) == 0;
  if (type.id == TypeId::Row) {
    for (std::size_t i = 0; i < type.fields.size(); ++i) {
      if (!same_entries(a.child(i), a_row, b.child(i), b_row, type.fields[i].type)) return false;
    }
    return true;
  }
  const std::uint32_t size = a.end_of(a_row) - a.begin_of(a_row);
  if (size != b.end_of(b_row) - b.begin_of(b_row)) return false;
  if (type.id != TypeId::Array) return same_maps(a, a_row, b, b_row, type);
  for (std::uint32_t i = 0; i < size; ++i) {
    if (!same_elements(a.child(), a.begin_of(a_row) + i, b.child(), b.begin_of(b_row) + i, type.element())) return false;
  }
  return true;
}

/// Sets the flag of each entry that equals a constant.
template <class T>
void flag_equal_entries(std::span<const T> entries, const T& constant, std::uint8_t* __restrict flags) {
  if constexpr (std::is_same_v<T, Text>) {
    if (constant.size() <= Text::kInside) {
      const TextWords words = words_of(constant);
      for (std::size_t row = 0; row < entries.size(); ++row) flags[row] |= same_words(words_of(entries[row]), words) ? 1 : 0;
      return;
    }
  }
  for (std::size_t row = 0; row < entries.size(); ++row) flags[row] |= entries[row] == constant ? 1 : 0;
}

class ComparisonKernel final : public Kernel {
 public:
  explicit ComparisonKernel(std::string_view name)
      : test_(name == "<" || name == ">"     ? Test::Less
              : name == "<=" || name == ">=" ? Test::NotGreater
                                             : Test::Equal),
        left_(name.starts_with('>') ? 1 : 0),
        negated_(name == "<>" || name == "IS DISTINCT FROM"),
        sees_nulls_(name == "IS DISTINCT FROM") {}

  Vector run(const Operands& in) override {
    const DataType& type = in.call().argument(0).type();
    Vector result =
        type.is_nested() ? test_nested(in) : with_entries(type.storage(), [&]<class T>(std::type_identity<T>) { return test<T>(in); });
    const std::span<std::uint8_t> out = result.edit<std::uint8_t>();
    if (negated_) {
      for (std::uint8_t& holds : out) holds ^= 1;
    }
    if (!sees_nulls_ || (!in[0].vector().has_nulls() && !in[1].vector().has_nulls())) return result;
    for (std::size_t row = 0; row < out.size(); ++row) {
      if (in[0].is_null(row) || in[1].is_null(row)) out[row] = in[0].is_null(row) != in[1].is_null(row) ? 1 : 0;
    }
    return result;
  }

 private:
  enum class Test : std::uint8_t { Equal, Less, NotGreater };

  template <class T>
  Vector test(const Operands& in) const {
    const Entries<T> a = in.entries<T>(left_);
    const Entries<T> b = in.entries<T>(1 - left_);
    if constexpr (std::is_same_v<T, Text>) {
      if (test_ == Test::Equal && a.mask != b.mask) {
        Vector result = in.result();
        flag_equal_entries<T>({a.mask != 0 ? a.data : b.data, in.size()}, a.mask != 0 ? b[0] : a[0], result.edit<std::uint8_t>().data());
        return result;
      }
    }
    if (test_ == Test::Equal) return map_pairs<std::uint8_t>(a, b, in.size(), [](const T& x, const T& y) { return x == y; });
    if (test_ == Test::Less) return map_pairs<std::uint8_t>(a, b, in.size(), [](const T& x, const T& y) { return x < y; });
    return map_pairs<std::uint8_t>(a, b, in.size(), [](const T& x, const T& y) { return x <= y; });
  }

  Vector test_nested(const Operands& in) const {
    const Operand& a = in[left_];
    const Operand& b = in[1 - left_];
    Vector result = in.result();
    const std::span<std::uint8_t> out = result.edit<std::uint8_t>();
    for (std::size_t row = 0; row < out.size(); ++row) {
      const bool holds = test_ == Test::Equal ? same_entries(a.vector(), a.at(row), b.vector(), b.at(row), in.call().argument(0).type())
                                              : compare(a.vector(), a.at(row), b.vector(), b.at(row)) < (test_ == Test::Less ? 0 : 1);
      out[row] = holds ? 1 : 0;
    }
    return result;
  }

  Test test_;
  std::size_t left_;  // a > b is b < a
  bool negated_;
  bool sees_nulls_;
};

/// Up to this many constants are searched linearly.
constexpr std::size_t kShortList = 8;

template <class T>
class InListKernel final : public Kernel {
 public:
  explicit InListKernel(const Expression& call) {
    Vector list(kStorageOf<T>);
    for (const Expression& constant : std::span(call.arguments()).subspan(1)) constant.value().append_to(list);
    list_.assign(list.values<T>().begin(), list.values<T>().end());
    if (list_.size() <= kShortList) return;
    if constexpr (std::is_same_v<T, Text>) set_.insert(list_.begin(), list_.end());
    else std::ranges::sort(list_);
  }

  Vector run(const Operands& in) override {
    const VectorPtr values = in.expanded(0);
    if (list_.size() > kShortList) return map_entries<std::uint8_t, T>(*values, [this](const T& value) { return contains(value); });
    Vector result = in.result();
    for (const T& constant : list_) flag_equal_entries(values->values<T>(), constant, result.edit<std::uint8_t>().data());
    return result;
  }

 private:
  bool contains(const T& value) const {
    if constexpr (std::is_same_v<T, Text>) {
      return set_.contains(value.view());
    } else {
      const T* first = list_.data();
      for (std::size_t count = list_.size(); count > 1; count -= count / 2) first += first[count / 2] <= value ? count / 2 : 0;
      return *first == value;
    }
  }

  std::vector<T> list_;
  std::unordered_set<std::string_view> set_;  // borrows from list_
};

KernelPtr in_list_kernel(const Expression& call) {
  const Storage storage = call.argument(0).type().storage();
  if (storage == Storage::Text) return std::make_unique<InListKernel<Text>>(call);
  return with_exact_entries(storage, [&]<class T>(std::type_identity<T>) -> KernelPtr { return std::make_unique<InListKernel<T>>(call); });
}

/// Returns the constant in the other side's type if it is representable there, so that the other side needs no cast.
std::optional<Expression> as_constant_of(const Expression& constant, const DataType& type) {
  const DataType& own = constant.type();
  if (!constant.is_constant() || !((own.is_exact() && type.is_exact()) || (own.is_timestamp() && own.id == type.id))) return std::nullopt;
  Expression narrowed = cast_to(constant, type, {});
  if (!narrowed.is_constant() || cast_to(narrowed, own, {}) != constant) return std::nullopt;
  return narrowed;
}

/// Parses a string constant with a `T` or a UTC offset, which CAST rejects, as a time. Dashboards and drivers write times in this form.
std::optional<Expression> as_iso_time(const Expression& value, const DataType& type) {
  constexpr std::size_t kDateBytes = 10;
  if (!value.is_constant() || value.is_null() || !value.type().is_text() || !(type.is_timestamp() || type.id == TypeId::Date)) return {};
  std::string text(value.value().text().view());
  if (text.size() <= kDateBytes || timestamp_from(text)) return {};
  if (text[kDateBytes] == 'T') text[kDateBytes] = ' ';
  const std::size_t zone = std::min(text.find_first_of("Z+-", kDateBytes), text.size());
  const std::optional<EventTime> epoch = parse_event_time("1970-01-01T00:00:00" + text.substr(zone));
  const std::optional<TimestampValue> timestamp = timestamp_from(text.substr(0, text.find_last_not_of(' ', zone - 1) + 1));
  if (!epoch || !timestamp) return {};
  const bool is_instant = zone < text.size() && type.id != TypeId::Date;
  DataType own = DataType::of(is_instant ? TypeId::TimestampLtz : TypeId::Timestamp);
  own.precision = 9;
  const TimestampValue shifted{timestamp->ms + (is_instant ? epoch->ms : 0), timestamp->nanos};
  return Expression::constant(Datum::of_integer(shifted.all_nanos()), own.not_null());
}

Expression as_compared(const Expression& value, const DataType& type, const Session& session) {
  if (const std::optional<Expression> time = as_iso_time(value, type)) return with_entries_of(*time, type, session);
  const DataType& own = value.type();
  const bool may_not_fit =
      type.id == TypeId::Decimal && own.is_exact() && as_decimal(own).precision - own.scale + type.scale > kMaxPrecision;
  return may_not_fit ? rescaled_for_comparison(value, type.scale) : with_entries_of(value, type, session);
}

/// For a comparison with a TIMESTAMP_LTZ. Flink orders it and a TIMESTAMP in the type with the higher precision, or else in the right
/// side's type. This matters only around daylight saving transitions.
TypeId ordering_type_of(const DataType& a, const DataType& b, const Session& session) {
  if (!a.is_timestamp() || !b.is_timestamp() || session.zone.is_fixed()) return TypeId::TimestampLtz;
  return a.precision > b.precision ? a.id : b.id;
}

/// Converts both sides to one storage type and scale. For = and <> Flink casts both to their common type, even if that rounds one of them;
/// the other comparisons are exact.
Expressions comparable_sides(const Call& call) {
  const Expression& a = call[0];
  const Expression& b = call[1];
  if (auto constant = as_constant_of(b, a.type())) return {a, std::move(*constant)};
  if (auto constant = as_constant_of(a, b.type())) return {std::move(*constant), b};
  auto type = comparison_type(a.type(), b.type());
  if (!type) throw CallError(name_of(a.type()) + " cannot be compared with " + name_of(b.type()));
  const bool tests_equality = call.function().name == "=" || call.function().name == "<>";
  if (!tests_equality) {
    const auto either_is = [&](TypeId id) { return a.type().id == id || b.type().id == id; };
    if (type->id == TypeId::Decimal) type->scale = std::max(a.type().scale, b.type().scale);
    if (either_is(TypeId::Double)) type->id = TypeId::Double;
    if (either_is(TypeId::TimestampLtz)) type->id = ordering_type_of(a.type(), b.type(), call.session());
  }
  const bool of_times = type->is_timestamp() || type->id == TypeId::Date || type->id == TypeId::Time;
  const auto compared = [&](const Expression& side) {
    const bool may_be_no_time = tests_equality && of_times && side.type().is_text() && !side.is_constant();
    return may_be_no_time ? time_for_equality(side, *type, call.session()) : as_compared(side, *type, call.session());
  };
  return {compared(a), compared(b)};
}

bool is_written_row(const Expression& value) {
  return value.is_call("ROW") || (value.type().id == TypeId::Row && value.is_constant() && !value.is_null());
}

/// (a, b) = (c, d) is a = c AND b = d.
Expression equal_fields(const Expression& a, const Expression& b, const Session& session) {
  Expressions fields;
  for (std::size_t i = 0; i < a.type().fields.size(); ++i) fields.push_back(equals(field_of(a, i), field_of(b, i), session));
  return all_of(std::move(fields));
}

Expression bind_comparison(Call& call) {
  Expressions sides = comparable_sides(call.count(2, 2));
  if (call.function().name == "=" && is_written_row(call[0]) && is_written_row(call[1]))
    return equal_fields(call[0], call[1], call.session());
  const bool orders = call.function().name != "=" && call.function().name != "<>";
  const TypeId type = sides[0].type().id;
  if (orders && (type == TypeId::Map || type == TypeId::Multiset)) call.refuse(name_of(sides[0].type()) + " values cannot be ordered");
  if (sides[0].is_null() || sides[1].is_null()) return null_of(DataType::of(TypeId::Boolean));
  return plain_call(call.function(), std::move(sides), DataType::of(TypeId::Boolean));
}

Expression bind_distinct(Call& call) {
  return Expression::call(call.function(), comparable_sides(call.count(2, 2)), DataType::of(TypeId::Boolean).not_null());
}

Expression bind_between(Call& call) {
  call.count(3, 3);
  const auto between = [&](const Expression& low, const Expression& high) {
    return all_of({make_call(">=", {call[0], low}, call.session()), make_call("<=", {call[0], high}, call.session())});
  };
  if (call.function().name == "BETWEEN") return between(call[1], call[2]);
  return any_of({between(call[1], call[2]), between(call[2], call[1])});
}

/// Constants that are compared with the same value are collected in one list. The other items are compared with =.
Expression bind_in(Call& call) {
  call.count(2, Expression::kLargest);
  std::vector<Expressions> lists;
  Expressions alternatives;
  for (std::size_t i = 1; i < call.size(); ++i) {
    if (!comparison_type(call.type(0), call.type(i))) {
      throw CallError(name_of(call.type(0)) + " cannot be compared with " + name_of(call.type(i)), i);
    }
    if (call.type(0).is_real() && call.type(i).is_number()) call.cast(i, call.type(0));
    Expression equal = equals(call[0], call[i], call.session());
    const DataType* const type = equal.is_call("=") && equal.argument(1).is_constant() ? &equal.argument(0).type() : nullptr;
    if (type == nullptr || type->is_nested() || type->is_real() || type->storage() == Storage::Bool) {
      alternatives.push_back(std::move(equal));
      continue;
    }
    auto list = std::ranges::find(lists, equal.argument(0), [](const Expressions& known) { return known.front(); });
    if (list == lists.end()) list = lists.insert(list, {equal.argument(0)});
    list->push_back(equal.argument(1));
  }
  for (Expressions& list : lists) {
    const Function& function = list.size() == 2 ? *find_function("=") : call.function();
    alternatives.insert(alternatives.begin(), plain_call(function, std::move(list), DataType::of(TypeId::Boolean)));
  }
  return any_of(std::move(alternatives));
}

constexpr Function comparison_operator(std::string_view name) {
  const bool distinct = name == "IS DISTINCT FROM";
  return {.name = name,
          .bind = distinct ? &bind_distinct : &bind_comparison,
          .kernel = [](const Expression& call) -> KernelPtr { return std::make_unique<ComparisonKernel>(call.name()); },
          .nulls = distinct ? Function::Nulls::Seen : Function::Nulls::Propagate,
          .cost = Function::Cost::Cheap};
}

constexpr std::array<Function, 10> kComparisonOperators = {{
    comparison_operator("="),
    comparison_operator("<>"),
    comparison_operator("<"),
    comparison_operator("<="),
    comparison_operator(">"),
    comparison_operator(">="),
    comparison_operator("IS DISTINCT FROM"),
    {.name = "IN", .bind = &bind_in, .kernel = &in_list_kernel, .cost = Function::Cost::Cheap},
    {.name = "BETWEEN", .bind = &bind_between},
    {.name = "BETWEEN SYMMETRIC", .bind = &bind_between},
}};

}  // namespace

std::span<const Function> comparison_operators() { return kComparisonOperators; }

}  // namespace weir::rows
