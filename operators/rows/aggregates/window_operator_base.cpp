#include <weir/rows/window_operator_base.hpp>

#include <algorithm>

#include <weir/rows/calendar.hpp>

namespace weir::rows {

struct ClosedWindows {
  std::uint32_t first_group = 0;
  std::uint32_t end_group = 0;
  std::int64_t until_ms = 0;
};
WEIR_RECORD(ClosedWindows, first_group, end_group, until_ms);

namespace {

constexpr std::uint32_t kLatePort = 1;
constexpr std::size_t kTimersInOneStep = 4096;
constexpr std::size_t kStepsOfWaking = 128;  // so that loaded pages which turn out not to be due can be evicted again
constexpr std::int64_t kEndOfTime = EventTime::max().ms;

/// Returns the smallest event time in the batch, or the maximum time if the windows do not use the rows' event times.
EventTime earliest_time(const RowBatch& rows, const Windows& windows) {
  EventTime earliest = EventTime::max();
  if (windows.clock != Windows::Clock::Watermark || windows.kind == Windows::Kind::Given) return earliest;
  const Vector& column = rows.column(windows.time_column);
  for (std::size_t row = 0; row < rows.size(); ++row) {
    if (!column.is_null(row)) earliest.ms = std::min(earliest.ms, column.values<std::int64_t>()[row]);
  }
  return earliest;
}

}  // namespace

KeyChains::Id KeyChains::find_or_add(const RowKey& key) {
  const Id chain = keys_.find_or_add(key).first;
  if (chain >= chains_.size()) chains_.resize(std::size_t{chain} + 1);
  return chain;
}

KeyChains::Chain::iterator KeyChains::link(Id chain, std::int64_t time, Slot group) {
  if (group >= of_groups_.size()) of_groups_.resize(std::size_t{group} + 1);
  of_groups_[group] = chain;
  return chains_[chain].insert_or_assign(chains_[chain].end(), time, group);
}

void KeyChains::unlink(std::int64_t time, Slot group) {
  Chain& chain = chains_[of_group(group)];
  // During a restore, another group may have taken over this time.
  if (const auto found = chain.find(time); found != chain.end() && found->second == group) chain.erase(found);
  release(of_group(group));
}

void KeyChains::release(Id chain) {
  if (chains_[chain].empty() && keys_.is_live(chain)) keys_.erase(chain);
}

WindowOperatorBase::WindowOperatorBase(WindowAggregateSpec spec)
    : spec_(std::move(spec)),
      slicer_(spec_.windows),
      aggregates_(spec_.aggregate.calls, spec_.aggregate.input->fields(), spec_.aggregate.signs()),
      adder_(aggregates_, spec_.aggregate.merged),
      sent_results_(aggregates_.make_results()) {}

void WindowOperatorBase::open(OperatorContext& context) {
  ContextOperator::open(context);
  if (OperatorMetrics* metrics = context.metrics()) metrics->mark_late(kLatePort);
  stored_closed_ = &context.state().list<ClosedWindows>("closed", ChunkKind::Union);
  const auto forget = [this](Slot slot, const RowKey&, const GroupHead& head) {
    timers_.cancel(slot);
    forgetting(slot, head);
  };
  const auto restore = [this](Slot slot, const RowKey& key, const GroupHead& head) { restored(slot, key, head); };
  Fields key = spec_.aggregate.key_fields();
  key.insert(key.begin(), {"time", DataType::of(TypeId::BigInt)});
  // Each window of HOP reads many slices, and a row reads the sessions around it. Both would unpack groups again and again.
  const bool revisits_groups = windows().kind == Windows::Kind::Hop || windows().kind == Windows::Kind::Session;
  table_.emplace(context, aggregates_,
                 GroupTable::Options{.key = std::move(key),
                                     .forgetting = forget,
                                     .restored = restore,
                                     .by_partition = chains_groups(),
                                     .due = [this](const GroupHead& head) { return due(head); },
                                     .packs_small_bags = !revisits_groups});
  timers_.follow(table_->groups());
  read_closed();
  wake_for_timers();
}

void WindowOperatorBase::catch_up() {
  table_->catch_up();
  read_closed();
  wake_for_timers();
}

void WindowOperatorBase::read_closed() {
  if (stored_closed_->empty()) return;
  const KeyOwnership& ownership = context().state().scope().ownership;
  restored_closed_.assign(ownership.groups, kNoTime);
  for (const ClosedWindows& range : *stored_closed_) {
    const KeyGroup end = std::min(range.end_group, ownership.range.end);
    for (KeyGroup group = std::max(range.first_group, ownership.range.first); group < end; ++group)
      restored_closed_[group] = range.until_ms;
  }
}

void WindowOperatorBase::before_snapshot(CheckpointId checkpoint) {
  table_->before_snapshot(checkpoint);
  if (!restored_closed_.empty() && std::ranges::max(restored_closed_) <= closed_) restored_closed_.clear();
  const KeyGroupRange range = context().state().scope().ownership.range;
  stored_closed_->clear();
  for (KeyGroup group = range.first; group < range.end; ++group) {
    const std::int64_t until = restored_closed_.empty() ? closed_ : std::max(closed_, restored_closed_[group]);
    if (stored_closed_->empty() || stored_closed_->back().until_ms != until) stored_closed_->push_back({group, group, until});
    ++stored_closed_->back().end_group;
  }
}

std::int64_t WindowOperatorBase::open_from(std::uint64_t hash) const {
  if (windows().clock == Windows::Clock::Processing) return kNoTime + 2;
  if (restored_closed_.empty()) return closed_ + 2;
  return std::max(closed_, restored_closed_[key_group_of(hash, static_cast<std::uint32_t>(restored_closed_.size()))]) + 2;
}

std::int64_t WindowOperatorBase::now() {
  if (windows().clock == Windows::Clock::Processing) now_ = std::max(now_, context().now().ms);
  return now_;
}

void WindowOperatorBase::process(BatchPtr batch, std::uint32_t /*input*/) {
  const std::size_t late = add(rows_of(*batch));
  if (late > 0 && context().metrics() != nullptr) {
    context().metrics()->drop_late(kLatePort, late);
    context().metrics()->count_lateness(earliest_time(rows_of(*batch), windows()), context().watermark());
  }
  wake_for_timers();
}

std::span<const RowKey> WindowOperatorBase::find_keys(const RowBatch& rows, const Vectors& key) {
  in_batch_.assign(key, rows.size());
  keys_.assign(in_batch_.of_firsts(key), in_batch_.of_firsts(rows.columns_at(spec_.aggregate.key.partitioned_by)), in_batch_.size());
  return keys_.all();
}

RowKey WindowOperatorBase::without_time(const RowKey& key) {
  std::string_view bytes = key.bytes;
  unpack_integer(bytes);
  return key_in(key.hash, bytes);
}

RowKey WindowOperatorBase::with_time(std::int64_t time, const RowKey& key) {
  key_.clear();
  pack_integer(time, key_);
  key_ += key.bytes;
  return key_in(key.hash, key_);
}

Progress WindowOperatorBase::on_watermark(EventTime time) {
  if (time != EventTime::max() && windows().clock != Windows::Clock::Watermark) return Progress::Done;
  return close_until(slicer_.clock().closed_until(time.ms));
}

/// Late rows of a changelog are not held back, since a retraction must not overtake its row.
std::optional<Duration> WindowOperatorBase::lateness_horizon() const {
  if (windows().clock != Windows::Clock::Watermark || spec_.aggregate.input->has_signs()) return std::nullopt;
  if (windows().kind == Windows::Kind::Session || windows().kind == Windows::Kind::Given) return Duration::max();
  return Duration(windows().size_ms) + (windows().zone.is_fixed() ? 0h : 24h);  // a change of the zone's offset lengthens a window
}

Progress WindowOperatorBase::on_processing_time(ProcessingTime /*now*/) {
  const Progress progress = close_until(slicer_.clock().closed_until(now() - 1));
  wake_for_timers();
  return progress;
}

void WindowOperatorBase::wake_for_timers() {
  if (windows().clock != Windows::Clock::Processing) return;
  const std::optional<std::int64_t> end = timers_.earliest();
  if (!end) return;
  const std::int64_t from = now();
  const std::int64_t wait = std::max<std::int64_t>(*end - 1 - slicer_.clock().closed_until(from - 1), 0);
  // Polls every second, since the clocks may go forward.
  context().wake_at({from + (windows().zone.is_fixed() ? wait : std::min(wait, kMsPerSecond))});
}

Progress WindowOperatorBase::close_until(std::int64_t closed) {
  if (closed != kEndOfTime) closed_ = std::max(closed_, closed);
  for (std::size_t fired = 0;; ++fired) {
    while (fired < kTimersInOneStep && timers_.wake_some(closed == kEndOfTime ? closed : closed + 1)) fired += kStepsOfWaking;
    const std::optional<std::int64_t> end = timers_.earliest();
    const bool is_done = !end || *end - 1 > closed;
    if (is_done || fired >= kTimersInOneStep || sent_ends_.size() >= context().batch_records()) {
      flush();
      return is_done ? Progress::Done : Progress::More;
    }
    closed_ = std::max(closed_, *end - 1);
    fire(timers_.take_due(*end), *end);
  }
}

void WindowOperatorBase::send(Group group, Slot keyed, std::int64_t start, std::int64_t end) {
  if (head_of(group).rows <= 0) return;
  std::string_view key = table_->key(keyed).bytes;
  unpack_integer(key);
  if (!spec_.spreads_rows) sent_keys_.add(key);
  aggregates_.request_results({&group, 1}, sent_results_);
  sent_starts_.push_back(start);
  sent_ends_.push_back(end);
}

void WindowOperatorBase::flush() {
  if (sent_ends_.empty()) return;
  aggregates_.collect_results(sent_results_);
  const Vectors results = share(std::exchange(sent_results_, aggregates_.make_results()));
  Vectors bounds = slicer_.bounds_of(sent_starts_, sent_ends_);
  if (windows().kind == Windows::Kind::Given) bounds.erase(bounds.begin());
  Vectors columns;
  if (spec_.spreads_rows) {
    columns = spread(*results.front(), bounds);
  } else {
    columns = sent_keys_.take(spec_.aggregate.key_fields());
    columns.insert(columns.end(), results.begin(), results.end());
    columns.insert(columns.end(), bounds.begin(), bounds.end());
  }
  sent_starts_.clear();
  sent_ends_.clear();

  const std::span<const std::int64_t> times = columns.back()->values<std::int64_t>();
  RowBatchPtr out = make_batch(spec_.aggregate.output, std::move(columns), times.size());
  std::ranges::transform(times, out->times.begin(), [](std::int64_t time) { return EventTime{time}; });
  for (BatchPtr& part : in_parts(std::move(out), context().batch_records())) context().emit(0, std::move(part));
}

Vectors WindowOperatorBase::spread(const Vector& lists, const Vectors& bounds) {
  RowNumbers windows;
  for (std::uint32_t window = 0; window < lists.size(); ++window) windows.resize(lists.end_of(window), window);
  Vectors columns = lists.child().children();
  for (const VectorPtr& bound : bounds) columns.push_back(gather(*bound, windows));
  return columns;
}

}  // namespace weir::rows
