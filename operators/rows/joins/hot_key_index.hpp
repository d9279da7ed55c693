// Finds the candidate matches on one side of a join whose condition goes beyond equal keys. Testing every pair of a key with many rows would
// dominate its cost, and a join without keys has only one such key. This class keeps an index for each of them:
//
//   - With JoinRanges, only the rows whose intervals overlap the probe's are candidates.
//   - In a semi, anti or mark join of append-only sides, a matched left row is no longer a candidate, and a new left row stops at its first
//     match.
//
// Indexes are in memory until the side spills, and on disk from then on. No checkpoint contains them. One is built when its key has been
// scanned often enough to pay for it. All are discarded once enough rows have arrived to amortize rebuilding them, which frees the entries of
// expired rows. Not thread-safe.
#pragma once

#include <map>

#include <weir/rows/disk_intervals.hpp>
#include <weir/rows/join_output.hpp>
#include <weir/rows/join_ranges.hpp>
#include <weir/rows/side_state.hpp>
#include <weir/rows/summary_tree.hpp>

namespace weir::rows {

class HotKeyIndex {
 public:
  /// Returns true if the class can save this join any work.
  static bool helps(const JoinSpec& spec);

  /// Borrows the side's rows, and the output, with which it unpacks and tests rows.
  HotKeyIndex(const JoinSpec& spec, std::uint32_t side, SideState& stored, JoinOutput& output);
  void open(OperatorContext& task);

  /// Sets the batch, of either side, to whose rows the following calls refer. The output must begin it too.
  void begin(const RowBatch& batch, std::uint32_t side);
  /// Appends the candidates for a row of the other side.
  void find(std::uint32_t probe, const RowKey& key, JoinMatches& found);
  /// For an update, which is this probe and the next: appends for each the candidates that may match only one of them. Returns false,
  /// and does nothing, if it cannot tell those from the others.
  bool find_differences(std::uint32_t probe, const RowKey& key, JoinMatches& found);
  /// Call it after a row of this side has been stored, or its last copy has been retracted.
  void changed(std::uint32_t row, const RowKey& key, const JoinMatch& place);
  /// Call it after a restore.
  void clear();

 private:
  /// The slot of a counted row that has expired may hold another row, which is then an extra candidate.
  struct Entry {
    JoinInterval range;
    RowBucket* bucket = nullptr;
    std::int64_t until = kLatestTime;
    std::uint32_t number = 0;

    std::tuple<Int128, std::uint32_t, std::uintptr_t> key() const { return {range.low, number, reinterpret_cast<std::uintptr_t>(bucket)}; }
    Int128 summary() const { return range.high; }
    static Int128 combine(Int128 a, Int128 b) { return std::max(a, b); }
  };
  using Tree = SummaryTree<Entry>;
  /// The intervals of one alternative. On disk, their values are the positions of the rows in a large key.
  struct Intervals {
    Tree in_memory = {};
    DiskIntervals::Set on_disk = {};
  };
  using Index = std::vector<Intervals>;  // by alternative

  Index* index_of(const RowKey& key);
  bool evaluate(RangeEnds JoinRanges::Alternative::* ends, const Vectors& columns, std::size_t size);
  void count_scan(const RowKey& key, std::span<const JoinMatch> all);
  void edit(Index& index, std::size_t row, const JoinMatch& place, Sign sign);
  bool add_all(Index& index, std::span<const JoinMatch> all);
  void build_on_disk(const RowKey& key);
  void add_on_disk(Index& index, std::size_t row, std::string_view position);
  bool search(Intervals& intervals, const JoinInterval& range, const RowKey& key);
  void search_in_memory(Tree& tree, const JoinInterval& range, const RowKey& key);
  bool search_on_disk(const DiskIntervals::Set& set, const JoinInterval& range, const RowKey& key);
  bool is_candidate(const std::optional<JoinMatch>& match) const;
  bool offer(JoinMatch match);
  void remove_duplicates();

  std::uint32_t side_;
  SideState& stored_;
  JoinOutput& output_;
  JoinRanges ranges_;
  bool one_is_enough_;
  bool drops_matched_;
  bool is_disabled_ = false;
  bool has_spilled_ = false;
  StateDisk* disk_ = nullptr;
  std::optional<DiskIntervals> on_disk_;
  std::map<std::string, std::uint64_t> unindexed_;     // the keys to index on disk before the next batch, with their hashes
  std::map<std::string, Index, std::less<>> indexes_;  // by key
  std::map<std::uint64_t, std::uint32_t> scans_;       // by the hash of a hot key without an index
  std::size_t credit_ = 0;                             // how many more rows may arrive before the indexes are discarded
  const RowBatch* batch_ = nullptr;
  RangeEnds JoinRanges::Alternative::* unevaluated_ = nullptr;  // the ends that are still to be computed for the batch

  // The current search.
  std::uint32_t probe_ = 0;
  JoinMatches offered_;
  std::size_t tested_together_ = 0;  // if one match is enough
};

}  // namespace weir::rows
