// Decides which role may use a route, what it sees of the response, and which requests the audit log records. A route that is not listed
// in route_access.cpp is for administrators only. The table in deploy/manual/operations/roles.md must list every route; a test compares
// the two. Any thread.
#pragma once

#include <weir/node/cluster_calls.hpp>

namespace weir {

struct RouteMatch;

/// Returns the response that denies the request, or nothing if it is allowed. Handlers check what depends on the body.
std::optional<HttpAnswer> deny_route(const HttpCall& call, const RouteMatch& found, ClusterCalls& cluster);

/// Removes the options and the log lines of other users' jobs from a response.
HttpAnswer redacted_answer(HttpAnswer answer, const HttpCall& call, const RouteMatch& found, ClusterCalls& cluster);

/// Logs the request if it has changed something, or may have.
void audit_request(const HttpCall& call, const RouteMatch& found, const HttpAnswer& answer);

inline HttpAnswer forbidden(const Error& error) { return http_error(http::kForbidden, error); }

}  // namespace weir
