#include <weir/parquet/split_rows.hpp>

#include <weir/connectors/warning.hpp>
#include <weir/parquet/record_columns.hpp>

namespace weir {
namespace {

class ParquetRecords final : public UntypedReader {
 public:
  explicit ParquetRecords(std::unique_ptr<ParquetSplit> split) : split_(std::move(split)) {}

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

  const std::unique_ptr<ParquetSplit> split_;
};

}  // namespace

ParquetSplit::ParquetSplit(ParquetReader::Start start, std::shared_ptr<Task> task, OperatorContext& context)
    : name_(start.name), task_(std::move(task)), context_(context) {
  const auto parked = task_->parked.extract(name_);
  const bool goes_on = parked && parked.mapped()->position() == start.from;
  reader_ = goes_on ? std::move(parked.mapped()) : std::make_unique<ParquetReader>(std::move(start));
}

ParquetSplit::~ParquetSplit() {
  constexpr std::int64_t kFewRows = 4096;   // a new reader decodes as many anyway
  constexpr std::size_t kMostParked = 128;  // each has an open file, and a page of each column
  if (!reader_->has_ended() && reader_->rows_into_group() > kFewRows && task_->parked.size() < kMostParked)
    task_->parked[name_] = std::move(reader_);
}

ReadResult ParquetSplit::read(std::size_t most, const std::function<void(const ParquetColumn&)>& take) {
  constexpr Duration kLookAgain{200};  // at a file that is being written; an object's bytes wake the task
  const std::optional<ParquetColumn> rows = reader_->read(most);
  for (const std::string& column : reader_->take_missing()) {
    if (task_->missing.insert(column).second)
      warn(context_.name(), name_ + " has no column '" + column + "'; it is NULL in all files that lack it");
  }
  if (!rows) return reader_->has_ended() ? ReadResult::end() : ReadResult::cannot_read(kLookAgain);
  take(*rows);
  return ReadResult::more();
}

std::unique_ptr<UntypedReader> parquet_records(std::unique_ptr<ParquetSplit> split) {
  return std::make_unique<ParquetRecords>(std::move(split));
}

}  // namespace weir
