// A real Kafka broker on loopback, for tests: one process, started, killed and started again as a machine would. Its topics outlast it.
#pragma once

#include <cstdint>
#include <cstdio>
#include <memory>
#include <string>
#include <vector>

#include "support/process.hpp"
#include "support/skip.hpp"
#include "support/temporary_directory.hpp"

namespace weir::testing {

/// Why no broker can run on this machine; empty when it can. Fetches the broker if need be.
const std::string& why_no_broker();

inline constexpr const char* kBrokerPassword = "open-sesame";

/// A second listener, where the user "weir" logs in with kBrokerPassword.
struct LoginListener {
  std::string protocol;  // SASL_PLAINTEXT or SASL_SSL
  std::uint16_t port = 0;
  std::uint16_t advertised_port = 0;
};

struct BrokerOptions {
  std::vector<std::string> settings = {};  // further lines of its server.properties
  std::optional<LoginListener> login = {};
  /// The controller is a process of its own and outlives a kill of the broker. For kills during transactions: a lone node of Kafka 4.4.0
  /// with both roles can come back, log a commit as complete without telling the partitions, and so block their readers for good.
  bool controller_apart = false;
};

class Broker {
 public:
  /// Returns when it answers.
  explicit Broker(BrokerOptions options = {});
  Broker(const Broker&) = delete;
  Broker& operator=(const Broker&) = delete;

  /// "127.0.0.1:PORT", the same after a restart.
  std::string address() const { return "127.0.0.1:" + std::to_string(port_); }
  void kill();
  void start();

  /// Makes a topic.
  void create(const std::string& topic, int partitions) const;
  /// Gives a topic more partitions: so many in all.
  void grow(const std::string& topic, int partitions) const;

 private:
  bool answers() const;

  TemporaryDirectory directory_;
  std::uint16_t port_;
  std::vector<std::string> arguments_;
  std::chrono::steady_clock::time_point killed_;
  std::unique_ptr<Process> controller_;
  std::unique_ptr<Process> process_;
};

}  // namespace weir::testing

/// At the beginning of a test that needs a broker: leaves it where there can be none, which ctest shows as skipped.
#define WEIR_NEEDS_BROKER()                                                    \
  if (const std::string& why = weir::testing::why_no_broker(); !why.empty()) { \
    weir::testing::report_skip(why);                                           \
    return;                                                                    \
  }
