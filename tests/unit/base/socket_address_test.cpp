#include <weir/base/socket_address.hpp>

#include <cerrno>

#include <doctest/doctest.h>
#include <fcntl.h>
#include <netinet/in.h>

using namespace weir;

namespace {

const sockaddr_in& as_ipv4(const SocketAddress& address) { return reinterpret_cast<const sockaddr_in&>(address.bytes); }

}  // namespace

TEST_CASE("an IP address is looked up as itself, with its port") {
  const auto four = look_up({"127.0.0.1", 7070}).or_throw();
  REQUIRE(four.size() == 1);
  CHECK(four[0].size == sizeof(sockaddr_in));
  CHECK(ntohl(as_ipv4(four[0]).sin_addr.s_addr) == INADDR_LOOPBACK);
  CHECK(ntohs(as_ipv4(four[0]).sin_port) == 7070);
  CHECK(look_up({"::1", 7070}).or_throw().at(0).bytes.ss_family == AF_INET6);
}

TEST_CASE("a host without an address is an error that gives the reason") {
  const auto found = look_up({"", 7070});
  REQUIRE_FALSE(found.ok());
  CHECK(found.error().message == "Name or service not known");
}

TEST_CASE("a star is all addresses to listen at, and this machine to connect to") {
  const auto ipv4_of_star = [](AddressUse use) {
    for (const SocketAddress& one : look_up({"*", 7070}, use).or_throw()) {
      if (one.bytes.ss_family == AF_INET) return ntohl(as_ipv4(one).sin_addr.s_addr);
    }
    return INADDR_NONE;
  };
  CHECK(ipv4_of_star(AddressUse::Listen) == INADDR_ANY);
  CHECK(ipv4_of_star(AddressUse::Connect) == INADDR_LOOPBACK);
}

TEST_CASE("a listening socket does not block, is not inherited, and keeps a second one from its port") {
  SocketAddress address = look_up({"127.0.0.1", 0}, AddressUse::Listen).or_throw().at(0);
  const Descriptor first = listening_socket(address, 1);
  REQUIRE(first.valid());
  CHECK((::fcntl(first.get(), F_GETFL) & O_NONBLOCK) != 0);
  CHECK((::fcntl(first.get(), F_GETFD) & FD_CLOEXEC) != 0);
  REQUIRE(::getsockname(first.get(), reinterpret_cast<sockaddr*>(&address.bytes), &address.size) == 0);
  const Descriptor second = listening_socket(address, 1);
  const int error = errno;
  CHECK_FALSE(second.valid());
  CHECK(error == EADDRINUSE);
}
