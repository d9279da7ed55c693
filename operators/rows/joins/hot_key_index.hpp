// Finds the matches on one side of a semi, anti or mark join whose condition goes beyond equal keys. Such a join emits few rows, so testing
// every pair of a hot key would dominate its cost. This class keeps an index for each key with many rows, and reduces the pairs to test in
// two ways:
//
//   - With a JoinBand, rows are sorted by its column, and only those within the band are candidates.
//   - If both sides are append-only, a matched left row is no longer a candidate, and a new left row stops at its first match.
//
// Indexes exist only in memory. They are built when a search meets a hot key, and discarded once enough rows have arrived to amortize
// rebuilding them, which also frees the entries of removed rows. Not thread-safe.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>

#include <weir/rows/counted_rows.hpp>
#include <weir/rows/join_band.hpp>
#include <weir/rows/join_output.hpp>
#include <weir/rows/row_log.hpp>

namespace weir::rows {

class HotKeyIndex {
 public:
  /// The side's stored rows. Exactly one pointer is set, and it is borrowed.
  struct Stored {
    RowLog* log = nullptr;
    CountedRows* counted = nullptr;
  };

  /// Returns true if the class can save this join any work.
  static bool helps(const JoinSpec& spec);
  /// `output` must outlive this object, which uses it to unpack and test rows.
  HotKeyIndex(const JoinSpec& spec, std::uint32_t side, Stored stored, JoinOutput& output);

  /// Appends the candidates that must be tested against a row of the other side's batch. The output must have begun that batch.
  void find(const RowBatch& probes, std::uint32_t probe, const RowKey& key, JoinMatches& found);
  /// Call it after a row of this side's batch has been stored.
  void added(const RowBatch& batch, std::uint32_t row, const RowKey& key, const JoinMatch& stored);
  /// Call it after a restore.
  void clear();

 private:
  /// A row of a log is referenced by its position, which is valid until its time has passed. A counted row is looked up by its bytes.
  struct Entry {
    Int128 value = 0;
    std::uint64_t arrival = 0;
    std::string row = {};
    JoinMatch logged = {};
    std::int64_t until = kLatestTime;

    bool operator<(const Entry& other) const { return std::tie(value, arrival, row) < std::tie(other.value, other.arrival, other.row); }
  };
  struct Index {
    std::set<Entry> entries;
    bool follows_band = true;  // false if a value might overflow in the condition
  };

  Index& make_index(const RowKey& key, std::span<const JoinMatch> all);
  void insert(Index& index, const Vector* values, std::size_t row, const JoinMatch& stored);
  std::optional<JoinMatch> match_of(const Entry& entry, const RowKey& key);
  void search(Index& index, std::optional<Int128> value, const RowKey& key, std::uint32_t probe);

  std::uint32_t side_;
  Stored stored_;
  JoinOutput& output_;
  std::optional<JoinBand> band_;
  bool one_is_enough_;

  std::map<std::string, Index, std::less<>> indexes_;  // by key
  std::uint64_t arrivals_ = 0;
  std::size_t credit_ = 0;  // how many more rows may arrive before the indexes are discarded
  JoinMatches offered_;     // the candidates of one search
};

}  // namespace weir::rows
