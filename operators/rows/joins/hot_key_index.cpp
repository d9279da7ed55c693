#include <weir/rows/hot_key_index.hpp>

#include <weir/base/mapped.hpp>
#include <weir/state/state_disk.hpp>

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

void HotKeyIndex::open(OperatorContext& task) {
  disk_ = task.state().scope().disk;
  for (JoinRanges::Alternative& alternative : ranges_.alternatives) {
    alternative.stored.open(task);
    alternative.probe.open(task);
  }
}

void HotKeyIndex::begin(const RowBatch& batch, std::uint32_t side) {
  batch_ = &batch;
  unevaluated_ = side == side_ ? &JoinRanges::Alternative::stored : &JoinRanges::Alternative::probe;
  if (stored_.has_spilled() && !std::exchange(has_spilled_, true)) clear();
  for (const auto& [bytes, hash] : std::exchange(unindexed_, {})) build_on_disk({hash, bytes});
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
  if (has_spilled_ && stored_.probed()->keys().find(key) == kNoSlot) {  // the key has lost all its rows
    indexes_.erase(found);
    return nullptr;
  }
  if (unevaluated_ != nullptr && !evaluate(std::exchange(unevaluated_, nullptr), batch_->columns, batch_->size())) return nullptr;
  return &found->second;
}

void HotKeyIndex::find(std::uint32_t probe, const RowKey& key, JoinMatches& found) {
  Index* const index = index_of(key);
  if (index == nullptr) {
    const std::size_t before = found.size();
    stored_.find(key, probe, found);
    if ((found.size() - before >= kHotKeyRows || stored_.has_more_matches()) && !is_disabled_)
      count_scan(key, std::span(found).subspan(before));
    return;
  }
  offered_.clear();
  probe_ = probe;
  for (std::size_t i = 0; i < index->size(); ++i) {
    const std::optional<JoinInterval> range = ranges_.alternatives[i].probe.of(probe);
    if (range && !search((*index)[i], *range, key)) return stored_.find(key, probe, found);
  }
  if (index->size() > 1 || stored_.log() == nullptr) remove_duplicates();
  found.insert(found.end(), offered_.begin(), offered_.end());
}

/// Stored rows are points here. If the old and the new range overlap, a point that is in only one of them lies between their lower ends or
/// between their upper ends, so two short searches replace two of the whole range.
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
  probe_ = probe;
  for (const auto& [low, high] : {std::minmax(before->low, after->low), std::minmax(before->high, after->high)}) {
    if (!search(index->front(), {low, high}, key)) return false;
  }
  remove_duplicates();
  found.insert(found.end(), offered_.begin(), offered_.end());
  for (const JoinMatch& match : offered_) found.emplace_back(match).probe = probe + 1;
  return true;
}

/// Adds the rows that overlap the range to offered_, and erases the entries that it finds to be obsolete. Returns false if it has given up.
bool HotKeyIndex::search(Intervals& intervals, const JoinInterval& range, const RowKey& key) {
  tested_together_ = kFirstTestedRows;
  if (has_spilled_) return search_on_disk(intervals.on_disk, range, key);
  search_in_memory(intervals.in_memory, range, key);
  return true;
}

bool HotKeyIndex::is_candidate(const std::optional<JoinMatch>& match) const {
  return match && !(drops_matched_ && stored_.log()->is_marked(*match));
}

/// Returns false if the search can end.
bool HotKeyIndex::offer(JoinMatch match) {
  offered_.emplace_back(match).probe = probe_;
  if (!one_is_enough_ || offered_.size() < tested_together_) return true;
  tested_together_ *= 2;
  output_.test(offered_);
  return offered_.empty();
}

/// Retractions leave their entries behind, so a row that was inserted again has several.
bool HotKeyIndex::search_on_disk(const DiskIntervals::Set& set, const JoinInterval& range, const RowKey& key) {
  using enum DiskIntervals::Verdict;
  constexpr std::size_t kScannedPerLookup = 32;  // rows; beyond this share of the key, a scan of all is cheaper
  const Slot large = stored_.probed()->keys().find(key);
  std::set<std::uint32_t> seen;
  bool is_complete = true;
  on_disk_->search(set, range, [&](std::string_view position) {
    is_complete = seen.size() <= kFirstTestedRows + set.added / kScannedPerLookup && !stored_.probed()->is_full();
    if (!is_complete) return Stop;
    const std::optional<JoinMatch> match = stored_.find_at({large, position});
    if (!is_candidate(match) || !seen.insert(match->number).second) return Erase;
    return offer(*match) ? Keep : Stop;
  });
  return is_complete;
}

void HotKeyIndex::search_in_memory(Tree& tree, const JoinInterval& range, const RowKey& key) {
  const JoinLog* const log = stored_.log();
  std::vector<Entry> obsolete;
  const auto visit = [&](const Entry& entry) {
    const bool has_expired = log != nullptr && entry.until <= log->gone_until();
    const std::optional<JoinMatch> match = has_expired ? std::nullopt : stored_.find_again(key, {{}, entry.bucket, entry.number});
    if (is_candidate(match)) return offer(*match);
    obsolete.push_back(entry);
    return true;
  };
  search_overlapping(tree, range, visit);
  for (const Entry& entry : obsolete) tree.edit(entry.key(), [&] { return entry; }, [](const Entry&) { return false; });
}

void HotKeyIndex::remove_duplicates() {
  std::ranges::sort(offered_, {}, &JoinMatch::place);
  offered_.erase(std::ranges::unique(offered_, {}, &JoinMatch::place).begin(), offered_.end());
}

/// Building an index on disk frees the rows that the current matches refer to, so it waits for the next begin().
void HotKeyIndex::count_scan(const RowKey& key, std::span<const JoinMatch> all) {
  if (scans_.size() > kMostScannedKeys) scans_.clear();
  if (++scans_[key.hash] < kScansPerIndex) return;
  scans_.erase(key.hash);
  if (has_spilled_) unindexed_.emplace(key.bytes, key.hash);
  else if (Index index(ranges_.alternatives.size()); add_all(index, all)) indexes_.emplace(key.bytes, std::move(index));
}

void HotKeyIndex::build_on_disk(const RowKey& key) {
  if (is_disabled_ || !stored_.make_large(key)) return;
  if (!on_disk_) on_disk_.emplace(*disk_->stores);
  Index index(ranges_.alternatives.size());
  for (Intervals& intervals : index) intervals.on_disk = on_disk_->new_set();
  JoinMatches piece;
  for (stored_.find(key, 0, piece); add_all(index, piece); stored_.probed()->find_more(piece)) {
    if (stored_.has_more_matches()) continue;
    indexes_.emplace(key.bytes, std::move(index));
    break;
  }
  stored_.probed()->clear();
}

/// Returns false if the ends cannot be computed.
bool HotKeyIndex::add_all(Index& index, std::span<const JoinMatch> all) {
  for (std::size_t first = 0; first < all.size(); first += kMatchesPerStep) {
    const std::span<const JoinMatch> part = all.subspan(first, std::min(kMatchesPerStep, all.size() - first));
    std::vector<std::string_view> rows = mapped(part, &JoinMatch::row);
    if (!evaluate(&JoinRanges::Alternative::stored, output_.unpack(side_, rows), rows.size())) return false;
    for (std::size_t row = 0; row < part.size(); ++row) {
      if (has_spilled_) add_on_disk(index, row, stored_.probed()->row_of(part[row]).place.position);
      else edit(index, row, part[row], 1);
    }
  }
  credit_ += kRowsPerIndexed * all.size();
  return true;
}

void HotKeyIndex::add_on_disk(Index& index, std::size_t row, std::string_view position) {
  for (std::size_t i = 0; i < index.size(); ++i) {
    if (const auto range = ranges_.alternatives[i].stored.of(row)) on_disk_->add(index[i].on_disk, *range, position);
  }
}

void HotKeyIndex::edit(Index& index, std::size_t row, const JoinMatch& place, Sign sign) {
  const std::int64_t until = stored_.log() != nullptr ? stored_.log()->key_and_time_of(place).time : kLatestTime;
  for (std::size_t i = 0; i < index.size(); ++i) {
    const std::optional<JoinInterval> range = ranges_.alternatives[i].stored.of(row);
    if (!range) continue;
    const Entry entry{*range, place.bucket, until, place.number};
    index[i].in_memory.edit(
        entry.key(), [&] { return entry; },
        [&](Entry& found) {
          found = entry;
          return sign > 0;
        });
  }
}

void HotKeyIndex::changed(std::uint32_t row, const RowKey& key, const JoinMatch& place) {
  if (indexes_.empty()) return;
  if (batch_->sign(row) > 0 && credit_-- == 0) return clear();
  Index* const index = index_of(key);
  if (index != nullptr && !has_spilled_) edit(*index, row, place, batch_->sign(row));
  else if (index != nullptr && batch_->sign(row) > 0) add_on_disk(*index, row, stored_.added_position());
}

void HotKeyIndex::clear() {
  indexes_.clear();
  on_disk_.reset();
  credit_ = 0;
}

}  // namespace weir::rows
