#include <weir/rows/join_output.hpp>

#include <algorithm>
#include <utility>

namespace weir::rows {

JoinOutput::JoinOutput(const JoinSpec& spec)
    : type_(spec.type),
      results_(spec.results),
      output_(spec.output),
      has_condition_(!spec.condition.is_true()),
      condition_(spec.condition, {}) {
  for (const std::uint32_t side : {kLeftSide, kRightSide}) {
    const std::uint32_t first = spec.first_column(side);
    const bool in_results = std::ranges::any_of(results_, [&](std::uint32_t column) { return column - first < spec.width(side); });
    const Fields& fields = spec.sides[side].type->fields();
    const ColumnList kept = spec.kept_columns(side);
    sides_[side] = {first, fields, kept, items_at(fields, kept), spec.tested_columns(side).size(), in_results};
  }
}

void JoinOutput::open(OperatorContext& context) {
  context_ = &context;
  condition_.open(context);
}

void JoinOutput::begin(std::uint32_t side, Vectors columns, std::size_t size) {
  probe_side_ = side;
  probe_columns_ = std::move(columns);
  probe_rows_ = size;
  most_ = std::max(size, context_->batch_records());
}

void JoinOutput::begin_with_stored(std::uint32_t side) { begin(1 - side, {}, 0); }

void JoinOutput::test(JoinMatches& matches) {
  if (!has_condition_) return;
  const Side& probe = sides_[probe_side_];
  const Side& stored = sides_[1 - probe_side_];
  std::size_t passed = 0;
  for (std::size_t first = 0; first < matches.size(); first += kMatchesPerStep) {
    const std::size_t count = std::min(kMatchesPerStep, matches.size() - first);
    tested_probes_.resize(count);
    tested_stored_.resize(count);
    for (std::size_t i = 0; i < count; ++i) {
      tested_probes_[i] = matches[first + i].probe;
      tested_stored_[i] = matches[first + i].row;
    }
    Vectors columns(probe.fields.size() + stored.fields.size());
    std::ranges::move(unpack(stored, stored.tested, tested_stored_), columns.begin() + stored.first);
    for (std::size_t i = 0; i < probe.tested; ++i) columns[probe.first + probe.kept[i]] = probe_column(probe.kept[i], tested_probes_);
    for (const std::uint32_t row : condition_.filter(columns, count)) matches[passed++] = matches[first + row];
  }
  matches.resize(passed);
}

void JoinOutput::add_left(std::uint32_t probe, std::string_view stored, Sign sign, Matched matched) {
  if (type_ == JoinType::Mark) marks_.push_back(matched == Matched::Yes ? 1 : 0);
  else if ((type_ == JoinType::Semi) != (matched == Matched::Yes)) return;
  add(probe, stored, sign);
}

void JoinOutput::add_final(std::uint32_t probe, Sign sign, std::span<const JoinMatch> matches) {
  for (const JoinMatch& match : matches) add(probe, match.row, sign);
  if (matches.empty() && type_ == JoinType::Left) add(probe, {}, sign);
}

void JoinOutput::flush() {
  if (probes_.empty()) return;
  const Side& probe = sides_[probe_side_];
  const Side& stored = sides_[1 - probe_side_];
  Vectors all(probe.fields.size() + stored.fields.size() + 1);
  if (stored.in_results) std::ranges::move(unpack(stored, stored.kept.size(), stored_), all.begin() + stored.first);
  if (type_ == JoinType::Mark) {
    Vector marks(Storage::Bool, marks_.size());
    std::ranges::copy(marks_, marks.edit<std::uint8_t>().begin());
    all.back() = share(std::move(marks));
  }
  Vectors columns;
  for (const std::uint32_t column : results_) {
    if (!all[column]) all[column] = probe_column(column - probe.first, probes_);
    columns.push_back(all[column]);
  }
  RowBatchPtr batch = make_batch(output_, std::move(columns), probes_.size());
  if (std::ranges::count(signs_, Sign{-1}) > 0) {
    WEIR_CHECK(output_->has_signs(), "a join that was planned as append-only emits a retraction");
    batch->signs = signs_;
  }
  probes_.clear();
  stored_.clear();
  signs_.clear();
  marks_.clear();
  context_->emit(0, std::move(batch));
  most_ = std::max(probe_rows_, context_->batch_records());
}

VectorPtr JoinOutput::probe_column(std::uint32_t column, const RowNumbers& rows) const {
  if (probe_columns_.empty()) return share(Vector::nulls_of(sides_[probe_side_].fields[column].type, rows.size()));
  return gather_probes(probe_columns_[column], rows);
}

Vectors JoinOutput::unpack(const Side& side, std::size_t columns, std::span<std::string_view> rows) {
  Vectors values = unpacker_.unpack(std::span(side.kept_fields).first(columns), rows);
  Vectors unpacked(side.fields.size());
  for (std::size_t i = 0; i < columns; ++i) unpacked[side.kept[i]] = std::move(values[i]);
  return unpacked;
}

}  // namespace weir::rows
