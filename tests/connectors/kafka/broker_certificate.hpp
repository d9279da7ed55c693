// A self-signed certificate for a broker on loopback.
#pragma once

#include <doctest/doctest.h>

#include <fstream>
#include <string>
#include <vector>

#include "kafka/broker.hpp"

namespace weir::testing {

/// Writes the files `key` and `certificate`, and returns the settings with which a broker presents them.
inline std::vector<std::string> make_broker_certificate(const TemporaryDirectory& files, const std::string& name) {
  Process openssl("/usr/bin/env",
                  {"openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=" + name, "-addext",
                   "subjectAltName=IP:127.0.0.1", "-keyout", files / "key", "-out", files / "certificate"},
                  files / "said");
  REQUIRE(openssl.wait_for(std::chrono::minutes(2)) == 0);
  std::ofstream(files / "both") << content_of(files / "key") << content_of(files / "certificate");
  return {"ssl.keystore.type=PEM", "ssl.keystore.location=" + (files / "both").string()};
}

}  // namespace weir::testing
