#include <weir/lake/live_rows.hpp>

#include <numeric>

#include <weir/lake/data_input.hpp>
#include <weir/lake/plan_deletes.hpp>

namespace weir::lake {

LiveRows::LiveRows(TableFolder& folder, const ScanSchema& schema, const ScanPlan& plan)
    : folder_(folder), schema_(schema), deletes_(std::make_unique<PlanDeletes>(folder, schema, plan)) {}

LiveRows::~LiveRows() = default;

void LiveRows::read(const ScanFile& file, const Consumer& consume) {
  const Projection projection(declared_field(schema_.root), schema_);
  const FileFields fields(projection, file.constants);
  ParquetReader reader({file.file.path, open_data_input(folder_, file.file.path, file.file.bytes), projection.wanted(), {}, &fields});
  FileDeletes deletes(*deletes_, file);
  while (const std::optional<ParquetColumn> rows = reader.read(INT32_MAX)) {
    std::vector<std::int64_t> positions(rows->size());
    std::iota(positions.begin(), positions.end(), reader.file().position().rows - std::ssize(positions));
    consume(*rows, deletes.live(reader.file(), positions));
  }
}

}  // namespace weir::lake
