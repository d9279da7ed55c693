#include <weir/node/token_routes.hpp>

#include <weir/base/clock.hpp>
#include <weir/node/job_owner.hpp>
#include <weir/node/named_tokens.hpp>

namespace weir {
namespace {

HttpAnswer without_named_tokens() { return http_error(http::kNotFound, "only the nodes of a cluster have named tokens"); }

}  // namespace

HttpAnswer TokenRoutes::create(const HttpCall& call) {
  if (options_.entries == nullptr) return without_named_tokens();
  const auto request = api::from_json<api::TokenRequest>(call.json, api::UnknownFields::Refuse);
  if (!request) return bad_request(request.error());
  if (const auto valid = check_token_name(request->name); !valid) return bad_request(valid.error());
  if (!parse_access_role(request->role)) return http_error(http::kBadRequest, "role: expected reader, developer or admin");
  if (options_.token.empty())
    return http_error(http::kConflict, "this node requires no token, so roles would have no effect; start all nodes with --token-file");
  const api::TokenInfo info{request->name, request->role, SystemClock().now().ms, call.principal.name, generate_named_token(request->name)};
  const auto stored = options_.entries->change({EntryChange{kTokenKind, info.name, token_entry(info), 0}});
  if (stored) return http_json(info, http::kCreated);
  if (stored.error().status != kEntryChanged) return http_error(stored.error().status, stored.error().message);
  return http_error(http::kConflict, "a token named '" + info.name + "' already exists; revoke it first, or choose another name");
}

HttpAnswer TokenRoutes::list(const HttpCall& /*call*/) {
  if (options_.entries == nullptr) return without_named_tokens();
  const auto entries = options_.entries->latest();
  if (!entries) return http_error(entries.error().status, entries.error().message);
  api::TokenList all;
  for (const auto& [name, entry] : (*entries)->of_kind(kTokenKind)) all.tokens.push_back(token_info(entry.value));
  return http_json(all);
}

HttpAnswer TokenRoutes::revoke(const HttpCall& call) {
  if (options_.entries == nullptr) return without_named_tokens();
  const std::string name = last_segment(call.path);
  if (const auto valid = check_token_name(name); !valid) return http_error(http::kNotFound, valid.error().message);
  const auto entries = options_.entries->latest();
  if (!entries) return http_error(entries.error().status, entries.error().message);
  if ((*entries)->find(kTokenKind, name) == nullptr) return http_error(http::kNotFound, "there is no token named '" + name + "'");
  const auto erased = options_.entries->change({EntryChange{kTokenKind, name, std::nullopt, std::nullopt}});
  return erased ? HttpAnswer{http::kNoContent, ""} : http_error(erased.error().status, erased.error().message);
}

}  // namespace weir
