// A connection to a server, plain or by TLS, on which every wait has a limit and ends when a StopSignal is raised. All calls throw Failure
// with the server's address and the cause; the connection is of no use afterwards. Only for the thread that made it.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <weir/base/descriptor.hpp>
#include <weir/queues/queue_server.hpp>

struct bio_st;
struct ssl_ctx_st;

namespace weir {

/// Has OpenSSL refuse a server whose certificate is not for `host`, or is not signed by the `authorities` of a QueueServer.
void require_trust(ssl_ctx_st& context, const std::string& host, const std::string& authorities);

class QueueSocket {
 public:
  /// Connects. `system` is for messages: "Redis". The signal must outlive this.
  QueueSocket(const std::string& system, const QueueServer& server, const StopSignal& stop);

  /// "Redis at localhost:6379"
  const std::string& name() const { return name_; }

  void send(std::string_view bytes);
  /// The next bytes, valid until the next call; none when nothing came in time.
  std::string_view receive(Duration limit);

  [[noreturn]] void fail(const std::string& cause) const;

 private:
  struct Close {
    void operator()(bio_st* stream) const;
  };

  void connect(const TcpAddress& address);
  void encrypt(const std::string& host, const std::string& authorities);
  /// False when the time is up.
  bool wait(short events, Duration limit) const;
  /// Waits until the stream's last call can be made again; throws if it has failed for good.
  bool wait_to_retry(Duration limit) const;

  const std::string name_;
  const StopSignal& stop_;
  Descriptor socket_;
  std::unique_ptr<bio_st, Close> stream_;
  std::vector<char> block_;
};

}  // namespace weir
