#include <weir/postgres/log_overlap.hpp>

#include <algorithm>

namespace weir::postgres {
namespace {

std::string transaction_text(const Transaction& transaction) {
  return "transaction " + std::to_string(transaction.xid) + " at " + lsn_text(transaction.lsn);
}

}  // namespace

LogOverlap::LogOverlap(const SlotProgress& progress, Lsn slot) : start_(needed_from(progress)) {
  for (const CaptureProgress& table : progress) {
    const Transaction& last = table.last;
    const bool known = last.lsn != 0;  // not in checkpoints of earlier releases
    unchanged_.insert({table.table, {last.lsn + (last.xid == 0 ? 0 : 1), known ? table.place.lsn : 0}});
    if (known) start_ = std::min(start_, last.lsn);
    if (last.xid != 0 && last.lsn >= slot) expected_.push_back(last);
  }
}

std::optional<std::string> LogOverlap::passed(Lsn lsn) const {
  const auto missing = std::ranges::find_if(expected_, [&](const Transaction& expected) { return expected.lsn < lsn; });
  if (missing == expected_.end()) return std::nullopt;
  return "its log lacks " + transaction_text(*missing) + ", which the job has read";
}

std::optional<std::string> LogOverlap::begins(const Transaction& transaction) {
  std::erase(expected_, transaction);
  return passed(transaction.lsn + 1);
}

std::optional<std::string> LogOverlap::changes(std::uint32_t table, const Transaction& transaction) const {
  for (auto [range, end] = unchanged_.equal_range(table); range != end; ++range) {
    if (transaction.lsn >= range->second.from && transaction.lsn < range->second.until)
      return "its log has " + transaction_text(transaction) + ", where the job has found none";
  }
  return std::nullopt;
}

}  // namespace weir::postgres
