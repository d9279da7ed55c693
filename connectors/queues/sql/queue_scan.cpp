#include <weir/queues_tables/queue_scan.hpp>

#include <algorithm>
#include <utility>

#include <weir/queues/queue_taker.hpp>
#include <weir/tables/paced_reader.hpp>
#include <weir/tables/table_advice.hpp>
#include <weir/tables/table_nodes.hpp>

namespace weir::rows {
namespace {

using MetadataPart = QueueMetadata::Part;

DataType type_of_part(MetadataPart part) {
  if (part == MetadataPart::Offset) return DataType::of(TypeId::BigInt).not_null();
  if (part == MetadataPart::EntryTime) return DataType::of(TypeId::TimestampLtz, kMillisPrecision).not_null();
  return DataType::of(TypeId::VarChar).not_null();
}

void push_part(Vector& values, MetadataPart part, const QueueMessage& message) {
  if (part == MetadataPart::Topic) return values.push(Text(message.topic));
  if (part != MetadataPart::EntryId) return values.push(static_cast<std::int64_t>(message.place->offset));
  values.push(Text(std::to_string(message.place->offset) + "-" + std::to_string(message.place->sequence.value_or(0))));
}

struct PlannedQueueScan {
  QueueScan scan;
  ReadPlan plan;
  FormatReading payload;
  /// For each column of the batches; none for those that the decoder gives, in their order.
  std::vector<std::optional<MetadataPart>> parts = {};
};

PlannedQueueScan plan_queue_scan(const TableSpec& table, const QueueScan& scan, const ReadPlan& plan) {
  PlannedQueueScan planned{scan, plan, {.fields = scan.payload.fields(), .columns = {}}};
  const std::vector<MetadataKey> keys = queue_facts(scan).metadata;
  for (FieldPath path : plan.columns) {
    std::optional<MetadataPart>& part = planned.parts.emplace_back();
    if (const auto& name = table.columns[path.front()].metadata) {
      const auto number = static_cast<std::size_t>(std::ranges::find(keys, *name, &MetadataKey::key) - keys.begin());
      if (number < scan.metadata.size()) part = scan.metadata[number].part;
      else path.front() = static_cast<std::uint32_t>(scan.payload.fields().size() + number - scan.metadata.size());
    } else {
      path.front() = *scan.payload.place_of(path.front());
    }
    if (!part) planned.payload.columns.push_back(std::move(path));
  }
  if (plan.as_upserts) planned.payload.upsert_key = scan.payload.places_of(table.primary_key);
  scan.payload.check_reading(planned.payload);
  return planned;
}

class QueueRows final : public QueueTaker {
 public:
  QueueRows(const PlannedQueueScan& planned, std::unique_ptr<RowDecoder> decoder)
      : parts_(planned.parts),
        has_changes_(planned.scan.payload.facts().changes != RowChanges::Appends),
        decoder_(std::move(decoder)),
        waiting_(dynamic_cast<WaitingDecoder*>(decoder_.get())) {
    for (const auto& part : parts_) {
      if (part) metadata_.push_back({*part, Vector(type_of_part(*part))});
    }
  }

  bool can_take(const QueueMessage& message) override { return waiting_ == nullptr || waiting_->ready(message.bytes); }
  std::string take_warning() override { return decoder_->take_warning(); }

  std::optional<FormatError> take(const QueueMessage& message, const Row& row) override {
    if (has_changes_ && message.bytes.empty()) return std::nullopt;  // the tombstone behind a deletion
    std::optional<FormatError> error = decoder_->decode(row);
    for (Collected& column : metadata_) {
      while (column.values.size() < decoder_->size()) push_part(column.values, column.part, message);
    }
    return error;
  }

  void fill(AnyBatch& batch) {
    DecodedRows rows = decoder_->take();
    auto decoded = rows.columns.begin();
    auto collected = metadata_.begin();
    Vectors columns;
    for (const auto& part : parts_) {
      if (part) columns.push_back(share(std::exchange((collected++)->values, Vector(type_of_part(*part)))));
      else columns.push_back(*decoded++);
    }
    fill_batch(batch, std::move(columns), rows.size);
    rows_of(batch).signs = std::move(rows.signs);
  }

 private:
  struct Collected {
    MetadataPart part;
    Vector values;
  };

  const std::vector<std::optional<MetadataPart>> parts_;
  const bool has_changes_;
  std::unique_ptr<RowDecoder> decoder_;
  WaitingDecoder* waiting_;  // the decoder, if it is one
  std::vector<Collected> metadata_;
};

class QueueBatches final : public AnySplitReader {
 public:
  QueueBatches(std::unique_ptr<QueueRows> rows, std::unique_ptr<UntypedReader> reader)
      : rows_(std::move(rows)), reader_(std::move(reader)) {}

  ReadResult read_any(AnyBatch& batch, std::size_t max_records) override {
    const ReadResult result = with_table_advice([&] { return reader_->read(batch, no_records_, nullptr, max_records); });
    rows_->fill(batch);
    return result;
  }
  SplitPosition position() const override { return reader_->position(); }
  SplitLag split_lag() const override { return reader_->split_lag(); }

 private:
  const ValueType no_records_;
  std::unique_ptr<QueueRows> rows_;
  std::unique_ptr<UntypedReader> reader_;  // borrows the rows
};

QueueReading queue_reading_of(const QueueScan& scan) {
  return {scan.queue, scan.connect, queue_record<std::string>({}), {scan.payload.facts().bad_rows}, scan.acknowledging};
}

class QueueTableSource final : public AnySource, public QueueSplit {
 public:
  explicit QueueTableSource(PlannedQueueScan planned) : QueueSplit(queue_reading_of(planned.scan)), planned_(std::move(planned)) {}

  std::vector<std::string> discover() override { return {queue()}; }
  const RecordType& any_type() const override { return *planned_.plan.type; }

  std::unique_ptr<AnySplitReader> open_any(const std::string& /*split*/, const SplitPosition& from, OperatorContext& context) override {
    auto rows = std::make_unique<QueueRows>(planned_, planned_.scan.payload.decoders(planned_.payload, context)(queue(), queue()));
    auto reader = open_queue(from, *rows);
    return paced(std::make_unique<QueueBatches>(std::move(rows), std::move(reader)), planned_.plan.rows_per_second, context);
  }

 private:
  const PlannedQueueScan planned_;
};

}  // namespace

ReadFacts queue_facts(const QueueScan& scan) {
  ReadFacts facts{.changes = scan.payload.facts().changes, .consumes = scan.consumes};
  for (const QueueMetadata& own : scan.metadata) facts.metadata.push_back({own.key, type_of_part(own.part)});
  for (const MetadataKey& key : scan.payload.facts().metadata) facts.metadata.push_back({"value." + key.key, key.type});
  return facts;
}

GraphNode queue_source(const TableSpec& table, const QueueScan& scan, const ReadPlan& plan) {
  return source_node([planned = plan_queue_scan(table, scan, plan)] { return std::make_unique<QueueTableSource>(planned); });
}

}  // namespace weir::rows
