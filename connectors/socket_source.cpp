#include <weir/connectors/socket_source.hpp>

#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <deque>
#include <mutex>
#include <thread>
#include <vector>

#include <weir/connectors/retry.hpp>
#include <weir/connectors/row_scanner.hpp>
#include <weir/connectors/socket_messages.hpp>
#include <weir/connectors/warning.hpp>

namespace weir {

struct SocketReceiver::Shared {
  SocketLines options;
  Waker waker;
  StopSignal stop;
  std::mutex mutex;
  std::condition_variable room;
  std::deque<Event> queue;  // guarded, as all that follows
  std::size_t queued_bytes = 0;
  std::string failure;  // why the thread has ended, if it was a failure
  bool stopped = false;
  std::thread thread;  // not guarded, nor is the next
  std::atomic<bool> connected = false;

  void run() {
    try {
      Reconnection connection({options.host, options.port}, options.retry_for, stop);
      while (auto socket = connection.next()) {
        connection.reached();
        connected = true;
        const Event::Kind how = receive(*socket, connection);
        connected = false;
        if (!push({how, {}}) || options.on_close == SocketLines::OnClose::End) return;
      }
    } catch (const std::exception& exception) {
      fail(exception.what());
    }
  }

  Event::Kind receive(TcpSocket& socket, Reconnection& connection) {
    std::vector<char> block(64 << 10);  // what a socket's buffer usually has at the most
    while (true) {
      const auto got = socket.receive(block, stop);
      if (!got) return Event::Kind::Broken;
      if (*got == 0) return Event::Kind::Closed;
      connection.used();
      if (!push({Event::Kind::Bytes, std::string(block.data(), *got)})) return Event::Kind::Broken;
    }
  }

  /// Those without bytes take room too: a server may close many connections.
  static std::size_t size_of(const Event& event) { return sizeof(Event) + event.bytes.size(); }

  /// Waits for room. False when stopped.
  bool push(Event event) {
    std::unique_lock lock(mutex);
    room.wait(lock, [&] { return stopped || queued_bytes < options.queue_bytes; });
    if (stopped) return false;
    queued_bytes += size_of(event);
    queue.push_back(std::move(event));
    const bool first = queue.size() == 1;
    lock.unlock();
    if (first) waker();
    return true;
  }

  void fail(const std::string& text) {
    {
      const std::lock_guard lock(mutex);
      failure = text;
    }
    waker();
  }
};

SocketReceiver::SocketReceiver(SocketLines options, Waker waker)
    : shared_(std::make_unique<Shared>()) {
  shared_->options = std::move(options);
  shared_->waker = std::move(waker);
  shared_->thread = std::thread([shared = shared_.get()] { shared->run(); });
}

SocketReceiver::~SocketReceiver() {
  {
    const std::lock_guard lock(shared_->mutex);
    shared_->stopped = true;
  }
  shared_->room.notify_all();
  shared_->stop.raise();
  shared_->thread.join();
}

std::optional<SocketReceiver::Event> SocketReceiver::take() {
  const std::lock_guard lock(shared_->mutex);
  if (shared_->queue.empty()) {
    if (!shared_->failure.empty()) throw Failure(shared_->failure);
    return std::nullopt;
  }
  Event event = std::move(shared_->queue.front());
  shared_->queue.pop_front();
  shared_->queued_bytes -= Shared::size_of(event);
  shared_->room.notify_one();
  return event;
}

bool SocketReceiver::is_connected() const { return shared_->connected; }

namespace {

constexpr Duration kLookForConnection{100};  // its silence counts from when the task hears of it

struct DelimiterRule {
  char delimiter;

  std::size_t row_end(std::string_view bytes) const {
    const std::size_t at = bytes.find(delimiter);
    return at == std::string_view::npos ? at : at + 1;
  }
  static std::uint64_t lines() { return 1; }
  static bool blank(std::string_view /*text*/) { return false; }
};

class SocketReader final : public AnySplitReader {
 public:
  SocketReader(SocketTransport::Options options, std::string name, std::int64_t count, std::unique_ptr<messaging::Decoder> decoder,
               OperatorContext& context)
      : options_(std::move(options)),
        name_(std::move(name)),
        context_(context),
        decoder_(std::move(decoder)),
        bad_(name_, options_.errors, context),
        received_(count),
        receiver_(options_.socket, context.waker()) {}

  ReadResult read_any(AnyBatch& batch, std::size_t max_records) override {
    const ReadResult result = decode(batch, max_records);
    decoder_->flush(batch);
    bad_.flush();
    if (const std::string warning = decoder_->take_warning(); !warning.empty()) warn(context_.name(), warning);
    return result;
  }

  SplitPosition position() const override { return {0, pending_.empty() ? received_ : pending_.front().offset - 1}; }

 private:
  using Kind = SocketReceiver::Event::Kind;

  ReadResult decode(AnyBatch& batch, std::size_t room) {
    while (room > 0) {
      if (!pending_.empty()) {
        const std::size_t run = std::min(room, pending_.size());
        const std::size_t done = decoder_->decode(pending_.first(run), batch, bad_);
        pending_ = pending_.subspan(done);
        room -= done;
        if (done < run) return ReadResult::cannot_read();
        continue;
      }
      if (ended_) return ReadResult::end();
      auto event = receiver_.take();
      if (!event) return receiver_.is_connected() ? ReadResult::nothing_new() : ReadResult::cannot_read(kLookForConnection);
      apply(std::move(*event));
      split_messages();
    }
    return ReadResult::more();
  }

  void apply(SocketReceiver::Event event) {
    if (event.kind == Kind::Bytes) {
      if (finished_) scanner_ = new_scanner();
      finished_ = false;
      block_ = std::move(event.bytes);
      scanner_.feed(block_);
      return;
    }
    const bool reconnects = options_.socket.on_close == SocketLines::OnClose::Reconnect;
    if (event.kind == Kind::Broken) {
      if (!reconnects) throw Failure("the connection to " + name_ + " broke");
      scanner_ = new_scanner();  // the beginning of a line without its end is no line
      return;
    }
    if (!finished_) scanner_.finish();
    finished_ = true;
    ended_ = !reconnects;
  }

  void split_messages() {
    messages_.clear();
    for (bool is_first = true; auto row = scanner_.next(); is_first = false) {
      if (row->cut) throw Failure(row_too_long(name_, *row).message);
      if (row->text.ends_with(options_.delimiter)) row->text.remove_suffix(1);
      if (is_first) *row = {.text = first_.assign(row->text)};
      ++received_;
      if (!row->text.empty() || !options_.skips_empty)
        messages_.push_back({.value = row->text, .offset = received_, .padding = row->behind});
    }
    pending_ = messages_;
  }

  RowScanner<DelimiterRule> new_scanner() const {
    return RowScanner(DelimiterRule{options_.delimiter}, {}, options_.socket.max_line_bytes);
  }

  const SocketTransport::Options options_;
  const std::string name_;
  OperatorContext& context_;
  const std::unique_ptr<messaging::Decoder> decoder_;
  messaging::BadMessages bad_;
  RowScanner<DelimiterRule> scanner_ = new_scanner();
  std::string block_;  // what the scanner reads
  std::string first_;  // a copy of its first message, which may have begun in an earlier block
  std::vector<messaging::Message> messages_;
  messaging::Messages pending_;  // those that are not decoded yet
  bool finished_ = false;        // the scanner was told the end
  bool ended_ = false;
  std::int64_t received_;    // messages since the job began
  SocketReceiver receiver_;  // last, so that its thread ends first
};

}  // namespace

SocketTransport::SocketTransport(Options options) : options_(std::move(options)) {
  if (options_.socket.host.empty() || options_.socket.port == 0) throw Failure("a socket source needs a host and a port");
}

std::unique_ptr<AnySplitReader> SocketTransport::open_split(const std::string& split, const SplitPosition& from,
                                                            std::unique_ptr<messaging::Decoder> decoder, OperatorContext& context) const {
  if (context.metrics() != nullptr) context.metrics()->show_peer(split);
  return std::make_unique<SocketReader>(options_, split, from.record, std::move(decoder), context);
}

std::unique_ptr<Source<std::string>> SocketLines::make() const { return SocketMessages<std::string>{*this}.make(); }

}  // namespace weir
