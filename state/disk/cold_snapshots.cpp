#include <weir/state/cold_snapshots.hpp>

#include <limits>
#include <utility>

namespace weir {
namespace {

constexpr std::uint64_t kSweptChunkBytes = 2 << 20;  // larger than other chunks, because the manifest lists every chunk
constexpr std::uint64_t kLongestRound = 4096;        // checkpoints with changes; each adds to the manifest until the sweep completes
constexpr std::uint64_t kLogSlackBytes = 64 << 20;
constexpr Duration kCopyTimeout{2};
constexpr std::uint64_t kIdleRoundBytes = 256 << 10;  // small enough to be rewritten whenever a table's changes pause

bool fits_in_idle_round(SweptStore& rows) {
  const auto scan = rows.scan_rows({});
  for (std::uint64_t bytes = 0; bytes <= kIdleRoundBytes;) {
    const auto entry = scan->next();
    if (!entry) return true;
    bytes += entry->key.size() + entry->value.size();
  }
  return false;
}

}  // namespace

ColdSnapshots::ColdSnapshots(SweptStore& rows, const PageCodec& codec, StoreFactory& disk, StoreCopy copy)
    : rows_(rows), codec_(codec), log_(disk, codec), copy_(std::move(copy)) {}

void ColdSnapshots::continue_chain(std::optional<CopyId> copy) {
  first_base_ = 0;
  if (!copy) return;
  checkpoints_[0].copy = copy_.id = *copy;
  copied_version_ = rows_.version();
}

void ColdSnapshots::break_chain() {
  first_base_.reset();
  log_.clear();
}

void ColdSnapshots::log(const StateChunk& chunk) {
  if (!first_base_) return;
  log_.add(chunk);
  if (snapshot_ && snapshot_->is_cut) snapshot_->later_bytes += chunk.block.size_bytes();
  // If checkpoints are rare or keep failing, a full snapshot becomes smaller than the log.
  if (!snapshot_ && log_.bytes() > kLogSlackBytes && log_.bytes() > 4 * rows_.store().bytes()) break_chain();
}

void ColdSnapshots::begin(const SnapshotTerms& terms) {
  snapshot_ = Snapshot{terms, terms.base != 0 && first_base_ && terms.base >= *first_base_};
  if (const auto base = checkpoints_.find(terms.base); snapshot_->continues && base != checkpoints_.end())
    snapshot_->sweep = base->second.sweep;
  // Offers an idle round if the base had changes, or if a failed checkpoint may have had that round. at_barrier() decides.
  if (terms.sweeps && (log_.bytes() > 0 || terms.base + 1 != terms.checkpoint)) snapshot_->sweep_bytes = kIdleRoundBytes;
  log_.drop_until(terms.base);
  // Only the newest complete checkpoint or this one can be restored, so other copies are not needed.
  checkpoints_.erase(checkpoints_.upper_bound(terms.complete), checkpoints_.end());
  while (checkpoints_.size() > 1) checkpoints_.erase(checkpoints_.begin());
  std::vector<CopyId> wanted{copy_.id};
  if (!checkpoints_.empty()) wanted.push_back(checkpoints_.begin()->second.copy.value_or(copy_.id));
  rows_.store().keep_copies(wanted);
}

void ColdSnapshots::at_barrier() {
  Snapshot& snapshot = *snapshot_;
  snapshot.is_cut = true;
  log_.cut(snapshot.terms.checkpoint);
  if (!first_base_) first_base_ = snapshot.terms.checkpoint;
  // Only changes advance the sweep, so a table that has been emptied would keep its deleted rows in all later checkpoints.
  const bool is_offered = std::exchange(snapshot.sweep_bytes, 0) > 0;
  const bool is_idle_round = is_offered && snapshot.continues && log_.bytes() == 0 && fits_in_idle_round(rows_);
  if (is_idle_round) snapshot.sweep = {};
  if (!snapshot.continues || is_idle_round) snapshot.sweep_bytes = std::numeric_limits<std::uint64_t>::max();
  else if (snapshot.terms.sweeps && log_.bytes() > 0) snapshot.sweep_bytes = std::max(log_.bytes(), rows_.store().bytes() / kLongestRound);
  if (snapshot.sweep_bytes > 0) snapshot.scan = rows_.scan_rows(snapshot.sweep.next);
  // A copy from before a compaction has the same rows, but pins the space that the compaction freed, so it is replaced too.
  const std::uint64_t bytes = rows_.store().bytes();
  const bool is_compacted = std::exchange(copied_bytes_, bytes) != bytes;
  if (std::exchange(copied_version_, rows_.version()) == rows_.version() && !is_compacted) return;
  copy_.id = rows_.store().begin_copy();
  copying_ = true;
}

/// The next snapshot writes twice later_bytes (changes plus sweep), so this limit keeps it to half the size of the current one.
bool ColdSnapshots::is_behind() const { return snapshot_ && snapshot_->later_bytes > snapshot_->written_bytes / 4 + kLogSlackBytes; }

bool ColdSnapshots::await_copy() {
  if (copying_) copying_ = !rows_.store().await_copy(kCopyTimeout);
  return !copying_;
}

bool ColdSnapshots::write_some(const ChunkSink& sink) {
  if (!snapshot_) return true;
  if (!std::exchange(snapshot_->is_announced, true)) announce(sink);
  if (auto changes = snapshot_->continues ? log_.next() : std::nullopt) {
    snapshot_->written_bytes += changes->block.size_bytes();
    sink(std::move(*changes));
    return false;
  }
  if (snapshot_->scan) sweep_some(sink);
  if (snapshot_->scan || !await_copy()) return false;
  sink(chunk_of(copy_));
  checkpoints_[snapshot_->terms.checkpoint] = {snapshot_->sweep, copy_.id};
  snapshot_.reset();
  return true;
}

void ColdSnapshots::announce(const ChunkSink& sink) {
  if (snapshot_->continues) sink(codec_.empty_chunk(ChunkKind::Continues));
  if (snapshot_->scan && !std::exchange(snapshot_->sweep.has_begun, true)) sink(codec_.empty_chunk(ChunkKind::RoundBegins));
}

void ColdSnapshots::sweep_some(const ChunkSink& sink) {
  Snapshot& snapshot = *snapshot_;
  StateChunk chunk = codec_.empty_chunk(ChunkKind::Entries);
  bool is_round_complete = false;
  while (chunk.block.size_bytes() < std::min(kSweptChunkBytes, snapshot.sweep_bytes)) {
    const auto entry = snapshot.scan->next();
    is_round_complete = !entry;
    if (is_round_complete) break;
    rows_.add_rows(*entry, chunk.block);
    snapshot.sweep.next.assign(entry->key).push_back('\0');
  }
  snapshot.sweep_bytes -= std::min<std::uint64_t>(snapshot.sweep_bytes, chunk.block.size_bytes());
  snapshot.written_bytes += chunk.block.size_bytes();
  if (chunk.block.rows > 0) sink(std::move(chunk));
  if (is_round_complete) {
    sink(codec_.empty_chunk(ChunkKind::RoundEnds));
    snapshot.sweep = {};
  }
  if (is_round_complete || snapshot.sweep_bytes == 0) snapshot.scan.reset();
}

}  // namespace weir
