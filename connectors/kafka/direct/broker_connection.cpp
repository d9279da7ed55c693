#include <weir/kafka/broker_connection.hpp>

#include <algorithm>
#include <array>
#include <cerrno>

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <poll.h>
#include <sys/socket.h>

#include <weir/kafka/direct_choice.hpp>
#include <weir/kafka/library.hpp>

namespace weir::kafka {
namespace {

constexpr Api kSaslHandshake{17, 1};
constexpr Api kSaslAuthenticate{36, 1};

constexpr Duration kConnectPatience{2'000};             // then librdkafka tries, which is more patient
constexpr std::int32_t kMostAnswerBytes = 100'000'000;  // as librdkafka has it
constexpr std::size_t kTlsStepBytes = 256 << 10;        // encrypted at once

void require(bool holds, const char* otherwise) {
  if (!holds) throw Failure(std::string("a connection to Kafka ") + otherwise);
}

}  // namespace

void BrokerConnection::Close::operator()(ssl_st* tls) const { SSL_free(tls); }

BrokerConnection::BrokerConnection(const KafkaCluster& cluster, const TcpAddress& address, Patience patience)
    : patience_(patience),
      client_id_(setting_of(cluster, "client.id", "weir")),
      socket_(TcpSocket::connect(address, std::min(kConnectPatience, patience.silence), patience.stop).or_throw()) {
  const int on = 1;
  ::setsockopt(socket_.descriptor(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  if (cluster.security.tls) encrypt(cluster.security, address.host);
  if (!cluster.security.user.empty()) log_in(cluster.security);
}

void BrokerConnection::encrypt(const KafkaSecurity& security, const std::string& host) {
  const std::unique_ptr<SSL_CTX, Destroyer<SSL_CTX_free>> owned(SSL_CTX_new(TLS_client_method()));
  SSL_CTX* context = owned.get();
  require(context != nullptr && SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION) == 1, "cannot have TLS");
  SSL_CTX_set_verify(context, SSL_VERIFY_PEER, nullptr);
  require((security.authorities.empty() ? SSL_CTX_set_default_verify_paths(context)
                                        : SSL_CTX_load_verify_locations(context, security.authorities.c_str(), nullptr)) == 1,
          "cannot read its authorities");
  std::string password = security.key_password.read("the password of the Kafka client's key");
  SSL_CTX_set_default_passwd_cb_userdata(context, password.data());  // also an empty one, or OpenSSL asks the terminal
  require(security.certificate.empty() || SSL_CTX_use_certificate_chain_file(context, security.certificate.c_str()) == 1,
          "cannot read its certificate");
  require(security.key.empty() || SSL_CTX_use_PrivateKey_file(context, security.key.c_str(), SSL_FILETYPE_PEM) == 1, "cannot read its key");
  SSL_CTX_set_default_passwd_cb_userdata(context, nullptr);

  tls_.reset(SSL_new(context));
  require(tls_ != nullptr, "cannot have TLS");
  const bool is_number = X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(tls_.get()), host.c_str()) == 1;
  require(is_number || (SSL_set1_host(tls_.get(), host.c_str()) == 1 && SSL_set_tlsext_host_name(tls_.get(), host.c_str()) == 1),
          "cannot check the broker's name");
  // OpenSSL writes to memory, since its own writes to a closed socket would raise SIGPIPE.
  SSL_set_bio(tls_.get(), BIO_new_socket(socket_.descriptor(), BIO_NOCLOSE), BIO_new(BIO_s_mem()));
  SSL_set_read_ahead(tls_.get(), 1);
  ERR_clear_error();
  while (!settle(SSL_connect(tls_.get()))) {}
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
  write(Fields().i32(std::ssize(head.view()) + std::ssize(body.view())).raw(head.view()).view());
  write(body.view());
}

Answer BrokerConnection::receive() {
  std::array<char, 8> bytes{};
  read(bytes);
  const std::string_view head(bytes.data(), bytes.size());
  const auto size = big_endian_at<std::int32_t>(head, 0);
  require(size >= 4 && size <= kMostAnswerBytes && big_endian_at<std::uint32_t>(head, 4) == ++answered_, "has a strange answer");
  return {[this](std::span<char> some) { read(some); }, static_cast<std::size_t>(size) - 4};
}

void BrokerConnection::write(std::string_view bytes) {
  if (!tls_) return write_plain(bytes);
  for (std::size_t written = 0; !bytes.empty(); bytes.remove_prefix(written)) {
    while (!settle(SSL_write_ex(tls_.get(), bytes.data(), std::min(bytes.size(), kTlsStepBytes), &written))) {}
  }
}

void BrokerConnection::write_plain(std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t sent = ::send(socket_.descriptor(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
    require(sent >= 0 || errno == EAGAIN || errno == EINTR, "is broken");
    if (sent >= 0) bytes.remove_prefix(static_cast<std::size_t>(sent));
    else wait(POLLOUT);
  }
}

void BrokerConnection::read(std::span<char> bytes) {
  while (!bytes.empty()) {
    if (tls_) {
      if (std::size_t got = 0; settle(SSL_read_ex(tls_.get(), bytes.data(), bytes.size(), &got))) bytes = bytes.subspan(got);
      continue;
    }
    const ssize_t got = ::recv(socket_.descriptor(), bytes.data(), bytes.size(), 0);
    require(got > 0 || (got < 0 && (errno == EAGAIN || errno == EINTR)), "is broken");
    if (got > 0) bytes = bytes.subspan(static_cast<std::size_t>(got));
    else wait(POLLIN);
  }
}

bool BrokerConnection::settle(int result) {
  const bool wants_more = result != 1 && SSL_get_error(tls_.get(), result) == SSL_ERROR_WANT_READ;
  if (result != 1) ERR_clear_error();
  require(result == 1 || wants_more, "is broken, or not to a broker that it can trust");
  BIO* written = SSL_get_wbio(tls_.get());
  char* bytes = nullptr;
  if (const long size = BIO_get_mem_data(written, &bytes); size > 0) {
    write_plain({bytes, static_cast<std::size_t>(size)});
    BIO_reset(written);
  }
  if (wants_more) wait(POLLIN);
  return !wants_more;
}

void BrokerConnection::wait(short events) const {
  std::array<pollfd, 2> watched{{{socket_.descriptor(), events, 0}, {patience_.stop.descriptor(), POLLIN, 0}}};
  const auto limit_ms = std::min<std::int64_t>((patience_.silence + throttle_).count(), INT32_MAX);
  require(::poll(watched.data(), watched.size(), static_cast<int>(limit_ms)) != 0, "is silent");
  require(watched[1].revents == 0, "is stopped");
}

}  // namespace weir::kafka
