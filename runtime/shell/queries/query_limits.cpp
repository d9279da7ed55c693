#include <weir/shell/query_limits.hpp>

#include <poll.h>

#include <weir/base/exception_text.hpp>
#include <weir/rows/sql_state.hpp>
#include <weir/shell/view_survey.hpp>

namespace weir::shell {
namespace {

constexpr std::chrono::milliseconds kLookAtClient{50};  // a shorter query is never cancelled

std::string limit_text(Duration limit) {
  return limit.count() % 1000 == 0 ? std::to_string(limit.count() / 1000) + " s" : std::to_string(limit.count()) + " ms";
}

}  // namespace

QueryError current_query_error() {
  try {
    throw;
  } catch (const QueryEnded& ended) {
    return {{ended.what()}, ended.fault()};
  } catch (const ViewUnavailable& unavailable) {
    return {exception_error(unavailable), QueryError::Fault::NotNow};
  } catch (...) {
    const Error error = current_exception_error();
    return {error, QueryError::Fault::Query, error.details->sqlstate};
  }
}

QueryLimits::~QueryLimits() {
  if (permitted_) permits_.release();
}

void QueryLimits::check() {
  const Clock::time_point now = Clock::now();
  while (!permitted_ && !permits_.try_acquire_for(kLookAtClient)) {
    check_client();
    if (Clock::now() < now + client_.waits_for_turn) continue;
    throw QueryEnded("this node is already running its limit of " + std::to_string(kQueriesAtOnce) + " concurrent queries; try again",
                     QueryError::Fault::NotNow);
  }
  if (!permitted_) permitted_ = Clock::now();
  if (now < *permitted_ + kLookAtClient) return;  // some clients half-close the connection and wait for the result
  check_client();
  if (now > *permitted_ + client_.time_limit)
    throw QueryEnded("the query exceeded its timeout of " + limit_text(client_.time_limit), QueryError::Fault::Ended);
}

void QueryLimits::check_client() const {
  if (client_.cancelled != nullptr && *client_.cancelled) throw QueryEnded("the query was cancelled", QueryError::Fault::Ended);
  pollfd watched{client_.socket, POLLRDHUP, 0};
  if (::poll(&watched, 1, 0) > 0)
    throw QueryEnded("the query was cancelled, since its client has closed the connection", QueryError::Fault::Ended);
}

}  // namespace weir::shell
