#include <weir/actors/peer_stream.hpp>

#include <algorithm>
#include <new>

#include <openssl/err.h>
#include <openssl/ssl.h>

namespace weir {
namespace {

constexpr std::size_t kMostAtOnce = 1 << 20;  // bytes written before other connections have their turn

class TlsStream final : public PeerStream {
 public:
  TlsStream(int socket, Side side, const TlsContext& context) : side_(side), ssl_(SSL_new(context.get())) {
    if (ssl_ == nullptr || SSL_set_fd(ssl_, socket) != 1) {
      SSL_free(ssl_);
      throw std::bad_alloc();
    }
    side == Side::Caller ? SSL_set_connect_state(ssl_) : SSL_set_accept_state(ssl_);
    SSL_set_num_tickets(ssl_, 0);  // nobody resumes a session, which would outlast a certificate
  }
  ~TlsStream() override { SSL_free(ssl_); }

  /// Who calls hears only by the first byte behind the handshake whether its certificate was taken.
  Result<Greeting> greet() override {
    char first = 0;
    ERR_clear_error();
    const int done = side_ == Side::Caller ? SSL_peek(ssl_, &first, 1) : SSL_do_handshake(ssl_);
    if (done > 0) return Greeting::Over;
    switch (SSL_get_error(ssl_, done)) {
      case SSL_ERROR_WANT_READ: return Greeting::WaitsToRead;
      case SSL_ERROR_WANT_WRITE: return Greeting::WaitsToWrite;
      case SSL_ERROR_SSL: return Error{tls_failure() + certificate_problem()};
      default: return Error{"it closed the connection"};
    }
  }

  std::optional<std::size_t> read(char* into, std::size_t size) override {
    std::size_t count = 0;
    ERR_clear_error();
    const int done = SSL_read_ex(ssl_, into, size, &count);
    return done == 1 ? count : failed(done);
  }

  /// One record after the other, until the socket takes no more.
  std::optional<std::size_t> write(const char* from, std::size_t size) override {
    size = std::min(size, kMostAtOnce);
    std::size_t written = 0;
    while (written < size) {
      std::size_t count = 0;
      ERR_clear_error();
      const int done = SSL_write_ex(ssl_, from + written, size - written, &count);
      if (done != 1) return failed(done) ? std::optional(written) : std::nullopt;
      written += count;
    }
    return written;
  }

  std::size_t held() const override { return static_cast<std::size_t>(SSL_pending(ssl_)); }

 private:
  /// Why the peer's certificate was rejected, if it was.
  std::string certificate_problem() const {
    const long result = SSL_get_verify_result(ssl_);
    return result == X509_V_OK ? "" : std::string(": ") + X509_verify_cert_error_string(result);
  }

  /// 0 when it only has to wait. That is only right when this thread's errors, also those of other connections, were cleared before.
  std::optional<std::size_t> failed(int result) const {
    const int error = SSL_get_error(ssl_, result);
    return error == SSL_ERROR_WANT_READ || error == SSL_ERROR_WANT_WRITE ? std::optional<std::size_t>(0) : std::nullopt;
  }

  Side side_;
  SSL* ssl_;
};

}  // namespace

std::unique_ptr<PeerStream> tls_stream(int socket, PeerStream::Side side, const TlsContext& context) {
  return std::make_unique<TlsStream>(socket, side, context);
}

}  // namespace weir
