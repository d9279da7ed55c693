#include <weir/kafka/broker_connection.hpp>

#include <algorithm>
#include <array>

#include <weir/kafka/direct_choice.hpp>

namespace weir::kafka {
namespace {

constexpr Api kSaslHandshake{17, 1};
constexpr Api kSaslAuthenticate{36, 1};

constexpr Duration kConnectTimeout{2'000};              // then librdkafka tries, with a longer timeout
constexpr std::int32_t kMostAnswerBytes = 100'000'000;  // as librdkafka has it

}  // namespace

BrokerConnection::BrokerConnection(const KafkaCluster& cluster, const TcpAddress& address, WaitLimits limits)
    : timeout_(limits.silence),
      client_id_(setting_of(cluster, "client.id", "weir")),
      stream_("Kafka at " + to_text(address), address, std::min(kConnectTimeout, timeout_), limits.stop) {
  const KafkaSecurity& security = cluster.security;
  if (security.tls) {
    stream_.encrypt({.authorities = security.authorities,
                     .certificate = security.certificate,
                     .key = security.key,
                     .key_password = security.key_password.read("the password of the Kafka client's key")},
                    timeout_);
  }
  if (!security.user.empty()) log_in(security);
}

void BrokerConnection::log_in(const KafkaSecurity& security) {
  const auto exchange = [&](Api api, const Fields& body) {
    send(api, body);
    Answer answer = receive();
    answer.require_no_error();
    answer.finish();
  };
  exchange(kSaslHandshake, Fields().text("PLAIN"));
  const std::string password = security.password.read("the password of Kafka user '" + security.user + "'");
  exchange(kSaslAuthenticate, Fields().bytes('\0' + security.user + '\0' + password));
}

void BrokerConnection::send(Api api, const Fields& body) {
  Fields head;
  head.i16(api.key).i16(api.version).i32(++sent_).text(client_id_);
  stream_.write(Fields().i32(std::ssize(head.view()) + std::ssize(body.view())).raw(head.view()).view(), timeout_ + throttle_);
  stream_.write(body.view(), timeout_ + throttle_);
}

Answer BrokerConnection::receive() {
  std::array<char, 8> bytes{};
  read(bytes);
  const std::string_view head(bytes.data(), bytes.size());
  const auto size = big_endian_at<std::int32_t>(head, 0);
  if (size < 4 || size > kMostAnswerBytes || big_endian_at<std::uint32_t>(head, 4) != ++answered_) stream_.fail("its answer is malformed");
  return {[this](std::span<char> some) { read(some); }, static_cast<std::size_t>(size) - 4};
}

void BrokerConnection::read(std::span<char> bytes) {
  while (!bytes.empty()) {
    const std::size_t got = stream_.read_some(bytes, timeout_ + throttle_);
    if (got == 0) stream_.fail("it does not answer");
    bytes = bytes.subspan(got);
  }
}

}  // namespace weir::kafka
