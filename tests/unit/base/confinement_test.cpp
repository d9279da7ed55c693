// tests/access/confinement_test.py covers the confinement itself. These addresses are only classified; nothing connects to them.
#include <doctest/doctest.h>

#include <arpa/inet.h>

#include <weir/base/confinement.hpp>

TEST_CASE("metadata addresses are recognized in both families") {
  const auto is_metadata = [](const char* text) {
    sockaddr_in four{};
    four.sin_family = AF_INET;
    if (::inet_pton(AF_INET, text, &four.sin_addr) == 1) return weir::is_instance_metadata(reinterpret_cast<const sockaddr&>(four));
    sockaddr_in6 six{};
    six.sin6_family = AF_INET6;
    REQUIRE(::inet_pton(AF_INET6, text, &six.sin6_addr) == 1);
    return weir::is_instance_metadata(reinterpret_cast<const sockaddr&>(six));
  };
  for (const char* text : {"169.254.1.2", "::ffff:169.254.1.2", "100.100.100.200", "168.63.129.16", "fe80::1", "fd00:ec2::1", "fd20:ce::1"})
    CHECK_MESSAGE(is_metadata(text), text);
  for (const char* text : {"127.0.0.1", "169.253.1.2", "100.100.100.201", "254.128.0.1", "::1", "a9fe::1", "fd00::1", "::ffff:10.0.0.1"})
    CHECK_FALSE_MESSAGE(is_metadata(text), text);
}
