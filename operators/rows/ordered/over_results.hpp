// Computes the results of OVER for ranges of sorted rows, and emits those that differ from the results that were emitted before. These are
// packed in the note of each row. Not thread-safe.
#pragma once

#include <map>

#include <weir/rows/accumulator.hpp>
#include <weir/rows/frame_magnitudes.hpp>
#include <weir/rows/over_frames.hpp>
#include <weir/rows/packed_emitter.hpp>

namespace weir::rows {

/// Emits a row with its packed results, unless it has these already. Returns true if it has retracted earlier results.
bool emit_over_result(SortedPartitions& sorted, Slot row, std::string_view result, PackedEmitter& out);

class OverResults {
 public:
  static constexpr std::size_t kRowsAtOnce = 1 << 14;  // rows unpacked at a time, unless a single range has more

  /// A range of a partition's rows to recompute. This class sets the wider range that must be unpacked for it.
  struct RowRange {
    Slot partition = kNoSlot;
    Positions computed = {};
    Positions loaded = {};
    std::size_t loaded_at = 0;  // their offset among all unpacked rows

    std::size_t row_of(std::size_t position) const { return loaded_at + position - loaded.first; }
  };

  /// `frame` replaces that of `spec`. `sorted` and `out` must outlive this object.
  OverResults(const OverSpec& spec, const OverFrame& frame, SortedPartitions& sorted, PackedEmitter& out);
  void open(const OperatorContext& task) { functions_.open(task); }

  /// Call note_change() or forget() after a row has been inserted or removed, and before the next recompute().
  void note_change(Slot partition, Slot row);
  void forget(Slot partition) { prefixes_.erase(partition); }
  /// The ranges must not be empty.
  void recompute(std::vector<RowRange> row_ranges);

 private:
  /// The accumulator of a partition's rows before `end`.
  struct Prefix {
    std::size_t end = 0;
    Accumulator sums;
  };

  void drop_prefixes_beyond(Slot partition, std::size_t end);
  void load(RowRange& range);
  void compute(std::span<const RowRange> row_ranges);
  void aggregate(const RowRange& range, const Vectors& columns, std::vector<Vector>& out);
  const Accumulator& extended_prefix(std::vector<Prefix>& prefixes, std::size_t end, const RowRange& range, const Vectors& columns);
  void extreme(const RowRange& range, const OverCall& call, const Vectors& columns, Vector& out) const;
  void shift(const RowRange& range, const OverCall& call, const Vectors& columns, Vector& out) const;
  void rank(const RowRange& range, std::size_t index, Vector& out) const;
  Int128 dense_rank_before(const RowRange& range, std::size_t index) const;
  void send_differences(std::span<const RowRange> row_ranges);

  Fields input_;
  OverFrame frame_;
  std::vector<OverCall> calls_;
  Fields result_fields_;
  std::vector<AggregateCall> aggregates_;  // except those that FrameExtreme computes
  Accumulators functions_;
  bool small_sums_;
  Accumulator sliding_;
  FrameMagnitudes magnitudes_;                    // of the rows in sliding_
  std::map<Slot, std::vector<Prefix>> prefixes_;  // by partition, ascending; in memory only
  SortedPartitions& sorted_;
  PackedEmitter& out_;

  // Scratch space.
  std::vector<Slot> loaded_;
  std::vector<std::string_view> rows_;
  PackedRows packed_;
};

}  // namespace weir::rows
