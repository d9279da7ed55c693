// The bodies of the routes below /api/v1/tokens. They are read and written as those of api_types.hpp are.
#pragma once

#include <weir/node/api_types.hpp>

namespace weir::api {

struct TokenRequest {
  std::string name;
  std::string role;  // reader, developer, admin
};
WEIR_LAZY_RECORD(TokenRequest, name, role);

struct TokenInfo {
  std::string name;
  std::string role;
  std::int64_t created_ms = 0;
  std::string created_by;
  std::optional<std::string> token = {};  // only in the response that creates it
};
WEIR_LAZY_RECORD(TokenInfo, name, role, created_ms, created_by, token);

struct TokenList {
  std::vector<TokenInfo> tokens;  // by name
};
WEIR_LAZY_RECORD(TokenList, tokens);

}  // namespace weir::api
