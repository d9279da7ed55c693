#include <weir/rows/bags.hpp>

#include <algorithm>
#include <bit>
#include <cstring>

#include <weir/base/hash.hpp>
#include <weir/base/result.hpp>
#include <weir/rows/hosted_accumulators.hpp>
#include <weir/rows/packed_rows.hpp>

namespace weir::rows {
namespace {

constexpr std::size_t kChangeBytes = 6;       // the typical overhead of a change besides its value
constexpr std::size_t kSmallBagBytes = 1024;  // below this, a journal entry in a checkpoint costs as much as rewriting the bags
constexpr std::size_t kSpareEntries = 16;     // so few removed values are not worth a compaction
constexpr std::size_t kUnindexedEntries = 8;  // so few are searched linearly, since the smallest index takes 128 bytes

void write_change(std::uint32_t lane, std::string_view value, std::int64_t count, std::string& out) {
  pack_integer(lane, out);
  pack_integer(count, out);
  pack_integer(value.size(), out);
  out += value;
}

template <class Part>
std::uint64_t part_of_word(std::string_view bytes, std::size_t at) {
  Part part = 0;
  std::memcpy(&part, bytes.data() + at, sizeof part);
  return std::uint64_t{part} << (8 * at);
}

std::unique_ptr<Bag> make_bag(BagKind kind) {
  switch (kind) {
    case BagKind::Marked: return std::make_unique<MarkedValues>();
    case BagKind::Counted: return std::make_unique<CountedValues>();
    case BagKind::Sorted: return std::make_unique<SortedValues>();
    case BagKind::Appended: return std::make_unique<AppendedValues>();
    case BagKind::Queued: return std::make_unique<QueuedValues>();
    case BagKind::Hosted: return std::make_unique<HostedBag>();
    default: return std::make_unique<OneValue>();
  }
}

}  // namespace

static_assert(std::endian::native == std::endian::little, "the bytes of a short value are read from its word");

HashedValue::HashedValue(std::string_view value) : bytes(value) {
  if (value.size() > sizeof word) {
    hash = hash_bytes(value);
    return;
  }
  // Loads two possibly overlapping parts, which is faster than a loop or a variable-length memcpy.
  const std::size_t size = value.size();
  if (size >= 4) word = part_of_word<std::uint32_t>(value, 0) | part_of_word<std::uint32_t>(value, size - 4);
  else if (size >= 2) word = part_of_word<std::uint16_t>(value, 0) | part_of_word<std::uint16_t>(value, size - 2);
  else if (size == 1) word = part_of_word<std::uint8_t>(value, 0);
  hash = hash_integer(word);
}

std::uint64_t& HashedValues::number_of(const HashedValue& value) {
  const std::size_t size = value.bytes.size();
  const bool is_short = size <= sizeof value.word;
  const auto same = [&](std::uint32_t at) {
    const Entry& entry = entries_[at];
    return entry.size == size && (is_short ? entry.word == value.word : value_of(entry) == value.bytes);
  };
  const auto add = [&] {
    entries_.push_back({.word = is_short ? value.word : long_values_.size(), .size = size});
    if (!is_short) long_values_ += value.bytes;
    return static_cast<std::uint32_t>(entries_.size() - 1);
  };
  if (index_.size() == 0) [[unlikely]] {
    for (std::uint32_t at = 0; at < entries_.size(); ++at) {
      if (same(at)) return entries_[at].number;
    }
    if (entries_.size() < kUnindexedEntries) return entries_[add()].number;
    for (std::uint32_t at = 0; at < entries_.size(); ++at) index_.insert(HashedValue(value_of(entries_[at])).hash, at);
  }
  const std::uint32_t at = index_.find_or_add(value.hash, same, add).first;
  return entries_[at].number;
}

void HashedValues::compact() {
  const std::vector<Entry> entries = std::exchange(entries_, {});
  const std::string long_values = std::exchange(long_values_, {});
  index_ = {};
  for (const Entry& entry : entries) {
    if (entry.number == 0) continue;
    const char* bytes = entry.size <= sizeof entry.word ? reinterpret_cast<const char*>(&entry.word) : long_values.data() + entry.word;
    number_of(HashedValue({bytes, entry.size})) = entry.number;
  }
}

void HashedValues::count_bytes(const HashedValue& value, int changes) {
  bytes_ += (value.bytes.size() + kChangeBytes) * static_cast<std::size_t>(changes);
}

std::uint64_t MarkedValues::mark(const HashedValue& value, std::uint64_t bits) {
  std::uint64_t& seen = number_of(value);
  const std::uint64_t fresh = bits & ~seen;
  if (fresh == 0) return 0;
  seen |= fresh;
  count_bytes(value, std::popcount(fresh));
  return fresh;
}

void MarkedValues::change(std::string_view value, std::int64_t /*count*/, std::uint32_t bit) {
  mark(HashedValue(value), std::uint64_t{1} << bit);
}

void MarkedValues::for_each(const Visit& visit) const {
  for_each_number([&](std::string_view value, std::uint64_t bits) {
    for (; bits != 0; bits &= bits - 1) visit(value, 1, static_cast<std::uint32_t>(std::countr_zero(bits)));
  });
}

int CountedValues::count(const HashedValue& value, std::int64_t more) {
  std::uint64_t& number = number_of(value);
  const bool was_there = number != 0;
  number = static_cast<std::uint64_t>(std::max<std::int64_t>(static_cast<std::int64_t>(number) + more, 0));
  const int change = static_cast<int>(number != 0) - static_cast<int>(was_there);
  size_ += static_cast<std::size_t>(change);
  count_bytes(value, change);
  if (entries() > 2 * size_ + kSpareEntries) compact();
  return change;
}

void CountedValues::change(std::string_view value, std::int64_t count, std::uint32_t /*bit*/) { this->count(HashedValue(value), count); }

void CountedValues::for_each(const Visit& visit) const {
  for_each_number([&](std::string_view value, std::uint64_t count) { visit(value, static_cast<std::int64_t>(count), 0); });
}

void SortedValues::change(std::string_view value, std::int64_t count, std::uint32_t /*bit*/) {
  const auto make = [&] {
    bytes_ += value.size() + kChangeBytes;
    return Counted{std::string(value)};
  };
  counts_.edit(value, make, [&](Counted& entry) {
    entry.count += count;
    if (entry.count <= 0) bytes_ -= value.size() + kChangeBytes;
    return entry.count > 0;
  });
}

void SortedValues::for_each(const Visit& visit) const {
  counts_.for_each([&](const Counted& entry) { visit(entry.value, entry.count, 0); });
}

void AppendedValues::change(std::string_view value, std::int64_t /*count*/, std::uint32_t /*bit*/) {
  values_ += value;
  ends_.push_back(values_.size());
}

void AppendedValues::for_each(const Visit& visit) const {
  std::size_t begin = 0;
  for (const std::size_t end : ends_) {
    visit({values_.data() + begin, end - begin}, 1, 0);
    begin = end;
  }
}

std::size_t AppendedValues::bytes() const { return values_.size() + ends_.size() * kChangeBytes; }

void QueuedValues::change(std::string_view value, std::int64_t count, std::uint32_t /*bit*/) {
  if (count > 0) {
    const auto added = by_age_.emplace_hint(by_age_.end(), next_, value);
    by_value_.emplace(added->second, next_++);
    bytes_ += value.size() + kChangeBytes;
    return;
  }
  const auto oldest = by_value_.lower_bound({value, 0});
  if (oldest == by_value_.end() || oldest->first != value) return;
  const std::uint64_t age = oldest->second;
  by_value_.erase(oldest);
  by_age_.erase(age);
  bytes_ -= value.size() + kChangeBytes;
}

void QueuedValues::for_each(const Visit& visit) const {
  for (const auto& [age, value] : by_age_) visit(value, 1, 0);
}

void OneValue::change(std::string_view value, std::int64_t /*count*/, std::uint32_t /*bit*/) {
  value_ = value;
  empty_ = false;
}

void OneValue::for_each(const Visit& visit) const {
  if (!empty_) visit(value_, 1, 0);
}

std::size_t OneValue::bytes() const { return value_.size() + kChangeBytes; }

Bags::Bags(std::span<const BagKind> kinds) {
  bags_.reserve(kinds.size());
  for (const BagKind kind : kinds) bags_.push_back(make_bag(kind));
}

void Bags::clear(const Lane& lane, BagKind kind) {
  bags_[lane.bag] = make_bag(kind);
  note_unjournaled();
}

std::size_t Bags::bytes() const {
  std::size_t bytes = 0;
  for (const auto& bag : bags_) bytes += bag->bytes();
  return bytes;
}

void Bags::write_all(std::span<const Lane> lanes, std::string& out) const {
  for (std::size_t first = 0; first < lanes.size(); ++first) {
    if (lanes[first].bit != 0) continue;  // the lanes of a bag are adjacent, ordered by bit
    const Lane* const of_bag = &lanes[first];
    at(*of_bag).for_each(
        [of_bag, &out](std::string_view value, std::int64_t count, std::uint32_t bit) { write_change(of_bag[bit].id, value, count, out); });
  }
}

void Bags::replay(std::span<const Lane> lanes, std::string_view journal) {
  while (!journal.empty()) {
    const Int128 id = unpack_integer(journal);
    const auto count = static_cast<std::int64_t>(unpack_integer(journal));
    const auto size = static_cast<std::size_t>(unpack_integer(journal));
    if (size > journal.size()) throw Failure("the stored values of an aggregate are truncated");
    const auto lane = std::ranges::find(lanes, id, &Lane::id);
    if (lane != lanes.end()) at(*lane).change(journal.substr(0, size), count, lane->bit);
    journal.remove_prefix(size);
  }
}

void Bags::begin_journal() {
  const std::size_t size = bytes();
  journal_limit_ = size > kSmallBagBytes ? size : 0;
  std::string().swap(journal_);
  changed_ = false;
}

void Bags::append_change(const Lane& lane, std::string_view value, std::int64_t count) {
  write_change(lane.id, value, count, journal_);
  if (journal_.size() <= journal_limit_) return;
  journal_limit_ = 0;
  std::string().swap(journal_);
}

}  // namespace weir::rows
