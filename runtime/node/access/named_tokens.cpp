#include <weir/node/named_tokens.hpp>

#include <algorithm>
#include <utility>

#include <sys/random.h>

#include <weir/base/hex.hpp>
#include <weir/node/api_json.hpp>
#include <weir/node/sha256.hpp>

namespace weir {
namespace api {
WEIR_API_TYPE(TokenRequest)
WEIR_API_TYPE(TokenInfo)
WEIR_API_TYPE(TokenList)
}  // namespace api

namespace {

constexpr std::string_view kTokenPrefix = "weir_";

std::string token_hash(std::string_view token) {
  Sha256 hash;
  hash.add(token);
  return hash.text();
}

}  // namespace

std::optional<AccessRole> parse_access_role(std::string_view name) {
  const auto* const found = std::ranges::find(kAccessRoleNames, name);
  return found == kAccessRoleNames.end() ? std::nullopt : std::optional(static_cast<AccessRole>(found - kAccessRoleNames.begin()));
}

std::string generate_named_token(const std::string& name) {
  std::array<char, 32> bytes{};
  if (::getrandom(bytes.data(), bytes.size(), 0) != std::ssize(bytes)) throw Failure("cannot generate random bytes");
  return std::string(kTokenPrefix) + name + "_" + hex_text(bytes);
}

std::string name_in_token(std::string_view token) {
  if (!token.starts_with(kTokenPrefix)) return {};
  token.remove_prefix(kTokenPrefix.size());
  const std::size_t end = token.rfind('_');
  return end != std::string_view::npos && is_sha256(token.substr(end + 1)) ? std::string(token.substr(0, end)) : "";
}

std::string token_entry(api::TokenInfo info) {
  const std::string hash = token_hash(std::exchange(info.token, std::nullopt).value());
  return hash + " " + api::to_json(info);
}

api::TokenInfo token_info(std::string_view entry) { return api::from_json<api::TokenInfo>(entry.substr(entry.find(' ') + 1)).or_throw(); }

/// The time of comparing hashes reveals nothing about a token.
std::optional<Principal> find_named_token(EntryStore& entries, std::string_view token) {
  const std::string name = name_in_token(token);
  const auto find = [name, hash = token_hash(token)](const StoredEntries& all) {
    const StoredEntry* entry = all.find(kTokenKind, name);
    return entry != nullptr && entry->value.starts_with(hash) ? entry : nullptr;
  };
  const auto now = entries.local();
  const StoredEntry* entry = find(*now);
  const auto role = entry != nullptr ? parse_access_role(token_info(entry->value).role) : std::nullopt;
  if (!role) return std::nullopt;
  return Principal{name, *role, [&entries, find] { return find(*entries.local()) != nullptr; }};
}

}  // namespace weir
