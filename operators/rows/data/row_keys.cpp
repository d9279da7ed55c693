#include <weir/rows/row_keys.hpp>

#include <utility>

#include <weir/base/hash.hpp>
#include <weir/record/hash_each.hpp>
#include <weir/rows/datum.hpp>

namespace weir::rows {
namespace {

constexpr std::uint64_t kHashOfNull = 0x6e756c6c6e756c6c;

/// The generic hash, for any value. The specialized ones give equal hashes for a value in every storage type that can hold it.
std::uint64_t hash_packed(const Vector& column, std::size_t row, std::string& room) {
  room.clear();
  pack_value(column, row, room);
  return hash_bytes(room);
}

template <class Hash>
void join_hashes(const Vector& column, std::span<std::uint64_t> hashes, Hash hash_of_row) {
  for (std::size_t row = 0; row < hashes.size(); ++row) {
    hashes[row] = hash_join(hashes[row], column.is_null(row) ? kHashOfNull : static_cast<std::uint64_t>(hash_of_row(row)));
  }
}

void hash_column(const Vector& column, std::span<std::uint64_t> hashes) {
  std::string room;
  switch (column.storage()) {
    case Storage::Bool:
    case Storage::Int128:
      return join_hashes(column, hashes, [&](std::size_t row) {
        const Int128 number = column.integer(row);
        return number == static_cast<std::int64_t>(number) ? static_cast<std::uint64_t>(number) : hash_packed(column, row, room);
      });
    case Storage::Int32: return join_hashes(column, hashes, [all = column.values<std::int32_t>()](std::size_t row) { return all[row]; });
    case Storage::Int64: return join_hashes(column, hashes, [all = column.values<std::int64_t>()](std::size_t row) { return all[row]; });
    case Storage::Text:
      return hash_each<Text>(
          hashes.size(), [all = column.values<Text>()](std::size_t row) -> const Text& { return all[row]; },
          [&](std::size_t row, std::uint64_t hash) { hashes[row] = hash_join(hashes[row], column.is_null(row) ? kHashOfNull : hash); });
    default: return join_hashes(column, hashes, [&](std::size_t row) { return hash_packed(column, row, room); });
  }
}

class RowPartitioner final : public GroupPartitioner {
 public:
  RowPartitioner(ColumnList columns, const EdgeShape& shape)
      : GroupPartitioner(shape.key_groups, shape.cuts), columns_(std::move(columns)) {}

  void route(const AnyBatch& batch, std::uint32_t channels, std::vector<std::uint32_t>& targets) override {
    const RowBatch& rows = rows_of(batch);
    hash_rows(rows.columns_at(columns_), rows.size(), hashes_);
    for (const std::uint64_t hash : hashes_) targets.push_back(key_group_of(hash, groups()));
    to_channels(std::span(targets).last(rows.size()), channels);
    if (rows.size() > 0) sample(rows, frequent().pick(rows.size()));
  }

 private:
  void sample(const RowBatch& rows, std::size_t row) {
    constexpr std::size_t kMostShown = 100;  // bytes per value
    std::string* const text = frequent().count(hashes_[row]);
    if (text == nullptr) return;
    std::string values;
    for (const std::uint32_t column : columns_) {
      values += values.empty() ? "" : ", ";
      values += to_text(Datum::at(rows.column(column), row), rows.row_type->fields()[column].type).substr(0, kMostShown);
    }
    *text = columns_.size() == 1 ? values : "(" + values + ")";
  }

  ColumnList columns_;
  std::vector<std::uint64_t> hashes_;
};

}  // namespace

void hash_rows(const Vectors& columns, std::size_t size, std::vector<std::uint64_t>& hashes) {
  hashes.assign(size, 0);
  for (const VectorPtr& column : columns) hash_column(*column, hashes);
}

Routing key_routing(ColumnList columns) {
  return {Routing::Kind::Key, [columns = std::move(columns)](const EdgeShape& shape) -> PartitionerFactory {
            return [columns, shape](std::uint32_t) { return std::make_unique<RowPartitioner>(columns, shape); };
          }};
}

RowKey key_in(std::uint64_t partitioning_hash, std::string_view bytes) {
  constexpr std::uint64_t kLowerHalf = 0xffffffff;
  return {(partitioning_hash & ~kLowerHalf) | (hash_bytes(bytes) & kLowerHalf), bytes};
}

void RowKeys::assign(const RowBatch& batch, const KeyColumns& columns) {
  assign(batch.columns_at(columns.key), batch.columns_at(columns.partitioned_by), batch.size());
}

void RowKeys::assign(const Vectors& key, const Vectors& partitioned_by, std::size_t size) {
  packed_.assign(key, size);
  hash_rows(partitioned_by, size, hashes_);
  keys_.resize(size);
  for (std::size_t row = 0; row < size; ++row) keys_[row] = key_in(hashes_[row], packed_[row]);
}

}  // namespace weir::rows
