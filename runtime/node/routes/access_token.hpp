// The token that a client must present, on the HTTP port and on PostgreSQL's. One that comes from a file is read again for every check, so
// replacing the file rotates it; while the file is unusable, the previous token remains valid. Refused clients are logged with their
// address, at a limited rate.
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

class AccessToken {
 public:
  using Warn = std::function<void(const std::string&)>;

  /// No token is required.
  AccessToken() = default;
  /// A token that never changes, and logs nothing.
  explicit AccessToken(std::string token);
  static Result<AccessToken> from_file(const std::filesystem::path& file, Warn warn);

  bool empty() const { return state_ == nullptr; }
  std::string current() const;
  /// Whether an Authorization header has the current token.
  bool accepts(std::string_view authorization) const;
  /// Returns the client that an Authorization header identifies, or nothing if its token is not valid.
  std::optional<Principal> authenticate(std::string_view authorization) const;
  /// `what` names the attempt, such as "an HTTP request without a token".
  void log_refusal(int client_socket, const std::string& what) const;

 private:
  struct State;
  std::shared_ptr<State> state_;  // owned by the servers of a node's ports
};

}  // namespace weir
