#include <weir/parquet/split_rows.hpp>

#include <weir/connectors/warning.hpp>
#include <weir/parquet/record_columns.hpp>

namespace weir {
namespace {

class ParquetRecords final : public UntypedReader {
 public:
  explicit ParquetRecords(std::unique_ptr<ParquetSplit<ParquetReader>> split) : split_(std::move(split)) {}

  ReadResult read(AnyBatch& batch, const ValueType& type, void* records, std::size_t max_records) override {
    return split_->read(max_records, [&](const ParquetColumn& rows) {
      for (std::size_t row = 0; row < rows.size(); ++row) {
        type.add(records, [&](void* record) {
          load_row(rows, row, *type.element, record);
          return true;
        });
      }
      batch.times.insert(batch.times.end(), rows.size(), EventTime::min());
    });
  }
  SplitPosition position() const override { return split_->position(); }

 private:
  /// The reader has checked each value, but a variant may refuse two of them together.
  void load_row(const ParquetColumn& rows, std::size_t row, const ValueType& type, void* record) const {
    try {
      load_value(rows, row, type, record);
    } catch (const PermanentFailure& failure) {
      throw PermanentFailure(split_->name() + ": " + failure.what());
    }
  }

  const std::unique_ptr<ParquetSplit<ParquetReader>> split_;
};

}  // namespace

void warn_of_missing_columns(ParquetFile& file, std::set<std::string>& warned, OperatorContext& context) {
  for (const std::string& column : file.take_missing()) {
    if (warned.insert(column).second)
      warn(context.name(), file.name() + " has no column '" + column + "'; it is NULL in all files that lack it");
  }
}

std::unique_ptr<UntypedReader> parquet_records(std::unique_ptr<ParquetSplit<ParquetReader>> split) {
  return std::make_unique<ParquetRecords>(std::move(split));
}

}  // namespace weir
