#include <weir/actors/peer_scribe.hpp>

#include <atomic>
#include <utility>

#include <sys/epoll.h>

#include <caf/all.hpp>
#include <caf/io/all.hpp>
#include <caf/io/basp_broker.hpp>
#include <caf/io/network/default_multiplexer.hpp>
#include <caf/io/network/stream.hpp>

namespace weir {
namespace {

namespace network = caf::io::network;

/// CAF's view of a connection's bytes.
class PeerSocket final : public network::stream {
 public:
  PeerSocket(network::default_multiplexer& multiplexer, PeerConnection connection)
      : stream(multiplexer, connection.take_socket()), connection_(std::move(connection)) {}

  void handle_event(network::operation operation) override {
    handle_event_impl(operation, *this);
    // Of what the greeting took off the socket, that tells nothing. CAF begins to write as soon as it begins to read.
    const bool is_read = (eventbf() & EPOLLIN) != 0;
    if (operation == network::operation::write && is_read && connection_.held() > 0) handle_event_impl(network::operation::read, *this);
  }

  // What CAF wants of a policy.
  network::rw_state read_some(std::size_t& result, network::native_socket, void* bytes, std::size_t most) {
    return state(result, connection_.read(static_cast<char*>(bytes), most));
  }
  network::rw_state write_some(std::size_t& result, network::native_socket, const void* bytes, std::size_t size) {
    return state(result, connection_.write(static_cast<const char*>(bytes), size));
  }
  bool must_read_more(network::native_socket, std::size_t wanted) const { return connection_.held() >= wanted; }

 private:
  static network::rw_state state(std::size_t& result, std::optional<std::size_t> count) {
    result = count.value_or(0);
    return count ? network::rw_state::success : network::rw_state::failure;
  }

  PeerConnection connection_;
};

/// CAF knows connections by numbers. Those of sockets are used again, while it may still be busy with what came by the one before.
caf::io::connection_handle next_handle() {
  static std::atomic<std::int64_t> last = 0;
  return caf::io::connection_handle::from_int(++last);
}

caf::io::basp_broker& basp_of(caf::io::abstract_broker* broker) { return static_cast<caf::io::basp_broker&>(*broker); }

void close_connection(caf::io::basp_broker& broker, caf::io::connection_handle connection) {
  broker.connection_cleanup(connection, caf::sec::none);
  broker.close(connection);
}

class PeerScribe final : public caf::io::scribe {
 public:
  PeerScribe(network::default_multiplexer& multiplexer, PeerConnection connection)
      : scribe(next_handle()), socket_(multiplexer, std::move(connection)) {}

  void configure_read(caf::io::receive_policy::config config) override {
    socket_.configure_read(config);
    if (!std::exchange(launched_, true)) socket_.start(this);
  }
  void ack_writes(bool enable) override { socket_.ack_writes(enable); }
  std::vector<char>& wr_buf() override { return socket_.wr_buf(); }
  std::vector<char>& rd_buf() override { return socket_.rd_buf(); }
  void graceful_shutdown() override {
    socket_.graceful_shutdown();
    detach(&socket_.backend(), false);
  }
  bool consume(caf::execution_unit* unit, const void* bytes, std::size_t size) override {
    const bool goes_on = scribe::consume(unit, bytes, size);
    if (!peer_ && !detached()) identify_peer(basp_of(parent()));
    return goes_on;
  }
  void flush() override {
    if (!was_route_ && peer_ && !detached()) was_route_ = basp_of(parent()).instance.tbl().lookup_direct(peer_) == hdl();
    socket_.flush(this);
  }
  std::string addr() const override {
    const auto address = network::remote_addr_of_fd(socket_.fd());
    return address ? *address : "";
  }
  std::uint16_t port() const override {
    const auto port = network::remote_port_of_fd(socket_.fd());
    return port ? *port : 0;
  }
  void add_to_loop() override { socket_.activate(this); }
  void remove_from_loop() override { socket_.passivate(); }

 protected:
  void detach_from(caf::io::abstract_broker* broker) override {
    scribe::detach_from(broker);
    if (!peer_ || broker->getf(caf::abstract_actor::is_shutting_down_flag)) return;  // then its table may be destroyed
    if (was_route_) close_others(basp_of(broker));
    else keep_route(basp_of(broker).instance.tbl());
  }

 private:
  /// CAF removes a closed connection from its table only after it has delivered the messages that arrived on it. A connection that is
  /// accepted in the meantime would hide the loss.
  void identify_peer(caf::io::basp_broker& broker) {
    peer_ = broker.instance.tbl().lookup_direct(hdl());
    if (!peer_) return;  // the handshake is incomplete
    const auto route = broker.instance.tbl().lookup_direct(peer_);
    if (route && !broker.valid(*route)) close_connection(broker, hdl());
  }

  /// CAF then reports the peer's actors as down when it removes this connection, which is the last one.
  void close_others(caf::io::basp_broker& broker) const {
    for (const caf::io::connection_handle& other : broker.connections()) {
      if (broker.instance.tbl().lookup_direct(other) == peer_) close_connection(broker, other);
    }
  }

  /// When CAF removes any connection, it picks the route anew, and could pick a redundant connection that the peer is about to close.
  void keep_route(caf::io::basp::routing_table& table) const {
    const auto route = table.lookup_direct(peer_);
    if (!route || *route == hdl()) return;
    table.erase_direct(hdl());
    table.select_alternative(*route, peer_);
  }

  caf::node_id peer_;       // unknown until the handshake
  bool was_route_ = false;  // CAF has used this connection for its messages to the peer
  bool launched_ = false;
  PeerSocket socket_;
};

}  // namespace

caf::io::scribe_ptr scribe_for(caf::actor_system& system, PeerConnection connection) {
  return caf::make_counted<PeerScribe>(static_cast<network::default_multiplexer&>(system.middleman().backend()), std::move(connection));
}

}  // namespace weir
