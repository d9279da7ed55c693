// The bytes of a connection between two processes of a cluster. Before CAF speaks they show each other that they may:
//
//   connection := greeting BASP      BASP: what CAF says, from who was called first
//   greeting   := secret             from who calls: that of this machine's user (machine_secret.hpp); on loopback only
//               | TLS handshake      both with a certificate of the cluster's authority
//
// A stream uses a socket that does not block, and that outlives it. One thread at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>

#include <weir/actors/tls_context.hpp>
#include <weir/base/machine_secret.hpp>
#include <weir/base/result.hpp>

namespace weir {

class PeerStream {
 public:
  enum class Side : std::uint8_t { Caller, Called };
  enum class Greeting : std::uint8_t { Over, WaitsToRead, WaitsToWrite };

  virtual ~PeerStream() = default;

  /// Goes on with the greeting as far as it can without waiting. An Error, why, when the other side may not speak or is gone.
  virtual Result<Greeting> greet() = 0;
  /// How many bytes came, 0 when none are there yet. Nothing when the connection is over.
  virtual std::optional<std::size_t> read(char* into, std::size_t size) = 0;
  /// How many bytes went. Who tries again gives the same bytes.
  virtual std::optional<std::size_t> write(const char* from, std::size_t size) = 0;
  /// Bytes that are no longer in the socket, which therefore tells nobody of them, and not read yet.
  virtual std::size_t held() const = 0;
};

std::unique_ptr<PeerStream> plain_stream(int socket, PeerStream::Side side, const MachineSecret& secret);
std::unique_ptr<PeerStream> tls_stream(int socket, PeerStream::Side side, const TlsContext& context);

}  // namespace weir
