// A file is one split, so that its rows keep their order, and with it their lateness and one position. Yet a large file should use all
// cores. Other threads therefore parse the stretches that lie ahead (stretch_pool.hpp), and the task hands their batches on in order.
//
// Those threads only guess where rows begin: a line of CSV may lie within quotes. A piece is taken if it begins exactly where the rows so far
// have ended, and so it holds what the file's own reader would have read. That reader reads all between the pieces. It alone meets bad rows
// and gives warnings, with their true lines.
//
// A resource; one thread.
#pragma once

#include <functional>
#include <memory>

#include <weir/connectors/stretch_pool.hpp>

namespace weir {

class ReadAhead final : public AnySplitReader {
 public:
  struct Options {
    StretchReader::Open open;
    /// How many threads a file of so many bytes may have, with that of the task.
    std::function<std::size_t(std::uint64_t file_bytes)> threads;
    std::uint64_t alone_bytes = 1 << 20;      // that are read before threads are started, and that must be left then
    std::uint64_t stretch_bytes = 256 << 10;  // at most; a part of a core's second cache
  };

  ReadAhead(RowsReader own, Options options);

  ReadResult read_any(AnyBatch& batch, std::size_t max_records) override;
  SplitPosition position() const override { return position_; }

 private:
  std::uint64_t offset() const { return static_cast<std::uint64_t>(position_.offset); }
  /// `batch_bytes` of the file have made the last batch.
  void start(const RecordType& type, std::uint64_t batch_bytes, std::size_t max_records);
  /// Leaves at the front of `ahead_` the first piece from the position on, unless the stretch at the position has none.
  void catch_up(std::size_t max_records);
  void take(FilePiece& piece, AnyBatch& batch);
  ReadResult read_own(AnyBatch& batch, std::size_t max_records);

  RowsReader own_;
  const Options options_;
  SplitPosition position_;
  std::optional<std::uint64_t> start_offset_;  // until threads are started, or found to be of no use
  std::unique_ptr<StretchPool> pool_;
  StretchPool::Pieces ahead_;
};

}  // namespace weir
