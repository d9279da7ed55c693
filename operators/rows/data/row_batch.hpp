// A batch of rows whose columns are told at run time. It has a Vector for each column, which it may share with other batches, so a
// projection copies nothing. Rows of a result that changes have signs: +1 says that a row came, -1 that an equal row is taken back. An
// update is -old, +new, side by side, but the engine may cut a batch between them.
//
//   auto out = make_batch(type, share(std::move(columns)), count);
//   out->signs = std::move(signs);
//   context().emit(0, std::move(out));
//
// On the wire and in checkpoints a batch is Columns, as any other: see vector_codec.hpp.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <vector>

#include <weir/dataflow/batch.hpp>
#include <weir/rows/vector.hpp>

namespace weir::rows {

/// Stands for rows that are told at run time, where a template wants a record's type.
struct AnyRow {};

using Sign = std::int8_t;
/// Numbers of columns.
using ColumnList = std::vector<std::uint32_t>;

class RowType;
using RowTypePtr = std::shared_ptr<const RowType>;  // owned by batches, and by the operators that make them and their factories

/// What an edge of rows carries. Any thread.
class RowType final : public RecordType, public std::enable_shared_from_this<RowType> {
 public:
  enum class Signs : std::uint8_t { None, Some };

  /// Use make_row_type().
  RowType(Fields fields, Signs signs);
  virtual ~RowType() = default;

  const Fields& fields() const { return fields_; }
  bool has_signs() const { return signs_ == Signs::Some; }

  Schema schema() const override;
  /// Without rows.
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

  /// There may be no columns, so `times` tells. Operators take event time from a column; `times` is for those who watch a stream.
  std::size_t size() const override { return times.size(); }
  const RecordType& type() const override { return *row_type; }

  rows::Sign sign(std::size_t row) const { return signs.empty() ? rows::Sign{1} : signs[row]; }
  const rows::Vector& column(std::size_t index) const { return *columns[index]; }
  rows::Vectors columns_at(std::span<const std::uint32_t> indexes) const;
  /// A batch of these rows, with their times and signs.
  std::unique_ptr<Batch> gather(std::span<const std::uint32_t> numbers) const;
  std::unique_ptr<Batch> slice(std::size_t first, std::size_t count) const;

  rows::RowTypePtr row_type;
  rows::Vectors columns;
  std::vector<rows::Sign> signs;  // one for each row; or empty, when all of them came
};

namespace rows {

using RowBatch = Batch<AnyRow>;
using RowBatchPtr = std::unique_ptr<RowBatch>;

/// Of `size` rows that came, without event times.
RowBatchPtr make_batch(RowTypePtr type, Vectors columns, std::size_t size);

/// The batch as what it is; any other is a Bug.
RowBatch& rows_of(AnyBatch& batch);
const RowBatch& rows_of(const AnyBatch& batch);

}  // namespace rows
}  // namespace weir
