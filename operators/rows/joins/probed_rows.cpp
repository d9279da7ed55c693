#include <weir/rows/probed_rows.hpp>

#include <algorithm>
#include <utility>

namespace weir::rows {
namespace {

constexpr std::size_t kProbedBlockBytes = 64 << 10;  // below the size that the allocator maps separately
constexpr std::size_t kProbedRowsAhead = 128;        // reading them costs about as much as starting another scan

}  // namespace

void ProbedRows::find(const LargeKeys::Place& first, std::string_view last, std::uint32_t probe, JoinMatches& found) {
  const auto [known, is_new] = ranges_.try_emplace(first.large);
  Range& range = known->second;
  // A key that is probed for several ranges is probably probed for the following ones too.
  if (is_new || first.position < range.from || !reaches(range, last)) {
    range = read(first, last, is_new ? 0 : kProbedRowsAhead);
    range.is_repeated = !is_new;
  }
  const std::span<const Row> rows = std::span(rows_).subspan(range.first, range.end - range.first);
  auto row = std::ranges::partition_point(rows, [&](const Row& one) { return one.place.position < first.position; });
  for (; row != rows.end() && (last.empty() || row->place.position <= last); ++row) {
    const auto single = singles_.find({first.large, row->place.position});
    const std::size_t index = single != singles_.end() ? single->second : static_cast<std::size_t>(&*row - rows_.data());
    const auto number = static_cast<std::uint32_t>(kFirstNumber + index);
    if (const auto packed = unwrap_(*row)) found.push_back({*packed, nullptr, number, probe});
  }
  if (!reaches(range, last)) rest_ = {first.large, std::string(rows.back().place.position), std::string(last), probe};
}

bool ProbedRows::reaches(const Range& range, std::string_view last) const {
  return range.is_at_end || (!last.empty() && rows_[range.end - 1].place.position >= last);
}

/// Reads up to one piece, which has at least two rows unless the key ends.
ProbedRows::Range ProbedRows::read(const LargeKeys::Place& first, std::string_view last, std::size_t ahead) {
  Range range{std::string(first.position), rows_.size(), 0, true};
  const std::size_t most_bytes = bytes_ + kPieceBytes;
  keys_.scan(first, [&](std::string_view position, std::string_view value) {
    add({first.large, position}, value);
    const bool has_enough = !last.empty() && position > last && ahead-- == 0;
    range.is_at_end = !has_enough && (bytes_ < most_bytes || rows_.size() == range.first + 1);
    return range.is_at_end;
  });
  range.end = rows_.size();
  return range;
}

/// A row that has also been read singly shares that copy's value, so that a change is seen through both.
void ProbedRows::add(const LargeKeys::Place& place, std::string_view value) {
  const auto single = singles_.find({place.large, place.position});
  const std::span<char> position = copy(place.position);
  rows_.push_back(
      {{place.large, {position.data(), position.size()}}, single != singles_.end() ? rows_[single->second].value : copy(value)});
  bytes_ += sizeof(Row) + position.size() + value.size();
}

std::optional<std::size_t> ProbedRows::number_of(const LargeKeys::Place& place) const {
  if (const auto single = singles_.find({place.large, place.position}); single != singles_.end()) return single->second;
  const auto range = ranges_.find(place.large);
  if (range == ranges_.end()) return std::nullopt;
  const std::span<const Row> rows = std::span(rows_).first(range->second.end).subspan(range->second.first);
  const auto row = std::ranges::partition_point(rows, [&](const Row& one) { return one.place.position < place.position; });
  if (row == rows.end() || row->place.position != place.position) return std::nullopt;
  return &*row - rows_.data();
}

std::optional<JoinMatch> ProbedRows::find_at(const LargeKeys::Place& place) {
  const std::size_t number = number_of(place).value_or(rows_.size());
  if (number == rows_.size()) {
    const std::string_view value = keys_.find_row(place);
    if (value.empty()) return std::nullopt;
    add(place, value);
    singles_.emplace(std::pair(place.large, rows_.back().place.position), number);
  }
  const std::optional<std::string_view> packed = unwrap_(rows_[number]);
  return packed ? std::optional(JoinMatch{*packed, nullptr, static_cast<std::uint32_t>(kFirstNumber + number)}) : std::nullopt;
}

std::span<char> ProbedRows::copy(std::string_view bytes) {
  if (blocks_.empty() || blocks_.back().capacity() - blocks_.back().size() < bytes.size())
    blocks_.emplace_back().reserve(std::max(kProbedBlockBytes, bytes.size()));
  return std::span(blocks_.back().append(bytes)).last(bytes.size());
}

/// The scan begins at the last row of the previous piece, which is then skipped.
void ProbedRows::find_more(JoinMatches& found) {
  const Search search = std::move(*rest_);
  clear();
  found.clear();
  find({search.large, search.from}, search.last, search.probe, found);
  if (!found.empty() && row_of(found.front()).place.position == search.from) found.erase(found.begin());
}

void ProbedRows::clear() {
  if (ranges_.empty() && singles_.empty()) return;
  singles_.clear();
  blocks_.resize(std::min<std::size_t>(blocks_.size(), 1));
  if (!blocks_.empty()) blocks_.front().clear();
  bytes_ = 0;
  rows_.clear();
  ranges_.clear();
  rest_.reset();
}

}  // namespace weir::rows
