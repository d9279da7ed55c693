#include <weir/state/write_buffer.hpp>

#include <algorithm>
#include <array>
#include <utility>

#include <weir/base/hash.hpp>
#include <weir/state/change_bytes.hpp>

namespace weir::lsm {

class WriteBuffer::Cursor final : public ChangeCursor {
 public:
  Cursor(Sorted sort_keys, std::vector<SortKey>::const_iterator at) : sort_keys_(std::move(sort_keys)), at_(at) {}

  std::optional<ChangeEntry> next() override {
    constexpr std::ptrdiff_t kAhead = 8;  // the prefetch distance
    if (at_ == sort_keys_->end()) return std::nullopt;
    if (sort_keys_->end() - at_ > kAhead) __builtin_prefetch(at_[kAhead].bytes.data());
    std::string_view bytes = at_++->bytes;
    return take_change(bytes);
  }

 private:
  Sorted sort_keys_;
  std::vector<SortKey>::const_iterator at_;
};

void WriteBuffer::add(const ChangeEntry& entry) {
  constexpr std::uint64_t kLeastBlockBytes = 16 << 10;
  constexpr std::uint64_t kLargestBlockBytes = 1 << 20;
  constexpr std::size_t kOverheadBytes = 2 * sizeof(Slot) + sizeof(SortKey) + SlotIndex::kBytesPerSlot;
  const std::size_t bytes = stored_bytes_of(entry);
  if (blocks_.empty() || blocks_.back().capacity() - blocks_.back().size() < bytes) {
    blocks_.emplace_back().reserve(std::max<std::uint64_t>(bytes, std::clamp(memory_bytes_ / 8, kLeastBlockBytes, kLargestBlockBytes)));
    memory_bytes_ += blocks_.back().capacity();
  }
  std::string& block = blocks_.back();
  const std::size_t at = block.size();
  append_change(block, entry);
  slots_.push_back({std::string_view(block).substr(at)});
  memory_bytes_ += kOverheadBytes;
}

void WriteBuffer::commit() {
  std::array<std::uint64_t, 32> hashes{};  // their index entries are prefetched together
  while (committed_ < slots_.size()) {
    const std::size_t count = std::min(hashes.size(), slots_.size() - committed_);
    for (std::size_t i = 0; i < count; ++i) newest_.prefetch(hashes[i] = hash_bytes(key_of_change(slots_[committed_ + i].bytes)));
    for (std::size_t i = 0; i < count; ++i) {
      const auto slot = static_cast<std::uint32_t>(committed_++);
      std::uint32_t& newest = newest_.noted(hashes[i], slot);
      if (newest != slot) slots_[slot].older = std::exchange(newest, slot);
    }
  }
}

void WriteBuffer::read(std::span<KeyRead> reads) const {
  for (const KeyRead& read : reads) newest_.prefetch(read.hash());
  for (KeyRead& read : reads) {
    std::uint32_t slot = newest_.find(read.hash(), [](std::uint32_t) { return true; });
    for (; slot != SlotIndex::kNone && !read.is_done(); slot = slots_[slot].older) {
      std::string_view bytes = slots_[slot].bytes;
      if (key_of_change(bytes) == read.key()) read.take_older(take_change(bytes));
    }
  }
}

bool WriteBuffer::slows_scans() const {
  constexpr std::uint64_t kSkipsPerFile = 32'768;
  constexpr std::uint64_t kSkipsPerChange = 8;
  return skipped_ > kSkipsPerFile + kSkipsPerChange * slots_.size();
}

bool WriteBuffer::comes_before(const SortKey& one, const SortKey& other) {
  return one.head != other.head ? one.head < other.head : is_key_before(key_of_change(one.bytes), key_of_change(other.bytes));
}

void WriteBuffer::sort_newest() const {
  const auto order = [](const SortKey& one, const SortKey& other) { return comes_before(one, other); };
  std::vector<SortKey> sort_keys;
  sort_keys.reserve(committed_ - sorted_);
  for (std::size_t slot = committed_; slot-- > sorted_;)
    sort_keys.push_back({head_of_key(key_of_change(slots_[slot].bytes)), slots_[slot].bytes});
  std::ranges::stable_sort(sort_keys, order);
  for (; !parts_.empty() && parts_.back()->size() <= 2 * sort_keys.size(); parts_.pop_back()) {
    std::vector<SortKey> both(sort_keys.size() + parts_.back()->size());
    std::ranges::merge(sort_keys, *parts_.back(), both.begin(), order);
    sort_keys = std::move(both);
  }
  parts_.push_back(std::make_shared<const std::vector<SortKey>>(std::move(sort_keys)));
  sorted_ = committed_;
}

void WriteBuffer::add_cursors(const KeyRange& range, std::vector<std::unique_ptr<ChangeCursor>>& cursors) const {
  const std::lock_guard lock(sorting_);
  if (sorted_ < committed_) sort_newest();
  const auto is_before = [](std::string_view key) {
    return [key, head = head_of_key(key)](const SortKey& one) {
      return one.head != head ? one.head < head : is_key_before(key_of_change(one.bytes), key);
    };
  };
  for (auto part = parts_.rbegin(); part != parts_.rend(); ++part) {
    const auto at = std::ranges::partition_point(**part, is_before(range.first));
    if (at != (*part)->end() && (!range.end || is_before(*range.end)(*at))) cursors.push_back(std::make_unique<Cursor>(*part, at));
  }
}

}  // namespace weir::lsm
