#include <weir/http/http_ingest.hpp>

#include <algorithm>

#include <weir/base/clock.hpp>
#include <weir/base/hash.hpp>
#include <weir/base/http_status.hpp>
#include <weir/base/text.hpp>
#include <weir/dataflow/checkpoint_request.hpp>
#include <weir/dataflow/operator_clock.hpp>
#include <weir/dataflow/task_services.hpp>

namespace weir::http {
namespace {

constexpr std::size_t kMaxQueuedBytes = 2 * kMaxIngestBytes;
constexpr Duration kMaxQueueDelay{1'000};  // shorter than the time after which a node forwards a request again
constexpr Duration kCheckpointRetry{100};  // a request for a checkpoint is dropped during a change

}  // namespace

class IngestTransport::Reader final : public AnySplitReader {
 public:
  Reader(IngestTransport& source, std::unique_ptr<messaging::Decoder> decoder)
      : source_(source), decoder_(std::move(decoder), source.options_.errors, *source.context_) {}

  ReadResult read_any(AnyBatch& batch, std::size_t /*max_records*/) override { return source_.read(decoder_, batch); }
  SplitPosition position() const override { return source_.position_; }

 private:
  IngestTransport& source_;
  BodyDecoder decoder_;
};

IngestTransport::IngestTransport(Options options) : options_(std::move(options)) {
  if (options_.max_request_bytes > kMaxIngestBytes)
    throw PermanentFailure(".max_request_bytes must not exceed " + bytes_text(kMaxIngestBytes));
}

void IngestTransport::open_state(OperatorContext& context) {
  if (!context.checkpointed())
    throw PermanentFailure("posted rows are acknowledged when a checkpoint has them, but this job stores none; pass --state-dir");
  context_ = &context;
  receipts_.emplace(context.state(), options_.key_retention);
  context.task_services().job().serve_ingest(*this);
}

std::unique_ptr<AnySplitReader> IngestTransport::open_split(const std::string& /*split*/, const SplitPosition& from,
                                                            std::unique_ptr<messaging::Decoder> decoder, OperatorContext& /*context*/) {
  position_ = from;
  return std::make_unique<Reader>(*this, std::move(decoder));
}

void IngestTransport::post(IngestRequest request, Respond respond) {
  context_->waker()();
  if (acknowledge_if_taken(request, respond)) return;
  const bool refuses = is_overloaded();
  const auto earlier = std::ranges::find(queue_, request.delivery, [](const Queued& queued) { return queued.request.delivery; });
  if (earlier != queue_.end()) {
    if (earlier->body || !refuses) return earlier->respond.swap(respond);
    queue_.erase(earlier);
  }
  if (refuses) respond({kTooManyRequests, "the source is paused or under backpressure, and no row was taken; try again"});
  else queue_.push_back({std::move(request), std::move(respond), steady_now()});
}

bool IngestTransport::is_overloaded() const {
  std::size_t bytes = 0;
  for (const Queued& queued : queue_) bytes += queued.request.body.size();
  return bytes >= kMaxQueuedBytes || (!queue_.empty() && steady_now() - queue_.front().since >= kMaxQueueDelay);
}

ReadResult IngestTransport::read(BodyDecoder& decoder, AnyBatch& batch) {
  decoder.report_bad_rows();
  if (!queue_.empty()) {
    if (!take(queue_.front(), decoder, batch)) return ReadResult::cannot_read();
    queue_.pop_front();
    return ReadResult::more();
  }
  if (waiting_.empty()) return ReadResult::nothing_new();
  request_checkpoint(*context_);
  return ReadResult::wait_for(kCheckpointRetry);
}

/// Returns false while the format waits for a schema.
bool IngestTransport::take(Queued& queued, BodyDecoder& decoder, AnyBatch& batch) {
  const IngestRequest& request = queued.request;
  if (acknowledge_if_taken(request, queued.respond)) return true;
  try {
    if (!queued.body) {
      auto body = Body::split(request.body, options_.framing);
      if (!body) throw PermanentFailure(body.error().message);
      queued.body = std::move(*body);
    }
    if (!decoder.decode(*queued.body, batch.type(), options_.check)) return false;
  } catch (const PermanentFailure& malformed) {
    queued.respond({kBadRequest, malformed.what()});
    return true;
  }
  const std::size_t rows = decoder.emit(batch);
  position_.record += static_cast<std::int64_t>(rows);
  receipts_->add(request, {++position_.offset, wall_time(*context_).ms, request.delivery, hash_bytes(request.body), rows});
  return acknowledge_if_taken(request, queued.respond);
}

bool IngestTransport::acknowledge_if_taken(const IngestRequest& request, const Respond& respond) {
  const Receipt* const receipt = receipts_->find(request);
  if (receipt == nullptr) return false;
  const IngestReply reply{.status = kOk, .rows = receipt->rows, .duplicate = receipt->delivery != request.delivery};
  if (reply.duplicate && receipt->body_hash != hash_bytes(request.body)) {
    respond({kConflict, "the Idempotency-Key was used with another body, and no row was taken; use a new key for new rows"});
  } else if (receipt->number <= durable_) {
    respond(reply);
  } else {
    waiting_.emplace(receipt->number, [respond, reply] { respond(reply); });
    request_checkpoint(*context_);
  }
  return true;
}

void IngestTransport::on_snapshot(CheckpointId checkpoint, const SplitPositions& positions) {
  if (!positions.empty()) snapshots_[checkpoint] = positions.begin()->second.offset;
}

void IngestTransport::on_complete(CheckpointId checkpoint) {
  if (!snapshots_.empty() && checkpoint < snapshots_.begin()->first) return;  // the upload is behind, and more checkpoints would not help
  while (!snapshots_.empty() && snapshots_.begin()->first <= checkpoint) durable_ = snapshots_.extract(snapshots_.begin()).mapped();
  while (!waiting_.empty() && waiting_.begin()->first <= durable_) waiting_.extract(waiting_.begin()).mapped()();
  if (!waiting_.empty()) request_checkpoint(*context_);
}

}  // namespace weir::http
