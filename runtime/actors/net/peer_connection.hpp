// A connection whose other side may speak (peer_stream.hpp), as CAF's thread uses it. What comes is watched: a message that is too long
// ends it, and so does silence, for which another thread looks.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <memory>
#include <mutex>
#include <optional>

#include <weir/actors/bounded_stream.hpp>
#include <weir/actors/peer_stream.hpp>
#include <weir/base/descriptor.hpp>

namespace weir {

/// When a connection was last heard. Any thread.
class Pulse {
 public:
  using Clock = std::chrono::steady_clock;

  explicit Pulse(int socket) : socket_(socket) {}
  void beat() { last_.store(Clock::now(), std::memory_order_relaxed); }
  Clock::time_point last() const { return last_.load(std::memory_order_relaxed); }

  /// The socket is about to be closed.
  void stop();
  bool stopped() const;
  /// Has whoever uses the socket see the end of the connection, unless something has come that was not read yet.
  void end_silence();

 private:
  std::atomic<Clock::time_point> last_ = Clock::now();
  mutable std::mutex mutex_;
  int socket_;  // -1: stopped
};

class PeerConnection {
 public:
  PeerConnection(Descriptor socket, std::unique_ptr<PeerStream> stream)
      : socket_(std::move(socket)), stream_(std::move(stream)), pulse_(std::make_shared<Pulse>(socket_.get())) {}
  PeerConnection(PeerConnection&&) = default;
  ~PeerConnection() {
    if (pulse_) pulse_->stop();
  }

  /// The socket is the caller's to close, after this has gone.
  int take_socket() { return socket_.release(); }
  /// For a protocol other than CAF's. The connection can only be destroyed afterwards.
  std::unique_ptr<PeerStream> take_stream() { return std::move(stream_); }
  /// For who looks for silence.
  std::shared_ptr<Pulse> pulse() const { return pulse_; }

  /// As PeerStream has it.
  std::optional<std::size_t> read(char* into, std::size_t size);
  std::optional<std::size_t> write(const char* from, std::size_t size) { return stream_->write(from, size); }
  std::size_t held() const { return stream_->held(); }

 private:
  Descriptor socket_;
  std::unique_ptr<PeerStream> stream_;
  BoundedStream bounds_;
  std::shared_ptr<Pulse> pulse_;
};

}  // namespace weir
