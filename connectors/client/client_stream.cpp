#include <weir/connectors/client_stream.hpp>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>

#include <openssl/err.h>
#include <openssl/ssl.h>

#include <weir/base/socket_address.hpp>

namespace weir {

void require_trust(SSL_CTX& context, const std::string& host, const std::string& authorities) {
  SSL_CTX_set_min_proto_version(&context, TLS1_2_VERSION);
  SSL_CTX_set_verify(&context, SSL_VERIFY_PEER, nullptr);
  if (authorities.empty()) SSL_CTX_set_default_verify_paths(&context);
  else if (SSL_CTX_load_verify_file(&context, authorities.c_str()) != 1)
    throw PermanentFailure("cannot read certificates from " + authorities);
  X509_VERIFY_PARAM* wanted = SSL_CTX_get0_param(&context);
  const int named = is_ip_address(host) ? X509_VERIFY_PARAM_set1_ip_asc(wanted, host.c_str())
                                        : X509_VERIFY_PARAM_set1_host(wanted, host.data(), host.size());
  if (named != 1) throw PermanentFailure("a certificate cannot be verified for the host " + host);
}

ClientStream::ClientStream(std::string name, const TcpAddress& address, Duration timeout, const StopSignal& stop)
    : name_(std::move(name)), host_(address.host), stop_(stop), socket_(connect(address, timeout)), tls_(nullptr, SSL_free) {
  const int on = 1;
  ::setsockopt(socket_.descriptor(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
}

TcpSocket ClientStream::connect(const TcpAddress& address, Duration timeout) const {
  Result<TcpSocket> socket = TcpSocket::connect(address, timeout, stop_);
  if (!socket) fail(socket.error().message);
  return std::move(*socket);
}

bool ClientStream::complete(const auto& call, Duration timeout) {
  while (true) {
    ERR_clear_error();
    errno = 0;  // OpenSSL reports a closed connection by leaving both unchanged
    const int result = call();
    const int code = errno;
    if (result != 1 && SSL_get_error(tls_.get(), result) != SSL_ERROR_WANT_READ) {
      const char* const reason = ERR_reason_error_string(ERR_peek_last_error());
      ERR_clear_error();
      if (const long verdict = SSL_get_verify_result(tls_.get()); verdict != X509_V_OK)
        fail(std::string("its certificate is not trusted: ") + X509_verify_cert_error_string(verdict));
      if (reason != nullptr) fail(reason);
      fail_with_errno(code);
    }
    BIO* const written = SSL_get_wbio(tls_.get());
    char* bytes = nullptr;
    if (const long size = BIO_get_mem_data(written, &bytes); size > 0) {
      write_plain({bytes, static_cast<std::size_t>(size)}, timeout);
      BIO_reset(written);
    }
    if (result == 1 || !wait(POLLIN, timeout)) return result == 1;
  }
}

void ClientStream::encrypt(Tls tls, Duration timeout) {
  const std::unique_ptr<SSL_CTX, decltype(&SSL_CTX_free)> context(SSL_CTX_new(TLS_client_method()), SSL_CTX_free);
  if (!context) fail("OpenSSL cannot be set up");
  require_trust(*context, host_, tls.authorities);
  SSL_CTX_set_default_passwd_cb_userdata(context.get(), tls.key_password.data());  // even if empty, or OpenSSL asks the terminal
  if (!tls.certificate.empty() && SSL_CTX_use_certificate_chain_file(context.get(), tls.certificate.c_str()) != 1)
    fail("cannot read the certificate " + tls.certificate);
  if (!tls.key.empty() && SSL_CTX_use_PrivateKey_file(context.get(), tls.key.c_str(), SSL_FILETYPE_PEM) != 1)
    fail("cannot read the key " + tls.key);
  SSL_CTX_set_default_passwd_cb_userdata(context.get(), nullptr);

  tls_.reset(SSL_new(context.get()));
  if (!tls_) fail("OpenSSL cannot be set up");
  if (!is_ip_address(host_)) SSL_set_tlsext_host_name(tls_.get(), host_.c_str());
  // OpenSSL writes to memory, since its own writes to a closed socket would raise SIGPIPE.
  SSL_set_bio(tls_.get(), BIO_new_socket(socket_.descriptor(), BIO_NOCLOSE), BIO_new(BIO_s_mem()));
  SSL_set_read_ahead(tls_.get(), 1);
  if (!complete([this] { return SSL_connect(tls_.get()); }, timeout)) fail("it does not answer the TLS handshake");
}

void ClientStream::write(std::string_view bytes, Duration timeout) {
  constexpr std::size_t kStepBytes = 256 << 10;  // bounds the buffer of encrypted bytes
  if (!tls_) return write_plain(bytes, timeout);
  for (std::size_t written = 0; !bytes.empty(); bytes.remove_prefix(written)) {
    const auto step = [&] { return SSL_write_ex(tls_.get(), bytes.data(), std::min(bytes.size(), kStepBytes), &written); };
    if (!complete(step, timeout)) fail("it accepts no more data");
  }
}

void ClientStream::write_plain(std::string_view bytes, Duration timeout) {
  while (!bytes.empty()) {
    const ssize_t sent = ::send(socket_.descriptor(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
    if (sent >= 0) bytes.remove_prefix(static_cast<std::size_t>(sent));
    else if (errno != EAGAIN && errno != EINTR) fail_with_errno(errno);
    else if (!wait(POLLOUT, timeout)) fail("it accepts no more data");
  }
}

std::size_t ClientStream::read_some(std::span<char> bytes, Duration timeout) {
  if (std::size_t got = 0; tls_)
    return complete([&] { return SSL_read_ex(tls_.get(), bytes.data(), bytes.size(), &got); }, timeout) ? got : 0;
  do {
    const ssize_t got = ::recv(socket_.descriptor(), bytes.data(), bytes.size(), 0);
    if (got > 0) return static_cast<std::size_t>(got);
    if (got == 0 || (errno != EAGAIN && errno != EINTR)) fail_with_errno(got == 0 ? 0 : errno);
  } while (wait(POLLIN, timeout));
  return 0;
}

bool ClientStream::wait(short events, Duration timeout) const {
  std::array watched{pollfd{socket_.descriptor(), events, 0}, pollfd{stop_.descriptor(), POLLIN, 0}};
  while (::poll(watched.data(), watched.size(), static_cast<int>(std::min<std::int64_t>(timeout.count(), INT32_MAX))) < 0) {
    if (errno != EINTR) fail_with_errno(errno);
  }
  if (watched[1].revents != 0) fail("the task has ended");
  return watched[0].revents != 0;
}

void ClientStream::fail_with_errno(int code) const { fail(code != 0 ? std::strerror(code) : "it has closed the connection"); }

void ClientStream::fail(const std::string& cause) const { throw Failure("cannot reach " + name_ + ": " + cause); }

}  // namespace weir
