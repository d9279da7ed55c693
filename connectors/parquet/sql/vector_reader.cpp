#include <weir/parquet_tables/vector_reader.hpp>

#include <algorithm>
#include <numeric>

#include <weir/rows/dictionary_codes.hpp>

namespace weir::rows {
namespace {

// These limits keep a call to about a millisecond, so that barriers pass under a filter that drops everything.
constexpr int kMostWindowsPerRead = 64;
constexpr int kMostSkippedGroupsPerRead = 64;

}  // namespace

std::optional<VectorReader::Rows> VectorReader::read(std::size_t most) {
  try {
    return next_rows(most);
  } catch (const std::exception&) {
    file_.rethrow_with_name();
  }
}

std::optional<VectorReader::Rows> VectorReader::next_rows(std::size_t most) {
  if (!file_.open()) return std::nullopt;
  if (!filter_) {
    for (const Field& field : plan_.fields) fields_.emplace_back(file_, fields_.size(), field.type, plan_.int96_zone);
    filter_.emplace(plan_.filters, fields_);
  }
  filter_->poll();
  for (int skipped = 0; skipped < kMostSkippedGroupsPerRead; ++skipped) {
    if (!file_.find_group()) return std::nullopt;
    if (accepted_group_ == file_.group() || filter_->may_pass_group(file_)) {
      accepted_group_ = file_.group();
      return file_.fetch_group() ? std::optional(scan_group(most)) : std::nullopt;
    }
    file_.advance(file_.rows_left_in_group());
  }
  return Rows();
}

/// A window is as large as the room that is left in the batch, so all its rows fit.
VectorReader::Rows VectorReader::scan_group(std::size_t most) {
  most = std::min(most, static_cast<std::size_t>(file_.batch_rows()));
  if (all_rows_.size() < most) {
    all_rows_.resize(most);
    std::iota(all_rows_.begin(), all_rows_.end(), 0);
  }
  Rows rows;
  std::vector<Vectors> pieces(fields_.size());
  const std::size_t enough = most - most / 4;
  for (int windows = 0; windows < kMostWindowsPerRead && rows.size < enough && file_.rows_left_in_group() > 0; ++windows) {
    const std::size_t size = std::min(most - rows.size, static_cast<std::size_t>(file_.rows_left_in_group()));
    RowWindow window{file_.rows_into_group(), size, std::span(all_rows_).first(size)};
    if (!plan_.is_paced) window = filter_->select(window);
    for (std::size_t i = 0; i < fields_.size() && !window.selected.empty(); ++i) pieces[i].push_back(fields_[i].values(window));
    if (plan_.numbers_rows) {
      rows.positions.resize(rows.size + window.selected.size());
      std::ranges::transform(window.selected, rows.positions.data() + rows.size,
                             [first = file_.position().rows](std::uint32_t row) { return first + row; });
    }
    rows.size += window.selected.size();
    file_.advance(static_cast<std::int64_t>(size));
  }
  for (std::size_t i = 0; i < fields_.size() && rows.size > 0; ++i) rows.fields.push_back(concatenate(pieces[i]));
  return rows;
}

}  // namespace weir::rows
