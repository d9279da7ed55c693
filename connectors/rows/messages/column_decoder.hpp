// The Decoder of tables. The formats of the key and of the value each fill columns of their own, straight from the transport's bytes, and
// flush() joins them with the metadata. A message yields a row for each pair of a row of its value and a row of its key; mostly that is one.
// Lives in the task's thread.
#pragma once

#include <weir/tables/message_scan.hpp>

namespace weir::rows {

class ColumnDecoder final : public messaging::Decoder {
 public:
  ColumnDecoder(const ColumnDecoders& planned, const messaging::Origin& origin);

  std::size_t decode(messaging::Messages messages, AnyBatch& batch, messaging::BadMessages& bad) override;
  void flush(AnyBatch& batch) override;
  std::string take_warning() override;

 private:
  /// The format's decoder of keys or of values, and which of its rows go into the batch.
  struct Side {
    const PayloadFormat::Facts& facts;
    std::unique_ptr<RowDecoder> decoder;
    std::uint32_t decoded = 0;  // rows
    RowNumbers newest = {};     // the rows of the last message
    RowNumbers kept = {};
    bool keeps_all = true;  // so far, and in order

    bool is_ready(messaging::Bytes bytes) const { return !bytes || decoder->ready(*bytes); }
    /// Sets `newest`. `bytes` tells whether the row's text is there at all.
    std::optional<FormatError> decode(messaging::Bytes bytes, const Row& row);
    void keep(std::uint32_t row);
    /// The rows that were kept.
    DecodedRows take();
  };

  std::size_t decode_lines(std::string_view text, messaging::Messages messages, messaging::BadMessages& bad);
  bool decode_one(const messaging::Message& message, messaging::BadMessages& bad);
  /// False if the key is bad.
  bool decode_key(const messaging::Message& message, messaging::BadMessages& bad);
  /// One for each row of the key.
  void add_rows(const messaging::Message& message, std::uint32_t value);
  void report(const messaging::Message& message, FormatError error, const Side& side, messaging::BadMessages& bad) const;

  const ColumnDecoders& planned_;
  const std::string split_;
  Side value_;
  std::optional<Side> key_;
  std::vector<MetadataColumn> metadata_;
  messaging::JoinedValues joined_;
  std::vector<Sign> signs_;  // of upserts
  std::string warning_;
};

}  // namespace weir::rows
