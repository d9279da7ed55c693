// A file is one split, so that its rows keep their order and have one position. To use all cores for a large file, other threads parse the
// byte ranges ahead of that position (stretch_pool.hpp), and the task emits their batches in order.
//
// These threads can only guess where rows begin, because a CSV line may lie inside quotes. A parsed piece is used only if it begins exactly
// where the previous rows ended, so it contains what the main reader would have read. The main reader fills the gaps between pieces. Only
// it reports bad rows and warnings, with their correct line numbers.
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
    /// Returns the number of threads for a file of this size, including the task's thread.
    std::function<std::size_t(std::uint64_t file_bytes)> threads;
    std::uint64_t alone_bytes = 1 << 20;      // read before threads start; as many must remain
    std::uint64_t stretch_bytes = 256 << 10;  // the largest range; fits in a core's L2 cache
  };

  ReadAhead(RowsReader own, Options options);

  ReadResult read_any(AnyBatch& batch, std::size_t max_records) override;
  SplitPosition position() const override { return position_; }

 private:
  std::uint64_t offset() const { return static_cast<std::uint64_t>(position_.offset); }
  /// Starts the threads. `batch_bytes` is the size of the last batch in the file.
  void start(const RecordType& type, std::uint64_t batch_bytes, std::size_t max_records);
  /// Drops the pieces before the position, and fetches the next range when the current one is used up.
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
