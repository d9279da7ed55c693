// A column of a batch: the values of its rows in one array, and one byte per value that says whether it is NULL. A vector knows its storage
// (data_type.hpp), not its type. It is built by one thread and then published with share(), after which it is immutable.
//
//   Vector sums(type, rows);                              Vector names(type);
//   const auto out = sums.edit<std::int64_t>();           names.push(Text("Oslo"));
//   for (…) out[i] = a[i] + b[i];                         names.push_null();
//
// The entry of a NULL holds an arbitrary value, so check for NULL first. The fields of a NULL ROW are NULL too, so selecting a field of a
// ROW column simply returns its child.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <type_traits>
#include <utility>
#include <vector>

#include <weir/base/check.hpp>
#include <weir/record/text.hpp>
#include <weir/rows/data_type.hpp>

namespace weir::rows {

class Vector;
using VectorPtr = std::shared_ptr<const Vector>;  // shared by the batches and the nested vectors that contain it
using Vectors = std::vector<VectorPtr>;

/// Row indexes, in any order and possibly repeated.
using RowNumbers = std::vector<std::uint32_t>;
/// A row index that stands for NULL.
inline constexpr std::uint32_t kNoRow = 0xffffffff;

/// The storage whose entries are of a C++ type. Booleans are std::uint8_t.
template <class T>
inline constexpr Storage kStorageOf = std::is_same_v<T, std::uint8_t>   ? Storage::Bool
                                      : std::is_same_v<T, std::int32_t> ? Storage::Int32
                                      : std::is_same_v<T, std::int64_t> ? Storage::Int64
                                      : std::is_same_v<T, Int128>       ? Storage::Int128
                                      : std::is_same_v<T, float>        ? Storage::Float
                                      : std::is_same_v<T, double>       ? Storage::Double
                                      : std::is_same_v<T, Text>         ? Storage::Text
                                                                        : Storage::Row;

/// Calls visit(std::type_identity<T>) with the type of the entries of a storage that is neither Row nor List.
template <class Visit>
decltype(auto) with_entries(Storage storage, Visit&& visit) {
  switch (storage) {
    case Storage::Bool: return visit(std::type_identity<std::uint8_t>());
    case Storage::Int32: return visit(std::type_identity<std::int32_t>());
    case Storage::Int64: return visit(std::type_identity<std::int64_t>());
    case Storage::Int128: return visit(std::type_identity<Int128>());
    case Storage::Float: return visit(std::type_identity<float>());
    case Storage::Double: return visit(std::type_identity<double>());
    default: return visit(std::type_identity<Text>());
  }
}

/// Move-only; use copy() for an explicit copy.
class Vector {
 public:
  /// Creates `size` non-NULL entries: zeros, empty strings or empty lists.
  explicit Vector(const DataType& type, std::size_t size = 0);
  explicit Vector(Storage storage, std::size_t size = 0);
  Vector(Vector&& other) noexcept;
  Vector& operator=(Vector&& other) noexcept;
  ~Vector();

  static Vector nulls_of(const DataType& type, std::size_t size);
  /// Creates non-NULL ROWs from fields that have `size` entries each.
  static Vector rows_of(Vectors fields, std::size_t size);
  /// Creates non-NULL lists. List i ends at element ends[i], where the next one begins.
  static Vector lists_of(VectorPtr elements, std::span<const std::uint32_t> ends);
  /// Returns an empty vector of the same type.
  Vector empty_copy() const;
  Vector copy() const;

  Storage storage() const { return storage_; }
  std::size_t size() const { return size_; }

  /// Valid until the size changes. A T that does not match the storage is a Bug.
  template <class T>
  std::span<const T> values() const {
    if (storage_ != kStorageOf<T>) [[unlikely]]
      fail_storage(kStorageOf<T>);
    if constexpr (std::is_same_v<T, Text>) return texts_;
    else return {reinterpret_cast<const T*>(data_.get()), size_};
  }
  template <class T>
  std::span<T> edit() {
    return {const_cast<T*>(values<T>().data()), size_};
  }
  /// Reads an entry of the storage Bool, Int32, Int64 or Int128.
  Int128 integer(std::size_t row) const;

  /// If false, no entry is NULL. If true, some may be.
  bool has_nulls() const { return !nulls_.empty(); }
  bool is_null(std::size_t row) const { return has_nulls() && nulls_[row] != 0; }
  /// 1 for each NULL, else 0; empty unless has_nulls().
  std::span<const std::uint8_t> nulls() const { return nulls_; }
  /// Returns the NULL flags of all entries for writing. Not for ROWs, whose fields must be updated too; see set_null() and add_nulls().
  std::span<std::uint8_t> edit_nulls();
  void set_null(std::size_t row);
  /// Sets to NULL every entry that is NULL in `other`, which must have the same size.
  void add_nulls(const Vector& other);

  /// The fields of a ROW vector, or the elements of a list vector as its only child.
  const Vectors& children() const { return children_; }
  const Vector& child(std::size_t index = 0) const { return *children_[index]; }
  Vector& edit_child(std::size_t index = 0);
  /// The elements of a list are those of the child from begin_of() up to end_of().
  std::uint32_t begin_of(std::size_t row) const { return row == 0 ? 0 : end_of(row - 1); }
  std::uint32_t end_of(std::size_t row) const { return reinterpret_cast<const std::uint32_t*>(data_.get())[row]; }

  template <class T>
  void push(T value) {
    if (storage_ != kStorageOf<T>) [[unlikely]]
      fail_storage(kStorageOf<T>);
    if constexpr (std::is_same_v<T, Text>) {
      texts_.push_back(std::move(value));
    } else {
      if (size_ == capacity_) [[unlikely]]
        reserve(size_ + 1);
      reinterpret_cast<T*>(data_.get())[size_] = value;
    }
    if (has_nulls()) nulls_.push_back(0);
    ++size_;
  }
  /// Appends to a vector of Bool, Int32, Int64 or Int128, truncating a value that does not fit.
  void push_integer(Int128 value);
  void push_null();
  /// Appends the ROW or the list whose fields or elements were just appended to edit_child().
  void push_nested();

  /// Appends entries of another vector of the same type: all, a range, or selected rows, where kNoRow appends a NULL.
  void append(const Vector& from) { append(from, 0, from.size()); }
  void append(const Vector& from, std::size_t first, std::size_t count);
  void append(const Vector& from, std::span<const std::uint32_t> rows);

  void reserve(std::size_t size);
  /// New entries are initialized as by the constructor.
  void resize(std::size_t size);

 private:
  [[noreturn]] void fail_storage(Storage wanted) const;
  void append_nulls(const Vector& from, std::span<const std::uint32_t> rows);
  void append_lists(const Vector& from, std::span<const std::uint32_t> rows);
  std::uint32_t* ends() { return reinterpret_cast<std::uint32_t*>(data_.get()); }

  Storage storage_;
  std::size_t size_ = 0;
  std::size_t capacity_ = 0;           // of data_, in entries
  std::unique_ptr<std::byte[]> data_;  // the numbers, or the end offsets of lists
  std::vector<Text> texts_;
  std::vector<std::uint8_t> nulls_;
  Vectors children_;
};

VectorPtr share(Vector vector);
Vectors share(std::vector<Vector> vectors);

/// Returns an empty vector for each field.
std::vector<Vector> vectors_for(const Fields& fields);

/// Returns the entries of the selected rows; kNoRow gives a NULL.
VectorPtr gather(const Vector& vector, std::span<const std::uint32_t> rows);
Vectors gather(const Vectors& vectors, std::span<const std::uint32_t> rows);

/// Three-way comparison of two entries of the same type. NULL is the smallest value, and NaN the largest.
int compare(const Vector& a, std::size_t a_row, const Vector& b, std::size_t b_row);

}  // namespace weir::rows
