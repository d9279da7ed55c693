// The routes that create, list and revoke named tokens. Thread-safe.
#pragma once

#include <weir/node/http_message.hpp>
#include <weir/node/http_routes_options.hpp>
#include <weir/node/token_types.hpp>

namespace weir {

class TokenRoutes {
 public:
  /// The options outlive this.
  explicit TokenRoutes(const HttpRoutesOptions& options) : options_(options) {}

  HttpHandler create, list, revoke;

 private:
  const HttpRoutesOptions& options_;
};

}  // namespace weir
