#include "kafka/broker.hpp"

#include <cstdlib>
#include <stdexcept>
#include <thread>

#include <librdkafka/rdkafka.h>

#include "support/build_paths.hpp"
#include "support/loopback_port.hpp"

#include <arpa/inet.h>
#include <sys/socket.h>
#include <unistd.h>

namespace weir::testing {
namespace {

constexpr std::chrono::minutes kPatience(3);  // machines of tests may be slow
constexpr std::chrono::seconds kSession(2);   // until the controller gives up a silent broker; see broker.sh

}  // namespace

const std::string& why_no_broker() {
  static const std::string why = []() -> std::string {
    const TemporaryDirectory directory;
    Process script("/bin/bash", {source_dir() + "/tests/connectors/kafka/broker_jars.sh"}, directory / "said");
    constexpr int kToolIsMissing = 3;
    const auto status = script.wait_for(kPatience);
    if (status == 0) return {};
    if (status != kToolIsMissing) throw std::runtime_error("the Kafka broker could not be fetched: " + content_of(directory / "said"));
    return content_of(directory / "said");
  }();
  return why;
}

Broker::Broker(BrokerOptions options) : port_(free_port()) {
  const std::string script = source_dir() + "/tests/connectors/kafka/broker.sh";
  const std::string controller = std::to_string(free_port());
  const std::string controller_listener = "CONTROLLER://127.0.0.1:" + controller;
  std::vector<std::string>& settings = options.settings;
  std::string listeners = "listeners=PLAINTEXT://" + address();
  if (options.controller_apart) {
    const std::string voters = "controller.quorum.voters=2@127.0.0.1:" + controller;
    std::filesystem::create_directory(directory_ / "controller");
    std::vector<std::string> words{script, directory_ / "controller", "0", controller, "process.roles=controller", "node.id=2", voters};
    words.insert(words.end(), {"listeners=" + controller_listener, "advertised.listeners=" + controller_listener});
    controller_ = std::make_unique<Process>("/bin/bash", words, directory_ / "controller.log");
    settings.insert(settings.end(), {"process.roles=broker", voters});
  } else {
    listeners += "," + controller_listener;
  }
  if (const auto& login = options.login) {
    listeners += ",LOGIN://127.0.0.1:" + std::to_string(login->port);
    settings.push_back("advertised.listeners=PLAINTEXT://" + address() + ",LOGIN://127.0.0.1:" + std::to_string(login->advertised_port));
    settings.push_back("listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,LOGIN:" + login->protocol);
    settings.emplace_back("sasl.enabled.mechanisms=PLAIN");
    settings.push_back("listener.name.login.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required " +
                       ("user_weir=\"" + std::string(kBrokerPassword) + "\";"));
  }
  arguments_ = {script, directory_.path(), std::to_string(port_), controller, listeners};
  arguments_.insert(arguments_.end(), settings.begin(), settings.end());
  start();
}

void Broker::kill() {
  process_->kill();
  killed_ = std::chrono::steady_clock::now();
}

void Broker::start() {
  if (controller_) std::this_thread::sleep_until(killed_ + kSession);  // so that the new one does not find itself the leader it was
  while (answers()) std::this_thread::sleep_for(std::chrono::milliseconds(20));  // one that was killed holds its port for a moment
  process_ = std::make_unique<Process>("/bin/bash", arguments_, directory_ / "log");
  const auto until = std::chrono::steady_clock::now() + kPatience;
  while (!answers()) {
    if (process_->wait_for(std::chrono::milliseconds(50)) || std::chrono::steady_clock::now() > until)
      throw std::runtime_error("the broker does not start: " + content_of(directory_ / "log"));
  }
}

/// It opens its port when it can serve.
bool Broker::answers() const {
  const int socket = ::socket(AF_INET, SOCK_STREAM, 0);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(port_);
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  const bool connected = connect(socket, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0;
  close(socket);
  return connected;
}

}  // namespace weir::testing
