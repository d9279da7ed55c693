#include <weir/actors/peer_stream.hpp>

#include <cerrno>

#include <openssl/crypto.h>
#include <sys/socket.h>

namespace weir {
namespace {

bool must_wait() { return errno == EAGAIN || errno == EWOULDBLOCK || errno == EINTR; }

class PlainStream final : public PeerStream {
 public:
  PlainStream(int socket, Side side, const MachineSecret& secret) : socket_(socket), side_(side), secret_(secret) {}

  Result<Greeting> greet() override { return side_ == Side::Caller ? say_secret() : hear_secret(); }

  std::optional<std::size_t> read(char* into, std::size_t size) override {
    const ssize_t count = ::recv(socket_, into, size, 0);
    if (count > 0) return static_cast<std::size_t>(count);
    return count < 0 && must_wait() ? std::optional<std::size_t>(0) : std::nullopt;
  }
  std::optional<std::size_t> write(const char* from, std::size_t size) override {
    const ssize_t count = ::send(socket_, from, size, MSG_NOSIGNAL);
    if (count >= 0) return static_cast<std::size_t>(count);
    return must_wait() ? std::optional<std::size_t>(0) : std::nullopt;
  }
  std::size_t held() const override { return 0; }

 private:
  /// And waits for an answer, which only who knows the secret gives.
  Result<Greeting> say_secret() {
    // The buffer of a new connection has room for it.
    if (known_ == 0 && write(secret_.data(), secret_.size()) != secret_.size()) return Error{"it closed the connection immediately"};
    known_ = secret_.size();
    char first = 0;
    const ssize_t count = ::recv(socket_, &first, sizeof first, MSG_PEEK);
    if (count > 0) return Greeting::Over;
    if (count < 0 && must_wait()) return Greeting::WaitsToRead;
    return Error{"it closed the connection: it belongs to another user, or requires certificates"};
  }

  /// Compares only the complete secret, and in constant time, so that a caller cannot guess it byte by byte.
  Result<Greeting> hear_secret() {
    const auto count = read(received_.data() + known_, received_.size() - known_);
    if (!count) return Error{"it closed the connection"};
    known_ += *count;
    if (known_ < received_.size()) return Greeting::WaitsToRead;
    if (CRYPTO_memcmp(received_.data(), secret_.data(), secret_.size()) != 0) return Error{"it does not know the secret"};
    return Greeting::Over;
  }

  int socket_;
  Side side_;
  MachineSecret secret_;
  MachineSecret received_{};
  std::size_t known_ = 0;  // bytes of it that were said
};

}  // namespace

std::unique_ptr<PeerStream> plain_stream(int socket, PeerStream::Side side, const MachineSecret& secret) {
  return std::make_unique<PlainStream>(socket, side, secret);
}

}  // namespace weir
