// Reads a Delta Lake or Apache Iceberg table into records, exactly once:
//
//   pipeline.source("trips", DeltaRows<Trip>{.table = {.path = "trips"}, .options = {.monitor_interval = 5s}})
//
// Guarantees and limits: deploy/manual/connectors/lake-reading.md.
#pragma once

#include <weir/lake/table_source.hpp>
#include <weir/parquet/record_columns.hpp>

namespace weir {
namespace detail {

template <class T>
class TypedLakeSource final : public Source<T>, public lake::TableSource {
 public:
  explicit TypedLakeSource(lake::TableReading reading)
      : TableSource(std::move(reading), lake::record_decoder(parquet_schema(value_type<T>()), add_record)) {}

  void check_start(const StartCheck& check) override { check_table(check); }
  std::vector<std::string> discover() override { return splits(); }
  std::unique_ptr<SplitReader<T>> open(const std::string& /*split*/, const SplitPosition& from, OperatorContext& context) override {
    return std::make_unique<Records>(open_reader(from, context));
  }

 private:
  class Records final : public SplitReader<T> {
   public:
    explicit Records(std::unique_ptr<AnySplitReader> reader) : reader_(std::move(reader)) {}
    ReadResult read(Batch<T>& batch, std::size_t max_records) override { return reader_->read_any(batch, max_records); }
    SplitPosition position() const override { return reader_->position(); }

   private:
    const std::unique_ptr<AnySplitReader> reader_;
  };

  static void add_record(AnyBatch& batch, const ParquetColumn& rows, std::size_t row) {
    load_value(rows, row, value_type<T>(), &static_cast<Batch<T>&>(batch).records.own().emplace_back());
  }
};

}  // namespace detail

template <class T, LakeFormat Format>
struct LakeRows {
  using Record = T;
  static constexpr bool has_event_time = false;
  static constexpr bool rereadable = true;

  LakeAddress table;
  lake::ReadOptions options = {};
  /// Owned by all copies of this description, which therefore read the same version. Make a new description for each table and job.
  std::shared_ptr<lake::SharedOrigin> origin = std::make_shared<lake::SharedOrigin>();

  std::unique_ptr<Source<T>> make() const {
    return std::make_unique<detail::TypedLakeSource<T>>(lake::TableReading{Format, table, options, origin});
  }
};

template <class T>
using DeltaRows = LakeRows<T, LakeFormat::Delta>;
template <class T>
using IcebergRows = LakeRows<T, LakeFormat::Iceberg>;

}  // namespace weir
