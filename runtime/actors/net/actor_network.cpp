#include <weir/actors/actor_network.hpp>

#include <chrono>
#include <future>
#include <set>

#include <caf/all.hpp>
#include <caf/io/all.hpp>
#include <caf/io/basp_broker.hpp>

#include <weir/actors/peer_scribe.hpp>
#include <weir/base/confinement.hpp>

namespace weir {
namespace {

constexpr std::chrono::seconds kIntroduction(5);  // for the actor at the other end of a new connection

std::unique_ptr<TlsIdentity> identity_for(const ActorProcessOptions& options, TlsIdentity::Warn warn) {
  if (options.encryption() == Encryption::Off) {
    (void)machine_secret().or_throw();  // what is wrong with it is told now
    return nullptr;
  }
  return TlsIdentity::open({options.certificate, options.key, options.ca, TlsContextOptions::Clients::WithCertificate}, std::move(warn))
      .or_throw();
}

/// A new connection, and who waits for the actor at its other end.
struct Introduction {
  caf::actor broker;
  caf::io::scribe_ptr scribe;
  std::uint16_t port = 0;
  caf::actor asker;
  std::uint64_t tag = 0;
  std::function<void(const Error&)> fail;
};

/// When CAF loses a process, it reports the proxies of its actors as down, and only then queues their removal, by ID, on its I/O thread. A
/// connection that was opened in response could overtake that removal, which would then kill the new proxy. Therefore the connection is
/// handed to the broker only after a turn of that thread.
caf::behavior introduce(caf::event_based_actor* self, const Introduction& call) {
  self->system().middleman().backend().post(
      [waiting = caf::actor_cast<caf::actor>(self)] { caf::anon_send(waiting, caf::ok_atom::value); });
  return {[self, call](caf::ok_atom) {
    self->request(call.broker, kIntroduction, caf::connect_atom::value, call.scribe, call.port)
        .then(
            [self, call](const caf::node_id&, const caf::strong_actor_ptr& other, const std::set<std::string>&) {
              if (other) self->send(call.asker, message::Connected{call.tag, caf::actor_cast<caf::actor>(other), ""});
              else call.fail({"it has no actor there"});
            },
            [self, call](const caf::error& error) { call.fail({self->system().render(error)}); });
    self->unbecome();
  }};
}

}  // namespace

ActorNetwork::ActorNetwork(caf::actor_system& system, const ActorProcessOptions& options, TlsIdentity::Warn warn)
    : system_(system),
      broker_(system.middleman().named_broker<caf::io::basp_broker>(caf::atom("BASP"))),
      identity_(outside_confinement([&] { return identity_for(options, std::move(warn)); })),
      watch_({[this](int socket, PeerStream::Side side) { return open(socket, side); },
              options.heartbeat > Duration(0) ? options.connection_timeout : Duration(0)}) {}

/// The secret is read each time: its file may have been cleaned away, and be another process's since.
Result<std::unique_ptr<PeerStream>> ActorNetwork::open(int socket, PeerStream::Side side) {
  if (identity_) return tls_stream(socket, side, *outside_confinement([&] { return &identity_->now(); }));
  const auto secret = outside_confinement(machine_secret);
  if (!secret) return secret.error();
  return plain_stream(socket, side, *secret);
}

void ActorNetwork::stop() {
  names_.stop();
  watch_.stop();
  broker_ = nullptr;
}

Result<std::uint16_t> ActorNetwork::listen(const caf::actor& actor, const Address& address) {
  auto socket = listening_socket(address);
  if (!socket) return Error{"cannot listen at " + to_text(address) + ": " + socket.error().message};
  const std::uint16_t port = port_of(*socket);
  watch_.listen(std::move(*socket), [this, port, whom = caf::actor_cast<caf::strong_actor_ptr>(actor)](PeerConnection peer) {
    caf::anon_send(broker_, caf::publish_atom::value, scribe_for(system_, std::move(peer)), port, whom, std::set<std::string>());
  });
  return port;
}

Result<std::uint16_t> ActorNetwork::accept_channels(const Address& address, std::function<void(MessageChannel)> accepted) {
  auto socket = listening_socket(address);
  if (!socket) return socket.error();
  const std::uint16_t port = port_of(*socket);
  watch_.listen(std::move(*socket), [accepted = std::move(accepted)](PeerConnection peer) { accepted(MessageChannel(std::move(peer))); });
  return port;
}

std::optional<MessageChannel> ActorNetwork::open_channel(const std::string& address) {
  const auto at = parse_address(address);
  if (!at) return std::nullopt;
  auto addresses = look_up(*at);
  if (!addresses) return std::nullopt;
  const auto connected = std::make_shared<std::promise<Result<PeerConnection>>>();  // shared with the watch's thread
  auto future = connected->get_future();
  watch_.call(std::move(*addresses), [connected](Result<PeerConnection> peer) { connected->set_value(std::move(peer)); });
  Result<PeerConnection> peer = future.get();
  if (!peer) return std::nullopt;
  MessageChannel channel(std::move(*peer));
  if (channel.receive(MessageChannel::Clock::now() + kIntroduction) != "") return std::nullopt;
  return channel;
}

Result<caf::actor> ActorNetwork::connect(const std::string& address) {
  caf::scoped_actor self(system_);
  connect_in_background(caf::actor_cast<caf::actor>(self), address, 0);
  Result<caf::actor> connected = Error{""};
  self->receive([&](const message::Connected& answer) {
    if (answer.peer) connected = answer.peer;
    else connected = Error{answer.error};
  });
  return connected;
}

void ActorNetwork::connect_in_background(caf::actor asker, const std::string& address, std::uint64_t tag) {
  const auto fail = [asker, address, tag](const Error& why) {
    caf::anon_send(asker, message::Connected{tag, nullptr, "cannot connect to " + address + ": " + why.message, why.is(kPortClosed)});
  };
  const auto at = parse_address(address);
  if (!at) return fail(at.error());
  names_.run([this, at = *at, asker = std::move(asker), tag, fail] {
    auto addresses = look_up(at);
    if (!addresses) return fail(addresses.error());
    watch_.call(std::move(*addresses), [this, port = at.port, asker, tag, fail](Result<PeerConnection> peer) {
      if (!peer) return fail(peer.error());
      system_.spawn(introduce, Introduction{broker_, scribe_for(system_, std::move(*peer)), port, asker, tag, fail});
    });
  });
}

}  // namespace weir
