// The HTTP port on which a standalone program accepts `weir` commands and serves the dashboard. It needs cpp-httplib and OpenSSL, so it is
// optional: weir_add_job(… ADMIN) links runtime/admin/program_server.cpp, which defines the function below.
#pragma once

#include <memory>

#include <weir/node/embedded_run.hpp>

namespace weir {

/// Serves requests until it is destroyed. It must be destroyed before its job.
class AdminPort {
 public:
  virtual ~AdminPort() = default;
  virtual Address address() const = 0;
};

struct AdminPortMaker {
  /// Throws Failure if a token, certificate or key file is invalid.
  void (*check)(const PortSecrets& secrets);
  /// Throws Failure when it cannot listen at `options.admin`, or without that at `options.dashboard`.
  std::unique_ptr<AdminPort> (*open)(EmbeddedJob& job, const RunOptions& options, QueryService* queries);
};

}  // namespace weir

/// Null in a program without a port.
extern "C" [[gnu::weak]] const weir::AdminPortMaker* weir_admin_port();
