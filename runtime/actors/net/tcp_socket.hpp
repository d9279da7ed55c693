// TCP sockets that do not block and are not inherited by other programs.
#pragma once

#include <cstdint>
#include <string>

#include <weir/base/socket_address.hpp>

namespace weir {

/// The host answered that no process listens at the port.
inline constexpr ErrorCode kPortClosed{"port_closed"};

/// At the first of the host's addresses that can be had; port 0: a free one. The Error is why the last one cannot.
Result<Descriptor> listening_socket(const Address& address);
/// Where it listens.
std::uint16_t port_of(const Descriptor& socket);

/// Begins to connect; once that is over the socket can be written to, and connecting_error says how it went.
Result<Descriptor> connecting_socket(const SocketAddress& address);
/// Succeeds if it is connected.
Result<void> connecting_error(const Descriptor& socket);

}  // namespace weir
