// A batch of dynamically typed rows. It has a Vector for each column, which it may share with other batches, so a projection copies
// nothing. Rows of an updating result have signs: +1 inserts a row, and -1 retracts an equal row. An update is -old directly followed by
// +new, but the engine may split a batch between them.
//
//   auto out = make_batch(type, share(std::move(columns)), count);
//   out->signs = std::move(signs);
//   context().emit(0, std::move(out));
//
// On the wire and in checkpoints a batch is encoded as Columns, like any other; see vector_codec.hpp.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <vector>

#include <weir/dataflow/batch.hpp>
#include <weir/rows/vector.hpp>

namespace weir::rows {

/// The record type of dynamically typed rows, for templates that need one.
struct AnyRow {};

using Sign = std::int8_t;
/// Among upserts, in place of +1: the key is known to have had no row. A keyed sink omits such a row if it is deleted in the same commit.
inline constexpr Sign kInsertion = 2;
/// Column indexes.
using ColumnList = std::vector<std::uint32_t>;

class RowType;
using RowTypePtr = std::shared_ptr<const RowType>;  // shared by batches, and by the operators that create them and their factories

/// The type of the rows on an edge of the job graph. Thread-safe.
class RowType final : public RecordType, public std::enable_shared_from_this<RowType> {
 public:
  enum class Signs : std::uint8_t { None, Some };

  /// Use make_row_type().
  RowType(Fields fields, Signs signs);
  virtual ~RowType() = default;

  const Fields& fields() const { return fields_; }
  Signs signs() const { return signs_; }
  bool has_signs() const { return signs_ == Signs::Some; }

  Schema schema() const override;
  /// Returns an empty batch.
  BatchPtr make() const override;
  BatchPtr copy(AnyBatch& batch) const override;
  void append(AnyBatch& from, AnyBatch& to) const override;
  void scatter(AnyBatch& from, const std::vector<std::uint32_t>& targets, std::vector<BatchPtr>& to) const override;
  void encode(const AnyBatch& batch, Columns& block) const override;
  BatchPtr decode(Cursors& in, std::uint32_t rows) const override;

 private:
  Fields fields_;
  Signs signs_;
  Vectors no_rows_;
};

RowTypePtr make_row_type(Fields fields, RowType::Signs signs = RowType::Signs::None);

}  // namespace weir::rows

namespace weir {

template <>
class Batch<rows::AnyRow> final : public AnyBatch {
 public:
  explicit Batch(rows::RowTypePtr type) : row_type(std::move(type)) {}

  /// The size comes from `times`, since there may be no columns. Operators read event time from a column; `times` is for observers of the
  /// stream.
  std::size_t size() const override { return times.size(); }
  const RecordType& type() const override { return *row_type; }

  rows::Sign sign(std::size_t row) const { return signs.empty() ? rows::Sign{1} : signs[row]; }
  const rows::Vector& column(std::size_t index) const { return *columns[index]; }
  rows::Vectors columns_at(std::span<const std::uint32_t> indexes) const;
  /// Returns a batch of the selected rows, with their times and signs.
  std::unique_ptr<Batch> gather(std::span<const std::uint32_t> numbers) const;
  std::unique_ptr<Batch> slice(std::size_t first, std::size_t count) const;

  rows::RowTypePtr row_type;
  rows::Vectors columns;
  std::vector<rows::Sign> signs;  // one per row, or empty if all rows are insertions
};

namespace rows {

using RowBatch = Batch<AnyRow>;
using RowBatchPtr = std::unique_ptr<RowBatch>;

/// Returns a batch of `size` inserted rows without event times.
RowBatchPtr make_batch(RowTypePtr type, Vectors columns, std::size_t size);

/// Downcasts a batch. A batch of any other type is a Bug.
RowBatch& rows_of(AnyBatch& batch);
const RowBatch& rows_of(const AnyBatch& batch);

}  // namespace rows
}  // namespace weir
