#include <weir/lake/row_decoder.hpp>

#include <numeric>

#include <weir/base/mapped.hpp>

namespace weir::lake {
namespace {

class RecordDecoder final : public RowDecoder {
 public:
  RecordDecoder(ParquetField declared, AddRecord add) : declared_(std::move(declared)), add_(add) {}

  ParquetField declared() const override { return declared_; }
  NextRows open(ParquetFile::Start file, FileDeletes& deletes) const override {
    return [this, &deletes, reader = std::make_shared<ParquetReader>(std::move(file))](std::size_t most) {
      return next(*reader, deletes, most);
    };
  }

 private:
  std::optional<DecodedRows> next(ParquetReader& reader, FileDeletes& deletes, std::size_t most) const {
    std::optional<ParquetColumn> rows = reader.read(most);
    if (!rows) return std::nullopt;
    std::vector<std::int64_t> positions(rows->size());
    std::iota(positions.begin(), positions.end(), reader.file().position().rows - std::ssize(positions));
    const std::vector<std::uint32_t> live = deletes.live(reader.file(), positions);
    return DecodedRows{mapped(live, [&](std::uint32_t row) { return positions[row]; }),
                       [add = add_, live, values = *std::move(rows)](AnyBatch& batch, std::size_t first, std::size_t count) {
                         for (const std::uint32_t row : std::span(live).subspan(first, count)) add(batch, values, row);
                         batch.times.resize(count, EventTime::min());
                       }};
  }

  const ParquetField declared_;
  const AddRecord add_;
};

}  // namespace

std::unique_ptr<RowDecoder> record_decoder(ParquetField declared, AddRecord add) {
  return std::make_unique<RecordDecoder>(std::move(declared), add);
}

}  // namespace weir::lake
