// A node knows no SQL. The binary `weir` hands it these functions, and gets a way to ask the tasks of the cluster. Any thread.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <weir/base/result.hpp>
#include <weir/node/access_token.hpp>
#include <weir/node/node_options.hpp>
#include <weir/node/script_bundle.hpp>
#include <weir/node/script_types.hpp>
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

struct PackedScript {
  api::ScriptInfo info;
  std::vector<ScriptBundle> bundles = {};  // one for each of its jobs
};

/// What is wrong with a script is in the answer. An error means that the request itself is wrong, or that the server is busy. The first
/// four functions block while the script is planned, for some seconds at the most.
class ScriptService {
 public:
  virtual ~ScriptService() = default;
  virtual Result<api::ScriptInfo, QueryError> check(const api::ScriptRequest& request) = 0;
  virtual Result<PackedScript, QueryError> pack(const api::ScriptRequest& request) = 0;
  virtual Result<api::PreviewInfo, QueryError> start_preview(const api::ScriptRequest& request) = 0;
  /// The script with stars for its passwords.
  virtual Result<std::string, QueryError> masked(const std::string& script) = 0;
  /// Empty, or false, if there is no such preview.
  virtual std::optional<api::PreviewInfo> read_preview(const std::string& id, std::uint64_t from) = 0;
  virtual bool end_preview(const std::string& id) = 0;
};

class QueryService {
 public:
  virtual ~QueryService() = default;
  /// Blocks for as long as the query takes, and looks at the client's socket meanwhile: a query ends when that is closed. -1: there is none.
  virtual QueryAnswer answer(const api::QueryRequest& request, int client_socket) = 0;
  /// Null: it takes no scripts.
  virtual ScriptService* scripts() { return nullptr; }
};

/// Also opens the port of --postgres; an empty token is not asked for. Throws Failure.
using StartQueries = std::function<std::unique_ptr<QueryService>(const NodeOptions& options, const AccessToken& token, AskTasks ask)>;

}  // namespace weir
