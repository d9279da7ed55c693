#include <weir/rows/hot_key_index.hpp>

#include <weir/base/mapped.hpp>

namespace weir::rows {
namespace {

constexpr std::size_t kHotKeyRows = 128;           // with fewer rows, a vectorized test of all is faster than an index search
constexpr std::uint32_t kScansPerIndex = 8;        // they cost about as much as building it
constexpr std::size_t kMostScannedKeys = 1 << 16;  // a few megabytes of counters
constexpr std::size_t kRowsPerIndexed = 4;         // new rows per indexed row after which the indexes are discarded
constexpr std::size_t kFirstTestedRows = 4;        // if one match is enough; each further round tests twice as many

bool first_match_decides(const JoinSpec& spec) {
  return !makes_pairs(spec.type) && !spec.sides[kLeftSide].type->has_signs() && !spec.sides[kRightSide].type->has_signs();
}

JoinRanges unbounded_ranges() {
  JoinRanges ranges;
  ranges.alternatives.push_back({{std::nullopt, std::nullopt}, {std::nullopt, std::nullopt}});
  return ranges;
}

}  // namespace

bool HotKeyIndex::helps(const JoinSpec& spec) {
  if (spec.condition.is_true() || !spec.condition.is_deterministic()) return false;
  return first_match_decides(spec) || !JoinRanges::of(spec, kLeftSide).alternatives.empty();
}

HotKeyIndex::HotKeyIndex(const JoinSpec& spec, std::uint32_t side, SideState& stored, JoinOutput& output)
    : side_(side),
      stored_(stored),
      output_(output),
      ranges_(JoinRanges::of(spec, side)),
      one_is_enough_(side == kRightSide && first_match_decides(spec)),
      drops_matched_(!makes_pairs(spec.type) && stored.log() != nullptr) {
  if (ranges_.alternatives.empty()) ranges_ = unbounded_ranges();
}

void HotKeyIndex::open(const OperatorContext& task) {
  for (JoinRanges::Alternative& alternative : ranges_.alternatives) {
    alternative.stored.open(task);
    alternative.probe.open(task);
  }
}

void HotKeyIndex::begin(const RowBatch& batch, std::uint32_t side) {
  batch_ = &batch;
  unevaluated_ = side == side_ ? &JoinRanges::Alternative::stored : &JoinRanges::Alternative::probe;
  is_disabled_ = is_disabled_ || stored_.has_spilled();
  if (is_disabled_) clear();
}

/// The condition may never reach an end that fails, such as a division by zero. So the join continues without ranges, and its test decides.
bool HotKeyIndex::evaluate(RangeEnds JoinRanges::Alternative::* ends, const Vectors& columns, std::size_t size) try {
  for (JoinRanges::Alternative& alternative : ranges_.alternatives) (alternative.*ends).assign(columns, size);
  return true;
} catch (const PermanentFailure&) {
  is_disabled_ = !one_is_enough_ && !drops_matched_;
  ranges_ = unbounded_ranges();
  clear();
  return false;
}

HotKeyIndex::Index* HotKeyIndex::index_of(const RowKey& key) {
  const auto found = indexes_.find(key.bytes);
  if (found == indexes_.end()) return nullptr;
  if (unevaluated_ != nullptr && !evaluate(std::exchange(unevaluated_, nullptr), batch_->columns, batch_->size())) return nullptr;
  return &found->second;
}

void HotKeyIndex::find(std::uint32_t probe, const RowKey& key, JoinMatches& found) {
  Index* const index = index_of(key);
  if (index == nullptr) {
    const std::size_t before = found.size();
    stored_.find(key, probe, found);
    if (found.size() - before >= kHotKeyRows && !is_disabled_) count_scan(key, std::span(found).subspan(before));
    return;
  }
  offered_.clear();
  for (std::size_t i = 0; i < index->size(); ++i) {
    if (const auto range = ranges_.alternatives[i].probe.of(probe)) search((*index)[i], *range, key, probe);
  }
  if (index->size() > 1 || stored_.log() == nullptr) remove_duplicates();
  found.insert(found.end(), offered_.begin(), offered_.end());
}

bool HotKeyIndex::find_differences(std::uint32_t probe, const RowKey& key, JoinMatches& found) {
  Index* const index = ranges_.other_probe_columns ? index_of(key) : nullptr;
  if (index == nullptr || !is_same_in_next_row(*batch_, probe, *ranges_.other_probe_columns)) return false;
  const RangeEnds& ends = ranges_.alternatives.front().probe;
  const std::optional<JoinInterval> before = ends.of(probe);
  const std::optional<JoinInterval> after = ends.of(probe + 1);
  if (!before || !after || before->high < after->low || after->high < before->low) return false;
  // A comparison with NaN may be false for all rows.
  const auto is_nan_once = [](Int128 a, Int128 b) { return (a == JoinInterval::kHighest) != (b == JoinInterval::kHighest); };
  if (is_nan_once(before->low, after->low) || is_nan_once(before->high, after->high)) return false;
  offered_.clear();
  search(index->front(), {std::min(before->low, after->low), std::max(before->low, after->low)}, key, probe);
  search(index->front(), {std::min(before->high, after->high), std::max(before->high, after->high)}, key, probe);
  remove_duplicates();
  found.insert(found.end(), offered_.begin(), offered_.end());
  for (const JoinMatch& match : offered_) found.emplace_back(match).probe = probe + 1;
  return true;
}

/// Adds the rows that overlap the range to offered_, and erases the entries that it finds to be obsolete.
void HotKeyIndex::search(Tree& tree, const JoinInterval& range, const RowKey& key, std::uint32_t probe) {
  const JoinLog* const log = stored_.log();
  std::vector<Entry> obsolete;
  std::size_t enough = kFirstTestedRows;
  const auto offer = [&](const Entry& entry) {
    if (entry.range.low > range.high) return false;
    const bool has_expired = log != nullptr && entry.until <= log->gone_until();
    const std::optional<JoinMatch> match = has_expired ? std::nullopt : stored_.find_again(key, {{}, entry.bucket, entry.number});
    if (!match || (drops_matched_ && log->is_marked(*match))) obsolete.push_back(entry);
    else offered_.emplace_back(*match).probe = probe;
    if (!one_is_enough_ || offered_.size() < enough) return true;
    enough *= 2;
    output_.test(offered_);
    return offered_.empty();
  };
  tree.search([&](Int128 highest) { return highest >= range.low; }, offer);
  for (const Entry& entry : obsolete) tree.edit(entry.key(), [&] { return entry; }, [](const Entry&) { return false; });
}

void HotKeyIndex::remove_duplicates() {
  std::ranges::sort(offered_, {}, &JoinMatch::place);
  offered_.erase(std::ranges::unique(offered_, {}, &JoinMatch::place).begin(), offered_.end());
}

void HotKeyIndex::count_scan(const RowKey& key, std::span<const JoinMatch> all) {
  if (scans_.size() > kMostScannedKeys) scans_.clear();
  if (++scans_[key.hash] < kScansPerIndex) return;
  scans_.erase(key.hash);
  Index index(ranges_.alternatives.size());
  for (std::size_t first = 0; first < all.size(); first += kMatchesPerStep) {
    const std::span<const JoinMatch> part = all.subspan(first, std::min(kMatchesPerStep, all.size() - first));
    std::vector<std::string_view> rows = mapped(part, &JoinMatch::row);
    if (!evaluate(&JoinRanges::Alternative::stored, output_.unpack(side_, rows), rows.size())) return;
    for (std::size_t row = 0; row < part.size(); ++row) edit(index, row, part[row], 1);
  }
  indexes_.emplace(key.bytes, std::move(index));
  credit_ += kRowsPerIndexed * all.size();
}

void HotKeyIndex::edit(Index& index, std::size_t row, const JoinMatch& place, Sign sign) {
  const std::int64_t until = stored_.log() != nullptr ? stored_.log()->key_and_time_of(place).time : kLatestTime;
  for (std::size_t i = 0; i < index.size(); ++i) {
    const std::optional<JoinInterval> range = ranges_.alternatives[i].stored.of(row);
    if (!range) continue;
    const Entry entry{*range, place.bucket, until, place.number};
    index[i].edit(
        entry.key(), [&] { return entry; },
        [&](Entry& found) {
          found = entry;
          return sign > 0;
        });
  }
}

void HotKeyIndex::changed(std::uint32_t row, const RowKey& key, const JoinMatch& place) {
  if (indexes_.empty()) return;
  if (batch_->sign(row) > 0 && --credit_ == 0) return clear();
  if (Index* const index = index_of(key)) edit(*index, row, place, batch_->sign(row));
}

void HotKeyIndex::clear() {
  indexes_.clear();
  credit_ = 0;
}

}  // namespace weir::rows
