#include <weir/postgres/transaction_snapshot.hpp>

#include <algorithm>

#include <weir/base/parse_whole.hpp>

namespace weir::postgres {

TransactionSnapshot::TransactionSnapshot(std::string_view text) {
  for (int place = 0; !text.empty(); ++place) {
    const std::size_t size = std::min(text.find_first_of(":,"), text.size());
    const std::uint64_t id = parse_whole<std::uint64_t>(text.substr(0, size)).value_or(0);
    if (place == 1) end_ = id;
    if (place > 1) running_.push_back(static_cast<std::uint32_t>(id));
    text.remove_prefix(std::min(size + 1, text.size()));
  }
}

bool TransactionSnapshot::sees(std::uint32_t xid) const {
  return end_ != 0 && static_cast<std::int32_t>(xid - static_cast<std::uint32_t>(end_)) < 0 && std::ranges::count(running_, xid) == 0;
}

}  // namespace weir::postgres
