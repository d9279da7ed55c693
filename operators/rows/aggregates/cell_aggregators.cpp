// The aggregates whose accumulator, the cell, has a fixed size. A cell begins with its number of values, in 8 bytes:
//
//   COUNT                   count
//   SUM, AVG                count sum            an int64 or a double; of decimals an Int128, and an int64 of how often that has wrapped
//   VAR, STDDEV             count mean squares   doubles
//   MIN, MAX, FIRST_VALUE…  count value          an int64, an Int128 or a double; count is 0, 1, or -1 for a NULL that is kept
//
// The count of a floating-point sum, mean or variance is a ValueTally.
#include <cmath>
#include <limits>
#include <numeric>
#include <type_traits>

#include <weir/rows/aggregator.hpp>
#include <weir/rows/value_tally.hpp>

namespace weir::rows {
namespace {

constexpr std::size_t kWordBytes = sizeof(std::int64_t);

std::int64_t count_in(const char* cell) { return load_cell<std::int64_t>(cell); }

/// Wraps around.
void add_to_word(char* at, std::int64_t more) { store_cell(at, load_cell<std::uint64_t>(at) + static_cast<std::uint64_t>(more)); }

template <class T>
const T* argument_of(const AggregateCall& call, const WeightedRows& rows) {
  return rows.columns[call.arguments.front()]->values<T>().data() + rows.first;
}

std::int64_t total_weight(const WeightedRows& rows) { return std::accumulate(rows.weights.begin(), rows.weights.end(), std::int64_t{0}); }

/// Wraps around.
std::uint64_t weighted(std::int64_t value, Sign weight) {
  return static_cast<std::uint64_t>(value) * static_cast<std::uint64_t>(std::int64_t{weight});
}

/// Truncates a number to the width of an integer type.
std::int64_t cut_to(TypeId type, std::int64_t value) {
  switch (type) {
    case TypeId::TinyInt: return static_cast<std::int8_t>(value);
    case TypeId::SmallInt: return static_cast<std::int16_t>(value);
    case TypeId::Int: return static_cast<std::int32_t>(value);
    default: return value;
  }
}

void push_whole(Vector& out, std::int64_t value) {
  if (out.storage() == Storage::Int64) out.push(value);
  else out.push(static_cast<std::int32_t>(value));
}

void push_fraction(Vector& out, double value) {
  if (out.storage() == Storage::Double) out.push(value);
  else out.push(static_cast<float>(value));
}

class CountCell final : public Aggregator {
 public:
  explicit CountCell(const AggregateCall& of) : Aggregator(of, {.shape = "count", .cell_bytes = kWordBytes, .commutes = true}) {}

  void add(const WeightedRows& rows) override {
    const std::size_t at = offset;
    const Group* group = rows.groups;
    if (rows.of_one_group) return add_to_word(group->cells + at, total_weight(rows));
    for (const Sign weight : rows.weights) add_to_word((group++)->cells + at, weight);
  }
  void merge(Group to, Group from) override { add_to_word(to.cells + offset, count_in(from.cells + offset)); }
  void append_results(std::span<const Group> groups, Vector& out) override {
    for (const Group& group : groups) out.push(count_in(group.cells + offset));
  }
};

template <class T>
class IntegerSumCell final : public Aggregator {
 public:
  explicit IntegerSumCell(const AggregateCall& of) : Aggregator(of, {.shape = "sum", .cell_bytes = 2 * kWordBytes, .commutes = true}) {}

  void add(const WeightedRows& rows) override {
    const std::size_t at = offset;
    const T* value = argument_of<T>(call, rows);
    const Group* group = rows.groups;
    if (rows.of_one_group) {
      std::uint64_t sum = 0;
      for (const Sign weight : rows.weights) sum += weighted(*value++, weight);
      add_to_word(group->cells + at, total_weight(rows));
      return add_to_word(group->cells + at + kWordBytes, static_cast<std::int64_t>(sum));
    }
    for (const Sign weight : rows.weights) {
      char* const cell = (group++)->cells + at;
      add_to_word(cell, weight);
      add_to_word(cell + kWordBytes, static_cast<std::int64_t>(weighted(*value++, weight)));
    }
  }
  void merge(Group to, Group from) override {
    add_to_word(to.cells + offset, count_in(from.cells + offset));
    add_to_word(to.cells + offset + kWordBytes, load_cell<std::int64_t>(from.cells + offset + kWordBytes));
  }
  void append_results(std::span<const Group> groups, Vector& out) override {
    for (const Group& group : groups) {
      const std::int64_t count = count_in(group.cells + offset);
      const auto sum = load_cell<std::int64_t>(group.cells + offset + kWordBytes);
      if (count <= 0 && call.kind != AggregateKind::Sum0) out.push_null();
      else if (std::is_same_v<T, std::int32_t> && call.type.id == TypeId::BigInt) out.push(sum);
      else out.push(static_cast<T>(cut_to(call.type.id, call.kind == AggregateKind::Avg ? sum / count : sum)));
    }
  }
};

/// SUM and AVG of decimals, and of integers whose sum must not wrap.
class ExactSumCell final : public Aggregator {
 public:
  ExactSumCell(const AggregateCall& of, int scale)
      : Aggregator(of, {.shape = "exact sum " + std::to_string(scale), .cell_bytes = kWraps + kWordBytes, .commutes = true}),
        scale_(scale) {}

  void add(const WeightedRows& rows) override {
    switch (rows.columns[call.arguments.front()]->storage()) {
      case Storage::Int32: return add_all(rows, argument_of<std::int32_t>(call, rows));
      case Storage::Int64: return add_all(rows, argument_of<std::int64_t>(call, rows));
      default: return add_all(rows, argument_of<Int128>(call, rows));
    }
  }
  void merge(Group to, Group from) override {
    const char* const other = from.cells + offset;
    add_one(to.cells + offset, count_in(other), load_cell<Int128>(other + kWordBytes));
    add_to_word(to.cells + offset + kWraps, load_cell<std::int64_t>(other + kWraps));
  }
  void append_results(std::span<const Group> groups, Vector& out) override {
    for (const Group& group : groups) {
      const char* const cell = group.cells + offset;
      const bool is_empty = count_in(cell) <= 0 && call.kind != AggregateKind::Sum0;
      const std::optional<Int128> result = is_empty ? std::nullopt : result_of(cell);
      if (!result && !is_empty && call.overflow_fails)
        fail("the sum overflows " + to_text(call.type.or_null()), sqlstate::kNumericOutOfRange);
      if (result) out.push_integer(*result);
      else out.push_null();
    }
  }

 private:
  static constexpr std::size_t kWraps = kWordBytes + sizeof(Int128);
  static constexpr Int128 kTenToThe19 = 10'000'000'000'000'000'000ULL;
  static constexpr Int128 kTooLarge = kTenToThe19 * kTenToThe19;

  static void add_one(char* cell, std::int64_t count, Int128 value) {
    add_to_word(cell, count);
    Int128 sum = 0;
    if (__builtin_add_overflow(load_cell<Int128>(cell + kWordBytes), value, &sum)) add_to_word(cell + kWraps, value > 0 ? 1 : -1);
    store_cell(cell + kWordBytes, sum);
  }
  template <class T>
  void add_all(const WeightedRows& rows, const T* values) {
    const std::size_t at = offset;
    const Group* group = rows.groups;
    if constexpr (!std::is_same_v<T, Int128>) {
      if (rows.of_one_group) {
        Int128 sum = 0;  // too few values to overflow
        for (const Sign weight : rows.weights) sum += Int128{*values++} * std::int64_t{weight};
        return add_one(group->cells + at, total_weight(rows), sum);
      }
    }
    for (const Sign weight : rows.weights) {
      char* const cell = (group++)->cells + at;
      const Int128 value = *values++;
      if (weight > 0) [[likely]]
        add_one(cell, 1, value);
      else if (weight < 0) add_one(cell, -1, -value);
    }
  }

  std::optional<Int128> result_of(const char* cell) const {
    const auto sum = load_cell<Int128>(cell + kWordBytes);
    if (load_cell<std::int64_t>(cell + kWraps) != 0 || sum >= kTooLarge || sum <= -kTooLarge) return std::nullopt;
    const bool is_mean = call.kind == AggregateKind::Avg;
    if (call.type.is_integer()) {
      const Int128 result = is_mean ? sum / count_in(cell) : sum;
      return cut_to(call.type.id, static_cast<std::int64_t>(result)) == result ? std::optional(result) : std::nullopt;
    }
    if (!is_mean) return sum;
    const Result<Int128> mean = divide_decimals({sum, scale_}, {count_in(cell), 0}, call.type.digits());
    return mean ? std::optional(*mean) : std::nullopt;
  }

  int scale_;
};

/// The sum is rounded to `Sum` at each step. In Flink, SUM of FLOAT is computed in float throughout, and AVG in double.
template <class T, class Sum>
class RealSumCell final : public Aggregator {
 public:
  RealSumCell(const AggregateCall& of, RowType::Signs signs)
      : Aggregator(of, {.shape = "real sum", .cell_bytes = 2 * kWordBytes}), retracts_(signs == RowType::Signs::Some) {}

  void add(const WeightedRows& rows) override {
    const T* const values = argument_of<T>(call, rows);
    if (retracts_) return add_retractable(rows, values);
    for (std::size_t i = 0; i < rows.weights.size(); ++i) {
      const Sign weight = rows.weights[i];
      if (weight != 0) add_one(rows.groups[i].cells + offset, weight, weight > 0 ? values[i] : -values[i]);
    }
  }
  void merge(Group to, Group from) override {
    const char* const other = from.cells + offset;
    if (count_in(other) != 0) add_tallied(to.cells + offset, ValueTally::of(count_in(other)), load_cell<double>(other + kWordBytes));
  }
  void append_results(std::span<const Group> groups, Vector& out) override {
    for (const Group& group : groups) {
      const ValueTally tally = ValueTally::of(count_in(group.cells + offset));
      const double sum = total_of(tally, load_cell<double>(group.cells + offset + kWordBytes));
      if (tally.count <= 0 && call.kind != AggregateKind::Sum0) out.push_null();
      else out.push(static_cast<T>(call.kind == AggregateKind::Avg ? sum / static_cast<double>(tally.count) : sum));
    }
  }

 private:
  void add_one(char* cell, std::int64_t count, double value) const {
    add_to_word(cell, count);
    const auto before = load_cell<double>(cell + kWordBytes);
    const Sum sum = static_cast<Sum>(before) + static_cast<Sum>(value);
    if (std::isinf(sum) && call.has_postgres_reals && std::isfinite(before) && std::isfinite(value)) [[unlikely]]
      fail("the sum overflows " + to_text(call.type.or_null()), sqlstate::kNumericOutOfRange);
    store_cell<double>(cell + kWordBytes, count_in(cell) == 0 ? 0 : sum);  // rounding residue is discarded with the last value
  }

  void add_retractable(const WeightedRows& rows, const T* values) {
    for (std::size_t i = 0; i < rows.weights.size(); ++i) {
      const Sign weight = rows.weights[i];
      if (weight == 0) continue;
      char* const cell = rows.groups[i].cells + offset;
      const T value = values[i];
      if (std::isfinite(value)) add_tallied(cell, {weight}, weight > 0 ? value : -value);
      else add_tallied(cell, {weight, value < 0 ? 0 : weight, value > 0 ? 0 : weight}, 0);
    }
  }

  /// If the tally overflows, its infinities are added to the sum and can no longer be retracted.
  void add_tallied(char* cell, const ValueTally& more, double finite) const {
    if (ValueTally::is_plain(count_in(cell)) && more.positive == 0 && more.negative == 0) return add_one(cell, more.count, finite);
    const ValueTally tally = ValueTally::of(count_in(cell)) + more;
    const std::optional<std::int64_t> word = tally.word();
    store_cell<std::int64_t>(cell, 0);
    add_one(cell, word.value_or(tally.count), word ? finite : total_of(tally, finite));
  }

  static double total_of(const ValueTally& tally, double finite) {
    constexpr double kInfinity = std::numeric_limits<double>::infinity();
    if (tally.positive != 0) finite += tally.positive > 0 ? kInfinity : -kInfinity;
    if (tally.negative != 0) finite -= tally.negative > 0 ? kInfinity : -kInfinity;
    return finite;
  }

  bool retracts_;
};

/// Welford's updates (Technometrics 4(3), 1962), and for merging those of Chan, Golub and LeVeque (1979).
class SpreadCell final : public Aggregator {
 public:
  SpreadCell(const AggregateCall& of, int scale, RowType::Signs signs)
      : Aggregator(of, {.shape = "spread", .cell_bytes = sizeof(Moments)}), scale_(scale), retracts_(signs == RowType::Signs::Some) {}

  void add(const WeightedRows& rows) override {
    const Vector& values = *rows.columns[call.arguments.front()];
    for (std::size_t i = 0; i < rows.weights.size(); ++i) {
      if (rows.weights[i] == 0) continue;
      char* const cell = rows.groups[i].cells + offset;
      const double value = real_at(values, rows.first + i);
      const auto [moments, not_finite] = load(cell);
      if (retracts_ && !std::isfinite(value)) store(cell, {moments, not_finite + rows.weights[i]});
      else store(cell, {changed(moments, value, rows.weights[i]), not_finite});
    }
  }
  void merge(Group to, Group from) override {
    const Spread a = load(to.cells + offset);
    const Spread b = load(from.cells + offset);
    store(to.cells + offset, {merged(a.moments, b.moments), a.not_finite + b.not_finite});
  }
  void append_results(std::span<const Group> groups, Vector& out) override {
    const bool of_sample = call.kind == AggregateKind::VarSamp || call.kind == AggregateKind::StddevSamp;
    const bool is_root = call.kind == AggregateKind::StddevPop || call.kind == AggregateKind::StddevSamp;
    for (const Group& group : groups) {
      const Moments moments = of_all_values(load(group.cells + offset));
      const std::int64_t divisor = moments.count - (of_sample ? 1 : 0);
      const double variance = variance_of(moments, static_cast<double>(divisor));
      if (divisor <= 0) out.push_null();
      else push_result(is_root ? std::sqrt(variance) : variance, out);
    }
  }

 private:
  struct Moments {
    std::int64_t count;
    double mean;
    double squares;  // the sum of squared distances from the mean
  };

  struct Spread {
    Moments moments;  // of the finite values
    std::int64_t not_finite;
  };

  static Spread load(const char* cell) {
    auto moments = load_cell<Moments>(cell);
    const ValueTally tally = ValueTally::of(moments.count);
    moments.count = tally.count;
    return {moments, tally.positive};
  }
  /// Where the tally overflows, the moments become NaN until the last value is retracted.
  void store(char* cell, const Spread& spread) const {
    if (call.has_postgres_reals && std::isinf(spread.moments.squares))
      fail("the variance overflows " + to_text(call.type.or_null()), sqlstate::kNumericOutOfRange);
    const std::optional<std::int64_t> word = ValueTally{spread.moments.count, spread.not_finite}.word();
    store_cell(cell, word ? Moments{*word, spread.moments.mean, spread.moments.squares} : of_all_values(spread));
  }
  static Moments of_all_values(const Spread& spread) {
    constexpr double kNan = std::numeric_limits<double>::quiet_NaN();
    if (spread.not_finite == 0) return spread.moments;
    const std::int64_t count = spread.moments.count + spread.not_finite;
    return count > 0 ? Moments{count, kNan, kNan} : Moments{};
  }

  static Moments merged(const Moments& a, const Moments& b) {
    if (b.count <= 0) return a;
    if (a.count <= 0) return b;
    const auto in_a = static_cast<double>(a.count);
    const auto in_b = static_cast<double>(b.count);
    const double distance = b.mean - a.mean;
    return {a.count + b.count, a.mean + in_b / (in_a + in_b) * distance,
            a.squares + b.squares + in_a * in_b / (in_a + in_b) * distance * distance};
  }
  static Moments changed(Moments old, double value, Sign weight) {
    const std::int64_t count = old.count + weight;
    if (count <= 0) return {};
    const double mean = old.mean + weight * (value - old.mean) / static_cast<double>(count);
    return {count, mean, old.squares + weight * (value - old.mean) * (value - mean)};
  }
  /// With `rounds_steps` it is (SUM(x * x) - SUM(x) * SUM(x) / COUNT(x)) / divisor, where both quotients have the result's type.
  double variance_of(const Moments& moments, double divisor) const {
    const double squares = moments.squares < 0 ? 0 : moments.squares;
    if (!call.rounds_steps || call.distinct || call.type.is_real()) return squares / divisor;
    const double units = std::pow(10.0, call.type.scale);
    const double half = call.type.is_integer() ? 0 : 0.5;
    const double slack = 0.25 / static_cast<double>(moments.count);  // the exact squares are a multiple of 1 / count
    return std::floor(std::ceil(squares * units - half - slack) / divisor + half) / units;
  }
  double real_at(const Vector& values, std::size_t row) const {
    if (values.storage() == Storage::Double) return values.values<double>()[row];
    if (values.storage() == Storage::Float) return values.values<float>()[row];
    return scale_ == 0 ? static_cast<double>(values.integer(row)) : decimal_to_double({values.integer(row), scale_});
  }
  /// Converts the result as a CAST from DOUBLE would.
  void push_result(double value, Vector& out) const {
    if (call.type.is_real()) return push_fraction(out, value);
    if (call.type.is_integer()) {
      const std::int64_t most = call.type.id == TypeId::BigInt ? std::numeric_limits<std::int64_t>::max() : std::numeric_limits<int>::max();
      return push_whole(out, cut_to(call.type.id, value < static_cast<double>(most) ? static_cast<std::int64_t>(value) : most));
    }
    const Result<Int128> units = decimal_from_double(value, call.type.digits(), Rounding::HalfAwayFromZero);
    if (units) out.push_integer(*units);
    else out.push_null();
  }

  int scale_;
  bool retracts_;
};

/// MIN, MAX, FIRST_VALUE, LAST_VALUE and SINGLE_VALUE of fixed-size values, for append-only input.
template <class T>
class KeptValueCell final : public Aggregator {
 public:
  explicit KeptValueCell(const AggregateCall& of)
      : Aggregator(of, {.shape = "kept " + packed_shape(of.type) + (sizeof(Kept) > kWordBytes ? " wide" : ""),
                        .cell_bytes = kWordBytes + sizeof(Kept),
                        .commutes = !std::is_floating_point_v<T> && (of.kind == AggregateKind::Min || of.kind == AggregateKind::Max)}) {}

  void add(const WeightedRows& rows) override {
    if (call.kind == AggregateKind::Min) return keep_best(rows, [this](Kept value, Kept kept) { return is_less(value, kept); });
    if (call.kind == AggregateKind::Max) return keep_best(rows, [this](Kept value, Kept kept) { return is_less(kept, value); });
    const Vector& column = *rows.columns[call.arguments.front()];
    const T* const values = argument_of<T>(call, rows);
    for (std::size_t i = 0; i < rows.weights.size(); ++i) {
      if (rows.weights[i] != 0) offer(rows.groups[i].cells + offset, column.is_null(rows.first + i) ? kNull : 1, values[i]);
    }
  }
  void merge(Group to, Group from) override {
    const char* const other = from.cells + offset;
    if (count_in(other) != 0) offer(to.cells + offset, count_in(other), load_cell<Kept>(other + kWordBytes));
  }
  void append_results(std::span<const Group> groups, Vector& out) override {
    for (const Group& group : groups) {
      if (count_in(group.cells + offset) <= 0) out.push_null();
      else out.push(static_cast<T>(load_cell<Kept>(group.cells + offset + kWordBytes)));
    }
  }

 private:
  using Kept = std::conditional_t<std::is_floating_point_v<T>, double, std::conditional_t<std::is_same_v<T, Int128>, Int128, std::int64_t>>;
  static constexpr std::int64_t kNull = -1;

  bool is_less(Kept a, Kept b) const {
    if constexpr (std::is_floating_point_v<T>) return a < b || (std::isnan(b) && call.has_postgres_reals && !std::isnan(a));
    else return a < b;
  }

  template <class Better>
  void keep_best(const WeightedRows& rows, Better better) {
    const std::size_t at = offset;
    const T* next = argument_of<T>(call, rows);
    const Group* group = rows.groups;
    for (const Sign weight : rows.weights) {
      char* const cell = (group++)->cells + at;
      const Kept value = *next++;
      if (weight == 0) continue;
      // In a small group a branch on the comparison would be unpredictable.
      const auto kept = load_cell<Kept>(cell + kWordBytes);
      const Kept best = better(value, kept) ? value : kept;
      store_cell(cell + kWordBytes, count_in(cell) == 0 ? value : best);
      store_cell<std::int64_t>(cell, 1);
    }
  }

  void offer(char* cell, std::int64_t count, Kept value) const {
    if (count_in(cell) != 0) {
      const auto kept = load_cell<Kept>(cell + kWordBytes);
      if (call.kind == AggregateKind::SingleValue) fail_second_row();
      const bool wins = call.kind == AggregateKind::Min ? is_less(value, kept) : call.kind == AggregateKind::Max && is_less(kept, value);
      if (!wins && call.kind != AggregateKind::LastValue) return;
    }
    store_cell(cell, count);
    store_cell(cell + kWordBytes, value);
  }
};

std::unique_ptr<Aggregator> make_sum_cell(const AggregateCall& call, const DataType& argument, RowType::Signs signs) {
  if (argument.id == TypeId::Double) return std::make_unique<RealSumCell<double, double>>(call, signs);
  if (argument.id == TypeId::Float && call.kind == AggregateKind::Avg) return std::make_unique<RealSumCell<float, double>>(call, signs);
  if (argument.id == TypeId::Float) return std::make_unique<RealSumCell<float, float>>(call, signs);
  if (argument.id == TypeId::Decimal || call.overflow_fails) return std::make_unique<ExactSumCell>(call, argument.scale);
  if (argument.id == TypeId::BigInt) return std::make_unique<IntegerSumCell<std::int64_t>>(call);
  return std::make_unique<IntegerSumCell<std::int32_t>>(call);
}

std::unique_ptr<Aggregator> make_kept_cell(const AggregateCall& call, const DataType& argument) {
  if (argument.is_nested()) return nullptr;
  return with_entries(argument.storage(), [&]<class T>(std::type_identity<T>) -> std::unique_ptr<Aggregator> {
    if constexpr (std::is_same_v<T, Text>) return nullptr;
    else return std::make_unique<KeptValueCell<T>>(call);
  });
}

}  // namespace

std::unique_ptr<Aggregator> make_cell_aggregator(const AggregateCall& call, const Fields& input, RowType::Signs signs) {
  if (call.kind == AggregateKind::Count) return std::make_unique<CountCell>(call);
  if (call.kind == AggregateKind::User) return nullptr;
  const DataType& argument = input[call.arguments.front()].type;
  switch (call.kind) {
    case AggregateKind::Sum:
    case AggregateKind::Sum0:
    case AggregateKind::Avg: return make_sum_cell(call, argument, signs);
    case AggregateKind::VarPop:
    case AggregateKind::VarSamp:
    case AggregateKind::StddevPop:
    case AggregateKind::StddevSamp: return std::make_unique<SpreadCell>(call, argument.scale, signs);
    case AggregateKind::Min:
    case AggregateKind::Max:
    case AggregateKind::FirstValue:
    case AggregateKind::LastValue:
    case AggregateKind::SingleValue: return signs == RowType::Signs::None ? make_kept_cell(call, argument) : nullptr;
    default: return nullptr;
  }
}

}  // namespace weir::rows
