#include <weir/connectors/socket_sink.hpp>

#include <condition_variable>
#include <deque>
#include <mutex>
#include <thread>

#include <weir/connectors/message_codec.hpp>
#include <weir/connectors/message_format.hpp>
#include <weir/connectors/retry.hpp>
#include <weir/connectors/sending_socket.hpp>
#include <weir/connectors/warning.hpp>

namespace weir {

struct SocketSender::Shared {
  SocketSinkOptions options;
  Waker waker;
  StopSignal stop;
  mutable std::mutex mutex;
  std::condition_variable changed;
  std::deque<std::string> chunks;  // guarded, as all that follows; the thread alone removes
  std::size_t sent = 0;            // bytes of the first chunk
  std::size_t bytes = 0;           // of all chunks
  std::string failure;
  bool stopped = false;
  bool connected = false;
  bool finished = false;  // no more lines will come
  bool dropping = false;
  bool progressed = true;  // since the watch last looked
  std::thread thread;      // not guarded, nor is what follows
  std::thread watch;       // where rows may be dropped

  void run() {
    constexpr Duration kBetweenTries{500};  // while rows are dropped
    const bool drops = options.while_away == WhileAway::Drop;
    do {
      try {
        return serve(drops ? Duration(0) : options.retry_for);
      } catch (const std::exception& exception) {
        drops ? drop(exception.what()) : fail(exception.what());
        waker();
      }
    } while (drops && stop.sleep(kBetweenTries));
  }

  /// Until stopped. Connects before there is anything to send, so that a server that is not there is found out at once.
  void serve(Duration retry_for) {
    Reconnection connection(options.address, retry_for, stop);
    while (auto connected = connection.next()) {
      rewind();
      SendingSocket socket(*std::move(connected));
      if (!send_all(socket, connection) && stop.sleep(Duration(0))) continue;
      return stop.sleep(Duration(0)) ? close(socket) : socket.close_soon();
    }
  }

  void close(SendingSocket& socket) {
    const auto result = socket.close_in_order(stop);
    if (!stop.sleep(Duration(0))) return socket.close_soon();
    if (!result) warn("socket sink", to_text(options.address) + " may have lost the last rows: " + result.error().message);
    {
      const std::lock_guard lock(mutex);
      connected = false;
    }
    waker();
  }

  void fail(const std::string& why) {
    const std::lock_guard lock(mutex);
    failure = why;
    connected = false;
  }

  void drop(const std::string& why) {
    const std::lock_guard lock(mutex);
    chunks.clear();
    sent = bytes = 0;
    begin_dropping(why);
  }

  /// A server that keeps its connection and reads nothing is away, too.
  void watch_progress() {
    constexpr Duration kPatience{2000};
    while (stop.sleep(kPatience)) {
      {
        const std::lock_guard lock(mutex);
        if (std::exchange(progressed, chunks.empty() && !(finished && connected)) || dropping) continue;
        begin_dropping(to_text(options.address) + " is not reading");
      }
      waker();
    }
  }

  // Both under the mutex.
  void begin_dropping(const std::string& why) {
    if (!std::exchange(dropping, true)) warn("socket sink", why + "; rows are dropped until it listens");
  }
  void note_progress() {
    progressed = true;
    if (std::exchange(dropping, false)) warn("socket sink", to_text(options.address) + " is receiving rows again");
  }

  /// On a new connection: back to the beginning of the line that was being sent.
  void rewind() {
    const std::lock_guard lock(mutex);
    connected = true;
    sent = line_begin();
    note_progress();
  }

  std::size_t line_begin() const {
    if (sent == 0) return 0;
    const std::size_t end = chunks.front().rfind(options.delimiter, sent - 1);
    return end == std::string::npos ? 0 : end + 1;
  }

  /// True when the last line is sent; false when the connection broke, or when stopped.
  bool send_all(SendingSocket& socket, Reconnection& connection) {
    constexpr Duration kReadEvery{100};  // while there is nothing to send
    while (true) {
      std::string_view rest;
      {
        std::unique_lock lock(mutex);
        while (!changed.wait_for(lock, kReadEvery, [&] { return stopped || finished || !chunks.empty(); })) socket.drop_input();
        if (stopped || chunks.empty()) return !stopped;
        rest = std::string_view(chunks.front())
                   .substr(sent);  // stays where it is: others only add chunks
      }
      const auto done = socket.send(rest, stop);
      if (!done) return false;
      connection.used();
      advance(*done);
    }
  }

  void advance(std::size_t count) {
    bool wake = false;
    {
      const std::lock_guard lock(mutex);
      sent += count;
      note_progress();
      if (sent < chunks.front().size()) return;
      const bool was_full = bytes >= options.buffer_bytes;
      bytes -= chunks.front().size();
      sent = 0;
      chunks.pop_front();
      wake = chunks.empty() || (was_full && bytes < options.buffer_bytes);
    }
    if (wake) waker();
  }
};

SocketSender::SocketSender(SocketSinkOptions options, Waker waker)
    : shared_(std::make_unique<Shared>()) {
  shared_->options = std::move(options);
  shared_->waker = std::move(waker);
  shared_->thread = std::thread([shared = shared_.get()] { shared->run(); });
  if (shared_->options.while_away == WhileAway::Drop) shared_->watch = std::thread([shared = shared_.get()] { shared->watch_progress(); });
}

SocketSender::~SocketSender() {
  shared_->stop.raise();  // first: by it the thread tells a stop from a connection that broke
  {
    const std::lock_guard lock(shared_->mutex);
    shared_->stopped = true;
  }
  shared_->changed.notify_all();
  shared_->thread.join();
  if (shared_->watch.joinable()) shared_->watch.join();
}

void SocketSender::add(std::string lines) {
  {
    const std::lock_guard lock(shared_->mutex);
    if (!shared_->failure.empty()) throw Failure(shared_->failure);
    if (lines.empty() || shared_->dropping) return;
    shared_->bytes += lines.size();
    shared_->chunks.push_back(std::move(lines));
  }
  shared_->changed.notify_one();
}

void SocketSender::finish() {
  {
    const std::lock_guard lock(shared_->mutex);
    shared_->finished = true;
  }
  shared_->changed.notify_one();
}

bool SocketSender::full() const {
  const std::lock_guard lock(shared_->mutex);
  return shared_->bytes >= shared_->options.buffer_bytes && shared_->failure.empty() && !shared_->dropping;
}

bool SocketSender::empty() const {
  const std::lock_guard lock(shared_->mutex);
  if (!shared_->chunks.empty() && !shared_->failure.empty()) throw Failure(shared_->failure);
  const bool is_closing = shared_->finished && shared_->connected;
  return (shared_->chunks.empty() && !is_closing) || shared_->dropping;
}

std::string SocketSender::unsent() const {
  const std::lock_guard lock(shared_->mutex);
  std::string lines;
  const std::size_t begin = shared_->line_begin();
  for (const std::string& chunk : shared_->chunks)
    lines += lines.empty() ? chunk.substr(begin) : chunk;
  return lines;
}

detail::AppendLine detail::codec_line_writer(const SharedCodec& codec, const ValueType& type, const Notation& notation) {
  const messaging::SharedEncoder encoder = make_encoder({"socket", type}, {.notation = notation}, codec);
  if (!encoder->ready()) throw PermanentFailure("a socket sink does not support a codec that needs a schema registry");
  return [encoder](std::string& lines, const void* record) {
    const std::size_t begin = lines.size();
    encoder->append(lines, record);
    if (lines.find_first_of("\r\n", begin) != std::string::npos)
      throw PermanentFailure("a socket sink needs a codec that writes one line of text, not " + quoted_excerpt(lines.substr(begin)));
    lines += '\n';
  };
}

}  // namespace weir
