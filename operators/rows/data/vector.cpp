#include <weir/rows/vector.hpp>

#include <algorithm>
#include <array>
#include <cmath>
#include <cstring>

#include <weir/base/mapped.hpp>
#include <weir/rows/dictionary_codes.hpp>

namespace weir::rows {
namespace {

/// Returns the size of an entry in data_.
std::size_t entry_width(Storage storage) {
  constexpr std::array<std::size_t, 9> kWidths = {1, 4, 8, 16, 4, 8, 0, 0, 4};
  return kWidths[static_cast<std::size_t>(storage)];
}

template <std::size_t Width>
void copy_entries(const std::byte* from, std::span<const std::uint32_t> rows, std::byte* to) {
  for (const std::uint32_t row : rows) {
    if (row == kNoRow) std::memset(to, 0, Width);
    else std::memcpy(to, from + std::size_t{row} * Width, Width);
    to += Width;
  }
}

std::uint32_t checked_end(std::size_t elements) {
  if (elements >= kNoRow) throw PermanentFailure("the lists of one batch have too many elements: " + std::to_string(elements));
  return static_cast<std::uint32_t>(elements);
}

template <class T>
int compare_entries(const T& a, const T& b) {
  if constexpr (std::is_floating_point_v<T>) {
    if (std::isnan(a) || std::isnan(b)) return int{std::isnan(a)} - int{std::isnan(b)};
  }
  const auto order = a <=> b;
  return int{order > 0} - int{order < 0};
}

int compare_lists(const Vector& a, std::size_t a_row, const Vector& b, std::size_t b_row) {
  std::uint32_t i = a.begin_of(a_row);
  std::uint32_t k = b.begin_of(b_row);
  for (; i < a.end_of(a_row) && k < b.end_of(b_row); ++i, ++k) {
    if (const int order = compare(a.child(), i, b.child(), k); order != 0) return order;
  }
  return int{i < a.end_of(a_row)} - int{k < b.end_of(b_row)};
}

}  // namespace

Vector::Vector(const DataType& type, std::size_t size) : storage_(type.storage()) {
  for (const Field& field : type.fields) children_.push_back(share(Vector(field.type)));
  if (size > 0) resize(size);
}

Vector::Vector(Storage storage, std::size_t size) : storage_(storage) {
  if (size > 0) resize(size);
}

Vector::Vector(Vector&& other) noexcept
    : storage_(other.storage_),
      size_(std::exchange(other.size_, 0)),
      capacity_(std::exchange(other.capacity_, 0)),
      data_(std::move(other.data_)),
      texts_(std::move(other.texts_)),
      nulls_(std::move(other.nulls_)),
      children_(std::move(other.children_)) {}

Vector& Vector::operator=(Vector&& other) noexcept {
  storage_ = other.storage_;
  size_ = std::exchange(other.size_, 0);
  capacity_ = std::exchange(other.capacity_, 0);
  data_ = std::move(other.data_);
  texts_ = std::move(other.texts_);
  nulls_ = std::move(other.nulls_);
  children_ = std::move(other.children_);
  return *this;
}

Vector::~Vector() = default;

Vector Vector::nulls_of(const DataType& type, std::size_t size) {
  Vector vector(type, size);
  vector.nulls_.assign(size, 1);
  if (type.id == TypeId::Row) {
    for (std::size_t i = 0; i < type.fields.size(); ++i) vector.children_[i] = share(nulls_of(type.fields[i].type, size));
  }
  return vector;
}

Vector Vector::rows_of(Vectors fields, std::size_t size) {
  Vector vector(Storage::Row, size);
  vector.children_ = std::move(fields);
  return vector;
}

Vector Vector::lists_of(VectorPtr elements, std::span<const std::uint32_t> ends) {
  WEIR_CHECK(elements->size() == (ends.empty() ? 0 : ends.back()), "list offsets do not match the number of elements:", elements->size());
  Vector vector(Storage::List);
  vector.reserve(ends.size());
  std::ranges::copy(ends, vector.ends());
  vector.size_ = ends.size();
  vector.children_.push_back(std::move(elements));
  return vector;
}

Vector Vector::empty_copy() const {
  Vector vector(storage_);
  for (const VectorPtr& child : children_) vector.children_.push_back(share(child->empty_copy()));
  return vector;
}

Vector Vector::copy() const {
  Vector vector(storage_);
  vector.reserve(size_);
  if (vector.data_) std::memcpy(vector.data_.get(), data_.get(), size_ * entry_width(storage_));
  vector.size_ = size_;
  vector.texts_ = texts_;
  vector.nulls_ = nulls_;
  vector.children_ = children_;  // edit_child() copies them on write
  return vector;
}

Int128 Vector::integer(std::size_t row) const {
  switch (storage_) {
    case Storage::Bool: return values<std::uint8_t>()[row];
    case Storage::Int32: return values<std::int32_t>()[row];
    case Storage::Int64: return values<std::int64_t>()[row];
    default: return values<Int128>()[row];
  }
}

std::span<std::uint8_t> Vector::edit_nulls() {
  nulls_.resize(size_);
  return nulls_;
}

void Vector::set_null(std::size_t row) {
  edit_nulls()[row] = 1;
  if (storage_ != Storage::Row) return;
  for (std::size_t i = 0; i < children_.size(); ++i) edit_child(i).set_null(row);
}

void Vector::add_nulls(const Vector& other) {
  if (!other.has_nulls()) return;
  std::uint8_t* const mine = edit_nulls().data();
  const std::uint8_t* const theirs = other.nulls_.data();
  for (std::size_t i = 0, size = size_; i < size; ++i) mine[i] |= theirs[i];
  if (storage_ != Storage::Row) return;
  for (std::size_t i = 0; i < children_.size(); ++i) edit_child(i).add_nulls(other);
}

Vector& Vector::edit_child(std::size_t index) { return own_vector(children_[index]); }

void Vector::push_integer(Int128 value) {
  switch (storage_) {
    case Storage::Bool: return push(static_cast<std::uint8_t>(value));
    case Storage::Int32: return push(static_cast<std::int32_t>(value));
    case Storage::Int64: return push(static_cast<std::int64_t>(value));
    default: return push(value);
  }
}

void Vector::push_null() {
  nulls_.resize(size_);
  if (storage_ == Storage::Row) {
    for (std::size_t i = 0; i < children_.size(); ++i) edit_child(i).push_null();
    nulls_.push_back(1);
    ++size_;
    return;
  }
  resize(size_ + 1);
  nulls_.resize(size_);
  nulls_.back() = 1;
}

void Vector::push_nested() {
  if (storage_ == Storage::List) {
    reserve(size_ + 1);
    ends()[size_] = checked_end(child().size());
  }
  if (has_nulls()) nulls_.push_back(0);
  ++size_;
}

void Vector::append(const Vector& from, std::size_t first, std::size_t count) {
  if (from.storage_ != storage_) fail_storage(from.storage_);
  if (count == 0) return;
  const auto at = static_cast<std::ptrdiff_t>(first);
  const auto end = static_cast<std::ptrdiff_t>(first + count);
  if (storage_ == Storage::Text) {
    texts_.insert(texts_.end(), from.texts_.begin() + at, from.texts_.begin() + end);
  } else if (storage_ == Storage::Row) {
    for (std::size_t i = 0; i < children_.size(); ++i) edit_child(i).append(from.child(i), first, count);
  } else if (storage_ == Storage::List) {
    const std::uint32_t begin = from.begin_of(first);
    const std::size_t before = child().size();
    edit_child().append(from.child(), begin, from.end_of(first + count - 1) - begin);
    reserve(size_ + count);
    for (std::size_t i = 0; i < count; ++i) ends()[size_ + i] = checked_end(before + from.end_of(first + i) - begin);
  } else {
    const std::size_t width = entry_width(storage_);
    reserve(size_ + count);
    std::memcpy(data_.get() + size_ * width, from.data_.get() + first * width, count * width);
  }
  if (from.has_nulls()) {
    nulls_.resize(size_);
    nulls_.insert(nulls_.end(), from.nulls_.begin() + at, from.nulls_.begin() + end);
  } else if (has_nulls()) {
    nulls_.resize(size_ + count);
  }
  size_ += count;
}

void Vector::append(const Vector& from, std::span<const std::uint32_t> rows) {
  if (from.storage_ != storage_) fail_storage(from.storage_);
  reserve(size_ + rows.size());
  const std::size_t width = entry_width(storage_);
  std::byte* const to = data_.get() + size_ * width;
  if (storage_ == Storage::Text) {
    for (const std::uint32_t row : rows) {
      if (row == kNoRow) texts_.emplace_back();
      else texts_.push_back(from.texts_[row]);
    }
  } else if (storage_ == Storage::Row) {
    for (std::size_t i = 0; i < children_.size(); ++i) edit_child(i).append(from.child(i), rows);
  } else if (storage_ == Storage::List) {
    append_lists(from, rows);
  } else if (width == 8) {
    copy_entries<8>(from.data_.get(), rows, to);
  } else if (width == 4) {
    copy_entries<4>(from.data_.get(), rows, to);
  } else if (width == 16) {
    copy_entries<16>(from.data_.get(), rows, to);
  } else {
    copy_entries<1>(from.data_.get(), rows, to);
  }
  append_nulls(from, rows);
  size_ += rows.size();
}

void Vector::append_lists(const Vector& from, std::span<const std::uint32_t> rows) {
  RowNumbers elements;
  const std::size_t before = child().size();
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (rows[i] != kNoRow) {
      for (std::uint32_t element = from.begin_of(rows[i]); element < from.end_of(rows[i]); ++element) elements.push_back(element);
    }
    ends()[size_ + i] = checked_end(before + elements.size());
  }
  edit_child().append(from.child(), elements);
}

void Vector::append_nulls(const Vector& from, std::span<const std::uint32_t> rows) {
  const std::uint8_t* const theirs = from.nulls_.data();
  const auto is_null = [theirs, has_nulls = from.has_nulls()](std::uint32_t row) {
    return row == kNoRow || (has_nulls && theirs[row] != 0);
  };
  std::uint32_t highest = 0;
  for (const std::uint32_t row : rows) highest = std::max(highest, row);
  std::uint8_t any = highest == kNoRow ? 1 : 0;
  if (any == 0 && from.has_nulls()) {
    for (const std::uint32_t row : rows) any |= theirs[row];
  }
  if (any != 0 || has_nulls()) nulls_.resize(size_ + rows.size());
  if (any != 0) std::ranges::transform(rows, nulls_.data() + size_, is_null);
}

void Vector::reserve(std::size_t size) {
  if (storage_ == Storage::Text && size > texts_.capacity()) texts_.reserve(std::max(size, 2 * texts_.capacity()));
  const std::size_t width = entry_width(storage_);
  if (width == 0 || size <= capacity_) return;
  constexpr std::size_t kLeast = 16;  // entries; this size also makes the allocator align them for Int128
  capacity_ = std::max({size, 2 * capacity_, kLeast});
  auto data = std::make_unique_for_overwrite<std::byte[]>(capacity_ * width);
  if (size_ > 0) std::memcpy(data.get(), data_.get(), size_ * width);
  data_ = std::move(data);
}

void Vector::resize(std::size_t size) {
  reserve(size);
  if (storage_ == Storage::Text) {
    texts_.resize(size);
  } else if (storage_ == Storage::Row) {
    for (std::size_t i = 0; i < children_.size(); ++i) edit_child(i).resize(size);
  } else if (storage_ == Storage::List) {
    const std::uint32_t end = begin_of(std::min(size, size_));
    if (size > size_) std::fill(ends() + size_, ends() + size, end);
    else if (!children_.empty()) edit_child().resize(end);
  } else if (size > size_) {
    const std::size_t width = entry_width(storage_);
    std::memset(data_.get() + size_ * width, 0, (size - size_) * width);
  }
  if (has_nulls()) nulls_.resize(size);
  size_ = size;
}

void Vector::fail_storage(Storage wanted) const {
  throw Bug("bug: a vector is accessed with the wrong storage type: has " + std::to_string(static_cast<int>(storage_)) + ", expected " +
            std::to_string(static_cast<int>(wanted)));
}

VectorPtr share(Vector vector) { return std::make_shared<Vector>(std::move(vector)); }

Vectors share(std::vector<Vector> vectors) {
  Vectors shared;
  shared.reserve(vectors.size());
  for (Vector& vector : vectors) shared.push_back(share(std::move(vector)));
  return shared;
}

std::vector<Vector> vectors_for(const Fields& fields) {
  return mapped(fields, [](const Field& field) { return Vector(field.type); });
}

VectorPtr gather(const Vector& vector, std::span<const std::uint32_t> rows) {
  Vector gathered = vector.empty_copy();
  gathered.append(vector, rows);
  return share(std::move(gathered));
}

Vectors gather(const Vectors& vectors, std::span<const std::uint32_t> rows) {
  Vectors gathered;
  gathered.reserve(vectors.size());
  for (const VectorPtr& vector : vectors) gathered.push_back(gather(*vector, rows));
  return gathered;
}

int compare(const Vector& a, std::size_t a_row, const Vector& b, std::size_t b_row) {
  if (a.is_null(a_row) || b.is_null(b_row)) return int{b.is_null(b_row)} - int{a.is_null(a_row)};
  if (a.storage() == Storage::List) return compare_lists(a, a_row, b, b_row);
  if (a.storage() == Storage::Row) {
    for (std::size_t i = 0; i < a.children().size(); ++i) {
      if (const int order = compare(a.child(i), a_row, b.child(i), b_row); order != 0) return order;
    }
    return 0;
  }
  return with_entries(a.storage(),
                      [&]<class T>(std::type_identity<T>) { return compare_entries(a.values<T>()[a_row], b.values<T>()[b_row]); });
}

}  // namespace weir::rows
