// Talks to a node's HTTP API. Of several nodes the first that answers is talked to: any will do. What a node refuses is thrown with
// its own words: Misuse when the request made no sense, Unreachable when none answers, or the one that does cannot now (503), as
// while nobody leads; NotFound, NoAnswer and NotReady as they say; Failure otherwise. One thread.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include <weir/base/address.hpp>
#include <weir/base/time.hpp>
#include <weir/cli/invocation.hpp>
#include <weir/graph/catalog_links.hpp>

namespace weir::cli {

/// There is no such job, node or path (404).
class NotFound final : public Failure {
 public:
  using Failure::Failure;
};

/// The leader was lost or is slow, and may have done what was asked (504).
class NoAnswer final : public Failure {
 public:
  using Failure::Failure;
};

/// Nothing was done, and the same request may succeed soon (409 with `retry`).
class NotReady final : public Failure {
 public:
  using Failure::Failure;
};

/// A random idempotency key, by which the cluster recognises a request that is made again.
std::string new_token();

class ApiClient {
 public:
  /// Throws Misuse when an address makes no sense or a file cannot be read.
  explicit ApiClient(const Connection& connection);

  /// The body of the answer. `path` is below /api/v1 and is taken as it is.
  std::string get(const std::string& path);
  std::string post(const std::string& path, const std::string& json = "{}");
  /// For a request that is answered quickly and may be made twice. Like a GET, it goes on to the next node when one hangs or hangs up.
  std::string post_idempotent(const std::string& path, const std::string& json);
  /// For a request that makes the node plan a job, which may take minutes on a busy machine.
  std::string post_job(const std::string& path, const std::string& json);
  /// DELETE, which answers without a body.
  void remove(const std::string& path);
  std::string post_file(const std::string& path, const std::filesystem::path& file);
  std::string post_bytes(const std::string& path, std::string bytes);
  /// Returns the cluster's stored objects. A node of an earlier release has none.
  std::vector<CatalogObject> catalog();
  std::string function_code(const std::string& id) { return get("/catalog/code/" + id); }
  /// The node that answered last is asked last from now on: it may be cut off from the others.
  void try_next_node();
  /// Prints a warning about an answer on standard error, unless it was printed before.
  void warn_once(const std::string& warning);
  /// How long a node has to answer a GET, in place of 15 s.
  void set_patience(Duration patience) { patience_ = patience; }

 private:
  struct Request {
    std::string method;
    std::string path;
    std::string body;
    std::string type;
    bool idempotent = false;
    bool plans_job = false;
  };
  std::string send(const Request& request);

  std::vector<Address> nodes_;  // the one that answered last first: a bundle is where it was sent to
  std::string token_;
  std::set<std::string> warnings_;
  std::string ca_;
  std::optional<Duration> patience_;
};

}  // namespace weir::cli
