// Authenticates the clients of the HTTP port and the PostgreSQL port, by the administrator's token or a named one. The administrator's
// file is read again for every check, so replacing it rotates the token; while the file is unusable, the previous token remains valid.
// Refused clients are logged with their address, at a limited rate.
//
// Copies share their state. Any thread.
#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include <weir/base/result.hpp>
#include <weir/node/principal.hpp>

namespace weir {

class EntryStore;

class AccessToken {
 public:
  using Warn = std::function<void(const std::string&)>;
  using Audit = std::function<void(const Principal& author, std::string action)>;

  /// No token is required.
  AccessToken() = default;
  /// A token that never changes, and logs nothing.
  explicit AccessToken(std::string token);
  static Result<AccessToken> from_file(const std::filesystem::path& file, Warn warn);

  /// Also accepts the named tokens in `entries`, which must outlive all principals. Call it before the object is copied.
  void join_cluster(EntryStore& entries, Audit audit);

  bool empty() const { return state_ == nullptr; }
  std::string current() const;
  /// Whether an Authorization header has the administrator's token.
  bool accepts(std::string_view authorization) const;
  /// Returns the client that an Authorization header identifies, or nothing if its token is not valid.
  std::optional<Principal> authenticate(std::string_view authorization) const;
  /// Whether the header has a named token that cannot be verified yet, because this node has not heard from a leader since it started.
  bool is_unverifiable(std::string_view authorization) const;
  /// `what` names the attempt, such as "an HTTP request without a token".
  void log_refusal(int client_socket, const std::string& what) const;

 private:
  struct State;
  std::shared_ptr<State> state_;  // owned by the servers of a node's ports
  EntryStore* entries_ = nullptr;
  Audit audit_;
};

}  // namespace weir
