#include <weir/rows/aggregates.hpp>

#include <algorithm>
#include <bit>
#include <numeric>

#include <weir/base/mapped.hpp>
#include <weir/rows/large_sets.hpp>

namespace weir::rows {
namespace {

constexpr std::size_t kValuesAhead = 8;  // lookups whose cache misses overlap

/// Sets the weights to 0 where a byte equals `unwanted`, which is 0 or 1.
void clear_weights(std::span<Sign> weights, const std::uint8_t* bytes, std::uint8_t unwanted) {
  for (Sign& weight : weights) weight = *bytes++ == unwanted ? Sign{0} : weight;
}

WeightedRows with_weights(WeightedRows rows, std::span<const Sign> weights) {
  rows.weights = weights;
  return rows;
}

}  // namespace

Aggregates::Aggregates(const std::vector<AggregateCall>& calls, Fields input, RowType::Signs signs)
    : input_(std::move(input)), signs_(signs) {
  for (const AggregateCall& call : calls) {
    std::unique_ptr<Aggregator> of_cell = make_cell_aggregator(call, input_, signs);
    aggregators_.push_back(of_cell ? std::move(of_cell) : make_bag_aggregator(call, signs));
    place(aggregators_.size() - 1);
  }
  for (Gate& gate : gates_) {
    gate.first_lane = lanes_.size();
    for (std::uint32_t bit = 0; bit < gate.calls.size(); ++bit) lanes_.push_back({static_cast<std::uint32_t>(bag_kinds_.size()), bit});
    bag_kinds_.push_back(signs == RowType::Signs::None ? BagKind::Marked : BagKind::Counted);
  }
  std::vector<std::uint32_t> numbers(size());
  std::iota(numbers.begin(), numbers.end(), 0);
  renumber(numbers);
}

void Aggregates::open(const OperatorContext& task) {
  for (const auto& aggregator : aggregators_) aggregator->open(task);
}

void Aggregates::place(std::size_t call) {
  Aggregator& aggregator = *aggregators_[call];
  aggregator.offset = cell_bytes_;
  cell_bytes_ += aggregator.needs.cell_bytes;
  if (aggregator.needs.bag) {
    aggregator.lane.bag = static_cast<std::uint32_t>(bag_kinds_.size());
    lanes_.push_back(aggregator.lane);
    bag_kinds_.push_back(*aggregator.needs.bag);
  }
  parts_.push_back({aggregator.call.identity, aggregator.needs.shape, static_cast<std::uint32_t>(aggregator.offset),
                    static_cast<std::uint32_t>(aggregator.needs.cell_bytes)});
  if (!aggregator.call.distinct) return;

  const bool appends = signs_ == RowType::Signs::None;
  parts_.back().shape += appends ? " behind marks of" : " behind counts of";
  for (const std::uint32_t column : aggregator.call.arguments) parts_.back().shape += " " + packed_shape(input_[column].type);
  const auto shared = std::ranges::find_if(gates_, [&](const Gate& gate) {
    return appends && gate.arguments == aggregator.call.arguments && gate.calls.size() < MarkedValues::kBits;
  });
  if (shared != gates_.end()) shared->calls.push_back(call);
  else gates_.push_back({aggregator.call.arguments, {call}});
}

void Aggregates::renumber(std::span<const std::uint32_t> numbers) {
  for (std::size_t call = 0; call < size(); ++call) {
    Aggregator& aggregator = *aggregators_[call];
    parts_[call].number = numbers[call];
    aggregator.lane.id = 2 * numbers[call];
    if (aggregator.needs.bag) lanes_[aggregator.lane.bag] = aggregator.lane;
  }
  for (const Gate& gate : gates_) {
    for (std::size_t bit = 0; bit < gate.calls.size(); ++bit) lanes_[gate.first_lane + bit].id = 2 * numbers[gate.calls[bit]] + 1;
  }
}

bool Aggregates::has_hosted_bags() const { return std::ranges::count(bag_kinds_, BagKind::Hosted) > 0; }

std::unique_ptr<Bags> Aggregates::make_bags() const { return has_bags() ? std::make_unique<Bags>(bag_kinds_) : nullptr; }

bool Aggregates::commutes() const {
  return !has_bags() && std::ranges::all_of(aggregators_, [](const auto& aggregator) { return aggregator->needs.commutes; });
}

bool Aggregates::commutes_but_for_values() const {
  return std::ranges::all_of(aggregators_, [](const auto& one) { return keeps_values(*one) || (one->needs.commutes && !one->needs.bag); });
}

bool Aggregates::values_slide() const {
  const auto can_retract = [](const auto& one) {
    return !one->call.distinct || (one->needs.commutes && one->call.kind <= AggregateKind::Avg);
  };
  return std::ranges::any_of(aggregators_, [](const auto& one) { return keeps_values(*one); }) &&
         std::ranges::all_of(aggregators_, can_retract);
}

void Aggregates::add(const WeightedRows& rows) {
  for (const auto& aggregator : aggregators_) {
    if (!aggregator->call.distinct) aggregator->add(with_weights(rows, weigh(aggregator->call, rows)));
  }
  for (const Gate& gate : gates_) {
    hash_values(gate, rows);
    if (large_sets_ != nullptr && large_sets_->has_attached_groups()) add_with_large_sets(gate, rows);
    else if (signs_ == RowType::Signs::None) add_marked(gate, rows);
    else add_counted(gate, rows);
  }
}

/// Returns the weights of the rows for one call, after FILTER and NULLs. The result is valid until the next call.
std::span<const Sign> Aggregates::weigh(const AggregateCall& call, const WeightedRows& rows) {
  bool copied = false;
  const auto clear = [&](std::span<const std::uint8_t> bytes, std::uint8_t unwanted) {
    if (bytes.empty()) return;
    if (!std::exchange(copied, true)) weights_.assign(rows.weights.begin(), rows.weights.end());
    clear_weights(weights_, bytes.data() + rows.first, unwanted);
  };
  if (call.filter) {
    clear(rows.columns[*call.filter]->values<std::uint8_t>(), 0);
    clear(rows.columns[*call.filter]->nulls(), 1);
  }
  if (!call.keeps_nulls) {
    for (const std::uint32_t column : call.arguments) clear(rows.columns[column]->nulls(), 1);
  }
  return copied ? weights_ : rows.weights;
}

void Aggregates::hash_values(const Gate& gate, const WeightedRows& rows) {
  const std::size_t count = rows.weights.size();
  Vectors arguments;
  for (const std::uint32_t column : gate.arguments) {
    arguments.push_back(rows.columns[column]);
    if (arguments.back()->size() == count) continue;
    Vector some = arguments.back()->empty_copy();
    some.append(*arguments.back(), rows.first, count);
    arguments.back() = share(std::move(some));
  }
  packed_.assign(arguments, count);
  values_.clear();
  for (std::size_t i = 0; i < count; ++i) values_.emplace_back(packed_[i]);
}

std::uint64_t Aggregates::mark(const Gate& gate, Bags& bags, const HashedValue& value, std::uint64_t bits) {
  const Lane* const lanes = &lanes_[gate.first_lane];
  const std::uint64_t fresh = bags.at<MarkedValues>(*lanes).mark(value, bits);
  for (std::uint64_t left = fresh; left != 0; left &= left - 1) bags.note(lanes[std::countr_zero(left)], value.bytes, 1);
  return fresh;
}

int Aggregates::count(const Gate& gate, Bags& bags, const HashedValue& value, std::int64_t more) {
  const Lane& lane = lanes_[gate.first_lane];
  bags.note(lane, value.bytes, more);
  return bags.at<CountedValues>(lane).count(value, more);
}

void Aggregates::add_marked(const Gate& gate, const WeightedRows& rows) {
  const std::size_t count = rows.weights.size();
  bits_.assign(count, 0);
  for (std::size_t bit = 0; bit < gate.calls.size(); ++bit) {
    std::uint64_t* bits = bits_.data();
    for (const Sign weight : weigh(aggregators_[gate.calls[bit]]->call, rows)) *bits++ |= static_cast<std::uint64_t>(weight != 0) << bit;
  }
  const Lane& lane = lanes_[gate.first_lane];
  for (std::size_t i = 0; i < count; ++i) {
    if (const std::size_t ahead = i + kValuesAhead; ahead < count) rows.groups[ahead].bags->at<MarkedValues>(lane).prefetch(values_[ahead]);
    if (bits_[i] != 0) bits_[i] = mark(gate, *rows.groups[i].bags, values_[i], bits_[i]);
  }
  add_fresh(gate, rows);
}

void Aggregates::add_counted(const Gate& gate, const WeightedRows& rows) {
  Aggregator& aggregator = *aggregators_[gate.calls.front()];
  const std::span<const Sign> wanted = weigh(aggregator.call, rows);
  weights_.resize(wanted.size());  // `wanted` may alias weights_
  for (std::size_t i = 0; i < wanted.size(); ++i) {
    weights_[i] = static_cast<Sign>(wanted[i] == 0 ? 0 : count(gate, *rows.groups[i].bags, values_[i], wanted[i]));
  }
  aggregator.add(with_weights(rows, weights_));
}

void Aggregates::add_with_large_sets(const Gate& gate, const WeightedRows& rows) {
  for (std::size_t bit = 0; bit < gate.calls.size(); ++bit) {
    Aggregator& aggregator = *aggregators_[gate.calls[bit]];
    const std::span<const Sign> wanted = weigh(aggregator.call, rows);
    std::vector<Sign> weights(wanted.begin(), wanted.end());
    large_sets_->add(lanes_[gate.first_lane + bit], rows.groups, values_, weights);
    for (std::size_t i = 0; i < weights.size(); ++i) {
      Bags& bags = *rows.groups[i].bags;
      if (weights[i] == 0 || large_sets_->is_attached(bags)) continue;
      if (signs_ == RowType::Signs::None) weights[i] = static_cast<Sign>(mark(gate, bags, values_[i], std::uint64_t{1} << bit) != 0);
      else weights[i] = static_cast<Sign>(count(gate, bags, values_[i], weights[i]));
    }
    aggregator.add(with_weights(rows, weights));
  }
}

/// Adds each row to the calls whose bits are set for it in bits_, regardless of the row's weight.
void Aggregates::add_fresh(const Gate& gate, const WeightedRows& rows, Sign sign) {
  weights_.resize(bits_.size());
  for (std::size_t bit = 0; bit < gate.calls.size(); ++bit) {
    Sign* weight = weights_.data();
    for (const std::uint64_t bits : bits_) *weight++ = static_cast<Sign>(static_cast<Sign>((bits >> bit) & 1U) * sign);
    aggregators_[gate.calls[bit]]->add(with_weights(rows, weights_));
  }
}

void Aggregates::merge(Group to, Group from) {
  for (const auto& aggregator : aggregators_) {
    if (!aggregator->call.distinct) aggregator->merge(to, from);
  }
  for (const Gate& gate : gates_) merge_gate(gate, to, from);
}

void Aggregates::merge_but_for_values(Group to, Group from) {
  for (const auto& aggregator : aggregators_) {
    if (!keeps_values(*aggregator)) aggregator->merge(to, from);
  }
}

Group Aggregates::lend_values(Group to, Group from) {
  for (const auto& aggregator : aggregators_) {
    if (aggregator->call.distinct) aggregator->merge(to, from);
    else if (slides_bag(*aggregator)) to.bags = from.bags;
  }
  if (to.bags != from.bags) return to;
  for (const auto& aggregator : aggregators_) {
    if (aggregator->needs.bag && !slides_bag(*aggregator)) to.bags->clear(aggregator->lane, *aggregator->needs.bag);
  }
  return to;
}

void Aggregates::slide_values(Group total, std::span<CountedValues> slices_with, Group slice, Sign sign) {
  for (const auto& aggregator : aggregators_) {
    if (!slides_bag(*aggregator)) continue;
    Bag& all = total.bags->at(aggregator->lane);
    slice.bags->at(aggregator->lane).for_each([&](std::string_view value, std::int64_t count, std::uint32_t) {
      all.change(value, sign * count, 0);
    });
  }
  for (const Gate& gate : gates_) {
    std::vector<std::string_view> crossing;  // the values that enter or leave the total
    bits_.clear();
    slice.bags->at<HashedValues>(lanes_[gate.first_lane]).for_each_number([&](std::string_view bytes, std::uint64_t number) {
      const HashedValue value(bytes);
      std::uint64_t bits = 0;
      for (std::uint64_t left = signs_ == RowType::Signs::None ? number : 1; left != 0; left &= left - 1) {
        const auto bit = static_cast<std::size_t>(std::countr_zero(left));
        if (slices_with[gate.calls[bit]].count(value, sign) != 0) bits |= std::uint64_t{1} << bit;
      }
      if (bits == 0) return;
      bits_.push_back(bits);
      crossing.push_back(bytes);
    });
    if (crossing.empty()) continue;
    const std::vector<Group> groups(crossing.size(), total);
    add_fresh(gate, {columns_of_values(gate, crossing), 0, {}, groups.data(), true}, sign);
  }
}

/// The values that are new to `to` are converted back to rows, and added to the gate's aggregators.
void Aggregates::merge_gate(const Gate& gate, Group to, Group from) {
  std::vector<std::string_view> fresh;
  bits_.clear();
  from.bags->at<HashedValues>(lanes_[gate.first_lane]).for_each_number([&](std::string_view bytes, std::uint64_t number) {
    const HashedValue value(bytes);
    const std::uint64_t bits = signs_ == RowType::Signs::None
                                   ? mark(gate, *to.bags, value, number)
                                   : static_cast<std::uint64_t>(count(gate, *to.bags, value, static_cast<std::int64_t>(number)));
    if (bits == 0) return;
    bits_.push_back(bits);
    fresh.push_back(bytes);
  });
  if (fresh.empty()) return;
  const std::vector<Group> groups(fresh.size(), to);
  add_fresh(gate, {columns_of_values(gate, fresh), 0, {}, groups.data(), true});
}

/// Converts packed values to input rows that have only the columns which the gate's calls read.
Vectors Aggregates::columns_of_values(const Gate& gate, std::span<std::string_view> values) const {
  Vectors columns(input_.size());
  if (std::ranges::all_of(gate.calls, [&](std::size_t call) { return aggregators_[call]->call.kind == AggregateKind::Count; }))
    return columns;
  auto arguments = mapped(gate.arguments, [&](std::uint32_t column) { return Vector(input_[column].type); });
  unpack_rows(values, arguments);
  for (std::size_t i = 0; i < arguments.size(); ++i) columns[gate.arguments[i]] = share(std::move(arguments[i]));
  return columns;
}

void Aggregates::append_results(std::span<const Group> groups, std::span<Vector> out) {
  for (std::size_t call = 0; call < size(); ++call) aggregators_[call]->append_results(groups, out[call]);
}

void Aggregates::request_results(std::span<const Group> groups, std::span<Vector> out) {
  for (std::size_t call = 0; call < size(); ++call) aggregators_[call]->request_results(groups, out[call]);
}

void Aggregates::collect_results(std::span<Vector> out) {
  for (std::size_t call = 0; call < size(); ++call) aggregators_[call]->collect_results(out[call]);
}

std::vector<Vector> Aggregates::make_results() const {
  return mapped(aggregators_, [](const auto& aggregator) { return Vector(aggregator->call.type); });
}

}  // namespace weir::rows
