// One thread watches the connections between processes for all that takes time, so that nobody waits for another's: an address that
// does not answer, a stranger that connects and says nothing, a peer that has fallen silent.
//
//   call ──▶ connecting ──▶ greeting ──▶ handed over ──▶ silent for too long: ended, as whoever uses it sees
//   listen ──▶ accepted ──────▲
//
// Of those that connected and have not greeted yet, the oldest makes room when there are too many, or no descriptors left.
//
// A resource; any thread. What it is given to call is called on its own thread, and neither waits nor throws.
#pragma once

#include <chrono>
#include <functional>
#include <list>
#include <memory>
#include <mutex>
#include <thread>
#include <vector>

#include <weir/actors/peer_connection.hpp>
#include <weir/actors/tcp_socket.hpp>

namespace weir {

struct ConnectionWatchOptions {
  /// Greets by a socket. An Error when that cannot be done now.
  std::function<Result<std::unique_ptr<PeerStream>>(int socket, PeerStream::Side side)> open;
  std::chrono::milliseconds silence{5000};  // after which a connection counts as lost; 0: never
};

class ConnectionWatch {
 public:
  using Then = std::function<void(Result<PeerConnection>)>;

  explicit ConnectionWatch(ConnectionWatchOptions options);
  ~ConnectionWatch() { stop(); }
  ConnectionWatch(const ConnectionWatch&) = delete;
  ConnectionWatch& operator=(const ConnectionWatch&) = delete;

  /// From now on hands over whoever connects there and may speak.
  void listen(Descriptor socket, std::function<void(PeerConnection)> then);
  /// Connects to the first of these that answers. An Error says why the last one did not.
  void call(std::vector<SocketAddress> addresses, Then then);
  /// Whoever is being called counts as not answering, and nobody is listened to or watched any more. May be called again.
  void stop();

 private:
  using Clock = std::chrono::steady_clock;

  struct Door {
    Descriptor socket;
    std::function<void(PeerConnection)> then;
  };
  /// A connection that is not handed over yet.
  struct Guest {
    PeerStream::Side side;
    Then then;
    std::vector<SocketAddress> others = {};  // to call when this one does not answer, the next one last
    Descriptor socket = Descriptor();
    std::unique_ptr<PeerStream> stream = nullptr;  // null: is being connected
    PeerStream::Greeting waits = PeerStream::Greeting::WaitsToWrite;
    Clock::time_point deadline = {};
  };

  void run();
  bool take_orders();
  void wait();
  int wait_limit_ms() const;
  void accept_from(const Door& door);
  bool make_room();
  // Whether the guest is one no longer.
  bool go_on(Guest& guest, bool ready);
  bool greet(Guest& guest);
  bool call_next(Guest& guest, Error why);
  void end_silent_ones();

  const ConnectionWatchOptions options_;
  const std::chrono::milliseconds greeting_;
  const Descriptor wake_;

  std::mutex mutex_;  // guards these three, which the thread takes
  std::list<Door> new_doors_;
  std::list<Guest> new_guests_;
  bool stopping_ = false;

  // The thread's.
  std::list<Door> doors_;
  std::list<Guest> guests_;  // the oldest first
  std::list<std::shared_ptr<Pulse>> pulses_;
  Clock::time_point accept_again_;

  std::thread thread_;
};

}  // namespace weir
