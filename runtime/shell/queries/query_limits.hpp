// The limits of one attempt of a query: its time, its client's connection, and the number of queries that a node runs at once.
#pragma once

#include <atomic>
#include <chrono>
#include <memory>
#include <semaphore>

#include <weir/node/query_support.hpp>
#include <weir/rows/view_rows.hpp>

namespace weir::shell {

struct ReadSnapshot;

/// The client that waits for a query.
struct QueryClient {
  int socket = -1;                               // the query is cancelled when the peer closes it
  const std::atomic<bool>* cancelled = nullptr;  // the query is also cancelled when this is set
  Duration time_limit = rows::kLongestQuery;
  Duration waits_for_turn = rows::kLongestQuery;
  std::shared_ptr<ReadSnapshot> snapshot = {};  // shared by the queries that read the same checkpoints; null for the newest ones
};

/// Ends a query or a subscription without a retry.
class QueryEnded final : public Failure {
 public:
  QueryEnded(const std::string& message, QueryError::Fault fault) : Failure(message), fault_(fault) {}
  QueryError::Fault fault() const { return fault_; }

 private:
  QueryError::Fault fault_;
};

/// Call it in a catch block.
QueryError current_query_error();

inline constexpr std::ptrdiff_t kQueriesAtOnce = 4;
using QueryPermits = std::counting_semaphore<kQueriesAtOnce>;

/// Not thread-safe.
class QueryLimits {
 public:
  /// Both arguments must outlive this object.
  QueryLimits(QueryPermits& permits, const QueryClient& client) : permits_(permits), client_(client) {}
  ~QueryLimits();
  QueryLimits(const QueryLimits&) = delete;
  QueryLimits& operator=(const QueryLimits&) = delete;

  /// The first call waits for a permit, and starts the clock. Throws QueryEnded.
  void check();
  /// Throws QueryEnded if the client has cancelled the query or has disconnected.
  void check_client() const;

 private:
  using Clock = std::chrono::steady_clock;

  QueryPermits& permits_;
  const QueryClient& client_;
  std::optional<Clock::time_point> permitted_;
};

}  // namespace weir::shell
