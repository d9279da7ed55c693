#include <weir/rows/disk_intervals.hpp>

#include <weir/state/big_endian.hpp>

namespace weir::rows {
namespace {

__extension__ using OrderedEnd = unsigned __int128;
constexpr std::uint8_t kEndBits = 128;

OrderedEnd ordered_end(Int128 end) { return static_cast<OrderedEnd>(end) ^ (OrderedEnd{1} << (kEndBits - 1U)); }

std::string bytes_of_end(OrderedEnd end) {
  std::string bytes;
  append_big_endian(bytes, static_cast<std::uint64_t>(end >> 64U));
  append_big_endian(bytes, static_cast<std::uint64_t>(end));
  return bytes;
}

OrderedEnd greatest_length(std::uint8_t length_class) {
  return length_class == kEndBits ? ~OrderedEnd{0} : (OrderedEnd{1} << length_class) - 1;
}

std::string interval_key(const DiskIntervals::Set& set, std::uint8_t length_class, OrderedEnd low) {
  std::string key;
  append_big_endian(key, set.number);
  return key + static_cast<char>(length_class) + bytes_of_end(low);
}

}  // namespace

void DiskIntervals::add(Set& set, const JoinInterval& interval, std::string_view value) {
  constexpr std::uint8_t kBitsPerClass = 4;  // starting a scan costs about as much as skipping 16 intervals
  const OrderedEnd length = ordered_end(std::max(interval.low, interval.high)) - ordered_end(interval.low);
  std::uint8_t length_class = 0;
  while (length > greatest_length(length_class)) length_class += kBitsPerClass;
  set.classes.insert(length_class);
  std::string key = interval_key(set, length_class, ordered_end(interval.low));
  append_big_endian(key, set.added++);
  change(KeyValueStore::Change::Put, key, bytes_of_end(ordered_end(interval.high)).append(value));
}

void DiskIntervals::change(KeyValueStore::Change kind, std::string_view key, std::string_view value) {
  constexpr std::size_t kMostUncommitted = 64 << 10;  // bytes; the store checks the size of its write buffer only at a commit
  store_->change(kind, key, value);
  uncommitted_bytes_ += key.size() + value.size();
  if (uncommitted_bytes_ < kMostUncommitted) return;
  store_->commit();
  uncommitted_bytes_ = 0;
}

void DiskIntervals::search(const Set& set, const JoinInterval& range, const std::function<Verdict(std::string_view)>& visit) {
  if (std::exchange(uncommitted_bytes_, 0) > 0) store_->commit();
  const OrderedEnd low = ordered_end(range.low);
  const std::string least_high = bytes_of_end(low);
  for (const std::uint8_t length_class : set.classes) {
    const OrderedEnd first = low - std::min(low, greatest_length(length_class));
    if (first > ordered_end(range.high)) continue;
    const auto scan =
        store_->scan(interval_key(set, length_class, first), interval_key(set, length_class, ordered_end(range.high)) + '\xff');
    while (const std::optional<StoreScan::Entry> entry = scan->next()) {
      const Verdict verdict = entry->value < least_high ? Verdict::Keep : visit(entry->value.substr(least_high.size()));
      if (verdict == Verdict::Stop) return;
      if (verdict == Verdict::Erase) change(KeyValueStore::Change::Erase, entry->key, {});
    }
  }
}

}  // namespace weir::rows
