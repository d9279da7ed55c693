#include <weir/lake/table_source.hpp>

#include <weir/lake/table_cursor.hpp>
#include <weir/state/annotations.hpp>

namespace weir::lake {

/// Emits the items of a TableCursor, and records how far it has come.
class TableSource::Reader final : public AnySplitReader {
 public:
  Reader(TableSource& source, const SplitPosition& from, OperatorContext& context)
      : source_(source),
        context_(context),
        emitted_(from.record),
        must_store_proposal_(source.origin_ && !source.origin_->is_confirmed),
        cursor_(source.reading_, *source.decoder_, {source.origin_, source.progress_, context.task() == 0, *source.stored_fields_}) {
    hold_watermark();
  }

  ReadResult read_any(AnyBatch& batch, std::size_t max_records) override {
    if (!source_.progress_.has_shards()) return ReadResult::end();
    if (std::exchange(must_store_proposal_, false)) return ReadResult::store_position();
    cursor_.set_batch_rows(max_records);
    if (!feed_) feed_.emplace(context_, [this](Feed<CursorItem>& feed) { cursor_.run(feed); });
    if (rows_ == nullptr) {
      item_ = feed_->next();
      if (item_ == nullptr) return feed_->ended() ? ReadResult::end() : feed_->wait();
      if (item_->rows.positions.empty()) return take_progress();
      rows_ = &item_->rows;
      further_ = 0;
    }
    take_rows(batch, std::min(max_records, rows_->positions.size() - taken_));
    return ReadResult::more();
  }

  SplitPosition position() const override { return {emitted_, emitted_}; }

 private:
  ReadResult take_progress() {
    if (item_->origin && !item_->origin->is_confirmed) {
      throw Failure("the table " + source_.reading_.address.text() +
                    " got a new commit while the job was starting; the job restarts once, so that all tasks read the same version");
    }
    const bool is_new_stream = !source_.origin_ && source_.reading_.options.monitor_interval;
    if (item_->origin) source_.origin_ = item_->origin;
    if (item_->fields) *source_.stored_fields_ = *item_->fields;
    source_.progress_.advance(item_->position);
    if (item_->position.is_between_steps() && std::exchange(holds_watermark_, false)) context_.forward({SplitEvent::Kind::Closed, holder_});
    return is_new_stream ? ReadResult::store_position() : ReadResult::more();
  }

  void take_rows(AnyBatch& batch, std::size_t count) {
    hold_watermark();
    rows_->fill(batch, taken_, count);
    taken_ += count;
    emitted_ += static_cast<std::int64_t>(count);
    ReadPosition reached = item_->position;
    if (taken_ == rows_->positions.size()) {
      rows_ = further_ < item_->further_rows.size() ? &item_->further_rows[further_++] : nullptr;
      taken_ = 0;
    }
    if (rows_ != nullptr) reached.row = rows_->positions[taken_];
    source_.progress_.advance(reached);
  }

  /// The rows of a commit have no order, so a second split without rows holds back the watermark until the commit has been read.
  void hold_watermark() {
    holds_watermark_ = true;
    context_.forward({SplitEvent::Kind::Opened, holder_});
  }

  TableSource& source_;
  OperatorContext& context_;
  const std::shared_ptr<const std::string> holder_ = std::make_shared<const std::string>("of the current commit");  // shared with events
  bool holds_watermark_ = false;
  std::int64_t emitted_;
  bool must_store_proposal_;
  const CursorItem* item_ = nullptr;
  const DecodedRows* rows_ = nullptr;  // its current batch; null after the last
  std::size_t further_ = 0;            // the index of its next batch
  std::size_t taken_ = 0;              // of rows_
  TableCursor cursor_;
  std::optional<Feed<CursorItem>> feed_;
};

void TableSource::check_table(const StartCheck& check) const {
  const StopSignal stop;
  if (check.kind != StartCheck::Kind::Deferred) reading_.open_scan(stop)->refresh();
}

void TableSource::begin(OperatorContext& context, std::vector<std::string> /*known*/) {
  stored_origins_ = &context.state().list<ReadOrigin>("origin", ChunkKind::Union);
  stored_positions_ = &context.state().list<ShardPositions>("shards", ChunkKind::Union);
  stored_fields_ = &context.state().list<BoundField>(annotation_name("fields"), ChunkKind::Union);
  if (context.task() != 0) stored_fields_->clear();
  std::uint32_t tasks = context.parallelism();
  if (!stored_origins_->empty()) {
    restore_origin();
  } else if (context.attempt().job != 0 && tasks > 1) {
    if (context.checkpointed()) propose_origin();
    else tasks = 1;
  } else if (context.checkpointed() && reading_.origin->has_several_scans()) {
    propose_origin();  // another scan may store the version in a checkpoint before this one starts to read
    origin_->is_confirmed = true;
  }
  progress_ = ReadProgress(*stored_positions_, context.task(), tasks);
  for (std::uint32_t task = 1; task <= tasks; ++task) splits_.push_back(std::to_string(task) + " of " + std::to_string(tasks));
}

void TableSource::restore_origin() {
  origin_ = std::ranges::max(*stored_origins_, {}, [](const ReadOrigin& origin) {
    return std::tie(origin.is_confirmed, origin.revision, origin.first, origin.last, origin.uuid);
  });
  origin_->is_confirmed = true;
  const std::string bounds = bounds_of(reading_.options);
  if (!bounds.empty() && bounds != origin_->bounds)
    reading_.fail("the job's state is from reading other versions than its options select now; restore the options or start over");
  origin_->bounds = bounds;
}

/// This blocks the task, because the proposal must precede its first checkpoint.
void TableSource::propose_origin() {
  try {
    const StopSignal never;
    origin_ = reading_.origin->get(*reading_.open_scan(never), reading_.options);
  } catch (const PermanentFailure& failure) {
    reading_.fail(failure.what());
  }
}

bool TableSource::is_pruned(const std::string& split) const { return std::ranges::count(splits_, split) == 0; }

void TableSource::on_snapshot(CheckpointId /*checkpoint*/, const SplitPositions& /*positions*/) {
  if (origin_) *stored_origins_ = {*origin_};
  *stored_positions_ = progress_.stored();
}

SourceConsistency TableSource::consistency() const {
  if (!reading_.changelog_buffer_bytes) return SourceConsistency::BetweenTransactions;
  if (progress_.position().step == 0) return SourceConsistency::Copying;
  return progress_.position().is_between_steps() ? SourceConsistency::BetweenTransactions : SourceConsistency::InsideTransaction;
}

std::unique_ptr<AnySplitReader> TableSource::open_reader(const SplitPosition& from, OperatorContext& context) {
  return std::make_unique<Reader>(*this, from, context);
}

}  // namespace weir::lake
