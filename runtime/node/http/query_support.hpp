// A node knows no SQL. The binary `weir` hands it these functions, and gets a way to ask the tasks of the cluster. Any thread.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include <weir/base/result.hpp>
#include <weir/node/node_options.hpp>
#include <weir/node/query_types.hpp>
#include <weir/wire/view_messages.hpp>

namespace weir {

struct QueryError : Error {
  enum class Fault : std::uint8_t {
    Query,   // it is wrong, or beyond a limit
    NotNow,  // it may succeed soon
    Ended,   // by its client, or by the limit of time
  };
  Fault fault = Fault::Query;
};

using QueryAnswer = Result<api::QueryResult, QueryError>;

/// Blocks for some seconds at the most, and returns the answers that came.
using AskTasks = std::function<std::vector<wire::TaskViews>(const wire::ViewQuestion&)>;

class QueryService {
 public:
  virtual ~QueryService() = default;
  /// Blocks for as long as the query takes, and looks at the client's socket meanwhile: a query ends when that is closed. -1: there is none.
  virtual QueryAnswer answer(const api::QueryRequest& request, int client_socket) = 0;
};

/// Also opens the port of --postgres; an empty token is not asked for. Throws Failure.
using StartQueries = std::function<std::unique_ptr<QueryService>(const NodeOptions& options, const std::string& token, AskTasks ask)>;

}  // namespace weir
