// Turns the data files of a table into batches: SQL's vectors, or C++ records. A decoder belongs to one task's reading thread.
#pragma once

#include <weir/dataflow/batch.hpp>
#include <weir/lake/plan_deletes.hpp>

namespace weir::lake {

struct DecodedRows {
  std::vector<std::int64_t> positions = {};  // of the rows in their file
  /// Puts some of the rows into an empty batch. It owns their values, and is called on the task's thread.
  std::function<void(AnyBatch& batch, std::size_t first, std::size_t count)> fill = {};
};

/// Turns the rows that a commit has removed and added into a changelog. The positions of its output number the changes. Checkpoints store
/// such a number, so the output must not depend on the size of batches or on the release.
class ChangeMerger {
 public:
  struct Options {
    std::int64_t buffer_bytes = 0;  // it flushes when it holds more
    std::int64_t first = 0;         // earlier changes are dropped
    std::function<void(DecodedRows changes)> emit;
  };

  virtual ~ChangeMerger() = default;
  /// What the numbers depend on, besides the decoded fields and the options.
  virtual std::string identity() const = 0;
  /// All removed rows, which have the sign -1, must precede the added ones. `rows` must not be empty.
  virtual void add(const DecodedRows& rows, std::int8_t sign) = 0;
  virtual void flush() = 0;
};

class RowDecoder {
 public:
  /// Returns up to `most` live rows, and perhaps none. Empty at the end of the file.
  using NextRows = std::function<std::optional<DecodedRows>(std::size_t most)>;

  virtual ~RowDecoder() = default;
  /// A Struct of the fields to read.
  virtual ParquetField declared() const = 0;
  /// The predicate for ScanRequest::may_match, which may be empty. It borrows the projection of declared().
  virtual std::function<bool(const RangeLookup&)> pruning(const Projection& /*projection*/) const { return {}; }
  /// The result borrows `deletes`.
  virtual NextRows open(ParquetFile::Start file, FileDeletes& deletes) const = 0;
  /// Returns null if the batches cannot hold retractions.
  virtual std::unique_ptr<ChangeMerger> merger(const ChangeMerger::Options& /*options*/) const { return nullptr; }
};

using AddRecord = void (*)(AnyBatch& batch, const ParquetColumn& rows, std::size_t row);
std::unique_ptr<RowDecoder> record_decoder(ParquetField declared, AddRecord add);

}  // namespace weir::lake
