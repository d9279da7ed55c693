#include <weir/http/http_poll.hpp>

#include <weir/connectors/lost_position.hpp>
#include <weir/connectors/server_thread.hpp>

namespace weir::http {
namespace {

constexpr long kNotModified = 304;
constexpr long kGone = 410;

}  // namespace

/// Its thread fetches the next page while the task decodes the current one.
class PollTransport::Reader final : public AnySplitReader {
 public:
  Reader(const PollTransport& source, const SplitPosition& from, std::unique_ptr<messaging::Decoder> decoder, OperatorContext& context)
      : options_(source.options_),
        name_(context.name()),
        stored_(*source.stored_),
        position_(from),
        decoder_(std::move(decoder), options_.errors, context),
        pager_(options_, name_),
        session_(options_.endpoint),
        next_(stored_.empty() ? pager_.start() : pager_.resume(stored_.front())),
        thread_(context) {
    thread_.show_peer(session_.origin());
    thread_.start([this] { serve(); });
  }

  ReadResult read_any(AnyBatch& batch, std::size_t /*max_records*/) override {
    decoder_.report_bad_rows();
    if (!current_) {
      const auto lock = thread_.lock();
      if (!fetched_) return is_caught_up_ ? ReadResult::nothing_new() : ReadResult::cannot_read();
      current_.swap(fetched_);
      thread_.notify();
    }
    if (!decoder_.decode(current_->body, batch.type())) return ReadResult::cannot_read();
    const Page page = *std::exchange(current_, std::nullopt);
    stored_ = {page.next};
    position_.offset = position_.record += static_cast<std::int64_t>(decoder_.emit(batch));
    return page.ends_poll && !options_.interval ? ReadResult::end() : ReadResult::more();
  }
  SplitPosition position() const override { return position_; }
  SplitLag split_lag() const override { return {.bounded = !options_.interval}; }

 private:
  void serve() {
    Connection connection(session_.origin(), thread_.stop());
    try {
      while (hand_over(fetch(connection))) {}
    } catch (const Failure&) {
      hold_watermark();
      throw;
    }
  }

  void hold_watermark() {
    const auto lock = thread_.lock();
    is_caught_up_ = false;
    thread_.wake();
  }

  Page fetch(Connection& connection) {
    Request request = pager_.request(next_);
    request.before_retry = [this] { hold_watermark(); };
    request.caller_retries = true;
    const Response response = session_.send(connection, request);
    thread_.end_checking();
    if (options_.endpoint.retries.codes.contains(response.status)) throw Failure(session_.describe(response));
    if (response.status == kNotModified) return {{}, next_};
    if (response.status / 100 == 2) return pager_.page(next_, response);
    if (response.status == kGone && !next_.cursor.empty())
      throw lost_position({name_, "the feed", PositionLoss::Expired, session_.describe(response)});
    throw PermanentFailure(session_.describe(response) + "; check the URL and the headers");
  }

  /// Waits until the next request is due. Returns false if there is none.
  bool hand_over(Page page) {
    const bool ends_poll = page.ends_poll;
    next_ = page.next;
    thread_.end_wait();
    auto lock = thread_.lock();
    fetched_ = std::move(page);
    is_caught_up_ = ends_poll;
    thread_.wake();
    if (ends_poll && !(options_.interval && thread_.await(lock, *options_.interval, [] { return false; }))) return false;
    return thread_.await(lock, [this] { return !fetched_; });
  }

  const PollOptions& options_;
  const std::string name_;
  // The task's:
  std::vector<PollPosition>& stored_;
  SplitPosition position_;
  BodyDecoder decoder_;
  std::optional<Page> current_;
  // The thread's:
  Pager pager_;
  Session session_;
  PollPosition next_;
  // Guarded by the thread's lock:
  std::optional<Page> fetched_;
  bool is_caught_up_ = false;
  ServerThread thread_;
};

void PollTransport::open_state(OperatorContext& context) {
  stored_ = &context.state().list<PollPosition>("cursor", ChunkKind::Union);
  if (context.task() != 0) stored_->clear();
}

std::unique_ptr<AnySplitReader> PollTransport::open_split(const std::string& /*split*/, const SplitPosition& from,
                                                          std::unique_ptr<messaging::Decoder> decoder, OperatorContext& context) const {
  return std::make_unique<Reader>(*this, from, std::move(decoder), context);
}

}  // namespace weir::http
