#include <weir/actors/peer_connection.hpp>

#include <sys/socket.h>

namespace weir {

void Pulse::stop() {
  const std::lock_guard lock(mutex_);
  socket_ = -1;
}

bool Pulse::stopped() const {
  const std::lock_guard lock(mutex_);
  return socket_ < 0;
}

void Pulse::end_silence() {
  const std::lock_guard lock(mutex_);
  char next = 0;
  if (socket_ >= 0 && ::recv(socket_, &next, sizeof next, MSG_PEEK | MSG_DONTWAIT) <= 0) ::shutdown(socket_, SHUT_RDWR);
}

std::optional<std::size_t> PeerConnection::read(char* into, std::size_t size) {
  const auto count = stream_->read(into, size);
  if (!count || !bounds_.take(reinterpret_cast<const unsigned char*>(into), *count)) return std::nullopt;
  if (*count > 0) pulse_->beat();
  return count;
}

}  // namespace weir
