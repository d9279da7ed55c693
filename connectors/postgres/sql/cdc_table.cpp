// The connector postgres-cdc. The capture fills records with the layout of a PostgresEvent, whose old and new rows become retractions and
// insertions.
#include <algorithm>
#include <utility>

#include <weir/connectors/warning.hpp>
#include <weir/postgres/postgres_changes.hpp>
#include <weir/postgres/postgres_event.hpp>
#include <weir/postgres_tables/postgres_address.hpp>
#include <weir/postgres_tables/postgres_connectors.hpp>
#include <weir/tables/picked_columns.hpp>
#include <weir/tables/row_layout.hpp>
#include <weir/tables/table_nodes.hpp>
#include <weir/tables/table_reader.hpp>

namespace weir::rows {
namespace {

constexpr std::size_t kEventAction = 0;
constexpr std::size_t kEventChange = 1;
constexpr std::size_t kEventCommitted = 2;

struct CdcScan {
  TableSpec table;
  ReadPlan plan;
  postgres::CaptureOptions capture;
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

postgres::CaptureOptions capture_of(const TableSpec& table) {
  constexpr std::size_t kLongestSlot = 63;  // bytes; the server's limit
  const TableOptions& options = table.options;
  const PostgresAddress address = cdc_address(options);
  const std::string slot = options.required("slot.name");
  if (slot.empty() || slot.size() > kLongestSlot || slot.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") != std::string::npos)
    options.refuse("slot.name", "must have up to 63 lowercase letters, digits and underscores");
  const bool skips_rows = !options.is("scan.startup.mode", "initial") || options.is("debezium.snapshot.mode", "never");
  const bool upserts = options.is("changelog-mode", "upsert");
  if (upserts && table.primary_key.empty()) options.refuse("changelog-mode", "needs a PRIMARY KEY for 'upsert'");
  const postgres::CapturedTable captured{.name = address.table,
                                         .start = skips_rows ? PostgresStart::Now : PostgresStart::Snapshot,
                                         .identity = upserts ? PostgresIdentity::Key : PostgresIdentity::Full,
                                         .events = true,
                                         .decimals = Rounding::HalfAwayFromZero,
                                         .needs_key = false,
                                         .needs_all_columns = false};
  return {address.server, slot, {captured}, {}};
}

/// The rows of a batch, by the events that they come from.
struct EventRows {
  RowNumbers events;
  std::vector<Sign> signs;
};

class EventBatches final : public AnySplitReader {
 public:
  EventBatches(const CdcScan& scan, postgres::Rows& rows, std::string source)
      : scan_(scan), rows_(rows), source_(std::move(source)), records_(scan.events) {}

  ReadResult read_any(AnyBatch& batch, std::size_t max_records) override {
    const ReadResult result = rows_.read(scan_.events->list(), records_.list(), max_records);
    const Vectors events = records_.take();
    const EventRows rows = rows_of_events(events);
    const Vectors values = scan_.picked.pick(values_of(*events[kEventChange], rows)->children());
    Vectors columns;
    for (std::size_t next = 0; const FieldPath& path : scan_.plan.columns) {
      const auto& metadata = scan_.table.columns[path.front()].metadata;
      columns.push_back(metadata ? metadata_of(*metadata, events, rows) : values[next++]);
    }
    fill_batch(batch, std::move(columns), rows.events.size());
    rows_of(batch).signs = rows.signs;
    return result;
  }
  SplitPosition position() const override { return rows_.position(); }
  SplitLag split_lag() const override { return rows_.split_lag(); }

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
      if (action_at(events, event) == PostgresAction::Truncate)
        warn(source_, "'" + scan_.capture.tables.front().name + "' was truncated; the rows that were read stay in the results");
      const auto is_same = [&](std::uint32_t column) {
        const std::uint32_t place = scan_.picked.place_of(column);
        return compare(before.child(place), event, after.child(place), event) == 0;
      };
      const bool is_replaced = scan_.plan.as_upserts && !after.is_null(event) && std::ranges::all_of(scan_.table.primary_key, is_same);
      if (!before.is_null(event) && !is_replaced) add(event, -1);
      if (!after.is_null(event)) add(event, 1);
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
    if (key.ends_with("_name")) {
      const Text name(scan_.table.options.required(key.substr(0, key.find('_')) + "-name"));
      return share(Datum::of_text(name).repeated(DataType::of(TypeId::VarChar), size));
    }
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

  const CdcScan& scan_;
  postgres::Rows& rows_;
  const std::string source_;
  RowRecords records_;
};

/// One split, which the first task reads.
class CdcSource final : public AnySource, public LogSplits, public CheckpointListener {
 public:
  explicit CdcSource(CdcScan scan)
      : scan_(std::move(scan)), split_(scan_.capture.tables.front().name), rows_(postgres::changed_rows(scan_.capture)) {}

  void begin(OperatorContext& context, std::vector<std::string> known) override {
    if (!known.empty()) split_ = std::move(known.front());
    rows_->declare_state(context);
  }
  std::uint64_t number_of(const std::string& /*split*/) const override { return 0; }
  SplitPosition start_of(const std::string& /*split*/) const override { return {}; }
  std::vector<std::string> discover() override { return {split_}; }
  const RecordType& any_type() const override { return *scan_.plan.type; }
  std::unique_ptr<AnySplitReader> open_any(const std::string& split, const SplitPosition& from, OperatorContext& context) override {
    rows_->open(split, from, context);
    return table_reader(std::make_unique<EventBatches>(scan_, *rows_, context.name()), scan_.plan.rows_per_second, context);
  }
  void on_snapshot(CheckpointId checkpoint, const SplitPositions& /*positions*/) override { rows_->on_snapshot(checkpoint); }
  void on_complete(CheckpointId checkpoint) override { rows_->on_complete(checkpoint); }

 private:
  const CdcScan scan_;
  std::string split_;
  std::unique_ptr<postgres::Rows> rows_;
};

class CdcConnector final : public TableConnector {
 public:
  SourceProperties reading(const TableSpec& table) const override {
    const DataType text = DataType::of(TypeId::VarChar).not_null();
    return {.changes = capture_of(table).tables.front().identity == PostgresIdentity::Key ? RowChanges::Upserts : RowChanges::Changes,
            .metadata = {{.key = "table_name", .type = text, .is_stable = true},
                         {.key = "schema_name", .type = text, .is_stable = true},
                         {.key = "database_name", .type = text, .is_stable = true},
                         {"op_ts", DataType::of(TypeId::TimestampLtz, kMillisPrecision).not_null()},
                         {"row_kind", text}},
            .consumes = "the slot '" + table.options.required("slot.name") + "' of " + table.options.required("hostname") + ":" +
                        table.options.required("port")};
  }

  GraphNode source(const TableSpec& table, const ReadPlan& plan) const override {
    std::vector<FieldPath> paths = plan.columns;
    std::erase_if(paths, [&](const FieldPath& path) { return table.columns[path.front()].metadata.has_value(); });
    const ColumnList physical = physical_columns(table);
    if (physical.empty()) throw TableError("the connector 'postgres-cdc' needs a column that is not METADATA");
    const PickedColumns picked(paths, table.primary_key, physical.front());
    CdcScan scan{table, plan, capture_of(table), picked, event_layout(fields_of(table, picked.columns()))};
    scan.capture.tables.front().row = scan.events->record().parts[kEventChange].type->parts.front().type->element;
    return source_node([scan = std::move(scan)] { return std::make_unique<CdcSource>(scan); });
  }
};

}  // namespace

TableConnectorPtr postgres_cdc_connector() { return std::make_shared<CdcConnector>(); }

}  // namespace weir::rows
