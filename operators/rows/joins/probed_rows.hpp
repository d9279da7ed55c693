// Reads the rows of large keys for the probes of a join. It keeps copies of them, because the output refers to their bytes, and because
// later probes of a batch often want the same rows. A probe with very many matches gets them in pieces, so the memory that a call needs
// does not depend on the size of a key. Not thread-safe.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include <weir/rows/large_keys.hpp>
#include <weir/rows/row_bucket.hpp>

namespace weir::rows {

class ProbedRows {
 public:
  struct Row {
    LargeKeys::Place place;
    std::span<char> value;

    std::string_view bytes() const { return {value.data(), value.size()}; }
  };
  /// Returns the packed row within an entry, or nothing if probes must not see it.
  using Unwrap = std::function<std::optional<std::string_view>(const Row&)>;

  /// Borrows the keys. Rows must not be added or erased between find() and clear().
  ProbedRows(LargeKeys& keys, Unwrap unwrap) : keys_(keys), unwrap_(std::move(unwrap)) {}

  /// Appends the matches from `first` up to and including the position `last`, or to the key's end if that is empty.
  void find(const LargeKeys::Place& first, std::string_view last, std::uint32_t probe, JoinMatches& found);
  /// Reads a single row. The result is empty if the row is absent or hidden.
  std::optional<JoinMatch> find_at(const LargeKeys::Place& place);
  /// True if no more single rows should be read before clear().
  bool is_full() const { return bytes_ >= 8 * kPieceBytes; }
  LargeKeys& keys() const { return keys_; }

  /// True if the last search has more matches. The next call must then be find_more() or clear().
  bool has_more() const { return rest_.has_value(); }
  /// Replaces `found` by the next piece, and frees all earlier rows.
  void find_more(JoinMatches& found);

  /// True if the caller should finish its probes, flush its output and call clear() before it searches again.
  bool ends_step() const { return has_more() || bytes_ >= 2 * kPieceBytes; }
  void clear();

  static bool is_source_of(const JoinMatch& match) { return match.bucket == nullptr && match.number >= kFirstNumber; }
  const Row& row_of(const JoinMatch& match) const { return rows_[match.number - kFirstNumber]; }
  /// True if its key was read more than once, so that another copy of the row may have been changed.
  bool may_be_outdated(const Row& row) const { return ranges_.contains(row.place.large) && ranges_.at(row.place.large).is_repeated; }
  /// Writes a row whose value the caller has changed.
  void write_back(const Row& row) { keys_.put_row(row.place, row.bytes()); }

 private:
  static constexpr std::size_t kPieceBytes = 1 << 20;       // enough to amortize the start of a scan, and small enough for the L2 cache
  static constexpr std::uint32_t kFirstNumber = 1U << 31U;  // beyond the slots of a RowTable

  /// Consecutive rows of one key in rows_.
  struct Range {
    std::string from;  // the position at which the scan began
    std::size_t first = 0;
    std::size_t end = 0;
    bool is_at_end = false;  // the key has no later rows
    bool is_repeated = false;
  };
  struct Search {
    Slot large = kNoSlot;
    std::string from;
    std::string last;
    std::uint32_t probe = 0;
  };

  bool reaches(const Range& range, std::string_view last) const;
  Range read(const LargeKeys::Place& first, std::string_view last, std::size_t ahead);
  void add(const LargeKeys::Place& place, std::string_view value);
  std::optional<std::size_t> number_of(const LargeKeys::Place& place) const;
  std::span<char> copy(std::string_view bytes);

  LargeKeys& keys_;
  Unwrap unwrap_;
  std::deque<std::string> blocks_;  // never reallocated
  std::size_t bytes_ = 0;
  std::vector<Row> rows_;
  std::unordered_map<Slot, Range> ranges_;                            // the last one read for each key
  std::map<std::pair<Slot, std::string_view>, std::size_t> singles_;  // the index in rows_ of each row that find_at() has read
  std::optional<Search> rest_;
};

}  // namespace weir::rows
