#include <weir/dataflow/credit.hpp>

namespace weir {
namespace {

constexpr double kFewestSharesOfABatch = 4;  // a sender passes on a quarter of a batch at once; see OutputEdge::accept

}  // namespace

CreditWindow::CreditWindow(const CreditOptions& options, std::uint32_t largest, std::uint32_t channels)
    : options_(options),
      largest_(largest),
      share_(1.0 / channels),
      window_(options.initial_window()),
      issued_(window_),
      batch_(options.initial_batch()) {}

Grant CreditWindow::consumed(std::size_t records, std::int64_t spent_ns, TurnSize turn) {
  if (records > 0) adapt(records, std::max<std::int64_t>(1, spent_ns), turn);
  --issued_;
  const std::uint32_t free = issued_ < window_ ? window_ - issued_ : 0;
  const std::uint32_t credits = free >= std::max(1U, window_ / 2) ? free : 0;
  issued_ += credits;
  return {credits, batch_};
}

void CreditWindow::adapt(std::size_t records, std::int64_t spent_ns, TurnSize turn) {
  const double sample = static_cast<double>(spent_ns) / static_cast<double>(records);
  record_ns_ = record_ns_ == 0 ? sample : record_ns_ + (sample - record_ns_) / 4;
  const double fits = static_cast<double>(options_.in_flight.count()) * 1e6 / record_ns_;  // records
  // Many channels make a window smaller, but not a batch that takes less than a turn: small batches would make a fast task slow.
  const double alone = fits / 4;
  // A sender divides a batch among its receivers. So a task that needs `least` records at once asks for more while it gets fewer.
  const auto least = static_cast<double>(turn.least);
  const double most_asked = turn.least == 1 ? 1 : least * std::max(kFewestSharesOfABatch, 1 / share_);
  const double asked = std::clamp(records < turn.least ? 2.0 * batch_ : batch_ / 2.0, least, most_asked);
  const double wanted = std::max({alone * share_, std::min(alone, static_cast<double>(turn.most)), asked});
  // Merged fragments prove a larger size than this channel's own.
  const double proven = std::max(2.0 * batch_, share_ < 1 ? static_cast<double>(records) : 0);
  batch_ = static_cast<std::uint32_t>(std::min({wanted, proven, static_cast<double>(options_.batch_records)}));
  if (options_.window == kUnlimitedWindow) return;
  const double batches = std::min({fits * share_ / batch_, 2.0 * window_, static_cast<double>(largest_)});
  window_ = std::max(options_.initial_window(), static_cast<std::uint32_t>(batches));
}

}  // namespace weir
