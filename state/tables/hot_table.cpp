#include <weir/state/hot_table.hpp>

#include <cstring>

#include <weir/state/time_to_live.hpp>

namespace weir {

Dues Dues::at(DueLane lane, std::optional<std::int64_t> time, std::uint64_t order) {
  Dues dues{.order = order};
  dues.times[static_cast<std::size_t>(lane)] = time;
  return dues;
}

void Dues::add(const Dues& other) {
  if (other.times[0] || other.times[1]) order = times[0] || times[1] ? std::min(order, other.order) : other.order;
  for (std::size_t lane = 0; lane < times.size(); ++lane) {
    if (other.times[lane] && (!times[lane] || other.times[lane] < times[lane])) times[lane] = other.times[lane];
  }
}

Dues expiry_at(std::int64_t expires_ms) { return expires_ms == Kept<Nothing>::kForEver ? Dues() : Dues::at(kByClock, expires_ms); }

std::vector<Dues> expiry_of_rows(const StateChunk& chunk) {
  const std::byte* const deadlines = chunk.block.columns.back().data.data();
  std::vector<Dues> dues(chunk.block.rows);
  for (std::size_t row = 0; row < dues.size(); ++row) {
    std::int64_t expires_ms = 0;
    std::memcpy(&expires_ms, deadlines + row * sizeof expires_ms, sizeof expires_ms);
    dues[row] = expiry_at(expires_ms);
  }
  return dues;
}

}  // namespace weir
