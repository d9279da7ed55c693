#include <weir/kafka_tables/topic_source.hpp>

#include <algorithm>
#include <utility>

#include <weir/base/check.hpp>
#include <weir/connectors/message_format.hpp>
#include <weir/kafka/topic_choice.hpp>
#include <weir/kafka/topic_reader.hpp>
#include <weir/kafka_tables/client_properties.hpp>
#include <weir/kafka_tables/message_metadata.hpp>
#include <weir/tables/paced_reader.hpp>
#include <weir/tables/table_nodes.hpp>

namespace weir::rows {
namespace {

/// Where a column of the batches comes from. One that key and value both have is the value's, unless the message deletes.
struct ColumnOrigin {
  std::optional<std::size_t> value;  // among the columns that the side's decoder gives
  std::optional<std::size_t> key;
  std::optional<std::size_t> metadata;  // in TopicScan::metadata
};

struct TopicScan {
  TableOptions options;
  MessageShape shape;
  ReadPlan plan;
  FormatReading value = {};
  FormatReading key = {};
  std::vector<MessageMetadata> metadata = {};
  std::vector<ColumnOrigin> origins = {};

  bool upserts() const { return shape.kind == KafkaTable::Upsert; }
  BadRows bad_rows() const {
    return shape.key && shape.key->facts().bad_rows == BadRows::Skip ? BadRows::Skip : shape.value.facts().bad_rows;
  }
};

std::optional<std::size_t> want(FormatReading& reading, FieldPath path, std::optional<std::uint32_t> place) {
  if (!place) return std::nullopt;
  path.front() = *place;
  reading.columns.push_back(std::move(path));
  return reading.columns.size() - 1;
}

TopicScan scan_of(const TableSpec& table, const MessageShape& shape, const ReadPlan& plan) {
  TopicScan scan{table.options, shape, plan};
  scan.value.fields = shape.value.fields();
  if (shape.key) scan.key.fields = shape.key->fields();
  const std::vector<MetadataKey> keys = readable_metadata(shape);
  const std::size_t own_keys = message_metadata().size();
  for (const FieldPath& path : plan.columns) {
    ColumnOrigin& origin = scan.origins.emplace_back();
    if (const auto& name = table.columns[path.front()].metadata) {
      const auto number = static_cast<std::size_t>(std::ranges::find(keys, *name, &MetadataKey::key) - keys.begin());
      if (number >= own_keys) {
        origin.value = want(scan.value, path, static_cast<std::uint32_t>(scan.value.fields.size() + number - own_keys));
      } else {
        origin.metadata = scan.metadata.size();
        scan.metadata.push_back(static_cast<MessageMetadata>(number));
      }
      continue;
    }
    origin.value = want(scan.value, path, shape.value.place_of(path.front()));
    if (shape.key && (!origin.value || scan.upserts())) origin.key = want(scan.key, path, shape.key->place_of(path.front()));
  }
  if (plan.as_upserts && !scan.upserts()) scan.value.upsert_key = shape.value.places_of(table.primary_key);
  shape.value.check_reading(scan.value);
  if (shape.key) shape.key->check_reading(scan.key);
  return scan;
}

/// The decoder of keys or of values, and which of its rows go into the batch.
class SideRows {
 public:
  SideRows(const MessageSide& side, std::unique_ptr<RowDecoder> decoder)
      : side_(side), decoder_(std::move(decoder)), waiting_(dynamic_cast<WaitingDecoder*>(decoder_.get())) {}

  bool ready(FetchedMessage::Bytes bytes) { return waiting_ == nullptr || !bytes || waiting_->ready(*bytes); }
  bool skips_errors() const { return side_.facts().bad_rows == BadRows::Skip; }
  std::string take_warning() { return decoder_->take_warning(); }

  /// Sets newest(). No bytes are one row of NULLs if `absent_is_null`, and otherwise none.
  std::optional<FormatError> decode(FetchedMessage::Bytes bytes, std::int64_t offset, bool absent_is_null) {
    newest_.clear();
    if (!bytes || (bytes->empty() && side_.facts().changes != RowChanges::Appends)) {
      if (absent_is_null || side_.is_raw()) newest_.push_back(kNoRow);
      return std::nullopt;
    }
    auto error = decoder_->decode(message_row(*bytes, static_cast<std::uint64_t>(offset)));
    for (const std::size_t size = decoder_->size(); decoded_ < size; ++decoded_) newest_.push_back(decoded_);
    return error;
  }
  const RowNumbers& newest() const { return newest_; }
  void keep(std::uint32_t row) {
    in_order_ = in_order_ && row == kept_.size();
    kept_.push_back(row);
  }
  const RowNumbers& kept() const { return kept_; }

  /// The rows that were kept.
  DecodedRows take() {
    DecodedRows rows = decoder_->take();
    WEIR_CHECK(rows.size == decoded_, "a decoder gave another number of rows than it had counted", rows.size, decoded_);
    if (!in_order_ || rows.size != kept_.size()) {
      rows.columns = gather(rows.columns, kept_);
      const std::vector<Sign> signs = std::exchange(rows.signs, {});
      for (std::size_t i = 0; !signs.empty() && i < kept_.size(); ++i) rows.signs.push_back(signs[kept_[i]]);
      rows.size = kept_.size();
    }
    kept_.clear();
    decoded_ = 0;
    in_order_ = true;
    return rows;
  }

 private:
  const MessageSide& side_;
  std::unique_ptr<RowDecoder> decoder_;
  WaitingDecoder* waiting_;  // the decoder, if it is one
  std::uint32_t decoded_ = 0;
  RowNumbers newest_;  // of the last message
  RowNumbers kept_;
  bool in_order_ = true;
};

/// `values`, but `keys` in the rows that delete.
VectorPtr with_deleted_keys(const Vector& values, const Vector& keys, const std::vector<Sign>& signs) {
  Vector both = values.copy();
  both.append(keys);
  RowNumbers rows(signs.size());
  for (std::size_t row = 0; row < rows.size(); ++row) rows[row] = static_cast<std::uint32_t>(signs[row] < 0 ? rows.size() + row : row);
  return gather(both, rows);
}

class MessageRows final : public MessageTaker {
 public:
  MessageRows(const TopicScan& scan, std::string partition, const MakeDecoder& values, const MakeDecoder& keys)
      : scan_(scan), partition_(std::move(partition)), value_(scan.shape.value, values(partition_, kafka::topic_of(partition_))) {
    if (scan.shape.key) key_.emplace(*scan.shape.key, keys("the key of " + partition_, kafka::topic_of(partition_)));
    for (const MessageMetadata which : scan.metadata) metadata_.emplace_back(which, partition_);
  }

  bool can_take(const FetchedMessage& message) override { return value_.ready(message.value()) && (!key_ || key_->ready(message.key())); }

  std::optional<FormatError> take(const FetchedMessage& message) override {
    if (key_) {
      if (auto error = key_->decode(message.key(), message.offset(), false)) return judged(*std::move(error), *key_);
    }
    const FetchedMessage::Bytes bytes = message.value();
    if (auto error = value_.decode(bytes, message.offset(), scan_.upserts())) return judged(*std::move(error), value_);
    const Sign sign = bytes ? 1 : -1;
    for (const std::uint32_t value : value_.newest()) {
      if (!key_) {
        add_row(message, value, sign);
        continue;
      }
      if (key_->newest().empty())
        warning_ = partition_ + ":" + std::to_string(message.offset()) +
                   ": a message without a key is left out, since the table has a 'key.format'";
      for (const std::uint32_t key : key_->newest()) {
        key_->keep(key);
        add_row(message, value, sign);
      }
    }
    return std::nullopt;
  }

  std::string take_warning() override {
    if (warning_.empty()) warning_ = value_.take_warning();
    if (warning_.empty() && key_) warning_ = key_->take_warning();
    return std::exchange(warning_, {});
  }

  void fill(AnyBatch& batch) {
    DecodedRows values = value_.take();
    const DecodedRows keys = key_ ? key_->take() : DecodedRows();
    const bool deletes = std::ranges::find(signs_, -1) != signs_.end();
    Vectors columns;
    for (const ColumnOrigin& origin : scan_.origins) {
      if (origin.metadata) columns.push_back(metadata_[*origin.metadata].take());
      else if (!origin.value) columns.push_back(keys.columns[*origin.key]);
      else if (origin.key && deletes)
        columns.push_back(with_deleted_keys(*values.columns[*origin.value], *keys.columns[*origin.key], signs_));
      else columns.push_back(values.columns[*origin.value]);
    }
    fill_batch(batch, std::move(columns), values.size);
    rows_of(batch).signs = deletes ? signs_ : std::move(values.signs);
    signs_.clear();
  }

 private:
  void add_row(const FetchedMessage& message, std::uint32_t value, Sign sign) {
    value_.keep(value);
    if (scan_.upserts()) signs_.push_back(sign);
    for (MetadataColumn& column : metadata_) column.add(message);
  }

  /// The partition has one rule for bad rows, and only one of the sides may ignore its errors.
  FormatError judged(FormatError error, const SideRows& side) const {
    if (scan_.bad_rows() == BadRows::Skip && !side.skips_errors()) throw PermanentFailure(error.message);
    return error;
  }

  const TopicScan& scan_;
  const std::string partition_;
  SideRows value_;
  std::optional<SideRows> key_;
  std::vector<MetadataColumn> metadata_;
  std::vector<Sign> signs_;  // of upserts
  std::string warning_;
};

class PartitionBatches final : public AnySplitReader {
 public:
  /// The reader owns the rows.
  PartitionBatches(std::unique_ptr<PartitionReader> reader, MessageRows& rows) : reader_(std::move(reader)), rows_(rows) {}

  ReadResult read_any(AnyBatch& batch, std::size_t max_records) override {
    const ReadResult result = reader_->read(batch, no_records_, nullptr, max_records);
    rows_.fill(batch);
    return result;
  }
  SplitPosition position() const override { return reader_->position(); }
  SplitLag split_lag() const override { return reader_->split_lag(); }

 private:
  const ValueType no_records_;
  std::unique_ptr<PartitionReader> reader_;
  MessageRows& rows_;
};

KafkaReading whole_reading_of(const TopicScan& scan) {
  KafkaReading reading = kafka_reading_of(scan.shape.kind, scan.options);
  reading.cluster = cluster_for_reading(scan.options);
  reading.errors.rows = scan.bad_rows();
  return reading;
}

class TopicSource final : public AnySource, public TopicReader {
 public:
  explicit TopicSource(TopicScan scan) : TopicReader(whole_reading_of(scan)), scan_(std::move(scan)) {}

  std::vector<std::string> discover() override { return find_partitions(); }
  std::optional<Duration> rediscover() const override {
    return reading().bounded() ? std::nullopt : std::optional(Duration(250));  // of what the watch has found
  }
  std::size_t concurrent_splits() const override { return kAllPartitions; }
  const RecordType& any_type() const override { return *scan_.plan.type; }

  std::unique_ptr<AnySplitReader> open_any(const std::string& split, const SplitPosition& from, OperatorContext& context) override {
    if (!values_) values_ = scan_.shape.value.decoders(scan_.value, context);
    if (!keys_ && scan_.shape.key) keys_ = scan_.shape.key->decoders(scan_.key, context);
    auto owned = std::make_unique<MessageRows>(scan_, split, values_, keys_);
    MessageRows& rows = *owned;
    auto batches = std::make_unique<PartitionBatches>(open_partition(split, from, std::move(owned), context), rows);
    return paced(std::move(batches), scan_.plan.rows_per_second, context);
  }

 private:
  static constexpr std::size_t kAllPartitions = 1 << 20;

  const TopicScan scan_;
  MakeDecoder values_;
  MakeDecoder keys_;
};

}  // namespace

std::vector<MetadataKey> readable_metadata(const MessageShape& shape) {
  std::vector<MetadataKey> keys = message_metadata();
  for (const MetadataKey& key : shape.value.facts().metadata) keys.push_back({"value." + key.key, key.type});
  return keys;
}

GraphNode topic_source(const TableSpec& table, const MessageShape& shape, const ReadPlan& plan) {
  GraphNode node = source_node([scan = scan_of(table, shape, plan)] { return std::make_unique<TopicSource>(scan); });
  node.rereadable = true;
  return node;
}

}  // namespace weir::rows
