#include <weir/state/key_rows.hpp>

#include <weir/base/page_allocator.hpp>
#include <weir/base/result.hpp>

namespace weir {
namespace {

constexpr std::size_t kMarks = 8;  // have their places side by side, the first ones behind the key

struct alignas(64) Line {
  std::byte bytes[64];
};

std::size_t rounded(std::size_t bytes, std::size_t alignment) { return (bytes + alignment - 1) / alignment * alignment; }

std::size_t lines_of(std::size_t slab, std::size_t row_bytes) {
  return rounded(SlabSizes::size_of(slab) * row_bytes, sizeof(Line)) / sizeof(Line);
}

/// Gives the address that slot 0 would have in it.
std::uintptr_t make_slab(std::size_t slab, std::size_t row_bytes) {
  Line* const memory = PageAllocator<Line>().allocate(lines_of(slab, row_bytes));
  return reinterpret_cast<std::uintptr_t>(memory) - SlabSizes::capacity_of(slab) * row_bytes;
}

void free_slab(std::uintptr_t address, std::size_t slab, std::size_t row_bytes) {
  const std::uintptr_t memory = address + SlabSizes::capacity_of(slab) * row_bytes;
  PageAllocator<Line>().deallocate(reinterpret_cast<Line*>(memory), lines_of(slab, row_bytes));
}

}  // namespace

KeyBytes::KeyBytes(std::string_view bytes) {
  if (bytes.size() <= kInside) {
    std::copy(bytes.begin(), bytes.end(), inside_);
    size_ = static_cast<std::uint8_t>(bytes.size());
  } else {
    char* const copy = new char[bytes.size()];
    std::copy(bytes.begin(), bytes.end(), copy);
    put_outside({copy, bytes.size()});
  }
}

KeyBytes::KeyBytes(KeyBytes&& other) noexcept : size_(other.size_) {
  std::memcpy(inside_, other.inside_, sizeof inside_);
  other.put_outside({});
}

KeyRows::~KeyRows() {
  for (std::uint32_t slot = 0; slot < slots_; ++slot) {
    for (const Declared& declared : parts_) {
      if (row(slot).has(declared.place)) declared.type.destroy(at(slot) + declared.place.part);
    }
    std::destroy_at(&head(slot));
  }
  for (std::size_t slab = 0; slab < slab_count_; ++slab) free_slab(slabs_[slab], slab, row_bytes_);
}

KeyRows::Place KeyRows::declare(const PartType& type) {
  const std::size_t in_word = parts_.size() % kMarks;
  std::size_t mark = 0;
  if (in_word == 0) {
    mark = rounded(end_, kMarks);
    end_ = mark + kMarks;
  } else {
    mark = parts_.back().place.mark + 1;
  }
  const std::size_t value = rounded(end_, type.alignment);
  end_ = value + type.bytes;
  alignment_ = std::max(alignment_, type.alignment);
  widen(rounded(end_, alignment_));
  const Place place{static_cast<std::uint32_t>(mark), static_cast<std::uint32_t>(value)};
  parts_.push_back({place, type});
  for (std::uint32_t slot = 0; slot < slots_; ++slot) row(slot).mark(place) = 0;
  return place;
}

/// Moves the rows there are, with the parts declared so far.
void KeyRows::widen(std::size_t row_bytes) {
  for (std::size_t slab = 0; slab < slab_count_; ++slab) {
    const std::uintptr_t wider = make_slab(slab, row_bytes);
    const std::size_t end = std::min<std::size_t>(slots_, SlabSizes::capacity_of(slab + 1));
    for (std::size_t slot = SlabSizes::capacity_of(slab); slot < end; ++slot) {
      auto* const from = reinterpret_cast<std::byte*>(slabs_[slab] + slot * row_bytes_);
      auto* const to = reinterpret_cast<std::byte*>(wider + slot * row_bytes);
      auto* const head = reinterpret_cast<Head*>(from);
      std::construct_at(reinterpret_cast<Head*>(to), std::move(*head));
      std::destroy_at(head);
      for (const auto& [place, type] : parts_) {
        to[place.mark] = from[place.mark];
        if (Row(from).has(place)) type.move(from + place.part, to + place.part);
      }
    }
    free_slab(std::exchange(slabs_[slab], wider), slab, row_bytes_);
  }
  row_bytes_ = row_bytes;
  if (slot_ != kNone) current_ = Row(at(slot_));
}

std::uint32_t KeyRows::add(std::uint64_t group, std::string_view bytes) {
  std::uint32_t slot = slots_;
  if (free_.empty()) {
    if (slot == SlabSizes::capacity_of(slab_count_)) {
      WEIR_CHECK(slab_count_ < SlabSizes::kMost, "there are too many keys:", slots_);
      slabs_[slab_count_] = make_slab(slab_count_, row_bytes_);
      ++slab_count_;
    }
    ++slots_;
    for (const Declared& declared : parts_) row(slot).mark(declared.place) = 0;
  } else {
    slot = free_.back();
    free_.pop_back();
  }
  std::construct_at(&head(slot), Head{group, KeyBytes(bytes)});
  index_.insert(group, slot);
  return slot;
}

void KeyRows::part_gone(std::uint32_t slot) {
  const Row gone = row(slot);
  if (std::any_of(parts_.begin(), parts_.end(), [&](const Declared& declared) { return gone.has(declared.place); })) return;
  Head& head = this->head(slot);
  if (slot == slot_) {
    bytes_ = head.key.view();
    slot_ = kNone;
    current_ = {};
  }
  index_.erase(head.group, slot);
  std::destroy_at(&head);
  std::construct_at(&head);
  free_.push_back(slot);
}

std::size_t KeyRows::bytes_per_part(std::uint32_t slot) const {
  return (row_bytes_ + SlotIndex::kBytesPerSlot + head(slot).key.outside_bytes()) / parts_.size();
}

std::size_t KeyRows::memory_bytes(Place place) const {
  const auto declared = std::find_if(parts_.begin(), parts_.end(), [&](const Declared& other) { return other.place.part == place.part; });
  const std::size_t own = slots_ * (declared->type.bytes + sizeof(Mark));
  if (declared != parts_.begin()) return own;
  return own + slots_ * sizeof(Head) + index_.memory_bytes() + free_.capacity() * sizeof(std::uint32_t);
}

void KeyRows::fail_without_key() {
  throw Failure("keyed state was used where there is no key; use it in process() and on_timer(), not in open()");
}

const std::vector<std::uint32_t>& KeyRows::slots_of(std::uint64_t group) {
  index_.find_all(group, [&](std::uint32_t slot) { return head(slot).group == group; }, found_);
  return found_;
}

}  // namespace weir
