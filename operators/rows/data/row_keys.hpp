// Rows are dealt to tasks by the hash of some columns, and state is found by a key that often has more columns than those. One hash
// serves both: its upper half is that of the columns that rows are dealt by, which decides the key group, and its lower half, by which
// a table finds the key, is that of all the key's bytes.
//
// Hashes are stored, so they never change. Equal values have equal hashes in every width of integer; NULL is a value like any other.
// State can be restored only where rows are dealt by the same columns as before.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include <weir/graph/job_graph.hpp>
#include <weir/rows/packed_rows.hpp>
#include <weir/rows/row_batch.hpp>

namespace weir::rows {

/// The hash by which each of `size` rows is dealt. Without columns it is 0, which belongs to the first task.
void hash_rows(const Vectors& columns, std::size_t size, std::vector<std::uint64_t>& hashes);

/// Sends each row to the task that owns the hash of these columns.
Routing key_routing(ColumnList columns);

/// Borrows its bytes.
struct RowKey {
  std::uint64_t hash = 0;
  std::string_view bytes;
};

/// A key that lives in the key group of `dealt`: a hash of hash_rows(), or that of another key.
RowKey key_in(std::uint64_t dealt, std::string_view bytes);

struct KeyColumns {
  ColumnList key;
  ColumnList dealt_by;  // as key_routing() was told; rows with equal keys must be equal in these
};

/// The keys of a batch's rows. Keeps its memory from one batch to the next. One thread.
class RowKeys {
 public:
  void assign(const RowBatch& batch, const KeyColumns& columns);
  void assign(const Vectors& key, const Vectors& dealt_by, std::size_t size);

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
