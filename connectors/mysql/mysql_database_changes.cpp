#include <weir/mysql/mysql_database_changes.hpp>

#include <weir/mysql/captured_batch.hpp>

namespace weir {
namespace mysql::cdc {
namespace {

class DatabaseOutput final : public ScanOutput {
 public:
  void add(const CapturedChange& change, AnyBatch& batch) override {
    if (change.group.shape != shape_) {
      shape_ = change.group.shape;
      table_ = databases::table_id({}, shape_->name.table);
    }
    static_cast<Batch<DatabaseChange>&>(batch).records.own().push_back(
        {change.action, table_, Text(change.before), Text(change.after), change.group.time, change.group.skips_cascades});
  }

 private:
  RowShapePtr shape_;
  Text table_;
};

}  // namespace
}  // namespace mysql::cdc

mysql::cdc::CaptureOptions MySqlDatabaseChanges::capture_options() const {
  namespace cdc = mysql::cdc;
  const cdc::Scan scan{.name = server.database,
                       .database = cdc::NamePattern::literal(server.database),
                       .table = cdc::NamePattern::parse("[\\s\\S]*"),
                       .filter = tables,
                       .is_mirror = true,
                       .skips_snapshot = start.skips_snapshot(),
                       .chunk_rows = chunk_rows,
                       .type = &record_type<DatabaseChange>(),
                       .make_output = [](OperatorContext&) { return std::make_unique<cdc::DatabaseOutput>(); }};
  return {.server = server, .start = start, .scans = {scan}, .mirror = mirror};
}

std::unique_ptr<Source<DatabaseChange>> MySqlDatabaseChanges::make() const {
  return std::make_unique<mysql::cdc::CaptureSource<DatabaseChange>>(capture_options());
}

}  // namespace weir
