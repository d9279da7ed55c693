// The librdkafka of Debian 12 has calls neither for quotas nor for rights to transactional ids, so these requests are written out.
#include "kafka/cluster_setup.hpp"

#include <algorithm>
#include <array>
#include <bit>

#include <weir/kafka/topic_rules.hpp>

#include "contract/server_process.hpp"

namespace weir::testing {
namespace {

class AdminRequest {
 public:
  AdminRequest(std::uint16_t key, std::uint16_t version) { number(key, 2).number(version, 2).number(1, 4).text("test"); }

  AdminRequest& number(std::uint64_t value, int bytes) {
    while (bytes-- > 0) bytes_ += static_cast<char>(value >> 8 * bytes);
    return *this;
  }
  AdminRequest& text(const std::string& value) {
    number(value.size(), 2).bytes_ += value;
    return *this;
  }

  /// The answers to all three requests begin with size, number, throttle time, the count of results and the first one's error.
  void send_to(const Broker& broker) {
    const std::string body = std::exchange(bytes_, {});
    number(body.size(), 4).bytes_ += body;
    const StopSignal never;
    const auto port = static_cast<std::uint16_t>(std::stoi(broker.address().substr(broker.address().find(':') + 1)));
    TcpSocket socket = TcpSocket::connect({"127.0.0.1", port}, std::chrono::minutes(1), never).or_throw();
    for (std::string_view rest = bytes_; !rest.empty();) rest.remove_prefix(socket.send(rest, never).or_throw());
    std::array<char, 18> answer{};
    for (std::span<char> rest = answer; !rest.empty();) {
      const std::size_t got = socket.receive(rest, never).or_throw();
      if (got == 0) throw std::runtime_error("the broker does not understand a request");
      rest = rest.subspan(got);
    }
    if (answer[16] != 0 || answer[17] != 0) throw std::runtime_error("the broker refuses a request: error " + std::to_string(answer[17]));
  }

 private:
  std::string bytes_;
};

constexpr std::uint16_t kCreateAcls = 30;
constexpr std::uint16_t kAlterConfigs = 33;
constexpr std::uint16_t kAlterClientQuotas = 49;

}  // namespace

void configure_topic(const Broker& broker, const std::string& topic, const std::map<std::string, std::string>& settings) {
  AdminRequest request(kAlterConfigs, 1);
  request.number(1, 4).number(static_cast<std::uint8_t>(KafkaResource::Topic), 1).text(topic).number(settings.size(), 4);
  for (const auto& [name, value] : settings) request.text(name).text(value);
  request.number(0, 1).send_to(broker);
  KafkaClient client(KafkaClient::Role::Writer, {broker.address()}, {});
  eventually("the topic's settings", [&] { return std::ranges::includes(topic_settings(client, topic), settings); });
}

void allow_prefix(const Broker& broker, KafkaResource resource, const std::string& prefix, KafkaRight right) {
  constexpr std::uint8_t kPrefixed = 4;
  constexpr std::uint8_t kAllow = 3;
  AdminRequest request(kCreateAcls, 1);
  request.number(1, 4).number(static_cast<std::uint8_t>(resource), 1).text(prefix).number(kPrefixed, 1).text("User:weir").text("*");
  request.number(static_cast<std::uint8_t>(right), 1).number(kAllow, 1).send_to(broker);
}

void limit_producer(const Broker& broker, const std::string& client_id, double bytes_per_second) {
  AdminRequest request(kAlterClientQuotas, 0);
  request.number(1, 4).number(1, 4).text("client-id").text(client_id).number(1, 4).text("producer_byte_rate");
  request.number(std::bit_cast<std::uint64_t>(bytes_per_second), 8).number(0, 1).number(0, 1).send_to(broker);
}

}  // namespace weir::testing
