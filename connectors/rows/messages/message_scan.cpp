#include <weir/tables/message_scan.hpp>

#include <algorithm>
#include <utility>

#include <weir/tables/column_decoder.hpp>
#include <weir/tables/paced_reader.hpp>
#include <weir/tables/table_advice.hpp>

namespace weir::rows {
namespace {

/// Adds a column to those that a format decodes, if the format has it, and returns its index among them.
std::optional<std::size_t> want(FormatReading& reading, FieldPath path, std::optional<std::uint32_t> field) {
  if (!field) return std::nullopt;
  path.front() = *field;
  reading.columns.push_back(std::move(path));
  return reading.columns.size() - 1;
}

class AdvisedReader final : public AnySplitReader {
 public:
  explicit AdvisedReader(std::unique_ptr<AnySplitReader> reader) : reader_(std::move(reader)) {}

  ReadResult read_any(AnyBatch& batch, std::size_t max_records) override {
    return with_table_advice([&] { return reader_->read_any(batch, max_records); });
  }
  SplitPosition position() const override { return reader_->position(); }
  SplitLag split_lag() const override { return reader_->split_lag(); }

 private:
  std::unique_ptr<AnySplitReader> reader_;
};

}  // namespace

ReadFacts MessageScan::facts() const {
  ReadFacts facts{.changes = shape.changes()};
  for (const MessageMetadata& own : metadata) facts.metadata.push_back({own.key, metadata_type(own.field)});
  for (const MetadataKey& key : shape.value.facts.metadata) facts.metadata.push_back({"value." + key.key, key.type});
  return facts;
}

ColumnDecoders::ColumnDecoders(const TableSpec& table, MessageScan scan, ReadPlan plan) : scan_(std::move(scan)), plan_(std::move(plan)) {
  const MessageShape& shape = scan_.shape;
  value_.fields = shape.value.fields;
  if (shape.key) key_.fields = shape.key->fields;
  const std::vector<MetadataKey> keys = scan_.facts().metadata;
  for (const FieldPath& path : plan_.columns) {
    ColumnOrigin& origin = origins_.emplace_back();
    const auto& name = table.columns[path.front()].metadata;
    if (!name) {
      origin.value = want(value_, path, shape.value.index_of(path.front()));
      if (shape.key && (!origin.value || shape.upserts)) origin.key = want(key_, path, shape.key->index_of(path.front()));
      continue;
    }
    const auto number = static_cast<std::size_t>(std::ranges::find(keys, *name, &MetadataKey::key) - keys.begin());
    if (number < scan_.metadata.size()) {
      origin.metadata = metadata_.size();
      metadata_.push_back(scan_.metadata[number].field);
    } else {
      origin.value = want(value_, path, static_cast<std::uint32_t>(value_.fields.size() + number - scan_.metadata.size()));
    }
  }
  if (plan_.as_upserts && !shape.upserts) {
    ColumnList& key = value_.upsert_key.emplace();
    for (const std::uint32_t column : table.primary_key) {
      if (const auto index = shape.value.index_of(column)) key.push_back(*index);
    }
  }
  shape.value.format->check_reading(value_);
  if (shape.key) shape.key->format->check_reading(key_);
}

std::unique_ptr<messaging::Decoder> ColumnDecoders::make(const messaging::Origin& origin, OperatorContext& context) {
  if (!make_values_) make_values_ = scan_.shape.value.format->decoders(value_, context);
  if (!make_keys_ && scan_.shape.key) make_keys_ = scan_.shape.key->format->decoders(key_, context);
  return std::make_unique<ColumnDecoder>(*this, origin);
}

std::unique_ptr<AnySplitReader> ColumnDecoders::wrap(std::unique_ptr<AnySplitReader> reader, OperatorContext& context) const {
  return paced(std::make_unique<AdvisedReader>(std::move(reader)), plan_.rows_per_second, context);
}

}  // namespace weir::rows
