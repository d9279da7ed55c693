// A queue of which there are very many, mostly empty: one at either end of each channel, and between 256 and 256 tasks there are 65,536
// channels. A std::deque takes half a kilobyte before anything is in it; this one takes nothing.
#pragma once

#include <cstddef>
#include <utility>
#include <vector>

namespace weir {

template <class T>
class Fifo {
 public:
  using Iterator = typename std::vector<T>::iterator;
  using ConstIterator = typename std::vector<T>::const_iterator;

  bool empty() const { return first_ == items_.size(); }
  std::size_t size() const { return items_.size() - first_; }
  T& front() { return items_[first_]; }
  const T& front() const { return items_[first_]; }
  T& back() { return items_.back(); }
  const T& back() const { return items_.back(); }
  Iterator begin() { return items_.begin() + static_cast<std::ptrdiff_t>(first_); }
  Iterator end() { return items_.end(); }
  ConstIterator begin() const { return items_.begin() + static_cast<std::ptrdiff_t>(first_); }
  ConstIterator end() const { return items_.end(); }

  void push_back(T item) { items_.push_back(std::move(item)); }
  void push_front(T item) {
    if (first_ > 0) items_[--first_] = std::move(item);
    else items_.insert(items_.begin(), std::move(item));
  }
  void pop_back() {
    items_.pop_back();
    if (empty()) clear();
  }
  void pop_front() {
    items_[first_++] = T{};
    if (empty()) clear();
    else if (first_ * 2 >= items_.size()) drop_gone();
  }
  void erase(Iterator item) {
    items_.erase(item);
    if (empty()) clear();
  }

 private:
  void clear() {
    items_.clear();
    first_ = 0;
  }
  /// Moves no more items than were taken since the last time.
  void drop_gone() {
    items_.erase(items_.begin(), begin());
    first_ = 0;
  }

  std::vector<T> items_;
  std::size_t first_ = 0;  // what is before it is gone
};

}  // namespace weir
