// The log has no DDL. Before a reader takes a transaction, a cheap query must therefore have seen that transaction, and have found the same
// catalog as before. The transactions that commit between two such queries are all covered by the second, so the pause between them does
// not limit the throughput. One thread.
#pragma once

#include <chrono>

#include <weir/postgres/connection.hpp>
#include <weir/postgres/transaction_snapshot.hpp>

namespace weir::postgres {

class CatalogProbe {
 public:
  explicit CatalogProbe(Duration least_pause) : least_pause_(least_pause) {}

  bool has_seen(std::uint32_t xid) const { return snapshot_.sees(xid); }
  /// How long to wait before the next query, so that the queries take at most a tenth of the time.
  Duration pause() const;
  /// Returns whether the value of the expression differs from its last one.
  bool has_changed(Connection& server, const std::string& fingerprint);

 private:
  const Duration least_pause_;
  TransactionSnapshot snapshot_;
  std::optional<std::string> fingerprint_;
  std::chrono::steady_clock::time_point next_query_;
};

}  // namespace weir::postgres
