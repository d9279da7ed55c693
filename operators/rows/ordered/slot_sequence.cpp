#include <weir/rows/slot_sequence.hpp>

#include <iterator>
#include <utility>

namespace weir::rows {

Slot SlotSequence::at_in_parts(std::size_t position) const {
  const SlotSequence* part = parts_.data();
  for (; position >= part->size_; ++part) position -= part->size_;
  return part->at(position);
}

void SlotSequence::copy(std::size_t first, std::size_t end, std::vector<Slot>& out) const {
  if (first >= end) return;
  if (parts_.empty()) {
    out.insert(out.end(), slots_.data() + first, slots_.data() + end);
    return;
  }
  for (const SlotSequence& part : parts_) {
    part.copy(first, std::min(end, part.size_), out);
    if (end <= part.size_) return;
    first -= std::min(first, part.size_);
    end -= part.size_;
  }
}

void SlotSequence::insert(std::size_t position, Slot slot) {
  insert_below(position, slot);
  if (!is_overfull()) return;
  SlotSequence root;
  root.size_ = size_;
  root.parts_.push_back(std::move(*this));
  root.split_part(0);
  *this = std::move(root);
}

void SlotSequence::insert_below(std::size_t position, Slot slot) {
  ++size_;
  if (parts_.empty()) {
    constexpr std::size_t kFirstSlots = 4;  // the allocator's minimum size
    if (slots_.empty()) slots_.reserve(kFirstSlots);
    slots_.insert(slots_.begin() + static_cast<std::ptrdiff_t>(position), slot);
    return;
  }
  std::size_t index = 0;
  for (; position > parts_[index].size_; ++index) position -= parts_[index].size_;
  parts_[index].insert_below(position, slot);
  if (parts_[index].is_overfull()) split_part(index);
}

void SlotSequence::split_part(std::size_t index) {
  const auto move_later_half = [](auto& from, auto& to) {
    const auto middle = from.begin() + static_cast<std::ptrdiff_t>(from.size() / 2);
    to.assign(std::make_move_iterator(middle), std::make_move_iterator(from.end()));
    from.erase(middle, from.end());
    from.shrink_to_fit();
  };
  SlotSequence& earlier = parts_[index];
  SlotSequence later;
  move_later_half(earlier.slots_, later.slots_);
  move_later_half(earlier.parts_, later.parts_);
  later.size_ = later.slots_.size();
  for (const SlotSequence& part : later.parts_) later.size_ += part.size_;
  earlier.size_ -= later.size_;
  parts_.insert(parts_.begin() + static_cast<std::ptrdiff_t>(index + 1), std::move(later));
}

Slot SlotSequence::erase(std::size_t position) {
  --size_;
  if (parts_.empty()) {
    const Slot slot = slots_[position];
    slots_.erase(slots_.begin() + static_cast<std::ptrdiff_t>(position));
    return slot;
  }
  auto part = parts_.begin();
  for (; position >= part->size_; ++part) position -= part->size_;
  const Slot slot = part->erase(position);
  if (part->empty()) parts_.erase(part);
  return slot;
}

}  // namespace weir::rows
