#include <weir/lake/table_cursor.hpp>

#include <weir/lake/data_input.hpp>

namespace weir::lake {
namespace {

/// Iceberg changes a schema without a snapshot, so the latest rows have the current schema.
bool uses_schema_of_version(const TableReading& reading) {
  return !reading.options.reads_commits() &&
         (reading.format == LakeFormat::Delta || reading.options.version.kind != VersionChoice::Kind::Latest || reading.options.is_tag);
}

}  // namespace

void TableCursor::run(Feed<CursorItem>& feed) {
  constexpr Duration kPollAllowance{5000};  // a slow check for commits does not end the source's idleness
  feed_ = &feed;
  try {
    const std::unique_ptr<TableScan> scan = reading_.open_scan(feed.stop());
    if (!settle_origin(*scan)) return;
    const std::optional<Duration> interval = reading_.options.monitor_interval;
    do {
      read_available(*scan);
      if (!interval) return;
      feed.reached();
      feed.caught_up_for(*interval + kPollAllowance);
    } while (feed.stop().sleep(*interval));
  } catch (const PermanentFailure& failure) {
    reading_.fail(failure.what());
  }
}

/// Returns false if the proposed origin is outdated.
bool TableCursor::settle_origin(TableScan& scan) {
  if (!origin_) {
    origin_ = reading_.origin->get(scan, reading_.options);
    origin_->is_confirmed = true;
  } else if (!origin_->is_confirmed) {
    const ReadOrigin now = choose_origin(scan, reading_.options);
    origin_->is_confirmed = now.uuid == origin_->uuid && now.first == origin_->first && now.last == origin_->last;
  }
  progress_.advance({.step = origin_->has_snapshot ? 0 : 1, .base = origin_->first, .base_sequence = origin_->first_sequence});
  push({.position = progress_.position(), .origin = origin_});
  return origin_->is_confirmed;
}

void TableCursor::read_available(TableScan& scan) {
  const ReadPosition& position = progress_.position();
  if (!reading_.options.reads_commits() && position.step > 0) return;  // the version may have expired since
  if (scan.refresh().uuid != origin_->uuid)
    throw PermanentFailure("it was replaced by another table since the job started; start over to read the new one");
  const VersionId last = reading_.options.monitor_interval ? scan.resolve(reading_.options.end) : origin_->last;
  const ScanSchema current = scan.schema(std::nullopt);
  const ScanSchema schema = uses_schema_of_version(reading_) && last != kNoVersion ? scan.schema(last) : current;
  const Projection projection(decoder_.declared(), schema, &current.root);
  ScanRequest request{schema, decoder_.pruning(projection)};

  if (position.step == 0) read_step(scan, projection, {.version = origin_->first, .added = scan.plan_version(origin_->first, request)});
  while (position.base != last && !has_enough()) {
    request.after_sequence = position.base_sequence;
    CommitPlan commit = scan.plan_commit(position.base, last, request);
    progress_.require_next_commit(commit.version);
    if (!accepts(commit)) {
      commit.added = {};
      if (counts_plans_) commits_skipped_.add();
    }
    read_step(scan, projection, std::move(commit));
  }
  if (!has_enough()) progress_.require_next_commit(std::nullopt);
}

/// Returns false for a commit that the options skip. Throws if it removes rows and they do not say what to do.
bool TableCursor::accepts(const CommitPlan& commit) const {
  if (!commit.removes_rows) return true;
  const ReadOptions& options = reading_.options;
  const bool adds_files = !commit.added.files.empty() || commit.added.pruned_files > 0;
  if (!adds_files && options.skips_deletes) return false;
  if (adds_files && options.on_update != ReadOptions::OnUpdate::Fail) return options.on_update == ReadOptions::OnUpdate::ReadAddedFiles;
  const bool is_delta = reading_.format == LakeFormat::Delta;
  const char* const option = is_delta ? (adds_files ? "skipChangeCommits" : "ignoreDeletes")
                                      : (adds_files ? "streaming-skip-overwrite-snapshots" : "streaming-skip-delete-snapshots");
  throw PermanentFailure((is_delta ? "version " : "snapshot ") + std::to_string(commit.version) + " (" + commit.operation + ") " +
                         (adds_files ? "updates or deletes" : "deletes") + " rows, but the source reads only appended rows; set '" +
                         option + "' = 'true' to skip such commits" + (adds_files ? ", including the rows that they add" : ""));
}

void TableCursor::read_step(TableScan& scan, const Projection& projection, CommitPlan step) {
  ScanPlan& plan = step.added;
  if (counts_plans_) files_pruned_.add(plan.pruned_files);
  if (!plan.files.empty()) feed_->caught_up_for(Duration(0));
  std::ranges::sort(plan.files, {}, [](const ScanFile& file) { return std::tie(file.sequence, file.file.path); });
  PlanDeletes deletes(scan.folder(), projection.schema(), plan);
  ReadPosition next{.step = progress_.position().step,
                    .base = progress_.position().base,
                    .commit = step.version,
                    .base_sequence = progress_.position().base_sequence};
  for (const ScanFile& file : plan.files) {
    if (next.sequence != file.sequence || next.path != file.file.path) next.part = 0;  // a table may list a file twice
    next.sequence = file.sequence;
    next.path = file.file.path;
    const std::int64_t parts = std::clamp<std::int64_t>((file.file.bytes - 1) / origin_->split_bytes + 1, 1, ReadProgress::kShards);
    for (std::int64_t part = 0; part < parts; ++part, ++next.part) {
      const std::optional<std::int64_t> row = progress_.first_unread(next);
      if (!row) continue;
      next.row = *row;
      read_part({file, next, part, parts}, projection, deletes);
      if (has_enough()) return;
    }
  }
  push({{.step = next.step + 1, .base = step.version, .base_sequence = scan.sequence_of(step.version)}});
}

void TableCursor::read_part(const FilePart& part, const Projection& projection, PlanDeletes& deletes) {
  constexpr std::size_t kLeastRows = 256;  // fewer are not worth a handover between threads
  const TableFile& file = part.file.file;
  const FileFields fields(projection, part.file.constants);
  FileDeletes file_deletes(deletes, part.file);
  const RowDecoder::NextRows next = decoder_.open({.name = file.path,
                                                   .input = open_data_input(deletes.folder(), file.path, file.bytes),
                                                   .wanted = projection.wanted(),
                                                   .from = {.rows = part.from.row},
                                                   .resolver = &fields,
                                                   .part = part.part,
                                                   .parts = part.parts},
                                                  file_deletes);
  if (part.part == 0) files_opened_.add();
  ReadPosition position = part.from;
  while (std::optional<DecodedRows> rows = next(std::max(kLeastRows, batch_rows_.load(std::memory_order_relaxed)))) {
    feed_->reached();
    if (!rows->positions.empty()) position.row = rows->positions.back() + 1;
    push({position, *std::move(rows)});
    if (has_enough()) return;
  }
  position.row = ReadPosition::kAllRows;
  push({position});
}

void TableCursor::push(CursorItem item) {
  constexpr std::size_t kBatchBytes = 64 << 10;  // lets the feed hold 16 batches, whose size the Parquet reader bounds
  const std::size_t rows = item.rows.positions.size();
  rows_ += rows;
  progress_.advance(item.position);
  feed_->push(std::move(item), rows > 0 ? kBatchBytes : 0);
}

}  // namespace weir::lake
