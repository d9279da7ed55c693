// Joins a transport with decoders to make a source: RecordSource for C++ records, and tables/message_scan.hpp for tables. A transport finds
// splits and reads their messages:
//
//   explicit Transport(Options)
//   static constexpr std::size_t kConcurrentSplits                  these three answer for those of AnySource
//   std::vector<std::string> splits()
//   std::optional<Duration> discovery_interval() const
//   void check_server(const StartCheck&)                            optional; see start_check.hpp
//   Origin origin_of(split) const
//   std::unique_ptr<AnySplitReader> open_split(split, from, std::unique_ptr<Decoder>, context)
//
// The source derives from its transport, so the engine sees it if that is also LogSplits or a CheckpointListener.
#pragma once

#include <weir/connectors/batch_room.hpp>
#include <weir/connectors/record_decoder.hpp>
#include <weir/dataflow/source.hpp>

namespace weir::messaging {

/// `Base` is AnySource or a Source<T>.
template <class Base, class Transport>
class TransportSource : public Base, public Transport {
 public:
  using Transport::Transport;

  void check_start(const StartCheck& check) final {
    if constexpr (requires(Transport& transport) { transport.check_server(check); }) this->check_server(check);
  }
  std::vector<std::string> discover() final { return this->splits(); }
  std::optional<Duration> rediscover() const final { return this->discovery_interval(); }
  std::size_t concurrent_splits() const final { return Transport::kConcurrentSplits; }
};

template <class T>
class RecordSplit final : public SplitReader<T> {
 public:
  /// The reader owns the decoder.
  RecordSplit(std::unique_ptr<AnySplitReader> reader, RecordDecoder& decoder) : reader_(std::move(reader)), decoder_(decoder) {}

  ReadResult read(Batch<T>& batch, std::size_t max_records) override {
    std::vector<T>& records = batch.records.own();
    max_records = batch_room<T>(max_records);
    records.reserve(std::min(max_records, last_size_));
    decoder_.set_output(value_type<std::vector<T>>(), &records);
    const ReadResult result = reader_->read_any(batch, max_records);
    last_size_ = records.size();
    return result;
  }
  SplitPosition position() const override { return reader_->position(); }
  SplitLag split_lag() const override { return reader_->split_lag(); }

 private:
  std::unique_ptr<AnySplitReader> reader_;
  RecordDecoder& decoder_;
  std::size_t last_size_ = 0;  // of the previous batch
};

template <class T, class Transport>
class RecordSource : public TransportSource<Source<T>, Transport> {
 public:
  template <class Options>
  RecordSource(Options options, RecordFormat format)
      : TransportSource<Source<T>, Transport>(std::move(options)), decoders_(std::move(format)) {}

  std::unique_ptr<SplitReader<T>> open(const std::string& split, const SplitPosition& from, OperatorContext& context) final {
    std::unique_ptr<RecordDecoder> owned = decoders_.make(this->origin_of(split), context);
    RecordDecoder& decoder = *owned;
    return std::make_unique<RecordSplit<T>>(this->open_split(split, from, std::move(owned), context), decoder);
  }

 private:
  RecordDecoders decoders_;
};

}  // namespace weir::messaging
