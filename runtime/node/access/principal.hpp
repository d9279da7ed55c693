// The authenticated client of a request or a PostgreSQL session. A value; any thread.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include <weir/base/result.hpp>
#include <weir/base/sql_states.hpp>

namespace weir {

/// Each role includes the ones before it.
enum class AccessRole : std::uint8_t { Reader, Developer, Admin };
inline constexpr std::array<std::string_view, 3> kAccessRoleNames{"reader", "developer", "admin"};

inline std::string role_name(AccessRole role) { return std::string(kAccessRoleNames.at(static_cast<std::size_t>(role))); }

struct Principal {
  std::string name = {};  // of its token; "admin" for the node's token, and on a port that requires none
  AccessRole role = AccessRole::Reader;
  /// Reports whether its token is still valid. Empty if it cannot be revoked.
  std::function<bool()> is_valid = {};
  /// Writes a line to the audit log. Empty if there is none.
  std::function<void(const std::string& action)> log = {};

  static Principal administrator() { return {"admin", AccessRole::Admin}; }

  bool is_admin() const { return role == AccessRole::Admin; }
  /// Whether it may change or inspect an object of this owner. An empty owner stands for the administrators.
  bool owns(std::string_view owner) const { return is_admin() || (role == AccessRole::Developer && !owner.empty() && owner == name); }
  /// Connections and subscriptions must ask before each statement and each batch. It is cheap.
  bool is_revoked() const { return is_valid && !is_valid(); }
  /// Logs a change with this principal as its author. `action` must not contain a secret.
  void audit(const std::string& action) const {
    if (log) log(action);
  }
  /// `action` is the subject of the error message, such as "CREATE TABLE".
  Result<void> require(AccessRole needed, std::string_view action) const {
    if (role >= needed) return {};
    return Error{"permission denied: " + std::string(action) + " requires the role " + role_name(needed) + ", but the token '" + name +
                     "' has the role " + role_name(role),
                 sqlstate::kInsufficientPrivilege};
  }
};

}  // namespace weir
