#include <weir/kafka/wire.hpp>

#include <algorithm>

namespace weir::kafka {
namespace {

constexpr std::size_t kAheadBytes = 4096;  // the fields of a hundred partitions
constexpr const char* kCutShort = "a response from Kafka is truncated";

}  // namespace

Fields& Fields::raw(std::string_view bytes) {
  bytes_ += bytes;
  return *this;
}

void Answer::require_no_error() {
  if (const std::int16_t code = i16(); code != 0) throw BrokerError(code);
}

Block Answer::block(std::int64_t size) {
  if (size <= 0) return {};
  if (static_cast<std::size_t>(size) > left()) throw Failure(kCutShort);
  Block block(static_cast<std::size_t>(size));
  read({block.data.get(), block.size});
  return block;
}

void Answer::read(std::span<char> bytes) {
  if (bytes.size() > left()) throw Failure(kCutShort);
  while (true) {
    const std::size_t copied = ahead_.copy(bytes.data(), bytes.size(), taken_);
    taken_ += copied;
    bytes = bytes.subspan(copied);
    if (bytes.empty()) return;
    if (bytes.size() >= kAheadBytes) break;
    ahead_.resize(std::min(kAheadBytes, unreceived_));
    receive_(ahead_);
    unreceived_ -= ahead_.size();
    taken_ = 0;
  }
  receive_(bytes);
  unreceived_ -= bytes.size();
}

}  // namespace weir::kafka
