#include <weir/state/paged_table.hpp>

#include <weir/base/hash.hpp>
#include <weir/base/operator_warning.hpp>
#include <weir/base/text.hpp>

namespace weir {
namespace {

std::uint64_t form_of(const HotTable& table, const KeyOwnership& ownership) {
  constexpr std::uint64_t kLayout = 1;  // the format version of a store's keys and pages
  std::uint64_t form = hash_join(hash_bytes(table.stored_schema()), hash_bytes(table.paging.form));
  for (const std::uint64_t number :
       std::initializer_list<std::uint64_t>{kLayout, static_cast<std::uint64_t>(table.paging.by), table.paging.has_dues,
                                            ownership.range.first, ownership.range.end, ownership.groups}) {
    form = hash_join(form, number);
  }
  return form;
}

constexpr std::size_t kHarmlessBytes = 8 << 20;  // tolerated even if the budget is smaller

/// Returns the size from which a page is exempt from eviction. Over budget, only the largest pages stay, because every batch would reload
/// them: about a hundred, or a few if the process is short of memory too.
std::size_t spared_bytes(Pressure pressure, std::size_t held_bytes, const MemoryBudget& budget) {
  if (pressure != Pressure::Urgent || held_bytes <= kHarmlessBytes) return 0;
  return held_bytes / (budget.is_short() ? 4 : 128);
}

}  // namespace

PagedTable::PagedTable(std::string name, std::unique_ptr<HotTable> table, const StateScope& scope)
    : operator_name_(scope.operator_name),
      table_(std::move(table)),
      disk_(*scope.disk),
      holder_(disk_.memory),
      codec_(name, table_->stored_schema(), table_->paging.by),
      copy_{std::move(name), form_of(*table_, scope.ownership)},
      is_checkpointed_(scope.checkpointed) {}

void PagedTable::use_store(std::unique_ptr<KeyValueStore> store) {
  auto restoring = std::make_unique<RestoringStore>(std::move(store), *disk_.stores);
  store_ = restoring.get();
  pages_.emplace(*table_, codec_, std::move(restoring));
  snapshots_.emplace(*pages_, codec_, *disk_.stores, copy_);
}

bool PagedTable::open_copy(const std::vector<StoreCopy>& copies) {
  for (const StoreCopy& copy : copies) {
    auto store = copy.table == copy_.table && copy.form == copy_.form ? disk_.stores->open_copy(copy.id) : nullptr;
    if (!store) continue;
    use_store(std::move(store));
    if (is_checkpointed_) snapshots_->continue_chain(copy.id);
    return is_from_copy_ = true;
  }
  return false;
}

/// Spilling needs extra memory at first: a resident-page entry and a deadline entry per row. Each is about as large as a small row, so a
/// table that has not spilled yet reserves memory for them.
Pressure PagedTable::pressure() {
  const std::size_t held = table_->held_bytes();
  if (pages_) return holder_.hold(held + paging_bytes());
  return holder_.hold(held + std::min(held, table_->memory_bytes()) * (table_->paging.has_dues ? 2 : 1));
}

void PagedTable::settle() const {
  if (table_->paging.settle) table_->paging.settle();
}

void PagedTable::begin_flush(SnapshotMode mode) {
  while (!snapshots_->await_copy()) {}
  pages_->begin_flush(flush_mode_ = mode);
}

void PagedTable::flush_some() {
  if (is_logging_) return log_some();
  pages_->flush_some([this](const StateChunk& chunk) {
    if (flush_mode_ == SnapshotMode::Delta) snapshots_->log(chunk);
  });
  if (!pages_->is_flushing() && snapshots_->awaits_barrier()) snapshots_->at_barrier();
}

void PagedTable::finish_flush() {
  while (is_flushing()) flush_some();
}

/// The next checkpoint is incremental, so the changes since the last checkpoint are logged before the first flush.
void PagedTable::spill() {
  use_store(disk_.stores->open_store());
  if (written_for_ == 0) return begin_flush(SnapshotMode::Full);
  snapshots_->continue_after(written_for_);
  table_->freeze(SnapshotMode::Delta);
  is_logging_ = true;
}

/// No row may change between the end of logging and the full flush. The few rows that changed during the logging steps are therefore logged
/// in one final step.
void PagedTable::log_some() {
  const ChunkSink log = [this](const StateChunk& chunk) { snapshots_->log_before_store(chunk); };
  if (!table_->write_some(ColdPages::kFlushedPerStep, log)) return;
  is_logging_ = false;
  settle();
  table_->freeze(SnapshotMode::Delta);
  while (!table_->write_some(ColdPages::kFlushedPerStep, log)) {}
  begin_flush(SnapshotMode::Full);
}

void PagedTable::warn_of_large_key(std::size_t bytes) {
  constexpr std::size_t kWorthAWarningBytes = 1 << 20;  // a millisecond to load
  if (bytes < kWorthAWarningBytes || std::exchange(has_warned_, true)) return;
  warn(operator_name_,
       "state '" + copy_.table + "' has a key with " + bytes_text(bytes) +
           ", and a key's state is always loaded as a whole. If such keys are in constant use, they exceed --state-memory or slow "
           "the job down; spread their state over more keys, or give the job more memory");
}

Relief PagedTable::relieve() {
  const Pressure now = pressure();
  const Relief busy = now == Pressure::Urgent ? Relief::Urgent : Relief::Busy;
  if (is_flushing()) {
    flush_some();
    return busy;
  }
  if (snapshots_ && snapshots_->is_behind()) return Relief::AfterSnapshot;
  if (now == Pressure::None) return Relief::None;
  if (is_frozen_) return now == Pressure::Urgent ? Relief::AfterSnapshot : Relief::None;
  settle();
  if (!pages_) {
    spill();
    return busy;
  }
  const std::size_t spared = spared_bytes(now, table_->held_bytes(), disk_.memory);
  const ColdPages::Evicted evicted = pages_->evict_some(pages_->resident() / 64 + 1, spared);
  if (spared > 0) warn_of_large_key(evicted.dearest_bytes);
  const bool has_many_changes = evicted.changed > evicted.pages || (pages_->resident() == 0 && table_->held_bytes() > 0);
  if (has_many_changes && snapshots_->await_copy()) begin_flush(SnapshotMode::Delta);
  return evicted.pages > 0 || evicted.changed > 0 ? busy : Relief::None;
}

void PagedTable::freeze(SnapshotMode mode) {
  is_as_stored_ = false;
  if (!pages_) {
    is_frozen_ = true;
    written_for_ = std::exchange(terms_, {}).checkpoint;
    return table_->freeze(mode);
  }
  finish_flush();
  settle();
  begin_flush(SnapshotMode::Delta);
  snapshots_->begin(std::exchange(terms_, {}));
}

bool PagedTable::write_some(std::size_t budget, const ChunkSink& sink) {
  if (!pages_) {
    is_frozen_ = !table_->write_some(budget, sink);
    return !is_frozen_;
  }
  if (!snapshots_->awaits_barrier()) return snapshots_->write_some(sink);
  flush_some();
  return false;
}

void PagedTable::discard() {
  is_frozen_ = false;
  written_for_ = 0;
  if (pages_) snapshots_->discard();
  else table_->discard();
}

void PagedTable::restore(const StateChunk& chunk) {
  if (is_from_copy_) return;
  if (chunk.kind == ChunkKind::Entries && chunk.schema != table_->stored_schema()) is_as_stored_ = false;
  const auto finish = [this] {
    table_->finish_restore();
    settle();
  };
  if (pages_) {
    if (pages_->resident() > 0) {  // the operator has read pages since the previous restore round
      begin_flush(SnapshotMode::Delta);
      finish_flush();
      pages_->evict_all();
    }
    const auto into_table = [&] {
      table_->restore(chunk);
      finish();
    };
    store_->gather([&] { pages_->restore(chunk, into_table); });
  } else {
    table_->restore(chunk);
    if (!may_spill_ || pressure() == Pressure::None) return;
    finish();
    use_store(disk_.stores->open_store());
    store_->gather([this] {
      begin_flush(SnapshotMode::Full);
      finish_flush();
    });
    pages_->evict_all();
    if (is_checkpointed_) snapshots_->continue_chain(std::nullopt);
  }
  if (pressure() != Pressure::None) {
    store_->set_aside();
    pressure();
  }
  if (!is_as_stored_ || table_->was_rewritten()) snapshots_->break_chain();
}

void PagedTable::end_round() {
  if (!pages_) return;
  store_->finish();
  pressure();
}

}  // namespace weir
