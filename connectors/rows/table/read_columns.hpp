// A reader meets a row's values in any order, misses some, and may find at the end that the row is bad. ReadColumns take values by the
// number of their row, for the wanted fields only; what is not put is NULL, and a row can be dropped again.
//
//   const std::size_t row = columns.begin_row();
//   if (ReadColumn* price = columns.root().part(2)) price->put<std::int64_t>(row, 490);
//   columns.keep_row();
//
// One thread.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include <weir/tables/table_connector.hpp>

namespace weir::rows {

/// Leaves out the entries of maps whose key comes again later in the same map, and adjusts `ends`, the offsets at which the maps end.
VectorPtr without_repeated_keys(VectorPtr entries, std::vector<std::uint32_t>& ends);

/// A column, a field within one, or the elements of lists. Stays at its address.
class ReadColumn {
 public:
  explicit ReadColumn(DataType type);

  const DataType& type() const { return type_; }
  Storage storage() const { return storage_; }
  /// A field of a ROW, null unless something of it is wanted; or the elements of a list.
  ReadColumn* part(std::size_t index = 0) const { return parts_[index].get(); }

  /// T is that of the storage.
  template <class T>
  T& entry(std::size_t row) {
    return static_cast<T*>(entries_)[row];
  }
  /// Says that the entry, the ROW or the list is not NULL.
  void mark(std::size_t row) { absent_[row] = 0; }
  void mark(std::size_t first, std::size_t count) { std::fill_n(absent_.data() + first, count, 0); }
  bool has(std::size_t row) const { return absent_[row] == 0; }
  template <class T>
  void put(std::size_t row, T value) {
    entry<T>(row) = std::move(value);
    mark(row);
  }
  /// To Bool, Int32, Int64 or Int128.
  void put_integer(std::size_t row, Int128 value);
  /// Makes the list of the newest row longer. Returns the element's row in part().
  std::size_t add_element(std::size_t row);
  /// The number of elements in one list, and in all lists.
  std::size_t length(std::size_t row) const { return lengths_[row]; }
  std::size_t elements() const { return elements_; }
  /// Makes the newest row NULL again.
  void clear(std::size_t row);
  /// Compares with a value in a column of the same type. Both must be wanted whole. NULL equals NULL.
  bool equals(std::size_t row, const ReadColumn& other, std::size_t other_row) const;

 private:
  friend class ReadColumns;

  void want(std::span<const std::uint32_t> path);
  void reserve(std::size_t rows);
  std::size_t first_element(std::size_t row) const;
  void finish(std::size_t rows);
  Vector take_lists(std::size_t rows);
  VectorPtr finished(std::span<const std::uint32_t> path) const;
  void forget();

  void* entries_ = nullptr;
  std::vector<std::uint8_t> absent_;  // as many as there is room for
  DataType type_;
  Storage storage_;
  bool is_whole_ = false;  // it is wanted with all its parts
  std::vector<std::unique_ptr<ReadColumn>> parts_;
  std::optional<Vector> values_;
  std::vector<std::uint32_t> lengths_;  // of lists
  std::size_t elements_ = 0;            // of all of them
  std::size_t rows_before_ = 0;         // at the last finish()
  VectorPtr finished_;
};

class ReadColumns {
 public:
  ReadColumns(Fields fields, std::vector<FieldPath> wanted);

  /// A ROW of all fields.
  ReadColumn& root() { return *root_; }
  std::size_t size() const { return size_; }

  std::size_t begin_row() {
    if (size_ == root_->absent_.size()) [[unlikely]]
      root_->reserve(size_ + 1);
    return size_;
  }
  void keep_row() { ++size_; }
  /// The same for several rows, which are filled in any order of columns. Returns the first.
  std::size_t begin_rows(std::size_t count) {
    root_->reserve(size_ + count);
    return size_;
  }
  void keep_rows(std::size_t count) { size_ += count; }
  /// Forgets the row that was begun, and those that were kept after the first `size`.
  void drop_rows(std::size_t size);

  /// A vector for each wanted path. Of equal keys in a MAP the last one stays. A path into an ARRAY gives the elements of all rows.
  Vectors take();

 private:
  std::unique_ptr<ReadColumn> root_;
  std::vector<FieldPath> wanted_;
  std::size_t size_ = 0;
};

}  // namespace weir::rows
