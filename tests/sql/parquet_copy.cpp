// Copies the records of Parquet files, for parquet_test.py and lake_test.py.
//
//   --input PATH --output DIR [--delta]
#include <weir/lake/lake.hpp>
#include <weir/weir.hpp>

enum class Size : std::uint8_t { Small, Large };
WEIR_ENUM(Size, Small, Large);

struct Place {
  float x = 0;
  std::optional<std::string> name;
};
WEIR_RECORD(Place, x, name);

struct Package {
  std::int32_t id = 0;
  bool paid = false;
  Size size = Size::Small;
  weir::Decimal<20, 2> price;
  weir::EventTime at;
  weir::Date day;
  std::vector<std::uint8_t> seal;
  std::vector<std::optional<Place>> route;
  std::map<std::string, std::int64_t> counts;
};
WEIR_RECORD(Package, id, paid, size, price, at, day, seal, route, counts);

/// A program's own sink that delegates to a lake sink.
struct WrappedTable {
  weir::DeltaTable table;

  template <class T>
  std::unique_ptr<weir::SinkWriter<T>> make() const {
    return table.make<T>();
  }
};

WEIR_JOB(parquet_copy) {
  const std::string output = options.get("output");
  const std::string input = options.get("input");
  const auto packages = options.flag("delta", "the input is a Delta table")
                            ? pipeline.source("packages", weir::DeltaRows<Package>{.table = {.path = input}})
                            : pipeline.source("packages", weir::Parquet<Package>{.path = input});
  const auto folder = [](const Package& package) { return package.paid ? "paid" : "open"; };
  packages.sink("files", weir::ParquetFiles{.directory = output + "/files"}.partitioned_by(folder));
  packages.sink("delta", weir::DeltaTable{.path = output + "/delta", .partitioned_by = {"size"}});
  packages.sink("iceberg", weir::IcebergTable{.path = output + "/iceberg", .partitioned_by = {"size"}});
  packages.sink("wrapped", WrappedTable{{.path = output + "/wrapped"}});
  const auto keep_paid = [](const Package& package) {
    return package.paid ? weir::Change<Package>::insert(package) : weir::Change<Package>::remove(package);
  };
  packages.map(keep_paid).sink("paid", weir::IcebergTable{.path = output + "/paid", .partitioned_by = {"days(at)"}, .primary_key = {"id"}});
}
