// Kept for programs that include it. Use StoreHttpClient::upload().
#pragma once

#include <weir/http_client/http_client.hpp>
#include <weir/state/object_body.hpp>

namespace weir {

class ZeroCopySender {
 public:
  /// Sends nothing and returns no status, which tells the caller to send the request with StoreHttpClient.
  static Result<std::optional<long>> send(const StoreRequest& /*request*/, const ObjectBody& /*body*/, const StopSignal& /*stop*/) {
    return std::optional<long>();
  }
};

}  // namespace weir
