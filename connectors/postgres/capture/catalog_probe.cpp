#include <weir/postgres/catalog_probe.hpp>

#include <algorithm>

namespace weir::postgres {

Duration CatalogProbe::pause() const {
  return std::max(std::chrono::ceil<Duration>(next_query_ - std::chrono::steady_clock::now()), Duration(0));
}

bool CatalogProbe::has_changed(Connection& server, const std::string& fingerprint) {
  constexpr Duration kLongestPause{1'000};
  constexpr int kIdleShare = 10;
  const auto began = std::chrono::steady_clock::now();
  const Tuple found = server.run("SELECT txid_current_snapshot(), " + fingerprint).at(0);
  const auto took = std::chrono::steady_clock::now() - began;
  next_query_ = began + std::clamp(std::chrono::duration_cast<Duration>(kIdleShare * took), least_pause_, kLongestPause);
  snapshot_ = TransactionSnapshot(found[0].value_or(""));
  return std::exchange(fingerprint_, found[1].value_or("")) != found[1].value_or("");
}

}  // namespace weir::postgres
