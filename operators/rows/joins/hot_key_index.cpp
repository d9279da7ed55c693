#include <weir/rows/hot_key_index.hpp>

#include <vector>

namespace weir::rows {
namespace {

constexpr std::size_t kHotKeyRows = 128;     // with fewer rows, a vectorized test of all is faster than an index search
constexpr std::size_t kRowsPerIndexed = 4;   // new rows per indexed row after which the indexes are discarded
constexpr std::size_t kFirstTestedRows = 4;  // if one match is enough; each further round tests twice as many

bool both_sides_append(const JoinSpec& spec) {
  return !spec.sides[kLeftSide].type->has_signs() && !spec.sides[kRightSide].type->has_signs();
}

}  // namespace

bool HotKeyIndex::helps(const JoinSpec& spec) {
  return !makes_pairs(spec.type) && !spec.condition.is_true() && spec.condition.is_deterministic() &&
         (both_sides_append(spec) || JoinBand::of(spec));
}

HotKeyIndex::HotKeyIndex(const JoinSpec& spec, std::uint32_t side, Stored stored, JoinOutput& output)
    : side_(side),
      stored_(stored),
      output_(output),
      band_(JoinBand::of(spec)),
      one_is_enough_(side == kRightSide && both_sides_append(spec)) {}

void HotKeyIndex::find(const RowBatch& probes, std::uint32_t probe, const RowKey& key, JoinMatches& found) {
  const Vector* const values = band_ ? &probes.column(band_->columns[1 - side_]) : nullptr;
  if (values != nullptr && values->is_null(probe)) return;
  const auto known = indexes_.find(key.bytes);
  Index* index = known == indexes_.end() ? nullptr : &known->second;
  if (index == nullptr) {
    const std::size_t before = found.size();
    if (stored_.log != nullptr) stored_.log->find(key, {}, probe, found);
    else stored_.counted->find(key, probe, found);
    if (found.size() - before < kHotKeyRows) return;
    index = &make_index(key, std::span(found).subspan(before));
    found.resize(before);
  }
  const bool is_bounded = values != nullptr && index->follows_band && band_->holds_for(values->integer(probe));
  search(*index, is_bounded ? std::optional(values->integer(probe)) : std::nullopt, key, probe);
  found.insert(found.end(), offered_.begin(), offered_.end());
}

/// Fills offered_ with the rows within the band around a value of the other side, or with all rows if there is no value.
void HotKeyIndex::search(Index& index, std::optional<Int128> value, const RowKey& key, std::uint32_t probe) {
  const auto bound = [&](const std::optional<Int128>& of_right, const std::optional<Int128>& of_left) -> std::optional<Int128> {
    if (side_ == kRightSide) return of_right ? std::optional(*value + *of_right) : std::nullopt;
    return of_left ? std::optional(*value - *of_left) : std::nullopt;
  };
  const std::optional<Int128> from = value ? bound(band_->least, band_->most) : std::nullopt;
  const std::optional<Int128> to = value ? bound(band_->most, band_->least) : std::nullopt;
  offered_.clear();
  std::size_t enough = kFirstTestedRows;
  for (auto at = from ? index.entries.lower_bound({*from}) : index.entries.begin();
       at != index.entries.end() && (!to || at->value <= *to);) {
    std::optional<JoinMatch> match = match_of(*at, key);
    at = match ? std::next(at) : index.entries.erase(at);
    if (!match) continue;
    match->probe = probe;
    offered_.push_back(*match);
    if (!one_is_enough_ || offered_.size() < enough) continue;
    output_.test(offered_);
    if (!offered_.empty()) return offered_.resize(1);
    enough *= 2;
  }
}

/// Returns nullopt if the row has been removed or needs no more matches.
std::optional<JoinMatch> HotKeyIndex::match_of(const Entry& entry, const RowKey& key) {
  if (stored_.log == nullptr) return stored_.counted->find_row(key, entry.row);
  if (entry.until <= stored_.log->gone_until() || RowLog::row_of(entry.logged).mark != 0) return std::nullopt;
  return entry.logged;
}

HotKeyIndex::Index& HotKeyIndex::make_index(const RowKey& key, std::span<const JoinMatch> all) {
  VectorPtr values;
  if (band_) {
    std::vector<std::string_view> rows;
    rows.reserve(all.size());
    for (const JoinMatch& match : all) rows.push_back(match.row);
    values = output_.unpack(side_, rows)[band_->columns[side_]];
  }
  Index& index = indexes_[std::string(key.bytes)];
  for (std::size_t row = 0; row < all.size(); ++row) insert(index, values.get(), row, all[row]);
  credit_ += kRowsPerIndexed * all.size();
  return index;
}

void HotKeyIndex::insert(Index& index, const Vector* values, std::size_t row, const JoinMatch& stored) {
  if (values != nullptr && values->is_null(row)) return;
  const Int128 value = values != nullptr ? values->integer(row) : 0;
  if (band_ && !band_->holds_for(value)) index.follows_band = false;
  if (stored_.log == nullptr) index.entries.insert({.value = value, .row = std::string(stored.row)});
  else index.entries.insert({.value = value, .arrival = ++arrivals_, .logged = stored, .until = RowLog::row_of(stored).time});
}

void HotKeyIndex::added(const RowBatch& batch, std::uint32_t row, const RowKey& key, const JoinMatch& stored) {
  if (indexes_.empty()) return;
  if (--credit_ == 0) return clear();
  const auto index = indexes_.find(key.bytes);
  if (index != indexes_.end()) insert(index->second, band_ ? &batch.column(band_->columns[side_]) : nullptr, row, stored);
}

void HotKeyIndex::clear() {
  indexes_.clear();
  credit_ = 0;
}

}  // namespace weir::rows
