#include <weir/sql/view_source.hpp>

#include <weir/base/error_codes.hpp>
#include <weir/base/hash.hpp>
#include <weir/dataflow/source_transactions.hpp>
#include <weir/rows/packed_rows.hpp>
#include <weir/rows/row_table.hpp>
#include <weir/rows/view_rows.hpp>
#include <weir/sql/view_feed.hpp>
#include <weir/tables/table_nodes.hpp>

namespace weir::sql {
namespace {

class RemoteViewSource final : public SourceOperator, public SourceTransactions {
 public:
  /// The paths of `plan` refer to the columns of `view`.
  RemoteViewSource(RemoteView view, rows::ReadPlan plan) : view_(std::move(view)), plan_(std::move(plan)) {}

  bool opens_ahead() const override { return true; }

  void open(OperatorContext& context) override {
    context_ = &context;
    table_ = &rows::RowTable::declare(context.state(), "rows", {});
    progress_ = &context.state().list<std::string>("progress", ChunkKind::Union);
  }

  SourceConsistency consistency() const override {
    if (phase_ != Phase::Receiving && !update_.is_snapshot) return SourceConsistency::InsideTransaction;
    return progress_->empty() || progress_->front().empty() ? SourceConsistency::Copying : SourceConsistency::BetweenTransactions;
  }

  Poll poll(std::size_t max_records) override {
    if (phase_ == Phase::Receiving) return receive();
    if (phase_ == Phase::Comparing) compare_some();
    else emit_some(max_records);
    return {};
  }

 private:
  /// Retractions come first, so that a key of the view never has two rows.
  enum class Phase : std::uint8_t { Receiving, Comparing, Retracting, Inserting };

  static constexpr std::size_t kRowsPerStep = 8192;      // keeps a call within about a millisecond
  static constexpr std::size_t kBytesPerStep = 4 << 20;  // bounds a batch of wide rows

  Poll receive() {
    if (!feed_) {
      adapt_state();
      feed_.emplace(view_, progress_->front(), *context_);
    }
    std::optional<ViewFeed::Update> update = feed_->poll();
    if (!update) return feed_->pause() == Duration(0) ? Poll() : Poll{Poll::State::Wait, context_->now() + feed_->pause()};
    update_ = std::move(*update);
    progress_->front().clear();
    enter(update_.is_snapshot ? Phase::Comparing : Phase::Retracting);
    return {};
  }

  /// After an upgrade, the job may read other columns. The values of added ones come with a new snapshot.
  void adapt_state() {
    const std::string columns = rows::packed_columns(view_.columns);
    if (progress_->empty()) *progress_ = {"", columns};
    if (progress_->back() == columns) return;
    PackedProjection projection(rows::unpacked_columns(std::exchange(progress_->back(), columns)), view_.columns);
    if (projection.missing()) progress_->front().clear();
    RowCounts converted;
    for (rows::Slot slot = 0; slot < table_->slots(); ++slot) {
      if (!table_->is_live(slot)) continue;
      std::string_view row = table_->key(slot).bytes;
      converted[projection.take(row)] += count_at(slot);
      table_->erase(slot);
    }
    for (const auto& [row, count] : converted) add(row, count);
  }

  void enter(Phase phase) {
    phase_ = phase;
    if (phase == Phase::Receiving) progress_->front() = std::exchange(update_, {}).position;
    next_slot_ = 0;
    next_row_ = update_.rows.begin();
  }

  /// Turns a snapshot into its difference from the emitted rows.
  void compare_some() {
    for (std::size_t step = 0; step < kRowsPerStep && next_slot_ < table_->slots(); ++step, ++next_slot_) {
      if (table_->is_live(next_slot_)) update_.rows[std::string(table_->key(next_slot_).bytes)] -= count_at(next_slot_);
    }
    if (next_slot_ >= table_->slots()) enter(Phase::Retracting);
  }

  void emit_some(std::size_t max_records) {
    const std::int64_t sign = phase_ == Phase::Retracting ? -1 : 1;
    rows::CopiedRows taken;
    const auto has_room = [&] { return taken.size() < max_records && taken.bytes() < kBytesPerStep; };
    for (std::size_t step = 0; step < kRowsPerStep && next_row_ != update_.rows.end() && has_room(); ++step) {
      auto& [row, count] = *next_row_;
      if (count * sign <= 0) {
        next_row_ = count == 0 ? update_.rows.erase(next_row_) : std::next(next_row_);
        continue;
      }
      taken.add(row);
      add(row, sign);
      count -= sign;
    }
    if (const std::size_t size = taken.size(); size > 0) emit(taken.take(view_.columns), size, static_cast<rows::Sign>(sign));
    if (next_row_ == update_.rows.end()) enter(phase_ == Phase::Retracting ? Phase::Inserting : Phase::Receiving);
  }

  void emit(const rows::Vectors& read, std::size_t size, rows::Sign sign) {
    rows::Vectors columns;
    for (const rows::FieldPath& path : plan_.columns) columns.push_back(rows::field_at(read[path.front()], path));
    rows::RowBatchPtr batch = rows::make_batch(plan_.type, std::move(columns), size);
    batch->signs.assign(size, sign);
    context_->emit(0, std::move(batch));
  }

  std::int64_t count_at(rows::Slot slot) const {
    return rows::stored_as<std::int64_t>(table_->value(slot), "the stored copy of a materialized view is corrupt");
  }

  void add(std::string_view row, std::int64_t count) {
    const rows::Slot slot = table_->find_or_add(rows::key_in(hash_bytes(row), row), sizeof(count)).first;
    count += count_at(slot);
    if (count == 0) table_->erase(slot);
    else table_->store(slot, count);
  }

  const RemoteView view_;
  const rows::ReadPlan plan_;
  OperatorContext* context_ = nullptr;
  rows::RowTable* table_ = nullptr;
  std::vector<std::string>* progress_ = nullptr;
  std::optional<ViewFeed> feed_;
  Phase phase_ = Phase::Receiving;
  ViewFeed::Update update_;  // what remains to be emitted
  rows::Slot next_slot_ = 0;
  RowCounts::iterator next_row_;
};

class RemoteViewConnector final : public rows::TableConnector {
 public:
  explicit RemoteViewConnector(StoredCatalog& catalog) : catalog_(catalog) {}

  rows::SourceProperties reading(const rows::TableSpec& table) const override {
    job_of(table);
    return {.changes = rows::RowChanges::Changes, .transactional = true};
  }

  rows::SinkProperties writing(const rows::TableSpec& /*table*/) const override {
    throw rows::TableError({}, "a materialized view can only be read", error_codes::kOneWayConnector);
  }

  void check_trial(const rows::TableSpec& /*table*/) const override {}
  GraphNode source(const rows::TableSpec& table, const rows::ReadPlan& plan) const override {
    RemoteView view{job_of(table), catalog_.use(CatalogObject::Kind::Table, {table.name})->name.text, {}};
    rows::ReadPlan narrowed = plan;
    rows::ColumnList read;
    for (rows::FieldPath& path : narrowed.columns) {
      if (!rows::index_among(read, path.front())) read.push_back(path.front());
      path.front() = rows::index_among(read, path.front()).value();
    }
    view.columns = rows::fields_of(table, read);
    for (const rows::Field& column : view.columns) catalog_.note_column(column.name);
    GraphNode node;
    node.kind = GraphNode::Kind::Source;
    node.times = GraphNode::Times::None;
    node.parallelism = node.most_parallelism = 1;
    node.make = [view, narrowed] { return std::make_unique<RemoteViewSource>(view, narrowed); };
    return node;
  }

 private:
  std::uint64_t job_of(const rows::TableSpec& table) const {
    const CatalogObject* view = catalog_.object(CatalogObject::Kind::Table, table.name);
    if (view != nullptr && view->job != 0) return view->job;
    throw rows::TableError({.option = "connector"}, "a table cannot have the connector 'view'; select from the materialized view by name");
  }

  StoredCatalog& catalog_;
};

}  // namespace

rows::TableConnectors with_view_connector(rows::TableConnectors connectors, StoredCatalog& catalog) {
  connectors.by_name[kViewConnector] = std::make_shared<RemoteViewConnector>(catalog);
  return connectors;
}

}  // namespace weir::sql
