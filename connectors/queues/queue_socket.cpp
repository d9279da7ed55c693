#include <weir/queues/queue_socket.hpp>

#include <array>
#include <cerrno>
#include <cstring>

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>

#include <openssl/err.h>
#include <openssl/ssl.h>

#include <weir/base/ignored_signal.hpp>
#include <weir/base/socket_address.hpp>

namespace weir {
namespace {

constexpr std::size_t kBlockBytes = 64 << 10;  // large enough that the calls do not count

/// OpenSSL tells a closed connection by leaving both as they were.
void forget_errors() {
  ERR_clear_error();
  errno = 0;
}

}  // namespace

void require_trust(SSL_CTX& context, const std::string& host, const std::string& authorities) {
  SSL_CTX_set_min_proto_version(&context, TLS1_2_VERSION);
  SSL_CTX_set_verify(&context, SSL_VERIFY_PEER, nullptr);
  if (authorities.empty()) SSL_CTX_set_default_verify_paths(&context);
  else if (SSL_CTX_load_verify_file(&context, authorities.c_str()) != 1)
    throw PermanentFailure("cannot read certificates from " + authorities);
  X509_VERIFY_PARAM* wanted = SSL_CTX_get0_param(&context);
  const int named = is_ip_address(host) ? X509_VERIFY_PARAM_set1_ip_asc(wanted, host.c_str())
                                        : X509_VERIFY_PARAM_set1_host(wanted, host.data(), host.size());
  if (named != 1) throw PermanentFailure("no certificate can be for the host " + host);
}

void QueueSocket::Close::operator()(BIO* stream) const { BIO_free_all(stream); }

QueueSocket::QueueSocket(const std::string& system, const QueueServer& server, const StopSignal& stop)
    : name_(system + " at " + server.address), stop_(stop), block_(kBlockBytes) {
  const TcpAddress address = tcp_address(server, system);
  block_broken_pipes();  // OpenSSL writes without MSG_NOSIGNAL
  connect(address);
  const int on = 1;
  ::setsockopt(socket_.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  stream_.reset(BIO_new_socket(socket_.get(), BIO_NOCLOSE));
  if (server.tls) encrypt(address.host, server.authorities);
}

void QueueSocket::connect(const TcpAddress& address) {
  const auto found = look_up({address.host, address.port});
  if (!found) fail(found.error().message);
  int code = 0;
  for (const SocketAddress& entry : *found) {
    socket_ = socket_for(entry);
    socklen_t size = sizeof code;
    if (!socket_.valid() || (::connect(socket_.get(), entry.get(), entry.size) != 0 && errno != EINPROGRESS)) code = errno;
    else if (!wait(POLLOUT, kGreetingLimit)) code = ETIMEDOUT;
    else ::getsockopt(socket_.get(), SOL_SOCKET, SO_ERROR, &code, &size);
    if (code == 0) return;
  }
  fail(std::strerror(code));
}

void QueueSocket::encrypt(const std::string& host, const std::string& authorities) {
  const std::unique_ptr<SSL_CTX, decltype(&SSL_CTX_free)> context(SSL_CTX_new(TLS_client_method()), SSL_CTX_free);
  if (!context) fail("OpenSSL cannot be set up");
  require_trust(*context, host, authorities);
  SSL_CTX_set_quiet_shutdown(context.get(), 1);  // the protocols have their own ends
  BIO* encrypted = BIO_new_ssl(context.get(), 1);
  if (encrypted == nullptr) fail("OpenSSL cannot be set up");
  stream_.reset(BIO_push(encrypted, stream_.release()));
  SSL* session = nullptr;
  BIO_get_ssl(encrypted, &session);
  if (!is_ip_address(host)) SSL_set_tlsext_host_name(session, host.c_str());
  for (forget_errors(); BIO_do_handshake(encrypted) <= 0; forget_errors()) {
    if (const long verdict = SSL_get_verify_result(session); verdict != X509_V_OK)
      fail(std::string("its certificate is not trusted: ") + X509_verify_cert_error_string(verdict));
    if (!wait_to_retry(kGreetingLimit)) fail("it does not answer to TLS");
  }
}

void QueueSocket::send(std::string_view bytes) {
  while (!bytes.empty()) {
    forget_errors();
    std::size_t sent = 0;
    if (BIO_write_ex(stream_.get(), bytes.data(), bytes.size(), &sent) == 1) bytes.remove_prefix(sent);
    else if (!wait_to_retry(kAnswerLimit)) fail("it takes nothing more");
  }
}

std::string_view QueueSocket::receive(Duration limit) {
  while (true) {
    forget_errors();
    std::size_t got = 0;
    if (BIO_read_ex(stream_.get(), block_.data(), block_.size(), &got) == 1) return {block_.data(), got};
    if (!wait_to_retry(limit)) return {};
  }
}

bool QueueSocket::wait_to_retry(Duration limit) const {
  const int code = errno;
  if (BIO_should_retry(stream_.get())) return wait(BIO_should_read(stream_.get()) ? POLLIN : POLLOUT, limit);
  if (const char* reason = ERR_reason_error_string(ERR_peek_last_error())) fail(reason);
  fail(code != 0 ? std::strerror(code) : "it has closed the connection");
}

bool QueueSocket::wait(short events, Duration limit) const {
  std::array watched{pollfd{socket_.get(), events, 0}, pollfd{stop_.descriptor(), POLLIN, 0}};
  while (::poll(watched.data(), watched.size(), static_cast<int>(limit.count())) < 0) {
    if (errno != EINTR) fail(std::strerror(errno));
  }
  if (watched[1].revents != 0) fail("the task has ended");
  return watched[0].revents != 0;
}

void QueueSocket::fail(const std::string& cause) const { throw Failure("cannot reach " + name_ + ": " + cause); }

}  // namespace weir
