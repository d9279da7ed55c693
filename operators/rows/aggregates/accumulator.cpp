// saved := cells [size journal]       the journal is present if there are bags; its size is written by pack_integer()
#include <weir/rows/accumulator.hpp>

#include <algorithm>
#include <array>

#include <weir/base/result.hpp>
#include <weir/base/text.hpp>
#include <weir/rows/aggregates.hpp>

namespace weir::rows {
namespace {

constexpr std::size_t kRowsAtOnce = 64;  // on the stack

Group group_in(const std::vector<std::int64_t>& cells, const std::unique_ptr<Bags>& bags) {
  return {reinterpret_cast<char*>(const_cast<std::int64_t*>(cells.data())), bags.get()};
}

std::string_view take_saved(std::string_view& bytes, std::size_t count) {
  if (count > bytes.size()) throw Failure("the stored state of an aggregate is truncated");
  const std::string_view taken = bytes.substr(0, count);
  bytes.remove_prefix(count);
  return taken;
}

}  // namespace

Accumulator::Accumulator() = default;
Accumulator::Accumulator(Accumulator&& other) noexcept = default;
Accumulator& Accumulator::operator=(Accumulator&& other) noexcept = default;
Accumulator::~Accumulator() = default;

Accumulators::Accumulators(const std::vector<AggregateCall>& calls, const Fields& input, RowType::Signs signs)
    : aggregates_(std::make_unique<Aggregates>(calls, input, signs)) {}

Accumulators::~Accumulators() = default;

void Accumulators::open(const OperatorContext& task) { aggregates_->open(task); }

Accumulator Accumulators::make() const {
  Accumulator group;
  clear(group);
  return group;
}

void Accumulators::clear(Accumulator& group) const {
  group.cells_.assign(aggregates_->cell_bytes() / sizeof(std::int64_t), 0);
  group.bags_ = aggregates_->make_bags();
}

void Accumulators::add(Accumulator& group, const Vectors& columns, std::size_t row, std::size_t count) {
  change(group, columns, row, count, 1);
}

void Accumulators::retract(Accumulator& group, const Vectors& columns, std::size_t row, std::size_t count) {
  change(group, columns, row, count, -1);
}

void Accumulators::change(Accumulator& group, const Vectors& columns, std::size_t row, std::size_t count, Sign sign) {
  const Group one = group_in(group.cells_, group.bags_);
  if (count == 1) return aggregates_->add({columns, row, {&sign, 1}, &one});
  std::array<Sign, kRowsAtOnce> weights{};
  std::array<Group, kRowsAtOnce> groups;
  weights.fill(sign);
  groups.fill(one);
  for (std::size_t done = 0; done < count; done += kRowsAtOnce) {
    aggregates_->add({columns, row + done, {weights.data(), std::min(kRowsAtOnce, count - done)}, groups.data(), true});
  }
}

void Accumulators::merge(Accumulator& to, const Accumulator& from) {
  aggregates_->merge(group_in(to.cells_, to.bags_), group_in(from.cells_, from.bags_));
}

void Accumulators::append_results(const Accumulator& group, std::span<Vector> out) {
  const Group one = group_in(group.cells_, group.bags_);
  aggregates_->append_results({&one, 1}, out);
}

void Accumulators::request_results(const Accumulator& group, std::span<Vector> out) {
  const Group one = group_in(group.cells_, group.bags_);
  aggregates_->request_results({&one, 1}, out);
}

void Accumulators::collect_results(std::span<Vector> out) { aggregates_->collect_results(out); }

void Accumulators::save(const Accumulator& group, std::string& out) const {
  out += std::string_view(group_in(group.cells_, group.bags_).cells, aggregates_->cell_bytes());
  if (!group.bags_) return;
  std::string journal;
  group.bags_->write_all(aggregates_->lanes(), journal);
  pack_integer(journal.size(), out);
  out += journal;
}

Accumulator Accumulators::load(std::string_view& bytes) const {
  Accumulator group = make();
  std::ranges::copy(take_saved(bytes, aggregates_->cell_bytes()), group_in(group.cells_, group.bags_).cells);
  if (!group.bags_) return group;
  const auto size = static_cast<std::size_t>(unpack_integer(bytes));
  group.bags_->replay(aggregates_->lanes(), take_saved(bytes, size));
  return group;
}

std::string Accumulators::shape() const {
  return weir::joined(mapped(aggregates_->parts(), [](const Aggregates::Part& part) { return part.identity + " as " + part.shape; }), ", ");
}

}  // namespace weir::rows
