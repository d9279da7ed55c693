#include <weir/state/overflow_table.hpp>

#include <algorithm>
#include <utility>

#include <weir/base/hash.hpp>
#include <weir/state/overflow_rows.hpp>
#include <weir/state/stored_time_to_live.hpp>

namespace weir {
namespace {

constexpr std::size_t kMostUncommittedBytes = 64 << 10;  // the store checks the size of its write buffer only at a commit

std::uint64_t overflow_form(const KeyOwnership& ownership, const StoredTimeToLive* life, const std::string& of_values) {
  std::uint64_t form = hash_bytes(of_values + (life != nullptr ? life->form() : ""));
  for (const std::uint64_t number :
       std::initializer_list<std::uint64_t>{OverflowTable::kCutKeyBytes, ownership.range.first, ownership.range.end, ownership.groups}) {
    form = hash_join(form, number);
  }
  return form;
}

/// Returns the least key after all stored keys that start with `prefix`.
std::string end_of_prefix(std::string_view prefix) {
  std::string end(prefix.substr(0, OverflowTable::kCutKeyBytes));
  while (!end.empty() && end.back() == '\xff') end.pop_back();
  if (end.empty()) end.assign(OverflowTable::kCutKeyBytes + 1, '\xff');
  else end.back() = static_cast<char>(static_cast<unsigned char>(end.back()) + 1);
  return end;
}

/// Returns the rows in the page of a cut key, in key order.
std::vector<std::pair<std::string, std::string_view>> rows_with_long_keys(const StoreScan::Entry& entry) {
  std::vector<std::pair<std::string, std::string_view>> rows;
  for (std::string_view page = entry.value; !page.empty();) {
    const PageRecord record = take_record(page);
    if (record.value) rows.emplace_back(std::string(entry.key).append(record.key), *record.value);
  }
  std::ranges::sort(rows);
  return rows;
}

std::string value_in_page(std::string_view page, std::string_view key) {
  while (!page.empty()) {
    if (const PageRecord record = take_record(page); record.key == key) return std::string(record.value.value_or(""));
  }
  return {};
}

}  // namespace

std::unique_ptr<StoreScan> OverflowTable::Rows::scan_rows(const std::string& first) { return stored->scan(first, end_of_prefix({})); }

void OverflowTable::Rows::add_rows(const StoreScan::Entry& entry, Columns& rows) const {
  if (entry.key.size() < kCutKeyBytes) return OverflowRows::append(rows, entry.key, entry.value);
  for (const auto& [key, value] : rows_with_long_keys(entry)) OverflowRows::append(rows, key, value);
}

OverflowTable::OverflowTable(std::string name, const StateScope& scope, const StoredTimeToLive* life, const std::string& form)
    : disk_(*scope.disk),
      ownership_(scope.ownership),
      codec_(name, OverflowRows::schema(), PageBy::Group),
      copy_{std::move(name), overflow_form(scope.ownership, life, form)},
      continues_chain_(scope.checkpointed && (life == nullptr || !life->has_changed())) {}

void OverflowTable::use_store(std::unique_ptr<KeyValueStore> store) {
  rows_.stored = std::make_unique<RestoringStore>(std::move(store), *disk_.stores);
  snapshots_.emplace(rows_, codec_, *disk_.stores, copy_);
}

void OverflowTable::read(std::span<const std::string_view> keys, std::vector<std::string>& values) {
  if (!rows_.stored) return values.assign(keys.size(), {});
  commit();
  cut_keys_.clear();
  for (const std::string_view key : keys) cut_keys_.push_back(key.substr(0, kCutKeyBytes));
  rows_.stored->read(cut_keys_, values);
  for (std::size_t i = 0; i < keys.size(); ++i) {
    if (keys[i].size() >= kCutKeyBytes) values[i] = value_in_page(values[i], keys[i].substr(kCutKeyBytes));
  }
}

void OverflowTable::scan(std::string_view prefix, std::string_view first, const Visit& visit) {
  if (!rows_.stored) return;
  commit();
  const std::unique_ptr<StoreScan> entries = rows_.stored->scan(std::string(first.substr(0, kCutKeyBytes)), end_of_prefix(prefix));
  while (const std::optional<StoreScan::Entry> entry = entries->next()) {
    if (entry->key.size() < kCutKeyBytes) {
      if (!visit(entry->key, entry->value)) return;
      continue;
    }
    for (const auto& [key, value] : rows_with_long_keys(*entry)) {
      if (key >= first && key.starts_with(prefix) && !visit(key, value)) return;
    }
  }
}

void OverflowTable::write(std::string_view key, std::string_view value) {
  if (!rows_.stored) use_store(disk_.stores->open_store());
  change_store(key, value);
  uncommitted_bytes_ += key.size() + value.size();
  if (uncommitted_bytes_ >= kMostUncommittedBytes) commit();
  if (!snapshots_->is_logging()) return;
  unlogged_.add(key, value);
  if (unlogged_.is_full()) log_changes();
}

void OverflowTable::change_store(std::string_view key, std::string_view value) {
  using enum KeyValueStore::Change;
  if (key.size() < kCutKeyBytes) return rows_.stored->change(value.empty() ? Erase : Put, key, value);
  record_.clear();
  append_record(record_, key.substr(kCutKeyBytes), value.empty() ? std::nullopt : std::optional(value));
  rows_.stored->change(Merge, key.substr(0, kCutKeyBytes), record_);
}

void OverflowTable::commit() {
  if (std::exchange(uncommitted_bytes_, 0) == 0) return;
  rows_.stored->commit();
  ++rows_.commits;
}

void OverflowTable::log_changes() {
  unlogged_.send(codec_, [this](const StateChunk& chunk) { snapshots_->log(chunk); });
}

Relief OverflowTable::relieve() {
  if (restored_rows_ && memory_bytes() == 0) restored_rows_.reset();
  return snapshots_ && snapshots_->is_behind() ? Relief::AfterSnapshot : Relief::None;
}

void OverflowTable::freeze(SnapshotMode /*mode*/) {
  if (!snapshots_) return;
  while (!snapshots_->await_copy()) {}
  commit();
  log_changes();
  snapshots_->begin(std::exchange(terms_, {}));
  snapshots_->at_barrier();
}

bool OverflowTable::write_some(std::size_t /*budget*/, const ChunkSink& sink) { return !snapshots_ || snapshots_->write_some(sink); }

void OverflowTable::discard() {
  if (snapshots_) snapshots_->discard();
}

bool OverflowTable::open_copy(const std::vector<StoreCopy>& copies) {
  for (const StoreCopy& copy : copies) {
    auto store = copy.table == copy_.table && copy.form == copy_.form ? disk_.stores->open_copy(copy.id) : nullptr;
    if (!store) continue;
    use_store(std::move(store));
    if (continues_chain_) snapshots_->continue_chain(copy.id);
    return is_from_copy_ = true;
  }
  return false;
}

void OverflowTable::restore(const StateChunk& chunk) {
  if (is_from_copy_) return;
  if (!rows_.stored) {
    use_store(disk_.stores->open_store());
    if (continues_chain_) snapshots_->continue_chain(std::nullopt);
  }
  rows_.stored->gather([&] {
    OverflowRows::read(chunk, ownership_, [this](std::string_view key, std::string_view value) { change_store(key, value); });
    rows_.stored->commit();
  });
  ++rows_.commits;
  if (!restored_rows_) restored_rows_.emplace(disk_.memory);
  if (restored_rows_->hold(memory_bytes()) == Pressure::None) return;
  rows_.stored->set_aside();
  restored_rows_->hold(memory_bytes());
}

void OverflowTable::end_round() {
  if (rows_.stored) rows_.stored->finish();
  restored_rows_.reset();
}

}  // namespace weir
