#include <weir/rows/row_log.hpp>

#include <algorithm>
#include <tuple>
#include <utility>

#include <weir/rows/entry_chunks.hpp>
#include <weir/rows/large_log_keys.hpp>
#include <weir/rows/log_entries.hpp>

namespace weir::rows {
namespace {

constexpr std::uint64_t kSmallestBucket = 256;  // rows; a smaller bucket is not worth an additional search
constexpr std::uint32_t kWrittenAhead = 16;     // the prefetch distance in rows

}  // namespace

struct RowLog::Bucket : RowBucket {
  std::uint64_t first = 0;  // the arrival number of its first row

  // Rows from `listed` on are not yet in the heap of unmarked rows.
  std::uint32_t listed = 0;
  std::int64_t unlisted_from = kLatestTime;

  // The snapshot in progress needs the rows from `written` up to `frozen`, and `frozen_marks`.
  std::uint32_t written = 0;
  std::uint32_t frozen = 0;
  std::vector<std::uint32_t> frozen_marks;
  std::vector<std::uint32_t> new_marks;  // new marks of rows before `frozen`

  bool is_being_written() const { return written < frozen || !frozen_marks.empty(); }
};

struct RowLog::Stored {
  std::string name;
  KeyOwnership ownership;
  ListState<GoneUntil> gone;

  bool writing = false;
  std::int64_t frozen_until = kEarliestTime;
  EntryChunks entries{name, LogEntry::schema(), LogEntry::kColumns};

  // All restored rows are in the first bucket.
  std::vector<std::uint64_t> numbers = {};   // their numbers in the checkpoint
  SlotIndex by_number = {};                  // an index of the rows that had been restored when the last mark arrived
  std::unique_ptr<RowTable> paged = {};      // the entries that a PagedRowLog has stored
  std::unique_ptr<LargeLogKeys> large = {};  // and the rows of its large keys

  RowTable& paged_table() {
    if (!paged) paged = std::make_unique<RowTable>(name, StateScope{.operator_name = {}, .ownership = ownership}, RowTable::Options());
    return *paged;
  }
};

RowLog& RowLog::declare(OperatorState& state, const std::string& name) {
  RowLog& log = state.declare(name, std::make_unique<RowLog>(name, state.scope()));
  log.stored_->large = std::make_unique<LargeLogKeys>(state, name, Use());
  log.catch_up();
  return log;
}

RowLog::RowLog(std::string name, const StateScope& scope) {
  ListState<GoneUntil> gone(name, ChunkKind::Union, scope.task, scope.parallelism);
  stored_ = std::make_unique<Stored>(Stored{std::move(name), scope.ownership, std::move(gone)});
}

RowLog::~RowLog() = default;

void RowLog::catch_up() {
  if (stored_->paged || (stored_->large && stored_->large->keys().has_restored_rows())) return take_paged_rows();
  if (buckets_.empty()) return;
  const KeyOwnership& ownership = stored_->ownership;
  std::vector<std::int64_t> until(ownership.groups, kEarliestTime);
  for (const auto& [first, end, time] : stored_->gone.items) {
    for (std::uint32_t group = first; group < std::min(end, ownership.groups); ++group) until[group] = time;
  }
  Bucket& bucket = *buckets_.front();
  if (std::ranges::max(until) < bucket.times().from) return;
  for (std::uint32_t number = 0; number < bucket.size(); ++number) {
    if (bucket[number].time <= until[key_group_of(bucket.hash_of(number), ownership.groups)]) bucket[number].mark = RowBucket::kGone;
  }
}

void RowLog::add_bucket() {
  buckets_.emplace_back(std::make_unique<Bucket>())->first = added_;
  last_is_closed_ = false;
}

JoinMatch RowLog::add(const RowKey& key, std::int64_t time, std::string_view row) {
  if (last_is_closed_) [[unlikely]]
    add_bucket();
  Bucket& bucket = *buckets_.back();
  bucket.unlisted_from = std::min(bucket.unlisted_from, time);
  ++added_;
  const std::string_view kept = bucket.add(key, time, row).row();
  return {kept, &bucket, bucket.size() - 1};
}

void RowLog::prepare(std::span<const RowKey> keys) {
  for (const auto& bucket : buckets_) bucket->prepare(keys);
}

void RowLog::find(const RowKey& key, TimeRange range, std::uint32_t probe, JoinMatches& found) {
  if (range.to <= gone_until_) return;
  range.from = std::max(range.from, gone_until_ + 1);
  for (const auto& bucket : buckets_) bucket->find(key, range, probe, found);
}

bool RowLog::mark(const JoinMatch& match) {
  auto& bucket = static_cast<Bucket&>(*match.bucket);
  if (bucket[match.number].mark != 0) return false;
  bucket[match.number].mark = epoch_;
  if (match.number < bucket.frozen) bucket.new_marks.push_back(match.number);
  return true;
}

bool RowLog::is_later(const Unmarked& a, const Unmarked& b) { return a.time != b.time ? a.time > b.time : a.arrival > b.arrival; }

void RowLog::list_unmarked(Bucket& bucket) {
  for (; bucket.listed < bucket.size(); ++bucket.listed) {
    if (bucket[bucket.listed].mark != 0) continue;
    unmarked_.push_back({bucket[bucket.listed].time, bucket.first + bucket.listed, &bucket});
    std::ranges::push_heap(unmarked_, is_later);
  }
  bucket.unlisted_from = kLatestTime;
}

std::optional<JoinMatch> RowLog::first_unmarked(std::int64_t until) {
  for (const auto& bucket : buckets_) {
    if (bucket->unlisted_from <= until) list_unmarked(*bucket);
  }
  while (!unmarked_.empty() && unmarked_.front().time <= until) {
    Bucket& bucket = *unmarked_.front().bucket;
    const auto number = static_cast<std::uint32_t>(unmarked_.front().arrival - bucket.first);
    if (bucket[number].mark == 0) return JoinMatch{bucket[number].row(), &bucket, number};
    std::ranges::pop_heap(unmarked_, is_later);
    unmarked_.pop_back();
  }
  return std::nullopt;
}

std::int64_t RowLog::unmarked_from() const {
  std::int64_t from = unmarked_.empty() ? kLatestTime : unmarked_.front().time;
  for (const auto& bucket : buckets_) from = std::min(from, bucket->unlisted_from);
  return from;
}

Progress RowLog::forget(std::int64_t until) {
  gone_until_ = std::max(gone_until_, until);
  if (buckets_.empty()) return Progress::Done;
  for (; !unmarked_.empty() && unmarked_.front().time <= gone_until_; unmarked_.pop_back()) std::ranges::pop_heap(unmarked_, is_later);

  // A bucket is closed only once it has a fifth of all rows, so there are few buckets even if single rows keep old ones alive.
  const Bucket& last = *buckets_.back();
  std::uint64_t others = 0;
  for (const auto& bucket : buckets_) others += bucket.get() == &last ? 0 : bucket->size();
  if (last.times().from <= gone_until_ && last.size() >= std::max(kSmallestBucket, others / 4)) last_is_closed_ = true;

  const auto is_gone = [&](const auto& bucket) { return bucket->times().to <= gone_until_ && !bucket->is_being_written(); };
  last_is_closed_ = last_is_closed_ || is_gone(buckets_.back());
  std::erase_if(buckets_, is_gone);
  return Progress::Done;
}

void RowLog::freeze(SnapshotMode mode) {
  WEIR_CHECK(!stored_->writing, "a table was frozen before its last snapshot was written:", stored_->name);
  for (const auto& bucket : buckets_) {
    bucket->written = mode == SnapshotMode::Full ? 0 : bucket->frozen;
    bucket->frozen = bucket->size();
    if (mode == SnapshotMode::Delta) bucket->frozen_marks.swap(bucket->new_marks);
    bucket->new_marks.clear();
  }
  ++epoch_;
  stored_->writing = true;
  stored_->frozen_until = gone_until_;
  stored_->gone.items = {{stored_->ownership.range.first, stored_->ownership.range.end, gone_until_}};
  stored_->gone.freeze(mode);
  stored_->numbers = std::vector<std::uint64_t>();
  stored_->by_number = SlotIndex();
  stored_->paged.reset();
  stored_->large.reset();
}

void RowLog::write_next(Bucket& bucket) {
  const bool only_mark = !bucket.frozen_marks.empty();
  const std::uint32_t number = only_mark ? bucket.frozen_marks.back() : bucket.written++;
  if (only_mark) bucket.frozen_marks.pop_back();
  else if (number + kWrittenAhead < bucket.frozen) __builtin_prefetch(&bucket[number + kWrittenAhead]);
  const RowBucket::Row& row = bucket[number];
  if (row.time <= stored_->frozen_until || row.mark == RowBucket::kGone) return;

  const std::uint8_t state = only_mark                            ? LogEntry::LaterMark
                             : row.mark != 0 && row.mark < epoch_ ? LogEntry::MarkedRow
                                                                  : LogEntry::UnmarkedRow;
  stored_->entries.add(bucket.hash_of(number), bucket.first + number, row.time, state, only_mark ? std::string_view() : row.key(),
                       only_mark ? std::string_view() : row.row());
}

bool RowLog::write_some(std::size_t budget, const ChunkSink& sink) {
  if (!stored_->writing) return true;
  stored_->gone.write_some(budget, sink);
  bool done = true;
  for (const auto& bucket : buckets_) {
    for (; budget > 0 && !stored_->entries.ready() && bucket->is_being_written(); --budget) write_next(*bucket);
    done = done && !bucket->is_being_written();
  }
  if (done) stored_->entries.send_all(sink);
  else stored_->entries.send_full(sink);
  stored_->writing = !done;
  return done;
}

void RowLog::discard() {
  for (const auto& bucket : buckets_) {
    bucket->written = bucket->frozen;
    bucket->frozen_marks.clear();
  }
  stored_->writing = false;
  stored_->entries.clear();
  stored_->gone.discard();
}

void RowLog::restore(const StateChunk& chunk) {
  if (chunk.kind == ChunkKind::Union) return stored_->gone.restore(chunk);
  if (chunk.kind == ChunkKind::Tombstones || chunk.schema == RowTable::entry_schema()) return stored_->paged_table().restore(chunk);
  LogEntry::read_all(chunk, [this](const LogEntry& entry) {
    if (!stored_->ownership.owns(entry.key.hash)) return;
    if (entry.state == LogEntry::LaterMark) return restore_mark(entry.key.hash, entry.number);
    const JoinMatch added = add(entry.key, entry.time, entry.row);
    stored_->numbers.push_back(entry.number);
    if (entry.state == LogEntry::MarkedRow) mark(added);
  });
}

/// Replaces the rows of earlier checkpoints by those that a PagedRowLog has stored.
void RowLog::take_paged_rows() {
  const RowTable& table = stored_->paged_table();
  std::vector<std::pair<std::uint64_t, Slot>> rows;  // by number
  for (Slot slot = 0; slot < table.slots(); ++slot) {
    if (table.is_live(slot) && !PagedKeys::is_mark(table.key(slot).bytes))
      rows.emplace_back(PagedKeys::number_of(table.key(slot).bytes), slot);
  }
  std::ranges::sort(rows);
  buckets_.clear();
  last_is_closed_ = true;
  for (const auto& [number, slot] : rows) {
    const PagedRow row = PagedRow::of(table.value(slot));
    const JoinMatch added = add(key_in(table.key(slot).hash, row.key), row.time, row.row);
    if (table.find(PagedKeys(table.key(slot)).mark()) != kNoSlot) mark(added);
  }
  if (!stored_->large) return;
  stored_->large->for_each_restored([this](const RowKey& key, const LargeLogKeys::Row& row) {
    const JoinMatch added = add(key, row.time, row.packed);
    if (row.is_marked) mark(added);
  });
}

void RowLog::restore_mark(std::uint64_t hash, std::uint64_t number) {
  const std::vector<std::uint64_t>& numbers = stored_->numbers;
  SlotIndex& index = stored_->by_number;
  Bucket* const bucket = buckets_.empty() ? nullptr : buckets_.front().get();
  for (auto row = static_cast<std::uint32_t>(index.size()); row < numbers.size(); ++row)
    index.insert(hash_join(bucket->hash_of(row), numbers[row]), row);
  const std::uint32_t row =
      index.find(hash_join(hash, number), [&](std::uint32_t other) { return numbers[other] == number && bucket->hash_of(other) == hash; });
  if (row == SlotIndex::kNone)
    throw Failure("state '" + stored_->name + "' cannot be restored: it marks a row as matched that it does not contain");
  mark({{}, bucket, row});
}

void RowLog::forget_items() { stored_->gone.forget_items(); }

std::string RowLog::row_schema() const { return LogEntry::schema(); }

std::size_t RowLog::memory_bytes() const {
  std::size_t bytes = unmarked_.capacity() * sizeof(Unmarked);
  for (const auto& bucket : buckets_) bytes += bucket->memory_bytes();
  return bytes;
}

std::size_t RowLog::places() const {
  std::size_t rows = 0;
  for (const auto& bucket : buckets_) rows += bucket->size();
  return rows;
}

CurrentRow RowLog::row_at(std::size_t place) const {
  auto bucket = buckets_.begin();
  for (; place >= (*bucket)->size(); ++bucket) place -= (*bucket)->size();
  const RowBucket::Row& row = (**bucket)[static_cast<std::uint32_t>(place)];
  return {std::string(row.key()).append(row.row()), row.mark == RowBucket::kGone ? 0 : 1, true};
}

}  // namespace weir::rows
