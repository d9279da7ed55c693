#include <weir/state/chunk_lease.hpp>

#include <algorithm>

#include <weir/base/bytes.hpp>
#include <weir/base/mapped_bytes.hpp>
#include <weir/base/whole_transfer.hpp>
#include <weir/state/big_endian.hpp>
#include <weir/state/sealed_value.hpp>
#include <weir/state/store_layout.hpp>

namespace weir {

Result<ChunkLease::Content> ChunkLease::read(std::string& buffer) const {
  std::string_view value = copy_;
  Sealed sealed;
  if (range_) {
    if (buffer.size() < range_->bytes) buffer.resize(range_->bytes);
    value = {buffer.data(), range_->bytes};
    sealed.readable = read_whole(*range_->file, {buffer.data(), value.size()}, range_->offset);
  }
  if (const auto valid = confirm(); !valid) return valid.error();
  if (value.size() < sizeof sealed.expected) return Error{description_ + " is damaged: it has no checksum"};
  sealed.expected = take_big_endian<std::uint64_t>(value);
  sealed.found = checksum(key_, as_span(value));
  if (!sealed.intact()) return Error{description_ + " is damaged: " + mismatch(sealed)};
  if (!range_) return Content{value, sealed.found};
  return Content{value, sealed.found, FileRange{range_->file, range_->offset + sizeof sealed.expected, value.size()}};
}

Result<void> ChunkLease::confirm() const {
  if (is_revoked_) return Error{description_ + " was deleted or replaced while it was being read"};
  return {};
}

ChunkLeases::~ChunkLeases() {
  while (!granted_.empty()) revoke(granted_.begin()->first);
}

Result<ChunkLeasePtr> ChunkLeases::grant(const LmdbEnvironment& environment, const ChunkId& id, const std::string& description) {
  if (granted_.size() > 2 * size_after_cleanup_) {
    std::erase_if(granted_, [](const auto& entry) { return entry.second.expired(); });
    size_after_cleanup_ = granted_.size();
  }
  if (ChunkLeasePtr existing = granted_[id].lock()) return existing;
  if (!file_ || !file_->valid()) file_ = std::make_shared<Descriptor>(environment.duplicate_file());
  return environment.read([&](const LmdbTransaction& transaction) -> Result<ChunkLeasePtr> {
    const auto lease = std::make_shared<ChunkLease>();
    lease->key_ = key_of(id);
    lease->description_ = description;
    const auto found = transaction.at_or_after(lease->key_);
    if (!found) return found.error();
    if (!found->has_value() || (*found)->key != lease->key_) return Error{description + " is missing"};
    const std::span<const std::byte> value = (*found)->value;
    if (const auto offset = transaction.stable_offset_of(**found); offset && file_->valid()) {
      lease->range_ = FileRange{file_, *offset, value.size()};
      granted_[id] = lease;
    } else if (load_mapped_bytes(value.data(), value.size())) {
      lease->copy_ = as_text(value);
    } else {
      return Error{description + " is damaged: " + mismatch({.content = {}, .readable = false})};
    }
    return ChunkLeasePtr(lease);
  });
}

void ChunkLeases::revoke(const ChunkId& id) {
  const auto entry = granted_.extract(id);
  if (const auto lease = entry ? entry.mapped().lock() : nullptr) lease->is_revoked_ = true;
}

bool ChunkLeases::empty() const {
  return std::ranges::all_of(granted_, [](const auto& entry) { return entry.second.expired(); });
}

}  // namespace weir
