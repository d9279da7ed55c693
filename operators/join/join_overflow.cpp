#include <weir/operators/join_overflow.hpp>

#include <algorithm>
#include <limits>

#include <weir/state/overflow_entries.hpp>
#include <weir/state/overflow_rows.hpp>

namespace weir {
namespace {

std::string position_after(const JoinOverflow::Place& place) { return position_of(place) + '\0'; }

}  // namespace

JoinOverflow::JoinOverflow(OperatorState& state, const std::string& table, const EntryType& type)
    : entries_(state.declare(overflow_name(table), std::make_unique<OverflowEntries>(state, table, type))) {
  if (state.scope().disk != nullptr)
    numbers_ = &state.list<std::uint64_t>(std::string(kOnlyOnDisk) + "numbers of " + table, ChunkKind::Union);
}

bool JoinOverflow::is_used() const { return entries_.has_store(); }

void JoinOverflow::put(const StateKey& key, const AnyEntry& entry) {
  entries_.write(key, entry.position(), entries_.packer().pack(entry, Kept<Nothing>::kForEver));
}

void JoinOverflow::scan(const StateKey& key, const std::pair<Place, Place>& range, const std::function<bool(AnyEntry&)>& visit) {
  if (range.first > range.second) return;
  const std::unique_ptr<AnyEntry> entry = entries_.packer().make_entry();
  entries_.scan(key, {position_of(range.first), position_after(range.second)}, [&](std::string_view, std::string_view value) {
    entries_.packer().unpack(value, *entry);
    if (visit(*entry)) put(key, *entry);
    return true;
  });
}

void JoinOverflow::take(const StateKey& key, const Place& first, std::size_t count, const Take& take) {
  const std::string end = position_after({EventTime::max(), std::numeric_limits<std::uint64_t>::max()});
  entries_.scan(key, {position_of(first), end}, [&](std::string_view position, std::string_view value) {
    const std::unique_ptr<AnyEntry> entry = entries_.packer().make_entry();
    entries_.packer().unpack(value, *entry);
    entries_.write(key, position, {});
    take(*entry);
    return --count > 0;
  });
}

std::uint64_t JoinOverflow::restored_number() const { return numbers_->empty() ? 0 : std::ranges::max(*numbers_); }

void JoinOverflow::store_number(std::uint64_t next) { numbers_->assign(is_used() ? 1 : 0, next); }

void JoinOverflow::take_restored(const Take& take) {
  entries_.take_restored([&](const StateChunk& chunk) {
    entries_.packer().for_each_entry(chunk, [&](const StateKey&, AnyEntry& entry, std::int64_t) { take(entry); });
  });
}

}  // namespace weir
