// Named tokens are entries in the cluster's replicated log, which holds only their hashes. A token has 256 random bits, so a fast hash
// without a salt is sufficient.
//
//   token := "weir_" name "_" 64 hexadecimal digits
//   entry := SHA-256 of the token, " ", api::TokenInfo as JSON           of the kind kTokenKind, under the token's name
#pragma once

#include <weir/node/entry_store.hpp>
#include <weir/node/principal.hpp>
#include <weir/node/token_types.hpp>

namespace weir {

inline constexpr const char* kTokenKind = "token";

std::optional<AccessRole> parse_access_role(std::string_view name);

/// Throws Failure if the system has no random bytes.
std::string generate_named_token(const std::string& name);
/// Returns an empty string unless the text has the form of a named token.
std::string name_in_token(std::string_view token);

/// `info` must have its token.
std::string token_entry(api::TokenInfo info);
api::TokenInfo token_info(std::string_view entry);

/// Looks the token up in this node's copy of the entries, which must outlive the result.
std::optional<Principal> find_named_token(EntryStore& entries, std::string_view token);

}  // namespace weir
