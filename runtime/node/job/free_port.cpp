#include <weir/node/free_port.hpp>

#include <cerrno>
#include <cstring>

#include <weir/base/socket_address.hpp>

namespace weir {

Result<void> check_free(const Address& address, const std::string& option) {
  const std::string cannot = "cannot listen at " + to_text(address) + ": ";
  const auto addresses = look_up(address, AddressUse::Listen);
  if (!addresses) return Error{cannot + addresses.error().message + "; specify one of this machine's addresses with " + option};
  int error = 0;
  for (const SocketAddress& one : *addresses) {
    if (listening_socket(one, 1).valid()) return {};
    error = errno;
  }
  if (error == EADDRINUSE)
    return Error{cannot + "the address is in use, for example by another node; specify another address with " + option};
  return Error{cannot + std::strerror(error) + "; specify one of this machine's addresses with " + option};
}

}  // namespace weir
