#include <weir/tables/kept_rows.hpp>

#include <algorithm>
#include <cstring>

#include <weir/base/hash.hpp>
#include <weir/base/mapped.hpp>
#include <weir/connectors/packed_row.hpp>
#include <weir/state/annotations.hpp>

namespace weir::rows {
namespace {

constexpr std::size_t kNumberBytes = sizeof(KeptHeader::number);
constexpr std::size_t kCopiesBytes = sizeof(std::uint64_t);
constexpr std::size_t kKeptEntryBytes = 80;  // the memory of an entry besides its key and value
constexpr const char* kCorruptKeptRows = "the rows that a CDC source has kept are corrupt";

/// The partitioning hash 0 belongs to the first task at every parallelism.
RowKey key_of_first_task(std::string_view bytes) { return key_in(0, bytes); }

std::uint32_t table_number_in(const RowTable& entries, Slot slot) {
  return stored_as<std::uint32_t>(entries.key(slot).bytes.substr(0, kNumberBytes), kCorruptKeptRows);
}

void store_copies(RowTable& entries, Slot slot, std::uint64_t copies) { std::memcpy(entries.edit(slot).data(), &copies, kCopiesBytes); }

std::size_t bytes_of_entry(const RowTable& entries, Slot slot) {
  return kKeptEntryBytes + entries.key(slot).bytes.size() + entries.value(slot).size();
}

}  // namespace

databases::RowKeeping row_keeping_of(const TableOptions& options) {
  using enum databases::RowKeeping;
  if (options.enabled("scan.read-changelog-as-append-only.enabled")) return Never;
  return options.is("scan.unlogged-changes", "auto") ? IfSmall : options.is("scan.unlogged-changes", "follow") ? Always : Never;
}

std::optional<std::uint32_t> KeptLayout::find(const std::string& id) const {
  const auto found = std::ranges::find(columns, id, &KeptColumn::id);
  return found == columns.end() ? std::nullopt : std::optional(static_cast<std::uint32_t>(found - columns.begin()));
}

void KeptTable::reshape(const KeptLayout& layout) {
  const KeptLayout& old = header().layout;
  if (old.key == layout.key && std::ranges::equal(old.columns, layout.columns, {}, &KeptColumn::id, &KeptColumn::id)) {
    headers_[index_].layout = layout;
    return;
  }
  const auto sources = mapped(layout.columns, [&](const KeptColumn& column) { return old.find(column.id); });
  const std::optional<EventTime> removed = header().removed;
  std::vector<std::string> rows;
  retract(SIZE_MAX, [&](std::string_view row) {
    const std::vector<databases::PackedValue> values = databases::unpack(row);
    std::string& reshaped = rows.emplace_back();
    for (const auto& source : sources) databases::pack(reshaped, source ? values.at(*source) : databases::PackedValue());
  });
  headers_[index_].layout = layout;
  headers_[index_].removed = removed;
  for (const std::string& row : rows) add(key_of(row), row);
}

std::string KeptTable::apply(std::string_view before, std::string_view after) {
  if (after.empty()) return remove(key_of(before));
  const std::string key = key_of(after);
  if (before.empty()) return add(key, after);
  const std::string old_key = key_of(before);
  if (old_key == key && !header().layout.key.empty()) return add(key, after);
  std::string removed = remove(old_key);
  add(key, after);
  return removed;
}

std::vector<std::string> KeptTable::find(const KeptIndex& index, const std::string& key, std::size_t most) {
  const auto [entry, is_new] = indexes_.try_emplace(index.name, BuiltIndex{index});
  auto& slots = entry->second.slots;
  for (Slot slot = 0; is_new && slot < entries_.slots(); ++slot) {
    if (const std::string found = owns(slot) ? index.key_of(row_in(slot)) : ""; !found.empty()) slots.emplace(hash_bytes(found), slot);
  }
  const std::uint64_t hash = hash_bytes(key);
  std::vector<std::string> rows;
  for (auto next = slots.lower_bound({hash, 0}); next != slots.end() && next->first == hash && rows.size() < most; ++next) {
    const std::string_view row = row_in(next->second);
    if (index.key_of(row) == key) rows.insert(rows.end(), copies_in(next->second), std::string(row));
  }
  return rows;
}

void KeptTable::remove_all(EventTime time) {
  headers_[index_].may_differ = false;
  if (bytes_ > 0) headers_[index_].removed = time;
}

void KeptTable::retract(std::size_t most, const Visitor& visit) {
  indexes_.clear();
  for (std::size_t rows = 0; bytes_ > 0 && rows < most; ++next_retracted_) {
    const Slot slot = next_retracted_;
    if (!owns(slot)) continue;
    for (std::uint64_t copies = copies_in(slot); copies > 0; --copies, ++rows) visit(row_in(slot));
    note_removed(slot);
    entries_.erase(slot);
  }
  if (bytes_ > 0) return;
  next_retracted_ = 0;
  headers_[index_].removed.reset();
}

bool KeptTable::owns(Slot slot) const { return entries_.is_live(slot) && table_number_in(entries_, slot) == header().number; }

std::string KeptTable::key_of(std::string_view row) const {
  std::string key(reinterpret_cast<const char*>(&header().number), kNumberBytes);
  if (header().layout.key.empty()) return key.append(row);
  for (std::uint32_t position = 0; const std::uint32_t wanted : header().layout.key) {
    for (; position < wanted; ++position) databases::take_value(row);
    databases::pack(key, databases::take_value(row));
    ++position;
  }
  return key;
}

std::string_view KeptTable::row_in(Slot slot) const {
  return header().layout.key.empty() ? entries_.key(slot).bytes.substr(kNumberBytes) : entries_.value(slot).substr(kCopiesBytes);
}

std::uint64_t KeptTable::copies_in(Slot slot) const {
  return stored_as<std::uint64_t>(entries_.value(slot).substr(0, kCopiesBytes), kCorruptKeptRows);
}

/// Returns the row that had the key.
std::string KeptTable::add(const std::string& key, std::string_view row) {
  const bool has_key = !header().layout.key.empty();
  const std::size_t value_bytes = kCopiesBytes + (has_key ? row.size() : 0);
  const auto [slot, is_new] = entries_.find_or_add(key_of_first_task(key), value_bytes);
  std::string replaced(has_key && !is_new ? row_in(slot) : "");
  if (!is_new) note_removed(slot);
  if (has_key) row.copy(entries_.resize(slot, value_bytes).data() + kCopiesBytes, row.size());
  store_copies(entries_, slot, has_key ? 1 : copies_in(slot) + 1);
  note_added(slot);
  return replaced;
}

std::string KeptTable::remove(const std::string& key) {
  const Slot slot = entries_.find(key_of_first_task(key));
  if (slot == kNoSlot) return {};
  std::string removed(row_in(slot));
  if (const std::uint64_t copies = copies_in(slot); copies > 1) {
    store_copies(entries_, slot, copies - 1);
  } else {
    note_removed(slot);
    entries_.erase(slot);
  }
  return removed;
}

void KeptTable::note_added(Slot slot) {
  bytes_ += bytes_of_entry(entries_, slot);
  for (auto& [name, built] : indexes_) {
    if (const std::string key = built.index.key_of(row_in(slot)); !key.empty()) built.slots.emplace(hash_bytes(key), slot);
  }
}

void KeptTable::note_removed(Slot slot) {
  bytes_ -= bytes_of_entry(entries_, slot);
  for (auto& [name, built] : indexes_) built.slots.erase({hash_bytes(built.index.key_of(row_in(slot))), slot});
}

KeptRows::KeptRows(OperatorState& state, std::set<std::string> unlimited_scans)
    : entries_(RowTable::declare(state, annotation_name("kept rows"), {})),
      headers_(state.list<KeptHeader>(annotation_name("kept tables"), ChunkKind::Union)),
      unlimited_scans_(std::move(unlimited_scans)) {
  if (state.scope().task != 0) headers_.clear();
}

/// An entry has no table if an earlier release has continued a chain of incremental checkpoints.
void KeptRows::start() {
  std::map<std::uint32_t, KeptTable*> by_number;
  tables_.clear();
  for (std::size_t index = 0; index < headers_.size(); ++index) {
    const KeptHeader& header = headers_[index];
    by_number[header.number] = &tables_.try_emplace({header.scan, header.table}, entries_, headers_, index).first->second;
    last_number_ = std::max(last_number_, header.number);
  }
  for (Slot slot = 0; slot < entries_.slots(); ++slot) {
    if (!entries_.is_live(slot)) continue;
    if (const auto table = by_number.find(table_number_in(entries_, slot)); table != by_number.end()) table->second->note_added(slot);
    else entries_.erase(slot);
  }
}

KeptTable* KeptRows::find(const databases::KeptTableName& name) {
  const auto found = tables_.find(name);
  return found == tables_.end() ? nullptr : &found->second;
}

KeptTable& KeptRows::open(const databases::KeptTableName& name, const KeptLayout& layout) {
  const auto [entry, is_new] = tables_.try_emplace(name, entries_, headers_, headers_.size());
  if (is_new) headers_.push_back({++last_number_, name.scan, name.table});
  WEIR_CHECK(!entry->second.header().removed, "a table gets rows before its old ones are retracted:", name.table);
  entry->second.reshape(layout);
  return entry->second;
}

void KeptRows::forget_if(const std::function<bool(const KeptHeader&)>& condition) {
  for (std::size_t index = headers_.size(); index-- > 0;) {
    if (!condition(headers_[index])) continue;
    const databases::KeptTableName name{headers_[index].scan, headers_[index].table};
    tables_.at(name).retract(SIZE_MAX, [](std::string_view /*row*/) {});
    tables_.at({headers_.back().scan, headers_.back().table}).index_ = index;
    std::swap(headers_[index], headers_.back());
    headers_.pop_back();
    tables_.erase(name);
  }
}

KeptTable* KeptRows::retracting() {
  const auto found = std::ranges::find_if(headers_, [](const KeptHeader& header) { return header.removed.has_value(); });
  return found == headers_.end() ? nullptr : find({found->scan, found->table});
}

void KeptRows::report_overflow(databases::KeepingOverflow& overflow) const {
  std::size_t bytes = 0;
  const std::pair<const databases::KeptTableName, KeptTable>* largest = nullptr;
  for (const auto& table : tables_) {
    if (unlimited_scans_.contains(table.first.scan) || table.second.header().removed) continue;
    bytes += table.second.bytes_;
    if (largest == nullptr || table.second.bytes_ > largest->second.bytes_) largest = &table;
  }
  if (bytes > databases::kKeptRowsBytes) overflow.report(largest->first);
}

std::size_t KeptRows::tables_that_may_differ() const {
  return static_cast<std::size_t>(std::ranges::count_if(headers_, &KeptHeader::may_differ));
}

}  // namespace weir::rows
