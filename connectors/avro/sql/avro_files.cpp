#include <weir/avro_tables/avro_files.hpp>

#include <algorithm>
#include <random>
#include <utility>

#include <weir/avro/avro_reading.hpp>
#include <weir/avro/avro_writing.hpp>
#include <weir/base/mapped.hpp>
#include <weir/connectors/avro_framing.hpp>
#include <weir/connectors/binary_scanner.hpp>
#include <weir/tables/picked_columns.hpp>
#include <weir/tables/row_layout.hpp>
#include <weir/tables/table_advice.hpp>

namespace weir::rows {
namespace {

/// Returns an incomplete header or block at the end of the file as a row that is cut.
class AvroScanner final : public BinaryScanner {
 public:
  void start_at(const FilePosition& position) override {
    position_ = position;
    rest_ = {};
    has_ended_ = false;
  }
  void feed(std::string_view block) override { rest_ = buffer_.erase(0, buffer_.size() - rest_.size()).append(block); }
  void finish() override { has_ended_ = true; }
  FilePosition position() const override { return position_; }

  std::optional<Row> next() override {
    if (rest_.empty()) return std::nullopt;
    const std::optional<std::size_t> size = next_size();
    if (!size && !has_ended_) return std::nullopt;
    const Row row{.text = rest_.substr(0, size.value_or(rest_.size())), .begin = position_, .cut = !size};
    rest_.remove_prefix(row.text.size());
    position_ = {position_.offset + row.text.size(), position_.line + 1};
    return row;
  }

 private:
  std::optional<std::size_t> next_size() const {
    try {
      AvroInput input{rest_};
      const std::string_view sync = position_.offset == 0 ? AvroFileHeader::read(input).sync : AvroFileBlock::read(input).sync;
      return sync.data() + sync.size() - rest_.data();
    } catch (const Failure&) {
      return std::nullopt;
    }
  }

  std::string buffer_;
  std::string_view rest_;  // the end of buffer_
  FilePosition position_;
  bool has_ended_ = false;
};

/// Reads a block as an Avro array, which has the same encoding but for a final zero.
class AvroFileDecoder final : public RowDecoder {
 public:
  AvroFileDecoder(std::string file, const FormatReading& reading)
      : file_(std::move(file)),
        picked_(reading.columns, {}, 0),
        layout_(std::make_shared<RowLayout>(items_at(reading.fields, picked_.columns()))) {}

  bool expects_header() const override { return true; }
  std::optional<FormatError> bind(const Row& row) override {
    const auto refuse = [&](const std::string& reason) { throw PermanentFailure("cannot read " + file_ + ": " + reason); };
    if (!row.text.starts_with(kAvroFileMagic)) refuse("it is not an Avro container file");
    if (row.cut) refuse("its header is truncated or corrupt");
    AvroInput input{row.text};
    const auto header = AvroFileHeader::read(input);
    codec_ = block_codec_named(header.codec);
    if (!codec_) refuse("its codec " + quoted_excerpt(header.codec) + " is not supported; use null, deflate, snappy or zstandard");
    auto reader = avro_body_reader({R"({"type":"array","items":)" + std::string(header.schema) + "}"}, layout_->list(), {});
    if (!reader) refuse("its schema is invalid: " + reader.error().message);
    reader_ = std::move(*reader);
    sync_ = header.sync;
    return std::nullopt;
  }

  std::optional<FormatError> decode(const Row& row) override {
    try {
      read_block(row);
    } catch (const Failure& failure) {
      throw PermanentFailure("cannot read the block at byte " + std::to_string(row.begin.offset) + " of " + file_ + ": " +
                             in_table_terms(failure));
    }
    return std::nullopt;
  }
  FormatWarning pop_warning() override { return {file_, reader_ ? reader_->take_warning() : ""}; }
  std::size_t size() const override { return columns_.front().size(); }
  DecodedRows take() override { return {size(), picked_.pick(share(std::exchange(columns_, vectors_for(layout_->fields()))))}; }

 private:
  void read_block(const Row& row) {
    if (row.cut) throw Failure("it is truncated, corrupt or larger than 16 MiB");
    AvroInput input{row.text};
    const auto block = AvroFileBlock::read(input);
    std::string array;
    append_avro_long(array, block.count);
    array += block.records(*codec_, sync_);
    if (block.count > 0) append_avro_long(array, 0);
    if (const auto fault = reader_->read(array, records_.list())) throw Failure(fault->text, fault->details);
    for (std::size_t i = 0; i < records_.size(); ++i) layout_->append(records_.at(i), columns_);
  }

  const std::string file_;
  const PickedColumns picked_;
  const RowLayoutPtr layout_;
  RowRecords records_{layout_};
  std::vector<Vector> columns_ = vectors_for(layout_->fields());
  std::unique_ptr<BodyReader> reader_;
  std::optional<BlockCodec> codec_;
  std::string sync_;
};

class AvroFileEncoder final : public RowEncoder {
 public:
  AvroFileEncoder(const Fields& fields, const std::string& schema)
      : layout_(std::make_shared<RowLayout>(fields)), writer_(avro_body_writer({schema}, layout_->record(), {})) {}

  void bind(const Vectors& columns) override { records_.assign(columns, columns.front()->size()); }
  void append(RowBytes& out, std::size_t row, Sign /*sign*/) override {
    bytes_.clear();
    writer_(bytes_, records_.at(row));
    out.append(bytes_);
  }

 private:
  const RowLayoutPtr layout_;
  RowRecords records_{layout_};
  BodyWriter writer_;
  std::string bytes_;
};

class AvroFileFormat final : public BlockFormat {
 public:
  AvroFileFormat(BlockCodec codec, std::function<std::string(const Fields&)> schema_of) : codec_(codec), schema_of_(std::move(schema_of)) {
    std::random_device random;
    std::generate(sync_.begin(), sync_.end() - 1, [&] { return static_cast<char>(random()); });
  }

  Facts facts() const override { return {.extension = "avro"}; }
  std::unique_ptr<AnyScanner> scanner() const override { return std::make_unique<AvroScanner>(); }
  std::unique_ptr<RowDecoder> decoder(std::string place, const FormatReading& reading) const override {
    return std::make_unique<AvroFileDecoder>(std::move(place), reading);
  }
  std::unique_ptr<RowEncoder> encoder(const Fields& fields) const override {
    const std::string schema = schema_of_(fields);
    try {
      return std::make_unique<AvroFileEncoder>(fields, schema);
    } catch (const PermanentFailure& failure) {
      throw TableError("the format 'avro' cannot be used: " + in_table_terms(failure));
    }
  }

  std::string header(const Fields& fields) const override {
    return encode_avro_header({{"avro.schema", schema_of_(fields)}}, codec_, sync_);
  }
  std::string block(std::string_view rows, std::size_t count) const override {
    return encode_avro_block({static_cast<std::int64_t>(count), compress_block(codec_, rows), sync_});
  }

 private:
  const BlockCodec codec_;
  const std::function<std::string(const Fields&)> schema_of_;
  std::string sync_ = std::string(kAvroSyncBytes, '\n');
};

}  // namespace

TableFormatPtr avro_file_format(const TableOptions& options, std::function<std::string(const Fields&)> schema_of) {
  if (options.has("sink.compression")) options.refuse("sink.compression", "does not apply to Avro; use 'avro.codec'");
  if (options.is("avro.encoding", "json")) options.refuse("avro.encoding", "must be 'binary' for files");
  if (options.enabled("avro.ignore-parse-errors")) options.refuse_unsupported("avro.ignore-parse-errors", "for files");
  return std::make_shared<AvroFileFormat>(static_cast<BlockCodec>(options.choice("avro.codec").value()), std::move(schema_of));
}

}  // namespace weir::rows
