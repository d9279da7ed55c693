#include <weir/rows/view_store.hpp>

#include <algorithm>
#include <utility>

#include <weir/rows/view_scanner.hpp>

namespace weir::rows {
namespace {

constexpr std::size_t kMostUnsubscribedChanges = 50'000;  // logging them takes a few milliseconds
constexpr std::size_t kMostListedCuts = 8;                // enough for tasks to have one in common

/// The position at which a page begins.
struct PagePosition {
  std::uint32_t epoch = 0;
  Slot slot = 0;

  static PagePosition of(std::uint64_t number) { return {static_cast<std::uint32_t>(number >> 32), static_cast<Slot>(number)}; }
  std::uint64_t number() const { return std::uint64_t{epoch} << 32 | slot; }
};

}  // namespace

ViewStore::ViewStore(OperatorState& state, const std::string& table, Fields fields)
    : fields_(std::move(fields)), table_(RowTable::declare(state, table, restore_hooks())) {}

RowTable::Options ViewStore::restore_hooks() {
  return {.forgetting = [this](const RowTable& table, Slot slot) { restored_.add(table.key(slot).hash, -view_count_in(table, slot)); },
          .restored =
              [this](const RowTable& table, Slot slot) {
                restored_.add(table.key(slot).hash, view_count_in(table, slot));
                if (view_count_in(table, slot) == 0) restored_rowless_.push_back(slot);
              }};
}

/// Ends the restore. A restored view logs its changes for a while, since it may have had subscribers that are about to return.
void ViewStore::start(ProcessingTime now) {
  if (std::exchange(is_started_, true)) return;
  std::ranges::sort(restored_rowless_);
  restored_rowless_.erase(std::ranges::unique(restored_rowless_).begin(), restored_rowless_.end());
  for (const Slot slot : std::exchange(restored_rowless_, {})) {
    if (!table_.is_live(slot) || view_count_in(table_, slot) != 0) continue;
    if (ViewLog::has_entry_in(table_, slot)) log_.adopt(slot, now);
    else table_.erase(slot);  // it was kept for an epoch of an earlier attempt
  }
  history_.start(restored_, now);
  if (last_barrier_ != 0) logs_until_ = now + kChangeRetention;
  else history_.forget_changes();
}

void ViewStore::apply(const RowBatch& rows, const RowKeys& keys, ProcessingTime now) {
  start(now);
  table_.prefetch(keys.all());
  for (std::size_t row = 0; row < rows.size(); ++row) {
    if (rows.sign(row) > 0) history_.add(keys[row]);
    else history_.retract(keys[row]);
  }
}

void ViewStore::on_barrier(CheckpointId checkpoint, ProcessingTime now) {
  start(now);
  last_barrier_ = checkpoint;
  history_.begin_epoch(checkpoint, now);
  log_changes(now);
  log_.trim(now);
  merge_unread_changes();
}

/// Until a subscriber asks, nobody has a position after the restored checkpoint. The net change since then is therefore enough, and it is
/// bounded by the size of the view.
void ViewStore::merge_unread_changes() {
  if (log_.is_subscribed() || cuts_.empty()) return;
  const CheckpointId newest = cuts_.back().summary.checkpoint;
  if (const std::optional<CheckpointId> first = log_.merge_until(newest))
    std::erase_if(cuts_, [&](const KnownCut& cut) { return cut.summary.checkpoint >= *first && cut.summary.checkpoint < newest; });
}

void ViewStore::log_changes(ProcessingTime now) {
  while (now < logs_until_) {
    const std::optional<ViewHistory::Changes> changes = history_.take_changes();
    if (!changes) return;
    unsubscribed_changes_ = log_.is_subscribed() ? 0 : unsubscribed_changes_ + changes->rows.size();
    if (unsubscribed_changes_ > kMostUnsubscribedChanges) logs_until_ = now;
    else log_.append(changes->checkpoint, changes->rows, now);
  }
  history_.forget_changes();
}

void ViewStore::on_cut(CheckpointId checkpoint, ProcessingTime now) {
  announced_cut_ = checkpoint;
  if (!history_.on_cut(checkpoint)) return;
  while (!cuts_.empty() && now - cuts_.front().completed > kChangeRetention) cuts_.pop_front();
  cuts_.push_back({{checkpoint, history_.totals_at(*history_.snapshot(history_.epoch_of(checkpoint))).digest}, now});
}

/// The first call after a restore names the restored checkpoint. If that is a cut, the restored rows can be read at once.
void ViewStore::on_complete(CheckpointId checkpoint, ProcessingTime now) {
  last_barrier_ = std::max(last_barrier_, checkpoint);
  if (!is_started_ && checkpoint == announced_cut_) {
    on_barrier(checkpoint, now);
    on_cut(checkpoint, now);
  }
  history_.on_complete(checkpoint, now);
  indexes_.drop_unused(now);
}

std::optional<ViewPage> ViewStore::read(const PageWanted& wanted, ProcessingTime now) {
  start(now);
  std::string_view body = wanted.filter;
  const std::optional<ViewRequest> kind = take_request_kind(body);
  if (!kind) return scan(wanted, unpacked_filter(body, fields_), now);
  ViewPage page;
  switch (*kind) {
    case ViewRequest::Scan: {
      const ViewScan request = unpacked_scan(body, fields_);
      const CheckpointId checkpoint = request.or_newer ? std::max(wanted.checkpoint, history_.cut()) : wanted.checkpoint;
      const std::optional<ViewPage> rows = scan({checkpoint, wanted.from, {}}, request, now);
      if (!rows) return std::nullopt;
      pack_integer(checkpoint, page.rows);
      pack_integer(history_.age_of(checkpoint, now).count(), page.rows);
      return ViewPage{page.rows + rows->rows, rows->next};
    }
    case ViewRequest::Hold: history_.hold(history_.epoch_of(wanted.checkpoint), now); return page;
    case ViewRequest::Cuts: return ViewPage{packed_cuts(cuts_from(wanted.checkpoint, now))};
    case ViewRequest::Changes: {
      const ChangeRange range = unpacked_range(body);
      pack_integer(log_.summarized(wanted.checkpoint, {range.until}).changes_digest, page.rows);
      log_.read(wanted.checkpoint, range, page.rows);
      return page;
    }
  }
  return std::nullopt;
}

/// Also starts or prolongs the logging. For a checkpoint that this job has not reached, it holds and returns the newest cut.
std::vector<CutSummary> ViewStore::cuts_from(CheckpointId after, ProcessingTime now) {
  logs_until_ = now + kChangeRetention;
  log_.set_subscribed();
  log_changes(now);
  if (after > last_barrier_) after = hold(now).checkpoint;
  std::vector<CutSummary> found;
  auto cut = std::ranges::lower_bound(cuts_, after, {}, [](const KnownCut& known) { return known.summary.checkpoint; });
  for (; cut != cuts_.end() && found.size() < kMostListedCuts; ++cut) found.push_back(log_.summarized(after, cut->summary));
  if (cut != cuts_.end()) found.push_back(log_.summarized(after, cuts_.back().summary));
  return found;
}

/// A live read that needs a second page begins an epoch, so that all its pages show the same snapshot.
std::optional<ViewPage> ViewStore::scan(PageWanted wanted, const ViewScan& scan, ProcessingTime now) {
  PagePosition position = PagePosition::of(wanted.from);
  if (wanted.from == 0) position.epoch = wanted.checkpoint == 0 ? ViewHistory::kPresent : history_.epoch_of(wanted.checkpoint);
  const std::optional<ViewHistory::Snapshot> snapshot = history_.snapshot(position.epoch);
  if (!snapshot) return std::nullopt;
  auto [rows, next] = scan_view_page({table_, fields_, history_, *snapshot, indexes_, now}, scan, position.slot);
  if (!next) return ViewPage{std::move(rows)};
  if (position.epoch == ViewHistory::kPresent) position.epoch = history_.begin_epoch(0, now);
  history_.hold(position.epoch, now);
  return ViewPage{std::move(rows), PagePosition{position.epoch, *next}.number()};
}

}  // namespace weir::rows
