// Rows are partitioned across tasks by the hash of some columns, and state is looked up by a key that often has more columns than those.
// One hash serves both purposes. Its upper half is the hash of the partitioning columns, and determines the key group. Its lower half is
// the hash of all the key's bytes, and locates the key in a table.
//
// Hashes are stored, so they must never change. Equal integers have equal hashes in every width, and NULL is hashed like any other value.
// State can be restored only if rows are partitioned by the same columns as before.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include <weir/graph/job_graph.hpp>
#include <weir/rows/packed_rows.hpp>
#include <weir/rows/row_batch.hpp>

namespace weir::rows {

/// Computes the partitioning hash of each of `size` rows. Without columns it is 0, which belongs to the first task.
void hash_rows(const Vectors& columns, std::size_t size, std::vector<std::uint64_t>& hashes);

/// Sends each row to the task that owns the hash of these columns.
Routing key_routing(ColumnList columns);

/// A packed key with its hash. It borrows its bytes.
struct RowKey {
  std::uint64_t hash = 0;
  std::string_view bytes;
};

/// Returns a key in the key group of `partitioning_hash`, which is a hash from hash_rows() or that of another key.
RowKey key_in(std::uint64_t partitioning_hash, std::string_view bytes);

struct KeyColumns {
  ColumnList key;
  ColumnList partitioned_by;  // the columns given to key_routing(); rows with equal keys must be equal in these
};

/// The keys of a batch's rows. Reuses its memory from one batch to the next. Not thread-safe.
class RowKeys {
 public:
  void assign(const RowBatch& batch, const KeyColumns& columns);
  void assign(const Vectors& key, const Vectors& partitioned_by, std::size_t size);

  /// Valid until the next assign().
  std::span<const RowKey> all() const { return keys_; }
  const RowKey& operator[](std::size_t row) const { return keys_[row]; }
  std::size_t size() const { return keys_.size(); }

 private:
  PackedRows packed_;
  std::vector<std::uint64_t> hashes_;
  std::vector<RowKey> keys_;
};

}  // namespace weir::rows
