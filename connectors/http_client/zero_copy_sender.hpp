// The fast path for uploads over plain HTTP. libcurl copies a body into its buffer, and the kernel copies it again into the socket;
// sendfile() does neither. This handles only requests that succeed. The caller repeats all others with libcurl, which reports their errors,
// so they must be idempotent.
//
// One thread at a time, in which SIGPIPE stays blocked. The connection is kept between requests.
#pragma once

#include <weir/http_client/http_client.hpp>
#include <weir/state/object_body.hpp>

namespace weir {

class ZeroCopySender {
 public:
  /// Returns the status if it is 200 or 201. Sends nothing if the request needs TLS or may need a proxy. Fails if the server is silent for
  /// too long, since another try would double the timeout. The headers must have no control characters.
  Result<std::optional<long>> send(const StoreRequest& request, const ObjectBody& body, const StopSignal& stop);

 private:
  Result<void> connect(const TcpAddress& address, Duration timeout, const StopSignal& stop);

  std::string address_;
  std::optional<TcpSocket> socket_;
};

}  // namespace weir
