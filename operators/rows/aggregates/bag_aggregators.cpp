// The aggregates that store values in a bag. Where order matters, a value is encoded so that its bytes sort as the value does:
//
//   ordered := a string's bytes | an integer's 8 or 16 bytes, big-endian, sign inverted | a double's 8 bytes, ordered likewise
#include <bit>
#include <cmath>
#include <cstring>
#include <limits>

#include <weir/rows/aggregator.hpp>
#include <weir/rows/packed_rows.hpp>

namespace weir::rows {
namespace {

constexpr std::uint64_t kSignMask = std::uint64_t{1} << 63U;

void append_ordered_word(std::uint64_t word, std::string& out) {
  const std::uint64_t swapped = __builtin_bswap64(word);
  out.append(reinterpret_cast<const char*>(&swapped), sizeof swapped);
}

std::uint64_t ordered_word(std::string_view bytes) { return __builtin_bswap64(load_cell<std::uint64_t>(&bytes.front())); }

void append_ordered_real(double value, std::string& out) {
  const auto bits = std::bit_cast<std::uint64_t>(std::isnan(value) ? std::numeric_limits<double>::quiet_NaN() : value);
  append_ordered_word((bits & kSignMask) != 0 ? ~bits : bits ^ kSignMask, out);
}

double ordered_real(std::string_view bytes) {
  const std::uint64_t word = ordered_word(bytes);
  return std::bit_cast<double>((word & kSignMask) != 0 ? word ^ kSignMask : ~word);
}

void append_ordered(const Vector& values, std::size_t row, std::string& out) {
  switch (values.storage()) {
    case Storage::Text: out += values.values<Text>()[row].view(); return;
    case Storage::Float: return append_ordered_real(values.values<float>()[row], out);
    case Storage::Double: return append_ordered_real(values.values<double>()[row], out);
    case Storage::Int128:
      append_ordered_word(static_cast<std::uint64_t>(values.integer(row) >> 64U) ^ kSignMask, out);
      return append_ordered_word(static_cast<std::uint64_t>(values.integer(row)), out);
    default: return append_ordered_word(static_cast<std::uint64_t>(values.integer(row)) ^ kSignMask, out);
  }
}

void push_ordered(std::string_view bytes, Vector& out) {
  const auto first = [&] { return static_cast<std::int64_t>(ordered_word(bytes) ^ kSignMask); };
  switch (out.storage()) {
    case Storage::Text: return out.push(Text(bytes));
    case Storage::Float: return out.push(static_cast<float>(ordered_real(bytes)));
    case Storage::Double: return out.push(ordered_real(bytes));
    case Storage::Int128: return out.push_integer(Int128{first()} * (Int128{1} << 64U) + ordered_word(bytes.substr(sizeof(std::uint64_t))));
    default: return out.push_integer(first());
  }
}

void push_packed(std::string_view bytes, Vector& out) { unpack_value(bytes, out); }

/// The base class of aggregators that encode each row as bytes and put these into a bag.
class BagAggregator : public Aggregator {
 public:
  BagAggregator(const AggregateCall& of, const std::string& shape, BagKind kind)
      : Aggregator(of, {.shape = shape + " in bag " + std::to_string(static_cast<int>(kind)), .bag = kind}) {}

  void add(const WeightedRows& rows) override {
    for (std::size_t i = 0; i < rows.weights.size(); ++i) {
      if (rows.weights[i] == 0) continue;
      bytes_.clear();
      const std::int64_t times = write_row(rows.columns, rows.first + i, bytes_);
      if (times > 0) put(*rows.groups[i].bags, bytes_, rows.weights[i] * times);
    }
  }
  void merge(Group to, Group from) final {
    from.bags->at(lane).for_each([this, &to](std::string_view value, std::int64_t count, std::uint32_t) { put(*to.bags, value, count); });
  }
  void append_results(std::span<const Group> groups, Vector& out) final {
    for (const Group& group : groups) append_result(group.bags->at(lane), out);
  }

 protected:
  const Vector& argument(const Vectors& columns, std::size_t index = 0) const { return *columns[call.arguments[index]]; }

  /// Encodes a row, and returns how many times it counts.
  virtual std::int64_t write_row(const Vectors& columns, std::size_t row, std::string& out) const {
    pack_value(argument(columns), row, out);
    return 1;
  }
  virtual void put(Bags& bags, std::string_view value, std::int64_t count) const { bags.change(lane, value, count); }
  virtual void append_result(const Bag& bag, Vector& out) const = 0;

 private:
  std::string bytes_;
};

/// MIN and MAX of strings, for append-only input.
class BestText final : public BagAggregator {
 public:
  explicit BestText(const AggregateCall& of) : BagAggregator(of, "text", BagKind::One) {}

  void add(const WeightedRows& rows) override {
    const std::span<const Text> texts = argument(rows.columns).values<Text>().subspan(rows.first);
    if (rows.of_one_group) return add_to_one_group(texts, rows);
    for (std::size_t i = 0; i < rows.weights.size(); ++i) {
      if (rows.weights[i] != 0) put(*rows.groups[i].bags, texts[i], 1);
    }
  }

 private:
  /// Compares whole strings only if their first eight bytes are as good as the best so far. A shorter Text is padded with zeros.
  void add_to_one_group(std::span<const Text> texts, const WeightedRows& rows) const {
    const std::uint64_t inversion = call.kind == AggregateKind::Min ? ~std::uint64_t{0} : 0;
    std::uint64_t best_prefix = 0;
    for (std::size_t i = 0; i < rows.weights.size(); ++i) {
      std::uint64_t prefix = 0;
      std::memcpy(&prefix, texts[i].data(), sizeof prefix);
      prefix = __builtin_bswap64(prefix) ^ inversion;
      if (prefix < best_prefix || rows.weights[i] == 0) continue;
      best_prefix = prefix;
      put(*rows.groups->bags, texts[i], 1);
    }
  }

  void put(Bags& bags, std::string_view value, std::int64_t /*count*/) const override {
    const auto& best = bags.at<OneValue>(lane);
    if (best.empty() || (call.kind == AggregateKind::Min ? value < best.value() : value > best.value())) bags.change(lane, value, 1);
  }
  void append_result(const Bag& bag, Vector& out) const override {
    const auto& best = static_cast<const OneValue&>(bag);
    if (best.empty()) out.push_null();
    else out.push(Text(best.value()));
  }
};

/// MIN and MAX for updating input, which need all values in order.
class BestOfAll final : public BagAggregator {
 public:
  explicit BestOfAll(const AggregateCall& of)
      : BagAggregator(of, packed_shape(of.type) + (of.type.storage() == Storage::Int128 ? " wide" : ""), BagKind::Sorted) {}

 private:
  std::int64_t write_row(const Vectors& columns, std::size_t row, std::string& out) const override {
    append_ordered(argument(columns), row, out);
    return 1;
  }
  void append_result(const Bag& bag, Vector& out) const override {
    const SortedValues::Counts& counts = static_cast<const SortedValues&>(bag).counts();
    if (counts.empty()) out.push_null();
    else push_ordered(call.kind == AggregateKind::Min ? counts.front().value : counts.back().value, out);
  }
};

/// FIRST_VALUE, LAST_VALUE and SINGLE_VALUE of strings and nested values, for append-only input.
class KeptValue final : public BagAggregator {
 public:
  explicit KeptValue(const AggregateCall& of) : BagAggregator(of, packed_shape(of.type), BagKind::One) {}

 private:
  void put(Bags& bags, std::string_view value, std::int64_t /*count*/) const override {
    if (bags.at<OneValue>(lane).empty() || call.kind == AggregateKind::LastValue) bags.change(lane, value, 1);
    else if (call.kind == AggregateKind::SingleValue) fail_second_row();
  }
  void append_result(const Bag& bag, Vector& out) const override {
    const auto& kept = static_cast<const OneValue&>(bag);
    if (kept.empty()) out.push_null();
    else push_packed(kept.value(), out);
  }
};

/// FIRST_VALUE, LAST_VALUE and SINGLE_VALUE of any type, for updating input.
class EndOfQueue final : public BagAggregator {
 public:
  explicit EndOfQueue(const AggregateCall& of) : BagAggregator(of, packed_shape(of.type), BagKind::Queued) {}

 private:
  void append_result(const Bag& bag, Vector& out) const override {
    const auto& queue = static_cast<const QueuedValues&>(bag);
    if (queue.size() > 1 && call.kind == AggregateKind::SingleValue) fail_second_row();
    if (queue.size() == 0) out.push_null();
    else push_packed(call.kind == AggregateKind::FirstValue ? queue.oldest() : queue.newest(), out);
  }
};

/// LISTAGG and JSON_ARRAYAGG.
class JoinedTexts final : public BagAggregator {
 public:
  JoinedTexts(const AggregateCall& of, BagKind kind) : BagAggregator(of, "text", kind) {}

 private:
  std::int64_t write_row(const Vectors& columns, std::size_t row, std::string& out) const override {
    out += argument(columns).values<Text>()[row].view();
    return 1;
  }
  void append_result(const Bag& bag, Vector& out) const override {
    std::string joined;
    std::size_t count = 0;
    bag.for_each([&](std::string_view value, std::int64_t, std::uint32_t) {
      if (count++ > 0) joined += call.separator;
      joined += value;
    });
    if (call.kind == AggregateKind::JsonArray) out.push(Text("[" + joined + "]"));
    else if (count == 0) out.push_null();
    else out.push(Text(joined));
  }
};

class ArrayOfValues final : public BagAggregator {
 public:
  ArrayOfValues(const AggregateCall& of, BagKind kind) : BagAggregator(of, packed_shape(of.type), kind) {}

 private:
  void append_result(const Bag& bag, Vector& out) const override {
    Vector& elements = out.edit_child();
    const std::size_t before = elements.size();
    bag.for_each([&](std::string_view value, std::int64_t, std::uint32_t) { push_packed(value, elements); });
    if (elements.size() == before) out.push_null();
    else out.push_nested();
  }
};

class MultisetOfValues final : public BagAggregator {
 public:
  explicit MultisetOfValues(const AggregateCall& of) : BagAggregator(of, packed_shape(of.type), BagKind::Sorted) {}

 private:
  void append_result(const Bag& bag, Vector& out) const override {
    Vector& entries = out.edit_child();
    bag.for_each([&](std::string_view value, std::int64_t count, std::uint32_t) {
      push_packed(value, entries.edit_child(0));
      entries.edit_child(1).push_integer(count);
      entries.push_nested();
    });
    out.push_nested();
  }
};

/// JSON_OBJECTAGG. A stored value is the key, a zero byte, and the member as JSON, which contains no zero bytes.
class JsonMembers final : public BagAggregator {
 public:
  explicit JsonMembers(const AggregateCall& of) : BagAggregator(of, "members", BagKind::Sorted) {}

 private:
  std::int64_t write_row(const Vectors& columns, std::size_t row, std::string& out) const override {
    out += argument(columns).values<Text>()[row].view();
    out += '\0';
    out += argument(columns, 1).values<Text>()[row].view();
    return 1;
  }
  void append_result(const Bag& bag, Vector& out) const override {
    std::string object = "{";
    std::optional<std::string_view> last_name;
    bag.for_each([&](std::string_view value, std::int64_t count, std::uint32_t) {
      const std::string_view name = value.substr(0, value.rfind('\0'));
      if (count > 1 || name == last_name)
        fail("JSON_OBJECTAGG needs unique keys, but a group has this duplicate key: " + std::string(name));
      if (last_name) object += ',';
      object.append(value, name.size() + 1);
      last_name = name;
    });
    out.push(Text(object + "}"));
  }
};

/// PERCENTILE, which interpolates between the two nearest values.
class Percentiles final : public BagAggregator {
 public:
  explicit Percentiles(const AggregateCall& of) : BagAggregator(of, "real", BagKind::Sorted) {}

 private:
  std::int64_t write_row(const Vectors& columns, std::size_t row, std::string& out) const override {
    append_ordered(argument(columns), row, out);
    return call.arguments.size() == 1 ? 1 : static_cast<std::int64_t>(argument(columns, 1).integer(row));
  }
  void append_result(const Bag& bag, Vector& out) const override {
    const SortedValues::Counts& counts = static_cast<const SortedValues&>(bag).counts();
    if (counts.empty() || call.fractions.empty()) return out.push_null();
    const double total = counts.summary();
    const bool is_array = call.type.id == TypeId::Array;
    for (const double fraction : call.fractions) (is_array ? out.edit_child() : out).push(at_rank(counts, fraction * (total - 1) + 1));
    if (is_array) out.push_nested();
  }

  /// The smallest value has rank 1.
  static double at_rank(const SortedValues::Counts& counts, double rank) {
    const double below = std::floor(rank);
    const double above = std::ceil(rank);
    const std::string_view lower = value_at(counts, below);
    const std::string_view upper = above == below ? lower : value_at(counts, above);
    return lower == upper ? ordered_real(lower) : (above - rank) * ordered_real(lower) + (rank - below) * ordered_real(upper);
  }

  static std::string_view value_at(const SortedValues::Counts& counts, double rank) {
    std::string_view found = counts.back().value;
    const auto contains_rank = [&](double count) {
      if (count >= rank) return true;
      rank -= count;
      return false;
    };
    counts.search(contains_rank, [&](const SortedValues::Counted& entry) {
      found = entry.value;
      return false;
    });
    return found;
  }
};

}  // namespace

std::unique_ptr<Aggregator> make_bag_aggregator(const AggregateCall& call, RowType::Signs signs) {
  const bool appends = signs == RowType::Signs::None;
  const BagKind list = appends ? BagKind::Appended : BagKind::Queued;
  switch (call.kind) {
    case AggregateKind::Min:
    case AggregateKind::Max:
      if (appends) return std::make_unique<BestText>(call);
      return std::make_unique<BestOfAll>(call);
    case AggregateKind::ListAgg:
    case AggregateKind::JsonArray: return std::make_unique<JoinedTexts>(call, list);
    case AggregateKind::ArrayAgg: return std::make_unique<ArrayOfValues>(call, list);
    case AggregateKind::Collect: return std::make_unique<MultisetOfValues>(call);
    case AggregateKind::JsonObject: return std::make_unique<JsonMembers>(call);
    case AggregateKind::Percentile: return std::make_unique<Percentiles>(call);
    case AggregateKind::User: return make_user_aggregator(call, signs);
    default:
      if (appends) return std::make_unique<KeptValue>(call);
      return std::make_unique<EndOfQueue>(call);
  }
}

}  // namespace weir::rows
