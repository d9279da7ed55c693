#include <weir/rows/row_batch.hpp>

#include <algorithm>
#include <utility>

#include <weir/rows/dictionary_codes.hpp>
#include <weir/rows/vector_codec.hpp>

namespace weir {
namespace rows {
namespace {

using StoredOrigin = weir::detail::StoredOrigin;

Schema schema_of_batch(const Fields& fields, RowType::Signs signs) {
  Schema record = schema_of(fields);
  if (signs == RowType::Signs::Some) record.fields.emplace_back("$sign", Codec<Sign>::schema());
  return {Kind::Tuple, {}, {{{}, Codec<EventTime>::schema()}, {{}, record}, {{}, Codec<StoredOrigin>::schema()}}};
}

void append_rows(const RowBatch& from, std::span<const std::uint32_t> numbers, RowBatch& to) {
  for (std::size_t i = 0; i < from.columns.size(); ++i) own_vector(to.columns[i]).append(from.column(i), numbers);
  const std::size_t before = to.size();
  to.times.resize(before + numbers.size());
  for (std::size_t i = 0; i < numbers.size(); ++i) to.times[before + i] = from.times[numbers[i]];
  if (from.signs.empty() && to.signs.empty()) return;
  to.signs.resize(before, 1);
  for (const std::uint32_t row : numbers) to.signs.push_back(from.sign(row));
}

}  // namespace

RowType::RowType(Fields fields, Signs signs)
    : RecordType(column_count(schema_of_batch(fields, signs)), true),
      fields_(std::move(fields)),
      signs_(signs),
      no_rows_(share(vectors_for(fields_))) {}

Schema RowType::schema() const { return schema_of_batch(fields_, signs_); }

BatchPtr RowType::make() const { return make_batch(shared_from_this(), no_rows_, 0); }

BatchPtr RowType::copy(AnyBatch& batch) const { return std::make_unique<RowBatch>(rows_of(batch)); }

void RowType::append(AnyBatch& from, AnyBatch& to) const {
  const RowBatch& source = rows_of(from);
  RowBatch& target = rows_of(to);
  if (target.size() == 0) {
    target.columns = source.columns;
  } else {
    for (std::size_t i = 0; i < source.columns.size(); ++i) own_vector(target.columns[i]).append(source.column(i));
  }
  if (!source.signs.empty()) target.signs.resize(target.size(), 1);
  target.signs.insert(target.signs.end(), source.signs.begin(), source.signs.end());
  weir::detail::append_times(from, to);
  if (!target.signs.empty()) target.signs.resize(target.size(), 1);
}

void RowType::scatter(AnyBatch& from, const std::vector<std::uint32_t>& targets, std::vector<BatchPtr>& to) const {
  const std::vector<std::uint32_t> counts = weir::detail::prepare_parts(from, targets, to);
  RowNumbers next(counts.size());  // the next write position for each part
  for (std::size_t part = 1; part < counts.size(); ++part) next[part] = next[part - 1] + counts[part - 1];
  RowNumbers numbers(targets.size());
  for (std::uint32_t row = 0; row < targets.size(); ++row) numbers[next[targets[row]]++] = row;
  for (std::size_t part = 0; part < counts.size(); ++part) {
    if (counts[part] > 0)
      append_rows(rows_of(from), std::span(numbers).subspan(next[part] - counts[part], counts[part]), rows_of(*to[part]));
  }
}

void RowType::encode(const AnyBatch& batch, Columns& block) const {
  const RowBatch& source = rows_of(batch);
  WEIR_CHECK(has_signs() || std::ranges::count(source.signs, Sign{-1}) == 0, "an append-only batch is given a retraction");
  std::size_t at = 1;
  for (std::size_t i = 0; i < fields_.size(); ++i) at = write_vector(source.column(i), fields_[i].type, block, at);
  if (has_signs()) {
    for (std::size_t row = 0; row < source.size(); ++row) block.columns[at].data.append(source.sign(row));
    ++at;
  }
  weir::detail::write_rest(batch, block, at);
}

BatchPtr RowType::decode(Cursors& in, std::uint32_t rows) const {
  auto batch = std::make_unique<RowBatch>(shared_from_this());
  weir::detail::read_times(in, rows, *batch);  // first, since it detects an impossible row count
  std::size_t at = 1;
  for (const Field& field : fields_) {
    batch->columns.push_back(share(read_vector(field.type, rows, in, at)));
    at += column_count(schema_of(field.type));
  }
  if (has_signs()) {
    if (!in.absent(at))
      in.next_run<Sign>(at, Kind::Int8, rows, [&](std::size_t, Sign sign) {
        batch->signs.push_back(sign < 0 ? Sign{-1} : sign == kInsertion ? sign : Sign{1});
      });
    ++at;
  }
  weir::detail::read_origin(in, rows, at, *batch);
  return batch;
}

RowTypePtr make_row_type(Fields fields, RowType::Signs signs) { return std::make_shared<RowType>(std::move(fields), signs); }

RowBatchPtr make_batch(RowTypePtr type, Vectors columns, std::size_t size) {
  WEIR_CHECK(columns.size() == type->fields().size(), "the number of columns of a batch differs from its row type:", columns.size(),
             type->fields().size());
  for (const VectorPtr& column : columns)
    WEIR_CHECK(column->size() == size, "the size of a column differs from the size of its batch:", column->size(), size);
  auto batch = std::make_unique<RowBatch>(std::move(type));
  batch->columns = std::move(columns);
  batch->times.assign(size, EventTime::min());
  return batch;
}

const RowBatch& rows_of(const AnyBatch& batch) {
  const auto* const rows = dynamic_cast<const RowBatch*>(&batch);
  WEIR_CHECK(rows != nullptr, "a batch of typed records is accessed as a row batch");
  return *rows;
}

RowBatch& rows_of(AnyBatch& batch) { return const_cast<RowBatch&>(rows_of(std::as_const(batch))); }

}  // namespace rows

rows::Vectors Batch<rows::AnyRow>::columns_at(std::span<const std::uint32_t> indexes) const {
  rows::Vectors chosen;
  chosen.reserve(indexes.size());
  for (const std::uint32_t index : indexes) chosen.push_back(columns[index]);
  return chosen;
}

rows::RowBatchPtr Batch<rows::AnyRow>::gather(std::span<const std::uint32_t> numbers) const {
  auto batch = std::make_unique<Batch>(row_type);
  batch->origin = origin;
  for (const rows::VectorPtr& vector : columns) batch->columns.push_back(share(vector->empty_copy()));
  rows::append_rows(*this, numbers, *batch);
  return batch;
}

rows::RowBatchPtr Batch<rows::AnyRow>::slice(std::size_t first, std::size_t count) const {
  auto batch = std::make_unique<Batch>(row_type);
  batch->origin = origin;
  for (const rows::VectorPtr& vector : columns) {
    rows::Vector part = vector->empty_copy();
    part.append(*vector, first, count);
    batch->columns.push_back(share(std::move(part)));
  }
  batch->times.assign(times.data() + first, times.data() + first + count);
  if (!signs.empty()) batch->signs.assign(signs.data() + first, signs.data() + first + count);
  return batch;
}

}  // namespace weir
