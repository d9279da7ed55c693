// Requests to one node of an Elasticsearch or OpenSearch cluster. Use it from one thread; all calls block.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include <weir/connectors/secret.hpp>
#include <weir/http_client/http_client.hpp>

namespace weir {

struct SearchCluster {
  std::vector<std::string> hosts = {};  // each as "https://host:9200"
  std::string path_prefix = {};         // for a cluster behind a reverse proxy
  std::string user = {};
  Secret password = {};
  Secret api_key = {};           // in its encoded form, instead of a user and a password
  std::string authorities = {};  // a PEM file; if empty, the system's certificate authorities are trusted
  bool insecure = false;         // skips the verification of the server's certificate
};

namespace elasticsearch {

class SearchClient {
 public:
  /// Connects to the first host that responds, starting at a random one. The signal must outlive the client.
  SearchClient(const SearchCluster& cluster, const StopSignal& stop);

  /// Throws Failure if the server does not respond, and PermanentFailure if it rejects the credentials.
  StoreAnswer send(const std::string& method, const std::string& path, std::string_view body = {});
  /// Throws Failure if a retry may succeed, and otherwise PermanentFailure. `request` completes "the server rejected ...".
  [[noreturn]] void fail(const StoreAnswer& answer, const std::string& request) const;

  /// The server as messages name it.
  const std::string& peer() const { return peer_; }

 private:
  void connect(const std::string& host, const SearchCluster& cluster, const StopSignal& stop);

  StoreRequest common_;  // the settings of all requests, with the base URL
  std::string peer_;
  std::unique_ptr<StoreHttpClient> http_;
};

}  // namespace elasticsearch
}  // namespace weir
