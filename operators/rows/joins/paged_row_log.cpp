#include <weir/rows/paged_row_log.hpp>

#include <algorithm>

#include <weir/operators/wake_first.hpp>
#include <weir/rows/entry_chunks.hpp>
#include <weir/state/stored_time_to_live.hpp>

namespace weir::rows {

PagedRowLog& PagedRowLog::declare(OperatorState& state, const std::string& name) {
  PagedRowLog& log = state.declare_beside(name, std::make_unique<PagedRowLog>(state, name));
  log.table_ = &RowTable::declare(state, name, log.table_options());
  return log;
}

PagedRowLog::PagedRowLog(OperatorState& state, const std::string& name)
    : name_(name), ownership_(state.scope().ownership), gone_(name, ChunkKind::Union, state.scope().task, state.scope().parallelism) {}

RowTable::Options PagedRowLog::table_options() {
  constexpr std::size_t kInlineBytes = 72;  // a typical row: a few numbers and a short string
  constexpr std::size_t kFewOutdated = 1024;
  RowTable::OnDisk disk{.by_partition = true};
  disk.due = [](std::string_view key, std::string_view value) {
    const std::int64_t time = PagedKeys::is_mark(key) ? kLatestTime : PagedRow::of(value).time;
    return is_endless(time) ? RowTable::Due() : time;
  };
  disk.translate = [this](const StateChunk& chunk, const ChunkSink& sink) { translate(chunk, sink); };
  disk.settle = [this] { erase_passed(); };
  disk.evicted = [this] {
    if (queue_.size() <= 2 * table_->size() + kFewOutdated) return;
    queue_.clear();
    for (Slot slot = 0; slot < table_->slots(); ++slot) {
      if (table_->is_live(slot)) enqueue(*table_, slot);
    }
  };
  return {.inline_bytes = kInlineBytes, .restored = [this](const RowTable& table, Slot slot) { enqueue(table, slot); }, .on_disk = disk};
}

/// Converts a RowLog's chunk. Its earlier checkpoints still contain removed rows, which are skipped.
void PagedRowLog::translate(const StateChunk& chunk, const ChunkSink& sink) const {
  EntryChunks entries(name_, RowTable::entry_schema(), Codec<StateKey>::columns + 1);
  std::string value;
  LogEntry::read_all(chunk, [&](const LogEntry& entry) {
    if (was_gone(entry.key.hash, entry.time)) return;
    const PagedKeys keys(entry.key.hash, entry.number);
    PagedRow{entry.time, entry.key.bytes, entry.row}.write(value);
    if (entry.state != LogEntry::LaterMark) entries.add(keys.row().hash, keys.row().bytes, std::string_view(value));
    if (entry.state != LogEntry::UnmarkedRow) entries.add(keys.mark().hash, keys.mark().bytes, std::string_view());
  });
  entries.send_all(sink);
}

bool PagedRowLog::was_gone(std::uint64_t hash, std::int64_t time) const {
  return std::ranges::any_of(gone_.items, [&](const GoneUntil& gone) {
    const auto& [first_group, end_group, until] = gone;
    return time <= until && KeyOwnership{{first_group, end_group}, ownership_.groups}.owns(hash);
  });
}

/// When a running job moves its state to disk, rows from an earlier round of copying may have been removed since.
void PagedRowLog::catch_up() {
  if (gone_.items.empty()) return;
  std::int64_t latest = kEarliestTime;
  for (const auto& [first_group, end_group, until] : gone_.items) latest = std::max(latest, until);
  std::vector<Queued> kept;
  for (std::optional<Queued> row = first(latest); row || has_paused_; row = first(latest)) {
    if (!row) continue;
    pass_first();
    if (was_gone(table_->key(row->slot).hash, row->time)) continue;
    kept.push_back(*row);
    passed_.pop_back();
  }
  erase_passed();
  queue_.insert(queue_.end(), kept.begin(), kept.end());
  std::ranges::make_heap(queue_, std::greater());
}

void PagedRowLog::enqueue(const RowTable& table, Slot slot) {
  if (PagedKeys::is_mark(table.key(slot).bytes)) return;
  const Queued queued{PagedRow::of(table.value(slot)).time, PagedKeys::number_of(table.key(slot).bytes), slot};
  next_number_ = std::max(next_number_, queued.number + 1);
  if (is_endless(queued.time)) return;
  queue_.push_back(queued);
  std::ranges::push_heap(queue_, std::greater());
}

bool PagedRowLog::holds(const Queued& queued) const {
  if (!table_->is_live(queued.slot)) return false;
  const std::string_view key = table_->key(queued.slot).bytes;
  return !PagedKeys::is_mark(key) && PagedKeys::number_of(key) == queued.number &&
         PagedRow::of(table_->value(queued.slot)).time == queued.time;
}

JoinMatch PagedRowLog::add(const RowKey& key, std::int64_t time, std::string_view row) {
  table_->fetch(key.hash);  // loading the page reveals which numbers are taken
  PagedRow{time, key.bytes, row}.write(value_);
  const Slot slot = table_->find_or_add(PagedKeys(key.hash, next_number_).row(), value_.size()).first;
  table_->assign(slot, value_);
  enqueue(*table_, slot);
  return {PagedRow::of(table_->value(slot)).row, nullptr, slot};
}

void PagedRowLog::find(const RowKey& key, TimeRange range, std::uint32_t probe, JoinMatches& found) {
  table_->fetch(key.hash);
  for (const Slot slot : table_->slots_in(key.hash >> 32)) {
    if (PagedKeys::is_mark(table_->key(slot).bytes)) continue;
    const PagedRow row = PagedRow::of(table_->value(slot));
    if (row.time > gone_until_ && range.from <= row.time && row.time <= range.to && row.key == key.bytes)
      found.push_back({row.row, nullptr, slot, probe});
  }
}

JoinLog::KeyAndTime PagedRowLog::key_and_time_of(const JoinMatch& match) const {
  const PagedRow row = PagedRow::of(table_->value(match.number));
  return {key_in(table_->key(match.number).hash, row.key), row.time};
}

/// Returns the first row up to a time, in memory or on disk. It pauses periodically, so that pages can be evicted again.
std::optional<PagedRowLog::Queued> PagedRowLog::first(std::int64_t until) {
  constexpr std::size_t kWakesPerStep = 32;
  for (has_paused_ = false;;) {
    for (; !queue_.empty() && !holds(queue_.front()); queue_.pop_back()) std::ranges::pop_heap(queue_, std::greater());
    const bool is_due = !queue_.empty() && queue_.front().time <= until;
    if (!table_->is_due_on_disk(DueLane::First, is_due ? queue_.front().time - 1 : until))
      return is_due ? std::optional(queue_.front()) : std::nullopt;
    has_paused_ = ++wakes_ % kWakesPerStep == 0;
    if (has_paused_) return std::nullopt;
    table_->wake(DueLane::First, until);
  }
}

void PagedRowLog::pass_first() {
  std::ranges::pop_heap(queue_, std::greater());
  passed_.push_back(queue_.back());
  queue_.pop_back();
}

void PagedRowLog::erase_passed() {
  for (const Queued& queued : std::exchange(passed_, {})) {
    if (!holds(queued)) continue;
    if (const Slot mark = table_->find(PagedKeys(table_->key(queued.slot)).mark()); mark != kNoSlot) table_->erase(mark);
    table_->erase(queued.slot);
  }
}

std::optional<JoinMatch> PagedRowLog::first_unmarked(std::int64_t until) {
  for (; const std::optional<Queued> row = first(until); pass_first()) {
    if (table_->find(PagedKeys(table_->key(row->slot)).mark()) == kNoSlot)
      return JoinMatch{PagedRow::of(table_->value(row->slot)).row, nullptr, row->slot};
  }
  return std::nullopt;
}

std::int64_t PagedRowLog::unmarked_from() const { return *earliest_due(queue_.empty() ? kLatestTime : queue_.front().time, *table_); }

Progress PagedRowLog::forget(std::int64_t until) {
  gone_until_ = std::max(gone_until_, until);
  while (first(gone_until_)) pass_first();
  erase_passed();
  return has_paused_ ? Progress::More : Progress::Done;
}

void PagedRowLog::freeze(SnapshotMode mode) {
  gone_.items.clear();
  gone_.freeze(mode);
}

}  // namespace weir::rows
