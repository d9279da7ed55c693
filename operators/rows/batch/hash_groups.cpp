#include <weir/rows/hash_groups.hpp>

#include <algorithm>
#include <utility>

namespace weir::rows {
namespace {

std::unique_ptr<Aggregator> cell_aggregator_of(const AggregateCall& call, const AggregateSpec& spec) {
  return make_cell_aggregator(call, spec.input->fields(), RowType::Signs::None);
}

/// Returns true if two calls accumulate the same exact sum.
bool have_same_cell(const Aggregator& a, const Aggregator& b) {
  const auto sums = [](const Aggregator& one) {
    return one.needs.commutes && one.call.kind >= AggregateKind::Sum && one.call.kind <= AggregateKind::Avg;
  };
  return sums(a) && sums(b) && a.needs.shape == b.needs.shape && a.call.arguments == b.call.arguments && a.call.filter == b.call.filter &&
         a.call.distinct == b.call.distinct;
}

/// Sets the weights to 0 where a flag equals `unwanted`. Does nothing if there are no flags.
void skip_rows(Sign* __restrict weights, std::span<const std::uint8_t> flags, std::uint8_t unwanted) {
  for (std::size_t row = 0; row < flags.size(); ++row) weights[row] = flags[row] == unwanted ? Sign{0} : weights[row];
}

}  // namespace

bool can_hash_aggregate(const AggregateSpec& spec) {
  return !spec.input->has_signs() && std::ranges::none_of(spec.key_fields(), [](const Field& key) { return key.type.is_nested(); }) &&
         std::ranges::all_of(spec.calls, [&](const AggregateCall& call) { return cell_aggregator_of(call, spec) != nullptr; });
}

bool can_merge_partial_rows(const AggregateSpec& spec) {
  return std::ranges::all_of(spec.calls, [&](const AggregateCall& call) { return cell_aggregator_of(call, spec)->needs.commutes; });
}

Fields partial_fields_of(const AggregateSpec& spec) {
  Fields fields = spec.input->fields();
  if (!spec.merged) fields.push_back({"$cells", DataType::array(DataType::of(TypeId::BigInt).not_null()).not_null()});
  for (std::uint32_t column = 0; column + 1 < fields.size(); ++column) {
    if (std::ranges::count(spec.key.key, column) == 0) fields[column].type = fields[column].type.or_null();
  }
  return fields;
}

HashGroups::HashGroups(const AggregateSpec& spec)
    : key_(spec.key.key), partial_fields_(partial_fields_of(spec)), index_(spec.key_fields()) {
  for (const AggregateCall& call : spec.calls) {
    Aggregator& aggregator = *aggregators_.emplace_back(cell_aggregator_of(call, spec));
    const auto writer = std::ranges::find_if(writers_, [&](const Aggregator* other) { return have_same_cell(aggregator, *other); });
    aggregator.offset = writer != writers_.end() ? (*writer)->offset : words_ * sizeof(std::int64_t);
    if (writer != writers_.end()) continue;
    writers_.push_back(&aggregator);
    words_ += aggregator.needs.cell_bytes / sizeof(std::int64_t);
  }
}

void HashGroups::clear() {
  index_ = GroupIndex(items_at(partial_fields_, key_));
  blocks_.resize(std::min<std::size_t>(blocks_.size(), 1));
}

std::span<const std::uint32_t> HashGroups::add(const Vectors& columns, std::size_t rows) {
  const std::size_t known = size();
  numbers_.resize(rows);
  index_.find_or_add(items_at(columns, key_), numbers_);
  make_cells(known);
  if (writers_.empty() || rows == 0) return numbers_;

  groups_.resize(rows);
  Group* group = groups_.data();
  for (const std::uint32_t number : numbers_) {
    std::int64_t* const cells = cells_of(number);
    __builtin_prefetch(cells);
    (group++)->cells = reinterpret_cast<char*>(cells);
  }
  const bool has_cells = columns.size() == partial_fields_.size() && columns.back()->child().size() > 0;
  for (Aggregator* writer : writers_) {
    weights_.assign(rows, 1);
    if (has_cells && !merge_cells(*writer, *columns.back())) continue;
    weigh(writer->call, columns);
    writer->add({columns, 0, weights_, groups_.data(), size() == 1});
  }
  return numbers_;
}

/// Creates the empty cells of the groups from `first` on.
void HashGroups::make_cells(std::size_t first) {
  while (blocks_.size() * kBlockGroups < size()) blocks_.push_back(std::make_unique_for_overwrite<std::int64_t[]>(kBlockGroups * words_));
  while (first < size()) {
    const std::size_t count = std::min(size() - first, kBlockGroups - first % kBlockGroups);
    std::fill_n(cells_of(first), count * words_, 0);
    first += count;
  }
}

bool HashGroups::merge_cells(Aggregator& aggregator, const Vector& cells) {
  const std::int64_t* const words = cells.child().values<std::int64_t>().data();
  const std::size_t needed = (aggregator.offset + aggregator.needs.cell_bytes) / sizeof(std::int64_t);
  std::size_t merged = 0;
  for (std::size_t row = 0; row < groups_.size(); ++row) {
    const std::uint32_t begin = cells.begin_of(row);
    if (cells.end_of(row) - begin < needed) continue;
    aggregator.merge(groups_[row], {reinterpret_cast<char*>(const_cast<std::int64_t*>(words + begin))});
    weights_[row] = 0;
    ++merged;
  }
  return merged < groups_.size();
}

void HashGroups::weigh(const AggregateCall& call, const Vectors& columns) {
  if (call.filter) {
    skip_rows(weights_.data(), columns[*call.filter]->values<std::uint8_t>(), 0);
    skip_rows(weights_.data(), columns[*call.filter]->nulls(), 1);
  }
  if (call.keeps_nulls) return;
  for (const std::uint32_t column : call.arguments) skip_rows(weights_.data(), columns[column]->nulls(), 1);
}

Vectors HashGroups::results(std::size_t first, std::size_t count) {
  groups_.resize(count);
  for (std::size_t i = 0; i < count; ++i) groups_[i].cells = reinterpret_cast<char*>(cells_of(first + i));
  return mapped(aggregators_, [&](const std::unique_ptr<Aggregator>& aggregator) {
    Vector result(aggregator->call.type);
    result.reserve(count);
    aggregator->append_results(groups_, result);
    return share(std::move(result));
  });
}

Vectors HashGroups::partial_rows(std::size_t first, std::size_t count) {
  Vectors columns = as_partial_rows({}, count);
  const Vectors key = keys(first, count);
  for (std::size_t i = 0; i < key.size(); ++i) columns[key_[i]] = key[i];
  Vector words(Storage::Int64, count * words_);
  std::int64_t* const out = words.edit<std::int64_t>().data();
  RowNumbers ends(count);
  for (std::size_t i = 0; i < count; ++i) {
    std::copy_n(cells_of(first + i), words_, out + i * words_);
    ends[i] = static_cast<std::uint32_t>((i + 1) * words_);
  }
  columns.back() = share(Vector::lists_of(share(std::move(words)), ends));
  return columns;
}

Vectors HashGroups::as_partial_rows(Vectors columns, std::size_t rows) {
  if (blanks_.empty() || blanks_.back()->size() != rows) blanks_.assign(partial_fields_.size(), nullptr);
  if (!blanks_.back()) blanks_.back() = share(Vector(partial_fields_.back().type, rows));
  for (std::size_t column = columns.size(); column < blanks_.size(); ++column) {
    if (!blanks_[column]) blanks_[column] = share(Vector::nulls_of(partial_fields_[column].type, rows));
    columns.push_back(blanks_[column]);
  }
  return columns;
}

}  // namespace weir::rows
