#include <weir/state/large_tables.hpp>

#include <algorithm>

#include <weir/base/operator_warning.hpp>
#include <weir/base/text.hpp>
#include <weir/state/overflow_table.hpp>
#include <weir/state/stored_time_to_live.hpp>

namespace weir {

void LargeTables::note_copies(const StateChunk& chunk) {
  if (!on_disk_.empty()) return;  // the chunk belongs to a later restore round
  for (StoreCopy& copy : copies_in(chunk)) copies_.push_back(std::move(copy));
}

std::unique_ptr<PagedTable> LargeTables::add(const std::string& name, std::unique_ptr<HotTable> table) {
  auto paged = std::make_unique<PagedTable>(name, std::move(table), scope_);
  manage(name, *paged);
  return paged;
}

std::unique_ptr<OverflowTable> LargeTables::add_overflow(const std::string& name, const std::string& form) {
  const auto declared = in_memory_.find(StoredTimeToLive::name_for(name));
  const auto* life = declared == in_memory_.end() ? nullptr : dynamic_cast<const StoredTimeToLive*>(declared->second);
  auto overflow = std::make_unique<OverflowTable>(name, scope_, life, form);
  manage(name, *overflow);
  return overflow;
}

void LargeTables::manage(const std::string& name, DiskTable& table) {
  if (table.open_copy(copies_)) recovered_.push_back(name);
  on_disk_[name] = &table;
}

void LargeTables::watch(const std::string& name, const Table& table) {
  if (!on_disk_.contains(name)) in_memory_[name] = &table;
}

void LargeTables::end_first_round() {
  copies_.clear();
  for (const auto& [name, table] : on_disk_) table->end_first_round();
}

void LargeTables::end_round() {
  for (const auto& [name, table] : on_disk_) table->end_round();
}

void LargeTables::set_terms(const SnapshotTerms& terms) {
  for (const auto& [name, table] : on_disk_) table->set_terms(terms);
}

Relief LargeTables::relieve() {
  constexpr std::uint32_t kStepsPerCount = 64;
  if (steps_++ % kStepsPerCount == 0) count_fixed();
  Relief most = Relief::None;
  for (const auto& [name, table] : on_disk_) most = std::max(most, table->relieve());
  return most;
}

void LargeTables::count_fixed() {
  constexpr std::uint64_t kWorthAWarningBytes = 64 << 20;
  const std::uint64_t limit = scope_.disk->memory.limit_bytes();
  std::uint64_t all = 0;
  for (const auto& [name, table] : in_memory_) {
    const std::uint64_t bytes = table->memory_bytes();
    all += bytes;
    if (bytes < std::max(limit / 2, kWorthAWarningBytes) || std::exchange(has_warned_, true)) continue;
    warn(scope_.operator_name, "state '" + name + "' is of a kind that stays in memory, and takes " + bytes_text(bytes) + " of the " +
                                   bytes_text(limit) + " of state memory");
  }
  fixed_.hold(all);
}

bool LargeTables::is_flushing() const {
  return std::ranges::any_of(on_disk_, [](const auto& named) { return named.second->is_flushing(); });
}

std::string LargeTables::why_full() const {
  if (std::ranges::none_of(on_disk_, [](const auto& named) { return named.second->store() != nullptr; })) return {};
  return scope_.disk->stores->why_full();
}

bool LargeTables::is_stalled() const {
  return std::ranges::any_of(on_disk_, [](const auto& named) {
    const KeyValueStore* const store = named.second->store();
    return store != nullptr && store->is_stalled();
  });
}

std::uint64_t LargeTables::disk_bytes() const {
  std::uint64_t bytes = 0;
  for (const auto& [name, table] : on_disk_) bytes += table->store() != nullptr ? table->store()->bytes() : 0;
  return bytes;
}

}  // namespace weir
