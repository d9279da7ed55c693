#include <weir/node/free_port.hpp>

#include <cerrno>
#include <cstring>

#include <weir/base/socket_address.hpp>

namespace weir {

Result<void> check_free(const Address& address, const std::string& option) {
  const std::string cannot = "cannot listen at " + to_text(address) + ": ";
  const auto addresses = look_up(address, AddressUse::Listen);
  if (!addresses) return Error{cannot + addresses.error().message + "; name one of this machine's addresses by " + option};
  int error = 0;
  for (const SocketAddress& one : *addresses) {
    if (listening_socket(one, 1).valid()) return {};
    error = errno;
  }
  if (error == EADDRINUSE) return Error{cannot + "another program does, such as another node; name another address by " + option};
  return Error{cannot + std::strerror(error) + "; name one of this machine's addresses by " + option};
}

}  // namespace weir
