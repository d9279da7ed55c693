#include <weir/rows/paged_row_log.hpp>

#include <algorithm>

#include <weir/base/hash.hpp>
#include <weir/operators/wake_first.hpp>
#include <weir/rows/entry_chunks.hpp>
#include <weir/state/stored_time_to_live.hpp>

namespace weir::rows {

PagedRowLog& PagedRowLog::declare(OperatorState& state, const std::string& name, const Use& use) {
  PagedRowLog& log = state.declare_beside(name, std::make_unique<PagedRowLog>(state, name, use));
  log.table_ = &RowTable::declare(state, name, log.table_options());
  log.large_ = std::make_unique<LargeLogKeys>(state, name, use);
  return log;
}

PagedRowLog::PagedRowLog(OperatorState& state, const std::string& name, const Use& use)
    : name_(name),
      use_(use),
      ownership_(state.scope().ownership),
      gone_(name, ChunkKind::Union, state.scope().task, state.scope().parallelism) {}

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

bool PagedRowLog::empty() const { return table_->size() == 0 && !table_->next_on_disk(DueLane::First) && !large_->keys().earliest(); }

void PagedRowLog::fetch(std::span<const RowKey> keys) {
  table_->fetch_all(keys);
  large_->keys().fetch(keys);
}

JoinMatch PagedRowLog::add(const RowKey& key, std::int64_t time, std::string_view row) {
  const Slot large = find_or_make_large(key);
  return large == kNoSlot ? add_to_page(key, time, row) : large_->add(large, {.time = time, .packed = row});
}

/// While the table is in memory, the size of a page matters only to searches by time, and it is checked for a sample of the rows.
Slot PagedRowLog::find_or_make_large(const RowKey& key) {
  constexpr std::size_t kMostRowsOnDisk = 2 * LargeLogKeys::kTakenRows;  // loading them costs about as much as starting a scan
  constexpr std::size_t kMostRowsSearched = 256;                         // so does a search through these
  constexpr std::uint64_t kRowsPerCheck = 32;
  if (const Slot large = large_->keys().find(key); large != kNoSlot) return large;
  const bool is_on_disk = table_->is_on_disk();
  if (!is_on_disk && (!use_.is_searched_by_time || hash_integer(next_number_) % kRowsPerCheck != 0)) return kNoSlot;
  const std::size_t most = is_on_disk ? kMostRowsOnDisk : kMostRowsSearched;
  table_->fetch(key.hash);
  const std::vector<Slot>& page = table_->slots_in(key.hash >> 32);
  if (page.size() < most) return kNoSlot;
  std::vector<Slot> rows;
  std::ranges::copy_if(page, std::back_inserter(rows), [&](Slot slot) {
    return !PagedKeys::is_mark(table_->key(slot).bytes) && PagedRow::of(table_->value(slot)).key == key.bytes;
  });
  if (rows.size() < most) return kNoSlot;
  std::ranges::sort(rows, {}, [this](Slot slot) { return PagedKeys::number_of(table_->key(slot).bytes); });
  const Slot large = large_->add_key(key, PagedRow::of(table_->value(rows[kMostRowsOnDisk - 1])).time);
  for (const Slot slot : rows) {
    const PagedRow row = PagedRow::of(table_->value(slot));
    large_->add(large, {row.time, table_->find(PagedKeys(table_->key(slot)).mark()) != kNoSlot, row.row});
    erase(slot);
  }
  return large;
}

JoinMatch PagedRowLog::add_to_page(const RowKey& key, std::int64_t time, std::string_view row) {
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
  const Slot large = large_->keys().find(key);
  if (large != kNoSlot && range.to > gone_until_) large_->find(large, {std::max(range.from, gone_until_ + 1), range.to}, probe, found);
}

/// A row keeps its slot until its time has passed.
JoinMatch PagedRowLog::find_again(const JoinMatch& place) const {
  return JoinMatch{PagedRow::of(table_->value(place.number)).row, nullptr, place.number};
}

bool PagedRowLog::is_marked(const JoinMatch& match) const {
  if (ProbedRows::is_source_of(match)) return large_->row_of(match).is_marked;
  return table_->find(PagedKeys(table_->key(match.number)).mark()) != kNoSlot;
}

bool PagedRowLog::mark(const JoinMatch& match) {
  if (ProbedRows::is_source_of(match)) return large_->mark(match);
  return table_->find_or_add(PagedKeys(table_->key(match.number)).mark()).second;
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
    const std::int64_t earlier = is_due ? queue_.front().time - 1 : until;
    const bool is_page_due = table_->is_due_on_disk(DueLane::First, earlier);
    if (!is_page_due && !(use_.is_read_in_order && large_->keys().is_due(earlier)))
      return is_due ? std::optional(queue_.front()) : std::nullopt;
    has_paused_ = ++wakes_ % kWakesPerStep == 0;
    if (has_paused_) return std::nullopt;
    if (is_page_due) table_->wake(DueLane::First, until);
    else take_back_due(earlier);
  }
}

/// Moves the first rows of a large key that is due into its page, and so into the queue.
void PagedRowLog::take_back_due(std::int64_t until) {
  const Slot large = large_->keys().take_due(until);
  if (large == kNoSlot) return;
  large_->take_first(large, [this](const RowKey& key, const LargeLogKeys::Row& row) {
    const JoinMatch added = add_to_page(key, row.time, row.packed);
    if (row.is_marked) mark(added);
  });
}

void PagedRowLog::pass_first() {
  std::ranges::pop_heap(queue_, std::greater());
  passed_.push_back(queue_.back());
  queue_.pop_back();
}

void PagedRowLog::erase_passed() {
  for (const Queued& queued : std::exchange(passed_, {})) {
    if (holds(queued)) erase(queued.slot);
  }
}

void PagedRowLog::erase(Slot row) {
  if (const Slot mark = table_->find(PagedKeys(table_->key(row)).mark()); mark != kNoSlot) table_->erase(mark);
  table_->erase(row);
}

std::optional<JoinMatch> PagedRowLog::first_unmarked(std::int64_t until) {
  for (; const std::optional<Queued> row = first(until); pass_first()) {
    if (table_->find(PagedKeys(table_->key(row->slot)).mark()) == kNoSlot)
      return JoinMatch{PagedRow::of(table_->value(row->slot)).row, nullptr, row->slot};
  }
  return std::nullopt;
}

std::int64_t PagedRowLog::unmarked_from() const {
  const std::int64_t in_pages = *earliest_due(queue_.empty() ? kLatestTime : queue_.front().time, *table_);
  return std::min(in_pages, large_->keys().earliest().value_or(kLatestTime));
}

Progress PagedRowLog::forget(std::int64_t until) {
  gone_until_ = std::max(gone_until_, until);
  while (first(gone_until_)) pass_first();
  erase_passed();
  return has_paused_ ? Progress::More : erase_large_rows();
}

/// In a log that is read in order, first() has left no such rows.
Progress PagedRowLog::erase_large_rows() {
  constexpr std::size_t kErasedPerStep = 8192;  // rows: a few milliseconds
  for (std::size_t erased = 0; large_->keys().is_due(gone_until_);) {
    const Slot large = erased < kErasedPerStep ? large_->keys().take_due(gone_until_) : kNoSlot;
    if (large == kNoSlot) return Progress::More;
    erased += large_->erase_until(large, gone_until_, kErasedPerStep) + 1;
  }
  return Progress::Done;
}

void PagedRowLog::freeze(SnapshotMode mode) {
  gone_.items.clear();
  gone_.freeze(mode);
}

}  // namespace weir::rows
