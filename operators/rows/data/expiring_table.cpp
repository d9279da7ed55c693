#include <weir/rows/expiring_table.hpp>

#include <cstring>
#include <utility>
#include <vector>

#include <weir/rows/entry_chunks.hpp>
#include <weir/state/annotations.hpp>
#include <weir/state/snapshot_rows.hpp>
#include <weir/state/stored_time_to_live.hpp>

namespace weir::rows {
namespace {

std::string last_uses_of(const std::string& table) { return annotation_name("last use of " + table); }

std::string_view bytes_of_time(const ProcessingTime& time) { return {reinterpret_cast<const char*>(&time.ms), sizeof time.ms}; }

/// Forwards a restored chunk. If the checkpoint has no times of last use, it also generates a chunk of those.
void add_last_uses(const StateChunk& chunk, const TimeToLiveChange& change, const ChunkSink& sink) {
  sink({chunk.table, chunk.kind, chunk.schema, chunk.block.copy()});
  if (change.stored) return;
  if (chunk.kind == ChunkKind::Tombstones) return sink({last_uses_of(chunk.table), chunk.kind, chunk.schema, chunk.block.copy()});
  EntryChunks uses(last_uses_of(chunk.table), RowTable::entry_schema(), Codec<StateKey>::columns + 1);
  const auto add = [&](const StateKey& key, const std::string&) {
    uses.add(key.group, std::string_view(key.bytes), bytes_of_time(change.now));
  };
  SnapshotRows<StateKey, std::string>(chunk.table).read(chunk, add, [](const StateKey&) {});
  uses.send_all(sink);
}

}  // namespace

ExpiringTable::ExpiringTable(OperatorContext& context, const std::string& name, std::optional<Duration> time_to_live,
                             RowTable::OnDisk on_disk)
    : context_(context), time_to_live_(time_to_live) {
  if (time_to_live) declare_last_uses(name);
  entries_ = &RowTable::declare(context.state(), name, {.on_disk = std::move(on_disk)});
}

void ExpiringTable::declare_last_uses(const std::string& name) {
  constexpr std::size_t kInlineBytes = 24;  // a short key and the time
  OperatorState& state = context_.state();
  const auto* stored = &StoredTimeToLive::declare(state, name, {time_to_live_, [this] { return context_.now(); }, add_last_uses});
  RowTable::OnDisk on_disk{.due = [this](std::string_view, std::string_view value) { return deadline_of(value); }, .form = stored->form()};
  last_uses_ = &RowTable::declare(state, last_uses_of(name),
                                  {.inline_bytes = kInlineBytes,
                                   .forgetting = [this](const RowTable&, Slot use) { deadlines_.cancel(use); },
                                   .restored = [this](const RowTable& table, Slot use) { set_timer(table, use); },
                                   .on_disk = std::move(on_disk)});
  if (stored->has_changed()) last_uses_->note_rewritten();
  deadlines_.follow(*last_uses_);
  if (const auto next = deadlines_.earliest()) context_.wake_at({*next});
}

std::int64_t ExpiringTable::deadline_of(std::string_view last_use) const {
  ProcessingTime time;
  last_use.copy(reinterpret_cast<char*>(&time.ms), sizeof time.ms);
  return (time + *time_to_live_).ms;
}

void ExpiringTable::set_timer(const RowTable& last_uses, Slot use) {
  const std::int64_t deadline = deadline_of(last_uses.value(use));
  deadlines_.set(use, deadline);
  context_.wake_at({deadline});
}

void ExpiringTable::erase_expired_among(std::span<const RowKey> keys) {
  last_uses_->fetch_all(keys);
  expire_in_memory(context_.now());
}

void ExpiringTable::prolong(Slot slot, ProcessingTime now) {
  const Slot use = last_uses_->find_or_add(entries_->key(slot), sizeof now.ms).first;
  last_uses_->assign(use, bytes_of_time(now));
  set_timer(*last_uses_, use);
}

void ExpiringTable::erase(Slot slot) {
  if (const Slot use = last_uses_ != nullptr ? last_uses_->find(entries_->key(slot)) : kNoSlot; use != kNoSlot) {
    deadlines_.cancel(use);
    last_uses_->erase(use);
  }
  entries_->erase(slot);
}

void ExpiringTable::expire_in_memory(ProcessingTime now) {
  std::vector<Slot> uses;
  std::vector<RowKey> keys;
  for (Slot use = deadlines_.take_due(now.ms); use != kNoSlot; use = deadlines_.take_due(now.ms)) {
    uses.push_back(use);
    keys.push_back(last_uses_->key(use));
  }
  entries_->fetch_all(keys);
  for (const Slot use : uses) {
    if (const Slot slot = entries_->find(last_uses_->key(use)); slot != kNoSlot) entries_->erase(slot);
    last_uses_->erase(use);
  }
}

void ExpiringTable::expire(ProcessingTime now) {
  if (!time_to_live_) return;
  deadlines_.wake_some(now.ms);
  expire_in_memory(now);
  if (const auto next = deadlines_.earliest()) context_.wake_at({*next});
}

}  // namespace weir::rows
