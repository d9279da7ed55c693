// What the polling source and the ingestion source share. Both have one split, which the first task reads. Both emit the rows of a body in
// one read, so no checkpoint falls inside a body, and a malformed body emits nothing. For the task's thread.
#pragma once

#include <weir/connectors/block_codec.hpp>
#include <weir/connectors/message_source.hpp>
#include <weir/dataflow/log_splits.hpp>
#include <weir/http/body.hpp>

namespace weir::http {

/// Throws PermanentFailure to reject the rows of a body. `first` is the number of its rows before these.
using CheckRows = std::function<void(AnyBatch& rows, std::size_t first)>;

class BodyDecoder {
 public:
  BodyDecoder(std::unique_ptr<messaging::Decoder> decoder, const BadRowOptions& errors, OperatorContext& context)
      : decoder_(std::move(decoder)), context_(context), bad_(context.name(), errors, context) {}

  /// Decodes and keeps all rows. Returns false while the format waits for a schema; the next call must pass the same body.
  /// Throws PermanentFailure for a malformed row, and can then decode another body.
  bool decode(Body& body, const RecordType& type, const CheckRows& check = {});
  /// Puts those rows into the empty batch, and returns their number. Of a large body, it emits all but the last rows itself.
  std::size_t emit(AnyBatch& batch);
  /// Call this in every read.
  void report_bad_rows() { bad_.flush(); }

 private:
  /// Sparse rows can take a thousand times the memory of their text, so only the first ones are kept as a batch.
  struct Decoded {
    BatchPtr first;
    std::vector<std::pair<BlockCodec, std::string>> rest;  // packed and compressed batches
    std::size_t size = 0;
  };

  void keep(BatchPtr rows);

  const std::unique_ptr<messaging::Decoder> decoder_;
  OperatorContext& context_;
  messaging::BadMessages bad_;
  Decoded decoded_;  // of the current body
};

/// The part of a transport (connectors/message_source.hpp) that concerns splits.
class SingleSplit : public LogSplits {
 public:
  static constexpr std::size_t kConcurrentSplits = 1;

  static std::vector<std::string> splits() { return {"http"}; }
  static std::optional<Duration> discovery_interval() { return std::nullopt; }
  messaging::Origin origin_of(const std::string& /*split*/) const { return {name_, name_}; }

  void begin(OperatorContext& context, std::vector<std::string> /*known*/) final {
    name_ = context.name();
    open_state(context);
  }
  std::uint64_t number_of(const std::string& /*split*/) const final { return 0; }
  SplitPosition start_of(const std::string& /*split*/) const final { return {}; }

 private:
  /// Called in every task.
  virtual void open_state(OperatorContext& context) = 0;

  std::string name_;
};

/// Like messaging::RecordSource, but its decoder fills whichever batch the transport passes to it.
template <class T, class Transport>
class BodySource final : public messaging::TransportSource<Source<T>, Transport> {
 public:
  BodySource(typename Transport::Options options, const MessageFormat& format, const SharedCodec& codec)
      : messaging::TransportSource<Source<T>, Transport>(std::move(options)),
        decoders_(messaging::RecordFormat{&value_type<T>(), format, codec}) {}

  std::unique_ptr<SplitReader<T>> open(const std::string& split, const SplitPosition& from, OperatorContext& context) override {
    auto decoder = std::make_unique<Decoder>();
    decoder->records = decoders_.make(this->origin_of(split), context);
    auto reader = std::make_unique<Reader>();
    reader->untyped = this->open_split(split, from, std::move(decoder), context);
    return reader;
  }

 private:
  struct Decoder final : messaging::Decoder {
    std::size_t decode(messaging::Messages messages, AnyBatch& batch, messaging::BadMessages& bad) override {
      records->set_output(value_type<std::vector<T>>(), &batch_of<T>(batch).records.own());
      return records->decode(messages, batch, bad);
    }
    FormatWarning pop_warning() override { return records->next_warning(); }

    std::unique_ptr<messaging::RecordDecoder> records;
  };
  struct Reader final : SplitReader<T> {
    ReadResult read(Batch<T>& batch, std::size_t max_records) override { return untyped->read_any(batch, max_records); }
    SplitPosition position() const override { return untyped->position(); }
    SplitLag split_lag() const override { return untyped->split_lag(); }

    std::unique_ptr<AnySplitReader> untyped;
  };

  messaging::RecordDecoders decoders_;
};

}  // namespace weir::http
