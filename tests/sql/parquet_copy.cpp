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
  std::array<std::chrono::year_month_day, 2> window{};
};
WEIR_RECORD(Package, id, paid, size, price, at, day, seal, route, counts, window);

/// A program's own sink that delegates to a lake sink.
struct WrappedTable {
  weir::DeltaTable table;

  template <class T>
  std::unique_ptr<weir::SinkWriter<T>> make() const {
    return table.make<T>();
  }
};

/// A sink made of the parts of release 0.19.
struct PartStoreTable {
  weir::LakeWriting writing;

  template <class T>
  std::unique_ptr<weir::SinkWriter<T>> make() const {
    const auto write = [table = writing](const weir::Batch<T>& batch, weir::ParquetParts& parts) {
      weir::write_table_rows(weir::detail::parquet_rows(batch, parts.schema()), table, parts);
    };
    return std::make_unique<weir::ParquetSinkWriter<T>>(
        weir::ParquetParts::Options{weir::parquet_schema(weir::value_type<T>()), {}, 1 << 20}, weir::table_part_store(writing), write);
  }
};

/// Has only the functions of release 0.19, and accepts only relative names.
class OwnFolder final : public weir::TableFolder {
 public:
  explicit OwnFolder(const std::string& path) : files_(weir::local_table_folder(path)) {}

  std::string location() const override { return files_->location(); }
  std::vector<std::string> list(const std::string& folder, const std::string& prefix) override {
    return files_->list("./" + folder, prefix);
  }
  bool has(const std::string& name) override { return files_->has("./" + name); }
  std::optional<std::string> read(const std::string& name) override { return files_->read("./" + name); }
  bool create(const std::string& name, std::string_view bytes) override { return files_->create("./" + name, bytes); }
  void replace(const std::string& name, std::string_view bytes) override { files_->replace("./" + name, bytes); }
  void remove(const std::string& name) override { files_->remove("./" + name); }

 private:
  const std::unique_ptr<weir::TableFolder> files_;
};

/// Appends two rows, each through a new log of release 0.19.
static void append_places(weir::LakeFormat format, const std::string& path) {
  const weir::TableShape shape{weir::parquet_schema(weir::value_type<Place>()), {"name"}};
  weir::require_writable(format, shape);
  OwnFolder folder(path);
  for (const int number : {1, 2}) {
    const auto log = format == weir::LakeFormat::Delta ? weir::delta_log(folder, shape) : weir::iceberg_log(folder, shape);
    const weir::ParquetField schema = log->refresh();
    weir::ParquetWriter writer(schema, {});
    weir::Batch<Place> batch;
    batch.push({static_cast<float>(number), "Oslo"}, {});
    writer.write(weir::detail::parquet_rows(batch, shape.schema), std::vector<std::uint32_t>{0});
    const std::string bytes = writer.finish().bytes;
    const weir::DataFile file{std::to_string(number) + ".parquet", number, R"(["Oslo"])", 1, std::ssize(bytes)};
    folder.replace(file.name, bytes);
    for (; log->marker("own") < number; log->refresh()) log->append("own", {&file, 1});
  }
}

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
  for (const auto format : {weir::LakeFormat::Delta, weir::LakeFormat::Iceberg}) {
    const std::string name = format == weir::LakeFormat::Delta ? "delta" : "iceberg";
    const std::filesystem::path root = output;
    packages.sink(name + "_parts", PartStoreTable{{format, root / (name + "_parts"), std::nullopt, {"size", "paid", "day"}}});
    append_places(format, root / (name + "_log"));
  }
  const auto keep_paid = [](const Package& package) {
    return package.paid ? weir::Change<Package>::insert(package) : weir::Change<Package>::remove(package);
  };
  packages.map(keep_paid).sink("paid", weir::IcebergTable{.path = output + "/paid", .partitioned_by = {"days(at)"}, .primary_key = {"id"}});
}
