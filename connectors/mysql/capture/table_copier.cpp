#include <weir/mysql/table_copier.hpp>

#include <algorithm>

#include <mysqld_error.h>

#include <weir/base/mapped.hpp>
#include <weir/mysql/hashed_rows.hpp>
#include <weir/mysql/log_search.hpp>
#include <weir/mysql/snapshot_query.hpp>

namespace weir::mysql::cdc {
namespace {

constexpr std::size_t kMaxChunkBytes = 32 << 20;
constexpr std::size_t kFirstChunkRows = 256;  // until the size of the rows is known
constexpr int kAttemptsWithoutLock = 20;      // each takes a few round trips

}  // namespace

struct TableCopier::Chunk {
  std::string rows;  // a packed row of rows
  std::size_t count = 0;
  std::size_t last_bytes = 0;
  bool is_last = true;
};

bool TableCopier::copy_some() {
  if (!session_.state.position.partial.empty()) return false;
  if (version_ != session_.version) choose_table();
  if (!copy_) {
    view_.reset();
    return false;
  }
  if (!view_) view_.emplace(session_);
  session_.feed.caught_up_for(Duration(0));
  session_.measure_lag();
  if (copy_->order.is_hashed()) copy_hashed();
  else copy_chunk();
  return true;
}

/// A parent has fewer ancestors than its children, and is copied before them. The scan of parents comes first even in a cycle.
void TableCopier::choose_table() {
  if (!session_.batch.entries.empty()) session_.flush();  // the task retracts the old rows of a table between two batches
  const TrackedTable* chosen = nullptr;
  const Scan* scan = nullptr;
  std::pair<bool, std::size_t> best_rank{true, SIZE_MAX};
  for (const auto& [key, table] : session_.state.tables) {
    if (scan != nullptr && scan->is_mirror && best_rank.second == 0) break;  // a mirror has no scan that ranks higher
    for (const auto& [name, progress] : table.scans) {
      if (!table.is_known || !progress.is_copying) continue;
      Ancestors ancestors = session_.ancestors(table);
      ancestors.erase(table.name);
      const std::pair rank(name != kParentScan, ancestors.size());
      if (rank < best_rank) std::tie(best_rank, chosen, scan) = std::tuple(rank, &table, &session_.scan(name));
    }
  }
  copy_.reset();
  version_ = ++session_.version;
  if (chosen == nullptr) return;
  ScanProgress& progress = session_.edit(chosen->name).scans[scan->name];
  if (progress.last_key.empty()) CopyOrder::choose(progress, chosen->schema);
  const auto shape = KeepingPolicy(session_).shape_of(*scan, chosen->name, chosen->schema, progress);
  copy_.emplace(Copy{progress, shape, CopyOrder(progress, *shape),
                     scan->is_mirror || progress.keeps_rows ? session_.ancestors(*chosen) : Ancestors(),
                     session_.server.has_consistent_reads(chosen->name), std::clamp<std::size_t>(scan->chunk_rows, 1, kFirstChunkRows)});
}

/// Empty if the rows must be selected again.
std::optional<ChunkWindow> TableCopier::read_window(const ReadView::Mark& mark) {
  ChunkWindow window{&copy_->progress, copy_->ancestors};
  if (!mark.is_exact) router_.window = window;
  log_.read_until(mark.high);
  if (!mark.is_exact) window = *std::exchange(router_.window, std::nullopt);
  copy_->failed_attempts = window.is_incomplete ? copy_->failed_attempts + 1 : 0;
  if (window.is_incomplete || version_ != session_.version) return std::nullopt;
  return window;
}

/// Reading the log may block, so it must not happen between the query and COMMIT, while the transaction keeps DDL waiting.
std::optional<ChunkWindow> TableCopier::read_snapshot(const ReadView::Mark& mark, const std::function<void()>& select) {
  const bool is_whole_table = copy_->order.is_hashed();  // too large to select before the window is known to be usable
  std::optional<ChunkWindow> window = is_whole_table ? read_window(mark) : std::nullopt;
  if (window || !is_whole_table) view_->select_and_commit(select);
  else view_->connection().run("COMMIT");
  if (!is_whole_table) return read_window(mark);
  if (window && last_schema_changes(session_.server, session_.position()).contains(copy_->shape->name)) window.reset();
  return window;
}

/// Unless an option asks for it, a table is not locked only so that its rows can be kept.
bool TableCopier::gives_up_instead_of_locking() const {
  const RowShape& shape = *copy_->shape;
  return shape.is_kept && shape.scan->keeping == databases::RowKeeping::IfSmall && !copy_->ancestors.empty();
}

std::nullopt_t TableCopier::give_up_keeping(const std::string& cause) {
  view_.reset();
  KeepingPolicy(session_).stop_keeping(session_.edit(copy_->shape->name), *copy_->shape->scan, cause);
  return std::nullopt;
}

/// Rows without keys and cascades cannot be corrected from the log. They need an exact mark, or a window in which they did not change.
std::optional<ChunkWindow> TableCopier::read(const std::function<void()>& select) {
  const TableName& name = copy_->shape->name;
  try {
    if (!copy_->order.is_hashed() && copy_->ancestors.empty()) {
      view_->await_commits();
      select();
      return read_window({session_.server.log_end()});
    }
    log_.catch_up();
    if (version_ != session_.version) return std::nullopt;
    const int attempts = copy_->has_consistent_reads ? kAttemptsWithoutLock : 1;
    const auto locking = copy_->failed_attempts < attempts ? ReadView::Locking::Avoid : ReadView::Locking::Use;
    if (!copy_->has_consistent_reads) return read_window(view_->select_unversioned(name, locking, select));
    if (locking == ReadView::Locking::Use && gives_up_instead_of_locking())
      return give_up_keeping("receives cascades too often for a snapshot without locks");
    if (locking == ReadView::Locking::Use && !copy_->shape->scan->may_lock_tables)
      throw Failure("the snapshot of table '" + name.text() +
                    "' waits for a pause in its writes, because 'debezium.snapshot.locking.mode' is 'none'");
    return read_snapshot(view_->begin(name, locking), select);
  } catch (const ServerError& error) {
    // The query may have failed because of DDL that the capture has not read yet.
    constexpr auto kSchemaErrors = std::to_array<unsigned>({1049, 1054, 1146, 1176, 1267, 1525});
    const bool is_denied = error.code() == ER_TABLEACCESS_DENIED_ERROR || error.code() == ER_COLUMNACCESS_DENIED_ERROR;
    if (is_denied && copy_->shape->is_kept && !copy_->ancestors.empty())
      return give_up_keeping("has key columns that the user may not read");
    if (is_denied && session_.holds_tables()) {
      view_.reset();
      ScanPolicy(session_).hold(session_.edit(name), error.what());
      return std::nullopt;
    }
    if (std::ranges::count(kSchemaErrors, error.code()) == 0) throw;
    view_.reset();
    log_.catch_up();
    if (version_ == session_.version) throw;
    return std::nullopt;
  }
}

void TableCopier::copy_chunk() {
  Chunk chunk;
  const std::string clauses =
      " FORCE INDEX (PRIMARY)" + copy_->order.clauses_after(copy_->progress.last_key) + " LIMIT " + std::to_string(copy_->limit);
  std::optional<ChunkWindow> window = read([&] {
    select_packed_rows(view_->connection(), *copy_->shape, clauses, [&](std::string_view row) {
      if (!chunk.is_last) return;
      databases::pack_text(chunk.rows, row);
      chunk.last_bytes = row.size();
      chunk.is_last = ++chunk.count < copy_->limit && chunk.rows.size() < kMaxChunkBytes;
    });
  });
  if (!window) return;
  const std::size_t fitting_rows = kMaxChunkBytes / 2 * chunk.count / (chunk.rows.size() + 1);
  copy_->limit = std::max<std::size_t>(1, std::min(fitting_rows, copy_->shape->scan->chunk_rows));
  emit_chunk(chunk, std::move(*window));
}

void TableCopier::emit_chunk(const Chunk& chunk, ChunkWindow window) {
  CopyOrder& order = copy_->order;
  auto& changed = window.rows;
  const std::string end = chunk.is_last ? "" : order.key_of(std::string_view(chunk.rows).substr(chunk.rows.size() - chunk.last_bytes));
  if (!chunk.is_last) {
    const std::vector<std::string> keys = map_keys(changed);
    const std::vector<bool> is_inside = order.at_most(keys, end, session_.server.connection());
    for (std::size_t index = 0; index < keys.size(); ++index) {
      if (!is_inside[index]) changed.erase(keys[index]);
    }
  }
  for (std::string_view rest = chunk.rows; !rest.empty();) {
    const std::string_view row = databases::take_value(rest).text;
    const auto newer = changed.empty() ? changed.end() : changed.find(order.key_of(row));
    add_row(newer == changed.end() ? row : newer->second);
    if (newer != changed.end()) changed.erase(newer);
    // The places of inserted rows among the others are unknown, so a checkpoint must not divide a chunk that may have some.
    if (changed.empty() && session_.is_batch_full()) publish(order.key_of(row));
  }
  std::vector<std::string> inserted = map_keys(changed);
  std::ranges::sort(inserted);
  for (const std::string& key : inserted) add_row(changed[key]);
  if (chunk.is_last) finish();
  else publish(end);
}

void TableCopier::copy_hashed() {
  HashedRows rows;
  std::string last = copy_->progress.last_key;
  const auto select = [&] {
    select_packed_rows(view_->connection(), *copy_->shape, {}, [&](std::string_view row) {
      if (const std::string hash = copy_->order.key_of(row); hash > last) rows.add(hash, row);
    });
  };
  if (!read(select)) return;
  rows.drain([&](std::string_view hash, std::string_view row) {
    if (hash != last && session_.is_batch_full()) publish(last);
    add_row(row);
    last = hash;
  });
  finish();
}

void TableCopier::add_row(std::string_view row) {
  if (row.empty()) return;
  CapturedBatch& batch = session_.batch;
  if (batch.groups.empty() || batch.groups.back().shape != copy_->shape) batch.groups.push_back({copy_->shape});
  batch.add(DatabaseAction::Read, {}, row);
}

void TableCopier::publish(std::string last_key) {
  ScanProgress& progress = session_.edit(copy_->shape->name).scans[copy_->shape->scan->name];
  progress.last_key = std::move(last_key);
  progress.has_copied_rows = true;
  session_.flush();
}

void TableCopier::finish() {
  const RowShape& shape = *copy_->shape;
  ScanProgress& progress = session_.edit(shape.name).scans[shape.scan->name];
  progress = {.has_copied_rows = true,
              .definition = std::move(progress.definition),
              .has_stale_rows = progress.has_stale_rows,
              .keeps_rows = progress.keeps_rows,
              .kept_definition = std::move(progress.kept_definition)};
  if (shape.scan->is_mirror) session_.emit(*shape.scan, shape.name, DatabaseAction::CopyEnd);
  // The cascades that have passed through the table meanwhile have missed the children of its uncopied rows.
  if (session_.state.position.has_copied && !copy_->ancestors.empty())
    session_.suspect_descendants(shape.name, databases::Suspicion::Orphans);
  ++session_.version;
  session_.flush();
}

}  // namespace weir::mysql::cdc
