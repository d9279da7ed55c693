#include <weir/rows/join_table.hpp>

#include <algorithm>

#include <weir/rows/match_unpacker.hpp>

namespace weir::rows {
namespace {

constexpr std::size_t kPairsPerStep = 1024;      // the columns of a step stay in the cache
constexpr std::size_t kPairsPerProbe = 1 << 18;  // a few milliseconds, after which the task looks for barriers

VectorPtr booleans_of(std::span<const std::uint8_t> values) {
  Vector booleans(Storage::Bool, values.size());
  std::ranges::copy(values, booleans.edit<std::uint8_t>().begin());
  return share(std::move(booleans));
}

}  // namespace

JoinTable::JoinTable(const JoinSpec& spec, std::uint32_t build_side, MarkedRows& build, OperatorContext& context)
    : spec_(spec),
      build_side_(build_side),
      probe_side_(1 - build_side),
      build_(build),
      context_(context),
      index_(items_at(build.columns, spec.sides[build_side].key.key), build.size, spec.null_matches,
             items_at(spec.sides[probe_side_].type->fields(), spec.sides[probe_side_].key.key)),
      condition_(spec.condition, {}),
      tested_(columns_of(spec.condition)) {
  condition_.open(context);
  if (!spec.condition.is_true() && spec.condition.is_deterministic())
    ranges_.emplace(JoinRanges::of(spec, build_side), index_, build.columns, context);
}

std::size_t JoinTable::probe(const Vectors& columns, std::size_t size) {
  probe_ = columns;
  index_.find(items_at(columns, spec_.sides[probe_side_].key.key), size, firsts_);
  matched_.assign(size, 0);
  // One match decides a left row of a semi, anti or mark join.
  const bool first_decides = !makes_pairs(spec_.type) && build_side_ == kRightSide && spec_.condition.is_true();
  if (index_.is_unique() || first_decides) join_unique_keys();
  else size = join_repeated_keys();
  if (counts_matches(spec_.type, probe_side_)) emit_probe_rows(size);
  probe_.clear();
  return size;
}

void JoinTable::join_unique_keys() {
  probe_rows_.resize(firsts_.size());
  build_rows_.resize(firsts_.size());
  std::size_t count = 0;
  for (std::uint32_t row = 0; row < firsts_.size(); ++row) {
    probe_rows_[count] = row;
    build_rows_[count] = firsts_[row];
    count += firsts_[row] != kNoRow ? 1 : 0;
  }
  probe_rows_.resize(count);
  build_rows_.resize(count);
  join_pairs();
}

std::size_t JoinTable::join_repeated_keys() {
  // Without a residual condition, a semi, anti or mark join marks all rows of a key together, and need not visit them again.
  const bool marks_keys = !makes_pairs(spec_.type) && spec_.condition.is_true();
  std::size_t seen = 0;
  std::uint32_t row = 0;
  bool is_full = false;
  const auto add_pair = [&](std::uint32_t match) {
    probe_rows_.push_back(row);
    build_rows_.push_back(match);
    if (probe_rows_.size() < kPairsPerStep) return;
    join_pairs();
    seen += kPairsPerStep;
    is_full = seen >= kPairsPerProbe || context_.output_full();
  };
  if (ranges_) ranges_->begin(probe_, firsts_.size());
  for (; row < firsts_.size() && !is_full; ++row) {
    if (marks_keys && firsts_[row] != kNoRow && build_.marks[firsts_[row]] != 0) continue;
    if (const RowNumbers* candidates = ranges_ ? ranges_->find(row, firsts_[row]) : nullptr) {
      std::ranges::for_each(*candidates, add_pair);
      continue;
    }
    for (std::uint32_t match = firsts_[row]; match != kNoRow; match = index_.next(match)) add_pair(match);
  }
  join_pairs();
  return row;
}

void JoinTable::join_pairs() {
  if (!spec_.condition.is_true() && !probe_rows_.empty()) keep_passing_pairs();
  mark_matches();
  if (makes_pairs(spec_.type)) {
    emit({&probe_rows_, &build_rows_});
  } else if (build_side_ == kLeftSide && spec_.type != JoinType::Anti) {
    emit({nullptr, &build_rows_}, booleans_of(std::vector<std::uint8_t>(build_rows_.size(), 1)));
  }
  probe_rows_.clear();
  build_rows_.clear();
}

void JoinTable::keep_passing_pairs() {
  Vectors columns(spec_.width(kLeftSide) + spec_.width(kRightSide));
  for (const std::uint32_t column : tested_) columns[column] = column_of(column, {&probe_rows_, &build_rows_});
  const RowNumbers& passed = condition_.filter(columns, probe_rows_.size());
  for (std::size_t i = 0; i < passed.size(); ++i) {
    probe_rows_[i] = probe_rows_[passed[i]];
    build_rows_[i] = build_rows_[passed[i]];
  }
  probe_rows_.resize(passed.size());
  build_rows_.resize(passed.size());
}

/// Unless the join makes pairs, leaves in build_rows_ only the rows that were not marked before.
void JoinTable::mark_matches() {
  if (counts_matches(spec_.type, probe_side_)) {
    for (const std::uint32_t row : probe_rows_) {
      if (std::exchange(matched_[row], 1) != 0) refuse_second_match(probe_side_);
    }
  }
  if (!counts_matches(spec_.type, build_side_)) return;
  std::size_t kept = 0;
  for (std::size_t i = 0; i < build_rows_.size(); ++i) {
    const bool was_marked = std::exchange(build_.marks[build_rows_[i]], 1) != 0;
    if (was_marked) refuse_second_match(build_side_);
    if (!was_marked || makes_pairs(spec_.type)) build_rows_[kept++] = build_rows_[i];
  }
  build_rows_.resize(kept);
}

void JoinTable::refuse_second_match(std::uint32_t side) const {
  if (side == kLeftSide && !spec_.single_match_at.empty())
    throw SqlFailure(sqlstate::kCardinalityViolation, spec_.single_match_at + ": a scalar subquery has more than one row");
}

/// Emits the results that consist of a probe row alone.
void JoinTable::emit_probe_rows(std::size_t count) {
  const std::uint8_t wanted = spec_.type == JoinType::Semi ? 1 : 0;
  for (std::uint32_t row = 0; row < count; ++row) {
    if (spec_.type == JoinType::Mark || matched_[row] == wanted) probe_rows_.push_back(row);
  }
  emit({&probe_rows_, nullptr}, spec_.type == JoinType::Mark ? booleans_of(std::span(matched_).first(count)) : nullptr);
  probe_rows_.clear();
}

Progress JoinTable::emit_unmatched() {
  if (!counts_matches(spec_.type, build_side_) || spec_.type == JoinType::Semi) return Progress::Done;
  for (const std::size_t most = context_.batch_records(); next_unmatched_ < build_.size && build_rows_.size() < most; ++next_unmatched_) {
    if (std::exchange(build_.marks[next_unmatched_], 1) == 0) build_rows_.push_back(next_unmatched_);
  }
  emit({nullptr, &build_rows_}, share(Vector(Storage::Bool, build_rows_.size())));
  build_rows_.clear();
  return next_unmatched_ < build_.size ? Progress::More : Progress::Done;
}

VectorPtr JoinTable::column_of(std::uint32_t column, const Pairs& pairs) const {
  const std::uint32_t side = column < spec_.width(kLeftSide) ? kLeftSide : kRightSide;
  const std::uint32_t within = column - spec_.first_column(side);
  const RowNumbers* const rows = side == build_side_ ? pairs.build : pairs.probe;
  if (rows == nullptr) return share(Vector::nulls_of(spec_.sides[side].type->fields()[within].type, pairs.size()));
  if (side == build_side_) return gather(*build_.columns[within], *rows);
  return gather_probes(probe_[within], *rows);
}

void JoinTable::emit(const Pairs& pairs, const VectorPtr& mark) {
  if (pairs.size() == 0) return;
  const std::uint32_t width = spec_.width(kLeftSide) + spec_.width(kRightSide);
  Vectors columns = mapped(spec_.results, [&](std::uint32_t column) { return column < width ? column_of(column, pairs) : mark; });
  context_.emit(0, make_batch(spec_.output, std::move(columns), pairs.size()));
}

}  // namespace weir::rows
