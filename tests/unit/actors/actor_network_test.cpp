// Processes that reach each other, each an actor system of its own here, and those who only connect.
#include <weir/actors/actor_network.hpp>

#include <array>
#include <atomic>
#include <filesystem>
#include <future>
#include <thread>
#include <vector>

#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>

#include <doctest/doctest.h>
#include <caf/all.hpp>

#include <weir/actors/actor_process.hpp>
#include <weir/actors/peer_stream.hpp>
#include <weir/actors/remote_messages.hpp>
#include <weir/node/certificates.hpp>

#include "support/temporary_directory.hpp"

using namespace weir;
using testing::TemporaryDirectory;

namespace {

constexpr std::chrono::seconds kPatience(30);  // bounds a hung run; no test waits for it to pass

std::string at(std::uint16_t port) { return "127.0.0.1:" + std::to_string(port); }

/// An authority, and one certificate for all of its processes.
ActorProcessOptions certified(const std::filesystem::path& place) {
  (void)make_authority({.directory = place / "ca"}).or_throw();
  (void)make_node_certificate({.authority = place / "ca", .name = "node", .directory = place / "tls"}).or_throw();
  ActorProcessOptions options;
  options.certificate = place / "tls/node.pem";
  options.key = place / "tls/node.key";
  options.ca = place / "tls/ca.pem";
  return options;
}

struct Peer {
  explicit Peer(const ActorProcessOptions& options)
      : config(options), system(config), network(system, options, [this](const std::string&) { ++warnings; }) {}
  ~Peer() { caf::anon_send_exit(taking, caf::exit_reason::user_shutdown); }

  /// For whoever sends frames. Returns the port.
  std::uint16_t listen() {
    const auto takes = []() -> caf::behavior {
      return {[](const message::Frame& frame) { return message::FrameTaken{frame.size_bytes()}; }};
    };
    taking = system.spawn(takes);
    return network.listen(taking, {"127.0.0.1", 0}).or_throw();
  }
  /// Whether a frame is taken, and that told.
  bool reaches(const caf::actor& other) {
    const caf::scoped_actor self(system);
    bool taken = false;
    self->request(other, kPatience, message::Frame{{std::vector<std::byte>(3)}})
        .receive([&](const message::FrameTaken& frame) { taken = frame.bytes == 3; }, [](const caf::error&) {});
    return taken;
  }

  std::atomic<int> warnings = 0;
  ActorProcessConfig config;
  caf::actor_system system;
  ActorNetwork network;
  caf::actor taking;
};

/// A socket of loopback that is connected to a port, or is about to be.
Descriptor socket_to(std::uint16_t port) { return connecting_socket(look_up({"127.0.0.1", port}).or_throw().front()).or_throw(); }

/// As a host that is gone: it listens, and takes no more connections.
class SilentHost {
 public:
  SilentHost() : listening_(listening_socket({"127.0.0.1", 0}).or_throw()) {
    ::listen(listening_.get(), 0);
    for (int i = 0; i < 3; ++i) waiting_.push_back(socket_to(port()));
  }
  std::uint16_t port() const { return port_of(listening_); }

 private:
  Descriptor listening_;
  std::vector<Descriptor> waiting_;
};

/// Forwards one connection to a port. Each side can be closed without the other side learning of it.
class Relay {
 public:
  explicit Relay(std::uint16_t target) : target_(target), forward_([this] { serve(); }) {}
  ~Relay() {
    ::shutdown(listening_.get(), SHUT_RDWR);
    close_caller();
    close_server();
  }
  std::uint16_t port() const { return port_of(listening_); }
  void close_caller() const { ::shutdown(sockets_.get()[0].get(), SHUT_RDWR); }
  void close_server() const { ::shutdown(sockets_.get()[1].get(), SHUT_RDWR); }

 private:
  static void copy_bytes(const Descriptor& from, const Descriptor& to) {
    std::array<char, 4096> bytes{};
    for (ssize_t count = 0; (count = ::recv(from.get(), bytes.data(), bytes.size(), 0)) > 0;)
      ::send(to.get(), bytes.data(), static_cast<std::size_t>(count), MSG_NOSIGNAL);
  }

  void serve() {
    pollfd call{listening_.get(), POLLIN, 0};
    ::poll(&call, 1, -1);
    connected_.set_value({Descriptor(::accept(listening_.get(), nullptr, nullptr)), socket_to(target_)});
    const auto& sockets = sockets_.get();
    ::fcntl(sockets[1].get(), F_SETFL, 0);  // blocking
    const std::jthread backward([&sockets] { copy_bytes(sockets[1], sockets[0]); });
    copy_bytes(sockets[0], sockets[1]);
  }

  std::uint16_t target_;
  Descriptor listening_ = listening_socket({"127.0.0.1", 0}).or_throw();
  std::promise<std::array<Descriptor, 2>> connected_;  // the caller's side and the server's
  std::shared_future<std::array<Descriptor, 2>> sockets_ = connected_.get_future();
  std::jthread forward_;
};

bool receives_down(const caf::scoped_actor& observer) {
  bool is_down = false;
  observer->receive([&](const caf::down_msg&) { is_down = true; }, caf::after(kPatience) >> [] {});
  return is_down;
}

}  // namespace

TEST_CASE("the end of one connection is nothing to the others") {
  const TemporaryDirectory directory;
  ActorProcessOptions options;
  SUBCASE("plain") {}
  SUBCASE("with certificates") { options = certified(directory.path()); }
  Peer server(options);
  const std::uint16_t port = server.listen();
  Peer staying(options);
  const caf::actor seen = staying.network.connect(at(port)).or_throw();
  CHECK(staying.reaches(seen));
  for (int i = 0; i < 3; ++i) {
    Peer leaving(options);
    CHECK(leaving.reaches(leaving.network.connect(at(port)).or_throw()));
    socket_to(port).reset();
  }
  CHECK(staying.reaches(seen));
  CHECK(staying.reaches(seen));
}

TEST_CASE("processes that call each other, and again, stay connected") {
  const TemporaryDirectory directory;
  ActorProcessOptions options;
  SUBCASE("plain") {}
  SUBCASE("with certificates") { options = certified(directory.path()); }
  Peer one(options);
  Peer other(options);
  const std::string at_one = at(one.listen());
  const std::string at_other = at(other.listen());
  for (int i = 0; i < 3; ++i) {
    const caf::actor there = one.network.connect(at_other).or_throw();
    const caf::actor back = other.network.connect(at_one).or_throw();
    CHECK(one.reaches(there));
    CHECK(other.reaches(back));
    CHECK(one.reaches(there));
  }
}

TEST_CASE("the loss of a connection is reported even if the peer has already replaced it") {
  ActorProcessOptions options;
  options.connection_timeout = 10 * kPatience;
  Peer server(options);
  Peer caller(options);
  const std::uint16_t port = server.listen();
  const std::string at_caller = at(caller.listen());
  const Relay relay(port);
  const caf::scoped_actor in_caller(caller.system);
  const caf::scoped_actor in_server(server.system);
  const caf::actor first = caller.network.connect(at(relay.port())).or_throw();
  REQUIRE(caller.reaches(first));
  in_caller->monitor(first);
  in_server->monitor(server.network.connect(at_caller).or_throw());

  relay.close_caller();
  REQUIRE(receives_down(in_caller));
  const caf::actor second = caller.network.connect(at(port)).or_throw();
  REQUIRE(caller.reaches(second));
  in_caller->monitor(second);

  relay.close_server();
  REQUIRE(receives_down(in_server));
  REQUIRE(receives_down(in_caller));
  CHECK(caller.reaches(caller.network.connect(at(port)).or_throw()));
}

TEST_CASE("whoever connects and says nothing is hung up on") {
  const TemporaryDirectory directory;
  ActorProcessOptions options;
  SUBCASE("plain") {}
  SUBCASE("with certificates") { options = certified(directory.path()); }
  options.connection_timeout = Duration(100);
  Peer server(options);
  const Descriptor stranger = socket_to(server.listen());
  const int flags = ::fcntl(stranger.get(), F_GETFL);
  ::fcntl(stranger.get(), F_SETFL, flags & ~O_NONBLOCK);
  char byte = 0;
  CHECK(::recv(stranger.get(), &byte, 1, 0) == 0);
}

TEST_CASE("a caller learns whether its secret is right only after the last byte") {
  const MachineSecret secret{'a', 'b'};
  MachineSecret sent = secret;
  SUBCASE("it is right") {}
  SUBCASE("the first byte is wrong") { sent.front() = 'x'; }
  SUBCASE("the last byte is wrong") { sent.back() = 'x'; }
  std::array<int, 2> sockets{};
  REQUIRE(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, sockets.data()) == 0);
  const Descriptor caller(sockets[0]);
  const Descriptor called(sockets[1]);
  const auto stream = plain_stream(called.get(), PeerStream::Side::Called, secret);
  for (const char byte : sent) {
    REQUIRE(stream->greet().or_throw() == PeerStream::Greeting::WaitsToRead);
    REQUIRE(::send(caller.get(), &byte, 1, 0) == 1);
  }
  CHECK(stream->greet().ok() == (sent == secret));
}

TEST_CASE("a host that does not answer keeps nobody from calling another") {
  const TemporaryDirectory directory;
  ActorProcessOptions options;
  SUBCASE("plain") {}
  SUBCASE("with certificates") { options = certified(directory.path()); }
  const SilentHost gone;
  Peer server(options);
  Peer caller(options);
  caf::scoped_actor self(caller.system);
  const auto asker = caf::actor_cast<caf::actor>(self);
  caller.network.connect_in_background(asker, at(gone.port()), 1);
  caller.network.connect_in_background(asker, at(server.listen()), 2);
  std::vector<std::uint64_t> answered;
  const auto next = [&](const message::Connected& connected) {
    answered.push_back(connected.tag);
    CHECK(bool(connected.peer) == (connected.tag == 2));
    if (!connected.peer) CHECK(connected.error == "cannot connect to " + at(gone.port()) + ": it does not answer");
  };
  self->receive(next);
  self->receive(next);
  CHECK(answered == std::vector<std::uint64_t>{2, 1});
}

TEST_CASE("a certificate that is replaced is used by new connections, once all of its files are there") {
  const TemporaryDirectory directory;
  const ActorProcessOptions before = certified(directory / "before");
  const ActorProcessOptions after = certified(directory / "after");
  const auto put = [](const std::string& from, const std::string& to) {
    std::filesystem::copy_file(from, from + ".new");
    std::filesystem::rename(from + ".new", to);
  };
  const auto place = [&](const std::string& name) { return (directory / name).string(); };
  ActorProcessOptions own;
  own.certificate = place("pem");
  own.key = place("key");
  own.ca = place("ca");
  const auto replace = [&](const ActorProcessOptions& files) {
    put(files.certificate, own.certificate);
    put(files.key, own.key);
    put(files.ca, own.ca);
  };
  replace(before);
  Peer server(own);
  const std::string address = at(server.listen());
  const auto takes = [&](const ActorProcessOptions& files) { return Peer(files).network.connect(address).ok(); };
  CHECK(takes(before));
  CHECK(!takes(after));

  std::filesystem::remove(own.certificate);
  CHECK(takes(before));
  put(after.key, own.key);
  CHECK(takes(before));
  CHECK(server.warnings == 1);
  replace(after);
  CHECK(takes(after));
  CHECK(!takes(before));
  CHECK(server.warnings == 1);
}

TEST_CASE("a process whose certificate cannot be used does not start") {
  const TemporaryDirectory directory;
  ActorProcessOptions options = certified(directory.path());
  options.key = options.ca;
  CHECK_THROWS_WITH_AS(Peer{options}, doctest::Contains(("cannot use the key in " + options.ca).c_str()), Failure);
}
