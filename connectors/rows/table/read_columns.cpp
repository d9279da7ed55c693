#include <weir/tables/read_columns.hpp>

#include <algorithm>
#include <cstring>
#include <numeric>
#include <utility>

namespace weir::rows {
namespace {

constexpr std::size_t kLeastRoom = 8;  // rows

}  // namespace

VectorPtr without_repeated_keys(VectorPtr entries, std::vector<std::uint32_t>& ends) {
  const Vector& keys = entries->child(0);
  std::vector<std::uint8_t> repeated;
  RowNumbers order;
  for (std::uint32_t begin = 0; const std::uint32_t end : ends) {
    order.resize(end - begin);
    std::iota(order.begin(), order.end(), std::exchange(begin, end));
    std::ranges::sort(order, [&](std::uint32_t a, std::uint32_t b) {
      const int by_key = compare(keys, a, keys, b);
      return by_key != 0 ? by_key < 0 : a < b;
    });
    for (std::size_t i = 1; i < order.size(); ++i) {
      if (compare(keys, order[i - 1], keys, order[i]) != 0) continue;
      repeated.resize(keys.size());
      repeated[order[i - 1]] = 1;
    }
  }
  if (repeated.empty()) return entries;
  RowNumbers kept;
  for (std::uint32_t entry = 0; std::uint32_t& end : ends) {
    for (; entry < end; ++entry) {
      if (repeated[entry] == 0) kept.push_back(entry);
    }
    end = static_cast<std::uint32_t>(kept.size());
  }
  return gather(*entries, kept);
}

ReadColumn::ReadColumn(DataType type) : type_(std::move(type)), storage_(type_.storage()), parts_(type_.fields.size()) {}

void ReadColumn::want(std::span<const std::uint32_t> path) {
  is_whole_ = is_whole_ || path.empty();
  for (std::size_t index = 0; index < parts_.size(); ++index) {
    if (!path.empty() && index != path.front()) continue;
    if (!parts_[index]) parts_[index] = std::make_unique<ReadColumn>(type_.fields[index].type);
    parts_[index]->want(path.empty() ? path : path.subspan(1));
  }
}

void ReadColumn::put_integer(std::size_t row, Int128 value) {
  switch (storage_) {
    case Storage::Bool: return put(row, static_cast<std::uint8_t>(value));
    case Storage::Int32: return put(row, static_cast<std::int32_t>(value));
    case Storage::Int64: return put(row, static_cast<std::int64_t>(value));
    default: return put(row, value);
  }
}

std::size_t ReadColumn::add_element(std::size_t row) {
  if (elements_ == part()->absent_.size()) part()->reserve(elements_ + 1);
  ++lengths_[row];
  return elements_++;
}

void ReadColumn::clear(std::size_t row) {
  absent_[row] = 1;
  if (storage_ == Storage::List) {
    for (; lengths_[row] > 0; --lengths_[row]) part()->clear(--elements_);
    return;
  }
  for (const auto& field : parts_) {
    if (field) field->clear(row);
  }
}

bool ReadColumn::equals(std::size_t row, const ReadColumn& other, std::size_t other_row) const {
  if (!has(row) || !other.has(other_row)) return has(row) == other.has(other_row);
  if (storage_ == Storage::Row) {
    for (std::size_t field = 0; field < parts_.size(); ++field) {
      if (!part(field)->equals(row, *other.part(field), other_row)) return false;
    }
    return true;
  }
  if (storage_ == Storage::List) {
    if (lengths_[row] != other.lengths_[other_row]) return false;
    const std::size_t first = first_element(row);
    const std::size_t other_first = other.first_element(other_row);
    for (std::size_t i = 0; i < lengths_[row]; ++i) {
      if (!part()->equals(first + i, *other.part(), other_first + i)) return false;
    }
    return true;
  }
  return values_ && other.values_ && compare(*values_, row, *other.values_, other_row) == 0;
}

std::size_t ReadColumn::first_element(std::size_t row) const {
  return std::accumulate(lengths_.begin(), lengths_.begin() + static_cast<std::ptrdiff_t>(row), std::size_t{0});
}

void ReadColumn::reserve(std::size_t rows) {
  if (rows <= absent_.size()) return;
  rows = std::max({rows, kLeastRoom, rows_before_, 2 * absent_.size()});
  absent_.resize(rows, 1);
  if (storage_ == Storage::List) {
    lengths_.resize(rows);
  } else if (storage_ == Storage::Row) {
    for (const auto& field : parts_) {
      if (field) field->reserve(rows);
    }
  } else {
    if (!values_) values_.emplace(storage_);
    values_->resize(rows);
    entries_ = with_entries(storage_, [&]<class T>(std::type_identity<T>) -> void* { return values_->edit<T>().data(); });
  }
}

Vector ReadColumn::take_lists(std::size_t rows) {
  std::vector<std::uint32_t> ends = std::exchange(lengths_, {});
  ends.resize(rows);
  std::partial_sum(ends.begin(), ends.end(), ends.begin());
  part()->finish(std::exchange(elements_, 0));
  const VectorPtr elements = type_.id == TypeId::Array ? part()->finished_ : without_repeated_keys(part()->finished_, ends);
  return Vector::lists_of(elements, ends);
}

void ReadColumn::finish(std::size_t rows) {
  if (storage_ == Storage::List && is_whole_) {
    values_ = take_lists(rows);
  } else if (storage_ == Storage::List) {
    lengths_.clear();
    part()->finish(std::exchange(elements_, 0));
  } else if (storage_ == Storage::Row) {
    Vectors fields;
    for (const auto& field : parts_) {
      if (field) field->finish(rows);
      if (is_whole_) fields.push_back(field->finished_);
    }
    if (is_whole_) values_ = Vector::rows_of(std::move(fields), rows);
  } else {
    if (!values_) values_.emplace(storage_);
    values_->resize(rows);
  }
  if (values_) {
    if (rows > 0 && std::memchr(absent_.data(), 1, rows) != nullptr) std::memcpy(values_->edit_nulls().data(), absent_.data(), rows);
    finished_ = share(*std::exchange(values_, std::nullopt));
  }
  absent_.clear();
  rows_before_ = rows;
}

VectorPtr ReadColumn::finished(std::span<const std::uint32_t> path) const {
  return path.empty() ? finished_ : parts_[path.front()]->finished(path.subspan(1));
}

void ReadColumn::forget() {
  finished_.reset();
  for (const auto& field : parts_) {
    if (field) field->forget();
  }
}

ReadColumns::ReadColumns(Fields fields, std::vector<FieldPath> wanted)
    : root_(std::make_unique<ReadColumn>(DataType::row(std::move(fields)))), wanted_(std::move(wanted)) {
  for (const FieldPath& path : wanted_) root_->want(path);
}

void ReadColumns::drop_rows(std::size_t size) {
  for (std::size_t row = std::min(size_ + 1, root_->absent_.size()); row > size; --row) root_->clear(row - 1);
  size_ = size;
}

Vectors ReadColumns::take() {
  root_->finish(std::exchange(size_, 0));
  Vectors columns;
  columns.reserve(wanted_.size());
  for (const FieldPath& path : wanted_) columns.push_back(root_->finished(path));
  root_->forget();
  return columns;
}

}  // namespace weir::rows
