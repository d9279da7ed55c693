// Builds the output batches of a join. A result combines a row of the current batch (the probe) with a stored row of the other side.
// Results are collected as row indexes and pointers, and converted to columns once per batch. The join's condition is evaluated in the same
// way. Not thread-safe.
#pragma once

#include <array>
#include <string_view>
#include <vector>

#include <weir/dataflow/operator.hpp>
#include <weir/rows/evaluator.hpp>
#include <weir/rows/join_spec.hpp>
#include <weir/rows/match_unpacker.hpp>
#include <weir/rows/row_bucket.hpp>

namespace weir::rows {

/// This many candidate matches are collected before the condition is evaluated, unless a single row has more.
inline constexpr std::size_t kMatchesPerStep = 2048;
/// After a call has examined this many candidates (a few milliseconds), the rest of its batch is postponed so that barriers are not
/// delayed.
inline constexpr std::size_t kMatchesPerCall = 256 * 1024;

class JoinOutput {
 public:
  explicit JoinOutput(const JoinSpec& spec);
  /// The context must outlive this object.
  void open(OperatorContext& context);

  /// Sets the probe rows and their side. Columns that are not stored may be null.
  void begin(std::uint32_t side, Vectors columns, std::size_t size);
  /// Begins results without probe rows, from the stored rows of `side`.
  void begin_with_stored(std::uint32_t side);

  /// Removes the candidates for which the join's condition is not TRUE.
  void test(JoinMatches& matches);

  /// Adds a result. kNoRow as the probe, or an empty stored row, gives NULLs for that side. The bytes must stay valid until flush().
  void add(std::uint32_t probe, std::string_view stored, Sign sign) {
    probes_.push_back(probe);
    stored_.push_back(stored);
    signs_.push_back(sign);
    if (probes_.size() >= most_ + (sign < 0 ? 1 : 0)) flush();  // an update stays in one batch
  }
  enum class Matched : std::uint8_t { No, Yes };
  /// Adds a left row of a semi, anti or mark join, if the join type emits it.
  void add_left(std::uint32_t probe, std::string_view stored, Sign sign, Matched matched);
  /// Adds the result of a row that has no match: NULLs for the other side, or what add_left() adds.
  void add_unmatched(std::uint32_t probe, std::string_view stored) {
    makes_pairs(type_) ? add(probe, stored, 1) : add_left(probe, stored, 1, Matched::No);
  }
  /// Adds all results of a left probe whose matches will never change.
  void add_final(std::uint32_t probe, Sign sign, std::span<const JoinMatch> matches);
  void flush();

  /// Unpacks stored rows of a side into its columns; those that are not stored are null. Modifies the views in `rows`.
  Vectors unpack(std::uint32_t side, std::span<std::string_view> rows) { return unpack(sides_[side], sides_[side].kept.size(), rows); }

 private:
  struct Side {
    std::uint32_t first = 0;  // the index of its first column
    Fields fields;
    ColumnList kept;
    Fields kept_fields;
    std::size_t tested = 0;  // how many leading columns of `kept` the condition reads
    bool in_results = false;
  };

  Vectors unpack(const Side& side, std::size_t columns, std::span<std::string_view> rows);
  VectorPtr probe_column(std::uint32_t column, const RowNumbers& rows) const;

  JoinType type_;
  std::array<Side, 2> sides_;
  ColumnList results_;
  RowTypePtr output_;
  bool has_condition_;
  Evaluator condition_;
  OperatorContext* context_ = nullptr;

  std::uint32_t probe_side_ = kLeftSide;
  Vectors probe_columns_;  // empty without probes
  std::size_t probe_rows_ = 0;
  std::size_t most_ = 1;  // the number of results per batch

  RowNumbers probes_;
  std::vector<std::string_view> stored_;
  std::vector<Sign> signs_;
  std::vector<std::uint8_t> marks_;

  // Scratch space for one call.
  RowNumbers tested_probes_;
  std::vector<std::string_view> tested_stored_;
  MatchUnpacker unpacker_;
};

/// Removes the matches of one probe from the front of `rest`, and returns them.
inline std::span<const JoinMatch> take_matches(std::span<const JoinMatch>& rest, std::uint32_t probe) {
  std::size_t count = 0;
  while (count < rest.size() && rest[count].probe == probe) ++count;
  const auto taken = rest.first(count);
  rest = rest.subspan(count);
  return taken;
}

}  // namespace weir::rows
