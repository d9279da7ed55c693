// The node layer has no SQL. The `weir` executable passes it these services, and receives a function that queries tasks. Thread-safe.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <weir/actors/view_access.hpp>
#include <weir/base/descriptor.hpp>
#include <weir/base/result.hpp>
#include <weir/node/access_token.hpp>
#include <weir/node/node_options.hpp>
#include <weir/node/script_bundle.hpp>
#include <weir/node/script_types.hpp>

namespace weir {

class CatalogService;
struct HttpRoutesOptions;

struct QueryError : Error {
  enum class Fault : std::uint8_t {
    Query,   // the query is invalid or exceeds a limit
    NotNow,  // it may succeed soon
    Ended,   // the query was cancelled by its client or timed out
    Gone,    // the checkpoint or the changes that it continues from are no longer available
  };
  Fault fault = Fault::Query;
  std::string sqlstate = {};  // empty if the fault says all that is known
};

using QueryAnswer = Result<api::QueryResult, QueryError>;

inline constexpr std::string_view kSubscribePath = "/api/v1/subscribe";
/// Each subscription over HTTP occupies a thread of the server.
inline constexpr std::size_t kMostHttpSubscriptions = 32;

/// Returns the next lines of a stream, which may be none, within a fraction of a second. Returns nullopt at its end.
using NextLines = std::function<std::optional<std::string>()>;

struct PackedScript {
  api::ScriptInfo info;
  std::vector<ScriptBundle> bundles = {};  // one for each of its jobs
};

/// Errors in a script are part of the response. A QueryError means that the request itself is invalid or that the server is busy. The first
/// four functions block for at most a few seconds while the script is planned.
class ScriptService {
 public:
  virtual ~ScriptService() = default;
  virtual Result<api::ScriptInfo, QueryError> check(const api::ScriptRequest& request) = 0;
  virtual Result<PackedScript, QueryError> pack(const api::ScriptRequest& request) = 0;
  virtual Result<api::PreviewInfo, QueryError> start_preview(const api::ScriptRequest& request) = 0;
  /// Returns the script with its passwords replaced by asterisks.
  virtual Result<std::string, QueryError> masked(const std::string& script) = 0;
  /// Empty, or false, if there is no such preview.
  virtual std::optional<api::PreviewInfo> read_preview(const std::string& id, std::uint64_t from) = 0;
  virtual bool end_preview(const std::string& id) = 0;
};

class QueryService {
 public:
  virtual ~QueryService() = default;
  /// Blocks until the query is done, and cancels it if the client's socket is closed. Pass -1 if there is no socket.
  virtual QueryAnswer answer(const api::QueryRequest& request, int client_socket) = 0;
  /// The service must outlive the stream.
  virtual Result<NextLines, QueryError> subscribe(const api::SubscribeRequest& request) = 0;
  /// Returns null if scripts are not supported.
  virtual ScriptService* scripts() { return nullptr; }
  /// Returns null outside a cluster.
  virtual CatalogService* catalog() { return nullptr; }
};

struct NodeAccess {
  const HttpRoutesOptions& routes;  // outlives the service
  Descriptor children;              // from NodeSocket::listen()
};

/// Also opens the port of --postgres, which needs no password if the token is empty. Throws Failure.
using StartQueries = std::function<std::unique_ptr<QueryService>(const NodeOptions& options, NodeAccess node, ViewAccess views)>;

}  // namespace weir
