#include <weir/postgres_tables/cdc_source.hpp>

#include <algorithm>
#include <utility>

#include <weir/connectors/scan_fault.hpp>
#include <weir/connectors/warning.hpp>
#include <weir/dataflow/operator_clock.hpp>
#include <weir/postgres/table_capture.hpp>
#include <weir/postgres_tables/kept_tuples.hpp>
#include <weir/tables/picked_columns.hpp>
#include <weir/tables/row_layout.hpp>
#include <weir/tables/table_nodes.hpp>
#include <weir/tables/table_reader.hpp>

namespace weir::rows {
namespace {

constexpr std::size_t kEventAction = 0;
constexpr std::size_t kEventChange = 1;
constexpr std::size_t kEventCommitted = 2;

struct CdcScan : TableRead {
  PickedColumns picked;  // of the paths that are not metadata
  RowLayoutPtr events;
};

RowLayoutPtr event_layout(const Fields& fields) {
  const DataType row = DataType::row(fields).or_null();
  return std::make_shared<RowLayout>(Fields{{"action", DataType::of(TypeId::TinyInt).not_null()},
                                            {"change", DataType::row({{"before", row}, {"after", row}}).not_null()},
                                            {"committed", DataType::of(TypeId::TimestampLtz, kMillisPrecision).not_null()},
                                            {"transaction", DataType::of(TypeId::Int).not_null()},
                                            {"lsn", DataType::of(TypeId::BigInt).not_null()}});
}

CdcScan cdc_scan_of(const TableRead& read) {
  const TableSpec& table = read.table;
  std::vector<FieldPath> paths = read.plan.columns;
  std::erase_if(paths, [&](const FieldPath& path) { return table.columns[path.front()].metadata.has_value(); });
  const ColumnList physical = physical_columns(table);
  if (physical.empty()) throw TableError("the connector 'postgres-cdc' needs a column that is not METADATA");
  ColumnList key = table.primary_key;
  std::erase_if(key, [&](std::uint32_t column) { return table.columns[column].metadata.has_value(); });
  const PickedColumns picked(paths, key, physical.front());
  return {read, picked, event_layout(fields_of(table, picked.columns()))};
}

/// The rows of a batch, by the events that they come from.
struct EventRows {
  RowNumbers events;
  std::vector<Sign> signs;
};

/// The events of one scan within one read.
class ScanEvents {
 public:
  explicit ScanEvents(CdcScan scan) : scan_(std::move(scan)), records_(scan_.events) {}

  const CdcScan& scan() const { return scan_; }
  bool empty() const { return tables_.empty(); }

  void add(postgres::ChangeMaker& maker, const postgres::Captured& captured, std::int64_t number) {
    const ValueType& list = scan_.events->list();
    if (list.add(records_.list(), [&](void* record) { return maker.fill(record, *list.element, captured, number); }))
      tables_.push_back(maker.table().name);
  }

  void move_to(AnyBatch& batch) {
    const Vectors events = records_.take();
    EventRows rows = rows_of_events(events);
    const Vectors values = scan_.picked.pick(values_of(*events[kEventChange], rows)->children());
    Vectors columns;
    for (std::size_t next = 0; const FieldPath& path : scan_.plan.columns) {
      const auto& metadata = scan_.table.columns[path.front()].metadata;
      columns.push_back(metadata ? metadata_of(*metadata, events, rows) : values[next++]);
    }
    fill_batch(batch, std::move(columns), rows.events.size());
    if (scan_.plan.type->has_signs()) rows_of(batch).signs = std::move(rows.signs);
    tables_.clear();
  }

 private:
  static PostgresAction action_at(const Vectors& events, std::uint32_t event) {
    return static_cast<PostgresAction>(events[kEventAction]->values<std::int32_t>()[event]);
  }

  EventRows rows_of_events(const Vectors& events) const {
    const Vector& before = events[kEventChange]->child(0);
    const Vector& after = events[kEventChange]->child(1);
    EventRows rows;
    const auto add = [&](std::uint32_t event, Sign sign) {
      rows.events.push_back(event);
      rows.signs.push_back(sign);
    };
    for (std::uint32_t event = 0; event < before.size(); ++event) {
      const auto is_same = [&](std::uint32_t column) {
        if (scan_.table.columns[column].metadata) return true;
        const std::uint32_t place = scan_.picked.place_of(column);
        return compare(before.child(place), event, after.child(place), event) == 0;
      };
      const bool is_replaced = scan_.plan.as_upserts && !after.is_null(event) && std::ranges::all_of(scan_.table.primary_key, is_same);
      const bool retracts = !before.is_null(event) && !is_replaced;
      if (retracts) add(event, -1);
      const bool is_insertion = scan_.plan.as_upserts && (retracts || action_at(events, event) == PostgresAction::Insert);
      if (!after.is_null(event)) add(event, is_insertion ? kInsertion : Sign{1});
    }
    return rows;
  }

  static VectorPtr values_of(const Vector& changes, const EventRows& rows) {
    if (std::ranges::find(rows.signs, -1) == rows.signs.end()) return gather(changes.child(1), rows.events);
    Vector both = changes.child(0).copy();
    both.append(changes.child(1));
    RowNumbers places = rows.events;
    for (std::size_t row = 0; row < places.size(); ++row)
      places[row] += rows.signs[row] > 0 ? static_cast<std::uint32_t>(changes.size()) : 0;
    return gather(both, places);
  }

  VectorPtr metadata_of(const std::string& key, const Vectors& events, const EventRows& rows) const {
    const std::size_t size = rows.events.size();
    if (key.ends_with("_name")) return names_of(key, rows);
    Vector values(key == "op_ts" ? Storage::Int64 : Storage::Text);
    for (std::size_t row = 0; row < size; ++row) {
      const PostgresAction action = action_at(events, rows.events[row]);
      const bool came = rows.signs[row] > 0;
      if (values.storage() == Storage::Text)
        values.push(Text(action == PostgresAction::Update ? (came ? "+U" : "-U") : (came ? "+I" : "-D")));
      else if (action == PostgresAction::Snapshot) values.push(std::int64_t{0});
      else values.push(events[kEventCommitted]->values<std::int64_t>()[rows.events[row]]);
    }
    return share(std::move(values));
  }

  VectorPtr names_of(const std::string& key, const EventRows& rows) const {
    if (key == "database_name") {
      const Text name(scan_.table.options.required("database-name"));
      return share(Datum::of_text(name).repeated(DataType::of(TypeId::VarChar), rows.events.size()));
    }
    Vector names(Storage::Text);
    for (const std::uint32_t event : rows.events) {
      const std::string_view table = tables_[event];
      names.push(Text(key == "schema_name" ? table.substr(0, table.find('.')) : table.substr(table.find('.') + 1)));
    }
    return share(std::move(names));
  }

  const CdcScan scan_;
  RowRecords records_;
  std::vector<std::string_view> tables_;  // "schema.name" of each record
};

void report_truncation(const CdcScan& scan, const postgres::CapturedTable& table) {
  const std::string text = "'" + table.name + "' was truncated";
  if (scan.table.options.text("scan.unlogged-changes") == "fail")
    throw PermanentFailure(text + "; to continue with the rows that were read, set 'scan.unlogged-changes' = 'warn'; or start over",
                           databases::of_table(table.scan));
  warn(table.scan, text + "; the rows that were read stay in the results");
}

class CdcRows final : public postgres::TableCapture {
 public:
  CdcRows(postgres::CaptureOptions options, const std::vector<CdcScan>& scans) : TableCapture(std::move(options)) {
    for (const CdcScan& scan : scans) scans_.emplace_back(scan);
  }

  /// Fills the batch of the first scan, and emits those of the others.
  ReadResult read_batches(AnyBatch& first, std::size_t max_records) {
    const ReadResult result = read_events(max_records);
    scans_.front().move_to(first);
    for (ScanEvents& events : scans_) {
      if (events.empty()) continue;
      BatchPtr batch = events.scan().plan.type->make();
      batch->origin = first.origin;
      events.move_to(*batch);
      context().emit(events.scan().port, std::move(batch));
    }
    return result;
  }

  void open_split(const std::string& split, const SplitPosition& from, OperatorContext& context) {
    open(split, from, context);
    kept_->start();
  }

 private:
  void declare_more_state(OperatorContext& context) override {
    kept_ = std::make_unique<KeptTuples>(options(), progress(), context.state());
  }
  void on_step(const postgres::CaptureStep& step) override {
    kept_->on_step(step, [this] { return EventTime{wall_time(context()).ms}; });
  }

  /// The progress is inside a transaction or a copy for as long as removed rows are being retracted.
  ReadResult read_events(std::size_t max_records) {
    const AddRecord add = [&](std::size_t scan, postgres::ChangeMaker& maker, const postgres::Captured& captured) {
      try {
        if (captured.before || captured.after) scans_[scan].add(maker, captured, position().record);
      } catch (const Failure& failure) {  // a value does not fit its column
        throw PermanentFailure(failure.what(), databases::of_table(maker.table().scan, {}, failure.details()));
      }
    };
    if (const std::vector<postgres::Captured> deletions = kept_->retract_some(); !deletions.empty()) {
      for (const postgres::Captured& deletion : deletions) add_change(deletion, add);
      return ReadResult::more();
    }
    const ReadResult result =
        read_changes(max_records, [&](std::size_t scan, postgres::ChangeMaker& maker, const postgres::Captured& captured) {
          const bool is_kept = progress()[captured.step.table].keeps_rows;
          if (!captured.before && !captured.after) {
            if (!is_kept) report_truncation(scans_[scan].scan(), maker.table());
          } else if (const std::optional<postgres::Captured> corrected = is_kept ? kept_->apply(captured) : std::nullopt) {
            add(scan, maker, *corrected);
          } else {
            add(scan, maker, captured);
          }
        });
    if (overflow() != nullptr) kept_->report_overflow(*overflow());
    return result;
  }

  std::deque<ScanEvents> scans_;
  std::unique_ptr<KeptTuples> kept_;
};

class CdcReader final : public AnySplitReader {
 public:
  explicit CdcReader(CdcRows& rows) : rows_(rows) {}

  ReadResult read_any(AnyBatch& batch, std::size_t max_records) override { return rows_.read_batches(batch, max_records); }
  SplitPosition position() const override { return rows_.position(); }
  SplitLag split_lag() const override { return rows_.split_lag(); }

 private:
  CdcRows& rows_;
};

/// One split, which the first task reads.
class CdcSource final : public AnySource, public LogSplits, public CheckpointListener, public SourceTransactions {
 public:
  CdcSource(const postgres::CaptureOptions& options, std::vector<CdcScan> scans) : scans_(std::move(scans)), rows_(options, scans_) {}

  void check_start(const StartCheck& check) override { rows_.check_start(check); }
  void begin(OperatorContext& context, std::vector<std::string> known) override {
    if (!known.empty()) split_ = std::move(known.front());
    rows_.declare_state(context);
  }
  std::uint64_t number_of(const std::string& /*split*/) const override { return 0; }
  SplitPosition start_of(const std::string& /*split*/) const override { return {}; }
  std::vector<std::string> discover() override { return {split_}; }
  const RecordType& any_type() const override { return *scans_.front().plan.type; }
  std::unique_ptr<AnySplitReader> open_any(const std::string& split, const SplitPosition& from, OperatorContext& context) override {
    rows_.open_split(split, from, context);
    return shared_table_reader(std::make_unique<CdcReader>(rows_), scans_.front().plan.rows_per_second, context);
  }
  void on_snapshot(CheckpointId checkpoint, const SplitPositions& /*positions*/) override { rows_.on_snapshot(checkpoint); }
  void on_complete(CheckpointId checkpoint) override { rows_.on_complete(checkpoint); }
  SourceConsistency consistency() const override { return rows_.consistency(); }
  std::uint64_t log_offset() const override { return rows_.log_offset(); }

 private:
  const std::vector<CdcScan> scans_;  // they own the row types, which the reader's thread uses
  std::string split_ = scans_.front().table.options.required("database-name");
  CdcRows rows_;
};

}  // namespace

GraphNode cdc_source(postgres::CaptureOptions options, const std::vector<TableRead>& reads) {
  std::vector<CdcScan> scans;
  for (std::size_t index = 0; index < reads.size(); ++index) {
    const CdcScan& scan = scans.emplace_back(cdc_scan_of(reads[index]));
    options.tables[index].row = scan.events->record().parts[kEventChange].type->parts.front().type->element;
  }
  return source_node([options = std::move(options), scans = std::move(scans)] { return std::make_unique<CdcSource>(options, scans); });
}

}  // namespace weir::rows
