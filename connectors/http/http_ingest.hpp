// A source whose records are posted to /api/v1/ingest/NAME at any node of a cluster, or at the admin port of a program:
//
//   pipeline.source("clicks", HttpIngest<Click>{})
//
// Guarantee: a request is taken whole or not at all, and is acknowledged when a complete checkpoint has its records. Retries with the same
// Idempotency-Key take effect exactly once. The job must store checkpoints.
#pragma once

#include <weir/dataflow/checkpoint_listener.hpp>
#include <weir/graph/job_graph.hpp>
#include <weir/http/body_source.hpp>
#include <weir/http/receipts.hpp>

namespace weir {
namespace http {

/// Lives in the task's thread.
class IngestTransport : public SingleSplit, public CheckpointListener, public IngestTarget {
 public:
  struct Options {
    Framing framing;
    std::size_t max_request_bytes;
    Duration key_retention;
    BadRowOptions errors;
    CheckRows check = {};
  };

  explicit IngestTransport(Options options);

  std::unique_ptr<AnySplitReader> open_split(const std::string& split, const SplitPosition& from,
                                             std::unique_ptr<messaging::Decoder> decoder, OperatorContext& context);
  void on_snapshot(CheckpointId checkpoint, const SplitPositions& positions) override;
  void on_complete(CheckpointId checkpoint) override;
  std::size_t max_request_bytes() const override { return options_.max_request_bytes; }
  void post(IngestRequest request, Respond respond) override;

 private:
  class Reader;
  struct Queued {
    IngestRequest request;
    Respond respond;
    ProcessingTime since;
    std::optional<Body> body = {};  // once decoding has begun
  };

  void open_state(OperatorContext& context) override;
  bool is_overloaded() const;
  ReadResult read(BodyDecoder& decoder, AnyBatch& batch);
  bool take(Queued& queued, BodyDecoder& decoder, AnyBatch& batch);
  bool acknowledge_if_taken(const IngestRequest& request, const Respond& respond);

  const Options options_;
  OperatorContext* context_ = nullptr;
  std::optional<Receipts> receipts_;
  std::deque<Queued> queue_;
  SplitPosition position_;                                      // the numbers of requests and of rows that were taken
  std::map<CheckpointId, std::int64_t> snapshots_;              // the number of requests in each incomplete checkpoint
  std::int64_t durable_ = 0;                                    // the same for the newest complete one
  std::multimap<std::int64_t, std::function<void()>> waiting_;  // acknowledgements, by the number of their request
};

}  // namespace http

template <class T>
struct HttpIngest {
  using Record = T;
  using Rejected = BadRow;
  static constexpr bool has_event_time = false;

  MessageFormat format = {kUsualFormat<T>};
  SharedCodec codec = {};  // in place of the format
  std::size_t max_request_bytes = 4 << 20;
  Duration key_retention = std::chrono::minutes(10);  // of idempotency keys; see receipts.hpp
  BadRowOptions errors = {};                          // Fail rejects the request, and the job continues
  bool commit_despite_temporary_state = false;        // acknowledges rows that are only in the state of a job without a state directory

  std::unique_ptr<Source<T>> make() const {
    return std::make_unique<http::BodySource<T, http::IngestTransport>>(
        http::IngestTransport::Options{http::framing_of(format, codec), max_request_bytes, key_retention, errors}, format, codec);
  }
  bool emits_rejected() const { return errors.rows == BadRows::Collect; }
  Acknowledges acknowledges() const { return commit_despite_temporary_state ? Acknowledges::Progress : Acknowledges::Requests; }
};

}  // namespace weir
