#include <weir/actors/connection_watch.hpp>

#include <algorithm>
#include <cerrno>
#include <climits>

#include <poll.h>
#include <sys/eventfd.h>

namespace weir {
namespace {

using Milliseconds = std::chrono::milliseconds;
using Greeting = PeerStream::Greeting;
using Side = PeerStream::Side;

constexpr Milliseconds kConnecting(3000);  // for one address to answer
constexpr Milliseconds kLongestGreeting(5000);
constexpr Milliseconds kNoDescriptors(100);     // before it is tried again
constexpr std::ptrdiff_t kMostStrangers = 256;  // that have not greeted yet
constexpr int kLooksPerSilence = 8;
constexpr int kAcceptedAtOnce = 64;  // others wait meanwhile

short events_for(Greeting waits) { return waits == Greeting::WaitsToWrite ? POLLOUT : POLLIN; }

}  // namespace

ConnectionWatch::ConnectionWatch(ConnectionWatchOptions options)
    : options_(std::move(options)),
      greeting_(options_.silence.count() > 0 ? std::min(options_.silence, kLongestGreeting) : kLongestGreeting),
      wake_(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)),
      thread_([this] { run(); }) {}

void ConnectionWatch::listen(Descriptor socket, std::function<void(PeerConnection)> then) {
  {
    const std::lock_guard lock(mutex_);
    if (stopping_) return;
    new_doors_.push_back({std::move(socket), std::move(then)});
  }
  ::eventfd_write(wake_.get(), 1);
}

void ConnectionWatch::call(std::vector<SocketAddress> addresses, Then then) {
  std::reverse(addresses.begin(), addresses.end());
  std::list<Guest> guest;
  guest.push_back({.side = Side::Caller, .then = std::move(then), .others = std::move(addresses)});
  {
    const std::lock_guard lock(mutex_);
    if (!stopping_) new_guests_.splice(new_guests_.end(), guest);
  }
  ::eventfd_write(wake_.get(), 1);
  if (!guest.empty()) guest.front().then(Error{"this process is shutting down"});
}

void ConnectionWatch::stop() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  ::eventfd_write(wake_.get(), 1);
  if (thread_.joinable()) thread_.join();
}

void ConnectionWatch::run() {
  while (take_orders()) {
    wait();
    end_silent_ones();
  }
  for (Guest& guest : guests_) guest.then(Error{"this process is shutting down"});
  guests_.clear();
  doors_.clear();
}

bool ConnectionWatch::take_orders() {
  std::list<Guest> calls;
  bool goes_on = true;
  {
    const std::lock_guard lock(mutex_);
    doors_.splice(doors_.end(), new_doors_);
    calls.swap(new_guests_);
    goes_on = !stopping_;
  }
  if (goes_on) std::erase_if(calls, [this](Guest& guest) { return call_next(guest, {"it has no address"}); });
  guests_.splice(guests_.end(), calls);
  return goes_on;
}

void ConnectionWatch::wait() {
  const short accepts = Clock::now() >= accept_again_ ? POLLIN : 0;
  std::vector<pollfd> watched{{wake_.get(), POLLIN, 0}};
  for (const Door& door : doors_) watched.push_back({door.socket.get(), accepts, 0});
  for (const Guest& guest : guests_) watched.push_back({guest.socket.get(), events_for(guest.waits), 0});
  if (::poll(watched.data(), watched.size(), wait_limit_ms()) < 0) return;  // interrupted
  eventfd_t count = 0;
  ::eventfd_read(wake_.get(), &count);
  auto polled = watched.begin() + 1;
  std::vector<const Door*> knocked_at;
  for (const Door& door : doors_) {
    if ((polled++)->revents != 0) knocked_at.push_back(&door);
  }
  std::erase_if(guests_, [&](Guest& guest) { return go_on(guest, (polled++)->revents != 0); });
  for (const Door* door : knocked_at) accept_from(*door);
}

int ConnectionWatch::wait_limit_ms() const {
  const auto now = Clock::now();
  auto next = Clock::time_point::max();
  if (now < accept_again_) next = accept_again_;
  for (const Guest& guest : guests_) next = std::min(next, guest.deadline);
  if (!pulses_.empty()) next = std::min(next, now + options_.silence / kLooksPerSilence);
  if (next == Clock::time_point::max()) return -1;
  return static_cast<int>(std::clamp<std::int64_t>(std::chrono::ceil<Milliseconds>(next - now).count(), 0, INT_MAX));
}

void ConnectionWatch::accept_from(const Door& door) {
  for (int i = 0; i < kAcceptedAtOnce; ++i) {
    Descriptor socket(::accept4(door.socket.get(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC));
    if (!socket.valid()) {
      if (errno == EINTR || errno == ECONNABORTED) continue;
      const bool full = errno == EMFILE || errno == ENFILE || errno == ENOBUFS || errno == ENOMEM;
      if (full && !make_room()) accept_again_ = Clock::now() + kNoDescriptors;
      return;
    }
    if (std::ranges::count(guests_, Side::Called, &Guest::side) >= kMostStrangers) make_room();
    const auto then = [&door](Result<PeerConnection> peer) {
      if (peer) door.then(std::move(*peer));
    };
    Guest guest{.side = Side::Called, .then = then, .socket = std::move(socket)};
    if (!greet(guest)) guests_.push_back(std::move(guest));
  }
}

bool ConnectionWatch::make_room() {
  const auto oldest = std::ranges::find(guests_, Side::Called, &Guest::side);
  if (oldest == guests_.end()) return false;
  guests_.erase(oldest);
  return true;
}

bool ConnectionWatch::go_on(Guest& guest, bool ready) {
  if (!ready && Clock::now() < guest.deadline) return false;
  if (!ready) return call_next(guest, {guest.stream ? "it did not complete the handshake" : "it does not answer"});
  if (!guest.stream) {
    if (const auto connected = connecting_error(guest.socket); !connected) return call_next(guest, connected.error());
  }
  return greet(guest);
}

bool ConnectionWatch::greet(Guest& guest) {
  if (!guest.stream) {
    auto stream = options_.open(guest.socket.get(), guest.side);
    if (!stream) return call_next(guest, stream.error());
    guest.stream = std::move(*stream);
    guest.deadline = Clock::now() + greeting_;
  }
  const auto greeting = guest.stream->greet();
  if (!greeting) return call_next(guest, greeting.error());
  guest.waits = *greeting;
  if (*greeting != Greeting::Over) return false;
  PeerConnection connection(std::move(guest.socket), std::move(guest.stream));
  if (options_.silence.count() > 0) pulses_.push_back(connection.pulse());
  guest.then(std::move(connection));
  return true;
}

/// `why` the address before it was not the right one.
bool ConnectionWatch::call_next(Guest& guest, Error why) {
  guest.stream.reset();
  while (!guest.others.empty()) {
    auto socket = connecting_socket(guest.others.back());
    guest.others.pop_back();
    if (socket) {
      guest.socket = std::move(*socket);
      guest.waits = Greeting::WaitsToWrite;
      guest.deadline = Clock::now() + kConnecting;
      return false;
    }
    why = socket.error();
  }
  guest.then(std::move(why));
  return true;
}

void ConnectionWatch::end_silent_ones() {
  const auto now = Clock::now();
  std::erase_if(pulses_, [&](const std::shared_ptr<Pulse>& pulse) {
    if (now >= pulse->last() + options_.silence) pulse->end_silence();
    return pulse->stopped();
  });
}

}  // namespace weir
