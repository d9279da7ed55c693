#include <weir/node/access_token.hpp>

#include <array>
#include <chrono>
#include <map>
#include <mutex>
#include <utility>

#include <netdb.h>
#include <sys/socket.h>

#include <weir/node/named_tokens.hpp>
#include <weir/node/request_origin.hpp>
#include <weir/node/tls_files.hpp>

namespace weir {
namespace {

constexpr std::chrono::seconds kBetweenRefusalLines{10};  // about one address
constexpr std::size_t kMostRefusedAddresses = 16;         // further addresses share one limit, so that a scan cannot fill the log

std::string peer_host(int socket) {
  sockaddr_storage address{};
  socklen_t size = sizeof address;
  auto* const peer = reinterpret_cast<sockaddr*>(&address);
  std::array<char, NI_MAXHOST> host{};
  const bool is_known =
      ::getpeername(socket, peer, &size) == 0 && ::getnameinfo(peer, size, host.data(), host.size(), nullptr, 0, NI_NUMERICHOST) == 0;
  return is_known ? host.data() : "an unknown address";
}

/// Returns an empty string for any other scheme.
std::string_view bearer_token(std::string_view authorization) {
  const std::string_view token = authorization.substr(authorization.find(' ') + 1);
  return has_token(authorization, token) ? token : std::string_view();
}

}  // namespace

struct AccessToken::State {
  struct Refusals {
    std::chrono::steady_clock::time_point quiet_until = {};
    std::uint64_t unlogged = 0;
  };

  std::mutex mutex;
  std::string token;
  std::filesystem::path file;  // empty: there is none
  Warn warn = [](const std::string&) {};
  bool file_is_unusable = false;
  std::map<std::string, Refusals> refusals;  // by address; "" stands for all that have no entry
};

AccessToken::AccessToken(std::string token) {
  if (token.empty()) return;
  state_ = std::make_shared<State>();
  state_->token = std::move(token);
}

Result<AccessToken> AccessToken::from_file(const std::filesystem::path& file, Warn warn) {
  Result<std::string> token = read_token(file);
  if (!token) return token.error();
  AccessToken access(std::move(*token));
  access.state_->file = file;
  access.state_->warn = std::move(warn);
  return access;
}

std::string AccessToken::current() const {
  if (empty()) return {};
  const std::scoped_lock lock(state_->mutex);
  if (state_->file.empty()) return state_->token;
  Result<std::string> token = read_token(state_->file);
  const bool was_unusable = std::exchange(state_->file_is_unusable, !token);
  if (token) state_->token = std::move(*token);
  else if (!was_unusable) state_->warn(token.error().message + "; the previous token remains valid");
  return state_->token;
}

bool AccessToken::accepts(std::string_view authorization) const { return empty() || has_token(authorization, current()); }

std::optional<Principal> AccessToken::authenticate(std::string_view authorization) const {
  std::optional<Principal> principal;
  if (accepts(authorization)) principal = Principal::administrator();
  else if (entries_ != nullptr) principal = find_named_token(*entries_, bearer_token(authorization));
  if (principal && audit_) principal->log = [audit = audit_, author = *principal](const std::string& action) { audit(author, action); };
  return principal;
}

bool AccessToken::is_unverifiable(std::string_view authorization) const {
  return entries_ != nullptr && entries_->local()->revision == 0 && !name_in_token(bearer_token(authorization)).empty();
}

void AccessToken::join_cluster(EntryStore& entries, Audit audit) {
  entries_ = &entries;
  audit_ = std::move(audit);
}

void AccessToken::log_refusal(int client_socket, const std::string& what) const {
  if (empty()) return;
  const std::string host = peer_host(client_socket);
  const auto now = std::chrono::steady_clock::now();
  const std::scoped_lock lock(state_->mutex);
  auto& refusals = state_->refusals;
  if (!refusals.contains(host) && refusals.size() >= kMostRefusedAddresses)
    std::erase_if(refusals, [&](const auto& entry) { return entry.second.quiet_until <= now; });
  State::Refusals& known = refusals[refusals.contains(host) || refusals.size() < kMostRefusedAddresses ? host : ""];
  if (now < known.quiet_until) {
    ++known.unlogged;
    return;
  }
  const std::string others = known.unlogged == 0 ? "" : "; " + std::to_string(known.unlogged) + " earlier refusals were not logged";
  known = {.quiet_until = now + kBetweenRefusalLines};
  state_->warn("refused " + what + " from " + host + others);
}

}  // namespace weir
