// The Encoder of tables: encodes the key or the value of messages from the columns of a batch.
#pragma once

#include <weir/connectors/raw_message.hpp>
#include <weir/tables/message_side.hpp>
#include <weir/tables/table_nodes.hpp>

namespace weir::rows {

class ColumnEncoder final : public messaging::Encoder {
 public:
  /// Subjects in a schema registry are named after `topic`, which is empty if rows choose their topics.
  ColumnEncoder(const TableSpec& table, const MessageSide& side, const std::string& topic)
      : indexes_(written_places(table, side.columns)),
        null_is_absent_(side.facts.null_is_absent),
        encoder_(side.format->topic_encoder(side.fields, topic)) {}

  void prepare(const StopSignal& stop) override { encoder_->prepare(stop); }
  bool ready() const override { return encoder_->ready(); }

  /// Borrows the batch whose rows are encoded next.
  void bind(const RowBatch& batch) {
    batch_ = &batch;
    columns_ = batch.columns_at(indexes_);
    encoder_->bind(columns_);
  }
  /// `row` points to the std::size_t index of a row.
  void append(std::string& out, const void* row) const override { out += encode(*static_cast<const std::size_t*>(row)).value_or(""); }
  /// Valid until the next call. Absent for a NULL in the format raw.
  messaging::Bytes encode(std::size_t row) const {
    if (null_is_absent_ && columns_.front()->is_null(row)) return std::nullopt;
    bytes_.clear();
    encoder_->append(bytes_, row, batch_->sign(row));
    return bytes_.view();
  }

 private:
  const ColumnList indexes_;  // in the batches
  const bool null_is_absent_;
  const std::unique_ptr<RowEncoder> encoder_;
  const RowBatch* batch_ = nullptr;
  Vectors columns_;
  mutable RowBytes bytes_;
};

/// An entry of a vector of texts or bytes.
inline messaging::Bytes bytes_or_none(const Vector& texts, std::size_t row) {
  return texts.is_null(row) ? std::nullopt : messaging::Bytes(texts.values<Text>()[row].view());
}

}  // namespace weir::rows
