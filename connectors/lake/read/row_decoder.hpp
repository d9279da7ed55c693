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
};

using AddRecord = void (*)(AnyBatch& batch, const ParquetColumn& rows, std::size_t row);
std::unique_ptr<RowDecoder> record_decoder(ParquetField declared, AddRecord add);

}  // namespace weir::lake
