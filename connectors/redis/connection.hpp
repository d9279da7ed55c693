// A connection to Redis, logged in. hiredis writes commands and reads replies; the socket is Weir's, since the hiredis of Debian 12 has no
// TLS, and none of its waits can be stopped. Throws Failure when the connection breaks or the server cannot serve for now, and
// PermanentFailure on other errors in a reply. Only for the thread that made it.
#pragma once

#include <optional>

#include <weir/queues/queue_socket.hpp>

struct redisReader;

namespace weir::redis {

struct Database {
  QueueServer server;
  int number = 0;
};

struct Reply {
  std::string text;  // also of a number; empty of nil
  std::vector<Reply> elements;

  /// Nil where there is no such element.
  const Reply& operator[](std::size_t index) const;
  /// Where the elements are names and values in turn; null when the name is missing.
  const Reply* find(std::string_view name) const;
};

/// The number that a text begins with; 0 if none.
std::uint64_t number_in(std::string_view text);

using Command = std::vector<std::string_view>;

class Connection {
 public:
  /// The signal must outlive this.
  Connection(const Database& database, const StopSignal& stop);

  const std::string& name() const { return socket_.name(); }
  Reply ask(const Command& command, Duration limit = kAnswerLimit);
  void send(const Command& command);
  /// Empty when the server is silent for `limit`.
  std::optional<Reply> next(Duration limit);
  /// Throws PermanentFailure when the key holds something else. A missing key is an empty stream.
  void require_stream(const std::string& key);

 private:
  QueueSocket socket_;
  std::unique_ptr<redisReader, void (*)(redisReader*)> reader_;
};

}  // namespace weir::redis
