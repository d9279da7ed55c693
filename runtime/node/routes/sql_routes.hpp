// The routes for queries over views, and for scripts: checks, bundles and previews. Any thread, several at once.
#pragma once

#include <weir/node/http_message.hpp>
#include <weir/node/http_routes_options.hpp>

namespace weir {

class SqlRoutes {
 public:
  /// The options outlive this.
  explicit SqlRoutes(const HttpRoutesOptions& options) : options_(options) {}

  HttpHandler query, subscribe, check, pack, start_preview, read_preview, end_preview, catalog, function_code;

 private:
  const HttpRoutesOptions& options_;
};

}  // namespace weir
